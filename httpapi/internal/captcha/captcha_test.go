package captcha

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type roundTripFunc func(*http.Request) (*http.Response, error)

func (f roundTripFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func failWith(code string) string { return `{"success":false,"error-codes":["` + code + `"]}` }

func TestVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		token  string
		status int // 0: no response
		body   string
		want   Verdict
	}{
		"solved":                   {"t", 200, `{"success":true,"hostname":"example.com"}`, Valid},
		"forged":                   {"t", 200, failWith("invalid-input-response"), Invalid},
		"without a code":           {"t", 200, `{"success":false}`, Invalid},
		"invalid or seen":          {"t", 200, failWith("invalid-or-already-seen-response"), Invalid},
		"Turnstile, spent":         {"t", 200, failWith("timeout-or-duplicate"), Spent},
		"hCaptcha, expired":        {"t", 200, failWith("expired-input-response"), Spent},
		"hCaptcha, seen":           {"t", 200, failWith("already-seen-response"), Spent},
		"a wrong secret":           {"t", 400, failWith("invalid-input-secret"), Unknown},
		"another account's token":  {"t", 200, failWith("sitekey-secret-mismatch"), Invalid},
		"a test site key's token":  {"t", 200, failWith("not-using-dummy-passcode"), Invalid},
		"reCAPTCHA v3":             {"t", 200, `{"success":true,"score":0.0}`, Scored},
		"an internal error":        {"t", 200, failWith("internal-error"), Unknown},
		"a proxy's page":           {"t", 403, "<html>", Unknown},
		"other JSON":               {"t", 200, "{}", Unknown},
		"overload":                 {"t", 503, `{"success":false}`, Unknown},
		"silence":                  {"t", 0, "", Unknown},
		"no token":                 {"", 200, failWith("invalid-input-response"), Invalid},
		"no token, and a test key": {"", 200, `{"success":true}`, Invalid},
		"no token in an outage":    {"", 502, "", Unknown},
		"a malformed token":        {"malformed", 200, failWith("invalid-input-response"), Invalid},
		"a huge token":             {strings.Repeat("t", maxTokenBytes+1), 200, `{"success":true}`, Invalid},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				respond := func(r *http.Request) (*http.Response, error) {
					if r.PostFormValue("secret") != "hush" || r.PostFormValue("response") == "" {
						t.Errorf("the request is %v", r.PostForm)
					}
					if c.status == 0 {
						<-r.Context().Done()
						return nil, r.Context().Err()
					}
					w := httptest.NewRecorder()
					w.WriteHeader(c.status)
					_, _ = w.WriteString(map[bool]string{false: c.body, true: failWith("bad-request")}[r.PostFormValue("response") == "malformed"])
					return w.Result(), nil
				}
				verifier := Verifier{&http.Client{Transport: roundTripFunc(respond)}, "https://verifier.example/siteverify", "hush"}
				got, failure := verifier.Verify(t.Context(), c.token)
				if got != c.want || (failure != "") != (got == Unknown) {
					t.Errorf("the verdict is %d with the failure %q, want %d", got, failure, c.want)
				}
			})
		})
	}
}

func TestSpentTokensAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ledger Ledger
		want := func(token, form string, verdict Verdict, passes bool) {
			t.Helper()
			if got := ledger.Admit("site", token, form, verdict); got != passes {
				t.Fatalf("the form %s with the token %s passes: %t, want %t", form, token, got, passes)
			}
		}
		want("solved", "first", Valid, true)
		want("solved", "second", Spent, true)
		want("solved", "third", Invalid, true)
		want("solved", "fourth", Spent, false)
		want("solved", "first", Spent, true)
		want("forged", "first", Invalid, false)
		for i := range MaxSpentPerHour {
			want(fmt.Sprint(i), "form", Spent, true)
		}
		want("late", "form", Spent, false)
		time.Sleep(time.Hour) //nolint:forbidigo // virtual time
		want("late", "form", Spent, true)
	})
}
