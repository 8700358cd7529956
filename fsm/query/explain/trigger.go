package explain

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A decision's record names the actor. The agent that the trigger concerned is in a separate
// record of the same command.

// triggerRecord returns the trigger's own record, if the command wrote one. If the command ended several
// offers, it prefers the conversation's own.
func (s explainer) triggerRecord() (found store.Record, ok bool) {
	for rec := range s.state.Records.From(store.RecordID{Index: s.rec.ID.Index}) {
		if rec.Seq > s.rec.Seq || rec.ID == s.rec.ID {
			break
		}
		if rec.Seq != s.rec.Seq || rec.Event != s.decision.Trigger || rec.Agent == 0 {
			continue
		}
		if rec.Offer == 0 || rec.Conversation == s.rec.Conversation {
			return rec, true
		}
		found, ok = rec, true
	}
	return found, ok
}

// freedSlotText replaces a trigger that concerned another conversation, which the reader may not be allowed to see.
const freedSlotText = "A slot became free."

// slotFreeingEvents are the events by which a conversation can leave its assignee's slot.
var slotFreeingEvents = []store.EventType{
	store.ConversationIsClosed, store.ConversationSnoozed, store.ConversationAssigned, store.ConversationUnassigned,
	store.ConversationRequeued, store.ConversationReturned, store.ConversationTransferred, store.ConversationMoved,
	store.ConversationHandedOff, store.DecisionUndone, store.OfferMade,
}

// isFreedByOtherConversation reports whether the conversation was waiting, and got an agent because something happened to
// another one. The trigger's own text would attribute that event to this conversation.
func (s explainer) isFreedByOtherConversation() bool {
	was := s.decision.PreviousState
	wasWaiting := was != nil && (was.State == store.StateWaiting || was.ReservedFor != 0)
	isServed := s.rec.Event == store.OfferMade || s.rec.Event == store.ConversationAssigned && s.decision.Assignee != 0
	if !wasWaiting || !isServed || !slices.Contains(slotFreeingEvents, s.decision.Trigger) {
		return false
	}
	concernsOther := false
	for rec := range s.state.Records.From(store.RecordID{Index: s.rec.ID.Index}) {
		if rec.Seq > s.rec.Seq || rec.ID == s.rec.ID {
			break
		}
		if rec.Seq != s.rec.Seq || rec.Event != s.decision.Trigger {
			continue
		}
		if rec.Conversation == s.rec.Conversation {
			return false
		}
		concernsOther = true
	}
	return concernsOther
}

// triggerAgentName names the agent that the trigger concerned.
func triggerAgentName(s explainer) string {
	if rec, ok := s.triggerRecord(); ok {
		return agentName(s.state, rec.Agent)
	}
	return "an agent"
}

// presenceTexts describes a change to each status, keyed by its API name.
var presenceTexts = map[string]string{
	"available": "became available", "away": "went away", "in_break": "went on a break", "unavailable": "became unavailable",
}

// describePresenceChange describes a status change and who made it.
func describePresenceChange(s explainer) string {
	rec, ok := s.triggerRecord()
	if !ok {
		if s.rec.Actor == "system:timer" {
			return "An agent's dwell time ended."
		}
		return ActorName(s.state, s.rec.Actor, true) + " changed an agent's status."
	}
	who := agentName(s.state, rec.Agent)
	what, known := presenceTexts[rec.Status.String()]
	if !known {
		what = "became " + humanizeValue(rec.Status.String())
	}
	by := ActorName(s.state, s.rec.Actor, false)
	switch {
	case rec.PausesAgent():
		return who + " was paused after missing offers."
	case by == who:
		return who + " " + what + "."
	case rec.PlannedBy != "":
		return who + " " + what + " (planned by " + ActorName(s.state, rec.PlannedBy, false) + ")."
	case s.rec.Actor == "system:timer":
		return who + " " + what + " (automatic)."
	default:
		return who + " " + what + " (set by " + by + ")."
	}
}

// previousAssigneeName names the previous assignee, if there is one.
func previousAssigneeName(s explainer) string {
	if s.decision.PreviousAssignee != 0 {
		return agentName(s.state, s.decision.PreviousAssignee)
	}
	return "an agent"
}

// lastHandledName names what the last assignee handled: this conversation, if it was reopened, or else
// the contact.
func lastHandledName(s explainer) string {
	if s.decision.Trigger == store.ConversationReopened && s.decision.PreviousAssignee == s.decision.Assignee {
		return "it"
	}
	return "this contact"
}

// awaitedOwnerName names the owner that the conversation is waiting for, while it still waits.
func awaitedOwnerName(s explainer) string {
	row, ok := s.state.Conversations.Get(s.rec.Conversation)
	if ok && row.Assignment.ReservedFor != 0 && s.isLatestDecision(row) {
		return agentName(s.state, row.Assignment.ReservedFor)
	}
	return "the owner"
}

// excludedTag names the tag that excludes the conversation from the rotation, if the
// conversation still has it.
func excludedTag(s explainer) string {
	row, _ := s.state.Conversations.Get(s.rec.Conversation)
	for _, tag := range row.Tags {
		if slices.Contains(s.team.Rotation.ExcludeTags, tag) {
			return "tag " + tag
		}
	}
	return "a tag"
}

// previousDecision returns the conversation's previous decision.
func (s explainer) previousDecision() (store.Record, bool) {
	for at := s.rec.Previous; at != 0; {
		earlier, ok := s.state.Records.At(at)
		if !ok {
			break // deleted by retention
		}
		if at = earlier.Previous; earlier.Decision != nil {
			return earlier, true
		}
	}
	return store.Record{}, false
}

// describePreviousState describes the conversation's state before the trigger. named is true if the previous
// sentence already names the conversation.
func (s explainer) describePreviousState(named bool) string {
	earlier, ok := s.previousDecision()
	switch {
	case ok && named && queued[earlier.Decision.Cause]:
		return "It had been queued in {earlier} since " + formatRelativeTo(earlier.TimeMs, s.rec.TimeMs) + "."
	case named && s.decision.PreviousAssignee != 0:
		return "It had been assigned to {before}."
	case named:
		return "It had been unassigned."
	case ok && queued[earlier.Decision.Cause]:
		return "{Conversation} had been queued in {earlier} since " + formatRelativeTo(earlier.TimeMs, s.rec.TimeMs) + "."
	case ok && earlier.Decision.Cause == store.CauseOwnerAbsent:
		return "{Conversation} in {inbox} had been waiting for the contact's owner since " + formatRelativeTo(earlier.TimeMs, s.rec.TimeMs) + "."
	case ok && earlier.Decision.Cause == store.CauseAccountOwnerAbsent:
		return "{Conversation} in {inbox} had been waiting for the account's owner since " + formatRelativeTo(earlier.TimeMs, s.rec.TimeMs) + "."
	case ok && earlier.Decision.Cause == store.CauseOwnerWrapUp:
		return "{Conversation} in {inbox} had been waiting for the owner to finish wrap-up since " + formatRelativeTo(earlier.TimeMs, s.rec.TimeMs) + "."
	case s.decision.PreviousAssignee != 0:
		return "{Conversation} in {inbox} had been assigned to {before}."
	default:
		return "{Conversation} in {inbox} was unassigned."
	}
}

// previousTeamName names the team of the previous decision.
func previousTeamName(s explainer) string {
	earlier, _ := s.previousDecision()
	return teamName(explainer{rec: earlier, team: s.state.TeamAtSeq(earlier.Team, earlier.Seq), usesIDs: s.usesIDs})
}
