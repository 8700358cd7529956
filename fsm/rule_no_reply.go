package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// updateNoReplyTimer sets the timer for the next rule with one of WaitTriggers, or stops it. It
// must be called before storing c whenever the start of the wait or c's status changes.
func (tx *Tx) updateNoReplyTimer(c *store.Conversation) {
	p := &c.Messages.ReplyWait
	due := int64(0)
	if (p.SinceMs != 0 || c.Messages.OutboundMs != 0) && c.Status == store.StatusOpen {
		if end, ok := nextReplyDeadline(tx.State, c); ok {
			due = end.DueMs
		}
	}
	if due == p.DueMs {
		return
	}
	if p.DueMs != 0 {
		tx.Timers.Delete(noReplyTimer(c))
	}
	if p.DueMs = due; due != 0 {
		tx.Timers.Put(noReplyTimer(c))
	}
}

func noReplyTimer(c *store.Conversation) store.Timer {
	return store.Timer{DueMs: c.Messages.DueMs, Kind: store.TimerNoReply, Ref: uint64(c.Handle)}
}

// nextReplyDeadline returns the earliest deadline of a published rule that has not been triggered in
// c's current wait.
func nextReplyDeadline(s *store.State, c *store.Conversation) (end store.ReplyDeadline, ok bool) {
	on, sinceMs := c.CurrentWait()
	if s.Rules.Live.Len() == 0 || sinceMs == 0 || c.IsExemptFromReplyTimes() {
		return end, false
	}
	p := &c.Messages.ReplyWait
	for trigger := range s.Rules.DistinctThresholds(on) {
		one := store.ReplyDeadline{Clock: trigger.Clock(s), Seconds: trigger.ForSeconds}
		if one.Seconds <= p.TriggeredOn(one.Clock) {
			continue
		}
		one.DueMs = s.DeadlineOnClock(c, one.Clock, sinceMs, int64(one.Seconds)*1000)
		if !ok || cmp.Or(cmp.Compare(one.DueMs, end.DueMs), cmp.Compare(one.Seconds, end.Seconds), cmp.Compare(one.Clock, end.Clock)) < 0 {
			end, ok = one, true
		}
	}
	return end, ok
}

// fireNoReplyTriggers triggers the rules for each deadline that has passed. The first matching
// rule runs, once per threshold and wait.
func (tx *Tx) fireNoReplyTriggers(handle store.ConversationHandle) {
	c, ok := tx.Conversations.Get(handle)
	if !ok {
		return
	}
	c.Messages.DueMs = 0 // the timer has fired
	on, _ := c.CurrentWait()
	for c.Status == store.StatusOpen {
		end, more := nextReplyDeadline(tx.State, &c)
		if !more || end.DueMs > tx.NowMs {
			break
		}
		c.Messages.MarkTriggered(end)
		tx.queueFiring(triggerFiring{triggerName: on, conversation: c.Handle, contact: c.Contact, ReplyDeadline: end})
	}
	tx.updateNoReplyTimer(&c)
	tx.Conversations.Put(c)
}

// startReplyTimersJob starts JobReplyTimers if a rule has a new no-reply threshold, because
// nothing else would set timers for customers who are already waiting. A threshold that has
// already passed triggers immediately, unless a longer one was already triggered in the same
// wait.
func (tx *Tx) startReplyTimersJob(row, old store.Rule) {
	if now := row.NoReplyTimeout(); now != 0 && (now != old.NoReplyTimeout() || row.Live.On.Hours != old.Live.On.Hours || row.Live.On.On != old.Live.On.On) {
		tx.startJob(store.Job{Kind: store.JobReplyTimers, Trigger: store.RuleIsPublished})
	}
}

// stepReplyTimersJob runs one step of JobReplyTimers, inbox by inbox. It ends early if no no-reply
// rule is published any longer.
func (tx *Tx) stepReplyTimersJob(c store.Job) {
	inbox, handle, found := nextAwaitingReply(tx.State, c.Inbox, c.Resume.Conversation())
	if !found {
		tx.Jobs.Delete(c)
		return
	}
	if !tx.spendBudgetStep() {
		return
	}
	c.Inbox = inbox
	c.Resume = store.JobPosition(handle) + 1
	tx.Jobs.Put(c)
	row, _ := tx.Conversations.Get(handle)
	due := row.Messages.DueMs
	if tx.updateNoReplyTimer(&row); row.Messages.DueMs != due {
		tx.Conversations.Put(row)
	}
}

// nextAwaitingReply returns the job's next open conversation and its inbox.
func nextAwaitingReply(s *store.State, inbox store.InboxHandle, from store.ConversationHandle) (store.InboxHandle, store.ConversationHandle, bool) {
	if !slices.ContainsFunc(store.WaitTriggers, s.Rules.HasTrigger) {
		return 0, 0, false
	}
	for ; ; from = 0 {
		if next, ok := store.NextOpenConversation(s.Conversations.ByInbox, uint32(inbox), from); ok {
			return inbox, store.ConversationHandle(next), true
		}
		key, ok := s.Conversations.ByInbox.Next(store.PhaseKey{Owner: uint32(inbox) + 1})
		if !ok {
			return 0, 0, false
		}
		inbox = store.InboxHandle(key.Owner)
	}
}
