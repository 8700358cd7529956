package fsm

import (
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A reassignment is a requested reassignment with its preconditions.
type reassignment struct {
	to         store.Agent // the new assignee; zero: no specific agent
	ifAssignee ExpectedAssignee
	ifDecision string // id of the latest decision the caller has seen; "": not given
	idle       bool   // the request would change nothing
}

// An OptionalExpectation is an ExpectedAssignee for commands that gained the field later. Its zero value is omitted
// from the log.
type OptionalExpectation struct {
	Set   bool          `cbor:"1,keyasint,omitempty"`
	Agent store.AgentID `cbor:"2,keyasint,omitempty"`
}

// UnmarshalJSON accepts an agent id, or null for unassigned.
func (b *OptionalExpectation) UnmarshalJSON(data []byte) error {
	var e ExpectedAssignee
	err := e.UnmarshalJSON(data)
	*b = OptionalExpectation{e.Set, e.Agent}
	return err
}

func (b OptionalExpectation) expectation() ExpectedAssignee {
	return ExpectedAssignee{Set: b.Set, Agent: b.Agent}
}

// rejectReassignment rejects a reassignment if the caller lacks permission, a precondition fails,
// or it would override a person's decision that the caller has not acknowledged.
func (tx *Tx) rejectReassignment(row store.Conversation, m reassignment) error {
	if err := tx.authorizeReassignment(row, m.to); err != nil {
		return err
	}
	assignee, _ := tx.Agents.Get(row.Assignment.Assignee)
	if m.ifAssignee.Set && m.ifAssignee.Agent != assignee.ID {
		return tx.conflictRejection(row, store.AssigneeChanged, "%s is now the assignee of conversation %q, not %s",
			agentOrNobody(assignee.ID), row.ID, agentOrNobody(m.ifAssignee.Agent))
	}
	if newest := tx.LastDecision(row); m.ifDecision != "" && m.ifDecision != newest.String() {
		return tx.conflictRejection(row, store.DecisionChanged, "the latest decision about conversation %q is %s, not %s; review it before you retry",
			row.ID, newest, m.ifDecision)
	}
	return tx.rejectStaleOverride(row, m)
}

// authorizeReassignment checks the caller's permission. Like permit, it only restricts known agents.
func (tx *Tx) authorizeReassignment(row store.Conversation, to store.Agent) error {
	by := tx.caller().Agent
	if by.Handle == 0 {
		return nil
	}
	inbox, _ := tx.Inboxes.Get(row.Inbox)
	if row.IsStandaloneLead() {
		inbox = formAccessOf(tx.State, &row)
	}
	team, _ := tx.Teams.Get(row.Assignment.Team)
	assignee, _ := tx.Agents.Get(row.Assignment.Assignee)
	bot := by.Kind == store.Bot
	takesFromBot := assignee.Kind == store.Bot && assignee.Handle != by.Handle && to.Handle == by.Handle
	switch restricted := inbox.Rules.Reassign == store.ReassignSupervisors; {
	case bot && !tx.State.AgentHasAccess(inbox, by.Handle):
		return store.Reject(store.NoAccess, "bot %q has no access to inbox %q; grant it access, or have someone else reassign conversation %q", by.ID, inbox.ID, row.ID)
	case by.Role == store.RoleAdmin || store.SupervisesTeam(team, by):
		return nil
	case takesFromBot && (bot || !tx.Has(feature.PeopleTakeOver)):
		return store.Reject(store.NotPermitted, "bot %q is handling conversation %q; hand the conversation off, or ask a supervisor to reassign it", assignee.ID, row.ID)
	case restricted && assignee.Handle != 0 && assignee.Handle != by.Handle:
		return store.Reject(store.NotPermitted, "%q is the assignee of conversation %q, and inbox %q only lets supervisors reassign it; ask a supervisor", assignee.ID, row.ID, inbox.ID)
	case restricted && !bot && to.Handle != 0 && to.Handle != by.Handle:
		return store.Reject(store.NotPermitted, "inbox %q only lets supervisors choose the assignee of conversation %q; claim it, or transfer it to a team", inbox.ID, row.ID)
	}
	return nil
}

// isReassignmentForbidden reports whether the inbox's reassign setting forbids the caller to move row
// to an agent, or to no one if to is 0. It guards requests that move a conversation as a side
// effect.
func (tx *Tx) isReassignmentForbidden(row store.Conversation, to store.AgentHandle) bool {
	inbox, _ := tx.Inboxes.Get(row.Inbox)
	agent, _ := tx.Agents.Get(to)
	if !tx.Has(feature.ReassignGuardsSideEffects) || inbox.Rules.Reassign != store.ReassignSupervisors {
		return false
	}
	return tx.authorizeReassignment(row, agent) != nil || tx.isOfferedToColleague(row)
}

// isOfferedToColleague reports whether the caller is a peer of an agent who has an open offer of row.
func (tx *Tx) isOfferedToColleague(row store.Conversation) bool {
	offer, open := tx.Offers.OpenOfferOfConversation(row.Handle)
	team, _ := tx.Teams.Get(row.Assignment.Team)
	return open && tx.isCalledByPeerOf(team, offer.Agent)
}

// rejectStaleOverride protects a person's decision from automation that may have acted on stale
// state. A precondition of "unassigned" does not prove that the caller saw the decision, because it
// may also have been true before.
func (tx *Tx) rejectStaleOverride(row store.Conversation, m reassignment) error {
	if m.idle || tx.matchedRevision || m.ifDecision != "" || m.ifAssignee.Agent != "" || isPerson(tx.State, tx.actor) {
		return nil
	}
	rec, ok := tx.State.NewestDecision(row)
	if !ok || !isDecidedByPerson(tx.State, rec) {
		return nil
	}
	r := tx.conflictRejection(row, store.DecidedByPerson, "%s made a decision about conversation %q at %s (decision %s) that this request does not acknowledge; review "+
		"it, and resend the request with if_decision %q if it still applies", rec.Actor, row.ID, formatTime(rec.TimeMs), rec.ID, rec.ID)
	r.By = rec.Actor
	return r
}

// isDecidedByPerson reports whether a person decided about this specific conversation. Assignments
// that the rotation made as a side effect of someone's action do not count.
func isDecidedByPerson(s *store.State, rec store.Record) bool {
	return rec.Event == rec.Decision.Trigger && isPerson(s, rec.Actor)
}

// isPerson reports whether the principal is an agent other than a bot.
func isPerson(s *store.State, principal string) bool {
	by, known := actingAgent(s, principal)
	return strings.HasPrefix(principal, "agent:") && !(known && by.Kind == store.Bot)
}

// actingAgent returns the agent for a principal, if it is a known agent.
func actingAgent(s *store.State, principal string) (store.Agent, bool) {
	id, isAgent := strings.CutPrefix(principal, "agent:")
	if !isAgent {
		return store.Agent{}, false
	}
	return s.Agents.ByIDIncludingRemoved(store.AgentID(id))
}

// checkDecisionID validates an optional decision id.
func checkDecisionID(check *store.Validator, pointer, id string) {
	if _, err := store.ParseRecordID(id); id != "" && err != nil {
		check.Add(pointer, "format", "%q is not a decision id; use the form 1042.0", store.TruncateText(id))
	}
}

// isAllowed lets agents claim for themselves. Only a supervisor of the team can claim for someone
// else.
func (c ClaimConversation) isAllowed(tx *Tx, by store.Agent) bool {
	row, _ := tx.Conversations.ByID(c.Conversation)
	team, _ := tx.Teams.Get(row.Assignment.Team)
	return c.Agent == by.ID || store.SupervisesTeam(team, by)
}

// handoverRules converts the team's settings to ManualHandling.
func (c PutTeam) handoverRules() (r store.ManualHandling) {
	r.AutoAssignOff = c.AutoAssign != nil && !*c.AutoAssign
	switch after := store.ValueOr(c.HeldAlertSeconds, store.DefaultHeldAlertSeconds); after {
	case store.DefaultHeldAlertSeconds:
	case 0:
		r.HeldAlertMs = -1
	default:
		r.HeldAlertMs = int64(after) * 1000
	}
	return r
}

// holdAlertTimer returns the alert timer for a conversation held since sinceMs, and whether its team
// has the alert on.
func holdAlertTimer(s *store.State, c store.Conversation, sinceMs int64) (store.Timer, bool) {
	team, _ := s.Teams.Get(c.Assignment.Team)
	after := team.HeldAlertSeconds() * 1000
	return store.Timer{DueMs: sinceMs + after, Kind: store.TimerHeld, Ref: uint64(c.Handle)}, after > 0
}

// setHoldAlert sets the alert for a conversation that has just been put on hold.
func (tx *Tx) setHoldAlert(c store.Conversation) {
	if t, wanted := holdAlertTimer(tx.State, c, c.Assignment.SinceMs); wanted {
		tx.Timers.Put(t)
	}
}

// cancelHoldAlert cancels the alert. A timer set under earlier settings still fires, and finds that
// the hold has ended.
func (tx *Tx) cancelHoldAlert(c store.Conversation) {
	t, _ := holdAlertTimer(tx.State, c, c.Assignment.SinceMs)
	tx.Timers.Delete(t)
}

// cancelHoldAlertOnDecision cancels the alert if rec is a decision that ends a hold.
func (tx *Tx) cancelHoldAlertOnDecision(rec *store.Record, conversation *store.Conversation) {
	if d := rec.Decision; d != nil && d.PreviousState != nil && d.PreviousState.State == store.StateHeld {
		old, _ := tx.Conversations.Get(conversation.Handle)
		tx.cancelHoldAlert(old)
	}
}

// emitHoldAlert emits HeldAlert, once per hold. For a snoozed conversation it postpones the alert.
func (tx *Tx) emitHoldAlert(handle store.ConversationHandle) {
	c, _ := tx.Conversations.Get(handle)
	if c.Assignment.State != store.StateHeld || c.Status == store.StatusClosed {
		return
	}
	since := c.Assignment.SinceMs
	if c.Status == store.StatusSnoozed {
		since = c.UntilMs
	}
	t, wanted := holdAlertTimer(tx.State, c, since)
	switch {
	case !wanted:
	case t.DueMs > tx.NowMs: // a new hold, a snooze (see restartHoldAlert) or changed settings
		tx.Timers.Put(t)
	default:
		rec := store.Record{Event: store.HeldAlert}
		rec.Notices = tx.coverSingleHold(&c)
		tx.emit(rec, &c)
		tx.Conversations.Put(c)
	}
}

// restartHoldAlert restarts a held conversation's alert from its wake time, if the alert was
// postponed by the snooze. c.UntilMs must still be set.
func (tx *Tx) restartHoldAlert(c store.Conversation) {
	t, _ := holdAlertTimer(tx.State, c, c.UntilMs)
	if _, waits := tx.Timers.Get(t); !waits || c.Assignment.State != store.StateHeld {
		return
	}
	tx.Timers.Delete(t)
	t, _ = holdAlertTimer(tx.State, c, tx.NowMs)
	tx.Timers.Put(t)
}
