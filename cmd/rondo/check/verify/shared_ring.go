package verify

import (
	"cmp"
	"slices"
)

// The first restrictions of a team, or of an inbox if it has its own rings, get a cursor each.
// Their first turn goes to the member who has waited longest. All later restrictions share one
// ring, in which the member with the highest balance is next.
const (
	maxOwnRings = 7
	turnCost    = 720720 << 20 // what a turn takes from a balance, and shares out among the candidates
)

// possibleOrders returns the orders in which the ring may reach the members: one for each position of its
// cursor that agrees with cursor_before. known is false if the history does not say.
func (x *turnCheck) possibleOrders() (orders [][]ringSlot, known bool) {
	t, key := x.t, x.key
	cursorless := key.restriction != "" && t.cursors[key] == nil && x.d.CursorBefore == ""
	x.shared = cursorless && x.d.advancesRingCursor()
	if t.hasUnknownOrder() {
		return nil, false
	}
	if cursorless {
		if !x.shared {
			return [][]ringSlot{x.slotsInSkipOrder()}, true
		}
		return x.ordersByLastTurn(), t.ringKnown
	}
	positions := t.cursorPositions(key)
	for _, from := range positions {
		if from.agent == x.d.CursorBefore {
			orders = append(orders, t.slotsAfter(key, from, x.strategy == "weighted" && x.d.advancesRingCursor()))
		}
	}
	return orders, positions != nil
}

// slotsInSkipOrder returns the members in the order in which the decision skips them. If everyone is
// skipped in a ring without a cursor, any order is right.
func (x *turnCheck) slotsInSkipOrder() []ringSlot {
	slots := x.t.slotsAfter(x.key, ringPosition{}, false)
	unlisted := slots
	for _, skip := range x.d.Skipped {
		if at := slices.IndexFunc(unlisted, func(s ringSlot) bool { return s.id == skip.Agent }); at >= 0 {
			listed := unlisted[at]
			copy(unlisted[1:], unlisted[:at])
			unlisted[0] = listed
			unlisted = unlisted[1:]
		}
	}
	return slots
}

// cursorPositions returns the positions that a ring may be at, or nil if they are unknown.
func (t *team) cursorPositions(key ringKey) []ringPosition {
	switch c := t.cursors[key]; {
	case c != nil:
		return c.positions
	case t.ringKnown:
		return []ringPosition{{}}
	default:
		return nil
	}
}

func (x *turnCheck) lastAgent() string { return x.t.cursorPositions(x.key)[0].agent }

// forgetRingState forgets the state of a team's rings after a turn that could not be followed.
func (t *team) forgetRingState(nowMs int64) {
	clear(t.cursors)
	t.ringKnown, t.credits, t.seenMs = false, nil, nowMs
	for _, m := range t.currentAndFormerMembers() {
		m.skips, m.fullHistory = 0, false
	}
}

// getsOwnRing reports whether the turn's restriction gets a cursor with its first turn.
func (x *turnCheck) getsOwnRing() bool {
	n := 0
	for key := range x.t.cursors {
		if key.inbox == x.key.inbox && key.restriction != "" {
			n++
		}
	}
	return n < maxOwnRings
}

// usesSharedRing reports whether a turn without a cursor is taken in the shared ring.
func (x *turnCheck) usesSharedRing() bool { return x.strategy == "weighted" || !x.getsOwnRing() }

// ordersByLastTurn orders the members by their last turn, and those who have had none as the
// unrestricted ring reaches them. In the shared ring, the balance comes first.
func (x *turnCheck) ordersByLastTurn() (orders [][]ringSlot) {
	main := ringKey{inbox: x.key.inbox}
	var balances map[string]int64
	if x.usesSharedRing() {
		balances = x.t.balances[x.key.inbox]
	}
	for _, from := range x.t.cursorPositions(main) {
		inRing := x.t.slotsAfter(main, from, false)
		ranks := make([]slotRank, len(inRing))
		for i, s := range inRing {
			ranks[i] = slotRank{balances[s.id], s.lastTurn, int32(i), !x.isRuledOut(s.member)}
		}
		sortRanks(ranks, 0)
		slots := make([]ringSlot, len(inRing))
		for i, rank := range ranks {
			slots[i] = inRing[rank.inRing]
		}
		orders = append(orders, slots)
	}
	return orders
}

// A slotRank is what orders a member in a turn without a cursor.
type slotRank struct {
	balance     int64
	lastTurn    EventID
	inRing      int32
	mayBePicked bool
}

func (r *slotRank) precedes(other *slotRank) bool {
	if r.balance != other.balance {
		return r.balance > other.balance
	}
	return cmp.Or(r.lastTurn.Compare(other.lastTurn), cmp.Compare(r.inRing, other.inRing)) < 0
}

// sortRanks is a quicksort of the ranks from the given position on. It leaves a part unsorted if nobody in it can be picked or
// listed as skipped, because a decision only counts those members. In a large team that is nearly everybody.
func sortRanks(ranks []slotRank, position int) {
	mayBePicked := func(r slotRank) bool { return r.mayBePicked }
	if len(ranks) < 2 || position >= maxSkipsListed && !slices.ContainsFunc(ranks, mayBePicked) {
		return
	}
	last, ahead := len(ranks)-1, 0
	ranks[last/2], ranks[last] = ranks[last], ranks[last/2]
	for i := range ranks[:last] {
		if ranks[i].precedes(&ranks[last]) {
			ranks[i], ranks[ahead] = ranks[ahead], ranks[i]
			ahead++
		}
	}
	ranks[ahead], ranks[last] = ranks[last], ranks[ahead]
	sortRanks(ranks[:ahead], position)
	sortRanks(ranks[ahead+1:], position+ahead+1)
}

// advanceRing moves the ring as the decision did. picks are the recomputed turns that agree with it.
func (x *turnCheck) advanceRing(picks []pickResult) {
	t := x.t
	m := t.members[x.d.recipient()]
	if m == nil {
		return
	}
	x.spendDrainAllowances(m)
	if m.dwellUncertain && m.present && !x.usedCredit() { // so m has no credit for a return
		m.dwellUncertain = false
		t.dropCredits(func(c credit) bool { return c.member == m && c.isForReturn() })
	}
	p := pickResult{ringSlot: ringSlot{member: m}}
	if len(picks) > 0 {
		p = picks[0]
		x.markMissedTurns(p)
	}
	if len(picks) == 0 || x.uncheckable == missingStart || x.mayHaveSkippedUnseenReturn(m) {
		defer x.resumeAfterUncheckedTurn(m) // the turn's effect on balances, credits and skips is unknown
	}
	var moved []*member
	for _, taken := range append(p.skipped, p) {
		if taken.member != m || !x.has(ignoredSkipStaysPending) { // a skip in vain stays pending
			taken.skips = max(taken.skips-1, 0)
		}
		switch {
		case taken.credit.member == nil:
			moved = append(moved, taken.member)
			if x.chargeSharedRingTurn(taken); taken.member != m {
				taken.addToTotal(x.nowMs, 1)
			}
		case taken.member == m && x.d.OfferedTo != "":
			x.c.credit = taken.credit // spent when the agent responds, unless it has expired by then
			x.c.offerDueMs = x.nowMs + 1000*t.config.Rotation.OfferSeconds
		default:
			taken.credit.spend(x.Verifier)
		}
	}
	if len(picks) == 0 && x.usedCredit() {
		return
	}
	if t.reordersOnTurn(x.key) {
		slices.SortFunc(moved, compareByCreation)
		t.ring = append(slices.DeleteFunc(t.ring, func(m *member) bool { return slices.Contains(moved, m) }), moved...)
	}
	if p.credit.member == nil {
		x.moveCursor(m, picks)
	}
}

// mayHaveSkippedUnseenReturn reports whether a planned skip may have cancelled out a credit for a return that
// no event shows, because a dwell time ended. The decision looks the same either way, but later turns do not.
func (x *turnCheck) mayHaveSkippedUnseenReturn(recipient *member) bool {
	config := x.t.config
	return config.Rotation.OnReturn == "next" && slices.ContainsFunc(x.t.ring, func(m *member) bool {
		return m != recipient && m.skips > 0 && (config.DwellSeconds > 0 || m.dwellUncertain) && x.memberEligibility(m).certain == 0
	})
}

func (x *turnCheck) usedCredit() bool { return x.d.usedCredit() }

// resumeAfterUncheckedTurn continues after a turn of m that was not recomputed.
func (x *turnCheck) resumeAfterUncheckedTurn(m *member) {
	if x.usedCredit() || x.uncheckable != "" {
		x.t.dropCredits(func(c credit) bool { return c.member == m || x.uncheckable != "" })
	}
	for _, other := range x.t.ring {
		if other.skips > 0 { // the turn may have used the skip
			other.skips, other.fullHistory = 0, false
			x.t.skipsUncertain = true
		}
	}
	if x.uncheckable != "" || x.usedCredit() || x.shared && x.usesSharedRing() {
		x.t.ringKnown = false
	}
}

// chargeSharedRingTurn shares out the cost of a turn in the shared ring among its candidates.
func (x *turnCheck) chargeSharedRingTurn(p pickResult) {
	if !x.shared || !x.usesSharedRing() {
		return
	}
	weight := func(m *member) int64 {
		if x.strategy == "weighted" {
			return int64(m.weight())
		}
		return 1
	}
	var total int64
	for _, m := range p.candidates {
		total += weight(m)
	}
	balances := x.t.balancesOfMembers(x.key.inbox)
	for _, m := range p.candidates {
		balances[m.id] += turnCost * weight(m) / total
	}
	balances[p.id] -= turnCost
}

// balancesOfMembers returns the balances of a shared ring for an update, which drops those of agents who have left.
func (t *team) balancesOfMembers(inbox string) map[string]int64 {
	if t.balancedFor[inbox] != t.config {
		balances := map[string]int64{}
		for _, m := range t.ring {
			balances[m.id] = t.balances[inbox][m.id]
		}
		t.balances[inbox], t.balancedFor[inbox] = balances, t.config
	}
	return t.balances[inbox]
}

// moveCursor puts the ring's cursor on m, who took the turn.
func (x *turnCheck) moveCursor(m *member, picks []pickResult) {
	t := x.t
	if t.restricted = t.restricted || x.key.restriction != ""; t.restricted {
		m.lastTurn = x.lastID
	}
	if x.shared && (!t.ringKnown || !x.getsOwnRing()) {
		return
	}
	positions := t.possiblePositions(x.key, m)
	if x.strategy != "weighted" {
		positions = positions[:1]
	} else if len(picks) > 0 {
		at := positions[0].at
		positions = nil
		for _, p := range picks {
			if p.at = at; x.shared {
				p.slotCount = m.weight()
			}
			positions = addPosition(positions, p.ringPosition)
		}
	}
	t.cursors[x.key] = &cursor{positions}
}

// spendDrainAllowances counts a turn against m's drain limit.
func (x *turnCheck) spendDrainAllowances(m *member) {
	x.spendOtherDrainAllowances(m, x.c)
	m.spendDrainAllowance(x.nowMs)
}

// spendOwnersDrainAllowances follows an assignment of the queued conversation c to m without a turn. That is free, unless
// it is beyond m's drain limit and takes their last slot under any limit. It may then have been served early, to keep a later one
// from the slot.
func (v *Verifier) spendOwnersDrainAllowances(m *member, c *conversation) {
	v.spendOtherDrainAllowances(m, c)
	limits := v.capacityLimits(m.agent, c)
	reachesLimit := slices.ContainsFunc(limits[1:], func(l capacityLimit) bool { return m.load[l.loadKey]+1 == l.open })
	isLastSlot := takesLastSlot(c, m.agent) || reachesLimit && !c.closesOnAssignment()
	if isLastSlot && v.eligibilityOf(m, c).possibleReasons()&skipDrainAllowance != 0 {
		m.spendDrainAllowance(v.nowMs)
	}
}

// spendOtherDrainAllowances follows an assignment of the queued conversation c to m. If it is beyond m's
// drain limit, it may have replaced one that another team would have given the agent's slot to, and
// then counts in that team.
func (v *Verifier) spendOtherDrainAllowances(m *member, c *conversation) {
	limits := v.capacityLimits(m.agent, c)
	if limits[0].open == 0 && limits[2].open == 0 || v.eligibilityOf(m, c).possibleReasons()&skipDrainAllowance == 0 {
		return
	}
	for _, other := range m.teams {
		if t := other.team; other != m && t.config != nil && (len(t.subqueues) > 0 || !t.queueKnown) {
			other.spendDrainAllowance(v.nowMs)
		}
	}
}

func (m *member) spendDrainAllowance(nowMs int64) {
	if config := m.team.config; m.draining || config.DwellSeconds > 0 { // the end of a dwell time is a return without an event
		m.drained++
		m.refillMs = max(m.refillMs, nowMs+1000*config.Rotation.DrainIntervalSeconds)
	}
}
