package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, SkipTurn{Team: "sales", Agent: "uk", Reason: "a long call"}, UnskipTurn{"sales", "uk"})
	laterRows["members, a skip"] = store.Member{Team: 1, Agent: 2, Skips: true}
}

// TestSkippedTurns: under every strategy and order whoever skips misses exactly one turn
// that would have been hers, and the forecast says so beforehand.
func TestSkippedTurns(t *testing.T) {
	for name, settings := range map[string]store.RotationSettings{
		"round robin by name":   {},
		"round robin as listed": {Order: "list"},
		"least recent first":    {Order: "least_recently_assigned"},
		"least open":            {Strategy: "least_open"},
		"weighted":              {Strategy: "weighted"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newHarness(t)
			l.setUpTeam(4, settings)
			l.mustApply(setAvailable(0), setAvailable(1), setAvailable(2), setAvailable(3))
			open := func(i int) store.AgentHandle {
				l.mustApply(openCommand(fmt.Sprint("c", i)))
				return l.conversation(store.ConversationID(fmt.Sprint("c", i))).Assignment.Assignee
			}
			open(0)
			team, _ := l.state.Teams.ByID("t")
			without := l.state.NextTurns(team, 0, 8)
			skips := []store.AgentHandle{without[0], without[2]}
			for _, handle := range skips {
				agent, _ := l.state.Agents.Get(handle)
				l.mustApply(SkipTurn{Team: "t", Agent: agent.ID})
			}
			forecast := l.state.NextTurns(team, 0, 8)
			if slices.Equal(forecast, without) || forecast[0] != without[1] {
				t.Errorf("the forecast is %v, and %v without skips of %v", forecast, without, skips)
			}
			for i, want := range forecast {
				if got := open(i + 1); got != want {
					t.Fatalf("turn %d went to %d, and the forecast was %v", i, got, forecast)
				}
			}
			if left := l.state.Members.Skipping.Len(); left != 0 {
				t.Errorf("%d skips are left after two laps", left)
			}
		})
	}
}
