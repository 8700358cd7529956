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
func runTLSCommand(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := tlscmd.Command()
	cmd.SetArgs(append(args, "--dir", dir, "--force"))
	cmd.SetOut(io.Discard)
	if err := cmd.Execute(); err != nil {
		t.Fatal(err)
	}
}

// createCertificates returns a directory with an authority, a node n1 and a client ana.
func createCertificates(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	runTLSCommand(t, dir, "ca")
	runTLSCommand(t, dir, "node", "n1")
	runTLSCommand(t, dir, "client", "ana")
	return dir
}

// startTLSServer serves echoSlotKind with TLS until the test ends.
func startTLSServer(t *testing.T, settings HTTPTLS, l Options) string {
	t.Helper()
	source, err := tlsfiles.Open(settings.files(), nil, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	f := NewServer(http.HandlerFunc(echoSlotKind), hclog.NewNullLogger(), l)
	ended := make(chan error, 1)
	go func() {
		ended <- f.Serve(newTLSListener(listener, source, settings.TLS == tlsOptional, f.listener.gate, hclog.NewNullLogger()))
	}()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
		defer cancel()
		if err := f.Shutdown(ctx); err != nil {
			t.Errorf("shutdown: %v", err)
		}
		if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
			t.Errorf("serve ended with %v", err)
		}
	})
	return listener.Addr().String()
}

func clientTLSConfig(t *testing.T, dir string) *tls.Config {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		t.Fatal(err)
	}
	c := &tls.Config{ServerName: "localhost", RootCAs: x509.NewCertPool()}
	c.RootCAs.AppendCertsFromPEM(raw)
	return c
}

var testOptions = Options{MaxConnections: 16, readHeaderTimeout: testTimeout, writeTimeout: testTimeout}

// TestHTTPS: who speaks https is answered, who does not is told so, and while clients
// change both are answered.
func TestHTTPS(t *testing.T) {
	dir := createCertificates(t)
	settings := HTTPTLS{TLS: tlsRequired, Cert: filepath.Join(dir, "n1.crt"), Key: filepath.Join(dir, "n1.key")}
	strict := startTLSServer(t, settings, testOptions)
	settings.TLS = tlsOptional
	both := startTLSServer(t, settings, testOptions)
	for _, address := range []string{strict, both} {
		conn := tls.Client(dial(t, address), clientTLSConfig(t, dir))
		for range 2 { // the connection stays
			if body, closes, _ := sendRequest(conn); body != "usual" || closes {
				t.Errorf("over https: %q, closes %v", body, closes)
			}
		}
		if v := conn.ConnectionState().Version; v != tls.VersionTLS13 {
			t.Errorf("version %x", v)
		}
		old := clientTLSConfig(t, dir)
		old.MaxVersion = tls.VersionTLS11
		old.MinVersion = tls.VersionTLS10
		if err := tls.Client(dial(t, address), old).Handshake(); err == nil {
			t.Error("TLS 1.1 is spoken")
		}
	}
	if body, _, _ := sendRequest(dial(t, both)); body != "usual" {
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
		output, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != http.StatusBadRequest || !strings.Contains(string(output), "use https://") {
			t.Errorf("over http: %s %s (%v)", response.Status, output, err)
		}
	}
}

// TestClientCertificates: where clients need a certificate, nobody is answered without.
func TestClientCertificates(t *testing.T) {
	dir, elsewhere := createCertificates(t), createCertificates(t)
	address := startTLSServer(t, HTTPTLS{
		TLS: tlsRequired, Cert: filepath.Join(dir, "n1.crt"), Key: filepath.Join(dir, "n1.key"), ClientCA: filepath.Join(dir, "ca.crt"),
	}, testOptions)
	for _, c := range []struct {
		name, from string
		want       string
	}{{"ana of this authority", dir, "usual"}, {"ana of another authority", elsewhere, ""}, {"nobody", "", ""}} {
		config := clientTLSConfig(t, dir)
		if c.from != "" {
			shown, err := tls.LoadX509KeyPair(filepath.Join(c.from, "ana.crt"), filepath.Join(c.from, "ana.key"))
			if err != nil {
				t.Fatal(err)
			}
			config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &shown, nil }
		}
		if body, _, _ := sendRequest(tls.Client(dial(t, address), config)); body != c.want {
			t.Errorf("%s: %q, want %q", c.name, body, c.want)
		}
	}
}

// TestCertificateReload: a new certificate counts from the next connection on, and a
// mistake in the files changes nothing.
func TestCertificateReload(t *testing.T) {
	dir := createCertificates(t)
	key := filepath.Join(dir, "n1.key")
	address := startTLSServer(t, HTTPTLS{TLS: tlsRequired, Cert: filepath.Join(dir, "n1.crt"), Key: key}, testOptions)
	shown := func() string {
		conn := tls.Client(dial(t, address), clientTLSConfig(t, dir))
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
	runTLSCommand(t, dir, "node", "n1")
	if got := shown(); got == first {
		t.Error("it still shows the certificate that was exchanged")
	}
}

// TestSilentTLSClients: who does not get beyond the handshake is cut off like who does
// not ask, and holds no turn meanwhile.
func TestSilentTLSClients(t *testing.T) {
	dir := createCertificates(t)
	l := testOptions
	l.readHeaderTimeout = testTimeout / 100
	address := startTLSServer(t, HTTPTLS{TLS: tlsRequired, Cert: filepath.Join(dir, "n1.crt"), Key: filepath.Join(dir, "n1.key")}, l)
	var silent []net.Conn
	for range 15 {
		conn := dial(t, address)
		if _, err := conn.Write([]byte{tlsHandshakeByte, 3, 1}); err != nil {
			t.Fatal(err)
		}
		silent = append(silent, conn)
	}
	if body, _, _ := sendRequest(tls.Client(dial(t, address), clientTLSConfig(t, dir))); body != "usual" {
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
	dir := createCertificates(t)
	source, err := tlsfiles.Open(HTTPTLS{Cert: filepath.Join(dir, "n1.crt"), Key: filepath.Join(dir, "n1.key")}.files(), nil, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	gate := fairqueue.New(1, 10, 0)
	port := newTLSListener(listener, source, false, gate, hclog.NewNullLogger())
	go func() {
		for conn, err := port.Accept(); err == nil; conn, err = port.Accept() {
			go func() { _, _ = conn.Read(make([]byte, 1)) }()
		}
	}()
	gate.Enter("another", nil)
	waiting := dial(t, listener.Addr().String())
	shaken := make(chan error, 1)
	go func() { shaken <- tls.Client(waiting, clientTLSConfig(t, dir)).Handshake() }()
	for started := time.Now(); gate.Within() < 2; runtime.Gosched() { // it has come, and waits
		if time.Since(started) > testTimeout {
			t.Fatal("the handshake asks for no turn")
		}
	}
	select {
	case err := <-shaken:
		t.Fatalf("it did not wait: %v", err)
	default:
	}
	gate.Leave("another")
	if err := <-shaken; err != nil {
		t.Fatal(err)
	}
	for started := time.Now(); gate.Within() > 0; runtime.Gosched() {
		if time.Since(started) > testTimeout {
			t.Fatal("a turn was not given back")
		}
	}
}
