package explain

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A decision's record names the actor. The agent that the trigger concerned is in a separate
// record of the same command.

// occasion returns the trigger's own record, if the command wrote one. If the command ended several
// offers, it prefers the conversation's own.
func occasion(s story) (found store.Record, ok bool) {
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

// about names the agent that the trigger concerned.
func about(s story) string {
	if rec, ok := occasion(s); ok {
		return agent(s.state, rec.Agent)
	}
	return "an agent"
}

// became describes a change to each status, keyed by its API name.
var became = map[string]string{
	"available": "became available", "away": "went away", "in_break": "went on a break", "unavailable": "became unavailable",
}

// presence describes a status change and who made it.
func presence(s story) string {
	rec, ok := occasion(s)
	if !ok {
		if s.rec.Actor == "system:timer" {
			return "An agent's dwell time ended."
		}
		return Actor(s.state, s.rec.Actor, true) + " changed an agent's status."
	}
	who := agent(s.state, rec.Agent)
	what, known := became[rec.Status.String()]
	if !known {
		what = "became " + plain(rec.Status.String())
	}
	by := Actor(s.state, s.rec.Actor, false)
	switch {
	case rec.PausesAgent():
		return who + " was paused after missing offers."
	case by == who:
		return who + " " + what + "."
	case rec.PlannedBy != "":
		return who + " " + what + " (planned by " + Actor(s.state, rec.PlannedBy, false) + ")."
	case s.rec.Actor == "system:timer":
		return who + " " + what + " (automatic)."
	default:
		return who + " " + what + " (set by " + by + ")."
	}
}

// had names the previous assignee, if there is one.
func had(s story) string {
	if s.decision.Before != 0 {
		return agent(s.state, s.decision.Before)
	}
	return "an agent"
}

// lastHad names what the last assignee handled: this conversation, if it was reopened, or else
// the contact.
func lastHad(s story) string {
	if s.decision.Trigger == store.ConversationReopened && s.decision.Before == s.decision.Assignee {
		return "it"
	}
	return "this contact"
}

// owner names the owner that the conversation is waiting for, while it still waits.
func owner(s story) string {
	row, ok := s.state.Conversations.Get(s.rec.Conversation)
	if ok && row.Assignment.For != 0 && isLatest(s, row) {
		return agent(s.state, row.Assignment.For)
	}
	return "the owner"
}

// excludedTag names the tag that excludes the conversation from the rotation, if the
// conversation still has it.
func excludedTag(s story) string {
	row, _ := s.state.Conversations.Get(s.rec.Conversation)
	for _, tag := range row.Tags {
		if slices.Contains(s.team.Rotation.ExcludeTags, tag) {
			return "tag " + tag
		}
	}
	return "a tag"
}

// decisionBefore returns the conversation's previous decision.
func decisionBefore(s story) (store.Record, bool) {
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

// until describes the conversation's state before the trigger. named is true if the previous
// sentence already names the conversation.
func until(s story, named bool) string {
	earlier, ok := decisionBefore(s)
	switch {
	case ok && named && queued[earlier.Decision.Cause]:
		return "It had been queued in {earlier} since " + since(earlier.TimeMs, s.rec.TimeMs) + "."
	case named && s.decision.Before != 0:
		return "It had been assigned to {before}."
	case named:
		return "It had been unassigned."
	case ok && queued[earlier.Decision.Cause]:
		return "{Conversation} had been queued in {earlier} since " + since(earlier.TimeMs, s.rec.TimeMs) + "."
	case ok && earlier.Decision.Cause == store.CauseOwnerAbsent:
		return "{Conversation} in {inbox} had been waiting for the contact's owner since " + since(earlier.TimeMs, s.rec.TimeMs) + "."
	case ok && earlier.Decision.Cause == store.CauseAccountOwnerAbsent:
		return "{Conversation} in {inbox} had been waiting for the account's owner since " + since(earlier.TimeMs, s.rec.TimeMs) + "."
	case ok && earlier.Decision.Cause == store.CauseOwnerWrapUp:
		return "{Conversation} in {inbox} had been waiting for the owner to finish wrap-up since " + since(earlier.TimeMs, s.rec.TimeMs) + "."
	case s.decision.Before != 0:
		return "{Conversation} in {inbox} had been assigned to {before}."
	default:
		return "{Conversation} in {inbox} was unassigned."
	}
}

// earlierTeam names the team of the previous decision.
func earlierTeam(s story) string {
	earlier, _ := decisionBefore(s)
	return teamName(story{rec: earlier, team: teamThen(s.state, earlier.Team, earlier.Seq)})
}
