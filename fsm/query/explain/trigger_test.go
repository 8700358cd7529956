package explain

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Ann has one slot. Whatever happens to c1, the explanation of the queued c2 must not say that it happened to c2.
func TestFreedSlotIsNotDescribedAsAnEventOfTheQueuedConversation(t *testing.T) {
	inAnHour := time.UnixMilli(newFixture(t).nowMs).Add(time.Hour).UTC().Format(time.RFC3339)
	for name, freeSlot := range map[string]fsm.Command{
		"close":    fsm.CloseConversation{Conversation: "c1"},
		"snooze":   fsm.SnoozeConversation{Conversation: "c1", Until: inAnHour},
		"transfer": fsm.TransferConversation{Conversation: "c1", Team: "care"},
		"offer":    fsm.TransferConversation{Conversation: "c1", Team: "chat"},
		"reassign": fsm.AssignConversation{Conversation: "c1", Agent: "bob"},
		"unassign": fsm.UnassignConversation{Conversation: "c1"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newFixture(t)
			d.applyAndExplain("system:anonymous",
				fsm.PutAgent{ID: "ann", Name: "Ann", Limits: &fsm.LimitSettings{Open: new(uint32(1))}}, putAgent("bob", "Bob"),
				putPresence("ann", "available"), putPresence("bob", "available"), fsm.PutContact{ID: "ben", Name: "Ben"},
				putTeam("chat", "Chat", store.RotationSettings{OfferSeconds: new(uint32(60))}, "bob"),
				putTeam("sales", "Sales", store.RotationSettings{}, "ann"), putTeam("care", "Care", store.RotationSettings{}, "bob"),
				putInbox("support", "Support", "sales"), openCommand("c1", "support"), openCommand("c2", "support"))
			d.applyAndExplain("agent:ann", freeSlot)

			newest, _ := store.First(d.state.Records.Before(store.RecordID{}))
			wantEntry := "A slot became free. Assigned to Ann by round robin"
			if got := TimelineEntry(d.state, newest); !strings.HasPrefix(got, wantEntry) {
				t.Errorf("the timeline says %q, want %q", got, wantEntry)
			}
			wantExplanation := "UTC. A slot became free. Conversation c2 had been queued in team Sales"
			if got := Decision(d.state, newest); !strings.Contains(got, wantExplanation) {
				t.Errorf("the explanation is %q, want %q", got, wantExplanation)
			}
		})
	}
}

// The queued c2 gets an agent through its own transfer, in an entry that also transfers c1.
func TestOwnEventIsNotDescribedAsAFreedSlot(t *testing.T) {
	d := newFixture(t)
	d.applyAndExplain("system:anonymous",
		putAgent("ann", "Ann"), putAgent("bob", "Bob"), putPresence("bob", "available"), fsm.PutContact{ID: "ben", Name: "Ben"},
		putTeam("sales", "Sales", store.RotationSettings{}, "ann"), putTeam("care", "Care", store.RotationSettings{}, "bob"),
		putInbox("support", "Support", "sales"), openCommand("c1", "support"), openCommand("c2", "support"))
	d.applyAndExplain("agent:ann",
		fsm.TransferConversation{Conversation: "c1", Team: "care"}, fsm.TransferConversation{Conversation: "c2", Team: "care"})

	newest, _ := store.First(d.state.Records.Before(store.RecordID{}))
	want := "Transferred to team Care by Ann. Assigned to Bob"
	if got := TimelineEntry(d.state, newest); !strings.HasPrefix(got, want) {
		t.Errorf("the timeline says %q, want %q", got, want)
	}
}
