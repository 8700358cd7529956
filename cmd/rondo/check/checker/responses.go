package checker

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// checkResponses checks what each caller was told against their request and the final history. The conversation
// in a response may be newer than the write, so the request is compared with the write's own event, and the
// conversation with the history at its revision. The check "lost" reports missing events.
func checkResponses(e *indexedRun) *Check {
	check := &Check{Name: "responses"}
	compared, retriedByProxy := 0, 0
	for i := range e.Ops {
		op := &e.Ops[i]
		defect := e.findWrongEffect(op)
		switch {
		case e.mayShowDiscardedWrites(op):
		case op.Outcome == history.OK:
			compared++
			defect = cmp.Or(defect, findWrongSubject(op), e.findWrongDecision(op), e.findWrongConversation(op))
		case op.Outcome == history.Rejected:
			compared++
			defect = cmp.Or(defect, e.findWrongConflict(op))
		}
		switch event := e.findEventOfRejectedAttempt(op); {
		case event == nil:
		case e.Config.Proxied: // the proxy may have tried another node before the one that rejected the request
			retriedByProxy++
		default:
			defect = fmt.Sprintf("had the outcome rejected, but took effect as %s before it was retried", event.ID)
		}
		if defect != "" {
			check.addViolation("%s %s %s", op.Kind, op.Actor, defect)
		}
	}
	check.Examined = english.Plural(compared, "response", "") + " compared with the requests and the history"
	if retriedByProxy > 0 {
		check.Examined += "; " + english.Plural(retriedByProxy, "rejected write", "") + " took effect, which a retrying proxy can cause"
	}
	return check
}

func (e *indexedRun) mayShowDiscardedWrites(op *history.Op) bool {
	return slices.ContainsFunc(e.unsettled, func(period Outage) bool {
		return op.EndUs >= period.BeginUs && (op.EndUs < period.EndUs || op.Kind == history.Stale) // an old node may still serve these
	})
}

// findEventOfRejectedAttempt returns an event of op that existed when all its attempts had been rejected, or nil.
// A replayed response does not prove this, because a node that loses the leader resends a write by itself.
func (e *indexedRun) findEventOfRejectedAttempt(op *history.Op) *history.Record {
	events := e.recordsByActor[op.Actor]
	if op.Attempts.ResendOf == 0 && len(events) > 0 && e.commits.wasCommittedBefore(events[0], op.Attempts.RejectedUntilUs) {
		return events[0]
	}
	return nil
}

// findWrongEffect describes how a write's event differs from its request. Like the functions below, it returns "" if they agree.
func (e *indexedRun) findWrongEffect(op *history.Op) string {
	events := e.eventsCausedBy(op)
	if len(events) == 0 || op.Attempts.ResendOf != 0 {
		return ""
	}
	r, s := events[0], op.Subject
	var want, got string
	switch op.Kind {
	case history.Open, history.Message, history.Form:
		want = cmp.Or(s.Conversation, r.Conversation) + " in " + s.Inbox
		got = r.Conversation + " in " + r.Inbox
	case history.Assign, history.Claim:
		want, got = s.Agent, r.Type
		if r.Decision != nil {
			got = agentOrNobody(r.Decision.Assignee)
		}
	case history.Close:
		want, got = typeClosed, r.Type
	case history.Snooze:
		want = fmt.Sprint(typeSnoozed, " until ", time.UnixMilli(s.UntilMs).UTC())
		got = fmt.Sprint(r.Type, " until ", r.Until.UTC())
	case history.Requeue:
		want, got = typeRequeued, r.Type
	case history.Offer:
		want, got = map[string]string{"accept": typeAccepted, "decline": typeDeclined}[s.Status], r.Type
	case history.Presence:
		want, got = s.Agent+" "+s.Status, r.Agent+" "+r.Status
	}
	if got != want {
		return fmt.Sprintf("asked for %s, but its event %s has %s", want, r.ID, got)
	}
	return ""
}

// findWrongSubject compares a response with its request. Only one client at a time changes an agent's status.
func findWrongSubject(op *history.Op) string {
	switch s, a := op.Subject, op.Response; {
	case op.Kind == history.Presence && a.State != s.Status:
		return fmt.Sprintf("set the status %s, but returned %q", s.Status, a.State)
	case s.Conversation != "" && a.Conversation != s.Conversation:
		return fmt.Sprintf("was about %s, but returned %q", s.Conversation, a.Conversation)
	case op.IsIntake() && a.Conversation == "":
		return "returned no conversation"
	}
	return ""
}

// findWrongDecision compares the decision in a response with the history.
func (e *indexedRun) findWrongDecision(op *history.Op) string {
	a := op.Response
	var named *history.Record
	for _, v := range e.versions[a.Conversation] {
		if v.event.ID == a.Decision && v.event.Decision != nil {
			named = v.event
		}
	}
	own := e.eventsCausedBy(op)
	switch {
	case len(own) > 0 && own[0].Decision != nil && (named == nil || named.Actor != op.Actor):
		return fmt.Sprintf("caused decision %s, but returned %q", own[0].ID, a.Decision)
	case named != nil && a.DecidedAssignee != nil && *a.DecidedAssignee != named.Decision.Assignee:
		return fmt.Sprintf("returned decision %s for %s, but the history has %s",
			a.Decision, agentOrNobody(*a.DecidedAssignee), agentOrNobody(named.Decision.Assignee))
	case named != nil && a.DecisionDetails != nil:
		return findWrongDecisionDetail(a.DecisionDetails, named)
	}
	return ""
}

// findWrongConversation compares the conversation in a response with the history.
func (e *indexedRun) findWrongConversation(op *history.Op) string {
	a := op.Response
	if a.Conversation == "" || op.IsWrite() && len(e.versions[a.Conversation]) == 0 {
		return ""
	}
	v, existed := e.findVersion(a.Conversation, a.Revision)
	own := e.eventsCausedBy(op)
	switch {
	case len(own) > 0 && own[0].Conversation != a.Conversation:
		return fmt.Sprintf("returned %s, but its event %s is about %s", a.Conversation, own[0].ID, own[0].Conversation)
	case op.Kind == history.Form: // its response has only the id of the lead
	case !existed:
		return fmt.Sprintf("returned revision %d of %s, which never existed", a.Revision, a.Conversation)
	case len(own) > 0 && a.Revision < own[0].Seq:
		return fmt.Sprintf("returned revision %d of %s, which precedes its own event %s", a.Revision, a.Conversation, own[0].ID)
	case a.State != v.status || a.Assignee != v.assignee:
		return fmt.Sprintf("returned revision %d of %s as %s with %s, but after event %s it was %s with %s",
			a.Revision, a.Conversation, a.State, agentOrNobody(a.Assignee), v.event.ID, v.status, agentOrNobody(v.assignee))
	case a.ConversationDetails != nil:
		return e.findWrongConversationDetail(a, v.event)
	}
	return ""
}

// conflictConditions holds what each error code says about a conversation.
var conflictConditions = map[string]func(conversationVersion) bool{
	"already_closed":      func(v conversationVersion) bool { return v.status == statusClosed },
	"conversation_closed": func(v conversationVersion) bool { return v.status == statusClosed },
	"already_waiting":     func(v conversationVersion) bool { return v.assignee == "" },
	"already_assigned":    func(v conversationVersion) bool { return v.assignee != "" },
	codeNotFound:          func(conversationVersion) bool { return false }, // clients change only acknowledged conversations
}

// findWrongConflict compares the reason for which a change of a conversation was rejected with the history.
func (e *indexedRun) findWrongConflict(op *history.Op) string {
	condition, id := conflictConditions[op.Response.Code], op.Subject.Conversation
	isChange := slices.Contains([]string{history.Assign, history.Claim, history.Close, history.Requeue}, op.Kind)
	mayBeDiscarded := op.Response.Code == codeNotFound && len(e.unsettled) > 0
	if condition == nil || !isChange || mayBeDiscarded || len(e.versions[id]) == 0 || e.mayHaveMet(op, condition) {
		return ""
	}
	return fmt.Sprintf("was rejected with %s, which the history of %s contradicts", op.Response.Code, id)
}
