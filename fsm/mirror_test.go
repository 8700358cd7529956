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
