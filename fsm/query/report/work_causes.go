package report

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A WorkCause is one reason why an agent kept more or less than their share. It compares the agent with their
// colleagues, so something that affects everyone alike is no cause.
type WorkCause struct {
	Name string // one of WorkCauseNames
	Size int    // whole conversations; negative if the agent kept fewer
}

// The causes that are neither a skip reason nor a gain.
const (
	causeOwner    = "as_owner"
	causeHand     = "by_hand"
	causeOther    = "by_other_routes"
	causePassedOn = "passed_on"
)

// causePhrases follow "2 more" and "2 fewer".
type causePhrases struct{ more, fewer string }

var workCausePhrases = func() map[string]causePhrases {
	phrases := map[string]causePhrases{}
	for verdict := rotation.Eligible + 1; verdict.String() != "unknown"; verdict++ {
		phrases[verdict.String()] = causePhrases{fewer: "while " + skipPhrase(verdict)}
	}
	for cause, label := range allGainLabels {
		if TurnDeviationCause(cause) != GainMadeUp {
			phrases[label.Name] = causePhrases{label.More, label.Fewer}
		}
	}
	maps.Copy(phrases, map[string]causePhrases{
		causeOwner:    {"as owner", "because others got more as owners"},
		causeHand:     {"by hand", "because others got more by hand"},
		causeOther:    {"by other routes without a turn", "because others got more without a turn"},
		causePassedOn: {"because others passed more on", "from passing work on"},
		"busier":      {"from having fewer open conversations", "from having more open conversations"},
		"ahead":       {"to even out totals", "to even out totals"},
		"declined":    {fewer: "from offers that were not accepted"},
		"skipping":    {fewer: "from debited turns"},
	})
	return phrases
}()

// WorkCauseNames returns the values of WorkCause.Name.
func WorkCauseNames() []string { return slices.Sorted(maps.Keys(workCausePhrases)) }

func skipPhrase(reason rotation.Verdict) string {
	if reason == rotation.Excluded { // see skipReason
		return "excluded from a conversation"
	}
	return reason.Phrase()
}

// measureCauses divides the difference between what the agent kept and their share.
func (m *agentTotal) measureCauses() map[string]float64 {
	excess := func(route workRoute) float64 { return float64(m.work.own[route]) - m.work.share[route] }
	movedWithinTeam := min(m.work.share[routeHand], m.work.share[routePassedOn]) // it changes nobody's share
	sizes := map[string]float64{
		causeOwner:    excess(routeOwner),
		causeHand:     excess(routeHand) + movedWithinTeam,
		causeOther:    excess(routeOther),
		causePassedOn: -excess(routePassedOn) - movedWithinTeam,
	}
	for cause, turns := range m.gains {
		if TurnDeviationCause(cause) != GainOthersSkipped && TurnDeviationCause(cause) != GainMadeUp { // these are in netSkips
			sizes[allGainLabels[cause].Name] += turns
		}
	}
	for reason, turns := range m.netSkips {
		name := reason.String()
		if turns > 0 && workCausePhrases[name].more == "" { // an agent does not learn why colleagues were skipped
			name = GainLabels[GainOthersSkipped].Name
		}
		sizes[name] += turns
	}
	// An exchange between colleagues is no cause, and neither is what a strategy has evened out.
	cancelOpposites(sizes, causePassedOn, causeHand)
	cancelOpposites(sizes, rotation.Ahead.String(), causeOwner, causeHand, causeOther)
	cancelOpposites(sizes, rotation.Busier.String(), causeOwner, causeHand, causeOther, causePassedOn)
	// An incomplete round only blurs where a run of skips began.
	cancelOpposites(sizes, GainLabels[GainIncompleteRound].Name, store.SkipReasonNames()...)
	return sizes
}

// cancelOpposites cancels a cause against those of the others that have the opposite sign. The sum stays the same.
func cancelOpposites(sizes map[string]float64, cause string, others ...string) {
	for _, other := range others {
		if a, b := sizes[cause], sizes[other]; a*b < 0 {
			common := math.Copysign(min(math.Abs(a), math.Abs(b)), a)
			sizes[cause] -= common
			sizes[other] += common
		}
	}
}

// roundCauses rounds a difference in hundredths and its causes to whole numbers that add up. Half a conversation is no difference.
func roundCauses(sizes map[string]float64, hundredths int) (difference int, causes []WorkCause) {
	direction := cmp.Or(cmp.Compare(hundredths, 0), 1)
	sizeOf := func(name string) int { return direction * toHundredths(sizes[name]) }
	names := slices.Sorted(maps.Keys(sizes))
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(sizeOf(b), sizeOf(a)) })
	var parts []int
	for _, name := range names {
		parts = append(parts, sizeOf(name))
	}
	for i, n := range roundPreservingSum(parts, direction*hundredths-1) {
		if n != 0 {
			causes = append(causes, WorkCause{names[i], direction * n})
			difference += direction * n
		}
	}
	return difference, causes
}
