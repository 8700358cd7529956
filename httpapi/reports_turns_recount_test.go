package httpapi

import (
	"encoding/csv"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/scripts/tier"
)

// A teamMutator changes the teams' members, weights and strategies at random, and refunds turns. It
// remembers what it set, so that the recount of fair shares does not rely on stored revisions.
type teamMutator struct {
	t       *testing.T
	h       http.Handler
	m       *fakeCluster
	random  *rand.Rand
	lineups map[string][]teamSettings // by team, oldest first
	latest  store.RecordID            // the newest turn seen so far
}

// A teamSettings holds a team's settings for the records that come after the id in its field after.
type teamSettings struct {
	after    store.RecordID
	weights  map[string]float64
	weighted bool
}

func newTeamMutator(t *testing.T, h http.Handler, m *fakeCluster, seed uint64) *teamMutator {
	t.Helper()
	return &teamMutator{t: t, h: h, m: m, random: rand.New(rand.NewPCG(tier.Seed()+seed, 97)), lineups: map[string][]teamSettings{
		"t": {{weights: map[string]float64{"a": 1, "b": 1}}}, "u": {{weights: map[string]float64{"b": 1, "c": 1}}}}}
}

func (r *teamMutator) playStep(i int) {
	switch i % 40 {
	case 10:
		r.change([]string{"t", "u"}[r.random.IntN(2)])
	case 30:
		for rec := range r.m.state.Records.From(r.latest) {
			if rec.Decision != nil && rec.Decision.Turn {
				r.latest = rec.ID
			}
		}
		doRequest(r.h, "POST", "/v1/decisions/"+r.latest.String()+"/refund", "") // may have been refunded already
	}
}

func (r *teamMutator) change(team string) {
	strategy := []string{"weighted", "round_robin", "least_open"}[r.random.IntN(3)]
	next := teamSettings{r.m.state.Records.NewestRecordID(), map[string]float64{}, strategy == "weighted"}
	var members []string
	absent := r.random.IntN(5)
	for i, agent := range []string{"a", "b", "c"} {
		if i != absent {
			next.weights[agent] = float64(1 + r.random.IntN(4))
			members = append(members, fmt.Sprintf(`{"agent":%q,"weight":%v}`, agent, next.weights[agent]))
		}
	}
	body := fmt.Sprintf(`{"members":[%s],"rotation":{"strategy":%q}}`, strings.Join(members, ","), strategy)
	if got := doRequest(r.h, "PATCH", "/v1/teams/"+team, body); got.status != http.StatusOK {
		r.t.Fatal(got.body)
	}
	r.lineups[team] = append(r.lineups[team], next)
}

// A turnRecount derives the turns report from the definitions in reports.md, one turn at a time.
type turnRecount struct {
	figures map[string]float64    // by agent and figure, such as "a/turns"
	earned  map[[2]string]float64 // by team and agent: the share since the rotation last reached them
	skipped map[[2]string]string  // same keys: why they were skipped then, if they were
}

func (c turnRecount) skip(team, agent, reason string) {
	seat := [2]string{team, agent}
	c.figures[agent+"/lost_"+reason] += c.earned[seat]
	c.figures[agent+"/times_"+reason]++
	c.earned[seat], c.skipped[seat] = 0, reason
}

func (c turnRecount) take(team, agent string, members teamSettings) {
	weightOf := func(member string) float64 {
		if members.weighted {
			return members.weights[member]
		}
		return 1
	}
	sum := 0.0
	for member := range members.weights {
		sum += weightOf(member)
	}
	for member := range members.weights {
		c.figures[member+"/fair_share"] += weightOf(member) / sum
		c.earned[[2]string{team, member}] += weightOf(member) / sum
	}
	c.figures[agent+"/turns"]++
	c.figures["all/turns"]++
	c.earned[[2]string{team, agent}], c.skipped[[2]string{team, agent}] = 0, ""
}

func (c turnRecount) end() map[string]float64 {
	for seat, reason := range c.skipped {
		if reason != "" {
			c.figures[seat[1]+"/lost_"+reason] += c.earned[seat]
		}
	}
	for _, agent := range []string{"a", "b", "c"} {
		difference := c.figures[agent+"/turns"] - c.figures[agent+"/fair_share"]
		c.figures[agent+"/difference"], c.figures[agent+"/taken_over"] = difference, difference
		for _, reason := range store.SkipReasonNames() {
			c.figures[agent+"/taken_over"] += c.figures[agent+"/lost_"+reason]
		}
	}
	return c.figures
}

func (r *teamMutator) recount(fromMs int64, exercised map[string]bool) map[string]float64 {
	s, refunded := r.m.state, map[store.RecordID]bool{}
	for rec := range s.Records.From(store.RecordID{}) {
		refunded[rec.Refunds] = true
	}
	c := turnRecount{map[string]float64{}, map[[2]string]float64{}, map[[2]string]string{}}
	for rec := range s.Records.From(store.RecordID{}) {
		team, d := string(s.Teams.IDOf(rec.Team)), rec.Decision
		switch {
		case rec.TimeMs < fromMs:
		case rec.Event == store.OfferDeclined || rec.Event == store.OfferTimedOut:
			c.skip(team, string(s.Agents.IDOf(rec.Agent)), "declined")
		case d != nil && (d.Turn || rec.Event == store.OfferMade):
			for _, passed := range d.Skipped {
				c.skip(team, string(s.Agents.IDOf(passed.Agent)), passed.Verdict.String())
			}
			if refunded[rec.ID] {
				exercised["all /turns/refunded"] = true
			} else if d.Turn {
				c.take(team, string(s.Agents.IDOf(d.Assignee)), r.teamSettingsAtTurn(team, rec, exercised))
			}
		}
	}
	return c.end()
}

// teamSettingsAtTurn returns the settings that applied to a turn.
func (r *teamMutator) teamSettingsAtTurn(team string, rec store.Record, exercised map[string]bool) (settings teamSettings) {
	for _, one := range r.lineups[team] {
		if one.after.Compare(rec.ID) < 0 {
			settings = one
		}
	}
	switch strategy, _ := rec.Routing.Override.Names(); {
	case settings.weighted:
		exercised["all /turns/weighted"] = true
	case strategy == "weighted":
		settings.weighted, exercised["all /turns/weighted_by_rule"] = true, true
	default:
		exercised["all /turns/even"] = true
	}
	return settings
}

func (r *teamMutator) compareTurns(fromMs int64, exercised map[string]bool) {
	path := "/v1/reports/turns?from=" + time.UnixMilli(fromMs).UTC().Format(time.RFC3339)
	report := getReport[struct {
		Turns  int
		Agents []reports.AgentTurns
	}](r.t, r.h, path)
	got := map[string]float64{"all/turns": float64(report.Turns)}
	work := map[string]float64{}
	for _, a := range report.Agents {
		got[a.Agent+"/turns"], got[a.Agent+"/fair_share"] = float64(a.Turns), a.FairShare
		got[a.Agent+"/difference"], got[a.Agent+"/taken_over"] = a.Difference, a.TakenOver
		for name, n := range map[string]int{
			"by_turn": a.Work.ByTurn, "as_owner": a.Work.AsOwner, "by_hand": a.Work.ByHand, "by_other_routes": a.Work.ByOtherRoutes,
			"passed_on": a.Work.PassedOn, "kept": a.Work.Kept,
		} {
			work[a.Agent+"/"+name] = float64(n)
		}
		work[a.Agent+"/share"] = a.Work.Share
		work[a.Agent+"/difference"], work[a.Agent+"/turn_difference"] = float64(a.Work.Difference), a.Difference // the CSV's names
		for _, lost := range a.Lost {
			got[a.Agent+"/lost_"+lost.Reason], got[a.Agent+"/times_"+lost.Reason] = lost.Turns, float64(lost.Times)
			exercised["all /lost_"+lost.Reason] = true
		}
	}
	want := r.recount(fromMs, exercised)
	for _, name := range store.NewValueSetFilter(slices.Concat(slices.Collect(maps.Keys(got)), slices.Collect(maps.Keys(want)))...) {
		tolerance := 0.0051 // figures are rounded to hundredths
		if strings.HasSuffix(name, "/taken_over") {
			tolerance *= 6 // the sum of the rounded fair share and the rounded losses
		}
		if math.Abs(got[name]-want[name]) > tolerance {
			r.t.Errorf("%s: %s is %v, want %v", path, name, got[name], want[name])
		}
	}
	maps.Copy(got, work)
	table, err := csv.NewReader(strings.NewReader(doRequest(r.h, "GET", path, "", "Accept", reports.ContentTypeCSV).body)).ReadAll()
	if err != nil || len(table) != 1+len(report.Agents) {
		r.t.Fatal(table, err)
	}
	for _, row := range table[1:] {
		for i, column := range table[0] {
			if n, err := strconv.ParseFloat(row[i], 64); err == nil && n != got[row[0]+"/"+column] {
				r.t.Errorf("%s: %s of %s is %v in the CSV, and %v in JSON", path, column, row[0], n, got[row[0]+"/"+column])
			}
		}
	}
}
