package httpapi

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/httpapi/auth/audit"
)

const annsNewPassword = "another long password"

func (b *browser) changePassword(current, fresh string) testResponse {
	return b.request("POST", "/v1/password/change", fmt.Sprintf(`{"current_password":%q,"password":%q}`, current, fresh))
}

func TestChangePassword(t *testing.T) {
	g, b := newSignedInBrowser(t)
	phone, _ := b.signIn("ann", annsPassword)
	link := b.invite(g, "ann")
	if r := b.changePassword("not this one", annsNewPassword); r.status != 403 || problemCode(r) != "wrong_password" {
		t.Errorf("with a wrong password: %d %s", r.status, r.body)
	}
	if r := b.changePassword(annsPassword, "short"); r.status != 400 {
		t.Errorf("to a short password: %d %s", r.status, r.body)
	}
	if r := g.request("admin", "POST", overHTTPS+"/v1/password/change", `{"current_password":"`+annsPassword+`","password":"`+annsNewPassword+`"}`); r.status != 403 {
		t.Errorf("with a token: %d %s", r.status, r.body)
	}
	phone.mustRequest("GET", "/v1/agents", "")

	if r := b.changePassword(annsPassword, annsNewPassword); r.status != 200 {
		t.Fatalf("%d %s", r.status, r.body)
	}
	b.mustRequest("GET", "/v1/agents", "")
	if r := phone.request("GET", "/v1/agents", ""); r.status != 401 {
		t.Errorf("the other session: %d %s", r.status, r.body)
	}
	if r := b.request("POST", "/v1/password", `{"secret":"`+link+`","password":"`+annsPassword+`"}`); problemCode(r) != "link_used" {
		t.Errorf("the open invitation: %d %s", r.status, r.body)
	}
	for password, want := range map[string]int{annsPassword: 403, annsNewPassword: 200} {
		if _, r := b.signIn("ann", password); r.status != want {
			t.Errorf("sign-in with %q: %d %s", password, r.status, r.body)
		}
	}
}

// TestChangePasswordSharesTheSignInLimit checks that a stolen session is no faster way to guess a password.
func TestChangePasswordSharesTheSignInLimit(t *testing.T) {
	_, b := newSignedInBrowser(t)
	for range 5 {
		if r := b.changePassword("not this one", annsNewPassword); r.status != 403 {
			t.Fatalf("%d %s", r.status, r.body)
		}
	}
	if r := b.changePassword(annsPassword, annsNewPassword); r.status != 429 || r.header.Get("Retry-After") == "" {
		t.Errorf("the sixth attempt: %d %s", r.status, r.body)
	}
	if _, r := b.signIn("ann", annsPassword); r.status != 429 {
		t.Errorf("sign-in: %d %s", r.status, r.body)
	}
}

func TestChangePasswordIsAudited(t *testing.T) {
	g := newAuditedAPI(t)
	b := &browser{t: t, h: g.handler}
	b.mustRequest("POST", "/v1/password", fmt.Sprintf(`{"secret":%q,"password":%q,"cookie":true}`, b.invite(g, "mallory"), annsPassword))
	before := len(g.auditEntries(t, ""))
	b.changePassword("not this one", annsNewPassword)
	b.changePassword(annsPassword, annsNewPassword)
	list := g.auditEntries(t, "")[before:]
	if len(list) != 2 || list[0].Code != "wrong_password" || list[1].Outcome != audit.OutcomeDone || list[1].Actor != "agent:mallory" || list[1].Route != "/v1/password/change" {
		t.Errorf("%+v", list)
	}
}
