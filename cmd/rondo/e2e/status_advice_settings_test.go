package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestAdviceOnVoters follows the advice on who votes, and where.
func TestAdviceOnVoters(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 5)
	a, b, c, d, e := all[0], all[1], all[2], all[3], all[4]
	const fast, oneVoter = "--cluster-stable-ms=300", "--cluster-max-voters=1"
	a.env, b.env, c.env = []string{"RONDO_REGION=eu"}, []string{"RONDO_REGION=eu"}, []string{"RONDO_REGION=us"}
	d.env, e.env = []string{"RONDO_REGION=asia"}, []string{"RONDO_REGION=africa"}
	a.start(t, "--cluster-bootstrap-expect=1", "--gossip-join=", oneVoter)
	startJoiningNode(t, b, oneVoter)
	unusedAddress := portAt(allocatePortRange(t), 0, 1)
	startJoiningNode(t, c, oneVoter, "--cluster-advertise", unusedAddress)
	a.awaitFindings(t, 1, "failing=voters", "rondo cluster add "+unusedAddress)
	wantContains(t, a.runClusterCommand(t, 1, "add", unusedAddress), "refused")
	c.stop(t)
	startJoiningNode(t, c, oneVoter)

	a.awaitFindings(t, 0, "do=add_nodes", "cluster.max_voters")
	for _, s := range []*testServer{b, c, a} {
		s.restart(t, fast)
	}
	a.awaitHealthy(t, "1")

	a.awaitStatusAdvice(t, 0, "Region eu", "2 of 3")
	startJoiningNode(t, d, fast)
	a.awaitNoStatusAdvice(t, "Region eu")
	spare := a
	eventually(t, "a node in eu has passed its vote on", func() error {
		output := c.runClusterCommand(t, 0, "status")
		found := regexp.MustCompile(`(?m)^(n[12]) +nonvoter`).FindStringSubmatch(output)
		if found == nil || strings.Count(output, "nonvoter") != 1 {
			return errorText(output)
		}
		if found[1] == b.id {
			spare = b
		}
		return nil
	})
	c.runClusterCommand(t, 0, "remove", spare.id, "--yes")
	spare.awaitFindings(t, 1, "failing=membership", "rondo join --replace")
	spare.stop(t)

	d.restart(t, fast, "--cluster-bootstrap-expect=0", "--read-replica=true")
	c.awaitStatusAdvice(t, 0, "remains a voter")
	startJoiningNode(t, e, fast)
	c.awaitNoStatusAdvice(t, "remains a voter")
	c.awaitHealthy(t, "1")

	e.stop(t)
	e.skewClock(t, time.Minute)
	e.start(t, fast)
	c.awaitStatusAdvice(t, 1, "NTP")
	e.binary, e.env = "", e.env[:1]
	e.restart(t, fast)
	c.awaitHealthy(t, "1")
}

// TestAdviceOnLentVotes waits as advised, and then stops a node of the primary site while the standby is down.
func TestAdviceOnLentVotes(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 4)
	first, second, standby, patched := all[0], all[1], all[2], all[3]
	const fast = "--cluster-stable-ms=300"
	first.start(t, "--cluster-bootstrap-expect=1", "--gossip-join=", fast, "--region=a")
	startJoiningNode(t, second, fast, "--region=a")
	startJoiningNode(t, standby, fast, "--region=b")
	first.awaitHealthy(t, "1")
	startJoiningNode(t, patched, fast, "--region=a")
	first.awaitStatusAdvice(t, 0, strings.TrimPrefix(patched.url, "http://"))
	patched.stop(t)
	first.requestWithRetry(t, http.MethodPost, "/v1/cluster/switchover", `{"site":"a"}`)
	first.awaitStatusAdvice(t, 1, "outside the primary site (n3)", "#voter-placement")

	startJoiningNode(t, patched, fast, "--region=a")
	first.awaitHealthy(t, "1")
	standby.kill(t)
	second.stop(t)
	first.writeContact(t, "ann")
}

// TestAdviceOnBackups follows the advice on backup settings.
func TestAdviceOnBackups(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all, dir := newTestServers(t, 2), filepath.Join(t.TempDir(), "backups")
	a, b := all[0], all[1]
	a.start(t, "--cluster-bootstrap-expect=1", "--gossip-join=", "--backup-to", dir)
	startJoiningNode(t, b)
	a.awaitFindings(t, 0, "backups_scheduled=false:n2", "backup.to")
	b.restart(t, "--backup-to", dir)
	a.awaitFindings(t, 0, "backups_scheduled=true:n2")

	runRondo(t, "backup", "create", "--server", a.url)
	a.awaitFindings(t, 0, "backups_failing=true:n1", dir, "backup.to")
	a.awaitMetricLine(t, `rondo_backup_failing{place="`+dir+`"} 1`)
	a.awaitMetricLine(t, `rondo_backup_last_success_timestamp_seconds{place="`+dir+`"} 0`)
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	a.backUp(t)
	a.awaitFindings(t, 0, "backups_verified=true:n1 backups_failing=false:n1")
	a.awaitMetricLine(t, `rondo_backup_failing{place="`+dir+`"} 0`)
	a.awaitNoStatusAdvice(t, "backup.to")
}

// TestAdviceOnSharedSettings follows the advice on settings that must be equal on all nodes.
func TestAdviceOnSharedSettings(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	const allow = "--webhook-hosts=crm.example.com"
	all := newTestServers(t, 2)
	a, b := all[0], all[1]
	a.start(t, "--cluster-bootstrap-expect=1", "--gossip-join=", allow)
	startJoiningNode(t, b)
	a.awaitStatusAdvice(t, 1, "webhook_hosts differs")
	b.restart(t, allow)
	a.awaitNoStatusAdvice(t, "webhook_hosts")
}

// TestAdviceOnSecurity follows the advice on gossip keys, the secrets key and access control.
func TestAdviceOnGossipKeys(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	servers := newTestServers(t, 3)
	startAll(t, servers, 0, 1, 2)
	first, stale := servers[0], servers[2]
	mustRunRondo(t, "cluster", "status", "--check", "--may-fail", "1", "--wait", "90s", "--server", first.url)
	stale.restart(t, "--gossip-secret-key=AAAAAAAAAAAAAAAAAAAAAA==")
	first.awaitStatusAdvice(t, 1, "gossip key differs on "+stale.id+",")

	first.stop(t) // the node with the other key completes the quorum
	stale.requestWithRetry(t, http.MethodPut, "/v1/inboxes/i", `{"name":"I"}`).want(t, http.StatusCreated, `{}`)
	if got := stale.requestWithRetry(t, http.MethodGet, "/readyz", ""); got.status != http.StatusOK {
		t.Errorf("readiness has the status %d, want 200: %s", got.status, got.raw)
	}
	first.start(t)
	stale.restart(t)
	first.awaitNoStatusAdvice(t, "gossip key differs")
}

func TestAdviceOnSecurity(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	s := newTestServers(t, 1)[0]
	port := s.url[strings.LastIndex(s.url, ":"):]
	s.start(t, "--http-advertise", "localhost"+port)
	s.awaitNoStatusAdvice(t, "WARNING")
	s.requestWithRetry(t, http.MethodPut, "/v1/inboxes/i", `{"name":"I"}`).want(t, http.StatusCreated, `{}`)
	s.requestWithRetry(t, http.MethodPut, "/v1/connectors/wa", `{"name":"WhatsApp","kind":"whatsapp","inbox":"i","secrets":{"app_secret":"secret"}}`).want(t, http.StatusCreated, `{}`)
	s.stop(t)
	saved := filepath.Join(s.dir, "saved.key")
	if err := os.Rename(filepath.Join(s.dataDir(), "secrets.key"), saved); err != nil {
		t.Fatal(err)
	}

	gossip := portAt(allocatePortRange(t), 0, 2)
	exposed := []string{"--insecure-listen", "--http-advertise", "n1.localhost" + port, "--gossip-advertise", gossip, "--gossip-listen", strings.Replace(gossip, "127.0.0.1", "0.0.0.0", 1)}
	s.start(t, exposed...)
	s.awaitStatusAdvice(t, 1, "rondo connector key --from FILE")
	mustRunRondo(t, "connector", "key", "--from", saved, "--server", s.url)
	s.awaitNoStatusAdvice(t, "rondo connector key")

	s.awaitStatusAdvice(t, 0, "gossip.secret_key")
	s.restart(t, append(exposed, "--gossip-secret-key=AAAAAAAAAAAAAAAAAAAAAA==")...)
	s.awaitNoStatusAdvice(t, "gossip.secret_key")

	s.awaitStatusAdvice(t, 0, "WARNING", "rondo access start")
	wantNoAdviceAfterAccessStart(t, s, "--server", s.url)
}

// TestAdviceOnLocalOnly follows the advice of an encrypted node that has no access control yet.
func TestAdviceOnLocalOnly(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	s := newSingleNodeServer(t, "n1")
	port := s.url[strings.LastIndex(s.url, ":"):]
	mustRunRondo(t, "tls", "ca", "--dir", s.dir)
	mustRunRondo(t, "tls", "node", "n1", "--dir", s.dir, "--host", "127.0.0.1", "--host", "n1.localhost")
	ca, cert, key := filepath.Join(s.dir, "ca.crt"), filepath.Join(s.dir, "n1.crt"), filepath.Join(s.dir, "n1.key")
	s.start(t, "--http-listen", "0.0.0.0"+port, "--http-advertise", "n1.localhost"+port, "--http-tls-cert", cert, "--http-tls-key", key,
		"--cluster-tls=required", "--cluster-tls-ca", ca, "--cluster-tls-cert", cert, "--cluster-tls-key", key)
	to := []string{"--server", "https://127.0.0.1" + port, "--tls-ca", ca}
	output := mustRunRondo(t, append([]string{"cluster", "status", "--check", "--wait", timeout.String()}, to...)...)
	wantContains(t, output, "rondo access start")
	if strings.Contains(output, "WARNING") {
		t.Errorf("status warns of a node that serves only its own machine:\n%s", output)
	}
	wantNoAdviceAfterAccessStart(t, s, to...)
}

func wantNoAdviceAfterAccessStart(t *testing.T, s *testServer, to ...string) {
	t.Helper()
	token, file := tokenLine.FindString(mustRunRondo(t, append([]string{"access", "start", "--yes", "--data-dir", s.dataDir()}, to...)...)), filepath.Join(s.dir, "token")
	if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	if output := mustRunRondo(t, append([]string{"cluster", "status", "--check", "--token-file", file}, to...)...); strings.Contains(output, "access start") {
		t.Errorf("status still says:\n%s", output)
	}
}

// TestAdviceOnUpgrade follows the advice during and after an upgrade from the last release that
// did not check host names.
func TestAdviceOnUpgrade(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	const checksHosts = 6 // the feature level
	old := releasedBinary(t, released.Releases[slices.IndexFunc(released.Releases, func(r released.Release) bool { return r.FeatureLevel >= checksHosts })-1])
	all := newTestServers(t, 2)
	a, b := all[0], all[1]
	a.useBinary(old)
	b.useBinary(old)
	bootstrapSingleNode(t, a)
	startJoiningNode(t, b)
	a.awaitMembers(t, 2)
	b.awaitReady(t)
	a.useBinary("")
	a.restart(t)
	eventually(t, "the upgrade waits for n2", func() error {
		var cluster struct {
			Upgrade struct {
				WaitsFor string `json:"waits_for"`
			}
		}
		got, err := a.getOnce("/v1/cluster")
		if err != nil || json.Unmarshal(got.raw, &cluster) != nil || !strings.HasPrefix(cluster.Upgrade.WaitsFor, b.id) {
			return errorText(fmt.Sprint(string(got.raw), err))
		}
		return a.checkStatusOutput(t, 0, []string{cluster.Upgrade.WaitsFor})
	})
	b.useBinary("")
	b.restart(t)
	a.awaitStatusAdvice(t, 0, "rondo cluster finish-upgrade")
	wantContains(t, string(a.get(t, "/v1/cluster").raw), `"way_back_closes":"`)

	a.awaitStatusAdvice(t, 0, "http.allowed_hosts", `["localhost"]`)
	for _, s := range all {
		s.restart(t, "--http-allowed-hosts=localhost", "--cluster-finish-upgrade=by_hand")
	}
	a.awaitNoStatusAdvice(t, "http.allowed_hosts")

	a.awaitStatusAdvice(t, 0, "rondo cluster finish-upgrade")
	a.get(t, "/v1/cluster").want(t, http.StatusOK, `{"upgrade":{"finished":false,"way_back_closes":null}}`)
	a.runClusterCommand(t, 0, "finish-upgrade")
	a.awaitNoStatusAdvice(t, "upgrade")
	a.get(t, "/v1/cluster").want(t, http.StatusOK, fmt.Sprintf(`{"upgrade":{"finished":true,"semantics":%d}}`, store.MaxFeatureLevel))
}

// TestAdviceOnWebhooks lets a webhook's endpoint fail for longer and longer.
func TestAdviceOnWebhooks(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	var status atomic.Int64
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(status.Load())) }))
	defer endpoint.Close()
	s, contacts := newSingleNodeServer(t, "n1"), 0
	respond := func(code int) {
		status.Store(int64(code))
		contacts++
		s.requestWithRetry(t, http.MethodPost, "/v1/inboxes/i/messages", fmt.Sprintf(`{"id":"m%d","from":{"address":"a%[1]d"}}`, contacts)).want(t, http.StatusCreated, `{}`)
	}
	after := func(passed time.Duration) {
		s.env = nil
		s.skewClockWithoutLeapLimit(t, passed)
		s.restart(t, webhookHostsFlag(endpoint.URL))
	}
	awaitWebhook := func(want string) {
		eventually(t, "the webhook has "+want, func() error {
			if raw := string(s.get(t, "/v1/webhooks/crm").raw); !strings.Contains(raw, want) {
				return errorText(raw)
			}
			return nil
		})
	}
	enable := func() {
		status.Store(http.StatusNoContent)
		mustRunRondo(t, "webhook", "set", "crm", "--off=false", "--server", s.url)
		s.awaitNoStatusAdvice(t, "--off=false")
	}
	s.start(t, webhookHostsFlag(endpoint.URL))
	s.awaitReady(t)
	s.requestWithRetry(t, http.MethodPut, "/v1/inboxes/i", `{"name":"I"}`).want(t, http.StatusCreated, `{}`)
	s.requestWithRetry(t, http.MethodPut, "/v1/webhooks/crm", fmt.Sprintf(`{"name":"CRM","url":%q,"types":["conversation.opened"]}`, endpoint.URL)).want(t, http.StatusCreated, `{}`)
	respond(http.StatusGone)
	s.awaitFindings(t, 0, "trouble=gone:crm", "410", "rondo webhook set crm --off=false")
	enable()

	respond(http.StatusBadGateway)
	awaitWebhook(`"failing_since":"`)
	after(time.Hour)
	s.awaitFindings(t, 0, "trouble=late:crm", "rondo webhook test crm")
	_, output, problem := runRondo(t, "webhook", "test", "crm", "--server", s.url)
	wantContains(t, output+problem, "502")

	s.runClusterCommand(t, 0, "retention", "--history", "7")
	after(8 * 24 * time.Hour)
	awaitWebhook(`"last_missed_at":"`)

	s.markWebhookAbandoned(t, "crm")
	s.awaitFindings(t, 0, "trouble=failing:crm", "rondo webhook set crm --off=false")
	enable()

	s.awaitFindings(t, 0, "trouble=missed:crm", "rondo webhook show crm")
	wantContains(t, strings.ToLower(mustRunRondo(t, "webhook", "show", "crm", "--server", s.url)), "missed")
}

// markWebhookAbandoned reports what the leader reports after three days of failed deliveries.
func (s *testServer) markWebhookAbandoned(t *testing.T, id store.WebhookID) {
	t.Helper()
	state, err := archive.Read(strings.NewReader(mustRunRondo(t, "snapshot", "save", "-", "--server", s.url)))
	if err != nil {
		t.Fatal(err)
	}
	row, _ := state.Webhooks.ByID(id)
	report := fsm.DeliveryReport{Webhook: row.Handle, Epoch: row.Epoch, From: row.Position, Position: row.Position, DisabledReason: store.DisabledAfterFailures}
	proposeAsNodeAt(t, []*testServer{s}, time.UnixMilli(state.NowMs), fsm.ReportDeliveries{Term: state.Term, Webhooks: []fsm.DeliveryReport{report}})
}
