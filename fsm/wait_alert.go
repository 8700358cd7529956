package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An alert is due when a wait that no earlier alert has covered passes its alert time. It covers everyone who then waits
// in the team with the same alert time. A later customer therefore causes the next alert, an old one never does, and
// alerts are at least one alert time apart. A wait stays covered when its assignee returns and leaves again.
// wait_alert_limit.go limits the notifications of an unstaffed team.
//
// Invariant: after each entry, every team and inbox with a waiting customer has a store.WaitClock, whose timer is not
// later than its next alert. The timer can be early, because nothing moves it when a wait ends.

// An uncoveredWait is the oldest wait of a class that its latest alert does not cover.
type uncoveredWait struct {
	store.Wait
	startMs int64 // as in the index, whereas SinceMs is when its time counts from
	dueMs   int64 // 0: the clock is stopped
}

func findUncoveredWait(s *store.State, clock *store.WaitClock, class store.WaitClass) (w uncoveredWait, found bool) {
	terms, waits := s.TermsOfWait(class)
	if !waits || !terms.Notifies {
		return w, false
	}
	findFrom := func(fromMs int64) (w uncoveredWait, found bool) {
		w.startMs, found = s.Conversations.Waits.FirstStart(class, fromMs)
		w.Wait = store.Wait{WaitClass: class, SinceMs: max(w.startMs, terms.CountsFromMs, clock.LatestAlertFor(class.Reason).AtMs)}
		w.dueMs = s.AlertDeadline(clock, w.Wait, terms)
		return w, found
	}
	w, found = findFrom(coveredBeforeMs(s, clock, class, terms))
	heldBackFromMs := clock.AlertOf(class).HeldBackFromMs
	if heldBackFromMs == 0 || !clock.IsRunning() {
		return w, found
	}
	heldBack, isHeldBack := findFrom(heldBackFromMs)
	heldBack.dueMs = max(heldBack.dueMs, clock.ReminderMs)
	if isHeldBack && (!found || heldBack.dueMs < w.dueMs) {
		return heldBack, true
	}
	return w, found
}

// coveredBeforeMs returns the time before which the waits of a class have alerted. An assignee's customers are covered
// only by an alert during an absence. Others stay covered when they change their class, as from a queue to its fallback.
func coveredBeforeMs(s *store.State, clock *store.WaitClock, class store.WaitClass, terms store.WaitTerms) int64 {
	ownMs := clock.AlertOf(class).BeforeMs
	if class.Reason == store.WaitAssigneeAbsent && s.Has(feature.AlertsOnce) {
		return ownMs
	}
	return max(ownMs, latestAlertMs(clock, class, terms))
}

// latestAlertMs returns the time of the latest alert, or 0 if that can have missed waits of the class.
func latestAlertMs(clock *store.WaitClock, class store.WaitClass, terms store.WaitTerms) int64 {
	latest := clock.LatestAlertFor(class.Reason)
	if latest.MissesOlderWait || terms.CountsFromMs >= latest.AtMs {
		return 0
	}
	return latest.AtMs
}

// listUncoveredWaits leaves out the waits whose time has yet to begin.
func listUncoveredWaits(s *store.State, clock *store.WaitClock) (waits []uncoveredWait) {
	for _, oldest := range s.Conversations.Waits.OldestIn(clock.TeamInbox) {
		if w, found := findUncoveredWait(s, clock, oldest.WaitClass); found && w.SinceMs < s.NowMs {
			waits = append(waits, w)
		}
	}
	return waits
}

// findWaitsToAlert returns the waits that an alert about the group of at would cover, if one is due.
func findWaitsToAlert(s *store.State, at store.TeamInbox) (waits []uncoveredWait) {
	for _, clock := range s.WaitClocks.OfGroup(at) {
		if clock.IsRunning() {
			waits = append(waits, listUncoveredWaits(s, &clock)...)
		}
	}
	isDue := map[bool]bool{} // by UsesHeldAlert
	for _, w := range waits {
		if w.dueMs <= s.NowMs {
			isDue[w.Reason.UsesHeldAlert()] = true
		}
	}
	return slices.DeleteFunc(waits, func(w uncoveredWait) bool { return !isDue[w.Reason.UsesHeldAlert()] })
}

// coverWaits records an alert about the waits, and returns its event without a subject.
func (tx *Tx) coverWaits(waits []uncoveredWait, kind store.NoticeKind) store.Record {
	var places []store.TeamInbox
	for _, w := range waits {
		clock := tx.WaitClockOf(w.TeamInbox)
		*clock.LatestAlertFor(w.Reason) = store.LatestAlert{AtMs: tx.NowMs}
		tx.WaitClocks.Put(clock)
		if queue, exists := tx.Queues.Get(w.Team); exists && w.Reason == store.WaitQueued {
			queue.Alerted = true
			tx.Queues.Put(queue)
		}
		places = append(places, w.TeamInbox)
	}
	places = slices.Compact(places)
	alert := store.Record{Event: store.QueueAlert}
	if tx.Has(feature.AlertsOnce) {
		tx.fillAlert(&alert, waits, places, kind)
	} else {
		alert.Notices = tx.NoticesOfWaits(kind, places)
	}
	for _, at := range places {
		tx.resetWaitTimer(at)
	}
	return alert
}

// handleWaitTimer handles TimerWaitAlert.
func (tx *Tx) handleWaitTimer(t store.Timer) {
	at := store.TeamInbox{Team: t.Team, Inbox: store.InboxHandle(t.Ref)}
	tx.updateWaitClocks()
	tx.excuseMorningBacklog(at)
	tx.excuseLateOpening(at)
	if waits := findWaitsToAlert(tx.State, at); len(waits) > 0 {
		rec := tx.coverWaits(waits, store.NoticeWaiting)
		rec.Team, rec.Inbox = at.Team, at.AlertGroup().Inbox
		tx.emit(rec, nil)
	}
	tx.handOffFromSilentBot(at)
	tx.resetWaitTimer(at)
}

// coverSingleHold returns the notices for the HeldAlert of c, if an alert is due that covers nothing else. Otherwise the
// team's alert notifies of all its waits at once.
func (tx *Tx) coverSingleHold(c *store.Conversation) []store.Notice {
	tx.updateWaitClocks()
	hold, _ := tx.Conversations.PossibleWait(c)
	waits := findWaitsToAlert(tx.State, hold.TeamInbox)
	if len(waits) != 1 || waits[0].Wait != hold || tx.Conversations.Waits.Count(hold.WaitClass) != 1 {
		return nil
	}
	return tx.coverWaits(waits, store.NoticeHeld).Notices
}

// coverWaitsAtUpgrade returns one notice for each recipient about all customers who were waiting before the alerts began.
func (tx *Tx) coverWaitsAtUpgrade() []store.Notice {
	var waits []uncoveredWait
	for _, at := range tx.Conversations.Waits.TeamInboxes() {
		tx.resetWaitTimer(at)
		if clock := tx.WaitClocks.Find(at); clock != nil {
			waits = append(waits, listUncoveredWaits(tx.State, clock)...)
		}
	}
	return tx.coverWaits(waits, store.NoticeWaiting).Notices
}

// migrateAlertsToClasses keeps the waits covered that alerted before AlertsOnce.
func (tx *Tx) migrateAlertsToClasses() {
	for _, clock := range slices.Collect(tx.WaitClocks.All()) {
		for _, w := range tx.Conversations.Waits.OldestIn(clock.TeamInbox) {
			terms, waits := tx.TermsOfWait(w.WaitClass)
			if beforeMs := latestAlertMs(&clock, w.WaitClass, terms); waits && beforeMs != 0 {
				clock.SetAlert(store.ClassAlert{Agent: w.Agent, Reason: w.Reason, BeforeMs: beforeMs})
			}
		}
		tx.WaitClocks.Put(clock)
		tx.resetWaitTimer(clock.TeamInbox)
	}
}

// moveAlertState handles a wait that has entered a class with an earlier start. If it continues a wait in the class from, it
// takes a held-back alert along. Otherwise it must not count as one of those that have alerted in its new class.
func (tx *Tx) moveAlertState(w store.Wait, from store.WaitClass, continues bool) {
	clock, _ := tx.WaitClocks.Get(w.TeamInbox)
	alert, former := clock.AlertOf(w.WaitClass), clock.AlertOf(from)
	if !continues || former.BeforeMs <= w.SinceMs {
		alert.BeforeMs = min(alert.BeforeMs, w.SinceMs)
	}
	if continues && former.HeldBackFromMs != 0 && former.HeldBackFromMs <= w.SinceMs {
		alert.HoldBack(w.SinceMs)
	}
	if alert != clock.AlertOf(w.WaitClass) {
		clock.SetAlert(alert)
		tx.WaitClocks.Put(clock)
	}
}

// repeatAlert makes a wait that has had its alert count as uncovered.
func (tx *Tx) repeatAlert(w store.Wait) {
	tx.moveAlertState(w, w.WaitClass, false)
	tx.waitChanges.waits = append(tx.waitChanges.waits, changedWait{Wait: w})
}

// StartWaitClocks sets the timers of all waits in a state whose rows were written directly, as for a simulation.
func StartWaitClocks(s *store.State) {
	tx := &Tx{State: s}
	tx.resetAllWaitTimers()
}

func (tx *Tx) resetAllWaitTimers() {
	for _, at := range tx.Conversations.Waits.TeamInboxes() {
		tx.resetWaitTimer(at)
	}
}

// resetWaitTimer sets the timer for the next alert, or deletes the clock if nobody waits and it has nothing to remember.
func (tx *Tx) resetWaitTimer(at store.TeamInbox) {
	clock := tx.WaitClockOf(at)
	tx.Timers.Delete(clock.Timer())
	clock.DueMs = 0
	tx.PruneAlerts(&clock)
	hasWaits := false
	for _, oldest := range tx.Conversations.Waits.OldestIn(at) {
		if _, waits := tx.TermsOfWait(oldest.WaitClass); waits {
			hasWaits = true
			tx.advanceWaitTimer(&clock, oldest.WaitClass)
		}
	}
	if hasWaits || len(clock.Alerted)+len(clock.Notified) > 0 {
		tx.WaitClocks.Put(clock)
	} else {
		tx.WaitClocks.Remove(at)
	}
}

// advanceWaitTimer moves the clock's timer to the next alert or handoff of a class, if that is earlier. The caller stores the clock.
func (tx *Tx) advanceWaitTimer(clock *store.WaitClock, class store.WaitClass) {
	if w, found := findUncoveredWait(tx.State, clock, class); found {
		tx.advanceWaitTimerTo(clock, w.dueMs)
	}
	if class.Reason == store.WaitBot {
		_, dueMs := findNextSilentHandoff(tx.State, clock)
		tx.advanceWaitTimerTo(clock, dueMs)
	}
}

// advanceWaitTimerTo ignores a deadline of 0.
func (tx *Tx) advanceWaitTimerTo(clock *store.WaitClock, deadlineMs int64) {
	dueMs := max(deadlineMs, tx.NowMs) // after the timers that are due already, which can end the wait
	if deadlineMs == 0 || clock.DueMs != 0 && clock.DueMs <= dueMs {
		return
	}
	tx.Timers.Delete(clock.Timer())
	clock.DueMs = dueMs
	tx.Timers.Put(clock.Timer())
}
