package server

import (
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestNetworkVariableWarnings(t *testing.T) {
	for _, c := range []struct {
		name, value string
		warns       bool
	}{
		{"HTTPS_PROXY", "proxy.test:3128", false},
		{"HTTPS_PROXY", "http://rondo:hunter%232@proxy.test:3128", false},
		{"HTTPS_PROXY", "http://rondo:hunter#2@proxy.test:3128", true},
		{"HTTP_PROXY", "http://rondo:2/hunter@proxy.test:3128", true},
		{"SSL_CERT_FILE", "missing.crt", true},
		{"SSL_CERT_FILE", "doc.go", true},
	} {
		t.Setenv(c.name, c.value)
		if got := fmt.Sprint(networkVariableWarnings()); strings.Contains(got, c.name) != c.warns || strings.Contains(got, "hunter") {
			t.Errorf("%s=%s: %s", c.name, c.value, got)
		}
	}
}

func TestHasCertificateSkipsDamagedBlocks(t *testing.T) {
	bundle := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte("damaged")})
	if hasCertificate(bundle) {
		t.Error("a damaged block counts as a certificate")
	}
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	bundle = append(bundle, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})...)
	if !hasCertificate(bundle) {
		t.Error("the certificate after a damaged block was not found")
	}
}
