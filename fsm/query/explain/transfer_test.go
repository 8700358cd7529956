package explain

import (
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestHandoversInWords explains leads, transfers, undos, owners, bots and snoozes. Read the golden file when
// it changes.
func TestHandoversInWords(t *testing.T) {
	d := newFixture(t)
	bot := putAgent("robo", "Robo").(fsm.PutAgent)
	bot.Kind = "bot"
	d.applyAndExplain("system:anonymous", fsm.PutAgent{ID: "ann", Name: "Ann", SortKey: cbor.ByteString("ann"), Role: "supervisor"}, putAgent("bob", "Bob"), putAgent("cleo", "Cleo"), bot, fsm.PutContact{ID: "ben", Name: "Ben"}, fsm.PutContact{ID: "eve", Name: "Eve"}, fsm.PutContact{ID: "fay", Name: "Fay"},
		putTeam("sales", "Sales", store.RotationSettings{}, "ann", "bob"), putTeam("care", "Care", store.RotationSettings{}, "cleo"), putInbox("support", "Support", "sales"))
	d.writeTitle("leads")
	d.applyAndExplain("agent:ann", fsm.AssignContact{Contact: "eve", Team: "sales", MintedID: "l1"})
	d.applyAndExplain("agent:ann", putPresence("ann", "available"), putPresence("bob", "available"), putPresence("cleo", "available"), putPresence("robo", "available"))
	d.applyAndExplain("agent:ann", fsm.AssignContact{Contact: "fay", Team: "sales", MintedID: "l2"})
	d.applyAndExplain("agent:ann", fsm.DeleteContactOwner{Contact: "fay"})
	d.applyAndExplain("agent:ann", putPresence("ann", "away"), putPresence("bob", "away"))
	d.applyAndExplain("agent:ann", fsm.AssignContact{Contact: "fay", Team: "sales", MintedID: "l3"})
	d.applyAndExplain("agent:bob", fsm.ClaimConversation{Conversation: "l3", Agent: "bob"})
	d.applyAndExplain("agent:ann", fsm.DeleteContactOwner{Contact: "fay"})
	d.applyAndExplain("agent:ann", fsm.AssignContact{Contact: "fay", Team: "sales", MintedID: "l4"})
	d.applyAndExplain("agent:ann", fsm.PutContactOwner{Contact: "fay", Agent: "cleo"})
	d.applyAndExplain("agent:ann", putPresence("ann", "available"), putPresence("bob", "available"))
	d.writeTitle("passing on, and taking back")
	d.applyAndExplain("system:anonymous", openCommand("c1", "support"))
	d.applyAndExplain("agent:ann", fsm.TransferConversation{Conversation: "c1", Team: "care"})
	d.applyAndExplain("agent:cleo", fsm.TransferConversation{Conversation: "c1", Team: "sales", Reason: "billing"})
	d.applyAndExplain("agent:ann", fsm.RemoveFromTeam{Conversation: "c1"})
	d.applyAndExplain("system:anonymous", putPresence("cleo", "away"))
	d.applyAndExplain("agent:ann", fsm.TransferConversation{Conversation: "c1", Team: "care"})
	d.applyAndExplain("agent:ann", fsm.UnassignConversation{Conversation: "c1"})
	d.applyAndExplain("agent:ann", fsm.TransferConversation{Conversation: "c1", Team: "sales"})
	d.applyAndExplain("system:anonymous", openCommand("c2", "support"))
	d.undo("agent:ann")
	d.applyAndExplain("agent:bob", fsm.AssignConversation{Conversation: "c2", Agent: "ann"})
	d.undo("agent:ann")
	d.writeTitle("by hand")
	d.applyAndExplain("system:anonymous", putInbox("post", "Post", ""), openCommand("p1", "post"))
	d.applyAndExplain("agent:ann", fsm.TransferConversation{Conversation: "p1", Team: "care"})
	d.applyAndExplain("system:anonymous", putInbox("mail", "Mail", ""), openCommand("p2", "mail"))
	d.applyAndExplain("agent:ann", fsm.TransferConversation{Conversation: "p2", Team: "sales"})
	d.writeTitle("owners")
	d.applyAndExplain("system:anonymous", openCommand("c3", "support"), openCommand("c4", "support"))
	d.applyAndExplain("agent:ann", fsm.PutContactOwner{Contact: "ben", Agent: "bob"})
	d.applyAndExplain("agent:ann", fsm.DeleteContactOwner{Contact: "ben"})
	d.writeTitle("bots")
	bots := putInbox("chat", "Chat", "sales").(fsm.PutInbox)
	bots.Assignment.Bot = "robo"
	d.applyAndExplain("system:anonymous", bots)
	d.applyAndExplain("system:anonymous", fsm.OpenConversation{ID: "b1", Inbox: "chat", Contact: "eve"}, openCommand("b2", "chat"))
	d.applyAndExplain("agent:robo", fsm.HandOffConversation{Conversation: "b2"})
	d.applyAndExplain("system:anonymous", fsm.OpenConversation{ID: "b3", Inbox: "post", Contact: "ben", Status: "pending"})
	d.applyAndExplain("agent:ann", fsm.HandOffConversation{Conversation: "b3"})
	d.applyAndExplain("system:anonymous", putPresence("robo", "unavailable"), openCommand("b4", "chat"))
	d.writeTitle("putting off")
	until := time.UnixMilli(d.nowMs).Add(time.Hour).UTC().Format(time.RFC3339)
	d.applyAndExplain("agent:ann", fsm.SnoozeConversation{Conversation: "c3", Until: until}, fsm.SnoozeConversation{Conversation: "c4", Until: until}, putPresence("ann", "away"), putPresence("bob", "away"))
	d.applyAndExplain("agent:ann", fsm.ReopenConversation{Conversation: "c3"})
	d.applyAndExplain("system:anonymous", putPresence("ann", "available"))
	d.nowMs += 3600_000
	d.applyAndExplain("system:anonymous")
	d.checkGolden("testdata/handover.txt")
}

// undo undoes the newest decision.
func (d *fixture) undo(actor string) {
	id := store.RecordID{}
	for rec := range d.state.Records.Before(store.RecordID{}) {
		if rec.Decision != nil {
			id = rec.ID
			break
		}
	}
	d.applyAndExplain(actor, fsm.UndoDecision{Decision: id.String()})
}
