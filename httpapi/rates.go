package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
)

// Rate limits are optional. They apply per token, or per client address without one, and each
// node counts separately. Lanes limit concurrency, while rate limits bound one caller's
// sustained use.

const (
	codeRateLimited = "rate_limited"

	// maxCallers limits the callers tracked, at about 300 bytes each.
	maxCallers = 10_000
)

// invalidTokenLimit limits invalid tokens per address, because checking whether a token is new costs a
// clone of the state. Known tokens are still accepted, so one client cannot lock out others at
// the same address.
var invalidTokenLimit = ratelimit.Terms{PerSecond: 1, Burst: 10}

// rateLimiter holds a node's rate limiters.
type rateLimiter struct {
	terms         func() ratelimit.Terms
	requests      *ratelimit.Book // by token or address
	invalidTokens *ratelimit.Book // by address
	metrics       *metrics
}

func newRateLimiter(terms func() ratelimit.Terms, m *metrics) *rateLimiter {
	if terms == nil {
		terms = func() ratelimit.Terms { return ratelimit.Terms{} }
	}
	return &rateLimiter{terms, ratelimit.NewBook(maxCallers), ratelimit.NewBook(maxCallers), m}
}

// admitCaller authenticates, authorizes and rate limits a request.
func admitCaller(a *api, r *http.Request, rt *route) (Principal, error) {
	by, err := a.authenticate(r, rt)
	if foreign := rejectCrossSite(r, a.auth.Hosts, err == nil && by.isAuthenticated()); foreign != nil {
		err = foreign
	}
	if err != nil && fsm.RowOfRight(fsm.Right(rt.permission)).OfStrangers() && (rt.kind == kindProbe || isUnauthorized(err)) {
		// An expired token must not fail a liveness probe, and a client that is signing in may
		// still send its old secret.
		return Principal{Name: anonymousActor, Via: viaAsserted, connectionInfo: newConnectionInfo(r)}, nil
	}
	if a.lanes.laneFor(rt) != a.lanes.regular {
		return by, err
	}
	if late := a.rateLimiter.admit(r.Context(), by); late != nil {
		return by, late
	}
	return by, err
}

// admit records a request and rejects it if it exceeds the rate limit.
func (l *rateLimiter) admit(ctx context.Context, by Principal) error {
	who, whose := rateLimitKey(ctx, by)
	terms := l.terms()
	wait := l.requests.Come(who, terms)
	if wait == 0 {
		return nil
	}
	l.metrics.countRateLimited(whose)
	return rateLimitedProblem(wait, fmt.Sprintf("this %s exceeded the rate limit of %d requests per second on this node (http.calls_per_second); retry after the time in Retry-After", whose, terms.PerSecond))
}

// rateLimitKey returns the rate limit key and its kind.
func rateLimitKey(ctx context.Context, by Principal) (who, whose string) {
	if by.token != nil {
		return by.Via, "token"
	}
	return ClientOf(ctx), "address"
}

// batchLineDelay counts a batch line as one request. It returns 0 if the line may proceed, or else the
// time to wait.
func (l *rateLimiter) batchLineDelay(ctx context.Context, by Principal) time.Duration {
	who, _ := rateLimitKey(ctx, by)
	return l.requests.Come(who, l.terms())
}

// recordInvalidToken records an invalid token from address, and returns a problem if there were too
// many.
func (l *rateLimiter) recordInvalidToken(address string) error {
	wait := l.invalidTokens.Come(address, invalidTokenLimit)
	if wait == 0 {
		return nil
	}
	l.metrics.countRateLimited("wrong_tokens")
	return rateLimitedProblem(wait, "too many invalid tokens came from this address; find the client that sends them and give it a valid token (rondo token create)")
}

func rateLimitedProblem(wait time.Duration, detail string) *problem {
	p := newProblem(http.StatusTooManyRequests, codeRateLimited, "Rate limit exceeded", detail)
	p.retryAfter = wait
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}
