package main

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
)

// said are the alerts whose fault cannot be caused within a test. Prometheus reads the
// page of a real node in which one series is another one.
var said = []struct{ alert, why, series string }{
	{"RondoKeysNearLimit", "it takes eight million changes", `rondo_keys 8.5e+06`},
	{"RondoLimitApproaching", "it takes hundreds of thousands of messages", `rondo_limit_reached_in_seconds{limit="idempotency_keys"} 3600`},
	{"RondoStatesNotCompared", "the leader begins a comparison for as long as it leads", `rondo_states_compared_age_seconds 9000`},
	{"RondoBackupTooOld", "a backup has to be a day old", `rondo_backup_last_success_timestamp_seconds 1`},
	{"RondoWebhookBehind", "an event has to wait for an hour", `rondo_webhook_oldest_event_seconds 7200`},
	{"RondoClusterTimeOff", "it would disturb the other faults; TestAdviceOnTime causes it", `rondo_cluster_time_offset_seconds 7200`},
	{"RondoDuplicateNode", "it needs a fourth machine; TestAdviceOnNodes causes it", `rondo_check_ok{check="identity"} 0`},
	{"RondoSecondCluster", "it needs a fourth machine; TestAdviceOnNodes causes it", `rondo_check_ok{check="gossip"} 0`},
}

func jobOf(alert string) string { return "rondo-" + alert }

// saying serves the page of metrics of a node with one series changed.
func saying(t *testing.T, n node, series string) (address string) {
	t.Helper()
	name, _, _ := strings.Cut(series, " ")
	own := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(name) + ` .*\n`)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		page, err := n.ask("/metrics")
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		_, _ = fmt.Fprintf(w, "%s%s\n", own.ReplaceAll(page.raw, nil), series)
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// A watched cluster is one that a real Prometheus looks at.
type watched struct {
	hosts      []*host
	volumes    []string // of their data
	hook       string   // address of a server that answers with errors
	prometheus *prometheus
	fired      map[string]bool // ever, as job/alert
}

// fires says whether an alert does now.
func (w *watched) fires(t *testing.T, alert string) bool {
	t.Helper()
	for _, a := range w.prometheus.firing(t) {
		w.fired[a] = true
	}
	return w.fired["rondo/"+alert]
}

// awaitAlerts waits until each has fired.
func (w *watched) awaitAlerts(t *testing.T, alerts ...string) {
	t.Helper()
	began := time.Now()
	eventually(t, fmt.Sprintf("%v fire", alerts), func() error {
		for _, alert := range alerts {
			if !w.fires(t, alert) {
				return fmt.Errorf("%s does not; these do: %v", alert, w.prometheus.firing(t))
			}
		}
		return nil
	})
	t.Logf("%v fired after %v", alerts, time.Since(began).Round(100*time.Millisecond))
}

// expiring writes a certificate that ends after so long, and returns the flags for it.
func expiring(t *testing.T, dir string, left time.Duration) []string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "localhost"}, DNSNames: []string{"localhost"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(left),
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
	return append(flags, "--http-tls", "optional") // so that the tests may speak plain
}

// slowDisk has each sync of a running node take so much longer, until the function that it
// returns is called.
func slowDisk(t *testing.T, s *host, by time.Duration) (mend func()) {
	t.Helper()
	const calls = "fsync,fdatasync"
	strace := start(t, "strace", nil, "strace", "-f", "-qq", "-o", "/dev/null", "-e", "trace="+calls,
		"-e", fmt.Sprintf("inject=%s:delay_exit=%d", calls, by.Microseconds()), "-p", strconv.Itoa(s.running.pid()))
	return func() { strace.end(t) }
}

// TestAlertsFire: a cluster has one fault after the other, and a real Prometheus raises the
// alert for it. Its times run faster; see hasten.
func TestAlertsFire(t *testing.T) {
	isLong(t)
	t.Parallel()
	installed(t, "prometheus")
	if _, err := exec.LookPath("strace"); err != nil {
		if os.Getenv("RONDO_TEST_STRICT") == "1" {
			t.Fatal("strace is not installed (Debian package strace)")
		}
		skip(t, "strace is not installed, which makes a disk slow")
	}
	takeSlot(t)
	w := startWatched(t)
	w.awaitAlerts(t, "RondoClockOff", "RondoCertificateExpires", "RondoCertificateExpiresNow", "RondoBackupsNotConfigured")
	if extra := slices.DeleteFunc(w.prometheus.firing(t), func(a string) bool {
		return strings.HasPrefix(a, "rondo-") || strings.Contains(a, "Clock") || strings.Contains(a, "Certificate") || strings.Contains(a, "BackupsNotConfigured")
	}); len(extra) > 0 {
		t.Errorf("%v fire before there is a fault", extra)
	}
	w.waitingWork(t)
	proposeAsNode(t, w.hosts, fsm.PutRetention{ClosedDays: 7}) // and no node has a place for backups
	w.failingWebhooks(t)
	w.unreadableMailbox(t)
	w.prometheus.wantAnswers(t)
	w.refusedDeliveries(t)
	for _, fault := range []func(*testing.T){w.differentStates, w.fullDisk, w.slowDisks, w.unsteadyLeader, w.oldNode} {
		fault(t)
	}
	w.awaitAlerts(t, "RondoWorkWaits", "RondoWebhooksFail")
	w.hosts[0].do(t, "POST", "/v1/cluster/pause", "").want(t, http.StatusOK, `{}`)
	w.awaitAlerts(t, "RondoOutgoingPaused", "RondoOldConversationsStay")
	w.lostNodes(t)
	for _, s := range said {
		w.fired["rondo/"+s.alert] = w.fired[jobOf(s.alert)+"/"+s.alert]
	}
	for _, rule := range alertRules(t) {
		if !w.fired["rondo/"+rule.Alert] {
			t.Errorf("%s has not fired: this test must cause its fault", rule.Alert)
		}
	}
}

// startWatched starts three nodes: the certificate of the first ends tomorrow, that of the
// second next week, and the clock of the third is wrong.
func startWatched(t *testing.T) *watched {
	t.Helper()
	w := &watched{hosts: servers(t, 3), fired: map[string]bool{}}
	broken := httptest.NewServer(http.HandlerFunc(func(answer http.ResponseWriter, _ *http.Request) { answer.WriteHeader(http.StatusInternalServerError) }))
	t.Cleanup(broken.Close)
	w.hook = broken.URL
	w.hosts[2].withWrongClock(t, 3*time.Second)
	jobs := map[string][]string{}
	for k, s := range w.hosts {
		w.volumes = append(w.volumes, smallVolume(t, 128))
		w.start(t, k)
		jobs["rondo"] = append(jobs["rondo"], strings.TrimPrefix(s.url, "http://"))
	}
	for _, s := range w.hosts {
		s.awaitReady(t)
		s.awaitMembers(t, 3)
	}
	for _, s := range said {
		jobs[jobOf(s.alert)] = []string{saying(t, w.hosts[0].node, s.series)}
	}
	w.prometheus = startPrometheus(t, jobs)
	return w
}

func (w *watched) start(t *testing.T, k int) {
	t.Helper()
	flags := []string{
		"--data-dir", filepath.Join(w.volumes[k], "data"), "--disk-soft-free-mib", "16", "--disk-soft-free-percent", "50", "--disk-reserve-mib", "8", hookFlag(w.hook),
	}
	if k < 2 {
		flags = append(flags, expiring(t, w.hosts[k].dir, []time.Duration{24 * time.Hour, 7 * 24 * time.Hour}[k])...)
	}
	w.hosts[k].start(t, flags...)
}

// team makes a team with one agent, an inbox and a contact, all called id.
func (w *watched) team(t *testing.T, id string, limit int) {
	t.Helper()
	n := w.hosts[0]
	for _, call := range []string{
		"agents/" + id + ` {"name":"A","limits":{"open":` + strconv.Itoa(limit) + `}}`,
		"agents/" + id + `/presence {"status":"available"}`,
		"teams/" + id + ` {"name":"T","members":[{"agent":"` + id + `"}]}`,
		"inboxes/" + id + ` {"name":"I","assignment":{"mode":"rotation","team":"` + id + `"}}`,
		"contacts/" + id + ` {"name":"Ann"}`,
	} {
		path, body, _ := strings.Cut(call, " ")
		n.do(t, "PUT", "/v1/"+path, body)
	}
}

func (w *watched) open(t *testing.T, team string, count int) {
	t.Helper()
	for range count {
		w.hosts[0].do(t, "POST", "/v1/conversations", `{"inbox":"`+team+`","contact":"`+team+`"}`).want(t, http.StatusCreated, `{}`)
	}
}

// waitingWork: an agent is at work and has all that she may have, and one more comes. The
// alert takes half a minute, in which other faults happen.
func (w *watched) waitingWork(t *testing.T) {
	w.team(t, "full", 1)
	w.open(t, "full", 2)
}

// failingWebhooks: the server that a rule calls is broken.
func (w *watched) failingWebhooks(t *testing.T) {
	w.team(t, "hook", 100)
	n := w.hosts[0]
	n.do(t, "PUT", "/v1/rules/hook", `{"name":"Hook","on":{"on":"conversation_opened","inbox":"hook"},"steps":[{"webhook":{"url":"`+w.hook+`"}}]}`).want(t, http.StatusCreated, `{}`)
	n.do(t, "POST", "/v1/rules/hook/publish", "").want(t, http.StatusOK, `{}`)
	w.open(t, "hook", 20)
}

// refusedDeliveries: a provider calls without the secret that it should show.
func (w *watched) refusedDeliveries(t *testing.T) {
	n := w.hosts[0]
	n.do(t, "PUT", "/v1/connectors/bot", `{"name":"Bot","kind":"telegram","inbox":"hook","secrets":{"secret_token":"right"}}`).want(t, http.StatusCreated, `{}`)
	eventually(t, "the refusals are told", func() error {
		said := n.utter(t, "POST", "/v1/connectors/bot/deliveries", "{}")
		if !w.fires(t, "RondoConnectorRefusesAll") {
			return errorText(said)
		}
		return nil
	})
}

var comparedBehind = regexp.MustCompile(`3 of 3 voters had the hash \w+ at entry (\d+), and this node matches`)

// differentStates: two nodes report other states than they have.
func (w *watched) differentStates(t *testing.T) {
	proposeAsNode(t, w.hosts, fsm.BeginCheckpoint{})
	var index uint64
	eventually(t, "the nodes have compared their states", func() error {
		ready, err := w.hosts[0].ask("/readyz?verbose")
		if err != nil {
			return err
		}
		found := comparedBehind.FindSubmatch(ready.raw)
		if found == nil {
			return errorText(ready.raw)
		}
		index, err = strconv.ParseUint(string(found[1]), 10, 64)
		return err
	})
	proposeAsNode(t, w.hosts, fsm.ReportCheckpoint{Node: "n2", Index: index, Hash: [32]byte{2}}, fsm.ReportCheckpoint{Node: "n3", Index: index, Hash: [32]byte{3}})
	w.awaitAlerts(t, "RondoStatesDiffer")
	proposeAsNode(t, w.hosts, fsm.BeginCheckpoint{})
}

// fullDisk: first little is left on the disk of the third node, then next to nothing.
func (w *watched) fullDisk(t *testing.T) {
	volume := w.volumes[2]
	fill(t, volume, 30<<20)
	w.awaitAlerts(t, "RondoDiskFillsUp")
	ballast := fill(t, volume, 12<<20)
	eventually(t, "the reserve is given back", func() error {
		if _, err := os.Stat(filepath.Join(volume, "data", "reserve")); err == nil {
			return errorText("it is there")
		}
		return nil
	})
	if err := os.Mkdir(filepath.Join(volume, "more"), 0o700); err != nil {
		t.Fatal(err)
	}
	more := fill(t, filepath.Join(volume, "more"), 4<<20)
	w.hosts[2].do(t, "PUT", "/v1/agents/full/presence", `{"status":"available","reason":"back"}`)
	w.awaitAlerts(t, "RondoDiskFull", "RondoAuditLinesLost")
	for _, path := range []string{ballast, more} {
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
}

// busy makes many changes at once through a node, whatever the answers, until the function
// that it returns is called. Callers begin one after the other: while no node leads a call
// is answered after ten seconds, and they are to be spread over these.
func busy(t *testing.T, n node, apart time.Duration) (rest func()) {
	const callers = 12
	var work sync.WaitGroup
	done := make(chan struct{})
	for i := range callers {
		work.Go(func() {
			pause := time.After(time.Duration(i) * apart)
			for round := 0; ; round++ {
				select {
				case <-done:
					return
				case <-pause:
				}
				pause = time.After(0)
				_, _ = n.post(t, "PUT", fmt.Sprintf("/v1/contacts/busy%d", i), fmt.Sprintf(`{"name":"%d"}`, round))
			}
		})
	}
	rest = sync.OnceFunc(func() { close(done); work.Wait() })
	t.Cleanup(rest)
	return rest
}

// slowDisks: one follower cannot keep up; then there is no majority any more with a good
// disk, and everybody waits.
func (w *watched) slowDisks(t *testing.T) {
	lead(t, w.hosts, 0)
	rest := busy(t, w.hosts[0].node, 0)
	mend := slowDisk(t, w.hosts[1], 2*time.Second)
	w.awaitAlerts(t, "RondoDiskSlow", "RondoFollowerBehind")
	mendToo := slowDisk(t, w.hosts[2], time.Second)
	w.awaitAlerts(t, "RondoCallsSlow")
	mend()
	mendToo()
	rest()
}

// unsteadyLeader: whoever leads stands still for a moment, again and again.
func (w *watched) unsteadyLeader(t *testing.T) {
	began := time.Now()
	for leader := w.leader(t, nil); !w.fires(t, "RondoLeaderUnsteady"); {
		leader.running.signal(t, syscall.SIGSTOP)
		next := w.leader(t, leader)
		leader.running.signal(t, syscall.SIGCONT)
		leader = next
	}
	t.Logf("RondoLeaderUnsteady fired after %v", time.Since(began).Round(100*time.Millisecond))
}

// leader returns who leads, as the others see it that run; it is not the one who has stopped.
func (w *watched) leader(t *testing.T, stopped *host) (leader *host) {
	t.Helper()
	eventually(t, "a node leads", func() error {
		for _, s := range w.hosts {
			if s == stopped {
				continue
			}
			page, err := s.ask("/metrics")
			if err == nil && strings.Contains(string(page.raw), "\nrondo_leader 1\n") {
				leader = s
				return nil
			}
		}
		return errorText("none says so")
	})
	return leader
}

// oldNode: one was forgotten when the others were upgraded. It says so again and again, since
// the node that really runs there says after an election that it is new.
func (w *watched) oldNode(t *testing.T) {
	s := w.hosts[2]
	eventually(t, "RondoUpgradeUnfinished fires", func() error {
		proposeAsNode(t, w.hosts, fsm.AnnounceNode{ID: "n3", HTTP: strings.TrimPrefix(s.url, "http://"), Cluster: s.cluster, Version: "v0.1.0", Semantics: store.Semantics - 1})
		if !w.fires(t, "RondoUpgradeUnfinished") {
			return errorText("it does not")
		}
		return nil
	})
}

// lostNodes: one dies, and comes back; it is removed, and runs on; another one dies, and too
// few are left.
func (w *watched) lostNodes(t *testing.T) {
	kill := func(k int) {
		w.hosts[k].running.signal(t, syscall.SIGKILL)
		w.hosts[k].gone(t, -1)
	}
	kill(2)
	w.awaitAlerts(t, "RondoNodeDown", "RondoNoNodeMayFail")
	w.start(t, 2)
	w.hosts[2].awaitReady(t)
	wantSaid(t, w.hosts[0].operate(t, 0, "remove", "n3"), "n3 was removed")
	w.awaitAlerts(t, "RondoNodeTakesNoPart")
	kill(1)
	rest := busy(t, w.hosts[0].node, 800*time.Millisecond)
	w.awaitAlerts(t, "RondoNoLeader", "RondoCallsFail")
	kill(0) // or the last calls would take ten seconds
	rest()
}
