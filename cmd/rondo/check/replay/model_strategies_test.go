package replay

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"
)

// A strategyModel adds capacity and strategies to a teamModel. It is just as naive: it finds a weighted
// turn with fractions, slot by slot.
type strategyModel struct {
	strategy string
	capacity int
	weights  []int
	open     map[string]int
	slot     *big.Rat // position in the cycle of the last weighted turn
	peeked   *big.Rat // position of the turn just picked
}

func newStrategyModel() strategyModel {
	return strategyModel{strategy: RoundRobin, open: map[string]int{}}
}

func (m *teamModel) decisionKind() string {
	if m.strategy == LeastOpen {
		return "least_open"
	}
	return "rotation"
}

func (m *teamModel) inbox() string { return strings.TrimSuffix(m.team, "-team") + "-inbox" }

// skipReason returns why an agent cannot be picked.
func (m *teamModel) skipReason(agent string) string {
	switch {
	case !m.available[agent]:
		return "unavailable"
	case m.capacity > 0 && m.open[agent] == m.capacity:
		return "at_capacity"
	}
	return ""
}

// pickAgent picks the next agent by the team's strategy.
func (m *teamModel) pickAgent() (string, []SkippedAgent) {
	first, skipped := m.pickRoundRobin()
	switch {
	case first == "" || m.strategy == RoundRobin:
		return first, skipped
	case m.strategy == LeastOpen:
		return m.pickLeastOpen()
	default:
		return m.pickWeighted()
	}
}

func (m *teamModel) pickLeastOpen() (string, []SkippedAgent) {
	start := slices.Index(m.order, m.cursor) + 1
	round := slices.Concat(m.order[start:], m.order[:start])
	fewest := -1
	for _, agent := range round {
		if m.skipReason(agent) == "" && (fewest < 0 || m.open[agent] < fewest) {
			fewest = m.open[agent]
		}
	}
	var skipped []SkippedAgent
	for _, agent := range round {
		why := m.skipReason(agent)
		if why == "" && m.open[agent] == fewest {
			return agent, skipped
		}
		if why == "" {
			why = "busier"
		}
		skipped = append(skipped, SkippedAgent{agent, why})
	}
	panic("somebody has the fewest")
}

// pickWeighted searches all slots of two laps for the nearest one after the last turn.
func (m *teamModel) pickWeighted() (string, []SkippedAgent) {
	type slot struct {
		agent string
		at    *big.Rat
	}
	var slots []slot
	for lap := range 2 {
		for i, agent := range m.order {
			for n := range m.weights[i] {
				// (n + (i + 1/2) / size) / w, and one lap more.
				at := big.NewRat(int64(2*i+1), int64(2*len(m.order)))
				at.Add(at, big.NewRat(int64(n), 1))
				at.Quo(at, big.NewRat(int64(m.weights[i]), 1))
				slots = append(slots, slot{agent, at.Add(at, big.NewRat(int64(lap), 1))})
			}
		}
	}
	slices.SortStableFunc(slots, func(a, b slot) int { return a.at.Cmp(b.at) })
	begin := 0
	if m.slot != nil {
		begin = slices.IndexFunc(slots, func(s slot) bool { return s.at.Cmp(m.slot) == 0 && s.agent == m.cursor }) + 1
	}
	var skipped []SkippedAgent
	for _, s := range slots[begin:] {
		why := m.skipReason(s.agent)
		if why != "" {
			if p := (SkippedAgent{s.agent, why}); !slices.Contains(skipped, p) {
				skipped = append(skipped, p)
			}
			continue
		}
		if s.at.Cmp(big.NewRat(1, 1)) >= 0 {
			s.at.Sub(s.at, big.NewRat(1, 1))
		}
		m.peeked = s.at
		return s.agent, skipped
	}
	panic("somebody has a slot")
}

// timeline returns the Timeline built so far.
func (s *historyBuilder) timeline() Timeline {
	return Timeline{History: s.history(), Strategy: s.strategy, Capacity: s.capacity, Weights: s.weights, Steps: slices.Clone(s.steps)}
}

// recordStep records a completed step, one minute after the previous one.
func (s *historyBuilder) recordStep(kind StepKind, of string, span IndexRange) {
	at := time.Date(2012, 10, 9, 8, len(s.steps), 0, 0, time.UTC)
	s.steps = append(s.steps, CompletedStep{At: at, Kind: kind, Of: of, By: span.By})
}

// newTeamHistoryBuilder returns a historyBuilder for a strategy and a capacity.
func newTeamHistoryBuilder(strategy string, capacity int, weights []int, order ...string) *historyBuilder {
	s := newHistoryBuilder(order...)
	s.strategy, s.capacity, s.weights = strategy, capacity, weights
	return s
}

// maxIndex returns the highest index that any team has reached.
func (f *fakeCluster) maxIndex() uint64 {
	highest := uint64(10)
	for _, m := range f.models {
		highest = max(highest, m.index)
	}
	return highest
}

// findModel returns the newest matching team, or nil. The team's next decision comes after those of all
// other teams.
func (f *fakeCluster) findModel(is func(*teamModel) bool) *teamModel {
	for _, m := range slices.Backward(f.models) {
		if is(m) {
			m.index = f.maxIndex()
			return m
		}
	}
	return nil
}

func (f *fakeCluster) putTeam(id string, body map[string]any) {
	var order []string
	var weights []int
	for _, m := range body["members"].([]any) {
		member := m.(map[string]any)
		order = append(order, member["agent"].(string))
		weight, _ := member["weight"].(float64)
		weights = append(weights, max(1, int(weight)))
	}
	index := f.maxIndex()
	f.model = newTeamModel(id, order)
	f.model.index, f.model.createdIndex, f.model.weights = index+1, index+1, weights
	f.model.strategy = fmt.Sprint(body["rotation"].(map[string]any)["strategy"])
	f.model.capacity = f.limits[order[0]]
	f.models = append(f.models, f.model)
}
