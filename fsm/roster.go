package fsm

import (
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
)

// A RosterEntry is an agent, or a group that stands for all its members. Set exactly one of
// `agent` and `group`.
type RosterEntry struct {
	// The id of an agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint,omitempty"`
	// The id of a group.
	Group store.GroupID `json:"group" cbor:"2,keyasint,omitempty"`
}

// checkRoster validates a roster without consulting the state. Duplicate entries are errors.
func checkRoster(c *store.Checker, pointer string, entries []RosterEntry, limit int) {
	if len(entries) > limit {
		c.Add(pointer, "too_many", "%d items, but at most %d are allowed", len(entries), limit)
		return
	}
	seen := make(map[RosterEntry]bool, len(entries))
	for i, e := range entries {
		at := fmt.Sprintf("%s/%d", pointer, i)
		switch {
		case e.Agent != "" && e.Group != "":
			c.Add(at, "ambiguous", "specify either an agent or a group, not both")
		case e == (RosterEntry{}):
			c.Add(at, "required", "an agent or a group is required")
		case e.Group != "":
			c.ID(at+"/group", string(e.Group))
		default:
			c.ID(at+"/agent", string(e.Agent))
		}
		if seen[e] && e != (RosterEntry{}) {
			resourceKind, id := e.kindAndID()
			c.Add(at+"/"+resourceKind, "duplicate", "%s %q is listed twice", resourceKind, store.ClipText(id))
		}
		seen[e] = true
	}
}

func (e RosterEntry) kindAndID() (resourceKind, id string) {
	if e.Group != "" {
		return "group", string(e.Group)
	}
	return "agent", string(e.Agent)
}

// resolveRoster converts entries to a Roster, and adds unknown references to c.
func resolveRoster(s *store.State, c *store.Checker, pointer string, entries []RosterEntry) store.Roster {
	var roster store.Roster
	for i, e := range entries {
		agent, ok := s.Agents.ByID(e.Agent)
		group, known := s.Groups.ByID(e.Group)
		if !ok && !known {
			resourceKind, id := e.kindAndID()
			c.Add(fmt.Sprintf("%s/%d/%s", pointer, i, resourceKind), "unknown_"+resourceKind, "there is no %s %q; create it first", resourceKind, id)
		}
		roster = append(roster, store.Participant{Agent: agent.Handle, Group: group.Handle})
	}
	return roster
}

// A ListedAgent is an entry in a list that accepts agents but not groups.
type ListedAgent struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
}

func checkAgentList(c *store.Checker, pointer string, list []ListedAgent, limit int) {
	entries := make([]RosterEntry, 0, len(list))
	for _, l := range list {
		entries = append(entries, RosterEntry{Agent: l.Agent})
	}
	checkRoster(c, pointer, entries, limit)
}

func resolveAgentList(s *store.State, c *store.Checker, pointer string, list []ListedAgent) []store.AgentHandle {
	var handles []store.AgentHandle
	for i, l := range list {
		agent, ok := s.Agents.ByID(l.Agent)
		if !ok {
			c.Add(fmt.Sprintf("%s/%d/agent", pointer, i), "unknown_agent", "there is no agent %q; create it first", l.Agent)
		}
		handles = append(handles, agent.Handle)
	}
	return handles
}
