// Package acmetest runs Pebble, the test CA of Let's Encrypt, on loopback.
//
// It is for tests only, and contacts no other machine. ca.go starts the programs, and front.go is a proxy in front of them.
package acmetest

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// A CA is Pebble behind a proxy; see front.go.
type CA struct {
	Directory      string
	DirectoryCA    string // a PEM file
	DirectoryRoots *x509.CertPool
	Roots          *x509.CertPool // of the issued certificates

	// TLSTarget and HTTPTarget are the addresses that the CA reaches under every name; nil: none.
	TLSTarget, HTTPTarget atomic.Pointer[string]

	Accounts, Orders, Replacements, RenewalRequests atomic.Int64 // counts of requests

	RetryAfterSeconds atomic.Int64 // if not 0, orders are rejected as over a rate limit
	PollSeconds       atomic.Int64 // the Retry-After of renewal information; 0: none
	RevokesAll        atomic.Bool

	pebble  *httputil.ReverseProxy
	revoked sync.Map
}

// Start runs a CA until the test ends.
func Start(t *testing.T, lifetime time.Duration, reserveAddress func() string) *CA {
	if _, err := exec.LookPath("pebble"); err != nil && os.Getenv("RONDO_TEST_STRICT") != "1" {
		t.Skip("install pebble")
	}
	api, management, dns := reserveAddress(), reserveAddress(), reserveAddress()
	ca := &CA{DirectoryRoots: x509.NewCertPool(), Roots: x509.NewCertPool()}
	ca.PollSeconds.Store(6 * 3600)
	front := httptest.NewTLSServer(http.HandlerFunc(ca.serve))
	t.Cleanup(front.Close)
	ca.pebble = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: api})
	ca.pebble.Transport = front.Client().Transport
	ca.Directory = front.URL + "/dir"
	ca.DirectoryRoots.AddCert(front.Certificate())
	ca.DirectoryCA = writeFile(t, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: front.Certificate().Raw}))
	key, err := x509.MarshalPKCS8PrivateKey(front.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	keyFile := writeFile(t, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	config := fmt.Appendf(nil, `{"pebble": {"listenAddress": %q, "managementListenAddress": %q, "httpPort": %d, "tlsPort": %d,
		"certificate": %q, "privateKey": %q, "certificateValidityPeriod": %.0f}}`,
		api, management, forwardPort(t, &ca.HTTPTarget), forwardPort(t, &ca.TLSTarget), ca.DirectoryCA, keyFile, lifetime.Seconds())
	dnsManagement := reserveAddress()
	startProgram(t, "pebble-challtestsrv", "-dns01="+dns, "-management="+dnsManagement,
		"-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01=")
	startProgram(t, "pebble", "-config", writeFile(t, config), "-dnsserver", dns)
	awaitResponse(t, front.Client(), "http://"+dnsManagement)
	awaitResponse(t, front.Client(), "https://"+api+"/dir")
	ca.Roots.AppendCertsFromPEM(awaitResponse(t, front.Client(), "https://"+management+"/roots/0"))
	return ca
}

// FetchCertificate returns the certificate that address serves for name, if this CA has issued it and it is valid.
func (ca *CA) FetchCertificate(address, name string) (*x509.Certificate, error) {
	conn, err := tls.Dial("tcp", address, &tls.Config{ServerName: name, RootCAs: ca.Roots})
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.ConnectionState().PeerCertificates[0], nil
}

func writeFile(t *testing.T, content []byte) string {
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func startProgram(t *testing.T, name string, args ...string) {
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Env = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=0"}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the context has killed it
}

func awaitResponse(t *testing.T, client *http.Client, url string) []byte {
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); <-time.After(50 * time.Millisecond) {
		if response, err := client.Get(url); err == nil {
			body, _ := io.ReadAll(response.Body) // an incomplete body fails the test later
			_ = response.Body.Close()
			return body
		}
	}
	t.Fatal("no response from " + url)
	return nil
}

// forwardPort opens a port whose connections go to the current target.
func forwardPort(t *testing.T, target *atomic.Pointer[string]) int {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go forwardConnection(conn, target.Load())
		}
	}()
	return l.Addr().(*net.TCPAddr).Port
}

func forwardConnection(from net.Conn, target *string) {
	defer from.Close()
	if target == nil {
		return
	}
	to, err := net.Dial("tcp", *target)
	if err != nil {
		return
	}
	defer to.Close()
	go func() { _, _ = io.Copy(to, from) }()
	_, _ = io.Copy(from, to)
}
