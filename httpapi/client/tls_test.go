package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestTLSFailureNamesTheFix checks that a request fails at once, with advice, if TLS fails with every node.
// One node with working TLS is enough for it to succeed.
func TestTLSFailureNamesTheFix(t *testing.T) {
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("{}")) })
	secure, plain := httptest.NewTLSServer(handler), httptest.NewServer(handler)
	defer secure.Close()
	defer plain.Close()
	strict := httptest.NewUnstartedServer(handler)
	strict.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	strict.StartTLS()
	defer strict.Close()
	trustingConfig := &tls.Config{RootCAs: x509.NewCertPool()}
	trustingConfig.RootCAs.AddCert(secure.Certificate())
	misnamed := trustingConfig.Clone()
	misnamed.ServerName = "n9"
	for _, c := range []struct {
		name    string
		tls     *tls.Config
		servers []string
		want    string
	}{
		{"an unknown authority", &tls.Config{RootCAs: x509.NewCertPool()}, []string{secure.URL}, "trust the CA"},
		{"a known one", trustingConfig, []string{secure.URL}, ""},
		{"another name", misnamed, []string{secure.URL}, "use a host name that is in the node's certificate"},
		{"a node that speaks http", trustingConfig, []string{strings.Replace(plain.URL, "http:", "https:", 1)}, "use http://"},
		{"a node that wants a certificate", trustingConfig, []string{strict.URL}, "http.tls_client_ca: provide one"},
		{"one of two", &tls.Config{RootCAs: x509.NewCertPool()}, []string{secure.URL, plain.URL}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			client, err := New(Options{Servers: c.servers, TLS: c.tls})
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			_, err = client.Do(ctx, http.MethodGet, "/", nil, nil)
			var untrusted *UntrustedError
			if c.want == "" && err != nil || c.want != "" && (!errors.As(err, &untrusted) || !strings.Contains(err.Error(), c.want) || ctx.Err() != nil) {
				t.Errorf("error %v\nwant: %s", err, c.want)
			}
			if c.want == "" {
				return
			}
			for _, err := range client.Batch(ctx, slices.Values([]Write{{Method: http.MethodPut, Path: "/v1/contacts/ann"}})) {
				if !errors.As(err, &untrusted) || ctx.Err() != nil {
					t.Errorf("a batch fails with %v", err)
				}
			}
		})
	}
}
