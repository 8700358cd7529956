package acmetest

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

// The proxy counts requests, and adds what Debian's Pebble lacks: rate limits, and renewal information (RFC 9773).

const renewalInfoPath = "/renewal-info"

// Revoke makes the renewal information advise replacing a certificate now.
func (ca *CA) Revoke(leaf *x509.Certificate) {
	id, _ := acme.ARIUniqueIdentifier(leaf) // Pebble's certificates have one
	ca.revoked.Store(id, true)
}

func (ca *CA) serve(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.URL.Path == "/dir":
		ca.serveDirectory(w, r)
	case path.Dir(r.URL.Path) == renewalInfoPath:
		ca.serveRenewalInfo(w, r)
	case r.URL.Path == "/order-plz":
		ca.serveOrder(w, r)
	case r.URL.Path == "/sign-me-up":
		ca.Accounts.Add(1)
		fallthrough
	default:
		ca.pebble.ServeHTTP(w, r)
	}
}

func (ca *CA) serveDirectory(w http.ResponseWriter, r *http.Request) {
	recorder := httptest.NewRecorder()
	ca.pebble.ServeHTTP(recorder, r)
	directory := map[string]any{}
	_ = json.Unmarshal(recorder.Body.Bytes(), &directory) // the client rejects an incomplete directory
	directory["renewalInfo"] = "https://" + r.Host + renewalInfoPath
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(directory)
}

func (ca *CA) serveRenewalInfo(w http.ResponseWriter, r *http.Request) {
	ca.RenewalRequests.Add(1)
	start := time.Now().Truncate(24*time.Hour).AddDate(0, 0, 50)
	if _, isRevoked := ca.revoked.Load(path.Base(r.URL.Path)); isRevoked || ca.RevokesAll.Load() {
		start = start.AddDate(0, 0, -51)
	}
	if seconds := ca.PollSeconds.Load(); seconds != 0 {
		w.Header().Set("Retry-After", fmt.Sprint(seconds))
	}
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"suggestedWindow":{"start":%q,"end":%q}}`, start.Format(time.RFC3339), start.Add(time.Hour).Format(time.RFC3339))
}

func (ca *CA) serveOrder(w http.ResponseWriter, r *http.Request) {
	ca.Orders.Add(1)
	if seconds := ca.RetryAfterSeconds.Load(); seconds != 0 {
		w.Header().Set("Retry-After", fmt.Sprint(seconds))
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprintf(w, `{"type":%q,"detail":"too many certificates"}`, acme.ProblemTypeRateLimited)
		return
	}
	body, _ := io.ReadAll(r.Body) // Pebble rejects a malformed request
	var signed struct{ Payload string }
	_ = json.Unmarshal(body, &signed)
	if payload, _ := base64.RawURLEncoding.DecodeString(signed.Payload); bytes.Contains(payload, []byte(`"replaces"`)) {
		ca.Replacements.Add(1)
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	ca.pebble.ServeHTTP(w, r)
}
