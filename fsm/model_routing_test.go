package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// The model of members who miss turns, leave and rejoin.

// A modelFormerMember is a member's state at the time of leaving.
type modelFormerMember struct {
	*modelMember
	leftMs int64
}

// removeMembers removes the matching members, who lose their pending turns.
func (d *model) removeMembers(t *modelTeam, who func(*modelMember) bool) {
	weighted := slices.ContainsFunc(t.members, func(m *modelMember) bool { return modelWeight(m.agent.id) > 1 })
	for _, m := range t.members {
		if who(m) && (m.draining || weighted) {
			t.former = append(t.former, modelFormerMember{m, d.nowMs})
		}
	}
	for _, c := range t.credits {
		c.spent = c.spent || who(c.member)
	}
	t.credits = slices.DeleteFunc(t.credits, func(c *modelCredit) bool { return c.decision == "" && who(c.member) })
	t.members = slices.DeleteFunc(t.members, who)
}

// newMember returns a joining member. One who left during this queue episode keeps their allowance.
func (d *model) newMember(t *modelTeam, a *modelAgent) *modelMember {
	m := &modelMember{agent: a}
	at := slices.IndexFunc(t.former, func(f modelFormerMember) bool { return f.agent == a })
	if at < 0 {
		return m
	}
	was := t.former[at]
	t.former = slices.Delete(t.former, at, at+1)
	if was.draining && t.episode != nil && t.episode.sinceMs <= was.leftMs && t.hasDrainLimit() && d.hasQueuedFor(t, m) {
		if m.draining, m.allowance = true, min(was.allowance, t.rules.burst); m.allowance == 0 && was.refillMs > d.nowMs {
			m.refillMs = was.refillMs
		} else {
			m.allowance = max(m.allowance, 1)
		}
	}
	return m
}

// markMissedTurns marks the absent members who would have had the turn that next takes.
func (d *model) markMissedTurns(t *modelTeam, c *modelConversation, next *modelMember) {
	if t.rules.onReturn != "next" || t.lacksCursor(c) || t.rules.order == "least_recently_assigned" && t.ringName(c) == wholeRing {
		return
	}
	for _, m := range t.searchOrder(c) {
		if m == next {
			return
		}
		if !t.accepts(m.agent.status) && c.isSuitedTo(m.agent) && (t.rules.strategy != "least_open" || d.load(m) <= d.load(next)) {
			m.missed = true
		}
	}
}

// The model of assignment by reply, and of conversations that no member of a team can ever take.

// addReply models an agent's reply, which assigns an unassigned conversation to that agent.
func (d *model) addReply(id, agent string) string {
	c, a := d.conversation(id), d.agent(agent)
	switch {
	case c == nil:
		return string(store.NotFound)
	case a == nil, c.closed, c.state == "assigned", c.state == "outbound":
		return outcomeOK
	}
	d.removeFromQueue(c)
	d.setAssignment(c, "assigned", a, modelDecision{kind: "claim", trigger: "conversation.assigned"})
	c.individual = true
	return outcomeOK
}

// unassignedCause returns the reason why no member of the team takes c.
func (t *modelTeam) unassignedCause(c *modelConversation) string {
	withLanguage, able := 0, 0
	for _, m := range t.members {
		if c.language == "" || slices.Contains(m.agent.languages, c.language) {
			withLanguage++
			if c.skill == "" || slices.Contains(m.agent.skills, c.skill) {
				able++
			}
		}
	}
	switch {
	case len(t.members) == 0:
		return "no_members"
	case withLanguage == 0:
		return "no_language"
	case able == 0:
		return "no_skill"
	default:
		return "no_one_available"
	}
}

// asAgent makes the agent the request's principal.
func (s modelRequest) asAgent(agent store.AgentID) modelRequest {
	s.item.Principal = "agent:" + string(agent)
	return s
}

// cascadeOwnerChange assigns a contact's open conversations to the new owner. If there is none, the old
// owner's conversations are requeued.
func (d *model) cascadeOwnerChange(p *modelContact, before *modelAgent) {
	if p.owner == before {
		return
	}
	var live []*modelConversation
	for _, i := range d.inboxes {
		for _, c := range d.conversations {
			if c.contact == p && c.inbox == i && !c.closed {
				live = append(live, c)
			}
		}
	}
	queued := slices.DeleteFunc(slices.Clone(live), func(c *modelConversation) bool { return c.state != "waiting" || p.owner == nil })
	live = append(queued, live...) // the queued ones go first, and are then visited again
	if len(live) > d.steps {
		d.exceededSteps = true // later entries do the rest, which the model does not cover
		return
	}
	for _, c := range live {
		d.seq++
		d.steps--
		switch {
		case c.individual, slices.Contains([]string{"held", "outbound"}, c.state):
		case p.owner == nil:
			if c.state == "assigned" && c.assignee == before {
				if c.inbox.mode == "rotation" && !c.isExcludedFrom(c.inbox.team) {
					d.hasBacklog(c.inbox.team, "conversation.requeued") // the existing queue is served first
				}
				c.takenFrom = before
				d.routeByMode(c, "contact.changed")
			}
		case c.assignee != p.owner && p.owner.canServe(c):
			d.removeFromQueue(c)
			d.setAssignment(c, "assigned", p.owner, modelDecision{kind: "owner", trigger: "contact.changed"})
		}
	}
}

func (c *modelConversation) keepIndividual(was bool) { c.individual = was }

// The model of fallbacks and credits.

// fallbackSteps returns a team's fallback steps, with each wait added to the delay of the next step.
func (t *modelTeam) fallbackSteps() (list []modelFallbackStep) {
	wait := int64(0)
	for i, s := range t.rules.fallback {
		wait += s.afterMs
		if s.to != "wait" {
			s.afterMs, s.number, wait = wait, i, 0
			list = append(list, s)
		}
	}
	return list
}

// nextFallback returns the next fallback step for c and its due time, if there is one.
func (c *modelConversation) nextFallback() (ms int64, step modelFallbackStep, ok bool) {
	steps := c.chain.fallbackSteps()
	if len(steps) == 0 {
		return 0, step, false
	}
	step = steps[min(c.step, len(steps)-1)]
	return c.stepMs + step.afterMs, step, true
}

// runFallback runs the due fallback steps for c, for which no member is eligible.
func (d *model) runFallback(c *modelConversation, x modelDecision) {
	for {
		ms, step, ok := c.nextFallback()
		if !ok || ms > d.nowMs || d.postponeFallback(c, x.skipped) {
			d.addToQueue(c, x)
			return
		}
		x.step, x.restriction = fmt.Sprint(step.number), c.restriction()
		x.cursor = nameOfAgent(c.team.cursors[c.team.ringName(c)].agent)
		x.after = x.cursor
		x.kind = "fallback"
		switch step.to {
		case "agent":
			d.setAssignment(c, "assigned", d.agent(step.agent), x)
			return
		case "team_inbox":
			x.cause = "fallback"
			d.setAssignment(c, "manual", nil, x)
			return
		}
		home := c.chain
		c.team, c.stepMs = d.team(step.team), d.nowMs
		if c.step++; c.step >= len(home.fallbackSteps()) {
			c.chain, c.step = c.team, 0
		}
		if c.isExcludedFrom(c.team) {
			d.setAssignment(c, "manual", nil, modelDecision{kind: "waiting", trigger: x.trigger, cause: "excluded", step: x.step})
			return
		}
		if d.hasBacklog(c.team, x.trigger) {
			x.cause, x.skipped = "queue_ahead", nil
			d.addToQueue(c, x)
			return
		}
		next, by, passed := d.pick(c.team, c)
		x.skipped = passed
		if next != nil {
			d.assignTurn(c.team, c, next, by, x)
			return
		}
	}
}

// nextDueFallback returns the conversation that is due first in a team's fallback chain.
func (d *model) nextDueFallback(chain *modelTeam) (first *modelConversation, ms int64) {
	for _, c := range d.conversations {
		if c.state != "waiting" || c.chain != chain {
			continue
		}
		due, _, ok := c.nextFallback()
		sooner := ok && (first == nil || cmp.Or(cmp.Compare(due, ms), cmp.Compare(c.step, first.step), cmp.Compare(c.stepMs, first.stepMs)) < 0)
		if sooner {
			first, ms = c, due
		}
	}
	return first, ms
}

func (d *model) runDueFallbacks(chain *modelTeam, trigger string) {
	for free := true; ; free = false {
		c, ms := d.nextDueFallback(chain)
		if c == nil || ms > d.nowMs || !free && d.steps == 0 {
			return
		}
		if !free {
			d.steps--
		}
		if c.team.episode.unserved {
			if d.hasBacklog(c.team, trigger) {
				return
			}
			continue
		}
		_, _, passed := d.pick(c.team, c)
		if !c.isExcludedFrom(c.team) && d.postponeFallback(c, passed) {
			continue
		}
		d.removeFromQueue(c)
		if c.isExcludedFrom(c.team) {
			d.setAssignment(c, "manual", nil, modelDecision{kind: "waiting", trigger: trigger, cause: "excluded"})
			continue
		}
		d.runFallback(c, modelDecision{trigger: trigger, skipped: passed})
	}
}

// updateEligibility reevaluates whether a member is eligible. A member who returns to a queue with work for
// them gets a drain allowance, once per queue episode.
func (d *model) updateEligibility(t *modelTeam, m *modelMember, could bool) {
	can := t.accepts(m.agent.status)
	if can && !could && !m.draining && t.hasDrainLimit() && d.hasQueuedFor(t, m) {
		m.draining, m.allowance = true, t.rules.burst
	}
	returned := func(c *modelCredit) bool { return c.member == m && c.decision == "" }
	if could && !can || t.rules.onReturn != "next" {
		t.credits = slices.DeleteFunc(t.credits, returned)
	}
	if can && !could && m.wasEligible && m.missed && t.rules.onReturn == "next" && !slices.ContainsFunc(t.credits, returned) {
		t.addCredit(&modelCredit{member: m, seq: d.seq, expiresMs: d.nowMs + 24*3600*1000})
	}
	m.wasEligible, m.missed = m.wasEligible || can, m.missed && !can && t.rules.onReturn == "next"
}

// addCredit adds a credit. Credits are sorted oldest first, with ties going to the agent created first.
func (t *modelTeam) addCredit(c *modelCredit) {
	t.credits = append(t.credits, c)
	slices.SortStableFunc(t.credits, func(a, b *modelCredit) int {
		return cmp.Or(cmp.Compare(a.seq, b.seq), cmp.Compare(a.member.agent.creationOrder, b.member.agent.creationOrder))
	})
}

func (d *model) requeue(id string) string {
	c := d.conversation(id)
	switch {
	case c == nil:
		return string(store.NotFound)
	case c.closed:
		return string(store.ConversationClosed)
	case c.inbox.mode != "rotation":
		return string(store.NoRotation)
	case c.state == "waiting":
		return string(store.AlreadyWaiting)
	}
	c.takenFrom = cmp.Or(c.assignee, c.takenFrom)
	d.routeByMode(c, "conversation.requeued")
	return outcomeOK
}

// The model of restrictions that have no cursor.

func (t *modelTeam) lacksCursor(c *modelConversation) bool {
	_, has := t.cursors[t.ringName(c)]
	return !has && c.restriction() != ""
}

// usesSharedRing reports whether all cursors are taken, and whether the turn goes by balance.
func (t *modelTeam) usesSharedRing(c *modelConversation) (shares, byBalance bool) {
	plain, n := t.ringOf(c.inbox.id, ""), 0
	for name := range t.cursors {
		if name != plain && strings.HasPrefix(name, plain) {
			n++
		}
	}
	return n >= 7, n >= 7 || t.rules.strategy == "weighted"
}

func (t *modelTeam) membersByLongestWait(c *modelConversation) []*modelMember {
	plain := t.ringOf(c.inbox.id, "")
	list := t.membersInTurnOrder(plain)
	if !slices.ContainsFunc(list, func(m *modelMember) bool { return t.skipReasonFor(c, m) == "" }) {
		if t.rules.per == "inbox" {
			return t.membersInTurnOrder(t.ringName(c))
		}
		return t.ring()
	}
	slices.SortStableFunc(list, func(a, b *modelMember) int { return cmp.Compare(a.lastTurn, b.lastTurn) })
	if _, byBalance := t.usesSharedRing(c); byBalance {
		slices.SortStableFunc(list, func(a, b *modelMember) int {
			return cmp.Compare(t.balances[plain][b.agent], t.balances[plain][a.agent])
		})
	}
	return list
}

// turnByWait takes a turn without a cursor, and reports whether it was in the shared ring.
func (d *model) turnByWait(t *modelTeam, c *modelConversation, next *modelMember, eligible []*modelMember) bool {
	plain, position := t.ringOf(c.inbox.id, ""), modelCursor{rank: next.rank, agent: next.agent}
	weights, total := map[*modelMember]int64{}, int64(0)
	for _, m := range eligible {
		switch {
		case t.rules.strategy == "weighted":
			weights[m], position.slot.of = int64(modelWeight(m.agent.id)), modelWeight(next.agent.id)
		case t.rules.strategy != "least_open" || d.load(m) == d.load(next):
			weights[m] = 1
		}
		total += weights[m]
	}
	shares, byBalance := t.usesSharedRing(c)
	if byBalance {
		const unit = 720720 << 20
		balances := map[*modelAgent]int64{}
		for _, m := range t.members {
			balances[m.agent] = t.balances[plain][m.agent] + unit*weights[m]/total
		}
		balances[next.agent] -= unit
		t.balances[plain] = balances
	}
	if !shares {
		t.cursors[t.ringName(c)] = position
	}
	return shares
}

// A modelTimer is a pending timer. Ties are ordered by kind, then by the older team and agent.
type modelTimer struct {
	ms     int64
	kind   int
	team   int
	member *modelMember

	credit *modelCredit
	held   *modelConversation
}

func (d *model) timers() []modelTimer {
	var list []modelTimer
	for i, t := range d.teams {
		for _, m := range t.members {
			if m.refillMs > 0 {
				list = append(list, modelTimer{m.refillMs, 1, i, m, nil, nil})
			}
		}
		if c, ms := d.nextDueFallback(t); c != nil {
			list = append(list, modelTimer{ms, 30, i, nil, nil, nil})
		}
		for _, f := range t.former {
			list = append(list, modelTimer{f.leftMs + 31*24*3600*1000, int(store.TimerFormerMember), i, f.modelMember, nil, nil})
		}
		for _, c := range t.credits {
			list = append(list, modelTimer{c.expiresMs, 31, i, c.member, c, nil})
		}
	}
	for _, c := range d.conversations {
		if c.state == "held" && !c.closed && c.alertedMs != c.sinceMs {
			list = append(list, modelTimer{c.sinceMs + store.DefaultHeldAlertSeconds*1000, 60, 0, nil, nil, c})
		}
	}
	for _, ms := range d.waitTimers {
		list = append(list, modelTimer{ms: ms, kind: int(store.TimerWaitAlert)})
	}
	for _, ms := range d.notificationExpiries {
		list = append(list, modelTimer{ms, 65, 0, nil, nil, nil})
	}
	slices.SortStableFunc(list, func(a, b modelTimer) int {
		return cmp.Or(cmp.Compare(a.ms, b.ms), cmp.Compare(a.kind, b.kind), cmp.Compare(a.team, b.team),
			cmp.Compare(creationOrder(a.member), creationOrder(b.member)))
	}) // stable, so the older of two credits comes first
	return list
}

func creationOrder(m *modelMember) int {
	if m == nil {
		return 0
	}
	return m.agent.creationOrder
}

// refillDrainAllowances fires all drain timers of an instant, and then serves the queues. The first is paid for.
func (d *model) refillDrainAllowances(ms int64) {
	var teams []*modelTeam
	for i, timer := range d.timers() {
		if timer.kind != int(store.TimerAllowance) || timer.ms != ms {
			break
		}
		if i > 0 {
			if d.steps == 0 {
				d.exceededSteps = true
				break
			}
			d.steps--
			d.seq++
		}
		t, m := d.teams[timer.team], timer.member
		m.allowance, m.refillMs = 1, 0
		if t.skipReason(m) == "" && !slices.Contains(teams, t) {
			teams = append(teams, t)
		}
	}
	for _, t := range teams {
		d.serveQueue(t, "allowance.due")
	}
}

// drainedMembers returns the skipped members who lack only an allowance.
func (t *modelTeam) drainedMembers(passed []string) (drained []*modelMember) {
	for _, skipped := range passed {
		for _, m := range t.members {
			if skipped == m.agent.id+" drain_allowance" {
				drained = append(drained, m)
			}
		}
	}
	return drained
}

// extendAllowance keeps the drain limit from passing a turn to a member with a lower weight.
func (t *modelTeam) extendAllowance(next *modelMember, passed []string) bool {
	for _, m := range t.drainedMembers(passed) {
		if t.rules.strategy == "weighted" && modelWeight(m.agent.id) > modelWeight(next.agent.id) {
			m.allowance, m.refillMs = 1, 0
			return true
		}
	}
	return false
}

// postponeFallback keeps a team's immediate fallback from taking what only the drain limit delays.
func (d *model) postponeFallback(c *modelConversation, passed []string) bool {
	_, step, _ := c.nextFallback()
	if c.chain != c.team || c.step != 0 || step.afterMs != 0 || len(c.team.drainedMembers(passed)) == 0 {
		return false
	}
	c.stepMs = d.nowMs + c.team.rules.intervalMs
	return true
}

// The model of weighted rotation. A lap is written out as a list of every turn of every member, each with its
// position in the lap.

// modelWeight returns an agent's number of turns per lap, which is the same in every team.
func modelWeight(agent string) int { return 1 + int(agent[len(agent)-1])%3 }

// A modelSlot is one of a member's turns in a lap: number n, counting from 0, out of a total. The zero value
// is the single turn of a member with weight 1.
type modelSlot struct{ n, of int }

// A modelLapPosition is a turn's position in a lap, in twelfths of one member's share of the lap.
type modelLapPosition struct {
	at, member int
	of         *modelMember
	slot       modelSlot
}

// lapPosition returns the position of a slot. halves is its member's position in the ring in half steps, so
// that a former member can lie between two current ones.
func (t *modelTeam) lapPosition(halves int, s modelSlot) int {
	return (2*len(t.members)*s.n + halves) * 6 / max(s.of, 1) // weights are 1 to 3
}

// lap returns one full lap of turns, starting after the cursor.
func (t *modelTeam) lap(cursor modelCursor) []modelLapPosition {
	var stops []modelLapPosition
	last, halves := 0, 0 // the number of members before the one who took the last turn
	for i, m := range t.ring() {
		for n := range modelWeight(m.agent.id) {
			slot := modelSlot{n, modelWeight(m.agent.id)}
			stops = append(stops, modelLapPosition{t.lapPosition(2*i+1, slot), i, m, slot})
		}
		if cursor.agent == nil {
			continue
		}
		switch before := cmp.Or(cmp.Compare(m.rank, cursor.rank), cmp.Compare(m.agent.creationOrder, cursor.agent.creationOrder)); {
		case before < 0:
			last, halves = i+1, 2*i+2
		case before == 0:
			last, halves = i, 2*i+1
		}
	}
	slices.SortFunc(stops, func(a, b modelLapPosition) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.member, b.member))
	})
	if cursor.agent == nil {
		return stops
	}
	here, beyond := halves%2, t.lapPosition(halves, cursor.slot)
	from := slices.IndexFunc(stops, func(s modelLapPosition) bool {
		return s.at > beyond || s.at == beyond && s.member >= last+here
	})
	if from < 0 {
		return stops
	}
	return slices.Concat(stops[from:], stops[:from])
}

// membersInLapOrder returns the members in the order of their next turns.
func (t *modelTeam) membersInLapOrder(cursor modelCursor) (list []*modelMember) {
	for _, s := range t.lap(cursor) {
		if !slices.Contains(list, s.of) {
			list = append(list, s.of)
		}
	}
	return list
}

// slotOf returns the slot that a member takes next.
func (t *modelTeam) slotOf(m *modelMember, cursor modelCursor) modelSlot {
	if t.rules.strategy != "weighted" {
		return modelSlot{}
	}
	stops := t.lap(cursor)
	return stops[slices.IndexFunc(stops, func(s modelLapPosition) bool { return s.of == m })].slot
}
