package mailbox

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/egress"
)

// The reasons why a poll fails. The last four are usually transient.
const (
	notSetUp     = "not_set_up"
	noSecretKey  = "no_secret_key"
	notAllowed   = "not_allowed"
	unauthorized = "unauthorized"
	forbidden    = "forbidden"
	notFound     = "not_found"
	connection   = "connection"
	limited      = "limited"
	serverError  = "server_error"
	notCommitted = "not_committed"
)

const (
	firstRetry     = 5 * time.Second
	firstAuthRetry = time.Minute // servers lock accounts after several failed sign-ins
	maxRetry       = 5 * time.Minute
	maxRetryAfter  = 24 * time.Hour
	maxCauseRunes  = 200
)

// A failure is why a poll failed.
type failure struct {
	reason  string
	message string        // what failed and what to do; the same on every attempt
	cause   string        // the server's own words, which may include times and request ids
	after   time.Duration // the delay that the server asked for
	ofItem  bool          // it may concern only the email that was requested
	ofEmail bool          // the email is skipped after a few more attempts
}

func fail(reason, format string, args ...any) *failure {
	return &failure{reason: reason, message: fsm.Fitting(fmt.Sprintf(format, args...), store.MaxAttributeRunes)}
}

func (f *failure) because(cause string) *failure {
	f.cause = fsm.Fitting(cause, maxCauseRunes)
	return f
}

func (f *failure) Error() string {
	if f.cause == "" {
		return f.message
	}
	return f.message + " (" + f.cause + ")"
}

func (f *failure) transient() bool {
	return f.reason == connection || f.reason == limited || f.reason == serverError || f.reason == notCommitted
}

// backoff returns the delay after the given number of consecutive failures.
func (f *failure) backoff(failures int) time.Duration {
	first := firstRetry
	switch f.reason {
	case notSetUp, noSecretKey, notAllowed:
		return firstRetry // checking again sends no request
	case unauthorized, limited:
		first = firstAuthRetry
	}
	if f.after > 0 {
		first = firstRetry
	}
	return max(min(f.after, maxRetryAfter), min(first<<min(failures-1, 10), maxRetry))
}

// unreachable describes a failed connection to host.
func unreachable(host string, err error) *failure {
	if egress.NotAllowed(err) {
		return fail(notAllowed, "%s is not an allowed host; add it to webhook_hosts on every node", host)
	}
	cause := egress.WithoutURL(err).Error()
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fail(connection, "the TLS certificate of %s is not valid; use the host name in the certificate, or add its CA to the nodes' trust store", host).because(cause)
	}
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		return fail(connection, "%s does not use TLS; check the port and, for IMAP on port 143, set tls to starttls", host)
	}
	f := fail(connection, "the connection to %s failed; check the host, the port and the firewall", host).because(cause)
	f.ofItem = provider.Unreachable(err).Uncertain // some servers hang up on an email that they cannot read
	return f
}

// noToken describes a failed request for an access token. check names the values to correct.
func noToken(host, check string, err error) *failure {
	response, ok := errors.AsType[*oauth.Error](err)
	switch {
	case !ok:
		f := unreachable(host, err)
		f.ofItem = false
		return f
	case response.Rejected():
		return fail(unauthorized, "%s issued no access token; check %s", host, check).because(response.Error())
	case response.Status == http.StatusTooManyRequests:
		return throttled(host)
	default:
		return unavailable(host).because(response.Error())
	}
}

func throttled(host string) *failure {
	return fail(limited, "%s is throttling requests; if this continues, raise poll_seconds", host)
}

func unavailable(host string) *failure {
	return fail(serverError, "%s responded with an error; if this continues, check the provider's status", host)
}
