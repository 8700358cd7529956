package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// The functions below carry ranks and cursors over when a ring is reordered.

// rankNumberFunc returns a function that gives the number by which an agent is ranked. Normally that
// is their list position. When a ring switches to least recently assigned, existing members are
// numbered from the cursor, and new members after them.
func (tx *Tx) rankNumberFunc(team store.Team, before store.RingOrder, old []rotation.Seat) func(store.Agent, uint32) uint32 {
	if team.Rotation.Order != store.OrderLeastRecent || before == store.OrderLeastRecent {
		return func(_ store.Agent, position uint32) uint32 { return position }
	}
	cursor := tx.State.CursorAt(store.CursorKey{Team: team.Handle})
	waited := make(map[uint32]uint32, len(old))
	for seat := range rotation.Seats(old).After(cursor.Key()) {
		waited[seat.Agent] = uint32(len(waited))
	}
	return func(a store.Agent, position uint32) uint32 {
		if n, stays := waited[uint32(a.Handle)]; stays {
			return n
		}
		return uint32(len(old)) + position
	}
}

// remapCursors moves each cursor to the new rank of its agent, or of the nearest remaining
// predecessor in the old ring, so that the member who was next stays next. before is the order
// of the old ring.
func (tx *Tx) remapCursors(team store.Team, before store.RingOrder, old []rotation.Seat) {
	was := team
	was.Rotation.Order = before
	for _, cursor := range slices.Collect(tx.Cursors.OfTeam(team.Handle)) {
		if cursor.Agent == 0 {
			continue // the cursor is at the start of the ring
		}
		ring, from := old, cursor.Key()
		if before == store.OrderLeastRecent && !store.TurnMovesMember(was, cursor) {
			ring, from = seatsByHandle(old), rotation.Key{Agent: uint32(cursor.Agent)}
		}
		row := store.Cursor{Team: team.Handle, Inbox: cursor.Inbox, Restriction: cursor.Restriction, UsedSeq: cursor.UsedSeq}
		if m, stays := lastMemberAtOrBefore(tx.State, team, ring, from); stays {
			row.Rank, row.Agent = m.Rank, m.Agent
		}
		if team.Rotation.Order == store.OrderLeastRecent && !store.TurnMovesMember(team, cursor) {
			row.Rank = "" // this cursor walks the members by handle
		}
		tx.Cursors.Put(row)
	}
}

// lastMemberAtOrBefore returns the last remaining member of ring at or before from, wrapping around.
func lastMemberAtOrBefore(s *store.State, team store.Team, ring []rotation.Seat, from rotation.Key) (store.Member, bool) {
	for _, seat := range slices.Backward(slices.Collect(rotation.Seats(ring).After(from))) {
		if m, stays := s.Members.Lookup(team.Handle, store.AgentHandle(seat.Agent)); stays {
			return m, true
		}
	}
	return store.Member{}, false
}

func seatsByHandle(seats []rotation.Seat) []rotation.Seat {
	list := make([]rotation.Seat, 0, len(seats))
	for _, s := range seats {
		list = append(list, rotation.Seat{Key: rotation.Key{Agent: s.Agent}})
	}
	slices.SortFunc(list, func(a, b rotation.Seat) int { return a.Compare(b.Key) })
	return list
}

// ResortRotation re-sorts a team's ring by the members' current names, because renaming an agent
// does not move them. The member who was next stays next. It has no effect unless the ring is
// ordered by name.
type ResortRotation struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c ResortRotation) Validate() error {
	var check store.Validator
	check.CheckID("/team", string(c.Team))
	return check.Err()
}

func (c ResortRotation) apply(tx *Tx) (store.Result, error) {
	team, ok := tx.Teams.ByID(c.Team)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no team %q", c.Team)
	}
	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}}
	if team.Rotation.Order != store.OrderName {
		return result, nil
	}
	old := slices.Collect(tx.Members.Ring(team.Handle).After(rotation.Key{}))
	changed := false
	for _, seat := range old {
		m, _ := tx.Members.Lookup(team.Handle, store.AgentHandle(seat.Agent))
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
	return Target{store.ResourceTeam.String(), string(c.Team), ok, row.Revision, false}
}
