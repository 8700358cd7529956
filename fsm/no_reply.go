package fsm

import (
	"cmp"
	"slices"
)

// ReplyWait tracks how long a customer has waited for a reply. The wait starts at the first
// unanswered message and ends with a reply. After that, Asked and the timer track the customer's
// silence instead.
type ReplyWait struct {
	SinceMs int64  `cbor:"5,keyasint,omitempty"` // 0: no unanswered message
	Asked   uint32 `cbor:"6,keyasint,omitempty"` // longest wait, in seconds, that rules have been triggered for
	DueMs   int64  `cbor:"7,keyasint,omitempty"` // of the timer; 0: none is set

	AskedBy []AskedBy `cbor:"8,keyasint,omitempty" since:"3"` // like Asked, for rules that count by a schedule; copy on write
}

// An AskedBy is the longest wait that has triggered rules counting by Clock.
type AskedBy struct {
	_       struct{} `cbor:",toarray"`
	Clock   ScheduleHandle
	Seconds uint32
}

// A replyDeadline is the time at which a wait reaches a rule's threshold.
type replyDeadline struct {
	clock   ScheduleHandle
	seconds uint32
	dueMs   int64
}

// waitTriggers are the triggers that fire when one side has not written for some time.
var waitTriggers = []string{OnNoReply, OnCustomerSilent}

// waitOf returns the trigger for the side that is due to write, and since when. sinceMs is 0 if there
// are no messages. A new assignment restarts the customer's silence.
func waitOf(c *Conversation) (on string, sinceMs int64) {
	if c.Talk.SinceMs != 0 || c.Talk.OutboundMs == 0 {
		return OnNoReply, c.Talk.SinceMs
	}
	return OnCustomerSilent, max(c.Talk.OutboundMs, c.Assignment.SinceMs)
}

// asked returns the longest wait that has triggered rules counting by clock.
func (p *ReplyWait) asked(clock ScheduleHandle) uint32 {
	if clock == 0 {
		return p.Asked
	}
	for _, by := range p.AskedBy {
		if by.Clock == clock {
			return by.Seconds
		}
	}
	return 0
}

// ask records that rules were triggered for a deadline.
func (p *ReplyWait) ask(end replyDeadline) {
	if end.clock == 0 {
		p.Asked = end.seconds
		return
	}
	p.AskedBy = slices.DeleteFunc(slices.Clone(p.AskedBy), func(by AskedBy) bool { return by.Clock == end.clock })
	p.AskedBy = append(p.AskedBy, AskedBy{Clock: end.clock, Seconds: end.seconds})
}

// watchReply sets the timer for the next rule with one of waitTriggers, or stops it. It must be called before
// storing c whenever the start of the wait or c's status changes.
func watchReply(tx *Tx, c *Conversation) {
	p := &c.Talk.ReplyWait
	due := int64(0)
	if (p.SinceMs != 0 || c.Talk.OutboundMs != 0) && c.Status == StatusOpen {
		if end, ok := nextReplyDeadline(tx.State, c); ok {
			due = end.dueMs
		}
	}
	if due == p.DueMs {
		return
	}
	if p.DueMs != 0 {
		tx.Timers.Delete(replyTimer(c))
	}
	if p.DueMs = due; due != 0 {
		tx.Timers.Put(replyTimer(c))
	}
}

func replyTimer(c *Conversation) Timer {
	return Timer{DueMs: c.Talk.DueMs, Kind: TimerNoReply, Ref: uint64(c.Handle)}
}

// nextReplyDeadline returns the earliest deadline of a published rule that has not been triggered in
// c's current wait.
func nextReplyDeadline(s *State, c *Conversation) (end replyDeadline, ok bool) {
	on, sinceMs := waitOf(c)
	if s.Rules.live.Len() == 0 || sinceMs == 0 {
		return end, false
	}
	p := &c.Talk.ReplyWait
	for rule := range s.Rules.On(on) {
		one := replyDeadline{clock: rule.Live.On.clock(s), seconds: rule.Live.On.ForSeconds}
		if one.seconds <= p.asked(one.clock) {
			continue
		}
		one.dueMs = passedBy(s, c, one.clock, sinceMs, int64(one.seconds)*1000)
		if !ok || cmp.Or(cmp.Compare(one.dueMs, end.dueMs), cmp.Compare(one.seconds, end.seconds), cmp.Compare(one.clock, end.clock)) < 0 {
			end, ok = one, true
		}
	}
	return end, ok
}

// replyDue triggers the rules for each deadline that has passed. The first matching
// rule runs, once per threshold and wait.
func replyDue(tx *Tx, handle ConversationHandle) {
	c, ok := tx.Conversations.Get(handle)
	if !ok {
		return
	}
	c.Talk.DueMs = 0 // the timer has fired
	on, _ := waitOf(&c)
	for c.Status == StatusOpen {
		end, more := nextReplyDeadline(tx.State, &c)
		if !more || end.dueMs > tx.NowMs {
			break
		}
		c.Talk.ask(end)
		fire(tx, firing{on: on, conversation: c.Handle, contact: c.Contact, replyDeadline: end})
	}
	watchReply(tx, &c)
	tx.Conversations.Put(c)
}
