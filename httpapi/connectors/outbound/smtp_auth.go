package outbound

import (
	"cmp"
	"context"
	"errors"
	"net/smtp"
	"slices"

	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

func (m *smtpNotifier) authenticate(ctx context.Context, client *smtp.Client) *provider.Failure {
	user, method := m.connector.Setting(UserSetting), cmp.Or(m.connector.Setting(AuthSetting), oauth.AuthPassword)
	if user == "" && method == oauth.AuthPassword {
		return nil
	}
	if _, secure := client.TLSConnectionState(); !secure {
		return provider.MisconfiguredFailure("a password or token is never sent without TLS; remove username, or set security to starttls or tls")
	}
	if method == oauth.AuthPassword {
		password, f := m.requiredSecret(m.connector, PasswordSecret)
		if f != nil {
			return f
		}
		const advice = "check username and password, or set auth if the server requires OAuth"
		f = signIn(client, &passwordAuth{user: user, password: password}, advice)
		if f != nil && f.Reason == provider.Unauthorized {
			f.RetryAfter = retry.MaxBackoff // frequent attempts can lock the account; a corrected connector is tried at once
		}
		return f
	}
	tokens, f := m.sharedTokenSource()
	if f != nil {
		return f
	}
	token, err := tokens.Token(ctx)
	if err != nil {
		f = provider.TokenFailure(err, tokens.Advice)
		f.Detail = "no access token from " + tokens.Host() + ": " + f.Detail
		return f
	}
	if f = signIn(client, tokenAuth{user, token}, "check username, and that the application may send as that user"); f != nil && f.Reason == provider.Unauthorized {
		tokens.Discard(token) // a token keeps the permissions that it was issued with
	}
	return f
}

func signIn(client *smtp.Client, auth smtp.Auth, advice string) *provider.Failure {
	err := client.Auth(auth)
	if err == nil {
		return nil
	}
	f := smtpFailure(err, provider.SMTPAuth)
	if f.Reason == provider.Unauthorized {
		f.Detail += "; " + advice
	}
	return f
}

// sharedTokenSource returns the source of access tokens, which all sessions share.
func (m *smtpNotifier) sharedTokenSource() (tokens oauth.MailTokens, f *provider.Failure) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.tokens.TokenSource != nil {
		return m.tokens, nil
	}
	settings, names := oauth.RequiredSettingsAndSecrets(m.connector.Setting(AuthSetting))
	for _, name := range append(settings, UserSetting) {
		if m.connector.Setting(name) == "" {
			return tokens, provider.MisconfiguredFailure("set the setting " + name)
		}
	}
	secrets := map[string]string{}
	for _, name := range names {
		if secrets[name], f = m.requiredSecret(m.connector, name); f != nil {
			return tokens, f
		}
	}
	tokens, err := oauth.MailAccount{Connector: m.connector, DecryptSecret: m.DecryptSecret, Vault: m.Vault}.Tokens(m.Client, secrets)
	switch {
	case err != nil:
		return tokens, provider.MisconfiguredFailure(err.Error())
	case tokens.TokenSource == nil:
		return tokens, provider.MisconfiguredFailure("this version does not know the value of auth; correct it")
	}
	m.tokens = tokens
	return tokens, nil
}

// tokenAuth is SASL XOAUTH2, with which Microsoft 365 and Gmail accept access tokens.
type tokenAuth struct{ user, token string }

// Start implements smtp.Auth.
func (a tokenAuth) Start(*smtp.ServerInfo) (mechanism string, first []byte, err error) {
	return "XOAUTH2", oauth.XOAUTH2(a.user, a.token), nil
}

// Next implements smtp.Auth. The only challenge reports a failure, and an empty response makes the
// server send its reply code.
func (tokenAuth) Next(_ []byte, more bool) ([]byte, error) {
	if !more {
		return nil, nil
	}
	return []byte{}, nil
}

// passwordAuth is SASL PLAIN, or LOGIN for servers that offer only that, as Exchange does.
type passwordAuth struct {
	user, password string
	prompts        int
}

// Start implements smtp.Auth.
func (a *passwordAuth) Start(server *smtp.ServerInfo) (mechanism string, first []byte, err error) {
	if slices.Contains(server.Auth, "LOGIN") && !slices.Contains(server.Auth, "PLAIN") {
		return "LOGIN", nil, nil
	}
	return "PLAIN", []byte("\x00" + a.user + "\x00" + a.password), nil
}

// Next implements smtp.Auth.
func (a *passwordAuth) Next(_ []byte, more bool) ([]byte, error) {
	if !more {
		return nil, nil
	}
	if a.prompts++; a.prompts > 2 {
		return nil, errors.New("unexpected authentication prompt")
	}
	return []byte([]string{a.user, a.password}[a.prompts-1]), nil
}
