package fsm

import "github.com/rondohq/rondo/fsm/store"

// PutGroup creates or replaces a group. Changes to its members apply wherever the group is
// listed.
//
// For when teams are updated, see seat_budget.go.
type PutGroup struct {
	// The id of the group.
	ID store.GroupID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// The agents in the group, at most 2000.
	Members []ListedAgent `json:"members" cbor:"3,keyasint,omitempty"`
}

// Check implements Command.
func (c PutGroup) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	check.Name("/name", c.Name)
	checkAgentList(&check, "/members", c.Members, store.MaxMembers)
	return check.Err()
}

func (c PutGroup) target(s *store.State) Target {
	row, ok := s.Groups.ByID(c.ID)
	return Target{store.NounGroup.String(), string(c.ID), ok, row.Revision, true}
}

func (c PutGroup) apply(tx *Tx) (store.Result, error) {
	var check store.Checker
	members := resolveAgentList(tx.State, &check, "/members", c.Members)
	if err := check.As(store.UnknownReference); err != nil {
		return store.Result{}, err
	}
	old, known := tx.Groups.ByID(c.ID)
	if !known {
		old, _ = tx.Groups.EverByID(c.ID)
		if err := store.RefuseAnotherGroup(tx.State); err != nil {
			return store.Result{}, err
		}
	}
	row := old
	row.ID, row.Name, row.Members, row.Removed = c.ID, c.Name, members, false
	if err := tx.rejectAtGroupLimit(row.Handle, members); err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectGroupOverLimits(old, row); err != nil {
		return store.Result{}, err
	}

	if row.Handle == 0 {
		row.Handle = store.GroupHandle(tx.MintSmall())
	}
	if !store.SameRow(row, old) {
		tx.changeGroup(old, row)
	}
	return store.Result{Created: !known, Subject: store.Subject{Noun: store.NounGroup, Handle: uint64(row.Handle)}}, nil
}

// findGroupAndAgent looks up a group and an agent.
func (tx *Tx) findGroupAndAgent(group store.GroupID, agent store.AgentID) (store.Group, store.Agent, error) {
	g, ok := tx.Groups.ByID(group)
	if !ok {
		return g, store.Agent{}, store.Reject(store.NotFound, "there is no group %q", group)
	}
	a, ok := tx.Agents.ByID(agent)
	if !ok {
		return g, a, store.Reject(store.NotFound, "there is no agent %q", agent)
	}
	return g, a, nil
}
