package e2e

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/scripts/tier"
)

// stopTimeout is how long a server may take to exit after SIGTERM.
const stopTimeout = 30 * time.Second

// A testServer is one `rondo server`, across all its restarts.
type testServer struct {
	nodeClient
	clusterAddress string // address of its cluster port
	dir            string // holds rondo.toml and data
	raceLogPath    string
	process        *process
	logs           []string // of earlier runs
	env            []string // extra environment variables
	binary         string   // "" is the one under test
}

// newTestServers writes the configurations of count servers that find each other by gossip. It does not
// start them.
func newTestServers(t *testing.T, count int) []*testServer {
	t.Helper()
	base := allocatePortRange(t)
	var all []*testServer
	for k := range count {
		id := fmt.Sprintf("n%d", k+1)
		s := &testServer{nodeClient: nodeClient{id: id, url: "http://" + portAt(base, k, 0)}, clusterAddress: portAt(base, k, 1), dir: t.TempDir()}
		s.raceLogPath = filepath.Join(s.dir, "race")
		var join []string
		for other := range count {
			if other != k {
				join = append(join, fmt.Sprintf("%q", portAt(base, other, 2)))
			}
		}
		s.writeConfig(t, fmt.Sprintf(`node_id = %q
data_dir = %q

[http]
listen = %q

[cluster]
listen = %q
bootstrap_expect = %d

[gossip]
listen = %q
join = [%s]
`, id, s.dataDir(), portAt(base, k, 0), s.clusterAddress, count, portAt(base, k, 2), strings.Join(join, ", ")))
		all = append(all, s)
	}
	t.Cleanup(func() {
		if t.Failed() {
			for _, s := range all {
				t.Logf("%s wrote\n%s", s.id, lastLines([]byte(s.allLogs()), 50))
			}
		}
	})
	return all
}

func portAt(base, k, i int) string { return fmt.Sprintf("127.0.0.1:%d", base+portStep*k+i) }

func (s *testServer) dataDir() string { return filepath.Join(s.dir, "data") }

func (s *testServer) writeConfig(t *testing.T, toml string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, "rondo.toml"), []byte(toml), 0o600); err != nil {
		t.Fatal(err)
	}
}

// start starts the server with further flags and returns once its API listens.
func (s *testServer) start(t *testing.T, flags ...string) {
	t.Helper()
	args := append([]string{"server", "--config", filepath.Join(s.dir, "rondo.toml")}, flags...)
	s.process = startProcess(t, s.id, append([]string{"GORACE=exitcode=0 log_path=" + s.raceLogPath}, s.env...), s.binaryPath(), args...)
	s.process.stderr.awaitMatch(t, s.process, `: serving: `)
}

// useBinary sets the binary for later starts: that of a release, or "" for the one under test.
func (s *testServer) useBinary(binary string) { s.binary, s.released = binary, binary != "" }

func (s *testServer) binaryPath() string { return cmp.Or(s.binary, rondoBinary) }

// stop shuts the server down gracefully.
func (s *testServer) stop(t *testing.T) {
	t.Helper()
	s.process.signal(t, syscall.SIGTERM)
	s.wantExitCode(t, 0)
}

func (s *testServer) wantExitCode(t *testing.T, want int) {
	t.Helper()
	if code := s.process.wait(t, stopTimeout); code != want {
		t.Errorf("%s ended with %d, want %d\n%s", s.id, code, want, s.process.stderr.tail(50))
	}
	s.logs = append(s.logs, s.process.stderr.String())
	s.process = nil
	wantNoRaceReports(t, s.raceLogPath)
}

// allLogs returns the server's output from all its runs.
func (s *testServer) allLogs() string {
	all := strings.Join(s.logs, "")
	if s.process != nil {
		all += s.process.stderr.String()
	}
	return all
}

func (s *testServer) clusterID(t *testing.T) string {
	t.Helper()
	return s.get(t, "/v1/cluster").textAt(t, "cluster_id")
}

func startAll(t *testing.T, all []*testServer, order ...int) {
	t.Helper()
	for _, k := range order {
		all[k].start(t)
	}
	for _, s := range all {
		s.awaitReady(t)
		s.awaitMembers(t, len(all))
	}
}

// startThreeServers returns a running cluster of three.
func startThreeServers(t *testing.T) []*testServer {
	t.Helper()
	all := newTestServers(t, 3)
	startAll(t, all, 0, 1, 2)
	return all
}

// stopAll stops the servers gracefully, one at a time.
func stopAll(t *testing.T, all []*testServer) {
	t.Helper()
	for _, s := range all {
		s.stop(t)
	}
}

// wantOneCluster checks that all servers are in one cluster, which was bootstrapped exactly once, and
// returns its id.
func wantOneCluster(t *testing.T, all []*testServer) string {
	t.Helper()
	id, founded := all[0].clusterID(t), 0
	for _, s := range all {
		if got := s.clusterID(t); got != id || id == "" {
			t.Errorf("%s is in cluster %q, %s in %q", s.id, got, all[0].id, id)
		}
		founded += strings.Count(s.allLogs(), "bootstrapped a new cluster")
	}
	if founded != 1 {
		t.Errorf("a cluster was founded %d times, want once", founded)
	}
	return id
}

func clientsOf(all []*testServer) []nodeClient {
	var list []nodeClient
	for _, s := range all {
		list = append(list, s.nodeClient)
	}
	return list
}

// TestManualBootstrap checks that three servers started in any order bootstrap one cluster, once, and keep
// it when they restart.
func TestManualBootstrap(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	for _, order := range [][]int{{0, 1, 2}, {2, 1, 0}, {1, 2, 0}} {
		t.Run(fmt.Sprint(order), func(t *testing.T) {
			t.Parallel()
			acquireClusterSlot(t)
			all := newTestServers(t, 3)
			startAll(t, all, order...)
			id := wantOneCluster(t, all)
			w := startLoadWriter(t, clientsOf(all), "w.", writerPause)
			w.awaitMoreAcks(t, 10)
			acks := w.finish(t)

			stopAll(t, all)
			slices.Reverse(order)
			startAll(t, all, order...)
			if again := wantOneCluster(t, all); again != id {
				t.Errorf("the cluster is %s now, was %s", again, id)
			}
			w.wantAcksDurable(t, clientsOf(all), acks, false)
			all[0].requestWithRetry(t, "PUT", "/v1/agents/late", `{"name":"Late"}`).want(t, http.StatusCreated, `{"id":"late"}`)
			stopAll(t, all)
		})
	}
}

// TestWritesSurviveKillingAllNodes kills all servers at once under load. After a restart they must be the
// same cluster and have every acknowledged write.
func TestWritesSurviveKillingAllNodes(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	all := startThreeServers(t)
	id := wantOneCluster(t, all)
	w := startLoadWriter(t, clientsOf(all), "w.", time.Millisecond)
	for range 2 {
		w.awaitMoreAcks(t, 100)
		for _, s := range all {
			s.process.signal(t, syscall.SIGKILL)
		}
		for _, s := range all {
			s.wantExitCode(t, -1)
		}
		startAll(t, all, 2, 0, 1)
		if again := wantOneCluster(t, all); again != id {
			t.Errorf("the cluster is %s now, was %s", again, id)
		}
	}
	w.awaitMoreAcks(t, 1)
	acks := w.finish(t)
	t.Logf("%d conversations acknowledged; the longest gap was %v", len(acks), longestAckGap(acks))
	w.wantAcksDurable(t, clientsOf(all), acks, false)
	stopAll(t, all)
}

// TestNodeOfOtherClusterIsRejected checks that a server of another cluster at a member's former address is
// rejected, and that neither cluster is harmed.
func TestNodeOfOtherClusterIsRejected(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	all := startThreeServers(t)
	id := wantOneCluster(t, all)
	all[1].requestWithRetry(t, "PUT", "/v1/agents/ours", `{"name":"Ours"}`).want(t, http.StatusCreated, `{"id":"ours"}`)

	// The fourth server forms its own cluster, and then takes over n3's address.
	stranger := newTestServers(t, 1)[0]
	stranger.id = "x1"
	stranger.start(t, "--node-id", "x1")
	stranger.awaitReady(t)
	otherClusterID := stranger.clusterID(t)
	stranger.stop(t)
	all[2].stop(t)
	stranger.start(t, "--node-id", "x1", "--cluster-listen", all[2].clusterAddress)

	stranger.process.stderr.awaitMatch(t, stranger.process, `\[WARN\].*`+regexp.QuoteMeta(wire.ErrOtherCluster.Error())+`.*`+id)
	for _, s := range all[:2] {
		s.requestWithRetry(t, "PUT", "/v1/agents/"+s.id, `{"name":"A"}`).want(t, http.StatusCreated, `{"id":"`+s.id+`"}`)
		if got := s.clusterID(t); got != id {
			t.Errorf("%s is in cluster %s now, was in %s", s.id, got, id)
		}
	}
	stranger.awaitReady(t) // it remains its own single-node cluster
	if got := stranger.clusterID(t); got != otherClusterID || got == id {
		t.Errorf("the stranger is in cluster %s now, was in %s", got, otherClusterID)
	}
	for _, agent := range fieldOfEach(stranger.listAll(t, "/v1/agents?consistency=stale"), "id") {
		t.Errorf("the stranger has our agent %s", agent)
	}
	stranger.stop(t)

	all[2].start(t)
	all[2].awaitReady(t)
	all[2].requestWithRetry(t, "GET", "/v1/agents/ours", "").want(t, http.StatusOK, `{"id":"ours"}`)
	wantOneCluster(t, all)
	stopAll(t, all)
}

// TestInvalidDataDirectoryIsRejected checks that the problem is reported and nothing is written.
func TestInvalidDataDirectoryIsRejected(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newTestServers(t, 1)[0]
	s.start(t)
	s.awaitReady(t)
	id := s.clusterID(t)

	base := allocatePortRange(t)
	otherPorts := []string{"--http-listen", portAt(base, 0, 0), "--cluster-listen", portAt(base, 0, 1), "--gossip-listen", portAt(base, 0, 2)}
	fails := func(want string, flags ...string) {
		t.Helper()
		args := append([]string{"server", "--config", filepath.Join(s.dir, "rondo.toml")}, append(otherPorts, flags...)...)
		p := startProcess(t, "a second server", nil, rondoBinary, args...)
		if code := p.wait(t, timeout); code != 1 {
			t.Errorf("exit code %d, want 1", code)
		}
		if !strings.Contains(p.stderr.String(), want) {
			t.Errorf("it says\n%s\nwant: %s", p.stderr, want)
		}
	}
	fails(fmt.Sprintf("is held by process %d", s.process.pid()))
	s.stop(t)
	fails(`disk belongs to another node: its file node-id says "n1" and this node is "n9"; use the directory of "n9", or change the node id back`, "--node-id", "n9")

	s.start(t)
	s.awaitReady(t)
	if again := s.clusterID(t); again != id {
		t.Errorf("the cluster is %s now, was %s", again, id)
	}
	s.stop(t)
}

// TestInsecureListen checks that a server allowed to listen beyond loopback does so, with a clear warning.
func TestInsecureListen(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newTestServers(t, 1)[0]
	address := strings.TrimPrefix(s.url, "http://")
	_, port, _ := strings.Cut(address, ":")
	s.start(t, "--insecure-listen", "--http-listen", "0.0.0.0:"+port, "--http-advertise", address)
	s.awaitReady(t)
	if !strings.Contains(s.allLogs(), "[WARN]  n1: INSECURE: listening beyond loopback without full encryption: API plain") {
		t.Errorf("the log does not warn:\n%s", s.allLogs())
	}
	if ready := string(s.get(t, "/readyz?verbose").raw); !strings.Contains(ready, "[+]security ok INSECURE: listening beyond loopback (insecure_listen); access control is off; API plain, cluster port plain") {
		t.Errorf("readyz?verbose does not warn:\n%s", ready)
	}
	s.stop(t)

	// The flag alone causes no warning while the server listens on loopback.
	s.start(t, "--insecure-listen")
	s.awaitReady(t)
	if ready := string(s.get(t, "/readyz?verbose").raw); strings.Contains(ready, "INSECURE") || !strings.Contains(ready, "listening on loopback only") {
		t.Errorf("readyz?verbose is wrong about a server on loopback:\n%s", ready)
	}
	s.stop(t)
}
