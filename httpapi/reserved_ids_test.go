package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/conversations"
)

// TestReservedIDs checks that an id that another route's path would shadow is rejected, and that nothing is
// stored.
func TestReservedIDs(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	setUpTeamAndInbox(t, h)
	r := doRequest(h, "POST", "/v1/conversations", `{"id":"count","inbox":"m","contact":"p"}`)
	if r.status != 400 || !strings.Contains(r.body, `"code":"reserved"`) || !strings.Contains(r.body, `"pointer":"/id"`) {
		t.Errorf("a conversation called count: %d %s", r.status, r.body)
	}
	if r := doRequest(h, "GET", "/v1/conversations/count", ""); r.status != 200 || !strings.Contains(r.body, `"count":0`) {
		t.Errorf("it is there: %s", r.body)
	}
	if r := doRequest(h, "PUT", "/v1/views/"+conversations.CountsID, `{"name":"X"}`); r.status != 405 {
		t.Errorf("a view called counts: %d %s", r.status, r.body)
	}
	for _, id := range []string{"fields", "templates"} {
		if r := doRequest(h, "PUT", "/v1/rules/"+id, `{"name":"X"}`); r.status != 405 {
			t.Errorf("a rule called %s: %d %s", id, r.status, r.body)
		}
	}
	for id := range conversations.BuiltInViews {
		if r := doRequest(h, "PUT", "/v1/views/"+id, `{"name":"X"}`); r.status != 400 || !strings.Contains(r.body, `"code":"reserved"`) {
			t.Errorf("a view called %s: %d %s", id, r.status, r.body)
		}
		if r := doRequest(h, "PATCH", "/v1/views/"+id, `{"name":"X"}`); r.status < 400 {
			t.Errorf("a patch of %s: %d %s", id, r.status, r.body)
		}
		if r := doRequest(h, "DELETE", "/v1/views/"+id, ""); r.status != 404 {
			t.Errorf("removing %s: %d %s", id, r.status, r.body)
		}
	}
	for _, rt := range routes { // a path that shadows an id needs a rule here
		if parts := strings.Split(rt.Path, "/"); len(parts) == 4 && rt.Method == "GET" && parts[1] == "v1" && !strings.Contains(parts[3], "{") {
			if parts[2] != "cluster" && parts[2] != "node" && parts[2] != "sign-in" && parts[2] != "reports" && parts[2] != "checkpoints" && rt.Path != "/v1/conversations/count" && rt.Path != "/v1/views/counts" && rt.Path != "/v1/rules/fields" && rt.Path != "/v1/rules/templates" {
				t.Errorf("%s shadows a resource with that id; reject the id and test that here", rt.Path)
			}
		}
	}
}
