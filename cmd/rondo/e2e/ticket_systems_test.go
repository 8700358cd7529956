package e2e

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

func TestRealGitea(t *testing.T) {
	tier.Require(t, tier.All)
	runTicketSystemTrial(t, "gitea", startGitea)
}

func TestRealRedmine(t *testing.T) {
	tier.Require(t, tier.All)
	runTicketSystemTrial(t, "redmine", startRedmine)
}

func TestRealRequestTracker(t *testing.T) {
	tier.Require(t, tier.All)
	runTicketSystemTrial(t, "request_tracker", startRequestTracker)
}

// A ticketSystemTrial is a cluster whose connector "desk" polls a real system. Ana and Ben take turns, with a capacity of 2.
type ticketSystemTrial struct {
	*realTicketSystem
	nodes []*testServer // those that are running
}

func runTicketSystemTrial(t *testing.T, name string, start func(*testing.T) *realTicketSystem) {
	t.Parallel()
	acquireClusterSlot(t)
	trial := &ticketSystemTrial{realTicketSystem: start(t), nodes: newTestServers(t, 3)}
	trial.connect(name)
	trial.assignNewTickets()
	trial.followPeople()
	trial.correctRejectedAssignee()
	trial.catchUpAfterLeaderIsKilled()
	trial.deleteConnector()
}

func (r *ticketSystemTrial) rondo(args ...string) string {
	r.t.Helper()
	return mustRunRondo(r.t, append(args, "--server", r.nodes[0].url)...)
}

// connect sets an interval so long that, at first, only the webhook causes polls.
func (r *ticketSystemTrial) connect(name string) {
	t := r.t
	for _, node := range r.nodes {
		node.writeConfig(t, fmt.Sprintf("webhook_hosts = [%q]\n", r.host())+readFile(t, node.configPath()))
	}
	startAll(t, r.nodes, 0, 1, 2)
	for _, login := range []string{"ana", "ben", "cho"} {
		agent := fmt.Sprintf(`{"name":%q,"email":"%[1]s@example.com"}`, login)
		r.nodes[0].requestWithRetry(t, "PUT", "/v1/agents/"+login, agent).want(t, 201, `{}`)
		r.nodes[0].requestWithRetry(t, "PUT", "/v1/agents/"+login+"/presence", `{"status":"available"}`).want(t, 200, `{}`)
	}
	r.rondo("team", "create", "help", "--members", "ana,ben", "--max-open", "2")
	r.rondo("inbox", "create", "support", "--mode", "rotation", "--team", "help", "--previews")
	r.rondo("connector", "create", name, "--id", "desk", "--setting", "site="+r.url(), "--setting", "project="+r.project,
		"--setting", "poll_seconds=3600", "--secret", "api_token="+r.writeFile("token", r.token),
		"--secret", "webhook_token="+r.writeFile("webhook", "poll-now"))
	r.nodes[0].awaitBody(t, "/v1/connectors/desk", `{"polling":{"state":"ok"}}`)
	r.nodes[0].awaitBody(t, "/v1/connectors/desk/agents", `{"matched":[{"agent":"ana"},{"agent":"ben"},{"agent":"cho"}]}`)
}

func (r *ticketSystemTrial) callWebhook(token string, want int) {
	r.t.Helper()
	response, err := http.Post(r.nodes[1].url+"/v1/connectors/desk/deliveries?token="+token, "text/plain", strings.NewReader("anything"))
	must(r.t, err)
	defer response.Body.Close()
	if response.StatusCode != want {
		r.t.Fatalf("webhook: got status %d, want %d", response.StatusCode, want)
	}
}

// conversationField returns a text field of the conversation whose Reply opens a ticket, or "".
func (r *ticketSystemTrial) conversationField(ticket int, field string) string {
	link := fmt.Sprint(r.url(), strings.TrimSuffix(r.linkTo1, "1"), ticket)
	for _, conversation := range r.nodes[0].listAll(r.t, "/v1/conversations") {
		if reply, _ := lookupJSONPath(conversation, "reply.url"); reply == link {
			value, _ := lookupJSONPath(conversation, field)
			text, _ := value.(string)
			return text
		}
	}
	return ""
}

func (r *ticketSystemTrial) awaitText(what, want string, read func() string) {
	r.t.Helper()
	r.await(what, func() error {
		if got := read(); got != want {
			return fmt.Errorf("got %q, want %q\n%s", got, want, r.nodes[0].get(r.t, "/v1/connectors/desk/failed-items").raw)
		}
		return nil
	})
}

func (r *ticketSystemTrial) awaitField(ticket int, field, want string) {
	r.t.Helper()
	r.awaitText(fmt.Sprint(field, " of ticket ", ticket, " in Rondo"), want, func() string { return r.conversationField(ticket, field) })
}

func (r *ticketSystemTrial) awaitAssignee(ticket int, want string) {
	r.t.Helper()
	r.awaitField(ticket, "assignee", want)
	r.awaitText(fmt.Sprint("assignee of ticket ", ticket), want, func() string { return r.assigneeOf(ticket) })
}

func (r *ticketSystemTrial) assignNewTickets() {
	r.rondo("pause") // so that the first sweep cannot see ticket 1 before it has its assignee
	for range 5 {
		r.create()
	}
	r.assign(1, "ben")
	r.rondo("resume")
	r.callWebhook("wrong", http.StatusUnauthorized)
	r.callWebhook("poll-now", http.StatusOK)
	r.awaitField(5, "assignment.state", "waiting")
	for i, want := range []string{"ben", "ana", "ben", "ana", ""} {
		r.awaitAssignee(i+1, want)
	}
	r.awaitField(1, "preview.subject", "Printer on fire")
	_, tested, problems := runRondo(r.t, "connector", "test", "desk", "--server", r.nodes[0].url)
	r.t.Log(tested, problems)
	wantContains(r.t, tested, r.url()+r.linkTo1)
}

func (r *ticketSystemTrial) followPeople() {
	r.close(2)
	r.callWebhook("poll-now", http.StatusOK)
	r.awaitField(2, "status", "closed")
	r.awaitAssignee(5, "ana")

	r.rondo("connector", "set", "desk", "--setting", "poll_seconds=5")
	r.nodes[0].requestWithRetry(r.t, "PATCH", "/v1/connectors/desk", `{"settings":{"project":"other"}}`).want(r.t, 400, `{}`)
	r.assign(4, "ben")
	r.awaitAssignee(4, "ben")
	r.rondo("conversation", "unassign", r.conversationField(4, "id"))
	r.awaitAssignee(4, "")
}

func (r *ticketSystemTrial) correctRejectedAssignee() {
	const failedItems = "/v1/connectors/desk/failed-items"
	r.revokeCho()
	r.rondo("conversation", "assign", r.conversationField(3, "id"), "cho")
	r.nodes[0].awaitBody(r.t, failedItems, `{"items":[{"id":"ticket:3"}]}`)
	r.t.Log(r.rondo("connector", "failed", "desk"))
	r.awaitText("assignee of the failed ticket", "ben", func() string { return r.assigneeOf(3) })
	r.rondo("conversation", "assign", r.conversationField(3, "id"), "ana")
	r.awaitAssignee(3, "ana")
	r.nodes[0].awaitBody(r.t, "/v1/connectors/desk", `{"failed_items":0}`)
}

// catchUpAfterLeaderIsKilled kills the leader once it has begun on more new tickets than one page holds.
func (r *ticketSystemTrial) catchUpAfterLeaderIsKilled() {
	const first = 6
	last := first + r.pageSize + 3
	r.rondo("team", "set", "help", "--max-open", "500")
	r.rondo("pause")
	r.delete(1)
	for range last - first + 1 {
		r.create()
	}
	leader := awaitLeadingServer(r.t, r.nodes)
	r.rondo("resume")
	r.awaitField(first, "status", "open")
	leader.kill(r.t)
	r.nodes = slices.DeleteFunc(slices.Clone(r.nodes), func(node *testServer) bool { return node == leader })

	inTurn := func(ticket int) string { return []string{"ben", "ana"}[(ticket-first)%2] }
	for ticket := first; ticket <= last; ticket++ {
		r.awaitField(ticket, "assignee", inTurn(ticket))
		r.awaitText(fmt.Sprint("assignee of ticket ", ticket), inTurn(ticket), func() string { return r.assigneeOf(ticket) })
	}
	r.awaitField(1, "status", "closed")
	if got := len(r.nodes[0].listAll(r.t, "/v1/conversations")); got != last {
		r.t.Errorf("got %d conversations, want %d", got, last)
	}
}

func (r *ticketSystemTrial) deleteConnector() {
	_, _, warnings := runRondo(r.t, "connector", "delete", "desk", "--server", r.nodes[0].url)
	wantContains(r.t, warnings, "tickets_stay_open")
}
