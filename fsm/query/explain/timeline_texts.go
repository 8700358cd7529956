package explain

import "github.com/rondohq/rondo/fsm/store"

// briefEvents holds the timeline text of events that need only an actor.
var briefEvents = map[store.EventType]string{
	store.ConversationIsClosed:  "Closed",
	store.ConversationRequeued:  "Requeued",
	store.ConversationHandedOff: "Handed off",
	store.ConversationTagged:    "Tagged",
	store.ConversationUntagged:  "Tag removed",
	store.ConversationRead:      "Read",
	store.ConversationMoved:     "Moved to another inbox",
	store.MessageSent:           "Message sent",
	store.LeadWorked:            "Lead worked",
	store.TurnRefunded:          "Turn refunded",
	store.CreditCancelled:       "Not junk: refund cancelled",
	store.DecisionUndone:        "Last decision undone",
}

// briefKinds holds the text that follows "Assigned to Ann", keyed by kind of decision.
// briefOutcome handles the remaining kinds.
var briefKinds = map[string]string{
	"":                 "",
	"owner":            " as the contact's owner",
	"account_owner":    " as the account's owner",
	"writer":           " as the agent who started the conversation",
	"last_assignee":    " as the last assignee",
	"default_assignee": " as the inbox's default assignee",
	"rule":             " by a rule",
	"fallback":         "",
	"escalation":       " by escalation",
	"deputy":           " as deputy",
	"bot":              " as the inbox's bot",
}

// briefCauses holds the timeline text for each reason why a conversation has no assignee.
var briefCauses = map[store.AssignmentCause]string{
	store.CauseNone:              "Unassigned",
	store.NoOneAvailable:         "Queued in {team}: no agent available",
	store.NoMembers:              "Queued in {team}: no members",
	store.QueueAhead:             "Queued in {team} behind other conversations",
	store.CauseMode:              "Unassigned: the inbox is assigned manually",
	store.CauseFallback:          "Left in the team inbox to be claimed",
	store.CauseOutbound:          "Unassigned until the customer replies",
	store.CauseUnassigned:        "Unassigned until claimed, assigned or requeued",
	store.CauseUnknownSender:     "Unassigned: unknown senders are assigned manually",
	store.CauseBlocked:           "Unassigned: the contact is blocked",
	store.CauseKnownWithoutOwner: "Unassigned: contacts without an owner are assigned manually",
	store.CauseOwnerAbsent:       "Waiting for the contact's owner, who cannot take it now",
	store.CauseExcluded:          "Unassigned: {tag} is excluded from the rotation",
	store.CausePending:           "Pending until handoff",
	store.CauseTransferred:       "Unassigned until claimed",
	store.CauseClosed:            "Unassigned on closing",
	store.CauseOutsideHours:      "Waiting for office hours",
	store.CauseRule:              "Waiting for a rule to assign it",
	store.CauseAfterHours:        "Unassigned: received outside office hours",
	store.CauseDeclined:          "Queued in {team}: no agent accepted",
	store.CauseNoAccess:          "Queued in {team}: the inbox's access list or Manage members excludes every member",
	store.CauseNoLanguage:        "Queued in {team}: no member speaks the language",
	store.CauseNoRegion:          "Queued in {team}: no member covers the region",
	store.CauseNoSkill:           "Queued in {team}: no member has the skill",
	store.CauseOwnerWrapUp:       "Waiting for the owner to finish wrap-up",
	store.CauseAgentExcluded:     "Unassigned: every agent who could take it is excluded",

	store.CauseAccountOwnerAbsent: "Waiting for the account's owner, who cannot take it now",
	store.CauseNoRule:             "Unassigned: no rule assigned the lead",
	store.CauseAgentSuspended:     "Unassigned: the default assignee is suspended or not admitted",
	store.CauseExternal:           "With someone else in the ticket system",
	store.CauseNoAccount:          "Unassigned: the default assignee has no account in the ticket system",
}

// briefNotes holds the timeline text of each note on a decision.
var briefNotes = map[store.DecisionNote]string{
	store.AssigneeAbsent:      "Assignee not available.",
	store.OwnerAbsent:         "Owner not available.",
	store.OwnerNoAccess:       "Owner has no access to the inbox.",
	store.LastAssigneeAbsent:  "Last assignee not eligible.",
	store.OwnershipLost:       "The previous assignee no longer owns the contact.",
	store.BecameOwner:         "The assignee became the contact's owner.",
	store.WentFirstRefunded:   "Went first after a refunded turn.",
	store.WentFirstReturned:   "Went first on returning.",
	store.OverCapacity:        "Assignee over capacity.",
	store.BotAbsent:           "Bot not available.",
	store.BotAtCapacity:       "Bot at capacity.",
	store.BotSilent:           "The bot did not answer in time.",
	store.RuleAssignedNobody:  "The rule assigned no one.",
	store.SkipHadNoEffect:     "Planned skip ignored: no other agent available.",
	store.AssignedByReply:     "Assigned on replying.",
	store.AssignedByReopen:    "Previous assignee not available.",
	store.WriterAbsent:        "Original sender not eligible.",
	store.DeputyInstead:       "Deputy for an absent agent.",
	store.SharedRing:          "Furthest behind a fair share.",
	store.ReopenedAtDesk:      "Reopened at the help desk.",
	store.OwnerExcluded:       "Owner excluded.",
	store.OwnerCannotServe:    "Owner is not an inbox member, or lacks a language or skill.",
	store.AccountOwnerSkipped: "Account owner not eligible.",
	store.WentFirstCredited:   "Went first on a credited turn.",
	store.NotInTotal:          "Not counted in the agent's total.",
	store.ClaimUsesQuota:      "Counted against the agent's quota.",
	store.LowestTotal:         "Lowest total in this period.",
	store.FromBacklog:         "Waited for opening hours.",
	store.NotReopened:         "Previous conversation not reopened: the reopen period had passed.",
}
