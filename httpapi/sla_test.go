package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// newClusterAtLatestLevel returns a cluster at the highest feature level.
func newClusterAtLatestLevel(t *testing.T) *fakeCluster {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	return m
}

// TestServiceLevelInWorkingHours relies on the cluster's clock starting on a Saturday. The office opens on
// Monday.
func TestServiceLevelInWorkingHours(t *testing.T) {
	m := newClusterAtLatestLevel(t)
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	office := func(from string) {
		if r := doRequest(h, "PUT", "/v1/schedules/office", `{"name":"Office","zone":"UTC","weekly":[{"days":["mon"],"from":"`+from+`","to":"17:00"}]}`); r.status > http.StatusCreated {
			t.Fatal(r.body)
		}
	}
	office("09:00")
	doRequest(h, "PATCH", "/v1/teams/t", `{"service_level":{"within_seconds":600,"hours":"office"}}`)
	doRequest(h, "POST", "/v1/conversations", `{"id":"c","inbox":"i","contact":"p"}`)
	wantContains := func(path, want string) {
		t.Helper()
		if r := doRequest(h, "GET", path, ""); !strings.Contains(r.body, want) {
			t.Errorf("%s lacks %s: %s", path, want, r.body)
		}
	}
	wantContains("/v1/conversations/c", `"service_level":{"deadline":"2026-11-23T09:10:00.000Z","breached":false,"ended_at":null}`)
	office("10:00")
	wantContains("/v1/conversations/c", `"deadline":"2026-11-23T10:10:00.000Z"`)
	if r := doRequest(h, "DELETE", "/v1/schedules/office", ""); r.status != http.StatusConflict || !strings.Contains(r.body, "service level of team") {
		t.Errorf("deleting the schedule: %d %s", r.status, r.body)
	}
	m.advanceTime(49*time.Hour + 5*time.Minute)
	doRequest(h, "POST", "/v1/conversations/c/messages", `{"id":"r","direction":"outbound"}`, rest.ActorHeader, "agent:a")
	all := getReport[waitingReportJSON](t, h, "/v1/reports/waiting?hours=office&within_seconds=301").All
	if *all.FirstReply.Longest != 300 || *all.FirstReply.Within != 1 || all.Level.Met != 1 || *all.Level.TargetPercent != 80 {
		t.Errorf("got %+v", all)
	}
}

func TestOverviewPutsTroubleFirst(t *testing.T) {
	m := newClusterAtLatestLevel(t)
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	doRequest(h, "PATCH", "/v1/teams/t", `{"capacity":{"open":4}}`)
	doRequest(h, "PUT", "/v1/teams/z", `{"name":"Z","service_level":{"within_seconds":60}}`)
	doRequest(h, "PUT", "/v1/inboxes/z", `{"name":"Z","assignment":{"mode":"rotation","team":"z"},"access":[{"agent":"b"}]}`)
	sendCustomerMessages(t, h, "i", 0, 2)
	sendCustomerMessages(t, h, "z", 2, 5)
	m.advanceTime(14 * time.Minute)
	type shown struct {
		Teams []struct {
			Team        string
			Waiting     int
			Open        int
			LongestWait int  `json:"longest_wait_seconds"`
			Load        *int `json:"load_percent"`
			Trouble     []string
		}
	}
	got := getReport[shown](t, h, "/v1/reports/overview").Teams
	if z := got[0]; z.Team != "z" || z.Waiting != 3 || z.LongestWait != 840 || !slices.Equal(z.Trouble, []string{"unstaffed", "overdue", "long_wait", "below_target"}) {
		t.Errorf("first: %+v", z)
	}
	if healthy := got[1]; *healthy.Load != 25 || len(healthy.Trouble) != 0 {
		t.Errorf("second: %+v", healthy)
	}
	if longest := getReport[waitingReportJSON](t, h, "/v1/reports/waiting").All.Waited.Longest; *longest != 840 {
		t.Errorf("the report's longest wait is %d s while customers have waited 840 s", *longest)
	}
	for _, team := range getReport[shown](t, h, "/v1/reports/overview", rest.ActorHeader, "agent:a").Teams {
		if team.Waiting != 0 || len(team.Trouble) != 0 {
			t.Errorf("an agent without access to the inbox sees %+v", team)
		}
	}
	for _, team := range getReport[shown](t, h, "/v1/reports/overview?inbox=z").Teams {
		if team.Open != 0 {
			t.Errorf("the overview of inbox z counts conversations of other inboxes: %+v", team)
		}
	}
	sendCustomerMessages(t, h, "m", 5, 6)
	if list := getReport[struct{ Items []struct{ Inbox string } }](t, h, "/v1/conversations?team=none").Items; len(list) != 1 || list[0].Inbox != "m" {
		t.Errorf("the list behind the row without a team: %+v", list)
	}
	if r := doRequest(h, "GET", "/v1/conversations?inbox=z&sort=-opened_at&limit=1", ""); !strings.Contains(r.body, `"queue_position":3,"estimated_wait_seconds":null`) {
		t.Errorf("the newest in the queue: %s", r.body)
	}
}

func TestFiguresPerAgentCanBeSwitchedOff(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	setUpTeamAndInbox(t, h)
	sendCustomerMessages(t, h, "i", 0, 4)
	first := getReport[struct{ Items []struct{ ID string } }](t, h, "/v1/conversations?assignee=a").Items[0]
	doRequest(h, "POST", "/v1/conversations/"+first.ID+"/close", "")
	for _, on := range []string{"true", "false"} {
		doRequest(h, "PUT", "/v1/reports/settings", `{"per_agent":`+on+`}`)
		for path, row := range map[string]string{
			"/v1/reports/turns": `"agent":"a"`, "/v1/reports/turns?format=csv": "\na,A,",
			"/v1/reports/waiting?from=2026-11-21&compare=previous": `"agent":"a"`, "/v1/reports/waiting?format=csv": "\nagent,a,",
		} {
			if r := doRequest(h, "GET", path, ""); r.status != http.StatusOK || strings.Contains(r.body, row) != (on == "true") {
				t.Errorf("per_agent %s, %s: %s", on, path, r.body)
			}
		}
		want := map[string]string{"true": `[{"id":"a","count":1},{"id":"b","count":2}]`, "false": "figures per agent are switched off"}[on]
		if r := doRequest(h, "GET", "/v1/conversations/count?status=open&group_by=assignee", ""); !strings.Contains(r.body, want) {
			t.Errorf("per_agent %s, counts by assignee: %s", on, r.body)
		}
	}
	if r := doRequest(h, "PUT", "/v1/reports/settings", `{"per_agent":true}`, rest.ActorHeader, "agent:a"); r.status != http.StatusForbidden {
		t.Errorf("an agent changing the setting: %d %s", r.status, r.body)
	}
}

func TestReportPreviousPeriod(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	for query, want := range map[string]string{
		"from=2026-11-01&to=2026-11-07":                    `"previous":{"from":"2026-10-25T00:00:00.000Z","to":"2026-11-01T00:00:00.000Z"`,
		"from=2026-10-25&to=2026-10-25&zone=Europe/Berlin": `"previous":{"from":"2026-10-23T22:00:00.000Z","to":"2026-10-24T22:00:00.000Z"`,
		"from=2026-11-21&to=2026-11-21":                    `"previous":{"from":"2026-11-20T00:00:00.000Z","to":"2026-11-20T09:00:00.`,
		"":                                                 `"parameter":"from"`,
		"from=2026-11-21&to=9999-12-30":                    `"previous":{"from":null,"to":"1970-01-01T00:00:00.001Z"`,
		"from=2026-11-21&hours=nights":                     `"parameter":"hours"`,
		"from=2026-11-21&within_seconds=0":                 `"parameter":"within_seconds"`,
	} {
		if r := doRequest(h, "GET", strings.TrimSuffix("/v1/reports/waiting?compare=previous&"+query, "&"), ""); !strings.Contains(r.body, want) {
			t.Errorf("%s: %s", query, r.body)
		}
	}
}

// TestFairShareFollowsARulesStrategy uses 40 turns that a rule weights, followed by 20 that it does not.
func TestFairShareFollowsARulesStrategy(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	setUpTeamAndInbox(t, h)
	doRequest(h, "PATCH", "/v1/teams/t", `{"members":[{"agent":"a","weight":3},{"agent":"b"}]}`)
	doRequest(h, "PUT", "/v1/rules/w", `{"name":"W","on":{"on":"conversation_opened","inbox":"m"},"steps":[{"assign":{"team":"t","strategy":"weighted"}}]}`)
	doRequest(h, "POST", "/v1/rules/w/publish", `{}`)
	sendCustomerMessages(t, h, "m", 0, 40)
	sendCustomerMessages(t, h, "i", 40, 60)
	for i, want := range []float64{40, 20} {
		if agent := getReport[reports.TurnsReport](t, h, "/v1/reports/turns").Agents[i]; agent.FairShare != want || agent.Turns != int(want) {
			t.Errorf("%+v, want %v", agent, want)
		}
	}
}

func TestDeadlineOrderBreaksTiesByPriority(t *testing.T) {
	p := newFixtureWithPreviews(t)
	p.mustPut(t, "/v1/inboxes/timed", `{"name":"T","service_level":{"within_seconds":60}}`)
	nowMs := p.nowMs
	for i, priority := range []int{0, 9, 5, 9, 0, 0, 3} {
		p.nowMs = nowMs // equal deadlines
		const open = `{"id":"%d","inbox":%q,"from":{"address":"a@example.com"},"priority":%d}`
		doRequest(p, "POST", "/v1/conversations", fmt.Sprintf(open, i, []string{"support", "timed"}[i/5], priority))
	}
	order, next := "", ""
	for range 7 {
		var page struct {
			Items []struct{ ID string }
			Next  string `json:"next_page_token"`
		}
		r := doRequest(p, "GET", "/v1/conversations?sort=deadline&limit=1"+next, "")
		if err := json.Unmarshal([]byte(r.body), &page); err != nil || len(page.Items) != 1 {
			t.Fatal(err, r.body)
		}
		order, next = order+page.Items[0].ID, "&page_token="+page.Next
	}
	if order != "6513204" {
		t.Errorf("the order is %s", order)
	}
}
