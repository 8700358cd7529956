package report

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// An accountAssignment is a conversation or lead that went to the owner of its contact's account.
type accountAssignment struct {
	ms int64
	inboxTeam
	agent store.AgentHandle
}

// addAccounts counts the period's assignments to account owners. An owner need not be in any
// rotation, and then gets a AgentTurns without turns.
func (s *TurnReport) addAccounts(list []accountAssignment, period Period) {
	for _, one := range list {
		if one.ms < period.FromMs || one.ms >= period.ToMs || !period.Counts(one.inbox, one.team) {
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
