package store

import (
	"iter"

	"github.com/rondohq/rondo/fsm/feature"
)

// Limits of a cluster's configuration, from feature level 6. They bound the commands that visit
// every row of a table. Only growth is rejected: a cluster that is already beyond a limit can
// still edit and remove what it has. Removed rows do not count.
const (
	MaxAgents  = 50_000
	MaxTeams   = 10_000
	MaxInboxes = 10_000
	MaxGroups  = 10_000
	MaxSeats   = 1_000_000 // members of all teams together, with groups expanded
)

// rejectIfTableFull rejects a new row in a table that is at its limit. stored includes removed rows.
func rejectIfTableFull[V any](s *State, plural string, limit, stored int, rows iter.Seq[V], removed func(V) bool) error {
	if !s.Has(feature.SizeLimits) || stored < limit {
		return nil
	}
	n := 0
	for row := range rows {
		if !removed(row) {
			n++
		}
	}
	if n < limit {
		return nil
	}
	return Reject(LimitReached, "the cluster has %d %s, and the limit is %d; remove some that are no longer needed", n, plural, limit)
}

// CheckMaxAgents returns a rejection if the cluster has MaxAgents agents.
func (s *State) CheckMaxAgents() error {
	return rejectIfTableFull(s, "agents", MaxAgents, s.Agents.Len(), s.Agents.All(), func(a Agent) bool { return a.Removed })
}

// CheckMaxTeams returns a rejection if the cluster has MaxTeams teams.
func (s *State) CheckMaxTeams() error {
	return rejectIfTableFull(s, "teams", MaxTeams, s.Teams.Len(), s.Teams.All(), func(t Team) bool { return t.Removed })
}

// CheckMaxInboxes returns a rejection if the cluster has MaxInboxes inboxes.
func (s *State) CheckMaxInboxes() error {
	return rejectIfTableFull(s, "inboxes", MaxInboxes, s.Inboxes.Len(), s.Inboxes.All(), func(i Inbox) bool { return i.Removed })
}

// CheckMaxGroups returns a rejection if the cluster has MaxGroups groups.
func (s *State) CheckMaxGroups() error {
	return rejectIfTableFull(s, "groups", MaxGroups, s.Groups.Len(), s.Groups.All(), func(g Group) bool { return g.Removed })
}

// HasRoomForSeats is a cheap test that more seats certainly stay within MaxSeats.
func (s *State) HasRoomForSeats(more int) bool {
	return s.Members.Len()+len(s.TeamsAwaitingMemberSync())*MaxMembers+more <= MaxSeats
}

// SeatCountAfterSync returns how many seats a team has once it is reseated.
func (s *State) SeatCountAfterSync(team Team) int {
	if s.AwaitsMemberSync(team.Handle) {
		return len(team.Roster.EntryIndexes(s, nil))
	}
	return int(team.Members)
}

// CheckMaxSeats rejects growth beyond MaxSeats. Seats that jobs have yet to add count.
func (s *State) CheckMaxSeats(more int) error {
	if !s.Has(feature.SizeLimits) || more <= 0 || s.HasRoomForSeats(more) {
		return nil
	}
	total := s.Members.Len() + more
	for _, handle := range s.TeamsAwaitingMemberSync() {
		team, _ := s.Teams.Get(handle)
		total += s.SeatCountAfterSync(team) - int(team.Members)
	}
	if total <= MaxSeats {
		return nil
	}
	return Reject(LimitReached, "all teams together would have %d members, and the limit is %d; remove members or teams that are no longer needed", total, MaxSeats)
}

// MaxZoneOffsets limits the UTC offsets of a TimeZone.
const MaxZoneOffsets = 200
