package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A presenceView is an agent's availability. It applies to all their teams.
type presenceView struct {
	Status       string    `json:"status"`
	Reason       *string   `json:"reason"`        // The reason given for the status. Free text is visible only to the agent, their supervisors and admins.
	Since        timestamp `json:"since"`         // When the status began.
	By           string    `json:"by"`            // The actor who set the status.
	Until        timestamp `json:"until"`         // When the status ends; null if it lasts until changed.
	LeaseSeconds *int64    `json:"lease_seconds"` // The maximum time between heartbeats; null if none are required.
	// When the agent becomes unavailable without another heartbeat; null if no lease is running.
	// Heartbeats extend it without changing the revision.
	LeaseExpires timestamp         `json:"lease_expires"`
	Planned      *presencePlanView `json:"planned"` // The next planned presence.
	Deputy       *string           `json:"deputy"`  // The agent who meanwhile gets conversations that would go to this agent without a turn.
	// When the agent's wrap-up time ends; null unless the agent is in wrap-up.
	WrapUpUntil timestamp `json:"wrap_up_until"`

	of store.AgentHandle
}

func (p *presenceView) redact(r *redaction) {
	if r.by.SeesAbsenceReason(r.view, p.of) {
		return
	}
	p.Reason = publicReason(p.Reason)
	if p.Planned != nil {
		p.Planned.Reason = nil
	}
}

// publicReason keeps only the reasons that Rondo itself gives, which say nothing about the person.
func publicReason(reason *string) *string {
	switch stringOrDefault(reason, "") {
	case fsm.ReasonLeaseExpired, fsm.ReasonHeartbeat, fsm.ReasonUntilPassed, fsm.ReasonShift, store.ReasonMissedOffers:
		return reason
	default:
		return nil
	}
}

// A presencePlanView is a presence that is scheduled to begin later.
type presencePlanView struct {
	Status       string    `json:"status"`
	Reason       *string   `json:"reason"`        // The reason given for the status.
	From         timestamp `json:"from"`          // When the status begins.
	Until        timestamp `json:"until"`         // When the status ends.
	LeaseSeconds *int64    `json:"lease_seconds"` // The maximum time between heartbeats; null if none are required.
	By           string    `json:"by"`            // The actor who planned the status.
	Deputy       *string   `json:"deputy"`        // The deputy for that period.
}

func viewPresence(v *store.State, row store.Agent) presenceView {
	p := row.Presence
	view := presenceView{
		Status: p.Status.String(), Reason: orNull(p.Reason), Since: formatTimestamp(p.SinceMs), By: p.By, Until: formatTimestamp(p.UntilMs),
		LeaseSeconds: leaseSecondsOrNull(p.Lease.PeriodMs), LeaseExpires: formatTimestamp(p.LeaseExpiresMs(v)), Deputy: agentName(v, p.Deputy), of: row.Handle,
		WrapUpUntil: formatTimestamp(row.WrapUpMs),
	}
	if plan := row.Plan; plan.FromMs != 0 {
		view.Planned = &presencePlanView{plan.Status.String(), orNull(plan.Reason), formatTimestamp(plan.FromMs), formatTimestamp(plan.UntilMs), leaseSecondsOrNull(plan.LeaseMs), plan.By, agentName(v, plan.Deputy)}
	}
	return view
}

// leaseSecondsOrNull converts milliseconds to seconds. 0 becomes null.
func leaseSecondsOrNull(ms int64) *int64 {
	if ms == 0 {
		return nil
	}
	return new(ms / 1000)
}

// A presenceSpan is one period in an agent's presence history.
type presenceSpan struct {
	ID     string `json:"id"` // The id of the event that began the period.
	Status string `json:"status"`
	// The reason given for the status, or `lease_expired`, `heartbeat`, `until_passed` or `missed_offers`.
	Reason    *string   `json:"reason"`
	From      timestamp `json:"from"`       // When the period began.
	To        timestamp `json:"to"`         // When the period ended; null for the current one.
	Until     timestamp `json:"until"`      // When the period was scheduled to end.
	By        string    `json:"by"`         // The actor who set the status; `system:timer` for a scheduled change.
	PlannedBy *string   `json:"planned_by"` // The actor who scheduled the change.

	of store.AgentHandle
}

func (p *presenceSpan) redact(r *redaction) {
	if !r.by.SeesAbsenceReason(r.view, p.of) {
		p.Reason = publicReason(p.Reason)
	}
}

// A pastPresence is a presence record and the time its period ended, or 0 if it is current.
type pastPresence struct {
	store.Record
	toMs int64
}

func viewPresenceSpan(p pastPresence) presenceSpan {
	return presenceSpan{
		ID: p.ID.String(), Status: p.Status.String(), Reason: orNull(p.Reason), From: formatTimestamp(p.TimeMs), To: formatTimestamp(p.toMs),
		Until: formatTimestamp(p.UntilMs), By: p.Actor, PlannedBy: orNull(p.PlannedBy), of: p.Agent,
	}
}
