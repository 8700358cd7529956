package httpapi

import (
	"net/http"
	"strings"
	"testing"
)

const twoTeams = `{"changes":[
	{"method":"PUT","path":"/v1/agents/ana","body":{"name":"Ana"}},
	{"method":"PUT","path":"/v1/teams/sales","body":{"name":"Sales","members":[{"agent":"ana"}]}},
	{"method":"PUT","path":"/v1/inboxes/a%20b","body":{"name":"SMS"}},
	{"method":"PUT","path":"/v1/teams/sales/members/ana?","body":{"weight":2}}]}`

// TestChangeSetIsAtomic checks that all changes are applied in order, and that a retry applies none.
func TestChangeSetIsAtomic(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	sent := strings.Replace(twoTeams, "a%20b", "sms", 1)
	for _, replayed := range []string{"", "true"} {
		r := doRequest(h, "POST", "/v1/changes", sent, "Idempotency-Key", "k1")
		if r.status != http.StatusOK || r.header.Get("Idempotency-Replayed") != replayed || strings.Count(r.body, `"status":201`) != 3 || !strings.Contains(r.body, `"weight":2`) {
			t.Fatalf("%d %s %s", r.status, r.header.Get("Idempotency-Replayed"), r.body)
		}
	}
	patched := doRequest(h, "POST", "/v1/changes", `{"changes":[{"method":"PATCH","path":"/v1/teams/sales","body":{"name":"The sales"}},{"method":"PATCH","path":"/v1/agents/ana","body":{"email":"ana@example.com"}}]}`)
	if team := doRequest(h, "GET", "/v1/teams/sales", "").body; patched.status != http.StatusOK || !strings.Contains(team, `"weight":2`) || !strings.Contains(team, `"The sales"`) {
		t.Errorf("%d %s, the team is %s", patched.status, patched.body, team)
	}
}

// TestChangeSetIsIdempotent checks that a retry after a lost response gets the original response, although
// the resources exist by then. A rejection is replayed too.
func TestChangeSetIsIdempotent(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	const made = `{"changes":[{"method":"PUT","path":"/v1/agents/ana","body":{"name":"Ana"},"if_match":"0"}]}`
	for _, replayed := range []string{"", "true"} {
		r := doRequest(h, "POST", "/v1/changes", made, "Idempotency-Key", "k1")
		if r.status != http.StatusOK || r.header.Get("Idempotency-Replayed") != replayed || !strings.Contains(r.body, `"status":201,"body":{"id":"ana"`) {
			t.Errorf("%d %q %s", r.status, r.header.Get("Idempotency-Replayed"), r.body)
		}
	}
	if r := doRequest(h, "POST", "/v1/changes", made, "Idempotency-Key", "k2"); r.status != http.StatusPreconditionFailed {
		t.Errorf("under another key: %d %s", r.status, r.body)
	}
	if r := doRequest(h, "POST", "/v1/changes", strings.Replace(made, "Ana", "Bea", 1), "Idempotency-Key", "k1"); r.status != http.StatusUnprocessableEntity {
		t.Errorf("another request under the same key: %d %s", r.status, r.body)
	}
}

// TestLaterChangesSeeEarlierOnes checks that one change set can write and publish a rule, and that the rule
// is validated against the resulting state.
func TestLaterChangesSeeEarlierOnes(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	const sent = `{"changes":[{"method":"PUT","path":"/v1/agents/ana","body":{"name":"Ana"}},
		{"method":"PUT","path":"/v1/rules/r","body":{"name":"R","on":{"on":"conversation_opened"},"steps":[{"assign":{"agent":"WHO"}}]}},
		{"method":"POST","path":"/v1/rules/r/publish"}]}`
	if r := doRequest(h, "POST", "/v1/changes", strings.Replace(sent, "WHO", "nobody", 1)); r.status != http.StatusUnprocessableEntity || !strings.Contains(r.body, "/changes/") {
		t.Errorf("a rule for nobody: %d %s", r.status, r.body)
	}
	if r := doRequest(h, "POST", "/v1/changes", strings.Replace(sent, "WHO", "ana", 1)); r.status != http.StatusOK || !strings.Contains(r.body, `"state":"published"`) {
		t.Errorf("%d %s", r.status, r.body)
	}
}

// TestChangeSetIsRejectedAsAWhole checks that nothing changes and that the error points to the invalid change.
func TestChangeSetIsRejectedAsAWhole(t *testing.T) {
	ana := `{"method":"PUT","path":"/v1/agents/ana","body":{"name":"Ana"}}`
	for second, want := range map[string]string{
		`{"method":"PUT","path":"/v1/teams/t","body":{"name":""}}`:                                 `"/changes/1/body/name"`,
		`{"method":"PUT","path":"/v1/teams/t","body":{"name":"T","members":[{"agent":"nobody"}]}}`: `"/changes/1/body/members/0/agent"`,
		`{"method":"PUT","path":"/v1/teams/t","body":{"name":"T"},"if_match":"7"}`:                 `"revision_mismatch"`,
		`{"method":"PUT","path":"/v1/teams/t","body":{"name":"T"},"if_match":"x"}`:                 `"/changes/1/if_match"`,
		`{"method":"PUT","path":"/v1/agents/ana","body":{"name":"B"},"if_match":"0"}`:              `"revision_mismatch"`,
		`{"method":"PUT","path":"/v1/nothing/t","body":{"name":"T"}}`:                              `"/changes/1/path"`,
		`{"method":"PUT","path":"https://example.com/v1/teams/t"}`:                                 `"/changes/1/path"`,
		`{"method":"PUT","path":"/v1/teams/t?x=1","body":{"name":"T"}}`:                            `"/changes/1/path"`,
		`{"method":"GET","path":"/v1/teams/t"}`:                                                    `"/changes/1/method"`,
		`{"method":"PUT"}`:                                                                         `"/changes/1/path"`,
		`{"method":"PATCH","path":"/v1/agents/ana","body":{"name":"B"}}`:                           `"duplicate"`,
		`{"method":"POST","path":"/v1/changes","body":{"changes":[]}}`:                             `"/changes/1/path"`,
		`{"method":"POST","path":"/v1/conversations","body":{"id":"c","inbox":"i","contact":"p"}}`: `is not allowed in a change set`,
		`{"method":"PUT","path":"/v1/contacts/p","body":{"name":"P"}}`:                             `is not allowed in a change set`,
		`{"method":"PUT","path":"/v1/teams/t","body":"no object"}`:                                 `"/changes/1/body"`,
		`{"method":"DELETE","path":"/v1/teams/t"}`:                                                 `"not_found"`,
	} {
		h := newHandler(t, newFakeCluster(t))
		r := doRequest(h, "POST", "/v1/changes", `{"changes":[`+ana+`,`+second+`]}`)
		if r.status < 400 || r.status >= 500 || !strings.Contains(r.body, want) {
			t.Errorf("%s: %d %s, want %s", second, r.status, r.body, want)
		}
		if left := doRequest(h, "GET", "/v1/agents/ana", ""); left.status != http.StatusNotFound {
			t.Errorf("%s: the first change was made: %s", second, left.body)
		}
	}
}
