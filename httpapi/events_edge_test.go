package httpapi

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestInvalidEventRequests checks that an invalid stream request gets an ordinary error response.
func TestInvalidEventRequests(t *testing.T) {
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	h := newHandler(t, m)
	for query, want := range map[string]string{
		"after=yesterday":             "400 invalid",
		"after=1.2.3":                 "400 invalid",
		"after=-1":                    "400 invalid",
		"after=18446744073709551615":  "400 invalid",
		"after=18446744073709551616":  "400 invalid",
		"after=1.4294967296":          "400 invalid",
		"types=conversation.exploded": "400 invalid",
		"types=":                      "400 invalid",
		"colour=red":                  "400 invalid",
		"min_index=3":                 "400 invalid",
		"team=nobody":                 "422 unknown_reference",
		"inbox=nobody":                "422 unknown_reference",
		"agent=nobody":                "422 unknown_reference",
		"conversation=nobody":         "422 unknown_reference",
	} {
		r := doRequest(h, "GET", "/v1/events?"+query, "")
		if got := fmt.Sprint(r.status, " ", r.code(t)); got != want {
			t.Errorf("%s: %s, want %s", query, got, want)
		}
	}
	if r := doRequest(h, "GET", "/v1/events", "", "Last-Event-ID", "x"); r.status != 400 || !strings.Contains(r.body, `"header":"Last-Event-ID"`) {
		t.Errorf("Last-Event-ID: %d %s", r.status, r.body)
	}
	if r := doRequest(h, "POST", "/v1/events", ""); r.status != 405 {
		t.Errorf("POST: %d", r.status)
	}
	if r := doRequest(h, "HEAD", "/v1/events", ""); r.status != 200 || r.body != "" || r.header.Get("Content-Type") != rest.ContentTypeSSE {
		t.Errorf("HEAD: %d %q %v", r.status, r.body, r.header)
	}
	m.fail = unavailableError{"no_leader", rest.OutcomeRejected, time.Second}
	r := doRequest(h, "GET", "/v1/events?after=900.0", "")
	if r.status != 503 || r.code(t) != "no_leader" || r.header.Get("Retry-After") == "" {
		t.Errorf("an id of the future without a leader: %d %v %s", r.status, r.header, r.body)
	}
}

// TestEventsReset checks that a client that resumes from a deleted or unknown event gets a reset, which
// says where the stream continues.
func TestEventsReset(t *testing.T) {
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	server := startEventServer(t, m, EventOptions{})
	check := func(after, reason string) sseMessage {
		t.Helper()
		w := openStream(t, server.URL+"/v1/events?after="+after)
		for {
			b, ok := w.next()
			if !ok {
				t.Fatalf("after %s: the stream ended:\n%s", after, w.raw.String())
			}
			if b.event == "" {
				continue
			}
			var got events.ResetView
			if err := json.Unmarshal([]byte(b.data), &got); b.event != "reset" || err != nil || got.Reason != reason || got.After != after || got.Oldest == nil {
				t.Fatalf("after %s: %+v", after, b)
			}
			m.mustApply(t, openCommand("after-"+after))
			next, _ := w.next()
			if next.event == "" {
				t.Fatalf("after %s: %+v follows the reset", after, next)
			}
			if reason == "unknown" && next.id != m.newestEventID() || reason == "too_old" && next.id != *got.Oldest {
				t.Errorf("after %s the stream goes on with %s, the oldest is %s", after, next.id, *got.Oldest)
			}
			return b
		}
	}
	check("900.0", "unknown")
	check("901", "unknown")
	live := openStream(t, server.URL+"/v1/events")
	first, _ := live.next()
	expireOldestRecords(t, m)
	live.readUntil(m.newestEventID()) // by then every stream's view lacks the oldest records
	old := check("3.0", "too_old")
	check(first.id, "too_old")

	again := openStream(t, server.URL+"/v1/events", "Last-Event-ID", old.id)
	again.next()
	if b, _ := again.next(); b.event == "reset" {
		t.Errorf("the id of a reset leads to another: %+v", b)
	}
	if b, _ := openStream(t, server.URL+"/v1/events?after=0").next(); b.id != "0.0" {
		t.Errorf("from the beginning: %+v", b)
	}
}

// expireOldestRecords writes records until the oldest are deleted, and returns the newest conversation's
// id.
func expireOldestRecords(t *testing.T, m *fakeCluster) (id string) {
	t.Helper()
	m.mu.Lock()
	m.state.Settings.RecordBytes = 1
	m.mu.Unlock()
	for i := 0; m.View(0).Deleted.Segments == 0; i++ {
		id = fmt.Sprintf("many-%d", i)
		m.mustApply(t, openCommand(id))
		m.mustApply(t, fsm.CloseConversation{Conversation: store.ConversationID(id)})
	}
	return id
}

// TestEventsReachManyStreams opens more streams than are woken at once. Each must see all of its events in
// order, whether it follows all agents or one.
func TestEventsReachManyStreams(t *testing.T) {
	const streams, openings = 2*events.StreamsPerGroup + 7, 20
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	server := startEventServer(t, m, EventOptions{})
	before := m.View(0)
	filters := []string{"types=conversation.opened", "agent=uk", "agent=uk&types=conversation.opened", "notify=chris"}
	watchers := make([]*streamReader, streams)
	for i := range watchers {
		watchers[i] = openStream(t, server.URL+"/v1/events?after="+m.newestEventID()+"&"+filters[i%len(filters)])
	}
	for i := range openings {
		m.mustApply(t, openCommand(fmt.Sprintf("many-%d", i)))
	}
	for i := range openings {
		m.mustApply(t, fsm.CloseConversation{Conversation: store.ConversationID(fmt.Sprintf("many-%d", i))})
	}
	now := m.View(0)
	want := make([][]string, len(filters))
	for i, text := range filters {
		q, err := rest.ParseQuery(text, &routes[slices.IndexFunc(routes, func(rt rest.Route) bool { return rt.Path == "/v1/events" })])
		if err != nil {
			t.Fatal(err)
		}
		f, err := events.ParseEventFilter(now, rest.Principal{Name: "agent:chris"}, q)
		if err != nil {
			t.Fatal(err)
		}
		for rec := range now.Records.From(events.NextRecordID(before.Records.NewestRecordID())) {
			if f.Accepts(rec) {
				want[i] = append(want[i], rec.ID.String())
			}
		}
		if len(want[i]) < openings/2 {
			t.Fatalf("%s: %d events, want %d at least", text, len(want[i]), openings/2)
		}
	}
	for i, w := range watchers {
		if got, want := w.nextIDs(len(want[i%len(filters)])), want[i%len(filters)]; !slices.Equal(got, want) {
			t.Fatalf("stream %d: %v, want %v", i, got, want)
		}
	}
}

// nextIDs returns the ids of the next n events.
func (w *streamReader) nextIDs(n int) (ids []string) {
	for len(ids) < n {
		b, ok := w.next()
		if !ok {
			w.t.Fatalf("the stream ended:\n%s", w.raw.String())
		}
		if b.event != "" {
			ids = append(ids, b.id)
		}
	}
	return ids
}

// TestEventsSlowReader checks that a client that does not read is dropped, and that it delays neither
// writes nor other clients.
func TestEventsSlowReader(t *testing.T) {
	tier.Require(t, tier.CI)
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	registry := prometheus.NewRegistry()
	h, err := New(Options{Cluster: m, Registry: registry, Events: EventOptions{Timeout: 2 * time.Second}})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(h)
	defer server.Close()
	defer server.CloseClientConnections()
	slow, err := net.Dial("tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer slow.Close()
	fmt.Fprint(slow, "GET /v1/events HTTP/1.1\r\nHost: x\r\n\r\n")
	head := make([]byte, 12)
	if _, err := io.ReadFull(slow, head); err != nil {
		t.Fatal(err)
	}
	w := openStream(t, server.URL+"/v1/events")
	w.next()
	shown := make(chan int)
	go func() { shown <- w.count("conversation.opened", 12000) }()
	for i := range 12000 { // more than the socket buffers hold
		m.mustApply(t, openCommand(fmt.Sprintf("c%d", i)))
	}
	if got := <-shown; got != 12000 {
		t.Errorf("the other client was shown %d events", got)
	}
	awaitDropped(t, registry)
}

// awaitDropped waits until a stream has ended because its client was slow.
func awaitDropped(t *testing.T, registry *prometheus.Registry) {
	t.Helper()
	//nolint:forbidigo // a counter cannot be waited for
	for began := time.Now(); time.Since(began) < eventTimeout; time.Sleep(time.Millisecond) {
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, family := range families {
			for _, metric := range family.GetMetric() {
				if family.GetName() == "rondo_event_streams_ended_total" && metric.GetLabel()[0].GetValue() == events.EndedSlow {
					return
				}
			}
		}
	}
	t.Fatal("the slow client was not dropped")
}

// TestEventStreamLimit checks that MaxStreams is enforced, and that a slot is freed when its stream ends.
func TestEventStreamLimit(t *testing.T) {
	server := startEventServer(t, newFakeCluster(t), EventOptions{MaxStreams: 1})
	first := openStream(t, server.URL+"/v1/events")
	first.next()
	second := openStream(t, server.URL+"/v1/events")
	if second.response.StatusCode != 429 || second.response.Header.Get("Retry-After") != "1" {
		t.Errorf("the second: %s %v", second.response.Status, second.response.Header)
	}
	result, err := http.Get(server.URL + "/v1/agents")
	if err != nil {
		t.Fatal(err)
	}
	defer result.Body.Close()
	if result.StatusCode != 200 {
		t.Errorf("an ordinary request beside them: %s", result.Status)
	}
	first.cancel()
	for began := time.Now(); ; time.Sleep(time.Millisecond) { //nolint:forbidigo // the server tells nobody that a handler has returned
		if w := openStream(t, server.URL+"/v1/events"); w.response.StatusCode == 200 {
			break
		}
		if time.Since(began) > eventTimeout {
			t.Fatal("the place of a stream that has ended is not free again")
		}
	}
}

// TestEventStreamsEndOnShutdown checks that streams end at once, and cleanly, when the node starts to shut down.
func TestEventStreamsEndOnShutdown(t *testing.T) {
	stopping := make(chan struct{})
	server := startEventServer(t, newFakeCluster(t), EventOptions{Stopping: stopping})
	w := openStream(t, server.URL+"/v1/events")
	w.next()
	close(stopping)
	if _, err := io.ReadAll(w.lines); err != nil {
		t.Errorf("the stream ended with %v, not in order", err)
	}
	if late := openStream(t, server.URL+"/v1/events"); late.response.StatusCode != 503 {
		t.Errorf("a stream of a node that stops: %s", late.response.Status)
	}
}

// TestStreamsEndWithoutLeaderContact checks that a node without leader contact ends its streams instead of
// leaving them silent.
func TestStreamsEndWithoutLeaderContact(t *testing.T) {
	m := newFakeCluster(t)
	m.checks = []Check{{Name: "contact", OK: false, Detail: "has not heard from a leader yet", FailsProbes: Readiness}}
	w := openStream(t, startEventServer(t, m, EventOptions{Heartbeat: time.Millisecond}).URL+"/v1/events")
	if rest, err := io.ReadAll(w.lines); err != nil || !strings.Contains(string(rest), "lost contact") {
		t.Errorf("%v %s", err, rest)
	}
}

// TestEventsOutliveRequests checks that the timeout for ordinary requests does not apply to streams.
func TestEventsOutliveRequests(t *testing.T) {
	m := newFakeCluster(t)
	h, err := New(Options{Cluster: m, Timeout: 20 * time.Millisecond, Events: EventOptions{Heartbeat: 20 * time.Millisecond}})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(h)
	server.Config.ReadTimeout, server.Config.WriteTimeout = 100*time.Millisecond, 100*time.Millisecond
	server.Start()
	defer server.Close()
	defer server.CloseClientConnections()
	w := openStream(t, server.URL+"/v1/events")
	for range 20 {
		if _, ok := w.next(); !ok {
			t.Fatalf("the stream ended after\n%s", w.raw.String())
		}
	}
}

// TestEventsFilters checks that each filter passes the matching events, and that the stream's id advances
// past the other events.
func TestEventsFilters(t *testing.T) {
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	m.mustApply(t, fsm.PutTeam{ID: "other", Name: "Other"})
	m.mustApply(t, openCommand("c1"))
	m.mustApply(t, openCommand("c2"))
	m.mustApply(t, fsm.CloseConversation{Conversation: "c1"})
	m.mustApply(t, fsm.PutPresence{Agent: "uk", Status: "away"})
	server := startEventServer(t, m, EventOptions{Heartbeat: time.Millisecond})
	for query, want := range map[string]string{
		"types=conversation.opened,conversation.closed": "conversation.opened conversation.opened conversation.closed",
		"team=other":          "team.changed",
		"conversation=c1":     "conversation.opened conversation.closed",
		"agent=uk":            "agent.changed agent.presence_changed conversation.opened agent.presence_changed",
		"inbox=sms":           "inbox.changed conversation.opened conversation.opened conversation.closed",
		"team=sales&agent=uk": "conversation.opened",
	} {
		var got []string
		for _, b := range onlyEvents(openStream(t, server.URL+"/v1/events?after=0&"+query).readUntil(m.newestEventID())) {
			got = append(got, b.event)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %v, want %s", query, got, want)
		}
	}
}
