package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// storeReplyPath is called for every record about a conversation, before emitAssignmentMessage, so
// that an assignment message finds the path of the customer's message that caused it. A late
// delivery does not replace the path of a newer message.
func (tx *Tx) storeReplyPath(conversation *store.Conversation) {
	address := tx.replyTo
	if address == nil || conversation.Handle != tx.subject {
		return
	}
	tx.replyTo = nil
	connector, ok := tx.Connectors.ByID(address.Connector)
	row, _ := tx.ReplyPaths.Get(conversation.Handle)
	wroteMs := min(cmp.Or(tx.message.sentMs, tx.NowMs), tx.NowMs)
	if !ok || wroteMs < row.LastInboundMs {
		return
	}
	row.Conversation, row.Connector, row.Address, row.LastInboundMs = conversation.Handle, connector.Handle, *address, wroteMs
	tx.ReplyPaths.Put(row)
}

// queueReply is called for every record about a conversation. A newer assignment message
// replaces one that has not been claimed.
func (tx *Tx) queueReply(rec *store.Record, conversation *store.Conversation) {
	if rec.Event != store.AssignmentMessageDue {
		return
	}
	row, _ := tx.ReplyPaths.Get(conversation.Handle)
	if connector, _ := tx.Connectors.Get(row.Connector); connector.SendsReplies() {
		row.Due = conversation.Latest
		tx.ReplyPaths.Put(row)
	}
}

// claimedByChannel reports whether a channel has claimed the assignment message at, so that a
// help desk that is linked later must not send it too.
func claimedByChannel(s *store.State, conversation store.ConversationHandle, at store.RecordPosition) bool {
	row, ok := s.ReplyPaths.Get(conversation)
	return ok && row.Claimed == at
}

// ClaimReply gives the leader the right to send a conversation's assignment message on its
// channel. It is rejected if the message was already claimed or replaced.
type ClaimReply struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The record of the message.
	Message store.RecordPosition `json:"message" cbor:"2,keyasint"`
	// What to do: claim the message (the default), `release` a claimed message that certainly was
	// not sent so that it is due again, or `drop` a message that is not to be sent.
	Do string `json:"do" cbor:"3,keyasint,omitempty"`
}

// The values of ClaimReply.Do.
const (
	ReleaseReply = "release"
	DropReply    = "drop"
)

// Validate implements Command.
func (c ClaimReply) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.CheckOneOf("/do", c.Do, ReleaseReply, DropReply)
	return check.Err()
}

func (c ClaimReply) apply(tx *Tx) (store.Result, error) {
	conversation, _ := tx.Conversations.ByID(c.Conversation)
	row, ok := tx.ReplyPaths.Get(conversation.Handle)
	switch {
	case ok && c.Do == ReleaseReply && row.Claimed == c.Message:
		row.Due, row.Claimed = cmp.Or(row.Due, c.Message), 0
		tx.setMessageInFlight(row, c.Message, false)
	case ok && c.Do == DropReply && row.Due == c.Message:
		row.Due = 0
	case c.Do != "": // a newer message has taken its place
		return store.Result{}, nil
	case ok && row.Due == c.Message && !helpDeskSendsAssignmentMessages(tx.State, conversation.Handle):
		row.Due, row.Claimed = 0, c.Message
		tx.setMessageInFlight(row, c.Message, true)
	default:
		return store.Result{}, store.Reject(store.NotFound, "the message was already sent or has been replaced by a newer one")
	}
	tx.ReplyPaths.Put(row)
	return store.Result{}, nil
}

// helpDeskSendsAssignmentMessages reports whether a linked help desk sends the conversation's assignment
// messages. It takes precedence over the channel, because agents see its message in the ticket.
func helpDeskSendsAssignmentMessages(s *store.State, conversation store.ConversationHandle) bool {
	for m := range s.DeskSyncs.OfConversation(conversation) {
		if connector, _ := s.Connectors.Get(m.Connector); connector.SendsAssignmentMessagesViaHelpDesk() {
			return true
		}
	}
	return false
}

// PendingReplyText returns the text of the path's pending message. ok is false if the message must be
// dropped: the customer opted out, the conversation was closed or reassigned, or a help desk
// sends the message.
func PendingReplyText(s *store.State, path store.ReplyPath) (text string, dueMs int64, ok bool) {
	rec, _ := s.Records.At(path.Due)
	conversation, _ := s.Conversations.Get(path.Conversation)
	if path.Address.OptedOut || conversation.Status == store.StatusClosed || conversation.CurrentAssignee() != rec.Agent ||
		s.ContactOf(conversation).Blocked || helpDeskSendsAssignmentMessages(s, path.Conversation) {
		return "", 0, false
	}
	text, ok = AssignmentMessage(s, rec)
	return text, rec.TimeMs, ok
}
