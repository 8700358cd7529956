package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestWeekInRealGitea(t *testing.T) {
	tier.Require(t, tier.All)
	runRealWeek(t, "gitea", startGitea, prepareGiteaWeek)
}

func TestWeekInRealRedmine(t *testing.T) {
	tier.Require(t, tier.All)
	runRealWeek(t, "redmine", startRedmine, prepareRedmineWeek)
}

func TestWeekInRealRequestTracker(t *testing.T) {
	tier.Require(t, tier.All)
	runRealWeek(t, "request_tracker", startRequestTracker, prepareRequestTrackerWeek)
}

// A realWeek is the cluster of a deskmock.Week whose days end as soon as both systems agree.
type realWeek struct {
	*ticketSystemTrial
	actions  deskmock.TicketActions
	setting  string    // for the connector
	label    [2]string // the attribute that actions.Label sets, and its value
	snapshot string
	listings int
}

func runRealWeek(t *testing.T, name string, start func(*testing.T) *realTicketSystem, prepare func(*realWeek)) {
	t.Parallel()
	acquireClusterSlot(t)
	w := &realWeek{ticketSystemTrial: &ticketSystemTrial{realTicketSystem: start(t), nodes: newTestServers(t, 3)}}
	w.actions = deskmock.TicketActions{Create: w.create, Assign: w.assign, Delete: w.delete, AssigneeOf: w.assigneeOf}
	prepare(w)
	w.connect(name)
	w.rondo("connector", "set", "desk", "--setting", "poll_seconds=5", "--setting", w.setting)
	w.rondo("team", "set", "help", "--members", "ana,ben,cho", "--max-open", fmt.Sprint(deskmock.WeekCapacity))
	if !w.actions.ShowsReplies {
		_, _, warnings := runRondo(t, "team", "set", "help", "--escalate", "no_first_reply 10s next", "--server", w.nodes[0].url)
		wantContains(t, warnings, "replies_not_seen")
	}
	week := deskmock.Week{System: w.actions, Cluster: w, Logf: t.Logf, HandBack: w.handBack}
	week.Live(tier.Seed(), 3)
	t.Log(w.rondo("verify"))
}

func (w *realWeek) Requeue(ticket int) {
	w.rondo("conversation", "requeue", w.conversationField(ticket, "id"))
}

func (w *realWeek) handBack(ticket int, agent string) {
	w.rondo("agent", "away", agent)
	w.assign(ticket, "")
	w.await("another agent has the ticket", func() error {
		if got := w.assigneeOf(ticket); got == "" || got == agent {
			return fmt.Errorf("it is with %q", got)
		}
		return nil
	})
	w.rondo("agent", "available", agent)
}

func (w *realWeek) SuspendCho() {
	wantContains(w.t, string(w.nodes[0].get(w.t, "/v1/reports/problems").raw), "no usable account there: cho")
	w.rondo("agent", "set", "cho", "--suspended")
}

func (w *realWeek) LoseLeader() {
	leader := awaitLeadingServer(w.t, w.nodes)
	leader.kill(w.t)
	w.nodes = slices.DeleteFunc(slices.Clone(w.nodes), func(node *testServer) bool { return node == leader })
	awaitLeadingServer(w.t, w.nodes)
}

func (w *realWeek) BackUp() {
	w.snapshot = filepath.Join(w.t.TempDir(), "week.snapshot")
	w.rondo("snapshot", "save", w.snapshot)
}

func (w *realWeek) Restore() {
	t := w.t
	w.rondo("verify")
	for _, node := range w.nodes {
		node.kill(t)
	}
	restored := newSingleNodeServer(t, "m1")
	restored.writeConfig(t, fmt.Sprintf("webhook_hosts = [%q]\n", w.host())+readFile(t, restored.configPath()))
	mustRunRondo(t, "restore", w.snapshot, "--config", restored.configPath())
	must(t, os.WriteFile(restored.secretsKeyPath(), []byte(readFile(t, w.nodes[0].secretsKeyPath())), 0o600))
	restored.start(t)
	restored.awaitReady(t)
	w.nodes = []*testServer{restored}
	w.rondo("resume")
}

// EndDay has the users and the open tickets listed now, and not in five minutes. On a busy machine, the ticket system can
// time out and so end that listing. Only then is it repeated.
func (w *realWeek) EndDay(check func() error) {
	for attempt, isDone := 1, false; !isDone; attempt++ {
		timeouts := w.countTimeouts()
		w.listings++
		w.rondo("connector", "set", "desk", "--setting", fmt.Sprint("poll_seconds=", 5+w.listings%2))
		w.await("both systems agree", func() error {
			err := check()
			isDone = err == nil
			if attempt < 3 && w.countTimeouts() > timeouts {
				return nil
			}
			return err
		})
	}
}

func (w *realWeek) countTimeouts() (count int) {
	for _, node := range w.nodes {
		count += strings.Count(node.allLogs(), "the HTTP request timed out")
	}
	return count
}

type weekConversation struct {
	ID, Status, Assignee string
	Assignment           struct{ State string }
	Attributes           map[string]string
	LastOutboundAt       string `json:"last_outbound_at"`
}

func (w *realWeek) listConversations(query string) []weekConversation {
	var page struct{ Items []weekConversation }
	must(w.t, json.Unmarshal(w.nodes[0].get(w.t, "/v1/conversations?limit=200&"+query).raw, &page))
	return page.Items
}

func (w *realWeek) Observe() (map[int]deskmock.TicketInRondo, map[string]int, error) {
	tickets, slots := map[int]deskmock.TicketInRondo{}, map[string]int{}
	waiting := w.listConversations("waiting=any")
	for _, c := range w.listConversations("status=open,pending,snoozed") {
		link := c.Attributes["url"]
		number, _ := strconv.Atoi(link[strings.LastIndexAny(link, "/=")+1:])
		if _, isRepeated := tickets[number]; isRepeated {
			return nil, nil, fmt.Errorf("ticket %d has two conversations", number)
		}
		tickets[number] = deskmock.TicketInRondo{
			Assignee:   c.Assignee,
			State:      c.Assignment.State,
			IsSnoozed:  c.Status == "snoozed",
			Waits:      slices.ContainsFunc(waiting, func(other weekConversation) bool { return other.ID == c.ID }),
			IsLabelled: c.Attributes[w.label[0]] == w.label[1],
			IsReplied:  c.LastOutboundAt != "",
		}
	}
	for _, agent := range []string{"ana", "ben", "cho"} {
		slots[agent] = len(w.listConversations("status=open&assignee=" + agent))
	}
	if items, _ := w.nodes[0].get(w.t, "/v1/connectors/desk/failed-items").valueAt(w.t, "items").([]any); len(items) > 0 {
		return nil, nil, fmt.Errorf("failed items: %v", items)
	}
	for _, decision := range w.nodes[0].listAll(w.t, "/v1/decisions") {
		if strings.Contains(fmt.Sprint(decision), "conversation.escalated") {
			return nil, nil, fmt.Errorf("an escalation has run: %v", decision)
		}
	}
	return tickets, slots, nil
}

// toggle returns an action that sends one of two bodies. path has a verb for the ticket's number.
func (w *realWeek) toggle(method, path, on, off string) func(int, bool) {
	return func(ticket int, isOn bool) {
		w.request(method, fmt.Sprintf(path, ticket), map[bool]string{true: on, false: off}[isOn])
	}
}

func (w *realWeek) send(method, path, body string) func(int) {
	return func(ticket int) { w.request(method, fmt.Sprintf(path, ticket), body) }
}

// prepareGiteaWeek moves an issue by its label, because Gitea cannot move it to another repository.
func prepareGiteaWeek(w *realWeek) {
	const repository = "/api/v1/repos/boss/support"
	const issue = repository + "/issues/%d"
	for _, label := range []string{"support", "bug"} {
		w.request("POST", repository+"/labels", `{"color":"#00aabb","name":"`+label+`"}`)
	}
	w.setting, w.label = "only_inboxes=support", [2]string{"labels", "bug, support"}
	w.actions.Create = func() { w.request("POST", repository+"/issues", `{"title":"Printer on fire","labels":[1]}`) }
	w.actions.Reply = w.send("POST", issue+"/comments", `{"body":"Please restart it."}`)
	w.actions.Label = w.send("POST", issue+"/labels", `{"labels":[2]}`)
	w.actions.SetClosed = w.toggle("PATCH", issue, `{"state":"closed"}`, `{"state":"open"}`)
	w.actions.AddAssignee = func(ticket int, login string) {
		w.send("PATCH", issue, fmt.Sprintf(`{"assignees":[%q,%q]}`, w.assigneeOf(ticket), login))(ticket)
	}
	w.actions.SetMoved = func(ticket int, away bool) {
		if away {
			w.send("DELETE", issue+"/labels/1", "")(ticket)
		} else {
			w.send("POST", issue+"/labels", `{"labels":[1]}`)(ticket)
		}
	}
	w.token = strings.TrimPrefix(w.adminHeader.Get("Authorization"), "token ") // only an administrator sees the lock
	w.actions.LockCho = func() { w.request("PATCH", "/api/v1/admin/users/cho", `{"login_name":"cho","prohibit_login":true}`) }
}

func prepareRedmineWeek(w *realWeek) {
	const issue = "/issues/%d.json"
	w.request("POST", "/projects.json", `{"project":{"name":"Engineering","identifier":"engineering"}}`)
	w.setting, w.label = "team_group="+deskmock.TeamGroup, [2]string{"priority", "Immediate"}
	w.actions.HasGroup = true
	w.actions.Reply = w.send("PUT", issue, `{"issue":{"notes":"Please restart it."}}`)
	w.actions.Label = w.send("PUT", issue, `{"issue":{"priority_id":5}}`)
	w.actions.SetClosed = w.toggle("PUT", issue, `{"issue":{"status_id":5}}`, `{"issue":{"status_id":2}}`)
	w.actions.SetSnoozed = w.toggle("PUT", issue, `{"issue":{"status_id":4}}`, `{"issue":{"status_id":2}}`)
	w.actions.SetMoved = w.toggle("PUT", issue, `{"issue":{"project_id":2}}`, `{"issue":{"project_id":1}}`)
	for _, membership := range w.request("GET", "/projects/support/memberships.json", "").valueAt(w.t, "memberships").([]any) {
		id, isUser := lookupJSONPath(membership, "user.id")
		if isUser { // a move would otherwise remove the assignee
			w.request("POST", "/projects/engineering/memberships.json", fmt.Sprintf(`{"membership":{"user_id":%v,"role_ids":[4]}}`, id))
		}
		if name, _ := lookupJSONPath(membership, "user.name"); name == "cho Agent" {
			w.actions.LockCho = func() { w.request("PUT", fmt.Sprint("/users/", id, ".json"), `{"user":{"status":3}}`) }
		}
	}
}

// prepareRequestTrackerWeek moves tickets to a queue that Rondo may not see.
func prepareRequestTrackerWeek(w *realWeek) {
	const ticket = "/REST/2.0/ticket/%d"
	w.runPerl(`my $all = RT::Group->new(RT->SystemUser);
		$all->LoadSystemInternalGroup("Privileged");
		$all->PrincipalObj->GrantRight(Right => "OwnTicket", Object => RT->System);`)
	w.setting, w.label = "assignments=write", [2]string{"priority", "100"}
	w.actions.ShowsReplies = true
	w.actions.Reply = w.send("POST", ticket+"/correspond", `{"Content":"Please restart it.","ContentType":"text/plain"}`)
	w.actions.Label = w.send("PUT", ticket, `{"Priority":100}`)
	w.actions.SetClosed = w.toggle("PUT", ticket, `{"Status":"resolved"}`, `{"Status":"open"}`)
	w.actions.SetSnoozed = w.toggle("PUT", ticket, `{"Status":"stalled"}`, `{"Status":"open"}`)
	w.actions.SetMoved = w.toggle("PUT", ticket, `{"Queue":"General"}`, `{"Queue":"Help desk"}`)
	w.actions.LockCho = func() { w.request("DELETE", "/REST/2.0/user/cho", "") }
}
