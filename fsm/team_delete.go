package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// DeleteTeam deletes a team that nothing routes to any more. Its queued conversations are routed
// again by their inboxes. Assigned conversations keep their assignee.
type DeleteTeam struct {
	// The id of the team.
	ID store.TeamID `json:"id" cbor:"1,keyasint"`
}

// Check implements Command.
func (c DeleteTeam) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteTeam) target(s *store.State) Target {
	row, ok := s.Teams.ByID(c.ID)
	return Target{store.NounTeam.String(), string(c.ID), ok, row.Revision, false}
}

func (c DeleteTeam) apply(tx *Tx) (store.Result, error) {
	team, ok := tx.Teams.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no team %q", c.ID)
	}
	if err := rejectIfInUse(tx.State, "team", string(c.ID), team.Handle, usesOfTeam); err != nil {
		return store.Result{}, err
	}
	for _, s := range slices.Collect(tx.Members.Ring(team.Handle).After(rotation.Key{})) {
		tx.deleteMemberRow(team.Handle, store.AgentHandle(s.Agent))
	}
	tx.seatBudget.spent += int(team.Members)
	team.Removed, team.Members, team.Roster, team.Supervisors, team.Revision = true, 0, nil, nil, tx.Seq
	team.Deserted, team.LastSuccessor = false, 0
	tx.Teams.Put(team)
	tx.emit(store.Record{Event: store.TeamRemoved, Team: team.Handle}, nil)
	tx.startJob(store.Chore{Kind: store.ChoreRehome, Team: team.Handle, Because: store.TeamRemoved})
	return store.Result{Subject: store.Subject{Noun: store.NounTeam, Handle: uint64(team.Handle)}, Warnings: ruleReferenceWarnings(tx.State, store.NounTeam, string(team.ID))}, nil
}
