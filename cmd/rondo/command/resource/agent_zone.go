package resource

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/httpapi/client"
)

func isFutureTime(f catalog.Field) bool { return f.Kind == catalog.Time }

// plansAgentTime reports whether the action takes the start or end of an agent's status.
func (a action) plansAgentTime() bool {
	return slices.Equal(a.args, []string{"agents"}) && slices.ContainsFunc(a.fields, isFutureTime)
}

func (a action) addZoneFlag(cmd *cobra.Command) {
	if a.plansAgentTime() {
		cmd.Flags().String("zone", "", "time zone of the dates: agent, or a name such as Asia/Tokyo (default: this computer's)")
	}
}

// applyZoneFlag replaces the local times in texts with timestamps.
func (a action) applyZoneFlag(cmd *cobra.Command, o *cli.Options, args []string, texts map[string]*string) error {
	name, _ := cmd.Flags().GetString("zone")
	if name == "" || !a.plansAgentTime() {
		return nil
	}
	zone, err := findAgentZone(cmd.Context(), o, args[0], name)
	if err != nil {
		return err
	}
	for _, f := range a.fields {
		if !isFutureTime(f) || *texts[f.Flag] == "" {
			continue
		}
		at, err := cli.ParseTime(*texts[f.Flag], time.Now().In(zone), cli.Future)
		if err != nil {
			return cli.UsageErrorf("--%s is %q: %w", f.Flag, *texts[f.Flag], err)
		}
		*texts[f.Flag] = at
	}
	return nil
}

// addZoneHint explains why a plan may not be found by its date: the same date starts at another time in another zone.
func (a action) addZoneHint(cmd *cobra.Command, err error) error {
	var problem *client.Problem
	lacksPlan := errors.As(err, &problem) && strings.Contains(problem.Detail, "presence.plans")
	if !lacksPlan || !a.plansAgentTime() || cmd.Flags().Changed("zone") {
		return err
	}
	return &cli.HintedError{Err: err, Hint: "If it was planned in another time zone, add --zone agent, or a name such as --zone Asia/Tokyo"}
}

func findAgentZone(ctx context.Context, o *cli.Options, id, name string) (*time.Location, error) {
	if name == "agent" {
		var agent struct{ Presence struct{ Zone string } }
		err := o.WithClient(ctx, func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodGet, "/v1/agents/"+url.PathEscape(id), nil, &agent)
			return err
		})
		if err != nil {
			return nil, err
		}
		if agent.Presence.Zone == "" {
			return nil, cli.UsageErrorf("no shift or calendar gives the time zone of %s: name it, as in --zone Asia/Tokyo", id)
		}
		name = agent.Presence.Zone
	}
	zone, err := hours.LoadZone(name)
	if err != nil {
		return nil, cli.UsageErrorf("--zone is %q: use agent, or a name such as Asia/Tokyo", name)
	}
	return zone, nil
}
