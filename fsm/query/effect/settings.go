package effect

import "github.com/rondohq/rondo/fsm/store"

// Invariant: every field of fsm.PutTeam and fsm.PutInbox has a row, even if it depends on nothing. A dependency that
// validation enforces, such as that of rate.window_seconds on rate.limit, needs no condition.
// TestSettingsChangeResults in package httpapi checks each row against the behaviour of the API.

// TeamSettings declares what each setting of a team depends on.
var TeamSettings = []Setting{
	{Path: "name"},
	{Path: "members"},
	{Path: "members.weight", Needs: []Condition{weightedStrategy, autoAssign, noRuleForWeights},
		isSet: func(s subject) bool { return len(s.team.Weights) > 0 }},
	{Path: "supervisors"},
	{Path: "self_join"},
	{Path: "show_turns"},
	{Path: "auto_assign"},
	{Path: "automatic_away"},
	{Path: "when_away", Needs: []Condition{presenceCounts},
		isSet: func(s subject) bool { return s.team.WhenAway != store.KeepWhenAway }},
	{Path: "dwell_seconds", Needs: []Condition{presenceCounts},
		isSet: func(s subject) bool { return s.team.DwellMs > 0 }},
	{Path: "assignment_message"},
	{Path: "held_alert_seconds"},
	{Path: "unassign_on_close"},
	{Path: "wrap_up_seconds"},
	{Path: "time_zone"},
	{Path: "escalations", Needs: []Condition{rotationForEscalations},
		isSet: func(s subject) bool { return len(s.team.Escalations) > 0 }},

	{Path: "rotation.strategy", Needs: []Condition{memberWeights, autoAssign, noRuleForStrategy},
		isSet: func(s subject) bool { return s.team.Rotation.Strategy != store.RoundRobin }},
	{Path: "rotation.order", Needs: []Condition{oneRotation, autoAssign},
		isSet: func(s subject) bool { return s.team.Rotation.Order != store.OrderName }},
	{Path: "rotation.assign_to", Needs: []Condition{noRuleForEligibility}},
	{Path: "rotation.per", Needs: []Condition{autoAssign},
		isSet: func(s subject) bool { return s.team.Rotation.Per != store.PerTeam }},
	{Path: "rotation.fallback", Needs: []Condition{stepAfterWait, autoAssign},
		isSet: func(s subject) bool {
			return len(s.team.Rotation.NumberedSteps()) > 0 || s.team.Rotation.FallbackAfterMs > 0
		}},
	{Path: "rotation.on_return", Needs: []Condition{autoAssign},
		isSet: func(s subject) bool { return s.team.Rotation.OnReturn == store.GoNext }},
	{Path: "rotation.exclude_tags", Needs: []Condition{autoAssign},
		isSet: func(s subject) bool { return len(s.team.Rotation.ExcludeTags) > 0 }},
	{Path: "rotation.respect_capacity"},
	{Path: "rotation.drain_burst", Needs: []Condition{autoAssign},
		isSet: func(s subject) bool { return s.team.Rotation.DrainBurst != store.DefaultDrainBurst }},
	{Path: "rotation.drain_interval_seconds", Needs: []Condition{drainBurst, autoAssign},
		isSet: func(s subject) bool { return s.team.Rotation.DrainIntervalMs != store.DefaultDrainIntervalSeconds*1000 }},
	{Path: "rotation.alert_after_seconds", Needs: []Condition{autoAssign},
		isSet: hasOwnQueueAlert},
	{Path: "rotation.offer_seconds", Needs: []Condition{autoAssign},
		isSet: func(s subject) bool { return s.team.Rotation.OfferMs > 0 }},
	{Path: "rotation.offer_pause_seconds", Needs: []Condition{offers},
		isSet: func(s subject) bool { return s.team.Rotation.OfferPauseMs != 0 }},
	{Path: "rotation.pause_after_missed", Needs: []Condition{offersToMiss},
		isSet: func(s subject) bool { return s.team.Rotation.PauseAfterMissed > 0 }},
	{Path: "rotation.least_open_by", Needs: []Condition{leastOpenStrategy},
		isSet: func(s subject) bool { return s.team.Rotation.LeastOpenBy != store.LeastOpenOverall }},
	{Path: "rotation.period", Needs: []Condition{fewestGivenStrategy},
		isSet: func(s subject) bool { return s.team.Rotation.Totals.Period() != store.PeriodMonth }},
	{Path: "rotation.count_manual", Needs: []Condition{fewestGivenStrategy},
		isSet: func(s subject) bool { return s.team.Rotation.Totals.IgnoreManual }},
	{Path: "rotation.count_owned", Needs: []Condition{fewestGivenStrategy},
		isSet: func(s subject) bool { return s.team.Rotation.Totals.IgnoreOwned }},
	{Path: "rotation.max_catch_up", Needs: []Condition{fewestGivenStrategy},
		isSet: func(s subject) bool { return s.team.Rotation.Totals.MaxCatchUp() != store.DefaultCatchUp }},

	{Path: "rate.limit"},
	{Path: "rate.window_seconds"},
	{Path: "rate.period"},
	{Path: "rate.agents", Needs: []Condition{teamMembership},
		isSet: func(s subject) bool { return len(s.team.Rate.Agents) > 0 }},

	{Path: "capacity.open", Needs: []Condition{respectCapacity, noRuleForCapacity},
		isSet: func(s subject) bool { return s.team.Capacity.Open > 0 }},
	{Path: "capacity.agents", Needs: []Condition{respectCapacity, noRuleForAgentCapacity},
		isSet: func(s subject) bool { return len(s.team.Capacity.Agents) > 0 }},

	{Path: "service_level.within_seconds"},
	{Path: "service_level.next_within_seconds"},
	{Path: "service_level.percent"},
	{Path: "service_level.by_priority"},
	{Path: "service_level.hours", Needs: []Condition{anyOfficeHours},
		isSet: func(s subject) bool { return s.team.ServiceLevel.Clock == store.ClockOfInbox }},
}

// InboxSettings declares what each setting of an inbox depends on.
var InboxSettings = []Setting{
	{Path: "name"},
	{Path: "channel.kind"},
	{Path: "channel.address"},
	{Path: "phone_region"},
	{Path: "previews"},
	{Path: "reply_url"},
	{Path: "access"},
	{Path: "members", Needs: []Condition{inboxAccess},
		isSet: func(s subject) bool { return len(s.inbox.People.Members) > 0 }},
	{Path: "excluded", Needs: []Condition{inboxTeam},
		isSet: func(s subject) bool { return len(s.inbox.People.Excluded) > 0 }},

	{Path: "assignment.mode", Needs: []Condition{autoAssign, noRuleForMode},
		isSet: func(s subject) bool { return s.inbox.Mode == store.ModeRotation }},
	{Path: "assignment.team", Needs: []Condition{modeForTeam, noRuleForTeam},
		isSet: func(s subject) bool { return s.inbox.Team != 0 && s.inbox.Team != s.previous.Team }},
	{Path: "assignment.agent", Needs: []Condition{defaultAssigneeMode, noRuleForAssignee},
		isSet: func(s subject) bool { return s.inbox.Rules.DefaultAssignee != 0 }},
	{Path: "assignment.forms", Needs: []Condition{noFormRule, formRouting},
		isSet: func(subject) bool { return true }},
	{Path: "assignment.assign_unknown", Needs: []Condition{rotationMode},
		isSet: func(s subject) bool { return s.inbox.Rules.HoldUnknown }},
	{Path: "assignment.known_without_owner", Needs: []Condition{rotationMode},
		isSet: func(s subject) bool { return s.inbox.Rules.KnownWithoutOwner == store.KnownToTeamInbox }},
	{Path: "assignment.hours", Needs: []Condition{outsideHoursAction},
		isSet: func(s subject) bool { return s.inbox.Rules.Hours != 0 && s.inbox.Rules.Hours != s.previous.Rules.Hours }},
	{Path: "assignment.outside_hours", Needs: []Condition{officeHours, automaticMode},
		isSet: func(s subject) bool { return s.inbox.Rules.Outside != store.OutsideAssign }},
	{Path: "assignment.same_company.by"},
	{Path: "assignment.same_company.except", Needs: []Condition{companyByDomain},
		isSet: func(s subject) bool { return s.inbox.SameCompany != nil && len(s.inbox.SameCompany.Except) > 0 }},
	{Path: "assignment.when_owner_absent"},
	{Path: "assignment.last_assignee"},
	{Path: "assignment.set_owner"},
	{Path: "assignment.reassign"},
	{Path: "assignment.bot"},
	{Path: "assignment.answering_takes"},
	{Path: "assignment.reply_goes_to"},
	{Path: "assignment.reopen_within_seconds"},

	{Path: "capacity.open", Needs: []Condition{respectCapacity},
		isSet: func(s subject) bool { return s.inbox.Capacity.Open > 0 }},
	{Path: "capacity.agents", Needs: []Condition{respectCapacity},
		isSet: func(s subject) bool { return len(s.inbox.Capacity.Agents) > 0 }},

	{Path: "service_level.within_seconds"},
	{Path: "service_level.next_within_seconds"},
	{Path: "service_level.percent"},
	{Path: "service_level.by_priority"},
	{Path: "service_level.hours", Needs: []Condition{officeHours},
		isSet: func(s subject) bool { return s.inbox.ServiceLevel.Clock == store.ClockOfInbox }},
}

func hasOwnQueueAlert(s subject) bool {
	afterMs := s.team.Rotation.AlertAfterMs
	return afterMs != 0 && afterMs != store.DefaultAlertAfterSeconds*1000
}
