package backup

import (
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// An AgentAccess is a decision about whether an agent has access.
type AgentAccess struct {
	ID      string    `json:"id"`
	Created time.Time `json:"created"` // tells apart the people who have had the id
	Granted time.Time `json:"granted"` // the latest creation or reinstatement; a removal ends no later grant
	Removed bool      `json:"removed"` // deleted or suspended; otherwise the entry supersedes earlier removals
	Time    time.Time `json:"time"`
	Origin
}

// readAgentAccess reads an agent's revisions. It returns an entry for each time that the id was created, oldest first.
func readAgentAccess(s *store.State, agent store.Agent) []AgentAccess {
	revisions := slices.Collect(s.Revisions.OfResource(store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}))
	created := timeOf(agent.CreatedMs)
	current := AgentAccess{ID: string(agent.ID), Created: created, Granted: created, Time: created}
	isGrantUnknown := len(revisions) >= store.MaxRevisions
	if isGrantUnknown { // a reinstatement may be among the dropped revisions
		current.Granted = timeOf(revisions[0].TimeMs)
	}
	var former []AgentAccess
	wasDeleted := false
	for _, revision := range revisions {
		row, _ := store.DecodeRevisionRow[store.Agent](revision) // this state has written it
		at := timeOf(revision.TimeMs)
		if wasDeleted && !row.Removed {
			former = append(former, current)
			current = AgentAccess{ID: current.ID, Created: at, Granted: at, Time: at}
		}
		wasDeleted = row.Removed
		isRemoved := row.Removed || row.Suspended
		wasKept := revision.Actor == store.RestoreActor && !isRemoved // see fsm.KeptAgent
		if isRemoved == current.Removed && !wasKept {
			continue
		}
		if !at.After(current.Time) { // times order the decisions, and a kept agent's is from another cluster's clock
			at = current.Time.Add(time.Millisecond)
		}
		current.Removed, current.Time = isRemoved, at
		if !isRemoved || isGrantUnknown {
			current.Granted, isGrantUnknown = at, false
		}
	}
	return append(former, current)
}

// listAgentAccess lists the agents who were removed or reinstated.
func listAgentAccess(s *store.State, origin Origin) (list []AgentAccess) {
	for agent := range s.Agents.All() {
		for _, access := range readAgentAccess(s, agent) {
			if access.Removed || access.Time.After(access.Created) {
				access.Origin = origin
				list = append(list, access)
			}
		}
	}
	return list
}

// AgentsToSuspend returns the agents who have an access in s that the list has ended.
func (r ErasureAndRevocationList) AgentsToSuspend(s *store.State) []store.AgentID {
	return r.selectAgents(s, func(own, listed AgentAccess) bool {
		return listed.Removed && !own.Removed && !own.Granted.After(listed.Granted)
	})
}

// AgentsToReinstate returns the agents who are removed in s, and whom the list has reinstated since.
func (r ErasureAndRevocationList) AgentsToReinstate(s *store.State) []store.AgentID {
	return r.selectAgents(s, func(own, listed AgentAccess) bool {
		return !listed.Removed && own.Removed && listed.Time.After(own.Time)
	})
}

// selectAgents compares each agent's latest decision in s with the listed ones that no later entry reverses.
func (r ErasureAndRevocationList) selectAgents(s *store.State, matches func(own, listed AgentAccess) bool) (ids []store.AgentID) {
	decisions := map[string][]AgentAccess{}
	for _, a := range r.Agents {
		decisions[a.ID] = append(decisions[a.ID], a)
	}
	for agent := range s.Agents.All() {
		listed := decisions[string(agent.ID)]
		if len(listed) == 0 {
			continue
		}
		history := readAgentAccess(s, agent)
		own := history[len(history)-1]
		// Once the revision that reused an id is dropped, only the row's first creation is known.
		listed = slices.DeleteFunc(listed, func(a AgentAccess) bool {
			return !a.Created.Equal(own.Created) && !a.Created.Equal(timeOf(agent.CreatedMs))
		})
		isSelected := slices.ContainsFunc(listed, func(a AgentAccess) bool {
			reverses := func(later AgentAccess) bool { return later.Removed != a.Removed && later.Time.After(a.Time) }
			return matches(own, a) && !slices.ContainsFunc(listed, reverses)
		})
		if isSelected {
			ids = append(ids, agent.ID)
		}
	}
	slices.Sort(ids)
	return ids
}
