package acmecert

import (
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

// Challenge returns the pending challenge of this node's order, or "".
func (m *Manager) Challenge() string { return *m.challenge.Load() }

func decodeChallenge(pending string) (challenge acme.Challenge, isPending bool) {
	err := json.Unmarshal([]byte(pending), &challenge)
	return challenge, err == nil
}

// AnswerTLSChallenge returns the certificate that proves control of a name, or nil if no challenge is pending.
func AnswerTLSChallenge(hello *tls.ClientHelloInfo, pending string) *tls.Certificate {
	challenge, isPending := decodeChallenge(pending)
	if !isPending || challenge.Identifier.Type == "dns" && !strings.EqualFold(challenge.Identifier.Value, hello.ServerName) {
		return nil
	}
	certificate, _ := acmez.TLSALPN01ChallengeCert(challenge) // the CA reports a missing answer
	return certificate
}

// AnswerHTTPChallenge responds to a request if it belongs to a pending challenge, and reports whether it did.
func AnswerHTTPChallenge(w http.ResponseWriter, r *http.Request, pending string) bool {
	challenge, isPending := decodeChallenge(pending)
	return isPending && certmagic.SolveHTTPChallenge(zap.NewNop(), w, r, challenge)
}
