package mailbox

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/url"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
)

// StartTLS is the value of the setting tls for servers that upgrade a plain connection.
const StartTLS = "starttls"

// An imapSource reads a mailbox over IMAP. It never sends credentials without TLS.
type imapSource struct {
	supervisor *Supervisor
	server     string // host:port
	startTLS   bool
	username   string
	password   string
	tokens     oauth.MailTokens

	conn   net.Conn
	client *imapclient.Client // nil: not connected
}

func newIMAPSource(sup *Supervisor, c store.Connector, secrets map[string]string) (mailSource, error) {
	s := &imapSource{supervisor: sup, server: c.Setting("server"), startTLS: c.Setting("tls") == StartTLS, username: c.Setting("username"), password: secrets["password"]}
	if _, _, err := net.SplitHostPort(s.server); err != nil {
		s.server = net.JoinHostPort(s.server, map[bool]string{false: "993", true: "143"}[s.startTLS])
	}
	var err error
	if s.tokens, err = (oauth.MailAccount{Connector: c, DecryptSecret: sup.DecryptSecret, Vault: sup.Vault}).Tokens(sup.client, secrets); err != nil {
		return nil, newPollError(reasonNotConfigured, "%v", err)
	}
	return s, nil
}

func hostOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return address
	}
	return u.Host
}

// connect signs in unless the connection is open. A rejected access token is renewed once.
func (s *imapSource) connect(ctx context.Context) error {
	if !s.supervisor.Hosts().Allows("https://" + s.server) { // also ends a connection that is open
		return newPollError(reasonNotAllowed, "%s is not an allowed host; add it, with the port, to webhook_hosts on every node", s.server)
	}
	for attempt := 1; s.client == nil; attempt++ {
		f := s.signIn(ctx)
		if f == nil {
			break
		}
		s.close()
		if f.reason != reasonUnauthorized || s.tokens.TokenSource == nil || attempt > 1 {
			return f
		}
	}
	return nil
}

func (s *imapSource) signIn(ctx context.Context) *pollError {
	var token string
	var err error
	if s.tokens.TokenSource != nil {
		if token, err = s.tokens.Token(ctx); err != nil {
			return tokenError(s.tokens.Host(), s.tokens.Advice, err)
		}
	}
	if s.conn, err = s.supervisor.Dial(ctx, s.server); err != nil {
		return unreachableError(s.server, err)
	}
	if s.client, err = runCommand(ctx, s, func() (*imapclient.Client, error) { return s.startTLSSession(ctx) }); err != nil {
		return s.classifyError(err)
	}
	_, err = runCommand(ctx, s, func() (struct{}, error) {
		if s.tokens.TokenSource == nil {
			return struct{}{}, s.client.Login(s.username, s.password).Wait()
		}
		return struct{}{}, s.client.Authenticate(xoauth2{s.username, token})
	})
	no, ok := errors.AsType[*imap.Error](err)
	switch {
	case err == nil:
		return nil
	case !ok || s.classifyError(err).reason == reasonRateLimited || no.Code == imap.ResponseCodeUnavailable:
		return s.classifyError(err)
	case s.tokens.TokenSource == nil:
		return newPollError(reasonUnauthorized, "%s rejected the sign-in; check username and password, or use an app password", s.server).withCause(no.Text)
	}
	s.tokens.Discard(token)
	return newPollError(reasonUnauthorized, "%s rejected the access token; check username, the token's scope and that IMAP is enabled", s.server).withCause(no.Text)
}

// startTLSSession starts TLS on s.conn and waits for the server's greeting.
func (s *imapSource) startTLSSession(ctx context.Context) (*imapclient.Client, error) {
	config := cmp.Or(s.supervisor.TLS.Clone(), &tls.Config{MinVersion: tls.VersionTLS12})
	config.ServerName, _, _ = net.SplitHostPort(s.server)
	if s.startTLS {
		client, err := imapclient.NewStartTLS(s.conn, &imapclient.Options{TLSConfig: config})
		if no, ok := errors.AsType[*imap.Error](err); ok {
			return nil, newPollError(reasonConnection, "%s rejected STARTTLS; enable TLS on the server, or use port 993 and remove the setting tls", s.server).withCause(no.Text)
		}
		return client, err //nolint:wrapcheck // describe words it
	}
	conn := tls.Client(s.conn, config)
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, err //nolint:wrapcheck // describe words it
	}
	client := imapclient.New(conn, nil)
	return client, client.WaitGreeting() //nolint:wrapcheck // describe words it
}

// runCommand runs an IMAP command. The library takes no context, so the connection is closed to
// interrupt a command that outlives ctx or requestTimeout.
func runCommand[T any](ctx context.Context, s *imapSource, command func() (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	conn := s.conn
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	result, err := command()
	if err != nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	return result, err
}

// close implements mailSource.
func (s *imapSource) close() {
	if s.conn != nil {
		_ = s.conn.Close()
	}
	if s.client != nil {
		_ = s.client.Close() // waits for the library's reader
	}
	s.conn, s.client = nil, nil
}

// xoauth2 is the SASL mechanism with which Gmail and Dovecot accept access tokens.
type xoauth2 struct{ username, token string }

// Start implements sasl.Client.
func (x xoauth2) Start() (mechanism string, response []byte, err error) {
	return "XOAUTH2", oauth.XOAUTH2(x.username, x.token), nil
}

// Next implements sasl.Client. The only challenge is the server's report of a failure.
func (xoauth2) Next(challenge []byte) ([]byte, error) {
	return nil, &imap.Error{Type: imap.StatusResponseTypeNo, Text: string(challenge)}
}
