package report

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// An AgentTurns is one agent's turns in a period. Fair, Lost and Gained are in hundredths of a turn.
//
// Invariant: 100 * Turns = Fair - sum of Lost + Gained.
type AgentTurns struct {
	Agent  store.AgentHandle
	Turns  int
	Fair   int         // the agent's weighted share of the turns taken while they were a member
	Lost   []LostTurns // turns lost by being skipped, largest first
	Gained int         // the rest of the difference; Gains divides it by cause
	Gains  [gainCount]int

	Actions [actionCount]int

	AsAccountOwner int // assignments as the owner of an account, which use no turn
}

// A LostTurns is the turns lost to one skip reason.
type LostTurns struct {
	Reason string // the skip reason, such as in_break
	Phrase string // the reason as display text
	Times  int    // how often the agent was skipped for it
	Turns  int    // hundredths of a turn
}

// TurnReport is the turn report of a period.
type TurnReport struct {
	Turns  int
	Agents []AgentTurns // agents who took a turn, were skipped, were members or got work as an account's owner, in handle order

	ToAccountOwners int // the sum of AsAccountOwner

	Adjustments  []TurnAdjustment // oldest first
	Requirements Requirements

	// MembersSinceMs is the time from which team membership is known, or 0 if it is always
	// known. Earlier turns use the oldest known membership.
	MembersSinceMs int64
}

// TurnReport counts the turns of a period and compares them with each agent's fair share.
//
// Every turn credits each member of the ring with an equal fraction or, if the turn was weighted,
// one proportional to their weight. When the rotation reaches a member, they either take a turn
// or lose their accumulated credit to the skip reason, and the credit resets. The totals
// therefore add up under any strategy.
func (l *EventLedger) TurnReport(s *store.State, period Period) TurnReport {
	l.catchUp(s)
	period = period.clipToRetained(s)
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.summarizeTurns(l.countTurns(s, period, 0), period)
}

// countTurns replays the period's visits. It lists those of the given agent, who may be 0.
func (l *EventLedger) countTurns(s *store.State, period Period, listed store.AgentHandle) *turnCounter {
	count := &turnCounter{state: s, teams: map[store.TeamHandle]*teamTurns{}}
	for _, at := range sliceInPeriod(l.slots, period) {
		switch {
		case !period.Counts(at.inbox, at.team):
		case at.withdrawn:
			count.teamAt(at.team, at.ms).tallyOf(at.Agent).withdrawn++
		case at.refunded:
			count.teamAt(at.team, at.ms).tallyOf(at.Agent).first[GainRefunded]--
		default:
			if credit := count.teamAt(at.team, at.ms).addVisit(at); at.Agent == listed {
				count.visits = append(count.visits, settledVisit{at, credit})
			}
		}
	}
	return count
}

// summarizeTurns closes the accounts of count, and adds the rest of the period's figures.
func (l *EventLedger) summarizeTurns(count *turnCounter, period Period) TurnReport {
	shares := count.buildReport()
	shares.addAccounts(l.direct, period)
	shares.addActions(l.actions.list, period)
	for _, team := range count.teams {
		shares.addMembershipChanges(count.state, team.history, period)
	}
	shares.Requirements = sumRequirements(l.requirements, period)
	for _, a := range l.adjustments {
		if period.FromMs <= a.Ms && a.Ms < period.ToMs && period.Counts(0, a.Team) {
			shares.Adjustments = append(shares.Adjustments, a)
		}
	}
	return shares
}

// agentTurns returns the agent's share, or nil.
func (s *TurnReport) agentTurns(agent store.AgentHandle) *AgentTurns {
	if i, listed := slices.BinarySearchFunc(s.Agents, agent, func(share AgentTurns, agent store.AgentHandle) int { return cmp.Compare(share.Agent, agent) }); listed {
		return &s.Agents[i]
	}
	return nil
}

// A turnCounter counts turns.
type turnCounter struct {
	state          *store.State
	teams          map[store.TeamHandle]*teamTurns
	membersSinceMs int64
	visits         []settledVisit // of one agent, oldest first
}

// A settledVisit is a visit with the credit that it used or lost.
type settledVisit struct {
	ringVisit
	credit float64
}

// A teamTurns is the running account of one team.
type teamTurns struct {
	rings     []store.RingRevision       // the current membership, followed by later ones
	history   []store.RingRevision       // every known membership
	cursors   map[store.InboxHandle]bool // the inboxes whose own ring had a turn
	members   float64                    // number of current members
	weight    float64                    // their total weight
	due       turnsDue
	turns     int
	catchesUp bool // a skipped member catches up later
	at        map[store.AgentHandle]*memberTurnTally
}

// A turnsDue is the turns due so far to one member. A rule can choose the strategy for each
// conversation, so weighted and unweighted turns can alternate in one team.
type turnsDue struct {
	even     float64 // from turns that ignored the weights
	weighted float64 // from weighted turns, for a member of weight 1
}

// A memberTurnTally is the running account of one member.
type memberTurnTally struct {
	weight    float64  // 0 if not currently a member
	seen      turnsDue // lap.due at the last settlement
	open      float64  // credit accumulated since the rotation last reached the member
	taken     int
	fair      float64
	lost      map[string]*loss
	last      *loss // the latest skip reason; nil if the member took their last turn
	withdrawn int   // offers
	first     outOfOrderCounts
	gains     [gainCount]float64
}

type loss struct {
	store.SkippedMember
	times int
	turns float64
}

// teamAt returns a team's lap, with the membership at ms.
func (t *turnCounter) teamAt(team store.TeamHandle, ms int64) *teamTurns {
	l := t.teams[team]
	if l == nil {
		l = &teamTurns{at: map[store.AgentHandle]*memberTurnTally{}, cursors: map[store.InboxHandle]bool{}}
		var whole bool
		if l.rings, whole = t.state.RingRevisions(team); !whole && l.rings[0].SinceMs > ms {
			t.membersSinceMs = max(t.membersSinceMs, l.rings[0].SinceMs)
		}
		if l.history = l.rings; len(l.rings) > 0 {
			l.setMembers(l.rings[0])
		}
		t.teams[team] = l
	}
	for len(l.rings) > 1 && l.rings[1].SinceMs <= ms {
		l.rings = l.rings[1:]
		l.setMembers(l.rings[0])
	}
	return l
}

// setMembers replaces the team's members.
func (l *teamTurns) setMembers(ring store.RingRevision) {
	for _, m := range l.at {
		m.accrueFairShare(l.due)
		m.weight = 0
	}
	l.members, l.weight = float64(len(ring.Seats)), 0
	for _, seat := range ring.Seats {
		l.tallyOf(seat.Agent).weight = float64(seat.Weight)
		l.weight += float64(seat.Weight)
	}
}

func (l *teamTurns) tallyOf(agent store.AgentHandle) *memberTurnTally {
	m := l.at[agent]
	if m == nil {
		m = &memberTurnTally{seen: l.due, lost: map[string]*loss{}}
		l.at[agent] = m
	}
	return m
}

// accrueFairShare credits the member with the share due so far.
func (m *memberTurnTally) accrueFairShare(now turnsDue) {
	if m.weight > 0 {
		m.open += now.even - m.seen.even + (now.weighted-m.seen.weighted)*m.weight
	}
	m.seen = now
}

// addVisit accounts for the rotation reaching a member, and returns the credit that they used or lost.
func (l *teamTurns) addVisit(at ringVisit) (credit float64) {
	m := l.tallyOf(at.Agent)
	if m.weight == 0 { // the membership is not recorded, but the slot proves it
		m.accrueFairShare(l.due)
		m.weight = 1
		l.weight++
		l.members++
	}
	l.catchesUp = l.catchesUp || at.Verdict == rotation.Busier || at.Verdict == rotation.Ahead || len(l.rings) > 0 && l.rings[0].ByWait
	if at.TookTurn {
		if l.turns++; at.first != 0 {
			m.first[at.first-1]++
		}
		if len(l.rings) > 0 && l.rings[0].PerInbox {
			l.cursors[at.inbox] = true
		}
		if len(l.rings) > 0 && l.rings[0].UsesWeights(at.strategy) {
			l.due.weighted += 1 / l.weight
		} else {
			l.due.even += 1 / l.members
		}
	}
	m.accrueFairShare(l.due)
	m.fair += m.open
	if m.last = nil; at.TookTurn {
		m.taken++
	} else {
		m.last = m.lossOf(at.SkippedMember)
		m.last.times++
		m.last.turns += m.open
	}
	credit, m.open = m.open, 0
	return credit
}

func (m *memberTurnTally) lossOf(p store.SkippedMember) *loss {
	reason := p.Verdict.String()
	if m.lost[reason] == nil {
		m.lost[reason] = &loss{SkippedMember: p}
	}
	return m.lost[reason]
}

// finishTally closes a member's account. If the member was skipped last time, the remaining credit is
// lost to the same reason.
func (m *memberTurnTally) finishTally(now turnsDue) {
	m.accrueFairShare(now)
	m.fair += m.open
	if m.last != nil {
		m.last.turns += m.open
	}
	m.open = 0
}

// buildReport sums each agent's accounts across teams.
func (t *turnCounter) buildReport() TurnReport {
	result := TurnReport{MembersSinceMs: t.membersSinceMs}
	all := map[store.AgentHandle]*memberTurnTally{}
	for _, l := range t.teams {
		result.Turns += l.turns
		for _, m := range l.at {
			m.finishTally(l.due)
		}
		l.attributeTurnDeviations()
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
				into := sum.lossOf(lost.SkippedMember)
				into.times += lost.times
				into.turns += lost.turns
			}
		}
	}
	for agent, m := range all {
		if m.taken > 0 || m.fair > 0 || len(m.lost) > 0 {
			result.Agents = append(result.Agents, m.toAgentTurns(agent))
		}
	}
	slices.SortFunc(result.Agents, func(a, b AgentTurns) int { return cmp.Compare(a.Agent, b.Agent) })
	return result
}

func (m *memberTurnTally) toAgentTurns(agent store.AgentHandle) AgentTurns {
	share := AgentTurns{Agent: agent, Turns: m.taken, Fair: toHundredths(m.fair)}
	share.Gained = 100*share.Turns - share.Fair
	for reason, lost := range m.lost {
		turns := toHundredths(lost.turns)
		share.Lost = append(share.Lost, LostTurns{reason, lost.Verdict.Phrase(), lost.times, turns})
		share.Gained += turns
	}
	share.Gains[GainIncompleteRound] = share.Gained // it takes the rounding error
	for cause, turns := range m.gains {
		if TurnDeviationCause(cause) != GainIncompleteRound {
			share.Gains[cause] = toHundredths(turns)
			share.Gains[GainIncompleteRound] -= share.Gains[cause]
		}
	}
	slices.SortFunc(share.Lost, func(a, b LostTurns) int {
		return cmp.Or(cmp.Compare(b.Turns, a.Turns), cmp.Compare(a.Reason, b.Reason))
	})
	return share
}

func toHundredths(turns float64) int { return int(math.Round(100 * turns)) }
