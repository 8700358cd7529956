package server

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	tlscmd "github.com/rondohq/rondo/cmd/rondo/command/tls"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/httpapi/limit/fairqueue"
)

// make runs `rondo tls` in a directory.
func makeTLS(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := tlscmd.Command()
	cmd.SetArgs(append(args, "--dir", dir, "--force"))
	cmd.SetOut(io.Discard)
	if err := cmd.Execute(); err != nil {
		t.Fatal(err)
	}
}

// someCertificates returns a directory with an authority, a node n1 and a client ana.
func someCertificates(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	makeTLS(t, dir, "ca")
	makeTLS(t, dir, "node", "n1")
	makeTLS(t, dir, "client", "ana")
	return dir
}

// openTLSFront serves tellSpare with TLS until the test ends.
func openTLSFront(t *testing.T, settings HTTPTLS, l limits) string {
	t.Helper()
	source, err := tlsfiles.Open(settings.files(), nil, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	f := newFront(http.HandlerFunc(tellSpare), hclog.NewNullLogger(), l)
	ended := make(chan error, 1)
	go func() {
		ended <- f.serve(openHTTPS(listener, source, settings.TLS == tlsOptional, f.door.turns, hclog.NewNullLogger()))
	}()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), ample)
		defer cancel()
		if err := f.shutdown(ctx); err != nil {
			t.Errorf("shutdown: %v", err)
		}
		if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
			t.Errorf("serve ended with %v", err)
		}
	})
	return listener.Addr().String()
}

func believing(t *testing.T, dir string) *tls.Config {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	c := &tls.Config{ServerName: "localhost", RootCAs: x509.NewCertPool()}
	c.RootCAs.AppendCertsFromPEM(raw)
	return c
}

var usualLimits = limits{connections: 16, readHeader: ample, write: ample}

// TestHTTPS: who speaks https is answered, who does not is told so, and while clients
// change both are answered.
func TestHTTPS(t *testing.T) {
	dir := someCertificates(t)
	settings := HTTPTLS{TLS: tlsRequired, Cert: filepath.Join(dir, "n1.crt"), Key: filepath.Join(dir, "n1.key")}
	strict := openTLSFront(t, settings, usualLimits)
	settings.TLS = tlsOptional
	both := openTLSFront(t, settings, usualLimits)
	for _, address := range []string{strict, both} {
		conn := tls.Client(dial(t, address), believing(t, dir))
		for range 2 { // the connection stays
			if body, closes, _ := ask(conn); body != "usual" || closes {
				t.Errorf("over https: %q, closes %v", body, closes)
			}
		}
		if v := conn.ConnectionState().Version; v != tls.VersionTLS13 {
			t.Errorf("version %x", v)
		}
		old := believing(t, dir)
		old.MaxVersion = tls.VersionTLS11
		old.MinVersion = tls.VersionTLS10
		if err := tls.Client(dial(t, address), old).Handshake(); err == nil {
			t.Error("TLS 1.1 is spoken")
		}
	}
	if body, _, _ := ask(dial(t, both)); body != "usual" {
		t.Errorf("over http, which is optional: %q", body)
	}
	for _, more := range []string{"", strings.Repeat("x", 30_000)} { // nor does what he sends besides hide the answer
		conn := dial(t, strict)
		if _, err := io.WriteString(conn, "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 30000\r\n\r\n"+more); err != nil {
			t.Fatal(err)
		}
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		said, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != http.StatusBadRequest || !strings.Contains(string(said), "use https://") {
			t.Errorf("over http: %s %s (%v)", response.Status, said, err)
		}
	}
}

// TestClientCertificates: where clients need a certificate, nobody is answered without.
func TestClientCertificates(t *testing.T) {
	dir, elsewhere := someCertificates(t), someCertificates(t)
	address := openTLSFront(t, HTTPTLS{
		TLS: tlsRequired, Cert: filepath.Join(dir, "n1.crt"), Key: filepath.Join(dir, "n1.key"), ClientCA: filepath.Join(dir, "ca.crt"),
	}, usualLimits)
	for _, c := range []struct {
		name, from string
		want       string
	}{{"ana of this authority", dir, "usual"}, {"ana of another authority", elsewhere, ""}, {"nobody", "", ""}} {
		config := believing(t, dir)
		if c.from != "" {
			shown, err := tls.LoadX509KeyPair(filepath.Join(c.from, "ana.crt"), filepath.Join(c.from, "ana.key"))
			if err != nil {
				t.Fatal(err)
			}
			config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &shown, nil }
		}
		if body, _, _ := ask(tls.Client(dial(t, address), config)); body != c.want {
			t.Errorf("%s: %q, want %q", c.name, body, c.want)
		}
	}
}

// TestExchangedCertificate: a new certificate counts from the next connection on, and a
// mistake in the files changes nothing.
func TestExchangedCertificate(t *testing.T) {
	dir := someCertificates(t)
	key := filepath.Join(dir, "n1.key")
	address := openTLSFront(t, HTTPTLS{TLS: tlsRequired, Cert: filepath.Join(dir, "n1.crt"), Key: key}, usualLimits)
	shown := func() string {
		conn := tls.Client(dial(t, address), believing(t, dir))
		if err := conn.Handshake(); err != nil {
			t.Fatal(err)
		}
		return conn.ConnectionState().PeerCertificates[0].SerialNumber.String()
	}
	first := shown()
	if err := os.WriteFile(key, []byte("half a k"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := shown(); got != first {
		t.Errorf("with a damaged key it shows %s, before %s", got, first)
	}
	makeTLS(t, dir, "node", "n1")
	if got := shown(); got == first {
		t.Error("it still shows the certificate that was exchanged")
	}
}

// TestSilentTLSClients: who does not get beyond the handshake is cut off like who does
// not ask, and holds no turn meanwhile.
func TestSilentTLSClients(t *testing.T) {
	dir := someCertificates(t)
	l := usualLimits
	l.readHeader = ample / 100
	address := openTLSFront(t, HTTPTLS{TLS: tlsRequired, Cert: filepath.Join(dir, "n1.crt"), Key: filepath.Join(dir, "n1.key")}, l)
	var silent []net.Conn
	for range 15 {
		conn := dial(t, address)
		if _, err := conn.Write([]byte{tlsBegins, 3, 1}); err != nil {
			t.Fatal(err)
		}
		silent = append(silent, conn)
	}
	if body, _, _ := ask(tls.Client(dial(t, address), believing(t, dir))); body != "usual" {
		t.Errorf("beside silent clients: %q", body)
	}
	for _, conn := range silent {
		if _, err := io.ReadAll(conn); err != nil && strings.Contains(err.Error(), "timeout") {
			t.Fatalf("who never went on is still there: %v", err)
		}
	}
}

// TestHandshakesTakeTurns: no handshake is worked on while as many clients as there may be
// are being served, so that many at once do not make Raft late.
func TestHandshakesTakeTurns(t *testing.T) {
	dir := someCertificates(t)
	source, err := tlsfiles.Open(HTTPTLS{Cert: filepath.Join(dir, "n1.crt"), Key: filepath.Join(dir, "n1.key")}.files(), nil, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	turns := fairqueue.New(1, 10, 0)
	port := openHTTPS(listener, source, false, turns, hclog.NewNullLogger())
	go func() {
		for conn, err := port.Accept(); err == nil; conn, err = port.Accept() {
			go func() { _, _ = conn.Read(make([]byte, 1)) }()
		}
	}()
	turns.Enter("another", nil)
	waiting := dial(t, listener.Addr().String())
	shaken := make(chan error, 1)
	go func() { shaken <- tls.Client(waiting, believing(t, dir)).Handshake() }()
	for began := time.Now(); turns.Within() < 2; runtime.Gosched() { // it has come, and waits
		if time.Since(began) > ample {
			t.Fatal("the handshake asks for no turn")
		}
	}
	select {
	case err := <-shaken:
		t.Fatalf("it did not wait: %v", err)
	default:
	}
	turns.Leave("another")
	if err := <-shaken; err != nil {
		t.Fatal(err)
	}
	for began := time.Now(); turns.Within() > 0; runtime.Gosched() {
		if time.Since(began) > ample {
			t.Fatal("a turn was not given back")
		}
	}
}
