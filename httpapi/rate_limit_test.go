package httpapi

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
	"github.com/rondohq/rondo/scripts/tier"
)

// fromAddress makes all requests appear to come from one address.
func fromAddress(address string, h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.ServeHTTP(w, r.WithContext(WithClient(r.Context(), address)))
	})
}

// newRateLimitedAPI returns a cluster with access control, served by a node with a rate limit.
func newRateLimitedAPI(t *testing.T, terms *ratelimit.Rate) (securedAPI, *prometheus.Registry) {
	t.Helper()
	g, registry := newSecuredAPI(t), prometheus.NewRegistry()
	h, err := New(Options{Cluster: g.fakeCluster, Registry: registry, Rates: func() ratelimit.Rate { return *terms }})
	if err != nil {
		t.Fatal(err)
	}
	g.handler = h
	return g, registry
}

// countStatuses sends a request n times and counts the responses by status.
func countStatuses(n int, req func() testResponse) map[int]int {
	got := map[int]int{}
	for range n {
		got[req().status]++
	}
	return got
}

// rateLimitedCounts returns the metric of rate-limited requests, by kind of limit.
func rateLimitedCounts(t *testing.T, registry *prometheus.Registry) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, family := range families {
		if family.GetName() == "rondo_http_rate_limited_total" {
			for _, m := range family.GetMetric() {
				got[m.GetLabel()[0].GetValue()] = m.GetCounter().GetValue()
			}
		}
	}
	return got
}

// TestRateLimitIsPerToken checks that of two tokens at one address, only the one that floods is rejected.
// The same holds for two addresses without a token.
func TestRateLimitIsPerToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		terms := ratelimit.Rate{PerSecond: 2, Burst: 10}
		g, registry := newRateLimitedAPI(t, &terms)
		for range 5 {
			if got := countStatuses(100, func() testResponse { return g.request("admin", "GET", "/v1/agents", "") }); got[200] > 10 || got[200]+got[429] != 100 {
				t.Errorf("the flood: %v", got)
			}
			if got := countStatuses(2, func() testResponse { return g.request("supervisor", "GET", "/v1/agents", "") }); got[200] != 2 {
				t.Errorf("the polite one: %v", got)
			}
			time.Sleep(time.Second) //nolint:forbidigo // virtual time
		}
		r := g.request("admin", "PUT", "/v1/agents/x", `{"name":"X"}`)
		for r.status != 429 {
			r = g.request("admin", "PUT", "/v1/agents/x", `{"name":"X"}`)
		}
		if r.code(t) != rest.CodeRateLimited || r.header.Get("Retry-After") != "1" || r.header.Get("Rondo-Outcome") != rest.OutcomeRejected || !strings.Contains(r.body, "this token exceeded the rate limit of 2 requests per second") {
			t.Errorf("%v %s", r.header, r.body)
		}
		time.Sleep(time.Second) //nolint:forbidigo // virtual time
		if r := g.request("admin", "GET", "/v1/agents", ""); r.status != 200 {
			t.Errorf("who waits as he was told: %d %s", r.status, r.body)
		}

		g.mustRequest(t, "admin", "POST", "/v1/access/stop", "")
		time.Sleep(time.Second) //nolint:forbidigo // virtual time
		if got := countStatuses(100, func() testResponse { return doRequest(fromAddress("10.0.0.1", g.handler), "GET", "/v1/agents", "") }); got[200] != 10 || got[429] != 90 {
			t.Errorf("an address that floods: %v", got)
		}
		if got := countStatuses(10, func() testResponse { return doRequest(fromAddress("10.0.0.2", g.handler), "GET", "/v1/agents", "") }); got[200] != 10 {
			t.Errorf("another address: %v", got)
		}
		if got := rateLimitedCounts(t, registry); got["token"] == 0 || got["address"] != 90 || len(got) != 2 {
			t.Errorf("measured are %v", got)
		}

		terms = ratelimit.Rate{}
		if got := countStatuses(100, func() testResponse { return doRequest(fromAddress("10.0.0.1", g.handler), "GET", "/v1/agents", "") }); got[200] != 100 {
			t.Errorf("when the limit is taken away: %v", got)
		}
	})
}

// TestNeverRateLimited checks that operators, probes and heartbeats are served at any request rate.
func TestNeverRateLimited(t *testing.T) {
	tier.Require(t, tier.CI)
	g, _ := newRateLimitedAPI(t, &ratelimit.Rate{PerSecond: 1})
	for _, rt := range routes {
		if rt.Path == "/v1/cluster/snapshot" || rt.Path == "/metrics" || rt.IsWrite() && rt.Kind != rest.KindHeartbeat {
			continue // these need more than this node has, or would change it
		}
		switch rt.Kind {
		case rest.KindOperator, rest.KindOperatorRead, rest.KindProbe, rest.KindHeartbeat:
			if got := countStatuses(20, func() testResponse { return g.request("admin", rt.Method, examplePath(rt), rt.ExampleBody) }); got[429] != 0 {
				t.Errorf("%s %s: %v", rt.Method, rt.Path, got)
			}
		}
	}
}

// An unreadableBody fails the test if it is read.
type unreadableBody struct{ t *testing.T }

func (u unreadableBody) Read([]byte) (int, error) {
	u.t.Error("the body was read")
	return 0, io.EOF
}

func TestRateLimitAppliesBeforeTheBody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, _ := newRateLimitedAPI(t, &ratelimit.Rate{PerSecond: 1})
		g.mustRequest(t, "admin", "PUT", "/v1/agents/x", `{"name":"X"}`)
		r, w := httptest.NewRequest("PUT", "/v1/agents/x", unreadableBody{t}), httptest.NewRecorder()
		r.Header.Set(rest.SecretHeader, "Bearer "+g.secrets["admin"])
		if g.handler.ServeHTTP(w, r); w.Code != 429 {
			t.Errorf("%d %s", w.Code, w.Body)
		}
	})
}

// TestInvalidTokensAreThrottled checks that a client that keeps sending invalid tokens is throttled, even
// without a rate limit. A valid token from that address is admitted, and so is a probe with an invalid one.
func TestInvalidTokensAreThrottled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, _ := newRateLimitedAPI(t, &ratelimit.Rate{})
		otherClient := fromAddress("10.0.0.1", g.handler)
		invalid := func() testResponse {
			return doRequest(otherClient, "GET", "/v1/agents", "", rest.SecretHeader, "Bearer "+secret.New())
		}
		if got := countStatuses(50, invalid); got[401] != 10 || got[429] != 40 {
			t.Errorf("wrong tokens: %v", got)
		}
		r := invalid()
		if r.code(t) != rest.CodeRateLimited || r.header.Get("Retry-After") != "1" || !strings.Contains(r.body, "too many invalid tokens") {
			t.Errorf("%v %s", r.header, r.body)
		}
		if r := doRequest(otherClient, "GET", "/v1/cluster", "", rest.SecretHeader, "Bearer nonsense"); r.status != 429 {
			t.Errorf("what has not even the form of a token: %d", r.status)
		}
		for what, got := range map[string]testResponse{
			"a good token": doRequest(otherClient, "GET", "/v1/agents", "", rest.SecretHeader, "Bearer "+g.secrets["admin"]),
			"a probe":      doRequest(otherClient, "GET", "/livez", "", rest.SecretHeader, "Bearer "+secret.New()),
		} {
			if got.status != 200 {
				t.Errorf("%s from there: %d %s", what, got.status, got.body)
			}
		}
		if r := doRequest(fromAddress("10.0.0.2", g.handler), "GET", "/v1/agents", "", rest.SecretHeader, "Bearer "+secret.New()); r.status != 401 {
			t.Errorf("a wrong token from elsewhere: %d %s", r.status, r.body)
		}
		time.Sleep(3 * time.Second) //nolint:forbidigo // virtual time
		if got := countStatuses(50, invalid); got[401] != 3 {
			t.Errorf("three seconds later: %v", got)
		}
	})
}

// TestInvalidTokensOnPublicRoutes checks that public routes treat an invalid secret like a missing one, and
// still reject cross-site browser requests.
func TestInvalidTokensOnPublicRoutes(t *testing.T) {
	g, b := newSignedInBrowser(t)
	if r := b.request("POST", "/v1/sign-out", "", "Sec-Fetch-Site", "cross-site"); r.status != 403 || problemCode(r) != "cross_origin" {
		t.Errorf("signed out by another site: %d %s", r.status, r.body)
	}
	if r := doRequest(g.handler, "POST", "/v1/sign-out", "", rest.SecretHeader, "Bearer "+secret.New()); r.status != 200 {
		t.Errorf("signed out with a secret of before: %d %s", r.status, r.body)
	}
}
