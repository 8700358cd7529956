package explain

import "github.com/rondohq/rondo/fsm"

// briefEvents holds the timeline text of events that need only an actor.
var briefEvents = map[fsm.Event]string{
	fsm.ConversationIsClosed:  "Closed",
	fsm.ConversationRequeued:  "Requeued",
	fsm.ConversationHandedOff: "Handed off",
	fsm.ConversationTagged:    "Tagged",
	fsm.ConversationUntagged:  "Tag removed",
	fsm.ConversationRead:      "Read",
	fsm.ConversationMoved:     "Moved to another inbox",
	fsm.MessageSent:           "Reply sent",
	fsm.LeadWorked:            "Lead worked",
	fsm.TurnRefunded:          "Turn refunded",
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
var briefCauses = map[fsm.Cause]string{
	fsm.CauseNone:              "Unassigned",
	fsm.NoOneAvailable:         "Queued in {team}: no agent available",
	fsm.NoMembers:              "Queued in {team}: no members",
	fsm.QueueAhead:             "Queued in {team} behind other conversations",
	fsm.CauseMode:              "Unassigned: the inbox is assigned manually",
	fsm.CauseFallback:          "Left in the team inbox to be claimed",
	fsm.CauseOutbound:          "Unassigned until the customer replies",
	fsm.CauseUnassigned:        "Unassigned until claimed, assigned or requeued",
	fsm.CauseUnknownSender:     "Unassigned: unknown senders are assigned manually",
	fsm.CauseBlocked:           "Unassigned: the contact is blocked",
	fsm.CauseKnownWithoutOwner: "Unassigned: contacts without an owner are assigned manually",
	fsm.CauseOwnerAbsent:       "Waiting for the contact's owner, who is not available",
	fsm.CauseExcluded:          "Unassigned: {tag} is excluded from the rotation",
	fsm.CausePending:           "Pending until handoff",
	fsm.CauseTransferred:       "Unassigned until claimed",
	fsm.CauseClosed:            "Unassigned on closing",
	fsm.CauseOutsideHours:      "Waiting for office hours",
	fsm.CauseRule:              "Waiting for a rule to assign it",
	fsm.CauseAfterHours:        "Unassigned: received outside office hours",
	fsm.CauseDeclined:          "Queued in {team}: no agent accepted",
	fsm.CauseNoAccess:          "Queued in {team}: the inbox's access list or Manage Members excludes every member",
	fsm.CauseNoLanguage:        "Queued in {team}: no member speaks the language",
	fsm.CauseNoRegion:          "Queued in {team}: no member covers the region",
	fsm.CauseNoSkill:           "Queued in {team}: no member has the skill",
	fsm.CauseOwnerWrapUp:       "Waiting for the owner to finish wrap-up",
	fsm.CauseAgentExcluded:     "Unassigned: every agent who could take it is excluded",

	fsm.CauseAccountOwnerAbsent: "Waiting for the account's owner, who cannot take it now",
	fsm.CauseNoRule:             "Unassigned: no rule assigned the lead",
}

// briefNotes holds the timeline text of each note on a decision.
var briefNotes = map[fsm.Note]string{
	fsm.AssigneeAbsent:      "Assignee not available.",
	fsm.OwnerAbsent:         "Owner not available.",
	fsm.OwnerNoAccess:       "Owner has no access to the inbox.",
	fsm.LastAssigneeAbsent:  "Last assignee not eligible.",
	fsm.OwnershipLost:       "The previous assignee no longer owns the contact.",
	fsm.BecameOwner:         "Became the contact's owner.",
	fsm.WentFirstRefunded:   "Went first after a refunded turn.",
	fsm.WentFirstReturned:   "Went first on returning.",
	fsm.OverCapacity:        "Assignee over capacity.",
	fsm.BotAbsent:           "Bot not available.",
	fsm.RuleGaveNobody:      "The rule assigned no one.",
	fsm.SkipInVain:          "Planned skip ignored: no other agent available.",
	fsm.HasAnswered:         "Assigned on replying.",
	fsm.HasReopened:         "Previous assignee not available.",
	fsm.WriterAbsent:        "Original sender not eligible.",
	fsm.DeputyInstead:       "Deputy for an absent agent.",
	fsm.SharedRing:          "Furthest behind a fair share.",
	fsm.ReopenedAtDesk:      "Reopened at the help desk.",
	fsm.OwnerExcluded:       "Owner excluded.",
	fsm.AccountOwnerSkipped: "Account owner not eligible.",
	fsm.WentFirstCredited:   "Went first on a credited turn.",
	fsm.LowestTotal:         "Lowest total in this period.",
}
