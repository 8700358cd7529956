package teams

import (
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// AgentFromPath returns the agent named in the path.
func AgentFromPath(a *rest.API, c *rest.Request) (*store.State, store.Agent, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return nil, store.Agent{}, err
	}
	row, ok := v.Agents.ByID(store.AgentID(c.Path["id"]))
	if !ok {
		return nil, row, rest.NotFoundError(v, "agent", c.Path["id"])
	}
	return v, row, nil
}

// withShiftWarning makes a command that sets or plans an absence warn if a shift will end it.
func withShiftWarning(action rest.Action) rest.Action {
	handle := action.Handler
	action.Handler = func(a *rest.API, c *rest.Request) (rest.Response, error) {
		response, err := handle(a, c)
		if view, rendered := response.Body.(render.AgentView); rendered {
			view.Warnings = append(view.Warnings, warnOfShift(view.Presence, c.Body)...)
			response.Body = view
		}
		return response, err
	}
	return action
}

func warnOfShift(presence render.PresenceView, body []byte) []render.WarningView {
	var request struct {
		From time.Time `json:"from"`
	}
	_ = json.Unmarshal(body, &request) // the command was accepted, so from is valid or empty
	status, end := presence.Status, presence.EndsWithShiftAt
	for _, plan := range presence.Plans {
		if *plan.From == *render.FormatTimestamp(request.From.UnixMilli()) {
			status, end = plan.Status, plan.EndsWithShiftAt
		}
	}
	if end == nil || status == "in_break" { // nobody expects a break to outlast the day
		return nil
	}
	return []render.WarningView{{Code: "shift_ends_absence", Detail: fmt.Sprintf(
		"the agent's shift ends this absence at %s; to keep the agent out for longer, set until or indefinite (--until, --indefinite)", *end)}}
}

// A presenceList is a page of presence history. Truncated is true if older entries are no longer
// retained (see store.Settings.RecordBytes).
type presenceList struct {
	render.ListView
	Truncated bool `json:"truncated,omitempty"`
}

// listPresence lists an agent's presence history, newest first. The records are linked, so every
// page is as fast as the first. The page token holds the next record's position and the time at
// which its period ended.
func listPresence(a *rest.API, c *rest.Request) (rest.Response, error) {
	l, err := c.ParseListQuery(2)
	if err != nil {
		return rest.Response{}, err
	}
	after, err := l.AfterNumbers()
	if err != nil {
		return rest.Response{}, err
	}
	v, row, err := AgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	list := presenceList{}
	if after == nil {
		list.ListView = rest.BuildPage(l.Limit, presenceRows(v, l, row, 0, 0, &list.Truncated))
	} else if at := store.RecordPosition(after[0]); at != 0 {
		list.ListView = rest.BuildPage(l.Limit, presenceRows(v, l, row, at, int64(after[1]), &list.Truncated))
	}
	return rest.OKResponse(v, list)
}

func presenceRows(v *store.State, l rest.ListQuery, of store.Agent, at store.RecordPosition, toMs int64, truncated *bool) rest.PageSource[render.PastPresence] {
	return rest.PageSource[render.PastPresence]{
		Rows: presencePeriods(v, of, at, toMs, truncated),
		Token: func(p render.PastPresence) rest.PageToken {
			return l.NumericToken(uint64(p.Previous), uint64(p.TimeMs))
		},
		View: func(p render.PastPresence) (any, int) { return render.ViewPresenceSpan(p), 0 },
	}
}

// presencePeriods yields an agent's presence periods, newest first, starting with the record at,
// whose period ended at toMs.
func presencePeriods(v *store.State, of store.Agent, at store.RecordPosition, toMs int64, truncated *bool) iter.Seq[render.PastPresence] {
	return func(yield func(render.PastPresence) bool) {
		next := of.LatestPresence
		if at != 0 {
			next = at
		}
		for rec := range v.PresenceHistory(of, at) {
			if !yield(render.PastPresence{Record: rec, ToMs: toMs}) {
				return
			}
			toMs, next = rec.TimeMs, rec.Previous
		}
		*truncated = next != 0
	}
}
