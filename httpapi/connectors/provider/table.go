package provider

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
)

// A response is an error response, reduced to what rules test.
type response struct {
	status  int
	own     bool   // the body is in the provider's error format
	code    string // the provider's error code; may be empty
	message string // what to show of the body; never a customer's address
}

// A rule classifies the responses that it matches. The provider rejected such a request before
// acting on it.
type rule struct {
	matches func(response) bool
	reason  Reason
	scope   Scope
	kind    Kind
	advice  string
	source  string // the document or source file that describes the response
}

// A Table classifies one provider's errors.
type Table struct {
	name  string
	parse func(body []byte) response
	rules []rule // the first match applies, and httpRules after them

	// outage is the scope of a server error, and of a response that is not the provider's. It is
	// Item where a periodic request detects outages, and Connector where each attempt risks a message.
	outage Scope
}

const rfc9110 = "RFC 9110, section 15"

// httpRules apply to every HTTP API.
var httpRules = []rule{
	{status(http.StatusUnauthorized), Unauthorized, Connector, Operator, "enter a new API token", rfc9110},
	{status(http.StatusTooManyRequests), Limited, Connector, Retry, "", "RFC 6585, section 4"},
	{own(http.StatusForbidden), Forbidden, Item, Operator, "give the API token's owner the required permission", rfc9110},
	{own(http.StatusNotFound, http.StatusGone), NotFound, Item, Operator, "check that the account is correct and that the item still exists", rfc9110},
	{own(http.StatusConflict), Conflict, Item, Retry, "", rfc9110},
}

// Classify describes an HTTP error response.
func (t Table) Classify(status int, body []byte) *Failure {
	r := t.parse(body)
	r.status = status
	return t.classify(r, httpRules)
}

// ClassifyCode describes an error of a protocol that has codes instead of bodies.
func (t Table) ClassifyCode(status int, code, message string) *Failure {
	return t.classify(response{status, true, code, message}, nil)
}

func (t Table) classify(r response, fallback []rule) *Failure {
	for _, rule := range slices.Concat(t.rules, fallback) {
		if rule.matches(r) {
			return &Failure{Reason: rule.reason, Scope: rule.scope, Kind: rule.kind, Status: r.status, Detail: join(r.message, rule.advice)}
		}
	}
	f := &Failure{Reason: Refused, Scope: t.outage, Status: r.status, Detail: r.message}
	switch {
	case r.status >= http.StatusInternalServerError:
		f.Reason, f.Uncertain = ServerError, r.status != http.StatusServiceUnavailable // RFC 9110: a 503 was not handled
	case r.own:
		f.Scope = Item
	case r.status < http.StatusMultipleChoices:
		f.Reason, f.Uncertain, f.Detail = Unreadable, true, "the response has an unexpected format; check the API's URL"
	default:
		f.Reason = cmp.Or(map[int]Reason{http.StatusForbidden: Forbidden, http.StatusNotFound: NotFound}[r.status], Refused)
		f.Detail = "the response is not from " + t.name + "; check the API's URL and any proxy in front of it"
	}
	return f
}

func join(message, advice string) string {
	return strings.TrimSuffix(strings.TrimPrefix(message+"; "+advice, "; "), "; ")
}

// status matches a status, whoever sent it.
func status(statuses ...int) func(response) bool {
	return func(r response) bool { return slices.Contains(statuses, r.status) }
}

// own matches a status with the provider's error body.
func own(statuses ...int) func(response) bool {
	return func(r response) bool { return r.own && slices.Contains(statuses, r.status) }
}

// code matches the provider's error codes.
func code(codes ...string) func(response) bool {
	return func(r response) bool { return r.own && slices.Contains(codes, r.code) }
}

// ownCode matches a status together with one of the provider's error codes.
func ownCode(status int, codes ...string) func(response) bool {
	return func(r response) bool { return r.status == status && code(codes...)(r) }
}
