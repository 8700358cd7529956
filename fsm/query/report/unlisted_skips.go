package report

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A decision lists only its first rotation.PassedOverLimit skipped members, and counts the others by reason. Which of
// those reasons applied to a member follows from the member's status at that time. A member who was present counts as skipped
// only if a whole round has gone by without them. The shared ring lists only members who are owed a turn, so any of its turns
// can have unlisted skips.

// unlistedCounts counts the skipped members that d does not list, with the most frequent reason last.
func unlistedCounts(d *store.Decision) (counts []store.SkipCount) {
	for _, count := range d.Counts {
		for _, listed := range d.Skipped {
			if listed.Verdict == count.Verdict {
				count.N--
			}
		}
		if count.N > 0 {
			counts = append(counts, count)
		}
	}
	slices.SortStableFunc(counts, func(a, b store.SkipCount) int { return cmp.Compare(a.N, b.N) })
	return counts
}

// An unlistedSkip is a point at which a ring skipped unlisted members.
type unlistedSkip struct {
	ms  int64
	due turnsDue

	// These cover the ring's earlier points too, because a round can have several.
	statuses  uint32           // a bit for each verdict that is a status
	ofPresent rotation.Verdict // the latest other reason; Eligible if there was none
}

func (r *ringAccount) addUnlistedSkip(at ringVisit) {
	var skip unlistedSkip
	if n := len(r.unlisted); n > 0 {
		skip = r.unlisted[n-1]
		if skip.due == r.due {
			r.unlisted = r.unlisted[:n-1]
		}
	}
	skip.ms, skip.due = at.ms, r.due
	switch at.reason.recorded {
	case rotation.Away, rotation.InBreak, rotation.Unavailable:
		skip.statuses |= 1 << at.reason.recorded
	case rotation.Eligible: // a turn in the shared ring
	default:
		skip.ofPresent = at.reason.recorded
	}
	r.unlisted = append(r.unlisted, skip)
}

// settleUnlistedSkips books what a member has lost to unlisted skips since their last settlement, in one step per status.
func (r *ringAccount) settleUnlistedSkips(agent store.AgentHandle, m *memberTurnTally) {
	pending := r.unlisted[m.unlistedSeen:]
	m.unlistedSeen = len(r.unlisted)
	for len(pending) > 0 && m.weight > 0 {
		status, untilMs := r.counter.statuses.statusAt(r.counter.state, agent, pending[0].ms)
		n := sort.Search(len(pending), func(i int) bool { return pending[i].ms >= untilMs })
		skip := pending[n-1]
		pending = pending[n:]
		m.accrueFairShare(skip.due)
		missedRound := m.open > 1+negligible
		switch verdict := rotation.Judge(status, rotation.AssignToAvailable); {
		case skip.statuses&(1<<verdict) != 0, r.isShared && missedRound && verdict != rotation.Eligible:
			m.loseCredit(plainReason(verdict))
		case missedRound && skip.ofPresent != rotation.Eligible:
			m.loseCredit(plainReason(skip.ofPresent))
		}
	}
}

// A statusLog holds each agent's changes of status, oldest first.
type statusLog map[store.AgentHandle][]statusChange

type statusChange struct {
	ms     int64
	status rotation.Status
}

func (c statusChange) timeMs() int64 { return c.ms }

func (l *statusLog) add(rec *store.Record) {
	if *l == nil {
		*l = statusLog{}
	}
	(*l)[rec.Agent] = append((*l)[rec.Agent], statusChange{rec.TimeMs, rec.Status})
}

func (l statusLog) dropBefore(ms int64) {
	for agent, changes := range l {
		if old := firstIndexFrom(changes, ms) - 1; 2*old > len(changes) {
			l[agent] = dropFirst(changes, old)
		}
	}
}

// statusAt returns an agent's status at ms, and when it ended. Before the first known change, it is that of a new agent.
func (l statusLog) statusAt(s *store.State, agent store.AgentHandle, ms int64) (status rotation.Status, untilMs int64) {
	changes := l[agent]
	switch next := firstIndexFrom(changes, ms+1); {
	case len(changes) == 0:
		row, _ := s.Agents.Get(agent)
		return row.Presence.Status, math.MaxInt64
	case next == 0:
		return rotation.StatusUnavailable, changes[0].ms
	case next == len(changes):
		return changes[next-1].status, math.MaxInt64
	default:
		return changes[next-1].status, changes[next].ms
	}
}
