package jobs

import (
	"fmt"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/address"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/contacts"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestNormalizerStopsAtItsDeadline checks that the deadline holds however many contacts there are.
func TestNormalizerStopsAtItsDeadline(t *testing.T) {
	s := store.NewState()
	for i := range 1000 {
		s.Contacts.Put(store.Contact{Handle: store.ContactHandle(i + 1), ID: store.ContactID(fmt.Sprint("c", i)), Addresses: []string{"+15550111"}})
	}
	if command := normalizeBatch(s, store.AddressNormalization{Rules: 1}, time.Time{}); command.Done || command.Next == 0 || command.Next > 100 {
		t.Errorf("with no time it came to %d, done: %t", command.Next, command.Done)
	}
}

func TestSecondSpellingsBecomeDuplicatesAfterTheUpgrade(t *testing.T) {
	s := store.NewState()
	s.AddressNormalization = store.AddressNormalization{Rules: 1, Done: true}
	s.Contacts.Put(store.Contact{Handle: 1, ID: "sms", Addresses: []string{"+5511987654321"}})
	s.Contacts.Put(store.Contact{Handle: 2, ID: "whatsapp", Addresses: []string{"+551187654321"}})
	s.FeatureLevel = uint32(feature.NumberSpellings) - 1
	if _, due := currentAddressPass(s); due {
		t.Error("a pass is due while older nodes may run")
	}
	s.FeatureLevel = store.MaxFeatureLevel
	pass, due := currentAddressPass(s)
	read := normalizeBatch(s, pass, time.Now().Add(time.Hour)).Contacts
	if !due || len(read) != 1 || read[0].Addresses[0] != "+5511987654321" {
		t.Errorf("the pass is due: %t; it changes %+v", due, read)
	}
}

// BenchmarkMillionContacts measures contact operations on a state with a million contacts.
func BenchmarkMillionContacts(b *testing.B) {
	const many = 1_000_000
	s := store.NewState()
	s.FeatureLevel = store.MaxFeatureLevel
	for i := range many {
		s.Contacts.Put(store.Contact{
			Handle: store.ContactHandle(i + 1), ID: store.ContactID(fmt.Sprint("c", i)), Name: fmt.Sprintf("Ann%d Example%d", i%5000, i),
			Addresses: []string{fmt.Sprintf("+49151%08d", i), fmt.Sprintf("Ann%d@Example.com", i)}, NormalizedAddresses: []string{fmt.Sprintf("+49151%08d", i), fmt.Sprintf("ann%d@example.com", i)},
		})
	}
	b.Run("sender", func(b *testing.B) {
		for i := 0; b.Loop(); i++ {
			written := fmt.Sprintf("ANN%d@example.com", i*7919%many)
			if _, found := s.Contacts.BySender(store.Sender{Address: written, Normalized: address.Normalizer{}.Normalize(written)}); !found {
				b.Fatal(written)
			}
		}
	})
	for name, text := range map[string]string{"name": "example777", "number": "+49 151 00077", "common": "ann"} {
		b.Run("search "+name, func(b *testing.B) {
			for b.Loop() {
				search := rest.ParseContactSearch(s, text)
				rows := s.Contacts.Candidates(store.ContactFilter{}, 0, false)
				if found, narrowed := search.Candidates(s); narrowed {
					rows = contacts.CandidateContacts(s, found, 0, false)
				}
				got := rest.BuildPage(rest.DefaultLimit, rest.PageSource[store.Contact]{
					Rows: rows, Filter: search.Matches, View: func(row store.Contact) (any, int) { return row, 0 },
					Token: func(store.Contact) rest.PageToken { return rest.PageToken{} },
				})
				if len(got.Items) != rest.DefaultLimit {
					b.Fatalf("%d found", len(got.Items))
				}
			}
		})
	}
	b.Run("entry of the reader", func(b *testing.B) {
		for b.Loop() {
			normalizeBatch(s, store.AddressNormalization{Rules: 1, Next: 5000}, time.Now().Add(normalizeTimeSlice))
		}
	})
}
