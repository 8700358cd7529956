package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
	"github.com/rondohq/rondo/httpapi/client"
)

// A rotationEvent is a turn, or a change of an agent's eligibility. Fairness is counted over these events.
type rotationEvent struct {
	agent     int  // index in the ring
	turn      bool // the agent took a turn; otherwise their eligibility changed
	available bool
}

// fetchEvents fetches the events since the replay began. Those about the conversations of other teams
// keep only their place in the history.
func fetchEvents(ctx context.Context, p *replayer) (events []*verify.Event, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.options.GiveUpAfter)
	defer cancel()
	err = verify.StreamClusterEvents(ctx, p.client, strconv.FormatUint(p.startIndex, 10), func(e *verify.Event) {
		if e.Data.Conversation != "" && e.Data.Team != p.team {
			e.Type, e.Data = "other", verify.Data{Number: e.Data.Number, Seq: e.Data.Seq}
		}
		events = append(events, e)
	})
	return events, err
}

// eventsUnavailableReason returns the reason if err means that the events are not available to this client, and
// "" for any other error.
func eventsUnavailableReason(err error) string {
	var problem *client.Problem
	switch {
	case !errors.As(err, &problem):
		return ""
	case problem.Status == http.StatusForbidden:
		return "the token may not read events"
	case problem.Status == http.StatusNotFound:
		return "this release has no event stream"
	}
	return ""
}

// uncheckableReasons are the verifier's reasons for an unchecked decision that lie with the cluster's version or
// the token. Any other reason fails the replay, whose own team is always checkable.
var uncheckableReasons = map[string]string{
	"feature_level": "the cluster is below feature level 6",
	"token_scope":   "the token cannot see every event",
}

// markIfNoEvents marks the check as not checkable if the turns could not be recomputed.
func (c *Check) markIfNoEvents(f *Findings) *Check {
	if f.NotCheckable != "" {
		c.NotCheckable, c.Examined = f.NotCheckable, "not checkable: "+f.NotCheckable
	}
	return c
}

// rotationEventsFromRequests derives the rotation events from the replay's own requests. They are good enough for turn
// counts and fair shares, but not for a check: they ignore capacity, and a presence change is known
// only to lie within its IndexRange.
func rotationEventsFromRequests(h History) (rotationEvents []rotationEvent) {
	changes, available := h.Presence, map[string]bool{}
	for _, d := range sortDecisions(h.Decisions) {
		for ; len(changes) > 0 && changes[0].isPossiblyBefore(d.index); changes = changes[1:] {
			c := changes[0]
			if i := slices.Index(h.Ring, c.Agent); i >= 0 && available[c.Agent] != c.Available {
				available[c.Agent], rotationEvents = c.Available, append(rotationEvents, rotationEvent{agent: i, available: c.Available})
			}
		}
		if i := slices.Index(h.Ring, d.Assignee); i >= 0 && d.ConsumedTurn {
			rotationEvents = append(rotationEvents, rotationEvent{agent: i, turn: true})
		}
	}
	return rotationEvents
}

// checkEvents runs the verifier of `rondo verify` over the events, and returns their rotation events. The
// verifier believes what the events say about the ring and presence, so checkEvents compares that
// with what the replay requested, and reports differences to turns.
func checkEvents(c Timeline, f *Findings, turns *Check) (rotationEvents []rotationEvent) {
	v, eligible, requested := verify.New(), make([]bool, len(c.Ring)), []PresenceChange{}
	available := map[string]bool{}
	for _, change := range c.Presence {
		if available[change.Agent] != change.Available { // other requests need not have an event
			available[change.Agent], requested = change.Available, append(requested, change)
		}
	}
	for _, e := range c.Events {
		v.Add(e)
		d := &e.Data
		if d.Decision != nil && d.Decision.ConsumedTurn && slices.Contains(c.Ring, d.Decision.Assignee) {
			rotationEvents = append(rotationEvents, rotationEvent{agent: slices.Index(c.Ring, d.Decision.Assignee), turn: true})
		}
		if d.Team == c.Team && d.Configuration != nil && !c.matchesTeamConfig(d.Configuration.Team) {
			turns.addViolation(e.ID, "", "the team's ring, weights or strategy are not those that the replay requested")
		}
		if len(requested) > 0 && e.Type == "agent.presence_changed" && d.Agent == requested[0].Agent && (d.Status == "available") == requested[0].Available {
			requested = requested[1:]
		}
		for i, agent := range c.Ring {
			if is := v.IsEligible(c.Team, agent); is != eligible[i] {
				eligible[i], rotationEvents = is, append(rotationEvents, rotationEvent{agent: i, available: is})
			}
		}
	}
	f.Verified, f.NotCheckable = v.Report(true), c.NoEvents
	for _, why := range f.Verified.Because {
		f.NotCheckable = cmp.Or(f.NotCheckable, uncheckableReasons[why.Code])
	}
	if f.NotCheckable != "" {
		return rotationEventsFromRequests(c.History)
	}
	if n := len(c.Events); len(requested) > 0 && n > 0 {
		if last, _ := verify.ParseEventID(c.Events[n-1].ID); requested[0].isCertainlyBefore(last.Index) {
			turns.addViolation("", "", "a presence change of %s is missing from the events", requested[0].Agent)
		}
	}
	if f.Verified.Checked != len(c.Decisions) {
		turns.addViolation("",
			"", "the team has %s, but in its events there are %s", english.Plural(len(c.Decisions), "decision", ""), f.Verified.Summary())
	}
	turns.Examined = fmt.Sprintf("%s, %s",
		english.Plural(f.Verified.Checked, "decision", ""), english.Plural(len(c.Presence), "presence change", ""))
	return rotationEvents
}

// matchesTeamConfig reports whether a team is configured as the replay requested.
func (c *Timeline) matchesTeamConfig(team *verify.TeamConfig) bool {
	if team == nil || !slices.Equal(team.Ring, c.Ring) || team.Rotation.Strategy != c.Strategy {
		return false
	}
	for i, weight := range c.Weights {
		if c.Strategy == Weighted && max(team.Weights[c.Ring[i]], 1) != weight {
			return false
		}
	}
	return true
}

// addVerifierViolations adds the violations that some of the verifier's checks found.
func (c *Check) addVerifierViolations(r *verify.Report, names ...string) *Check {
	for _, name := range names {
		found := r.Check(name)
		for _, v := range found.First {
			c.addViolation(v.Event, v.Conversation, "%s", v.Detail)
		}
		c.Violations += found.Violations - len(found.First)
	}
	return c
}
