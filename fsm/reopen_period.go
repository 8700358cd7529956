package fsm

import "github.com/rondohq/rondo/fsm/store"

// DefaultReopenMs is the reopen period of an inbox that does not set one.
const DefaultReopenMs = 7 * store.DayMs

// neverReopens is how a reopen period of 0 is stored, because a stored 0 means the default.
const neverReopens = -1

// reopenMs returns the value of InboxRules.ReopenMs.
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

// TakesMessage reports whether a customer's message at nowMs belongs to c, which is in the inbox.
// Otherwise the message opens a new conversation.
func TakesMessage(inbox store.Inbox, c *store.Conversation, nowMs int64) bool {
	period := ReopenPeriodMs(inbox)
	return c.Status != store.StatusClosed || period > 0 && nowMs-c.ClosedMs <= period
}

// addReopenPeriodNote adds a note to the next decision if the default period would have reopened c.
func (tx *Tx) addReopenPeriodNote(c *store.Conversation) {
	if tx.NowMs-c.ClosedMs <= DefaultReopenMs {
		tx.addNote(store.NotReopened)
	}
}
