package httpapi

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// eventTimeout bounds every wait of these tests.
const eventTimeout = time.Minute

// An sseMessage is one message of a stream, as a browser would parse it.
type sseMessage struct {
	id, event, data string
	comment         string
}

// A streamReader reads one stream.
type streamReader struct {
	t        *testing.T
	response *http.Response
	lines    *bufio.Reader
	raw      strings.Builder // everything read so far
	cancel   context.CancelFunc
}

// openStream opens a stream. headers holds name and value pairs.
func openStream(t *testing.T, url string, headers ...string) *streamReader {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), eventTimeout)
	t.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, "GET", url, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	result, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = result.Body.Close() })
	return &streamReader{t: t, response: result, lines: bufio.NewReader(result.Body), cancel: cancel}
}

// next returns the next message, or false at the end of the stream.
func (w *streamReader) next() (b sseMessage, ok bool) {
	for {
		line, err := w.lines.ReadString('\n')
		w.raw.WriteString(line)
		if err != nil {
			return b, false
		}
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ":")
		value = strings.TrimPrefix(value, " ")
		switch {
		case line == "\n":
			return b, true
		case name == "id":
			b.id = value
		case name == "event":
			b.event = value
		case name == "data":
			b.data += value
		case name == "":
			b.comment = value
		}
	}
}

// readUntil returns the messages up to the one with this id.
func (w *streamReader) readUntil(id string) (list []sseMessage) {
	w.t.Helper()
	for {
		b, ok := w.next()
		if !ok {
			w.t.Fatalf("the stream ended before %s:\n%s", id, w.raw.String())
		}
		if list = append(list, b); b.id == id {
			return list
		}
	}
}

// count reads until it has seen n events of a type, or the stream ends.
func (w *streamReader) count(event string, n int) (seen int) {
	for seen < n {
		b, ok := w.next()
		if !ok {
			break
		}
		if b.event == event {
			seen++
		}
	}
	return seen
}

// onlyEvents drops the messages that are not events.
func onlyEvents(list []sseMessage) []sseMessage {
	return slices.DeleteFunc(slices.Clone(list), func(b sseMessage) bool { return b.event == "" })
}

func startEventServer(t *testing.T, c Cluster, o EventOptions) *httptest.Server {
	t.Helper()
	h, err := New(Options{Cluster: c, Events: o})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	t.Cleanup(server.CloseClientConnections)
	return server
}

// mustApply applies commands that must be accepted.
func (m *fakeCluster) mustApply(t testing.TB, commands ...fsm.Command) {
	t.Helper()
	m.mu.Lock()
	defer m.mu.Unlock()
	var items []fsm.Item
	for i, c := range commands {
		items = append(items, fsm.NewItem(c, "agent:mallory", render.ViaAsserted, store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(m.state.Index, i)}))
	}
	for _, out := range m.apply(items...) {
		if out.Rejection != nil {
			t.Fatal(out.Rejection)
		}
	}
}

func (m *fakeCluster) newestEventID() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state.Records.NewestRecordID().String()
}

// setUpInboxWithTeam creates an inbox with a team of two.
func setUpInboxWithTeam(t testing.TB, m *fakeCluster) {
	t.Helper()
	for _, id := range []store.AgentID{"chris", "uk"} {
		m.mustApply(t, fsm.PutAgent{ID: id, Name: string(id), SortKey: cbor.ByteString(id), Collation: collation.Version}, fsm.PutPresence{Agent: id, Status: "available"})
	}
	m.mustApply(t, fsm.PutTeam{ID: "sales", Name: "Sales", Members: []fsm.TeamMember{{Agent: "chris"}, {Agent: "uk"}}},
		fsm.PutInbox{ID: "sms", Name: "SMS", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"}},
		fsm.PutContact{ID: "ann", Name: "Ann"})
}

func openCommand(id string) fsm.Command {
	return fsm.OpenConversation{ID: store.ConversationID(id), Inbox: "sms", Contact: "ann"}
}

// TestEventsGolden compares the stream with golden files, byte for byte.
func TestEventsGolden(t *testing.T) {
	for name, accept := range map[string]string{"events.sse": "", "events.ndjson": "application/x-ndjson"} {
		m := newFakeCluster(t)
		setUpInboxWithTeam(t, m)
		w := openStream(t, startEventServer(t, m, EventOptions{}).URL+"/v1/events?after=3.1", "Accept", accept)
		m.mustApply(t, fsm.ReceiveMessage{Inbox: "sms", ID: "SM1", SentAt: "2026-11-21T08:59:59Z",
			From: store.Sender{Address: "+1555", Name: "Personal"}, MintedID: "c1", MintedContact: "p1"})
		m.mustApply(t, fsm.CloseConversation{Conversation: "c1"})
		for line := ""; !strings.Contains(line, `"conversation.closed"`); {
			var err error
			if line, err = w.lines.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
			w.raw.WriteString(line)
		}
		got := w.raw.String()
		if strings.Contains(got, "Personal") || strings.Contains(got, "+1555") {
			t.Error("the stream holds personal data")
		}
		path := "testdata/" + name
		if *update {
			if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil || got != string(want) {
			t.Errorf("%s has changed (%v); run scripts/generate and review the diff:\n%s", path, err, firstDifference(got, string(want)))
		}
		wantHeaders(t, w.response, accept)
	}
}

func wantHeaders(t *testing.T, result *http.Response, accept string) {
	t.Helper()
	want := map[string]string{"Content-Type": rest.ContentTypeSSE, "Cache-Control": "no-store, no-transform", "X-Accel-Buffering": "no"}
	if accept != "" {
		want["Content-Type"] = accept
	}
	for name, value := range want {
		if got := result.Header.Get(name); got != value {
			t.Errorf("%s: %q, want %q", name, got, value)
		}
	}
}

// A replicaSet is a group of nodes that have each applied a prefix of the same log.
type replicaSet struct {
	source *fakeCluster
	log    []fsm.Entry
	nodes  []*laggingReplica
}

// A laggingReplica is a Cluster that lags behind the log until a read forces it to catch up.
type laggingReplica struct {
	*fakeCluster
	replicas *replicaSet
}

// Read implements Cluster.
func (l *laggingReplica) Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error) {
	if !stale {
		l.follow(len(l.replicas.log))
	}
	return l.fakeCluster.Read(ctx, true, minIndex)
}

// advance applies up to n more entries of the log.
func (l *laggingReplica) advance(n int) { l.follow(min(len(l.replicas.log), int(l.View(0).Index)+n)) }

// follow applies the log up to n.
func (l *laggingReplica) follow(n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.state.Index < uint64(n) {
		if _, err := fsm.Apply(l.state, l.state.Index+1, l.replicas.log[l.state.Index]); err != nil {
			panic(err)
		}
	}
	close(l.changed)
	l.changed = make(chan struct{})
}

// newReplicaSet writes a log of several hundred entries, and creates three nodes that have applied none of
// it.
func newReplicaSet(t *testing.T, random *rand.Rand) *replicaSet {
	t.Helper()
	f := &replicaSet{source: &fakeCluster{state: store.NewState(), changed: make(chan struct{}), nowMs: 1}}
	f.source.onEntry = func(e fsm.Entry) { f.log = append(f.log, e) }
	f.source.mustApply(t, fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "test"})
	setUpInboxWithTeam(t, f.source)
	for i := range 300 {
		commands := []fsm.Command{openCommand(fmt.Sprintf("c%d", i))}
		if random.IntN(2) == 0 {
			commands = append(commands, fsm.CloseConversation{Conversation: store.ConversationID(fmt.Sprintf("c%d", i))})
		}
		if random.IntN(3) == 0 {
			commands = nil // a fence
		}
		f.source.mustApply(t, commands...)
	}
	for range 3 {
		f.nodes = append(f.nodes, &laggingReplica{&fakeCluster{state: store.NewState(), changed: make(chan struct{})}, f})
	}
	return f
}

// TestEventFilterOnLaggingNode checks that a node that has not seen a conversation yet catches up before it
// reports that the conversation does not exist.
func TestEventFilterOnLaggingNode(t *testing.T) {
	f := newReplicaSet(t, rand.New(rand.NewPCG(tier.Seed()+1, 1)))
	behind, newest := f.nodes[0], ""
	for row := range f.source.state.Conversations.All() {
		newest = string(row.ID)
	}
	behind.follow(1)
	server := startEventServer(t, behind, EventOptions{})
	w := openStream(t, server.URL+"/v1/events?after=0&conversation="+newest)
	for {
		if b, ok := w.next(); !ok {
			t.Fatalf("the stream ended:\n%s", w.raw.String())
		} else if b.event == "conversation.opened" {
			return
		}
	}
}

// TestEventsResume checks that a client sees every record once and in order, however often it is
// disconnected and whichever node it reconnects to. That also holds with a filter, where the client resumes
// from the ids of events that it was not sent.
func TestEventsResume(t *testing.T) {
	for _, seed := range tier.Seeds(4) {
		random := rand.New(rand.NewPCG(seed, 3))
		f := newReplicaSet(t, random)
		types, want := "", []string(nil)
		if seed%2 == 1 {
			types = "&types=conversation.closed"
		}
		for rec := range f.source.state.Records.From(store.RecordID{}) {
			if types == "" || rec.Event == store.ConversationIsClosed {
				want = append(want, rec.ID.String())
			}
		}
		var servers []*httptest.Server
		for _, n := range f.nodes {
			n.follow(1 + random.IntN(60))
			servers = append(servers, startEventServer(t, n, EventOptions{Heartbeat: time.Millisecond}))
		}
		var got []string
		last, cuts := "0", 0
		for len(got) < len(want) {
			at := random.IntN(len(servers))
			w := openStream(t, servers[at].URL+"/v1/events?after=0"+types, "Last-Event-ID", last)
			cuts++
			f.nodes[at].advance(random.IntN(40))
			for range 1 + random.IntN(12) {
				b, ok := w.next()
				if !ok {
					t.Fatalf("seed %d: the stream ended:\n%s", seed, w.raw.String())
				}
				if b.event == "reset" {
					t.Fatalf("seed %d: reset after %s: %s", seed, last, b.data)
				}
				if b.event != "" {
					got = append(got, b.id)
				}
				if b.id != "" {
					last = b.id
				}
			}
			w.cancel()
		}
		if !slices.Equal(got, want) {
			t.Errorf("seed %d, %d connections: got %d events, want %d\ngot  %v\nwant %v", seed, cuts, len(got), len(want), got, want)
		}
		if cuts < 10 {
			t.Errorf("seed %d: only %d connections", seed, cuts)
		}
	}
}

// TestEventsAreRecords checks that an event agrees with the decision that the API returns.
func TestEventsAreRecords(t *testing.T) {
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	m.mustApply(t, openCommand("c1"))
	server := startEventServer(t, m, EventOptions{})
	list := onlyEvents(openStream(t, server.URL+"/v1/events?after=0").readUntil(m.newestEventID()))
	last := list[len(list)-1]
	var got struct {
		ID, Source, Type, Subject string
		Data                      struct {
			Seq      uint64
			Actor    string
			Decision json.RawMessage
		}
	}
	if err := json.Unmarshal([]byte(last.data), &got); err != nil {
		t.Fatal(err)
	}
	if got.ID != last.id || got.Type != last.event || got.Source != "/clusters/test" || got.Subject != "conversations/c1" || got.Data.Actor != "agent:mallory" {
		t.Errorf("%+v", got)
	}
	result, err := http.Get(server.URL + "/v1/decisions/" + last.id)
	if err != nil {
		t.Fatal(err)
	}
	defer result.Body.Close()
	decision, err := io.ReadAll(result.Body)
	if err != nil || strings.TrimSpace(string(decision)) != string(got.Data.Decision) {
		t.Errorf("%v\nevent    %s\ndecision %s", err, got.Data.Decision, decision)
	}
}
