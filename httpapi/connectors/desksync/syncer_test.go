package desksync

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
	"github.com/rondohq/rondo/httpapi/pipehttp"
)

// timeout bounds every wait, in virtual time.
const timeout = 30 * time.Second

// A testCluster is a one-node cluster whose commands must succeed.
type testCluster struct {
	*onenode.Cluster
	t *testing.T
}

func (c *testCluster) mustApply(commands ...fsm.Command) {
	c.t.Helper()
	if err := c.Apply("agent:boss", commands...); err != nil {
		c.t.Fatal(err)
	}
}

// A chatwootFixture has one conversation, 51. Its agent Eve (9) has no matching agent in Rondo.
type chatwootFixture struct {
	*deskmock.Desk
	ticket    *deskmock.Ticket
	transport http.RoundTripper // reaches the desk
}

// assign changes the assignee without a webhook.
func (s *chatwootFixture) assign(agent string) { s.WithLock(func() { s.ticket.Assignee = agent }) }

func (s *chatwootFixture) injectFaults(faults ...deskmock.Fault) {
	s.WithLock(func() { s.Faults = faults })
}

var lostWrite = deskmock.Fault{Method: http.MethodPost, Lost: true}

// newClusterWithLinkedTicket returns a cluster with an unassigned conversation that is linked to ticket 51
// at a help desk.
func newClusterWithLinkedTicket(t *testing.T, assignments string) (*testCluster, *chatwootFixture) {
	t.Helper()
	desk := &chatwootFixture{Desk: deskmock.New("chatwoot")}
	desk.ticket = desk.CreateTicket(deskmock.Ticket{ID: 51, Customer: 70, Source: 5})
	server := pipehttp.NewServer(desk)
	t.Cleanup(server.Close)
	desk.transport = server.Client().Transport
	c := &testCluster{onenode.New(), t}
	c.mustApply(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"},
		fsm.PutAgent{ID: "chris", Name: "Chris", Email: "chris@example.com"}, fsm.PutAgent{ID: "dana", Name: "Dana", Email: "dana@example.com"},
		fsm.PutAgent{ID: "fay", Name: "Fay"},
		fsm.PutTeam{ID: "sales", Name: "Sales", Greeting: "{{agent.name}} is here"},
		fsm.PutInbox{ID: "site", Name: "Site", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"}},
		fsm.PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "site", Settings: map[string]string{"site": server.URL, "account": "3", "assignments": assignments}},
		fsm.OpenConversation{ID: "c1", Inbox: "site", From: &store.Sender{Address: "+15550111", Name: "Ann"}, MintedContact: "p1"},
		fsm.LinkConversation{Connector: "cw", Remote: "51", Conversation: "c1"},
	)
	hosts, err := egress.ParseAllowlist([]string{strings.TrimPrefix(server.URL, "http://")})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	syncer := New(Options{Cluster: c, Hosts: hosts, Transport: desk.transport, DecryptSecret: func(store.Connector, string) (string, error) { return "tok", nil }})
	go func() { syncer.Run(ctx); close(done) }()
	t.Cleanup(func() { cancel(); <-done })
	return c, desk
}

// waitForSyncResult waits until nothing is due or something has failed, and returns the sync state.
func (c *testCluster) waitForSyncResult() store.DeskSync {
	c.t.Helper()
	return c.waitForSyncState(func(m store.DeskSync) bool { return m.DueMs == 0 || m.Reason != "" })
}

// waitUntilSynced waits until nothing is due.
func (c *testCluster) waitUntilSynced() store.DeskSync {
	c.t.Helper()
	return c.waitForSyncState(func(m store.DeskSync) bool { return m.DueMs == 0 })
}

func (c *testCluster) waitForSyncState(done func(store.DeskSync) bool) store.DeskSync {
	c.t.Helper()
	for end := time.Now().Add(timeout); time.Now().Before(end); time.Sleep(5 * time.Millisecond) { //nolint:forbidigo // virtual time
		view := c.Latest()
		for m := range view.DeskSyncs.All() {
			if done(m) {
				return m
			}
		}
	}
	c.t.Fatal("it was not made equal in time")
	return store.DeskSync{}
}

func (c *testCluster) assignee() store.AgentID {
	view := c.Latest()
	row, _ := view.Conversations.ByID("c1")
	agent, _ := view.Agents.Get(row.Assignment.Assignee)
	return agent.ID
}

func assignCommand(agent store.AgentID) fsm.Command {
	return fsm.AssignConversation{Conversation: "c1", Agent: agent}
}

var errWrong = errors.New("wrong")

// wantAssignees fails unless both sides have the expected assignee and the desk received the expected
// number of writes.
func wantAssignees(t *testing.T, c *testCluster, desk *chatwootFixture, inRondo store.AgentID, deskAssignee string, writes int) {
	t.Helper()
	m := c.waitForSyncResult()
	desk.WithLock(func() {
		if c.assignee() != inRondo || desk.ticket.Assignee != deskAssignee || len(desk.Assigned) != writes {
			t.Errorf("%v: %q has it here and %q there after %d changes; want %q, %q and %d; %+v", errWrong, c.assignee(), desk.ticket.Assignee, len(desk.Assigned), inRondo, deskAssignee, writes, m)
		}
	})
}

// TestAssignmentsAreWritten also checks that the customer is notified of the assignee once.
func TestAssignmentsAreWritten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "7", 1)
		c.mustApply(assignCommand("dana"))
		wantAssignees(t, c, desk, "dana", "8", 2)
		c.mustApply(fsm.UnassignConversation{Conversation: "c1"})
		wantAssignees(t, c, desk, "", "", 3)
		desk.WithLock(func() {
			if got := strings.Join(desk.Sent, "; "); got != "51: Chris is here; 51: Dana is here" {
				t.Errorf("the customer was told %q", got)
			}
		})
	})
}

// TestDeskReassignmentIsApplied checks that a reassignment by a person at the help desk is applied in
// Rondo, and that nothing is written back.
func TestDeskReassignmentIsApplied(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "7", 1)
		desk.assign("8")
		c.mustApply(fsm.LookAtDesk{Connector: "cw", Remote: "51", Assignee: "8"})
		wantAssignees(t, c, desk, "dana", "8", 1)
		desk.assign("")
		c.mustApply(fsm.LookAtDesk{Connector: "cw", Remote: "51"})
		wantAssignees(t, c, desk, "", "", 1)
		desk.assign("9")
		c.mustApply(fsm.LookAtDesk{Connector: "cw", Remote: "51", Assignee: "9"})
		wantAssignees(t, c, desk, "", "9", 1)
		if m := c.waitForSyncResult(); m.Reason != NoMatchingAgent || !strings.Contains(m.Detail, "eve@example.com") {
			t.Errorf("of a stranger it says %q, %q", m.Reason, m.Detail)
		}
	})
}

// TestEchoOfOwnWriteIsIgnored checks that the webhook for the cluster's own write changes nothing.
func TestEchoOfOwnWriteIsIgnored(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "7", 1)
		c.mustApply(assignCommand("dana"))
		wantAssignees(t, c, desk, "dana", "8", 2)
		c.mustApply(fsm.LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"}) // a late webhook
		wantAssignees(t, c, desk, "dana", "8", 2)
	})
}

// TestSyncResumesAfterDeskFailure checks that the sync reports the failure, resumes when the desk is back,
// and writes only the newest assignment.
func TestSyncResumesAfterDeskFailure(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "7", 1)
		desk.injectFaults(deskmock.Fault{Status: http.StatusUnauthorized, Persistent: true})
		c.mustApply(assignCommand("fay"), assignCommand("dana"))
		for end := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) { //nolint:forbidigo // virtual time
			for d := range c.Latest().HelpDesks.All() {
				if d.Reason == "unauthorized" {
					end = time.Time{}
				}
			}
			if end.IsZero() {
				break
			}
			if time.Now().After(end) {
				t.Fatal("the invalid token is not reported")
			}
		}
		desk.injectFaults()
		c.mustApply(fsm.PutConnector{ID: "cw", Name: "Chatwoot, new token", Kind: "chatwoot", Inbox: "site", Settings: c.settings()})
		wantAssignees(t, c, desk, "dana", "8", 2)
		for d := range c.Latest().HelpDesks.All() {
			if d.Reason != "" {
				t.Errorf("it still says %s: %s", d.Reason, d.Detail)
			}
		}
	})
}

func (c *testCluster) settings() map[string]string {
	row, _ := c.Latest().Connectors.ByID("cw")
	settings := map[string]string{}
	for _, s := range row.Settings {
		settings[s.Name] = s.Value
	}
	return settings
}

// TestLostResponsesDoNotRepeatMessages checks that a write whose response was lost is not mistaken for a
// person's change, and that a message is not sent again.
func TestLostResponsesDoNotRepeatMessages(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "7", 1)
		desk.injectFaults(lostWrite, lostWrite) // for the assignment and the message
		c.mustApply(assignCommand("dana"))
		for end := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) { //nolint:forbidigo // virtual time
			tried := false
			for m := range c.Latest().DeskSyncs.All() {
				tried = tried || m.UnconfirmedAssignee == "8"
			}
			if tried {
				break
			}
			if time.Now().After(end) {
				t.Fatal("nobody notes whom the desk may have")
			}
		}
		c.mustApply(assignCommand("chris"), assignCommand("dana"))
		c.mustApply(fsm.PutConnector{ID: "cw", Name: "Chatwoot, at once", Kind: "chatwoot", Inbox: "site", Settings: c.settings()})
		//nolint:forbidigo // virtual time
		for end := time.Now().Add(timeout); c.waitForSyncResult().Reason != MessageUnsure; time.Sleep(5 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("nobody says that the customer may not know: %+v", c.waitForSyncResult())
			}
		}
		wantAssignees(t, c, desk, "dana", "8", 2)
		desk.WithLock(func() {
			if got := strings.Join(desk.Sent, "; "); got != "51: Chris is here; 51: Dana is here" {
				t.Errorf("the customer was told %q", got)
			}
		})
	})
}

// TestUnsureMessageStaysKnown checks that the MessageUnsure warning survives a later check that finds both
// sides equal. Only the next delivered message clears it.
func TestUnsureMessageStaysKnown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.waitForSyncResult()
		desk.assign("7")
		desk.injectFaults(lostWrite) // only the message is written
		c.mustApply(assignCommand("chris"))
		if m := c.waitUntilSynced(); m.Reason != MessageUnsure {
			t.Fatalf("after a lost answer it says %q", m.Reason)
		}
		c.mustApply(fsm.LookAtDesk{Connector: "cw", Remote: "51", Assignee: "9"}) // a late webhook
		if m := c.waitUntilSynced(); m.Reason != MessageUnsure || m.Detail == "" {
			t.Errorf("after another look it says %q, %q", m.Reason, m.Detail)
		}
		c.mustApply(assignCommand("dana"))
		if m := c.waitUntilSynced(); m.Reason != "" {
			t.Errorf("after the next message it says %q, %q", m.Reason, m.Detail)
		}
	})
}

// TestAssigneeWithoutDeskAccountIsReported checks that an assignee without a help desk account is reported,
// and that the desk is left unchanged.
func TestAssigneeWithoutDeskAccountIsReported(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("fay"))
		if m := c.waitForSyncResult(); m.Reason != NoDeskAccount {
			t.Errorf("it says %q, %q", m.Reason, m.Detail)
		}
		wantAssignees(t, c, desk, "fay", "", 0)
	})
}

// TestCompareModeChangesNothing checks that compare mode modifies neither side.
func TestCompareModeChangesNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsCompare)
		desk.assign("8")
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "8", 0)
		if m := c.waitForSyncResult(); m.RemoteAssignee != "8" || len(desk.Sent) > 0 {
			t.Errorf("it found %q there, and sent %v", m.RemoteAssignee, desk.Sent)
		}
	})
}

// TestNoRequestsWhilePaused checks that the desk gets no requests while outbound requests are paused.
func TestNoRequestsWhilePaused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.mustApply(assignCommand("chris"))
		wantAssignees(t, c, desk, "chris", "7", 1)
		c.mustApply(fsm.PauseOutgoing{}, assignCommand("dana"))
		time.Sleep(time.Minute) //nolint:forbidigo // virtual time
		synctest.Wait()
		desk.WithLock(func() {
			if len(desk.Assigned) != 1 {
				t.Errorf("it was called though calls are paused: %v", desk.Assigned)
			}
		})
		c.mustApply(fsm.ResumeOutgoing{})
		wantAssignees(t, c, desk, "dana", "8", 2)
	})
}

// TestMissedMessagesAreFetched checks that messages missed during an outage are fetched, but not older ones.
func TestMissedMessagesAreFetched(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.waitForSyncResult()
		c.mustApply(fsm.NoteConnectors{Notes: []fsm.ConnectorNote{{ID: "cw", Event: true}}})
		desk.WithLock(func() {
			desk.ticket.Messages = []deskmock.Message{{ID: 76, At: time.Now().Add(-time.Hour)}, {ID: 77, At: time.Now()}}
		})
		got := make(chan string, 9)
		view := c.Latest()
		hosts, err := egress.ParseAllowlist([]string{strings.TrimPrefix(c.settings()["site"], "http://")})
		if err != nil {
			t.Fatal(err)
		}
		s := New(Options{Cluster: c, Hosts: hosts, Transport: desk.transport, DecryptSecret: func(store.Connector, string) (string, error) { return "tok", nil },
			Receive: func(_ context.Context, _ store.Connector, body []byte) error { got <- string(body); return nil }})
		connector, _ := view.Connectors.ByID("cw")
		s.fetchMissedMessages(t.Context(), s.accountFor(connector))
		if body := <-got; !strings.Contains(body, `"id":"77"`) || len(got) != 1 || !strings.Contains(<-got, "conversation_updated") {
			t.Errorf("it brought %s and %d more, want message 77 and who has the conversation", body, len(got))
		}
		row, _ := c.Latest().HelpDesks.Get(connector.Handle)
		if row.CaughtUpMs == 0 || s.accountFor(connector).isFetchDue() {
			t.Errorf("the state says that all is there until %d", row.CaughtUpMs)
		}
	})
}

// TestMessageOfOverruledAssignment checks that the customer is not introduced to an agent who
// never gets the ticket.
func TestMessageOfOverruledAssignment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := newClusterWithLinkedTicket(t, store.AssignmentsWrite)
		c.waitUntilSynced()
		desk.assign("9")
		c.mustApply(assignCommand("chris"))
		c.waitUntilSynced()
		wantAssignees(t, c, desk, "", "9", 0)
		desk.WithLock(func() {
			if len(desk.Sent) != 0 {
				t.Errorf("the customer received %q", desk.Sent)
			}
		})
	})
}

// The conversation returns to its agent at each moment of the sync that takes the ticket from them.
func TestReturnDuringASyncIsWritten(t *testing.T) {
	forEachHostedKind(t, func(f *hostedFixture) {
		f.connect()
		f.create(1)
		f.want("ana")
		for delay := time.Duration(0); delay < time.Second; delay += 25 * time.Millisecond {
			for _, agent := range []store.AgentID{"ana", "ben", "cho"} {
				f.setPresence(agent, "away")
			}
			f.Requeue(1)
			advanceTime(delay)
			f.setPresence("ana", "available")
			f.want("ana")
		}
	})
}
