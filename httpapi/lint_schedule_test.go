package httpapi

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rules"
)

// newShiftCoverageFixture returns a cluster with ana in team sales through group day, and ben in no team.
// Their shifts in schedule office cover the whole week except Sunday 02:00 to 06:00. Rule vip assigns by
// that schedule.
func newShiftCoverageFixture(t *testing.T) (*fakeCluster, http.Handler) {
	t.Helper()
	m := newFakeCluster(t)
	h := newHandler(t, m)
	for _, put := range [][2]string{
		{"/v1/agents/ana", `{"name":"Ana"}`},
		{"/v1/agents/ben", `{"name":"Ben"}`},
		{"/v1/groups/day", `{"name":"Day","members":[{"agent":"ana"}]}`},
		{"/v1/teams/sales", `{"name":"Sales","members":[{"group":"day"}]}`},
		{"/v1/schedules/office", `{"name":"Office","zone":"Europe/Berlin","shifts":[
			{"name":"week","days":["mon","tue","wed","thu","fri","sat"],"from":"00:00","to":"24:00","agents":[{"group":"day"}]},
			{"name":"night","days":["sun"],"from":"00:00","to":"02:00","agents":[{"agent":"ana"}]},
			{"name":"hole","days":["sun"],"from":"02:00","to":"06:00","agents":[{"agent":"ben"}]},
			{"name":"sunday","days":["sun"],"from":"06:00","to":"24:00","agents":[{"agent":"ana"}]}]}`},
		{"/v1/rules/vip", `{"name":"VIP","on":{"on":"conversation_opened"},"steps":[{"assign":{"team":"sales","on_shift":"office"}}]}`},
	} {
		if r := doRequest(h, "PUT", put[0], put[1]); r.status != http.StatusCreated {
			t.Fatalf("%s: %d %s", put[0], r.status, r.body)
		}
	}
	return m, h
}

// TestLintFindsHoursWithoutCover checks that the lint route finds hours with no team member on shift, in
// the schedule's time zone.
func TestLintFindsHoursWithoutCover(t *testing.T) {
	_, h := newShiftCoverageFixture(t)
	found := getLintResult(t, h, "/v1/rules/vip/lint").Findings
	const gap = "Sunday 02:00 to 06:00 (Europe/Berlin) no agent is eligible for VIP: "
	if len(found) != 1 || found[0].Code != string(rulelint.NoCover) || found[0].Severity != "warning" || !strings.HasPrefix(found[0].Detail, gap) {
		t.Fatalf("found %+v", found)
	}
	if r := doRequest(h, "PUT", "/v1/groups/day", `{"name":"Day","members":[{"agent":"ana"},{"agent":"ben"}]}`); r.status != http.StatusOK {
		t.Fatalf("%d %s", r.status, r.body)
	}
	if found := getLintResult(t, h, "/v1/rules/vip/lint").Findings; len(found) != 0 {
		t.Errorf("with ben in the team: %+v", found)
	}
	if r := doRequest(h, "PUT", "/v1/groups/day", `{"name":"Day","members":[]}`); r.status != http.StatusOK {
		t.Fatalf("%d %s", r.status, r.body)
	}
	nobody := getLintResult(t, h, "/v1/rules/vip/lint")
	if nobody.Publishable || len(nobody.Findings) == 0 {
		t.Errorf("with nobody in the team: %+v", nobody)
	}
}

// TestLintSchedule checks that the linter gets the schedule as stored in the log, cut to four weeks, and
// that unknown periods are omitted.
func TestLintSchedule(t *testing.T) {
	m, _ := newShiftCoverageFixture(t)
	v := m.View(0)
	reported := rules.LintScheduleLookup(v)
	s, ok := reported("office")
	if !ok || s.Name != "Europe/Berlin" || s.Zone == nil || s.Open != (rulelint.Span{FromMs: v.NowMs, ToMs: v.NowMs + rules.LintHorizonMs}) {
		t.Fatalf("%v, %+v", ok, s)
	}
	if !slices.Equal(s.Hours, []rulelint.Span{s.Open}) {
		t.Errorf("open %v, not always", s.Hours)
	}
	zone, err := hours.LoadZone("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	day := func(date int, hour int) int64 { return time.Date(2026, 11, date, hour, 0, 0, 0, zone).UnixMilli() }
	// The shift starts now, on Saturday at 10:00 local time, and consecutive days merge into one span.
	if week := s.Shifts[0].Hours; len(week) != 5 || week[0] != (rulelint.Span{FromMs: v.NowMs, ToMs: day(22, 0)}) || week[1] != (rulelint.Span{FromMs: day(23, 0), ToMs: day(29, 0)}) || week[4].ToMs != s.Open.ToMs {
		t.Errorf("shift week is %v", week)
	}
	if gap := s.Shifts[2].Hours; len(gap) != 4 || gap[0] != (rulelint.Span{FromMs: day(22, 2), ToMs: day(22, 6)}) {
		t.Errorf("shift hole is %v", gap)
	}
	ana, _ := v.Agents.ByID("ana")
	if got := s.Shifts[0].Agents; !slices.Equal(got, []store.AgentHandle{ana.Handle}) {
		t.Errorf("on shift week are %v", got)
	}
	if _, ok := reported("nothing"); ok {
		t.Error("there is a schedule nothing")
	}

	row, _ := v.Schedules.ByID("office")
	row.Horizon.UntilMs = v.NowMs + rules.LintHorizonMs - 1
	if s := rules.LintSchedule(v, row); s.Open != (rulelint.Span{}) || len(s.Hours) != 0 || len(s.Shifts[0].Hours) != 0 {
		t.Errorf("of what is not known it is told %+v", s)
	}
	row.Zone = "Moon/Tycho"
	if s := rules.LintSchedule(v, row); s.Zone != nil || s.Name != "Moon/Tycho" {
		t.Errorf("zone %v, name %q", s.Zone, s.Name)
	}
}
