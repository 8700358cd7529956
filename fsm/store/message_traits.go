package store

// MessageTraits is the set of facts that a connector knows about a message, beyond its author and direction.
type MessageTraits uint8

// The traits. Their numbers are stored.
const (
	TraitStamped   MessageTraits = 1 << iota // the provider's server set its time
	TraitEcho                                // an outgoing message without an author, which the provider's app may have written
	TraitGenerated                           // a request that a program sent, which gets no automatic message
	TraitOwnThread                           // it never joins the conversation of another thread
	TraitWebsite                             // a request that the company's website sent, perhaps with a confirmation to the visitor
)

// Has reports whether the set includes a trait.
func (t MessageTraits) Has(trait MessageTraits) bool { return t&trait != 0 }

// MessageHints holds what a conversation remembers of its messages' traits. Times are the provider's, in Unix seconds, or 0.
type MessageHints struct {
	Conversation ConversationHandle `cbor:"6,keyasint" since:"15"`

	WaitBegan int64 `cbor:"1,keyasint,omitempty" since:"15"` // the customer's message that began the latest wait
	Asked     int64 `cbor:"2,keyasint,omitempty" since:"15"` // the customer's latest message
	Replied   int64 `cbor:"3,keyasint,omitempty" since:"15"` // the latest reply

	IsReplyEcho        bool `cbor:"4,keyasint,omitempty" since:"15"` // that reply had TraitEcho
	IsRequestGenerated bool `cbor:"5,keyasint,omitempty" since:"15"` // the customer's latest message had TraitGenerated

	// The latest reply that was no quick answer, and the one before it, which counts again if a late request shows that it was.
	Chatted       int64 `cbor:"7,keyasint,omitempty" since:"16"`
	ChattedBefore int64 `cbor:"8,keyasint,omitempty" since:"16"`

	WebsiteAsked int64 `cbor:"9,keyasint,omitempty" since:"16"` // the latest request with TraitWebsite

	Junk *JunkMark `cbor:"10,keyasint,omitempty" since:"16"` // copy on write
}

// A JunkMark says that a conversation was closed as junk, and holds what an undo needs. It outlasts a reopening.
type JunkMark struct {
	ClosedMs   int64 `cbor:"1,keyasint,omitempty" since:"16"` // as in the Conversation
	WasClosed  bool  `cbor:"2,keyasint,omitempty" since:"16"` // before it was marked
	InFolder   bool  `cbor:"3,keyasint,omitempty" since:"16"` // its email is in the junk folder
	HasBlocked bool  `cbor:"4,keyasint,omitempty" since:"16"` // the action has blocked the contact
	MadeOwner  bool  `cbor:"5,keyasint,omitempty" since:"16"` // as it was in the Conversation

	Assignee AgentHandle `cbor:"6,keyasint,omitempty" since:"16"`
	Owner    AgentHandle `cbor:"7,keyasint,omitempty" since:"16"` // who has lost the contact
	Refunded RecordID    `cbor:"8,keyasint,omitzero" since:"16"`  // the decision whose turn was refunded

	// As in the Assignment, if it was queued or offered.
	QueueSeq uint64 `cbor:"9,keyasint,omitempty" since:"17"`
	SinceMs  int64  `cbor:"10,keyasint,omitempty" since:"17"`
}

// JunkMarkOf returns the mark of a conversation that has stayed closed since it was marked as junk, or else nil.
func (s *State) JunkMarkOf(c *Conversation) *JunkMark {
	if c.Status != StatusClosed {
		return nil
	}
	if mark := s.MessageHints.OfConversation(c.Handle).Junk; mark != nil && mark.ClosedMs == c.ClosedMs {
		return mark
	}
	return nil
}

// MessageHintTable has a row for each conversation with hints. They are no field of Conversation, which has no bytes to spare.
type MessageHintTable struct {
	Table[ConversationHandle, MessageHints]
}

func newMessageHintTable() MessageHintTable {
	return MessageHintTable{newTable[MessageHints](numberKeys[ConversationHandle]().keyPacking)}
}

func (t MessageHintTable) clone() MessageHintTable { return MessageHintTable{cloneTable(t.Table)} }

// Put stores row under its conversation. A row without hints deletes the stored one.
func (t MessageHintTable) Put(row MessageHints) {
	if row != (MessageHints{Conversation: row.Conversation}) {
		t.set(row.Conversation, &row)
	} else if _, found := t.Get(row.Conversation); found {
		t.Remove(row.Conversation)
	}
}

// OfConversation returns a conversation's hints, which may be empty.
func (t MessageHintTable) OfConversation(conversation ConversationHandle) MessageHints {
	row, _ := t.Get(conversation)
	row.Conversation = conversation
	return row
}
