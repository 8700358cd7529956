package fsm

import "github.com/rondohq/rondo/fsm/store"

// CloseConversation closes a conversation. The assignee is kept in case it is reopened, unless
// the team has `unassign_on_close` set.
type CloseConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c CloseConversation) Validate() error { return checkConversation(c.Conversation) }

func (c CloseConversation) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	switch {
	case !ok:
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	case row.Status == store.StatusClosed:
		return store.Result{}, store.Reject(store.AlreadyClosed, "conversation %q is already closed (since %s)", row.ID, formatTime(row.ClosedMs))
	}
	tx.closeConversation(row, !tx.isClosingInactive())
	return tx.conversationResult(false), nil
}

// closeConversation closes a conversation that is not closed, and makes it the command's subject.
func (tx *Tx) closeConversation(row store.Conversation, mayStartWrapUp bool) {
	team, _ := tx.Teams.Get(row.Assignment.Team)
	tx.subject = row.Handle
	if row.Assignment.State == store.StateHeld {
		tx.cancelHoldAlert(row)
	}
	tx.removeFromQueue(&row, team)
	tx.unsnooze(&row)
	unassign := team.UnassignOnClose && row.Status == store.StatusOpen && row.Assignment.State == store.StateAssigned
	endsWork := row.Status == store.StatusOpen && row.Assignment.State == store.StateAssigned && tx.resend == nil
	if team.WrapUpMs > 0 && endsWork && mayStartWrapUp {
		defer tx.startWrapUp(team, row.Assignment.Assignee) // its event follows that of the close
	}
	row.Status, row.ClosedMs, row.Revision, row.TakenFrom = store.StatusClosed, tx.NowMs, tx.Seq, 0
	row.IsPutBackInPlace = false
	if unassign {
		tx.unassignOnClose(&row)
		return
	}
	if row.Assignment.State != store.StateAssigned {
		row.Assignment, row.OfferedTo = store.Assignment{SinceMs: tx.NowMs, Team: row.Assignment.Team}, nil
	}
	tx.emit(store.Record{Event: store.ConversationIsClosed}, &row)
	tx.Conversations.Put(row)
}

// unassignOnClose unassigns c as it closes. If reopened, it is routed like a new conversation.
func (tx *Tx) unassignOnClose(c *store.Conversation) {
	tx.setAssignment(c, store.Assignment{Cause: store.CauseClosed, SinceMs: tx.NowMs, Team: c.Assignment.Team},
		store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationIsClosed, PreviousAssignee: c.Assignment.Assignee, Cause: store.CauseClosed},
		store.ConversationIsClosed)
}

// ReopenConversation reopens a closed conversation of any age. It also wakes a snoozed
// conversation and hands off a pending one. A lead can be reopened unless another open lead has replaced it.
// A lead without an inbox must also have `keep_open`, and must not have been worked. The exception is a lead that
// closed with the reason `no_rule`: it moves into its form's inbox, and a rule for the form or else the inbox routes it.
type ReopenConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c ReopenConversation) Validate() error { return checkConversation(c.Conversation) }

func (c ReopenConversation) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	switch {
	case !ok:
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	case row.Status == store.StatusOpen:
		return store.Result{}, store.Reject(store.AlreadyOpen, "conversation %q is already open", row.ID)
	case tx.rule == nil && isReopenableSubmission(tx.State, &row):
		return tx.reopenSubmission(row)
	case row.IsStandaloneLead() && !isReopenableLead(tx.State, row):
		return store.Result{}, rejectIfLead(row)
	case row.Status == store.StatusPending:
		tx.handOffFromBot(&row, store.ConversationHandedOff)
		return tx.conversationResult(false), nil
	}
	if err := rejectReopeningInInbox(tx.State, row); err != nil {
		return store.Result{}, err
	}
	tx.reopens = row.Status == store.StatusClosed
	tx.reopen(&row)
	return tx.conversationResult(false), nil
}

func rejectReopeningInInbox(s *store.State, c store.Conversation) error {
	if inbox, _ := s.Inboxes.Get(c.Inbox); inbox.Removed {
		return store.Reject(store.InboxRemoved, "inbox %q was deleted; create it again, or open a conversation in another inbox", inbox.ID)
	}
	return rejectSecondInboxLead(s, c, c.Inbox)
}

// DefaultReopenMs is the reopen period of an inbox that does not set one.
const DefaultReopenMs = 7 * store.DayMs

// neverReopens is how a reopen period of 0 is stored, because a stored 0 means the default.
const neverReopens = -1

// reopenMs returns the value of InboxRouting.ReopenMs.
func (a InboxAssignment) reopenMs() int64 {
	switch ms := int64(store.ValueOr(a.ReopenWithinSeconds, DefaultReopenMs/1000)) * 1000; ms {
	case DefaultReopenMs:
		return 0
	case 0:
		return neverReopens
	default:
		return ms
	}
}

// ReopenPeriodMs returns how long after closing a message reopens a conversation. 0 means never.
func ReopenPeriodMs(inbox store.Inbox) int64 {
	if inbox.Rules.ReopenMs == 0 {
		return DefaultReopenMs
	}
	return max(inbox.Rules.ReopenMs, 0)
}

// ConversationAcceptsMessage reports whether a customer's message at nowMs belongs to c, which is in the inbox.
// Otherwise the message opens a new conversation.
func ConversationAcceptsMessage(inbox store.Inbox, c *store.Conversation, nowMs int64) bool {
	period := ReopenPeriodMs(inbox)
	return c.Status != store.StatusClosed || period > 0 && nowMs-c.ClosedMs <= period
}

// noteNotReopenedIfRecentlyClosed adds a note to the next decision if the default period would have reopened c.
func (tx *Tx) noteNotReopenedIfRecentlyClosed(c *store.Conversation) {
	if tx.NowMs-c.ClosedMs <= DefaultReopenMs {
		tx.addNote(store.NotReopened)
	}
}

// MaxSnoozeMs is the longest time that a conversation can be snoozed for.
const MaxSnoozeMs = 366 * 24 * 3600 * 1000

// SnoozeConversation snoozes a conversation until a given time or, by default, until the
// customer writes. It keeps its assignee, whose availability is checked when it wakes, and does
// not count as open in the meantime. A queued conversation leaves the queue.
type SnoozeConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// When the conversation wakes, in RFC 3339. It must be in the future, by at most 366 days.
	// Required.
	Until string `json:"until" cbor:"2,keyasint"`

	// Whether a customer message wakes the conversation early. The default is true.
	WakeOnMessage *bool `json:"wake_on_message" cbor:"3,keyasint,omitempty" since:"3"`
}

// withoutDefaults implements defaultsClearer.
func (c SnoozeConversation) withoutDefaults() Command {
	if c.WakeOnMessage != nil && *c.WakeOnMessage {
		c.WakeOnMessage = nil
	}
	return c
}

// Validate implements Command.
func (c SnoozeConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	if c.Until == "" {
		check.Add("/until", "required", "the end of the snooze is required, as an RFC 3339 time such as 2026-11-21T09:14:02Z")
	}
	checkTime(&check, "/until", c.Until)
	return check.Err()
}

func (c SnoozeConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func (c SnoozeConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	switch {
	case err != nil:
		return store.Result{}, err
	case row.IsStandaloneLead():
		return store.Result{}, rejectIfLead(row)
	case row.Status == store.StatusPending:
		return store.Result{}, store.Reject(store.ConversationPending, "conversation %q is pending and cannot be snoozed; hand it off first", row.ID)
	}
	untilMs, err := c.parseUntil(tx)
	if err != nil {
		return store.Result{}, err
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	noWakeOnMessage := c.WakeOnMessage != nil && !*c.WakeOnMessage
	if row.Status == store.StatusSnoozed && row.UntilMs == untilMs && row.NoWakeOnMessage == noWakeOnMessage {
		return tx.conversationResult(false), nil
	}

	tx.unsnooze(&row)
	if row.Assignment.IsQueued() {
		team, _ := tx.Teams.Get(row.Assignment.Team)
		tx.removeFromQueue(&row, team)
		row.Assignment, row.OfferedTo = store.Assignment{SinceMs: tx.NowMs, Team: row.Assignment.Team}, nil
	}
	if row.Assignment.ReservedFor != 0 {
		row.Assignment.QueueSeq, row.Assignment.Company = 0, nil // it loses its position, like a queued one
	}
	row.Status, row.UntilMs, row.NoWakeOnMessage, row.Revision = store.StatusSnoozed, untilMs, noWakeOnMessage, tx.Seq
	tx.Timers.Put(row.WakeTimer())
	tx.emit(store.Record{Event: store.ConversationSnoozed, EventDetails: store.EventDetails{UntilMs: untilMs}}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}

// parseUntil parses Until, and rejects a time in the past or too far in the future.
func (c SnoozeConversation) parseUntil(tx *Tx) (ms int64, err error) {
	ms, _ = parseTime(c.Until)
	var check store.Validator
	switch {
	case ms <= tx.NowMs:
		check.Add("/until", "past", "the time is in the past; choose a future time, or reopen the conversation")
	case ms > tx.NowMs+MaxSnoozeMs:
		check.Add("/until", "too_far", "the time is more than 366 days in the future; close the conversation and reopen it later")
	}
	return ms, check.Err()
}
