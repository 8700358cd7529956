package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// maxQueuePosition bounds the scan for a queue position.
const maxQueuePosition = 1000

// placeholders maps each placeholder to its expansion. Templates in this package and in package fsm use
// them.
var placeholders = map[string]func(explainer) string{
	"{conversation}": conversationName,
	"{Conversation}": func(s explainer) string { return capitalize(conversationName(s)) },
	"{inbox}":        inboxName,
	"{Inbox}":        func(s explainer) string { return capitalize(inboxName(s)) },
	"{team}":         teamName,
	"{Team}":         func(s explainer) string { return capitalize(teamName(s)) },
	"{actor}":        func(s explainer) string { return ActorName(s.state, s.rec.Actor, false) },
	"{Actor}":        func(s explainer) string { return ActorName(s.state, s.rec.Actor, true) },
	"{assignee}":     assigneeName,
	"{Assignee}":     func(s explainer) string { return capitalizeUnnamedAgent(assigneeName(s)) },
	"{before}":       func(s explainer) string { return agentName(s.state, s.decision.PreviousAssignee) },

	"{opener}": describeOpening, "{again}": describeReopening, "{asked}": claimActorText,
	"{order}": describeRingOrder, "{ring}": describeRing,
	"{Only}": describeRequirements, "{Last}": describeLastTurn, "{Passed}": describeSkipped, "{Absent}": describeSkipped,
	"{Next}": describeNextTurn, "{Given}": fallbackAssigneeName, "{Step}": describeFallbackStep, "{Place}": describeQueuePosition,
	"{Later}": describeNextFallback, "{Chosen}": describeLeastOpenChoice, "{lastHad}": lastHandledName, "{had}": previousAssigneeName, "{about}": triggerAgentName, "{Presence}": describePresenceChange,
	"{owner}": awaitedOwnerName, "{tag}": excludedTag, "{earlier}": previousTeamName,
	"{Answer}": describeTriggeringOfferEnd, "{Asks}": describeOfferStrategy, "{answerTime}": describeOfferTimeout, "{Again}": describeNextOfferRound,
	"{undone}": func(s explainer) string { return s.rec.Undoes.String() },
}

func capitalizeUnnamedAgent(name string) string {
	if name == "nobody" || name == hiddenAgentName {
		return capitalize(name)
	}
	return name
}

func conversationName(s explainer) string {
	if s.preview {
		return "the conversation"
	}
	row, ok := s.state.ConversationIncludingDeleted(s.rec.Conversation)
	if !ok {
		return "a conversation"
	}
	if row.Lead {
		return "lead " + string(row.ID)
	}
	return "conversation " + string(row.ID)
}

// formInboxName replaces the name of an inbox that the lead's owner may not see.
const formInboxName = "the form's inbox"

func inboxName(s explainer) string {
	if d := s.rec.Decision; s.isLead() && d != nil && slices.Contains(d.Notes, store.OwnerNoAccess) {
		return formInboxName
	}
	if s.rec.Inbox == 0 && s.rec.Routing.Lead {
		return "the team inbox"
	}
	row, _ := s.state.Inboxes.Get(s.rec.Inbox)
	return "inbox " + cmp.Or(isolateBidi(row.Name), "without a name")
}

func teamName(s explainer) string {
	if s.rec.Team == 0 {
		return "no team"
	}
	return "team " + s.labelTeam(&s.team)
}

func assigneeName(s explainer) string { return s.labelAgent(s.chosenAgent()) }

// describeOpening describes how the conversation was opened.
func describeOpening(s explainer) string {
	switch {
	case s.preview:
		return "(simulated)"
	case s.rec.MessageID != "":
		return "with a message"
	default:
		return "by " + ActorName(s.state, s.rec.Actor, false)
	}
}

// describeReopening describes what reopened the conversation.
func describeReopening(s explainer) string {
	switch {
	case s.rec.MessageID != "":
		return "by a message"
	case s.rec.Actor == "system:timer":
		return "when its snooze ended"
	}
	return "by " + ActorName(s.state, s.rec.Actor, false)
}

// claimActorText names the actor of a claim made on another agent's behalf.
func claimActorText(s explainer) string {
	row, _ := s.state.Agents.Get(s.decision.Assignee)
	if s.rec.Actor == "agent:"+string(row.ID) {
		return ""
	}
	return " (requested by " + s.labelActor() + ")"
}

// queued is the set of causes that put a conversation in a queue.
var queued = map[store.AssignmentCause]bool{store.NoOneAvailable: true, store.NoMembers: true, store.QueueAhead: true, store.CauseDeclined: true,
	store.CauseNoAccess: true, store.CauseNoLanguage: true, store.CauseNoRegion: true, store.CauseNoSkill: true, store.CauseAgentExcluded: true}

func describeRingOrder(s explainer) string {
	word := s.team.Rotation.Order.String()
	if phrase, known := orders[word]; known {
		return phrase
	}
	return "by " + humanizeValue(word)
}

func describeRing(s explainer) string {
	if s.team.Rotation.Per == store.PerInbox {
		return ", with a separate rotation for each inbox"
	}
	return ""
}

const defaultAssigneeAtLimit = "Waiting for the inbox's default assignee, who cannot take it now"

// waitsForDefaultAssignee tells that wait from manual assignment, which has the same cause and skips nobody.
func (s explainer) waitsForDefaultAssignee() bool {
	return s.decision.Cause == store.CauseMode && len(s.decision.Skipped) > 0
}

func (s explainer) describeCause() string {
	if s.waitsForDefaultAssignee() {
		return defaultAssigneeAtLimit + "."
	}
	if phrase, known := s.decision.Cause.Sentence(); known {
		return phrase
	}
	return "It is unassigned: " + humanizeValue(s.decision.Cause.String()) + "."
}

// fallbackAssigneeName names the agent that a fallback assigned.
func fallbackAssigneeName(s explainer) string {
	if s.decision.Assignee == 0 {
		return ""
	}
	return "It was assigned to " + assigneeName(s) + ". No turn was used."
}

// describeQueuePosition gives the current queue position, if the conversation is still queued because of this
// decision.
func describeQueuePosition(s explainer) string {
	row, ok := s.state.Conversations.Get(s.rec.Conversation)
	if !ok || row.Assignment.State != store.StateWaiting || row.Assignment.Team != s.rec.Team || !s.isLatestDecision(row) {
		return ""
	}
	number := 0
	for c := range s.state.Conversations.QueueFrom(row.Assignment.Team, store.FirstInQueue) {
		if number++; c.Handle == row.Handle {
			break
		}
		if number >= maxQueuePosition {
			return fmt.Sprintf("More than %d conversations are ahead of it in the queue.", number)
		}
	}
	queue, _ := s.state.Queues.Get(row.Assignment.Team)
	now := "now "
	if s.preview {
		now = ""
	}
	return fmt.Sprintf("It is %sat position %d of %d in the queue.", now, number, max(queue.Waiting, uint32(number)))
}

func (s explainer) isLatestDecision(row store.Conversation) bool {
	for rec := range s.state.ConversationHistory(row) {
		if rec.Decision != nil {
			return rec.ID == s.rec.ID
		}
	}
	return false
}
