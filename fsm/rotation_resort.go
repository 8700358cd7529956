package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// ResortRotation re-sorts a team's ring by the members' current names, because renaming an agent
// does not move them. The member who was next stays next. It has no effect unless the ring is
// ordered by name.
type ResortRotation struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
}

// Check implements Command.
func (c ResortRotation) Check() error {
	var check store.Checker
	check.ID("/team", string(c.Team))
	return check.Err()
}

func (c ResortRotation) apply(tx *Tx) (store.Result, error) {
	team, ok := tx.Teams.ByID(c.Team)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no team %q", c.Team)
	}
	result := store.Result{Subject: store.Subject{Noun: store.NounTeam, Handle: uint64(team.Handle)}}
	if team.Rotation.Order != store.OrderName {
		return result, nil
	}
	old := slices.Collect(tx.Members.Ring(team.Handle).After(rotation.Key{}))
	changed := false
	for _, seat := range old {
		m, _ := tx.Members.Of(team.Handle, store.AgentHandle(seat.Agent))
		agent, _ := tx.Agents.Get(m.Agent)
		if m.Rank != agent.SortKey {
			m.Rank, changed = agent.SortKey, true
			tx.Members.Put(m)
		}
	}
	if changed {
		tx.remapCursors(team, store.OrderName, old)
		team.Revision = tx.Seq
		tx.Teams.Put(team)
		tx.emit(store.Record{Event: store.RotationResorted, Team: team.Handle}, nil)
	}
	return result, nil
}

func (c ResortRotation) target(s *store.State) Target {
	row, ok := s.Teams.ByID(c.Team)
	return Target{store.NounTeam.String(), string(c.Team), ok, row.Revision, false}
}
