package replay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
)

// A ticketHoldInterval is the range of steps in which an agent held a ticket, from its assignment to its
// closing. until is -1 if the ticket was never closed.
type ticketHoldInterval struct{ from, until int }

// holdIntervalsByAgent returns each agent's tenures, using only decisions and closings.
func holdIntervalsByAgent(c Timeline, list []decisionWithStep) map[string][]ticketHoldInterval {
	closed := map[string]int{}
	for k, step := range c.Steps {
		if step.Kind == Close {
			closed[step.Of] = k
		}
	}
	byAgent := map[string][]ticketHoldInterval{}
	for _, d := range list {
		if d.Assignee == "" {
			continue
		}
		t := ticketHoldInterval{d.step, -1}
		if k, ok := closed[d.Conversation]; ok {
			t.until = k
		}
		byAgent[d.Assignee] = append(byAgent[d.Assignee], t)
	}
	return byAgent
}

// maxOverlap returns the maximum number of overlapping tenures and the first step that reaches
// it. A slot freed by a step can be reused in the same step.
func maxOverlap(list []ticketHoldInterval) (peak, step int) {
	type edge struct{ step, by int }
	var edges []edge
	for _, t := range list {
		if t.until >= 0 && t.until <= t.from {
			continue // closed before assignment, which another check reports
		}
		edges = append(edges, edge{t.from, 1})
		if t.until >= 0 {
			edges = append(edges, edge{t.until, -1})
		}
	}
	slices.SortFunc(edges, func(a, b edge) int { return cmp.Or(cmp.Compare(a.step, b.step), cmp.Compare(a.by, b.by)) })
	now := 0
	for _, e := range edges {
		if now += e.by; now > peak {
			peak, step = now, e.step
		}
	}
	return peak, step
}

// checkCapacity verifies that no agent ever exceeds the capacity. It counts overlapping tenures,
// independently of queues, turns and presence.
func checkCapacity(c Timeline, list []decisionWithStep) *Check {
	check := newCheck(Capacity, "no agent exceeds the capacity")
	if c.Capacity > 0 {
		check.Promise = fmt.Sprintf("no agent has more than %s open", humanize.Comma(int64(c.Capacity)))
	}
	byAgent, peak := holdIntervalsByAgent(c, list), 0
	for _, agent := range c.Ring {
		n, at := maxOverlap(byAgent[agent])
		peak = max(peak, n)
		if c.Capacity == 0 || n <= c.Capacity {
			continue
		}
		decision, ticket := "", ""
		for _, d := range list {
			if d.step == at && d.Assignee == agent {
				decision, ticket = d.ID, d.Conversation
			}
		}
		check.addViolation(decision, ticket, "%s has %d open at once, the limit is %d", agent, n, c.Capacity)
	}
	check.Examined = fmt.Sprintf("at most %s at once, %s", humanize.Comma(int64(peak)), english.Plural(len(c.Ring), "agent", ""))
	return check
}
