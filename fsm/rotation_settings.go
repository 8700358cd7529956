package fsm

import "github.com/rondohq/rondo/rotation"

// A Rotation is the stored form of a team's rotation settings.
type Rotation struct {
	Strategy        Strategy        `cbor:"1,keyasint"`
	Order           Order           `cbor:"2,keyasint"`
	AssignTo        rotation.Policy `cbor:"3,keyasint"`
	Per             Per             `cbor:"4,keyasint"`
	FallbackChain                   // CBOR keys 5, 6 and 20 to 22
	DrainBurst      uint32          `cbor:"7,keyasint"` // 0: no limit
	DrainIntervalMs int64           `cbor:"8,keyasint"`
	AlertAfterMs    int64           `cbor:"9,keyasint"` // 0: never
	OnReturn        OnReturn        `cbor:"23,keyasint,omitempty"`
	ExcludeTags     []string        `cbor:"24,keyasint,omitempty"` // sorted
	LeastOpenBy     LeastOpenBy     `cbor:"31,keyasint,omitempty"`
	IgnoreCapacity  bool            `cbor:"30,keyasint,omitempty"` // ignore limits on open conversations
	OfferMs         int64           `cbor:"32,keyasint,omitempty"` // how long an offer stays open; 0: assign directly
	OfferPauseMs    int64           `cbor:"33,keyasint,omitempty"` // delay before a new round of offers; 0: the default

	Totals Totals `cbor:"110,keyasint,omitzero" since:"8"`
}

// drains reports whether returning agents take queued conversations in batches.
func (r Rotation) drains() bool { return r.DrainBurst > 0 }

// The defaults of RotationSettings.
const (
	DefaultDrainBurst           = 3
	DefaultDrainIntervalSeconds = 60
	DefaultAlertAfterSeconds    = 300
)

// RotationSettings is how a team distributes conversations. Omitted fields take their defaults:
// round robin among available members in name order, with conversations queued when no one is
// available.
type RotationSettings struct {
	// How the next member is picked: `round_robin` (the default), `least_open` (the member with the
	// fewest open conversations), `weighted` (in proportion to each member's `weight`) or
	// `fewest_given` (the member with the fewest assignments in the current `period`).
	Strategy string `json:"strategy" cbor:"1,keyasint,omitempty" since:"fewest_given=8"`
	// The order of the ring: `name` (the default), `list` (as listed in `members`) or
	// `least_recently_assigned`, which cannot be combined with the `weighted` strategy.
	Order string `json:"order" cbor:"2,keyasint,omitempty"`
	// Which members are eligible, by presence: `available` (the default), `not_away` (any status
	// except away) or `anyone`.
	AssignTo string `json:"assign_to" cbor:"3,keyasint,omitempty"`
	// Whether the team has one ring (`team`, the default) or one ring per inbox (`inbox`).
	Per string `json:"per" cbor:"4,keyasint,omitempty"`
	// What happens when no member is eligible. By default, the conversation waits in the queue.
	Fallback *FallbackSettings `json:"fallback" cbor:"5,keyasint,omitempty"`
	// How many queued conversations a returning member is assigned at once, up to 2000. The default
	// is 3, and 0 means no limit.
	DrainBurst *uint32 `json:"drain_burst" cbor:"6,keyasint,omitempty"`
	// How long until a returning member can be assigned one more queued conversation, from 1
	// second to 30 days. The default is 60.
	DrainIntervalSeconds *uint32 `json:"drain_interval_seconds" cbor:"7,keyasint,omitempty"`
	// How long the oldest queued conversation can wait before a `queue.alert` event, up to 30 days.
	// The default is 300, and 0 disables the alert.
	AlertAfterSeconds *uint32 `json:"alert_after_seconds" cbor:"8,keyasint,omitempty"`
	// What a returning member gets: their regular turn (`wait_turn`, the default) or, once, the
	// next conversation that they can take (`next`).
	OnReturn string `json:"on_return" cbor:"20,keyasint,omitempty"`
	// Conversations with any of these tags are not assigned automatically and must be claimed. At
	// most 32.
	ExcludeTags []string `json:"exclude_tags" cbor:"21,keyasint,omitempty"`
	// Which open conversations the `least_open` strategy counts: all of the agent's (`overall`, the
	// default), those in this `team`, or those in the conversation's `inbox`.
	LeastOpenBy string `json:"least_open_by" cbor:"31,keyasint,omitempty"`
	// Whether the rotation skips members who are at capacity. The default is true.
	RespectCapacity *bool `json:"respect_capacity" cbor:"30,keyasint,omitempty"`
	// How long a member has to accept a conversation, from 5 to 3600 seconds. If set, conversations
	// are offered, and are assigned only on acceptance. The default, 0, assigns them directly.
	OfferSeconds *uint32 `json:"offer_seconds" cbor:"32,keyasint,omitempty"`
	// How long to wait before a new round of offers when no eligible member accepted and there is
	// no fallback, from 1 second to 30 days. The default is 60.
	OfferPauseSeconds *uint32 `json:"offer_pause_seconds" cbor:"33,keyasint,omitempty"`

	// The calendar period over which `fewest_given` evens out totals, in the team's `time_zone`:
	// `day`, `week` (from Monday) or `month` (the default).
	Period string `json:"period" cbor:"110,keyasint,omitempty" since:"8"`
	// Whether `fewest_given` counts the team's conversations that were claimed or assigned manually.
	// The default is true.
	CountManual *bool `json:"count_manual" cbor:"111,keyasint,omitempty" since:"8"`
	// Whether `fewest_given` counts the team's conversations that went to a contact's owner or last
	// assignee. The default is true.
	CountOwned *bool `json:"count_owned" cbor:"112,keyasint,omitempty" since:"8"`
	// How many assignments a member can catch up on under `fewest_given`, for example after leave,
	// from 1 to 1000. The default is 5.
	MaxCatchUp *uint32 `json:"max_catch_up" cbor:"113,keyasint,omitempty" since:"8"`
}

func (r *RotationSettings) check(c *checker) {
	if r == nil {
		return
	}
	c.oneOf("/rotation/strategy", r.Strategy, strategies...)
	c.oneOf("/rotation/order", r.Order, orders...)
	c.oneOf("/rotation/least_open_by", r.LeastOpenBy, leastOpenBys...)
	if r.Strategy == Weighted.String() && r.Order == OrderLeastRecent.String() {
		c.add("/rotation/order", "ambiguous", "the weighted strategy cannot be combined with this order; use the order name or list, or the strategy round_robin")
	}
	c.oneOf("/rotation/assign_to", r.AssignTo, "available", "not_away", "anyone")
	c.oneOf("/rotation/per", r.Per, pers...)
	c.seconds("/rotation/drain_interval_seconds", r.DrainIntervalSeconds, 1)
	c.seconds("/rotation/alert_after_seconds", r.AlertAfterSeconds, 0)
	if r.DrainBurst != nil && *r.DrainBurst > MaxMembers {
		c.add("/rotation/drain_burst", "too_large", "%d is too large; the maximum is %d, and 0 means no limit", *r.DrainBurst, MaxMembers)
	}
	checkOffers(c, r)
	r.checkTotals(c)
	c.oneOf("/rotation/on_return", r.OnReturn, onReturns...)
	checkTags(c, "/rotation/exclude_tags", r.ExcludeTags)
	r.Fallback.check(c)
}

func (c *checker) seconds(pointer string, n *uint32, least uint32) {
	if n != nil && (*n < least || *n > MaxSeconds) {
		c.add(pointer, "out_of_range", "%d is out of range; it must be from %d to %d", *n, least, MaxSeconds)
	}
}

// resolve converts the settings to a Rotation. They must have passed check, and their references
// must exist.
func (r *RotationSettings) resolve(s *State) Rotation {
	if r == nil {
		r = &RotationSettings{}
	}
	strategy, _ := numberOf(strategies, r.Strategy)
	order, _ := numberOf(orders, r.Order)
	per, _ := numberOf(pers, r.Per)
	policy, _ := rotation.ParsePolicy(r.AssignTo)
	by, _ := numberOf(leastOpenBys, r.LeastOpenBy)
	onReturn, _ := numberOf(onReturns, r.OnReturn)
	return Rotation{
		Strategy:        Strategy(strategy),
		Order:           Order(order),
		AssignTo:        policy,
		Per:             Per(per),
		FallbackChain:   r.Fallback.resolve(s),
		DrainBurst:      valueOr(r.DrainBurst, DefaultDrainBurst),
		DrainIntervalMs: int64(valueOr(r.DrainIntervalSeconds, DefaultDrainIntervalSeconds)) * 1000,
		AlertAfterMs:    int64(valueOr(r.AlertAfterSeconds, DefaultAlertAfterSeconds)) * 1000,
		OnReturn:        OnReturn(onReturn),
		ExcludeTags:     sortedTags(r.ExcludeTags),
		LeastOpenBy:     LeastOpenBy(by),
		IgnoreCapacity:  r.RespectCapacity != nil && !*r.RespectCapacity,
		OfferMs:         int64(valueOr(r.OfferSeconds, 0)) * 1000,
		OfferPauseMs:    r.offerPauseMs(),
		Totals:          r.totals(),
	}
}

func valueOr(p *uint32, otherwise uint32) uint32 {
	if p == nil {
		return otherwise
	}
	return *p
}
