package store

// An AssignmentCause explains a conversation's assignment state.
type AssignmentCause uint8

const (
	CauseNone       AssignmentCause = iota
	NoOneAvailable                  // no member of the ring is eligible
	NoMembers                       // the team has no members
	QueueAhead                      // other conversations are ahead in the queue
	CauseMode                       // the inbox uses manual assignment
	CauseFallback                   // the team's fallback is team_inbox
	CauseOutbound                   // outbound, and the customer has not replied yet
	CauseUnassigned                 // a person unassigned it

	CauseUnknownSender     // the inbox does not assign unknown senders
	CauseKnownWithoutOwner // the inbox does not assign known contacts without an owner
	CauseOwnerAbsent       // held for the owner's return
	CauseExcluded          // it has a tag that the team's rotation excludes

	CausePending     // not assigned until it is handed off
	CauseTransferred // transferred to a team without automatic assignment
	CauseClosed      // unassigned on close

	CauseOutsideHours // held until the inbox opens
	CauseRule         // a rule will choose the assignee
	CauseAfterHours   // arrived outside office hours, and must be claimed

	CauseDeclined // offered to every eligible member, and none accepted

	CauseNoAccess   // no member is allowed to take the inbox's conversations
	CauseNoLanguage // no member speaks the required language
	CauseNoRegion   // no member covers the required region
	CauseNoSkill

	CauseBlocked // the contact is blocked, so it uses no turn

	CauseAgentExcluded // the conversation excludes every agent who could take it

	CauseAccountOwnerAbsent // held for the return of the account's owner
	CauseNoRule             // a form's lead that no rule assigned
	CauseOwnerWrapUp        // held until the wrap-up time of the contact's or account's owner ends

	CauseAgentSuspended // the inbox's default assignee is suspended or not admitted

	CauseExternal  // a person who is no agent has the ticket
	CauseNoAccount // the default assignee has no account in the ticket system
	causeCount
)

// CauseLabels holds the API name and the sentence of each Cause.
var CauseLabels = [causeCount]EnumLabel{
	CauseNone:              {},
	NoOneAvailable:         {"no_one_available", "Queued: no one in {team} was available."},
	NoMembers:              {"no_members", "Queued: {team} has no members."},
	QueueAhead:             {"queue_ahead", "Queued in {team} behind earlier conversations."},
	CauseMode:              {"mode", "Waiting to be claimed: {inbox} uses manual assignment."},
	CauseFallback:          {"fallback", "Moved to the team inbox, waiting to be claimed."},
	CauseOutbound:          {"outbound", "Outbound conversation: unassigned until the customer replies."},
	CauseUnassigned:        {"unassigned", "On hold: stays unassigned until it is claimed, assigned manually or requeued."},
	CauseUnknownSender:     {"unknown_sender", "Waiting to be claimed: {inbox} does not assign unknown senders automatically."},
	CauseKnownWithoutOwner: {"known_without_owner", "Waiting to be claimed: {inbox} does not assign contacts without an owner automatically."},
	CauseOwnerAbsent:       {"owner_absent", "The contact's owner was absent or busy: {inbox} holds it for {owner}, or for a claim."},
	CauseExcluded:          {"excluded", "Waiting to be claimed: {team} excludes conversations with {tag} from its rotation."},
	CausePending:           {"pending", "Pending: not assigned to an agent until it is handed off."},
	CauseTransferred:       {"transferred", "Waiting to be claimed: {team} does not assign transferred conversations automatically."},
	CauseClosed:            {"closed", "Unassigned on close."},
	CauseOutsideHours:      {"outside_hours", "Outside office hours: waiting until the inbox opens or someone claims it."},
	CauseRule:              {"rule", "Unassigned until the rule assigns it or someone claims it."},
	CauseAfterHours:        {"after_hours", "Waiting to be claimed: it arrived outside office hours."},
	CauseDeclined:          {"declined", "Offered to every eligible agent in {team}, and no one accepted. {Again}"},
	CauseNoAccess:          {"no_access", "Queued: no one in {team} is allowed to take conversations from {inbox}. It waits until someone is, or it is transferred."},
	CauseNoLanguage:        {"no_language", "Queued: no one in {team} speaks the required language. It waits until someone does, or it is transferred."},
	CauseNoRegion:          {"no_region", "Queued: no one in {team} covers the required region. It waits until someone does, or it is transferred."},
	CauseNoSkill:           {"no_skill", "Queued: no one in {team} has the required skill. It waits until someone does, or it is transferred."},
	CauseBlocked:           {"contact_blocked", "Waiting to be claimed: the contact is blocked, so it is not assigned automatically."},
	CauseAgentExcluded:     {"agent_excluded", "Unassigned: the conversation excludes every agent who could take it automatically."},

	CauseAccountOwnerAbsent: {"account_owner_absent", "The owner of the contact's account could not take it: it waits until {owner} can, or someone claims it."},
	CauseNoRule:             {"no_rule", "Unassigned: no rule assigned the form's lead."},
	CauseOwnerWrapUp:        {"owner_wrap_up", "The owner was in wrap-up: it waits for {owner} until the wrap-up time ends."},
	CauseAgentSuspended:     {"agent_suspended", "Waiting to be claimed: the default assignee of {inbox} is suspended or not admitted."},

	CauseExternal:  {"external_assignee", "Someone who is not an agent has the ticket. It is routed when they give it up."},
	CauseNoAccount: {"no_account", "Waiting to be claimed: the default assignee of {inbox} has no account in the ticket system."},
}

func (c AssignmentCause) String() string { return labelName(CauseLabels[:], int(c)) }

// Sentence returns the timeline text for c. See EventType.Sentence.
func (c AssignmentCause) Sentence() (string, bool) { return labelSentence(CauseLabels[:], int(c)) }

// A DecisionNote adds an explanation to a decision.
type DecisionNote uint8

const (
	NoteNone       DecisionNote = iota
	AssigneeAbsent              // the assignee is not available

	OwnerAbsent        // the contact's owner was skipped as not available
	OwnerNoAccess      // the contact's owner has no access to the inbox
	LastAssigneeAbsent // the contact's last assignee is not eligible
	WentFirstRefunded  // went first because of a refund; the cursor does not move
	WentFirstReturned  // went first after returning (on_return is next); the cursor does not move

	OverCapacity // a person assigned beyond the agent's capacity

	BotAbsent // the inbox's bot was skipped as not available

	RuleAssignedNobody // a rule assigned no one, so normal routing applied

	SkipHadNoEffect // the assignee was to skip this turn, but no one else was eligible

	AssignedByReply  // the assignee took it by replying
	AssignedByReopen // the assignee took it by reopening it
	WriterAbsent     // the agent who wrote first is not eligible

	DeputyInstead // assigned to the deputy of an absent agent

	SharedRing // the turn was taken in the shared ring, which has no cursor

	ReopenedAtDesk // the assignee kept it, whatever their limits, because its ticket was reopened

	OwnershipLost       // the previous assignee owned the contact only through this conversation
	BecameOwner         // the assignee of an open lead or an escalated conversation is the new owner
	AccountOwnerSkipped // the owner of the contact's account is not eligible
	OwnerExcluded       // the conversation excludes the contact's owner
	WentFirstCredited   // went first on a turn that a supervisor credited; the cursor does not move
	LowestTotal         // picked by the fewest_given strategy

	NotInTotal     // it adds nothing to the assignee's total under fewest_given
	ClaimUsesQuota // a claim that counts towards the assignee's quota

	NotReopened // the inbox's reopen period kept the message out of a recently closed conversation

	FromBacklog // queued with the other conversations that waited for a schedule to open

	OwnerCannotServe // the contact's owner is not a member of the inbox, or lacks a required language or skill

	BotAtCapacity // the inbox's bot was skipped at its own limit
	BotSilent     // handed off because the inbox's bot did not answer in time
	noteCount
)

// NoteLabels holds the API name and the sentence of each Note.
var NoteLabels = [noteCount]EnumLabel{
	NoteNone:            {},
	AssigneeAbsent:      {"assignee_absent", "{Assignee} was assigned despite being unavailable."},
	OwnerAbsent:         {"owner_absent", "The contact's owner was skipped: not available."},
	OwnerNoAccess:       {"owner_no_access", "The contact's owner was skipped: no access to {inbox}."},
	LastAssigneeAbsent:  {"last_assignee_absent", "The contact's last assignee was skipped: not eligible."},
	WentFirstRefunded:   {"turn_refunded", "{Assignee} went first once because of a refunded turn; the rotation order is unchanged."},
	WentFirstReturned:   {"returned", "An agent who returns to {team} goes first once; the rotation order is unchanged."},
	OverCapacity:        {"over_capacity", "{Assignee} was assigned despite being at capacity."},
	BotAbsent:           {"bot_absent", "The bot of {inbox} was skipped: not available."},
	RuleAssignedNobody:  {"rule_gave_nobody", "The matching rule assigned no one, so normal routing applied."},
	SkipHadNoEffect:     {"skip_in_vain", "{Assignee} was due to skip this turn, but no one else was eligible."},
	AssignedByReply:     {"answered", "{Assignee} replied to the customer while no person had the conversation."},
	AssignedByReopen:    {"reopened_it", "{Assignee} reopened the conversation, and the previous assignee was unavailable."},
	WriterAbsent:        {"writer_absent", "The agent who sent the first message was skipped: not eligible."},
	DeputyInstead:       {"deputy_instead", "{Assignee} is the deputy of the intended agent, who was absent."},
	SharedRing:          {"shared_ring", "This requirement shares a ring with others, in which {assignee} was furthest behind a fair share."},
	ReopenedAtDesk:      {"ticket_reopened", "The ticket was reopened at the help desk, so it stays with {assignee}."},
	OwnershipLost:       {"ownership_lost", "The previous assignee no longer owns the contact."},
	BecameOwner:         {"became_owner", "{Assignee} is now the contact's owner."},
	AccountOwnerSkipped: {"account_owner_skipped", "The owner of the contact's account was skipped: not eligible."},
	OwnerExcluded:       {"owner_excluded", "The contact's owner was skipped: excluded from this conversation."},
	WentFirstCredited:   {"turn_credited", "{Assignee} went first on a turn that a supervisor credited; the rotation order is unchanged."},
	LowestTotal:         {"fewest_given", "{Assignee} had the lowest total of the eligible agents in this period."},
	NotInTotal:          {"not_in_total", "This does not add to the total of {assignee}, who had the conversation before or got it from a colleague."},
	ClaimUsesQuota:      {"claim_uses_quota", "The claim counts towards the quota of {assignee}."},
	NotReopened:         {"not_reopened", "The contact's previous conversation was not reopened, because the reopen period of {inbox} had passed."},
	FromBacklog:         {"from_backlog", "The conversation waited for opening hours, so the drain limit of {team} applies."},
	OwnerCannotServe: {"owner_cannot_serve",
		"The contact's owner was skipped: not a member of {inbox}, or without a required language or skill."},
	BotAtCapacity: {"bot_at_capacity", "The bot of {inbox} was skipped: at capacity."},
	BotSilent:     {"bot_silent", "The bot of {inbox} did not answer in time."},
}

func (n DecisionNote) String() string { return labelName(NoteLabels[:], int(n)) }

// Sentence returns the timeline text for n. See EventType.Sentence.
func (n DecisionNote) Sentence() (string, bool) { return labelSentence(NoteLabels[:], int(n)) }
