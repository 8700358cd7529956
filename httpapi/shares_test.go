package httpapi

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

func TestNewMemberGetsUsualShare(t *testing.T) {
	const half = `{"agent":"a","weight":2},{"agent":"b","weight":2},{"agent":"c"}`
	for _, c := range []struct {
		name, members, agent, body string
		rejoins                    bool
		want                       int
	}{
		{name: "beside half a share", members: half, agent: "d", want: 2},
		{name: "beside a triple share", members: `{"agent":"a","weight":3},{"agent":"b"},{"agent":"c"}`, agent: "d", want: 1},
		{name: "the higher of two", members: `{"agent":"a","weight":4},{"group":"g","weight":2}`, agent: "d", want: 4},
		{name: "first member", agent: "d", want: 1},
		{name: "given weight", members: half, agent: "d", body: `{"weight":1}`, want: 1},
		{name: "listed already", members: half, agent: "c", want: 1},
		{name: "member of a group", members: `{"agent":"a","weight":4},{"group":"g","weight":2}`, agent: "b", want: 2},
		{name: "leaves and rejoins", members: half, agent: "c", rejoins: true, want: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newQueueFixture(t)
			d.send("PUT", "/v1/agents/c", `{"name":"C"}`)
			d.send("PUT", "/v1/agents/d", `{"name":"D"}`)
			d.send("PUT", "/v1/groups/g", `{"name":"G","members":[{"agent":"b"},{"agent":"c"}]}`)
			d.send("PUT", "/v1/teams/w", `{"name":"W","self_join":true,"rotation":{"strategy":"weighted"},"members":[`+c.members+`]}`)
			var actor []string
			if c.rejoins {
				actor = []string{rest.ActorHeader, "agent:" + c.agent}
				d.send("DELETE", "/v1/teams/w/members/"+c.agent, "", actor...)
			}
			d.send("PUT", "/v1/teams/w/members/"+c.agent, c.body, actor...)
			want := fmt.Sprintf(`{"agent":%q,"group":null,"weight":%d}`, c.agent, c.want)
			if got := doRequest(d.h, "GET", "/v1/teams/w", "").body; !strings.Contains(got, want) {
				t.Errorf("got %s, want the member %s", got, want)
			}
		})
	}
}

func TestMedianIsThatOfSpreadsheet(t *testing.T) {
	for want, replies := range map[int][]int{16: {2, 30}, 9: {8, 10}, 3: {2, 3}, 7: {7}, 5: {1, 5, 90}, 6: {1, 4, 8, 90}} {
		m := newFakeCluster(t)
		h := newHandler(t, m)
		setUpTeamAndInbox(t, h)
		for i, seconds := range replies {
			sendCustomerMessages(t, h, "i", i, i+1)
			id := getReport[struct{ Items []struct{ ID string } }](t, h, "/v1/conversations?replied=false").Items[0].ID
			m.advanceTime(time.Duration(seconds) * time.Second)
			doRequest(h, "POST", "/v1/conversations/"+id+"/messages", `{"id":"R","direction":"outbound"}`, rest.ActorHeader, "agent:a")
		}
		got := getReport[waitingReportJSON](t, h, "/v1/reports/waiting").All.FirstReply
		if *got.Median != want || *got.Longest != replies[len(replies)-1] {
			t.Errorf("replies after %v seconds: median %d and longest %d, want the median %d", replies, *got.Median, *got.Longest, want)
		}
	}
}

func TestFairnessNamesAbsenceBeforeRequirement(t *testing.T) {
	for _, c := range []struct{ status, assignTo, want string }{
		{"away", "available", "away"}, {"available", "available", "requirement"}, {"away", "anyone", "requirement"},
	} {
		d := newQueueFixture(t)
		d.send("PATCH", "/v1/agents/a", `{"regions":["north"]}`)
		d.send("PATCH", "/v1/agents/b", `{"regions":["south"]}`)
		d.send("PATCH", "/v1/teams/t", `{"rotation":{"assign_to":"`+c.assignTo+`"}}`)
		d.send("PUT", "/v1/agents/b/presence", `{"status":"`+c.status+`"}`)
		for i := range 6 {
			d.send("POST", "/v1/inboxes/i/messages", fmt.Sprintf(`{"id":"M%d","from":{"address":"+1555%04[1]d"},"requires":{"region":"north"}}`, i))
		}
		causes := getReport[reports.TurnsReport](t, d.h, "/v1/reports/turns").Agents[1].Work.Causes
		if len(causes) != 1 || causes[0].Cause != c.want || causes[0].Size != -3 {
			t.Errorf("%+v: got the causes %+v, want 3 fewer for %s", c, causes, c.want)
		}
	}
}

func TestFairnessNamesOverriddenWeights(t *testing.T) {
	for _, c := range []struct {
		weight   int
		strategy string
		want     bool
	}{{3, "round_robin", true}, {3, "weighted", false}, {1, "round_robin", false}} {
		d := newQueueFixture(t)
		members := fmt.Sprintf(`[{"agent":"a","weight":%d},{"agent":"b"}]`, c.weight)
		d.send("PATCH", "/v1/teams/t", `{"members":`+members+`,"rotation":{"strategy":"weighted"}}`)
		steps := `[{"assign":{"team":"t","strategy":"` + c.strategy + `"}}]`
		d.send("PUT", "/v1/rules/r", `{"name":"R","on":{"on":"conversation_opened"},"steps":`+steps+`}`)
		d.send("POST", "/v1/rules/r/publish", "")
		sendCustomerMessages(t, d.h, "i", 0, 8)
		got := getReport[reports.TurnsReport](t, d.h, "/v1/reports/turns").Agents[0]
		if got.Work.OverridesWeights != c.want || strings.Contains(got.Text, "overrides") != c.want {
			t.Errorf("%+v: got %t and %q", c, got.Work.OverridesWeights, got.Text)
		}
	}
}

func TestFairnessCSVHasDifferenceOfWork(t *testing.T) {
	d := newQueueFixture(t)
	sendCustomerMessages(t, d.h, "i", 0, 4)
	id := getReport[struct{ Items []struct{ ID string } }](t, d.h, "/v1/conversations?assignee=a").Items[0].ID
	d.send("PUT", "/v1/conversations/"+id+"/assignee", `{"agent":"b"}`)
	got := doRequest(d.h, "GET", "/v1/reports/turns?format=csv", "").body
	for _, want := range []string{"fair_share,difference,", "\na,A,2,2,-1,", "\nb,B,2,2,1,", ",3,2,0,0\r\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want it to contain %q", got, want)
		}
	}
}

func TestDeletedAgentIsNoDeputy(t *testing.T) {
	d := newQueueFixture(t)
	d.send("PUT", "/v1/agents/a/presence", `{"status":"away","deputy":"b"}`)
	readDeputy := func() string {
		return getReport[struct{ Presence struct{ Deputy string } }](t, d.h, "/v1/agents/a").Presence.Deputy
	}
	before := readDeputy()
	d.send("DELETE", "/v1/agents/b", "")
	if after := readDeputy(); before != "b" || after != "" {
		t.Errorf("the deputy is %q before the deletion and %q after it, want b and none", before, after)
	}
}

func TestReleasedCustomerKeepsWaitUnlessAnswered(t *testing.T) {
	for _, isAnswered := range []bool{false, true} {
		d := newQueueFixture(t)
		d.send("PUT", "/v1/agents/b/presence", `{"status":"away"}`)
		d.send("POST", "/v1/conversations", `{"id":"c","inbox":"i","from":{"address":"kim@example.com"}}`)
		want := time.UnixMilli(d.nowMs)
		d.advanceTime(5 * time.Minute)
		if isAnswered {
			d.send("POST", "/v1/conversations/c/messages", `{"id":"R","direction":"outbound"}`, rest.ActorHeader, "agent:a")
			want = time.UnixMilli(d.nowMs)
		}
		d.send("POST", "/v1/agents/a/release", `{"to":"requeue"}`)
		got := getReport[struct {
			Since time.Time `json:"waiting_since"`
		}](t, d.h, "/v1/conversations/c").Since
		if got.Sub(want).Abs() > time.Minute {
			t.Errorf("answered %t: waiting since %s, want %s", isAnswered, got, want)
		}
	}
}

func TestFormRuleIsTestedOnLeads(t *testing.T) {
	d := newQueueFixture(t)
	d.send("POST", "/v1/inboxes/i/forms", `{"id":"f","form":"demo","from":{"address":"kim@example.com"}}`)
	sendCustomerMessages(t, d.h, "i", 0, 100)
	const rule = `{"name":"R","on":{"on":"%s"},"steps":[{"assign":{"agent":"b"}}]}`
	count := func(word string) int {
		return strings.Count(doRequest(d.h, "POST", "/v1/rules/r/try", fmt.Sprintf(rule, "form_submitted")).body, word)
	}
	if matches, misses := count(`"answers":true`), count(`"answers":false`); matches != 1 || misses != 0 {
		t.Errorf("got %d matches and %d misses, want only the lead", matches, misses)
	}
	d.send("PUT", "/v1/rules/r", fmt.Sprintf(rule, "conversation_opened"))
	d.send("POST", "/v1/rules/r/publish", "")
	if misses := count(`"answers":false`); misses != 100 {
		t.Errorf("got %d misses, want the 100 conversations that the published version routes", misses)
	}
}
