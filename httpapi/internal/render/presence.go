package render

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A PresenceView is an agent's availability. It applies to all their teams.
type PresenceView struct {
	Status       string    `json:"status"`
	Reason       *string   `json:"reason"`        // The reason given for the status. Free text is visible only to the agent, their supervisors and admins.
	Since        Timestamp `json:"since"`         // When the status began.
	By           string    `json:"by"`            // The actor who set the status.
	Until        Timestamp `json:"until"`         // When the status ends; null if it lasts until changed.
	LeaseSeconds *int64    `json:"lease_seconds"` // The maximum time between heartbeats; null if none are required.
	// When the agent becomes unavailable without another heartbeat; null if no lease is running.
	// Heartbeats extend it without changing the revision.
	LeaseExpires Timestamp         `json:"lease_expires"`
	Planned      *presencePlanView `json:"planned"` // The next planned presence.
	Deputy       *string           `json:"deputy"`  // The agent who meanwhile gets conversations that would go to this agent without a turn.
	// When the agent's wrap-up time ends; null unless the agent is in wrap-up.
	WrapUpUntil Timestamp `json:"wrap_up_until"`
	// All planned presences, soonest first.
	Plans []presencePlanView `json:"plans"`
	// The current and coming absences from the agent's own and their teams' calendars, soonest first. Omitted if there are none.
	CalendarAbsences []CalendarAbsenceView `json:"calendar_absences,omitempty"`
	// Whether `deputy` is the agent's standing deputy, because the absence names none. Omitted if false.
	HasStandingDeputy bool `json:"deputy_is_standing,omitempty"`
	// The time zone in which to enter the agent's time off: that of their calendar, their shifts or a team's calendar.
	// Omitted if unknown.
	Zone string `json:"zone,omitempty"`
	absenceEnd

	agent store.AgentHandle
}

// Redact implements Redactor.
func (p *PresenceView) Redact(r *Redaction) {
	p.By = r.By.VisibleActor(r.View, p.By)
	if r.By.SeesAbsenceReason(r.View, p.agent) {
		return
	}
	p.Reason = systemPresenceReasonOnly(p.Reason)
	for i := range p.Plans {
		p.Plans[i].Reason = nil
	}
	if p.Planned != nil {
		p.Planned.Reason = nil
	}
}

// Redact implements Redactor.
func (p *presencePlanView) Redact(r *Redaction) { p.By = r.By.VisibleActor(r.View, p.By) }

// systemPresenceReasonOnly keeps only the reasons that Rondo itself gives, which say nothing about the person.
func systemPresenceReasonOnly(reason *string) *string {
	switch StringOrDefault(reason, "") {
	case fsm.ReasonLeaseExpired, fsm.ReasonHeartbeat, fsm.ReasonUntilPassed, fsm.ReasonShift, fsm.ReasonSignedOut, store.ReasonMissedOffers:
		return reason
	default:
		return nil
	}
}

// A presencePlanView is a presence that is scheduled to begin later.
type presencePlanView struct {
	Status       string    `json:"status"`
	Reason       *string   `json:"reason"`        // The reason given for the status.
	From         Timestamp `json:"from"`          // When the status begins.
	Until        Timestamp `json:"until"`         // When the status ends.
	LeaseSeconds *int64    `json:"lease_seconds"` // The maximum time between heartbeats; null if none are required.
	By           string    `json:"by"`            // The actor who planned the status.
	Deputy       *string   `json:"deputy"`        // The deputy for that period.
	absenceEnd
}

// A CalendarAbsenceView is an absence in a leave calendar.
type CalendarAbsenceView struct {
	From  Timestamp `json:"from"`  // When the absence begins.
	Until Timestamp `json:"until"` // When the absence ends.
}

// ViewCalendarAbsence renders an absence in a leave calendar.
func ViewCalendarAbsence(fromMs, untilMs int64) CalendarAbsenceView {
	return CalendarAbsenceView{FormatTimestamp(fromMs), FormatTimestamp(untilMs)}
}

// An absenceEnd says what ends an absence, apart from `until`.
type absenceEnd struct {
	// Whether the agent stays absent until someone brings them back, whatever their shifts. Omitted if false.
	Indefinite bool `json:"indefinite,omitempty"`
	// When a shift ends this absence, which someone set without an end. Omitted if no shift of the next four weeks does.
	EndsWithShiftAt Timestamp `json:"ends_with_shift_at,omitempty"`
}

// viewDeputy returns nil for a deputy who has been deleted, because routing ignores them.
func viewDeputy(v *store.State, handle store.AgentHandle) *string {
	if deputy, exists := v.Agents.GetUnlessRemoved(handle); exists {
		return OrNull(deputy.ID)
	}
	return nil
}

// ViewPresence renders an agent's current presence.
func ViewPresence(v *store.State, row store.Agent) PresenceView {
	p := row.Presence
	view := PresenceView{
		Status: p.Status.String(), Reason: OrNull(p.Reason), Since: FormatTimestamp(p.SinceMs), By: p.By, Until: FormatTimestamp(p.UntilMs),
		LeaseSeconds: LeaseSecondsOrNull(p.Lease.PeriodMs), LeaseExpires: FormatTimestamp(p.LeaseExpiresMs(v)),
		Deputy: viewDeputy(v, p.Deputy), agent: row.Handle,
		WrapUpUntil: FormatTimestamp(row.WrapUpMs), Plans: []presencePlanView{},
	}
	view.Zone = findAgentZone(v, row)
	view.Indefinite = p.IsIndefinite()
	view.HasStandingDeputy = p.HasStandingDeputy && view.Deputy != nil
	for _, absence := range row.Leave.Absences() {
		if absence.UntilMs > v.NowMs {
			view.CalendarAbsences = append(view.CalendarAbsences, ViewCalendarAbsence(absence.FromMs, absence.UntilMs))
		}
	}
	isRequested := row.LatestPresence != 0 && p.Reason != fsm.ReasonShift && !p.Lease.Awaiting
	if isRequested && p.UntilMs == 0 && !p.Indefinite && !row.Suspended {
		view.EndsWithShiftAt = FormatTimestamp(fsm.ShiftEndsAbsenceAt(v, row.Handle, p.Status, v.NowMs))
	}
	for _, plan := range row.Plans() {
		end := absenceEnd{Indefinite: plan.Indefinite}
		if plan.UntilMs == 0 && !plan.Indefinite && !view.Indefinite { // a shift that starts with the plan ends it at once
			end.EndsWithShiftAt = FormatTimestamp(fsm.ShiftEndsAbsenceAt(v, row.Handle, plan.Status, plan.FromMs-1))
		}
		view.Plans = append(view.Plans, presencePlanView{
			Status: plan.Status.String(), Reason: OrNull(plan.Reason), From: FormatTimestamp(plan.FromMs), Until: FormatTimestamp(plan.UntilMs),
			LeaseSeconds: LeaseSecondsOrNull(plan.LeaseMs), By: plan.By, Deputy: viewDeputy(v, plan.Deputy), absenceEnd: end,
		})
	}
	if len(view.Plans) > 0 {
		view.Planned = &view.Plans[0]
	}
	return view
}

func findAgentZone(v *store.State, agent store.Agent) string {
	if agent.Calendar != nil {
		return agent.Calendar.Zone
	}
	if schedule, found := store.First(v.Schedules.ControllingPresenceOf(v, agent.Handle)); found {
		return v.Schedules.Find(schedule).Zone
	}
	for handle := range v.Members.TeamsOf(agent.Handle) {
		if calendar := v.Teams.Find(handle).Calendar; calendar != nil {
			return calendar.Zone
		}
	}
	return ""
}

// LeaseSecondsOrNull converts milliseconds to seconds. 0 becomes null.
func LeaseSecondsOrNull(ms int64) *int64 {
	if ms == 0 {
		return nil
	}
	return new(ms / 1000)
}

// A PresenceSpan is one period in an agent's presence history.
type PresenceSpan struct {
	ID     string `json:"id"` // The id of the event that began the period.
	Status string `json:"status"`
	// The reason given for the status, or `lease_expired`, `signed_out`, `heartbeat`, `until_passed` or `missed_offers`.
	Reason    *string   `json:"reason"`
	From      Timestamp `json:"from"`       // When the period began.
	To        Timestamp `json:"to"`         // When the period ended; null for the current one.
	Until     Timestamp `json:"until"`      // When the period was scheduled to end.
	By        string    `json:"by"`         // The actor who set the status; `system:timer` for a scheduled change.
	PlannedBy *string   `json:"planned_by"` // The actor who scheduled the change.

	agent store.AgentHandle
}

// Redact implements Redactor.
func (p *PresenceSpan) Redact(r *Redaction) {
	p.By = r.By.VisibleActor(r.View, p.By)
	p.PlannedBy = OrNull(r.By.VisibleActor(r.View, StringOrDefault(p.PlannedBy, "")))
	if !r.By.SeesAbsenceReason(r.View, p.agent) {
		p.Reason = systemPresenceReasonOnly(p.Reason)
	}
}

// A PastPresence is a presence record and the time its period ended, or 0 if it is current.
type PastPresence struct {
	store.Record
	ToMs int64
}

// ViewPresenceSpan renders one period of an agent's presence history.
func ViewPresenceSpan(p PastPresence) PresenceSpan {
	return PresenceSpan{
		ID: p.ID.String(), Status: p.Status.String(), Reason: OrNull(p.Reason), From: FormatTimestamp(p.TimeMs), To: FormatTimestamp(p.ToMs),
		Until: FormatTimestamp(p.UntilMs), By: p.Actor, PlannedBy: OrNull(p.PlannedBy), agent: p.Agent,
	}
}
