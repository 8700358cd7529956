package explain

import (
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestRulesInWords explains the decisions that team and inbox settings cause, as decisions.txt does for an
// ordinary day. Read the golden file when it changes.
func TestRulesInWords(t *testing.T) {
	d := newFixture(t)
	const boss = "agent:zoe"
	d.applyAndExplain("system:anonymous", fsm.PutAgent{ID: "zoe", Name: "Zoe", SortKey: cbor.ByteString("zoe"), Role: "admin"},
		fsm.PutAgent{ID: "ann", Name: "Ann", SortKey: cbor.ByteString("ann"), Languages: []string{"es", "en"}, Skills: []string{"billing"}},
		putAgent("bob", "Bob"), putAgent("cleo", "Cleo"), fsm.PutContact{ID: "ben", Name: "Ben"},
		putTeam("sales", "Sales", store.RotationSettings{}, "ann", "bob", "cleo"), putInbox("support", "Support", "sales"))
	present := func(status string, who ...string) {
		for _, id := range who {
			d.applyAndExplain(boss, putPresence(id, status))
		}
	}
	present("available", "ann", "bob", "cleo")

	d.writeTitle("only some can take it")
	asks := func(id string, r store.Requirement) fsm.Command {
		return fsm.OpenConversation{ID: store.ConversationID(id), Inbox: "support", Contact: "ben", Requires: &r}
	}
	d.applyAndExplain(boss, openCommand("r0", "support"))
	d.applyAndExplain(boss, asks("r1", store.Requirement{Language: "es", Skill: "billing"}))
	d.applyAndExplain(boss, asks("r2", store.Requirement{Language: "es"}))
	d.applyAndExplain(boss, asks("r3", store.Requirement{Region: "emea"}))
	d.applyAndExplain(boss, fsm.PutInbox{ID: "vip", Name: "VIP", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"},
		Access: []fsm.RosterEntry{{Agent: "bob"}, {Agent: "cleo"}}, Members: []fsm.RosterEntry{{Agent: "cleo"}}})
	d.applyAndExplain(boss, openCommand("r4", "vip"))

	explainOwnerCases(d, boss, present)
	explainTurnCases(d, boss, present)
	explainDepartureCases(d, boss, present)
	explainFallbackCases(d, boss, present)
	d.checkGolden("testdata/rules.txt")
}

func putInboxWith(id, name string, a fsm.InboxAssignment) fsm.Command {
	return fsm.PutInbox{ID: store.InboxID(id), Name: name, Assignment: a}
}

func explainOwnerCases(d *fixture, boss string, present func(string, ...string)) {
	d.writeTitle("owners, default and last assignees, and what is left to people")
	no := false
	d.applyAndExplain(boss, fsm.PutContact{ID: "eva", Name: "Eva"}, fsm.PutContactOwner{Contact: "eva", Agent: "bob"},
		putInboxWith("mail", "Mail", fsm.InboxAssignment{Mode: "rotation", Team: "sales", LastAssignee: true}),
		putInboxWith("wait", "Wait", fsm.InboxAssignment{Mode: "rotation", Team: "sales", WhenOwnerAbsent: "wait"}),
		putInboxWith("known", "Known", fsm.InboxAssignment{Mode: "rotation", Team: "sales", KnownWithoutOwner: "team_inbox", AssignUnknown: &no}),
		putInboxWith("one", "One", fsm.InboxAssignment{Mode: "default_assignee", Agent: "cleo"}))
	eva := func(id, inbox string) fsm.Command {
		return fsm.OpenConversation{ID: store.ConversationID(id), Inbox: store.InboxID(inbox), Contact: "eva"}
	}
	d.applyAndExplain(boss, eva("o1", "mail"))
	present("away", "bob")
	d.applyAndExplain(boss, eva("o2", "mail"))
	d.applyAndExplain(boss, eva("o3", "wait"))
	d.applyAndExplain(boss, eva("o4", "vip"))
	present("available", "bob")
	d.applyAndExplain(boss, openCommand("l1", "mail"))
	d.applyAndExplain(boss, openCommand("l2", "mail"))
	d.applyAndExplain(boss, openCommand("l3", "known"), fsm.ReceiveMessage{Inbox: "known", ID: "k1", From: store.Sender{Address: "+2"}, MintedContact: "kim", MintedID: "l4"})
	d.applyAndExplain(boss, openCommand("l5", "one"))
}

func explainTurnCases(d *fixture, boss string, present func(string, ...string)) {
	d.writeTitle("least open, least recently assigned, turns given back, those who return, dwell")
	d.applyAndExplain(boss, putTeam("even", "Even", store.RotationSettings{Strategy: "least_open"}, "ann", "bob", "cleo"), putInbox("even", "Even", "even"))
	d.applyAndExplain(boss, openCommand("e1", "even"))
	d.applyAndExplain(boss, putTeam("old", "Old", store.RotationSettings{Order: "least_recently_assigned"}, "cleo", "bob"), putInbox("old", "Old", "old"))
	d.applyAndExplain(boss, openCommand("e2", "old"))
	row, _ := d.state.Conversations.ByID("e2")
	for rec := range d.state.ConversationHistory(row) { // it has only one record
		d.applyAndExplain(boss, fsm.RefundDecision{Decision: rec.ID.String(), Reason: "spam"})
		break
	}
	d.applyAndExplain(boss, openCommand("e3", "old"))
	dwell := uint32(60)
	back := fsm.PutTeam{ID: "back", Name: "Back", Members: []fsm.TeamMember{{Agent: "ann"}, {Agent: "bob"}}, DwellSeconds: &dwell,
		Rotation: &store.RotationSettings{OnReturn: "next"}}
	d.applyAndExplain(boss, back, putInbox("back", "Back", "back"))
	d.applyAndExplain(boss, openCommand("e4", "back"))
	present("away", "ann")
	present("available", "ann")
	d.applyAndExplain(boss, openCommand("e5", "back"))
	d.applyAndExplain(boss, openCommand("e5b", "back"))
	present("away", "bob")
	d.applyAndExplain(boss, openCommand("e5c", "back"))
	d.nowMs += 60_000
	d.applyAndExplain(boss)
	present("available", "bob")
	d.nowMs += 60_000
	d.applyAndExplain(boss)
	d.applyAndExplain(boss, openCommand("e6", "back"))
}

func explainDepartureCases(d *fixture, boss string, present func(string, ...string)) {
	d.writeTitle("who goes, and tags")
	gone := fsm.PutTeam{ID: "gone", Name: "Gone", Members: []fsm.TeamMember{{Agent: "bob"}, {Agent: "cleo"}}, WhenAway: "at_once",
		Rotation: &store.RotationSettings{ExcludeTags: []string{"spam"}}}
	d.applyAndExplain(boss, gone, putInbox("gone", "Gone", "gone"))
	d.applyAndExplain(boss, openCommand("g1", "gone"))
	present("away", "bob")
	d.applyAndExplain(boss, fsm.OpenConversation{ID: "g2", Inbox: "gone", Contact: "ben", Tags: []string{"spam"}})
	d.applyAndExplain(boss, fsm.DeleteTag{Conversation: "g2", Tag: "spam"})
	present("in_break", "cleo")
	d.applyAndExplain(boss, openCommand("g3", "gone"))
	d.applyAndExplain(boss, fsm.PutTag{Conversation: "g3", Tag: "spam"})
	d.applyAndExplain(boss, fsm.ReleaseAgent{Agent: "cleo", To: "requeue"})
	present("available", "bob")
	d.applyAndExplain(boss, fsm.DeleteAgent{ID: "bob"})
}

func explainFallbackCases(d *fixture, boss string, present func(string, ...string)) {
	d.writeTitle("a chain of fallbacks")
	five, ten := uint32(300), uint32(600)
	d.applyAndExplain(boss, putTeam("second", "Second", store.RotationSettings{}, "cleo"),
		putTeam("first", "First", store.RotationSettings{Fallback: &store.FallbackSettings{To: "team", Team: "second", AfterSeconds: &five,
			Then: &store.FallbackSettings{To: "agent", Agent: "zoe", AfterSeconds: &ten}}}, "cleo"), putInbox("first", "First", "first"))
	d.applyAndExplain(boss, openCommand("f1", "first"))
	d.nowMs += 300_000
	d.applyAndExplain(boss)
	d.nowMs += 600_000
	d.applyAndExplain(boss)
	present("away", "ann")
}
