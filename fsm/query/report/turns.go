package report

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A Share is one agent's turns in a period. Fair, Lost and Gained are in hundredths of a turn.
//
// Invariant: 100 * Turns = Fair - sum of Lost + Gained.
type Share struct {
	Agent  store.AgentHandle
	Turns  int
	Fair   int    // the agent's weighted share of the turns taken while they were a member
	Lost   []Loss // turns lost by being skipped, largest first
	Gained int    // the rest of the difference; Gains divides it by cause
	Gains  [gainCount]int

	Actions [actionCount]int

	AsAccountOwner int // assignments as the owner of an account, which use no turn
}

// A Loss is the turns lost to one skip reason.
type Loss struct {
	Reason string // the skip reason, such as in_break
	Phrase string // the reason as display text
	Times  int    // how often the agent was skipped for it
	Turns  int    // hundredths of a turn
}

// Shares is the turn report of a period.
type Shares struct {
	Turns  int
	Agents []Share // agents who took a turn, were members or got work as an account's owner, in handle order

	ToAccountOwners int // the sum of AsAccountOwner

	Adjustments  []Adjustment // oldest first
	Requirements Requirements

	// MembersSinceMs is the time from which team membership is known, or 0 if it is always
	// known. Earlier turns use the oldest known membership.
	MembersSinceMs int64
}

// Turns counts the turns of a period and compares them with each agent's fair share.
//
// Every turn credits each member of the ring with an equal fraction or, if the turn was weighted,
// one proportional to their weight. When the rotation reaches a member, they either take a turn
// or lose their accumulated credit to the skip reason, and the credit resets. The totals
// therefore add up under any strategy.
func (l *Ledger) Turns(s *store.State, period Period) Shares {
	l.catchUp(s)
	period = period.kept(s)
	l.mu.RLock()
	defer l.mu.RUnlock()
	count := tally{state: s, teams: map[store.TeamHandle]*lap{}}
	for _, at := range l.slots[l.slotsFrom(period.FromMs):] {
		if at.ms >= period.ToMs {
			break
		}
		switch {
		case !period.Counts(at.inbox, at.team):
		case at.withdrawn:
			count.lap(at.team, at.ms).of(at.Agent).withdrawn++
		case at.refunded:
			count.lap(at.team, at.ms).of(at.Agent).first[GainRefunded]--
		default:
			count.lap(at.team, at.ms).come(at)
		}
	}
	shares := count.shares()
	shares.addAccounts(l.accounts, period)
	shares.addActions(l.actions.list, period)
	for _, team := range count.teams {
		shares.addMembershipChanges(s, team.history, period)
	}
	shares.Requirements = requirementsOf(l.demands, period)
	for _, a := range l.adjustments {
		if period.FromMs <= a.Ms && a.Ms < period.ToMs && period.Counts(0, a.Team) {
			shares.Adjustments = append(shares.Adjustments, a)
		}
	}
	return shares
}

// of returns the agent's share, or nil.
func (s *Shares) of(agent store.AgentHandle) *Share {
	if i, listed := slices.BinarySearchFunc(s.Agents, agent, func(share Share, agent store.AgentHandle) int { return cmp.Compare(share.Agent, agent) }); listed {
		return &s.Agents[i]
	}
	return nil
}

// A tally counts turns.
type tally struct {
	state          *store.State
	teams          map[store.TeamHandle]*lap
	membersSinceMs int64
}

// A lap is the running account of one team.
type lap struct {
	rings   []store.RingThen           // the current membership, followed by later ones
	history []store.RingThen           // every known membership
	cursors map[store.InboxHandle]bool // the inboxes whose own ring had a turn
	members float64                    // number of current members
	weight  float64                    // their total weight
	due     due
	turns   int
	makesUp bool // a skipped member catches up later
	at      map[store.AgentHandle]*standing
}

// A due is the turns due so far to one member. A rule can choose the strategy for each
// conversation, so weighted and unweighted turns can alternate in one team.
type due struct {
	even     float64 // from turns that ignored the weights
	weighted float64 // from weighted turns, for a member of weight 1
}

// A standing is the running account of one member.
type standing struct {
	weight    float64 // 0 if not currently a member
	seen      due     // lap.due at the last settlement
	open      float64 // credit accumulated since the rotation last reached the member
	taken     int
	fair      float64
	lost      map[string]*loss
	last      *loss // the latest skip reason; nil if the member took their last turn
	withdrawn int   // offers
	first     outOfOrder
	gains     [gainCount]float64
}

type loss struct {
	store.PassedOver
	times int
	turns float64
}

// lap returns a team's lap, with the membership at ms.
func (t *tally) lap(team store.TeamHandle, ms int64) *lap {
	l := t.teams[team]
	if l == nil {
		l = &lap{at: map[store.AgentHandle]*standing{}, cursors: map[store.InboxHandle]bool{}}
		var whole bool
		if l.rings, whole = store.RingsThen(t.state, team); !whole && l.rings[0].SinceMs > ms {
			t.membersSinceMs = max(t.membersSinceMs, l.rings[0].SinceMs)
		}
		if l.history = l.rings; len(l.rings) > 0 {
			l.seat(l.rings[0])
		}
		t.teams[team] = l
	}
	for len(l.rings) > 1 && l.rings[1].SinceMs <= ms {
		l.rings = l.rings[1:]
		l.seat(l.rings[0])
	}
	return l
}

// seat replaces the team's members.
func (l *lap) seat(ring store.RingThen) {
	for _, m := range l.at {
		m.settle(l.due)
		m.weight = 0
	}
	l.members, l.weight = float64(len(ring.Seats)), 0
	for _, seat := range ring.Seats {
		l.of(seat.Agent).weight = float64(seat.Weight)
		l.weight += float64(seat.Weight)
	}
}

func (l *lap) of(agent store.AgentHandle) *standing {
	m := l.at[agent]
	if m == nil {
		m = &standing{seen: l.due, lost: map[string]*loss{}}
		l.at[agent] = m
	}
	return m
}

// settle credits the member with the share due so far.
func (m *standing) settle(now due) {
	if m.weight > 0 {
		m.open += now.even - m.seen.even + (now.weighted-m.seen.weighted)*m.weight
	}
	m.seen = now
}

// come accounts for the rotation reaching a member.
func (l *lap) come(at slot) {
	m := l.of(at.Agent)
	if m.weight == 0 { // the membership is not recorded, but the slot proves it
		m.settle(l.due)
		m.weight = 1
		l.weight++
		l.members++
	}
	l.makesUp = l.makesUp || at.Verdict == rotation.Busier || at.Verdict == rotation.Ahead || len(l.rings) > 0 && l.rings[0].ByWait
	if at.Took {
		if l.turns++; at.first != 0 {
			m.first[at.first-1]++
		}
		if len(l.rings) > 0 && l.rings[0].PerInbox {
			l.cursors[at.inbox] = true
		}
		if len(l.rings) > 0 && l.rings[0].Weighted(at.strategy) {
			l.due.weighted += 1 / l.weight
		} else {
			l.due.even += 1 / l.members
		}
	}
	m.settle(l.due)
	m.fair += m.open
	if m.last = nil; at.Took {
		m.taken++
	} else {
		m.last = m.lossOf(at.PassedOver)
		m.last.times++
		m.last.turns += m.open
	}
	m.open = 0
}

func (m *standing) lossOf(p store.PassedOver) *loss {
	reason := p.Verdict.String()
	if m.lost[reason] == nil {
		m.lost[reason] = &loss{PassedOver: p}
	}
	return m.lost[reason]
}

// end closes a member's account. If the member was skipped last time, the remaining credit is
// lost to the same reason.
func (m *standing) end(now due) {
	m.settle(now)
	m.fair += m.open
	if m.last != nil {
		m.last.turns += m.open
	}
	m.open = 0
}

// shares sums each agent's accounts across teams.
func (t *tally) shares() Shares {
	result := Shares{MembersSinceMs: t.membersSinceMs}
	all := map[store.AgentHandle]*standing{}
	for _, l := range t.teams {
		result.Turns += l.turns
		for _, m := range l.at {
			m.end(l.due)
		}
		l.explainGains()
		for agent, m := range l.at {
			sum := all[agent]
			if sum == nil {
				all[agent] = m
				continue
			}
			sum.taken += m.taken
			sum.fair += m.fair
			for cause, turns := range m.gains {
				sum.gains[cause] += turns
			}
			for _, lost := range m.lost {
				into := sum.lossOf(lost.PassedOver)
				into.times += lost.times
				into.turns += lost.turns
			}
		}
	}
	for agent, m := range all {
		if m.taken > 0 || m.fair > 0 {
			result.Agents = append(result.Agents, m.share(agent))
		}
	}
	slices.SortFunc(result.Agents, func(a, b Share) int { return cmp.Compare(a.Agent, b.Agent) })
	return result
}

func (m *standing) share(agent store.AgentHandle) Share {
	share := Share{Agent: agent, Turns: m.taken, Fair: hundredths(m.fair)}
	share.Gained = 100*share.Turns - share.Fair
	for reason, lost := range m.lost {
		turns := hundredths(lost.turns)
		share.Lost = append(share.Lost, Loss{reason, lost.Verdict.Phrase(), lost.times, turns})
		share.Gained += turns
	}
	share.Gains[GainIncompleteRound] = share.Gained // it takes the rounding error
	for cause, turns := range m.gains {
		if GainCause(cause) != GainIncompleteRound {
			share.Gains[cause] = hundredths(turns)
			share.Gains[GainIncompleteRound] -= share.Gains[cause]
		}
	}
	slices.SortFunc(share.Lost, func(a, b Loss) int { return cmp.Or(cmp.Compare(b.Turns, a.Turns), cmp.Compare(a.Reason, b.Reason)) })
	return share
}

func hundredths(turns float64) int { return int(math.Round(100 * turns)) }
