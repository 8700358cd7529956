package report

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// The lists of entries that an OwnTurnsQuery can select.
const (
	ListMissed      = "missed"       // the agent's skips
	ListReceived    = "received"     // the agent's turns
	ListWithoutTurn = "without_turn" // what went to others without a turn
)

// EntryLists holds the values of OwnTurnsQuery.List.
var EntryLists = []string{ListMissed, ListReceived, ListWithoutTurn}

// An OwnTurnsQuery selects one agent's turns.
type OwnTurnsQuery struct {
	Period
	Agent store.AgentHandle
	Teams store.ValueSetFilter[store.TeamHandle]
	List  string // one of EntryLists
	Limit int    // of Entries
}

// OwnTurns is an agent's part of the turn report of the teams that show turns.
type OwnTurns struct {
	Share          AgentTurns
	Adjustments    []TurnAdjustment // the agent's, without their reasons
	TeamTurns      int              // everyone's
	MembersSinceMs int64            // as in TurnReport

	// The agent's teams, now or in the period, in handle order. Only Teams are counted.
	Teams, HiddenTeams []store.TeamHandle

	WithoutTurn []DirectCount // most to others first
	Entries     []TurnEntry   // newest first
	EntryCount  int           // without the limit
}

// A DirectCount counts a team's assignments of one kind that used no turn, while the agent was a member.
type DirectCount struct {
	Kind              store.DecisionKind
	ToOthers, ToAgent int
}

// A TurnEntry is one skip, turn or assignment without a turn.
type TurnEntry struct {
	Ms           int64
	Team         store.TeamHandle
	Conversation store.ConversationHandle

	Skipped  rotation.Verdict // for a skip: its reason
	Lost     int              // for a skip: hundredths of a turn
	Excluded bool             // for a skip: the agent was excluded from the conversation, whatever Skipped says

	Kind     store.DecisionKind // for an assignment without a turn
	Assignee store.AgentHandle  // likewise
}

// OwnTurns computes the turn report of the agent's teams, and returns what it says about the agent.
//
// Invariant: Share is the agent's row in the TurnReport of Teams, or has only zeros if there is none.
func (l *EventLedger) OwnTurns(s *store.State, q OwnTurnsQuery) OwnTurns {
	l.catchUp(s)
	q.Period = q.clipToRetained(s)
	l.mu.RLock()
	defer l.mu.RUnlock()
	own := OwnTurns{Share: AgentTurns{Agent: q.Agent}}
	memberships := l.selectTeams(s, q, &own)
	period := q.Period
	period.Counts = func(inbox store.InboxHandle, team store.TeamHandle) bool {
		_, shown := slices.BinarySearch(own.Teams, team)
		return shown && q.Counts(inbox, team)
	}
	count := l.countTurns(s, period, q.Agent)
	all := l.summarizeTurns(count, period)
	own.addVisits(count, q)
	if share := all.agentTurns(q.Agent); share != nil {
		own.Share = *share
	}
	own.TeamTurns, own.MembersSinceMs = all.Turns, all.MembersSinceMs
	for _, adjustment := range all.Adjustments {
		if adjustment.Agent == q.Agent {
			adjustment.Reason = "" // a supervisor's note can name a customer, or why a colleague is absent
			own.Adjustments = append(own.Adjustments, adjustment)
		}
	}
	own.addDirectAssignments(sliceInPeriod(l.moves, period), q, func(one move) bool {
		return one.isDirect() && period.Counts(one.inbox, one.team) && (one.agent == q.Agent || memberships[one.team].overlaps(one.ms, one.ms+1))
	})
	return own
}

// selectTeams sets the teams of own, and returns when the agent was a member of each.
func (l *EventLedger) selectTeams(s *store.State, q OwnTurnsQuery, own *OwnTurns) map[store.TeamHandle]membership {
	visited := map[store.TeamHandle]bool{} // a visit proves a membership that is older than the stored revisions
	for _, at := range sliceInPeriod(l.slots, q.Period) {
		if at.agent == q.Agent {
			visited[at.team] = true
		}
	}
	memberships := map[store.TeamHandle]membership{}
	for team := range s.Teams.All() {
		if !q.Teams.Has(team.Handle) {
			continue
		}
		_, isMember := s.Members.Lookup(team.Handle, q.Agent)
		times := membershipOf(s, team.Handle, q, isMember)
		switch {
		case !isMember && !visited[team.Handle] && !times.overlaps(q.FromMs, q.ToMs):
		case team.ShowTurns:
			own.Teams, memberships[team.Handle] = append(own.Teams, team.Handle), times
		default:
			own.HiddenTeams = append(own.HiddenTeams, team.Handle)
		}
	}
	return memberships
}

// A membership lists the times at which an agent was in a team.
type membership []membershipSpan

type membershipSpan struct{ fromMs, toMs int64 } // toMs is exclusive

// membershipOf reads a membership from the team's revisions. As in the turn report, the oldest one also
// applies to the time before it.
func membershipOf(s *store.State, team store.TeamHandle, q OwnTurnsQuery, isMember bool) (times membership) {
	revisions, _ := s.RingRevisionsSince(team, q.FromMs)
	if len(revisions) == 0 && isMember {
		return membership{{0, math.MaxInt64}}
	}
	open := false
	for i, revision := range revisions {
		seated := weightIn(revision, q.Agent) > 0
		switch {
		case seated && i == 0:
			times = append(times, membershipSpan{0, math.MaxInt64})
		case seated && !open:
			times = append(times, membershipSpan{revision.SinceMs, math.MaxInt64})
		case !seated && open:
			times[len(times)-1].toMs = revision.SinceMs
		}
		open = seated
	}
	return times
}

func (m membership) overlaps(fromMs, toMs int64) bool {
	return slices.ContainsFunc(m, func(span membershipSpan) bool { return span.fromMs < toMs && fromMs < span.toMs })
}

// addVisits lists the agent's skips or turns, once count's accounts are closed. What was lost outside a listed skip, such as
// after the last one, is added to the newest skip with that reason, so that the entries add up.
func (own *OwnTurns) addVisits(count *turnCounter, q OwnTurnsQuery) {
	rest := lossesByReason{}
	for _, ring := range count.rings {
		rest.add(ring.tallyOf(q.Agent).lost)
	}
	for _, visit := range count.visits {
		rest.lossFor(visit.reason).turns -= visit.credit
	}
	for _, visit := range slices.Backward(count.visits) {
		visit.credit += rest.lossFor(visit.reason).turns
		rest.lossFor(visit.reason).turns = 0
		entry := TurnEntry{Ms: visit.ms, Team: visit.team, Conversation: visit.conversation}
		switch {
		case visit.kind == visitTurn && q.List == ListReceived:
			own.addEntry(entry, q.Limit)
		case visit.kind == visitSkip && q.List == ListMissed:
			entry.Skipped, entry.Lost = visit.reason.recorded, toHundredths(visit.credit)
			entry.Excluded = visit.reason.actual == rotation.Excluded
			own.addEntry(entry, q.Limit)
		}
	}
}

func (own *OwnTurns) addDirectAssignments(list []move, q OwnTurnsQuery, counts func(move) bool) {
	for _, one := range slices.Backward(list) {
		if !counts(one) {
			continue
		}
		i := slices.IndexFunc(own.WithoutTurn, func(c DirectCount) bool { return c.Kind == one.kind })
		if i < 0 {
			i, own.WithoutTurn = len(own.WithoutTurn), append(own.WithoutTurn, DirectCount{Kind: one.kind})
		}
		if one.agent == q.Agent {
			own.WithoutTurn[i].ToAgent++
			continue
		}
		if own.WithoutTurn[i].ToOthers++; q.List == ListWithoutTurn {
			own.addEntry(TurnEntry{Ms: one.ms, Team: one.team, Conversation: one.conversation, Kind: one.kind, Assignee: one.agent}, q.Limit)
		}
	}
	slices.SortFunc(own.WithoutTurn, func(a, b DirectCount) int {
		return cmp.Or(cmp.Compare(b.ToOthers, a.ToOthers), cmp.Compare(a.Kind, b.Kind))
	})
}

func (own *OwnTurns) addEntry(entry TurnEntry, limit int) {
	if own.EntryCount++; len(own.Entries) < limit {
		own.Entries = append(own.Entries, entry)
	}
}
