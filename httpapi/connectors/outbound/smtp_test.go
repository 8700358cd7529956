package outbound

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"maps"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/http/httptest"
	"net/mail"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// spamWord makes a mailServer reject a message.
const spamWord = "jackpot"

// A mailServer is the back end of a go-smtp server that accepts rondo with the password secret.
type mailServer struct {
	mechanism string

	mu                sync.Mutex
	deferredRecipient string // the recipient whose mail is deferred
	logins            int
	messages          []*mail.Message
}

type mailSession struct {
	*mailServer
	secure, authenticated bool
}

func (s *mailServer) NewSession(c *smtp.Conn) (smtp.Session, error) {
	_, secure := c.TLSConnectionState()
	return &mailSession{mailServer: s, secure: secure}, nil
}

func (s *mailServer) takeMessages() []*mail.Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	got := s.messages
	s.messages, s.deferredRecipient = nil, ""
	return got
}

func (*mailSession) Reset()                     {}
func (*mailSession) Logout() error              { return nil }
func (s *mailSession) AuthMechanisms() []string { return []string{s.mechanism} }

func (s *mailSession) Auth(mechanism string) (sasl.Server, error) {
	check := func(_, user, password string) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.logins++
		if s.authenticated = user == "rondo" && password == "secret"; !s.authenticated {
			return smtp.ErrAuthFailed
		}
		return nil
	}
	if mechanism == "XOAUTH2" {
		return &tokenServer{session: s}, nil
	}
	if mechanism == sasl.Login {
		return &loginServer{check: check}, nil
	}
	return sasl.NewPlainServer(check), nil
}

// A loginServer is the LOGIN mechanism, for which go-sasl has no server.
type loginServer struct {
	check     func(identity, user, password string) error
	responses []string
}

func (l *loginServer) Next(response []byte) (challenge []byte, done bool, err error) {
	if l.responses = append(l.responses, string(response)); len(l.responses) < 3 {
		return []byte([]string{"Username:", "Password:"}[len(l.responses)-1]), false, nil
	}
	return nil, true, l.check("", l.responses[1], l.responses[2])
}

func (s *mailSession) Mail(string, *smtp.MailOptions) error {
	if s.secure && !s.authenticated {
		return smtp.ErrAuthRequired
	}
	return nil
}

func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if to == s.deferredRecipient {
		return &smtp.SMTPError{Code: 452, Message: "mailbox full"}
	}
	return nil
}

func (s *mailSession) Data(r io.Reader) error {
	raw, _ := io.ReadAll(r) // a truncated message fails the test's comparison
	if strings.Contains(string(raw), spamWord) {
		return &smtp.SMTPError{Code: 554, Message: "rejected as spam"}
	}
	message, err := mail.ReadMessage(strings.NewReader(string(raw)))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.messages = append(s.messages, message)
	return err
}

// newMailFixture returns a fixture whose connector out submits to a server with the given security.
// settings override the connector's.
func newMailFixture(t *testing.T, security, mechanism string, settings map[string]string) (*fixture, *mailServer) {
	t.Helper()
	donor := httptest.NewTLSServer(nil) // provides a certificate for 127.0.0.1
	donor.Close()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	backend := &mailServer{mechanism: mechanism}
	server := smtp.NewServer(backend)
	server.AllowInsecureAuth, server.ErrorLog = true, log.New(io.Discard, "", 0)
	switch config := (&tls.Config{Certificates: donor.TLS.Certificates, MinVersion: tls.VersionTLS12}); security {
	case StartTLS:
		server.TLSConfig = config
	case ImplicitTLS:
		listener = tls.NewListener(listener, config)
	}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = listener.Close() })

	f := newFixture(t, listener.Addr().String())
	f.network.TLS = &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}
	f.network.TLS.RootCAs.AddCert(donor.Certificate())
	f.replaceLeader()
	all := map[string]string{
		ServerSetting: listener.Addr().String(), SecuritySetting: security, FromSetting: "Rondo <rondo@example.com>", UserSetting: "rondo", ConsoleSetting: "https://rondo.example.com",
	}
	maps.Copy(all, settings)
	f.mustApply(fsm.PutConnector{ID: "out", Name: "Mail", Kind: store.SMTPKind, Settings: all}, optInCommand("ana", fsm.ChannelPreferences{Email: true}), optInCommand("ben", fsm.ChannelPreferences{Email: true}))
	f.mustApply(fsm.ProveAddress{Proof: f.addressProofOf("ana")})
	return f, backend
}

func TestMailKeepsNamesAsText(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ security, mechanism, user, name string }{
		{StartTLS, sasl.Plain, "rondo", "=?utf-8?q?=0D=0ABcc:_x@evil.example?="},
		{ImplicitTLS, sasl.Login, "rondo", strings.Repeat("Ä😀", 100)},
		{NoTLS, sasl.Plain, "", `<b>Kim</b> "K."`},
	} {
		f, server := newMailFixture(t, c.security, c.mechanism, map[string]string{UserSetting: c.user, LanguageSetting: "de"})
		f.receiveMessage("c1", c.name, nil)
		f.runAfter(0)
		got := server.takeMessages()
		if len(got) != 1 {
			t.Fatalf("%s: %d messages; the status is %q", c.security, len(got), f.storedStatus().Detail)
		}
		want, header := "Ihnen zugewiesen: "+c.name+" (Support)", got[0].Header
		subject, _ := new(mime.WordDecoder).DecodeHeader(header.Get("Subject"))
		body, _ := io.ReadAll(quotedprintable.NewReader(got[0].Body))
		if subject != want || header.Get("To") != "<ana@example.com>" || header.Get("Auto-Submitted") != "auto-generated" || header.Get("Bcc") != "" {
			t.Errorf("%s: the subject is %q in %v", c.security, subject, header)
		}
		if !strings.HasPrefix(string(body), want+"\r\nhttps://rondo.example.com/#/story/c1\r\n") {
			t.Errorf("%s: the body is %q", c.security, body)
		}
	}
}

func TestPasswordIsSentOnlyOverVerifiedTLS(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		server, client string
		change         func(*Transport)
		want           string
	}{
		{NoTLS, StartTLS, func(*Transport) {}, "does not offer STARTTLS"},
		{NoTLS, NoTLS, func(*Transport) {}, "never sent without TLS"},
		{StartTLS, StartTLS, func(n *Transport) { n.TLS.RootCAs = x509.NewCertPool() }, "not trusted"},
		{ImplicitTLS, ImplicitTLS, func(n *Transport) { n.TLS.RootCAs = x509.NewCertPool() }, "not trusted"},
		{StartTLS, StartTLS, func(n *Transport) { n.Hosts = newFixture(t).network.Hosts }, "webhook_hosts"},
	} {
		f, server := newMailFixture(t, c.server, sasl.Plain, map[string]string{SecuritySetting: c.client})
		c.change(&f.network)
		failure := f.network.SendTest(t.Context(), f.outboundConnector(), store.Agent{ID: "ana", Email: "ana@example.com"})
		if sent := server.takeMessages(); failure == nil || !strings.Contains(failure.Error(), c.want) || server.logins != 0 || len(sent) != 0 {
			t.Errorf("want %q, got %v after %d logins", c.want, failure, server.logins)
		}
	}
	f, _ := newMailFixture(t, StartTLS, sasl.Plain, map[string]string{UserSetting: "stranger"})
	if failure := f.network.SendTest(t.Context(), f.outboundConnector(), store.Agent{Email: "ana@example.com"}); failure == nil || failure.Reason != "unauthorized" {
		t.Errorf("a wrong user name: %v", failure)
	}
}

func TestDeferredMailSurvivesFailoverAlone(t *testing.T) {
	t.Parallel()
	f, server := newMailFixture(t, StartTLS, sasl.Plain, nil)
	server.mu.Lock()
	server.deferredRecipient = "ben@example.com"
	server.mu.Unlock()
	f.receiveMessage("c1", "Kim", nil)
	f.mustApply(fsm.AssignConversation{Conversation: "c1", Agent: "ben"})
	f.receiveMessage("c2", "Lou", nil)
	for _, want := range []string{"<ana@example.com>", "<ben@example.com>"} {
		f.runAfter(time.Minute)
		if got := server.takeMessages(); len(got) != 1 || got[0].Header.Get("To") != want {
			t.Fatalf("%d messages, want one to %s", len(got), want)
		}
		f.replaceLeader()
	}
}
