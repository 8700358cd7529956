package report

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A directAssignment is a conversation or lead that went to a person without a turn.
type directAssignment struct {
	ms           int64
	conversation store.ConversationHandle
	inboxTeam
	agent store.AgentHandle
	kind  store.DecisionKind
}

func (a directAssignment) timeMs() int64 { return a.ms }

// addDirectAssignment adds rec to the ledger if it is an assignment without a turn. A conversation that
// stays with its assignee counts only if it was routed to them again as the owner of the account.
func (l *EventLedger) addDirectAssignment(rec *store.Record) {
	d := rec.Decision
	if d == nil || d.Turn || d.Assignee == 0 || d.Kind == store.DecidedBot || d.Assignee == d.PreviousAssignee && d.Kind != store.DecidedAccountOwner {
		return
	}
	l.direct = appendOne(l.direct, directAssignment{rec.TimeMs, rec.Conversation, sourceOf(rec), d.Assignee, d.Kind})
}

// addAccounts counts the period's assignments to account owners. An owner need not be in any
// rotation, and then gets a AgentTurns without turns.
func (s *TurnReport) addAccounts(list []directAssignment, period Period) {
	for _, one := range sliceInPeriod(list, period) {
		if one.kind != store.DecidedAccountOwner || !period.Counts(one.inbox, one.team) {
			continue
		}
		i, listed := slices.BinarySearchFunc(s.Agents, one.agent, func(share AgentTurns, agent store.AgentHandle) int { return cmp.Compare(share.Agent, agent) })
		if !listed {
			s.Agents = slices.Insert(s.Agents, i, AgentTurns{Agent: one.agent})
		}
		s.Agents[i].AsAccountOwner++
		s.ToAccountOwners++
	}
}
