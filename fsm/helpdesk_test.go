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
		NoteMirror{Connector: "cw", Conversation: "c1", RequestSeq: 9, RemoteKnown: true, RemoteAgent: "7", Agent: "ann", UnconfirmedAssignee: "8",
			Reason: "conflict", Detail: "others change it", Retryable: true, NotedMessage: NotedMessage{Sending: 3, Unsent: 4}},
		NoteHelpDesk{Connector: "cw", Listed: true, Agents: []store.DeskAgent{{ID: "7", Name: "Ann", Email: "ann@example.com"}}, CaughtUpMs: 5, Reason: "unauthorized", Detail: "enter a new token"},
	)
	laterSamples["later entry of mirror.note, over"] = NoteMirror{Connector: "cw", Conversation: "c1", NotedMessage: NotedMessage{Finished: 5, SentAs: "900"}}
}

// newHelpDeskSyncHarness has a conversation that is assigned to ann and linked to a help desk.
func newHelpDeskSyncHarness(t *testing.T, assignments string) *harness {
	h := newConnectorHarness(t)
	h.mustApply(PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: assignments}},
		PutAgent{ID: "ann", Name: "Ann"}, PutAgent{ID: "bob", Name: "Bob"},
		OpenConversation{ID: "c1", Inbox: "support", From: &store.Sender{Address: "+1555"}, MintedContact: "p1"},
		AssignConversation{Conversation: "c1", Agent: "ann"},
		LinkConversation{Connector: "cw", Remote: "51", Conversation: "c1"})
	return h
}

func (h *harness) mirror() store.DeskSync {
	for row := range h.state.DeskSyncs.All() {
		return row
	}
	h.t.Fatal("there is no mirror")
	return store.DeskSync{}
}

// TestHelpDeskSyncScheduling checks that a reassigned conversation is due for a sync until the leader has
// made both sides equal, and stays due if it changed after the leader read it.
func TestHelpDeskSyncScheduling(t *testing.T) {
	h := newHelpDeskSyncHarness(t, store.AssignmentsWrite)
	note := func(asked uint64, agent store.AgentID) {
		h.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", RequestSeq: asked, RemoteKnown: true, RemoteAgent: "7", Agent: agent})
	}
	due := func(want bool, when string) {
		t.Helper()
		n := 0
		for range h.state.DueDeskSyncs(h.mirror().Connector, h.nowMs) {
			n++
		}
		if n > 0 != want {
			t.Errorf("%s: %d are due, want %v", when, n, want)
		}
	}
	due(true, "a new one")
	note(h.mirror().RequestSeq, "ann")
	due(false, "both are equal")
	h.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"})
	asked := h.mirror().RequestSeq
	due(true, "another agent has it")
	h.mustApply(AssignConversation{Conversation: "c1", Agent: "ann"})
	h.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"})
	note(asked, "bob")
	due(true, "it changed hands after the leader had looked")
	h.mustApply(PauseOutgoing{})
	due(false, "calls are paused")
	h.mustApply(ResumeOutgoing{})
	h.apply()
	due(true, "calls are made again")
	note(h.mirror().RequestSeq, "bob")
	h.mustApply(LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"})
	due(false, "an echo")
	h.mustApply(LookAtDesk{Connector: "cw", Remote: "51", Assignee: "8"})
	due(true, "a person has changed it there")
	_ = h.mustReject(LookAtDesk{Connector: "cw", Remote: "52", Assignee: "8"})
	h.mustApply(CloseConversation{Conversation: "c1"})
	note(0, "bob")
	due(true, "it is closed, but the ticket changed after the leader had read it")
	note(h.mirror().RequestSeq, "bob")
	due(false, "it is closed")
}

// TestHelpDeskFailuresBackOff checks that retries back off and eventually stop.
func TestHelpDeskFailuresBackOff(t *testing.T) {
	h := newHelpDeskSyncHarness(t, store.AssignmentsWrite)
	last := int64(0)
	for range store.MaxDeskSyncAttempts {
		h.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", RequestSeq: h.mirror().RequestSeq, Reason: "server_error", Retryable: true})
		wait := h.mirror().DueMs - h.nowMs
		if wait < last || wait > store.DeskSyncMaxRetryMs {
			t.Errorf("it waits %d ms after %d ms", wait, last)
		}
		last = wait
	}
	h.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", RequestSeq: h.mirror().RequestSeq, Reason: "server_error", Retryable: true})
	if m := h.mirror(); last != store.DeskSyncMaxRetryMs || m.DueMs != 0 || m.Reason != "server_error" {
		t.Errorf("after the last try it waits %d ms and says %+v", last, m)
	}
}

// TestMessagesAreClaimedOnce checks that only one of two leaders sends a message.
func TestMessagesAreClaimedOnce(t *testing.T) {
	h := newHelpDeskSyncHarness(t, store.AssignmentsWrite)
	row := h.mirror()
	row.Message = 77
	h.state.DeskSyncs.Put(row)
	claim := NoteMirror{Connector: "cw", Conversation: "c1", NotedMessage: NotedMessage{Sending: 77}}
	h.mustApply(claim)
	_ = h.mustReject(claim)
	h.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", Retryable: true, NotedMessage: NotedMessage{Unsent: 77}})
	h.mustApply(claim)
	h.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", NotedMessage: NotedMessage{Finished: 77, SentAs: "900"}})
	if m := h.mirror(); m.Sending != 0 || m.Message != 0 || m.Sent != "900" {
		t.Errorf("after it was sent it stands as %+v", m)
	}
}

// TestMirrorKeepsFirstAssignees checks that each side's first assignee survives later reassignments.
func TestMirrorKeepsFirstAssignees(t *testing.T) {
	h := newHelpDeskSyncHarness(t, store.AssignmentsCompare)
	reportRemote := func(id string) {
		h.mustApply(NoteMirror{Connector: "cw", Conversation: "c1", RequestSeq: h.mirror().RequestSeq, RemoteKnown: true, RemoteAgent: id, Agent: "ann"})
	}
	reportRemote("")
	reportRemote("7")
	h.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"})
	reportRemote("8")
	ann, _ := h.state.Agents.ByID("ann")
	if m := h.mirror(); m.FirstAssignee != ann.Handle || m.FirstRemoteAssignee != "7" || m.RemoteAssignee != "8" {
		t.Errorf("it says %+v, want ann and 7", m)
	}
}

// TestSnapshotsHoldHelpDesks checks that a snapshot holds help desks and their pending syncs.
func TestSnapshotsHoldHelpDesks(t *testing.T) {
	h := newHelpDeskSyncHarness(t, store.AssignmentsWrite)
	h.mustApply(NoteHelpDesk{Connector: "cw", Listed: true, Agents: []store.DeskAgent{{ID: "7", Name: "Ann", Email: "ann@example.com"}}, CaughtUpMs: 5})
	back, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, h.state)))
	if err != nil {
		t.Fatal(err)
	}
	row := h.mirror()
	desk, _ := back.HelpDesks.Get(row.Connector)
	if at, ok := back.DeskSyncs.Get(row.Key()); !ok || at != row || at.DueMs == 0 || len(desk.Agents) != 1 || desk.CaughtUpMs != 5 {
		t.Errorf("it came back as %+v and %+v", at, desk)
	}
	h.mustApply(DeleteConnector{"cw"})
	h.apply()
	if h.state.HelpDesks.Len() != 0 || h.state.DeskSyncs.Len() != 0 {
		t.Error("a connector that was removed still knows who works there, or what is to be looked at")
	}
}

// TestMirrorsAreDeletedWithLinks checks that an erased contact leaves no mirror, and that a ticket linked to
// a later conversation is no longer synced for the old one.
func TestMirrorsAreDeletedWithLinks(t *testing.T) {
	h := newHelpDeskSyncHarness(t, store.AssignmentsWrite)
	h.mustApply(OpenConversation{ID: "c2", Inbox: "support", From: &store.Sender{Address: "+1556"}, MintedContact: "p2"},
		LinkConversation{Connector: "cw", Remote: "51", Conversation: "c2"})
	of := func(id store.ConversationID) []store.DeskSync {
		return slices.Collect(h.state.DeskSyncs.OfConversation(h.conversation(id).Handle))
	}
	before := of("c1")
	h.mustApply(AssignConversation{Conversation: "c1", Agent: "bob"})
	if !slices.Equal(of("c1"), before) || len(before) != 1 || len(of("c2")) != 1 {
		t.Errorf("the old conversation is still written to what another one is now: %+v", of("c1"))
	}
	h.mustApply(LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"})
	h.mustApply(EraseContact{"p1"}, EraseContact{"p2"})
	if n := h.state.DeskSyncs.Len(); n != 0 {
		t.Errorf("%d are left of customers who were erased", n)
	}
}

// TestLateLinkSendsAssignmentMessage checks that a message that became due before the ticket was linked is
// still sent, unless LinkGraceMs has passed.
func TestLateLinkSendsAssignmentMessage(t *testing.T) {
	for wait, want := range map[int64]bool{1_000: true, store.LinkGraceMs + 1: false} {
		h := newConnectorHarness(t)
		h.mustApply(PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}},
			PutAgent{ID: "ann", Name: "Ann"}, PutTeam{ID: "sales", Name: "Sales", Greeting: "{{agent.name}} is here"},
			OpenConversation{ID: "c1", Inbox: "support", From: &store.Sender{Address: "+1555"}, MintedContact: "p1"},
			AssignConversation{Conversation: "c1", Agent: "ann", Team: "sales"},
			AddMessage{Conversation: "c1", ID: "m2", MintedID: "c9"})
		h.nowMs += wait
		h.mustApply(LinkConversation{Connector: "cw", Remote: "51", Conversation: "c1"})
		if got := h.mirror().Message != 0; got != want {
			t.Errorf("%d ms later a message is due: %v, want %v", wait, got, want)
		}
	}
}

func init() {
	samples = append(samples,
		ImportDesk{Connector: "cw", DryRun: true, Distribute: true},
		StopImport{Connector: "cw", Detail: "the page is gone"},
		NoteImport{Connector: "cw", Run: 3, Page: "0.1", Next: "0.2", Counts: store.ImportCounts{Opened: 1, Given: 2, Kept: 3, Left: 4, Refused: 5}, Shares: []store.DeskAgentConversationCount{{Agent: "7", Conversations: 9}}, Detail: "why"},
		ImportConversation{Connector: "cw", Remote: "51", URL: "https://chat.example.com/51", From: store.Sender{Address: "+1555", Name: "Ann"}, OtherAddresses: []store.Sender{{Address: "cw:3:9"}},
			RemoteAgent: "7", Agent: "ann", Distribute: true, MintedContact: "p1", MintedID: "c1"},
	)
	laterSamples["later entry of connector.import, new agents"] = ImportDesk{Connector: "cw", DryRun: true, NewAgents: []string{"9"}}
}

func newImportHarness(t *testing.T, assignments string) *harness {
	h := newConnectorHarness(t)
	h.mustApply(PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "support", Settings: map[string]string{store.AssignmentsSetting: assignments}},
		PutAgent{ID: "ann", Name: "Ann"}, PutAgent{ID: "bob", Name: "Bob"},
		PutTeam{ID: "care", Name: "Care", Greeting: "{{agent.name}} is here", Members: []TeamMember{{Agent: "bob"}}},
		PutInbox{ID: "support", Name: "Support", Assignment: InboxAssignment{Mode: "rotation", Team: "care"}},
		PutPresence{Agent: "bob", Status: "available"})
	return h
}

// importCommand imports help desk conversation 51, which is assigned to ann there.
func importCommand(id store.ConversationID) ImportConversation {
	return ImportConversation{Connector: "cw", Remote: "51", URL: "https://chat.example.com/51", From: store.Sender{Address: "+1555", Name: "Cara"},
		RemoteAgent: "7", Agent: "ann", MintedContact: "p1", MintedID: id}
}

// applyAsSystem applies a command as the connector "cw", and fails if it is rejected.
func (h *harness) applyAsSystem(c Command) {
	h.t.Helper()
	it := h.item(c)
	it.Principal = "connector:cw"
	if out := h.apply(it)[0]; out.Rejection != nil {
		h.t.Fatalf("%+v was refused: %s", c, out.Rejection.Detail)
	}
}

func (h *harness) wantImportedAssignee(id store.ConversationID, want store.AgentID) {
	h.t.Helper()
	if agent := h.assigneeOf(id); agent != want {
		h.t.Errorf("%q has conversation %s, want %q", agent, id, want)
	}
}

// TestImportKeepsAssignee checks that the help desk's assignee is kept, the customer gets no assignment
// message, and the next message joins the imported conversation.
func TestImportKeepsAssignee(t *testing.T) {
	h := newImportHarness(t, store.AssignmentsWrite)
	h.applyAsSystem(importCommand("c1"))
	h.wantImportedAssignee("c1", "ann")
	c := h.conversation("c1")
	for _, rec := range h.lastRecords() {
		if rec.Event == store.AssignmentMessageDue {
			t.Error("the customer is to be told who has her conversation")
		}
	}
	connector, _ := h.state.Connectors.ByID("cw")
	if link, ok := h.state.Links.ByRemoteID(connector.Handle, "51"); !ok || link.Conversation != c.Handle || store.AttributeValue(c.Attributes, URLAttribute) == "" {
		t.Errorf("it is linked as %+v, with attributes %v", link, c.Attributes)
	}
	h.applyAsSystem(ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1555"}, MintedContact: "p9", MintedID: "c9"})
	if h.state.Conversations.Len() != 1 {
		t.Error("the next message has opened another conversation")
	}
	h.wantImportedAssignee("c1", "ann")
}

// TestImportIsIdempotent checks that a second import changes nothing, not even a later manual decision.
func TestImportIsIdempotent(t *testing.T) {
	h := newImportHarness(t, store.AssignmentsCompare)
	h.applyAsSystem(importCommand("c1"))
	before := h.conversation("c1")
	h.applyAsSystem(importCommand("c2"))
	if after := h.conversation("c1"); after.Revision != before.Revision || h.state.Conversations.Len() != 1 {
		t.Error("the same conversation was taken over twice")
	}
	h.applyAs("bob", AssignConversation{Conversation: "c1", Agent: "bob"})
	h.applyAsSystem(importCommand("c3"))
	h.wantImportedAssignee("c1", "bob")
	h.mustApply(CloseConversation{Conversation: "c1"})
	h.applyAsSystem(importCommand("c4"))
	if c := h.conversation("c1"); c.Status != store.StatusClosed || h.state.Conversations.Len() != 1 {
		t.Error("what was closed here is open again")
	}
}

// TestImportAfterComparing checks that the help desk's assignee replaces one chosen in compare mode.
func TestImportAfterComparing(t *testing.T) {
	for assignments, want := range map[string]store.AgentID{store.AssignmentsCompare: "ann", store.AssignmentsWrite: "bob"} {
		h := newImportHarness(t, assignments)
		h.applyAsSystem(ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1555"}, MintedContact: "p9", MintedID: "c9"})
		h.wantImportedAssignee("c9", "bob")
		h.applyAsSystem(importCommand("c1"))
		h.wantImportedAssignee("c9", want)
	}
}

// TestImportOfUnassignedConversation checks that an unassigned ticket is skipped or routed by rotation, and
// that a ticket of an unknown agent stays unassigned until that agent is known.
func TestImportOfUnassignedConversation(t *testing.T) {
	h := newImportHarness(t, store.AssignmentsCompare)
	unassigned := importCommand("c1")
	unassigned.RemoteAgent, unassigned.Agent = "", ""
	h.applyAsSystem(unassigned)
	if h.state.Conversations.Len() != 0 {
		t.Error("what nobody has there was opened here")
	}
	unassigned.Distribute = true
	h.applyAsSystem(unassigned)
	h.wantImportedAssignee("c1", "bob")

	strangers := importCommand("c2")
	strangers.Remote, strangers.From.Address, strangers.Agent, strangers.MintedContact = "52", "+1556", "", "p2"
	h.applyAsSystem(strangers)
	h.wantImportedAssignee("c2", "")
	h.applyAsSystem(ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1556"}, MintedContact: "p9", MintedID: "c9"})
	h.wantImportedAssignee("c2", "")
	strangers.Agent = "ann"
	h.applyAsSystem(strangers)
	h.wantImportedAssignee("c2", "ann")
}

// TestImportProgress checks that each page is counted once, and that a new run starts from zero.
func TestImportProgress(t *testing.T) {
	h := newImportHarness(t, store.AssignmentsCompare)
	connector, _ := h.state.Connectors.ByID("cw")
	at := func() store.DeskImport {
		row, _ := h.state.HelpDesks.Get(connector.Handle)
		return *row.Import
	}
	h.mustApply(ImportDesk{Connector: "cw"})
	first := NoteImport{Connector: "cw", Run: at().Run, Next: "0.2", Counts: store.ImportCounts{Opened: 2}, Shares: []store.DeskAgentConversationCount{{Agent: "7", Conversations: 1}, {Agent: "", Conversations: 1}}}
	h.mustApply(first)
	_ = h.mustReject(first)
	h.mustApply(ImportDesk{Connector: "cw"})
	if at().Page != "0.2" {
		t.Error("asked for again, an import that is under way begins anew")
	}
	h.mustApply(NoteImport{Connector: "cw", Run: at().Run, Page: "0.2", Counts: store.ImportCounts{Opened: 1, Kept: 1}, Shares: []store.DeskAgentConversationCount{{Agent: "7", Conversations: 2}}})
	if i := at(); i.EndedMs == 0 || i.Counts != (store.ImportCounts{Opened: 3, Kept: 1}) || !slices.Equal(i.Shares, []store.DeskAgentConversationCount{{Agent: "", Conversations: 1}, {Agent: "7", Conversations: 3}}) {
		t.Errorf("it ended as %+v", i)
	}
	h.mustApply(ImportDesk{Connector: "cw", DryRun: true}, StopImport{Connector: "cw"})
	if i := at(); !i.Stopped || i.Counts != (store.ImportCounts{}) {
		t.Errorf("stopped at once it is %+v", i)
	}
	h.mustApply(PauseOutgoing{})
	_ = h.mustReject(ImportDesk{Connector: "cw"})
}

func init() {
	samples = append(samples, FollowAvailability{Connector: "ic", RemoteAgent: "7", Agent: "ann", Status: "away", Polled: true})
}

// TestAvailabilityFollowsHelpDesk also checks that a status the agent sets in Rondo takes precedence.
func TestAvailabilityFollowsHelpDesk(t *testing.T) {
	h := newConnectorHarness(t)
	h.mustApply(PutConnector{ID: "ic", Name: "Intercom", Kind: "intercom", Inbox: "support"}, PutAgent{ID: "ann", Name: "Ann"})
	reportRemote := func(status string) func() {
		return func() {
			h.mustApply(FollowAvailability{Connector: "ic", RemoteAgent: "7", Agent: "ann", Status: status})
		}
	}
	found := func(status string) func() {
		return func() {
			h.mustApply(FollowAvailability{Connector: "ic", RemoteAgent: "7", Agent: "ann", Status: status, Polled: true})
		}
	}
	here := func(status string) func() {
		return func() { h.applyAs("ann", PutPresence{Agent: "ann", Status: status}) }
	}
	for _, step := range []struct {
		when, status, by string
		do               func()
	}{
		{"she has never said anything here", "available", "connector:ic", found("available")},
		{"she goes away there", "away", "connector:ic", reportRemote("away")},
		{"it is told again", "away", "connector:ic", reportRemote("away")},
		{"she says here that she has a break", "in_break", "agent:ann", here("in_break")},
		{"she comes back there", "in_break", "agent:ann", reportRemote("available")},
		{"her break is over", "available", "agent:ann", here("available")},
		{"she goes away there again", "away", "connector:ic", reportRemote("away")},
		{"she says here that she is there", "available", "agent:ann", here("available")},
		{"the list says that she is away still", "available", "agent:ann", found("away")},
		{"she comes back there, too", "available", "agent:ann", reportRemote("available")},
		{"the list says that she has gone", "away", "connector:ic", found("away")},
		{"the list says that she is back", "available", "connector:ic", found("available")},
	} {
		step.do()
		agent, _ := h.state.Agents.ByID("ann")
		if p := agent.Presence; p.Status.String() != step.status || p.By != step.by {
			t.Errorf("%s: %s by %s, want %s by %s", step.when, p.Status, p.By, step.status, step.by)
		}
	}
}

// TestAvailabilityBeforeFirstChange checks that the status a new connector first finds does not override one
// that the agent set in Rondo.
func TestAvailabilityBeforeFirstChange(t *testing.T) {
	h := newConnectorHarness(t)
	h.mustApply(PutConnector{ID: "ic", Name: "Intercom", Kind: "intercom", Inbox: "support"}, PutAgent{ID: "ann", Name: "Ann"},
		PutPresence{Agent: "ann", Status: "available"},
		FollowAvailability{Connector: "ic", RemoteAgent: "7", Agent: "ann", Status: "away", Polled: true})
	if agent, _ := h.state.Agents.ByID("ann"); agent.Presence.Status.String() != "available" {
		t.Errorf("she is %s since somebody has connected a help desk", agent.Presence.Status)
	}
}
