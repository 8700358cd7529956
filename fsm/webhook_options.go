package fsm

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits of a webhook's secret header.
const (
	MaxHeaderNameBytes  = 64
	MaxHeaderValueBytes = 512
)

// WebhookOptions shape a webhook's requests.
//
// The node encrypts HeaderValue into HeaderSealed, and clears it, before proposing the command.
type WebhookOptions struct {
	// The content type of the requests: `application/cloudevents+json`, the default, or
	// `application/json`. The body is the same.
	ContentType string `json:"content_type" cbor:"8,keyasint,omitempty" since:"10"`
	// Whether `assignment.changed` includes the names and addresses of the assignee and the
	// contact. Setting it needs the permission `contacts.read`. The default is false.
	IncludeDetails bool `json:"include_details" cbor:"9,keyasint,omitempty" since:"10"`
	// The name of a header that every request carries, such as `X-Api-Key`, for a receiver that
	// cannot verify signatures. At most 64 letters, digits and hyphens. If omitted, there is none.
	HeaderName string `json:"header_name" cbor:"10,keyasint,omitempty" since:"10"`
	// The secret value of that header, at most 512 printable ASCII characters. It is never returned.
	// If omitted, the stored value is kept, provided that `url` and `header_name` are unchanged.
	HeaderValue  string       `json:"header_value" cbor:"-"`
	HeaderSealed store.Sealed `json:"-" cbor:"11,keyasint,omitempty" since:"10"`
}

// reservedHeaders are the headers that the sender or HTTP itself sets.
var reservedHeaders = []string{
	"accept", "connection", "content-encoding", "content-length", "content-type", "expect", "host", "keep-alive", "proxy-connection", "te", "traceparent",
	"trailer", "transfer-encoding", "upgrade", "user-agent", "webhook-id", "webhook-signature", "webhook-timestamp",
}

func (c PutWebhook) checkOptions(check *store.Checker) {
	check.OneOf("/content_type", c.ContentType, store.CloudEventsJSON, store.PlainJSON)
	if c.IncludeDetails && !slices.Contains(c.Types, store.AssignmentChanged) {
		check.Add("/include_details", "ambiguous", "details are sent only with assignment.changed; add that to types, or omit include_details")
	}
	switch name := strings.ToLower(c.HeaderName); {
	case len(c.HeaderName) > MaxHeaderNameBytes || !isPrintable(c.HeaderName) || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-") != "":
		check.Add("/header_name", "format", "must be at most %d letters, digits and hyphens, such as X-Api-Key", MaxHeaderNameBytes)
	case slices.Contains(reservedHeaders, name):
		check.Add("/header_name", "reserved", "Rondo sets this header itself; use another name, such as X-Api-Key")
	case name == "" && (c.HeaderValue != "" || c.HeaderSealed != nil):
		check.Add("/header_name", "required", "header_value needs a header name, such as X-Api-Key")
	}
	if len(c.HeaderValue) > MaxHeaderValueBytes || !isPrintable(c.HeaderValue) || strings.TrimSpace(c.HeaderValue) != c.HeaderValue {
		check.Add("/header_value", "format", "must be at most %d printable ASCII characters, without a space at either end", MaxHeaderValueBytes)
	}
	if c.HeaderSealed != nil {
		c.HeaderSealed.Check(check, "/header_value")
	}
}

func isPrintable(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}

// resolveFormat returns the options to store. A stored header value is never sent to a new URL, because
// that would reveal it to a caller who cannot read it.
func (c PutWebhook) resolveFormat(tx *Tx, old store.Webhook) (store.WebhookFormat, error) {
	f := store.WebhookFormat{PlainJSON: c.ContentType == store.PlainJSON, Details: c.IncludeDetails, HeaderName: c.HeaderName, HeaderValue: c.HeaderSealed}
	if f.Details {
		if r := tx.caller().Lacks("contacts.read"); r != nil {
			return f, r
		}
	}
	var check store.Checker
	switch {
	case f.HeaderName == "" || f.HeaderValue != nil:
	case old.URL == c.URL && old.Format.HeaderName == f.HeaderName:
		f.HeaderValue = old.Format.HeaderValue
	default:
		check.Add("/header_value", "required", "a header value is required for a new header or URL; send it, or omit header_name")
	}
	return f, check.Err()
}
