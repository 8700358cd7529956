package verify

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// slotBehindEscalation frees ana's only slot. An escalated conversation is first in her queue, and the
// newest one waits for her as its contact's owner. Up to feature level 9, the newest gets the slot.
func slotBehindEscalation(t *testing.T, level uint32, before ...fsm.Command) []*Event {
	c := newTestCluster(t, level)
	open := func(id store.ConversationID, inbox store.InboxID, contact store.ContactID) fsm.Command {
		return fsm.OpenConversation{ID: id, Inbox: inbox, Contact: contact}
	}
	c.mustApply(putAgent("ana"), putAgent("ben"), fsm.PutPresence{Agent: "ana", Status: "available"}, fsm.PutPresence{Agent: "ben", Status: "available"},
		fsm.PutTeam{ID: "senior", Name: "S", Members: []fsm.TeamMember{{Agent: "ana"}}, Capacity: &fsm.CapacitySettings{Open: new(uint32(1))}},
		fsm.PutTeam{ID: "front", Name: "F", Members: []fsm.TeamMember{{Agent: "ben"}},
			Escalations: []fsm.EscalationSettings{{When: "no_first_reply", AfterSeconds: 5, Do: "team", Team: "senior"}}},
		fsm.PutInbox{ID: "desk", Name: "D", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "front"}},
		fsm.PutInbox{ID: "web", Name: "W", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "senior", WhenOwnerAbsent: "wait"}},
		fsm.PutContact{ID: "p", Name: "P"}, fsm.PutContact{ID: "customer", Name: "C", Owner: "ana"},
		open("busy", "web", "p"), open("escalated", "desk", "p"), open("queued", "web", "p"), open("owned", "web", "customer"))
	c.nowMs += 6000
	c.mustApply(append(before, fsm.CloseConversation{Conversation: "busy"}, fsm.BeginCheckpoint{})...)
	return c.events()
}

func TestReservedConversationKeepsQueueOrder(t *testing.T) {
	for name, events := range map[string][]*Event{
		"level 10": slotBehindEscalation(t, 10), "level 9": slotBehindEscalation(t, 9), "upgraded": slotBehindEscalation(t, 9, fsm.RaiseSemantics{To: 10}),
	} {
		if r := verifyEvents(events); !r.OK {
			t.Errorf("%s: %s", name, r.First)
		}
	}
}

// TestOvertakingByReservedConversationIsFound relabels a level 9 history as level 10, which forbids overtaking.
func TestOvertakingByReservedConversationIsFound(t *testing.T) {
	events := slotBehindEscalation(t, 9)
	events[1].Data.FoundedAt = 10 // the first numbered event
	if r := verifyEvents(events); r.OK || r.First.Check != CheckQueue || !strings.Contains(r.First.String(), "overtook escalated") {
		t.Errorf("%s: %v", r.Summary(), r.First)
	}
}

// TestOvertakingOfWhoWaitsForANamedAgentIsFound relabels a level 16 history as level 17, which forbids it.
func TestOvertakingOfWhoWaitsForANamedAgentIsFound(t *testing.T) {
	for name, setting := range map[string]fsm.Command{
		"owner": fsm.PutContact{ID: "kim", Name: "Kim", Owner: "sam"},
		"fallback": fsm.PutTeam{ID: "care", Name: "C", Members: []fsm.TeamMember{{Agent: "dan"}},
			Rotation: &store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: "sam"}}},
	} {
		for _, level := range []uint32{16, 17} {
			c := newTestCluster(t, level)
			c.mustApply(putAgent("dan"), fsm.PutAgent{ID: "sam", Name: "Sam", Limits: &fsm.LimitSettings{Open: new(uint32(1))}},
				fsm.PutPresence{Agent: "sam", Status: "available"}, fsm.PutContact{ID: "kim", Name: "Kim"}, fsm.PutContact{ID: "p", Name: "P"},
				fsm.PutTeam{ID: "care", Name: "C", Members: []fsm.TeamMember{{Agent: "dan"}}},
				fsm.PutTeam{ID: "experts", Name: "E", Members: []fsm.TeamMember{{Agent: "sam"}}},
				fsm.PutInbox{ID: "care", Name: "C", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "care"}},
				fsm.PutInbox{ID: "experts", Name: "E", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "experts"}}, setting)
			c.mustApply(fsm.OpenConversation{ID: "busy", Inbox: "experts", Contact: "p"},
				fsm.OpenConversation{ID: "older", Inbox: "care", Contact: "kim"}, fsm.OpenConversation{ID: "younger", Inbox: "experts", Contact: "p"})
			c.mustApply(fsm.CloseConversation{Conversation: "busy"}, fsm.BeginCheckpoint{})
			events := c.events()
			events[1].Data.FoundedAt = 17 // the first numbered event
			r := verifyEvents(events)
			if isFound := !r.OK && strings.Contains(r.First.String(), "overtook older"); isFound != (level == 16) || level == 17 && !r.OK {
				t.Errorf("%s at level %d: %s: %v", name, level, r.Summary(), r.First)
			}
		}
	}
}

func TestKeptPlaceIsChecked(t *testing.T) {
	c := newTestCluster(t, store.MaxFeatureLevel)
	c.mustApply(putAgent("ana"), fsm.PutPresence{Agent: "ana", Status: "available"},
		fsm.PutTeam{ID: "care", Name: "C", Members: []fsm.TeamMember{{Agent: "ana"}}},
		fsm.PutInbox{ID: "web", Name: "W", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "care"}})
	c.mustApply(fsm.ReceiveMessage{Inbox: "web", ID: "m", From: store.Sender{Address: "kim"}, MintedContact: "kim", MintedID: "kim"})
	c.nowMs += 6000
	c.mustApply(fsm.ReleaseAgent{Agent: "ana", To: "requeue"})
	c.mustApply(fsm.BeginCheckpoint{})
	if r := verifyEvents(c.events()); !r.OK {
		t.Fatal(r.First)
	}

	events := c.events()
	for _, e := range events {
		if routing := e.Data.Routing; routing != nil && routing.QueuedAt != 0 {
			routing.QueuedAt = 1
		}
	}
	if r := verifyEvents(events); r.OK || !strings.Contains(r.First.String(), "returned to the queue at position 1") {
		t.Errorf("a place from before the opening: %s: %v", r.Summary(), r.First)
	}
}

// TestOracleAcrossUpgrade checks that an upgrade with waiting conversations raises no false alarm, before or after.
func TestOracleAcrossUpgrade(t *testing.T) {
	regressions := []uint64{
		7020,  // an undo restores a place in the queue, and leads to an offer
		20062, // before level 11, a snoozed conversation does not avoid the agent whom it was taken from

		349843243, // the drain limit delays conversations that were put back, and they need slots too
	}
	for _, seed := range append(regressions, oracleSeeds()[:(*seeds+3)/4]...) {
		l := newRandomWorkloadAtLevel(t, seed, 9).run(oracleEntries / 2)
		l.mustApply(fsm.RaiseSemantics{To: store.MaxFeatureLevel})
		if r := verifyEvents(l.run(oracleEntries / 2).events()); !r.OK || l.violation != "" {
			t.Errorf("seed %d: %v %s", seed, r.First, l.violation)
			l.saveFailingEvents(seed)
		}
	}
}

// TestLongDrainIsNoIdleCapacity checks a drain that takes several seconds, while a specialist waits for the last conversation.
func TestLongDrainIsNoIdleCapacity(t *testing.T) {
	c := newTestCluster(t, store.MaxFeatureLevel)
	specialist := fsm.PutAgent{ID: "sam", Name: "Sam", Skills: []string{"rare"}}
	team := fsm.PutTeam{ID: "t", Name: "T", Members: []fsm.TeamMember{{Agent: "ana"}, {Agent: "sam"}}}
	team.Rotation = &store.RotationSettings{DrainBurst: new(uint32(0))}
	c.mustApply(fsm.PutAgent{ID: "ana", Name: "Ana", Skills: []string{"usual"}}, specialist, team, fsm.PutContact{ID: "p", Name: "P"},
		fsm.PutInbox{ID: "i", Name: "I", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "t"}})
	for i := range 4 * fsm.StepsPerEntry {
		c.mustApply(fsm.OpenConversation{
			ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p", Requires: &store.Requirement{Skill: "usual"},
		})
	}
	c.mustApply(fsm.OpenConversation{ID: "last", Inbox: "i", Contact: "p", Requires: &store.Requirement{Skill: "rare"}})
	c.apply(fsm.PutPresence{Agent: "ana", Status: "available"}, fsm.PutPresence{Agent: "sam", Status: "available"})
	for range 3 {
		c.nowMs += 2 * timerSlackMs
		c.apply()
	}
	stopped := c.events()
	c.mustApply(fsm.BeginCheckpoint{})
	if r := verifyEvents(c.events()); !r.OK {
		t.Errorf("the drain is rejected: %v", r.First)
	}

	for i := range 4 { // time passes, and the drain does not continue
		c.nowMs += 2 * timerSlackMs
		c.mustApply(fsm.PutContact{ID: "p", Name: fmt.Sprint("P", i)})
	}
	events := c.events()
	for _, e := range events[len(events)-4:] {
		e.Data.Number = stopped[len(stopped)-1].Data.Number + 1
		stopped = append(stopped, e)
	}
	if got := fmt.Sprint(verifyEvents(stopped).First); !strings.Contains(got, "last kept waiting") {
		t.Errorf("a drain that has stopped has the violation %s, want one about the last conversation", got)
	}
}
