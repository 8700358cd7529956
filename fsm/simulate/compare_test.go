package simulate_test

import (
	"flag"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/scripts/tier"
)

var (
	seeds     = flag.Int("seeds", 1, "number of random companies that the unchanged simulation must reproduce")
	firstSeed = flag.Uint64("seed", tier.Seed(), "seed of the first of those companies")
)

func TestUnchangedSimulationReproducesHistory(t *testing.T) {
	tier.Require(t, tier.CI)
	for seed := *firstSeed; seed < *firstSeed+uint64(*seeds); seed++ {
		w := newFullCompany(t, seed)
		addSalesFeatures(w)
		w.runUntil(monday + day + 12*hour)
		backup := w.State.Clone()
		w.runUntil(monday + 4*day)
		since := time.UnixMilli(backup.NowMs).UTC().Format(time.RFC3339)
		wantSalesFeatures(t, w.State, backup.NowMs)
		for name, history := range map[string]httpapi.Offline{"backup": {State: w.State, Backup: backup}, "history": {State: w.State}} {
			c := runComparison(t, history, `{"since":%q}`, since)
			f := c.Fidelity
			t.Logf("seed %d, from the %s: %d of %d", seed, c.Start, f.Reproduced, f.Decisions)
			if c.Start != name || f.Decisions < 300 || assumptionValue(c, "rejected") != 0 {
				t.Errorf("seed %d, %s: start %s, %d decisions, %v", seed, name, c.Start, f.Decisions, c.Assumptions)
			}
			if f.Reproduced != f.Decisions || !reflect.DeepEqual(c.Columns.Actual, c.Columns.Unchanged) {
				t.Errorf("seed %d, from the %s: %d of %d decisions; figures %+v, want %+v", seed, name, f.Reproduced, f.Decisions, c.Columns.Unchanged, c.Columns.Actual)
			}
		}
	}
}

func TestDrafts(t *testing.T) {
	tier.Require(t, tier.All)
	w := newFullCompany(t, 1)
	w.runUntil(monday + 3*day)
	digest := fsm.StateDigest(w.State)
	try := func(more string, changes ...string) *simulate.Comparison {
		t.Helper()
		c := runComparison(t, httpapi.Offline{State: w.State}, `{"since":"47h","changes":[%s]%s}`, strings.Join(changes, ","), more)
		if !c.Fidelity.Trusted || assumptionValue(c, "rejected") != 0 {
			t.Errorf("%s: fidelity %+v, assumptions %v", changes, c.Fidelity, c.Assumptions)
		}
		return c
	}
	share := func(c *simulate.Comparison, id store.AgentID) (a simulate.AgentShare) {
		if i := slices.IndexFunc(c.Agents, func(a simulate.AgentShare) bool { return a.Agent == id }); i >= 0 {
			a = c.Agents[i]
		}
		return a
	}
	patch := func(path, body string) string {
		return fmt.Sprintf(`{"method":"PATCH","path":"/v1/%s","body":%s}`, path, body)
	}

	// The team's capacity changed during the period, and a draft of another field must keep that history.
	if c := try("", patch("teams/chat", `{"name":"Live chat"}`)); c.Verdict != "same" || c.Differences.Count != 0 {
		t.Errorf("a new name: verdict %s, %d differences", c.Verdict, c.Differences.Count)
	}
	if c := try(`,"team":"chat"`, patch("teams/chat", `{"capacity":{"open":1}}`)); c.Verdict != "worse" || c.Columns.Draft.Fallbacks <= c.Columns.Unchanged.Fallbacks {
		t.Errorf("less capacity: verdict %s, %+v", c.Verdict, c.Columns.Draft)
	}
	if c := try("", `{"method":"DELETE","path":"/v1/agents/ben"}`); share(c, "ben").Draft != 0 || share(c, "ben").Unchanged == 0 {
		t.Errorf("a removed agent: %+v", share(c, "ben"))
	}
	hire := []string{`{"method":"PUT","path":"/v1/agents/joy","body":{"name":"Joy"}}`, `{"method":"PUT","path":"/v1/teams/chat/members/joy"}`}
	if c := try(`,"like":{"joy":"ben"}`, hire...); share(c, "joy").Draft < share(c, "ben").Draft/2 || share(c, "joy").Name != "Joy" {
		t.Errorf("a new agent: %+v beside %+v", share(c, "joy"), share(c, "ben"))
	}
	if c := try("", `{"method":"PUT","path":"/v1/teams/mail/members/ivy"}`); share(c, "ivy").Draft <= share(c, "ivy").Unchanged {
		t.Errorf("an agent who was created during the period: %+v", share(c, "ivy"))
	}
	late := patch("schedules/office", `{"shifts":[`+shiftJSON("all", "11:00", "20:00", strings.Fields("ana ben cho dev eli fay gus hal")...)+`]}`)
	c := try("", late)
	if c.Verdict != "worse" || c.Columns.Draft.Wait.P95 < 3*3600 {
		t.Errorf("no early shift: verdict %s, %+v", c.Verdict, c.Columns.Draft)
	}
	c = try("", `{"method":"PUT","path":"/v1/rules/all","body":{"name":"All","place":1,"on":{"on":"conversation_opened"},
		"steps":[{"webhook":{"url":"https://crm.invalid/",
		"otherwise":[{"assign":{"agent":"hal"}}]}}]}}`, `{"method":"POST","path":"/v1/rules/all/publish"}`)
	if share(c, "hal").Draft < c.Columns.Draft.Conversations/2 || assumptionValue(c, "unknown_webhooks") == 0 {
		t.Errorf("a rule with a webhook: %+v, %v", share(c, "hal"), c.Assumptions)
	}
	if fsm.StateDigest(w.State) != digest {
		t.Error("the simulations changed the state")
	}

	first, _ := w.State.Conversations.ByID(try("", late).Differences.Examples[0].Conversation)
	w.applyCommand("contact.erase", `{"contact":%q}`, w.State.Contacts.IDOf(first.Contact))
	w.applyCommand("report_settings.put", `{"per_agent":false}`)
	after := try("", late)
	for _, d := range after.Differences.Examples {
		if d.Conversation == first.ID || d.Draft.Agent != nil || d.Unchanged.Agent != nil {
			t.Errorf("an erased contact's conversation or an agent is shown: %+v", d)
		}
	}
	if len(after.Agents) > 0 {
		t.Errorf("figures per agent are switched off, but there are %v", after.Agents)
	}
}

// newSingleAgentCompany returns a company in which a call of ten minutes arrives every five, for an agent with two slots.
func newSingleAgentCompany(t *testing.T, calls int64) *testCompany {
	w := newTestCompany(t, 1)
	w.applyCommand("agent.put", `{"id":"ana","name":"Ana"}`)
	w.applyCommand("agent.presence", `{"agent":"ana","status":"available"}`)
	w.applyCommand("team.put", `{"id":"desk","name":"Desk","members":[{"agent":"ana"}],"capacity":{"open":2}}`)
	w.applyCommand("inbox.put", `{"id":"desk","name":"Desk","assignment":{"mode":"rotation","team":"desk"}}`)
	w.applyCommand("contact.put", `{"id":"customer"}`)
	for i := range calls {
		w.ScheduleAt(monday+i*5*minute, 1, func() { w.applyCommand("conversation.open", `{"id":"c%d","inbox":"desk","contact":"customer"}`, i) })
		w.ScheduleAt(monday+(i+2)*5*minute, 0, func() { w.applyCommand("conversation.close", `{"conversation":"c%d"}`, i) })
	}
	w.ScheduleAt(monday+day, 0, func() { w.applyCommand("agent.presence", `{"agent":"ana","status":"away"}`) })
	w.runUntil(monday + day)
	return w
}

func TestBothAssumptionsAboutClosing(t *testing.T) {
	c := runComparison(t, httpapi.Offline{State: newSingleAgentCompany(t, 12).State}, `{"changes":[{"method":"PATCH","path":"/v1/teams/desk","body":{"capacity":{"open":1}}}]}`)
	// If each lasts ten minutes, call n waits 5n minutes. If each closes on time, all but the first wait five.
	if got := c.Columns.Draft.Wait.Longest; got != 55*60 || c.Alternative == nil || c.Alternative.Draft.Wait.Longest != 5*60 {
		t.Errorf("longest wait %d s, alternative %+v", got, c.Alternative)
	}
	if c.Fidelity != (simulate.Fidelity{Decisions: 12, Reproduced: 12, Trusted: true}) || c.Verdict != "worse" || c.Differences.Count != 11 {
		t.Errorf("%+v, verdict %s, %d differences", c.Fidelity, c.Verdict, c.Differences.Count)
	}
}

func TestInvalidSimulationRequests(t *testing.T) {
	w := newSingleAgentCompany(t, 12)
	for _, c := range []struct{ path, body, want string }{
		{"simulations", `{"since":"1h"}`, "too little history"},
		{"simulations", `{"since":"last week"}`, `"/since"`},
		{"simulations", `{"since":"1h","until":"2h"}`, "must be earlier"},
		{"simulations", `{"team":"sales"}`, "unknown_team"},
		{"simulations", `{"wrap_up_seconds":86401}`, "out_of_range"},
		{"simulations", `{"changes":[{"method":"PATCH","path":"/v1/teams/desk","body":{"members":[{"agent":"zoe"}]}}]}`, "/changes/0/body/members/0"},
		{"simulations", `{"changes":[{"method":"PUT","path":"/v1/agents/ana/presence","body":{"status":"away"}}]}`, "a draft can only change"},
		{"simulations", `{"changes":[{"method":"PUT","path":"/v1/agents/zoe","body":{"name":"Zoe"}}]}`, "no recorded presence"},
		{"simulations", `{"changes":[` + strings.Repeat(`{"method":"PUT","path":"/"},`, 1000) + `{"method":"PUT","path":"/"}]}`, "at most 1000"},
		{"staffing", `{"team":"desk","percent":100}`, "from 1 to 99"},
		{"staffing", `{"team":"desk","at":"mon 10:30"}`, "a day and a full hour"},
		{"staffing", `{"team":"desk","at":"mon 10:00"}`, "no conversation has arrived"},
	} {
		if _, problem := requestUntilDone[any](t, httpapi.Offline{State: w.State}, "/v1/"+c.path, c.body); !strings.Contains(problem, c.want) {
			t.Errorf("%.80s: got %q, want %q", c.body, problem, c.want)
		}
	}
	w.applyCommand("team.put", `{"id":"desk","name":"Desk","members":[{"agent":"ana"}]}`)
	if _, problem := requestUntilDone[any](t, httpapi.Offline{State: w.State}, "/v1/staffing", `{"team":"desk"}`); !strings.Contains(problem, "no_capacity") {
		t.Errorf("a team without a capacity: %q", problem)
	}
}

func TestStaffingReportsScheduledAgents(t *testing.T) {
	w := newSingleAgentCompany(t, 24)
	w.applyCommand("schedule.put", `{"id":"office","name":"Office","zone":"UTC","shifts":[%s]}`, shiftJSON("night", "00:00", "01:00", "ana"))
	s, problem := requestUntilDone[simulate.Staffing](t, httpapi.Offline{State: w.State}, "/v1/staffing", `{"team":"desk"}`)
	if s == nil {
		t.Fatal(problem)
	}
	// Two erlangs need four slots for 80% in two minutes.
	for i, want := range map[int]string{0: "1 12 2 1", 1: "1 12 2 0", 2: "1 0 0 0", 48: "0 0 0 1"} {
		if h := s.Hours[i]; fmt.Sprint(h.Weeks, h.Arrivals, h.Needed, *h.Scheduled) != want {
			t.Errorf("hour %d: %+v with %d scheduled, want %s", i, h, *h.Scheduled, want)
		}
	}
	if l := s.Workload; l.HandlingSeconds != 600 || l.Slots != 2 || l.PatienceSeconds != nil || *s.Hours[0].Available != 1 {
		t.Errorf("workload %+v, %v available", l, *s.Hours[0].Available)
	}
}

func TestStaffingCountsTheTeamsWrapUp(t *testing.T) {
	w := newSingleAgentCompany(t, 24)
	w.applyCommand("team.put", `{"id":"desk","name":"Desk","members":[{"agent":"ana"}],"capacity":{"open":2},"wrap_up_seconds":60}`)
	if s, problem := requestUntilDone[simulate.Staffing](t, httpapi.Offline{State: w.State}, "/v1/staffing", `{"team":"desk"}`); s == nil || s.Workload.HandlingSeconds != 660 {
		t.Errorf("%+v %s", s, problem)
	}
}

func TestDraftedQuotaFollowsTheTimeZone(t *testing.T) {
	c := runComparison(t, httpapi.Offline{State: newSingleAgentCompany(t, 12).State},
		`{"changes":[{"method":"PATCH","path":"/v1/teams/desk","body":{"time_zone":"America/Chicago","rate":{"limit":11,"period":"day"}}}]}`)
	// The last call arrives at 00:55 UTC, and waits for midnight in Chicago.
	if got := c.Columns.Draft.Wait.Longest; got != (6*60-55)*60 {
		t.Errorf("longest wait %d s", got)
	}
}

func TestInvalidHistorySources(t *testing.T) {
	w := newSingleAgentCompany(t, 12)
	other := w.State.Clone()
	other.ClusterID = "other"
	for want, source := range map[string]simulate.HistorySource{"more than 20 events": {MaxRecords: 20}, "different clusters": {Backup: other}, "not the older one": {Backup: w.State}} {
		source.State, source.ToMs = w.State, w.NowMs
		if _, err := simulate.ReadHistory(source, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
