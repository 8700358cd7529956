package fsm

import (
	"bytes"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples,
		LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"},
		NoteMirror{Connector: "cw", Conversation: "c1", Asked: 9, Looked: true, There: "7", Agent: "ann", Tried: "8",
			Reason: "conflict", Detail: "others change it", Again: true, NotedMessage: NotedMessage{Sends: 3, Unsent: 4}},
		NoteHelpDesk{Connector: "cw", Listed: true, Agents: []store.DeskAgent{{ID: "7", Name: "Ann", Email: "ann@example.com"}}, CaughtMs: 5, Reason: "unauthorized", Detail: "enter a new token"},
	)
	laterSamples["later entry of mirror.note, over"] = NoteMirror{Connector: "cw", Conversation: "c1", NotedMessage: NotedMessage{Over: 5, SentAs: "900"}}
}

// newMirrorHarness has a conversation that ann has, and that a help desk has, too.
func newMirrorHarness(t *testing.T, assignments string) *harness {
	l := newConnectorHarness(t)
	l.mustApply(PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: assignments}},
		PutAgent{ID: "ann", Name: "Ann"}, PutAgent{ID: "bob", Name: "Bob"},
		OpenConversation{ID: "c1", Inbox: "support", From: &store.Sender{Address: "+1555"}, MintedContact: "p1"},
		AssignConversation{Conversation: "c1", Agent: "ann"},
		LinkConversation{Connector: "cw", Remote: "51", Conversation: "c1"})
	return l
}

func (l *harness) mirror() store.Mirror {
	for row := range l.state.Mirrors.All() {
		return row
	}
	l.t.Fatal("there is no mirror")
	return store.Mirror{}
}

// TestHelpDeskSyncScheduling: what changes hands is, until the leader has made both sides equal, and
// what changed since it looked stays due.
func TestHelpDeskSyncScheduling(t *testing.T) {
	l := newMirrorHarness(t, store.AssignmentsWrite)
	note := func(asked uint64, agent store.AgentID) {
		l.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", Asked: asked, Looked: true, There: "7", Agent: agent})
	}
	due := func(want bool, when string) {
		t.Helper()
		n := 0
		for range store.DueMirrors(l.state, l.mirror().Connector, l.nowMs) {
			n++
		}
		if n > 0 != want {
			t.Errorf("%s: %d are due, want %v", when, n, want)
		}
	}
	due(true, "a new one")
	note(l.mirror().Asked, "ann")
	due(false, "both are equal")
	l.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"})
	asked := l.mirror().Asked
	due(true, "another agent has it")
	l.mustApply(AssignConversation{Conversation: "c1", Agent: "ann"})
	l.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"})
	note(asked, "bob")
	due(true, "it changed hands after the leader had looked")
	l.mustApply(PauseOutgoing{})
	due(false, "calls are paused")
	l.mustApply(ResumeOutgoing{})
	l.apply()
	due(true, "calls are made again")
	note(l.mirror().Asked, "bob")
	l.mustApply(LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"})
	due(false, "an echo")
	l.mustApply(LookAtDesk{Connector: "cw", Remote: "51", Assignee: "8"})
	due(true, "a person has changed it there")
	_ = l.mustReject(LookAtDesk{Connector: "cw", Remote: "52", Assignee: "8"})
	l.mustApply(CloseConversation{Conversation: "c1"})
	note(0, "bob")
	due(true, "it is closed, but the ticket changed after the leader had read it")
	note(l.mirror().Asked, "bob")
	due(false, "it is closed")
}

// TestHelpDeskFailuresBackOff and end.
func TestHelpDeskFailuresBackOff(t *testing.T) {
	l := newMirrorHarness(t, store.AssignmentsWrite)
	last := int64(0)
	for range store.MaxMirrorTries {
		l.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", Asked: l.mirror().Asked, Reason: "server_error", Again: true})
		wait := l.mirror().DueMs - l.nowMs
		if wait < last || wait > store.MirrorMaxMs {
			t.Errorf("it waits %d ms after %d ms", wait, last)
		}
		last = wait
	}
	l.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", Asked: l.mirror().Asked, Reason: "server_error", Again: true})
	if m := l.mirror(); last != store.MirrorMaxMs || m.DueMs != 0 || m.Reason != "server_error" {
		t.Errorf("after the last try it waits %d ms and says %+v", last, m)
	}
}

// TestMessagesAreClaimedOnce: of two leaders one sends.
func TestMessagesAreClaimedOnce(t *testing.T) {
	l := newMirrorHarness(t, store.AssignmentsWrite)
	row := l.mirror()
	row.Message = 77
	l.state.Mirrors.Put(row)
	claim := NoteMirror{Connector: "cw", Conversation: "c1", NotedMessage: NotedMessage{Sends: 77}}
	l.mustApply(claim)
	_ = l.mustReject(claim)
	l.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", Again: true, NotedMessage: NotedMessage{Unsent: 77}})
	l.mustApply(claim)
	l.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", NotedMessage: NotedMessage{Over: 77, SentAs: "900"}})
	if m := l.mirror(); m.Sending != 0 || m.Message != 0 || m.Sent != "900" {
		t.Errorf("after it was sent it stands as %+v", m)
	}
}

// TestMirrorKeepsFirstAssignees: whose turn it was first on both sides stays, whoever has it later.
func TestMirrorKeepsFirstAssignees(t *testing.T) {
	l := newMirrorHarness(t, store.AssignmentsCompare)
	there := func(id string) {
		l.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", Asked: l.mirror().Asked, Looked: true, There: id, Agent: "ann"})
	}
	there("")
	there("7")
	l.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"})
	there("8")
	ann, _ := l.state.Agents.ByID("ann")
	if m := l.mirror(); m.First != ann.Handle || m.FirstThere != "7" || m.There != "8" {
		t.Errorf("it says %+v, want ann and 7", m)
	}
}

// TestSnapshotsHoldHelpDesks, and what is due there.
func TestSnapshotsHoldHelpDesks(t *testing.T) {
	l := newMirrorHarness(t, store.AssignmentsWrite)
	l.mustApply(NoteHelpDesk{Connector: "cw", Listed: true, Agents: []store.DeskAgent{{ID: "7", Name: "Ann", Email: "ann@example.com"}}, CaughtMs: 5})
	back, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, l.state)))
	if err != nil {
		t.Fatal(err)
	}
	row := l.mirror()
	desk, _ := back.HelpDesks.Get(row.Connector)
	if at, ok := back.Mirrors.Get(row.Key()); !ok || at != row || at.DueMs == 0 || len(desk.Agents) != 1 || desk.CaughtMs != 5 {
		t.Errorf("it came back as %+v and %+v", at, desk)
	}
	l.mustApply(DeleteConnector{"cw"})
	l.apply()
	if l.state.HelpDesks.Len() != 0 || l.state.Mirrors.Len() != 0 {
		t.Error("a connector that was removed still knows who works there, or what is to be looked at")
	}
}

// TestMirrorsAreDeletedWithLinks: an erased customer leaves none, and what is a later conversation
// there is not written to for the old one.
func TestMirrorsAreDeletedWithLinks(t *testing.T) {
	l := newMirrorHarness(t, store.AssignmentsWrite)
	l.mustApply(OpenConversation{ID: "c2", Inbox: "support", From: &store.Sender{Address: "+1556"}, MintedContact: "p2"},
		LinkConversation{Connector: "cw", Remote: "51", Conversation: "c2"})
	of := func(id store.ConversationID) []store.Mirror {
		return slices.Collect(l.state.Mirrors.Of(l.conversation(id).Handle))
	}
	before := of("c1")
	l.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"})
	if !slices.Equal(of("c1"), before) || len(before) != 1 || len(of("c2")) != 1 {
		t.Errorf("the old conversation is still written to what another one is now: %+v", of("c1"))
	}
	l.mustApply(LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"})
	l.mustApply(EraseContact{"p1"}, EraseContact{"p2"})
	if n := l.state.Mirrors.Len(); n != 0 {
		t.Errorf("%d are left of customers who were erased", n)
	}
}

// TestLateLinkSendsAssignmentMessage: the message that was due when the help desk was not known yet is sent
// there, unless that is long ago.
func TestLateLinkSendsAssignmentMessage(t *testing.T) {
	for wait, want := range map[int64]bool{1_000: true, store.LinkGraceMs + 1: false} {
		l := newConnectorHarness(t)
		l.mustApply(PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}},
			PutAgent{ID: "ann", Name: "Ann"}, PutTeam{ID: "sales", Name: "Sales", Greeting: "{{agent.name}} is here"},
			OpenConversation{ID: "c1", Inbox: "support", From: &store.Sender{Address: "+1555"}, MintedContact: "p1"},
			AssignConversation{Conversation: "c1", Agent: "ann", Team: "sales"},
			AddMessage{Conversation: "c1", ID: "m2", MintedID: "c9"})
		l.nowMs += wait
		l.mustApply(LinkConversation{Connector: "cw", Remote: "51", Conversation: "c1"})
		if got := l.mirror().Message != 0; got != want {
			t.Errorf("%d ms later a message is due: %v, want %v", wait, got, want)
		}
	}
}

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

func init() {
	samples = append(samples, FollowAvailability{Connector: "ic", There: "7", Agent: "ann", Status: "away", Found: true})
}

// TestAvailabilityFollowsHelpDesk, and what she says here herself comes first.
func TestAvailabilityFollowsHelpDesk(t *testing.T) {
	l := newConnectorHarness(t)
	l.mustApply(PutConnector{ID: "ic", Name: "Intercom", Kind: "intercom", Inbox: "support"}, PutAgent{ID: "ann", Name: "Ann"})
	there := func(status string) func() {
		return func() { l.mustApply(FollowAvailability{Connector: "ic", There: "7", Agent: "ann", Status: status}) }
	}
	found := func(status string) func() {
		return func() {
			l.mustApply(FollowAvailability{Connector: "ic", There: "7", Agent: "ann", Status: status, Found: true})
		}
	}
	here := func(status string) func() {
		return func() { l.applyAs("ann", PutPresence{Agent: "ann", Status: status}) }
	}
	for _, step := range []struct {
		when, status, by string
		do               func()
	}{
		{"she has never said anything here", "available", "connector:ic", found("available")},
		{"she goes away there", "away", "connector:ic", there("away")},
		{"it is told again", "away", "connector:ic", there("away")},
		{"she says here that she has a break", "in_break", "agent:ann", here("in_break")},
		{"she comes back there", "in_break", "agent:ann", there("available")},
		{"her break is over", "available", "agent:ann", here("available")},
		{"she goes away there again", "away", "connector:ic", there("away")},
		{"she says here that she is there", "available", "agent:ann", here("available")},
		{"the list says that she is away still", "available", "agent:ann", found("away")},
		{"she comes back there, too", "available", "agent:ann", there("available")},
		{"the list says that she has gone", "away", "connector:ic", found("away")},
		{"the list says that she is back", "available", "connector:ic", found("available")},
	} {
		step.do()
		agent, _ := l.state.Agents.ByID("ann")
		if p := agent.Presence; p.Status.String() != step.status || p.By != step.by {
			t.Errorf("%s: %s by %s, want %s by %s", step.when, p.Status, p.By, step.status, step.by)
		}
	}
}

// TestAvailabilityBeforeFirstChange: what a new connector finds is no news to who has said
// something here.
func TestAvailabilityBeforeFirstChange(t *testing.T) {
	l := newConnectorHarness(t)
	l.mustApply(PutConnector{ID: "ic", Name: "Intercom", Kind: "intercom", Inbox: "support"}, PutAgent{ID: "ann", Name: "Ann"},
		PutPresence{Agent: "ann", Status: "available"},
		FollowAvailability{Connector: "ic", There: "7", Agent: "ann", Status: "away", Found: true})
	if agent, _ := l.state.Agents.ByID("ann"); agent.Presence.Status.String() != "available" {
		t.Errorf("she is %s since somebody has connected a help desk", agent.Presence.Status)
	}
}
