package connector

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// officeHoursFlags give the inbox that --team creates a schedule of its own.
type officeHoursFlags struct {
	text, zone string
	weekly     any // the parsed text; nil: no office hours
}

func (f *officeHoursFlags) addTo(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.text, "weekly", "", "with --team: the new inbox's office hours, such as mon-fri 09:00-17:00")
	cmd.Flags().StringVar(&f.zone, "zone", "", "time zone of --weekly, such as Europe/Berlin")
}

func (f *officeHoursFlags) parse(createsInbox bool) (err error) {
	switch {
	case f.text == "" && f.zone == "":
		return nil
	case f.text == "" || f.zone == "":
		return cli.UsageErrorf(`--weekly and --zone need each other: add both, as in --weekly "mon-fri 09:00-17:00" --zone Europe/Berlin`)
	case !createsInbox:
		return cli.UsageErrorf("--weekly applies only to an inbox that --team creates: for an existing one, " +
			"run rondo schedule create, and then rondo inbox set INBOX --hours SCHEDULE")
	}
	field, _ := catalog.Schedule.Field("/weekly")
	f.weekly, err = field.Parse(f.text)
	return err
}

// createSchedule returns the id of the inbox's new schedule. It never changes an existing one, which others may use.
func (f *officeHoursFlags) createSchedule(ctx context.Context, c *client.Client, inbox string) (id string, err error) {
	id = inbox + "-hours"
	schedule := cli.Doc{"name": id, "zone": f.zone, "weekly": f.weekly}
	if _, err := c.Do(ctx, http.MethodPut, "/v1/schedules/"+url.PathEscape(id), schedule, nil, client.IfMatch(0)); err != nil {
		return "", fmt.Errorf("create schedule %s: %w", id, err)
	}
	return id, nil
}

// storePhoneRegion makes the time zone's country the default for phone numbers, unless the cluster has one. It returns what it stored.
func (f *officeHoursFlags) storePhoneRegion(ctx context.Context, c *client.Client) (region string, err error) {
	var numbering struct {
		Suggested string `json:"suggested_region"`
	}
	if _, err := c.Do(ctx, http.MethodGet, "/v1/numbering?zone="+url.QueryEscape(f.zone), nil, &numbering); err != nil {
		return "", err
	}
	if numbering.Suggested != "" {
		_, err = c.Do(ctx, http.MethodPut, "/v1/numbering", cli.Doc{"phone_region": numbering.Suggested}, nil, client.IfMatch(0))
	}
	return numbering.Suggested, err
}
