package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

var curlLine = regexp.MustCompile(`(?m)^  curl -s (?:-X (\w+) )?(?:--json '([^']*)' )?http://127\.0\.0\.1:\d+(/\S+)$`)

// TestDevWelcomeCommandsWork checks that the commands that a newcomer tries first work as printed.
func TestDevWelcomeCommandsWork(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startDevCluster(t)
	out := c.dev.stdout.String()
	if len(c.nodes) != 3 || strings.Count(out, " leader\n") != 1 || !strings.Contains(out, "removed at exit") {
		t.Errorf("want three nodes, one of which leads, and what becomes of the data:\n%s", out)
	}
	if want := fmt.Sprintf("\n  export RONDO_SERVERS=%s,%s,%s\n", c.nodes[0].url, c.nodes[1].url, c.nodes[2].url); !strings.Contains(out, want) {
		t.Errorf("its ports are not the usual ones, and it does not say%s%s", want, out)
	}
	lines := curlLine.FindAllStringSubmatch(out, -1)
	if len(lines) != 2 {
		t.Fatalf("want two curl lines to try:\n%s", out)
	}
	put, get := lines[0], lines[1]
	c.nodeAt(0).requestWithRetry(t, put[1], put[3], put[2]).want(t, http.StatusCreated, `{"id":"chris","name":"Chris Alder"}`)
	c.nodeAt(2).requestWithRetry(t, "GET", get[3], "").want(t, http.StatusOK, `{"id":"chris","name":"Chris Alder"}`)
}

// TestDevKeepsData checks that --data keeps the state between runs, and that --demo can be repeated.
func TestDevKeepsData(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	dir := t.TempDir()
	cluster := ""
	for run, name := range []string{"first run", "second run"} {
		t.Run(name, func(t *testing.T) {
			c := startDevCluster(t, "--nodes", "1", "--demo", "--data", dir)
			retirePortRange(c.basePort)
			if c.dir != dir || len(c.nodes) != 1 {
				t.Errorf("%d nodes in %s, want one in %s", len(c.nodes), c.dir, dir)
			}
			lines := curlLine.FindAllStringSubmatch(c.dev.stdout.String(), -1)
			if len(lines) != 2 {
				t.Fatalf("want two curl lines to try:\n%s", c.dev.stdout)
			}
			message, rotation := lines[0], lines[1]
			c.nodeAt(0).requestWithRetry(t, "POST", message[3], message[2]).want(t, http.StatusCreated,
				`{"opened":true,"conversation":{"assignee":"chris"},"decision":{"kind":"rotation"}}`)
			// The second run sends the same message again, which is deduplicated.
			c.nodeAt(0).get(t, rotation[3]).want(t, http.StatusOK, `{"team":"sales","cursors":[{"agent":"chris"}]}`)
			id := c.nodeAt(0).get(t, "/v1/cluster").textAt(t, "cluster_id")
			if run > 0 && id != cluster {
				t.Errorf("the cluster is %s now, was %s", id, cluster)
			}
			cluster = id
		})
	}
	if files, err := filepath.Glob(filepath.Join(dir, "n1", "data", "groups", "0", "raft.db")); err != nil || len(files) != 1 {
		t.Errorf("--data keeps %v (%v), want the log of n1", files, err)
	}
}

// TestDevRestartsOnOtherPorts checks that the nodes of a cluster restarted on other ports find each other,
// elect a leader and report their new addresses.
func TestDevRestartsOnOtherPorts(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	dir := t.TempDir()
	for run, name := range []string{"first ports", "second ports", "third ports"} {
		t.Run(name, func(t *testing.T) {
			c := startDevCluster(t, "--data", dir)
			retirePortRange(c.basePort)
			for k := range run {
				c.nodeAt(k).get(t, fmt.Sprintf("/v1/agents/a%d", k)).want(t, http.StatusOK, `{"name":"A"}`)
			}
			c.nodeAt(run).requestWithRetry(t, "PUT", fmt.Sprintf("/v1/agents/a%d", run), `{"name":"A"}`).want(t, http.StatusCreated, `{"name":"A"}`)
			eventually(t, "every node is known where it is", func() error {
				got, err := c.nodeAt(run).getOnce("/v1/cluster/nodes")
				for k := range c.nodes {
					for port, key := range []string{"http", "cluster"} {
						if want := fmt.Sprintf(`"%s":"127.0.0.1:%d"`, key, c.basePort+portStep*k+port); err == nil && !strings.Contains(string(got.raw), want) {
							err = fmt.Errorf("no %s in %s", want, got.raw)
						}
					}
				}
				return err
			})
		})
	}
}

func TestDevFiveNodes(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t, "--nodes", "5")
	members, err := c.nodeAt(4).listMembers()
	if err != nil || len(members) != 5 || len(c.nodes) != 5 {
		t.Errorf("members %v (%v), want five", members, err)
	}
	// A node that gets no requests must still report its current index.
	wrote := c.nodeAt(0).requestWithRetry(t, "PUT", "/v1/agents/a", `{"name":"A"}`).want(t, http.StatusCreated, `{"id":"a"}`).raftIndex(t)
	for _, n := range c.nodes {
		eventually(t, n.id+" tells of the newest entry", func() error {
			if at := n.get(t, "/v1/cluster").raftIndex(t); at < wrote {
				return fmt.Errorf("it tells of %d, %d is written", at, wrote)
			}
			return nil
		})
	}
}

// TestDevLeavesDeadNodeDown checks that with --restart-after 0 a dead node is reported and the others go on.
func TestDevLeavesDeadNodeDown(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startDevCluster(t, "--restart-after", "0")
	dead := c.awaitLeader(t)
	if err := syscall.Kill(c.pids()[dead.id], syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	c.dev.stdout.awaitMatch(t, c.dev, dead.id+`, pid \d+: signal: killed; not restarting`)
	c.dev.stdout.awaitMatch(t, c.dev, `n\d is now the leader, pid \d+`)
	for _, n := range c.nodes {
		if n.id == dead.id {
			if _, err := n.getOnce("/livez"); err == nil {
				t.Errorf("%s answers, but was killed and must stay down", n.id)
			}
			continue
		}
		n.requestWithRetry(t, "PUT", "/v1/agents/"+n.id, `{"name":"A"}`).want(t, http.StatusCreated, `{"kind":"person"}`)
	}
	if strings.Contains(c.dev.stdout.String(), "restarted") {
		t.Errorf("--restart-after 0 started a node again:\n%s", c.dev.stdout)
	}
}

// TestServersExitWhenDevIsKilled checks that servers never outlive dev, however it dies.
func TestServersExitWhenDevIsKilled(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	c := &testCluster{basePort: allocatePortRange(t), tempDir: t.TempDir(), raceLogPath: filepath.Join(t.TempDir(), "race")}
	t.Cleanup(func() { wantNoneRunning(t, c.tempDir) })
	c.dev = startProcess(t, "rondo dev", []string{"TMPDIR=" + c.tempDir, "GORACE=exitcode=0 log_path=" + c.raceLogPath}, rondoBinary, "dev", "--port-base", portText(c.basePort))
	c.dir = c.dev.stdout.awaitMatch(t, c.dev, `data and logs in (\S+)`)[1]
	c.dev.stdout.awaitMatch(t, c.dev, `^Ctrl-C stops all nodes`)
	pids := c.pids()
	if len(pids) != 3 {
		t.Fatalf("pids %v, want three", pids)
	}
	c.dev.signal(t, syscall.SIGKILL)
	c.dev.wait(t, timeout)
	eventually(t, "the servers end with dev", func() error {
		// No parent waits for them. Each exists for a moment after releasing its memory, which holds the
		// command line that findProcesses looks for.
		for id, pid := range pids {
			if isProcessAlive(pid) {
				return fmt.Errorf("%s, pid %d, is still there", id, pid)
			}
		}
		return nil
	})
	c.wantNothingLeftRunning(t, pids)
	for _, file := range c.logFiles() {
		data, err := os.ReadFile(file)
		if err != nil || !strings.Contains(string(data), "supervisor process exited") {
			t.Errorf("%s (%v) does not say why its node stopped:\n%s", file, err, lastLines(data, 10))
		}
	}
}

// TestDevInterruptedEarly checks that an interrupt while the nodes are starting is not a failure.
func TestDevInterruptedEarly(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	base, temp := allocatePortRange(t), t.TempDir()
	dev := startProcess(t, "rondo dev", []string{"TMPDIR=" + temp}, rondoBinary, "dev", "--port-base", portText(base))
	started := time.Now()
	eventually(t, "the first node starts", func() error {
		if len(findProcesses(temp)) == 0 && time.Since(started) < timeout/2 {
			return errorText("no child yet")
		}
		return nil
	})
	dev.signal(t, syscall.SIGINT)
	if code := dev.wait(t, timeout); code != 0 {
		t.Errorf("exit code %d, want 0\n%s", code, dev.stderr)
	}
	wantNoneRunning(t, temp)
	if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v (%v)", left, err)
	}
}
