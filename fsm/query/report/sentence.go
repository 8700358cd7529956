package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Sentence explains why an agent had more or fewer turns than their fair share, and lists the agent's
// own actions. The numbers are rounded to whole turns so that they add up.
func (s AgentTurns) Sentence() string {
	whole := s.Rounded()
	more := s.Turns - whole.Fair/100
	var skips, actions []string
	for _, lost := range whole.Lost {
		skips = append(skips, fmt.Sprintf("%d %s", lost.Turns/100, lost.Phrase))
	}
	for action, n := range s.Actions {
		if n > 0 {
			actions = append(actions, fmt.Sprintf("%s (%d)", ActionLabels[action].Phrase, n))
		}
	}
	text := "matches the fair share"
	switch {
	case more < 0:
		text = pluralize(-more, "turn") + " below the fair share"
	case more > 0:
		text = pluralize(more, "turn") + " above the fair share"
	case s.Actions[ActionChangedWeight]+s.Actions[ActionRejoined] > 0:
		text = pluralize(s.Turns, "turn") + ", for a share that the agent changed"
	case actions != nil:
		text = pluralize(s.Turns, "turn") + ", as due"
	}
	if all := append(skips, whole.gainPhrases()...); all != nil {
		text += ": " + strings.Join(all, ", ")
	}
	if actions != nil {
		text += "; own actions: " + strings.Join(actions, ", ")
	}
	return text
}

// SentenceForAgent explains the share to the agent, as in "41 turns; 44 were due; 3 were missed while
// you were away." It names the largest causes, and returns the others, largest first. Its numbers are those
// of Sentence.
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
	for i, hundredths := range whole.Gains {
		if hundredths != 0 {
			causes = append(causes, cause{max(hundredths, -hundredths), gainPhrase(i, hundredths/100)})
		}
	}
	slices.SortStableFunc(causes, func(a, b cause) int { return cmp.Compare(b.size, a.size) })
	clauses := []string{pluralize(s.Turns, "turn"), countWithVerb(whole.Fair/100) + " due"}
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
// losses that round to 0.
func (s AgentTurns) Rounded() AgentTurns {
	var parts []int // losses first, so that half a turn of an incomplete round shortens a loss
	for _, lost := range s.Lost {
		parts = append(parts, -lost.Turns)
	}
	parts = append(parts, s.Gains[:]...)
	whole := s
	whole.Fair, whole.Gained, whole.Lost = 100*s.Turns, 0, nil
	for i, n := range roundPreservingSum(parts, 100*s.Turns-s.Fair) {
		whole.Fair -= 100 * n
		if cause := i - len(s.Lost); cause >= 0 {
			whole.Gains[cause] = 100 * n
			whole.Gained += 100 * n
		} else if lost := s.Lost[i]; n != 0 {
			lost.Turns = -100 * n
			whole.Lost = append(whole.Lost, lost)
		}
	}
	return whole
}

// gainPhrases describes the gains of a rounded share.
func (s AgentTurns) gainPhrases() (phrases []string) {
	for cause, hundredths := range s.Gains {
		if hundredths != 0 {
			phrases = append(phrases, gainPhrase(cause, hundredths/100))
		}
	}
	return phrases
}

func gainPhrase(cause, turns int) string {
	if turns < 0 {
		return fmt.Sprintf("%d fewer %s", -turns, GainLabels[cause].Fewer)
	}
	return fmt.Sprintf("%d more %s", turns, GainLabels[cause].More)
}

func countWithVerb(n int) string {
	if n == 1 {
		return "1 was"
	}
	return fmt.Sprintf("%d were", n)
}

func pluralize(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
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
