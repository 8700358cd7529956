package outbound

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
)

// A tokenServer is the XOAUTH2 mechanism. Like Gmail, it reports a failure in a challenge first.
type tokenServer struct {
	session    *mailSession
	challenged bool
}

func (s *tokenServer) Next(response []byte) (challenge []byte, done bool, err error) {
	switch {
	case s.challenged:
		return nil, true, smtp.ErrAuthFailed
	case string(response) != "user=rondo\x01auth=Bearer valid\x01\x01":
		s.challenged = true
		return []byte(`{"status":"401"}`), false, nil
	default:
		s.session.authenticated = true
		return nil, true, nil
	}
}

// newOAuthFixture returns an SMTP connector whose token endpoint is the fixture's mock. Its secrets are
// stored unencrypted.
func newOAuthFixture(t *testing.T, auth string) (*fixture, *mailServer) {
	t.Helper()
	f, server := newMailFixture(t, StartTLS, "XOAUTH2", nil)
	settings := map[string]string{AuthSetting: auth, "tenant": "acme", "client_id": "app", "token_url": f.api}
	for _, s := range f.outboundConnector().Settings {
		settings[s.Name] = s.Value
	}
	f.mustApply(fsm.PutConnector{ID: "out", Name: "Mail", Kind: store.SMTPKind, Settings: settings, Sealed: []fsm.NamedEncryptedSecret{
		{Name: "client_secret", Sealed: store.EncryptedSecret("hush")}, {Name: "refresh_token", Sealed: store.EncryptedSecret("r0")},
	}})
	f.network.DecryptSecret = func(c store.Connector, name string) (string, error) { return string(c.SecretsAt(name, 0)[0]), nil }
	f.network.Vault = &oauth.RefreshTokenVault{Cluster: f.Cluster, Seal: func(_ store.ConnectorID, _, text string) (store.EncryptedSecret, error) {
		return store.EncryptedSecret(text), nil
	}}
	f.replaceLeader()
	return f, server
}

func (f *fixture) respondWithJSON(body string) {
	f.setHandler(func(w http.ResponseWriter, _ recordedRequest) {
		w.Header().Set("Content-Type", jsonType)
		fmt.Fprint(w, body)
	})
}

func TestSMTPWithClientCredentials(t *testing.T) {
	t.Parallel()
	f, server := newOAuthFixture(t, oauth.AuthClientCredentials)
	f.respondWithJSON(`{"access_token":"without permission"}`)
	f.receiveMessage("c1", "Kim", nil)
	const want = "client_id=app&client_secret=hush&grant_type=client_credentials&scope=https%3A%2F%2Foutlook.office365.com%2F.default"
	if got := f.runAfter(0); len(got) != 1 || got[0].body != want || f.storedStatus().Reason != "unauthorized" {
		t.Errorf("the token requests are %+v, and the status is %q", got, f.storedStatus().Detail)
	}
	f.respondWithJSON(`{"access_token":"valid"}`)
	if f.runAfter(time.Minute); len(server.takeMessages()) != 1 || f.storedStatus().Reason != "" {
		t.Errorf("no mail after the permission was granted: %s", f.storedStatus().Detail)
	}
}

func TestRotatedRefreshTokenSurvivesALeaderChange(t *testing.T) {
	t.Parallel()
	f, server := newOAuthFixture(t, oauth.AuthRefreshToken)
	for i := range 3 {
		f.respondWithJSON(fmt.Sprintf(`{"access_token":"valid","refresh_token":"r%d"}`, i+1))
		f.receiveMessage(fmt.Sprint("c", i), "Kim", nil)
		if got := f.runAfter(time.Minute); len(got) != 1 || !strings.HasSuffix(got[0].body, fmt.Sprint("refresh_token=r", i)) || len(server.takeMessages()) != 1 {
			t.Fatalf("leader %d made the token requests %+v; the status is %q", i, got, f.storedStatus().Detail)
		}
		f.replaceLeader()
	}
}
