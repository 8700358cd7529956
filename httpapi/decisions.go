package httpapi

import (
	"fmt"
	"iter"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var decisionRoutes = []route{
	{kindWrite, "POST", "/v1/decisions/{id}/undo", "decisions.undo", nil, commandAction[fsm.UndoDecision](renderConversation), routeDoc{
		id: "undoDecision", summary: "Undo a decision",
		description: "A supervisor of the decision's team, or a system, can undo a conversation's latest decision within 24 hours. " +
			"The previous assignee gets the conversation back. A conversation that was queued returns to the queue at its " +
			"original age. It is held instead if the queue would immediately assign it to the same agent, or if it was " +
			"unassigned before. Any turn that was used is refunded.",
		rejections: []store.Reason{store.NotPermitted, store.Superseded, store.UndoTooLate, store.NothingToUndo, store.ConversationClosed, store.TooManyRefunds},
	}},
	{kindRead, "GET", "/v1/decisions", "decisions.read", listParameters("conversation", "team", "agent", "explain"), listAction[decisionView](listDecisions), routeDoc{
		id: "listDecisions", summary: "List decisions",
		description: "Returns decisions in the strict order in which they were made, or newest first with `sort=-id`. " + boundedText + " " + hiddenText,
		parameters: map[string]parameterDoc{
			"team": {"Only decisions of this team.", ""},
		},
		examplePath: "/v1/decisions?sort=-id&limit=1",
	}},
	{kindRead, "GET", "/v1/decisions/{id}", "decisions.read", []string{"explain"}, readAction[decisionView](getDecision), routeDoc{
		id: "getDecision", summary: "Get a decision",
		description: hiddenText,
		examplePath: "/v1/decisions/9.0",
	}},
	{kindWrite, "POST", "/v1/decisions/{id}/refund", "decisions.refund", nil, commandAction[fsm.RefundDecision](renderRefund), routeDoc{
		id: "refundDecision", summary: "Refund a turn",
		description: "Use this for spam and mistakes. The agent who used the turn goes first, once, at the next assignment they are " +
			"eligible for within 30 days. The conversation and other agents' turns do not change. A decision can be " +
			"refunded once, within 30 days, if the event history still has it. `conversation` is null if retention has deleted it.",
		rejections: []store.Reason{store.NoTurn, store.AlreadyRefunded, store.RefundTooLate, store.NotAMember, store.TooManyRefunds},
	}},
}

// renderRefund renders the result of a refund, which can outlive its conversation.
func renderRefund(d applied) (conversationChangeView, error) {
	if _, deleted := d.state.Tombstones.Get(store.ConversationHandle(d.Subject.Handle)); deleted {
		return conversationChangeView{Warnings: viewWarnings(d.Warnings)}, nil
	}
	return renderConversation(d)
}

const boundedText = "Each page scans at most 10,000 rows, so a page can be short or empty. The list ends when `next_page_token` is null."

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

func listDecisions(a *api, c *request) (response, error) {
	l, v, err := beginList(a, c, 1)
	if err != nil {
		return response{}, err
	}
	var f decisionFilter
	if id, given := c.query["team"]; given {
		row, ok := v.Teams.ByID(store.TeamID(id))
		if f.team = row.Handle; !ok {
			return response{}, unknownFilterError(v, "team", "team", id)
		}
	}
	if id, given := c.query["agent"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if f.agent = row.Handle; !ok {
			return response{}, unknownFilterError(v, "agent", "agent", id)
		}
	}
	if id, given := c.query["conversation"]; given {
		row, ok := findVisibleConversation(c, v, id)
		if f.conversation = &row; !ok {
			return response{}, unknownFilterError(v, "conversation", "conversation", id)
		}
	}
	return decisionsPage(c, v, l, f)
}

func listConversationDecisions(a *api, c *request) (response, error) {
	l, v, err := beginList(a, c, 1)
	if err != nil {
		return response{}, err
	}
	row, ok := findVisibleConversation(c, v, c.path["id"])
	if !ok {
		return response{}, conversationNotFound(c, v, c.path["id"])
	}
	return decisionsPage(c, v, l, decisionFilter{conversation: &row})
}

// decisionsPage lists decisions in the order they were made, or in reverse.
func decisionsPage(c *request, v *store.State, l listQuery, f decisionFilter) (response, error) {
	view, err := c.decisionRenderer(v)
	if err != nil {
		return response{}, err
	}
	var at store.RecordID // last decision of the previous page
	if l.after != nil {
		if at, err = store.ParseRecordID(l.after[0]); err != nil || at.IsZero() {
			return response{}, invalidPageTokenProblem()
		}
	}
	list := decisionList{Truncated: v.Forgotten.Any()}
	if f.conversation != nil {
		list.Truncated = store.Truncated(v, *f.conversation)
	}
	list.listView = buildPage(l.limit, pageSource[store.Record]{
		rows:  f.walk(v, at, l.descending),
		keep:  func(rec store.Record) bool { return f.matches(rec) && canSeeDecision(c, v, rec) },
		token: func(rec store.Record) pageToken { return l.token(rec.ID.String()) },
		view:  func(rec store.Record) (any, int) { return view(rec), 0 },
	})
	return okResponse(v, list)
}

// A decisionList is a page of decisions. Truncated is true if older decisions are no longer
// retained (see fsm.Settings.RecordBytes).
type decisionList struct {
	listView
	Truncated bool `json:"truncated,omitempty"`
}

// walk yields the records after at, or before it if falling.
func (f decisionFilter) walk(v *store.State, at store.RecordID, descending bool) iter.Seq[store.Record] {
	start := at
	if !at.IsZero() {
		start.N++
	}
	switch {
	case f.conversation != nil && descending:
		return historyBefore(v, *f.conversation, at)
	case f.conversation != nil:
		return historyFrom(v, *f.conversation, start)
	case descending:
		return v.Records.Back(at)
	default:
		return v.Records.From(start)
	}
}

// historyBefore yields a conversation's records before at, newest first. The history has no
// index, so newer records are skipped one by one.
func historyBefore(v *store.State, of store.Conversation, at store.RecordID) iter.Seq[store.Record] {
	return func(yield func(store.Record) bool) {
		for rec := range v.History(of) {
			if (at.IsZero() || rec.ID.Compare(at) < 0) && !yield(rec) {
				return
			}
		}
	}
}

// historyFrom yields a conversation's records from start, oldest first. Records link backwards.
// If the chain is too long, it yields the whole event history from start instead, and the page
// filters it.
func historyFrom(v *store.State, of store.Conversation, start store.RecordID) iter.Seq[store.Record] {
	var list []store.Record
	for rec := range v.History(of) {
		if rec.ID.Compare(start) < 0 {
			break
		}
		if list = append(list, rec); len(list) > maxScanned {
			return v.Records.From(start)
		}
	}
	slices.Reverse(list)
	return slices.Values(list)
}

func getDecision(a *api, c *request) (response, error) {
	id, err := store.ParseRecordID(c.path["id"])
	if err != nil {
		p := newProblem(http.StatusNotFound, string(store.NotFound), rejections[store.NotFound].title,
			fmt.Sprintf("%q is not a decision id; ids look like 1042.0", truncateInput(c.path["id"])))
		return response{}, p
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	rec, ok := v.Records.ByID(id)
	if !ok && id.Compare(v.Forgotten.Last) <= 0 {
		kept := "no event history is currently retained"
		if oldest := v.Records.Oldest(); !oldest.IsZero() {
			kept = "the retained event history starts at " + oldest.String()
		}
		p := newProblem(http.StatusNotFound, "forgotten", "No longer retained",
			fmt.Sprintf("decision %q has expired or never existed; %s", truncateInput(c.path["id"]), kept))
		p.index = v.Index
		return response{}, p
	}
	if !ok || rec.Decision == nil || !canSeeDecision(c, v, rec) {
		return response{}, notFoundError(v, "decision", c.path["id"])
	}
	view, err := c.decisionRenderer(v)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, view(rec))
}
