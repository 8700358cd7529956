package fsm

import (
	"iter"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// With varied requirements, a queue has nearly as many lines as conversations. A search therefore
// goes through the heads of the lines in queue order, so that it can stop at the first match, and
// passes the lines that do not match without reading their rows.

// A queueLineSearch looks for the lines of a team's queue that an agent can take.
type queueLineSearch struct {
	team    store.TeamHandle
	agent   store.AgentHandle        // 0: any member
	without store.ConversationHandle // treated as not queued
	before  store.QueueKey           // the search ends here; zero: at the end of the queue

	// canTake reports whether an agent can take c. Invariant: it is false if the agent does not meet
	// c's requirement, and no requirement or offer turns it from false to true.
	canTake func(c *store.Conversation, agent store.AgentHandle) bool
}

// unfilteredHeads is how many heads a search reads before it is worth building a queueLineFilter.
const unfilteredHeads = 4

// The costs of a queueLineFilter in the unit of visitsPerEntry. Reading an agent also pays for the unfiltered heads.
const visitsPerAgentRead, comparisonsPerVisit = 2, 16

// forEachHead calls do with the heads that the agent can take, in queue order, until do returns
// false. For any member, it may also pass heads that no member can take. It returns its cost in visits to members.
func (q queueLineSearch) forEachHead(s *store.State, do func(*store.Conversation) bool) (visits int) {
	filter, read := queueLineFilter{queueLineSearch: q}, 0
	s.Conversations.EachLineHead(q.team, q.without, func(head store.QueueLineHead) bool {
		if q.before.Handle != 0 && !head.Precedes(q.before) {
			return false
		}
		if read++; read > unfilteredHeads && !filter.admits(s, &head) {
			return true
		}
		c := s.Conversations.Find(head.Handle)
		return q.agent != 0 && !q.canTake(c, q.agent) || do(c)
	})
	return filter.agentsRead*visitsPerAgentRead + filter.comparisons/comparisonsPerVisit
}

// first returns the first head that each would pass on.
func (q queueLineSearch) first(s *store.State) (first store.Conversation, found bool) {
	q.forEachHead(s, func(c *store.Conversation) bool {
		first, found = *c, true
		return false
	})
	return first, found
}

// agents yields the agents for whom the search looks.
func (q queueLineSearch) agents(s *store.State) iter.Seq[store.AgentHandle] {
	return func(yield func(store.AgentHandle) bool) {
		if q.agent != 0 {
			yield(q.agent)
			return
		}
		ring := s.Members.Ring(q.team)
		if hasQueuedOverrides(s, q.team) {
			ring.After(rotation.Key{})(func(seat rotation.Seat) bool { return yield(store.AgentHandle(seat.Agent)) })
			return
		}
		ring.Eligible(rotation.Key{})(func(key rotation.Key) bool { return yield(store.AgentHandle(key.Agent)) })
	}
}

// A queueLineFilter rules out lines by their heads' index entries. It asks once for each kind of line
// which agents could take it.
type queueLineFilter struct {
	queueLineSearch
	byKind map[store.QueueLineKind][]store.AgentHandle
	kind   store.QueueLineKind // of the previous head
	takers []store.AgentHandle // byKind[kind]

	agentsRead, comparisons int
}

func (f *queueLineFilter) admits(s *store.State, head *store.QueueLineHead) bool {
	if f.byKind == nil || head.Kind != f.kind {
		f.kind, f.takers = head.Kind, f.findTakers(s, head.Kind)
	}
	f.comparisons += len(f.takers)
	return slices.ContainsFunc(f.takers, func(agent store.AgentHandle) bool { return s.Agents.Abilities.MayTake(agent, head) })
}

func (f *queueLineFilter) findTakers(s *store.State, kind store.QueueLineKind) []store.AgentHandle {
	takers, known := f.byKind[kind]
	if known {
		return takers
	}
	sample := kind.SampleConversation(f.team)
	for agent := range f.agents(s) {
		f.agentsRead++
		if f.canTake(sample, agent) {
			takers = append(takers, agent)
		}
	}
	if f.byKind == nil {
		f.byKind = map[store.QueueLineKind][]store.AgentHandle{}
	}
	f.byKind[kind] = takers
	return takers
}

// newEligibleLineSearch returns a search for what a member of team, or any member if agent is 0, can be
// assigned now. It returns false if there can be nothing.
func newEligibleLineSearch(s *store.State, team store.Team, agent store.AgentHandle) (queueLineSearch, bool) {
	eligible := func(agent store.AgentHandle) bool {
		m, member := s.Members.Lookup(team.Handle, agent)
		return member && m.Verdict == rotation.Eligible
	}
	hasOverrides := hasQueuedOverrides(s, team.Handle) // otherwise the search asks only about eligible members
	if team.AutoAssignOff || !hasOverrides && (agent != 0 && !eligible(agent) || !s.Members.HasEligible(team.Handle)) {
		return queueLineSearch{}, false
	}
	var asked *store.Conversation // a filter asks every member about the same one
	var criteria assigneeCriteria
	return queueLineSearch{team: team.Handle, agent: agent, canTake: func(c *store.Conversation, agent store.AgentHandle) bool {
		if hasOverrides && c.PolicyOverride() == (store.PolicyOverride{}) && !eligible(agent) {
			return false
		}
		if c != asked {
			asked, criteria = c, assigneeCriteriaOf(s, team.Handle, c)
		}
		return criteria.isEligible(&team, c, agent)
	}}, true
}
