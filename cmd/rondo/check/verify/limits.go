package verify

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// A loadKey is the team and inbox in which an open conversation counts for an agent. As a key of
// agent.load, at most one of them is set.
type loadKey struct{ team, inbox string }

// countsTowards reports whether s counts towards the total for key.
func (s loadKey) countsTowards(key loadKey) bool {
	return (key.team == "" || key.team == s.team) && (key.inbox == "" || key.inbox == s.inbox)
}

// A rateCharge is an assignment that counts towards a rate limit.
type rateCharge struct {
	decision string
	ms       int64
}

// A capacityLimit is the capacity for one key of agent.load.
type capacityLimit struct {
	loadKey
	open int // 0: none; -1: unknown
}

// addLoad adds n to the agent's load.
func (a *agent) addLoad(s loadKey, n int) {
	a.load[loadKey{}] += n
	if s.team != "" {
		a.load[loadKey{team: s.team}] += n
	}
	if s.inbox != "" {
		a.load[loadKey{inbox: s.inbox}] += n
	}
}

// moveLoadTo makes c count for the agent, or for nobody if a is nil.
func (v *Verifier) moveLoadTo(c *conversation, a *agent) {
	if c.Status != "open" || c.closesOnAssignment() {
		a = nil
	}
	if previous := c.countedFor; previous != nil {
		previous.addLoad(c.loadKey, -1)
		previous.freed = append(previous.freed, c.loadKey)
		v.markTouched(previous)
	}
	if c.countedFor, c.loadKey = a, (loadKey{c.team, c.inbox}); a != nil {
		a.addLoad(c.loadKey, 1)
	}
}

// capacityLimits returns the agent's own limit, and those of c's team and inbox.
func (v *Verifier) capacityLimits(a *agent, c *conversation) [3]capacityLimit {
	limits := [3]capacityLimit{{loadKey{}, -1}, {loadKey{team: c.team}, 0}, {loadKey{inbox: c.inbox}, 0}}
	t, in := v.team(c.team), v.inboxes[c.inbox]
	switch {
	case c.Override.IgnoreLimits || t.config != nil && !t.replaced && !t.config.Rotation.RespectCapacity:
		return [3]capacityLimit{}
	case c.team != "" && (t.config == nil || t.replaced):
		return [3]capacityLimit{{open: -1}} // the team may not respect capacity
	case t.config != nil:
		limits[1].open = t.config.Capacity.limitFor(a.id)
	}
	if a.config != nil {
		limits[0].open = a.config.Limits.Open
	}
	if in != nil {
		limits[2].open = in.Capacity.limitFor(a.id)
	} else if c.inbox != "" {
		limits[2].open = -1
	}
	return limits
}

func (v *Verifier) addLimitReasons(s *eligibility, m *member, c *conversation) {
	limits := v.capacityLimits(m.agent, c)
	for _, l := range append(limits[:len(limits):len(limits)], capacityLimit{open: c.Override.FewerThan}) {
		if l.open == 0 {
			continue
		}
		load, freed := m.load[l.loadKey], 0
		for _, slot := range m.freed {
			if slot.countsTowards(l.loadKey) {
				freed++
			}
		}
		s.certain |= reasonIf(l.open > 0 && load >= l.open, skipAtCapacity)
		s.ended |= reasonIf(l.open > 0 && load+freed >= l.open, skipAtCapacity)
		s.unknown |= reasonIf(l.open < 0 || m.createdSeq == 0, skipAtCapacity)
	}
	if limit := m.team.config.Rate.limitFor(m.id); limit > 0 {
		s.certain |= reasonIf(m.rateChargesAt(v.nowMs) >= limit, skipRateLimited)
		s.ended |= reasonIf(m.rateChargesAt(v.firedMs) >= limit || m.refundedSeq == v.last.Data.Seq, skipRateLimited)
		s.possible |= reasonIf(m.team.widenedMs >= m.team.config.rateWindowStart(v.firedMs), skipRateLimited)
		s.unknown |= reasonIf(!v.isRateWindowKnown(m), skipRateLimited)
	}
}

// rateChargesAt returns the number of assignments that count towards the rate limit at ms.
func (m *member) rateChargesAt(ms int64) int {
	before, _ := slices.BinarySearchFunc(m.rateCharges, m.team.config.rateWindowStart(ms), func(c rateCharge, ms int64) int { return cmp.Compare(c.ms, ms) })
	return len(m.rateCharges) - before
}

// isRateWindowKnown reports whether the history covers the member's whole rate window.
func (v *Verifier) isRateWindowKnown(m *member) bool {
	return m.fullHistory || m.team.seenMs < m.team.config.rateWindowStart(v.firedMs)
}

// applyRateChange follows a change of a team's rate limit. The cluster discards old assignments at no
// defined time, so a window that grows may or may not include them. A member who
// rejoins with this change keeps the assignments that counted when they left.
func (v *Verifier) applyRateChange(t, before *team) {
	old := before.config
	if reflect.DeepEqual(t.config.Rate, old.Rate) && slices.Equal(t.config.Offsets, old.Offsets) {
		return
	}
	startMs := old.rateWindowStart(v.nowMs)
	if (old.Rate.Limit > 0 || len(old.Rate.Agents) > 0) && t.config.rateWindowStart(v.nowMs) < startMs {
		t.widenedMs = v.nowMs
	}
	for _, m := range t.ring {
		m.rateCharges = slices.DeleteFunc(m.rateCharges, func(c rateCharge) bool {
			return t.config.Rate.limitFor(m.id) == 0 || c.ms < startMs && before.members[m.id] != nil
		})
	}
}

func (d *Decision) isOwnerAssignment() bool {
	return d.Kind == "owner" && d.Trigger == "contact.changed"
}

// isChosenByPerson reports whether a decision is exempt from limits and from the order of the queues.
func (v *Verifier) isChosenByPerson(e *Event) bool {
	d := e.Data.Decision
	_, automatic := v.newOwners[e.Data.Contact]
	return d.isOwnerAssignment() && !automatic || slices.Contains([]string{"claim", "manual", "undo", "bot"}, d.Kind) ||
		d.Kind == "transfer" && e.Type == "conversation.assigned" || d.Kind == "last_assignee" && d.hasNote("ticket_reopened")
}

// checkLimits checks that an automatic assignment or an offer keeps its recipient within every
// limit, and charges the rate limit. c has its new team and inbox, but its old share.
func (v *Verifier) checkLimits(e *Event, c *conversation, a *agent) {
	d := e.Data.Decision
	if t := v.team(c.team); slices.Contains(d.Notes, "claim_uses_quota") && t.members[a.id] != nil && !t.replaced {
		m := t.members[a.id]
		m.rateCharges = append(m.rateCharges, rateCharge{e.ID, v.nowMs})
	}
	if d.Kind == "bot" {
		v.checkBotLimit(e, c, a)
	}
	if v.isChosenByPerson(e) {
		return
	}
	var why uncheckableReason
	for i, l := range v.capacityLimits(a, c) {
		switch {
		case l.open == 0 || c.Status != "open" || c.closesOnAssignment() || c.countedFor == a && c.loadKey.countsTowards(l.loadKey):
		case !c.fullHistory && !c.decided && d.PreviousAssignee == a.id: // it may have one of the agent's slots already
			why = missingStart
		case l.open > 0 && a.load[l.loadKey] >= l.open:
			v.addViolation(CheckLimits, e, "%s already had %d open, and the %s limit is %d", a.id, a.load[l.loadKey], []string{"agent's", "team's", "inbox's"}[i], l.open)
		case l.open < 0 || a.createdSeq == 0:
			why = missingStart
		}
	}
	t := v.team(c.team)
	returnsAfterBot := e.Type == "conversation.handed_off" && d.Kind == "last_assignee" && d.Trigger == "conversation.reopened"
	fresh := !d.isOwnerAssignment() && d.Kind != "transfer" && a.id != d.PreviousAssignee && !returnsAfterBot
	noWork := d.Kind == "owner" && c.closesOnAssignment() && c.team == "" // a form only reaches its contact's owner
	wasOffered := confirmsOffer(e, c)
	if fresh && a.wrappingUp && !noWork && !wasOffered {
		v.addViolation(CheckLimits, e, "%s was in wrap-up", a.id)
	}
	if m := t.members[a.id]; m != nil && !t.replaced && t.config.Rate.limitFor(a.id) > 0 && fresh {
		why = cmp.Or(why, v.checkRateLimit(e, m, wasOffered))
	}
	if c.team != "" {
		why = cmp.Or(t.unknownConfigReason(), why)
	}
	v.countCheck(CheckLimits, why)
}

// checkBotLimit checks that an inbox's bot gets no new conversation at its own limit. It counts only those that
// the bot got first while it had a limit, which can be too few, but never too many.
func (v *Verifier) checkBotLimit(e *Event, c *conversation, bot *agent) {
	if bot.config == nil || bot.config.Limits.Open == 0 || !v.has(fullBotsBypassed) {
		return
	}
	bot.pending = slices.DeleteFunc(bot.pending, func(id string) bool {
		other := v.conversations[id]
		return other == nil || other == c || other.Status != "pending" || other.assignee != bot.id
	})
	load, limit := len(bot.pending)+bot.load[loadKey{}], bot.config.Limits.Open
	if e.Type != "conversation.reopened" && load >= limit {
		v.addViolation(CheckLimits, e, "bot %s already had %d conversations, and its limit is %d", bot.id, load, limit)
	}
	bot.pending = append(bot.pending, c.id)
}

// confirmsOffer reports whether e assigns c to the agent to whom it was offered, because they accept or a rule names
// them. Their rate limit and wrap-up time applied when the offer was made.
func confirmsOffer(e *Event, c *conversation) bool {
	d := e.Data.Decision
	if d.Assignee == "" {
		return false
	}
	hadOpenOffer := c.offeredTo == d.Assignee && c.endedSeq == e.Data.Seq
	return d.Kind == "offer" || d.Kind == "rule" && hadOpenOffer
}

func (v *Verifier) checkRateLimit(e *Event, m *member, wasOffered bool) uncheckableReason {
	d, rate := e.Data.Decision, m.team.config.Rate
	if n := m.rateChargesAt(v.nowMs); n >= rate.limitFor(m.id) && !wasOffered {
		within := fmt.Sprintf("in %d seconds", rate.WindowSeconds)
		if rate.Period != "" {
			within = "this " + rate.Period
		}
		v.addViolation(CheckLimits, e, "%s already got %d %s, and the team's rate limit is %d", m.id, n, within, rate.limitFor(m.id))
	}
	if d.Assignee != "" {
		m.rateCharges = append(m.rateCharges[len(m.rateCharges)-m.rateChargesAt(v.firedMs):], rateCharge{e.ID, v.nowMs})
	}
	if !v.isRateWindowKnown(m) {
		return missingStart
	}
	return ""
}

// An ownerGrant is a lead or merge that has just given a contact an owner. The conversations that
// follow that owner are assigned automatically, unlike those that follow an owner set by a request.
type ownerGrant struct {
	seq uint64
	ms  int64
}

func (v *Verifier) trackNewOwners(e *Event) {
	switch d := &e.Data; {
	case e.Type == "contact.merged", d.Decision != nil && d.Decision.Assignee != "" && d.Decision.Trigger != "contact.changed" && d.Routing != nil && d.Routing.closesOnAssignment():
		maps.DeleteFunc(v.newOwners, func(_ string, o ownerGrant) bool { return o.ms < v.firedMs })
		v.newOwners[d.Contact] = ownerGrant{d.Seq, v.nowMs}
	case e.Type == "contact.changed" && v.newOwners[d.Contact].seq != d.Seq:
		delete(v.newOwners, d.Contact)
	}
}
