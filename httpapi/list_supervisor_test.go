package httpapi

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// newHandlerWithQueues has the conversations w1 and w2 waiting in team "empty", and c1 assigned in
// team t.
func newHandlerWithQueues(t *testing.T) http.Handler {
	t.Helper()
	h := newHandler(t, newFakeCluster(t))
	setUpTeamAndInbox(t, h)
	for _, step := range [][3]string{
		{"PUT", "/v1/agents/lead", `{"name":"Lead"}`},
		{"PUT", "/v1/agents/head", `{"name":"Head","role":"supervisor"}`},
		{"PUT", "/v1/agents/other", `{"name":"Other"}`},
		{"PUT", "/v1/teams/empty", `{"name":"Empty","supervisors":[{"agent":"lead"}]}`},
		{"PUT", "/v1/inboxes/web", `{"name":"Web","assignment":{"mode":"rotation","team":"empty"}}`},
		{"POST", "/v1/conversations", `{"id":"w1","inbox":"web","contact":"p"}`},
		{"POST", "/v1/conversations", `{"id":"w2","inbox":"web","contact":"p"}`},
		{"POST", "/v1/conversations", `{"id":"c1","inbox":"i","contact":"p"}`},
		{"PUT", "/v1/conversations/c1/assignee", `{"agent":"a"}`},
		{"PUT", "/v1/contacts/owned", `{"name":"Owned","owner":"a"}`},
		{"PUT", "/v1/contacts/owned/followers/lead", ``},
	} {
		if r := doRequest(h, step[0], step[1], step[2]); r.status > 201 {
			t.Fatalf("%v: %s", step, r.body)
		}
	}
	return h
}

func TestListsForSupervisors(t *testing.T) {
	h := newHandlerWithQueues(t)
	for path, want := range map[string]string{
		"/v1/views/team/conversations?as=lead&sort=opened_at": "w1 w2",
		"/v1/views/team/conversations?as=head&sort=opened_at": "w1 w2",
		"/v1/views/team/conversations?as=other":               "",
		"/v1/contacts?owner=none":                             "p",
		"/v1/contacts?follower=lead":                          "owned",
		"/v1/contacts?follower=lead&q=own&sort=-created_at":   "owned",
		"/v1/contacts?follower=lead&owner=none":               "",
		"/v1/contacts?follower=other":                         "",
	} {
		if got := strings.Join(collectPages(t, h, path)[0], " "); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

func TestGroupedCounts(t *testing.T) {
	h := newHandlerWithQueues(t)
	for query, want := range map[string]string{
		"group_by=inbox":              `{"count":3,"exact":true,"groups":[{"id":"web","count":2},{"id":"i","count":1}]}`,
		"group_by=assignee":           `{"count":3,"exact":true,"groups":[{"id":null,"count":2},{"id":"a","count":1}]}`,
		"group_by=team&assignee=none": `{"count":2,"exact":true,"groups":[{"id":"empty","count":2}]}`,
		"group_by=team&tag=vip":       `{"count":0,"exact":true}`,
		"up_to=3":                     `{"count":3,"exact":true}`,
		"up_to=2":                     `{"count":2,"exact":false}`,
		"up_to=100001":                `"parameter":"up_to"`,
		"group_by=tag":                `"parameter":"group_by"`,
	} {
		if got := doRequest(h, "GET", "/v1/conversations/count?"+query, "").body; !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}

func TestAgeFiltersFollowTheClockOfAnIdleCluster(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	doRequest(h, "POST", "/v1/conversations", `{"id":"c","inbox":"i","contact":"p"}`)
	m.advanceTime(10 * time.Second)
	for filter, want := range map[string]string{"opened_before=5s": "c", "opened_after=5s": "", "opened_after=15s": "c"} {
		pages := collectPages(t, h, "/v1/conversations?consistency=stale&"+filter)
		if got := strings.Join(slices.Concat(pages...), " "); got != want {
			t.Errorf("%s: got %q, want %q", filter, got, want)
		}
	}
}

func TestListsByDeadline(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	send := func(method, path, body string) {
		if r := doRequest(h, method, path, body); r.status > 201 {
			t.Fatalf("%s: %s", path, r.body)
		}
	}
	send("PUT", "/v1/inboxes/slow", `{"name":"Slow","service_level":{"within_seconds":3600}}`)
	send("PUT", "/v1/inboxes/fast", `{"name":"Fast","service_level":{"within_seconds":60}}`)
	for _, c := range [][2]string{{"none", "i"}, {"due", "slow"}, {"met", "slow"}, {"late1", "fast"}, {"late2", "fast"}, {"missed", "fast"}} {
		send("POST", "/v1/conversations", `{"id":"`+c[0]+`","inbox":"`+c[1]+`","contact":"p"}`)
	}
	m.advanceTime(2 * time.Minute)
	for _, id := range []string{"met", "missed"} {
		send("POST", "/v1/conversations/"+id+"/messages", `{"id":"m","direction":"outbound"}`)
	}
	send("POST", "/v1/conversations/none/close", `{}`)
	send("POST", "/v1/conversations/none/messages", `{"id":"m","direction":"inbound"}`)
	send("POST", "/v1/conversations/none/messages", `{"id":"n","direction":"outbound"}`)
	send("PUT", "/v1/views/urgent", `{"name":"Urgent","filter":"sla=due,breached","sort":"deadline"}`)
	for path, want := range map[string]string{
		"conversations?sla=met&sort=deadline":       "met",
		"conversations?returned_after=1m":           "none",
		"conversations?replied=true":                "none",
		"conversations?sla=due":                     "due",
		"conversations?sla=breached":                "late1 late2",
		"conversations?sla=missed&sort=deadline":    "missed",
		"conversations?sort=deadline":               "late1 late2 due none met missed",
		"conversations?sort=deadline&inbox=slow":    "due met",
		"views/urgent/conversations?status=open":    "late1 late2 due",
		"views/urgent/conversations?sla=due,missed": "due",
	} {
		for _, limit := range []string{"1", "2", "3", "50"} {
			if got := strings.Join(slices.Concat(collectPages(t, h, "/v1/"+path+"&limit="+limit)...), " "); got != want {
				t.Errorf("%s in pages of %s: got %q, want %q", path, limit, got, want)
			}
		}
	}
}

func TestNoteText(t *testing.T) {
	h := newHandlerWithQueues(t)
	longest := strings.Repeat("é", 2000)
	for text, status := range map[string]int{`Call\nback`: 200, longest: 200, longest + "x": 400, `a\u0007`: 400} {
		if r := doRequest(h, "POST", "/v1/conversations/c1/notes", `{"id":"n","text":"`+text+`"}`); r.status != status {
			t.Errorf("%.20s: %d %s", text, r.status, r.body)
		}
	}
	var timeline struct{ Moments []struct{ Note string } }
	if err := json.Unmarshal([]byte(doRequest(h, "GET", "/v1/conversations/c1/story", "").body), &timeline); err != nil {
		t.Fatal(err)
	}
	notes := map[string]bool{}
	for _, m := range timeline.Moments {
		notes[m.Note] = true
	}
	if len(notes) != 3 || !notes["Call\nback"] || !notes[longest] {
		t.Errorf("notes in the timeline: %.200v", notes)
	}
}
