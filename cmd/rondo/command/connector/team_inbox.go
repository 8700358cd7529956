package connector

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/client"
)

func (c connectorSpec) inboxPath() string { return "/v1/inboxes/" + url.PathEscape(c.Inbox) }

// planTeamInbox chooses the inbox for --team. An existing inbox is never changed, so it must already assign to the team.
func (a *addConnectorOperation) planTeamInbox(ctx context.Context, c *client.Client) error {
	if a.sendsNotifications() {
		return cli.UsageErrorf("--team does not apply to %s, which sends notifications and has no inbox", a.Kind)
	}
	if _, err := c.Do(ctx, http.MethodGet, "/v1/teams/"+url.PathEscape(a.team), nil, nil); err != nil {
		return fmt.Errorf("--team: %w", err)
	}
	a.Inbox = cmp.Or(a.Inbox, a.id)
	var inbox struct {
		Assignment struct{ Mode, Team, Forms string }
	}
	_, err := c.Do(ctx, http.MethodGet, a.inboxPath(), nil, &inbox)
	switch has := inbox.Assignment; {
	case client.IsNotFound(err):
		a.createsInbox = true
	case err != nil:
		return err
	case has.Team != a.team || has.Mode != "rotation" || a.Kind == fsm.FormKind && has.Forms != "assign":
		return cli.UsageErrorf("inbox %s exists, but does not assign to team %s: name a new inbox with --inbox, or first run: "+
			"rondo inbox set %[1]s --team %[2]s --mode rotation --forms assign", a.Inbox, a.team)
	}
	return nil
}

// checkWorkedElsewhere rejects --worked-elsewhere if it would have to change an existing inbox.
func (a *addConnectorOperation) checkWorkedElsewhere() error {
	if !a.workedElsewhere || a.createsInbox {
		return nil
	}
	if a.sendsNotifications() {
		return cli.UsageErrorf("--worked-elsewhere does not apply to %s, which sends notifications and has no inbox", a.Kind)
	}
	var inbox struct {
		Assignment struct {
			UnansweredWaits string `json:"unanswered_waits"`
		}
	}
	err := a.o.WithClient(a.cmd.Context(), func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, a.inboxPath(), nil, &inbox)
		return err
	})
	if err != nil || inbox.Assignment.UnansweredWaits == "ignore" {
		return err
	}
	return cli.UsageErrorf("inbox %s exists, and expects replies to be reported: first run: rondo inbox set %[1]s --worked-elsewhere", a.Inbox)
}

func (a *addConnectorOperation) createTeamInbox(ctx context.Context, c *client.Client) error {
	assignment := cli.Doc{"team": a.team, "mode": "rotation", "forms": "assign"} // during an upgrade, a node may have other defaults
	if a.officeHours.weekly != nil {
		schedule, err := a.officeHours.createSchedule(ctx, c, a.Inbox)
		if err != nil {
			return err
		}
		assignment["hours"] = schedule
	}
	inbox := cli.Doc{"name": a.Inbox, "assignment": assignment}
	if a.workedElsewhere {
		inbox = catalog.Merge(inbox, catalog.WorkedElsewhereValues(true))
	}
	if _, err := c.Do(ctx, http.MethodPut, a.inboxPath(), inbox, nil, client.IfMatch(0)); err != nil {
		return fmt.Errorf("create inbox %s: %w", a.Inbox, err)
	}
	fmt.Fprintf(a.cmd.ErrOrStderr(), "inbox %s created: it assigns to team %s by round robin\n", a.Inbox, a.team)
	if a.officeHours.zone == "" {
		return nil
	}
	const change = "rondo contact numbering set COUNTRY"
	if region, err := a.officeHours.storePhoneRegion(ctx, c); err != nil { // the connector works without it
		fmt.Fprintf(a.cmd.ErrOrStderr(), "the country of phone numbers was not stored (%v); run: %s\n", err, change)
	} else if region != "" {
		fmt.Fprintf(a.cmd.ErrOrStderr(), "phone numbers without a country code are read as %s; to change that, run: %s\n", region, change)
	}
	return nil
}
