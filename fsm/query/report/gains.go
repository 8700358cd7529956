package report

import (
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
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

// GainNames returns the API names of the causes.
func GainNames() (names []string) {
	for _, w := range GainLabels {
		names = append(names, w.Name)
	}
	return names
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

// attributeTurnDeviations divides what each member of a team has gained among the causes. A turn out of order
// is a gain for its taker at everyone's expense. Others' skips explain at most what the others
// lost, and an incomplete round at most one turn in each ring.
func (l *teamTurns) attributeTurnDeviations() {
	var lostByAll, withdrawnOfAll float64
	var firstOfAll outOfOrderCounts
	for _, m := range l.at {
		lostByAll += m.lostTurns()
		withdrawnOfAll += float64(m.withdrawn)
		for cause, n := range m.first {
			firstOfAll[cause] += n
		}
	}
	for _, m := range l.at {
		rest := float64(m.taken) - m.fair + m.lostTurns()
		for cause, n := range m.first {
			m.gains[cause] = float64(n) - float64(firstOfAll[cause])*m.fair/float64(max(l.turns, 1))
			rest -= m.gains[cause]
		}
		explain := func(cause TurnDeviationCause, limit float64) { // the part of rest between 0 and limit
			m.gains[cause] = min(max(rest, min(limit, 0)), max(limit, 0))
			rest -= m.gains[cause]
		}
		explain(GainWithdrawn, withdrawnOfAll*m.fair/float64(max(l.turns, 1))-float64(m.withdrawn))
		explain(GainOthersSkipped, lostByAll-m.lostTurns())
		if l.catchesUp {
			explain(GainMadeUp, m.lostTurns())
		}
		if math.Abs(rest) <= float64(max(len(l.cursors), 1)) {
			m.gains[GainIncompleteRound] = rest
		} else {
			m.gains[GainUnexplained] = rest
		}
	}
}

func (m *memberTurnTally) lostTurns() (turns float64) {
	for _, lost := range m.lost {
		turns += lost.turns
	}
	return turns
}
