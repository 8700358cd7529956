package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// The runs of an erased contact end one conversation after the other, over many
// entries. An answer that comes in between brings it no fields back.
func TestWebhookResponseForErasedContact(t *testing.T) {
	s := store.NewState()
	s.Contacts.Put(store.Contact{Handle: 7, ID: "p", End: store.End{ErasedMs: 1}})
	s.Conversations.Put(store.Conversation{Handle: 9, ID: "c", Contact: 7})
	tx := &Tx{State: s}
	for _, run := range []store.Run{{Handle: 1, Conversation: 9}, {Handle: 2, Contact: 7}} {
		tx.saveWebhookValues(store.WebhookStep{Save: map[string]string{"plan": "plan"}}, &run, map[string]string{"plan": "gold"})
		if row, _ := s.Contacts.Get(7); len(row.Fields) != 0 {
			t.Errorf("run %d: an erased contact has the fields %v", run.Handle, row.Fields)
		}
	}
}
