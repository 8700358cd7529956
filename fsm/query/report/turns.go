package report

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"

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
	Gained int         // the rest of the difference; GainsByName divides it by cause
	Gains  [gainCount]int

	actualLosses []LostTurns // Lost, by skipReason.actual
	moreGains    [allGainCount - gainCount]int

	Work Work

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
	Agents []AgentTurns // agents who took a turn, were skipped, were members or received work, in handle order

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
// therefore add up under any strategy. Conversations that only some members can take have their own
// ring, so each ring has its own account.
func (l *EventLedger) TurnReport(s *store.State, period Period) TurnReport {
	l.catchUp(s)
	period = period.clipToRetained(s)
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.summarizeTurns(l.countTurns(s, period, 0), period)
}

// countTurns replays the period's visits. It lists those of the given agent, who may be 0.
func (l *EventLedger) countTurns(s *store.State, period Period, listed store.AgentHandle) *turnCounter {
	count := &turnCounter{state: s, statuses: l.statuses, fromMs: period.FromMs, teams: map[store.TeamHandle]*teamTurns{}}
	for _, at := range sliceInPeriod(l.slots, period) {
		if at.reason.actual == rotation.Requirement {
			at.reason.actual = count.absenceOrRequirement(at)
		}
		if !period.Counts(at.inbox, at.team) {
			count.addFilteredVisit(at)
			continue
		}
		ring := count.ringFor(at)
		switch at.kind {
		case visitWithdrawn:
			ring.tallyOf(at.agent).withdrawn++
		case visitRefunded:
			ring.addRefundedTurn(at)
		case visitUnlisted:
			ring.addUnlistedSkip(at)
		default:
			credit := ring.addVisit(at)
			if at.agent == listed {
				count.visits = append(count.visits, settledVisit{at, credit})
			}
		}
	}
	return count
}

// absenceOrRequirement returns why a member missed a turn whose requirement they did not meet. Routing records the requirement
// even for an absent member, who also misses the conversations that they could take, so the absence is the cause.
func (t *turnCounter) absenceOrRequirement(at ringVisit) rotation.Verdict {
	status, _ := t.statuses.statusAt(t.state, at.agent, at.ms)
	changes := t.statuses[at.agent]
	isKnown := len(changes) == 0 || changes[0].ms <= at.ms
	if !isKnown || status == rotation.StatusAvailable || status == rotation.StatusInBreak {
		return rotation.Requirement
	}
	team, _ := t.state.Teams.Get(at.team)
	if verdict := rotation.Judge(status, team.Rotation.AssignTo); verdict != rotation.Eligible {
		return verdict
	}
	return rotation.Requirement
}

// summarizeTurns closes the accounts of count, and adds the rest of the period's figures.
func (l *EventLedger) summarizeTurns(count *turnCounter, period Period) TurnReport {
	totals := agentTotals{}
	count.closeAccounts(totals)
	count.countWork(sliceInPeriod(l.moves, period), period, totals)
	shares := TurnReport{MembersSinceMs: count.membersSinceMs}
	for _, agent := range slices.Sorted(maps.Keys(totals)) {
		share := totals[agent].toAgentTurns(agent)
		shares.Agents = append(shares.Agents, share)
		shares.Turns += share.Turns
		shares.ToAccountOwners += share.AsAccountOwner
	}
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
	statuses       statusLog
	fromMs         int64
	teams          map[store.TeamHandle]*teamTurns
	rings          []*ringAccount // in order of their first visit, so that sums are repeatable
	membersSinceMs int64
	visits         []settledVisit // of one agent, oldest first
}

// A settledVisit is a visit with the credit that it used or lost.
type settledVisit struct {
	ringVisit
	credit float64
}

// A teamTurns holds the accounts of one team.
type teamTurns struct {
	history []store.RingRevision // never empty
	rings   map[ringKey]*ringAccount
}

type ringKey struct {
	inbox       store.InboxHandle
	restriction uint32
}

// maxRingAccounts bounds a report's memory. A team's further rings share one account.
const maxRingAccounts = 512

// teamAt returns the accounts of a team that had work at ms.
func (t *turnCounter) teamAt(handle store.TeamHandle, ms int64) *teamTurns {
	if team := t.teams[handle]; team != nil {
		return team
	}
	history, whole := t.state.RingRevisionsSince(handle, t.fromMs)
	if len(history) == 0 {
		history = []store.RingRevision{{}}
	}
	if !whole && history[0].SinceMs > ms {
		t.membersSinceMs = max(t.membersSinceMs, history[0].SinceMs)
	}
	t.teams[handle] = &teamTurns{history: history, rings: map[ringKey]*ringAccount{}}
	return t.teams[handle]
}

// revisionAt returns the team's members and settings during a command.
func (t *teamTurns) revisionAt(seq uint64) *store.RingRevision {
	later := sort.Search(len(t.history), func(i int) bool { return t.history[i].Seq > seq })
	return &t.history[max(later-1, 0)]
}

func (t *teamTurns) keyOf(at ringVisit) ringKey {
	key := ringKey{restriction: at.restriction}
	if t.revisionAt(at.seq).PerInbox && !at.standalone {
		key.inbox = at.inbox
	}
	if len(t.rings) >= maxRingAccounts && key.restriction != 0 && t.rings[key] == nil {
		return ringKey{restriction: sharedRestriction}
	}
	return key
}

// ringFor returns the account of a visit, with the members of that time.
func (t *turnCounter) ringFor(at ringVisit) *ringAccount {
	team := t.teamAt(at.team, at.ms)
	key := team.keyOf(at)
	ring := team.rings[key]
	if ring == nil {
		ring = &ringAccount{counter: t, isShared: key.restriction == sharedRestriction, at: map[store.AgentHandle]*memberTurnTally{}}
		team.rings[key] = ring
		t.rings = append(t.rings, ring)
	}
	ring.setRevision(team.revisionAt(at.seq))
	return ring
}

// addFilteredVisit follows a visit for an inbox that the report leaves out, if it moved a ring that the report counts.
func (t *turnCounter) addFilteredVisit(at ringVisit) {
	if team := t.teams[at.team]; team != nil {
		if ring := team.rings[team.keyOf(at)]; ring != nil {
			ring.addFilteredVisit(at)
		}
	}
}

// An agentTotal is the sum of one agent's accounts.
type agentTotal struct {
	taken    int
	fair     float64
	lost     lossesByReason
	gains    [allGainCount]float64
	netSkips map[rotation.Verdict]float64 // see addNetSkips
	work     workTally
}

type agentTotals map[store.AgentHandle]*agentTotal

func (t agentTotals) totalFor(agent store.AgentHandle) *agentTotal {
	if t[agent] == nil {
		t[agent] = &agentTotal{lost: lossesByReason{}, netSkips: map[rotation.Verdict]float64{}}
	}
	return t[agent]
}

// closeAccounts adds each agent's accounts to totals.
func (t *turnCounter) closeAccounts(totals agentTotals) {
	for _, ring := range t.rings {
		all := ring.closeAccounts()
		for agent, m := range ring.at {
			if m.taken == 0 && m.fair == 0 && len(m.lost) == 0 {
				continue
			}
			sum := totals.totalFor(agent)
			sum.taken += m.taken
			sum.fair += m.fair
			sum.lost.add(m.lost)
			gains := ring.attributeGains(m, all)
			for cause, turns := range gains {
				sum.gains[cause] += turns
			}
			addNetSkips(sum.netSkips, m.lost, all.lost, gains)
		}
	}
}

func (m *agentTotal) toAgentTurns(agent store.AgentHandle) AgentTurns {
	share := AgentTurns{Agent: agent, Turns: m.taken, Fair: toHundredths(m.fair), Work: m.toWork(), AsAccountOwner: m.work.asAccountOwner}
	share.Gained = 100*share.Turns - share.Fair
	for reason, lost := range m.lost {
		turns := toHundredths(lost.turns)
		share.Lost = addLoss(share.Lost, reason.recorded, lost.times, turns)
		share.actualLosses = addLoss(share.actualLosses, reason.actual, lost.times, turns)
		share.Gained += turns
	}
	share.Gains[GainIncompleteRound] = share.Gained // it takes the rounding error
	for cause, turns := range m.gains {
		if TurnDeviationCause(cause) != GainIncompleteRound {
			*share.gainFor(cause) = toHundredths(turns)
			share.Gains[GainIncompleteRound] -= toHundredths(turns)
		}
	}
	return share
}

// addLoss adds to the entry for a reason, and keeps the largest first.
func addLoss(list []LostTurns, reason rotation.Verdict, times, hundredths int) []LostTurns {
	i := slices.IndexFunc(list, func(lost LostTurns) bool { return lost.Reason == reason.String() })
	if i < 0 {
		i = len(list)
		list = append(list, LostTurns{Reason: reason.String(), Phrase: skipPhrase(reason)})
	}
	list[i].Times += times
	list[i].Turns += hundredths
	slices.SortFunc(list, func(a, b LostTurns) int {
		return cmp.Or(cmp.Compare(b.Turns, a.Turns), cmp.Compare(a.Reason, b.Reason))
	})
	return list
}

// toHundredths ignores the last digits, which depend on the order in which maps were summed.
func toHundredths(turns float64) int { return int(math.Round(math.Round(1e7*turns) / 1e5)) }
