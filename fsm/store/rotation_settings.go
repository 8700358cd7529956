package store

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// A Rotation is the stored form of a team's rotation settings.
type Rotation struct {
	Strategy        Strategy        `cbor:"1,keyasint"`
	Order           RingOrder       `cbor:"2,keyasint"`
	AssignTo        rotation.Policy `cbor:"3,keyasint"`
	Per             RingScope       `cbor:"4,keyasint"`
	FallbackChain                   // CBOR keys 5, 6 and 20 to 22
	DrainBurst      uint32          `cbor:"7,keyasint"` // 0: no limit
	DrainIntervalMs int64           `cbor:"8,keyasint"`
	AlertAfterMs    int64           `cbor:"9,keyasint"` // 0: never
	OnReturn        ReturnPolicy    `cbor:"23,keyasint,omitempty"`
	ExcludeTags     []string        `cbor:"24,keyasint,omitempty"` // sorted
	LeastOpenBy     LeastOpenScope  `cbor:"31,keyasint,omitempty"`
	IgnoreCapacity  bool            `cbor:"30,keyasint,omitempty"` // ignore limits on open conversations
	OfferMs         int64           `cbor:"32,keyasint,omitempty"` // how long an offer stays open; 0: assign directly
	OfferPauseMs    int64           `cbor:"33,keyasint,omitempty"` // delay before a new round of offers; 0: the default

	Totals TotalsSettings `cbor:"110,keyasint,omitzero" since:"8"`

	PauseAfterMissed uint32 `cbor:"181,keyasint,omitempty" since:"10"` // expired offers in a row; 0: never
}

// DrainsInBatches reports whether returning agents take queued conversations in batches.
func (r Rotation) DrainsInBatches() bool { return r.DrainBurst > 0 }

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
	Strategy string `json:"strategy" cbor:"1,keyasint,omitempty" enum:"strategy"`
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
	// How much working time a customer can wait for an assignee before a `queue.alert` event, up to 30 days.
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
	// After how many expired offers in a row an agent is paused, up to 100. A paused agent is away,
	// with the reason `missed_offers`, and is notified. The default, 0, never pauses anyone.
	PauseAfterMissed uint32 `json:"pause_after_missed" cbor:"181,keyasint,omitempty" since:"10"`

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

// Check adds the validation errors of the value to the checker.
func (r *RotationSettings) Check(c *Validator) {
	if r == nil {
		return
	}
	c.CheckOneOf("/rotation/strategy", r.Strategy, StrategyNames...)
	c.CheckOneOf("/rotation/order", r.Order, OrderNames...)
	c.CheckOneOf("/rotation/least_open_by", r.LeastOpenBy, LeastOpenByNames...)
	if r.Strategy == Weighted.String() && r.Order == OrderLeastRecent.String() {
		c.Add("/rotation/order", "ambiguous", "the weighted strategy cannot be combined with this order; use the order name or list, or the strategy round_robin")
	}
	c.CheckOneOf("/rotation/assign_to", r.AssignTo, "available", "not_away", "anyone")
	c.CheckOneOf("/rotation/per", r.Per, RingScopeNames...)
	c.CheckSeconds("/rotation/drain_interval_seconds", r.DrainIntervalSeconds, 1)
	c.CheckSeconds("/rotation/alert_after_seconds", r.AlertAfterSeconds, 0)
	if r.DrainBurst != nil && *r.DrainBurst > MaxMembers {
		c.Add("/rotation/drain_burst", "too_large", "%d is too large; the maximum is %d, and 0 means no limit", *r.DrainBurst, MaxMembers)
	}
	checkOffers(c, r)
	r.checkTotals(c)
	c.CheckOneOf("/rotation/on_return", r.OnReturn, returnPolicyNames...)
	CheckTags(c, "/rotation/exclude_tags", r.ExcludeTags)
	r.Fallback.check(c)
}

// CheckSeconds validates an optional duration between least and MaxSeconds.
func (c *Validator) CheckSeconds(pointer string, n *uint32, minimum uint32) {
	if n != nil && (*n < minimum || *n > MaxSeconds) {
		c.Add(pointer, "out_of_range", "%d is out of range; it must be from %d to %d", *n, minimum, MaxSeconds)
	}
}

// Resolve converts the settings to a Rotation. They must have passed check, and their references
// must exist.
func (r *RotationSettings) Resolve(s *State) Rotation {
	if r == nil {
		r = &RotationSettings{}
	}
	strategy, _ := EnumValue(StrategyNames, r.Strategy)
	order, _ := EnumValue(OrderNames, r.Order)
	per, _ := EnumValue(RingScopeNames, r.Per)
	policy, _ := rotation.ParsePolicy(r.AssignTo)
	by, _ := EnumValue(LeastOpenByNames, r.LeastOpenBy)
	onReturn, _ := EnumValue(returnPolicyNames, r.OnReturn)
	return Rotation{
		Strategy:        Strategy(strategy),
		Order:           RingOrder(order),
		AssignTo:        policy,
		Per:             RingScope(per),
		FallbackChain:   r.Fallback.resolve(s),
		DrainBurst:      ValueOr(r.DrainBurst, DefaultDrainBurst),
		DrainIntervalMs: int64(ValueOr(r.DrainIntervalSeconds, DefaultDrainIntervalSeconds)) * 1000,
		AlertAfterMs:    int64(ValueOr(r.AlertAfterSeconds, DefaultAlertAfterSeconds)) * 1000,
		OnReturn:        ReturnPolicy(onReturn),
		ExcludeTags:     SortedTags(r.ExcludeTags),
		LeastOpenBy:     LeastOpenScope(by),
		IgnoreCapacity:  r.RespectCapacity != nil && !*r.RespectCapacity,
		OfferMs:         int64(ValueOr(r.OfferSeconds, 0)) * 1000,
		OfferPauseMs:    r.offerPauseMs(),
		Totals:          r.totals(),

		PauseAfterMissed: r.PauseAfterMissed,
	}
}

// ValueOr returns *p, or otherwise if p is nil.
func ValueOr(p *uint32, otherwise uint32) uint32 {
	if p == nil {
		return otherwise
	}
	return *p
}

// A LeastOpenScope selects which of an agent's open conversations the least_open strategy counts.
type LeastOpenScope uint8

const (
	LeastOpenOverall LeastOpenScope = iota // all of them
	LeastOpenByTeam                        // those in the team
	LeastOpenByInbox                       // those in the conversation's inbox
)

// LeastOpenByNames holds the API names of the values, indexed by their stored numbers.
var LeastOpenByNames = []string{"overall", "team", "inbox"}

func (b LeastOpenScope) String() string { return enumName(LeastOpenByNames, int(b)) }

// PicksLowest reports whether the strategy picks the member with the lowest score; see ScoreFunc.
func (s Strategy) PicksLowest() bool { return s == LeastOpen || s == FewestGiven }

// ScoreFunc returns a function that gives an agent's level under fewest_given, and otherwise their
// open conversations as the team's LeastOpenBy specifies.
func (s *State) ScoreFunc(team Team, inbox InboxHandle) func(agent uint32) uint32 {
	if team.Rotation.Strategy == FewestGiven {
		return s.levelFunc(team)
	}
	at := LoadKey{}
	switch team.Rotation.LeastOpenBy {
	case LeastOpenByTeam:
		at.Team = team.Handle
	case LeastOpenByInbox:
		at.Inbox = inbox
	default:
	}
	return func(agent uint32) uint32 {
		at.Agent = AgentHandle(agent)
		return s.OpenConversationLoad(at)
	}
}

// The following declarations convert the options of a rule's "assign to a team" step into constraints on the
// team's rotation. It is the only rule code that uses PolicyOverride.

// A RuleConstraints holds a rule's constraints on the assignee, in addition to the conversation's own
// requirements. It applies only while the conversation's home is the team that the rule chose,
// so a transfer to another team lifts it.
type RuleConstraints struct {
	Team     TeamHandle     `cbor:"1,keyasint,omitempty"`
	Requires Requirement    `cbor:"2,keyasint,omitzero"`
	Override PolicyOverride `cbor:"3,keyasint,omitzero"`

	OwnerFirst bool `cbor:"4,keyasint,omitempty" since:"13"` // in the team's queue, an owner takes precedence over the rule
	// BacksUpOwner says that an owner got the conversation instead of the team, and is tried first whenever it is routed.
	BacksUpOwner bool `cbor:"20,keyasint,omitempty" since:"13"`
	// PickedOutsideHours says that the rule chose the team, and left the conversation to the inbox's office hours.
	PickedOutsideHours bool `cbor:"21,keyasint,omitempty" since:"14"`
}

// ruleConstraints returns the RuleConstraints that currently applies to c.
func (c *Conversation) ruleConstraints() RuleConstraints {
	if c.Constraints == nil || c.Constraints.Team != c.HomeTeam {
		return RuleConstraints{}
	}
	return *c.Constraints
}

// PolicyOverride returns the policy override that currently applies to c.
func (c *Conversation) PolicyOverride() PolicyOverride {
	if c.Constraints == nil {
		return PolicyOverride{}
	}
	return c.ruleConstraints().Override
}

// EffectiveRequirement returns what c requires of its assignee now, after any relaxation.
func (c *Conversation) EffectiveRequirement() Requirement {
	if c.Constraints == nil && len(c.Requires.Skills) == 0 {
		return c.Requires
	}
	return c.StatedRequirement().relaxedAfter(c.Relaxation.OrZero().Seconds)
}

// StatedRequirement combines the requirements of c and of a rule. Where both set one, the rule's
// wins, except that the agents whom either excludes are excluded.
func (c *Conversation) StatedRequirement() Requirement {
	if c.Constraints == nil {
		return c.Requires
	}
	r := c.ruleConstraints().Requires
	r.Language, r.Region, r.Skill = cmp.Or(r.Language, c.Requires.Language), cmp.Or(r.Region, c.Requires.Region), cmp.Or(r.Skill, c.Requires.Skill)
	if len(r.Skills) == 0 {
		r.Skills = c.Requires.Skills
	}
	for _, id := range c.Requires.Not {
		if !slices.Contains(r.Not, id) {
			r.Not = append(slices.Clip(r.Not), id)
		}
	}
	return r
}

// Contact properties that a step can require the agent to match.
const (
	matchLanguage = "language"
	matchRegion   = "region"
)

// RequirementFor returns the step's requirements for a contact. A property that the contact lacks is
// not required.
func (a *AssignStep) RequirementFor(contact Contact) Requirement {
	r := a.Requires.OrZero()
	for _, match := range a.Match {
		switch match {
		case matchLanguage:
			r.Language = cmp.Or(r.Language, contact.Language)
		case matchRegion:
			r.Region = cmp.Or(r.Region, contact.Region)
		}
	}
	return r
}

// A RosterWeight is the number of turns per lap of an agent, or of each member of a group. Only the
// weighted strategy uses it.
type RosterWeight struct {
	_ struct{} `cbor:",toarray"`
	RosterEntry
	Weight uint8
}

// WeightOf returns the configured weight of a roster entry.
func (t Team) WeightOf(p RosterEntry) uint32 {
	for _, w := range t.Weights {
		if w.RosterEntry == p {
			return uint32(w.Weight)
		}
	}
	return 1
}

// WeightsWith returns the team's weights with the agent's set to weight. A nil weight changes
// nothing.
func (t Team) WeightsWith(agent AgentHandle, weight *uint32) []RosterWeight {
	own := RosterEntry{Agent: agent}
	if weight == nil || t.WeightOf(own) == *weight {
		return t.Weights
	}
	weights := slices.DeleteFunc(slices.Clone(t.Weights), func(w RosterWeight) bool { return w.RosterEntry == own })
	if *weight > 1 {
		weights = append(weights, RosterWeight{RosterEntry: own, Weight: uint8(*weight)})
	}
	return NilIfEmpty(weights)
}
