package acmecert

import (
	"strings"
	"sync"
	"testing"
	"time"
)

func TestNodesShareOneOrder(t *testing.T) {
	c, first, second := newTestCluster(t)
	nodes := []*testNode{first, c.addNode(), c.addNode()}
	var running sync.WaitGroup
	for _, n := range nodes {
		running.Go(n.maintain)
	}
	running.Wait()
	for _, n := range append(nodes, second) {
		n.maintain()
		if !n.wantCertificate(testHost).Equal(first.wantCertificate(testHost)) {
			t.Error("the nodes have different certificates")
		}
	}
	c.wantOrders(1)

	writes, requests := c.version, c.ca.RenewalRequests.Load()
	first.maintain()
	second.maintain()
	if c.version != writes {
		t.Errorf("got %d writes while nothing is due, want none", c.version-writes)
	}
	if got := c.ca.RenewalRequests.Load() - requests; got != 0 {
		t.Errorf("got %d requests while nothing is due, want none", got)
	}
}

func TestRevokedCertificateIsReplaced(t *testing.T) {
	c, first, _ := newTestCluster(t)
	c.ca.PollSeconds.Store(2)
	first.maintain()
	revoked := first.wantCertificate(testHost)
	c.ca.Revoke(revoked)
	c.ca.PollSeconds.Store(0)
	for deadline := time.Now().Add(time.Minute); first.wantCertificate(testHost).Equal(revoked); <-time.After(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the revoked certificate stays")
		}
		first.maintain()
	}
	if got := c.ca.Replacements.Load(); got != 1 {
		t.Errorf("got %d orders that name their predecessor, want 1", got)
	}
	requests := c.ca.RenewalRequests.Load()
	first.maintain()
	if got := c.ca.RenewalRequests.Load() - requests; got != 0 {
		t.Errorf("got %d immediate requests after a response without Retry-After, want none", got)
	}

	c.ca.RevokesAll.Store(true) // no replacement helps, which must cause no loop
	first.restart()
	for range 3 {
		first.maintain()
	}
	c.wantOrders(3)
}

func TestRetriesKeepWithinTheLimitsOfTheCA(t *testing.T) {
	c, first, second := newTestCluster(t)
	c.ca.TLSTarget.Store(nil)
	first.maintain()
	second.maintain()
	c.wantOrders(1)
	for range 6 {
		first.restart()
		first.maintain()
	}
	c.wantOrders(maxRejections - 1)

	c.names = []Name{{Host: "limited.test"}}
	c.ca.RetryAfterSeconds.Store(3 * 3600)
	for _, n := range []*testNode{first, second, first} {
		n.restart()
		n.maintain()
	}
	c.wantOrders(maxRejections)
	reason, retryAt := second.manager.Load().LastFailure("limited.test")
	if !strings.Contains(reason, "too many certificates") || time.Until(retryAt) < 2*time.Hour {
		t.Errorf("got %q until %s, want the rate limit for three hours", reason, retryAt)
	}
}

func TestPort80ServesBehindATLSProxy(t *testing.T) {
	c, first, second := newTestCluster(t)
	c.ca.TLSTarget.Store(nil)
	c.ca.HTTPTarget.Store(&second.httpAddress)
	first.maintain()
	c.endBackOff()
	first.maintain()
	c.ca.Revoke(first.wantCertificate(testHost))
	first.restart()
	first.maintain()
	c.wantOrders(3)
	if reason, _ := first.manager.Load().LastFailure(testHost); reason != "" {
		t.Errorf("the renewal did not begin with the challenge that works: %s", reason)
	}

	c.ca.HTTPTarget.Store(nil)
	c.names = append(c.names, Name{Host: "mistyped.test", IsUnused: true})
	for range maxUnusedFailures + 2 {
		c.endBackOff()
		first.maintain()
	}
	c.wantOrders(3 + maxUnusedFailures)
}

func TestCertificateOutlivesLostQuorumAndNewCA(t *testing.T) {
	c, first, second := newTestCluster(t)
	c.failsWhen = func(update Update) bool { return strings.Contains(update.Contents, "BEGIN CERTIFICATE") }
	if first.tryToMaintain() == nil {
		t.Error("the failed write is not reported")
	}
	c.failsWhen = nil
	first.restart()
	first.maintain()
	second.options.Directory += "/missing"
	second.restart()
	second.maintain()
	second.wantCertificate(testHost)
	c.wantOrders(1)
}

func TestRenameBeforeTheUpgradeIsFinished(t *testing.T) {
	c, _, n := newTestCluster(t)
	for _, host := range []string{"old.test", testHost} {
		if err := n.manager.Load().Maintain(t.Context(), []Name{{Host: host}}, nil); err != nil {
			t.Fatal(err)
		}
	}
	n.maintain()
	n.wantCertificate("old.test")
	n.wantCertificate(testHost)
	c.wantOrders(2)
}
