package verify

// An agent is paused exactly when an offer expires that completes a series of pause_after_missed.

// missedOffers is an agent's series of expired offers.
type missedOffers struct {
	missed      int  // at least this many
	missedKnown bool // the events include the start of the series
}

// A pendingAutoPause is the offer that expired in the current command.
type pendingAutoPause struct {
	event    *Event
	agent    *agent
	required bool // it completes the series
	allowed  bool
}

// countMissedOffers follows the end of a's offer.
func (v *Verifier) countMissedOffers(e *Event, a *agent) {
	config := v.team(e.Data.Team).config
	switch {
	case e.Type == "offer.accepted", e.Type == "offer.declined":
		a.missedOffers = missedOffers{missedKnown: true}
	case e.Type != "offer.timed_out":
	case config == nil || a.status == "":
		a.missedKnown, v.pause = false, pendingAutoPause{agent: a, allowed: true}
	case config.Rotation.PauseAfterMissed == 0 || a.status == "away":
		v.pause = pendingAutoPause{agent: a}
	default:
		a.missed++
		complete := a.missed >= config.Rotation.PauseAfterMissed
		v.pause = pendingAutoPause{new(*e), a, complete, complete || !a.missedKnown}
	}
}

// checkAutoPause checks a change of a's status in the command in which their offer expired.
func (v *Verifier) checkAutoPause(e *Event, a *agent) {
	if v.pause.agent != a || e.Data.Status != "away" {
		return
	}
	if !v.pause.allowed {
		v.addViolation(CheckLimits, e, "%s was paused after %d missed offers, which is not the team's pause_after_missed", a.id, a.missed)
	}
	v.pause = pendingAutoPause{}
}

// checkDuePauseApplied checks that a pause that was due has been made. It waits for the next command, because
// a history may end at a decision, and the pause can follow the command's last decision.
func (v *Verifier) checkDuePauseApplied() {
	if p := v.pause; p.required {
		v.addViolation(CheckLimits, p.event, "%s has missed %d offers in a row, but was not paused", p.agent.id, p.agent.missed)
	}
}
