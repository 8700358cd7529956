package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/teams"
	"github.com/rondohq/rondo/httpapi/jobs"
	"github.com/rondohq/rondo/rotation"
	"github.com/rondohq/rondo/scripts/tier"
)

// A shiftFixture edits one schedule that controls the presence of a team.
type shiftFixture struct {
	*fakeCluster
	t       *testing.T
	h       http.Handler
	rng     *rand.Rand
	zone    *time.Location
	put     fsm.PutSchedule
	agents  []store.AgentID
	created int
}

func newShiftFixture(t *testing.T, zone, start string) *shiftFixture {
	p := &shiftFixture{fakeCluster: newClusterAtLatestLevel(t), t: t, zone: store.Must(hours.LoadZone(zone)), put: fsm.PutSchedule{ID: "s", Name: "S", Zone: zone, Presence: true}}
	p.h = newHandler(t, p.fakeCluster)
	p.advanceTime(store.Must(time.Parse(time.RFC3339, start)).Sub(p.Now()))
	p.request("PUT", "/v1/teams/care", `{"name":"Care"}`, nil)
	p.request("PUT", "/v1/inboxes/chat", `{"name":"Chat","assignment":{"mode":"rotation","team":"care"}}`, nil)
	p.request("PUT", "/v1/groups/pool", `{"name":"Pool"}`, nil)
	for range 7 {
		p.addAgent()
	}
	return p
}

func (p *shiftFixture) request(method, path, body string, into any) string {
	p.t.Helper()
	r := doRequest(p.h, method, path, body)
	if r.status > 299 || into != nil && json.Unmarshal([]byte(r.body), into) != nil {
		p.t.Fatalf("%s %s %s: %s", method, path, body, r.body)
	}
	return r.body
}

func (p *shiftFixture) addAgent() store.AgentID {
	id := fmt.Sprint("a", p.created)
	p.created++
	p.request("PUT", "/v1/agents/"+id, `{"name":"`+id+`"}`, nil)
	p.request("PUT", "/v1/agents/"+id+"/presence", `{"status":"unavailable"}`, nil)
	p.request("PUT", "/v1/teams/care/members/"+id, `{}`, nil)
	p.agents = append(p.agents, store.AgentID(id))
	return store.AgentID(id)
}

func (p *shiftFixture) save() {
	p.t.Helper()
	if err := teams.AddScheduleHorizon(&rest.API{Cluster: p.fakeCluster}, &p.put); err != nil {
		p.t.Fatal(err)
	}
	p.mustApply(p.t, p.put)
}

func (p *shiftFixture) stateAt(at time.Time) (state struct {
	Shifts      []teams.OnShiftView
	Transitions []struct {
		At     time.Time
		People []teams.OnShiftView
	}
},
) {
	p.request("GET", "/v1/schedules/s/state?at="+at.UTC().Format(time.RFC3339Nano), "", &state)
	return state
}

func byShift(list []teams.OnShiftView) map[string][]store.AgentID {
	on := map[string][]store.AgentID{}
	for _, shift := range list {
		on[shift.Name] = shift.Agents
	}
	return on
}

func (p *shiftFixture) agentsByShiftAt(at time.Time) map[string][]store.AgentID {
	return byShift(p.stateAt(at).Shifts)
}

// check compares presence and routing with the agents that the state lists.
func (p *shiftFixture) check(after string) {
	p.t.Helper()
	on := slices.Concat(slices.Collect(maps.Values(p.agentsByShiftAt(p.Now())))...)
	v := p.View(0)
	row, _ := v.Schedules.ByID("s")
	for _, id := range p.agents {
		agent, _ := v.Agents.ByID(id)
		if want := slices.Contains(on, id); want != (agent.Presence.Status == rotation.StatusAvailable) || want != v.IsOnShift(row.Handle, agent.Handle) {
			p.t.Fatalf("after %s at %v: %s is %v, and %v are on shift\n%+v", after, p.Now().In(p.zone), id, agent.Presence.Status, on, row.Hours)
		}
	}
	p.created++
	id := fmt.Sprint("c", p.created)
	p.request("POST", "/v1/conversations", `{"id":"`+id+`","inbox":"chat","from":{"address":"`+id+`@example.com"}}`, nil)
	v = p.View(0)
	c, _ := v.Conversations.ByID(store.ConversationID(id))
	if got, _ := v.Agents.Get(c.Assignment.Assignee); slices.Contains(on, got.ID) != (len(on) > 0) {
		p.t.Fatalf("after %s: assigned to %q, and %v are on shift", after, got.ID, on)
	}
	p.request("POST", "/v1/conversations/"+id+"/close", `{}`, nil)
}

func (p *shiftFixture) anyAgent() store.AgentID { return p.agents[p.rng.IntN(len(p.agents))] }

func (p *shiftFixture) anyShift() *fsm.Shift { return &p.put.Shifts[p.rng.IntN(len(p.put.Shifts))] }

// wait advances time, and compares the state with the transitions that were announced before.
func (p *shiftFixture) wait() {
	before := p.stateAt(p.Now())
	p.advanceTime(time.Duration(1+p.rng.IntN(10)) * 30 * time.Minute)
	for k := jobs.NewScheduleExtender(jobs.Options{Cluster: p.fakeCluster}); k.RunOnce(context.Background()) != jobs.ExtendInterval; {
		p.apply()
	}
	want, complete := before.Shifts, false
	for _, next := range before.Transitions {
		if complete = next.At.After(p.Now()); complete {
			break
		}
		want = next.People
	}
	if got := p.agentsByShiftAt(p.Now()); complete && !maps.EqualFunc(got, byShift(want), slices.Equal) {
		p.t.Fatalf("at %v: %v are on shift, but %v were announced", p.Now(), got, want)
	}
}

// cover adds a cover for some hours of today, and checks every hour around it.
func (p *shiftFixture) cover() {
	year, month, day := p.Now().In(p.zone).Date()
	hour := func(h int) time.Time { return time.Date(year, month, day, h, 30, 0, 0, p.zone) }
	before := map[int]map[string][]store.AgentID{}
	for h := 0; h < 24; h += 1 + p.rng.IntN(5) {
		if hour(h).Hour() == h { // not skipped by daylight saving
			before[h] = p.agentsByShiftAt(hour(h))
		}
	}
	from, agent, shift := p.rng.IntN(20), p.anyAgent(), p.anyShift().Name
	to := from + 1 + p.rng.IntN(4)
	p.put.Exceptions = append(p.put.Exceptions, fsm.ScheduleException{Date: hour(12).Format(time.DateOnly), Shift: shift,
		From: teams.FormatTimeOfDay(uint16(60 * from)), To: teams.FormatTimeOfDay(uint16(60 * to)), Agents: []fsm.RosterEntry{{Agent: agent}}})
	p.save()
	for h, want := range before {
		if from <= h && h < to {
			want[shift] = []store.AgentID{agent}
		}
		if got := p.agentsByShiftAt(hour(h)); !maps.EqualFunc(got, want, slices.Equal) {
			p.t.Fatalf("with a cover of %s from %d to %d, %v are on shift at %v, not %v", shift, from, to, got, hour(h), want)
		}
	}
}

// swap exchanges the agents of a shift today and tomorrow.
func (p *shiftFixture) swap() {
	shift, today := p.anyShift(), p.Now().In(p.zone)
	dates := []string{today.Format(time.DateOnly), today.AddDate(0, 0, 1).Format(time.DateOnly)}
	for i, date := range dates {
		cover := fsm.ScheduleException{Date: dates[1-i], Shift: shift.Name}
		for _, agent := range p.agentsByShiftAt(store.Must(time.ParseInLocation("2006-01-02 15:04", date+" "+shift.From, p.zone)))[shift.Name] {
			cover.Agents = append(cover.Agents, fsm.RosterEntry{Agent: agent})
		}
		if len(cover.Agents) > 0 {
			p.put.Exceptions = slices.Insert(p.put.Exceptions, 0, cover)
		}
	}
	p.save()
}

// wantOthersStayOnShift runs an edit that adds or removes agent, and checks that other agents keep their duty.
func (p *shiftFixture) wantOthersStayOnShift(agent store.AgentID, edit func()) {
	before := p.agentsByShiftAt(p.Now())
	edit()
	after := p.agentsByShiftAt(p.Now())
	for name, previous := range before {
		others := slices.DeleteFunc(after[name], func(id store.AgentID) bool { return id == agent })
		if len(previous) > 0 && !slices.Contains(previous, agent) && !slices.Equal(previous, others) {
			p.t.Fatalf("adding or removing %s moved %s from %v to %v", agent, name, previous, after[name])
		}
	}
}

func (p *shiftFixture) toggle() {
	shift, entry := p.anyShift(), fsm.RosterEntry{Agent: p.anyAgent()}
	if at := slices.Index(shift.Agents, entry); at >= 0 {
		shift.Agents = slices.Delete(shift.Agents, at, at+1)
	} else {
		shift.Agents = slices.Insert(shift.Agents, p.rng.IntN(len(shift.Agents)+1), entry)
	}
	p.wantOthersStayOnShift(entry.Agent, p.save)
}

func (p *shiftFixture) removeAgent() {
	agent := p.anyAgent()
	p.wantOthersStayOnShift(agent, func() { p.request("DELETE", "/v1/agents/"+string(agent), "", nil) })
	p.agents = slices.DeleteFunc(p.agents, func(id store.AgentID) bool { return id == agent })
	named := func(e fsm.RosterEntry) bool { return e.Agent == agent }
	for i := range p.put.Shifts {
		p.put.Shifts[i].Agents = slices.DeleteFunc(p.put.Shifts[i].Agents, named)
	}
	for i := range p.put.Exceptions {
		p.put.Exceptions[i].Agents = slices.DeleteFunc(p.put.Exceptions[i].Agents, named)
	}
	p.put.Exceptions = slices.DeleteFunc(p.put.Exceptions, func(e fsm.ScheduleException) bool { return len(e.Agents) == 0 })
	p.check("a deletion")
	p.save()
	p.addAgent()
}

func rosterOf(ids ...store.AgentID) (list []fsm.RosterEntry) {
	for _, id := range ids {
		list = append(list, fsm.RosterEntry{Agent: id})
	}
	return list
}

func TestPresenceStateAndRoutingAgreeOnShifts(t *testing.T) {
	tier.Require(t, tier.All)
	for seed, c := range []struct{ zone, start string }{ // each starts a day or two before the clocks change
		{"Europe/Berlin", "2027-03-26T12:10:00Z"}, {"Europe/Berlin", "2027-10-29T12:10:00Z"},
		{"America/New_York", "2027-03-13T00:10:00Z"}, {"Australia/Lord_Howe", "2027-04-02T00:10:00Z"},
	} {
		p := newShiftFixture(t, c.zone, c.start)
		p.rng = rand.New(rand.NewPCG(tier.Seed()+uint64(seed), 1))
		p.put.Shifts = []fsm.Shift{
			{Name: "day", Days: store.WeekdayNames[:6], From: "06:00", To: "18:00", Agents: append(rosterOf("a0"), fsm.RosterEntry{Group: "pool"})},
			{Name: "night", Days: store.WeekdayNames, From: "17:00", To: "02:30", Rotate: "daily", Agents: rosterOf("a1", "a2", "a3")},
			{Name: "call", Days: store.WeekdayNames, From: "00:00", To: "24:00", Rotate: "weekly", Agents: rosterOf("a4", "a5", "a6", "a0")},
		}
		p.save()
		edits := []struct {
			name string
			run  func()
		}{
			{"waiting", p.wait}, {"waiting", p.wait}, {"waiting", p.wait}, {"a cover", p.cover}, {"a swap", p.swap}, {"a roster edit", p.toggle}, {"a roster edit", p.toggle},
			{"a replacement", p.removeAgent},
			{"removing covers", func() { p.put.Exceptions = p.put.Exceptions[:len(p.put.Exceptions)/2]; p.save() }},
			{"new hours", func() { p.put.Shifts[0].From = teams.FormatTimeOfDay(uint16(60 * p.rng.IntN(16))); p.save() }},
			{"a group edit", func() {
				p.request("PUT", "/v1/groups/pool", `{"name":"Pool","members":[{"agent":"`+string(p.anyAgent())+`"}]}`, nil)
			}},
			{"deleting a shift", func() {
				shifts, exceptions := p.put.Shifts, p.put.Exceptions
				p.put.Shifts, p.put.Exceptions = shifts[1:], nil
				p.save()
				p.check("deleting a shift")
				p.put.Shifts, p.put.Exceptions = shifts, exceptions
				p.save()
			}},
		}
		for range 150 {
			edit := edits[p.rng.IntN(len(edits))]
			edit.run()
			p.check(edit.name)
		}
	}
}

func TestRotationContinuesFromTheCurrentTurn(t *testing.T) {
	p := newShiftFixture(t, "UTC", "2027-01-13T12:00:00Z") // a Wednesday in the second turn
	p.put.Shifts = []fsm.Shift{{Name: "duty", Days: []string{"sat", "sun"}, From: "00:00", To: "24:00", Rotate: "weekly", RotateFrom: "2027-01-04"}}
	for _, c := range []struct{ roster, weekends string }{
		{"a0 a1 a2 a3", "a1 a2 a3 a0"},
		{"a1 a2 a3", "a1 a2 a3 a1"},
		{"a4 a5 a1 a2 a3", "a1 a2 a3 a4"},
		{"a4 a5 a1 a2 a3", "a1 a2 a3 a4"},
		{"a4 a5 a6 a2 a3", "a6 a2 a3 a4"}, // takes the place
		{"a5 a2 a3", "a2 a3 a5 a2"},
		{"a2 a5 a3", "a5 a3 a2 a5"}, // a new order counts from rotate_from
	} {
		p.put.Shifts[0].Agents = nil
		for id := range strings.FieldsSeq(c.roster) {
			p.put.Shifts[0].Agents = append(p.put.Shifts[0].Agents, fsm.RosterEntry{Agent: store.AgentID(id)})
		}
		p.save()
		var got []string
		for week := range 4 {
			got = append(got, string(p.agentsByShiftAt(p.Now().AddDate(0, 0, 3+7*week))["duty"][0]))
		}
		if strings.Join(got, " ") != c.weekends {
			t.Errorf("with %s the weekends go to %v, not %s", c.roster, got, c.weekends)
		}
	}
}

func TestExtraDaysAndGaps(t *testing.T) {
	p := newShiftFixture(t, "UTC", "2027-01-04T08:00:00Z")
	const weekdays = `"days":["mon","tue","wed","thu","fri"],"from":"09:00","to":"17:00"`
	for exceptions, want := range map[string]string{
		``: "[]",
		`{"date":"2027-01-09","agents":[{"agent":"a1"}]}`:                                                   "[]",
		`{"date":"2027-01-09","from":"10:00","to":"14:00","agents":[{"agent":"a1"}]}`:                       "open [a1]",
		`{"date":"2027-01-09","from":"10:00","to":"14:00"},{"date":"2027-01-09","agents":[{"agent":"a1"}]}`: "open [a1]",
		`{"date":"2027-01-09","from":"10:00","to":"14:00"}`:                                                 "warned open []",
	} {
		saved := p.request("PUT", "/v1/schedules/s", `{"name":"S","zone":"UTC","weekly":[{`+weekdays+`}],"shifts":[{"name":"day",`+weekdays+`,"agents":[{"agent":"a0"}]}],"exceptions":[`+exceptions+`]}`, nil)
		saturday := time.Date(2027, 1, 9, 11, 0, 0, 0, time.UTC)
		got := fmt.Sprint(p.agentsByShiftAt(saturday)["day"])
		if row, _ := p.View(0).Schedules.ByID("s"); row.IsOpenAt(saturday.UnixMilli()) {
			got = "open " + got
		}
		if strings.Contains(saved, "nobody on shift, first on 2027-01-09 at 10:00") {
			got = "warned " + got
		} else if strings.Contains(saved, "warnings") {
			t.Errorf("%s: %s", exceptions, saved)
		}
		if got != want {
			t.Errorf("%s: %s, not %s", exceptions, got, want)
		}
	}
}
