package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// RefreshZone replaces the UTC offsets of a team's time zone. The leader proposes it when its time
// zone data disagrees with them. It has no effect if the team has another zone by now.
type RefreshZone struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
	// The zone and its new offsets.
	Zone store.Zone `json:"zone" cbor:"2,keyasint"`
}

// Check implements Command.
func (c RefreshZone) Check() error {
	var check store.Checker
	check.ID("/team", string(c.Team))
	checkZone(&check, c.Zone.Name, c.Zone.Offsets)
	return check.Err()
}

func (c RefreshZone) target(s *store.State) Target { return ResortRotation{c.Team}.target(s) }

// The cluster refreshes zones itself; no agent other than an admin can.
func (RefreshZone) isAllowed(*Tx, store.Agent) bool { return false }

func (c RefreshZone) apply(tx *Tx) (store.Result, error) {
	team, ok := tx.Teams.ByID(c.Team)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no team %q", c.Team)
	}
	if team.Zone != nil && team.Zone.Name == c.Zone.Name && !slices.Equal(team.Zone.Offsets, c.Zone.Offsets) {
		team.Zone = &c.Zone
		tx.changeTeam(team)
		tx.updateTeamEligibility(team)
	}
	return store.Result{Subject: store.Subject{Noun: store.NounTeam, Handle: uint64(team.Handle)}}, nil
}
