package e2e

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// frequentSnapshotsFlag makes a server snapshot and compact its log often.
const frequentSnapshotsFlag = "--raft-snapshot-commands=40"

// A trackedRequest is a request whose outcome is queried, and the outcome that every node must report.
type trackedRequest struct {
	method, path, body string
	key                string // "" for a message, whose id is the idempotency key
	operation          string // the path that reports the outcome
	want               string
	decision           string // from the first response; "" if rejected
}

// send sends or resends the request.
func (s *trackedRequest) send(t *testing.T, n nodeClient) apiResponse {
	t.Helper()
	if s.key == "" {
		return n.requestWithRetry(t, s.method, s.path, s.body)
	}
	return n.requestWithRetry(t, s.method, s.path, s.body, "Idempotency-Key: "+s.key)
}

// sendTrackedRequests sends one request of each kind, each through a different node.
func sendTrackedRequests(t *testing.T, all []nodeClient) []*trackedRequest {
	t.Helper()
	requests := []*trackedRequest{
		{"POST", "/v1/conversations", `{"inbox":"w.inbox","contact":"w.contact"}`, "k-done", "/v1/operations/k-done", `"outcome":"committed","status":201`, ""},
		{"POST", "/v1/conversations", `{"inbox":"nowhere","contact":"w.contact"}`, "k-no", "/v1/operations/k-no", `"outcome":"rejected","status":422`, ""},
		{"POST", "/v1/inboxes/w.inbox/messages", `{"id":"SM1","direction":"inbound","from":{"address":"+15550111"}}`, "",
			"/v1/operations/SM1?inbox=w.inbox", `"outcome":"committed","status":201`, ""},
	}
	for i, s := range requests {
		got := s.send(t, all[i%len(all)])
		if d, ok := lookupJSONPath(got.decode(t), "decision.id"); ok {
			s.decision = formatJSONValue(d)
		}
		if strings.Contains(s.want, "committed") != (s.decision != "") {
			t.Fatalf("%s: %d: %s", got.request, got.status, got.raw)
		}
	}
	return requests
}

// wantOutcomesKnown checks that a node knows each request's outcome, that a retry gets the original
// response, and that no other outcome is known.
func (n nodeClient) wantOutcomesKnown(t *testing.T, requests []*trackedRequest) {
	t.Helper()
	for _, s := range requests {
		got := n.get(t, s.operation)
		if decision := got.textAt(t, "decision"); !strings.Contains(string(got.raw), s.want) || decision != s.decision {
			t.Errorf("%s: %s, want %s and decision %q", got.request, got.raw, s.want, s.decision)
		}
		again := s.send(t, n)
		if again.header.Get("Idempotency-Replayed") != "true" {
			t.Errorf("%s: %d, not a replay: %s", again.request, again.status, again.raw)
		}
		if d, _ := lookupJSONPath(again.decode(t), "decision.id"); formatJSONValue(d) != s.decision {
			t.Errorf("%s: decision %v, was %q", again.request, d, s.decision)
		}
	}
	if got := n.requestWithRetry(t, "GET", "/v1/operations/k-never", ""); got.status != http.StatusNotFound || !strings.Contains(string(got.raw), `"operation_unknown"`) {
		t.Errorf("%s: %d: %s", got.request, got.status, got.raw)
	}
}

// TestOutcomesSurviveFailoverAndCompaction checks that every node knows a request's outcome after the
// leader is killed, and after its entry has left every log and exists only in snapshots.
func TestOutcomesSurviveFailoverAndCompaction(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 3)
	for _, s := range all {
		s.start(t, frequentSnapshotsFlag)
	}
	for _, s := range all {
		s.awaitReady(t)
		s.awaitMembers(t, len(all))
	}
	w := startLoadWriter(t, clientsOf(all), "w.", time.Millisecond)
	requests := sendTrackedRequests(t, clientsOf(all))
	dead := findLeader(t, all)
	dead.process.signal(t, syscall.SIGKILL)
	dead.wantExitCode(t, -1)
	for _, s := range all {
		if s != dead {
			s.wantOutcomesKnown(t, requests)
		}
	}
	dead.start(t, frequentSnapshotsFlag)
	dead.awaitReady(t)
	dead.wantOutcomesKnown(t, requests)

	// Wait for two more snapshots without a restart. Both must have the idempotency keys.
	for _, s := range all {
		eventually(t, s.id+" writes snapshots", func() error {
			if n := strings.Count(s.process.stderr.String(), "snapshot taken"); n < 3 {
				return fmt.Errorf("%d so far", n)
			}
			return nil
		})
	}
	acks := w.finish(t)
	for _, s := range all {
		s.process.signal(t, syscall.SIGKILL)
	}
	for _, s := range all {
		s.wantExitCode(t, -1)
		s.start(t)
	}
	for _, s := range all {
		s.awaitReady(t)
		if !strings.Contains(s.process.stderr.String(), "snapshot restored") {
			t.Errorf("%s did not begin with a snapshot, so this test says nothing", s.id)
		}
		s.wantOutcomesKnown(t, requests)
	}
	decided := map[string]int{}
	for _, id := range fieldOfEach(all[1].listAll(t, "/v1/decisions"), "id") {
		decided[id]++
	}
	for _, s := range requests {
		if s.decision != "" && decided[s.decision] != 1 {
			t.Errorf("decision %s is listed %d times", s.decision, decided[s.decision])
		}
	}
	w.wantEachAckOnce(t, all[0].nodeClient, acks, true)
	stopAll(t, all)
}

// findLeader returns the server that leads.
func findLeader(t *testing.T, all []*testServer) *testServer {
	t.Helper()
	at := (&testCluster{nodes: clientsOf(all)}).awaitLeader(t)
	for _, s := range all {
		if s.id == at.id {
			return s
		}
	}
	t.Fatalf("%s leads, which is none of ours", at.id)
	return nil
}

// TestUnknownOutcomes sends enough requests that some are in flight at any time.
const (
	unknownClients    = 12
	requestsPerClient = 4
	clientTimeout     = 700 * time.Millisecond
)

// clientTimeouts make some clients give up while their request is being applied.
var clientTimeouts = []time.Duration{clientTimeout, 3 * time.Millisecond, 6 * time.Millisecond, 12 * time.Millisecond}

// TestUnknownOutcomes makes clients time out while the leader hangs. By querying the outcome, and by
// retrying with the idempotency key, each must learn of exactly one decision, even when the old leader
// resumes and finds the requests that it was sent.
func TestUnknownOutcomes(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := startThreeServers(t)
	startLoadWriter(t, clientsOf(all), "w.", writerPause).finish(t)
	hung := findLeader(t, all)
	var others []nodeClient
	for _, s := range all {
		if s != hung {
			others = append(others, s.nodeClient)
		}
	}

	over := make(chan bool, unknownClients*requestsPerClient+3) // whether a request got a response
	var known []bool
	var clients sync.WaitGroup
	for i := range unknownClients {
		clients.Go(func() {
			for j := range requestsPerClient {
				n := all[(i+j)%len(all)].nodeClient
				over <- tryOpenConversation(t, n, idempotencyKeyFor(i, j), clientTimeouts[(i+j)%len(clientTimeouts)])
			}
		})
	}
	for range unknownClients {
		known = append(known, <-over)
	}
	hung.process.signal(t, syscall.SIGSTOP)
	t.Cleanup(func() { // a stopped process could not be shut down
		if hung.process != nil {
			hung.process.signal(t, syscall.SIGCONT)
		}
	})
	for i := range 3 { // at least these never get a response
		if tryOpenConversation(t, hung.nodeClient, idempotencyKeyFor(unknownClients, i), clientTimeout) {
			t.Errorf("%s answers although it is stopped", hung.id)
		}
	}
	clients.Wait()
	close(over)
	for responded := range over {
		known = append(known, responded)
	}
	if !slices.Contains(known, false) {
		t.Error("all calls were answered, so this test says nothing")
	}

	resolveUnknownOutcomes(t, others)
	hung.process.signal(t, syscall.SIGCONT)
	hung.awaitReady(t)
	wantDecidedOnce(t, clientsOf(all))
	stopAll(t, all)
}

func idempotencyKeyFor(i, j int) string { return fmt.Sprintf("u-%d-%d", i, j) }

func allIdempotencyKeys() (keys []string) {
	for i := range unknownClients {
		for j := range requestsPerClient {
			keys = append(keys, idempotencyKeyFor(i, j))
		}
	}
	for i := range 3 {
		keys = append(keys, idempotencyKeyFor(unknownClients, i))
	}
	return keys
}

const conversationBody = `{"inbox":"w.inbox","contact":"w.contact"}`

// tryOpenConversation opens a conversation without an id, so that only the idempotency key tells two apart.
// It reports whether there was a response.
func tryOpenConversation(t *testing.T, n nodeClient, key string, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, n.url+"/v1/conversations", strings.NewReader(conversationBody))
	if err != nil {
		t.Error(err)
		return false
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Idempotency-Key", key)
	got, err := n.sendOnce(request)
	return err == nil && got.status == http.StatusCreated
}

// resolveUnknownOutcomes queries the outcome of every request. It retries those that no node has seen, and
// a third of the others.
func resolveUnknownOutcomes(t *testing.T, nodes []nodeClient) {
	t.Helper()
	unseen, seen := 0, 0
	for i, key := range allIdempotencyKeys() {
		n := nodes[i%len(nodes)]
		known := ""
		// "pending" is temporary: it means that the request is in flight on this node.
		eventually(t, key+" is not pending", func() error {
			got := n.requestWithRetry(t, "GET", "/v1/operations/"+key, "")
			switch {
			case got.status == http.StatusNotFound:
				unseen++
				return nil
			case strings.Contains(string(got.raw), `"outcome":"committed"`):
				known = got.textAt(t, "decision")
				seen++
				return nil
			}
			return errorText(got.raw)
		})
		if known != "" && i%3 != 0 {
			continue
		}
		again := nodes[(i+1)%len(nodes)].requestWithRetry(t, "POST", "/v1/conversations", conversationBody, "Idempotency-Key: "+key)
		again.want(t, http.StatusCreated, `{}`)
		if known != "" && (again.textAt(t, "decision.id") != known || again.header.Get("Idempotency-Replayed") != "true") {
			t.Errorf("%s: decision %s, the operation says %s", again.request, again.textAt(t, "decision.id"), known)
		}
	}
	t.Logf("%d calls had been seen, %d had not", seen, unseen)
}

// wantDecidedOnce checks that every node has the same single decision for each request, and no other
// decisions.
func wantDecidedOnce(t *testing.T, nodes []nodeClient) {
	t.Helper()
	decided := map[string]string{}
	for _, n := range nodes {
		for _, key := range allIdempotencyKeys() {
			got := n.get(t, "/v1/operations/"+key).want(t, http.StatusOK, `{"outcome":"committed","status":201,"decision":"<record>"}`)
			decision := got.textAt(t, "decision")
			if before, ok := decided[key]; ok && before != decision {
				t.Errorf("%s: %s, another node said %s", got.request, decision, before)
			}
			decided[key] = decision
		}
		byWriter, ours := 0, 0
		for _, id := range fieldOfEach(n.listAll(t, "/v1/conversations?inbox=w.inbox"), "id") {
			if strings.HasPrefix(id, "w.") {
				byWriter++
			} else {
				ours++
			}
		}
		if ours != len(decided) {
			t.Errorf("%s has %d conversations of %d calls", n.id, ours, len(decided))
		}
		if got := len(n.listAll(t, "/v1/decisions?team=w.team")); got != ours+byWriter {
			t.Errorf("%s has %d decisions of %d conversations", n.id, got, ours+byWriter)
		}
	}
}
