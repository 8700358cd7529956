package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// PutGroupMember adds one agent to a group, without overwriting concurrent changes to its other
// members.
type PutGroupMember struct {
	// The id of the group.
	Group store.GroupID `json:"group" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// Check implements Command.
func (c PutGroupMember) Check() error { return checkGroupMember(c.Group, c.Agent) }

func checkGroupMember(group store.GroupID, agent store.AgentID) error {
	var check store.Checker
	check.ID("/group", string(group))
	check.ID("/agent", string(agent))
	return check.Err()
}

func (c PutGroupMember) target(s *store.State) Target {
	return groupMemberTarget(s, c.Group, c.Agent, true)
}
func (c DeleteGroupMember) target(s *store.State) Target {
	return groupMemberTarget(s, c.Group, c.Agent, false)
}

// groupMemberTarget returns the Target of a group membership, which has the group's revision.
func groupMemberTarget(s *store.State, group store.GroupID, agent store.AgentID, creates bool) Target {
	g, ok := s.Groups.ByID(group)
	a, known := s.Agents.ByID(agent)
	return Target{"member", string(agent), ok && known && g.Has(a.Handle), g.Revision, creates && ok && known}
}

func (c PutGroupMember) apply(tx *Tx) (store.Result, error) {
	old, agent, err := tx.findGroupAndAgent(c.Group, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	result := store.Result{Subject: store.Subject{Noun: store.NounGroup, Handle: uint64(old.Handle)}}
	if old.Has(agent.Handle) {
		return result, nil
	}
	if len(old.Members) >= store.MaxMembers {
		return store.Result{}, store.Reject(store.TeamFull, "group %q already has the maximum of %d members", old.ID, len(old.Members))
	}
	row := old
	row.Members = append(slices.Clone(old.Members), agent.Handle)
	if err := tx.rejectAtGroupLimit(row.Handle, []store.AgentHandle{agent.Handle}); err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectGroupOverLimits(old, row); err != nil {
		return store.Result{}, err
	}
	tx.changeGroup(old, row)
	result.Created = true
	return result, nil
}

// DeleteGroupMember removes one agent from a group, and from every team that the agent is in
// only through that group. The agent keeps their conversations.
type DeleteGroupMember struct {
	// The id of the group.
	Group store.GroupID `json:"group" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// Check implements Command.
func (c DeleteGroupMember) Check() error { return checkGroupMember(c.Group, c.Agent) }

func (c DeleteGroupMember) apply(tx *Tx) (store.Result, error) {
	old, agent, err := tx.findGroupAndAgent(c.Group, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	if !old.Has(agent.Handle) {
		return store.Result{}, store.Reject(store.NotFound, "agent %q is not in group %q", agent.ID, old.ID)
	}
	tx.changeGroup(old, old.Without(agent.Handle))
	return store.Result{Subject: store.Subject{Noun: store.NounGroup, Handle: uint64(old.Handle)}}, nil
}
