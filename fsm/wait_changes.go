package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// waitChanges lists what can have brought an alert forward. It is processed at the end of the entry, so that a wait that
// ends within the entry, such as one for a rule, sets no timer.
type waitChanges struct {
	waits        []changedWait
	agents       []store.AgentHandle
	teams        []store.TeamHandle
	inboxes      []store.InboxHandle
	workingTimes bool
	shifts       bool
}

type changedWait struct {
	store.Wait
	isNew bool // no alert can have covered it, whenever it began
}

// trackWait keeps the start of c's wait across changes that do not end it, and notes a wait that has begun. The caller stores c.
func (tx *Tx) trackWait(c *store.Conversation) {
	if !tx.Has(feature.WaitAlerts) {
		return
	}
	dropOutdatedBlock(tx.State, c)
	assignee := tx.Agents.Find(c.Assignment.Assignee)
	c.WithBot = c.Status == store.StatusOpen && assignee != nil && assignee.Kind == store.Bot
	c.SetWaitStart(0)
	w, waits := tx.Conversations.PossibleWait(c)
	if !waits {
		return
	}
	var earlier store.Wait
	waited := false
	if c.Latest != c.Opening || c.OpenedMs != tx.NowMs { // otherwise it is new, and the lookup is wasted
		earlier, waited = tx.Conversations.PossibleWait(tx.Conversations.Find(c.Handle))
	}
	if waited && tx.repeatsAlertedRequest(c, earlier) {
		// A stranded customer who writes again keeps their waiting time, or they would leave the list of problems.
		waited = w.WaitClass == earlier.WaitClass && tx.HasWaitBegun(assignee, w.WaitClass)
		if waited {
			tx.repeatAlert(earlier)
		}
	}
	continues := waited && w.Continues(earlier)
	sinceMs := w.SinceMs
	if continues {
		sinceMs = earlier.SinceMs
	} else if !waited && !tx.isRestoringJunk(c) {
		sinceMs = tx.NowMs
	}
	if sinceMs != w.SinceMs {
		c.SetWaitStart(sinceMs)
		w.SinceMs = sinceMs
	}
	if waited && w.SinceMs < tx.NowMs && w.WaitClass != earlier.WaitClass {
		tx.moveAlertState(w, earlier.WaitClass, continues)
	}
	mayBeHandedOff := assignee != nil && assignee.FirstMessageMs != 0 // even if the wait began before the bot had c
	if (!waited || w != earlier || mayBeHandedOff) && (w.Reason != store.WaitAssigneeAbsent || !tx.IsAtWork(assignee, w.Team)) {
		tx.waitChanges.waits = append(tx.waitChanges.waits, changedWait{w, !continues})
	}
}

// trackWaitsOfConfiguration notes the waits that the logged changes of presence and configuration affect.
func (tx *Tx) trackWaitsOfConfiguration() {
	log, changes := tx.Changes(), &tx.waitChanges
	for _, change := range log.Agents {
		changes.agents = append(changes.agents, change.New.Handle)
		if change.Old.LatestPresence == change.New.LatestPresence || change.Old.IsLockedOut() != change.New.IsLockedOut() {
			changes.workingTimes = true
		}
		for _, w := range tx.Conversations.Waits.OldestOfAgent(change.New.Handle) {
			hasBecomeAbsent := !tx.HasWaitBegun(change.Old, w.WaitClass)
			changes.waits = append(changes.waits, changedWait{w, hasBecomeAbsent})
		}
	}
	for _, change := range log.Teams {
		if changesWaitTerms(change) {
			changes.teams = append(changes.teams, change.New.Handle)
		}
	}
	changes.inboxes = append(changes.inboxes, log.Inboxes...)
	if len(log.Memberships)+len(log.Inboxes)+len(log.Groups)+len(log.Schedules) > 0 {
		changes.workingTimes = true
	}
	if len(log.Groups)+len(log.Schedules) > 0 {
		changes.shifts = true
	}
}

func changesWaitTerms(change store.TeamChange) bool {
	old, row := change.Old, change.New
	return old.HeldAlertMs != row.HeldAlertMs || old.Rotation.AlertAfterMs != row.Rotation.AlertAfterMs ||
		old.Rotation.AssignTo != row.Rotation.AssignTo
}

// updateWaitClocks processes the noted changes.
func (tx *Tx) updateWaitClocks() {
	changes := tx.waitChanges
	tx.waitChanges = waitChanges{}
	if !tx.Has(feature.WaitAlerts) {
		return
	}
	if changes.workingTimes {
		tx.followWorkingTimes()
	}
	if tx.WaitClocks.Len() > 0 {
		tx.followStaffing(changes)
	}
	for _, w := range slices.Compact(changes.waits) {
		tx.addToWaitClock(w)
	}
	if len(changes.teams)+len(changes.inboxes) == 0 && !changes.shifts {
		return
	}
	for _, at := range tx.Conversations.Waits.TeamInboxes() {
		team := tx.Teams.Find(at.Team)
		followsShifts := team != nil && team.Rotation.AssignTo != rotation.AssignToAvailable // see IsAtWork
		if changes.shifts && followsShifts || slices.Contains(changes.teams, at.Team) || slices.Contains(changes.inboxes, at.Inbox) {
			tx.resetWaitTimer(at)
		}
	}
}

func (tx *Tx) followWorkingTimes() {
	for _, clock := range slices.Collect(tx.WaitClocks.All()) {
		if clock.IsRunning() != tx.IsWorkingTime(clock.TeamInbox) {
			clock.Toggle(tx.NowMs)
			if clock.IsRunning() && tx.Has(feature.AlertsOnce) {
				tx.StartMorning(&clock)
			}
			tx.WaitClocks.Put(clock)
			tx.resetWaitTimer(clock.TeamInbox)
		}
	}
}

func (tx *Tx) addToWaitClock(w changedWait) {
	if tx.Conversations.Waits.Count(w.WaitClass) == 0 {
		return
	}
	terms, waits := tx.TermsOfWait(w.WaitClass)
	if !waits {
		return
	}
	clock := tx.WaitClockOf(w.TeamInbox)
	if latest := clock.LatestAlertFor(w.Reason); w.isNew && terms.Notifies && max(w.SinceMs, terms.CountsFromMs) < latest.AtMs {
		latest.MissesOlderWait = true
	}
	tx.advanceWaitTimer(&clock, w.WaitClass)
	tx.WaitClocks.Put(clock)
}
