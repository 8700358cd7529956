package conversations

import (
	"fmt"
	"iter"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var decisionRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/decisions/{id}/undo", Permission: "decisions.undo", Action: rest.CommandAction[fsm.UndoDecision](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "undoDecision", Summary: "Undo a decision",
		Description: "A supervisor of the decision's team, or a system, can undo a conversation's latest decision within 24 hours. " +
			"The previous assignee gets the conversation back. A conversation that was queued returns to the queue at its " +
			"original age. It is held instead if the queue would immediately assign it to the same agent, or if it was " +
			"unassigned before. Any turn that was used is refunded, and the assignment leaves quotas and totals. For one minute, " +
			"an agent can undo their own claim, assignment, transfer or requeue, unless a colleague who got the conversation has " +
			"opened it, or the agent would get it back and has received other work since.",
		Rejections: []store.RejectionReason{store.NotPermitted, store.Superseded, store.UndoTooLate, store.NothingToUndo, store.ConversationClosed, store.TooManyRefunds},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/decisions", Permission: "decisions.read", Query: rest.ListParameters("conversation", "team", "agent", "explain"), Action: rest.ListAction[render.DecisionView](listDecisions), RouteDoc: rest.RouteDoc{
		ID: "listDecisions", Summary: "List decisions",
		Description: "Returns decisions in the strict order in which they were made, or newest first with `sort=-id`. " + rest.BoundedScanText + " " + hiddenText,
		Parameters: map[string]rest.ParameterDoc{
			"team": {Description: "Only decisions of this team.", Schema: ""},
		},
		ExamplePath: "/v1/decisions?sort=-id&limit=1",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/decisions/{id}", Permission: "decisions.read", Query: []string{"explain"}, Action: rest.ReadAction[render.DecisionView](getDecision), RouteDoc: rest.RouteDoc{
		ID: "getDecision", Summary: "Get a decision",
		Description: hiddenText,
		ExamplePath: "/v1/decisions/9.0",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/decisions/{id}/refund", Permission: "decisions.refund", Action: rest.CommandAction[fsm.RefundDecision](renderRefund), RouteDoc: rest.RouteDoc{
		ID: "refundDecision", Summary: "Refund a turn",
		Description: "Use this for spam and mistakes. The agent who used the turn goes first, once, at the next assignment they are " +
			"eligible for within 30 days. The conversation and other agents' turns do not change. A decision can be " +
			"refunded once, within 30 days, if the event history still has it. `conversation` is null if retention has deleted it.",
		Rejections: []store.RejectionReason{store.NoTurn, store.AlreadyRefunded, store.RefundTooLate, store.NotAMember, store.TooManyRefunds},
	}},
}

// renderRefund renders the result of a refund, which can outlive its conversation.
func renderRefund(d rest.Applied) (ConversationChangeView, error) {
	if _, deleted := d.State.Tombstones.Get(store.ConversationHandle(d.Subject.Handle)); deleted {
		return ConversationChangeView{Warnings: render.ViewWarnings(d.Warnings)}, nil
	}
	return renderConversation(d)
}

// A decisionFilter holds the filters of a decision list. Zero values match everything.
type decisionFilter struct {
	conversation *store.Conversation
	team         store.TeamHandle
	agent        store.AgentHandle
}

func (f decisionFilter) matches(rec store.Record) bool {
	return rec.Decision != nil && (f.team == 0 || rec.Team == f.team) && (f.agent == 0 || rec.Decision.Assignee == f.agent) &&
		(f.conversation == nil || rec.Conversation == f.conversation.Handle)
}

func listDecisions(a *rest.API, c *rest.Request) (rest.Response, error) {
	l, v, err := a.BeginList(c, 1)
	if err != nil {
		return rest.Response{}, err
	}
	var f decisionFilter
	if id, given := c.Query["team"]; given {
		row, ok := v.Teams.ByID(store.TeamID(id))
		if f.team = row.Handle; !ok {
			return rest.Response{}, rest.UnknownFilterError(v, "team", "team", id)
		}
	}
	if id, given := c.Query["agent"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if f.agent = row.Handle; !ok {
			return rest.Response{}, rest.UnknownFilterError(v, "agent", "agent", id)
		}
	}
	if id, given := c.Query["conversation"]; given {
		row, ok := c.FindVisibleConversation(v, id)
		if f.conversation = &row; !ok {
			return rest.Response{}, rest.UnknownFilterError(v, "conversation", "conversation", id)
		}
	}
	return decisionsPage(c, v, l, f)
}

func listConversationDecisions(a *rest.API, c *rest.Request) (rest.Response, error) {
	l, v, err := a.BeginList(c, 1)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := c.FindVisibleConversation(v, c.Path["id"])
	if !ok {
		return rest.Response{}, c.ConversationNotFound(v, c.Path["id"])
	}
	return decisionsPage(c, v, l, decisionFilter{conversation: &row})
}

// decisionsPage lists decisions in the order they were made, or in reverse.
func decisionsPage(c *rest.Request, v *store.State, l rest.ListQuery, f decisionFilter) (rest.Response, error) {
	view, err := decisionRenderer(c, v)
	if err != nil {
		return rest.Response{}, err
	}
	var at store.RecordID // last decision of the previous page
	if l.After != nil {
		if at, err = store.ParseRecordID(l.After[0]); err != nil || at.IsZero() {
			return rest.Response{}, rest.InvalidPageTokenProblem()
		}
	}
	list := decisionList{Truncated: v.Deleted.HasAny()}
	if f.conversation != nil {
		list.Truncated = v.IsHistoryTruncated(*f.conversation)
	}
	by := c.Principal.Caller(v)
	list.ListView = rest.BuildPage(l.Limit, rest.PageSource[store.Record]{
		Rows:   f.walk(v, at, l.Descending),
		Filter: func(rec store.Record) bool { return f.matches(rec) && by.SeesRecord(v, rec) },
		Token:  func(rec store.Record) rest.PageToken { return l.Token(rec.ID.String()) },
		View:   func(rec store.Record) (any, int) { return view(rec), 0 },
	})
	return rest.OKResponse(v, list)
}

// A decisionList is a page of decisions. Truncated is true if older decisions are no longer
// retained (see store.Settings.RecordBytes).
type decisionList struct {
	render.ListView
	Truncated bool `json:"truncated,omitempty"`
}

// walk yields the records after at, or before it if descending.
func (f decisionFilter) walk(v *store.State, at store.RecordID, descending bool) iter.Seq[store.Record] {
	start := at
	if !at.IsZero() {
		start.N++
	}
	switch {
	case f.conversation != nil && descending:
		return historyBefore(v, *f.conversation, at)
	case f.conversation != nil:
		return HistoryFrom(v, *f.conversation, start)
	case descending:
		return v.Records.Before(at)
	default:
		return v.Records.From(start)
	}
}

// historyBefore yields a conversation's records before at, newest first. The history has no
// index, so newer records are skipped one by one.
func historyBefore(v *store.State, of store.Conversation, at store.RecordID) iter.Seq[store.Record] {
	return func(yield func(store.Record) bool) {
		for rec := range v.ConversationHistory(of) {
			if (at.IsZero() || rec.ID.Compare(at) < 0) && !yield(rec) {
				return
			}
		}
	}
}

// HistoryFrom yields a conversation's records from start, oldest first. Records link backwards.
// If the chain is too long, it yields the whole event history from start instead, and the page
// filters it.
func HistoryFrom(v *store.State, of store.Conversation, start store.RecordID) iter.Seq[store.Record] {
	var list []store.Record
	for rec := range v.ConversationHistory(of) {
		if rec.ID.Compare(start) < 0 {
			break
		}
		if list = append(list, rec); len(list) > rest.MaxScanned {
			return v.Records.From(start)
		}
	}
	slices.Reverse(list)
	return slices.Values(list)
}

func getDecision(a *rest.API, c *rest.Request) (rest.Response, error) {
	id, err := store.ParseRecordID(c.Path["id"])
	if err != nil {
		p := rest.NewProblem(http.StatusNotFound, string(store.NotFound), rest.Rejections[store.NotFound].Title,
			fmt.Sprintf("%q is not a decision id; ids look like 1042.0", strictjson.TruncateInput(c.Path["id"])))
		return rest.Response{}, p
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	rec, ok := v.Records.ByID(id)
	if !ok && id.Compare(v.Deleted.Last) <= 0 {
		kept := "no event history is currently retained"
		if oldest := v.Records.OldestRecordID(); !oldest.IsZero() {
			kept = "the retained event history starts at " + oldest.String()
		}
		p := rest.NewProblem(http.StatusNotFound, "forgotten", "No longer retained",
			fmt.Sprintf("decision %q has expired or never existed; %s", strictjson.TruncateInput(c.Path["id"]), kept))
		p.Index = v.Index
		return rest.Response{}, p
	}
	if !ok || rec.Decision == nil || !c.Principal.Caller(v).SeesRecord(v, rec) {
		return rest.Response{}, rest.NotFoundError(v, "decision", c.Path["id"])
	}
	view, err := decisionRenderer(c, v)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, view(rec))
}

// decisionRenderer returns a function that renders decisions, with explanations if requested.
func decisionRenderer(c *rest.Request, v *store.State) (func(store.Record) render.DecisionView, error) {
	explained, err := c.WantsExplanations()
	if err != nil {
		return nil, err
	}
	by := c.Principal.Caller(v)
	return func(rec store.Record) render.DecisionView {
		rec = by.VisibleRecord(v, rec)
		view := render.ViewDecision(v, rec)
		if explained {
			view.Explanation = explain.Decision(v, rec)
		}
		return view
	}, nil
}
