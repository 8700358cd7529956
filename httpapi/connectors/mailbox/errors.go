package mailbox

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/egress"
)

// The reasons why a poll fails. The last four are usually transient.
const (
	reasonNotConfigured = "not_set_up"
	reasonNoSecretKey   = "no_secret_key"
	reasonNotAllowed    = "not_allowed"
	reasonUnauthorized  = "unauthorized"
	reasonForbidden     = "forbidden"
	reasonNotFound      = "not_found"
	reasonConnection    = "connection"
	reasonRateLimited   = "limited"
	reasonServerError   = "server_error"
	reasonNotCommitted  = "not_committed"
)

const (
	initialBackoff     = 5 * time.Second
	initialAuthBackoff = time.Minute // servers lock accounts after several failed sign-ins
	maxBackoff         = 5 * time.Minute
	maxRetryAfter      = 24 * time.Hour
	maxCauseRunes      = 200
)

// A pollError is why a poll failed.
type pollError struct {
	reason         string
	message        string        // what failed and what to do; the same on every attempt
	cause          string        // the server's own words, which may include times and request ids
	retryAfter     time.Duration // the delay that the server asked for
	mayConcernItem bool          // it may concern only the email that was requested
	skippable      bool          // the email is skipped after a few more attempts
}

func newPollError(reason, format string, args ...any) *pollError {
	return &pollError{reason: reason, message: store.SanitizeText(fmt.Sprintf(format, args...), store.MaxAttributeRunes)}
}

func (f *pollError) withCause(cause string) *pollError {
	f.cause = store.SanitizeText(cause, maxCauseRunes)
	return f
}

func (f *pollError) Error() string {
	if f.cause == "" {
		return f.message
	}
	return f.message + " (" + f.cause + ")"
}

func (f *pollError) isTransient() bool {
	return f.reason == reasonConnection || f.reason == reasonRateLimited || f.reason == reasonServerError || f.reason == reasonNotCommitted
}

// backoff returns the delay after the given number of consecutive failures.
func (f *pollError) backoff(failures int) time.Duration {
	first := initialBackoff
	switch f.reason {
	case reasonNotConfigured, reasonNoSecretKey, reasonNotAllowed:
		return initialBackoff // checking again sends no request
	case reasonUnauthorized, reasonRateLimited:
		first = initialAuthBackoff
	}
	if f.retryAfter > 0 {
		first = initialBackoff
	}
	return max(min(f.retryAfter, maxRetryAfter), min(first<<min(failures-1, 10), maxBackoff))
}

// unreachableError describes a failed connection to host.
func unreachableError(host string, err error) *pollError {
	if egress.IsNotAllowed(err) {
		return newPollError(reasonNotAllowed, "%s is not an allowed host; add it to webhook_hosts on every node", host)
	}
	cause := egress.WithoutURL(err).Error()
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return newPollError(reasonConnection, "the TLS certificate of %s is not valid; use the host name in the certificate, or add its CA to the nodes' trust store", host).withCause(cause)
	}
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		return newPollError(reasonConnection, "%s does not use TLS; check the port and, for IMAP on port 143, set tls to starttls", host)
	}
	f := newPollError(reasonConnection, "the connection to %s failed; check the host, the port and the firewall", host).withCause(cause)
	f.mayConcernItem = provider.UnreachableFailure(err).Uncertain // some servers hang up on an email that they cannot read
	return f
}

// tokenError describes a failed request for an access token. check names the values to correct.
func tokenError(host, check string, err error) *pollError {
	response, ok := errors.AsType[*oauth.Error](err)
	switch {
	case !ok:
		f := unreachableError(host, err)
		f.mayConcernItem = false
		return f
	case response.IsPermanent():
		return newPollError(reasonUnauthorized, "%s issued no access token; check %s", host, check).withCause(response.Error())
	case response.Status == http.StatusTooManyRequests:
		return throttledError(host)
	default:
		return unavailableError(host).withCause(response.Error())
	}
}

func throttledError(host string) *pollError {
	return newPollError(reasonRateLimited, "%s is throttling requests; if this continues, raise poll_seconds", host)
}

func unavailableError(host string) *pollError {
	return newPollError(reasonServerError, "%s responded with an error; if this continues, check the provider's status", host)
}
