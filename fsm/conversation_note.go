package fsm

import (
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// MaxNoteRunes limits the text of a note.
const MaxNoteRunes = 2000

// NoteConversation adds an internal note to a conversation in any status. The text is optional, for
// systems that store it themselves.
type NoteConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The id of the note, at most 128 bytes.
	Note string `json:"id" cbor:"2,keyasint"`
	// The text, at most 2,000 characters. It can have several lines. It appears in the timeline but
	// not in events, and is deleted when the contact is erased or the event expires.
	Text string `json:"text" cbor:"50,keyasint,omitempty" since:"7"`
}

// Check implements Command.
func (c NoteConversation) Check() error {
	var check store.Checker
	check.IDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.IDUpTo("/id", c.Note, store.MaxLongIDBytes)
	check.Text("/text", strings.ReplaceAll(c.Text, "\n", " "), MaxNoteRunes)
	return check.Err()
}

func (c NoteConversation) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, NoConversation(tx.State, c.Conversation)
	}
	tx.subject = row.Handle
	tx.lastDecision = tx.LastDecision(row)
	tx.emit(store.Record{Event: store.ConversationNoted, Telling: store.Telling{Reason: c.Text, Ruling: store.Ruling{Note: c.Note}}}, &row)
	tx.Conversations.Put(row)
	return tx.conversationResult(false), nil
}

func (c NoteConversation) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }
