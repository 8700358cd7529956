package store

// A RuleBody is the definition of a rule: its trigger, conditions and steps. Ids are resolved
// when the rule runs. A step that refers to a deleted resource is skipped and reported.
type RuleBody struct {
	// The trigger that starts the rule.
	On Trigger `json:"on" cbor:"1,keyasint"`
	// The condition that must be met. If omitted, the rule always matches its trigger.
	When *Condition `json:"when,omitempty" cbor:"2,keyasint,omitempty"`
	// The steps to run, in order. At most 50, including nested steps, and at most 5 levels deep.
	Steps []Step `json:"steps" cbor:"3,keyasint"`

	// Whether the rule's assignment takes precedence over the contact's owner. The default is
	// false.
	EvenIfOwned bool `json:"even_if_owned,omitempty" cbor:"4,keyasint,omitempty"`
	// With `respect` (the default), the rule picks the team for a conversation that arrives outside office hours, and the inbox's
	// `outside_hours` applies. With `ignore`, the rule assigns at any time.
	OfficeHours string `json:"office_hours,omitempty" cbor:"40,keyasint,omitempty" since:"14" enum:"office hours" keep:"always"`
}

// The values of RuleBody.OfficeHours. A stored rule without a value ignores the hours.
const (
	RespectOfficeHours = "respect"
	IgnoreOfficeHours  = "ignore"
)

// RuleOfficeHoursNames holds the values of RuleBody.OfficeHours.
var RuleOfficeHoursNames = []string{RespectOfficeHours, IgnoreOfficeHours}

// The triggers. All but the last four fire for one conversation, or for a contact without one.
const (
	OnOpened           = "conversation_opened"   // includes leads
	OnFirstInbound     = "first_inbound_message" // the customer's first message in a conversation
	OnReply            = "reply_to_outbound"     // the customer's first message in an outbound conversation
	OnClosed           = "conversation_closed"
	OnReopened         = "conversation_reopened"
	OnTagApplied       = "tag_applied" // on a conversation or its contact
	OnTagRemoved       = "tag_removed"
	OnFieldChanged     = "field_changed"     // a contact field
	OnContactQualified = "contact_qualified" // by the criteria, or manually
	OnFormSubmitted    = "form_submitted"    // by a contact
	OnNoReply          = "no_reply"          // the customer has waited for_seconds for a reply
	OnCustomerSilent   = "customer_silent"   // the customer has not written for for_seconds since the last reply
	OnRule             = "rule"              // only through another rule's trigger_rule step

	// These fire once for each affected open conversation:
	OnPresence       = "presence_changed" // the agent's conversations
	OnScheduleOpened = "schedule_opened"  // the conversations of the trigger's team or inbox
	OnScheduleClosed = "schedule_closed"  // likewise
	OnShiftEnded     = "shift_ended"      // the conversations of agents who are no longer on any shift
)

// A Trigger is the event that starts a rule, with optional filters. A filter that does not apply
// to the event in `on` is rejected.
type Trigger struct {
	// The event that starts the rule, such as `conversation_opened`.
	On string `json:"on" cbor:"1,keyasint" enum:"word of rules"`
	// Matches only this inbox. For `reply_to_outbound`, it also matches the inbox that replies are
	// routed to.
	Inbox InboxID `json:"inbox,omitempty" cbor:"2,keyasint,omitempty"`
	// Matches only this team. For `reply_to_outbound`, it also matches the team that replies are
	// routed to.
	Team TeamID `json:"team,omitempty" cbor:"3,keyasint,omitempty"`
	// For `tag_applied` and `tag_removed`: matches only this tag. If omitted, any tag matches.
	Tag string `json:"tag,omitempty" cbor:"4,keyasint,omitempty"`
	// For `field_changed`: matches only this contact field. If omitted, any field matches.
	Field string `json:"field,omitempty" cbor:"5,keyasint,omitempty"`
	// For `form_submitted`: matches only this form. If omitted, any form matches.
	Form string `json:"form,omitempty" cbor:"6,keyasint,omitempty"`
	// The id of the schedule. Required for `schedule_opened`, `schedule_closed` and `shift_ended`.
	Schedule ScheduleID `json:"schedule,omitempty" cbor:"7,keyasint,omitempty"`
	// For `shift_ended`: matches only this shift of the schedule. If omitted, any shift matches.
	Shift string `json:"shift,omitempty" cbor:"8,keyasint,omitempty"`
	// For `presence_changed`: matches only this new status (`available`, `away`, `unavailable` or
	// `in_break`). If omitted, any status matches.
	Status string `json:"status,omitempty" cbor:"9,keyasint,omitempty"`
	// Required for `no_reply` (how long the customer has waited for a reply) and `customer_silent`
	// (how long the customer has not answered), from 1 second to 30 days.
	ForSeconds uint32 `json:"for_seconds,omitempty" cbor:"10,keyasint,omitempty"`
	// Which time counts towards `for_seconds`. With `always` (the default), all
	// time counts. With `inbox` or the id of a schedule, time counts only while the inbox's
	// schedule or that schedule is open.
	Hours string `json:"hours,omitempty" cbor:"11,keyasint,omitempty" since:"3"`
	// For `conversation_opened`: whether the rule also runs when a customer's message or form reopens a closed
	// conversation. The default is false.
	IncludeReopened bool `json:"include_reopened,omitempty" cbor:"12,keyasint,omitempty" since:"12"`
}

// A Step is one action of a rule. Set exactly one field besides `label`.
type Step struct {
	// A name that a `jump` step can refer to. It must be unique within the rule.
	Label string `json:"label,omitempty" cbor:"1,keyasint,omitempty"`

	// Assigns or unassigns the conversation.
	Assign *AssignStep `json:"assign,omitempty" cbor:"2,keyasint,omitempty"`
	// Adds a tag to the conversation or the contact.
	AddTag *TagStep `json:"add_tag,omitempty" cbor:"3,keyasint,omitempty"`
	// Removes a tag from the conversation or the contact.
	RemoveTag *TagStep `json:"remove_tag,omitempty" cbor:"4,keyasint,omitempty"`
	// Sets or removes a field of the contact.
	SetField *FieldStep `json:"set_field,omitempty" cbor:"5,keyasint,omitempty"`
	// Sets the conversation's priority.
	SetPriority *PriorityStep `json:"set_priority,omitempty" cbor:"6,keyasint,omitempty"`
	// Moves the conversation to another inbox or team.
	Move *MoveStep `json:"move,omitempty" cbor:"7,keyasint,omitempty"`
	// Requests a message that tells the customer who has the conversation.
	SendMessage *MessageStep `json:"send_assignment_message,omitempty" cbor:"8,keyasint,omitempty"`
	// Adds a note to the conversation.
	AddComment *CommentStep `json:"add_comment,omitempty" cbor:"9,keyasint,omitempty"`
	// Notifies an agent, the assignee or a team's supervisors.
	Notify *NotifyStep `json:"notify,omitempty" cbor:"10,keyasint,omitempty"`
	// Makes an agent a follower of the contact.
	Follow *FollowStep `json:"follow,omitempty" cbor:"11,keyasint,omitempty"`
	// Closes the conversation.
	Close *PlainStep `json:"close,omitempty" cbor:"12,keyasint,omitempty"`
	// Reopens the conversation.
	Reopen *PlainStep `json:"reopen,omitempty" cbor:"13,keyasint,omitempty"`
	// Snoozes the conversation.
	Snooze *SnoozeStep `json:"snooze,omitempty" cbor:"14,keyasint,omitempty"`
	// Runs one of two lists of steps, depending on a condition.
	Branch *BranchStep `json:"branch,omitempty" cbor:"15,keyasint,omitempty"`
	// Waits for a time, or until a schedule opens or closes.
	Wait *WaitStep `json:"wait,omitempty" cbor:"16,keyasint,omitempty"`
	// Continues at a labelled step.
	Jump *JumpStep `json:"jump,omitempty" cbor:"17,keyasint,omitempty"`
	// Starts another rule.
	TriggerRule *RuleStep `json:"trigger_rule,omitempty" cbor:"18,keyasint,omitempty"`
	// Calls a URL and waits for the response.
	Webhook *WebhookStep `json:"webhook,omitempty" cbor:"19,keyasint,omitempty"`
	// Returns the conversation to its team's rotation.
	Requeue *PlainStep `json:"requeue,omitempty" cbor:"20,keyasint,omitempty"`
}

// An AssignStep assigns the conversation to an agent or through a team's rotation, or unassigns
// it. For a contact without a conversation, it opens a lead. Set exactly one of `agent`, `team`,
// `owner`, `field` and `nobody`.
type AssignStep struct {
	// The id of the agent to assign.
	Agent AgentID `json:"agent,omitempty" cbor:"1,keyasint,omitempty"`
	// The id of the team whose rotation picks the assignee.
	Team TeamID `json:"team,omitempty" cbor:"2,keyasint,omitempty"`
	// If true, assigns the contact's owner.
	Owner bool `json:"owner,omitempty" cbor:"3,keyasint,omitempty"`
	// The name of a contact field that holds the id of the agent to assign.
	Field string `json:"field,omitempty" cbor:"4,keyasint,omitempty"`
	// If true, unassigns the conversation and holds it until it is claimed or assigned.
	Nobody bool `json:"nobody,omitempty" cbor:"5,keyasint,omitempty"`

	AssignTeam // only with Team

	// If true, a lead that this step opens stays open after it is assigned, until it is worked or
	// closed. Capacity, escalations and the service level target then apply to it. It has no effect
	// on conversations. Not allowed with `nobody`.
	KeepOpen bool `json:"keep_open,omitempty" cbor:"90,keyasint,omitempty" since:"8"`

	// If true, assigns only an agent who can be picked right now. If there is none, the run
	// continues with `otherwise` immediately. Not allowed with `nobody`.
	OnlyAvailable bool `json:"only_available,omitempty" cbor:"6,keyasint,omitempty"`
	// Assigns only an agent with fewer open conversations than this, up to 10000. The default, 0,
	// means no limit. Not allowed with `nobody`.
	FewerThan uint32 `json:"fewer_than,omitempty" cbor:"7,keyasint,omitempty"`
	// With `team`: how long the run waits for an assignment before it continues with `otherwise`,
	// up to 30 days. With the default, 0, the run does not wait and the conversation stays queued
	// until it is assigned.
	WithinSeconds uint32 `json:"within_seconds,omitempty" cbor:"8,keyasint,omitempty"`
	// The steps to run if no one can take the conversation, or if it is still unassigned after
	// `within_seconds`. Not allowed with `nobody`.
	Otherwise []Step `json:"otherwise,omitempty" cbor:"9,keyasint,omitempty"`
}

// AssignTeam overrides the team's rotation settings for one assignment.
type AssignTeam struct {
	// With `team`: overrides the team's strategy with `round_robin`, `least_open` or `weighted`.
	Strategy string `json:"strategy,omitempty" cbor:"10,keyasint,omitempty"`
	// With `team`: overrides which members are eligible, with `available`, `not_away` or `anyone`.
	AssignTo string `json:"assign_to,omitempty" cbor:"11,keyasint,omitempty"`
	// With `team`: the language, region and skills that the assignee must have, and the agents to
	// exclude.
	Requires *Requirement `json:"requires,omitempty" cbor:"12,keyasint,omitempty"`
	// With `team`: the attributes that the assignee must share with the contact, `language`,
	// `region` or both. An attribute cannot also be set in `requires`.
	Match []string `json:"match,omitempty" cbor:"13,keyasint,omitempty"`
	// With `team`: if true, ignores capacity limits, like `respect_capacity: false`.
	IgnoreLimit bool `json:"ignore_limits,omitempty" cbor:"14,keyasint,omitempty"`
	// With `team`: the id of a schedule. Only members who are on one of its shifts are eligible.
	Schedule ScheduleID `json:"on_shift,omitempty" cbor:"15,keyasint,omitempty"`
}

// Values of TagStep.Of.
const (
	ofTheConversation = "conversation"
	OfTheContact      = "contact"
)

type (
	// A TagStep adds or removes a tag.
	TagStep struct {
		// The tag.
		Tag string `json:"tag" cbor:"1,keyasint"`
		// Whether the step applies to the `conversation` or the `contact`. The default is the
		// conversation, or the contact if the run has no conversation.
		Of string `json:"of,omitempty" cbor:"2,keyasint,omitempty"`
	}
	// A FieldStep sets or removes a field of the contact.
	FieldStep struct {
		// The name of the contact field.
		Field string `json:"field" cbor:"1,keyasint"`
		// The new value, at most 500 characters. An empty value removes the field.
		Value string `json:"value,omitempty" cbor:"2,keyasint,omitempty"`
	}
	// A PriorityStep sets the conversation's priority.
	PriorityStep struct {
		// The priority, from 0 (normal) to 9 (most urgent).
		Priority uint8 `json:"priority" cbor:"1,keyasint"`
	}
	// A MoveStep moves the conversation to another inbox, or transfers it to a team. Set exactly
	// one of `inbox` and `team`.
	MoveStep struct {
		// The id of the inbox to move the conversation to.
		Inbox InboxID `json:"inbox,omitempty" cbor:"1,keyasint,omitempty"`
		// The id of the team to transfer the conversation to.
		Team TeamID `json:"team,omitempty" cbor:"2,keyasint,omitempty"`
	}
	// A MessageStep requests an assignment message, which tells the customer who has the
	// conversation.
	MessageStep struct {
		// The message template. If omitted, the team's `assignment_message` is used.
		Template string `json:"template,omitempty" cbor:"1,keyasint,omitempty"`
	}
	// A CommentStep adds a note to the conversation. Rondo stores the note's id and author,
	// never its text.
	CommentStep struct {
		// The id of the note in the system that stores its text.
		Note string `json:"note" cbor:"1,keyasint"`
	}
	// A NotifyStep sends a notification. Set exactly one of `agent`, `assignee` and
	// `supervisors`.
	NotifyStep struct {
		// The id of the agent to notify.
		Agent AgentID `json:"agent,omitempty" cbor:"1,keyasint,omitempty"`
		// If true, notifies the conversation's assignee.
		Assignee bool `json:"assignee,omitempty" cbor:"2,keyasint,omitempty"`
		// The id of a team whose supervisors are notified.
		Supervisors TeamID `json:"supervisors,omitempty" cbor:"3,keyasint,omitempty"`
	}
	// A FollowStep makes an agent a follower of the contact.
	FollowStep struct {
		// The id of the agent.
		Agent AgentID `json:"agent" cbor:"1,keyasint"`
	}
	// A PlainStep is an action without parameters. Send an empty object.
	PlainStep struct{}
	// A SnoozeStep snoozes the conversation.
	SnoozeStep struct {
		// How long to snooze the conversation, from 1 second to 30 days.
		Seconds uint32 `json:"seconds" cbor:"1,keyasint"`

		// Whether a message from the customer ends the snooze early. The default is true.
		WakeOnMessage *bool `json:"wake_on_message,omitempty" cbor:"2,keyasint,omitempty" since:"3"`
	}
	// A BranchStep runs one of two lists of steps, depending on a condition. At least one list
	// must have a step.
	BranchStep struct {
		// The condition to evaluate.
		If *Condition `json:"if" cbor:"1,keyasint"`
		// The steps to run if the condition is met.
		Then []Step `json:"then,omitempty" cbor:"2,keyasint,omitempty"`
		// The steps to run if the condition is not met.
		Else []Step `json:"else,omitempty" cbor:"3,keyasint,omitempty"`
	}
	// A WaitStep pauses the run for a time, or until a schedule opens or closes. Set exactly one
	// of `seconds` and `schedule`.
	WaitStep struct {
		// How long to wait, from 1 second to 30 days.
		Seconds uint32 `json:"seconds,omitempty" cbor:"1,keyasint,omitempty"`
		// The id of the schedule to wait for. The run continues immediately if the schedule is already
		// in the state given by `until`.
		Schedule ScheduleID `json:"schedule,omitempty" cbor:"2,keyasint,omitempty"`
		// With `schedule`: whether to wait until it has `opened` (the default) or `closed`.
		Until string `json:"until,omitempty" cbor:"3,keyasint,omitempty"`
	}
	// A JumpStep continues the run at a labelled step.
	JumpStep struct {
		// The label of the step to continue at.
		To string `json:"to" cbor:"1,keyasint"`
	}
	// A RuleStep starts another rule, which runs once the current run ends or waits.
	RuleStep struct {
		// The id of the rule to start. It must be published, and its trigger must be `rule`.
		Rule RuleID `json:"rule" cbor:"1,keyasint"`
	}
	// A WebhookStep calls a URL and waits for the response. It can save values from the response
	// to fields of the contact.
	WebhookStep struct {
		// The HTTP or HTTPS URL to call, at most 2000 bytes. Its host must be listed in the nodes'
		// `webhook_hosts` setting.
		URL string `json:"url" cbor:"1,keyasint"`
		// The timeout of each attempt, from 1 to 60 seconds. The default is 10.
		TimeoutSeconds uint16 `json:"timeout_seconds,omitempty" cbor:"2,keyasint,omitempty"`
		// How many times a failed attempt is retried, from 0 (the default) to 5.
		Retries uint8 `json:"retries,omitempty" cbor:"3,keyasint,omitempty"`
		// The values to save from the JSON response, at most 32. Each key is a contact field, and each
		// value is the name of a field in the response.
		Save map[string]string `json:"save,omitempty" cbor:"4,keyasint,omitempty"`
		// The steps to run if the call fails. If there are none, a failed call ends the run.
		Otherwise []Step `json:"otherwise,omitempty" cbor:"5,keyasint,omitempty"`
	}
)
