package store

import "strings"

// An EventType is the type of a record. It also identifies the trigger of a decision.
type EventType uint8

const (
	EventNone EventType = iota
	TermBegun
	NodeAnnounced
	AgentChanged
	PresenceChanged
	TeamChanged
	InboxChanged
	ContactChanged
	ConversationOpened
	MessageReceived
	ConversationAssigned
	ConversationUnassigned
	ConversationRequeued
	ConversationIsClosed
	ConversationReopened
	QueueWaiting  // a team's queue started to fill; once per episode
	QueueAlert    // customers of a team or inbox have waited for its alert time
	AllowanceDue  // a drain interval has passed
	QueueResumed  // a queue is served further after an entry ran out of steps
	MembersJoined // reserved
	NodeForgotten
	GroupChanged
	PresencePlanned
	PlanCancelled
	ConversationReturned // requeued by when_away because the assignee left
	AgentRemoved
	GroupRemoved
	TeamRemoved
	AgentReleased
	MemberRemoved
	RotationResorted
	FallbackDue          // a queued conversation's next fallback step is due
	ConversationTagged   // a tag was added
	ConversationUntagged // a tag was removed
	TurnRefunded         // the agent goes first once

	ConversationSnoozed     // until a time or a message
	ConversationHandedOff   // from pending to agents
	ConversationPrioritized // its priority was changed
	ConversationTransferred // to another team
	ConversationRead        // the customer's messages were read
	MessageSent             // a message was sent to the customer
	HeldAlert               // on hold for too long
	DecisionUndone          // a decision was undone
	ContactFollowed         // by an agent
	ContactUnfollowed
	ContactMerged        // another contact was merged into it
	ContactErased        // its personal data was deleted
	AssignmentMessageDue // the assignment message should be sent
	NotificationsRead
	PreferencesChanged // an agent's notification preferences
	ViewChanged
	ViewRemoved
	RateWindowPassed // a rate limit window lets an agent take more

	ScheduleChanged
	ScheduleRemoved
	ScheduleOpened
	ScheduleClosed
	ShiftBegan
	ShiftEnded

	RuleChanged // its draft or name changed
	RuleRemoved
	RuleIsPublished // its draft or an earlier version was published
	RuleIsPaused
	RulesOrdered
	RuleWaits         // a run is suspended
	RuleRan           // a run has ended
	ContactQualified  // by the criteria or manually
	CriteriaChanged   // the qualification criteria
	FormSubmitted     // by a contact
	ConversationNoted // a note was added; its text is not stored
	ConversationMoved // to another inbox
	WebhookDue        // a rule's webhook call is due
	WebhookAnswered
	RuleNotified // a rule sent a notification

	OfferMade     // to the next agent in turn
	OfferAccepted // by the agent, or by a supervisor on their behalf
	OfferDeclined
	OfferTimedOut         // expired without a response
	OfferWithdrawn        // the agent is no longer eligible, or another decision was made
	ConversationEscalated // an escalation step ran

	ClusterUpgraded // the feature level was raised

	SkipPlanned   // a member will skip their next turn
	SkipCancelled // the planned skip was cancelled

	AccessStarted // requests must be authenticated
	AccessStopped
	TokenChanged // created, changed or given a new secret
	TokenRevoked
	SecretExpired // of a token

	AgentInvited // a link to set a password was created
	PasswordChanged
	SignedIn
	SignedOut // on all devices, or one session expired

	OutgoingPaused  // calls to other systems are paused
	OutgoingResumed // held calls were made or dropped

	ConnectorChanged
	ConnectorRemoved
	WebhookChanged
	WebhookRemoved
	WebhookStopped // disabled: its endpoint is gone, or deliveries failed for days
	WebhookMissed  // events were deleted before they could be delivered

	ServiceLevelMet      // the response came before the deadline
	ServiceLevelBreached // the deadline passed without a response

	RoutingBaseline // one part of a baseline; see baseline.go

	LeadWorked         // the contact of an open lead was approached
	AgentRedistributed // an agent's contacts and conversations are being redistributed
	RequirementRelaxed // a queued conversation's required skills were lowered
	AccountChanged
	AccountRemoved
	TurnsCredited   // a supervisor gave a member extra turns
	CreditCancelled // the unused ones were cancelled
	WrapUpStarted   // or extended
	WrapUpEnded
	SigningKeyChanged // the key that signs the event history was created or replaced
	CheckpointSigned
	ConversationReminded // someone was notified again of its unanswered request
	EventCount
)

// EventLabels holds the API name and the sentence of each Event.
var EventLabels = [EventCount]EnumLabel{
	EventNone:               {},
	TermBegun:               {"term.begun", "A new leader was elected, or a restore or recovery has replaced the cluster in `outcome`."},
	NodeAnnounced:           {"node.announced", "A node announced itself."},
	AgentChanged:            {"agent.changed", "{Actor} changed {about}."},
	PresenceChanged:         {"agent.presence_changed", "{Presence}"},
	TeamChanged:             {"team.changed", "{Actor} changed {team}."},
	InboxChanged:            {"inbox.changed", "{Actor} changed {inbox}."},
	ContactChanged:          {"contact.changed", "{Actor} changed the contact."},
	ConversationOpened:      {"conversation.opened", "{Conversation} was opened in {inbox} {opener}."},
	MessageReceived:         {"message.received", "The customer wrote to {inbox} ({conversation})."},
	ConversationAssigned:    {"conversation.assigned", "{Actor} assigned {conversation}."},
	ConversationUnassigned:  {"conversation.unassigned", "{Actor} unassigned {conversation}."},
	ConversationRequeued:    {"conversation.requeued", "{Actor} requeued {conversation}."},
	ConversationIsClosed:    {"conversation.closed", "{Actor} closed {conversation}."},
	ConversationReopened:    {"conversation.reopened", "{Conversation} in {inbox} was reopened {again}."},
	QueueWaiting:            {"queue.waiting", "Conversations started waiting in the queue of {team}."},
	QueueAlert:              {"queue.alert", "Customers waited for longer than the alert time."},
	AllowanceDue:            {"allowance.due", "A drain interval passed, so an agent could take one more queued conversation."},
	QueueResumed:            {"queue.resumed", "The cluster resumed processing a long queue."},
	MembersJoined:           {"members.joined", "An agent joined {team}."},
	NodeForgotten:           {"node.forgotten", "A node was removed."},
	GroupChanged:            {"group.changed", "{Actor} changed a group."},
	PresencePlanned:         {"agent.presence_planned", "{Actor} planned a presence change."},
	PlanCancelled:           {"agent.presence_plan_cancelled", "{Actor} cancelled a planned presence change."},
	ConversationReturned:    {"conversation.returned", "{Conversation} in {inbox} was requeued because {had} was unavailable."},
	AgentRemoved:            {"agent.removed", "{Actor} removed {had}."},
	GroupRemoved:            {"group.removed", "{Actor} removed a group."},
	TeamRemoved:             {"team.removed", "{Actor} removed a team."},
	AgentReleased:           {"agent.released", "{Actor} released {had} from duty."},
	MemberRemoved:           {"team.member_removed", "{Actor} removed {had} from a team."},
	RotationResorted:        {"rotation.resorted", "{Actor} re-sorted a team's rotation."},
	FallbackDue:             {"fallback.due", "The next fallback step was due."},
	ConversationTagged:      {"conversation.tagged", "{Actor} tagged {conversation} in {inbox}."},
	ConversationUntagged:    {"conversation.untagged", "{Actor} removed a tag from {conversation} in {inbox}."},
	TurnRefunded:            {"turn.refunded", "{Actor} refunded a turn."},
	ConversationSnoozed:     {"conversation.snoozed", "{Actor} snoozed {conversation}."},
	ConversationHandedOff:   {"conversation.handed_off", "{Actor} handed off {conversation} in {inbox}."},
	ConversationPrioritized: {"conversation.priority_changed", "{Actor} changed the priority of {conversation}."},
	ConversationTransferred: {"conversation.transferred", "{Actor} transferred {conversation} in {inbox} to {team}."},
	ConversationRead:        {"conversation.read", "{Actor} read {conversation}."},
	MessageSent:             {"message.sent", "{Actor} wrote to the customer in {conversation}."},
	ConversationReminded:    {"conversation.reminded", "A reminder was sent, because {conversation} may be unanswered."},
	HeldAlert:               {"conversation.held_alert", "{Conversation} was on hold for too long."},
	DecisionUndone:          {"decision.undone", "{Actor} undid decision {undone}."},
	ContactFollowed:         {"contact.followed", "An agent followed the contact."},
	ContactUnfollowed:       {"contact.unfollowed", "An agent unfollowed the contact."},
	ContactMerged:           {"contact.merged", "{Actor} merged two contacts."},
	ContactErased:           {"contact.erased", "{Actor} erased the contact."},
	AssignmentMessageDue:    {"assignment.message_due", "An assignment message to the customer was due for {conversation}."},
	NotificationsRead:       {"notifications.read", "Notifications were marked as read."},
	PreferencesChanged:      {"agent.preferences_changed", "An agent's notification preferences were changed."},
	ViewChanged:             {"view.changed", "{Actor} changed a view."},
	ViewRemoved:             {"view.removed", "{Actor} removed a view."},
	RateWindowPassed:        {"window.passed", "A rate limit window or quota period ended, so an agent could take another conversation."},
	ScheduleChanged:         {"schedule.changed", "{Actor} changed a schedule."},
	ScheduleRemoved:         {"schedule.removed", "{Actor} removed a schedule."},
	ScheduleOpened:          {"schedule.opened", "A schedule opened."},
	ScheduleClosed:          {"schedule.closed", "A schedule closed."},
	ShiftBegan:              {"shift.began", "A shift started."},
	ShiftEnded:              {"shift.ended", "A shift ended."},
	RuleChanged:             {"rule.changed", "{Actor} changed a rule."},
	RuleRemoved:             {"rule.removed", "{Actor} removed a rule."},
	RuleIsPublished:         {"rule.published", "{Actor} published a rule."},
	RuleIsPaused:            {"rule.paused", "{Actor} paused a rule."},
	RulesOrdered:            {"rules.ordered", "{Actor} reordered the rules."},
	RuleWaits:               {"rule.waits", "A rule started and is waiting to continue."},
	RuleRan:                 {"rule.ran", "A rule finished running."},
	ContactQualified:        {"contact.qualified", "The contact was qualified."},
	CriteriaChanged:         {"criteria.changed", "{Actor} changed the qualification criteria."},
	FormSubmitted:           {"form.submitted", "The contact submitted a form."},
	ConversationNoted:       {"conversation.noted", "{Actor} left a note on {conversation}."},
	ConversationMoved:       {"conversation.moved", "{Actor} moved {conversation} to another inbox."},
	WebhookDue:              {"webhook.due", "A rule requested a webhook call."},
	WebhookAnswered:         {"webhook.answered", "A webhook responded to a rule."},
	RuleNotified:            {"rule.notified", "A rule sent a notification."},
	OfferMade:               {"offer.made", "{Conversation} was offered."},
	OfferAccepted:           {"offer.accepted", "{Answer}"},
	OfferDeclined:           {"offer.declined", "{Answer}"},
	OfferTimedOut:           {"offer.timed_out", "{Answer}"},
	OfferWithdrawn:          {"offer.withdrawn", "{Answer}"},
	ConversationEscalated:   {"conversation.escalated", "{Conversation} was escalated."},
	ClusterUpgraded:         {"cluster.upgraded", "The cluster was upgraded: every node runs the new version, and its features are available."},
	SkipPlanned:             {"turn.skip_planned", "{Actor} set an agent to skip a turn."},
	SkipCancelled:           {"turn.skip_cancelled", "{Actor} cancelled a planned skip."},
	TurnsCredited:           {"turn.credited", "{Actor} credited turns to {about}."},
	CreditCancelled:         {"turn.credit_cancelled", "{Actor} cancelled the credited turns of {about}."},
	WrapUpStarted:           {"agent.wrap_up_started", "An agent's wrap-up time started."},
	WrapUpEnded:             {"agent.wrap_up_ended", "An agent's wrap-up time ended, so they could take another conversation."},
	AccessStarted:           {"access.started", "{Actor} turned on access control."},
	AccessStopped:           {"access.stopped", "{Actor} turned off access control."},
	TokenChanged:            {"token.changed", "{Actor} changed a token."},
	TokenRevoked:            {"token.revoked", "{Actor} revoked a token."},
	SecretExpired:           {"token.expired", "A token secret expired."},
	AgentInvited:            {"agent.invited", "{Actor} invited {about} to set a password."},
	PasswordChanged:         {"agent.password_changed", "{Actor} set a new password."},
	SignedIn:                {"agent.signed_in", "{Actor} signed in."},
	SignedOut:               {"agent.signed_out", "{Actor} signed {about} out."},
	OutgoingPaused:          {"outgoing.paused", "{Actor} paused all outgoing requests."},
	OutgoingResumed:         {"outgoing.resumed", "{Actor} resumed outgoing requests."},
	SigningKeyChanged:       {"checkpoint.key_changed", "A new key signs the event history."},
	CheckpointSigned:        {"checkpoint.signed", "A checkpoint of the event history was signed."},
	ConnectorChanged:        {"connector.changed", "{Actor} changed a connector."},
	ConnectorRemoved:        {"connector.removed", "{Actor} removed a connector."},
	WebhookChanged:          {"webhook.changed", "{Actor} changed a webhook."},
	WebhookRemoved:          {"webhook.removed", "{Actor} removed a webhook."},
	WebhookStopped:          {"webhook.stopped", "A webhook was disabled because its deliveries kept failing."},
	WebhookMissed:           {"webhook.missed", "Events were deleted from the history before they could be delivered to a webhook."},
	ServiceLevelMet:         {"conversation.service_level_met", "{Conversation} was answered within the service level target."},
	ServiceLevelBreached:    {"conversation.service_level_breached", "{Conversation} was not answered within the service level target."},
	RoutingBaseline:         {"routing.baseline", "The state of routing was recorded, so that later decisions can be verified."},
	LeadWorked:              {"lead.worked", "{Actor} worked {conversation}."},
	AgentRedistributed:      {"agent.redistributed", "{Actor} redistributed an agent's contacts and conversations."},
	RequirementRelaxed:      {"conversation.requirement_relaxed", "The skills that {conversation} requires were relaxed."},
	AccountChanged:          {"account.changed", "{Actor} changed an account."},
	AccountRemoved:          {"account.removed", "{Actor} removed an account."},
}

func (e EventType) String() string { return labelName(EventLabels[:], int(e)) }

// Sentence returns the timeline text for e, with placeholders in braces that package
// fsm/query/explain fills in. It reports false for a value from a newer version.
func (e EventType) Sentence() (string, bool) { return labelSentence(EventLabels[:], int(e)) }

// JoinedEvents lists all event types, for error messages.
var JoinedEvents = AssignmentChanged + ", " + OwnerChanged + ", " + strings.Join(EventNames(), ", ")

// EventNames returns the names of all events that a record may have.
func EventNames() []string { return LabelNames(EventLabels[:])[1:] }
