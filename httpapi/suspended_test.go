package httpapi

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestSuspendedAgentIsLockedOut(t *testing.T) {
	g, b := newPerson(t)
	var token struct{ Secret string }
	if err := json.Unmarshal([]byte(g.must(t, "admin", "PUT", "/v1/tokens/anns", `{"name":"Ann's","agent":"ann"}`).body), &token); err != nil {
		t.Fatal(err)
	}
	read := func() reply { return do(g.handler, "GET", "/v1/agents", "", "Authorization", "Bearer "+token.Secret) }

	g.must(t, "admin", "PATCH", "/v1/agents/ann", `{"suspended":true}`)
	if r := g.must(t, "admin", "PATCH", "/v1/agents/ann", `{"name":"Ann"}`); !strings.Contains(r.body, `"suspended":true`) {
		t.Errorf("another change reinstated the agent: %s", r.body)
	}
	if r := b.ask("GET", "/v1/agents", ""); r.status != 401 {
		t.Errorf("the session: %d %s", r.status, r.body)
	}
	if r := read(); r.status != 403 || !strings.Contains(r.body, "is suspended") {
		t.Errorf("the token: %d %s", r.status, r.body)
	}
	if _, r := b.signIn("ann", annsPassword); r.status != 401 || !strings.Contains(r.body, "is suspended") {
		t.Errorf("the password: %d %s", r.status, r.body)
	}

	g.must(t, "admin", "PATCH", "/v1/agents/ann", `{"suspended":false}`)
	if _, r := b.signIn("ann", annsPassword); r.status != 200 || read().status != 200 {
		t.Errorf("after reinstatement: the password %d, the token %d", r.status, read().status)
	}
}

func TestSuspendedAgentCannotUseSingleSignOn(t *testing.T) {
	l := newSSOLab(t)
	l.send("PATCH", "/v1/agents/sam", `{"suspended":true}`)
	l.want("while suspended", nil, "problem=suspended")
}
