package store

import "github.com/rondohq/rondo/rotation"

// IsOnTimeOff reports whether the agent is absent for more than a break, or the time between two working days.
func (a *Agent) IsOnTimeOff() bool {
	p := &a.Presence
	isPlanned := p.UntilMs != 0 || p.Indefinite || p.Deputy != 0
	return a.Suspended || p.Status == rotation.StatusAway || p.Status == rotation.StatusUnavailable && isPlanned
}
