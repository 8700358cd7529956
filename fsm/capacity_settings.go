package fsm

import (
	"cmp"
	"maps" //tidy:ordered its keys are sorted before they are looked at
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// MaxOpenLimit is the largest capacity that can be configured.
const MaxOpenLimit = 100_000

// LimitSettings is an agent's overall capacity.
//
// It is the input form of Limits. A limit of 0 is rejected: presence is the way to stop all
// assignments.
type LimitSettings struct {
	// The maximum number of open conversations in total, from 1 to 100000. Null or omitted means
	// no limit.
	Open *uint32 `json:"open" cbor:"1,keyasint,omitempty"`
	// Whether the agent is also prevented from claiming conversations beyond any limit that
	// applies to them: their own, a team's or an inbox's. Supervisors can still assign more. The
	// default is false.
	BindsPeople bool `json:"binds_people" cbor:"2,keyasint,omitempty" since:"3"`
}

// CapacitySettings limits how many open conversations of a team or inbox each agent can have
// before automatic assignment skips them. A person can exceed the limit, and gets a warning.
//
// It is the input form of Capacity.
type CapacitySettings struct {
	// The limit for every agent, from 1 to 100000. Null or omitted means no limit.
	Open *uint32 `json:"open" cbor:"1,keyasint,omitempty"`
	// Limits for individual agents, by agent id, that override `open`. Each is from 1 to 100000.
	Agents map[store.AgentID]uint32 `json:"agents" cbor:"2,keyasint,omitempty"`
}

func (l *LimitSettings) check(c *store.Checker) {
	if l != nil {
		checkLimit(c, "/limits/open", l.Open)
	}
}

func (l *LimitSettings) resolve() store.Limits {
	if l == nil {
		return store.Limits{}
	}
	return store.Limits{Open: store.ValueOr(l.Open, 0), BindsPeople: l.BindsPeople}
}

func checkLimit(c *store.Checker, pointer string, n *uint32) {
	if n != nil && (*n < 1 || *n > MaxOpenLimit) {
		c.Add(pointer, "out_of_range", "%d is out of range; it must be from 1 to %d, or null for no limit", *n, MaxOpenLimit)
	}
}

func (s *CapacitySettings) check(c *store.Checker) {
	if s == nil {
		return
	}
	checkLimit(c, "/capacity/open", s.Open)
	checkAgentLimits(c, "/capacity/agents", s.Agents, MaxOpenLimit)
}

func checkAgentLimits(c *store.Checker, pointer string, limits map[store.AgentID]uint32, limit uint32) {
	if store.CheckLimit(c, pointer, len(limits), store.MaxMembers) {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(limits)) {
		at := pointer + "/" + store.ClipText(string(id))
		c.ID(at, string(id))
		if n := limits[id]; n < 1 || n > limit {
			c.Add(at, "out_of_range", "%d is out of range; it must be from 1 to %d, or omit the agent to use the default limit", n, limit)
		}
	}
}

// resolve converts the settings to a Capacity and reports unknown agents to c.
func (s *CapacitySettings) resolve(state *store.State, c *store.Checker) (row store.Capacity) {
	if s == nil {
		return row
	}
	return store.Capacity{Open: store.ValueOr(s.Open, 0), Agents: resolveAgentLimits(state, c, "/capacity/agents", s.Agents)}
}

func resolveAgentLimits(s *store.State, c *store.Checker, pointer string, limits map[store.AgentID]uint32) (list []store.AgentLimit) {
	for _, id := range slices.Sorted(maps.Keys(limits)) {
		agent, ok := s.Agents.ByID(id)
		if !ok {
			c.Add(pointer+"/"+string(id), "unknown_agent", "there is no agent %q; create it first", id)
		}
		list = append(list, store.AgentLimit{Agent: agent.Handle, Open: limits[id]})
	}
	slices.SortFunc(list, func(a, b store.AgentLimit) int { return cmp.Compare(a.Agent, b.Agent) })
	return list
}

// removeAgentLimits removes the agent's overrides from all capacities and rate limits.
func (tx *Tx) removeAgentLimits(agent store.Agent) {
	names := func(c store.Capacity) bool {
		return slices.ContainsFunc(c.Agents, func(l store.AgentLimit) bool { return l.Agent == agent.Handle })
	}
	for _, team := range slices.Collect(tx.Teams.FromID("")) {
		if rate := (store.Capacity{Agents: team.Rate.Agents}); names(team.Capacity) || names(rate) {
			team.Capacity, team.Rate.Agents = team.Capacity.Without(agent.Handle), rate.Without(agent.Handle).Agents
			if !team.Rate.Limits() {
				team.Rate = store.Rate{}
			}
			tx.changeTeam(team)
		}
	}
	for _, inbox := range slices.Collect(tx.Inboxes.FromID("")) {
		if names(inbox.Capacity) {
			inbox.Capacity = inbox.Capacity.Without(agent.Handle)
			tx.storeInbox(inbox)
		}
	}
}
