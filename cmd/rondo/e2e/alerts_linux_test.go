package e2e

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// simulatedAlerts are the alerts whose cause a test cannot produce. Prometheus instead scrapes the metrics
// of a real node with some series replaced.
var simulatedAlerts = []struct{ alert, why, series string }{
	{"RondoNodeLostEntries", "it needs a rolled-back disk; TestRolledBackNodeIsDetected causes it", `rondo_node_lost_entries{node="n2"} 5`},
	{"RondoNodeCannotWrite", "it needs a firewall; TestReadyNodesServeWrites causes it", `rondo_check_ok{check="commit"} 0`},
	{"RondoLogOutputBlocked", "this test reads the logs; TestNodeServesAndExitsWithBlockedLog causes it", `rondo_log_blocked_seconds 90`},
	{"RondoKeysNearLimit", "it takes eight million changes", `rondo_keys 8.5e+06`},
	{"RondoMemoryFull", "it would disturb the other faults; TestMemoryFull causes it", `rondo_check_ok{check="memory"} 0`},
	{"RondoMemoryFillsUp", "a forecast takes three hours", `rondo_memory_full_in_seconds 3600`},
	{"RondoLimitApproaching", "it takes hundreds of thousands of messages", `rondo_limit_reached_in_seconds{limit="idempotency_keys"} 3600`},
	{"RondoStatesNotCompared", "the leader begins comparisons throughout its term", `rondo_states_compared_age_seconds 9000`},
	{"RondoBackupTooOld", "a backup has to be a day old", `rondo_backup_last_success_timestamp_seconds 1`},
	{"RondoBackupFailing", "RondoBackupsNotConfigured needs nodes without a destination", `rondo_backup_failing 1`},
	{"RondoEncryptionKeyMissing", "all nodes must lose the key; TestMissingEncryptionKey causes it", `rondo_encryption_keys_missing 1`},
	{"RondoWebhookBehind", "an event has to wait for an hour", `rondo_webhook_oldest_event_seconds 7200`},
	{"RondoClusterTimeOff", "it would disturb the other faults; TestAdviceOnTime causes it", `rondo_cluster_time_offset_seconds 7200`},
	{"RondoClusterReverted", "it needs an image of the machine; TestRevertedServer causes it", `rondo_check_ok{check="history"} 0`},
	{"RondoDuplicateNode", "it needs a fourth machine; TestAdviceOnNodes causes it", `rondo_check_ok{check="identity"} 0`},
	{"RondoClusterReplaced", "it ends the cluster; TestFailoverWithLostWrites causes it", `rondo_cluster_replaced 1`},
	{"RondoSiteMayNotFail", "it needs three regions; TestAdviceOnALostRegion causes it", `rondo_site_may_fail{site="a"} 0
rondo_site_may_fail{site="b"} 0
rondo_site_may_fail{site="c"} 1
rondo_voting_sites 3
process_start_time_seconds 1`},
	{"RondoNodeCrashLoop", "it would disturb the other faults", `process_start_time_seconds NOW`},
	{"RondoTargetMissing", "it needs a fourth machine", `rondo_nodes 2`},
	{"RondoNodeIsolated", "it needs a firewall", `rondo_check_ok{check="contact"} 0
rondo_check_ok{check="contact",of="another node"} 1`},
	{"RondoSecondCluster", "it needs a fourth machine; TestAdviceOnNodes causes it", `rondo_check_ok{check="gossip"} 0`},
}

func scrapeJobForAlert(alert string) string { return "rondo-" + alert }

// serveAlteredMetrics serves a node's metrics with some series replaced, given one on each line. NOW stands for the time.
func serveAlteredMetrics(t *testing.T, n nodeClient, series string) (address string) {
	t.Helper()
	var names []string
	for line := range strings.Lines(series) {
		name, _, _ := strings.Cut(line, " ")
		names = append(names, regexp.QuoteMeta(name))
	}
	own := regexp.MustCompile(`(?m)^(` + strings.Join(names, "|") + `) .*\n`)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		page, err := n.getOnce("/metrics")
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		_, _ = fmt.Fprintf(w, "%s%s\n", own.ReplaceAll(page.raw, nil), strings.ReplaceAll(series, "NOW", fmt.Sprint(time.Now().Unix())))
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// A monitoredCluster is a cluster that a real Prometheus scrapes.
type monitoredCluster struct {
	servers        []*testServer
	volumes        []string // their data volumes
	webhookAddress string   // a server that responds with errors
	prometheus     *prometheusServer
	fired          map[string]bool // every alert that has fired, as job/alert
}

// isAlertFiring reports whether an alert is firing now.
func (w *monitoredCluster) isAlertFiring(t *testing.T, alert string) bool {
	t.Helper()
	for _, a := range w.prometheus.firingAlerts(t) {
		w.fired[a] = true
	}
	return w.fired["rondo/"+alert]
}

// awaitAlerts waits until each of the alerts has fired.
func (w *monitoredCluster) awaitAlerts(t *testing.T, alerts ...string) {
	t.Helper()
	started := time.Now()
	eventually(t, fmt.Sprintf("%v fire", alerts), func() error {
		for _, alert := range alerts {
			if !w.isAlertFiring(t, alert) {
				return fmt.Errorf("%s does not; these do: %v", alert, w.prometheus.firingAlerts(t))
			}
		}
		return nil
	})
	t.Logf("%v fired after %v", alerts, time.Since(started).Round(100*time.Millisecond))
}

// writeExpiringCertificate writes a certificate that expires after left, and returns its flags.
func writeExpiringCertificate(t *testing.T, dir string, left time.Duration) []string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "localhost"}, DNSNames: []string{"localhost"},
		NotBefore: time.Now().AddDate(-1, 0, 0), NotAfter: time.Now().Add(left),
	}
	raw, errRaw := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, errKey := x509.MarshalPKCS8PrivateKey(key)
	if errRaw != nil || errKey != nil {
		t.Fatal(errRaw, errKey)
	}
	var flags []string
	for name, block := range map[string]*pem.Block{"cert": {Type: "CERTIFICATE", Bytes: raw}, "key": {Type: "PRIVATE KEY", Bytes: private}} {
		path := filepath.Join(dir, name+".pem")
		if err := os.WriteFile(path, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
		flags = append(flags, "--http-tls-"+name, path)
	}
	return append(flags, "--http-tls", "optional") // so that the tests can use plain HTTP
}

// injectDiskLatency adds a delay to each fsync of a running node, until repair is called.
func injectDiskLatency(t *testing.T, s *testServer, by time.Duration) (repair func()) {
	t.Helper()
	const requests = "fsync,fdatasync"
	strace := startProcess(t, "strace", nil, "strace", "-f", "-qq", "-o", "/dev/null", "-e", "trace="+requests,
		"-e", fmt.Sprintf("inject=%s:delay_exit=%d", requests, by.Microseconds()), "-p", strconv.Itoa(s.process.pid()))
	return func() { strace.terminate(t) }
}

// TestAlertsFire causes one fault after another in a cluster, and checks that a real Prometheus fires the
// alert for each. The alerts' durations are shortened; see shortenAlertDurations.
func TestAlertsFire(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	requireProgram(t, "prometheus")
	if _, err := exec.LookPath("strace"); err != nil {
		if os.Getenv("RONDO_TEST_STRICT") == "1" {
			t.Fatal("strace is not installed (Debian package strace)")
		}
		skipWithNotice(t, "strace is not installed, which makes a disk slow")
	}
	acquireClusterSlot(t)
	w := startMonitoredCluster(t)
	w.awaitAlerts(t, "RondoClockOff", "RondoCertificateExpires", "RondoCertificateExpiresNow", "RondoBackupsNotConfigured")
	w.awaitAlerts(t, "RondoCriticalProblem") // the wrong clock makes the cluster unhealthy
	if extra := slices.DeleteFunc(w.prometheus.firingAlerts(t), func(a string) bool {
		if a == "rondo/RondoCriticalProblem" {
			return true
		}
		return strings.HasPrefix(a, "rondo-") || strings.Contains(a, "Clock") || strings.Contains(a, "Certificate") || strings.Contains(a, "BackupsNotConfigured")
	}); len(extra) > 0 {
		t.Errorf("%v fire before there is a fault", extra)
	}
	w.triggerQueueAlerts(t)
	proposeAsNode(t, w.servers, fsm.PutRetention{ClosedDays: 7}) // and no node has a backup destination
	w.triggerWebhookAlerts(t)
	w.triggerMailboxAlert(t)
	w.prometheus.wantQueriesReturnData(t)
	w.triggerRejectedDeliveryAlert(t)
	for _, fault := range []func(*testing.T){w.triggerDivergenceAlert, w.triggerDiskFullAlerts, w.triggerSlowDiskAlerts, w.triggerLeaderChangeAlerts, w.triggerOutdatedNodeAlert} {
		fault(t)
	}
	w.awaitAlerts(t, "RondoWorkWaits", "RondoWebhooksFail")
	w.triggerAbandonedWorkAlerts(t)
	w.servers[0].requestWithRetry(t, "POST", "/v1/cluster/pause", "").want(t, http.StatusOK, `{}`)
	w.awaitAlerts(t, "RondoOutgoingPaused", "RondoOldConversationsStay")
	w.triggerNodeLossAlerts(t)
	w.prometheus.dropTargets(t)
	w.awaitAlerts(t, "RondoNoTargets")
	for _, s := range simulatedAlerts {
		w.fired["rondo/"+s.alert] = w.fired[scrapeJobForAlert(s.alert)+"/"+s.alert]
	}
	for _, rule := range readAlertRules(t) {
		if !w.fired["rondo/"+rule.Alert] {
			t.Errorf("%s has not fired: this test must cause its fault", rule.Alert)
		}
	}
}

// startMonitoredCluster starts three nodes. The first node's certificate expires tomorrow, the second's
// expires next week, and the third node's clock is wrong.
func startMonitoredCluster(t *testing.T) *monitoredCluster {
	t.Helper()
	w := &monitoredCluster{servers: newTestServers(t, 3), fired: map[string]bool{}}
	broken := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		response.WriteHeader(http.StatusInternalServerError)
	}))
	t.Cleanup(broken.Close)
	w.webhookAddress = broken.URL
	w.servers[2].skewClockWithoutLeapLimit(t, 3*time.Second)
	jobs := map[string][]string{}
	for k, s := range w.servers {
		w.volumes = append(w.volumes, mountSmallVolume(t, 128))
		w.startNode(t, k)
		jobs["rondo"] = append(jobs["rondo"], strings.TrimPrefix(s.url, "http://"))
	}
	for _, s := range w.servers {
		s.awaitReady(t)
		s.awaitMembers(t, 3)
	}
	for _, s := range simulatedAlerts {
		jobs[scrapeJobForAlert(s.alert)] = []string{serveAlteredMetrics(t, w.servers[0].nodeClient, s.series)}
	}
	w.prometheus = startPrometheus(t, jobs)
	return w
}

func (w *monitoredCluster) startNode(t *testing.T, k int) {
	t.Helper()
	flags := []string{
		"--data-dir", filepath.Join(w.volumes[k], "data"), "--disk-soft-free-mib", "16", "--disk-soft-free-percent", "50", "--disk-reserve-mib", "8", webhookHostsFlag(w.webhookAddress),
	}
	if k < 2 {
		flags = append(flags, writeExpiringCertificate(t, w.servers[k].dir, []time.Duration{24 * time.Hour, 7 * 24 * time.Hour}[k])...)
	}
	w.servers[k].start(t, flags...)
}

// createTeamWithInbox creates a team with one agent, an inbox and a contact, all named id.
func (w *monitoredCluster) createTeamWithInbox(t *testing.T, id string, limit int) {
	t.Helper()
	n := w.servers[0]
	for _, request := range []string{
		"agents/" + id + ` {"name":"A","limits":{"open":` + strconv.Itoa(limit) + `}}`,
		"agents/" + id + `/presence {"status":"available"}`,
		"teams/" + id + ` {"name":"T","members":[{"agent":"` + id + `"}]}`,
		"inboxes/" + id + ` {"name":"I","assignment":{"mode":"rotation","team":"` + id + `"}}`,
		"contacts/" + id + ` {"name":"Ann"}`,
	} {
		path, body, _ := strings.Cut(request, " ")
		n.requestWithRetry(t, "PUT", "/v1/"+path, body)
	}
}

func (w *monitoredCluster) openConversations(t *testing.T, team string, count int) {
	t.Helper()
	for range count {
		w.servers[0].requestWithRetry(t, "POST", "/v1/conversations", `{"inbox":"`+team+`","contact":"`+team+`"}`).want(t, http.StatusCreated, `{}`)
	}
}

// triggerQueueAlerts opens one more conversation than an available agent has capacity for. The alert takes
// half a minute to fire, during which the test causes other faults.
func (w *monitoredCluster) triggerQueueAlerts(t *testing.T) {
	w.createTeamWithInbox(t, "full", 1)
	w.openConversations(t, "full", 2)
}

// triggerWebhookAlerts makes a rule call a server that fails.
func (w *monitoredCluster) triggerWebhookAlerts(t *testing.T) {
	w.createTeamWithInbox(t, "hook", 100)
	n := w.servers[0]
	n.requestWithRetry(t, "PUT", "/v1/rules/hook", `{"name":"Hook","on":{"on":"conversation_opened","inbox":"hook"},"steps":[{"webhook":{"url":"`+w.webhookAddress+`"}}]}`).want(t, http.StatusCreated, `{}`)
	n.requestWithRetry(t, "POST", "/v1/rules/hook/publish", "").want(t, http.StatusOK, `{}`)
	w.openConversations(t, "hook", 20)
	// The alert for missed events needs samples from before, so this webhook must exist early.
	body := `{"name":"CRM","types":["checkpoint.signed"],"url":"` + w.webhookAddress + `"}`
	n.requestWithRetry(t, "PUT", "/v1/webhooks/crm", body).want(t, http.StatusCreated, `{}`)
}

// triggerAbandonedWorkAlerts adds a failed item, and more dead letters than are kept.
func (w *monitoredCluster) triggerAbandonedWorkAlerts(t *testing.T) {
	reportDeadLetters(t, w.servers, fsm.MaxDeadLetters+1)
	reportFailedItem(t, w.servers)
	w.awaitAlerts(t, "RondoWebhookDeadLetters", "RondoWebhookMissedEvents", "RondoConnectorFailedItems")
}

// triggerRejectedDeliveryAlert delivers a provider's webhook without the required secret.
func (w *monitoredCluster) triggerRejectedDeliveryAlert(t *testing.T) {
	n := w.servers[0]
	n.requestWithRetry(t, "PUT", "/v1/connectors/bot", `{"name":"Bot","kind":"telegram","inbox":"hook","secrets":{"secret_token":"right"}}`).want(t, http.StatusCreated, `{}`)
	eventually(t, "the refusals are told", func() error {
		output := n.sendRawRequest(t, "POST", "/v1/connectors/bot/deliveries", "{}")
		if !w.isAlertFiring(t, "RondoConnectorRefusesAll") {
			return errorText(output)
		}
		return nil
	})
}

var checkpointMatchLine = regexp.MustCompile(`3 of 3 voters had the hash \w+ at entry (\d+), and this node matches`)

// triggerDivergenceAlert makes two nodes report states that differ from their real ones.
func (w *monitoredCluster) triggerDivergenceAlert(t *testing.T) {
	proposeAsNode(t, w.servers, fsm.BeginCheckpoint{})
	var index uint64
	eventually(t, "the nodes have compared their states", func() error {
		ready, err := w.servers[0].getOnce("/readyz?verbose")
		if err != nil {
			return err
		}
		found := checkpointMatchLine.FindSubmatch(ready.raw)
		if found == nil {
			return errorText(ready.raw)
		}
		index, err = strconv.ParseUint(string(found[1]), 10, 64)
		return err
	})
	proposeAsNode(t, w.servers, fsm.ReportCheckpoint{Node: "n2", Index: index, Hash: [32]byte{2}}, fsm.ReportCheckpoint{Node: "n3", Index: index, Hash: [32]byte{3}})
	w.awaitAlerts(t, "RondoStatesDiffer")
	proposeAsNode(t, w.servers, fsm.BeginCheckpoint{})
}

// triggerDiskFullAlerts leaves little space on the third node's disk, then almost none.
func (w *monitoredCluster) triggerDiskFullAlerts(t *testing.T) {
	volume := w.volumes[2]
	fillVolume(t, volume, 30<<20)
	w.awaitAlerts(t, "RondoDiskFillsUp")
	fillerFile := fillVolume(t, volume, 12<<20)
	eventually(t, "the reserve is given back", func() error {
		if _, err := os.Stat(filepath.Join(volume, "data", "reserve")); err == nil {
			return errorText("it is there")
		}
		return nil
	})
	if err := os.Mkdir(filepath.Join(volume, "more"), 0o700); err != nil {
		t.Fatal(err)
	}
	more := fillVolume(t, filepath.Join(volume, "more"), 4<<20)
	w.servers[2].requestWithRetry(t, "PUT", "/v1/agents/full/presence", `{"status":"available","reason":"back"}`)
	w.awaitAlerts(t, "RondoDiskFull", "RondoAuditLinesLost")
	for _, path := range []string{fillerFile, more} {
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
}

// startWriteLoad sends concurrent writes through a node and ignores the responses, until the returned
// function is called. The clients start at intervals: without a leader a request takes ten seconds to fail,
// and the requests should be spread over that time.
func startWriteLoad(t *testing.T, n nodeClient, interval time.Duration) (rest func()) {
	const callers = 12
	var work sync.WaitGroup
	done := make(chan struct{})
	for i := range callers {
		work.Go(func() {
			pause := time.After(time.Duration(i) * interval)
			for round := 0; ; round++ {
				select {
				case <-done:
					return
				case <-pause:
				}
				pause = time.After(0)
				_, _ = n.requestOnce(t, "PUT", fmt.Sprintf("/v1/contacts/busy%d", i), fmt.Sprintf(`{"name":"%d"}`, round))
			}
		})
	}
	rest = sync.OnceFunc(func() { close(done); work.Wait() })
	t.Cleanup(rest)
	return rest
}

// triggerSlowDiskAlerts first slows one follower's disk until it lags. It then leaves no quorum with fast
// disks, so every write waits.
func (w *monitoredCluster) triggerSlowDiskAlerts(t *testing.T) {
	transferLeadership(t, w.servers, 0)
	rest := startWriteLoad(t, w.servers[0].nodeClient, 0)
	repair := injectDiskLatency(t, w.servers[1], 2*time.Second)
	w.awaitAlerts(t, "RondoDiskSlow", "RondoFollowerBehind")
	repairOther := injectDiskLatency(t, w.servers[2], time.Second)
	w.awaitAlerts(t, "RondoCallsSlow")
	repair()
	repairOther()
	rest()
}

// triggerLeaderChangeAlerts repeatedly pauses the current leader for a moment.
func (w *monitoredCluster) triggerLeaderChangeAlerts(t *testing.T) {
	started := time.Now()
	for leader := w.awaitLeader(t, nil); !w.isAlertFiring(t, "RondoLeaderUnsteady"); {
		leader.process.signal(t, syscall.SIGSTOP)
		next := w.awaitLeader(t, leader)
		leader.process.signal(t, syscall.SIGCONT)
		leader = next
	}
	t.Logf("RondoLeaderUnsteady fired after %v", time.Since(started).Round(100*time.Millisecond))
}

// awaitLeader waits until the running nodes report a leader other than stopped, and returns it.
func (w *monitoredCluster) awaitLeader(t *testing.T, stopped *testServer) (leader *testServer) {
	t.Helper()
	eventually(t, "a node leads", func() error {
		for _, s := range w.servers {
			if s == stopped {
				continue
			}
			page, err := s.getOnce("/metrics")
			if err == nil && strings.Contains(string(page.raw), "\nrondo_leader 1\n") {
				leader = s
				return nil
			}
		}
		return errorText("none says so")
	})
	return leader
}

// triggerOutdatedNodeAlert reports one node as not upgraded. It repeats the report, because the real node
// announces its current version after each election.
func (w *monitoredCluster) triggerOutdatedNodeAlert(t *testing.T) {
	s := w.servers[2]
	eventually(t, "RondoUpgradeUnfinished fires", func() error {
		proposeAsNode(t, w.servers, fsm.AnnounceNode{ID: "n3", HTTP: strings.TrimPrefix(s.url, "http://"), Cluster: s.clusterAddress, Version: "v0.1.0", Semantics: store.MaxFeatureLevel - 1})
		if !w.isAlertFiring(t, "RondoUpgradeUnfinished") {
			return errorText("it does not")
		}
		return nil
	})
}

// triggerNodeLossAlerts kills and restarts one node, removes it while it keeps running, and then kills
// another, so that quorum is lost.
func (w *monitoredCluster) triggerNodeLossAlerts(t *testing.T) {
	kill := func(k int) {
		w.servers[k].process.signal(t, syscall.SIGKILL)
		w.servers[k].wantExitCode(t, -1)
	}
	kill(2)
	w.awaitAlerts(t, "RondoNodeDown", "RondoNoNodeMayFail")
	w.startNode(t, 2)
	w.servers[2].awaitReady(t)
	wantContains(t, w.servers[0].runClusterCommand(t, 0, "remove", "n3"), "n3 was removed")
	w.awaitAlerts(t, "RondoNodeTakesNoPart")
	kill(1)
	rest := startWriteLoad(t, w.servers[0].nodeClient, 800*time.Millisecond)
	w.awaitAlerts(t, "RondoNoLeader", "RondoCallsFail")
	kill(0) // otherwise the last requests would take ten seconds
	rest()
}

// triggerMailboxAlert adds a mailbox without a server.
func (w *monitoredCluster) triggerMailboxAlert(t *testing.T) {
	w.servers[0].requestWithRetry(t, "PUT", "/v1/connectors/imap", `{"name":"Mail","kind":"imap","inbox":"hook"}`).want(t, http.StatusCreated, `{}`)
	w.awaitAlerts(t, "RondoMailboxUnreadable")
}
