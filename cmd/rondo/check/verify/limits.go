package verify

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// A share is the team and inbox in which an open conversation counts for an agent. As a key of
// agent.load, at most one of them is set.
type share struct{ team, inbox string }

// within reports whether s counts towards the total for key.
func (s share) within(key share) bool {
	return (key.team == "" || key.team == s.team) && (key.inbox == "" || key.inbox == s.inbox)
}

// A charge is an assignment that counts towards a rate limit.
type charge struct {
	decision string
	ms       int64
}

// A limit is the capacity for one key of agent.load.
type limit struct {
	share
	open int // 0: none; -1: unknown
}

// count adds n to the agent's load.
func (a *agent) count(s share, n int) {
	a.load[share{}] += n
	if s.team != "" {
		a.load[share{team: s.team}] += n
	}
	if s.inbox != "" {
		a.load[share{inbox: s.inbox}] += n
	}
}

// occupy makes c count for the agent, or for nobody if a is nil.
func occupy(v *Verifier, c *conversation, a *agent) {
	if c.Status != "open" || c.closesOnAssignment() {
		a = nil
	}
	if was := c.counted; was != nil {
		was.count(c.share, -1)
		was.freed = append(was.freed, c.share)
		v.touch(was)
	}
	if c.counted, c.share = a, (share{c.team, c.inbox}); a != nil {
		a.count(c.share, 1)
	}
}

// capacities returns the agent's own limit, and those of c's team and inbox.
func capacities(v *Verifier, a *agent, c *conversation) [3]limit {
	limits := [3]limit{{share{}, -1}, {share{team: c.team}, 0}, {share{inbox: c.inbox}, 0}}
	t, in := v.team(c.team), v.inboxes[c.inbox]
	switch {
	case c.Override.IgnoreLimits || t.config != nil && !t.replaced && !t.config.Rotation.RespectCapacity:
		return [3]limit{}
	case c.team != "" && (t.config == nil || t.replaced):
		return [3]limit{{open: -1}} // the team may not respect capacity
	case t.config != nil:
		limits[1].open = t.config.Capacity.of(a.id)
	}
	if a.config != nil {
		limits[0].open = a.config.Limits.Open
	}
	if in != nil {
		limits[2].open = in.Capacity.of(a.id)
	} else if c.inbox != "" {
		limits[2].open = -1
	}
	return limits
}

func judgeLimits(v *Verifier, s *standing, m *member, c *conversation) {
	limits := capacities(v, m.agent, c)
	for _, l := range append(limits[:len(limits):len(limits)], limit{open: c.Override.FewerThan}) {
		if l.open == 0 {
			continue
		}
		load, freed := m.load[l.share], 0
		for _, slot := range m.freed {
			if slot.within(l.share) {
				freed++
			}
		}
		s.must |= when(l.open > 0 && load >= l.open, atCapacity)
		s.ended |= when(l.open > 0 && load+freed >= l.open, atCapacity)
		s.unknown |= when(l.open < 0 || m.born == 0, atCapacity)
	}
	if limit := m.team.config.Rate.of(m.id); limit > 0 {
		s.must |= when(m.charged(v.nowMs) >= limit, rateLimited)
		s.ended |= when(m.charged(v.firedMs) >= limit || m.refundedSeq == v.last.Data.Seq, rateLimited)
		s.may |= when(m.team.widenedMs >= m.team.config.rateStart(v.firedMs), rateLimited)
		s.unknown |= when(!rateKnown(v, m), rateLimited)
	}
}

// charged returns the number of assignments that count towards the rate limit at ms.
func (m *member) charged(ms int64) int {
	before, _ := slices.BinarySearchFunc(m.given, m.team.config.rateStart(ms), func(c charge, ms int64) int { return cmp.Compare(c.ms, ms) })
	return len(m.given) - before
}

// rateKnown reports whether the history covers the member's whole rate window.
func rateKnown(v *Verifier, m *member) bool {
	return m.whole || m.team.seenMs < m.team.config.rateStart(v.firedMs)
}

// changeRate follows a change of a team's rate limit. The cluster discards old assignments at no
// defined time, so a window that grows may or may not include them. A member who
// rejoins with this change keeps the assignments that counted when they left.
func changeRate(v *Verifier, t, before *team) {
	old := before.config
	if reflect.DeepEqual(t.config.Rate, old.Rate) && slices.Equal(t.config.Offsets, old.Offsets) {
		return
	}
	startMs := old.rateStart(v.nowMs)
	if (old.Rate.Limit > 0 || len(old.Rate.Agents) > 0) && t.config.rateStart(v.nowMs) < startMs {
		t.widenedMs = v.nowMs
	}
	for _, m := range t.ring {
		m.given = slices.DeleteFunc(m.given, func(c charge) bool {
			return t.config.Rate.of(m.id) == 0 || c.ms < startMs && before.members[m.id] != nil
		})
	}
}

func (d *Decision) followsOwner() bool { return d.Kind == "owner" && d.Trigger == "contact.changed" }

// chosenByPerson reports whether a decision is exempt from limits and from the order of the queues.
func chosenByPerson(v *Verifier, e *Event) bool {
	d := e.Data.Decision
	_, automatic := v.newOwners[e.Data.Contact]
	return d.followsOwner() && !automatic || slices.Contains([]string{"claim", "manual", "undo", "bot"}, d.Kind) ||
		d.Kind == "transfer" && e.Type == "conversation.assigned" || slices.Contains(d.Notes, "ticket_reopened")
}

// checkLimits checks that an automatic assignment or an offer keeps its recipient within every
// limit, and charges the rate limit. c has its new team and inbox, but its old share.
func checkLimits(v *Verifier, e *Event, c *conversation, a *agent) {
	d := e.Data.Decision
	if t := v.team(c.team); slices.Contains(d.Notes, "claim_uses_quota") && t.members[a.id] != nil && !t.replaced {
		m := t.members[a.id]
		m.given = append(m.given, charge{e.ID, v.nowMs})
	}
	if chosenByPerson(v, e) {
		return
	}
	var why doubt
	for i, l := range capacities(v, a, c) {
		switch {
		case l.open == 0 || c.Status != "open" || c.closesOnAssignment() || c.counted == a && c.share.within(l.share):
		case l.open > 0 && a.load[l.share] >= l.open:
			v.violate(CheckLimits, e, "%s already had %d open, and the %s limit is %d", a.id, a.load[l.share], []string{"agent's", "team's", "inbox's"}[i], l.open)
		case l.open < 0 || a.born == 0:
			why = missingStart
		}
	}
	t := v.team(c.team)
	fresh := !d.followsOwner() && d.Kind != "transfer" && a.id != d.PreviousAssignee
	noWork := d.Kind == "owner" && c.closesOnAssignment() && c.team == ""         // a form only reaches its contact's owner
	if fresh && a.wrapsUp && !noWork && (d.Kind != "offer" || d.Assignee == "") { // an open offer can still be accepted
		v.violate(CheckLimits, e, "%s was in wrap-up", a.id)
	}
	if m := t.members[a.id]; m != nil && !t.replaced && t.config.Rate.of(a.id) > 0 && fresh {
		why = cmp.Or(why, checkRate(v, e, m))
	}
	if c.team != "" {
		why = cmp.Or(t.doubt(), why)
	}
	v.count(CheckLimits, why)
}

func checkRate(v *Verifier, e *Event, m *member) doubt {
	d, rate := e.Data.Decision, m.team.config.Rate
	accepted := d.Kind == "offer" && d.Assignee != "" // the limit applied when the offer was made
	if n := m.charged(v.nowMs); n >= rate.of(m.id) && !accepted {
		within := fmt.Sprintf("in %d seconds", rate.WindowSeconds)
		if rate.Period != "" {
			within = "this " + rate.Period
		}
		v.violate(CheckLimits, e, "%s already got %d %s, and the team's rate limit is %d", m.id, n, within, rate.of(m.id))
	}
	if d.Assignee != "" {
		m.given = append(m.given[len(m.given)-m.charged(v.firedMs):], charge{e.ID, v.nowMs})
	}
	if !rateKnown(v, m) {
		return missingStart
	}
	return ""
}

// A newOwner is a lead or merge that has just given a contact an owner. The conversations that
// follow that owner are assigned automatically, unlike those that follow an owner set by a request.
type newOwner struct {
	seq uint64
	ms  int64
}

func watchOwners(v *Verifier, e *Event) {
	switch d := &e.Data; {
	case e.Type == "contact.merged", d.Decision != nil && d.Decision.Assignee != "" && d.Decision.Trigger != "contact.changed" && d.Routing != nil && d.Routing.closesOnAssignment():
		maps.DeleteFunc(v.newOwners, func(_ string, o newOwner) bool { return o.ms < v.firedMs })
		v.newOwners[d.Contact] = newOwner{d.Seq, v.nowMs}
	case e.Type == "contact.changed" && v.newOwners[d.Contact].seq != d.Seq:
		delete(v.newOwners, d.Contact)
	}
}
