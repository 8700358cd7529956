package month

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// workCounts are the whole figures of a row in the fairness report.
type workCounts struct {
	ByTurn        int `json:"by_turn"`
	AsOwner       int `json:"as_owner"`
	ByHand        int `json:"by_hand"`
	ByOtherRoutes int `json:"by_other_routes"`
	PassedOn      int `json:"passed_on"`
	Kept          int
}

type reportRow struct {
	Agent     store.AgentID
	Turns     int
	FairShare float64 `json:"fair_share"`
	Text      string
	Lost      []struct {
		Reason string
		Turns  float64
	}
	Gains []struct{ Turns float64 }
	Work  struct {
		workCounts
		Share      float64
		Difference int
		Causes     []struct {
			Cause string
			Size  int
		}
	}
}

// A recount is what the ledger and the schedules say about one agent.
type recount struct {
	workCounts
	turns            int
	fairShare, share float64
	missed           map[string]bool    // the statuses in which the agent was while colleagues took turns
	effects          map[string]float64 // how many more than their share the agent kept, by cause
}

type recounts map[store.AgentID]*recount

func (r recounts) of(id store.AgentID) *recount {
	if r[id] == nil {
		r[id] = &recount{missed: map[string]bool{}, effects: map[string]float64{}}
	}
	return r[id]
}

// midMonth is a Saturday night, when returning customers are queued.
const midMonth = 12*day + 23*time.Hour

func checkFairnessReportMidMonth(c *company) {
	if c.now() == midMonth {
		checkFairnessReport(c)
	}
}

// checkFairnessReport compares the report of the month so far with the ledger.
func checkFairnessReport(c *company) {
	const path = "/v1/reports/turns"
	body := string(c.send("GET", path, nil))
	for _, word := range []string{sickReason, vacationReason, "unexplained"} {
		if strings.Contains(body, word) {
			c.t.Errorf("%s: the report contains %q", timestamp(c.now()), word)
		}
	}
	var report struct{ Agents []reportRow }
	c.get(path, &report)
	want := c.recountWork()
	if len(report.Agents) != len(want) {
		c.t.Errorf("%s: the report has %d rows, want %d", timestamp(c.now()), len(report.Agents), len(want))
	}
	for _, row := range report.Agents {
		own := want.of(row.Agent)
		for _, problem := range slices.Concat(compareFigures(row, own), compareSentence(row, own), c.compareCauses(row, own)) {
			c.t.Errorf("%s: %s: %s (%s)", timestamp(c.now()), row.Agent, problem, row.Text)
		}
	}
}

// withoutReversedTransfers returns the receipts as if no transfer had happened that its author reversed within a minute.
func withoutReversedTransfers(receipts []*receipt) (kept []*receipt) {
	histories := map[store.ConversationID][]*receipt{}
	for _, original := range receipts {
		r := *original
		history := histories[r.conversation]
		if n := len(history); n >= 2 && r.reverses(history[n-1]) {
			kept = slices.DeleteFunc(kept, func(other *receipt) bool { return other == history[n-1] })
			history[n-2].passedOn = r.passedOn
			histories[r.conversation] = []*receipt{history[n-2]}
			continue
		}
		histories[r.conversation] = append(history, &r)
		kept = append(kept, &r)
	}
	return kept
}

func (r *receipt) reverses(transfer *receipt) bool {
	return r.way == byHand && r.actor == transfer.actor && r.to == transfer.from && r.at-transfer.at <= time.Minute
}

// recountWork follows each conversation through the receipts. One that returns to its agent without a turn is not received again.
func (c *company) recountWork() recounts {
	counts := recounts{}
	held := map[store.ConversationID]*receipt{}
	passOn := func(r *receipt) {
		if !r.refunded {
			counts.of(r.to).PassedOn++
			c.countKept(counts, r, "passed_on", -1)
		}
		delete(held, r.conversation)
	}
	for _, r := range withoutReversedTransfers(c.receipts) {
		previous := held[r.conversation]
		if r.way == byTurn && r.from == r.to { // it was requeued, and nobody else could take it
			passOn(previous)
		}
		if previous == nil || previous.to != r.to || r.way == byTurn {
			held[r.conversation] = r
		}
		if held[r.conversation] == r && !r.refunded {
			c.countKept(counts, r, counts.of(r.to).receive(r), 1)
		}
		if r.isTurn() {
			c.countTurn(counts, r)
		}
		if r.passedOn {
			passOn(held[r.conversation])
		}
	}
	for _, offer := range c.offers {
		for p := range c.partsOfTeam(offer.team, offer.at) {
			counts.of(p.id).missed[p.statusAt(c.setup, offer.at)] = true
		}
	}
	return counts
}

// receive counts a receipt, and returns the cause under which the report explains it.
func (n *recount) receive(r *receipt) string {
	switch r.way {
	case byTurn:
		n.ByTurn++
		return "turns"
	case asOwner:
		n.AsOwner++
		return "as_owner"
	case byHand:
		n.ByHand++
		return "by_hand"
	default:
		n.ByOtherRoutes++
		return "by_other_routes"
	}
}

// countKept adds n to what the recipient kept, and to what their team shares.
func (c *company) countKept(counts recounts, r *receipt, cause string, n int) {
	counts.of(r.to).Kept += n
	counts.of(r.to).effects[cause] += float64(n)
	team := r.team
	isOwnTurn := func(turn *receipt) bool { return turn.to == r.to && turn.isTurn() }
	if team == "" && slices.ContainsFunc(c.receipts, isOwnTurn) {
		team = c.findPerson(r.to).team
	}
	for p, part := range c.partsOfTeam(team, r.at) {
		counts.of(p.id).share += float64(n) * part
		counts.of(p.id).effects[cause] -= float64(n) * part
	}
}

func (c *company) countTurn(counts recounts, r *receipt) {
	counts.of(r.to).turns++
	for p, part := range c.partsOfTeam(r.team, r.at) {
		own := counts.of(p.id)
		own.fairShare += part
		own.missed[p.statusAt(c.setup, r.at)] = true
	}
}

// partsOfTeam returns the part of a team's work that falls to each of its members at that time.
func (c *company) partsOfTeam(team string, at time.Duration) map[*person]float64 {
	parts, weights := map[*person]float64{}, 0.0
	for _, p := range c.staff {
		isEmployed := p.cohort != newcomer && p.cohort != leaver || !absences[p.cohort].contains(at)
		if p.team == team && isEmployed {
			parts[p] = float64(p.weight)
			weights += parts[p]
		}
	}
	for p := range parts {
		parts[p] /= weights
	}
	return parts
}

func (p *person) statusAt(s setup, at time.Duration) string {
	switch {
	case absences[p.cohort].contains(at) && (p.cohort == onVacation || s.picksSignedOut): // there, a release sets away
		return "away"
	case !p.isOnShift(at):
		return "unavailable"
	case !p.isAtWork(at):
		return "in_break"
	default:
		return "available"
	}
}

func compareFigures(row reportRow, want *recount) (problems []string) {
	if row.Work.workCounts != want.workCounts {
		problems = append(problems, fmt.Sprintf("got %+v, want %+v", row.Work.workCounts, want.workCounts))
	}
	compare := func(name string, got, want, tolerance float64) {
		if math.Abs(got-want) > tolerance {
			problems = append(problems, fmt.Sprintf("%s: got %.2f, want %.2f", name, got, want))
		}
	}
	explainedTurns, explainedWork := row.FairShare, 0
	for _, lost := range row.Lost {
		explainedTurns -= lost.Turns
	}
	for _, gain := range row.Gains {
		explainedTurns += gain.Turns
	}
	for _, cause := range row.Work.Causes {
		explainedWork += cause.Size
	}
	const rounding = 0.0051
	compare("turns", float64(row.Turns), float64(want.turns), 0)
	compare("fair_share", row.FairShare, want.fairShare, rounding)
	compare("fair_share with lost and gains", explainedTurns, float64(want.turns), rounding)
	compare("share", row.Work.Share, want.share, rounding)
	compare("difference", float64(row.Work.Difference), float64(want.Kept)-want.share, 0.5+rounding)
	compare("sum of the causes", float64(explainedWork), float64(row.Work.Difference), 0)
	return problems
}

func compareSentence(row reportRow, want *recount) []string {
	start := fmt.Sprintf("kept %d, which", want.Kept)
	switch difference := row.Work.Difference; {
	case want.share == 0 && want.Kept > 0:
		start = fmt.Sprintf("kept %d outside the rotation", want.Kept)
	case difference > 0:
		start = fmt.Sprintf("kept %d, %d above", want.Kept, difference)
	case difference < 0:
		start = fmt.Sprintf("kept %d, %d below", want.Kept, -difference)
	}
	if !strings.HasPrefix(row.Text, start) {
		return []string{fmt.Sprintf("want a sentence that starts with %q", start)}
	}
	return nil
}

// groupOfCause returns the effect that a cause belongs to. The ledger can tell exactly how large each of these is.
func groupOfCause(cause string) string {
	switch cause {
	case "as_owner", "by_other_routes":
		return cause
	case "by_hand", "passed_on":
		return "moves"
	default:
		return "turns"
	}
}

// compareCauses checks that each cause has happened to the agent, that it has its true size, and that the largest comes first.
func (c *company) compareCauses(row reportRow, want *recount) (problems []string) {
	errors, tolerances := map[string]float64{}, map[string]float64{}
	for cause, size := range want.effects {
		errors[groupOfCause(cause)] -= size
	}
	for _, cause := range row.Work.Causes {
		errors[groupOfCause(cause.Cause)] += float64(cause.Size)
		tolerances[groupOfCause(cause.Cause)] += 0.5
		if !c.canHaveCause(row.Agent, cause.Cause, want) {
			problems = append(problems, "the cause "+cause.Cause+" never applied")
		}
		if (cause.Size-row.Work.Causes[0].Size)*row.Work.Difference > 0 {
			problems = append(problems, "the cause "+cause.Cause+" is larger than the first")
		}
	}
	if c.teamOf(row.Agent).Rotation.Strategy.PicksLowest() { // what the strategy has evened out is no cause
		return problems
	}
	for _, group := range slices.Sorted(maps.Keys(errors)) {
		if math.Abs(errors[group]) > 1.5+tolerances[group] { // each cause is rounded, also those that are not listed
			problems = append(problems, fmt.Sprintf("the causes about %s are off by %.1f", group, errors[group]))
		}
	}
	return problems
}

func (c *company) teamOf(id store.AgentID) (team store.Team) {
	if p := c.findPerson(id); p != nil {
		team, _ = c.clock.State.Teams.ByID(store.TeamID(p.team))
	}
	return team
}

func (c *company) canHaveCause(id store.AgentID, cause string, own *recount) bool {
	switch cause {
	case "away", "in_break", "unavailable":
		return own.missed[cause]
	case "declined", "offered", "withdrawn_offers":
		return c.teamOf(id).Rotation.OfferMs > 0
	case "requirement", "eligibility":
		return slices.ContainsFunc(c.receipts, func(r *receipt) bool { return r.ring != "" })
	case "refunded":
		return c.setup.refundsJunk
	case "credited", "skipping", "suspended", "other_inboxes":
		return false
	default:
		return true
	}
}
