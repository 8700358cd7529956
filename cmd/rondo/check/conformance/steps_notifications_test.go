package conformance

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// newStubbedCaseState returns a caseState whose only node serves the given response for each path.
func newStubbedCaseState(t *testing.T, responses map[string]any) *caseState {
	t.Helper()
	node := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		response, known := responses[r.URL.Path]
		if !known {
			rw.WriteHeader(http.StatusNotFound)
			response = map[string]any{"code": "not_found", "title": "Not found"}
		}
		_ = json.NewEncoder(rw).Encode(response)
	}))
	t.Cleanup(node.Close)
	c, err := newClusterClient([]string{node.URL})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.close)
	w := newCaseState(c, "k.")
	w.caseConversations.ids = []string{"k.c1", "k.c2"}
	return w
}

// runStepLine runs one line as a step.
func runStepLine(t *testing.T, w *caseState, line string) error {
	t.Helper()
	r, args, err := matchStep(line)
	if err != nil {
		t.Fatal(err)
	}
	return r.run(t.Context(), w, args)
}

// TestNotificationAssertions checks that notifications are compared per conversation, in order of arrival,
// and that a duplicate always fails.
func TestNotificationAssertions(t *testing.T) {
	item := func(id, kind, conversation string) map[string]any {
		return map[string]any{"id": id, "kind": kind, "conversation": conversation}
	}
	newest := []any{item("9.0", "reassigned", "k.c1"), item("8.0", "assigned", "k.c2"), item("7.0", "assigned", "k.c1")}
	waiting := func(id, team string) map[string]any {
		return map[string]any{"id": id, "kind": "waiting", "conversation": nil, "team": team}
	}
	w := newStubbedCaseState(t, map[string]any{
		"/v1/agents/k.boss/notifications": map[string]any{"items": []any{waiting("6.0", "other.sales"), waiting("5.0", "k.sales")}},

		"/v1/agents/k.a/notifications": map[string]any{"items": newest},
		"/v1/agents/k.b/notifications": map[string]any{"items": append(newest, newest[2])},
	})
	for line, wantMismatch := range map[string]string{
		"A was notified about conversation 1: assigned, reassigned": "",
		"A was notified about it: assigned":                         "",
		"A was notified about conversation 1: assigned":             "got assigned, reassigned",
		"A was notified about conversation 1: nothing":              "got assigned, reassigned",
		"A was notified of assigned 2 times in all":                 "",
		"A was notified of assigned 1 time in all":                  "expected 1, got 2",
		"Boss was notified of waiting 1 time in all":                "",
		"B was notified about conversation 1: assigned, reassigned": "expected each notification once",
	} {
		err := runStepLine(t, w, line)
		if wantMismatch == "" && err != nil || wantMismatch != "" && (err == nil || !strings.Contains(err.Error(), wantMismatch)) {
			t.Errorf("%q: %v, want %q", line, err, wantMismatch)
		}
	}
}

// TestErasedDataAssertion checks that an erased contact is searched for wherever a conversation appears.
func TestErasedDataAssertion(t *testing.T) {
	empty := map[string]any{"items": []any{}}
	responses := map[string]any{
		"/v1/contacts/k.zach": map[string]any{"id": "k.zach", "name": ""}, "/v1/contacts/k.zach/revisions": empty,
		"/v1/conversations/k.c2": map[string]any{"contact": "k.zach"},
	}
	const line = "nothing of contact Zach is left in the history of it: neither the address nor Zach, Gold"
	for what, decisions := range map[string]any{
		"Gold":               map[string]any{"items": []any{map[string]any{"id": "7.0", "attribute": "Gold"}}},
		"conformance:k.zach": map[string]any{"items": []any{map[string]any{"id": "7.0", "from": "conformance:k.zach"}}},
	} {
		responses["/v1/conversations/k.c2/decisions"] = decisions
		err := runStepLine(t, newStubbedCaseState(t, responses), line)
		if err == nil || !strings.Contains(err.Error(), "expected no "+what+" in /v1/conversations/k.c2/decisions") {
			t.Errorf("%s was left, and the step says %v", what, err)
		}
	}
}
