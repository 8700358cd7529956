package verify

import (
	"cmp"
	"container/heap"
	"slices"
)

// A subqueueKey identifies the queued conversations of a team that the same agents can take.
type subqueueKey struct {
	inbox, replyInbox string
	formInbox         string
	requires          string
	ticket            string // see ticketLine
	override          Override
	only              *conversation // one that some agents have declined or pass over has a line of its own
}

// A subqueue is a heap of queued conversations, in serving order.
type subqueue []*conversation

func (l subqueue) Len() int           { return len(l) }
func (l subqueue) Less(i, j int) bool { return l[i].compare(l[j]) < 0 }

func (l subqueue) Swap(i, j int) {
	l[i], l[j] = l[j], l[i]
	l[i].heapIndex, l[j].heapIndex = i, j
}

func (l *subqueue) Push(x any) {
	c := x.(*conversation) // nothing else is pushed
	c.heapIndex, *l = len(*l), append(*l, c)
}

func (l *subqueue) Pop() any {
	*l = slices.Delete(*l, len(*l)-1, len(*l))
	return nil
}

// A maskedSubqueue has the abilities that a subqueue needs beside it, so that a search reads only those that a member may take.
type maskedSubqueue struct {
	needs abilityMask
	*subqueue
}

// compare orders conversations by priority, then age.
func (c *conversation) compare(other *conversation) int {
	return cmp.Or(cmp.Compare(other.Priority, c.Priority), cmp.Compare(c.QueuedAt, other.QueuedAt))
}

func (v *Verifier) enqueue(c *conversation) {
	c.queue = v.team(c.team)
	c.subqueueKey = subqueueKey{c.inbox, c.ReplyInbox, c.FormInbox, c.requires.restrictionText(), c.ticketLine(), c.Override, nil}
	if len(c.offeredInLap) > 0 || c.mayBePassedOver {
		c.subqueueKey.only = c
	}
	if c.queue.subqueues[c.subqueueKey] == nil {
		c.queue.subqueues[c.subqueueKey] = new(subqueue)
		c.queue.masked = append(c.queue.masked, maskedSubqueue{c.needs, c.queue.subqueues[c.subqueueKey]})
	}
	heap.Push(c.queue.subqueues[c.subqueueKey], c)
}

// dequeue takes c out of its queue, and returns that queue's team or nil.
func (c *conversation) dequeue() *team {
	t := c.queue
	if c.queue = nil; t != nil {
		line := t.subqueues[c.subqueueKey]
		heap.Remove(line, c.heapIndex)
		if line.Len() == 0 {
			delete(t.subqueues, c.subqueueKey)
			t.masked = slices.DeleteFunc(t.masked, func(l maskedSubqueue) bool { return l.subqueue == line })
		}
	}
	return t
}

// firstQueuedFor returns the first queued conversation that m is certain to be eligible for, or nil. If
// before is not nil, it considers only those ahead of it. known is then false if there may be others.
// With lastSlot, the drain limit is no excuse for a conversation that needs a slot.
func (v *Verifier) firstQueuedFor(m *member, before *conversation, lastSlot bool) (first *conversation, known bool) {
	t := m.team
	if !t.config.AutoAssign {
		return nil, true
	}
	if t.replaced {
		return nil, false
	}
	// A rate window that has just passed counts once the agent's timers have fired.
	fired := before != nil && v.last.Data.Decision.Trigger == "window.passed"
	known = t.queueKnown
	takesOnlyOverrides := len(t.subqueues) > 1 && v.eligibilityOf(m, &conversation{team: t.id}).certain != 0
	for _, l := range t.masked {
		if m.lacksAny(l.needs) {
			continue
		}
		w := (*l.subqueue)[0]
		isBehindFirst := first != nil && cmp.Or(w.compare(first), cmp.Compare(w.id, first.id)) > 0
		if isBehindFirst && before == nil || takesOnlyOverrides && w.Override == (Override{}) {
			continue
		}
		isPassedOver := w.mayBePassedOver && w.avoid == m.id
		if before != nil && (w.compare(before) >= 0 || isPassedOver) {
			continue
		}
		s := v.eligibilityOf(m, w)
		if lastSlot && !w.closesOnAssignment() && v.capacityLimits(m.agent, w)[0].open > 0 {
			s.possible &^= skipDrainAllowance
		}
		known = known && (s.certain != 0 || s.unknown == 0)
		if s.certain|s.possible|s.unknown == 0 && (fired || s.ended&skipRateLimited == 0) && !isBehindFirst {
			first = w
		}
	}
	return first, known
}

// A queueOvertake is a turn that passed a conversation queued in another of the agent's teams, or a
// direct assignment that passed any. It is harmless if the agent has a slot left for that one.
type queueOvertake struct {
	event     *Event
	member    *member
	overtaken *conversation
	checked   bool // the decision was counted as checked
}

// causedSkips returns the reasons by which the decision can have kept its agent from the overtaken conversation. An open offer
// is one only if this decision made it: a later offer is checked by itself.
func (o queueOvertake) causedSkips() skipReasons {
	if o.event.Data.Decision.OfferedTo == "" {
		return skipAtCapacity
	}
	return skipAtCapacity | skipOffered
}

// reservesForAgent reports whether e leaves its conversation unassigned for a reason that can mean waiting
// for one agent: an owner, or the default assignee.
func (e *Event) reservesForAgent() bool {
	d := &e.Data
	return d.Decision != nil && d.Routing != nil && d.Routing.State == "manual" &&
		slices.Contains([]string{"owner_absent", "account_owner_absent", "owner_wrap_up", "mode"}, d.Decision.Reason)
}

// queuePosition returns the seq that orders c, which e assigns, among conversations of its priority. was
// is c before e. If the events leave a doubt, it returns the earliest possible one.
func (v *Verifier) queuePosition(e *Event, c, previous *conversation) uint64 {
	d := e.Data.Decision
	comesFromQueue := d.advancesRingCursor() || d.Kind == "fallback"
	switch {
	case c.QueuedAt != 0:
		return c.QueuedAt
	case d.Trigger == "conversation.escalated" && !d.advancesRingCursor(), v.has(strictQueueOrder) && !previous.fullHistory && !previous.decided:
		return 0
	case previous.State == "waiting" || previous.State == "offered" || v.has(strictQueueOrder) && previous.QueuedAt != 0:
		return cmp.Or(previous.QueuedAt, e.Data.Seq)
	case v.has(strictQueueOrder) && previous.reservedAt != 0:
		return previous.reservedAt
	case e.Type == "decision.undone":
		return previous.restoredAt
	case comesFromQueue && (previous.isPutBack() && v.mayHave(owedKeepPlace) || c.mayBePassedOver):
		return c.openedAt
	default:
		return e.Data.Seq
	}
}

// isPutBack reports whether c, which is about to be routed, had an agent or was snoozed.
func (c *conversation) isPutBack() bool {
	return c.State == "assigned" && c.Status == "open" || c.Status == "snoozed"
}

// checkKeptPlace checks the position of a conversation that is put back. Events do not tell a bot's message from a reply, so
// any position since the opening can be that of the oldest unanswered message.
func (v *Verifier) checkKeptPlace(e *Event, c, previous *conversation) {
	isUndo := e.Type == "decision.undone" || e.Data.Decision.Trigger == "decision.undone" // an offer has an event of its own
	hasOwnRule := e.Data.Decision.Trigger == "conversation.escalated" || isUndo || previous.QueuedAt != 0
	if c.QueuedAt == 0 || c.QueuedAt == e.Data.Seq || !previous.isPutBack() || hasOwnRule {
		return
	}
	if !v.mayHave(owedKeepPlace) || c.QueuedAt < c.openedAt || c.QueuedAt > e.Data.Seq {
		v.addViolation(CheckQueue, e, "it returned to the queue at position %d, but was opened at %d and put back at %d",
			c.QueuedAt, c.openedAt, e.Data.Seq)
	}
}

// takesSlotDirectly reports whether e is an automatic assignment without a turn that must keep to
// queue order, because c needs one of a's slots.
func (v *Verifier) takesSlotDirectly(e *Event, c *conversation, a *agent) bool {
	return v.has(strictQueueOrder) && v.isDirectAssignment(e, c) && !c.closesOnAssignment() && c.countedFor != a
}

// checkQueueOvertaking checks that no conversation ahead of c was waiting for the agent who got c.
func (v *Verifier) checkQueueOvertaking(e *Event, c *conversation, a *agent) {
	var why uncheckableReason
	if c.team != "" && v.team(c.team).config == nil || a.createdSeq == 0 || v.loadingBaseline { // the agent may be in teams that are unknown
		why = missingStart
	}
	lastSlot := takesLastSlot(c, a) && e.Data.Decision.Trigger != "conversation.escalated" // see checkDrainDelayedPriority
	var other *queueOvertake
	for _, m := range a.teams {
		sameQueue := m.team.id == c.team && e.Data.Decision.advancesRingCursor()
		w, known := v.firstQueuedFor(m, c, lastSlot && !sameQueue)
		switch {
		case w != nil && sameQueue:
			v.addViolation(CheckQueue, e, "it overtook %s (priority %d), which %s could have taken", w.id, w.Priority, a.id)
		case w != nil && (other == nil || w.compare(other.overtaken) < 0):
			other = &queueOvertake{event: e, member: m, overtaken: w}
		case !known && v.hasQueuedTicketInDoubt(m):
			why = cmp.Or(why, ticketAccounts)
		case !known:
			why = missingStart
		}
	}
	if v.countCheck(CheckQueue, why); other != nil {
		other.checked = v.firstUncheckable == ""
		v.overtakes = append(v.overtakes, *other)
	}
}

func takesLastSlot(c *conversation, a *agent) bool {
	return a.config != nil && a.load[loadKey{}]+1 == a.config.Limits.Open && !c.closesOnAssignment() && c.countedFor != a
}

// directKinds are the decisions that pick an agent automatically, but not from a queue.
var directKinds = []string{"escalation", "fallback", "deputy", "writer", "last_assignee", "default_assignee", "owner", "account_owner"}

func (v *Verifier) isDirectAssignment(e *Event, c *conversation) bool {
	return slices.Contains(directKinds, e.Data.Decision.Kind) && !v.isChosenByPerson(e) && c.Status == "open"
}

// checkDrainDelayedPriority checks that such a decision does not take an agent's last slot from a conversation of
// higher priority that only the drain limit delays.
func (v *Verifier) checkDrainDelayedPriority(e *Event, c *conversation, a *agent) {
	if !v.has(directAssignmentsYield) || !v.isDirectAssignment(e, c) || a.createdSeq == 0 || a.touched || !takesLastSlot(c, a) || v.capacityLimits(a, c)[0].open <= 0 {
		return
	}
	for _, m := range a.teams {
		w, _ := v.firstQueuedFor(m, &conversation{Routing: Routing{Priority: c.Priority}}, true)
		if w != nil && v.eligibilityOf(m, w).possible&skipDrainAllowance != 0 {
			v.addViolation(CheckQueue, e, "it took the last slot of %s from %s (priority %d) of team %s", a.id, w.id, w.Priority, m.team.id)
		}
	}
}

func (v *Verifier) markTouched(a *agent) {
	if !a.touched {
		a.touched, v.touched = true, append(v.touched, a)
	}
}

// endCommand applies the checks that need all events of a command. complete is false if some of
// those may be missing.
func (v *Verifier) endCommand(complete bool) {
	for _, o := range v.overtakes {
		switch {
		case o.overtaken.queue != o.member.team || v.eligibilityOf(o.member, o.overtaken).certain&o.causedSkips() == 0:
		case complete:
			v.addViolation(CheckQueue, o.event, "it overtook %s (priority %d) of team %s, which %s could have taken",
				o.overtaken.id, o.overtaken.Priority, o.member.team.id, o.member.id)
		case o.checked:
			v.report.Checked--
			v.unchecked[missingEnd]++
			v.report.Check(CheckQueue).Checked--
			v.report.Check(CheckQueue).NotCheckable++
		}
	}
	if complete {
		v.checkUnusedCapacity()
		v.checkReservationOvertakes()
	}
	for _, a := range v.touched {
		a.touched, a.offerEnded, a.freed = false, false, a.freed[:0]
	}
	v.overtakes, v.touched, v.pause = nil, v.touched[:0], pendingAutoPause{}
}

// An unusedCapacity is a member who was eligible for a queued conversation at the end of a command. That
// is allowed for a moment, and while those ahead of it are being assigned, because one log entry serves only so much of a long queue.
type unusedCapacity struct {
	event   Event
	member  *member
	waiting *conversation
}

// checkUnusedCapacity reports the idle slots that have lasted, and looks for new ones.
func (v *Verifier) checkUnusedCapacity() {
	v.unusedCapacity = slices.DeleteFunc(v.unusedCapacity, func(s unusedCapacity) bool {
		if w, _ := v.firstQueuedFor(s.member, nil, false); w != s.waiting || s.member.team.members[s.member.id] != s.member {
			return true
		}
		t := s.member.team
		isDrainingAhead := t.resumedMs >= v.firedMs && s.waiting.compare(&conversation{Routing: t.resumed}) > 0
		lasted := s.event.Time.UnixMilli() < v.firedMs && !isDrainingAhead
		if lasted {
			v.addViolation(CheckQueue, &s.event, "%s kept waiting although %s could take it", s.waiting.id, s.member.id)
		}
		return lasted
	})
	for _, a := range v.touched {
		for _, m := range a.teams {
			w, _ := v.firstQueuedFor(m, nil, false)
			if w != nil && !slices.ContainsFunc(v.unusedCapacity, func(s unusedCapacity) bool { return s.waiting == w }) {
				v.unusedCapacity = append(v.unusedCapacity, unusedCapacity{v.last, m, w})
			}
		}
	}
}
