package fsm

import (
	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits, rates and weights of the storm: often none, and else so small that they
// are reached.

func drawLimit(t *rapid.T) *uint32 { return limitOrNil(drawFrom(t, []int{0, 0, 1, 2, 4}, "limit")) }

func drawWeight(t *rapid.T) *uint32 { return limitOrNil(drawFrom(t, []int{0, 0, 1, 3}, "weight")) }

func drawCapacity(t *rapid.T) *CapacitySettings {
	if drawUpTo(t, 1, "capacity") == 0 {
		return nil
	}
	return &CapacitySettings{Open: drawLimit(t), Agents: drawFrom(t, []map[store.AgentID]uint32{nil, {"a": 1}, {"b": 2, "c": 1}}, "agents' limits")}
}

func drawRate(t *rapid.T) *RateSettings {
	return drawFrom(t, []*RateSettings{nil, nil, {Limit: 1, WindowSeconds: 60}, {Limit: 2, WindowSeconds: 3600}}, "rate")
}
