package verify

import (
	"cmp"
	"slices"
)

// A reservation is a conversation's wait for its contact's owner, its inbox's default assignee or its team's fallback agent.
// Events do not say for whom a conversation waits as an account's owner, so such a wait is not followed.
type reservation struct {
	conversation *conversation
	agent        *agent
	contact      string      // "": it does not wait for an owner
	queuedUnder  *TeamConfig // of its team, if it is also queued; a change may have ended the wait for the agent
}

// A reservationOvertake is an assignment of newer work to an agent who could take a conversation that waited
// for them. It is harmless if they get that one too, at once.
type reservationOvertake struct {
	event *Event
	*reservation
}

// trackReservation follows an event about c, after c.reservedAt has been updated.
func (v *Verifier) trackReservation(e *Event, c *conversation) {
	d := e.Data.Decision
	if c.reservation != nil && (d != nil || c.reservedAt == 0) {
		delete(v.reservations[c.reservation.agent], c)
		c.reservation = nil
	}
	hasHadNoAgent := c.avoid == "" && len(c.offeredInLap) == 0
	isQueued := c.State == "waiting" && hasHadNoAgent && !c.Lead && v.has(longestWaitingFirst) && v.team(c.team).unknownConfigReason() == ""
	if d == nil || c.reservedAt == 0 && !isQueued || c.inbox == "" || !v.has(strictQueueOrder) {
		return
	}
	switch owner := v.statedOwner(e.Data.Contact); {
	case isQueued && v.isRefusedByOwnFallback(d, c):
		c.reservation = &reservation{conversation: c, agent: v.agent(v.team(c.team).fallbackAgent())}
	case isQueued && (!d.hasNote("owner_absent") || d.Rule != ""):
		return
	case d.Reason == "mode" && len(d.Skipped) == 1:
		c.reservation = &reservation{conversation: c, agent: v.agent(d.Skipped[0].Agent)}
	case d.Reason != "mode" && owner != "" && d.Kind == "waiting":
		c.reservation = &reservation{conversation: c, agent: v.agent(owner), contact: e.Data.Contact}
	default:
		return
	}
	if isQueued {
		c.reservation.queuedUnder = v.team(c.team).config
	}
	if v.reservations[c.reservation.agent] == nil {
		v.reservations[c.reservation.agent] = map[*conversation]struct{}{}
	}
	v.reservations[c.reservation.agent][c] = struct{}{}
}

// fallbackAgent returns the agent of the team's fallback, or "".
func (t *team) fallbackAgent() (id string) {
	if t.config != nil {
		for step := t.config.Rotation.Fallback; step != nil; step = step.Then {
			id = step.Agent
		}
	}
	return id
}

// isRefusedByOwnFallback reports whether d leaves c queued because the fallback agent of its team is at a limit. A decision does not
// say whose chain it runs, so no other team may name that agent.
func (v *Verifier) isRefusedByOwnFallback(d *Decision, c *conversation) bool {
	own := v.team(c.team)
	if d.FallbackStep == nil || len(d.Skipped) == 0 || own.members[own.fallbackAgent()] != nil {
		return false
	}
	for _, t := range v.teams {
		if t != own && t.id != "" && (t.config == nil || t.fallbackAgent() == own.fallbackAgent()) {
			return false
		}
	}
	return d.Skipped[len(d.Skipped)-1].Agent == own.fallbackAgent()
}

// statedOwner returns a contact's owner if the events name one who has not been removed.
func (v *Verifier) statedOwner(contact string) string {
	c := v.contacts[v.survivingContact(contact)]
	if c == nil || c.ownerKnown != ownerStated {
		return ""
	}
	if owner := v.agents[c.owner]; owner == nil || owner.config == nil || owner.config.Removed {
		return ""
	}
	return c.owner
}

// noteReservationOvertake notes the first reservation that a could have taken instead of c.
func (v *Verifier) noteReservationOvertake(e *Event, c *conversation, a *agent) {
	var first *conversation
	for w := range v.reservations[a] {
		isFirst := w.compare(c) < 0 && (first == nil || cmp.Or(w.compare(first), cmp.Compare(w.id, first.id)) < 0)
		if isFirst && w.id != c.id && v.canTakeReserved(w.reservation) {
			first = w
		}
	}
	if first != nil {
		v.reservationOvertakes = append(v.reservationOvertakes, reservationOvertake{e, first.reservation})
	}
}

func (v *Verifier) isReservationCurrent(r *reservation) bool {
	if r.queuedUnder != nil && r.queuedUnder != v.team(r.conversation.team).config {
		return false
	}
	return r.conversation.reservation == r && (r.contact == "" || v.statedOwner(r.contact) == r.agent.id)
}

// canTakeReserved reports whether the events prove that the agent can take the conversation now.
func (v *Verifier) canTakeReserved(r *reservation) bool {
	a, c := r.agent, r.conversation
	if !v.isReservationCurrent(r) || a.createdSeq == 0 || a.status != "available" || a.wrappingUp || c.ReplyInbox != "" {
		return false
	}
	var s eligibility
	v.addRequirementReasons(&s, a, v.teams[c.team], c)
	if m := v.team(c.team).members[a.id]; m != nil {
		s = v.eligibilityOf(m, c)
	}
	isUnknown := func(l capacityLimit) bool { return l.open < 0 }
	limits := v.capacityLimits(a, c)
	return s.possibleReasons()&^skipDrainAllowance == 0 && c.Override == Override{} &&
		!slices.ContainsFunc(limits[:], isUnknown) && !v.isAtCapacityFor(a, c)
}

func (v *Verifier) isAtCapacityFor(a *agent, c *conversation) bool {
	limits := v.capacityLimits(a, c)
	return slices.ContainsFunc(limits[:], func(l capacityLimit) bool { return l.open > 0 && a.load[l.loadKey] >= l.open })
}

// checkReservationOvertakes reports the overtaken conversations that have lost their slot, or still wait after
// the cluster has had time to serve them.
func (v *Verifier) checkReservationOvertakes() {
	v.reservationOvertakes = slices.DeleteFunc(v.reservationOvertakes, func(o reservationOvertake) bool {
		if !v.isReservationCurrent(o.reservation) {
			return true
		}
		lostSlot := o.event.Data.Seq == v.last.Data.Seq && v.isAtCapacityFor(o.agent, o.conversation)
		if !lostSlot && !v.canTakeReserved(o.reservation) {
			return true
		}
		isViolation := lostSlot || o.event.Time.UnixMilli() < v.firedMs
		if isViolation {
			v.addViolation(CheckQueue, o.event, "it overtook %s (priority %d), which was waiting for %s",
				o.conversation.id, o.conversation.Priority, o.agent.id)
		}
		return isViolation
	})
}
