package httpapi

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// erasedValues are one contact's values, which appear nowhere else.
var erasedValues = []string{"Zyxwvut", "+15550987654", "zyx@secret.example", "frobnicator", "qq-lang", "qq-region", "vip-zyx", "Zebulon", "quux-campaign",
	"Zyxwvut asked", "zyx-tag", "zyx-untagged", "zyx-note"}

// TestNothingOfAnErasedContactIsShown checks that after an erasure no GET response, event, revision or
// export contains the contact's names, addresses, tags or fields, or the attributes, tags, notes and
// reasons of the contact's conversations.
func TestNothingOfAnErasedContactIsShown(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	ok := func(method, path, body string) {
		t.Helper()
		if r := doRequest(h, method, path, body, rest.ActorHeader, "agent:unheard-of"); r.status > 201 {
			t.Fatalf("%s %s: %s", method, path, r.body)
		}
	}
	ok("PUT", "/v1/contacts/x7", `{"name":"Zyxwvut","addresses":["+15550987654","zyx@secret.example"],"fields":{"hobby":"frobnicator"},"language":"qq-lang","region":"qq-region","tags":["vip-zyx"],"owner":"a"}`)
	ok("PATCH", "/v1/contacts/x7", `{"name":"Zebulon Zyxwvut"}`)
	ok("PUT", "/v1/contacts/x7/followers/b", "")
	ok("POST", "/v1/inboxes/i/messages", `{"id":"M1","from":{"address":"+15550987654","name":"Zebulon"},"sent_at":"2026-11-21T08:00:00Z"}`)
	ok("POST", "/v1/conversations", `{"id":"e1","inbox":"m","contact":"x7","attributes":{"campaign":"quux-campaign"}}`)
	ok("POST", "/v1/conversations/e1/claim", `{"agent":"a"}`)
	ok("PUT", "/v1/conversations/e1/assignee", `{"agent":"b","reason":"Zyxwvut asked"}`)
	ok("PUT", "/v1/conversations/e1/tags/zyx-tag", "")
	ok("PUT", "/v1/conversations/e1/tags/zyx-untagged", "")
	ok("DELETE", "/v1/conversations/e1/tags/zyx-untagged", "")
	ok("POST", "/v1/conversations/e1/notes", `{"id":"zyx-note","text":"Zyxwvut asked twice"}`)
	ok("PUT", "/v1/contacts/y8", `{"name":"Zebulon","addresses":["zyx2@secret.example"],"fields":{"pet":"frobnicator"}}`)
	ok("POST", "/v1/contacts/x7/merge", `{"from":"y8"}`)

	before := collectAllResponses(t, h, m)
	for _, secret := range erasedValues {
		if !strings.Contains(before, secret) {
			t.Errorf("%q was nowhere before, so this test shows nothing", secret)
		}
	}
	ok("POST", "/v1/contacts/x7/erase", "")
	for range 5 {
		m.apply() // finishes the remaining work
	}
	after := collectAllResponses(t, h, m)
	for _, secret := range erasedValues {
		if at := strings.Index(after, secret); at >= 0 {
			t.Errorf("%q is there yet: %s", secret, after[max(at-200, 0):min(at+100, len(after))])
		}
	}
	if !strings.Contains(after, `"conversation":"e1"`) || !strings.Contains(after, `"contact":"x7"`) {
		t.Error("records no longer name what they are about")
	}
	if r := doRequest(h, "GET", "/v1/contacts?address="+url.QueryEscape("+15550987654"), ""); strings.Contains(r.body, "x7") {
		t.Errorf("it is found by its address: %s", r.body)
	}
}

// collectAllResponses returns every route's response for this test's resources, the whole event stream, and
// an export.
func collectAllResponses(t *testing.T, h http.Handler, m *fakeCluster) string {
	t.Helper()
	var all strings.Builder
	v := m.View(0)
	ids := map[string][]string{"agents": {"a", "b"}, "teams": {"t"}, "inboxes": {"i", "m"}, "contacts": {"x7", "y8", "p"}, "views": {"all", "unassigned"}, "groups": {"none"}}
	for c := range v.Conversations.All() {
		ids["conversations"] = append(ids["conversations"], string(c.ID))
	}
	for rec := range v.Records.From(store.RecordID{}) {
		if rec.Decision != nil {
			ids["decisions"] = append(ids["decisions"], rec.ID.String())
		}
	}
	get := func(path string) string {
		r := doRequest(h, "GET", path, "")
		fmt.Fprintln(&all, path, r.body)
		return r.body
	}
	for _, rt := range routes {
		parts := strings.Split(rt.Path, "/")
		if rt.Method != "GET" || rt.Kind == rest.KindStream || len(parts) < 3 || parts[1] != "v1" || parts[2] == "cluster" || parts[2] == "operations" {
			continue
		}
		paths := []string{rt.Path}
		if strings.Contains(rt.Path, "{id}") {
			paths = nil
			for _, id := range ids[parts[2]] {
				paths = append(paths, strings.Replace(rt.Path, "{id}", id, 1))
			}
		}
		for _, path := range paths {
			switch {
			case strings.Contains(path, "{revision}"):
				for n := range int(v.Seq) + 2 {
					get(strings.Replace(path, "{revision}", fmt.Sprint(n), 1))
				}
			case strings.Contains(path, "{agent}"):
				get(strings.Replace(path, "{agent}", "a", 1))
			case slices.Contains(rt.Query, "explain"):
				get(path + "?explain=text")
				get(path)
			default:
				get(path)
			}
		}
	}
	last := v.Records.NewestRecordID()
	w := openStream(t, startEventServer(t, m, EventOptions{}).URL+"/v1/events?after=3.1")
	w.readUntil(last.String())
	w.cancel()
	all.WriteString(w.raw.String())
	var export bytes.Buffer
	if err := v.WriteSnapshot(&export); err != nil {
		t.Fatal(err)
	}
	if row, _ := v.Contacts.ByID("x7"); row.Name != "" && !bytes.Contains(export.Bytes(), []byte(row.Name)) {
		t.Error("an export cannot be searched: this test shows nothing of it")
	}
	all.Write(export.Bytes())
	return all.String()
}
