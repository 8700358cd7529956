package render

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// RowsRead returns the number of other rows that were read to build the view.
func (v GroupView) RowsRead() int { return len(v.Members) }

// A GroupView is a named list of agents.
type GroupView struct {
	ID       store.GroupID     `json:"id"`
	Name     string            `json:"name"`
	Members  []listedAgentView `json:"members"`  // The members, in the order listed.
	Teams    []store.TeamID    `json:"teams"`    // The ids of the teams that include the group.
	Revision uint64            `json:"revision"` // Increases with every change to this resource.

	Warnings []WarningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
}

// RevisionNumber returns the revision for the ETag.
func (v GroupView) RevisionNumber() uint64 { return v.Revision }

// A listedAgentView is an agent.
type listedAgentView struct {
	Agent *string `json:"agent"`
}

// A ParticipantView is an agent, or a group that stands for all its members.
type ParticipantView struct {
	Agent *string `json:"agent"` // The agent's id; null for a group.
	Group *string `json:"group"` // The group's id; null for an agent.
}

// ViewGroup renders a group.
func ViewGroup(v *store.State, row store.Group) GroupView {
	view := GroupView{ID: row.ID, Name: row.Name, Members: viewListedAgents(v, row.Members), Teams: []store.TeamID{}, Revision: row.Revision}
	for h := range v.Teams.OfGroup(row.Handle) {
		team, _ := v.Teams.Get(h)
		view.Teams = append(view.Teams, team.ID)
	}
	slices.Sort(view.Teams)
	return view
}

func viewListedAgents(v *store.State, agents []store.AgentHandle) []listedAgentView {
	list := make([]listedAgentView, 0, len(agents))
	for _, h := range agents {
		list = append(list, listedAgentView{AgentIDOrNull(v, h)})
	}
	return list
}

// ViewRoster renders a list of agents and groups.
func ViewRoster(v *store.State, roster store.Roster) []ParticipantView {
	list := make([]ParticipantView, 0, len(roster))
	for _, p := range roster {
		group, _ := v.Groups.Get(p.Group)
		list = append(list, ParticipantView{AgentIDOrNull(v, p.Agent), OrNull(group.ID)})
	}
	return list
}
