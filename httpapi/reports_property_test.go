package httpapi

import (
	"encoding/csv"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestReportsAgreeWithTheEvents simulates random days at a help desk. Every figure of the waiting time
// report, in calendar time and in working hours, and of the turns report must equal a recount from the
// events. The CSV, the overview and the metrics must agree with it.
func TestReportsAgreeWithTheEvents(t *testing.T) {
	tier.Require(t, tier.All)
	exercised := map[string]bool{}
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			m, registry := newClusterAtLatestLevel(t), prometheus.NewRegistry()
			h, err := New(Options{Cluster: m, Registry: registry})
			if err != nil {
				t.Fatal(err)
			}
			random := rand.New(rand.NewPCG(tier.Seed()+seed, 36))
			workingHours := seed >= 3
			setUpHelpDesk(t, h, seed, workingHours)
			roster := newTeamMutator(t, h, m, seed)
			fromMs := int64(0)
			for i := range 500 {
				roster.playStep(i)
				doRequest(h, "GET", "/v1/reports/overview?consistency=stale", "") // so that its totals are running ones
				if sendRandomRequest(h, m, random, i); i == 300 {
					fromMs = m.nowMs / 1000 * 1000
					doRequest(h, "GET", "/v1/reports/waiting", "") // the ledger continues from here
				}
			}
			m.advanceTime(time.Second)
			reportHours := []string{"always", "inbox", "office", "office", "always", "inbox"}[seed]
			compareWithRecount(t, h, m, fromMs, recountHours{reportHours, workingHours}, exercised)
			roster.compareTurns(0, exercised)
			roster.compareTurns(fromMs, exercised)
			compareOverview(t, h, m, registry)
		})
	}
	for figure := range strings.FieldsSeq("leads returning waiting unassigned unanswered silent pending waited/count first_reply/count " +
		"speed_to_lead/count speed_to_lead/ongoing next_reply/count next_reply/ongoing resolution/count service_level/met service_level/breached " +
		"abandoned/count service_level/abandoned closed_before_handoff bot/handed_off bot/wait_after_handoff/count " +
		"turns/weighted turns/weighted_by_rule turns/even turns/refunded lost_away lost_at_capacity lost_declined") {
		if !exercised["all /"+figure] {
			t.Errorf("no seed produced %s", figure)
		}
	}
}

func setUpHelpDesk(t *testing.T, h http.Handler, seed uint64, workingHours bool) {
	t.Helper()
	setUpTeamAndInbox(t, h)
	level := func(inbox store.InboxID) string {
		target := targetOf(inbox)
		if !workingHours {
			target.hours = "always"
		}
		return fmt.Sprintf(`"service_level":{"percent":%d,"within_seconds":%d,"hours":%q}`, target.percent, target.withinMs/1000, target.hours)
	}
	schedule := func(id string) [3]string {
		var weekly []string
		for _, open := range deskSchedules[id] {
			weekly = append(weekly, fmt.Sprintf(`{"days":["mon","tue","wed","thu","fri","sat","sun"],"from":%q,"to":%q}`, open[0], open[1]))
		}
		return [3]string{"PUT", "/v1/schedules/" + id, `{"name":"S","zone":"UTC","weekly":[` + strings.Join(weekly, ",") + `]}`}
	}
	target := level("i")
	for _, step := range [][3]string{
		schedule("office"), schedule("late"),
		{"PUT", "/v1/agents/c", `{"name":"C"}`}, {"PUT", "/v1/agents/bot", `{"name":"Bot","kind":"bot"}`},
		{"PATCH", "/v1/teams/t", fmt.Sprintf(`{%s,"capacity":{"open":6},"unassign_on_close":%t}`, target, seed%2 == 1)},
		{"PUT", "/v1/teams/u", fmt.Sprintf(`{"name":"U","members":[{"agent":"b"},{"agent":"c"}],"when_away":"at_once","rotation":{"offer_seconds":%d},%s}`, 30*((seed+1)%3), target)},
		{"PUT", "/v1/inboxes/chat", `{"name":"Chat","assignment":{"mode":"rotation","team":"u","hours":"late","outside_hours":"assign"},` + level("chat") + `}`},
		{"PUT", "/v1/inboxes/web", `{"name":"Web","assignment":{"mode":"rotation","team":"t","bot":"bot"}}`},
		{"PUT", "/v1/inboxes/m", `{"name":"M",` + target + `}`},
		{"PUT", "/v1/inboxes/ruled", `{"name":"Ruled",` + target + `}`},
		{"PUT", "/v1/rules/w", `{"name":"W","on":{"on":"conversation_opened","inbox":"ruled"},"steps":[{"assign":{"team":"u","strategy":"weighted"}}]}`},
		{"POST", "/v1/rules/w/publish", `{}`},
		{"PUT", "/v1/rules/free", `{"name":"Free","on":{"on":"conversation_closed","inbox":"chat"},"steps":[{"assign":{"nobody":true}}]}`},
		{"POST", "/v1/rules/free/publish", `{}`},
	} {
		if r := doRequest(h, step[0], step[1], step[2]); r.status > http.StatusCreated {
			t.Fatalf("%v: %s", step, r.body)
		}
	}
}

// sendRandomRequest sends one random request, which may be rejected, and lets time pass.
func sendRandomRequest(h http.Handler, m *fakeCluster, random *rand.Rand, i int) {
	one := func(words ...string) string { return words[random.IntN(len(words))] }
	agent, inbox := one("a", "b", "c"), one("i", "i", "chat", "web", "m", "ruled")
	recent := "/v1/conversations/none"
	if all := slices.Collect(m.state.Conversations.All()); len(all) > 0 {
		recent = "/v1/conversations/" + string(all[len(all)-1-random.IntN(min(len(all), 8))].ID)
	}
	as := []string{rest.ActorHeader, "agent:" + agent}
	switch n := random.IntN(100); {
	case n < 14:
		doRequest(h, "POST", "/v1/inboxes/"+inbox+"/messages", fmt.Sprintf(`{"id":"M%d","from":{"address":"+1555%04d"}}`, i, random.IntN(30)))
	case n < 17:
		doRequest(h, "POST", "/v1/conversations", fmt.Sprintf(`{"inbox":%q,"from":{"address":"+1666%04d"},"direction":%q}`, inbox, i, one("inbound", "outbound")))
	case n < 19:
		doRequest(h, "PUT", fmt.Sprint("/v1/contacts/lead", i), `{"name":"Lead"}`)
		doRequest(h, "POST", fmt.Sprint("/v1/contacts/lead", i, "/assign"), `{"team":"`+one("t", "u")+`"}`)
	case n < 34:
		doRequest(h, "POST", recent+"/messages", fmt.Sprintf(`{"id":"M%d","automatic":%t}`, i, n == 33))
	case n < 54:
		doRequest(h, "POST", recent+"/messages", fmt.Sprintf(`{"id":"M%d","direction":"outbound","automatic":%t}`, i, n == 53), rest.ActorHeader, "agent:"+one(agent, agent, agent, "bot"))
	case n < 58:
		if row, _ := m.state.Conversations.ByID(store.ConversationID(strings.TrimPrefix(recent, "/v1/conversations/"))); row.Status != store.StatusClosed {
			doRequest(h, "POST", recent+"/messages", fmt.Sprintf(`{"id":"M%d","direction":"outbound"}`, i))
		}
	case n < 61: // the customer leaves
		doRequest(h, "POST", recent+"/close", "")
	case n < 80:
		doRequest(h, "POST", recent+"/"+one("close", "close", "close", "reopen", "requeue", "handoff", "claim"), "", as...)
	case n < 83:
		doRequest(h, "PUT", recent+"/assignee", `{"agent":"`+agent+`"}`)
	case n < 86:
		doRequest(h, "PUT", recent+"/team", `{"team":"`+one("t", "u")+`"}`)
	case n < 88:
		doRequest(h, "POST", recent+"/snooze", `{"until":"`+m.Now().Add(3*time.Minute).Format(time.RFC3339)+`"}`)
	case n < 94:
		doRequest(h, "PUT", "/v1/agents/"+agent+"/presence", `{"status":"`+one("available", "available", "away")+`"}`)
	default:
		for offer := range m.state.Offers.All() {
			if current, open := m.state.Offers.OpenOfferOfConversation(offer.Conversation); open && current.Handle == offer.Handle {
				doRequest(h, "POST", fmt.Sprint("/v1/offers/", render.ViewOffer(m.state, offer).ID, "/accept"), "")
			}
		}
	}
	if m.advanceTime(time.Duration(random.IntN(12_000)) * time.Millisecond); i%120 == 60 {
		m.advanceTime(5 * time.Hour)
	}
}

func compareWithRecount(t *testing.T, h http.Handler, m *fakeCluster, fromMs int64, counted recountHours, exercised map[string]bool) {
	t.Helper()
	zone, _ := hours.LoadZone("Asia/Kolkata")
	path := fmt.Sprintf("/v1/reports/waiting?zone=Asia/Kolkata&within_seconds=%d&compare=previous&hours=%s&from=%s",
		recountWithinMs/1000, counted.report, time.UnixMilli(fromMs).UTC().Format(time.RFC3339))
	current := getReport[map[string]any](t, h, path)
	table, err := csv.NewReader(strings.NewReader(doRequest(h, "GET", path, "", "Accept", reports.ContentTypeCSV).body)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for period, bounds := range map[string][2]int64{"current": {fromMs, m.nowMs + 1}, "previous": {2*fromMs - m.nowMs - 1, fromMs}} {
		r := reportRecount{s: m.state, fromMs: bounds[0], toMs: bounds[1], nowMs: m.nowMs, zone: zone, hours: counted,
			counts: map[string]int{}, waits: map[string][]int64{}, targets: map[string][]int{}, outcomes: map[string]int{}}
		r.all()
		want, actual := r.figures(), current
		if period == "previous" {
			actual, _ = current["previous"].(map[string]any)
			maps.DeleteFunc(want, func(name string, _ float64) bool { return strings.HasPrefix(name, "hour ") })
		}
		for name := range want {
			exercised[name] = true
		}
		assertSameFigures(t, period+" JSON, hours "+counted.report, figuresOfJSON(actual), want)
		maps.DeleteFunc(want, func(name string, _ float64) bool { return strings.HasSuffix(name, "/ongoing") }) // columns with other names
		assertSameFigures(t, period+" CSV, hours "+counted.report, figuresOfCSV(table, period), want)
		for outcome, n := range r.outcomes {
			if n != 0 {
				t.Errorf("conversation %s: %d more expected than emitted", outcome, n)
			}
		}
	}
}

func assertSameFigures(t *testing.T, what string, got, want map[string]float64) {
	t.Helper()
	names := store.NewValueSetFilter(slices.Concat(slices.Collect(maps.Keys(got)), slices.Collect(maps.Keys(want)))...)
	for _, name := range names {
		if got[name] != want[name] {
			t.Errorf("%s: %s is %v, want %v", what, name, got[name], want[name])
		}
	}
}

// figuresOfJSON flattens a report into the names that a recount uses.
func figuresOfJSON(report map[string]any) map[string]float64 {
	all := map[string]float64{}
	var walk func(name string, value any)
	walk = func(name string, value any) {
		switch value := value.(type) {
		case float64:
			all[name] = value
		case map[string]any:
			for key, inner := range value {
				if key != "hour" {
					walk(name+"/"+key, inner)
				}
			}
		}
	}
	walk("all ", report["all"])
	for list, key := range map[string]string{"teams": "team", "inboxes": "inbox", "agents": "agent", "days": "date", "hours": "day"} {
		rows, _ := report[list].([]any)
		for _, row := range rows {
			fields, _ := row.(map[string]any)
			id, _ := fields[key].(string)
			switch list {
			case "days":
				walk("day "+id, row)
			case "hours":
				walk(fmt.Sprintf("hour %s %02.0f", id, fields["hour"]), row)
			default:
				walk(key+" "+id, row)
			}
		}
	}
	return all
}

func figuresOfCSV(table [][]string, period string) map[string]float64 {
	all := map[string]float64{}
	for _, row := range table[1:] {
		for i, column := range table[0] {
			n, err := strconv.ParseFloat(row[i], 64)
			if err != nil || row[slices.Index(table[0], "period")] != period || column == "next_reply_ongoing" || row[0] == "agent" && column == "unanswered" {
				continue
			}
			column = strings.Replace(column, "bot_", "bot/", 1)
			for span := range strings.FieldsSeq("waited first_reply next_reply resolution service_level speed_to_lead abandoned " +
				"bot/wait_after_handoff") {
				if rest, ok := strings.CutPrefix(column, span); ok {
					column = span + "/" + strings.TrimPrefix(rest+map[bool]string{true: "count"}[rest == ""], "_")
				}
			}
			all[row[0]+" "+strings.TrimSuffix(row[1], ":00")+"/"+column] = n
		}
	}
	return all
}

// compareOverview compares the overview with a scan of all conversations and with today's
// report, and the metrics with the overview.
func compareOverview(t *testing.T, h http.Handler, m *fakeCluster, registry *prometheus.Registry) {
	t.Helper()
	want := wantedStaffFigures(t, h)
	for c := range m.state.Conversations.All() {
		team := "team " + reports.StringOrEmpty(render.TeamIDOrNull(m.state, c.Assignment.Team))
		if c.Status == store.StatusOpen && c.Assignment.Assignee == 0 && c.Assignment.State != store.StateOutbound {
			want[team+"/waiting"]++
			want[team+"/longest_wait_seconds"] = max(want[team+"/longest_wait_seconds"], float64((m.nowMs-c.Assignment.SinceMs)/1000))
		}
		if c.Status == store.StatusOpen && !c.Lead && (c.Assignment.Assignee != 0 || c.Assignment.Offered != 0) {
			want[team+"/open"]++
		}
		if level := render.ViewConversationWait(m.state, &c).ServiceLevel; level != nil && level.EndedAt == (render.FormatTimestamp(0)) {
			want[team+map[bool]string{true: "/overdue", false: "/due"}[level.Breached]]++
		}
	}
	today := figuresOfJSON(getReport[map[string]any](t, h, "/v1/reports/waiting?from="+m.Now().UTC().Format(time.DateOnly)))
	for name, n := range today {
		if strings.HasPrefix(name, "team ") && strings.Contains(name, "/service_level/") {
			want[name] = n
		}
	}
	overview := figuresOfJSON(getReport[map[string]any](t, h, "/v1/reports/overview"))
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	figures := map[string]string{"rondo_team_waiting": "waiting", "rondo_team_longest_wait_seconds": "longest_wait_seconds", "rondo_team_overdue": "overdue",
		"rondo_team_open": "open", "rondo_team_agents_available": "available",
		"rondo_service_level_met_today": "service_level/met", "rondo_service_level_breached_today": "service_level/breached"}
	for _, family := range families {
		figure, known := figures[family.GetName()]
		delete(figures, family.GetName())
		for _, metric := range family.GetMetric() {
			if labels := metric.GetLabel(); known {
				name, source := "team "+labels[len(labels)-1].GetValue()+"/"+figure, overview
				if len(labels) == 2 && labels[0].GetValue() == "inbox" {
					name, source = "inbox "+labels[1].GetValue()+"/"+figure, today
				}
				if got := metric.GetGauge().GetValue(); got != source[name] {
					t.Errorf("the metric for %s is %v, want %v", name, got, source[name])
				}
			}
		}
	}
	if len(figures) > 0 {
		t.Errorf("missing metrics: %v", figures)
	}
	for _, figure := range []string{"waiting", "due", "overdue", "open", "service_level/met", "service_level/breached", "service_level/abandoned"} {
		want["all /"+figure] = want["team /"+figure] + want["team t/"+figure] + want["team u/"+figure]
	}
	for _, figure := range []string{"service_level/percent", "service_level/target_percent"} {
		want["all /"+figure] = today["all /"+figure]
	}
	want["all /longest_wait_seconds"] = max(want["team /longest_wait_seconds"], want["team t/longest_wait_seconds"], want["team u/longest_wait_seconds"])
	assertSameFigures(t, "overview", overview, want)
}

// wantedStaffFigures derives the overview's figures about members from the teams' rotations and
// the agents' statuses. A team without outcomes today shows its own target.
func wantedStaffFigures(t *testing.T, h http.Handler) map[string]float64 {
	t.Helper()
	type rotation struct {
		Members []struct {
			Agent    string
			Open     int
			Capacity int
		}
	}
	want, counted := map[string]float64{}, map[string]bool{}
	for _, team := range []string{"t", "u"} {
		want["team "+team+"/service_level/target_percent"] = float64(targetOf("i").percent)
		used, slots := 0, 0
		for _, member := range getReport[rotation](t, h, "/v1/teams/"+team+"/rotation").Members {
			available := getReport[struct{ Presence struct{ Status string } }](t, h, "/v1/agents/"+member.Agent).Presence.Status == "available"
			groups := []string{"team " + team, "all "}
			if counted[member.Agent] {
				groups = groups[:1]
			}
			counted[member.Agent] = true
			for _, group := range groups {
				if want[group+"/members"]++; available {
					want[group+"/available"]++
				}
			}
			if available {
				used, slots = used+min(member.Open, member.Capacity), slots+member.Capacity
			}
		}
		if slots > 0 {
			want["team "+team+"/load_percent"] = float64(100 * used / slots)
		}
	}
	return want
}
