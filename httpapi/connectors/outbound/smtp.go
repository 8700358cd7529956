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
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// The settings and the secret of an SMTP connector.
const (
	ServerSetting   = "server"   // host:port
	SecuritySetting = "security" // StartTLS (the default), ImplicitTLS or NoTLS
	FromSetting     = "from"
	UserSetting     = "username" // "": no authentication
	PasswordSecret  = "password"
)

// The values of SecuritySetting.
const (
	StartTLS    = "starttls"
	ImplicitTLS = "tls"
	NoTLS       = "none"
)

// A mailer submits e-mail to an SMTP server.
//
// Invariant: the password is sent only over TLS with a verified certificate.
type mailer struct {
	Network
	connector store.Connector
}

func (mailer) gap() time.Duration { return time.Minute }

func (m mailer) send(ctx context.Context, to store.Agent, d digest) *helpdesk.Failure {
	from, err := mail.ParseAddress(m.connector.Setting(FromSetting))
	if err != nil || m.connector.Setting(ServerSetting) == "" {
		return &helpdesk.Failure{Reason: notSetUp, Detail: "set the settings server and from"}
	}
	recipient, err := mail.ParseAddress(to.Email)
	if err != nil {
		return &helpdesk.Failure{Reason: helpdesk.Refused, Detail: "the e-mail address of agent " + string(to.ID) + " is invalid; correct it"}
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel() // also closes the connection
	_, domain, _ := strings.Cut(from.Address, "@")
	client, f := m.connect(ctx, domain)
	if f != nil {
		return f
	}
	if err := client.Mail(from.Address); err != nil {
		return smtpFailure(err, notSetUp, helpdesk.Unavailing, "the server rejected the sender; check from and username")
	}
	what := "the server rejected the message to agent " + string(to.ID)
	if err := submit(client, recipient.Address, composeMail(from, recipient, domain, d)); err != nil {
		return smtpFailure(err, helpdesk.Refused, deferred, what)
	}
	_ = client.Quit() // the server has accepted the message
	return nil
}

// deferred means that the server cannot accept mail for one recipient at the moment.
const deferred helpdesk.Reason = "deferred"

func submit(client *smtp.Client, to string, message []byte) error {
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
func (m mailer) connect(ctx context.Context, localName string) (*smtp.Client, *helpdesk.Failure) {
	server, security := m.connector.Setting(ServerSetting), cmp.Or(m.connector.Setting(SecuritySetting), StartTLS)
	raw, err := m.Hosts().DialTCP(ctx, server)
	if err != nil {
		return nil, unreachable(err)
	}
	context.AfterFunc(ctx, func() { _ = raw.Close() })
	config := cmp.Or(m.TLS, &tls.Config{MinVersion: tls.VersionTLS12}).Clone()
	config.ServerName, _, _ = net.SplitHostPort(server)
	conn := raw
	if security == ImplicitTLS {
		conn = tls.Client(raw, config)
	}
	client, err := smtp.NewClient(conn, config.ServerName)
	if err == nil {
		err = client.Hello(localName)
	}
	if err == nil && security == StartTLS {
		if offered, _ := client.Extension("STARTTLS"); !offered {
			return nil, &helpdesk.Failure{Reason: notSetUp, Detail: "the server does not offer STARTTLS; use its submission port (usually 587), or security=tls with port 465"}
		}
		err = client.StartTLS(config)
	}
	if err != nil {
		return nil, smtpFailure(err, helpdesk.Connection, helpdesk.Connection, "the server rejected the connection")
	}
	return client, m.authenticate(client)
}

func (m mailer) authenticate(client *smtp.Client) *helpdesk.Failure {
	user := m.connector.Setting(UserSetting)
	if user == "" {
		return nil
	}
	if _, secure := client.TLSConnectionState(); !secure {
		return &helpdesk.Failure{Reason: notSetUp, Detail: "a password is never sent without TLS; remove username, or set security to starttls or tls"}
	}
	password, f := m.secret(m.connector, PasswordSecret)
	if f != nil {
		return f
	}
	if err := client.Auth(&passwordAuth{user: user, password: password}); err != nil {
		return smtpFailure(err, helpdesk.Unauthorized, helpdesk.Unavailing, "the server rejected username and password; check both")
	}
	return nil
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

// smtpFailure classifies an error by its reply code: 5xx is permanent, and 4xx is transient.
func smtpFailure(err error, permanent, transient helpdesk.Reason, what string) *helpdesk.Failure {
	var reply *textproto.Error
	if !errors.As(err, &reply) {
		return unreachable(err)
	}
	f := &helpdesk.Failure{Reason: transient, Status: reply.Code, Detail: what + " (" + fsm.Fitting(plain(reply.Msg), store.MaxNameRunes) + ")"}
	if reply.Code >= 500 {
		f.Reason = permanent
	}
	return f
}

// composeMail renders a digest as plain text. Auto-Submitted keeps out-of-office replies away,
// and keeps an email connector from opening a conversation for it.
func composeMail(from, to *mail.Address, domain string, d digest) []byte {
	var b bytes.Buffer
	for _, h := range [][2]string{
		{"From", from.String()}, {"To", to.String()}, {"Subject", encodeSubject(d.subject)}, {"Date", time.Now().Format(time.RFC1123Z)},
		{"Message-ID", "<" + uuid.NewString() + "@" + domain + ">"}, {"Auto-Submitted", "auto-generated"}, {"X-Auto-Response-Suppress", "All"},
		{"MIME-Version", "1.0"}, {"Content-Type", "text/plain; charset=utf-8"}, {"Content-Transfer-Encoding", "quoted-printable"},
	} {
		b.WriteString(h[0] + ": " + h[1] + "\r\n")
	}
	b.WriteString("\r\n")
	body := quotedprintable.NewWriter(&b)
	for _, l := range d.lines {
		_, _ = body.Write([]byte(strings.TrimSpace(l.text+"\r\n"+l.link) + "\r\n\r\n")) // a buffer accepts everything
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
