package outbound

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"net/smtp"
	"net/textproto"
	"net/url"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// The settings and the secret of an SMTP connector.
const (
	ServerSetting   = "server"   // host:port
	SecuritySetting = "security" // StartTLS (the default), ImplicitTLS or NoTLS
	FromSetting     = "from"
	UserSetting     = "username" // "": no authentication
	AuthSetting     = "auth"     // see oauth.RequiredSettingsAndSecrets
	PasswordSecret  = "password"
)

// The values of SecuritySetting.
const (
	StartTLS    = "starttls"
	ImplicitTLS = "tls"
	NoTLS       = "none"
)

// A smtpNotifier submits e-mail to an SMTP server.
//
// Invariant: a password or token is sent only over TLS with a verified certificate.
type smtpNotifier struct {
	Transport
	connector store.Connector

	mu     sync.Mutex
	tokens oauth.MailTokens // set by the first sign-in with OAuth
}

func (*smtpNotifier) minInterval() time.Duration { return time.Minute }

func (m *smtpNotifier) send(ctx context.Context, to store.Agent, d digest) *provider.Failure {
	recipient, err := mail.ParseAddress(to.Email)
	if err != nil {
		return &provider.Failure{Reason: provider.Rejected, Scope: provider.ScopeRecipient, Recovery: provider.NeedsOperator, Detail: "the e-mail address is invalid; correct it"}
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel() // also closes the connection
	client, from, f := m.beginMail(ctx)
	if f != nil {
		return f
	}
	_, domain, _ := strings.Cut(from.Address, "@")
	if err := submitMail(client, recipient.Address, composeMail(from, recipient, domain, d)); err != nil {
		return smtpFailure(err, provider.SMTPMessage)
	}
	_ = client.Quit() // the server has accepted the message
	return nil
}

// beginMail returns a session in which the server has accepted the sender. It is closed when ctx ends.
func (m *smtpNotifier) beginMail(ctx context.Context) (*smtp.Client, *mail.Address, *provider.Failure) {
	from, err := mail.ParseAddress(m.connector.Setting(FromSetting))
	if err != nil || m.connector.Setting(ServerSetting) == "" {
		return nil, nil, provider.MisconfiguredFailure("set the settings server and from")
	}
	client, f := m.connect(ctx, m.chooseLocalName(from))
	if f != nil {
		return nil, nil, f
	}
	if err := client.Mail(from.Address); err != nil {
		return nil, nil, smtpFailure(err, provider.SMTPSender)
	}
	return client, from, nil
}

// chooseLocalName returns the name for EHLO. It prefers the public URL's host, because some servers reject a client that
// claims their own domain. Others reject a name that is not fully qualified.
func (m *smtpNotifier) chooseLocalName(from *mail.Address) string {
	if m.PublicURL != nil {
		public, err := url.Parse(m.PublicURL())
		if err == nil && strings.Contains(public.Hostname(), ".") && net.ParseIP(public.Hostname()) == nil {
			return public.Hostname()
		}
	}
	_, domain, _ := strings.Cut(from.Address, "@")
	return domain
}

func submitMail(client *smtp.Client, to string, message []byte) error {
	if err := client.Rcpt(to); err != nil {
		return fmt.Errorf("name the recipient: %w", err)
	}
	w, err := client.Data()
	if err != nil {
		return fmt.Errorf("begin the message: %w", err)
	}
	_, err = w.Write(message)
	return errors.Join(err, w.Close())
}

// connect returns an authenticated session, which is closed when ctx ends.
func (m *smtpNotifier) connect(ctx context.Context, localName string) (*smtp.Client, *provider.Failure) {
	server, security := m.connector.Setting(ServerSetting), m.connector.Setting(SecuritySetting)
	if security == "" && strings.HasSuffix(server, ":465") { // this port never offers STARTTLS
		security = ImplicitTLS
	}
	security = cmp.Or(security, StartTLS)
	dial := m.Dial
	if dial == nil {
		dial = m.Hosts().DialTCP
	}
	raw, err := dial(ctx, server)
	if err != nil {
		return nil, provider.UnreachableFailure(err)
	}
	context.AfterFunc(ctx, func() { _ = raw.Close() })
	config := cmp.Or(m.TLS, &tls.Config{MinVersion: tls.VersionTLS12}).Clone()
	config.ServerName, _, _ = net.SplitHostPort(server)
	conn := raw
	if security == ImplicitTLS {
		conn = tls.Client(raw, config)
	}
	client, err := smtp.NewClient(conn, config.ServerName)
	if err != nil {
		return nil, greetingFailure(ctx, err, security)
	}
	err = client.Hello(localName)
	if err == nil && security == StartTLS {
		if offered, _ := client.Extension("STARTTLS"); !offered {
			return nil, provider.MisconfiguredFailure("the server does not offer STARTTLS; use its submission port (usually 587), or security=tls with port 465")
		}
		err = client.StartTLS(config)
	}
	if err != nil {
		return nil, smtpFailure(err, provider.SMTPGreeting)
	}
	return client, m.authenticate(ctx, client)
}

// greetingFailure describes a missing greeting, whose usual cause is a port that expects another kind of security.
func greetingFailure(ctx context.Context, err error, security string) *provider.Failure {
	if errors.As(err, new(tls.RecordHeaderError)) {
		return provider.MisconfiguredFailure("the server does not begin with TLS on this port; set security=starttls, or use port 465")
	}
	f := smtpFailure(err, provider.SMTPGreeting)
	if ctx.Err() != nil && security != ImplicitTLS {
		f.Detail = "the server sent no greeting in time; if this port expects TLS, set security=tls"
	}
	return f
}

// smtpFailure describes an error in a step of the session.
func smtpFailure(err error, step string) *provider.Failure {
	reply, replied := errors.AsType[*textproto.Error](err)
	if !replied {
		return provider.UnreachableFailure(err)
	}
	return provider.SMTP.ClassifyCode(reply.Code, step, store.SanitizeText(sanitizeName(reply.Msg), store.MaxNameRunes))
}

// composeMail renders a digest as plain text. Auto-Submitted keeps out-of-office replies away,
// and connectors.OwnMailHeader keeps an email connector from opening a conversation for it.
func composeMail(from, to *mail.Address, domain string, d digest) []byte {
	var b bytes.Buffer
	for _, h := range [][2]string{
		{"From", from.String()}, {"To", to.String()}, {"Subject", encodeSubject(d.subject)}, {"Date", time.Now().Format(time.RFC1123Z)},
		{"Message-ID", "<" + uuid.NewString() + "@" + domain + ">"}, {"Auto-Submitted", "auto-generated"}, {"X-Auto-Response-Suppress", "All"},
		{"MIME-Version", "1.0"}, {"Content-Type", "text/plain; charset=utf-8"}, {"Content-Transfer-Encoding", "quoted-printable"},
		{connectors.OwnMailHeader, "yes"},
	} {
		b.WriteString(h[0] + ": " + h[1] + "\r\n")
	}
	if d.replyTo != "" {
		b.WriteString("Reply-To: <" + d.replyTo + ">\r\n")
	}
	b.WriteString("\r\n")
	body := quotedprintable.NewWriter(&b)
	for i, l := range d.lines {
		text := strings.TrimSpace(l.text+"\r\n"+l.link) + "\r\n" + d.details[i]
		_, _ = body.Write([]byte(strings.TrimSpace(text) + "\r\n\r\n")) // a buffer accepts everything
	}
	_ = body.Close()
	return b.Bytes()
}

// encodeSubject returns a header value in RFC 2047 encoding, folded. Package mime would pass on
// ASCII text that looks like an encoded word, which mail clients then decode.
func encodeSubject(text string) string {
	const wordBytes = 39 // keeps the first line within 76 characters
	if len(text) <= 900 && !strings.Contains(text, "=?") && !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' }) {
		return text
	}
	var words []string
	for text != "" {
		n := min(len(text), wordBytes)
		for n < len(text) && n > 1 && !utf8.RuneStart(text[n]) {
			n--
		}
		words, text = append(words, "=?utf-8?b?"+base64.StdEncoding.EncodeToString([]byte(text[:n]))+"?="), text[n:]
	}
	return strings.Join(words, "\r\n ")
}
