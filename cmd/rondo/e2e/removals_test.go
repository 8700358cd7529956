package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/scripts/tier"
)

// sendBatch sends lines of the form METHOD PATH BODY.
func (j joinMachine) sendBatch(requests ...string) {
	j.t.Helper()
	var lines strings.Builder
	for _, request := range requests {
		parts := strings.SplitN(request, " ", 3)
		fmt.Fprintf(&lines, `{"method":%q,"path":%q,"body":%s}`+"\n", parts[0], parts[1], parts[2])
	}
	j.writeFile("requests.ndjson", lines.String())
	j.runRondo(0, "batch", j.path("requests.ndjson"))
}

// describeOutcomes returns the assignee, owner and status of each conversation, by the customer's address.
func (j joinMachine) describeOutcomes() map[string]string {
	j.t.Helper()
	read := func(path string, into any) {
		if _, body := j.getAsOwner(path); json.Unmarshal([]byte(body), into) != nil {
			j.t.Fatalf("read %s: %s", path, body)
		}
	}
	var list struct {
		Items []struct{ Contact, Assignee, Status string }
	}
	read("/v1/conversations", &list)
	outcomes := map[string]string{}
	for _, c := range list.Items {
		var contact struct {
			Addresses []string
			Owner     string
		}
		read("/v1/contacts/"+c.Contact, &contact)
		outcomes[contact.Addresses[0]] += fmt.Sprintf("%s with %q, owned by %q", c.Status, c.Assignee, contact.Owner)
	}
	return outcomes
}

func TestRollbackKeepsRemovalsAndOutcomes(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a")
	node := c.machines[0]
	node.runRondo(0, "inbox", "create", "web", "--team", "sales", "--mode", "rotation", "--forms", "assign")
	node.runRondo(0, "agent", "create", "leaver")
	node.takeBackup()
	const repeated = `POST /v1/inboxes/sms/messages {"id":"m1","direction":"inbound","from":{"address":"one@one.example"}}`
	node.sendBatch(repeated,
		`POST /v1/inboxes/web/forms {"id":"f1","form":"quote","from":{"address":"two@two.example"}}`,
		`POST /v1/conversations {"id":"c3","inbox":"sms","from":{"address":"three@three.example"}}`,
		`POST /v1/inboxes/sms/messages {"id":"m3","from":{"address":"three@three.example"}}`,
		`PUT /v1/contacts/three@three.example/owner {"agent":"ben","conversations":"none"}`,
		`POST /v1/conversations/c3/close {}`,
		`DELETE /v1/agents/leaver {}`)
	want := node.describeOutcomes()
	node.stopGracefully()

	report, _ := node.runRondo(0, "restore", c.backups, "--replace", "--old-nodes-are-off")
	wantContains(t, report, "Agents suspended: leaver.")
	wantContains(t, readFile(t, node.findLostFile(recovery.LostEventsFile)), "agent leaver deleted")
	node.powerOn()
	node.awaitResponse("/v1/agents/leaver", `"suspended":true`)
	node.runPageCommands(strings.Replace(regexp.MustCompile(`sudo rondo agent set .*`).FindString(report), "ID", "leaver", 1))
	node.sendBatch(repeated, `POST /v1/inboxes/sms/messages {"id":"m4","from":{"address":"new@new.example"}}`)
	want["new@new.example"] = node.describeOutcomes()["new@new.example"]
	for range 2 {
		node.runRondo(0, "batch", node.findLostFile(recovery.LostRequestsFile))
		if got := node.describeOutcomes(); !maps.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
	node.awaitResponse("/v1/agents/leaver", `"suspended":false`)
	node.runRondo(0, "verify")

	for range 2 { // the reinstatement is in no destination, because the cluster was never resumed
		node.stopGracefully()
		node.runRondo(0, "restore", c.backups, "--replace", "--old-nodes-are-off")
		node.powerOn()
		node.awaitFollowsOrStays(node)
		_, leaver := node.getAsOwner("/v1/agents/leaver")
		wantContains(t, leaver, `"suspended":false`)
	}
}

func (j joinMachine) createTokenAndContact() {
	j.t.Helper()
	j.sendBatch(`PUT /v1/tokens/leaked {"name":"Leaked","role":"admin"}`, `PUT /v1/contacts/kim {"name":"Kim"}`)
}

func (j joinMachine) removeTokenContactAndAgent() {
	j.t.Helper()
	j.sendBatch(`DELETE /v1/tokens/leaked {}`, `POST /v1/contacts/kim/erase {}`, `PATCH /v1/agents/ben {"suspended":true}`)
}

func (j joinMachine) awaitRepeatedRemovals() {
	j.t.Helper()
	j.awaitResponse("/v1/agents/ben", `"suspended":true`)
	j.awaitResponse("/v1/cluster/health", "Contacts erased: 1. Tokens revoked: leaked. Agents suspended: ben.")
}

func TestRejoinRepeatsRemovalsWithoutBackups(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "b")
	primary, standby := c.machines[0], c.machines[1]
	primary.createTokenAndContact()
	standby.awaitResponse("/v1/contacts/kim", "Kim")
	standby.kill()
	primary.removeTokenContactAndAgent()
	primary.kill()
	if err := os.RemoveAll(c.backups); err != nil {
		t.Fatal(err)
	}
	standby.runRondo(0, "recover", "--yes", "--old-nodes-are-off")
	standby.powerOn()
	standby.awaitResponse("/v1/agents/ben", `"suspended":false`)
	standby.runRondo(0, "recover", "--confirm")
	primary.powerOn()
	primary.awaitFollowsOrStays(standby)
	listed := primary.recoverLostConversations(standby)
	wantContains(t, listed, "token leaked")
	wantContains(t, listed, "agent ben suspended")
	standby.awaitRepeatedRemovals()
}

func TestReversalRepeatsRemovals(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "b")
	primary, standby := c.machines[0], c.machines[1]
	primary.createTokenAndContact()
	standby.awaitResponse("/v1/contacts/kim", "Kim")
	primary.kill()
	standby.runPageCommands(twoSitesCommands(t, "Failover")[0]...)
	standby.awaitFollowsOrStays(standby)
	standby.removeTokenContactAndAgent()
	standby.kill()
	primary.powerOn()
	c.sendCustomers(primary, 0, 1) // so that the node keeps its data
	standby.powerOn()
	primary.awaitResponse("/readyz", "rondo recover --rejoin")
	primary.runRondo(0, "recover", "--confirm")
	standby.awaitResponse("/readyz", "rondo recover --rejoin")
	standby.runRondo(0, "recover", "--rejoin")
	primary.awaitRepeatedRemovals()
}

// runOnTerminal runs the CLI, and types one line for each response.
func (j joinMachine) runOnTerminal(args string, responses ...string) (output string) {
	j.t.Helper()
	return j.runPageCommands(fmt.Sprintf(`printf '%s\n' | script -qec "$BINARY %s" /dev/null`, strings.Join(responses, `\n`), args))
}

// A cluster cannot tell this revert from a clone that has written to its destination.
func TestRevertedServerRepeatsRemovalsOnlyOnRequest(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a")
	server := c.machines[0]
	const stop, start = "sudo systemctl stop rondo", "sudo systemctl start rondo"
	const lacking = "(agents: ben; tokens: leaked; contacts: 1)"
	server.createTokenAndContact()
	saved := server.takeBackup()
	server.runPageCommands(stop, "cp -a data image", start)
	server.awaitFollowsOrStays(server)
	server.removeTokenContactAndAgent()
	awaitErasureInRemovalList(t, c.backups, "ben")
	server.runPageCommands(stop, "rm -r data; mv image data", start)
	server.awaitResponse("/v1/reports/problems", lacking)
	server.wantCommandFails("If it is a copy, stop it", "cluster", "status", "--check")

	printed := server.runPageCommands("rondo recover --confirm")
	wantContains(t, printed, "sudo rondo contact erase kim --yes")
	wantContains(t, server.runOnTerminal("recover --confirm --yes", "y"), "None was repeated")
	wantContains(t, server.runOnTerminal("recover --confirm", "later"), "None was repeated")
	wantContains(t, server.runOnTerminal("recover --confirm", ""), "They stay listed as a problem")
	server.awaitResponse("/v1/reports/problems", "removals_undecided")
	server.wantCommandFails("nobody has decided", "cluster", "status", "--check")
	server.awaitResponse("/v1/agents/ben", `"suspended":false`)

	server.runPageCommands(stop, "cp -a data image")
	restore := "restore --replace --old-nodes-are-off --backup " + saved
	wantContains(t, server.runOnTerminal(restore, "3"), "NOT repeated, because they may come from a copy of this cluster "+lacking)
	server.runPageCommands("rm -r data; cp -a image data")
	report := server.runPageCommands("rondo "+restore, start)
	server.awaitResponse("/v1/agents/ben", `"suspended":true`)
	server.awaitResponse("/v1/contacts/kim", "Kim")
	server.runPageCommands(regexp.MustCompile(`sudo rondo contact erase .*`).FindString(report))
	server.awaitResponse("/v1/contacts/kim", `"erased_at":"`)

	server.runPageCommands(stop, "rm -r data; mv image data", start)
	server.awaitFollowsOrStays(server)
	wantContains(t, server.runOnTerminal("recover --confirm", "y"), "The removals are repeated")
	server.awaitRepeatedRemovals()
	server.runPageCommands("rondo cluster status --check --wait 30s")
}

func TestPrintedCommandsAnswerTheQuestionOfRemovals(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a")
	server := c.machines[0]
	const stop, start = "sudo systemctl stop rondo", "sudo systemctl start rondo"
	server.createTokenAndContact()
	server.takeBackup()
	server.runPageCommands(stop, "cp -a data image", start)
	server.awaitFollowsOrStays(server)
	server.removeTokenContactAndAgent()
	awaitErasureInRemovalList(t, c.backups, "ben")
	server.runPageCommands(stop, "rm -r data; mv image data", start)
	server.awaitResponse("/v1/reports/problems", "(agents: ben; tokens: leaked; contacts: 1)")

	printed := server.runPageCommands("rondo recover --confirm --yes", stop, start)
	server.awaitResponse("/v1/reports/problems", "removals_undecided")
	server.runPageCommands(regexp.MustCompile(`(?m)^  sudo rondo .*`).FindAllString(printed, -1)...)
	server.runPageCommands("rondo cluster status --check --wait 30s")
}

func TestDeclinedRemovalsStayDeclined(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a")
	server := c.machines[0]
	const stop, start = "sudo systemctl stop rondo", "sudo systemctl start rondo"
	server.createTokenAndContact()
	saved := server.takeBackup()
	server.runPageCommands(stop, "cp -a data image", start)
	server.awaitFollowsOrStays(server)
	server.removeTokenContactAndAgent()
	awaitErasureInRemovalList(t, c.backups, "ben")
	server.runPageCommands(stop, "rm -r data; mv image data", start)
	server.awaitResponse("/v1/reports/problems", "(agents: ben; tokens: leaked; contacts: 1)")

	output := server.runOnTerminal("recover --confirm", "y", "n")
	wantContains(t, output, "takes a backup")
	wantContains(t, output, "They are declined")
	server.runPageCommands("rondo cluster status --check --wait 30s")
	server.runOnTerminal("recover --confirm", "y")
	report := server.runPageCommands(stop, "rondo restore --replace --old-nodes-are-off --backup "+saved, start)
	wantContains(t, report, "NOT repeated, because they were declined")
	server.awaitResponse("/v1/agents/ben", `"suspended":false`)
	server.awaitResponse("/v1/contacts/kim", "Kim")
}

// The second node rejoins with data that has the deletion.
func TestRollbackUndoesAMistakenDeletion(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "b")
	first, second := c.machines[0], c.machines[1]
	first.runRondo(0, "agent", "create", "leaver")
	c.sendCustomers(first, 0, 6)
	want := first.describeOutcomes()
	saved := first.takeBackup()
	first.sendBatch(`DELETE /v1/agents/ben?conversations=keep {}`, `PATCH /v1/agents/leaver {"suspended":true}`)
	second.awaitResponse("/v1/agents/leaver", `"suspended":true`)
	second.stopGracefully()
	first.stopGracefully()

	report := first.runOnTerminal("restore --replace --old-nodes-are-off --backup "+saved, "ben")
	wantContains(t, report, "requeues their conversations: ben, leaver")
	first.powerOn()
	second.powerOn()
	second.awaitFollowsOrStays(first)
	second.runRondo(0, "recover", "--rejoin")
	second.awaitResponse("/v1/agents/leaver", `"suspended":true`)
	second.awaitResponse("/v1/agents/ben", `"status":"available"`)
	if got := second.describeOutcomes(); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	first.runRondo(0, "verify")
}

func TestRemovalsOfASiteThatNeverRejoins(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startSiteCluster(t, "a", "b")
	primary, standby := c.machines[0], c.machines[1]
	primary.createTokenAndContact()
	primary.takeBackup()
	standby.awaitResponse("/v1/contacts/kim", "Kim")
	standby.kill()
	primary.removeTokenContactAndAgent()
	awaitErasureInRemovalList(t, c.backups, "ben")
	primary.kill()
	standby.runPageCommands("mv "+c.backups+" away", "rondo recover --yes --old-nodes-are-off", "mv -T away "+c.backups)
	standby.powerOn()
	standby.awaitResponse("/v1/cluster/health", "made removals that this cluster lacks (agents: ben; tokens: leaked; contacts: 1)")
	standby.runOnTerminal("recover --confirm --if-serving", "y")
	standby.awaitRepeatedRemovals()
}
