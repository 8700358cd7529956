package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func (l *harness) mustRejectWith(want store.Reason, c Command) {
	l.t.Helper()
	if r := l.apply(l.item(c))[0].Rejection; r == nil || r.Reason != want {
		l.t.Fatalf("%T: %+v, want %s", c, r, want)
	}
}

func TestSizeLimits(t *testing.T) {
	for _, test := range []struct {
		name        string
		limit       int
		put, remove func(i int) Command
	}{
		{"agents", store.MaxAgents, putAgent, func(i int) Command { return DeleteAgent{ID: agentID(i)} }},
		{"teams", store.MaxTeams, func(i int) Command { return PutTeam{ID: teamID(i), Name: "T"} }, func(i int) Command { return DeleteTeam{teamID(i)} }},
		{"groups", store.MaxGroups, func(i int) Command { return PutGroup{ID: store.GroupID(teamID(i)), Name: "G"} }, func(i int) Command { return DeleteGroup{store.GroupID(teamID(i))} }},
		{"inboxes", store.MaxInboxes, func(i int) Command { return PutInbox{ID: store.InboxID(teamID(i)), Name: "I"} }, func(i int) Command { return DeleteInbox{Inbox: store.InboxID(teamID(i))} }},
	} {
		t.Run(test.name, func(t *testing.T) {
			l := newHarness(t)
			var commands []Command
			for i := range test.limit {
				commands = append(commands, test.put(i))
			}
			l.mustApplyAll(commands)
			l.mustRejectWith(store.LimitReached, test.put(test.limit))

			l.state.Semantics = store.SizeLimitsSince - 1
			l.mustApply(test.put(test.limit))
			l.state.Semantics = store.SizeLimitsSince
			l.mustApply(test.put(0), test.remove(0))
			l.mustRejectWith(store.LimitReached, test.put(0))
			l.mustApply(test.remove(1), test.put(0))
		})
	}
}

// paddedMemberTable is a table of seats that claims to have more rows, since a million real ones take too long.
type paddedMemberTable struct {
	store.Table[store.MemberKey, store.Member]
	more int
}

func (c paddedMemberTable) Len() int { return c.Table.Len() + c.more }

func TestSeatLimit(t *testing.T) {
	l := newGroupHarness(t, 10, 3)
	l.mustApply(PutTeam{ID: "plain", Name: "P"})
	seats := l.state.Members.Table
	leave := func(room int) { l.state.Members.Table = paddedMemberTable{seats, store.MaxSeats - seats.Len() - room} }

	leave(2)
	l.mustRejectWith(store.LimitReached, PutGroupMember{"g", agentID(0)})
	l.mustRejectWith(store.LimitReached, PutTeam{ID: "new", Name: "N", Members: []TeamMember{{Group: "g"}}})
	leave(3)
	l.mustApply(PutGroupMember{"g", agentID(0)})
	l.mustRejectWith(store.LimitReached, PutMember{Team: "plain", Agent: agentID(0)})

	leave(-100)
	l.mustApply(groupOf(5, 11), DeleteGroupMember{"g", agentID(5)}, PutTeam{ID: teamID(0), Name: "Renamed", Members: []TeamMember{{Group: "g"}}})
	l.mustRejectWith(store.LimitReached, PutGroupMember{"g", agentID(5)})
}

// TestLimitsCountSeatsThatAreDue: requests cannot outrun the chores that add seats.
func TestLimitsCountSeatsThatAreDue(t *testing.T) {
	const size = 100
	l := newGroupHarness(t, size, store.MaxTeamsOfGroup)
	commands := []Command{PutGroup{ID: "h", Name: "H"}}
	for i := range store.MaxTeamsOfAgent - store.MaxTeamsOfGroup + 1 {
		commands = append(commands, PutTeam{ID: store.TeamID(fmt.Sprint("h", i)), Name: "H", Members: []TeamMember{{Group: "h"}}})
	}
	l.mustApplyAll(commands)
	seats := l.state.Members.Table
	l.state.Members.Table = paddedMemberTable{seats, store.MaxSeats - seats.Len() - 2*store.MaxTeamsOfGroup}
	l.mustApply(groupOf(1, size+2))
	l.mustRejectWith(store.TooManyTeams, PutGroupMember{"h", agentID(size + 2)})
	l.mustRejectWith(store.LimitReached, PutMember{Team: "h0", Agent: agentID(0)})
	if l.state.Chores.Len() == 0 {
		t.Error("no team was waiting")
	}
}

func TestSeatsOfChangesAreBounded(t *testing.T) {
	const size = 500
	l := newGroupHarness(t, size, 0)
	var several MakeChanges
	for i := range store.MaxSeatsOfChanges/size + 1 {
		several.Changes = append(several.Changes, NewChange(l.item(PutTeam{ID: teamID(i), Name: "T", Members: []TeamMember{{Group: "g"}}})))
	}
	if r := l.mustReject(several); r.Reason != store.LimitReached {
		t.Errorf("%+v", r)
	}
	l.mustApply(MakeChanges{several.Changes[:10]})
}
