// Package captcha checks the tokens of Turnstile, hCaptcha and reCAPTCHA, which share the siteverify protocol.
//
// Invariant: only the verifier's verdict on a token rejects a form, and only after a valid token has proved the secret, because
// Google calls every token invalid if the secret is wrong. Every other failure accepts the form, and is reported.
package captcha

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/egress"
)

const (
	// Timeout leaves time to commit the form before the printed script gives up its attempt.
	Timeout = 3 * time.Second

	maxTokenBytes    = 16 << 10
	maxResponseBytes = 64 << 10

	// noToken stands for a missing token, because a verifier may reject an empty one before it looks at the secret.
	noToken = "none"
)

// The error codes that do not say that a token is invalid. A code for a mismatch of the site key and the secret is not among them,
// because a sender can cause it with another account's token.
var (
	spentCodes  = []string{"timeout-or-duplicate", "expired-input-response", "already-seen-response"}
	secretCodes = []string{"missing-input-secret", "invalid-input-secret"}
)

// A Verdict is what a verifier says about a token.
type Verdict uint8

// The verdicts.
const (
	Unknown Verdict = iota // the verifier is down, or rejects the secret
	Valid
	Scored // valid, but the site is expected to judge a score, which Rondo does not: a person with a low one could never pass
	Spent  // it was genuine, but has been used or has expired
	Invalid
)

// IsValid reports whether the verifier has confirmed the token.
func (v Verdict) IsValid() bool { return v == Valid || v == Scored }

// A Verifier is a siteverify endpoint.
type Verifier struct {
	Client *http.Client
	URL    string
	Secret string
}

// Verify asks about a token, which may be empty: a widget gives none while its provider is down. For Unknown, failure says why and
// what to do. It contains neither the secret nor the token.
func (v Verifier) Verify(ctx context.Context, token string) (verdict Verdict, failure string) {
	if v.Secret == "" {
		return Unknown, "the secret captcha_secret is missing; enter it"
	}
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	isMissing := token == "" || len(token) > maxTokenBytes
	if isMissing {
		token = noToken
	}
	response, failure := v.post(ctx, token)
	if response.hasCode("bad-request") && !isMissing { // the token may be the cause
		isMissing = true
		response, failure = v.post(ctx, noToken)
	}
	switch {
	case failure != "":
		return Unknown, failure
	case response.hasCode(secretCodes...):
		return Unknown, "the verifier rejects captcha_secret; enter the secret key that belongs to the widget's site key"
	case response.hasCode("internal-error", "bad-request"):
		return Unknown, "the verifier reports an error of its own; check the provider's status page"
	case isMissing:
		return Invalid, ""
	case *response.Success && response.Score != nil:
		return Scored, ""
	case *response.Success:
		return Valid, ""
	case response.hasCode(spentCodes...) && !response.hasCode("invalid-input-response"):
		return Spent, ""
	default:
		return Invalid, ""
	}
}

type verifierResponse struct {
	Success *bool    `json:"success"`
	Codes   []string `json:"error-codes"`
	Score   any      `json:"score"`
}

func (r verifierResponse) hasCode(codes ...string) bool {
	return slices.ContainsFunc(r.Codes, func(code string) bool { return slices.Contains(codes, code) })
}

// post reads the body of a client error too, because Turnstile gives some verdicts with the status 400.
func (v Verifier) post(ctx context.Context, token string) (decoded verifierResponse, failure string) {
	body := url.Values{"secret": {v.Secret}, "response": {token}}.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, v.URL, strings.NewReader(body))
	if err != nil {
		return decoded, "the setting captcha is not a valid URL; correct it"
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := v.Client.Do(request)
	if egress.IsNotAllowed(err) {
		return decoded, "the verifier's host is not allowed; run rondo cluster hosts --allow " + request.URL.Host
	}
	if err != nil {
		return decoded, fmt.Sprintf("the verifier is unreachable, or did not respond within %v: %s", Timeout, egress.DescribeFailure(err))
	}
	defer func() { _ = response.Body.Close() }()
	err = json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(&decoded)
	isOverloaded := response.StatusCode >= http.StatusInternalServerError || response.StatusCode == http.StatusTooManyRequests
	if err != nil || decoded.Success == nil || isOverloaded {
		const format = "the verifier responded with status %d and no verdict; check the setting captcha and the provider's status page"
		return verifierResponse{}, fmt.Sprintf(format, response.StatusCode)
	}
	return decoded, ""
}
