package httpapi

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
)

func TestFormResponseNamesItsLead(t *testing.T) {
	h := newHandler(t, newestMachine(t))
	setUp(t, h)
	r := do(h, "POST", "/v1/inboxes/i/forms", `{"id":"n1","form":"newsletter","from":{"address":"reader@example.com"}}`)
	id := regexp.MustCompile(`"decision":null,"blocked":false,"lead":"([^"]+)"`).FindStringSubmatch(r.body)
	if r.status != http.StatusCreated || id == nil {
		t.Fatalf("%d %s", r.status, r.body)
	}
	lead := do(h, "GET", "/v1/conversations/"+id[1], "").body
	for _, want := range []string{`"kind":"lead"`, `"status":"closed"`, `"reason":"no_rule"`, `"assignee":null`} {
		if !strings.Contains(lead, want) {
			t.Errorf("%s lacks %s", lead, want)
		}
	}
}
