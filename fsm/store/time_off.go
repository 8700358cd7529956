package store

import "github.com/rondohq/rondo/rotation"

// IsOnTimeOff reports whether the agent is absent for more than a break, or the time between two working days.
func (a *Agent) IsOnTimeOff() bool {
	p := &a.Presence
	isPlanned := p.UntilMs != 0 || p.Indefinite || p.Deputy != 0
	return a.Suspended || p.Status == rotation.StatusAway || p.Status == rotation.StatusUnavailable && isPlanned
}

func (p PlannedPresence) isTimeOff() bool {
	then := Agent{Presence: Presence{Status: p.Status, UntilMs: p.UntilMs, Indefinite: p.Indefinite, Deputy: p.Deputy}}
	return then.IsOnTimeOff()
}

// TimeOffUntilMs returns the latest end of p and the absences that it interrupts, apart from breaks. It is 0 if none has an end.
func (p Presence) TimeOffUntilMs() (endMs int64) {
	if p.Status != rotation.StatusInBreak {
		endMs = p.UntilMs
	}
	for _, before := range p.Before {
		if before.Status != rotation.StatusInBreak {
			endMs = max(endMs, before.UntilMs)
		}
	}
	return endMs
}

// TimeOffEndMs returns the planned end of the agent's time off, including the absences that follow without a gap. It returns 0 if
// the current absence has no end.
func (a *Agent) TimeOffEndMs() int64 {
	endMs := a.Presence.UntilMs
	if endMs == 0 {
		return 0
	}
	endMs = max(endMs, a.Presence.TimeOffUntilMs())
	for _, plan := range a.PlansWithLeave() {
		if plan.isTimeOff() && plan.FromMs <= endMs {
			endMs = max(endMs, plan.UntilMs)
		}
	}
	return endMs
}
