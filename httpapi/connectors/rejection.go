package connectors

import "fmt"

// A Reason is the machine-readable reason why a delivery was rejected.
type Reason string

const (
	NotSetUp       Reason = "not_set_up"      // a setting is missing or invalid, so nothing can be verified
	WrongMethod    Reason = "wrong_method"    // the method is not POST
	NotSigned      Reason = "not_signed"      // the signature or token is missing
	WrongSignature Reason = "wrong_signature" // the signature or token does not match
	StaleTimestamp Reason = "late"            // the signature is too old, or a clock is wrong
	Unreadable     Reason = "unreadable"      // the request is authentic, but not in the provider's documented format
)

// A Refusal is the error for a rejected delivery. Its text names the setting and the fix.
//
// Invariant: the text contains no secret and nothing from the request body.
type Refusal struct {
	Reason Reason
	Detail string
}

func (r *Refusal) Error() string { return r.Detail }

func reject(reason Reason, format string, args ...any) *Refusal {
	return &Refusal{reason, fmt.Sprintf(format, args...)}
}
