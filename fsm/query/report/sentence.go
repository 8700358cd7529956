package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/fsm/store"
)

// Sentence says what an agent kept, explains the difference from their share with the largest cause first, and lists the
// agent's own actions.
func (s AgentTurns) Sentence() string {
	text := s.describeWork()
	if s.Work.Strategy == store.LeastOpen && s.Work.Difference != 0 {
		text += "; least_open evens out open conversations, not totals"
	}
	if s.Work.OverridesWeights {
		text += "; a rule's strategy overrides the team's weights"
	}
	var actions []string
	for action, n := range s.Actions {
		if n > 0 {
			actions = append(actions, fmt.Sprintf("%s (%d)", ActionLabels[action].Phrase, n))
		}
	}
	if actions != nil {
		text += "; own actions: " + strings.Join(actions, ", ")
	}
	return text
}

func (s AgentTurns) describeWork() string {
	work, share := s.Work, "an even share"
	if s.Actions[ActionChangedWeight]+s.Actions[ActionRejoined] > 0 {
		share = "a share that the agent changed"
	} else if work.Strategy == store.Weighted {
		share = "the share by weight"
	}
	extraTurns := s.Turns - s.Rounded().Fair/100
	if 100*s.Turns-s.Fair < 100 { // every incomplete round leaves some members a part of a turn ahead
		extraTurns = 0
	}
	switch {
	case work.Share == 0 && work.ByTurn == 0 && work.Kept > 0:
		return fmt.Sprintf("kept %d outside the rotation", work.Kept)
	case work.Difference == 0 && work.PassedOn > 0 && extraTurns > 0: // the agent had more to choose from
		return fmt.Sprintf("kept %d, which is %s, but took %s and passed on %d",
			work.Kept, share, english.Plural(extraTurns, "extra turn", ""), work.PassedOn)
	case work.Difference == 0 && extraTurns > 0 && !work.Strategy.PicksLowest():
		return fmt.Sprintf("kept %d, which is %s, but took %s", work.Kept, share, english.Plural(extraTurns, "extra turn", ""))
	case work.Difference == 0 && work.Kept == 0 && work.Share > 0:
		return "kept 0, which is less than 1 below " + share
	case work.Difference == 0:
		return fmt.Sprintf("kept %d, which matches %s", work.Kept, share)
	}
	var causes []string
	for _, cause := range work.Causes {
		causes = append(causes, workCausePhrases[cause.Name].describe(cause.Size))
	}
	side := "above"
	if work.Difference < 0 {
		side = "below"
	}
	return fmt.Sprintf("kept %d, %d %s %s: %s", work.Kept, max(work.Difference, -work.Difference), side, share, strings.Join(causes, ", "))
}

// SentenceForAgent explains the share to the agent, as in "41 turns; 44 were due; 3 were missed while
// you were away." It names the largest causes, and returns the others, largest first. Its numbers are those
// of Rounded.
func (s AgentTurns) SentenceForAgent() (sentence string, otherCauses []string) {
	type cause struct {
		size   int
		clause string
	}
	whole := s.Rounded()
	var causes []cause
	for _, lost := range whole.Lost {
		causes = append(causes, cause{lost.Turns, countWithVerb(lost.Turns/100) + " missed " + cmp.Or(missedPhrases[lost.Reason], "while you were "+lost.Phrase)})
	}
	for i, label := range allGainLabels {
		if hundredths := *whole.gainFor(i); hundredths != 0 {
			causes = append(causes, cause{max(hundredths, -hundredths), causePhrases{label.More, label.Fewer}.describe(hundredths / 100)})
		}
	}
	slices.SortStableFunc(causes, func(a, b cause) int { return cmp.Compare(b.size, a.size) })
	clauses := []string{english.Plural(s.Turns, "turn", ""), countWithVerb(whole.Fair/100) + " due"}
	if s.Work.Strategy.PicksLowest() { // no number of turns is due
		clauses[1] = fmt.Sprintf("plain round robin would give %d", whole.Fair/100)
	}
	for i, c := range causes {
		if i < maxSentenceCauses {
			clauses = append(clauses, c.clause)
		} else {
			otherCauses = append(otherCauses, c.clause)
		}
	}
	return strings.Join(clauses, "; ") + ".", otherCauses
}

// maxSentenceCauses keeps an agent's sentence short enough for a headline.
const maxSentenceCauses = 2

// missedPhrases holds the wording of the skip reasons whose phrase cannot follow "while you were".
var missedPhrases = map[string]string{
	"no_access": "because you had no access to the inbox",
	"declined":  "because you did not accept an offer",
	"busier":    "because you had more open conversations",
	"skipping":  "because a skip was planned for you",
	"ahead":     "because you had a higher total",
}

// Rounded returns s with Fair, Lost and Gains rounded to whole turns that still add up. It omits the
// losses that round to 0, and gives every exclusion from a conversation the reason excluded.
func (s AgentTurns) Rounded() AgentTurns {
	if s.actualLosses != nil {
		s.Lost, s.actualLosses = s.actualLosses, nil
	}
	var parts []int // losses first, so that half a turn of an incomplete round shortens a loss
	for _, lost := range s.Lost {
		parts = append(parts, -lost.Turns)
	}
	parts = slices.Concat(parts, s.Gains[:], s.moreGains[:])
	whole := s
	whole.Fair, whole.Gained, whole.Lost = 100*s.Turns, 0, nil
	for i, n := range roundPreservingSum(parts, 100*s.Turns-s.Fair) {
		whole.Fair -= 100 * n
		if cause := i - len(s.Lost); cause >= 0 {
			*whole.gainFor(cause) = 100 * n
			whole.Gained += 100 * n
		} else if lost := s.Lost[i]; n != 0 {
			lost.Turns = -100 * n
			whole.Lost = append(whole.Lost, lost)
		}
	}
	return whole
}

func (p causePhrases) describe(size int) string {
	if size < 0 {
		return fmt.Sprintf("%d fewer %s", -size, p.fewer)
	}
	return fmt.Sprintf("%d more %s", size, p.more)
}

func countWithVerb(n int) string {
	if n == 1 {
		return "1 was"
	}
	return fmt.Sprintf("%d were", n)
}

// roundPreservingSum rounds hundredths to integers by the largest remainder method, preserving their rounded
// sum.
func roundPreservingSum(parts []int, sum int) []int {
	floor := func(n int) int { return (n - (n%100+100)%100) / 100 }
	left := floor(sum + 50)
	order, list := make([]int, len(parts)), make([]int, len(parts))
	for i, n := range parts {
		order[i], list[i] = i, floor(n)
		left -= list[i]
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Compare(parts[b]-100*list[b], parts[a]-100*list[a])
	})
	for _, i := range order[:min(max(left, 0), len(order))] {
		list[i]++
	}
	return list
}
