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
	parts := slices.Clone(s.Gains[:])
	for _, lost := range s.Lost {
		parts = append(parts, -lost.Turns)
	}
	more, causes, skips := 0, []string(nil), []string(nil)
	for i, n := range roundPreservingSum(parts, 100*s.Turns-s.Fair) {
		switch more += n; {
		case n == 0:
		case i >= len(s.Gains):
			skips = append(skips, fmt.Sprintf("%d %s", -n, s.Lost[i-len(s.Gains)].Phrase))
		case n > 0:
			causes = append(causes, fmt.Sprintf("%d more %s", n, GainLabels[i].More))
		default:
			causes = append(causes, fmt.Sprintf("%d fewer %s", -n, GainLabels[i].Fewer))
		}
	}
	var actions []string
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
	if all := append(skips, causes...); all != nil {
		text += ": " + strings.Join(all, ", ")
	}
	if actions != nil {
		text += "; own actions: " + strings.Join(actions, ", ")
	}
	return text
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
