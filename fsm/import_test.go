package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples,
		ImportDesk{Connector: "cw", DryRun: true, ShareOut: true},
		StopImport{Connector: "cw", Detail: "the page is gone"},
		NoteImport{Connector: "cw", Run: 3, Page: "0.1", Next: "0.2", Counts: store.ImportCounts{Opened: 1, Given: 2, Kept: 3, Left: 4, Refused: 5}, Shares: []store.DeskShare{{Agent: "7", Conversations: 9}}, Detail: "why"},
		ImportConversation{Connector: "cw", Remote: "51", URL: "https://chat.example.com/51", From: store.Sender{Address: "+1555", Name: "Ann"}, Also: []store.Sender{{Address: "cw:3:9"}},
			There: "7", Agent: "ann", ShareOut: true, MintedContact: "p1", MintedID: "c1"},
	)
	laterSamples["later entry of connector.import, new agents"] = ImportDesk{Connector: "cw", DryRun: true, NewAgents: []string{"9"}}
}

func newImportHarness(t *testing.T, assignments string) *harness {
	l := newConnectorHarness(t)
	l.mustApply(PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: assignments}},
		PutAgent{ID: "ann", Name: "Ann"}, PutAgent{ID: "bob", Name: "Bob"},
		PutTeam{ID: "care", Name: "Care", Greeting: "{{agent.name}} is here", Members: []TeamMember{{Agent: "bob"}}},
		PutInbox{ID: "support", Name: "Support", Assignment: InboxAssignment{Mode: "rotation", Team: "care"}},
		PutPresence{Agent: "bob", Status: "available"})
	return l
}

// importCommand is conversation 51 of a help desk, which ann has there.
func importCommand(id store.ConversationID) ImportConversation {
	return ImportConversation{Connector: "cw", Remote: "51", URL: "https://chat.example.com/51", From: store.Sender{Address: "+1555", Name: "Cara"},
		There: "7", Agent: "ann", MintedContact: "p1", MintedID: id}
}

// applyAsSystem applies what no person asks for.
func (l *harness) applyAsSystem(c Command) {
	l.t.Helper()
	it := l.item(c)
	it.Principal = "connector:cw"
	if out := l.apply(it)[0]; out.Rejection != nil {
		l.t.Fatalf("%+v was refused: %s", c, out.Rejection.Detail)
	}
}

func (l *harness) wantImportedAssignee(id store.ConversationID, want store.AgentID) {
	l.t.Helper()
	if agent := l.assigneeOf(id); agent != want {
		l.t.Errorf("%q has conversation %s, want %q", agent, id, want)
	}
}

// TestImportKeepsAssignee: who has a conversation there has it here, the customer is told
// nothing, and the next message joins it.
func TestImportKeepsAssignee(t *testing.T) {
	l := newImportHarness(t, store.AssignmentsWrite)
	l.applyAsSystem(importCommand("c1"))
	l.wantImportedAssignee("c1", "ann")
	c := l.conversation("c1")
	for _, rec := range l.lastRecords() {
		if rec.Event == store.AssignmentMessageDue {
			t.Error("the customer is to be told who has her conversation")
		}
	}
	connector, _ := l.state.Connectors.ByID("cw")
	if link, ok := l.state.Links.At(connector.Handle, "51"); !ok || link.Conversation != c.Handle || store.AttributeNamed(c.Attributes, URLAttribute) == "" {
		t.Errorf("it is linked as %+v, with attributes %v", link, c.Attributes)
	}
	l.applyAsSystem(ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1555"}, MintedContact: "p9", MintedID: "c9"})
	if l.state.Conversations.Len() != 1 {
		t.Error("the next message has opened another conversation")
	}
	l.wantImportedAssignee("c1", "ann")
}

// TestImportIsIdempotent does nothing twice, and leaves alone what a person has decided since.
func TestImportIsIdempotent(t *testing.T) {
	l := newImportHarness(t, store.AssignmentsCompare)
	l.applyAsSystem(importCommand("c1"))
	before := l.conversation("c1")
	l.applyAsSystem(importCommand("c2"))
	if after := l.conversation("c1"); after.Revision != before.Revision || l.state.Conversations.Len() != 1 {
		t.Error("the same conversation was taken over twice")
	}
	l.applyAs("bob", AssignConversation{Conversation: "c1", Agent: "bob"})
	l.applyAsSystem(importCommand("c3"))
	l.wantImportedAssignee("c1", "bob")
	l.mustApply(CloseConversation{Conversation: "c1"})
	l.applyAsSystem(importCommand("c4"))
	if c := l.conversation("c1"); c.Status != store.StatusClosed || l.state.Conversations.Len() != 1 {
		t.Error("what was closed here is open again")
	}
}

// TestImportAfterComparing: what the cluster has only tried out gives way to who has it there.
func TestImportAfterComparing(t *testing.T) {
	for assignments, want := range map[string]store.AgentID{store.AssignmentsCompare: "ann", store.AssignmentsWrite: "bob"} {
		l := newImportHarness(t, assignments)
		l.applyAsSystem(ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1555"}, MintedContact: "p9", MintedID: "c9"})
		l.wantImportedAssignee("c9", "bob")
		l.applyAsSystem(importCommand("c1"))
		l.wantImportedAssignee("c9", want)
	}
}

// TestImportOfUnassignedConversation: what nobody has there is left there, or goes to whoever's turn it is;
// what a stranger has is nobody's here until she is known.
func TestImportOfUnassignedConversation(t *testing.T) {
	l := newImportHarness(t, store.AssignmentsCompare)
	nobodys := importCommand("c1")
	nobodys.There, nobodys.Agent = "", ""
	l.applyAsSystem(nobodys)
	if l.state.Conversations.Len() != 0 {
		t.Error("what nobody has there was opened here")
	}
	nobodys.ShareOut = true
	l.applyAsSystem(nobodys)
	l.wantImportedAssignee("c1", "bob")

	strangers := importCommand("c2")
	strangers.Remote, strangers.From.Address, strangers.Agent, strangers.MintedContact = "52", "+1556", "", "p2"
	l.applyAsSystem(strangers)
	l.wantImportedAssignee("c2", "")
	l.applyAsSystem(ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1556"}, MintedContact: "p9", MintedID: "c9"})
	l.wantImportedAssignee("c2", "")
	strangers.Agent = "ann"
	l.applyAsSystem(strangers)
	l.wantImportedAssignee("c2", "ann")
}

// TestImportProgress is told once for each page, and a new run begins anew.
func TestImportProgress(t *testing.T) {
	l := newImportHarness(t, store.AssignmentsCompare)
	connector, _ := l.state.Connectors.ByID("cw")
	at := func() store.DeskImport {
		row, _ := l.state.HelpDesks.Get(connector.Handle)
		return *row.Import
	}
	l.mustApply(ImportDesk{Connector: "cw"})
	first := NoteImport{Connector: "cw", Run: at().Run, Next: "0.2", Counts: store.ImportCounts{Opened: 2}, Shares: []store.DeskShare{{Agent: "7", Conversations: 1}, {Agent: "", Conversations: 1}}}
	l.mustApply(first)
	_ = l.mustReject(first)
	l.mustApply(ImportDesk{Connector: "cw"})
	if at().Page != "0.2" {
		t.Error("asked for again, an import that is under way begins anew")
	}
	l.mustApply(NoteImport{Connector: "cw", Run: at().Run, Page: "0.2", Counts: store.ImportCounts{Opened: 1, Kept: 1}, Shares: []store.DeskShare{{Agent: "7", Conversations: 2}}})
	if i := at(); i.EndedMs == 0 || i.Counts != (store.ImportCounts{Opened: 3, Kept: 1}) || !slices.Equal(i.Shares, []store.DeskShare{{Agent: "", Conversations: 1}, {Agent: "7", Conversations: 3}}) {
		t.Errorf("it ended as %+v", i)
	}
	l.mustApply(ImportDesk{Connector: "cw", DryRun: true}, StopImport{Connector: "cw"})
	if i := at(); !i.Stopped || i.Counts != (store.ImportCounts{}) {
		t.Errorf("stopped at once it is %+v", i)
	}
	l.mustApply(PauseOutgoing{})
	_ = l.mustReject(ImportDesk{Connector: "cw"})
}
