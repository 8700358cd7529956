package outbound

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

// A recordedRequest is what a mock provider received.
type recordedRequest struct{ method, path, authorization, body string }

// A fixture holds a cluster in which ana takes every turn in inbox support, a mock provider, and a Sender
// whose clock can be moved ahead of the cluster's.
type fixture struct {
	*onenode.Cluster
	t           *testing.T
	api         string
	network     Transport
	sender      *Sender
	clockOffset time.Duration

	mu       sync.Mutex
	requests []recordedRequest
	respond  func(w http.ResponseWriter, r recordedRequest)
}

func newFixture(t *testing.T, otherHosts ...string) *fixture {
	t.Helper()
	f := &fixture{Cluster: onenode.New(), t: t}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got := recordedRequest{r.Method, r.URL.RequestURI(), r.Header.Get("Authorization"), string(body)}
		f.mu.Lock()
		defer f.mu.Unlock()
		f.requests = append(f.requests, got)
		f.respond(w, got)
	}))
	t.Cleanup(server.Close)
	hosts, err := egress.ParseAllowlist(append(otherHosts, strings.TrimPrefix(server.URL, "http://")))
	if err != nil {
		t.Fatal(err)
	}
	allowed := func() egress.Allowlist { return hosts }
	f.api, f.network = server.URL, Transport{Client: egress.NewClient(allowed, nil), Hosts: allowed, DecryptSecret: func(store.Connector, string) (string, error) { return "secret", nil }}
	f.respondWith(http.StatusOK, `{}`)
	f.replaceLeader()
	f.mustApply(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"},
		fsm.PutAgent{ID: "ana", Name: "Ana", Email: "ana@example.com"}, fsm.PutAgent{ID: "ben", Name: "Ben", Email: "ben@example.com"},
		fsm.PutPresence{Agent: "ana", Status: "available"},
		fsm.PutTeam{ID: "help", Name: "Help", Members: []fsm.TeamMember{{Agent: "ana"}}, Greeting: "{{agent.name}} is here"},
		fsm.PutInbox{ID: "support", Name: "Support", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "help"}})
	return f
}

// replaceLeader replaces the Sender with one that knows only the replicated state.
func (f *fixture) replaceLeader() {
	f.sender = New(Options{Cluster: f.Cluster, Transport: f.network, Now: func() time.Time { return time.Now().Add(f.clockOffset) }})
}

func (f *fixture) mustApply(commands ...fsm.Command) {
	f.t.Helper()
	if err := f.Apply("system:test", commands...); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) setHandler(respond func(http.ResponseWriter, recordedRequest)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.respond = respond
}

func (f *fixture) respondWith(status int, body string) {
	f.setHandler(func(w http.ResponseWriter, _ recordedRequest) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	})
}

// runAfter moves the clock, runs the rounds that are due, and returns their requests.
func (f *fixture) runAfter(wait time.Duration) []recordedRequest {
	f.clockOffset += wait
	f.sender.startDueRounds(f.t.Context())
	f.sender.rounds.Wait()
	f.mu.Lock()
	defer f.mu.Unlock()
	got := slices.Clone(f.requests)
	f.requests = nil
	return got
}

// receiveMessage applies a customer's first message, which opens the conversation id.
func (f *fixture) receiveMessage(id, name string, reply *store.ReplyAddress) {
	f.t.Helper()
	f.mustApply(fsm.ReceiveMessage{
		Inbox: "support", ID: id, From: store.Sender{Address: id + "@customer.example", Name: name}, Reply: reply,
		MintedContact: store.ContactID(id), MintedID: store.ConversationID(id),
	})
}

// storedStatus returns the stored status of the connector out.
func (f *fixture) storedStatus() store.PollCursor {
	view := f.Latest()
	c, _ := view.Connectors.ByID("out")
	return view.PollCursors.ByStream(c.Handle, StatusStream)
}

// wantItems expects the stored items, each as "ID REASON" or "ID REASON final". A message's id is
// given as "message".
func (f *fixture) wantItems(want ...string) {
	f.t.Helper()
	var got []string
	for row := range f.Latest().FailedItems.All() {
		text := strings.TrimRight(string(row.ID), ":0123456789") + " " + row.Reason
		if row.Final {
			text += " final"
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		f.t.Errorf("the failed items are %q, want %q", got, want)
	}
}
