package e2e

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestRestartWithoutAQuorum restarts a node that has no snapshot and cannot replay its log. The
// node must still require a token, and accept the tokens that could monitor it before.
func TestRestartWithoutAQuorum(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 2)
	a, b := all[0], all[1]
	a.start(t)
	b.start(t)
	a.awaitHealthy(t, "0")
	admin, file := tokenLine.FindString(mustRunRondo(t, "access", "start", "--yes", "--data-dir", a.dataDir(), "--server", a.url)), filepath.Join(a.dir, "token")
	if err := os.WriteFile(file, []byte(admin), 0o600); err != nil {
		t.Fatal(err)
	}
	asAdmin := func(args ...string) string {
		return mustRunRondo(t, append(args, "--token-file", file, "--server", a.url)...)
	}
	tokens := map[string]string{"nobody": ""}
	for id, role := range map[string]string{"prometheus": "operator", "revoked": "operator", "gateway": "connector"} {
		var created struct{ Secret string }
		if err := json.Unmarshal([]byte(asAdmin("token", "create", id, "--role", role, "-o", "json")), &created); err != nil {
			t.Fatal(err)
		}
		tokens[id] = created.Secret
	}
	asAdmin("token", "delete", "revoked")
	b.kill(t)
	for range 2 { // the first restart must not lose the record
		a.restart(t)
		for _, want := range []struct {
			token, path string
			status      int
		}{
			{"prometheus", "/metrics", 200}, {"prometheus", "/v1/cluster", 200}, {"prometheus", "/v1/cluster/health", 200},
			{"nobody", "/metrics", 401}, {"nobody", "/v1/cluster/nodes", 401}, {"nobody", "/livez", 200},
			{"revoked", "/metrics", 503}, {"gateway", "/metrics", 503}, {"prometheus", "/v1/agents?consistency=stale", 503},
		} {
			request, _ := http.NewRequest(http.MethodGet, a.url+want.path, nil) // the URL is valid
			request.Host = "n1.example.com"
			if text := tokens[want.token]; text != "" {
				request.Header.Set("Authorization", "Bearer "+text)
			}
			request.Close = true // the node restarts
			got, err := http.DefaultTransport.RoundTrip(request)
			if err != nil {
				t.Fatal(err)
			}
			body, _ := io.ReadAll(got.Body) // a short body fails the comparison
			_ = got.Body.Close()
			if got.StatusCode != want.status || want.path == "/v1/cluster" && !strings.Contains(string(body), `"access_controlled":true`) {
				t.Errorf("%s gets %d for %s, want %d: %.400s", want.token, got.StatusCode, want.path, want.status, body)
			}
		}
	}
	b.start(t)
	asAdmin("cluster", "status", "--check", "--wait", timeout.String())
}

// TestJoinTokenExpiresDuringAShutdown starts a cluster after its join token's lifetime, while
// cluster time still waits for the operator.
func TestJoinTokenExpiresDuringAShutdown(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	all := newJoinMachines(t, 2)
	n1, n2 := all[0], all[1]
	old := n1.runForJoinToken("init", "--no-start").First
	late := &testServer{nodeClient: nodeClient{id: n1.id}, dir: n1.dir, raceLogPath: n1.path("race")}
	late.skewClock(t, 90*24*time.Hour)
	late.start(t)
	eventually(t, "cluster time waits", func() error {
		if output, _ := n1.runRondo(0, "cluster", "status"); !strings.Contains(output, "rondo cluster accept-time") {
			return errorText(output)
		}
		return nil
	})
	n2.wantCommandFails("rondo join-token create", "join", n1.api, "--token", old, "--no-start")
	n1.wantCommandFails("rondo cluster accept-time", "join-token", "create")
	n1.runRondo(0, "cluster", "accept-time")
	n2.runRondo(0, "join", n1.api, "--token", n1.runForJoinToken("join-token", "create").Token, "--no-start")
	late.stop(t)
}
