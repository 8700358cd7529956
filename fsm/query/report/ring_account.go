package report

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A ringAccount is the running account of one of a team's rings.
type ringAccount struct {
	counter    *turnCounter
	revision   *store.RingRevision
	revisions  int     // how many it has had; each can cut a round short
	members    float64 // number of current members
	weight     float64 // their total weight
	due        turnsDue
	isShared   bool // it has turns with several restrictions
	isFiltered bool // it also served inboxes that the report leaves out
	catchesUp  bool // a skipped member catches up later
	unlisted   []unlistedSkip
	at         map[store.AgentHandle]*memberTurnTally
}

// A turnsDue is the turns due so far to one member. A rule can choose the strategy for each
// conversation, so weighted and unweighted turns can alternate in one team.
type turnsDue struct {
	even     float64 // from turns that ignored the weights
	weighted float64 // from weighted turns, for a member of weight 1
}

// A memberTurnTally is the running account of one member.
type memberTurnTally struct {
	weight       float64  // 0 if not currently a member
	seen         turnsDue // ringAccount.due at the last settlement
	unlistedSeen int      // likewise, the length of ringAccount.unlisted
	open         float64  // credit accumulated since the rotation last reached the member
	taken        int
	filtered     int // turns in inboxes that the report leaves out
	fair         float64
	lost         lossesByReason
	last         *loss // the latest skip reason; nil if the member took their last turn
	withdrawn    int   // offers
	first        outOfOrderCounts
}

type loss struct {
	times int
	turns float64
}

type lossesByReason map[skipReason]*loss

func (l lossesByReason) lossFor(reason skipReason) *loss {
	if l[reason] == nil {
		l[reason] = &loss{}
	}
	return l[reason]
}

func (l lossesByReason) add(more lossesByReason) {
	for reason, lost := range more {
		into := l.lossFor(reason)
		into.times += lost.times
		into.turns += lost.turns
	}
}

func (l lossesByReason) turns() (sum float64) {
	for _, lost := range l {
		sum += lost.turns
	}
	return sum
}

// setRevision replaces the ring's members.
func (r *ringAccount) setRevision(revision *store.RingRevision) {
	if revision == r.revision {
		return
	}
	for agent := range r.at {
		r.settledTallyOf(agent).weight = 0
	}
	r.revision = revision
	r.revisions++
	r.members, r.weight = float64(len(revision.Seats)), 0
	for _, seat := range revision.Seats {
		r.tallyOf(seat.Agent).weight = float64(seat.Weight)
		r.weight += float64(seat.Weight)
	}
}

func (r *ringAccount) tallyOf(agent store.AgentHandle) *memberTurnTally {
	m := r.at[agent]
	if m == nil {
		m = &memberTurnTally{seen: r.due, unlistedSeen: len(r.unlisted), lost: lossesByReason{}}
		r.at[agent] = m
	}
	return m
}

// settledTallyOf brings a member's account up to date, and returns it.
func (r *ringAccount) settledTallyOf(agent store.AgentHandle) *memberTurnTally {
	m := r.tallyOf(agent)
	r.settleUnlistedSkips(agent, m)
	m.accrueFairShare(r.due)
	return m
}

// accrueFairShare credits the member with the share due so far.
func (m *memberTurnTally) accrueFairShare(now turnsDue) {
	if m.weight > 0 {
		credit := now.even - m.seen.even + (now.weighted-m.seen.weighted)*m.weight
		m.open += credit
		m.fair += credit
	}
	m.seen = now
}

func (m *memberTurnTally) loseCredit(reason skipReason) {
	m.last = m.lost.lossFor(reason)
	m.last.turns += m.open
	m.open = 0
}

// addVisit accounts for the rotation reaching a member, and returns the credit that they used or lost.
func (r *ringAccount) addVisit(at ringVisit) (credit float64) {
	m := r.settledTallyOf(at.agent)
	if m.weight == 0 { // the membership is not recorded, but the visit proves it
		m.weight = 1
		r.weight++
		r.members++
	}
	r.catchesUp = r.catchesUp || at.reason.actual == rotation.Busier || at.reason.actual == rotation.Ahead || r.revision.ByWait
	if at.kind == visitSkip {
		credit = m.open
		m.loseCredit(at.reason)
		m.last.times++
		return credit
	}
	if at.first != 0 {
		m.first[at.first-1]++
	}
	if r.revision.UsesWeights(at.strategy) {
		r.due.weighted += 1 / r.weight
	} else {
		r.due.even += 1 / r.members
	}
	m.accrueFairShare(r.due)
	m.taken++
	credit = m.open
	m.open, m.last = 0, nil
	if r.isShared {
		r.addUnlistedSkip(at)
	}
	return credit
}

func (r *ringAccount) addRefundedTurn(at ringVisit) {
	m := r.tallyOf(at.agent)
	m.first[GainRefunded]--
	if at.first != 0 {
		m.first[at.first-1]++
	}
}

// addFilteredVisit settles a member's credit at a visit that the report does not count. A member who is absent for weeks
// can happen to be skipped only for the conversations of other inboxes.
func (r *ringAccount) addFilteredVisit(at ringVisit) {
	r.isFiltered = true
	if at.kind == visitUnlisted {
		r.addUnlistedSkip(at)
		return
	}
	m := r.settledTallyOf(at.agent)
	if at.kind == visitTurn {
		m.filtered++
		m.open, m.last = 0, nil
	} else if at.kind == visitSkip && m.open > 0 {
		m.loseCredit(at.reason)
	}
}

// closeAccounts closes the members' accounts, and returns their sum. If a member was skipped last time, the remaining credit is
// lost to the same reason.
func (r *ringAccount) closeAccounts() *memberTurnTally {
	all := &memberTurnTally{lost: lossesByReason{}}
	for agent := range r.at {
		m := r.settledTallyOf(agent)
		if m.last != nil {
			m.last.turns += m.open
		}
		all.taken += m.taken
		all.filtered += m.filtered
		all.withdrawn += m.withdrawn
		all.lost.add(m.lost)
		for cause, n := range m.first {
			all.first[cause] += n
		}
	}
	return all
}
