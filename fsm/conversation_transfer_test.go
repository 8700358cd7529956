package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestTransferReassigns(t *testing.T) {
	both := []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}
	for name, c := range map[string]struct {
		team     store.TeamID
		reassign bool
		alone    bool
		want     int
	}{
		"a member keeps it by default":        {team: "u", want: 0},
		"another member gets it":              {team: "u", reassign: true, want: 1},
		"another member of the same team":     {team: "t", reassign: true, want: 1},
		"it returns if no one else is online": {team: "u", reassign: true, alone: true, want: 0},
	} {
		t.Run(name, func(t *testing.T) {
			l := newHarness(t)
			l.setUpTeam(2, store.RotationSettings{})
			l.mustApply(setAvailable(0), PutTeam{ID: "u", Name: "U", Members: both}, openCommand("c"))
			if !c.alone {
				l.mustApply(setAvailable(1))
			}
			l.mustApply(TransferConversation{Conversation: "c", Team: c.team, Reassign: c.reassign})
			l.wantAssignedTo("c", c.want)
			if got := l.conversation("c").Assignment.Team; got != l.teamHandle(c.team) {
				t.Errorf("the conversation is in team %d, want %s", got, c.team)
			}
		})
	}
}
