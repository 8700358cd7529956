package desksync

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

type object = map[string]any

var (
	redmineUsers   = []string{"", "ana", "ben", "cho", deskmock.Developer, deskmock.TeamGroup} // by id
	redmineParents = map[string]string{"billing": "support", "refunds": "billing", "printers": "support"}
)

type redmineIssue struct {
	project, status, assignee, priority string
	isPrivate, isDeleted                bool
	created, updated, replied           time.Time
}

// A redmineFixture is a cluster with a stand-in for Redmine, in virtual time. Ana, Ben and Cho take turns in the project support.
// The token cannot read the project secret.
type redmineFixture struct {
	*testCluster
	stop func()
	desk http.RoundTripper // the fixture itself, unless a test replaces Redmine

	mu           sync.Mutex
	issues       []*redmineIssue
	locked       []string
	nonMember    string
	usersStatus  int
	hidesPrivate bool
	hiddenLists  int // how many more requests for open tickets get an empty list
}

func runRedmine(t *testing.T, test func(*redmineFixture)) {
	synctest.Test(t, func(t *testing.T) {
		f := &redmineFixture{testCluster: &testCluster{onenode.New(), t}, stop: func() {}}
		f.desk = f
		f.mustApply(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"})
		for _, id := range []store.AgentID{"ana", "ben", "cho"} {
			f.mustApply(redmineAgent(id), fsm.PutPresence{Agent: id, Status: "available"})
		}
		f.putTeam(100)
		f.mustApply(fsm.PutInbox{ID: "support", Name: "Support", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "help"}, Previews: true})
		defer func() { f.stop() }()
		test(f)
	})
}

func redmineAgent(id store.AgentID) fsm.PutAgent {
	fields := map[string]string{"redmine": fmt.Sprint(slices.Index(redmineUsers, string(id)))}
	return fsm.PutAgent{ID: id, Name: string(id), Email: string(id) + "@example.com", Fields: fields}
}

var escalateUnanswered = fsm.EscalationSettings{When: "no_first_reply", AfterSeconds: 600, Do: "next"}

func (f *redmineFixture) putTeam(capacity uint32, escalations ...fsm.EscalationSettings) {
	f.mustApply(fsm.PutTeam{
		ID: "help", Name: "Help", Members: []fsm.TeamMember{{Agent: "ana"}, {Agent: "ben"}, {Agent: "cho"}},
		Capacity: &fsm.CapacitySettings{Open: &capacity}, Escalations: escalations, ServiceLevel: &fsm.ServiceLevelSettings{WithinSeconds: 600},
	})
}

// withReplyPointer returns the settings for a Redmine that shows its replies.
func withReplyPointer() map[string]string {
	text := strings.Replace(helpdesk.ReadyDescription("redmine"), `"created":`, `"replied": "/replied_on", "created":`, 1)
	return map[string]string{"description": strings.ReplaceAll(text, "\n", "")}
}

// connect creates or changes the connector of a project, which has the project's name.
func (f *redmineFixture) connect(project string, settings map[string]string) {
	connector := polledConnector()
	connector.ID = store.ConnectorID(project)
	maps.Copy(connector.Settings, map[string]string{"provider": "redmine", "project": project, "team_group": "Helpdesk"})
	maps.Copy(connector.Settings, settings)
	advanceTime(5 * time.Second)
	f.mustApply(connector)
	f.LoseLeader()
	f.wait(time.Minute)
}

func (f *redmineFixture) LoseLeader() {
	f.stop()
	f.stop = startSyncer(f.Cluster, f.desk)
}

// wait lets time pass, and then fires the timers that are due.
func (f *redmineFixture) wait(d time.Duration) {
	advanceTime(d)
	f.mustApply(fsm.NoteConnectors{})
	advanceTime(2 * time.Second)
}

func (f *redmineFixture) withLock(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

func (f *redmineFixture) create(count int, template redmineIssue) {
	template.project, template.status = cmp.Or(template.project, "support"), cmp.Or(template.status, "New")
	template.created, template.updated = time.Now(), time.Now()
	for range count {
		f.withLock(func() { f.issues = append(f.issues, new(template)) })
	}
}

func (f *redmineFixture) edit(ticket int, change func(*redmineIssue)) {
	f.withLock(func() {
		change(f.issues[ticket-1])
		f.issues[ticket-1].updated = time.Now()
	})
}

func (f *redmineFixture) assign(ticket int, login string) {
	f.edit(ticket, func(issue *redmineIssue) { issue.assignee = login })
}

func (f *redmineFixture) move(ticket int, project string) {
	f.edit(ticket, func(issue *redmineIssue) { issue.project = project })
}

func (f *redmineFixture) setStatus(ticket int, status string) {
	f.edit(ticket, func(issue *redmineIssue) { issue.status = status })
}

func (f *redmineFixture) reply(ticket int) {
	f.edit(ticket, func(issue *redmineIssue) { issue.replied = time.Now() })
}

func (f *redmineFixture) assigneeOf(ticket int) (login string) {
	f.withLock(func() { login = f.issues[ticket-1].assignee })
	return login
}

func (f *redmineFixture) conversationIn(id store.ConnectorID, ticket int) store.Conversation {
	connector, _ := f.Latest().Connectors.ByID(id)
	_, row, _ := fsm.FindTicket(f.Latest(), connector.Handle, fmt.Sprint(ticket))
	return row
}

func (f *redmineFixture) Requeue(ticket int) {
	f.mustApply(fsm.RequeueConversation{Conversation: f.conversationIn("support", ticket).ID})
}

func (f *redmineFixture) SuspendCho() {
	cho := redmineAgent("cho")
	cho.Suspended = new(true)
	f.mustApply(cho)
}

// want compares all tickets with the texts of describeTicket.
func (f *redmineFixture) want(want ...string) {
	f.t.Helper()
	var got []string
	for i := range f.issues {
		got = append(got, describeTicket(f.Latest(), f.conversationIn("support", i+1), f.assigneeOf(i+1)))
	}
	if !slices.Equal(got, want) {
		f.t.Fatalf("got %q, want %q", got, want)
	}
}

func (f *redmineFixture) wantFailedItems(want ...store.ItemID) {
	f.t.Helper()
	var got []store.ItemID
	for item := range f.Latest().FailedItems.All() {
		got = append(got, item.ID)
	}
	if !slices.Equal(got, want) {
		f.t.Fatalf("got the failed items %q, want %q", got, want)
	}
}

// RoundTrip implements http.RoundTripper.
func (f *redmineFixture) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	f.withLock(func() {
		status, body := f.respond(r)
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(body)
	})
	return w.Result(), nil
}

func (f *redmineFixture) respond(r *http.Request) (int, object) {
	offset, _ := strconv.Atoi(r.URL.Query().Get("offset"))
	page := func(all []object) []object {
		return append([]object{}, all[min(offset, len(all)):min(offset+10, len(all))]...)
	}
	switch path := strings.Split(strings.TrimSuffix(r.URL.Path, ".json"), "/")[1:]; {
	case path[0] == "users":
		var users []object
		for i, login := range redmineUsers[1:5] {
			if !slices.Contains(f.locked, login) {
				users = append(users, object{"id": i + 1, "login": login, "mail": login + "@example.com"})
			}
		}
		return cmp.Or(f.usersStatus, http.StatusOK), object{"users": page(users)}
	case path[0] == "issues":
		number, _ := strconv.Atoi(path[1])
		return f.respondAboutIssue(r, number)
	case len(path) == 2:
		return http.StatusOK, object{"project": object{"id": path[1], "parent": object{"id": redmineParents[path[1]]}}}
	default:
		return http.StatusOK, object{"issues": page(f.listIssues(path[1], r.URL.Query().Get("updated_on")))}
	}
}

func (f *redmineFixture) listIssues(project, filter string) (list []object) {
	if filter == "" && f.hiddenLists > 0 {
		f.hiddenLists--
		return nil
	}
	since, _ := time.Parse(">="+time.RFC3339, filter)
	for i, issue := range slices.Backward(f.issues) {
		parent := redmineParents[issue.project]
		isInside := slices.Contains([]string{issue.project, parent, redmineParents[parent]}, project)
		isHidden := issue.isDeleted || issue.isPrivate && f.hidesPrivate
		if isInside && !isHidden && !issue.updated.Before(since) && (filter != "" || issue.status != "Closed") {
			list = append(list, issue.view(i+1))
		}
	}
	return list
}

func (f *redmineFixture) respondAboutIssue(r *http.Request, number int) (int, object) {
	issue := f.issues[number-1]
	switch {
	case issue.isDeleted:
		return http.StatusNotFound, nil
	case issue.project == "secret", issue.isPrivate && f.hidesPrivate:
		return http.StatusForbidden, nil
	case r.Method == http.MethodGet:
		return http.StatusOK, object{"issue": issue.view(number)}
	case issue.project == "engineering" || issue.status == "Closed":
		f.t.Errorf("Rondo wrote to ticket %d: %+v", number, *issue)
	}
	var body map[string]object
	_ = json.NewDecoder(r.Body).Decode(&body)
	id, _ := body["issue"]["assigned_to_id"].(float64)
	login := redmineUsers[int(id)]
	if slices.Contains(f.locked, login) || login != "" && login == f.nonMember {
		return http.StatusUnprocessableEntity, nil
	}
	issue.assignee, issue.updated = login, time.Now()
	return http.StatusOK, nil
}

func (i *redmineIssue) view(number int) object {
	view := object{
		"id": number, "subject": "Printer", "is_private": i.isPrivate, "author": object{"id": 100 + number},
		"project": object{"id": i.project}, "priority": object{"name": i.priority},
		"status":     object{"name": i.status, "is_closed": i.status == "Closed"},
		"created_on": i.created.Format(time.RFC3339), "updated_on": i.updated.Format(time.RFC3339), "replied_on": i.replied.Format(time.RFC3339),
	}
	if i.assignee != "" {
		view["assigned_to"] = object{"id": slices.Index(redmineUsers, i.assignee), "name": i.assignee}
	}
	return view
}
