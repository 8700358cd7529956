package httpapi

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// getReport fetches and decodes a report.
func getReport[V any](t *testing.T, h http.Handler, path string, headers ...string) (view V) {
	t.Helper()
	r := doRequest(h, "GET", path, "", headers...)
	if err := json.Unmarshal([]byte(r.body), &view); err != nil || r.status != http.StatusOK {
		t.Fatal(path, r.status, r.body, err)
	}
	return view
}

// A waitingReportJSON is the waiting time report as a client decodes it.
type waitingReportJSON struct {
	From, To   time.Time
	All        reports.WaitingFigures
	Hours      []reports.HourWaiting
	WaitingNow []struct{ Conversation string } `json:"waiting_now"`
}

// sendCustomerMessages sends one message per customer, each of which opens a conversation.
func sendCustomerMessages(t *testing.T, h http.Handler, inbox string, from, to int) {
	t.Helper()
	for i := from; i < to; i++ {
		if r := doRequest(h, "POST", "/v1/inboxes/"+inbox+"/messages", fmt.Sprintf(`{"id":"M%d","from":{"address":"+1555%04d"}}`, i, i)); r.status != http.StatusCreated {
			t.Fatal(r.status, r.body)
		}
	}
}

// TestTurnsAddUp checks that the fair shares add up to all turns, and that each agent's difference equals
// turns gained minus turns lost, broken down by reason.
func TestTurnsAddUp(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	setUpTeamAndInbox(t, h)
	doRequest(h, "PUT", "/v1/agents/c", `{"name":"C"}`)
	doRequest(h, "PUT", "/v1/agents/c/presence", `{"status":"in_break"}`)
	doRequest(h, "PUT", "/v1/teams/t/members/c", ``)
	sendCustomerMessages(t, h, "i", 0, 30)
	got := getReport[reports.TurnsReport](t, h, "/v1/reports/turns?team=t")
	fair := 0.0
	for _, agent := range got.Agents {
		lost := 0.0
		for _, l := range agent.Lost {
			lost += l.Turns
		}
		if fair += agent.FairShare; math.Abs(agent.Difference-agent.TakenOver+lost) > .001 || agent.FairShare != 10 {
			t.Errorf("it does not add up: %+v", agent)
		}
	}
	if got.Turns != 30 || fair != 30 || len(got.Agents) != 3 {
		t.Errorf("got %+v", got)
	}
	if c := got.Agents[2]; c.Turns != 0 || c.Text != "kept 0, 10 below an even share: 10 fewer while on a break" ||
		c.Lost[0].Reason != "in_break" {
		t.Errorf("who was on a break: %+v", c)
	}
	if a := got.Agents[0]; a.Turns != 15 || a.TakenOver != 5 {
		t.Errorf("who was there: %+v", a)
	}

	// Once c leaves the team, no further share is due to c. A refunded turn does not count.
	doRequest(h, "DELETE", "/v1/teams/t/members/c", "")
	sendCustomerMessages(t, h, "i", 30, 40)
	newest := getReport[struct{ Items []struct{ ID string } }](t, h, "/v1/decisions?sort=-id&limit=1").Items[0].ID
	if r := doRequest(h, "POST", "/v1/decisions/"+newest+"/refund", `{"reason":"spam"}`); r.status != http.StatusOK {
		t.Fatal(r.status, r.body)
	}
	got = getReport[reports.TurnsReport](t, h, "/v1/reports/turns")
	if c := got.Agents[2]; got.Turns != 39 || c.FairShare != 10 {
		t.Errorf("later: %+v", got)
	}
	for _, agent := range got.Agents {
		if agent.Work.ByTurn != agent.Turns || agent.Work.Kept != agent.Turns {
			t.Errorf("%s received %d by turn and kept %d, want %d each", agent.Agent, agent.Work.ByTurn, agent.Work.Kept, agent.Turns)
		}
	}
}

// TestWeightedFairShare checks that fair shares follow the weights of the agents who were there.
func TestWeightedFairShare(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	setUpTeamAndInbox(t, h)
	doRequest(h, "PATCH", "/v1/teams/t", `{"members":[{"agent":"a","weight":3},{"agent":"b"}],"rotation":{"strategy":"weighted"}}`)
	sendCustomerMessages(t, h, "i", 0, 40)
	for i, want := range []float64{30, 10} {
		if agent := getReport[reports.TurnsReport](t, h, "/v1/reports/turns").Agents[i]; agent.FairShare != want || agent.Turns != int(want) {
			t.Errorf("%+v, want %v", agent, want)
		}
	}
}

// TestWaitingIsMeasured checks that reports give the time to assignment and to the first reply, and include
// waits that have not ended.
func TestWaitingIsMeasured(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	sendCustomerMessages(t, h, "m", 0, 5) // these are not assigned automatically
	list := getReport[struct{ Items []struct{ ID string } }](t, h, "/v1/conversations?inbox=m").Items
	for i, minutes := range []int{1, 9, 20} {
		m.nowMs += int64(minutes) * time.Minute.Milliseconds()
		doRequest(h, "POST", "/v1/conversations/"+list[i].ID+"/claim", "", rest.ActorHeader, "agent:a")
		doRequest(h, "POST", "/v1/conversations/"+list[i].ID+"/messages", fmt.Sprintf(`{"id":"R%d","direction":"outbound"}`, i), rest.ActorHeader, "agent:a")
	}
	doRequest(h, "POST", "/v1/conversations/"+list[3].ID+"/close", "")
	got := getReport[waitingReportJSON](t, h, "/v1/reports/waiting?zone=Asia/Kolkata")
	all := got.All
	if all.Came != 5 || all.Waited.Count != 3 || *all.Waited.Median != 1200 || *all.Waited.P95 != 1800 || *all.Waited.Longest != 1800 {
		t.Errorf("waited: %+v", all)
	}
	if all.Waiting != 1 || all.Unassigned != 1 || all.Unanswered != 1 || all.Silent != 1 || *all.FirstReply.Median != 1200 {
		t.Errorf("apart: %+v", all)
	}
	if len(got.WaitingNow) != 1 || got.WaitingNow[0].Conversation != list[4].ID {
		t.Errorf("waiting now: %+v", got.WaitingNow)
	}
	if hour := got.Hours[0]; hour.Day != "sat" || hour.Hour != 14 || hour.Came != 5 { // 09:00 in UTC
		t.Errorf("the hour is %+v", hour)
	}
	if none := getReport[waitingReportJSON](t, h, "/v1/reports/waiting?inbox=i").All; none.Came != 0 || none.Waited.Median != nil {
		t.Errorf("of another inbox: %+v", none)
	}
}

// TestWaitingMeansTheSameEverywhere checks that the overview, the list and the waiting report count the
// same conversations, whatever is done to one of two conversations.
func TestWaitingMeansTheSameEverywhere(t *testing.T) {
	for name, c := range map[string]struct {
		steps   []string
		waiting int
	}{
		"left to be claimed":       {nil, 2},
		"snoozed":                  {[]string{"snooze"}, 1},
		"woken":                    {[]string{"snooze", "reopen"}, 2},
		"held":                     {[]string{"assign", "unassign"}, 2},
		"held and snoozed":         {[]string{"assign", "unassign", "snooze"}, 1},
		"snoozed and transferred":  {[]string{"snooze", "transfer"}, 1},
		"snoozed with an assignee": {[]string{"assign", "snooze"}, 1},
		"given to a bot":           {[]string{"bot"}, 1},
		"taken from a bot":         {[]string{"bot", "unassign"}, 2},
		"closed":                   {[]string{"snooze", "close"}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			m := newClusterAtLatestLevel(t)
			h := newHandler(t, m)
			setUpTeamAndInbox(t, h)
			doRequest(h, "PUT", "/v1/agents/bot", `{"name":"Bot","kind":"bot"}`)
			sendCustomerMessages(t, h, "m", 0, 2)
			type list struct{ Items []struct{ ID string } }
			path := "/v1/conversations/" + getReport[list](t, h, "/v1/conversations").Items[0].ID
			requests := map[string][3]string{"snooze": {"POST", "/snooze", `{"until":"` + m.Now().Add(time.Hour).Format(time.RFC3339) + `"}`},
				"reopen": {"POST", "/reopen"}, "close": {"POST", "/close"}, "assign": {"PUT", "/assignee", `{"agent":"a"}`},
				"bot": {"PUT", "/assignee", `{"agent":"bot"}`}, "unassign": {"DELETE", "/assignee"}, "transfer": {"PUT", "/team", `{"team":"t"}`}}
			for _, step := range c.steps {
				if r := doRequest(h, requests[step][0], path+requests[step][1], requests[step][2]); r.status >= http.StatusBadRequest {
					t.Fatal(step, r.status, r.body)
				}
			}
			report := getReport[waitingReportJSON](t, h, "/v1/reports/waiting")
			for source, got := range map[string]int{
				"the overview": getReport[struct{ All struct{ Waiting int } }](t, h, "/v1/reports/overview").All.Waiting,
				"the list":     len(getReport[list](t, h, "/v1/conversations?status=open&state=waiting,offered,held,manual").Items),
				"the report":   report.All.Waiting, "waiting_now": len(report.WaitingNow),
			} {
				if got != c.waiting {
					t.Errorf("%s has %d waiting, want %d", source, got, c.waiting)
				}
			}
			all := report.All
			forPeople := all.Came - all.Pending - all.ClosedBeforeHandoff
			if forPeople != all.Waited.Count+all.Waiting+all.Unassigned || forPeople != all.FirstReply.Count+all.Unanswered+all.Silent {
				t.Errorf("the figures do not add up: %+v", all)
			}
		})
	}
}

// TestReportsCountWhatOneSees checks that a report reveals nothing about an inbox that the caller cannot access.
func TestReportsCountWhatOneSees(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	setUpTeamAndInbox(t, h)
	sendCustomerMessages(t, h, "i", 0, 4)
	doRequest(h, "PUT", "/v1/inboxes/i/access/b", "")
	for agent, want := range map[string]int{"a": 0, "b": 4} {
		if got := getReport[reports.TurnsReport](t, h, "/v1/reports/turns", rest.ActorHeader, "agent:"+agent); got.Turns != want {
			t.Errorf("agent %s sees %d turns, want %d", agent, got.Turns, want)
		}
		if got := getReport[waitingReportJSON](t, h, "/v1/reports/waiting", rest.ActorHeader, "agent:"+agent); got.All.Came != want {
			t.Errorf("agent %s sees %d conversations, want %d", agent, got.All.Came, want)
		}
	}
}

// TestReportAsCSV checks that user text never becomes a spreadsheet formula, and that numbers stay numbers.
func TestReportAsCSV(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	setUpTeamAndInbox(t, h)
	doRequest(h, "PATCH", "/v1/agents/a", `{"name":"=1+1, \"x\""}`)
	doRequest(h, "PUT", "/v1/agents/b/presence", `{"status":"away"}`)
	sendCustomerMessages(t, h, "i", 0, 4)
	r := doRequest(h, "GET", "/v1/reports/turns", "", "Accept", "text/csv")
	if !strings.HasPrefix(r.header.Get("Content-Type"), "text/csv") || !strings.HasPrefix(r.body, "agent,name,turns,") {
		t.Errorf("%v %s", r.header, r.body)
	}
	for _, want := range []string{"\r\na,\"'=1+1, \"\"x\"\"\",4,2,2,2,", "\r\nb,B,0,2,-2,0,2,"} {
		if !strings.Contains(r.body, want) {
			t.Errorf("%q is missing in %s", want, r.body)
		}
	}
	if r := doRequest(h, "GET", "/v1/reports/waiting?format=csv", ""); !strings.HasPrefix(r.body, "\ufeffby,key,came,") || !strings.Contains(r.body, "\r\ninbox,i,4,") {
		t.Errorf("%s", r.body)
	}
}

// TestReportParameterValidation checks that the error names the invalid parameter.
func TestReportParameterValidation(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	for query, want := range map[string]string{
		"from=yesterday":                    `"parameter":"from"`,
		"from=2026-12-02&to=2026-12-01":     `must be later than from`,
		"zone=Berlin":                       `did you mean Europe/Berlin?`,
		"format=xls":                        `is not one of json, csv`,
		"team=nobody":                       `there is no team`,
		"from=2026-12-01&until=2026-12-01x": `unknown parameter`,
	} {
		if r := doRequest(h, "GET", "/v1/reports/turns?"+query, ""); r.status < 400 || !strings.Contains(r.body, want) {
			t.Errorf("%s: %d %s", query, r.status, r.body)
		}
	}
	day := getReport[waitingReportJSON](t, h, "/v1/reports/waiting?from=2026-12-01&to=2026-12-01&zone=Europe/Berlin")
	if day.From.Hour() != 23 || day.To.Sub(day.From) != 24*time.Hour {
		t.Errorf("one day is from %s to %s", day.From, day.To)
	}
}

// TestReportsAfterHistoryExpires checks that a node that has counted from the start agrees with a node that
// has just started, and that the report says from when its figures are complete.
func TestReportsAfterHistoryExpires(t *testing.T) {
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	old := newHandler(t, m)
	sendCustomerMessages(t, old, "sms", 0, 20)
	before := getReport[waitingReportJSON](t, old, "/v1/reports/waiting").All.Came
	retained := expireOldestRecords(t, m)
	sendCustomerMessages(t, old, "sms", 20, 25)
	for _, path := range []string{"/v1/reports/turns", "/v1/reports/waiting"} {
		first, second := doRequest(old, "GET", path, ""), doRequest(newHandler(t, m), "GET", path, "")
		if first.body != second.body || !strings.Contains(first.body, `"truncated":true`) || strings.Contains(first.body, `"kept_since":null`) {
			t.Errorf("%s: one says\n%s\nand the other\n%s", path, first.body, second.body)
		}
	}
	if after := getReport[waitingReportJSON](t, old, "/v1/reports/waiting").All.Came; before != 20 || after < 5 {
		t.Errorf("%d came before, and %d are left with %s", before, after, retained)
	}
}

// TestDeclinedTurns checks that declining an offer uses up the agent's turn, which is reported as lost.
func TestDeclinedTurns(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	setUpTeamAndInbox(t, h)
	doRequest(h, "PATCH", "/v1/teams/t", `{"rotation":{"offer_seconds":30}}`)
	for i := range 8 {
		sendCustomerMessages(t, h, "i", i, i+1)
		for range 2 { // a declines, and b accepts
			for _, offer := range getReport[struct{ Items []struct{ ID, Agent string } }](t, h, "/v1/offers").Items {
				result := map[string]string{"a": "/decline", "b": "/accept"}[offer.Agent]
				if r := doRequest(h, "POST", "/v1/offers/"+offer.ID+result, ""); r.status != http.StatusOK {
					t.Fatal(r.status, r.body)
				}
			}
		}
	}
	got := getReport[reports.TurnsReport](t, h, "/v1/reports/turns").Agents
	if a := got[0]; a.Turns != 0 || a.FairShare != 4 || a.Lost[0].Reason != "declined" || a.Lost[0].Turns != 4 {
		t.Errorf("who declined: %+v", a)
	}
	if b := got[1]; b.Turns != 8 || b.TakenOver != 4 {
		t.Errorf("who accepted: %+v", b)
	}
}
