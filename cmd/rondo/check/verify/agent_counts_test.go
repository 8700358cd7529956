package verify

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func countsEverything(store.InboxHandle, store.TeamHandle) bool { return true }

// TestOwnTurnsAgree compares each agent's own report of a random history with their row in the turns
// report, with the lists of entries, and with the verifier's counts.
func TestOwnTurnsAgree(t *testing.T) {
	tier.Require(t, tier.All)
	exercised := map[string]int{}
	for _, seed := range tier.CoveringSeeds(8) {
		l := newRandomWorkload(t, seed)
		startMs := l.nowMs
		counts := countWithReversalsAsUndo(l.state, l.run(oracleEntries).events())
		var ledger report.EventLedger
		whole := report.Period{ToMs: math.MaxInt64, Counts: countsEverything}
		middle := report.Period{FromMs: startMs + (l.nowMs-startMs)/3, ToMs: l.nowMs - (l.nowMs-startMs)/3, Counts: countsEverything}
		for agent := range l.state.Agents.All() {
			t.Run(fmt.Sprint("seed ", seed, " ", agent.ID), func(t *testing.T) {
				compareWithTurnReport(t, l.state, &ledger, agent.Handle, middle)
				own := compareWithTurnReport(t, l.state, &ledger, agent.Handle, whole)
				got, want := ownTurnFigures(own), verifiedFigures(counts, string(agent.ID))
				if !maps.Equal(got, want) {
					t.Errorf("the agent sees\n%v, and the verifier counts\n%v", got, want)
				}
				for name, n := range got {
					exercised[name] += n
				}
				compareDirectAssignments(t, l.state, own, counts, exercised)
			})
		}
	}
	for _, name := range []string{"turns", "skipped away", "skipped at_capacity", "skipped declined", "skipped no_access", "skipped busier",
		"without owner", "without account_owner", "without claim", "without manual", "to others"} {
		if exercised[name] == 0 {
			t.Errorf("no seed produced %s: %v", name, exercised)
		}
	}
}

// countWithReversalsAsUndo returns the verifier's counts in the terms of the reports. Those call it an undo if a person
// gives a conversation back within a minute of taking it, whereas the event keeps its own kind.
func countWithReversalsAsUndo(s *store.State, events []*Event) []*AgentCounts {
	isManual := map[string]bool{}
	for rec := range s.Records.From(store.RecordID{}) {
		isManual[rec.ID.String()] = rec.Decision != nil && !rec.Decision.IsAutomatic()
	}
	latestDecision := map[string]*Event{}
	for _, e := range events {
		if d := e.Data.Decision; d != nil {
			earlier := latestDecision[e.Data.Conversation]
			isSameMinute := earlier != nil && e.Time.Sub(earlier.Time) <= time.Minute
			isGivenBack := isSameMinute && earlier.Data.Actor == e.Data.Actor && earlier.Data.Decision.PreviousAssignee == d.Assignee
			if isGivenBack && isManual[e.ID] && d.Kind != "owner" && d.Kind != "account_owner" {
				d.Kind = "undo"
			}
			latestDecision[e.Data.Conversation] = e
		}
	}
	return verifyEvents(events).Agents
}

func compareWithTurnReport(t *testing.T, s *store.State, ledger *report.EventLedger, agent store.AgentHandle, period report.Period) report.OwnTurns {
	t.Helper()
	list := func(name string) report.OwnTurns {
		return ledger.OwnTurns(s, report.OwnTurnsQuery{Period: period, Agent: agent, List: name, Limit: math.MaxInt})
	}
	own, want := list(report.ListMissed), report.AgentTurns{Agent: agent}
	for _, row := range ledger.TurnReport(s, period).Agents {
		if row.Agent == agent {
			want = row
		}
	}
	got := own.Share
	checkWorkAddsUp(t, got.Work)
	checkWorkAddsUp(t, want.Work)
	got.Actions, got.AsAccountOwner, got.Work = want.Actions, want.AsAccountOwner, want.Work // these also count outside the agent's teams
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the agent sees\n%+v, and the supervisor\n%+v", got, want)
	}
	skips, lost := 0, map[string]int{}
	for _, entry := range own.Entries {
		lost[entry.Skipped.String()] += entry.Lost
	}
	for _, loss := range own.Share.Lost {
		if loss.Times == 0 { // no decision lists a skip for this reason, as in the shared ring, so there is no entry to add up
			continue
		}
		if skips += loss.Times; 2*max(lost[loss.Reason]-loss.Turns, loss.Turns-lost[loss.Reason]) > loss.Times+1 { // each figure is rounded
			t.Errorf("the entries for %s add up to %d, want %+v", loss.Reason, lost[loss.Reason], loss)
		}
	}
	if turns := len(list(report.ListReceived).Entries); len(own.Entries) != skips || turns != own.Share.Turns {
		t.Errorf("%d skips and %d turns are listed for %+v", len(own.Entries), turns, own.Share)
	}
	rounded := own.Share.Rounded()
	sum := rounded.Fair + rounded.Gained
	for _, loss := range rounded.Lost {
		sum -= loss.Turns
	}
	if sum != 100*rounded.Turns || math.Abs(float64(rounded.Fair-own.Share.Fair)) > 50 {
		t.Errorf("%+v does not add up to %+v", rounded, own.Share)
	}
	return own
}

func checkWorkAddsUp(t *testing.T, work report.Work) {
	t.Helper()
	sum := 0
	for _, cause := range work.Causes {
		sum += cause.Size
	}
	if want := float64(work.Kept) - float64(work.Share)/100; math.Abs(float64(sum)-want) > 0.5 {
		t.Errorf("the causes %v add up to %d, want %.2f", work.Causes, sum, want)
	}
}

func ownTurnFigures(own report.OwnTurns) map[string]int {
	figures := map[string]int{"turns": own.Share.Turns}
	for _, loss := range own.Share.Lost {
		figures["skipped "+loss.Reason] = loss.Times
	}
	return figures
}

func verifiedFigures(counts []*AgentCounts, agent string) map[string]int {
	figures := map[string]int{"turns": 0}
	for _, row := range counts {
		if row.Agent == agent {
			figures["turns"] += row.Turns
			for reason, n := range row.Skipped {
				figures["skipped "+reason] += n
			}
		}
	}
	return figures
}

// compareDirectAssignments checks the assignments without a turn in the agent's teams. Those to others
// count only while the agent was a member, so the verifier's count is an upper bound.
func compareDirectAssignments(t *testing.T, s *store.State, own report.OwnTurns, counts []*AgentCounts, exercised map[string]int) {
	t.Helper()
	toAgent, toOthers := map[string]int{}, map[string]int{}
	for _, row := range counts {
		team, _ := s.Teams.ByIDIncludingRemoved(store.TeamID(row.Team))
		for kind, n := range row.WithoutTurn {
			switch {
			case !slices.Contains(own.Teams, team.Handle):
			case row.Agent == string(s.Agents.IDOf(own.Share.Agent)):
				toAgent[kind] += n
			default:
				toOthers[kind] += n
			}
		}
	}
	for _, count := range own.WithoutTurn {
		kind := count.Kind.String()
		if count.ToAgent != toAgent[kind] || count.ToOthers > toOthers[kind] {
			t.Errorf("the agent sees %+v of %s, and the verifier counts %d to others and %d to the agent", count, kind, toOthers[kind], toAgent[kind])
		}
		exercised["without "+kind] += count.ToAgent
		exercised["to others"] += count.ToOthers
		delete(toAgent, kind)
	}
	if len(toAgent) > 0 {
		t.Errorf("the agent does not see their assignments %v", toAgent)
	}
}

func TestAgentCountsIgnoreRefundOfMissingTurn(t *testing.T) {
	turn := func(id string) *Event {
		return &Event{ID: id, Data: Data{Team: "t", Decision: &Decision{Assignee: "ana", ConsumedTurn: true}}}
	}
	refund := func(id, of string) *Event {
		return &Event{ID: id, Type: "turn.refunded", Data: Data{Team: "t", Agent: "ana", Refunds: of}}
	}
	var c agentCounter
	for _, e := range []*Event{turn("5.0"), turn("6.0"), refund("7.0", "4.0"), refund("8.0", "5.0")} {
		c.add(e)
	}
	if rows := c.sorted(); len(rows) != 1 || rows[0].Turns != 1 {
		t.Errorf("got %+v, want 1 turn", rows[0])
	}
}
