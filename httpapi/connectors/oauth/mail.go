package oauth

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// The values of a mail connector's setting auth.
const (
	AuthPassword          = "password"
	AuthServiceAccount    = "service_account"
	AuthRefreshToken      = "refresh_token"
	AuthClientCredentials = "client_credentials"
)

const (
	gmailScope    = "https://mail.google.com/" // the only scope with which Gmail allows IMAP and SMTP
	exchangeScope = "https://outlook.office365.com/.default"
	refreshSecret = "refresh_token"
)

// MicrosoftTokenURL returns the token endpoint of a Microsoft Entra tenant.
func MicrosoftTokenURL(tenant string) string {
	return "https://login.microsoftonline.com/" + url.PathEscape(tenant) + "/oauth2/v2.0/token"
}

// RequiredSettingsAndSecrets returns the settings and secrets that a value of auth needs, besides the user name.
func RequiredSettingsAndSecrets(auth string) (settings, secrets []string) {
	switch auth {
	case AuthServiceAccount:
		return nil, []string{"service_account"}
	case AuthRefreshToken:
		return []string{"client_id"}, []string{"client_secret", refreshSecret}
	case AuthClientCredentials:
		return []string{"tenant", "client_id"}, []string{"client_secret"}
	default:
		return nil, []string{"password"}
	}
}

// XOAUTH2 returns the initial response of the SASL mechanism of that name.
func XOAUTH2(username, token string) []byte {
	return []byte("user=" + username + "\x01auth=Bearer " + token + "\x01\x01")
}

// A MailAccount is an IMAP or SMTP connector that may sign in with OAuth.
type MailAccount struct {
	Connector     store.Connector
	DecryptSecret func(connector store.Connector, name string) (string, error) // decrypts a secret
	Vault         *RefreshTokenVault                                           // nil: rotated refresh tokens stay in memory
}

// A RefreshTokenVault stores rotated refresh tokens in the cluster.
type RefreshTokenVault struct {
	Cluster leaderloop.Proposer
	Seal    func(connector store.ConnectorID, name, text string) (store.EncryptedSecret, error)
}

// MailTokens issues a mail account's access tokens.
type MailTokens struct {
	*TokenSource        // nil: the account signs in with a password
	URL          string // of the token endpoint
	Advice       string // the values to correct if no token is issued
}

// Host returns the host of the token endpoint.
func (t MailTokens) Host() string {
	u, err := url.Parse(t.URL)
	if err != nil {
		return t.URL
	}
	return u.Host
}

// Tokens returns the tokens for the account's setting auth. secrets holds those that RequiredSettingsAndSecrets
// names.
func (a MailAccount) Tokens(client *http.Client, secrets map[string]string) (MailTokens, error) {
	setting := a.Connector.Setting
	app := Client{TokenURL: setting("token_url"), ID: setting("client_id"), Secret: secrets["client_secret"]}
	switch setting("auth") {
	case AuthServiceAccount:
		var key struct {
			TokenURL string `json:"token_uri"`
		}
		source, err := NewServiceAccountSource(client, secrets["service_account"], setting("username"), gmailScope)
		_ = json.Unmarshal([]byte(secrets["service_account"]), &key) // NewServiceAccountSource has parsed it
		return MailTokens{source, cmp.Or(key.TokenURL, GoogleTokenURL), "username, and that the service account has domain-wide delegation for " + gmailScope}, err
	case AuthRefreshToken:
		app.TokenURL = cmp.Or(app.TokenURL, GoogleTokenURL)
		return MailTokens{NewRefreshTokenSource(client, app, &storedToken{MailAccount: a}), app.TokenURL, "client_id and client_secret, or enter a new refresh_token"}, nil
	case AuthClientCredentials:
		app.TokenURL, app.Scopes = cmp.Or(app.TokenURL, MicrosoftTokenURL(setting("tenant"))), []string{exchangeScope}
		return MailTokens{NewClientCredentialsSource(client, app), app.TokenURL, "tenant and client_id, or enter a new client_secret"}, nil
	default:
		return MailTokens{}, nil
	}
}

// A storedToken is the TokenStore for a connector's secret.
type storedToken struct {
	MailAccount
	loaded store.EncryptedSecret
}

var errNotStored = errors.New("the cluster cannot store the refresh token")

// Load implements TokenStore. It ignores a later revision of the connector, whose token may be for
// another endpoint.
func (s *storedToken) Load() (string, error) {
	if s.Vault != nil {
		if c, _ := s.Vault.Cluster.Latest().Connectors.Get(s.Connector.Handle); c.Revision == s.Connector.Revision {
			s.Connector = c
		}
	}
	for _, secret := range s.Connector.Secrets {
		if secret.Name == refreshSecret && secret.UntilMs == 0 {
			s.loaded = secret.Sealed
		}
	}
	return s.DecryptSecret(s.Connector, refreshSecret)
}

// Save implements TokenStore.
func (s *storedToken) Save(ctx context.Context, token string) error {
	if s.Vault == nil || !s.Vault.Cluster.Latest().Has(feature.RotatedSecrets) {
		return errNotStored
	}
	sealed, err := s.Vault.Seal(s.Connector.ID, refreshSecret, token)
	if err != nil {
		return fmt.Errorf("encrypt the refresh token: %w", err)
	}
	command := fsm.RotateConnectorSecret{Connector: s.Connector.ID, Name: refreshSecret, Old: s.loaded, New: sealed}
	if command.Validate() != nil {
		return errNotStored
	}
	rejection, err := leaderloop.Commit(ctx, s.Vault.Cluster, fsm.NewItem(command, "system:connector", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}))
	if err != nil || rejection != nil {
		return errNotStored
	}
	return nil
}
