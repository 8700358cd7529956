package fsm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// ServiceLevelSettings is a service level target, such as "80% answered within 120 seconds". It
// applies to the first reply to a new or returning customer, to the assignment of a lead, and
// optionally to later replies.
//
// It is the input form of ServiceLevel.
type ServiceLevelSettings struct {
	// The share of customers to answer in time, from 1 to 100. The default is 80.
	Percent *uint32 `json:"percent" cbor:"1,keyasint,omitempty"`
	// The time allowed for the first reply, from 1 second to 30 days. Required.
	WithinSeconds uint32 `json:"within_seconds" cbor:"2,keyasint"`
	// Which time counts: `always` (the default), `inbox` for the inbox's office hours, or the id
	// of a schedule for the time that it is open.
	Hours string `json:"hours" cbor:"3,keyasint,omitempty"`
	// The time allowed for each later reply, from 1 second to 30 days. It counts from the customer's
	// first unanswered message. If omitted, later replies have no target.
	NextWithinSeconds *uint32 `json:"next_within_seconds" cbor:"184,keyasint,omitempty" since:"10"`
	// Other times for higher priorities, at most 9. Each entry applies from its priority up to that
	// of the next entry.
	ByPriority []PriorityTargetSettings `json:"by_priority" cbor:"183,keyasint,omitempty" since:"10"`
}

// PriorityTargetSettings is the time allowed for conversations of at least a given priority.
type PriorityTargetSettings struct {
	// The lowest priority that the entry applies to, from 1 to 9. Required.
	Priority uint8 `json:"priority" cbor:"1,keyasint"`
	// The time allowed for the first reply, from 1 second to 30 days. Required.
	WithinSeconds uint32 `json:"within_seconds" cbor:"2,keyasint"`
	// The time allowed for each later reply, from 1 second to 30 days. If omitted, that of the lower
	// priorities applies.
	NextWithinSeconds *uint32 `json:"next_within_seconds" cbor:"3,keyasint,omitempty"`
}

// DefaultServiceLevelPercent is the percentage of a target that does not specify one.
const DefaultServiceLevelPercent = 80

func (t *ServiceLevelSettings) check(c *store.Checker) {
	if t == nil {
		return
	}
	if n := t.Percent; n != nil && (*n < 1 || *n > 100) {
		c.Add("/service_level/percent", "out_of_range", "%d is out of range; it must be from 1 to %d", *n, 100)
	}
	c.Seconds("/service_level/within_seconds", &t.WithinSeconds, 1)
	c.Seconds("/service_level/next_within_seconds", t.NextWithinSeconds, 1)
	if t.Hours != "" {
		c.ID("/service_level/hours", t.Hours)
	}
	checkPriorityTargets(c, t.ByPriority)
}

func checkPriorityTargets(c *store.Checker, targets []PriorityTargetSettings) {
	if len(targets) > store.MaxPriority {
		c.Add("/service_level/by_priority", "too_many", "%d items, but at most %d are allowed", len(targets), store.MaxPriority)
		return
	}
	for i, target := range targets {
		at := fmt.Sprintf("/service_level/by_priority/%d", i)
		switch {
		case target.Priority < 1 || target.Priority > store.MaxPriority:
			c.Add(at+"/priority", "out_of_range", "%d is out of range; it must be from 1 to %d", target.Priority, store.MaxPriority)
		case slices.ContainsFunc(targets[:i], func(other PriorityTargetSettings) bool { return other.Priority == target.Priority }):
			c.Add(at+"/priority", "duplicate", "priority %d is listed twice; remove one entry", target.Priority)
		}
		c.Seconds(at+"/within_seconds", &target.WithinSeconds, 1)
		c.Seconds(at+"/next_within_seconds", target.NextWithinSeconds, 1)
	}
}

// checkSchedule reports an unknown schedule.
func (t *ServiceLevelSettings) checkSchedule(s *store.State, c *store.Checker) {
	if t == nil {
		return
	}
	if _, ok := store.ClockNamed(s, t.Hours); !ok {
		c.Add("/service_level/hours", "unknown_schedule", "there is no schedule %q; create it first", t.Hours)
	}
}

func (t *ServiceLevelSettings) resolve(s *store.State) store.ServiceLevel {
	if t == nil {
		return store.ServiceLevel{}
	}
	clock, _ := store.ClockNamed(s, t.Hours)
	level := store.ServiceLevel{Percent: uint8(store.ValueOr(t.Percent, DefaultServiceLevelPercent)), WithinMs: int64(t.WithinSeconds) * 1000, Clock: clock}
	level.NextWithinMs = int64(store.ValueOr(t.NextWithinSeconds, 0)) * 1000
	for _, target := range t.ByPriority {
		level.ByPriority = append(level.ByPriority, store.PriorityTarget{Priority: target.Priority, WithinMs: int64(target.WithinSeconds) * 1000,
			NextWithinMs: int64(store.ValueOr(target.NextWithinSeconds, 0)) * 1000})
	}
	slices.SortFunc(level.ByPriority, func(a, b store.PriorityTarget) int { return cmp.Compare(a.Priority, b.Priority) })
	return level
}

// ServiceLevelOf returns the target for conversations in an inbox and team. The inbox's target
// takes precedence, because customers' expectations depend on the channel.
func ServiceLevelOf(s *store.State, inbox store.InboxHandle, team store.TeamHandle) store.ServiceLevel {
	ofInbox, _ := s.Inboxes.Get(inbox)
	ofTeam, _ := s.Teams.Get(team)
	if ofTeam.Removed || ofInbox.ServiceLevel.WithinMs != 0 {
		return ofInbox.ServiceLevel
	}
	return ofTeam.ServiceLevel
}

// serviceLevelsUsingSchedule describes the targets that use a schedule.
func serviceLevelsUsingSchedule(s *store.State, schedule store.ScheduleHandle) store.SentenceList {
	return serviceLevelsMatchingClock(s, func(clock store.ScheduleHandle) bool { return clock == schedule })
}

// serviceLevelsMatchingClock describes the targets that count working hours on a matching clock.
func serviceLevelsMatchingClock(s *store.State, matches func(clock store.ScheduleHandle) bool) (list store.SentenceList) {
	for team := range s.Teams.All() {
		if clock := team.ServiceLevel.Clock; clock != 0 && !team.Removed && matches(clock) {
			list = append(list, store.Say("in the service level of team %q", team.ID))
		}
	}
	for inbox := range s.Inboxes.All() {
		if clock := inbox.ServiceLevel.Clock; clock != 0 && !inbox.Removed && matches(clock) {
			list = append(list, store.Say("in the service level of inbox %q", inbox.ID))
		}
	}
	return list
}
