package ingest

import (
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// IsMessageRecorded reports whether the event history since the given time contains the event's message.
// Unlike an idempotency key, this still works after a day, so a poller can safely read a message
// again after a long outage.
func IsMessageRecorded(t Ingester, c store.Connector, e connectors.Event, since time.Time) bool {
	v, key := t.View(0), e.DeduplicationKey(string(c.ID))
	var rows []store.Conversation
	if row, linked := linkedConversation(v, c, e); linked {
		rows = append(rows, row)
	}
	for _, address := range append(slices.Clip(e.Parties), e.Customer.Email) {
		if contact, known := t.findContact(v, c, connectors.Event{Customer: connectors.Person{Email: address}}); known {
			rows = slices.AppendSeq(rows, v.Conversations.OfContact(contact.Handle))
		}
	}
	visited := map[store.ConversationHandle]bool{}
	for _, row := range rows {
		if visited[row.Handle] {
			continue
		}
		visited[row.Handle] = true
		for rec, ok := v.Records.At(row.Latest); ok && rec.TimeMs >= since.UnixMilli(); rec, ok = v.Records.At(rec.Previous) {
			if rec.MessageID == key {
				return true
			}
		}
	}
	return false
}

// RecordedMessageKeys returns the keys of the connector's messages since the given time. Unlike IsMessageRecorded,
// it finds those of erased contacts and deleted conversations, at the cost of reading all events.
func RecordedMessageKeys(v *store.State, c store.Connector, since time.Time) map[string]bool {
	keys, prefix := map[string]bool{}, string(c.ID)+":"
	for rec := range v.Records.Before(store.RecordID{}) {
		if rec.TimeMs < since.UnixMilli() {
			break
		}
		if strings.HasPrefix(rec.MessageID, prefix) {
			keys[rec.MessageID] = true
		}
	}
	return keys
}
