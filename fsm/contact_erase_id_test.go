package fsm

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestErasureReplacesAnIDThatIsAnAddress(t *testing.T) {
	for id, replaced := range map[store.ContactID]bool{
		"kim@example.com": true, "+12025550100": true, "whatsapp:+12025550100": true, "202-555-0111": true, "9876543210": false, "kim": false, "5550111x": false,
		"555-050-0022": true, "030.1234567": true, "2026-000123": false, "1234-5678-9012-3456": false,
	} {
		l := newHarness(t)
		l.mustApply(PutContact{ID: id, Addresses: []string{"+12025550111"}}, PutContact{ID: "lee@example.com"}, PutContact{ID: "k@example.com"})
		l.mustApply(MergeContacts{"lee@example.com", "k@example.com"}, MergeContacts{id, "lee@example.com"})
		backup := l.state.Clone()
		before, _ := l.state.Contacts.ByID(id)
		l.mustApply(EraseContact{id})
		after, _ := l.state.Contacts.Get(before.Handle)
		if _, found := l.state.Contacts.EverByID(id); found == replaced || (after.ID != id) != replaced {
			t.Errorf("%s became %s", id, after.ID)
		}
		if done, err := Restore(backup, "restored", Removed{Contacts: []store.ContactID{after.ID}}, l.nowMs); err != nil || done.Contacts != 1 {
			t.Errorf("%s: a restore erased %d contacts: %v", id, done.Contacts, err)
		}
		for _, s := range []*store.State{l.state, backup} {
			for row := range s.Contacts.All() {
				if strings.Contains(string(row.ID), "@") {
					t.Errorf("erasing %s left %s", id, row.ID)
				}
			}
		}
	}
}

func TestErasingAgainReplacesAnIDThatWasLeft(t *testing.T) {
	const id = "kim@example.com"
	l := newHarnessAt(t, erasedIDsSince-1)
	l.mustApply(PutContact{ID: id}, EraseContact{id})
	if r := l.mustReject(EraseContact{id}); r.Reason != store.ErasedContact {
		t.Errorf("rejected with %+v", r)
	}
	l.state.Semantics = erasedIDsSince
	l.mustApply(EraseContact{id})
	if row, found := l.state.Contacts.EverByID(id); found {
		t.Errorf("left %+v", row)
	}
}
