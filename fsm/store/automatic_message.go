package store

import (
	"crypto/sha256"
	"encoding/binary"
)

// AutomaticReplyMs is how long after an automatic message the customer's next message counts as its reply.
const AutomaticReplyMs = 7 * DayMs

// An AutomaticMessage is the latest automatic message from an inbox to an address, until the customer replies.
// Most recipients never do, so it creates no contact.
type AutomaticMessage struct {
	Recipient  RecipientHash `cbor:"1,keyasint"`
	ExpiresMs  int64         `cbor:"2,keyasint"`
	Attributes []Attribute   `cbor:"3,keyasint,omitempty"` // for the conversation of the reply

	FollowsReply bool `cbor:"4,keyasint,omitempty" since:"14"` // the customer had an answered conversation that was still open
}

// A RecipientHash identifies an address in an inbox.
type RecipientHash uint64

// HashRecipient returns the hash of an address in normal form.
func HashRecipient(inbox InboxHandle, address string) RecipientHash {
	sum := sha256.Sum256(binary.BigEndian.AppendUint32([]byte(address), uint32(inbox)))
	return RecipientHash(binary.BigEndian.Uint64(sum[:]))
}

// Timer returns the timer that deletes the row.
func (m AutomaticMessage) Timer() Timer {
	return Timer{DueMs: m.ExpiresMs, Kind: TimerAutomaticMessage, Ref: uint64(m.Recipient)}
}

// AutomaticMessages is the table of automatic messages that await a reply.
type AutomaticMessages struct {
	Table[RecipientHash, AutomaticMessage]
}

func newAutomaticMessages() AutomaticMessages {
	return AutomaticMessages{newTable[AutomaticMessage](numberKeys[RecipientHash]().keyPacking)}
}

func (t AutomaticMessages) clone() AutomaticMessages { return AutomaticMessages{cloneTable(t.Table)} }

// Put stores row under its recipient.
func (t AutomaticMessages) Put(row AutomaticMessage) { t.set(row.Recipient, &row) }
