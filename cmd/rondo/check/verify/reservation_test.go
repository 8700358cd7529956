package verify

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestOvertakenReservationIsReported uses a real fault: at feature level 11, raising a team's capacity did not
// serve an owner or default assignee outside the team.
func TestOvertakenReservationIsReported(t *testing.T) {
	assignments := map[store.AgentID]fsm.InboxAssignment{
		"ana": {Mode: "rotation", Team: "t", WhenOwnerAbsent: "wait"},
		"":    {Mode: "default_assignee", Team: "t", Agent: "ana"},
	}
	for owner, assignment := range assignments {
		for _, capacity := range []uint32{2, 9} {
			t.Run(fmt.Sprint(assignment.Mode, capacity), func(t *testing.T) {
				r := verifyEvents(raiseCapacityOfWaitingOwner(newTestCluster(t, 11), owner, assignment, capacity))
				if r.OK || !strings.Contains(fmt.Sprint(r.First), "overtook second (priority 0), which was waiting for ana") {
					t.Errorf("at level 11: %s", r.Summary())
				}
				r = verifyEvents(raiseCapacityOfWaitingOwner(newTestCluster(t, store.MaxFeatureLevel), owner, assignment, capacity))
				if !r.OK {
					t.Error(r.First)
				}
			})
		}
	}
}

func raiseCapacityOfWaitingOwner(c *testCluster, owner store.AgentID, assignment fsm.InboxAssignment, capacity uint32) []*Event {
	open := func(id store.ConversationID) fsm.Command {
		return fsm.OpenConversation{ID: id, Inbox: "i", Contact: "kim"}
	}
	team := func(open uint32) fsm.Command {
		return fsm.PutTeam{ID: "t", Name: "T", Capacity: &fsm.CapacitySettings{Open: &open}}
	}
	c.mustApply(putAgent("ana"), fsm.PutPresence{Agent: "ana", Status: "available"}, team(1),
		fsm.PutInbox{ID: "i", Name: "I", Assignment: assignment}, fsm.PutContact{ID: "kim", Name: "Kim", Owner: owner},
		open("first"), open("second"), team(capacity), open("third"))
	for i := range 3 {
		c.nowMs += 2 * timerSlackMs
		c.mustApply(putAgent(store.AgentID(fmt.Sprint("later", i))))
	}
	return c.events()
}
