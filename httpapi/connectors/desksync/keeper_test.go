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

// A cluster has commands that must not be refused.
type cluster struct {
	*onenode.Cluster
	t *testing.T
}

func (c *cluster) do(commands ...fsm.Command) {
	c.t.Helper()
	if err := c.Do("agent:boss", commands...); err != nil {
		c.t.Fatal(err)
	}
}

// A chatwoot has one conversation, 51. Of its agents, Eve (9) has no agent here.
type chatwoot struct {
	*deskmock.Desk
	ticket    *deskmock.Ticket
	transport http.RoundTripper // reaches the desk
}

// assign changes the assignee without a webhook.
func (s *chatwoot) assign(agent string) { s.Do(func() { s.ticket.Assignee = agent }) }

func (s *chatwoot) fail(faults ...deskmock.Fault) { s.Do(func() { s.Faults = faults }) }

var lostWrite = deskmock.Fault{Method: http.MethodPost, Lost: true}

// connected returns a cluster with a conversation that nobody has, which is 51 at a help desk.
func connected(t *testing.T, assignments string) (*cluster, *chatwoot) {
	t.Helper()
	desk := &chatwoot{Desk: deskmock.New("chatwoot")}
	desk.ticket = desk.Create(deskmock.Ticket{ID: 51, Customer: 70, Source: 5})
	server := pipehttp.NewServer(desk)
	t.Cleanup(server.Close)
	desk.transport = server.Client().Transport
	c := &cluster{onenode.New(), t}
	c.do(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"},
		fsm.PutAgent{ID: "chris", Name: "Chris", Email: "chris@example.com"}, fsm.PutAgent{ID: "dana", Name: "Dana", Email: "dana@example.com"},
		fsm.PutAgent{ID: "fay", Name: "Fay"},
		fsm.PutTeam{ID: "sales", Name: "Sales", Greeting: "{{agent.name}} is here"},
		fsm.PutInbox{ID: "site", Name: "Site", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"}},
		fsm.PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "site", Settings: map[string]string{"site": server.URL, "account": "3", "assignments": assignments}},
		fsm.OpenConversation{ID: "c1", Inbox: "site", From: &store.Sender{Address: "+15550111", Name: "Ann"}, MintedContact: "p1"},
		fsm.LinkConversation{Connector: "cw", Remote: "51", Conversation: "c1"},
	)
	hosts, err := egress.ParseHosts([]string{strings.TrimPrefix(server.URL, "http://")})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	keeper := New(Options{Cluster: c, Hosts: hosts, Transport: desk.transport, Open: func(store.Connector, string) (string, error) { return "tok", nil }})
	go func() { keeper.Run(ctx); close(done) }()
	t.Cleanup(func() { cancel(); <-done })
	return c, desk
}

// mirror waits until nothing is due or something has failed, and returns how the two stand.
func (c *cluster) mirror() store.Mirror {
	c.t.Helper()
	return c.await(func(m store.Mirror) bool { return m.DueMs == 0 || m.Reason != "" })
}

// settled waits until nothing is due.
func (c *cluster) settled() store.Mirror {
	c.t.Helper()
	return c.await(func(m store.Mirror) bool { return m.DueMs == 0 })
}

func (c *cluster) await(done func(store.Mirror) bool) store.Mirror {
	c.t.Helper()
	for end := time.Now().Add(timeout); time.Now().Before(end); time.Sleep(5 * time.Millisecond) { //tidy:sleep virtual time
		view := c.Latest()
		for m := range view.Mirrors.All() {
			if done(m) {
				return m
			}
		}
	}
	c.t.Fatal("it was not made equal in time")
	return store.Mirror{}
}

func (c *cluster) holder() store.AgentID {
	view := c.Latest()
	row, _ := view.Conversations.ByID("c1")
	agent, _ := view.Agents.Get(row.Assignment.Assignee)
	return agent.ID
}

func assign(agent store.AgentID) fsm.Command {
	return fsm.AssignConversation{Conversation: "c1", Agent: agent}
}

var errWrong = errors.New("wrong")

// expect fails unless both sides say who has the conversation, and the desk was written to that
// often.
func expect(t *testing.T, c *cluster, desk *chatwoot, here store.AgentID, there string, writes int) {
	t.Helper()
	m := c.mirror()
	desk.Do(func() {
		if c.holder() != here || desk.ticket.Assignee != there || len(desk.Assigned) != writes {
			t.Errorf("%v: %q has it here and %q there after %d changes; want %q, %q and %d; %+v", errWrong, c.holder(), desk.ticket.Assignee, len(desk.Assigned), here, there, writes, m)
		}
	})
}

// TestAssignmentsAreWritten, and the customer is told once who has her conversation.
func TestAssignmentsAreWritten(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.do(assign("chris"))
		expect(t, c, desk, "chris", "7", 1)
		c.do(assign("dana"))
		expect(t, c, desk, "dana", "8", 2)
		c.do(fsm.UnassignConversation{Conversation: "c1"})
		expect(t, c, desk, "", "", 3)
		desk.Do(func() {
			if got := strings.Join(desk.Sent, "; "); got != "51: Chris is here; 51: Dana is here" {
				t.Errorf("the customer was told %q", got)
			}
		})
	})
}

// TestPeopleAreFollowed: whom a person gives it to there has it here, and nothing is written
// back.
func TestPeopleAreFollowed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.do(assign("chris"))
		expect(t, c, desk, "chris", "7", 1)
		desk.assign("8")
		c.do(fsm.LookAtDesk{Connector: "cw", Remote: "51", Assignee: "8"})
		expect(t, c, desk, "dana", "8", 1)
		desk.assign("")
		c.do(fsm.LookAtDesk{Connector: "cw", Remote: "51"})
		expect(t, c, desk, "", "", 1)
		desk.assign("9")
		c.do(fsm.LookAtDesk{Connector: "cw", Remote: "51", Assignee: "9"})
		expect(t, c, desk, "", "9", 1)
		if m := c.mirror(); m.Reason != NoAgentHere || !strings.Contains(m.Detail, "eve@example.com") {
			t.Errorf("of a stranger it says %q, %q", m.Reason, m.Detail)
		}
	})
}

// TestEchoesAreNoNews: what this cluster has written itself comes back and changes nothing.
func TestEchoesAreNoNews(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.do(assign("chris"))
		expect(t, c, desk, "chris", "7", 1)
		c.do(assign("dana"))
		expect(t, c, desk, "dana", "8", 2)
		c.do(fsm.LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"}) // it comes late
		expect(t, c, desk, "dana", "8", 2)
	})
}

// TestDeskThatFails: it says why, and goes on when the desk is back, with the newest assignment
// only.
func TestDeskThatFails(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.do(assign("chris"))
		expect(t, c, desk, "chris", "7", 1)
		desk.fail(deskmock.Fault{Status: http.StatusUnauthorized, Lasting: true})
		c.do(assign("fay"), assign("dana"))
		for end := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) { //tidy:sleep virtual time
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
		desk.fail()
		c.do(fsm.PutConnector{ID: "cw", Name: "Chatwoot, new token", Kind: "chatwoot", Inbox: "site", Settings: settingsOf(c)})
		expect(t, c, desk, "dana", "8", 2)
		for d := range c.Latest().HelpDesks.All() {
			if d.Reason != "" {
				t.Errorf("it still says %s: %s", d.Reason, d.Detail)
			}
		}
	})
}

func settingsOf(c *cluster) map[string]string {
	row, _ := c.Latest().Connectors.ByID("cw")
	settings := map[string]string{}
	for _, s := range row.Settings {
		settings[s.Name] = s.Value
	}
	return settings
}

// TestLostAnswers: what was done though its answer was lost is taken for no person's doing, and
// a message is not sent again.
func TestLostAnswers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.do(assign("chris"))
		expect(t, c, desk, "chris", "7", 1)
		desk.fail(lostWrite, lostWrite) // of the assignment, and of the message
		c.do(assign("dana"))
		for end := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) { //tidy:sleep virtual time
			tried := false
			for m := range c.Latest().Mirrors.All() {
				tried = tried || m.Tried == "8"
			}
			if tried {
				break
			}
			if time.Now().After(end) {
				t.Fatal("nobody notes whom the desk may have")
			}
		}
		c.do(assign("chris"), assign("dana"))
		c.do(fsm.PutConnector{ID: "cw", Name: "Chatwoot, at once", Kind: "chatwoot", Inbox: "site", Settings: settingsOf(c)})
		for end := time.Now().Add(timeout); c.mirror().Reason != MessageUnsure; time.Sleep(5 * time.Millisecond) { //tidy:sleep virtual time
			if time.Now().After(end) {
				t.Fatalf("nobody says that the customer may not know: %+v", c.mirror())
			}
		}
		expect(t, c, desk, "dana", "8", 2)
		desk.Do(func() {
			if got := strings.Join(desk.Sent, "; "); got != "51: Chris is here; 51: Dana is here" {
				t.Errorf("the customer was told %q", got)
			}
		})
	})
}

// TestUnsureMessageStaysKnown: a later look that finds both sides equal does not hide that the
// customer may not know. The next message that reaches her does.
func TestUnsureMessageStaysKnown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.mirror()
		desk.assign("7")
		desk.fail(lostWrite) // only the message is written
		c.do(assign("chris"))
		if m := c.settled(); m.Reason != MessageUnsure {
			t.Fatalf("after a lost answer it says %q", m.Reason)
		}
		c.do(fsm.LookAtDesk{Connector: "cw", Remote: "51", Assignee: "9"}) // it comes late
		if m := c.settled(); m.Reason != MessageUnsure || m.Detail == "" {
			t.Errorf("after another look it says %q, %q", m.Reason, m.Detail)
		}
		c.do(assign("dana"))
		if m := c.settled(); m.Reason != "" {
			t.Errorf("after the next message it says %q, %q", m.Reason, m.Detail)
		}
	})
}

// TestNobodyToTell: who has no account there is said, and the desk is left as it is.
func TestNobodyToTell(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.do(assign("fay"))
		if m := c.mirror(); m.Reason != NoAccountThere {
			t.Errorf("it says %q, %q", m.Reason, m.Detail)
		}
		expect(t, c, desk, "fay", "", 0)
	})
}

// TestComparing touches nothing on either side.
func TestComparing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsCompare)
		desk.assign("8")
		c.do(assign("chris"))
		expect(t, c, desk, "chris", "8", 0)
		if m := c.mirror(); m.There != "8" || len(desk.Sent) > 0 {
			t.Errorf("it found %q there, and sent %v", m.There, desk.Sent)
		}
	})
}

// TestPausedCalls: nothing is called while calls to other systems are paused.
func TestPausedCalls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.do(assign("chris"))
		expect(t, c, desk, "chris", "7", 1)
		c.do(fsm.PauseOutgoing{}, assign("dana"))
		time.Sleep(time.Minute) //tidy:sleep virtual time
		synctest.Wait()
		desk.Do(func() {
			if len(desk.Assigned) != 1 {
				t.Errorf("it was called though calls are paused: %v", desk.Assigned)
			}
		})
		c.do(fsm.ResumeOutgoing{})
		expect(t, c, desk, "dana", "8", 2)
	})
}

// TestMissedMessages: what nobody could hear is fetched, from where all were there.
func TestMissedMessages(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.mirror()
		c.do(fsm.NoteConnectors{Notes: []fsm.ConnectorNote{{ID: "cw", Event: true}}})
		desk.Do(func() {
			desk.ticket.Messages = []deskmock.Message{{ID: 76, At: time.Now().Add(-time.Hour)}, {ID: 77, At: time.Now()}}
		})
		got := make(chan string, 9)
		view := c.Latest()
		hosts, err := egress.ParseHosts([]string{strings.TrimPrefix(settingsOf(c)["site"], "http://")})
		if err != nil {
			t.Fatal(err)
		}
		k := New(Options{Cluster: c, Hosts: hosts, Transport: desk.transport, Open: func(store.Connector, string) (string, error) { return "tok", nil },
			Receive: func(_ context.Context, _ store.Connector, body []byte) error { got <- string(body); return nil }})
		connector, _ := view.Connectors.ByID("cw")
		k.fetchMissed(t.Context(), k.account(connector))
		if body := <-got; !strings.Contains(body, `"id":"77"`) || len(got) != 1 || !strings.Contains(<-got, "conversation_updated") {
			t.Errorf("it brought %s and %d more, want message 77 and who has the conversation", body, len(got))
		}
		row, _ := c.Latest().HelpDesks.Get(connector.Handle)
		if row.CaughtMs == 0 || k.account(connector).unfetched() {
			t.Errorf("the state says that all is there until %d", row.CaughtMs)
		}
	})
}

// TestMessageOfOverruledAssignment checks that the customer is not introduced to an agent who
// never gets the ticket.
func TestMessageOfOverruledAssignment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, desk := connected(t, store.AssignmentsWrite)
		c.settled()
		desk.assign("9")
		c.do(assign("chris"))
		c.settled()
		expect(t, c, desk, "", "9", 0)
		desk.Do(func() {
			if len(desk.Sent) != 0 {
				t.Errorf("the customer received %q", desk.Sent)
			}
		})
	})
}
