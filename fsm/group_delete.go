package fsm

import "github.com/rondohq/rondo/fsm/store"

// DeleteGroup removes a group. It is rejected while a team, inbox or schedule lists the group.
type DeleteGroup struct {
	// The id of the group.
	ID store.GroupID `json:"id" cbor:"1,keyasint"`
}

// Check implements Command.
func (c DeleteGroup) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteGroup) target(s *store.State) Target {
	row, ok := s.Groups.ByID(c.ID)
	return Target{store.NounGroup.String(), string(c.ID), ok, row.Revision, false}
}

func (c DeleteGroup) apply(tx *Tx) (store.Result, error) {
	group, ok := tx.Groups.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no group %q", c.ID)
	}
	if err := rejectIfInUse(tx.State, "group", string(c.ID), group.Handle, usesOfGroup); err != nil {
		return store.Result{}, err
	}
	group.Removed, group.Members, group.Revision = true, nil, tx.Seq
	tx.Groups.Put(group)
	tx.emit(store.Record{Event: store.GroupRemoved, Group: group.Handle}, nil)
	return store.Result{Subject: store.Subject{Noun: store.NounGroup, Handle: uint64(group.Handle)}}, nil
}
