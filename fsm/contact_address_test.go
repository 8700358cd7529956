package fsm

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// checkAddresses fails if the address indexes do not match the contacts.
func checkAddresses(t interface {
	Helper()
	Fatalf(format string, args ...any)
}, s *store.State,
) {
	t.Helper()
	keys, shared := 0, map[string][]store.ContactHandle{}
	for c := range s.Contacts.All() {
		if len(c.NormalizedAddresses) > 0 && (len(c.NormalizedAddresses) != len(c.Addresses) || s.FeatureLevel < 3) {
			t.Fatalf("%s has the addresses %q and the normal forms %q", c.ID, c.Addresses, c.NormalizedAddresses)
		}
		for _, key := range slices.Compact(c.AddressKeys()) {
			if !s.Contacts.Addresses.Has(key) {
				t.Fatalf("%+v of %s is not in the index", key, c.ID)
			}
			if keys++; !key.Written {
				shared[key.Address] = append(shared[key.Address], c.Handle)
			}
		}
	}
	if keys < s.Contacts.Addresses.Len() {
		t.Fatalf("the index has %d keys of %d", s.Contacts.Addresses.Len(), keys)
	}
	for address, of := range shared {
		slices.Sort(of)
		noted := s.Contacts.DuplicateAddresses.Has(store.ContactAddressKey{Address: address})
		if several := len(slices.Compact(of)) > 1; several != noted {
			t.Fatalf("%q of %v: noted as of several: %t", address, of, noted)
		}
	}
}

// newNormalizingHarness returns a harness at a feature level that normalizes addresses.
func newNormalizingHarness(t *testing.T) *harness {
	h := newHarness(t)
	h.state.FeatureLevel = store.MaxFeatureLevel
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1))
	return h
}

func messageFromAddress(id, written, normalized string) ReceiveMessage {
	return ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: written, Normalized: normalized}, MintedContact: store.ContactID("of-" + id), MintedID: store.ConversationID("c-" + id)}
}

// contactOfMessage applies a message and returns the contact that it was matched to.
func (h *harness) contactOfMessage(m ReceiveMessage) store.ContactID {
	h.t.Helper()
	out := h.mustApply(m)
	subject := out[0].Subject
	if subject.Kind == store.ResourceContact {
		row, _ := h.state.Contacts.Get(store.ContactHandle(subject.Handle))
		return row.ID
	}
	c, _ := h.state.Conversations.Get(store.ConversationHandle(subject.Handle))
	row, _ := h.state.Contacts.Get(c.Contact)
	return row.ID
}

// TestAddressSpellingsMatchOneContact checks that every spelling of an address finds the contact, and that
// the address is displayed as it was entered.
func TestAddressSpellingsMatchOneContact(t *testing.T) {
	h := newNormalizingHarness(t)
	h.mustApply(PutContact{ID: "ann", Name: "Ann", Addresses: []string{"Ann@Example.com", "+1 (555) 010-0111"}, NormalizedAddresses: []string{"ann@example.com", "+15550100111"}})
	for i, m := range []ReceiveMessage{
		messageFromAddress("m0", "ann@example.com", "ann@example.com"), messageFromAddress("m1", "ANN@example.com", "ann@example.com"),
		messageFromAddress("m2", "+15550100111", "+15550100111"), messageFromAddress("m3", "0015550100111", "+15550100111"),
		messageFromAddress("m4", "Ann@Example.com", ""), // from an older node that does not normalize
	} {
		if who := h.contactOfMessage(m); who != "ann" {
			t.Errorf("message %d is of %s", i, who)
		}
	}
	ann, _ := h.state.Contacts.ByID("ann")
	if !slices.Equal(ann.Addresses, []string{"Ann@Example.com", "+1 (555) 010-0111"}) {
		t.Errorf("she is shown with %q", ann.Addresses)
	}
	if r := h.mustReject(PutContact{ID: "eve", Addresses: []string{"aNN@example.com"}, NormalizedAddresses: []string{"ann@example.com"}}); r.Reason != store.AddressTaken {
		t.Errorf("another contact with the address: %s", r.Reason)
	}
	h.mustApply(PutContact{ID: "ann", Name: "Ann", Addresses: []string{"Ann@Example.com"}, NormalizedAddresses: []string{"ann@example.com"}})
	if who := h.contactOfMessage(messageFromAddress("m9", "+15550100111", "+15550100111")); who != "of-m9" {
		t.Errorf("the number that she has no more is still that of %s", who)
	}
	checkAddresses(t, h.state)
}

// TestNumericChannelIDIsNotPhoneNumber checks that a channel's numeric id finds the contact created with it,
// even though the digits were normalized as a phone number. The same digits as a phone number of another
// country do not.
func TestNumericChannelIDIsNotPhoneNumber(t *testing.T) {
	h := newNormalizingHarness(t)
	h.mustApply(PutContact{ID: "tom", Name: "Tom", Addresses: []string{"301234567"}, NormalizedAddresses: []string{"+49301234567"}})
	if who := h.contactOfMessage(messageFromAddress("m1", "301234567", "301234567")); who != "tom" {
		t.Errorf("the id is that of %s", who)
	}
	if who := h.contactOfMessage(messageFromAddress("m2", "301234567", "+33301234567")); who != "of-m2" {
		t.Errorf("the number in France is that of %s", who)
	}
}

// TestDuplicateContactsFromBeforeNormalization checks that contacts that predate normalization stay usable
// and are reported as duplicates, and that blocking one applies to all its duplicates.
func TestDuplicateContactsFromBeforeNormalization(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(PutContact{ID: "ann", Name: "Ann", Addresses: []string{"ann@example.com"}}, PutContact{ID: "ann2", Name: "Ann", Addresses: []string{"Ann@Example.com"}},
		PutContact{ID: "bob", Name: "Bob", Addresses: []string{"bob@example.com"}})
	h.state.FeatureLevel = store.MaxFeatureLevel
	read := func(from, next store.ContactHandle, done bool, list ...ContactNormalizedAddresses) ReadAddresses {
		return ReadAddresses{Rules: 1, From: from, Next: next, Done: done, Contacts: list}
	}
	ann2, _ := h.state.Contacts.ByID("ann2")
	h.mustApply(read(0, ann2.Handle+1, false, ContactNormalizedAddresses{ann2.Handle, ann2.Revision, []string{"ann@example.com"}}))
	if r := h.mustReject(read(0, ann2.Handle+1, false)); r.Reason != store.RevisionMismatch {
		t.Errorf("the same again: %s", r.Reason)
	}
	h.mustApply(read(ann2.Handle+1, ann2.Handle+9, true))
	if after, _ := h.state.Contacts.ByID("ann2"); after.Revision != ann2.Revision {
		t.Error("nobody has changed the contact, and it has a new revision")
	}
	duplicates := slices.Collect(h.state.Contacts.Duplicates(""))
	if len(duplicates) != 1 || duplicates[0].Address != "ann@example.com" || len(duplicates[0].Contacts) != 2 {
		t.Fatalf("doubles: %+v", duplicates)
	}
	for written, want := range map[string]store.ContactID{"Ann@Example.com": "ann2", "ann@example.com": "ann", "ANN@example.com": "ann"} {
		if who := h.contactOfMessage(messageFromAddress("to-"+written, written, "ann@example.com")); who != want {
			t.Errorf("%s is written by %s, want %s", written, who, want)
		}
	}
	put := PutContact{ID: "ann2", Name: "Ann II", Addresses: []string{"Ann@Example.com"}, NormalizedAddresses: []string{"ann@example.com"}, Blocked: true}
	h.mustApply(put)
	if who := h.contactOfMessage(messageFromAddress("blocked", "ann@example.com", "ann@example.com")); who != "ann2" {
		t.Errorf("%s is heard though she is blocked under another spelling", who)
	}
	put.Blocked = false
	h.mustApply(put, MergeContacts{"ann", "ann2"})
	checkAddresses(t, h.state)
	ann, _ := h.state.Contacts.ByID("ann")
	if left := slices.Collect(h.state.Contacts.Duplicates("")); len(left) != 0 || !slices.Equal(ann.Addresses, []string{"ann@example.com"}) {
		t.Errorf("after the merge: %+v, addresses %q", left, ann.Addresses)
	}
	checkRevisions(t, h.state)
}

// TestAddressesFromOlderNodesAreNormalized checks that an address that arrives without a normal form restarts
// the normalization pass.
func TestAddressesFromOlderNodesAreNormalized(t *testing.T) {
	h := newNormalizingHarness(t)
	h.mustApply(ReadAddresses{Rules: 1, Next: 1000, Done: true}, messageFromAddress("m1", "Ann@Example.com", "ann@example.com"))
	if !h.state.AddressNormalization.Done {
		t.Fatal("a message with a normal form has the pass go on")
	}
	h.mustApply(messageFromAddress("m2", "Bob@Example.com", ""))
	bob, _ := h.state.Contacts.BySender(store.Sender{Address: "Bob@Example.com"})
	if pass := h.state.AddressNormalization; pass.Done || pass.Next != bob.Handle {
		t.Errorf("the pass is at %+v, want at %d", pass, bob.Handle)
	}
}

// TestDuplicateContactLookupIsBounded checks that a lookup reads only a bounded number of duplicates.
func TestDuplicateContactLookupIsBounded(t *testing.T) {
	s := store.NewState()
	s.FeatureLevel = store.MaxFeatureLevel
	for i := range 3 * store.MaxContactsPerAddress {
		written := fmt.Sprint("Ann", i)
		s.Contacts.Put(store.Contact{Handle: store.ContactHandle(i + 1), ID: store.ContactID(written), Addresses: []string{written}, NormalizedAddresses: []string{"ann"}})
	}
	if n := len(slices.Collect(s.Contacts.WithAddressKey(store.ContactAddressKey{Address: "ann"}))); n != store.MaxContactsPerAddress {
		t.Errorf("%d are looked at", n)
	}
	checkAddresses(t, s)
}

func init() {
	samples = append(samples, PutNumbering{"DE"},
		ReadAddresses{Rules: 1, Region: "DE", From: 2, Next: 9, Done: true, Contacts: []ContactNormalizedAddresses{{7, 70, []string{"ann@example.com"}}}})
	maps.Copy(laterSamples, map[string]Command{
		"entry with contact.put, normal forms": PutContact{ID: "p1", Name: "Ann", Addresses: []string{"Ann@Example.com"}, NormalizedAddresses: []string{"ann@example.com"}},
		"entry with message.receive, its normal form": ReceiveMessage{Inbox: "sms", ID: "SM1", MintedContact: "p1", MintedID: "c1",
			From: store.Sender{Address: "Ann@Example.com", Normalized: "ann@example.com"}},
		"entry with inbox.put, phone region": PutInbox{ID: "sms", Name: "SMS", PhoneRegion: "DE"},
	})
	maps.Copy(laterRows, map[string]any{
		"contacts, normal forms": store.Contact{Handle: 7, ID: "p1", Addresses: []string{"Ann@Example.com"}, NormalizedAddresses: []string{"ann@example.com"}},
		"inboxes, phone region":  store.Inbox{Handle: 4, ID: "sms", PhoneRegion: "DE"},
		"numbering":              store.PhoneNumbering{Region: "DE", Revision: 3},
		"address pass":           store.AddressNormalization{Rules: 1, Region: "DE", Before: "AT", Next: 9, Done: true},
	})
}
