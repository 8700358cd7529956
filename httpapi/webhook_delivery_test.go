package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/webhook"
	"github.com/rondohq/rondo/httpapi/webhook/deliver"
	"github.com/rondohq/rondo/scripts/tier"
)

// leadingCluster presents a fakeCluster to the leader's jobs.
type leadingCluster struct{ *fakeCluster }

func (leadingCluster) Leads() bool            { return true }
func (c leadingCluster) Latest() *store.State { return c.Copy() }

// A deliveredEvent is an event as a receiver or the stream's client got it.
type deliveredEvent struct {
	ID, Type, Subject string
	body              string
}

func parseDeliveredEvent(body string) deliveredEvent {
	event := deliveredEvent{body: strings.TrimSpace(body)}
	_ = json.Unmarshal([]byte(body), &event) // a damaged body differs from the stream's
	return event
}

func (e deliveredEvent) isPoison() bool {
	return e.Subject == "conversations/c3" && strings.Contains(e.body, `"event":"conversation.opened"`)
}

// faultyReceivers is one host with a receiver for each path. A response depends only on the seed, the event, its
// attempt and the time, and not on the order of goroutines.
type faultyReceivers struct {
	seed  uint64
	began time.Time

	mu       sync.Mutex
	attempts map[string]int
	accepted map[string][]deliveredEvent
}

func (f *faultyReceivers) RoundTrip(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(r.Body)
	name, event, hash := r.URL.Path[1:], parseDeliveredEvent(string(body)), fnv.New64()
	f.mu.Lock()
	f.attempts[name+event.ID]++
	fmt.Fprint(hash, name, event.Subject, event.Type, f.attempts[name+event.ID])
	f.mu.Unlock()
	random, longest := rand.New(rand.NewPCG(f.seed, hash.Sum64())), 100*time.Millisecond
	if strings.HasPrefix(name, "slow") {
		longest = 3 * time.Second
	}
	select {
	case <-time.After(time.Duration(random.Int64N(int64(longest)))):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	switch age := time.Since(f.began); {
	case name == "absent" && age > 5*time.Second && age < 10*time.Minute:
		return nil, io.ErrUnexpectedEOF
	case name == "flaky" && random.IntN(2) == 0 && age < 5*time.Minute, name == "strict" && event.isPoison():
		return &http.Response{StatusCode: http.StatusInternalServerError, Body: http.NoBody}, nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.accepted[name] = append(f.accepted[name], event)
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

// startLeader begins a term, and runs a sender that knows only the state. Its clock is ahead by skipped.
func (f *faultyReceivers) startLeader(t *testing.T, m *fakeCluster, skipped time.Duration) (stop func()) {
	begin := fsm.BeginTerm{Node: "n1", Term: m.Copy().Term + 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version}
	begin.ClusterID = "test"
	m.apply(fsm.NewItem(begin, "system:node", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint("term", begin.Term)}))
	hosts, _ := egress.ParseAllowlist([]string{"crm.test"})
	sender, err := deliver.New(deliver.Options{
		Cluster:          leadingCluster{m},
		Client:           &http.Client{Transport: f},
		Hosts:            func() egress.Allowlist { return hosts },
		DecryptSecret:    func(_ string, sealed store.EncryptedSecret) (string, error) { return string(sealed), nil },
		Render:           RenderEvent,
		RenderAssignment: RenderAssignment,
		Now:              func() time.Time { return time.Now().Add(skipped) },
	})
	if err != nil || m.Copy().Term != begin.Term {
		t.Fatalf("no leader for term %d: %v", begin.Term, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { sender.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// wantEvents checks that a receiver accepted exactly these events, each for the first time after the
// previous one of its conversation.
func (f *faultyReceivers) wantEvents(t *testing.T, name string, want []deliveredEvent) {
	pending, seen := map[string][]deliveredEvent{}, map[deliveredEvent]bool{}
	for _, event := range want {
		pending[event.Subject] = append(pending[event.Subject], event)
	}
	for _, got := range f.accepted[name] {
		if seen[got] {
			continue
		}
		next := pending[got.Subject]
		if len(next) == 0 || next[0] != got {
			t.Fatalf("%s got\n%s\nbut the stream continues with\n%v", name, got.body, next)
		}
		seen[got], pending[got.Subject] = true, next[1:]
	}
	if len(seen) != len(want) {
		t.Errorf("%s got %d of %d events", name, len(seen), len(want))
	}
}

func readWholeStream(t *testing.T, m *fakeCluster, query string) (events []deliveredEvent) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	request, response := httptest.NewRequestWithContext(ctx, "GET", "http://localhost/v1/events?after=0&"+query, nil), httptest.NewRecorder()
	request.Header.Set("Accept", "application/x-ndjson")
	newHandler(t, m).ServeHTTP(response, request)
	for line := range strings.Lines(response.Body.String()) {
		if event := parseDeliveredEvent(line); !strings.HasPrefix(event.Type, "stream.") {
			events = append(events, event)
		}
	}
	return events
}

// TestWebhooksAgreeWithTheStream delivers to slow, flaky and absent receivers, and to one that rejects a
// single event, while the leader changes.
func TestWebhooksAgreeWithTheStream(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, seed := range tier.Seeds(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { synctest.Test(t, func(t *testing.T) { compareWebhooksWithStream(t, seed) }) })
	}
}

func compareWebhooksWithStream(t *testing.T, seed uint64) {
	const customers = 600 // above fsm.MaxDeliveries
	names, types := []string{"slow1", "slow2", "flaky", "absent", "strict"}, []string{"assignment.changed", "conversation.tagged"}
	wait := func(d time.Duration) { <-time.After(d) }
	m, random := newFakeCluster(t), rand.New(rand.NewPCG(seed, 0))
	m.state.FeatureLevel = store.MaxFeatureLevel
	setUpInboxWithTeam(t, m)
	for _, name := range names {
		put := fsm.PutWebhook{ID: store.WebhookID(name), Name: name, URL: "https://crm.test/" + name, Types: types}
		put.Given, put.IncludeDetails = store.EncryptedSecret(webhook.NewSecret()), name == "slow1"
		m.mustApply(t, put)
	}
	wait(time.Until(m.Now()))
	f := &faultyReceivers{seed: seed, began: time.Now(), attempts: map[string]int{}, accepted: map[string][]deliveredEvent{}}
	stop := f.startLeader(t, m, 0)
	for i := range customers {
		id := store.ConversationID(fmt.Sprint("c", i))
		m.mustApply(t, fsm.ReceiveMessage{Inbox: "sms", ID: string(id), MintedID: id, MintedContact: store.ContactID(id),
			From: store.Sender{Address: string(id) + "@example.com", Name: fmt.Sprint("Customer ", i)}})
		if i < 10 || random.IntN(4) == 0 {
			m.mustApply(t, fsm.PutTag{Conversation: id, Tag: "vip"}, fsm.AssignConversation{Conversation: id, Agent: "uk"})
		}
		wait(time.Duration(random.IntN(400)) * time.Millisecond)
		if random.IntN(100) == 0 {
			stop()
			stop = f.startLeader(t, m, 0)
		}
	}
	wait(time.Until(f.began.Add(10*time.Minute + 30*time.Second)))
	stop()
	for _, row := range m.Copy().Webhooks.Active() {
		if backlog := m.Copy().WebhookBacklogOf(row, 10*customers); backlog.Dead > 0 || (backlog.Waiting > 0) != (row.ID == "strict") {
			t.Errorf("30 seconds after the outage, %s has %+v", row.ID, backlog)
		}
	}

	stop = f.startLeader(t, m, 72*time.Hour)
	wait(time.Second)
	m.mustApply(t, openCommand("last"))
	wait(10 * time.Second)
	stop()
	stream := readWholeStream(t, m, "types="+strings.Join(types, ","))
	if len(stream) < customers {
		t.Fatalf("the stream has only %v", stream)
	}
	poison := stream[slices.IndexFunc(stream, deliveredEvent.isPoison)]
	if rows := slices.Collect(m.Copy().Deliveries.All()); len(rows) != 1 || !rows[0].Dead || rows[0].Event.String() != poison.ID {
		t.Errorf("the list of deliveries is %+v, want only the dead letter %s", rows, poison.ID)
	}
	f.wantEvents(t, "slow1", readWholeStream(t, m, "include_details=true&types="+strings.Join(types, ",")))
	for _, name := range names[1:] {
		f.wantEvents(t, name, slices.DeleteFunc(slices.Clone(stream), func(e deliveredEvent) bool { return name == "strict" && e == poison }))
	}
}
