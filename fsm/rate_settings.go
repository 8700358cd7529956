package fsm

import "github.com/rondohq/rondo/fsm/store"

// Bounds of a rate limit.
const (
	MaxRateLimit         = 1000
	MaxRateWindowSeconds = 31 * 24 * 3600

	shortWindowSeconds = 7 * 24 * 3600 // the longest window up to feature level 7
)

// RateSettings is a limit on how many conversations and leads are automatically assigned to each
// member, either within a sliding time window or, as a quota, per calendar period. Set exactly one
// of `window_seconds` and `period`. Null means no limit.
type RateSettings struct {
	// The maximum number of automatic assignments per member, from 1 to 1000. Required unless
	// `agents` is set, in which case omitting it leaves the other members without a limit.
	Limit uint32 `json:"limit" cbor:"1,keyasint"`
	// The length of the sliding window in seconds, from 1 to 2678400 (31 days).
	WindowSeconds uint32 `json:"window_seconds" cbor:"2,keyasint"`
	// The calendar period of a quota, in the team's `time_zone`: `day`, `week` (from Monday) or
	// `month`.
	Period string `json:"period" cbor:"110,keyasint,omitempty" since:"8"`
	// Limits for individual agents, by agent id, that override `limit`. Each is from 1 to 1000.
	Agents map[store.AgentID]uint32 `json:"agents" cbor:"111,keyasint,omitempty" since:"8"`

	// LongWindow makes a window beyond shortWindowSeconds require feature level 8.
	LongWindow bool `json:"-" cbor:"112,keyasint,omitempty" since:"8"`
}

func (r *RateSettings) check(c *store.Checker) {
	if r == nil {
		return
	}
	if r.Limit != 0 || len(r.Agents) == 0 {
		checkAtLeastOne(c, "/rate/limit", r.Limit, MaxRateLimit)
	}
	c.OneOf("/rate/period", r.Period, store.PeriodNames[1:]...)
	switch {
	case r.Period == "":
		checkAtLeastOne(c, "/rate/window_seconds", r.WindowSeconds, MaxRateWindowSeconds)
	case r.WindowSeconds != 0:
		c.Add("/rate/period", "ambiguous", "a rate has either a period or a sliding window; set period or window_seconds to null")
	}
	checkAgentLimits(c, "/rate/agents", r.Agents, MaxRateLimit)
}

// checkAtLeastOne checks that n is from 1 to most. It reports 0 as a missing field.
func checkAtLeastOne(c *store.Checker, pointer string, n, limit uint32) {
	switch {
	case n == 0:
		c.Add(pointer, "required", "a value from 1 to %d is required; omit rate for no rate limit", limit)
	case n > limit:
		c.Add(pointer, "out_of_range", "%d is out of range; it must be from 1 to %d", n, limit)
	}
}

// withoutDefaults returns the settings with LongWindow derived from the window.
func (r *RateSettings) withoutDefaults() *RateSettings {
	if r == nil {
		return nil
	}
	marked := *r
	marked.LongWindow = r.WindowSeconds > shortWindowSeconds
	return &marked
}

// resolve converts the settings to a Rate and reports unknown agents to c.
func (r *RateSettings) resolve(s *store.State, c *store.Checker) store.Rate {
	if r == nil {
		return store.Rate{}
	}
	return store.Rate{Limit: r.Limit, WindowMs: int64(r.WindowSeconds) * 1000, Period: store.PeriodNamed(r.Period),
		Agents: resolveAgentLimits(s, c, "/rate/agents", r.Agents)}
}
