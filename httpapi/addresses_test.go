package httpapi

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/jobs"
)

// newNormalizingCluster starts a cluster at a feature level that normalizes addresses.
func newNormalizingCluster(t *testing.T) (*fakeCluster, func(method, path, body, want string)) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	return m, func(method, path, body, want string) {
		t.Helper()
		if r := doRequest(h, method, path, body); !strings.Contains(r.body, want) {
			t.Errorf("%s %s %s: %d %s\nwant %s", method, path, body, r.status, r.body, want)
		}
	}
}

// TestAddressFormatsResolveToOneContact covers every place where an address is given or looked up.
func TestAddressFormatsResolveToOneContact(t *testing.T) {
	_, req := newNormalizingCluster(t)
	req("PUT", "/v1/contacts/ann", `{"name":"Ann Smith","addresses":["+49 (0)151 234-56789","Ann@Example.com"],"owner":"b"}`, `"addresses":["+49 (0)151 234-56789","Ann@Example.com"]`)
	for i, written := range []string{"ann@example.com", "ANN@EXAMPLE.COM", "004915123456789", "tel:+4915123456789", "whatsapp:+4915123456789", "\u202a+4915123456789\u202c"} {
		req("POST", "/v1/inboxes/i/messages", fmt.Sprintf(`{"id":"M%d","from":{"address":%q}}`, i, written), `"contact":"ann"`)
		req("POST", "/v1/inboxes/m/forms", fmt.Sprintf(`{"id":"f%d","form":"x","from":{"address":%q}}`, i, written), `"id":"ann"`)
		req("POST", "/v1/conversations", fmt.Sprintf(`{"id":"c%d","inbox":"i","from":{"address":%q}}`, i, written), `"assignee":"b"`)
		req("POST", "/v1/inboxes/i/preview", fmt.Sprintf(`{"from":{"address":%q}}`, written), `"contact":"ann"`)
		req("GET", "/v1/contacts?address="+url.QueryEscape(written), "", `"id":"ann"`)
		req("GET", "/v1/contacts?q="+url.QueryEscape(written), "", `"id":"ann"`)
		req("PUT", "/v1/contacts/eve", fmt.Sprintf(`{"name":"Eve","addresses":[%q]}`, written), `"code":"address_taken"`)
	}
	req("GET", "/v1/contacts?address=+4915123456789", "", `"id":"ann"`) // the plus is decoded as a space
	for _, prefix := range []string{"smi", "ANN", "+4915", "00491512", "+49%20(151)%202"} {
		req("GET", "/v1/contacts?q="+prefix, "", `"id":"ann"`)
	}
	req("GET", "/v1/contacts?q=mith", "", `"items":[]`)
	req("PUT", "/v1/contacts/jose", `{"name":"José Núñez-Weiß"}`, `"id":"jose"`)
	for _, prefix := range []string{"jose", "JOSÉ NUÑ", "nunez", "núñez-weiss"} {
		req("GET", "/v1/contacts?q="+url.QueryEscape(prefix), "", `"id":"jose"`)
	}
	req("GET", "/v1/contacts?q=%20", "", `"code":"out_of_range"`)
	req("PATCH", "/v1/contacts/ann", `{"blocked":true}`, `"blocked":true`)
	req("POST", "/v1/inboxes/i/messages", `{"id":"M9","from":{"address":"aNN@example.com"}}`, `"blocked":true`)
	req("POST", "/v1/contacts/ann/erase", "", `"addresses":[]`)
	req("GET", "/v1/contacts?address=ann@example.com", "", `"items":[]`)
}

// TestPhoneRegionOfClusterAndInbox checks that the cluster's or the inbox's phone region applies, except on
// channels where digits are ids.
func TestPhoneRegionOfClusterAndInbox(t *testing.T) {
	_, req := newNormalizingCluster(t)
	req("PUT", "/v1/contacts/ann", `{"name":"Ann","addresses":["+4915123456789"]}`, `"id":"ann"`)
	req("PUT", "/v1/contacts/uli", `{"name":"Uli","addresses":["+436641234567"]}`, `"id":"uli"`)
	req("PUT", "/v1/inboxes/vienna", `{"name":"Vienna","channel":{"kind":"sms"},"phone_region":"AT"}`, `"phone_region":"AT"`)
	req("PUT", "/v1/inboxes/tg", `{"name":"Telegram","channel":{"kind":"telegram"}}`, `"phone_region":null`)
	req("GET", "/v1/contacts?address=0151+23456789", "", `"items":[]`)
	req("PUT", "/v1/numbering", `{"phone_region":"DE"}`, `"phone_region":"DE"`)
	req("GET", "/v1/contacts?address=0151+23456789", "", `"id":"ann"`)
	req("POST", "/v1/inboxes/i/messages", `{"id":"M1","from":{"address":"0151 23456789"}}`, `"contact":"ann"`)
	req("POST", "/v1/inboxes/vienna/messages", `{"id":"M2","from":{"address":"0664 1234567"}}`, `"contact":"uli"`)
	req("POST", "/v1/inboxes/tg/messages", `{"id":"M3","from":{"address":"15123456789"}}`, `"opened":true`)
	req("GET", "/v1/contacts?known=false", "", `"addresses":["15123456789"]`)
	for region, detail := range map[string]string{"UK": "the United Kingdom is GB", "ZZ": "not a country code with a known numbering plan", "de": "two upper-case letters"} {
		req("PUT", "/v1/numbering", fmt.Sprintf(`{"phone_region":%q}`, region), detail)
		req("PATCH", "/v1/inboxes/vienna", fmt.Sprintf(`{"phone_region":%q}`, region), detail)
	}
	req("PUT", "/v1/numbering", `{}`, `"phone_region":null`)
	req("GET", "/v1/numbering", "", `"phone_region":null`)
}

// TestSameMessageInAnotherInbox checks that the message opens a conversation there, with a warning.
func TestSameMessageInAnotherInbox(t *testing.T) {
	_, req := newNormalizingCluster(t)
	req("POST", "/v1/inboxes/i/messages", `{"id":"M1","from":{"address":"+15550111"}}`, `"opened":true`)
	const warning = `"code":"message_in_other_inbox"`
	req("POST", "/v1/inboxes/m/messages", `{"id":"M1","from":{"address":"+15550111"}}`, warning)
	req("POST", "/v1/inboxes/m/messages", `{"id":"M1","from":{"address":"+15550111"}}`, warning) // same as the first response
	req("POST", "/v1/inboxes/m/messages", `{"id":"M2","from":{"address":"+15550111"}}`, `"opened":false,"reopened":false,"blocked":false,"conversation"`)
}

// normalizeAllAddresses runs the leader's address normalizer to completion and returns the number of log
// entries that it wrote.
func normalizeAllAddresses(t *testing.T, m *fakeCluster) (entries uint64) {
	t.Helper()
	startIndex := m.View(0).Index
	for range 10_000 {
		if jobs.NewAddressNormalizer(jobs.Options{Cluster: m}).RunOnce(context.Background()) == jobs.NormalizeInterval { // a new normalizer simulates a new leader
			return m.View(0).Index - startIndex
		}
	}
	t.Fatal("it does not come to an end")
	return 0
}

// TestLeaderNormalizesOldAddresses checks that the leader normalizes existing addresses, resumes a previous
// leader's work, starts again when the phone region changes, and lists duplicate contacts.
func TestLeaderNormalizesOldAddresses(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	put := func(id, address string) {
		if r := doRequest(h, "PUT", "/v1/contacts/"+id, fmt.Sprintf(`{"name":%q,"addresses":[%q]}`, id, address)); r.status != 201 {
			t.Fatal(r.body)
		}
	}
	put("ann", "ann@example.com")
	put("ann2", "Ann@Example.com")
	put("uli", "0664 1234567")
	for i := range 2*fsm.MaxNormalizedContacts + 10 {
		put(fmt.Sprint("c", i), fmt.Sprintf("+1 555 010 %04d", i))
	}
	if entries := normalizeAllAddresses(t, m); entries != 0 {
		t.Fatalf("%d entries before all nodes know normal forms", entries)
	}
	m.state.FeatureLevel = store.MaxFeatureLevel
	if entries := normalizeAllAddresses(t, m); entries < 3 {
		t.Errorf("all at once: %d entries", entries)
	}
	if entries := normalizeAllAddresses(t, m); entries != 0 {
		t.Errorf("%d entries when nothing is left", entries)
	}
	want := func(path, detail string) {
		t.Helper()
		if r := doRequest(h, "GET", path, ""); !strings.Contains(r.body, detail) {
			t.Errorf("%s: %s\nwant %s", path, r.body, detail)
		}
	}
	want("/v1/contacts?address=%2B15550100007", `"id":"c7"`)
	want("/v1/doubles", `{"items":[{"address":"ann@example.com","keep":"ann","contacts":[{"id":"ann",`)
	doRequest(h, "PUT", "/v1/numbering", `{"phone_region":"DE"}`)
	normalizeAllAddresses(t, m)
	want("/v1/contacts?address=%2B496641234567", `"id":"uli"`)
	doRequest(h, "PUT", "/v1/numbering", `{"phone_region":"AT"}`)
	normalizeAllAddresses(t, m)
	want("/v1/contacts?address=%2B436641234567", `"id":"uli"`)
	want("/v1/contacts?address=%2B496641234567", `"items":[]`)
	doRequest(h, "POST", "/v1/contacts/ann/merge", `{"from":"ann2"}`)
	want("/v1/doubles", `"items":[]`)
}
