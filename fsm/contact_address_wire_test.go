package fsm

import (
	"maps"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples, PutNumbering{"DE"},
		ReadAddresses{Rules: 1, Region: "DE", From: 2, Next: 9, Done: true, Contacts: []ContactReadings{{7, 70, []string{"ann@example.com"}}}})
	maps.Copy(laterSamples, map[string]Command{
		"entry with contact.put, normal forms": PutContact{ID: "p1", Name: "Ann", Addresses: []string{"Ann@Example.com"}, Normals: []string{"ann@example.com"}},
		"entry with message.receive, its normal form": ReceiveMessage{Inbox: "sms", ID: "SM1", MintedContact: "p1", MintedID: "c1",
			From: store.Sender{Address: "Ann@Example.com", Normal: "ann@example.com"}},
		"entry with inbox.put, phone region": PutInbox{ID: "sms", Name: "SMS", PhoneRegion: "DE"},
	})
	maps.Copy(laterRows, map[string]any{
		"contacts, normal forms": store.Contact{Handle: 7, ID: "p1", Addresses: []string{"Ann@Example.com"}, Normals: []string{"ann@example.com"}},
		"inboxes, phone region":  store.Inbox{Handle: 4, ID: "sms", PhoneRegion: "DE"},
		"numbering":              store.Numbering{Region: "DE", Revision: 3},
		"address pass":           store.AddressPass{Rules: 1, Region: "DE", Before: "AT", Next: 9, Done: true},
	})
}
