package report

import (
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A TurnDeviationCause is a reason for turns above the fair share, or below it, other than being skipped.
type TurnDeviationCause uint8

// The causes, in the order of GainLabels.
const (
	GainReturned TurnDeviationCause = iota
	GainCredited
	GainRefunded // turns taken on a refund, less those that were refunded
	GainOthersSkipped
	GainWithdrawn // withdrawn offers, which move the ring on without a turn
	GainMadeUp    // skipped turns that the strategy or the order gave back later
	GainIncompleteRound
	GainUnexplained
	gainCount
)

// GainLabels holds the API name of each TurnDeviationCause, and its phrases for a gain and for a loss.
var GainLabels = [gainCount]struct{ Name, More, Fewer string }{
	GainReturned:        {"returned", "by going first on return", "because others went first on return"},
	GainCredited:        {"credited", "on credited turns", "because others had credited turns"},
	GainRefunded:        {"refunded", "from refunds", "from refunds"},
	GainOthersSkipped:   {"others_skipped", "because others were skipped", ""},
	GainWithdrawn:       {"withdrawn_offers", "because others' offers were withdrawn", "because offers were withdrawn"},
	GainMadeUp:          {"made_up", "to make up for skipped turns", ""},
	GainIncompleteRound: {"incomplete_round", "because the round is incomplete", "because the round is incomplete"},
	GainUnexplained:     {"unexplained", "unexplained", "unexplained"},
}

// These causes arise because a ring serves conversations that differ. They are not in GainLabels and AgentTurns.Gains, whose
// lengths are part of the released Go API.
const (
	gainOtherInboxes = gainCount + iota
	gainEligibility
	allGainCount
)

var allGainLabels = append(GainLabels[:], []struct{ Name, More, Fewer string }{
	{"other_inboxes", "because others' turns fell on other inboxes", "because turns fell on other inboxes"},
	{"eligibility", "from being eligible more often", "from being eligible less often"},
}...)

// GainNames returns the API names of the causes.
func GainNames() (names []string) {
	for _, w := range allGainLabels {
		names = append(names, w.Name)
	}
	return names
}

func (s *AgentTurns) gainFor(cause int) *int {
	if cause < len(s.Gains) {
		return &s.Gains[cause]
	}
	return &s.moreGains[cause-len(s.Gains)]
}

// GainsByName yields the API name and the hundredths of a turn of each cause that is part of Gained.
func (s AgentTurns) GainsByName(yield func(string, int) bool) {
	for cause, label := range allGainLabels {
		if turns := *s.gainFor(cause); turns != 0 && !yield(label.Name, turns) {
			return
		}
	}
}

// outOfOrderCounts counts the turns that were taken out of ring order, by their TurnDeviationCause.
type outOfOrderCounts [GainOthersSkipped]int

// creditGainCause returns the cause for which a decision went first, plus 1, or 0 if it did not.
func creditGainCause(d *store.Decision) uint8 {
	for cause, note := range [...]store.DecisionNote{GainReturned: store.WentFirstReturned, GainCredited: store.WentFirstCredited, GainRefunded: store.WentFirstRefunded} {
		if d != nil && slices.Contains(d.Notes, note) {
			return uint8(cause + 1)
		}
	}
	return 0
}

// attributeGains divides what a member has gained among the causes. all is the sum of the ring's members. A turn out of order
// is a gain for its taker at the expense of everyone who was not skipped. Others' skips explain at most what the others
// lost, and an incomplete round at most one turn for each revision of the team.
func (r *ringAccount) attributeGains(m, all *memberTurnTally) (gains [allGainCount]float64) {
	lost, lostByAll := m.lost.turns(), all.lost.turns()
	rest := float64(m.taken) - m.fair + lost
	var part float64
	if all.taken > 0 {
		part = (m.fair - lost) / max(float64(all.taken)-lostByAll, negligible)
	}
	for cause, n := range m.first {
		gains[cause] = float64(n) - float64(all.first[cause])*part
		rest -= gains[cause]
	}
	if all.filtered > 0 {
		countedPart := float64(all.taken) / float64(all.taken+all.filtered)
		gains[gainOtherInboxes] = float64(m.taken) - float64(m.taken+m.filtered)*countedPart
		rest -= gains[gainOtherInboxes]
	}
	explain := func(cause TurnDeviationCause, limit float64) { // the part of rest between 0 and limit
		gains[cause] = min(max(rest, min(limit, 0)), max(limit, 0))
		rest -= gains[cause]
	}
	explain(GainWithdrawn, float64(all.withdrawn)*part-float64(m.withdrawn))
	explain(GainOthersSkipped, lostByAll-lost)
	if r.catchesUp {
		explain(GainMadeUp, lost)
	}
	gains[r.causeOfRest(rest)] += rest
	return gains
}

// negligible is a number of turns that can only be a rounding error.
const negligible = 1e-6

func (r *ringAccount) causeOfRest(rest float64) TurnDeviationCause {
	switch size := math.Abs(rest) - negligible; {
	case r.isFiltered:
		return gainOtherInboxes
	case r.isShared && size > 1:
		return gainEligibility
	case size <= float64(r.revisions):
		return GainIncompleteRound
	default:
		return GainUnexplained
	}
}

// addNetSkips adds, for each skip reason, what a member gained from the others' skips less what they lost to their own. If
// everyone takes the same lunch break, it can be everyone's largest loss, and yet it explains no difference.
func addNetSkips(net map[rotation.Verdict]float64, own, all lossesByReason, gains [allGainCount]float64) {
	gainedPerTurn := gains[GainOthersSkipped] / max(all.turns()-own.turns(), negligible)
	madeUpPerTurn := gains[GainMadeUp] / max(own.turns(), negligible)
	for reason, lost := range all {
		net[reason.actual] += lost.turns * gainedPerTurn
	}
	for reason, lost := range own {
		net[reason.actual] -= lost.turns * (1 + gainedPerTurn - madeUpPerTurn)
	}
}
