package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// checkWaits checks that no customer waits unnoticed, and that the index of waits counts only real ones.
func (k *routingChecker) checkWaits() {
	s := k.tx.State
	counts := map[store.WaitClass]int{}
	for key := range s.Conversations.Live.From(store.ContactInboxKey{}) {
		c := s.Conversations.Find(key.Handle)
		w, isPossible := s.Conversations.PossibleWait(c)
		if isPossible {
			counts[w.WaitClass]++
			k.checkWaitIsNoticed(c, w, counts[w.WaitClass] == 1)
			if w.Reason == store.WaitBot && c.IsPendingWithAssignee() {
				k.checkSilentBot(c, w)
			}
			if w.Reason == store.WaitAssigneeAbsent {
				k.checkAttendedMark(c)
			}
		} else if c.IsAttended() {
			k.checkAttendedMark(c)
		} else if c.Assignment.State == store.StateExternal {
			continue
		} else if c.Status == store.StatusOpen && c.Messages.SinceMs != 0 && !c.WithBot && c.Assignment.Cause != store.CauseBlocked {
			k.report("unlisted wait: %s is unanswered (%s, %s)", c.ID, c.Assignment.State, c.Assignment.Cause)
		}
	}
	for _, at := range s.Conversations.Waits.TeamInboxes() {
		for _, oldest := range s.Conversations.Waits.OldestIn(at) {
			counts[oldest.WaitClass] -= s.Conversations.Waits.Count(oldest.WaitClass)
		}
	}
	for class, difference := range counts { //tidy:ordered the order only decides which violation a test reports
		if difference != 0 {
			k.report("wrong count: the index lacks %d waits of %+v", difference, class)
		}
	}
}

// checkSilentBot checks the invariant of bot_silence.go.
func (k *routingChecker) checkSilentBot(c *store.Conversation, w store.Wait) {
	s := k.tx.State
	rules, bot := s.Inboxes.Find(c.Inbox).Rules, s.Agents.Find(c.Assignment.Assignee)
	terms, _ := s.TermsOfWait(w.WaitClass)
	w.SinceMs = max(w.SinceMs, c.Assignment.SinceMs)
	hasReported := bot.FirstMessageMs != 0 && bot.FirstMessageMs <= w.SinceMs+terms.AlertAfterMs
	if rules.Bot != bot.Handle || rules.SilentBotKeeps || !hasReported || !terms.Notifies {
		return
	}
	clock := s.WaitClockOf(w.TeamInbox)
	dueMs := s.AlertDeadline(&clock, w, terms)
	mayHaveBeenTicket := dueMs <= s.NowMs && s.Connectors.Len() > 0
	hasTimer := s.Timers.Find(clock.Timer()) != nil && clock.DueMs <= max(dueMs, s.NowMs)
	if dueMs != 0 && !mayHaveBeenTicket && !hasTimer {
		k.report("silent bot: %s must be handed off at %d, and has the clock %+v", c.ID, dueMs, clock)
	}
}

// checkAttendedMark checks the invariant of wait_attended.go.
func (k *routingChecker) checkAttendedMark(c *store.Conversation) {
	s := k.tx.State
	hasJob := s.IsMarkingAttended(c.Assignment.Assignee)
	if attendedMs := s.AttendedMs(c); c.Status == store.StatusOpen && !hasJob && c.IsAttended() != (attendedMs != 0) {
		k.report("wrong mark: %s has the mark %d, but was attended at %d", c.ID, c.Assignment.AttendedMinute, attendedMs)
	}
}

// checkWaitIsNoticed checks that an alert has followed the start of the wait, or that a timer is set in time for one.
// A team's alert does not cover an absent assignee's customer, and an alert that notified nobody needs its reminder.
func (k *routingChecker) checkWaitIsNoticed(c *store.Conversation, w store.Wait, isFirstOfClass bool) {
	s := k.tx.State
	terms, waits := s.TermsOfWait(w.WaitClass)
	if !waits {
		return
	}
	clock := s.WaitClocks.Find(w.TeamInbox)
	if clock == nil || isFirstOfClass && clock.IsRunning() != s.IsWorkingTime(w.TeamInbox) {
		k.report("unnoticed wait: %s (%s) has the clock %+v", c.ID, w.Reason, clock)
		return
	}
	dueMs := s.AlertDeadline(clock, w, terms)
	if !terms.Notifies || dueMs == 0 {
		return
	}
	alert := clock.AlertOf(w.WaitClass)
	needsOwnAlert := w.Reason == store.WaitAssigneeAbsent && s.Has(feature.AlertsOnce)
	isCoveredByTeam := !needsOwnAlert && max(w.SinceMs, terms.CountsFromMs) < clock.LatestAlertFor(w.Reason).AtMs
	isHeldBack := alert.HeldBackFromMs != 0 && alert.HeldBackFromMs <= w.SinceMs
	if (isCoveredByTeam || w.SinceMs < alert.BeforeMs) && !isHeldBack {
		return
	}
	if needsOwnAlert || isHeldBack { // alerts are one alert time apart
		w.SinceMs = max(w.SinceMs, clock.LatestAlertFor(w.Reason).AtMs)
		dueMs = s.AlertDeadline(clock, w, terms)
	}
	if isHeldBack {
		dueMs = max(dueMs, clock.ReminderMs)
	}
	if s.Timers.Find(clock.Timer()) == nil || clock.DueMs > max(dueMs, s.NowMs) {
		k.report("unnoticed wait: %s (%s) is due at %d, and has the clock %+v", c.ID, w.Reason, dueMs, clock)
	}
}
