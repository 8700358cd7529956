package verify

import (
	"cmp"
	"slices"
	"strings"
)

// A conversation is what the events reveal about one conversation that is not closed.
type conversation struct {
	Routing
	id, inbox, team string
	contact         string // "": unknown
	requires        Requirement
	needs           abilityMask // of requires
	fullHistory     bool        // everything since it was opened or reopened is known
	routedAt        uint64      // the number of the event that Routing is from; 0: a baseline
	assignmentOrigin

	// Who has, was offered or has had the conversation.
	decided      bool // assignee is known
	assignee     string
	offeredTo    string // the recipient of its open offer, or of the one that the command endedSeq ended
	endedSeq     uint64
	credit       credit          // on which the open offer was made
	offerDueMs   int64           // when an offer on a credit expires
	onCredit     bool            // the latest offer was made on a credit
	offeredInLap map[string]bool // agents who declined in this lap; false: the lap may have ended
	lapEndsMs    int64           // 0: the pause before the next lap has not begun
	tried        []string        // agents from whom an escalation took it
	avoid        string          // the agent from whom it was requeued or transferred

	keptByTicket   bool // the latest decision kept the assignee of a reopened ticket
	avoidUncertain bool // avoid may not apply: it may have been reopened instead of requeued, or handed off at a lower level

	mayBePassedOver bool // by avoid, because an undo or a requeue may have kept its place

	awaitsOfficeHours bool

	// Where it takes a slot or waits for one.
	countedFor  *agent // for whose load it counts
	loadKey     loadKey
	queue       *team // in whose queue it waits
	subqueueKey subqueueKey
	heapIndex   int // in the heap of its line

	reservation *reservation // nil unless it waits for an agent whom the events name

	openedAt         uint64    // the seq of its opening, or of its reopening after a close; 0: unknown
	reservedAt       uint64    // the seq from which it has waited for one agent; 0: it does not
	latestDecision   *Decision // nil if it is not in the history
	latestDecisionMs int64

	restoredAt uint64 // the queue position that an undo of the latest decision restores; 0: none, or unknown
}

// applyRoutingEvent follows an event that has routing inputs, and checks its decision.
func (v *Verifier) applyRoutingEvent(e *Event) {
	d := &e.Data
	c := v.conversationOf(e)
	if d.Decision == nil && d.Routing.State == "offered" && e.Type != "conversation.priority_changed" {
		return // the decision follows in offer.made
	}
	queue, previous := c.dequeue(), *c
	c.Routing, c.requires, c.inbox, c.team = *d.Routing, d.Requires, d.Inbox, d.Team
	c.routedAt, c.contact = d.Number, d.Contact
	c.needs = c.requires.neededAbilities()
	if d.Decision != nil {
		v.applyDecision(e, c, &previous)
	} else if c.Status != "open" {
		v.moveLoadTo(c, nil)
	}
	switch {
	case c.Status != "open", d.Decision != nil && !e.reservesForAgent():
		c.reservedAt = 0
	case d.Decision != nil:
		c.reservedAt = cmp.Or(c.QueuedAt, d.Seq)
	}
	v.trackReservation(e, c)

	switch {
	case c.Status == "closed":
		delete(v.conversations, c.id)
		if c.decided {
			v.closedAssignees[c.id] = c.assignee
		}
	case c.State == "waiting":
		v.enqueue(c)
	case c.State != "offered":
		c.offeredInLap = nil
	}
	if queue != nil && len(queue.subqueues) == 0 {
		queue.endDraining(v.nowMs)
	}
}

// conversationOf returns the conversation of e, and checks that it was opened exactly once.
func (v *Verifier) conversationOf(e *Event) *conversation {
	d := &e.Data
	c, opens := v.conversations[d.Conversation], e.Type == "conversation.opened"
	if c != nil {
		if opens {
			v.addViolation(CheckOnce, e, "the conversation was already open")
		}
		return c
	}
	c = &conversation{id: d.Conversation, fullHistory: opens || e.Type == "conversation.reopened", decided: opens}
	c.openedInHistory = opens
	if _, wasClosed := v.closedAssignees[c.id]; opens || wasClosed {
		c.openedAt = d.Seq
	}
	if assignee, isKnown := v.closedAssignees[c.id]; isKnown && !c.fullHistory { // a help desk or a rule can still unassign it
		c.assignee, c.decided = assignee, true
	}
	delete(v.closedAssignees, c.id)
	if v.complete && !c.fullHistory && d.Routing.Status != "closed" {
		v.addViolation(CheckOnce, e, "the conversation is closed, or was never opened")
	}
	if queued := d.Routing.QueuedAt; opens && queued != 0 && queued != d.Seq {
		v.addViolation(CheckQueue, e, "it joined the queue at position %d, but arrived at %d", queued, d.Seq)
	}
	v.conversations[c.id] = c
	return c
}

// applyDecision checks a decision, then follows it whether it is right or wrong, so that one mistake is
// reported once. was is the conversation before the decision.
func (v *Verifier) applyDecision(e *Event, c, previous *conversation) {
	d := e.Data.Decision
	v.checkDecisionContinuity(e, c)
	v.recordPreviousAssignees(e, c, previous)
	v.trackMorningDecision(e, c)
	v.countUncheckedTicketWait(previous)
	v.checkKeptPlace(e, c, previous)
	if d.advancesRingCursor() || d.Kind == "fallback" || c.State == "waiting" && d.Reason != "queue_ahead" {
		v.checkTurn(e, c)
	}
	var to *agent
	if id := d.recipient(); id != "" {
		to = v.agent(id)
		v.checkLimits(e, c, to)
		v.checkDrainDelayedPriority(e, c, to)
		v.checkDirectRequirements(e, c, to)
		v.checkReason(e, c, previous)
	}
	if to != nil && (d.advancesRingCursor() || v.takesSlotDirectly(e, c, to)) {
		arrival := *c
		arrival.QueuedAt = v.queuePosition(e, c, previous)
		v.checkQueueOvertaking(e, &arrival, to)
		v.noteReservationOvertake(e, &arrival, to)
		if d.Trigger == "queue.resumed" && previous.State == "waiting" {
			t := v.team(c.team)
			t.resumed, t.resumedMs = arrival.Routing, v.nowMs
		}
	}

	if previous.State == "waiting" && slices.Contains([]string{"owner", "account_owner", "deputy"}, d.Kind) {
		if m := v.team(c.team).members[d.Assignee]; m != nil {
			v.spendOwnersDrainAllowances(m, c)
		}
	}
	c.restoredAt = previous.QueuedAt
	v.countDecisionInTotal(d, c)
	v.uncountUndone(e, previous)
	c.latestDecision, c.latestDecisionMs = d, v.nowMs
	v.moveLoadTo(c, to)
	c.assignee, c.decided, c.offeredTo, c.endedSeq = d.Assignee, true, d.OfferedTo, 0
	switch {
	case d.Assignee != "":
		c.avoid, c.mayBePassedOver = "", false
	case d.OfferedTo != "":
		to.offer = c
		v.cancelLapPause(c)
	case c.State != "waiting" || len(c.offeredInLap) == 0 || c.lapEndsMs != 0:
	case v.team(c.team).unknownConfigReason() != "":
		c.markLapUncertain()
	default:
		c.lapEndsMs = v.nowMs + 1000*v.team(c.team).config.Rotation.OfferPauseSeconds
	}
}

// checkDecisionContinuity checks that a decision continues from the previous one about its conversation.
func (v *Verifier) checkDecisionContinuity(e *Event, c *conversation) {
	d := e.Data.Decision
	accepts := d.Kind == "offer" && d.Assignee != ""
	switch {
	case c.decided && d.PreviousAssignee != c.assignee:
		v.addViolation(CheckOnce, e, "previous_assignee is %s, but the assignee was %s", agentOrNobody(d.PreviousAssignee), agentOrNobody(c.assignee))
	case d.recipient() != "" && (c.Status == "closed" || c.State == "waiting"):
		v.addViolation(CheckOnce, e, "it goes to %s, but is %s and %s", d.recipient(), c.Status, c.State)
	case d.ConsumedTurn != (accepts || d.advancesRingCursor() && d.Assignee != ""):
		v.addViolation(CheckOnce, e, "consumed_turn is %t for a decision of kind %s for %s", d.ConsumedTurn, d.Kind, agentOrNobody(d.Assignee))
	case accepts && c.fullHistory && d.Assignee != c.offeredTo:
		v.addViolation(CheckOnce, e, "%s accepted, but it was offered to %s", d.Assignee, agentOrNobody(c.offeredTo))
	case c.offeredTo != "" && c.endedSeq == 0:
		v.addViolation(CheckOnce, e, "its offer to %s is still open", c.offeredTo)
	}
	if c.fullHistory || c.decided {
		v.countCheck(CheckOnce, "")
	} else {
		v.countCheck(CheckOnce, missingStart)
	}
}

// recordPreviousAssignees notes who has had a conversation that is routed again.
func (v *Verifier) recordPreviousAssignees(e *Event, c, previous *conversation) {
	d := e.Data.Decision
	cause, afterOffer := e.Type, strings.HasPrefix(d.Trigger, "offer.")
	if before := &v.previous.Data; d.OfferedTo != "" && before.Conversation == c.id && before.Seq == e.Data.Seq && before.Decision == nil {
		cause = v.previous.Type // the event that leads to an offer comes just before it
	}
	switch {
	case c.team != previous.team:
		c.offeredInLap, c.lapEndsMs = nil, 0
	case !afterOffer && previous.State == "offered", d.FallbackStep != nil, d.Rule != "", cause == "conversation.moved", cause == "decision.undone":
		c.markLapUncertain() // it may have arrived again, or left the queue and returned
	case cause == "conversation.transferred": // to its own team, with a new requirement
		v.cancelLapPause(c)
	}

	holder, escalated := d.PreviousAssignee, d.Trigger == "conversation.escalated"
	byRule := d.Rule != "" && (cause == "conversation.assigned" || strings.HasPrefix(cause, "offer."))
	taken := !afterOffer && (byRule || cause == "conversation.transferred" || cause == "conversation.unassigned")
	requeued := d.Trigger == "conversation.requeued" && !v.team(previous.team).removed // an offer also ends with its team
	if previous.endedSeq == e.Data.Seq && (escalated || taken || requeued) {
		holder = previous.offeredTo
	}
	config := v.team(c.team).config
	mayAssignAutomatically := config == nil || config.AutoAssign
	isRoutedOnWaking := d.Reason == "transferred" && c.Status != "open" && mayAssignAutomatically
	if escalated && holder != "" && !slices.Contains(c.tried, holder) {
		c.tried = append(c.tried, holder)
	}
	undoesIntoQueue := d.Trigger == "decision.undone" && d.Kind != "undo" && v.mayHave(putBackInPlace)
	c.mayBePassedOver = c.mayBePassedOver || undoesIntoQueue || d.Trigger == "conversation.requeued" && v.mayHave(putBackInPlace)
	switch {
	case holder == "":
	case undoesIntoQueue:
		c.avoid = holder
		c.avoidUncertain = !v.has(putBackInPlace)
	case escalated && cause != "conversation.transferred": // it skips those who have had it as declined
	case c.State == "external":
		c.avoid = holder
		c.avoidUncertain = false
	case c.State != "held" && cause == "conversation.handed_off" && v.mayHave(handoffsAvoidBot):
		c.avoid = holder
		c.avoidUncertain = !v.has(handoffsAvoidBot)
	case c.State != "held" && slices.Contains([]string{"conversation.reopened", "conversation.moved", "conversation.handed_off", "decision.undone"}, cause):
	case d.Trigger == "conversation.unassigned" && d.Reason == "pending": // the help desk's bot has its ticket
	case isRoutedOnWaking && v.mayHave(wokenTransfersAreRouted):
		c.avoid = holder
		c.avoidUncertain = !v.has(wokenTransfersAreRouted) || config == nil
	case d.Kind == "transfer" && !escalated: // it stays with the assignee, or must be claimed
	case cause == "message.received" && c.State != "held":
		// A help desk can report a reopening before the message that caused it. That message routes the
		// conversation like any reopening, and its event looks like a requeue by when_away.
		if v.mayRequeueOnMessage(previous.team, holder) {
			c.avoid = holder
			c.avoidUncertain = previous.keptByTicket
		}
	default:
		c.avoid = holder
		isRoutedLater := cause == "conversation.unassigned" && (d.Reason == "owner_wrap_up" || c.Status == "snoozed" && c.State != "held")
		c.avoidUncertain = isRoutedLater && v.shownLevel < int(redistributedMoveOn)
	}
	c.keptByTicket = d.hasNote("ticket_reopened")
}

// mayRequeueOnMessage reports whether the team's when_away may apply to the assignee.
func (v *Verifier) mayRequeueOnMessage(teamID, assignee string) bool {
	if teamID == "" || v.agent(assignee).status == "available" {
		return false
	}
	config := v.team(teamID).config
	return config == nil || config.WhenAway != "keep"
}

// markLapUncertain notes that the lap of offers may have ended, or that its pause may have begun again.
func (c *conversation) markLapUncertain() {
	for id := range c.offeredInLap {
		c.offeredInLap[id] = false
	}
	c.lapEndsMs = 0
}

// cancelLapPause cancels the pause before the next lap of offers, unless it is already over.
func (v *Verifier) cancelLapPause(c *conversation) {
	switch {
	case c.lapEndsMs == 0 || v.nowMs < c.lapEndsMs:
	case c.lapEndsMs <= v.firedMs:
		c.offeredInLap = nil
	default:
		c.markLapUncertain()
	}
	c.lapEndsMs = 0
}

// endOffer follows the response to an offer. The conversation keeps its slot until the decision
// that follows.
func (v *Verifier) endOffer(e *Event) {
	c, a := v.conversations[e.Data.Conversation], v.agent(e.Data.Agent)
	a.offer, a.offerEnded = nil, true
	v.countMissedOffers(e, a)
	v.markTouched(a)
	if c == nil {
		return
	}
	if c.decided && (c.offeredTo != a.id || c.endedSeq != 0) {
		v.addViolation(CheckOnce, e, "%s has no open offer for it", a.id)
	}
	c.offeredTo, c.endedSeq = a.id, e.Data.Seq
	if c.credit.member != nil && e.Type != "offer.withdrawn" && c.credit.expiresMs > min(v.nowMs, c.offerDueMs) {
		c.credit.spend(v)
	}
	c.credit = credit{}
	if e.Type == "offer.declined" || e.Type == "offer.timed_out" {
		if c.offeredInLap == nil {
			c.offeredInLap = map[string]bool{}
		}
		c.offeredInLap[a.id] = true
	}
}
