package httpapi

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// onePerson begins a cluster in which all nodes know normal forms.
func onePerson(t *testing.T) (*machine, func(method, path, body, want string)) {
	m := newMachine(t)
	m.state.Semantics = store.Semantics
	h := newHandler(t, m)
	setUp(t, h)
	return m, func(method, path, body, want string) {
		t.Helper()
		if r := do(h, method, path, body); !strings.Contains(r.body, want) {
			t.Errorf("%s %s %s: %d %s\nwant %s", method, path, body, r.status, r.body, want)
		}
	}
}

// TestOneContactInEverySpelling: wherever an address is given or looked up.
func TestOneContactInEverySpelling(t *testing.T) {
	_, call := onePerson(t)
	call("PUT", "/v1/contacts/ann", `{"name":"Ann Smith","addresses":["+49 (0)151 234-56789","Ann@Example.com"],"owner":"b"}`, `"addresses":["+49 (0)151 234-56789","Ann@Example.com"]`)
	for i, written := range []string{"ann@example.com", "ANN@EXAMPLE.COM", "004915123456789", "tel:+4915123456789", "whatsapp:+4915123456789", "\u202a+4915123456789\u202c"} {
		call("POST", "/v1/inboxes/i/messages", fmt.Sprintf(`{"id":"M%d","from":{"address":%q}}`, i, written), `"contact":"ann"`)
		call("POST", "/v1/inboxes/m/forms", fmt.Sprintf(`{"id":"f%d","form":"x","from":{"address":%q}}`, i, written), `"id":"ann"`)
		call("POST", "/v1/conversations", fmt.Sprintf(`{"id":"c%d","inbox":"i","from":{"address":%q}}`, i, written), `"assignee":"b"`)
		call("POST", "/v1/inboxes/i/preview", fmt.Sprintf(`{"from":{"address":%q}}`, written), `"contact":"ann"`)
		call("GET", "/v1/contacts?address="+url.QueryEscape(written), "", `"id":"ann"`)
		call("GET", "/v1/contacts?q="+url.QueryEscape(written), "", `"id":"ann"`)
		call("PUT", "/v1/contacts/eve", fmt.Sprintf(`{"name":"Eve","addresses":[%q]}`, written), `"code":"address_taken"`)
	}
	call("GET", "/v1/contacts?address=+4915123456789", "", `"id":"ann"`) // the plus arrives as a blank
	for _, begun := range []string{"smi", "ANN", "+4915", "00491512", "+49%20(151)%202"} {
		call("GET", "/v1/contacts?q="+begun, "", `"id":"ann"`)
	}
	call("GET", "/v1/contacts?q=mith", "", `"items":[]`)
	call("PUT", "/v1/contacts/jose", `{"name":"José Núñez-Weiß"}`, `"id":"jose"`)
	for _, begun := range []string{"jose", "JOSÉ NUÑ", "nunez", "núñez-weiss"} {
		call("GET", "/v1/contacts?q="+url.QueryEscape(begun), "", `"id":"jose"`)
	}
	call("GET", "/v1/contacts?q=%20", "", `"code":"out_of_range"`)
	call("PATCH", "/v1/contacts/ann", `{"blocked":true}`, `"blocked":true`)
	call("POST", "/v1/inboxes/i/messages", `{"id":"M9","from":{"address":"aNN@example.com"}}`, `"blocked":true`)
	call("POST", "/v1/contacts/ann/erase", "", `"addresses":[]`)
	call("GET", "/v1/contacts?address=ann@example.com", "", `"items":[]`)
}

// TestCountryOfNumbers: that of the cluster, or of the inbox, and none on channels where digits
// are ids.
func TestCountryOfNumbers(t *testing.T) {
	_, call := onePerson(t)
	call("PUT", "/v1/contacts/ann", `{"name":"Ann","addresses":["+4915123456789"]}`, `"id":"ann"`)
	call("PUT", "/v1/contacts/uli", `{"name":"Uli","addresses":["+436641234567"]}`, `"id":"uli"`)
	call("PUT", "/v1/inboxes/vienna", `{"name":"Vienna","channel":{"kind":"sms"},"phone_region":"AT"}`, `"phone_region":"AT"`)
	call("PUT", "/v1/inboxes/tg", `{"name":"Telegram","channel":{"kind":"telegram"}}`, `"phone_region":null`)
	call("GET", "/v1/contacts?address=0151+23456789", "", `"items":[]`)
	call("PUT", "/v1/numbering", `{"phone_region":"DE"}`, `"phone_region":"DE"`)
	call("GET", "/v1/contacts?address=0151+23456789", "", `"id":"ann"`)
	call("POST", "/v1/inboxes/i/messages", `{"id":"M1","from":{"address":"0151 23456789"}}`, `"contact":"ann"`)
	call("POST", "/v1/inboxes/vienna/messages", `{"id":"M2","from":{"address":"0664 1234567"}}`, `"contact":"uli"`)
	call("POST", "/v1/inboxes/tg/messages", `{"id":"M3","from":{"address":"15123456789"}}`, `"opened":true`)
	call("GET", "/v1/contacts?known=false", "", `"addresses":["15123456789"]`)
	for region, says := range map[string]string{"UK": "the United Kingdom is GB", "ZZ": "not a country code with a known numbering plan", "de": "two upper-case letters"} {
		call("PUT", "/v1/numbering", fmt.Sprintf(`{"phone_region":%q}`, region), says)
		call("PATCH", "/v1/inboxes/vienna", fmt.Sprintf(`{"phone_region":%q}`, region), says)
	}
	call("PUT", "/v1/numbering", `{}`, `"phone_region":null`)
	call("GET", "/v1/numbering", "", `"phone_region":null`)
}

// TestSameMessageInAnotherInbox: it opens a conversation there, and says that this may be a slip.
func TestSameMessageInAnotherInbox(t *testing.T) {
	_, call := onePerson(t)
	call("POST", "/v1/inboxes/i/messages", `{"id":"M1","from":{"address":"+15550111"}}`, `"opened":true`)
	const warning = `"code":"message_in_other_inbox"`
	call("POST", "/v1/inboxes/m/messages", `{"id":"M1","from":{"address":"+15550111"}}`, warning)
	call("POST", "/v1/inboxes/m/messages", `{"id":"M1","from":{"address":"+15550111"}}`, warning) // as the first answer
	call("POST", "/v1/inboxes/m/messages", `{"id":"M2","from":{"address":"+15550111"}}`, `"opened":false,"reopened":false,"blocked":false,"conversation"`)
}

// readAll has a leader read addresses until nothing is left, and returns by how many entries.
func readAll(t *testing.T, m *machine) (entries uint64) {
	t.Helper()
	begun := m.View(0).Index
	for range 10_000 {
		if newReader(Options{Cluster: m}).look(context.Background()) == readRest { // as if another one led each time
			return m.View(0).Index - begun
		}
	}
	t.Fatal("it does not come to an end")
	return 0
}

// TestAddressesFromBefore: the leader reads what is there, resumes what another one began, reads
// anew when the country changes, and lists who is one person.
func TestAddressesFromBefore(t *testing.T) {
	m := newMachine(t)
	h := newHandler(t, m)
	setUp(t, h)
	put := func(id, address string) {
		if r := do(h, "PUT", "/v1/contacts/"+id, fmt.Sprintf(`{"name":%q,"addresses":[%q]}`, id, address)); r.status != 201 {
			t.Fatal(r.body)
		}
	}
	put("ann", "ann@example.com")
	put("ann2", "Ann@Example.com")
	put("uli", "0664 1234567")
	for i := range 2*fsm.MaxReadings + 10 {
		put(fmt.Sprint("c", i), fmt.Sprintf("+1 555 010 %04d", i))
	}
	if entries := readAll(t, m); entries != 0 {
		t.Fatalf("%d entries before all nodes know normal forms", entries)
	}
	m.state.Semantics = store.Semantics
	if entries := readAll(t, m); entries < 3 {
		t.Errorf("all at once: %d entries", entries)
	}
	if entries := readAll(t, m); entries != 0 {
		t.Errorf("%d entries when nothing is left", entries)
	}
	want := func(path, says string) {
		t.Helper()
		if r := do(h, "GET", path, ""); !strings.Contains(r.body, says) {
			t.Errorf("%s: %s\nwant %s", path, r.body, says)
		}
	}
	want("/v1/contacts?address=%2B15550100007", `"id":"c7"`)
	want("/v1/doubles", `{"items":[{"address":"ann@example.com","keep":"ann","contacts":[{"id":"ann",`)
	do(h, "PUT", "/v1/numbering", `{"phone_region":"DE"}`)
	readAll(t, m)
	want("/v1/contacts?address=%2B496641234567", `"id":"uli"`)
	do(h, "PUT", "/v1/numbering", `{"phone_region":"AT"}`)
	readAll(t, m)
	want("/v1/contacts?address=%2B436641234567", `"id":"uli"`)
	want("/v1/contacts?address=%2B496641234567", `"items":[]`)
	do(h, "POST", "/v1/contacts/ann/merge", `{"from":"ann2"}`)
	want("/v1/doubles", `"items":[]`)
}

// TestReaderWorksInStints: however many contacts there are, it stops when its time is over.
func TestReaderWorksInStints(t *testing.T) {
	s := store.NewState()
	for i := range 1000 {
		s.Contacts.Put(store.Contact{Handle: store.ContactHandle(i + 1), ID: store.ContactID(fmt.Sprint("c", i)), Addresses: []string{"+15550111"}})
	}
	if command := readSome(s, store.AddressPass{Rules: 1}, time.Time{}); command.Done || command.Next == 0 || command.Next > 100 {
		t.Errorf("with no time it came to %d, done: %t", command.Next, command.Done)
	}
}
