package e2e

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/squid"
	"github.com/rondohq/rondo/scripts/tier"
)

// outsideHost is known only to the proxy. Go's resolver fails for this domain without sending a query.
const outsideHost = "outside.onion"

func outsideAddress(url string) string {
	return strings.Replace(url, "http://127.0.0.1", outsideHost, 1)
}

func proxyEnvironment(proxy string) []string {
	return []string{"HTTP_PROXY=" + proxy, "HTTPS_PROXY=" + proxy, "NO_PROXY=localhost", "GODEBUG=netdns=go"}
}

func startOutsideReceiver(t *testing.T) (address string, requests *atomic.Int32) {
	t.Helper()
	requests = new(atomic.Int32)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			requests.Add(1)
		}
	}))
	t.Cleanup(receiver.Close)
	return outsideAddress(receiver.URL), requests
}

func TestNewClusterAndCLIUseTheProxy(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	receiver, _ := startOutsideReceiver(t)
	s := newSingleNodeServer(t, "n1")
	s.env = proxyEnvironment(squid.Start(t, "127.0.0.1", receiver, outsideAddress(s.url)).String())
	s.start(t, "--http-allowed-hosts", outsideHost)
	for _, args := range [][]string{
		{"webhook", "create", "crm", "--url", "http://" + receiver, "--allow-host"},
		{"agent", "list"}, {"cluster", "status"}, {"cluster", "ready", "--probe", "livez"},
		{"snapshot", "save", filepath.Join(t.TempDir(), "snapshot")},
	} {
		p := startProcess(t, "rondo", s.env, rondoBinary, append(args, "--server", "http://"+outsideAddress(s.url))...)
		if p.wait(t, timeout) != 0 {
			t.Fatalf("%v: %s", args, p.stderr.String())
		}
		if out := p.stdout.String() + p.stderr.String(); args[0] == "webhook" && !strings.Contains(out, "proxy_blocks_private") {
			t.Errorf("no warning at creation: %s", out)
		}
	}
	s.wantWebhookTest(t, `{"reason":"not_allowed"}`)
	wantCommandRejected(t, "the proxy hides its address", "webhook", "test", "crm", "--server", s.url)
	s.restart(t, "--proxy-blocks-private", "true")
	s.wantWebhookTest(t, `{"taken":true}`)
	s.restart(t, "--webhook-hosts", receiver)
	s.wantWebhookTest(t, `{"taken":true}`)
	s.env = append(s.env, "NO_PROXY="+outsideHost)
	s.restart(t)
	wantCommandRejected(t, "the DNS lookup failed", "webhook", "test", "crm", "--server", s.url)
	s.stop(t)
}

func (s *testServer) wantWebhookTest(t *testing.T, want string) {
	t.Helper()
	s.requestWithRetry(t, http.MethodPost, "/v1/webhooks/crm/test", `{}`).want(t, http.StatusOK, want)
}

func TestUpgradedClusterBypassesTheProxyUntilTold(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	receiver, _ := startOutsideReceiver(t)
	s := newSingleNodeServer(t, "n1")
	s.env = append(proxyEnvironment(squid.Start(t, "127.0.0.1", receiver).String()), "RONDO_WEBHOOK_HOSTS="+receiver)
	hasProxy := func(r released.Release) bool { return feature.ProxyByDefault.ActiveAt(uint32(r.FeatureLevel)) }
	older := slices.DeleteFunc(released.RunnableReleases(), hasProxy)
	s.useBinary(releasedBinary(t, older[len(older)-1]))
	s.start(t)
	webhook := `{"name":"CRM","types":["conversation.opened"],"url":"http://` + receiver + `"}` // the CLI's defaults are too new
	s.requestWithRetry(t, http.MethodPut, "/v1/webhooks/crm", webhook).want(t, http.StatusCreated, `{"id":"crm"}`)
	s.useBinary("")
	s.restart(t)
	s.wantWebhookTest(t, `{"reason":"connection"}`)
	mustRunRondo(t, "cluster", "finish-upgrade", "--server", s.url)
	s.wantWebhookTest(t, `{"reason":"connection","failed_step":"dns"}`)
	s.awaitStatusAdvice(t, 0, `webhook_proxy = "on"`)
	s.restart(t, "--webhook-proxy", "on")
	s.wantWebhookTest(t, `{"taken":true}`)
	s.stop(t)
}

func TestLeadershipMovesToTheNodeWhoseProxyWorks(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	receiver, requests := startOutsideReceiver(t)
	proxy := squid.Start(t, "127.0.0.1", receiver)
	all := newTestServers(t, 3)
	for i, address := range []string{"", "http://rondo:wrong@" + proxy.Host, proxy.String()} {
		all[i].env = append(proxyEnvironment(address), "RONDO_WEBHOOK_HOSTS="+receiver)
	}
	startAll(t, all, 0, 1, 2)
	all[0].awaitHealthy(t, "1")
	all[2].restart(t) // another node leads, without the grace period of a manual transfer
	mustRunRondo(t, "webhook", "create", "crm", "--url", "http://"+receiver, "--types", "contact.changed", "--server", all[0].url)
	all[0].writeContact(t, "kim")
	for deadline := time.Now().Add(4 * time.Minute); requests.Load() == 0 && time.Now().Before(deadline); {
		<-time.After(time.Second)
	}
	if leader := findLeader(t, all); requests.Load() == 0 || leader != all[2] {
		t.Errorf("%s leads, and %d requests have arrived", leader.id, requests.Load())
	}
	stopAll(t, all)
}
