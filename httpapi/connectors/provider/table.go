package provider

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
)

// An errorResponse is an error response, reduced to what rules test.
type errorResponse struct {
	status       int
	fromProvider bool   // the body is in the provider's error format
	code         string // the provider's error code; may be empty
	message      string // what to show of the body; never a customer's address
}

// An errorRule classifies the responses that it matches. The provider rejected such a request before
// acting on it.
type errorRule struct {
	matches  func(errorResponse) bool
	reason   Reason
	scope    Scope
	recovery Recovery
	advice   string
	source   string // the document or source file that describes the response
}

// An ErrorTable classifies one provider's errors.
type ErrorTable struct {
	name  string
	parse func(body []byte) errorResponse
	rules []errorRule // the first match applies, and httpRules after them

	// outage is the scope of a server error, and of a response that is not the provider's. It is
	// ScopeItem where a periodic request detects outages, and ScopeConnector where each attempt risks
	// a message.
	outage Scope
}

const rfc9110 = "RFC 9110, section 15"

// httpRules apply to every HTTP API.
var httpRules = []errorRule{
	{matchStatus(http.StatusUnauthorized), Unauthorized, ScopeConnector, NeedsOperator, "enter a new API token", rfc9110},
	{matchStatus(http.StatusTooManyRequests), RateLimited, ScopeConnector, Retryable, "", "RFC 6585, section 4"},
	{matchProviderStatus(http.StatusForbidden), Forbidden, ScopeItem, NeedsOperator, "give the API token's owner the required permission", rfc9110},
	{matchProviderStatus(http.StatusNotFound, http.StatusGone), NotFound, ScopeItem, NeedsOperator, "check that the account is correct and that the item still exists", rfc9110},
	{matchProviderStatus(http.StatusConflict), Conflict, ScopeItem, Retryable, "", rfc9110},
}

// Classify describes an HTTP error response.
func (t ErrorTable) Classify(status int, body []byte) *Failure {
	r := t.parse(body)
	r.status = status
	return t.classify(r, httpRules)
}

// ClassifyCode describes an error of a protocol that has codes instead of bodies.
func (t ErrorTable) ClassifyCode(status int, code, message string) *Failure {
	return t.classify(errorResponse{status, true, code, message}, nil)
}

func (t ErrorTable) classify(r errorResponse, fallback []errorRule) *Failure {
	for _, rule := range slices.Concat(t.rules, fallback) {
		if rule.matches(r) {
			return &Failure{Reason: rule.reason, Scope: rule.scope, Recovery: rule.recovery, Status: r.status, Detail: joinAdvice(r.message, rule.advice)}
		}
	}
	f := &Failure{Reason: Rejected, Scope: t.outage, Status: r.status, Detail: r.message}
	switch {
	case r.status >= http.StatusInternalServerError:
		f.Reason, f.Uncertain = ServerError, r.status != http.StatusServiceUnavailable // RFC 9110: a 503 was not handled
	case r.fromProvider:
		f.Scope = ScopeItem
	case r.status < http.StatusMultipleChoices:
		f.Reason, f.Uncertain, f.Detail = Unreadable, true, "the response has an unexpected format; check the API's URL"
	default:
		f.Reason = cmp.Or(map[int]Reason{http.StatusForbidden: Forbidden, http.StatusNotFound: NotFound}[r.status], Rejected)
		f.Detail = "the response is not from " + t.name + "; check the API's URL and any proxy in front of it"
	}
	return f
}

func joinAdvice(message, advice string) string {
	return strings.TrimSuffix(strings.TrimPrefix(message+"; "+advice, "; "), "; ")
}

// matchStatus matches a status, whoever sent it.
func matchStatus(statuses ...int) func(errorResponse) bool {
	return func(r errorResponse) bool { return slices.Contains(statuses, r.status) }
}

// matchProviderStatus matches a status with the provider's error body.
func matchProviderStatus(statuses ...int) func(errorResponse) bool {
	return func(r errorResponse) bool { return r.fromProvider && slices.Contains(statuses, r.status) }
}

// matchCode matches the provider's error codes.
func matchCode(codes ...string) func(errorResponse) bool {
	return func(r errorResponse) bool { return r.fromProvider && slices.Contains(codes, r.code) }
}

// matchStatusAndCode matches a status together with one of the provider's error codes.
func matchStatusAndCode(status int, codes ...string) func(errorResponse) bool {
	return func(r errorResponse) bool { return r.status == status && matchCode(codes...)(r) }
}
