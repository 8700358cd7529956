package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Limits of presence settings.
const (
	MinLeaseSeconds = 10
	MaxLeaseSeconds = 3600
	MaxPlans        = 20 // per agent

	// MaxPlanMs is how far in the future from and until may be: a year plus a margin, so that
	// the same date next year is always accepted.
	MaxPlanMs = 367 * 24 * 3600 * 1000
)

// PutPresence sets an agent's presence, which determines in all teams whether the agent receives
// conversations. Assigned conversations stay with the agent unless a team's `when_away` says
// otherwise, and no position in a rotation changes.
//
// Without From, the change applies immediately and leaves any plan in place. With From, it
// plans the change. For what happens at Until, see presenceAfterAbsence.
type PutPresence struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
	// The new status: `available`, `away`, `unavailable` or `in_break`. Required.
	Status string `json:"status" cbor:"2,keyasint"`
	// A free-text reason, at most 200 characters.
	Reason string `json:"reason" cbor:"3,keyasint,omitempty"`
	// When the status takes effect, in RFC 3339, at most a year ahead. The change is added to the planned changes,
	// of which there can be 20, and replaces one with the same `from`. If omitted, the status applies now and planned changes are kept.
	From string `json:"from" cbor:"4,keyasint,omitempty"`
	// When the absence ends, in RFC 3339, at most a year ahead. Not allowed with `available`. The
	// agent then returns to the previous status, or to the status set by their shift; with a
	// lease, the agent becomes available at the next heartbeat. A shift never cuts short an
	// absence that has an end.
	Until string `json:"until" cbor:"5,keyasint,omitempty"`
	// The heartbeat lease, from 10 to 3600 seconds. While the agent is available, their client
	// must send a heartbeat this often, or the agent becomes unavailable until the next one. If
	// omitted, presence does not depend on a client.
	LeaseSeconds *uint32 `json:"lease_seconds" cbor:"6,keyasint,omitempty"`
	// The id of the agent who, during the absence, receives the conversations that would go to
	// this agent without a turn: as owner, last assignee or default assignee, or by name from a
	// rule, fallback or escalation. Not allowed with `available`.
	Deputy store.AgentID `json:"deputy" cbor:"7,keyasint,omitempty" since:"3"`
	// Whether other time off stays in force. The default is true: a shorter absence, or one without an end, keeps the end and the
	// deputy of the current time off. If false, the request replaces the current absence or, with `from`, the next planned change.
	KeepPlans *bool `json:"keep_plans" cbor:"240,keyasint,omitempty" since:"11"`
	// Whether the absence lasts until further notice. Otherwise the agent's next shift ends an absence that has no `until`.
	// Not allowed with `until` or `available`. An indefinite absence lasts until a request makes the agent available,
	// gives the same status an `until`, or sets this field to false without `from`.
	Indefinite *bool `json:"indefinite" cbor:"241,keyasint,omitempty" since:"13"`
}

// Validate implements Command.
func (c PutPresence) Validate() error {
	var check store.Validator
	check.CheckID("/agent", string(c.Agent))
	check.CheckText("/reason", c.Reason, store.MaxReasonRunes)
	if c.Status == "" {
		check.Add("/status", "required", "a status is required: available, away, unavailable or in_break")
	}
	check.CheckOneOf("/status", c.Status, "available", "away", "unavailable", "in_break")
	checkTime(&check, "/from", c.From)
	checkTime(&check, "/until", c.Until)
	checkIndefinite(&check, c.isIndefinite(), c.Until)
	if c.Until != "" && c.Status == "available" {
		check.Add("/until", "unexpected", `until sets the end of an absence; to end availability at a given time, send another status with "from"`)
	}
	if c.isIndefinite() && c.Status == "available" {
		check.Add("/indefinite", "unexpected", "only an absence can be indefinite; omit the field")
	}
	if c.Deputy != "" {
		check.CheckID("/deputy", string(c.Deputy))
	}
	if c.Deputy != "" && c.Status == "available" {
		check.Add("/deputy", "unexpected", "only an absent agent can have a deputy; omit the field")
	}
	if n := c.LeaseSeconds; n != nil && (*n < MinLeaseSeconds || *n > MaxLeaseSeconds) {
		check.Add("/lease_seconds", "out_of_range", "%d is out of range; it must be from %d to %d", *n, MinLeaseSeconds, MaxLeaseSeconds)
	}
	return check.Err()
}

func (c PutPresence) isIndefinite() bool { return c.Indefinite != nil && *c.Indefinite }

func checkIndefinite(c *store.Validator, indefinite bool, until string) {
	if indefinite && until != "" {
		c.Add("/indefinite", "ambiguous", "an indefinite absence has no end; specify only one of indefinite and until")
	}
}

func checkTime(c *store.Validator, pointer, s string) {
	if ms, err := parseTime(s); err != nil || s != "" && ms <= 0 {
		c.Add(pointer, "format", "invalid time; use RFC 3339, such as 2026-11-21T09:14:02Z")
	}
}

func (c PutPresence) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	}
	fromMs, untilMs, err := c.parseTimes(tx.NowMs)
	if err != nil {
		return store.Result{}, err
	}

	deputy, err := resolveDeputy(tx.State, agent.Handle, c.Deputy)
	if err != nil {
		return store.Result{}, err
	}

	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}
	status, _ := rotation.ParseStatus(c.Status)
	leaseMs := int64(store.ValueOr(c.LeaseSeconds, 0)) * 1000
	keepsPlans := tx.Has(feature.TimeOffStays)
	if c.KeepPlans != nil {
		keepsPlans = *c.KeepPlans
	}
	if fromMs > 0 {
		if isAutomatic(agent.Presence.Lease, leaseMs) {
			leaseMs = 0 // the team's setting may have changed by then
		}
		plan := store.PlannedPresence{
			Status: status, Reason: c.Reason, FromMs: fromMs, UntilMs: untilMs, LeaseMs: leaseMs, By: tx.actor, Deputy: deputy,
			Indefinite: c.isIndefinite(),
		}
		return result, tx.addPlan(agent, plan, keepsPlans)
	}
	if agent.Suspended && status == rotation.StatusAvailable && tx.Has(feature.SuspendedStayAbsent) {
		return store.Result{}, suspendedRejection(store.NotPermitted, agent)
	}
	next := store.Presence{Status: status, Reason: c.Reason, By: tx.actor, UntilMs: untilMs, Lease: tx.newLease(leaseMs), Deputy: deputy}
	next.Indefinite = c.isIndefinite() || c.Indefinite == nil && staysIndefinite(agent.Presence, next)
	if next.Indefinite && c.Indefinite == nil && status == rotation.StatusUnavailable && agent.Presence.Status == rotation.StatusAway {
		next.Status = tx.offDutyStatus(&agent) // signing off must not put a sick agent back into a rotation
	}
	next.Before = tx.statusesToRestore(effectivePresence(tx.State, &agent), next, false)
	if tx.Has(feature.LeaveCalendars) {
		next = tx.keepFollowingCalendar(agent.Presence, next)
	}
	keepsTimeOff := keepsPlans && tx.Has(feature.TimeOffStays)
	if keepsTimeOff {
		next = tx.keepTimeOff(agent.Presence, next, status == rotation.StatusUnavailable)
	}
	if c.Indefinite != nil {
		next.Before = store.NilIfEmpty(slices.DeleteFunc(slices.Clone(next.Before), func(p store.PreviousPresence) bool { return p.Indefinite }))
	}
	changesReturn := keepsTimeOff && !slices.Equal(agent.Presence.Before, next.Before)
	if hasPresence(tx.State, &agent, next) && !changesReturn {
		tx.renewLease(agent)
		return result, nil
	}
	tx.setPresence(agent, next, "")
	return result, nil
}

// parseTimes parses From and Until, and rejects times in the past or too far in the future.
func (c PutPresence) parseTimes(nowMs int64) (fromMs, untilMs int64, err error) {
	fromMs, _ = parseTime(c.From)
	untilMs, _ = parseTime(c.Until)
	var check store.Validator
	checkFutureTime(&check, "/from", fromMs, nowMs, "the time is in the past; omit it to apply the change now")
	checkFutureTime(&check, "/until", untilMs, nowMs, "the time is in the past; omit it if the end is unknown")
	if fromMs > 0 && untilMs > 0 && untilMs <= fromMs {
		check.Add("/until", "order", "must be later than from")
	}
	return fromMs, untilMs, check.Err()
}

// checkFutureTime rejects a time that is too far in the future or, with the message in format, in the
// past. An ms of 0 means no time was given.
func checkFutureTime(c *store.Validator, pointer string, ms, nowMs int64, format string, args ...any) {
	switch {
	case ms == 0:
	case ms <= nowMs:
		c.Add(pointer, "past", format, args...)
	case ms > nowMs+MaxPlanMs:
		c.Add(pointer, "too_far", "the time is more than a year in the future")
	}
}

// parseFutureTime parses an optional end time and checks that it is in the future.
func (tx *Tx) parseFutureTime(pointer, text string) (ms int64, err error) {
	ms, _ = parseTime(text)
	var check store.Validator
	checkFutureTime(&check, pointer, ms, tx.NowMs, "the time is in the past; omit it if the end is unknown")
	return ms, check.Err()
}

// addPlan plans a presence. It replaces a plan with the same start and, unless keepNext is set, the next plan.
func (tx *Tx) addPlan(agent store.Agent, plan store.PlannedPresence, keepNext bool) error {
	plans := slices.DeleteFunc(agent.Plans(), func(p store.PlannedPresence) bool {
		return p.FromMs == plan.FromMs || !keepNext && p == agent.Plan
	})
	if len(plans) >= MaxPlans {
		return store.Reject(store.ListFull, "agent %q already has the maximum of %d planned changes; cancel one first", agent.ID, MaxPlans)
	}
	plans = append(plans, plan)
	slices.SortFunc(plans, func(a, b store.PlannedPresence) int { return cmp.Compare(a.FromMs, b.FromMs) })
	tx.storePlans(agent, plans, store.PresencePlanned, plan)
	return nil
}

// storePlans stores the agent with plans, and emits an event about the one that has changed.
func (tx *Tx) storePlans(agent store.Agent, plans []store.PlannedPresence, event store.EventType, changed store.PlannedPresence) {
	tx.setPlans(&agent, plans)
	agent.Revision = tx.Seq
	tx.Agents.Put(agent)
	tx.emit(store.Record{Event: event, Agent: agent.Handle, Status: changed.Status,
		EventDetails: store.EventDetails{Reason: changed.Reason, FromMs: changed.FromMs, UntilMs: changed.UntilMs}}, nil)
}

// setPlans sets the agent's plans, which must be sorted, and the timer of the first. The caller stores the agent.
func (tx *Tx) setPlans(agent *store.Agent, plans []store.PlannedPresence) {
	tx.Timers.Delete(agent.PlannedPresenceTimer())
	agent.Plan, agent.LaterPlans = store.PlannedPresence{}, nil
	if len(plans) > 0 {
		agent.Plan, agent.LaterPlans = plans[0], store.NilIfEmpty(plans[1:])
		tx.Timers.Put(agent.PlannedPresenceTimer())
	}
}

// DeletePlan cancels an agent's planned presence change. The current presence is unaffected.
type DeletePlan struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
	// The start of the change to cancel, in RFC 3339. If omitted, the next change is cancelled.
	From string `json:"from" cbor:"240,keyasint,omitempty" since:"11"`
}

// Validate implements Command.
func (c DeletePlan) Validate() error {
	var check store.Validator
	check.CheckID("/agent", string(c.Agent))
	checkTime(&check, "/from", c.From)
	return check.Err()
}

func (c DeletePlan) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.Agent)
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	case agent.Plan.FromMs == 0:
		return store.Result{}, store.Reject(store.NotFound, "agent %q has no planned presence change", c.Agent)
	}
	fromMs, _ := parseTime(c.From)
	plans := agent.Plans()
	at := slices.IndexFunc(plans, func(p store.PlannedPresence) bool { return c.From == "" || p.FromMs == fromMs })
	if at < 0 {
		return store.Result{}, store.Reject(store.NotFound, "agent %q has no change planned from %s; see presence.plans", c.Agent, c.From)
	}
	tx.storePlans(agent, slices.Delete(plans, at, at+1), store.PlanCancelled, store.PlannedPresence{FromMs: fromMs})
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

func (c DeletePlan) target(s *store.State) Target { return agentTarget(s, c.Agent, false) }
