package store

import (
	"cmp"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/feature"
)

// A Roster is a list of agents and groups, as configured. Groups are expanded on use, so a
// roster follows later changes to them.
type Roster []RosterEntry

// A RosterEntry is an agent or a group, never both.
type RosterEntry struct {
	_     struct{} `cbor:",toarray"`
	Agent AgentHandle
	Group GroupHandle
}

// ExpandRoster returns the agents of a roster in order, each at their first occurrence. The members of
// a group are sorted by name.
func ExpandRoster(s *State, roster Roster) []Agent {
	var list []Agent
	seen := make(map[AgentHandle]bool, len(roster))
	for _, p := range roster {
		unseen := slices.DeleteFunc(slices.Clone(p.agents(s, nil)), func(h AgentHandle) bool { return seen[h] })
		for _, handle := range s.sortAgentsByName(unseen) {
			if agent, ok := s.Agents.GetUnlessRemoved(handle); ok {
				seen[handle] = true
				list = append(list, agent)
			}
		}
	}
	return list
}

// Expand returns the distinct agents of the roster, with groups expanded.
func (r Roster) Expand(s *State) []Agent { return ExpandRoster(s, r) }

// Handles returns the distinct agents of the roster in handle order. For changed, see
// Participant.agents.
func (r Roster) Handles(s *State, changed *Group) (list []AgentHandle) {
	for _, p := range r {
		list = append(list, p.agents(s, changed)...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// agents returns the agents that a participant stands for. If changed is not nil, it replaces
// the stored row of its group.
func (p RosterEntry) agents(s *State, changed *Group) []AgentHandle {
	switch {
	case p.Group == 0:
		return []AgentHandle{p.Agent}
	case changed != nil && changed.Handle == p.Group:
		return changed.Members
	}
	group, _ := s.Groups.Get(p.Group)
	return group.Members
}

// EntryIndexes maps each agent of a roster to the index of the first entry that includes them. For
// changed, see RosterEntry.agents.
func (r Roster) EntryIndexes(s *State, changed *Group) map[AgentHandle]int {
	entries := map[AgentHandle]int{}
	for i, p := range slices.Backward(r) {
		if _, shown := s.Agents.GetUnlessRemoved(p.Agent); shown || p.Group != 0 { // groups hold no removed agents
			for _, agent := range p.agents(s, changed) {
				entries[agent] = i
			}
		}
	}
	return entries
}

// EntryIndexOf returns the index of the first entry that includes an agent, or -1.
func (r Roster) EntryIndexOf(s *State, agent AgentHandle) int {
	groups := slices.Collect(s.Groups.OfAgent(agent))
	return slices.IndexFunc(r, func(p RosterEntry) bool {
		_, through := slices.BinarySearch(groups, p.Group)
		return through || p.Agent == agent
	})
}

// MaxAgents is an upper bound of the number of agents in a roster once a group has changed.
func (r Roster) MaxAgents(s *State, changed Group) (n int) {
	for _, p := range r {
		n += len(p.agents(s, &changed))
	}
	return n
}

// sortAgentsByName returns agents sorted by the collation keys of their names.
func (s *State) sortAgentsByName(agents []AgentHandle) []AgentHandle {
	list := make([]NameKey, 0, len(agents))
	for _, handle := range agents {
		agent, _ := s.Agents.Get(handle)
		list = append(list, NameKey{agent.SortKey, handle})
	}
	slices.SortFunc(list, NameKey.Compare)
	sorted := make([]AgentHandle, 0, len(list))
	for _, at := range list {
		sorted = append(sorted, at.Handle)
	}
	return sorted
}

// HasGroup reports whether the roster includes a group.
func (r Roster) HasGroup() bool {
	return slices.ContainsFunc(r, func(p RosterEntry) bool { return p.Group != 0 })
}

// ListsDirectly reports whether the roster names agent directly, rather than through a group.
func (r Roster) ListsDirectly(agent AgentHandle) bool {
	return slices.Contains(r, RosterEntry{Agent: agent})
}

// WithoutAgent returns a copy of the roster without the direct entry for agent.
func (r Roster) WithoutAgent(agent AgentHandle) Roster {
	return slices.DeleteFunc(slices.Clone(r), func(p RosterEntry) bool { return p == RosterEntry{Agent: agent} })
}

// A group can be in many large teams, so one change of it can touch hundreds of thousands of
// seats. From feature level 6 an entry reseats teams only until its budget is spent, and
// leaves a JobSyncMembers for each remaining team.
//
// Invariant: a team's seats are those of its expanded roster, unless it has a JobSyncMembers.

const (
	// SeatsPerEntry is the budget, in seats visited. The team that exhausts it is finished.
	SeatsPerEntry = 2048

	// CostOfTeam is the fixed cost of changing a team, in seats. One agent can join or leave
	// all of their teams within the budget.
	CostOfTeam = SeatsPerEntry / MaxTeamsOfAgent

	// MaxSeatsOfChanges bounds the seats that one MakeChanges rewrites. Its changes are atomic,
	// so they cannot be spread over entries.
	MaxSeatsOfChanges = 20_000
)

// SyncMembersJob returns the job that brings a team's members up to date with its groups.
func SyncMembersJob(team TeamHandle) Job {
	return Job{Kind: JobSyncMembers, Team: team, Trigger: GroupChanged}
}

// AwaitsMemberSync reports whether the team has a pending SyncMembersJob.
func (s *State) AwaitsMemberSync(team TeamHandle) bool {
	_, ok := s.Jobs.Get(SyncMembersJob(team).Key())
	return ok
}

// TeamsAwaitingMemberSync returns the teams that have a JobSyncMembers.
func (s *State) TeamsAwaitingMemberSync() (teams []TeamHandle) {
	for c := range s.Jobs.From(JobKey{Kind: JobSyncMembers}) {
		if c.Kind != JobSyncMembers {
			break
		}
		teams = append(teams, c.Team)
	}
	return teams
}

// The seats of a team are listed in the order of its roster, and the members of a group by name.
// Numbering them would make one new member of a group renumber everybody behind them. So from
// feature level 6 a team with groups does not maintain Member.Position: its newest revision
// holds the order, and its ranks do not depend on other members.

// IgnoresMemberPositions reports whether Member.Position is meaningless in a team.
func (s *State) IgnoresMemberPositions(team Team) bool {
	return s.Has(feature.SeatBudget) && team.Roster != nil
}

// MembersInListOrder computes the listing of a team from its seats.
func (s *State) MembersInListOrder(team Team) []AgentHandle {
	seats := s.MembersOf(team.Handle)
	list := make([]AgentHandle, 0, len(seats))
	if !s.IgnoresMemberPositions(team) {
		slices.SortStableFunc(seats, func(a, b Member) int { return cmp.Compare(a.Position, b.Position) })
		for _, m := range seats {
			list = append(list, m.Agent)
		}
		return list
	}
	entries, ranks := team.Roster.EntryIndexes(s, nil), make(map[AgentHandle]NameKey, len(seats))
	for _, m := range seats {
		agent, _ := s.Agents.Get(m.Agent)
		list, ranks[m.Agent] = append(list, m.Agent), NameKey{RosterRank(entries[m.Agent], agent), m.Agent}
	}
	slices.SortFunc(list, func(a, b AgentHandle) int { return ranks[a].Compare(ranks[b]) })
	return list
}

// RosterRank sorts an agent by the index of the roster entry that seats them, then by name. It
// is always longer than a PositionRank.
func RosterRank(entry int, agent Agent) cbor.ByteString {
	return PositionRank(uint32(entry)) + "/" + agent.SortKey
}
