package e2e

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

const memoryCapMiB = 128

// startUnderMemoryCap starts the servers as in a container of memoryCapMiB. A cgroup needs root, so the test
// watches their memory itself, and fails where the kernel would kill.
func startUnderMemoryCap(t *testing.T, servers []*testServer, flags ...string) {
	t.Helper()
	var watchers sync.WaitGroup
	t.Cleanup(watchers.Wait)
	for _, s := range servers {
		s.env = append(s.env, fmt.Sprintf("GOMEMLIMIT=%dMiB", memoryCapMiB*9/10))
		s.start(t, flags...)
		p := s.process
		watchers.Go(func() {
			peak := 0
			for ticks := time.Tick(20 * time.Millisecond); !hasExited(p) && t.Context().Err() == nil; <-ticks {
				peak = max(peak, anonymousMemoryMiB(p))
			}
			t.Logf("%s used up to %d MiB", p.name, peak)
			if peak == 0 || peak > memoryCapMiB {
				t.Errorf("%s used %d of %d MiB", p.name, peak, memoryCapMiB)
			}
		})
	}
	for _, s := range servers {
		s.awaitReady(t)
	}
}

// anonymousMemoryMiB returns the memory that the kernel cannot reclaim, or 0 if the process has ended.
func anonymousMemoryMiB(p *process) int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	_, field, _ := strings.Cut(string(status), "RssAnon:")
	kib := 0
	_, _ = fmt.Sscan(field, &kib)
	return kib >> 10
}

// incompressibleText returns about the given number of characters.
func incompressibleText(length int) string {
	var text strings.Builder
	for text.Len() < length {
		text.WriteString(rand.Text())
	}
	return text.String()
}

// openUntilMemoryIsFull opens bulky conversations, and returns the paths of those that were acknowledged.
func (n nodeClient) openUntilMemoryIsFull(t *testing.T) (acknowledged []string) {
	t.Helper()
	rejectedInARow := 0 // under so small a cap, the buffers of a snapshot cause brief rejections
	for i := range memoryCapMiB << 20 / (15 << 10) {
		var attributes []string
		for k := range 32 {
			attributes = append(attributes, fmt.Sprintf(`"a%d":%q`, k, incompressibleText(470)))
		}
		body := fmt.Sprintf(`{"id":"c%d","inbox":"in","from":{"address":"c%[1]d"},"attributes":{%s}}`, i, strings.Join(attributes, ","))
		got, err := n.requestOnce(t, "POST", "/v1/conversations", body)
		switch {
		case err != nil:
			t.Fatal(err)
		case got.status == http.StatusCreated:
			rejectedInARow = 0
			acknowledged = append(acknowledged, fmt.Sprintf("/v1/conversations/c%d", i))
		case strings.Contains(string(got.raw), "memory_full"):
			got.want(t, http.StatusServiceUnavailable, `{"code":"memory_full"}`)
			if got.header.Get("Retry-After") == "" {
				t.Errorf("rejected with %v", got.header)
			}
			rejectedInARow++
			if rejectedInARow == 20 {
				return acknowledged
			}
			time.Sleep(250 * time.Millisecond) //nolint:forbidigo // a client that retries
		}
	}
	t.Fatalf("%d conversations were opened, and none was rejected for lack of memory", len(acknowledged))
	return nil
}

func (n nodeClient) submitAsVisitor(t *testing.T, answers url.Values) (status int, page string) {
	t.Helper()
	eventually(t, "the visitor is within the rate limit", func() error {
		response, err := http.PostForm(n.url+"/v1/connectors/site/deliveries", answers)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		status, page = response.StatusCode, string(body)
		if status == http.StatusTooManyRequests {
			return errorText(page)
		}
		return nil
	})
	return status, page
}

// submitUntilMemoryIsFull submits bulky forms, and returns the first that is rejected.
func submitUntilMemoryIsFull(t *testing.T, servers []*testServer) url.Values {
	t.Helper()
	for i := range 600 {
		answers := url.Values{"email": {fmt.Sprintf("visitor%d@example.com", i)}}
		for k := range 7 {
			answers.Set(fmt.Sprint("answer", k), incompressibleText(9000))
		}
		if status, page := servers[i%3].submitAsVisitor(t, answers); status != http.StatusOK {
			if status != http.StatusServiceUnavailable || !strings.Contains(page, "send it again") {
				t.Fatalf("form %d: %d %s", i, status, page)
			}
			t.Logf("%d forms were accepted after conversations were rejected", i)
			return answers
		}
	}
	t.Fatal("no form was rejected")
	return nil
}

// TestMemoryFull loads three nodes until they reject all new work. They must then survive a backup and restarts from
// the log and from a snapshot, lose nothing, and accept work again once retention has freed memory.
func TestMemoryFull(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	servers, backupFlag := newTestServers(t, 3), "--backup-to="+t.TempDir()
	s := servers[0]
	restartAll := func() {
		for _, server := range servers {
			server.kill(t)
		}
		startUnderMemoryCap(t, servers, backupFlag)
	}
	mustWrite := func(method, path, body string) {
		t.Helper()
		if got := s.requestWithRetry(t, method, path, body); got.status >= http.StatusMultipleChoices {
			t.Fatalf("%s %s: %d %s", method, path, got.status, got.raw)
		}
	}
	startUnderMemoryCap(t, servers, backupFlag)
	mustWrite("PUT", "/v1/agents/a", `{"name":"A"}`)
	mustWrite("PUT", "/v1/contacts/erased", `{"name":"E"}`)
	mustWrite("PUT", "/v1/inboxes/in", `{"name":"In","assignment":{"mode":"manual"}}`)
	mustWrite("PUT", "/v1/connectors/site", `{"name":"Site","kind":"form","inbox":"in"}`)

	acknowledged := s.openUntilMemoryIsFull(t)
	rejectedForm := submitUntilMemoryIsFull(t, servers)
	t.Logf("after %d conversations:\n%s", len(acknowledged), s.runClusterCommand(t, 0, "status"))
	s.awaitFindings(t, 1, "state=impaired accepts_work=false failing=memory", "rondo cluster retention")
	wantContains(t, string(s.get(t, "/metrics").raw), "rondo_memory_limit_bytes 1.2")
	eventually(t, "a simulation is cancelled", func() error {
		got := s.requestWithRetry(t, "POST", "/v1/simulations", `{}`, "Idempotency-Key: ")
		if !strings.Contains(string(got.raw), "more memory than this node can spare") {
			return fmt.Errorf("%d: %s", got.status, got.raw)
		}
		return nil
	})
	s.backUp(t)

	restartAll()
	mustWrite("PUT", "/v1/agents/a/presence", `{"status":"available"}`)
	mustWrite("POST", "/v1/contacts/erased/erase", "")
	s.runClusterCommand(t, 0, "purge") // every node takes a snapshot

	// A purge also compacts the log, so a node that misses one needs the leader's snapshot.
	lagging := servers[2]
	lagging.kill(t)
	mustWrite("PUT", "/v1/agents/a/presence", `{"status":"away"}`)
	s.runClusterCommand(t, 1, "purge")
	startUnderMemoryCap(t, servers[2:], backupFlag)
	wantContains(t, lagging.process.stderr.String(), "two states would not fit")

	restartAll()
	for i, path := range acknowledged {
		servers[i%3].get(t, path+"?consistency=stale")
	}
	for _, path := range acknowledged[:len(acknowledged)/2] {
		mustWrite("POST", path+"/close", "")
	}
	mustWrite("PUT", "/v1/cluster/history-retention", `{"days":7}`)

	for _, server := range servers {
		server.skewClockWithoutLeapLimit(t, 9*24*time.Hour)
	}
	restartAll()
	mustWrite("PUT", "/v1/cluster/retention", `{"closed_days":7,"archive":"none"}`)
	s.runClusterCommand(t, 0, "retention", "--inactive-contacts", "7")
	s.awaitFindings(t, 0, "state=well accepts_work=true")
	mustWrite("POST", "/v1/conversations", `{"inbox":"in","from":{"address":"new"}}`)
	if status, page := s.submitAsVisitor(t, rejectedForm); status != http.StatusOK {
		t.Errorf("the form that was sent again: %d %s", status, page)
	}
	wantContains(t, string(s.get(t, "/v1/contacts?q="+rejectedForm.Get("email")).raw), rejectedForm.Get("email"))
	s.get(t, acknowledged[len(acknowledged)-1])
}
