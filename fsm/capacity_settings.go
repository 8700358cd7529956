package fsm

import (
	"cmp"
	"maps" //tidy:ordered its keys are sorted before they are looked at
	"slices"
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
	Agents map[AgentID]uint32 `json:"agents" cbor:"2,keyasint,omitempty"`
}

func (l *LimitSettings) check(c *checker) {
	if l != nil {
		checkLimit(c, "/limits/open", l.Open)
	}
}

func (l *LimitSettings) resolve() Limits {
	if l == nil {
		return Limits{}
	}
	return Limits{Open: valueOr(l.Open, 0), BindsPeople: l.BindsPeople}
}

func checkLimit(c *checker, pointer string, n *uint32) {
	if n != nil && (*n < 1 || *n > MaxOpenLimit) {
		c.add(pointer, "out_of_range", "%d is out of range; it must be from 1 to %d, or null for no limit", *n, MaxOpenLimit)
	}
}

func (s *CapacitySettings) check(c *checker) {
	if s == nil {
		return
	}
	checkLimit(c, "/capacity/open", s.Open)
	checkAgentLimits(c, "/capacity/agents", s.Agents, MaxOpenLimit)
}

func checkAgentLimits(c *checker, pointer string, limits map[AgentID]uint32, most uint32) {
	if limited(c, pointer, len(limits), MaxMembers) {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(limits)) {
		at := pointer + "/" + clip(string(id))
		c.id(at, string(id))
		if n := limits[id]; n < 1 || n > most {
			c.add(at, "out_of_range", "%d is out of range; it must be from 1 to %d, or omit the agent to use the default limit", n, most)
		}
	}
}

// resolve converts the settings to a Capacity and reports unknown agents to c.
func (s *CapacitySettings) resolve(state *State, c *checker) (row Capacity) {
	if s == nil {
		return row
	}
	return Capacity{valueOr(s.Open, 0), resolveAgentLimits(state, c, "/capacity/agents", s.Agents)}
}

func resolveAgentLimits(s *State, c *checker, pointer string, limits map[AgentID]uint32) (list []AgentLimit) {
	for _, id := range slices.Sorted(maps.Keys(limits)) {
		agent, ok := s.Agents.ByID(id)
		if !ok {
			c.add(pointer+"/"+string(id), "unknown_agent", "there is no agent %q; create it first", id)
		}
		list = append(list, AgentLimit{Agent: agent.Handle, Open: limits[id]})
	}
	slices.SortFunc(list, func(a, b AgentLimit) int { return cmp.Compare(a.Agent, b.Agent) })
	return list
}

// leaveLimits removes the agent's overrides from all capacities and rate limits.
func leaveLimits(tx *Tx, agent Agent) {
	names := func(c Capacity) bool {
		return slices.ContainsFunc(c.Agents, func(l AgentLimit) bool { return l.Agent == agent.Handle })
	}
	for _, team := range slices.Collect(tx.Teams.FromID("")) {
		if rate := (Capacity{Agents: team.Rate.Agents}); names(team.Capacity) || names(rate) {
			team.Capacity, team.Rate.Agents = team.Capacity.without(agent.Handle), rate.without(agent.Handle).Agents
			if !team.Rate.Limits() {
				team.Rate = Rate{}
			}
			changeTeam(tx, team)
		}
	}
	for _, inbox := range slices.Collect(tx.Inboxes.FromID("")) {
		if names(inbox.Capacity) {
			inbox.Capacity = inbox.Capacity.without(agent.Handle)
			keepInbox(tx, inbox)
		}
	}
}
