package faulttest

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/egress"
)

// A fault is one way in which a request fails.
type fault struct {
	name   string
	status int    // respond with it instead of serving the request; 0: serve it first
	body   string // a proxy's error body; "" means the provider's own

	smtp, imap string // the replies that correspond to status
}

const (
	timeout   = "timeout after acting"
	truncated = "truncated response"
	htmlPage  = "<html><body>Maintenance</body></html>"
)

var faults = []fault{
	{"proxy's 404", 404, "404 page not found\n", "421 4.3.2 Restarting", "NO [UNAVAILABLE] Restarting"},
	{"proxy's 404 in JSON", 404, `{"message":"no Route matched with those values"}`, "451 4.4.1 No route", "NO [NONEXISTENT] No route"},
	{"proxy's 403", 403, htmlPage, "554 5.7.1 Blocked", "BAD Blocked"},
	{"proxy's 200", 200, htmlPage, htmlPage, htmlPage},
	{"proxy's 502", 502, htmlPage, "454 4.7.0 Try again", "NO [SERVERBUG] Try again"},
	{"401", 401, "", "530 5.7.0 Authentication required", "NO [AUTHENTICATIONFAILED] Invalid credentials"},
	{"403", 403, "", "550 5.7.1 Denied", "NO [NOPERM] Denied"},
	{"429", 429, "", "450 4.7.1 Slow down", "NO [THROTTLED] Slow down"},
	{"500", 500, "", "451 4.3.0 Error", "NO Error"},
	{name: timeout},
	{name: truncated},
}

// A faultyNetwork connects the leader to one mock provider, and injects faults.
type faultyNetwork struct {
	hosts egress.Allowlist
	tls   *tls.Config // for both ends

	serve    func(*http.Request) (status int, body string) // called with mu held
	ownError func(status int) (int, string)
	session  func(net.Conn) // serves IMAP or SMTP

	mu                   sync.Mutex // also guards the mock
	fault                fault
	passCount, failCount int // requests to let through, and then to fail
	hits                 int
	ambiguous            int // faults after which the caller cannot know whether the request took effect
	trace                []string
}

func newFaultyNetwork(t *testing.T) *faultyNetwork {
	t.Helper()
	hosts, err := egress.ParseAllowlist([]string{"mail.example:993"})
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{DNSNames: []string{"mail.example"}, NotAfter: time.Now().AddDate(1, 0, 0)}
	der, errCreate := x509.CreateCertificate(rand.Reader, template, template, public, private)
	certificate, errParse := x509.ParseCertificate(der)
	if err := errors.Join(err, errCreate, errParse); err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{
		RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}},
		SessionTicketsDisabled: true, MinVersion: tls.VersionTLS13, CurvePreferences: []tls.CurveID{tls.X25519},
	}
	config.RootCAs.AddCert(certificate)
	return &faultyNetwork{hosts: hosts, tls: config}
}

func (n *faultyNetwork) withLock(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *faultyNetwork) inject(f fault, spare, count int) {
	n.withLock(func() { n.fault, n.passCount, n.failCount = f, spare, count })
}

// nextFault returns the fault for a request, or the zero value. The caller holds mu.
func (n *faultyNetwork) nextFault(request string) (f fault) {
	if n.passCount--; n.passCount < 0 && n.failCount > 0 {
		f = n.fault
		n.failCount--
		n.hits++
		if f.status == 0 || f.status == http.StatusOK || f.status >= http.StatusInternalServerError {
			n.ambiguous++
		}
		n.trace = append(n.trace, fmt.Sprint(time.Now().Format(time.TimeOnly), " ", f.name, ": ", request))
	}
	return f
}

// RoundTrip implements http.RoundTripper.
func (n *faultyNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	var f fault
	n.withLock(func() {
		switch f = n.nextFault(r.Method + " " + r.URL.Path); {
		case f.status == 0:
			f.status, f.body = n.serve(r)
		case f.body == "":
			f.status, f.body = n.ownError(f.status)
		}
	})
	switch f.name {
	case timeout:
		<-r.Context().Done()
		return nil, r.Context().Err()
	case truncated:
		f.body = f.body[:len(f.body)/2]
	}
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	if f.status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "7")
	}
	w.WriteHeader(f.status)
	_, err := w.WriteString(f.body)
	return w.Result(), err
}

func (n *faultyNetwork) dial(context.Context, string) (net.Conn, error) {
	near, serverConn := net.Pipe()
	go func() {
		defer func() { _ = serverConn.Close() }()
		n.session(serverConn)
	}()
	return near, nil
}

// serveLineProtocol serves a line protocol. respond is called with mu held, and returns "" to hang up.
func (n *faultyNetwork) serveLineProtocol(conn net.Conn, greeting string, respond func(line string) (reply string, f fault)) {
	lines := bufio.NewScanner(conn)
	_, _ = io.WriteString(conn, greeting+"\r\n")
	for lines.Scan() {
		var reply string
		var f fault
		n.withLock(func() { reply, f = respond(lines.Text()) })
		switch {
		case f.name == timeout:
			_, _ = io.Copy(io.Discard, conn)
			return
		case f.name == truncated || reply == "":
			_, _ = io.WriteString(conn, reply[:len(reply)/2])
			return
		case reply != noReply:
			_, _ = io.WriteString(conn, reply+"\r\n")
		}
	}
}

// noReply is the reply to a line within an email.
const noReply = "-"
