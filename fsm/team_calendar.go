package fsm

import "github.com/rondohq/rondo/fsm/store"

// PutTeamCalendar connects a leave calendar to a team. Each member is away during the events that name them.
//
// The proposing node encrypts URL into Address, so the log never holds it in plain text.
type PutTeamCalendar struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
	// The time zone, such as `Europe/Berlin`, which determines when all-day events start and end. Required.
	Zone string `json:"zone" cbor:"2,keyasint"`

	// The secret URL of the iCalendar feed, at most 4000 bytes. It can contain a user name and a password. Its host must be
	// allowed. Required without `keep_url`.
	URL     string                `json:"url" cbor:"-"`
	Host    string                `json:"-" cbor:"3,keyasint,omitempty"`
	Address store.EncryptedSecret `json:"-" cbor:"4,keyasint,omitempty"`

	// Whether the saved URL stays. Not allowed with `url`.
	KeepURL bool `json:"keep_url" cbor:"5,keyasint,omitempty"`
	// How titles are read.
	Corrections *store.CalendarCorrections `json:"corrections" cbor:"6,keyasint,omitempty" keep:"put,command"`
}

func (c PutTeamCalendar) settings() CalendarSettings {
	return CalendarSettings{c.Zone, c.URL, c.Host, c.Address, c.KeepURL, c.Corrections}
}

// Validate implements Command.
func (c PutTeamCalendar) Validate() error {
	var check store.Validator
	check.CheckID("/team", string(c.Team))
	if c.Zone == "" {
		check.Add("/zone", "required", "a time zone is required, such as Europe/Berlin")
	}
	c.settings().check(&check)
	return check.Err()
}

func (c PutTeamCalendar) withoutGenerated() Command {
	c.Address = nil
	return c
}

func (c PutTeamCalendar) isAllowed(tx *Tx, by store.Agent) bool {
	return ResortRotation{c.Team}.isAllowed(tx, by)
}

func (c PutTeamCalendar) target(s *store.State) Target { return ResortRotation{c.Team}.target(s) }

func (c PutTeamCalendar) apply(tx *Tx) (store.Result, error) {
	team, ok := tx.Teams.ByID(c.Team)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no team %q", c.Team)
	}
	calendar, err := c.settings().AppliedTo(tx.State, team.Calendar)
	if err != nil {
		return store.Result{}, err
	}
	team.Calendar = calendar
	tx.Teams.Put(team)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}}, nil
}

// DeleteTeamCalendar disconnects a team's leave calendar. The leader then ends the absences that came from it.
type DeleteTeamCalendar struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DeleteTeamCalendar) Validate() error {
	var check store.Validator
	check.CheckID("/team", string(c.Team))
	return check.Err()
}

func (c DeleteTeamCalendar) isAllowed(tx *Tx, by store.Agent) bool {
	return ResortRotation(c).isAllowed(tx, by)
}

func (c DeleteTeamCalendar) target(s *store.State) Target { return ResortRotation(c).target(s) }

func (c DeleteTeamCalendar) apply(tx *Tx) (store.Result, error) {
	team, ok := tx.Teams.ByID(c.Team)
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "there is no team %q", c.Team)
	case team.Calendar == nil:
		return store.Result{}, store.Reject(store.NotFound, "team %q has no calendar", c.Team)
	}
	team.Calendar = nil
	tx.Teams.Put(team)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}}, nil
}
