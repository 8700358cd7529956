package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/scripts/tier"
)

// A runningDrill is a rondo drill that lasts until the test interrupts it.
type runningDrill struct {
	*process
	id, dir string
}

func startDrill(t *testing.T, env []string, flags ...string) *runningDrill {
	t.Helper()
	d := &runningDrill{dir: t.TempDir()}
	d.process = startProcess(t, "rondo drill", env, rondoBinary, append([]string{"drill", "--out", d.dir}, flags...)...)
	d.id = d.stderr.awaitMatch(t, d.process, `^Started (drill-\w+)`)[1]
	return d
}

var drillProgress = regexp.MustCompile(`(\d+) writes acknowledged`)

// awaitWrites waits until two further progress lines show new writes between them.
func (d *runningDrill) awaitWrites(t *testing.T) {
	t.Helper()
	offset := len(d.stderr.String())
	eventually(t, "the drill writes", func() error {
		lines := drillProgress.FindAllStringSubmatch(d.stderr.String()[offset:], -1)
		if len(lines) < 2 || lines[0][1] == lines[len(lines)-1][1] {
			return errorText(d.stderr.String())
		}
		return nil
	})
}

// awaitConversations waits until the drill has opened count more conversations. It is faster than awaitWrites.
func (d *runningDrill) awaitConversations(t *testing.T, n nodeClient, count int) {
	t.Helper()
	opened := func() int {
		total, _ := strconv.Atoi(fmt.Sprint(n.get(t, "/v1/conversations/count?inbox="+d.id).valueAt(t, "count")))
		return total
	}
	want := opened() + count
	eventually(t, "the drill opens conversations", func() error {
		if opened() < want {
			return errorText(d.stderr.String())
		}
		return nil
	})
}

// finish presses Ctrl-C, and returns the report. The exit code must be that of one of the verdicts.
func (d *runningDrill) finish(t *testing.T, verdicts ...string) (report runreport.Report) {
	t.Helper()
	d.signal(t, syscall.SIGINT)
	code := d.wait(t, 2*timeout)
	must(t, json.Unmarshal([]byte(readFile(t, filepath.Join(d.dir, "report.json"))), &report))
	codes := map[string]int{"pass": 0, "fail": 1, "inconclusive": 6, "data_loss": 7}
	for _, verdict := range verdicts {
		if report.Verdict == verdict && code == codes[verdict] {
			t.Log(d.stdout)
			d.wantSameResultFromFiles(t, code)
			return report
		}
	}
	t.Fatalf("%s\nverdict %s with exit code %d, want %v\n%s%s", report.Summary, report.Verdict, code, verdicts, d.stderr, d.stdout)
	return report
}

// wantSameResultFromFiles checks the drill again. Only the notes about its cleanup may be missing from the output.
func (d *runningDrill) wantSameResultFromFiles(t *testing.T, wantCode int) {
	t.Helper()
	code, stdout, stderr := runRondo(t, "drill", "check", d.dir)
	if code != wantCode || stdout == "" {
		t.Errorf("rondo drill check exits with %d, want %d:\n%s%s", code, wantCode, stdout, stderr)
	}
	for line := range strings.Lines(stdout) {
		if !strings.Contains(d.stdout.String(), line) {
			t.Errorf("only rondo drill check prints %q", line)
		}
	}
}

func wantAllChecksPassed(t *testing.T, report runreport.Report) {
	t.Helper()
	for _, c := range report.Checks {
		if c.Result != runreport.Pass {
			t.Errorf("check %+v", c)
		}
	}
}

func wantNoDrillResources(t *testing.T, n nodeClient) {
	t.Helper()
	for _, list := range []string{"agents", "teams", "inboxes", "webhooks", "conversations?status=open", "conversations?status=snoozed"} {
		if got := string(n.get(t, "/v1/"+list).raw); strings.Contains(got, "drill-") {
			t.Errorf("the drill has left %s: %s", list, got)
		}
	}
	var contacts struct {
		Items []struct {
			ID       string
			ErasedAt string `json:"erased_at"`
		}
	}
	must(t, json.Unmarshal(n.get(t, "/v1/contacts?limit=200&q=drill-").raw, &contacts))
	for _, c := range contacts.Items {
		if c.ErasedAt == "" {
			t.Errorf("the drill has left the contact %s", c.ID)
		}
	}
}

// TestDrillPassesLeaderCrash runs a drill beside other work. With a bug from scripts/faults, the drill must fail it.
func TestDrillPassesLeaderCrash(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	receiver := portAt(allocatePortRange(t), 0, 0)
	c := startDevWithEnv(t, []string{"RONDO_WEBHOOK_HOSTS=" + receiver})
	other := startLoadWriter(t, c.nodes, "foreign.", writerPause)
	d := startDrill(t, nil, "--server", c.nodes[0].url, "--receiver", receiver, "--rate", "100", "--workload", "register,append,forms")
	d.awaitConversations(t, c.nodes[0], 50)
	mustRunRondo(t, "drill", "label", "kill <the> leader", "--out", d.dir)
	c.killLeader(t)
	mustRunRondo(t, "drill", "label", "--end", "--out", d.dir)
	d.stderr.awaitMatch(t, d.process, "is now the leader")
	d.awaitConversations(t, c.nodes[0], 30)
	report := d.finish(t, "pass")
	other.wantAcksDurable(t, c.nodes, other.finish(t), false)

	wantAllChecksPassed(t, report)
	if len(report.Nodes) != 3 || report.LeaderChanges == 0 || len(report.Faults) != 1 || report.Faults[0].EndUs <= report.Faults[0].BeginUs {
		t.Errorf("the report misses a node, the failover or its label: %+v", report)
	}
	for file, want := range map[string]string{
		"report.html":            "kill &lt;the&gt; leader",
		"report.json":            `"writes_lost": 0`,
		"jepsen/assignment.edn":  ":process :nemesis, :f :start-fault",
		"jepsen/assignment.json": `"type":"ok"`,
		"jepsen/register/0.edn":  ":f :write",
		"jepsen/append.edn":      "[[:append 0 ",

		"nodes/" + d.id + "/events.ndjson": "conversation.opened",
	} {
		if text := readFile(t, filepath.Join(d.dir, file)); !strings.Contains(text, want) || strings.Contains(text, "foreign.") {
			t.Errorf("%s lacks %q, or names another client's resources", file, want)
		}
	}
	wantNoDrillResources(t, c.nodes[0])
}

func TestDrillDoesNotStartUnlessSafe(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	sink := startWebhookSink(t)
	s := newTestServers(t, 1)[0]
	s.start(t, webhookHostsFlag(sink), "--http-calls-per-second", "200")
	s.awaitReady(t)
	wantNoStart := func(want string, flags ...string) {
		t.Helper()
		code, _, stderr := runRondo(t, append([]string{"drill", "--for", "1m", "--server", s.url, "--out", t.TempDir()}, flags...)...)
		if code != 2 || !strings.Contains(stderr, want) {
			t.Errorf("exit code %d, want 2 and %q:\n%s", code, want, stderr)
		}
		wantNoDrillResources(t, s.nodeClient)
	}
	wantNoStart("webhook_hosts", "--receiver", portAt(allocatePortRange(t), 0, 0))
	wantNoStart("http.calls_per_second is 200", "--rate", "200")
	stranger := newTestServers(t, 1)[0]
	stranger.start(t)
	stranger.awaitReady(t)
	wantNoStart("another cluster", "--server", stranger.url)

	mustRunRondo(t, "webhook", "create", "crm", "--url", s.url+"/unused", "--off", "--server", s.url)
	publishRule(t, s.nodeClient, `{"add_tag":{"tag":"new"}}`)
	wantNoStart("webhook crm, rule everything would see")
	mustRunRondo(t, "cluster", "limits", "--idempotency-keys", "1000", "--server", s.url)
	wantNoStart("idempotency keys", "--yes")
}

// publishRule publishes a rule with one step, for every new conversation.
func publishRule(t *testing.T, n nodeClient, step string) {
	t.Helper()
	rule := `{"name":"Everything","on":{"on":"conversation_opened"},"steps":[` + step + `]}`
	n.requestWithRetry(t, "PUT", "/v1/rules/everything", rule).want(t, http.StatusCreated, `{}`)
	n.requestWithRetry(t, "POST", "/v1/rules/everything/publish", `{}`).want(t, http.StatusOK, `{}`)
}

// TestDrillIsInconclusiveWithoutEvidence also cleans up after a drill that could not.
func TestDrillIsInconclusiveWithoutEvidence(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	s := newTestServers(t, 1)[0]
	s.start(t)
	s.awaitReady(t)
	d := startDrill(t, nil, "--server", s.url, "--timeout", "3s")
	d.awaitConversations(t, s.nodeClient, 25)
	s.stop(t)
	if report := d.finish(t, "inconclusive"); report.WritesLost != nil {
		t.Errorf("%d writes lost, want unknown", *report.WritesLost)
	}
	wantContains(t, d.stdout.String(), "rondo drill clean "+d.id)
	s.start(t)
	s.awaitReady(t)
	mustRunRondo(t, "drill", "clean", d.id, "--server", s.url)
	wantNoDrillResources(t, s.nodeClient)

	mustRunRondo(t, "team", "create", "sales", "--members", "ana", "--create-agents", "--server", s.url)
	publishRule(t, s.nodeClient, `{"assign":{"team":"sales"}}`)
	d = startDrill(t, nil, "--server", s.url, "--yes")
	d.awaitConversations(t, s.nodeClient, 25)
	d.finish(t, "inconclusive")
	wantContains(t, d.stdout.String(), "A rule acted")
	wantNoDrillResources(t, s.nodeClient)
}

func TestDrillThroughLoadBalancer(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	for _, balancer := range loadBalancers {
		t.Run(balancer.program, func(t *testing.T) {
			c := startBalancedCluster(t, balancer)
			d := startDrill(t, nil, "--server", c.proxy.url, "--tls-ca", c.caFile)
			for _, s := range c.servers {
				d.awaitConversations(t, c.proxy, 15)
				s.process.signal(t, syscall.SIGKILL)
				s.wantExitCode(t, -1)
				d.awaitConversations(t, c.proxy, 15)
				s.start(t)
				s.awaitReady(t)
			}
			if report := d.finish(t, "pass"); len(report.Nodes) != 1 || report.LeaderChanges == 0 {
				t.Errorf("want only the load balancer, and a leader change: %+v", report)
			}
		})
	}
}
