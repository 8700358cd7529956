package store

import "strings"

// maxRecordsAfterBotNote limits the search, which runs for every notification with details.
const maxRecordsAfterBotNote = 200

// BotNoteOf returns the text of the newest note that a bot has left since c was last closed, or "". A program without an
// agent is assumed to write for the bot while c is pending. The text is personal data.
func (s *State) BotNoteOf(c Conversation) string {
	if IsErased(&s.Contacts, c.Contact) {
		return "" // deleting the texts can take a while
	}
	status, read := c.Status, 0
	for rec := range s.ConversationHistory(c) {
		read++
		switch {
		case read > maxRecordsAfterBotNote, rec.Event == ConversationIsClosed:
			return ""
		case rec.Decision != nil && rec.Decision.PreviousState != nil:
			status = rec.Decision.PreviousState.Status
		case rec.Event == ConversationNoted && rec.Reason != "" && s.isBotActor(rec.Actor, status):
			return rec.Reason
		}
	}
	return ""
}

func (s *State) isBotActor(actor string, status ConversationStatus) bool {
	id, isAgent := strings.CutPrefix(actor, "agent:")
	if agent, known := s.Agents.ByIDIncludingRemoved(AgentID(id)); isAgent && known {
		return agent.Kind == Bot
	}
	return status == StatusPending && !strings.HasPrefix(actor, "rule:")
}
