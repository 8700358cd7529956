package httpapi

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
)

func TestFormResponseNamesItsLead(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	setUpTeamAndInbox(t, h)
	r := doRequest(h, "POST", "/v1/inboxes/i/forms", `{"id":"n1","form":"newsletter","from":{"address":"reader@example.com"}}`)
	id := regexp.MustCompile(`"decision":null,"blocked":false,"lead":"([^"]+)"`).FindStringSubmatch(r.body)
	if r.status != http.StatusCreated || id == nil {
		t.Fatalf("%d %s", r.status, r.body)
	}
	lead := doRequest(h, "GET", "/v1/conversations/"+id[1], "").body
	for _, want := range []string{`"kind":"lead"`, `"status":"closed"`, `"reason":"no_rule"`, `"assignee":null`} {
		if !strings.Contains(lead, want) {
			t.Errorf("%s lacks %s", lead, want)
		}
	}
}

func TestFormValuesAndIDs(t *testing.T) {
	h := newHandler(t, newClusterAtLatestLevel(t))
	setUpTeamAndInbox(t, h)
	submit := func(members string) testResponse {
		return doRequest(h, "POST", "/v1/inboxes/i/forms", `{"form":"demo","from":{"address":"kim@example.com"}`+members+`}`)
	}
	if r := submit(`,"id":7,"fields":{"seats":25,"price":-1.50,"trial":true,"plan":"pro","z":null}`); !strings.Contains(r.body, `{"plan":"pro","price":"-1.50","seats":"25","trial":"true"}`) {
		t.Errorf("numbers and booleans: %d %s", r.status, r.body)
	}
	if r := submit(`,"fields":{"plan": null}`); !strings.Contains(r.body, `"plan":"pro"`) {
		t.Errorf("a null field is not absent: %d %s", r.status, r.body)
	}
	if r := submit(`,"fields":{"list":[1]}`); r.status != http.StatusBadRequest || !strings.Contains(r.body, "/fields/list") {
		t.Errorf("a list: %d %s", r.status, r.body)
	}
	for i, replayed := range []bool{false, false, false, true} {
		r := submit([]string{"", "", `,"id":8`, `,"id":"8"`}[i])
		if r.status >= 300 || (r.header.Get("Idempotency-Replayed") != "") != replayed {
			t.Errorf("submission %d: %d %v", i, r.status, r.header)
		}
	}
}
