package e2e

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/tier"
)

var missedEntry = regexp.MustCompile(`--missed\s+(\d+)`)

// A siteCluster is a cluster from rondo init and rondo join, with a rotation and a webhook for its assignments.
type siteCluster struct {
	t        *testing.T
	machines []joinMachine
	backups  string
	token    string

	mu       sync.Mutex
	subjects map[string]string // of the first delivery of each webhook-id
}

// startSiteCluster prepares a machine for each region, and starts all but those with the region "".
func startSiteCluster(t *testing.T, regions ...string) *siteCluster {
	c := &siteCluster{t: t, machines: newJoinMachines(t, len(regions)), backups: t.TempDir(), subjects: map[string]string{}}
	receiver := httptest.NewServer(http.HandlerFunc(c.receiveWebhook))
	t.Cleanup(receiver.Close)
	first := c.machines[0]
	for i, m := range c.machines {
		const config = "region = %q\nwebhook_hosts = [%q]\n[cluster]\nstable_ms = 100\n[backup]\nto = [%q]\n"
		m.writeFile("rondo.toml", fmt.Sprintf(config, regions[i], receiver.Listener.Addr(), c.backups))
		if i == 0 {
			m.runRondo(0, "init")
		} else if regions[i] != "" {
			m.joinThrough(first)
		}
	}
	created, _ := first.runRondo(0, "token", "create", "ops", "--role", "admin")
	c.token = regexp.MustCompile(`rondo_\S+`).FindString(created)
	first.writeFile("setup.ndjson", `{"method":"PUT","path":"/v1/agents/ana","body":{"name":"Ana"}}
{"method":"PUT","path":"/v1/agents/ben","body":{"name":"Ben"}}
{"method":"PUT","path":"/v1/agents/ana/presence","body":{"status":"available"}}
{"method":"PUT","path":"/v1/agents/ben/presence","body":{"status":"available"}}
{"method":"PUT","path":"/v1/teams/sales","body":{"name":"Sales","members":[{"agent":"ana"},{"agent":"ben"}]}}
{"method":"PUT","path":"/v1/inboxes/sms","body":{"name":"SMS","assignment":{"mode":"rotation","team":"sales"}}}
`)
	first.runRondo(0, "batch", first.path("setup.ndjson"))
	first.runRondo(0, "webhook", "create", "crm", "--url", receiver.URL)
	return c
}

// receiveWebhook deduplicates as the manual says.
func (c *siteCluster) receiveWebhook(_ http.ResponseWriter, r *http.Request) {
	var event eventSummary
	if json.NewDecoder(r.Body).Decode(&event) != nil {
		return // its sender was killed
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	id := r.Header.Get("webhook-id")
	c.subjects[id] = cmp.Or(c.subjects[id], event.Subject)
}

func (j joinMachine) writeFile(name, content string) {
	if err := os.WriteFile(j.path(name), []byte(content), 0o600); err != nil {
		j.t.Fatal(err)
	}
}

func (j joinMachine) joinThrough(member joinMachine, flags ...string) {
	j.t.Helper()
	token := member.runForJoinToken("join-token", "create").Token
	j.runRondo(0, append([]string{"join", member.api, "--token", token}, flags...)...)
}

func (j joinMachine) powerOn() *process {
	return startProcess(j.t, j.id, nil, rondoBinary, "server", "--config", j.path("rondo.toml"))
}

func (j joinMachine) stopGracefully() {
	for pid := range findProcesses(j.dir) {
		_ = syscall.Kill(pid, syscall.SIGTERM) // it may have ended since
	}
	eventually(j.t, j.id+" stops", func() error {
		if lock, _ := storage.LockHolder(j.path("data")); lock != "" || len(findProcesses(j.dir)) > 0 {
			return errorText("it runs")
		}
		return nil
	})
}

// tryRondo is runRondo for a command that may fail.
func (j joinMachine) tryRondo(args ...string) (output string, ok bool) {
	p := startProcess(j.t, "rondo "+args[0], []string{"RONDO_NODE_CONFIG=" + j.path("rondo.toml")}, rondoBinary, args...)
	code := p.wait(j.t, timeout)
	return p.stdout.String() + p.stderr.String(), code == 0
}

func (j joinMachine) storedClusterID() string {
	id, _ := storage.ClusterIDOf(j.path("data")) // it is missing for a moment while the node follows
	return id
}

// getAsOwner sends one request, and returns the status 0 if there is no response.
func (j joinMachine) getAsOwner(path string) (status int, body string) {
	key, _ := os.ReadFile(j.path("data/owner.key")) // missing until the node has started
	request, _ := http.NewRequestWithContext(j.t.Context(), http.MethodGet, "https://"+j.api+path, nil)
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(key)))
	transport := http.Transport{TLSClientConfig: &tls.Config{RootCAs: j.credentials().CAPool}, DisableKeepAlives: true}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body) // callers check the content
	return response.StatusCode, string(text)
}

// awaitFollowsOrStays waits until the node is ready in founder's cluster, or names the entry after which it has lost events.
func (j joinMachine) awaitFollowsOrStays(founder joinMachine) (stays bool) {
	j.t.Helper()
	eventually(j.t, j.id+" follows or stays out", func() error {
		follows := j.storedClusterID() == founder.storedClusterID()
		status, checks := j.getAsOwner("/readyz")
		stays = missedEntry.MatchString(checks)
		if stays || follows && status == http.StatusOK {
			return nil
		}
		return errorText(checks)
	})
	return stays
}

func (c *siteCluster) clientOf(machines ...joinMachine) *client.Client {
	options := client.Options{TLS: &tls.Config{RootCAs: machines[0].credentials().CAPool}, TokenFor: func(string) string { return c.token }}
	for _, m := range machines {
		options.Servers = append(options.Servers, "https://"+m.api)
	}
	api, err := client.New(options)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { api.Close() })
	return api
}

// sendFirstMessage returns the conversation of a new customer, and whether the cluster already had the message.
func sendFirstMessage(ctx context.Context, api *client.Client, customer int) (conversation string, replayed bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	body := map[string]any{"id": fmt.Sprint("m", customer), "from": map[string]string{"address": fmt.Sprintf("+1555%07d", customer)}}
	var response struct{ Conversation struct{ ID string } }
	meta, err := api.Do(ctx, http.MethodPost, "/v1/inboxes/sms/messages", body, &response)
	return response.Conversation.ID, err == nil && meta.Replayed, err
}

// startCustomers sends messages until stop is called, which returns how many were acknowledged.
func (c *siteCluster) startCustomers() (stop func() int) {
	api := c.clientOf(c.machines...)
	ctx, cancel := context.WithCancel(c.t.Context())
	total := make(chan int, 1)
	go func() {
		count := 0
		for ; ctx.Err() == nil; sleep.For(ctx, 20*time.Millisecond) {
			if _, _, err := sendFirstMessage(ctx, api, count); err == nil {
				count++
			}
		}
		total <- count
	}()
	return func() int {
		cancel()
		return <-total
	}
}

// wantCustomersAssigned checks that the cluster has the first customers' messages, and the receiver their assignments.
func (c *siteCluster) wantCustomersAssigned(on joinMachine, count int) {
	c.t.Helper()
	api := c.clientOf(on)
	for customer := range count {
		conversation, replayed, err := sendFirstMessage(c.t.Context(), api, customer)
		if !replayed {
			c.t.Fatalf("the message of customer %d of %d was lost: %v", customer, count, err)
		}
		eventually(c.t, "the receiver keeps the assignment", func() error {
			c.mu.Lock()
			defer c.mu.Unlock()
			if !slices.Contains(slices.Collect(maps.Values(c.subjects)), "conversations/"+conversation) {
				return fmt.Errorf("customer %d is missing", customer)
			}
			return nil
		})
	}
}

// twoSitesCommands returns the lines of each block of commands in a section of two-sites.md.
func twoSitesCommands(t *testing.T, title string) (blocks [][]string) {
	for _, block := range shellBlock.FindAllStringSubmatch(manualSectionText(t, "two-sites.md", title), -1) {
		blocks = append(blocks, strings.Split(strings.TrimSpace(block[1]), "\n"))
	}
	return blocks
}

// runPageCommands runs lines of the manual, with stand-ins for sudo and systemctl.
func (j joinMachine) runPageCommands(lines ...string) (output string) {
	j.t.Helper()
	for _, line := range lines {
		switch line {
		case "sudo systemctl stop rondo":
			j.stopGracefully()
		case "sudo systemctl start rondo", "sudo systemctl enable --now rondo":
			j.powerOn()
		default:
			env := []string{"RONDO_NODE_CONFIG=" + j.path("rondo.toml"), "MACHINE=" + j.dir, "BINARY=" + rondoBinary}
			p := startProcess(j.t, line, env, "sh", "-ec", `sudo() { "$@"; }; rondo() { "$BINARY" "$@"; }; cd "$MACHINE"; `+line)
			if p.wait(j.t, 3*timeout) != 0 {
				j.t.Fatalf("%s fails on %s:\n%s%s", line, j.id, p.stdout, p.stderr)
			}
			output += p.stdout.String()
		}
	}
	return output
}

// recoverLostConversations follows that section of the manual, and returns the list of lost events.
func (j joinMachine) recoverLostConversations(member joinMachine) (listed string) {
	j.t.Helper()
	status, _ := j.tryRondo("cluster", "status")
	entry := missedEntry.FindStringSubmatch(status)
	if entry == nil || !strings.Contains(status, member.storedClusterID()) {
		j.t.Fatalf("the status of %s does not name the entry and the new cluster:\n%s", j.id, status)
	}
	blocks := twoSitesCommands(j.t, "Recover lost conversations")
	report := j.runPageCommands(blocks[0]...)
	if file := regexp.MustCompile(`\S+lost.ndjson`).FindString(report); file != "" {
		j.awaitResponse("/v1/cluster/health", "rondo batch "+file)
		for _, line := range blocks[1] {
			j.runPageCommands(strings.ReplaceAll(line, "FILE", file))
		}
		wantContains(j.t, j.runPageCommands(blocks[0]...), "the saved requests were deleted")
	}
	return readFile(j.t, regexp.MustCompile(`\S+lost.txt`).FindString(report))
}

// wantSignedHistoryWithBreak continues the machine's export, and verifies it.
func (j joinMachine) wantSignedHistoryWithBreak() {
	j.t.Helper()
	report := j.runPageCommands("rondo checkpoint > today.checkpoint", "rondo checkpoint key > rondo.pub",
		"rondo events copy --to export --once", "rondo verify export --public-key rondo.pub --checkpoint today.checkpoint")
	wantContains(j.t, report, "Restored or recovered at event")
}

// TestTwoSitesPage runs two-sites.md under load. Each machine of the old site returns at a random moment after
// the recovery, possibly before the new cluster has started.
func TestTwoSitesPage(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	for _, seed := range tier.Seeds(6) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { runTwoSitesPage(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func runTwoSitesPage(t *testing.T, random *rand.Rand) {
	c := startSiteCluster(t, "a", "a", "a", "b", "b", "b")
	siteA, founder := c.machines[:3], c.machines[3+random.IntN(3)]
	pause := func() { sleep.For(t.Context(), time.Duration(random.IntN(1500))*time.Millisecond) }
	stopCustomers := c.startCustomers()
	for _, title := range []string{"Set up", "Planned switchover", "Set up"} {
		c.machines[random.IntN(6)].runPageCommands(twoSitesCommands(t, title)[0]...)
	}
	founder.runPageCommands("rondo events copy --to export --once")
	pause()
	for _, m := range siteA {
		m.kill()
	}
	for _, m := range c.machines[3:] {
		m.awaitResponse("/readyz", "[-]leader")
	}

	failover := twoSitesCommands(t, "Failover")[0]
	founder.runPageCommands(failover[:2]...)
	for _, i := range random.Perm(len(siteA) + 1) {
		if i < len(siteA) {
			siteA[i].powerOn()
		} else {
			founder.runPageCommands(failover[2:]...)
		}
		pause()
	}
	eventually(t, "the new cluster has accepted a write, or waits", func() error {
		if lineage, _ := recovery.ReadLineage(founder.path("data")); lineage.FindWaiting() != nil {
			founder.runPageCommands(twoSitesCommands(t, "Abandon or confirm a failover")[1]...)
		} else if lineage.IsTentative() {
			return errorText("neither")
		}
		return nil
	})
	founder.awaitFollowsOrStays(founder)
	for _, m := range c.machines {
		if m.awaitFollowsOrStays(founder) {
			t.Logf("%s lists %d lines of lost events", m.id, strings.Count(m.recoverLostConversations(founder), "\n"))
		}
	}
	founder.runPageCommands(twoSitesCommands(t, "Fail-back")[0]...)
	customers := stopCustomers()
	if customers < 20 {
		t.Errorf("only %d messages were acknowledged", customers)
	}
	t.Logf("%d messages were acknowledged", customers)
	founder.wantSignedHistoryWithBreak()
	for _, m := range c.machines[3:] { // site a has the quorum again
		m.kill()
	}
	c.wantCustomersAssigned(siteA[0], customers)
}
