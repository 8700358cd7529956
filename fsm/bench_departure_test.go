package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// BenchmarkLargeChanges measures commands that touch a great deal in one entry, on
// a state as large as the limits allow, or a tenth of it where that takes too long.
func BenchmarkLargeChanges(b *testing.B) {
	for _, bench := range []struct {
		name string
		make func(l *harness) Command
	}{
		{"group of 2000 in 20 teams grows", setUpLargeGroup},
		{"team of 2000 with credits is removed", setUpManyCredits},
		{"agent in the lists of 1000 inboxes is removed, each with a line that waits", setUpManyInboxes},
	} {
		b.Run(bench.name, func(b *testing.B) {
			l := newHarness(b)
			command := bench.make(l)
			state := l.state
			for b.Loop() {
				l.state = state.Clone()
				l.mustApply(command)
			}
		})
	}
}

func setUpLargeGroup(l *harness) Command {
	var commands []Command
	group := PutGroup{ID: "g", Name: "G"}
	for i := range store.MaxMembers {
		commands = append(commands, putAgent(i))
		group.Members = append(group.Members, ListedAgent{agentID(i)})
	}
	last := group.Members[store.MaxMembers-1].Agent
	group.Members = group.Members[:store.MaxMembers-1]
	l.mustApplyAll(append(commands, group))
	for i := range store.MaxTeamsOfGroup / 10 {
		l.mustApply(PutTeam{ID: store.TeamID(fmt.Sprint("t", i)), Name: "T", Members: []TeamMember{{Group: "g"}}})
	}
	return PutGroupMember{"g", last}
}

func setUpManyCredits(l *harness) Command {
	l.setUpTeam(store.MaxMembers, store.RotationSettings{OnReturn: "next"})
	var commands []Command
	for _, status := range []string{"available", "away", "available"} {
		for i := range store.MaxMembers {
			commands = append(commands, PutPresence{Agent: agentID(i), Status: status})
		}
	}
	l.mustApplyAll(append(commands, PutInbox{ID: "i", Name: "I"}))
	if n := l.state.Credits.Len(); n != store.MaxMembers {
		l.t.Fatalf("%d credits", n)
	}
	return DeleteTeam{"t"}
}

func setUpManyInboxes(l *harness) Command {
	l.setUpTeam(3, store.RotationSettings{})
	var commands []Command
	for i := range 1000 {
		commands = append(commands, PutInbox{ID: store.InboxID(fmt.Sprint("i", i)), Name: "I",
			Access:     []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(1)}},
			Assignment: InboxAssignment{Mode: "rotation", Team: "t"}})
	}
	for i := range 1000 {
		commands = append(commands, OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: store.InboxID(fmt.Sprint("i", i)), Contact: "p"})
	}
	l.mustApplyAll(append(commands, setAvailable(2)))
	return DeleteAgent{ID: agentID(0)}
}
