package rulelint

// A Code identifies a kind of finding. Codes are part of the API and never change.
type Code string

// The finding codes.
const (
	UnknownTeam     Code = "unknown_team"     // the team does not exist
	UnknownAgent    Code = "unknown_agent"    //
	UnknownInbox    Code = "unknown_inbox"    //
	UnknownSchedule Code = "unknown_schedule" //
	UnknownShift    Code = "unknown_shift"    //
	UnknownRule     Code = "unknown_rule"     //
	UnknownZone     Code = "unknown_zone"     // this node does not know a schedule's time zone

	TeamEmpty            Code = "team_empty"           // the team has no members
	TeamManualAssignment Code = "team_by_hand"         // the team does not assign automatically
	TeamNotInRotation    Code = "team_not_in_rotation" // none of the team's inboxes is in rotation mode
	NobodyEligible       Code = "nobody_eligible"      // no member of the team can ever be assigned
	AgentNotOnboarded    Code = "agent_not_onboarded"  //
	AgentNoAccess        Code = "agent_no_access"      // the agent, or the rule's publisher, has no access to the inbox
	WeightsWithOffers    Code = "weights_with_offers"  // the step sets the weighted strategy in a team that uses offers
	OverridesShares      Code = "overrides_shares"     // the step's strategy ignores the weights of the team's members

	FallbackCycle Code = "fallback_cycle" // a fallback leads back to the team that could not assign
	RuleCycle     Code = "rule_cycle"     // rules trigger each other
	NotOnRule     Code = "not_on_rule"    // a step triggers a rule that has a different trigger
	NotPublished  Code = "not_published"  // a step triggers a rule that is not published

	LoopWithoutWait  Code = "loop_without_wait"  // a jump loops without waiting
	TriggersItself   Code = "goes_round"         // the rule causes its own trigger
	StepNeverReached Code = "step_never_reached" //

	NeverTrue         Code = "never_holds"        // the condition of the rule or of a branch is never true
	ChoiceNeverTrue   Code = "choice_never_holds" // one alternative of a condition is never true
	ValueUnknown      Code = "value_unknown"      // a comparison names an id that does not exist
	PreviewsOff       Code = "previews_off"       // a comparison reads text that no inbox keeps
	FieldNeverSet     Code = "field_never_set"    // the trigger supplies no value for a field
	RuleNeverReached  Code = "rule_never_reached" // an earlier rule always matches first
	RulePartlyHidden  Code = "rule_partly_hidden" // an earlier rule takes everything from one inbox or form
	HidesRule         Code = "hides_rule"         // this rule makes a later rule unreachable, everywhere or for one inbox or form
	WaitPastSnooze    Code = "wait_past_snooze"
	WebhookNotAllowed Code = "webhook_not_allowed"
	MessageNotSent    Code = "message_not_sent" // no connector can send the assignment message
	NoAssignStep      Code = "no_assign_step"   // even_if_owned has no effect

	TakesOverInbox Code = "takes_over_inbox" // the rule names no inbox, and assigns all conversations of another team's
	RuleOverlaps   Code = "rule_overlaps"    // one rule keeps another from assigning what both match

	NoCover       Code = "no_cover"        // in some hours no agent is on shift
	NobodyOnShift Code = "nobody_on_shift" // no agent is ever on shift
)
