package fsm

import "github.com/rondohq/rondo/fsm/store"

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

// Check implements Command.
func (c SnoozeConversation) Check() error {
	var check store.Checker
	check.IDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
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
	case row.Lead:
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
	sleepsOn := c.WakeOnMessage != nil && !*c.WakeOnMessage
	if row.Status == store.StatusSnoozed && row.UntilMs == untilMs && row.SleepsOn == sleepsOn {
		return tx.conversationResult(false), nil
	}

	tx.unsnooze(&row)
	if row.Assignment.Queued() {
		team, _ := tx.Teams.Get(row.Assignment.Team)
		tx.removeFromQueue(&row, team)
		row.Assignment, row.Asked = store.Assignment{SinceMs: tx.NowMs, Team: row.Assignment.Team}, nil
	}
	if row.Assignment.For != 0 {
		row.Assignment.QueueSeq, row.Assignment.Company = 0, "" // it loses its position, like a queued one
	}
	row.Status, row.UntilMs, row.SleepsOn, row.Revision = store.StatusSnoozed, untilMs, sleepsOn, tx.Seq
	tx.Timers.Put(row.WakeTimer())
	tx.emit(store.Record{Event: store.ConversationSnoozed, Telling: store.Telling{UntilMs: untilMs}}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}

// parseUntil parses Until, and rejects a time in the past or too far in the future.
func (c SnoozeConversation) parseUntil(tx *Tx) (ms int64, err error) {
	ms, _ = parseTime(c.Until)
	var check store.Checker
	switch {
	case ms <= tx.NowMs:
		check.Add("/until", "past", "the time is in the past; choose a future time, or reopen the conversation")
	case ms > tx.NowMs+MaxSnoozeMs:
		check.Add("/until", "too_far", "the time is more than 366 days in the future; close the conversation and reopen it later")
	}
	return ms, check.Err()
}
