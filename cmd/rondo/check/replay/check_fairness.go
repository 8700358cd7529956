package replay

import (
	"fmt"

	"github.com/dustin/go-humanize/english"
)

// A fairnessPairWindow tracks two agents during a window in which both are eligible: the difference between
// their turn counts, and its minimum and maximum so far. Every sub-window is fair if and only if
// maximum - minimum is at most one, so the check is linear in the number of decisions instead of
// quadratic.
type fairnessPairWindow struct {
	difference, min, max int32
	reported             bool
}

// checkFairness verifies that two agents who are eligible throughout a window never differ by
// more than one turn. It also stores turn counts and fair shares in f.
func checkFairness(h History, rotationEvents []rotationEvent, f *Findings) *Check {
	check := newCheck(WindowFairness, "windowed fairness")
	n := len(h.Ring)
	pairs := make([]fairnessPairWindow, n*(n-1)/2)
	eligible := make([]bool, n)
	present := 0
	windows, widest := 0, int32(0)
	share := newFairShares(h.Ring)
	for _, m := range rotationEvents {
		if !m.turn {
			if eligible[m.agent] = m.available; m.available {
				present++
			} else {
				present--
			}
			share.setAvailable(m.agent, m.available)
			if m.available {
				windows += startFairnessWindows(pairs, eligible, m.agent)
			}
			continue
		}
		f.Assigned[h.Ring[m.agent]]++
		share.addTurn(present)
		if eligible[m.agent] && f.NotCheckable == "" {
			widest = max(widest, countTurnInWindows(check, h.Ring, pairs, eligible, m.agent))
		}
	}
	f.FairShare = share.totals()
	check.Examined = fmt.Sprintf("%s over agent pairs, largest difference %d", english.Plural(windows, "window", ""), widest)
	return check.markIfNoEvents(f)
}

// pairIndex returns the index of the pair (a, b) and the sign of a's turns in its difference.
func pairIndex(a, b int) (int, int32) {
	if a > b {
		return a*(a-1)/2 + b, 1
	}
	return b*(b-1)/2 + a, -1
}

// startFairnessWindows starts the windows of an agent who has become eligible, and returns their number.
func startFairnessWindows(pairs []fairnessPairWindow, eligible []bool, agent int) int {
	opened := 0
	for other, is := range eligible {
		if is && other != agent {
			at, _ := pairIndex(agent, other)
			pairs[at] = fairnessPairWindow{}
			opened++
		}
	}
	return opened
}

// countTurnInWindows counts a turn in all of the agent's windows and returns the largest resulting
// difference.
func countTurnInWindows(check *Check, ring []string, pairs []fairnessPairWindow, eligible []bool, agent int) int32 {
	widest := int32(0)
	for other, is := range eligible {
		if !is || other == agent {
			continue
		}
		at, sign := pairIndex(agent, other)
		p := &pairs[at]
		p.difference += sign
		p.min, p.max = min(p.min, p.difference), max(p.max, p.difference)
		width := p.max - p.min
		widest = max(widest, width)
		if width > 1 && !p.reported {
			p.reported = true
			check.addViolation("", "", "%s had %d turns more than %s in a window in which both were eligible", ring[agent], width, ring[other])
		}
	}
	return widest
}

// fairShares accumulates fair shares: each turn credits 1/n to each of the n eligible agents.
type fairShares struct {
	ring  []string
	sum   float64   // sum of 1/n over all turns so far
	since []float64 // sum when the agent became eligible; -1 while ineligible
	share []float64
}

func newFairShares(ring []string) *fairShares {
	s := &fairShares{ring: ring, since: make([]float64, len(ring)), share: make([]float64, len(ring))}
	for i := range s.since {
		s.since[i] = -1
	}
	return s
}

func (s *fairShares) setAvailable(agent int, available bool) {
	switch {
	case available:
		s.since[agent] = s.sum
	case s.since[agent] >= 0:
		s.share[agent] += s.sum - s.since[agent]
		s.since[agent] = -1
	}
}

func (s *fairShares) addTurn(eligible int) {
	if eligible > 0 {
		s.sum += 1 / float64(eligible)
	}
}

func (s *fairShares) totals() map[string]float64 {
	byAgent := make(map[string]float64, len(s.ring))
	for i, agent := range s.ring {
		s.setAvailable(i, false)
		byAgent[agent] = s.share[i]
	}
	return byAgent
}
