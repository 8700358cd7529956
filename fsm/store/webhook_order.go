package store

import (
	"cmp"
	"slices"
)

// An OrderKey names the events that a webhook receives one at a time, in order: those of a conversation, or
// those of a contact that belong to no conversation. Events with the zero key wait for nothing.
type OrderKey struct {
	Conversation ConversationHandle
	Contact      ContactHandle
}

// IsZero reports whether k is the key of unordered events.
func (k OrderKey) IsZero() bool { return k == OrderKey{} }

// OrderKey returns the key under which the record is delivered.
func (rec *Record) OrderKey() OrderKey {
	if rec.InContactList {
		return OrderKey{Contact: rec.Contact}
	}
	return OrderKey{Conversation: rec.Conversation}
}

// OrderKey returns the key of the events that wait for d.
func (d Delivery) OrderKey() OrderKey { return OrderKey{d.Conversation, d.Contact} }

// NewDelivery returns the delivery of an event for which the later events with a key wait.
func NewDelivery(webhook WebhookHandle, event RecordID, seq uint64, key OrderKey) Delivery {
	return Delivery{Webhook: webhook, Event: event, Seq: seq, Conversation: key.Conversation, Contact: key.Contact}
}

// EventsBetween returns the events with a key that the webhook subscribes to, with ids in the
// range (after, upTo], oldest first.
func (w Webhook) EventsBetween(s *State, key OrderKey, after, upTo RecordID) (list []Record) {
	if key.IsZero() {
		return nil
	}
	rec, ok := s.Records.At(s.latestRecordWith(key))
	for ok && rec.ID.Compare(after) > 0 {
		if rec.ID.Compare(upTo) <= 0 && w.SubscribesTo(&rec) {
			list = append(list, rec)
		}
		rec, ok = s.Records.At(cmp.Or(rec.PreviousOfContact, rec.Previous))
	}
	slices.Reverse(list)
	return list
}

func (s *State) latestRecordWith(key OrderKey) RecordPosition {
	if key.Contact != 0 {
		return s.Activity.OfContact(key.Contact).LatestInList
	}
	c, _ := s.ConversationIncludingDeleted(key.Conversation)
	return c.Latest
}
