package acmecert

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/mholt/acmez/v3/acme"
)

// Let's Encrypt allows five failed validations an hour for a name, and pauses a name that keeps failing more than daily.
const (
	maxRejections   = 5
	rejectionWindow = time.Hour

	firstRetryDelay   = 2 * time.Minute
	maxRejectionDelay = 24 * time.Hour
	maxOutageDelay    = time.Hour // an order that does not reach the CA counts against no limit
)

// orderAttempts is the back-off of a site. It is part of the contents, so it holds for all nodes and across restarts.
type orderAttempts struct {
	UpdatedMs      int64   `json:"updated_ms"`         // invariant: it increases with every change
	Failures       int     `json:"failures,omitempty"` // since the last success
	Error          string  `json:"error,omitempty"`
	NextMs         int64   `json:"next_ms,omitempty"`
	RetryAfterMs   int64   `json:"retry_after_ms,omitempty"`   // as the CA has asked
	CountedUntilMs []int64 `json:"counted_until_ms,omitempty"` // when each recent rejection leaves rejectionWindow
	PrefersHTTP    bool    `json:"prefers_http,omitempty"`     // the last success used HTTP-01
}

// An orderFailure is the outcome of a failed order.
type orderFailure struct {
	reason       string
	isRejection  bool // it counts against the CA's limits
	retryAfterMs int64
}

func describeFailure(err error, retryAfterMs int64) orderFailure {
	f := orderFailure{reason: err.Error(), isRejection: errors.Is(err, errAlreadyDue), retryAfterMs: retryAfterMs}
	if problem, ok := errors.AsType[acme.Problem](err); ok {
		f.reason = problem.Type + ": " + problem.Detail
		f.isRejection = problem.Status < http.StatusInternalServerError
	}
	f.reason = string([]rune(fmt.Sprintf("%.500s", f.reason))) // bounded, and valid UTF-8 so that JSON preserves it
	return f
}

// failed returns the attempts after a failure. lifetime is that of the site's certificate, or 0.
func (a orderAttempts) failed(f orderFailure, lifetime time.Duration, now time.Time) orderAttempts {
	longestDelay, window := maxOutageDelay, rejectionWindow
	if f.isRejection {
		longestDelay = maxRejectionDelay
	}
	if lifetime > 0 { // a short-lived certificate also gets several attempts
		longestDelay = min(longestDelay, lifetime/20)
		window = min(window, lifetime/2)
	}
	delay := min(firstRetryDelay<<min(a.Failures, 10), longestDelay)
	a.UpdatedMs = max(now.UnixMilli(), a.UpdatedMs+1)
	a.Failures++
	a.Error = f.reason
	a.RetryAfterMs = f.retryAfterMs
	a.NextMs = max(now.Add(delay).UnixMilli(), f.retryAfterMs)
	a.CountedUntilMs = a.listRecentRejections(now)
	if f.isRejection {
		a.CountedUntilMs = append(a.CountedUntilMs, now.Add(window).UnixMilli())
	}
	if len(a.CountedUntilMs) >= maxRejections {
		a.NextMs = max(a.NextMs, slices.Min(a.CountedUntilMs))
	}
	return a
}

func (a orderAttempts) succeeded(now time.Time) orderAttempts {
	return orderAttempts{UpdatedMs: max(now.UnixMilli(), a.UpdatedMs+1)}
}

func (a orderAttempts) listRecentRejections(now time.Time) (recent []int64) {
	for _, untilMs := range a.CountedUntilMs {
		if untilMs > now.UnixMilli() {
			recent = append(recent, untilMs)
		}
	}
	return recent
}

// allowsEarlyRetry reports whether a restart or reload at requestedMs ends the wait. It leaves one attempt of the hour to
// the back-off, which then finds a repair that came after the operator's last try.
func (a orderAttempts) allowsEarlyRetry(requestedMs int64, now time.Time) bool {
	isRequested := a.Failures > 0 && requestedMs > a.UpdatedMs
	return isRequested && now.UnixMilli() >= a.RetryAfterMs && len(a.listRecentRejections(now)) < maxRejections-1
}

// choosesHTTP alternates between the two challenges. An early retry follows a repair, so it uses the usual one.
func (a orderAttempts) choosesHTTP(isEarly bool) bool {
	if isEarly || a.Failures%2 == 0 {
		return a.PrefersHTTP
	}
	return !a.PrefersHTTP
}
