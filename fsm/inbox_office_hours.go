package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func (a InboxAssignment) checkHours(c *store.Validator) {
	if a.Hours != "" {
		c.CheckID("/assignment/hours", string(a.Hours))
	}
	c.CheckOneOf("/assignment/outside_hours", a.OutsideHours, store.OutsideHoursNames...)
}

func (a InboxAssignment) checkSchedule(s *store.State, c *store.Validator) {
	if _, ok := s.Schedules.ByID(a.Hours); !ok && a.Hours != "" {
		c.Add("/assignment/hours", "unknown_schedule", "there is no schedule %q; create it first", a.Hours)
	}
}

func (a InboxAssignment) officeHours(s *store.State) store.OfficeHours {
	row, _ := s.Schedules.ByID(a.Hours)
	outside, _ := store.EnumValue(store.OutsideHoursNames, a.OutsideHours)
	return store.OfficeHours{Hours: row.Handle, Outside: store.OutsideHoursPolicy(outside)}
}

// outsideHoursAction returns the action for c, which is arriving in inbox now. While conversations
// held outside office hours remain, new ones wait behind them to preserve the order of arrival.
func (tx *Tx) outsideHoursAction(c *store.Conversation, inbox store.Inbox) store.OutsideHoursPolicy {
	if inbox.Mode == store.ModeManual {
		return store.OutsideAssign
	}
	return tx.outsideHoursActionInAnyMode(c, inbox)
}

// outsideHoursActionInAnyMode is outsideHoursAction for a rule, which also assigns in a manual inbox.
func (tx *Tx) outsideHoursActionInAnyMode(c *store.Conversation, inbox store.Inbox) store.OutsideHoursPolicy {
	if rules := inbox.Rules.OfficeHours; rules.Hours != 0 && !tx.State.IsScheduleOpen(rules.Hours) {
		return rules.Outside
	}
	if behind, waits := oldestHeldOutsideHours(tx.State, inbox.Handle); waits && behind != c.Handle {
		return store.OutsideWait
	}
	return store.OutsideAssign
}

// routeHeldOutsideHours routes the conversations held outside office hours, in order of arrival, if
// the inbox is open. trigger is recorded in the decisions. If the entry runs out of steps, a timer
// continues.
func (tx *Tx) routeHeldOutsideHours(inbox store.Inbox, trigger store.EventType) {
	if h := inbox.Rules.Hours; inbox.Removed || h != 0 && !tx.State.IsScheduleOpen(h) {
		return
	}
	for {
		handle, ok := oldestHeldOutsideHours(tx.State, inbox.Handle)
		if !ok {
			return
		}
		if !tx.spendBudgetStep() {
			tx.Timers.Put(store.Timer{DueMs: tx.NowMs, Kind: store.TimerHours, Ref: uint64(inbox.Handle)})
			return
		}
		c, _ := tx.Conversations.Get(handle)
		tx.subject, tx.triggerOverride = c.Handle, trigger
		wasReleasing := tx.releasesBacklog
		tx.releasesBacklog = tx.Has(feature.SharedMornings)
		tx.routeDuringOfficeHours(&c, inbox, store.ConversationRequeued)
		if tx.releasesBacklog && c.Assignment.State == store.StateWaiting {
			tx.planServing().addQueue(servingTarget{team: c.Assignment.Team, trigger: trigger})
		}
		tx.releasesBacklog = wasReleasing
		tx.triggerOverride = store.EventNone
	}
}

// oldestHeldOutsideHours returns the oldest conversation held for the inbox's office hours.
func oldestHeldOutsideHours(s *store.State, inbox store.InboxHandle) (store.ConversationHandle, bool) {
	key, ok := s.Conversations.OutsideHours.Next(store.OfficeHoursKey{Inbox: inbox})
	return key.Handle, ok && key.Inbox == inbox
}

// inboxesUsingSchedule lists the inboxes that use the schedule as office hours.
func inboxesUsingSchedule(s *store.State, schedule store.ScheduleHandle) (list store.MessageList) {
	for key := range s.Inboxes.Hours.From(store.InboxScheduleKey{Schedule: schedule}) {
		if key.Schedule != schedule {
			break
		}
		inbox, _ := s.Inboxes.Get(key.Inbox)
		list = append(list, store.FormatMessage("the office hours of inbox %q", inbox.ID))
	}
	slices.SortFunc(list, func(a, b store.Message) int { return cmp.Compare(a.Text, b.Text) })
	return list
}
