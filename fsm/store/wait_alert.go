package store

import (
	"cmp"
	"slices"
)

// WaitReasons is a set of reasons, with one bit for each.
type WaitReasons uint32

// Names returns the API names of the reasons.
func (set WaitReasons) Names() (names []string) {
	for reason, name := range WaitReasonNames {
		if set&(1<<reason) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// A ClassAlert says which waits of a class have alerted. It outlasts the agent's return, so that the next absence does
// not repeat the alert.
type ClassAlert struct {
	Agent    AgentHandle `cbor:"1,keyasint,omitempty" since:"14"`
	Reason   WaitReason  `cbor:"2,keyasint,omitempty" since:"14"`
	BeforeMs int64       `cbor:"3,keyasint,omitempty" since:"14"` // the waits that began earlier have alerted

	// HeldBackFromMs is the start of the first wait whose alert notified nobody because of the daily limit; 0: none.
	HeldBackFromMs int64 `cbor:"4,keyasint,omitempty" since:"14"`
}

// HoldBack notes that nobody was notified of the wait that began at startMs.
func (a *ClassAlert) HoldBack(startMs int64) {
	a.HeldBackFromMs = min(cmp.Or(a.HeldBackFromMs, startMs), startMs)
}

func compareClassAlerts(a, b ClassAlert) int {
	return cmp.Or(cmp.Compare(a.Agent, b.Agent), cmp.Compare(a.Reason, b.Reason))
}

// AlertOf returns the alert of a class. Its times are 0 if there has been none.
func (c *WaitClock) AlertOf(class WaitClass) ClassAlert {
	alert := ClassAlert{Agent: class.Agent, Reason: class.Reason}
	if i, found := slices.BinarySearchFunc(c.Alerted, alert, compareClassAlerts); found {
		return c.Alerted[i]
	}
	return alert
}

// SetAlert replaces the alert of a class.
func (c *WaitClock) SetAlert(alert ClassAlert) {
	from, found := slices.BinarySearchFunc(c.Alerted, alert, compareClassAlerts)
	to := from
	if found {
		to++
	}
	c.Alerted = slices.Concat(c.Alerted[:from], []ClassAlert{alert}, c.Alerted[to:])
}

// A NotifiedAgent is a person who gets no further alert about an unstaffed team before UntilMs.
type NotifiedAgent struct {
	Agent   AgentHandle `cbor:"1,keyasint,omitempty" since:"14"`
	UntilMs int64       `cbor:"2,keyasint,omitempty" since:"14"`
}

// ApplyDailyLimit leaves out the notices for people who were told in the last day that the team is unstaffed. If it leaves
// any out, untilMs is when the first of those people can be notified again.
func (s *State) ApplyDailyLimit(at TeamInbox, notices []Notice) (allowed []Notice, untilMs int64) {
	limits := map[AgentHandle]int64{}
	for _, clock := range s.WaitClocks.OfGroup(at) {
		for _, notified := range clock.Notified {
			limits[notified.Agent] = max(limits[notified.Agent], notified.UntilMs)
		}
	}
	if len(limits) == 0 || s.HasAgentAtWork(at.AlertGroup()) {
		return notices, 0
	}
	for _, notice := range notices {
		if limitMs := limits[notice.Agent]; limitMs > s.NowMs {
			untilMs = min(cmp.Or(untilMs, limitMs), limitMs)
		} else {
			allowed = append(allowed, notice)
		}
	}
	return allowed, untilMs
}

// AwaitsMorning reports whether no morning has set the reminder yet. Further mornings must not postpone it.
func (c *WaitClock) AwaitsMorning() bool { return c.ReminderMs > c.MorningEndMs }

// StartMorning restarts the daily limit. The team gets the longer alert time for the customers whose alerts were held back.
func (s *State) StartMorning(clock *WaitClock) {
	awaitsMorning := clock.AwaitsMorning()
	clock.Notified = nil
	clock.MorningEndMs = s.NowMs + s.morningLengthMs(clock.Team)
	if awaitsMorning {
		clock.ReminderMs = clock.MorningEndMs
	}
}

// DelayMorning gives the shift that begins at startMs as long for the queue as if working time began with it.
func (s *State) DelayMorning(clock *WaitClock, startMs int64) {
	clock.MorningEndMs = startMs + s.morningLengthMs(clock.Team)
	clock.DrainingUntilMs = startMs + s.alertAfterMs(clock.Team, false)
}

func (s *State) morningLengthMs(team TeamHandle) int64 {
	return max(s.alertAfterMs(team, true), s.alertAfterMs(team, false))
}

// AlertDeadline is WaitDeadline, except that the first arrival of a morning leaves colleagues time to come for the
// customers who wrote to them just before.
func (s *State) AlertDeadline(clock *WaitClock, w Wait, terms WaitTerms) int64 {
	dueMs := s.WaitDeadline(clock, w, terms)
	if clock.MorningEndMs == 0 || w.Reason != WaitAssigneeAbsent {
		return dueMs
	}
	if startMs := clock.MorningEndMs - s.morningLengthMs(w.Team); startMs < dueMs {
		return max(dueMs, startMs+s.alertAfterMs(w.Team, true))
	}
	return dueMs
}

// PruneAlerts deletes the alerts of empty classes, and the limits that have run out.
func (s *State) PruneAlerts(clock *WaitClock) {
	isEmpty := func(alert ClassAlert) bool {
		return s.Conversations.Waits.Count(WaitClass{TeamInbox: clock.TeamInbox, Agent: alert.Agent, Reason: alert.Reason}) == 0
	}
	hasRunOut := func(notified NotifiedAgent) bool { return notified.UntilMs <= s.NowMs }
	clock.Alerted = NilIfEmpty(slices.DeleteFunc(slices.Clone(clock.Alerted), isEmpty))
	clock.Notified = NilIfEmpty(slices.DeleteFunc(slices.Clone(clock.Notified), hasRunOut))
	if !slices.ContainsFunc(clock.Alerted, func(alert ClassAlert) bool { return alert.HeldBackFromMs != 0 }) {
		clock.ReminderMs = 0
	}
}
