package httpapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// walkSignIn completes the operations that take another credential than a token: an invitation, a password, a session,
// an issuer's token or a join token.
func (w *isolationWalk) walkSignIn() {
	defer w.reset()
	sso := newSSOFixture(w.t)
	trust := Trust{OpenID: sso.provider, Authority: &stubAuthority{}}
	sso.cluster = w.fakeCluster
	sso.api = w.checkResponsesOf(store.Must(New(Options{Cluster: w.fakeCluster, Trust: trust})))

	b := &browser{t: w.t, h: sso.api}
	b.mustRequest("POST", "/v1/password", fmt.Sprintf(`{"secret":%q,"password":%q}`, b.invite(w.securedAPI, "south-boss"), annsPassword))
	b, _ = b.signIn("south-boss", annsPassword)
	b.changePassword(annsPassword, annsNewPassword)
	w.walkPasswordReset(b)

	sso.wantSignIn("south's agent", claimSet{"email": "agent@south.example", "sid": "a"}, "south-agent")
	sso.postLogout(sso.logoutToken(nil))

	node := securedAPI{w.fakeCluster, sso.api, w.secrets}
	created := node.mustRequest(w.t, "admin", "POST", "/v1/cluster/join-tokens", `{"id":"a"}`)
	var join struct{ Token string }
	if err := json.Unmarshal([]byte(created.body), &join); err != nil {
		w.t.Fatal(err)
	}
	secret, _, _ := strings.Cut(join.Token, ".")
	node.mustRequest(w.t, "", "POST", overHTTPS+"/v1/cluster/join", fmt.Sprintf(`{"secret":%q,"csr":%q}`, secret, signingRequest(w.t, "n2")))
}

// walkPasswordReset waits for the link, which is stored after the response.
func (w *isolationWalk) walkPasswordReset(b *browser) {
	w.sendAsAdmin(w.t, `PUT access/settings {"password_reset":true}; PUT cluster/url {"url":"https://rondo.example"};
		PUT connectors/resets {"name":"Mail","kind":"smtp"}; PATCH agents/south-boss {"email":"boss@south.example"}`)
	b.mustRequest("POST", "/v1/password/reset", `{"name":"south-boss"}`)
	boss, _ := w.View(0).Agents.ByID("south-boss")
	deadline := time.After(time.Minute)
	for {
		if row, _ := w.View(0).Credentials.Get(boss.Handle); row.Reset.Requests > 0 {
			return
		}
		select {
		case <-deadline:
			w.t.Fatal("no reset link was stored")
		case <-time.After(time.Millisecond):
		}
	}
}

// checkResponsesOf returns a handler that requires each request to succeed without a marker in its headers or body.
func (w *isolationWalk) checkResponsesOf(api http.Handler) http.Handler {
	w.succeededWithoutToken = map[string]bool{}
	return http.HandlerFunc(func(response http.ResponseWriter, r *http.Request) {
		operation := r.Method + " " + r.URL.Path
		got := httptest.NewRecorder()
		api.ServeHTTP(got, r)
		if text := fmt.Sprint(got.Header(), got.Body); got.Code >= 400 || w.markers.MatchString(text) {
			w.t.Errorf("%s: want a success without a marker, got %d %s", operation, got.Code, text)
		}
		w.succeededWithoutToken[operation] = r.Header.Get("Authorization") == ""
		maps.Copy(response.Header(), got.Header())
		response.WriteHeader(got.Code)
		_, _ = got.Body.WriteTo(response)
	})
}
