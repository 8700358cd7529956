package explain

import (
	"cmp"
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
)

// maxPlace bounds the scan for a queue position.
const maxPlace = 1000

// parts maps each placeholder to its expansion. Templates in this package and in package fsm use
// them.
var parts = map[string]func(story) string{
	"{conversation}": conversationName,
	"{Conversation}": func(s story) string { return capital(conversationName(s)) },
	"{inbox}":        inboxName,
	"{Inbox}":        func(s story) string { return capital(inboxName(s)) },
	"{team}":         teamName,
	"{Team}":         func(s story) string { return capital(teamName(s)) },
	"{actor}":        func(s story) string { return Actor(s.state, s.rec.Actor, false) },
	"{Actor}":        func(s story) string { return Actor(s.state, s.rec.Actor, true) },
	"{assignee}":     assigneeName,
	"{Assignee}":     func(s story) string { return capitalNobody(assigneeName(s)) },
	"{before}":       func(s story) string { return agent(s.state, s.decision.Before) },

	"{opener}": opener, "{again}": again, "{asked}": asked,
	"{order}": orderOf, "{ring}": ringOf,
	"{Only}": onlyThose, "{Last}": lastTurn, "{Passed}": skipped, "{Absent}": skipped,
	"{Next}": nextTurn, "{Given}": given, "{Step}": stepOf, "{Place}": placeOf,
	"{Later}": later, "{Chosen}": chosen, "{lastHad}": lastHad, "{had}": had, "{about}": about, "{Presence}": presence,
	"{owner}": owner, "{tag}": excludedTag, "{earlier}": earlierTeam,
	"{Answer}": answer, "{Asks}": asks, "{answerTime}": answerTime, "{Again}": asksAgain,
	"{undone}": func(s story) string { return s.rec.Undoes.String() },
}

func capitalNobody(name string) string {
	if name == "nobody" {
		return "Nobody"
	}
	return name
}

func conversationName(s story) string {
	if s.preview {
		return "the conversation"
	}
	row, ok := store.EverConversation(s.state, s.rec.Conversation)
	if !ok {
		return "a conversation"
	}
	if row.Lead {
		return "lead " + string(row.ID)
	}
	return "conversation " + string(row.ID)
}

func inboxName(s story) string {
	if s.rec.Inbox == 0 && s.rec.Routing.Lead {
		return "the team inbox"
	}
	row, _ := s.state.Inboxes.Get(s.rec.Inbox)
	return "inbox " + cmp.Or(isolate(row.Name), "without a name")
}

func teamName(s story) string {
	if s.rec.Team == 0 {
		return "no team"
	}
	return "team " + cmp.Or(isolate(s.team.Name), string(s.team.ID))
}

func assigneeName(s story) string { return agent(s.state, chosenOne(s)) }

// opener describes how the conversation was opened.
func opener(s story) string {
	switch {
	case s.preview:
		return "(simulated)"
	case s.rec.MessageID != "":
		return "with a message"
	default:
		return "by " + Actor(s.state, s.rec.Actor, false)
	}
}

// again describes what reopened the conversation.
func again(s story) string {
	switch {
	case s.rec.MessageID != "":
		return "by a message"
	case s.rec.Actor == "system:timer":
		return "when its snooze ended"
	}
	return "by " + Actor(s.state, s.rec.Actor, false)
}

// asked names the actor of a claim made on another agent's behalf.
func asked(s story) string {
	row, _ := s.state.Agents.Get(s.decision.Assignee)
	if s.rec.Actor == "agent:"+string(row.ID) {
		return ""
	}
	return " (requested by " + Actor(s.state, s.rec.Actor, false) + ")"
}

// queued is the set of causes that put a conversation in a queue.
var queued = map[store.Cause]bool{store.NoOneAvailable: true, store.NoMembers: true, store.QueueAhead: true, store.CauseDeclined: true,
	store.CauseNoAccess: true, store.CauseNoLanguage: true, store.CauseNoRegion: true, store.CauseNoSkill: true, store.CauseAgentExcluded: true}

func orderOf(s story) string {
	word := s.team.Rotation.Order.String()
	if said, known := orders[word]; known {
		return said
	}
	return "by " + plain(word)
}

func ringOf(s story) string {
	if s.team.Rotation.Per == store.PerInbox {
		return ", with a separate rotation for each inbox"
	}
	return ""
}

func causeOf(s story) string {
	if said, known := s.decision.Cause.Sentence(); known {
		return said
	}
	return "It is unassigned: " + plain(s.decision.Cause.String()) + "."
}

// given names the agent that a fallback assigned.
func given(s story) string {
	if s.decision.Assignee == 0 {
		return ""
	}
	return "It was assigned to " + assigneeName(s) + ". No turn was used."
}

// placeOf gives the current queue position, if the conversation is still queued because of this
// decision.
func placeOf(s story) string {
	row, ok := s.state.Conversations.Get(s.rec.Conversation)
	if !ok || row.Assignment.State != store.StateWaiting || row.Assignment.Team != s.rec.Team || !isLatest(s, row) {
		return ""
	}
	number := 0
	for c := range s.state.Conversations.QueueFrom(row.Assignment.Team, store.FirstPlace) {
		if number++; c.Handle == row.Handle {
			break
		}
		if number >= maxPlace {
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

func isLatest(s story, row store.Conversation) bool {
	for rec := range s.state.History(row) {
		if rec.Decision != nil {
			return rec.ID == s.rec.ID
		}
	}
	return false
}
