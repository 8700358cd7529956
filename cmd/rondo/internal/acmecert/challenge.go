package acmecert

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/caddyserver/certmagic"
	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"
	"go.uber.org/zap"
)

// IsChallenge reports whether a client is a CA that validates a name.
func IsChallenge(hello *tls.ClientHelloInfo) bool {
	return slices.Equal(hello.SupportedProtos, []string{acmez.ACMETLS1Protocol})
}

// findChallenge returns the challenge of this node's order, or else the shared one of another node's.
func (m *Manager) findChallenge(shared string) (challenge acme.Challenge, isPending bool) {
	err := json.Unmarshal([]byte(cmp.Or(*m.challenge.Load(), shared)), &challenge)
	return challenge, err == nil
}

// AnswerTLSChallenge returns the certificate that proves control of a name, or nil if no challenge is pending. shared is
// the cluster's Update.Challenge.
func (m *Manager) AnswerTLSChallenge(hello *tls.ClientHelloInfo, shared string) *tls.Certificate {
	challenge, isPending := m.findChallenge(shared)
	if !isPending || challenge.Identifier.Type == "dns" && !strings.EqualFold(challenge.Identifier.Value, hello.ServerName) {
		return nil
	}
	certificate, _ := acmez.TLSALPN01ChallengeCert(challenge) // the CA reports a missing answer
	return certificate
}

// AnswerHTTPChallenge responds to a request if it belongs to a pending challenge, and reports whether it did.
func (m *Manager) AnswerHTTPChallenge(w http.ResponseWriter, r *http.Request, shared string) bool {
	challenge, isPending := m.findChallenge(shared)
	return isPending && certmagic.SolveHTTPChallenge(zap.NewNop(), w, r, challenge)
}
