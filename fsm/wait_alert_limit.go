package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// While nobody is at work, every new customer causes an alert, but each person is notified only once a day. The limit
// restarts when working time begins or someone is at work.
//
// Invariant: the limit only delays. A wait whose alert notified nobody alerts again at its clock's ReminderMs.

// A limitedAlert is the part of an alert that is about one team and inbox.
type limitedAlert struct {
	notices []store.Notice
	untilMs int64 // see store.State.ApplyDailyLimit
}

// fillAlert adds the reasons and notices to an alert about waits, and records it in the clocks of their places.
func (tx *Tx) fillAlert(rec *store.Record, waits []uncoveredWait, places []store.TeamInbox, kind store.NoticeKind) {
	parts := make([]limitedAlert, len(places))
	for i, at := range places { // before the first place's notices count against the others
		parts[i].notices, parts[i].untilMs = tx.ApplyDailyLimit(at, tx.NoticesOfWaits(kind, places[i:i+1]))
	}
	rec.Unstaffed = true
	for i, at := range places {
		clock, isStaffed := tx.WaitClockOf(at), tx.HasAgentAtWork(at.AlertGroup())
		rec.Unstaffed = rec.Unstaffed && !isStaffed
		for _, notice := range parts[i].notices {
			if !slices.Contains(rec.Notices, notice) {
				rec.Notices = append(rec.Notices, notice)
			}
			if !isStaffed {
				clock.Notified = append(slices.Clip(clock.Notified), store.NotifiedAgent{Agent: notice.Agent, UntilMs: tx.NowMs + store.DayMs})
			}
		}
		for ; len(waits) > 0 && waits[0].TeamInbox == at; waits = waits[1:] {
			rec.WaitReasons |= 1 << waits[0].Reason
			tx.recordClassAlert(&clock, waits[0], parts[i])
		}
		tx.WaitClocks.Put(clock)
	}
}

func (tx *Tx) recordClassAlert(clock *store.WaitClock, w uncoveredWait, part limitedAlert) {
	alert := clock.AlertOf(w.WaitClass)
	alert.BeforeMs = tx.NowMs
	if len(part.notices) == 0 && part.untilMs != 0 {
		alert.HoldBack(w.startMs)
		clock.ReminderMs = part.untilMs
	} else {
		alert.HeldBackFromMs = 0
	}
	clock.SetAlert(alert)
}

// followStaffing restarts the daily limit wherever the changes have put someone to work.
func (tx *Tx) followStaffing(changes waitChanges) {
	if changes.workingTimes {
		for _, clock := range slices.Collect(tx.WaitClocks.All()) {
			tx.restartLimitIfStaffed(clock)
		}
		return
	}
	teams := slices.Clone(changes.teams)
	for _, agent := range changes.agents {
		teams = slices.AppendSeq(append(teams, 0), tx.Members.TeamsOf(agent)) // anyone can staff an inbox without a team
	}
	slices.Sort(teams)
	for _, team := range slices.Compact(teams) {
		for _, clock := range tx.WaitClocks.OfTeam(team) {
			tx.restartLimitIfStaffed(clock)
		}
	}
}

func (tx *Tx) restartLimitIfStaffed(clock store.WaitClock) {
	isLimited := len(clock.Notified) > 0 || clock.AwaitsMorning()
	if !isLimited || !tx.HasAgentAtWork(clock.AlertGroup()) {
		return
	}
	tx.StartMorning(&clock)
	tx.WaitClocks.Put(clock)
	tx.resetWaitTimer(clock.TeamInbox)
}

// excuseMorningBacklog postpones the alert of a queue while the drain limit is sharing out the night's customers, which
// needs no action.
func (tx *Tx) excuseMorningBacklog(at store.TeamInbox) {
	isAtDrainLimit := func(m store.Member) bool { return m.Verdict == rotation.DrainAllowance }
	for _, clock := range tx.WaitClocks.OfGroup(at) {
		if tx.NowMs < clock.MorningEndMs && slices.ContainsFunc(tx.MembersOf(at.Team), isAtDrainLimit) {
			clock.DrainingUntilMs = min(tx.NowMs+tx.Teams.Find(at.Team).Rotation.AlertAfterMs, clock.MorningEndMs)
			tx.WaitClocks.Put(clock)
		}
	}
}

// excuseLateOpening postpones the alert of a queue while everyone on shift is on time off, if a colleague starts within the longer
// alert time. Otherwise an early starter's vacation would alert every morning. A longer gap still alerts, because it needs cover.
func (tx *Tx) excuseLateOpening(at store.TeamInbox) {
	startMs, isUncovered := findEndOfUncoveredShift(tx.State, at.Team)
	if !isUncovered || startMs > tx.NowMs+tx.Teams.Find(at.Team).HeldAlertSeconds()*1000 || !tx.Has(feature.LateOpeningsWait) {
		return
	}
	for _, clock := range tx.WaitClocks.OfGroup(at) {
		tx.DelayMorning(&clock, startMs)
		tx.WaitClocks.Put(clock)
		tx.resetWaitTimer(clock.TeamInbox)
	}
}

// findEndOfUncoveredShift returns when the next member starts work, if some are on shift and all of those are on time off.
func findEndOfUncoveredShift(s *store.State, team store.TeamHandle) (startMs int64, found bool) {
	members := s.MembersOf(team)
	hasAbsentee := false
	for _, m := range members {
		agent := s.Agents.Find(m.Agent)
		followsShifts, isOnShift := shiftStatus(s, m.Agent)
		isExpected := (isOnShift || !followsShifts) && !agent.IsOnTimeOff()
		if agent.Kind != store.Bot && (isExpected || s.IsAtWork(agent, team)) {
			return 0, false
		}
		hasAbsentee = hasAbsentee || isOnShift && agent.IsOnTimeOff()
	}
	if !hasAbsentee {
		return 0, false
	}
	for _, m := range members {
		if nextMs, isOff := findNextShift(s, m.Agent); nextMs != 0 && !isOff {
			startMs = min(cmp.Or(startMs, nextMs), nextMs)
		}
	}
	return startMs, startMs != 0
}
