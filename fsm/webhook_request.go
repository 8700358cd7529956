package fsm

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// Limits of a WebhookRequest.
const (
	MaxWebhookBodyBytes  = 8 << 10
	MaxWebhookHeaders    = 16
	MaxWebhookValueBytes = 2 << 10 // of a header or of the URL's secret
)

// WebhookMethods returns the HTTP methods that a webhook can use, the default first.
func WebhookMethods() []string { return []string{"POST", "PUT", "PATCH", "DELETE"} }

// A WebhookRequest gives a webhook's requests the form that the receiver expects.
//
// Before proposing the command, the node encrypts and clears the secrets. It also checks the JSON and the names
// of the placeholders, which Apply never reads.
type WebhookRequest struct {
	// The HTTP method: `POST`, the default, `PUT`, `PATCH` or `DELETE`.
	Method string `json:"method" cbor:"30,keyasint,omitempty" since:"12" enum:"method" keep:"put,group=template"`
	// JSON text to send instead of the event, at most 8192 bytes. Its string values can have placeholders, such as
	// `{{contact.email}}` or `{{owner.name|nobody}}`. See /manual/webhook-templates.
	Body string `json:"body" cbor:"31,keyasint,omitempty" since:"12" keep:"put,group=template"`
	// Whether `body` is a chat message, in which a customer's text must create no mention or link. The default is false.
	EscapeChat bool `json:"escape_chat" cbor:"32,keyasint,omitempty" since:"12" keep:"put,group=template"`
	// Fixed headers that are not secret, by name.
	Headers map[string]string `json:"headers" cbor:"33,keyasint,omitempty" since:"12" keep:"put,group=template"`
	// The names of the secret headers. Each keeps its stored value, provided that `url` is unchanged.
	SecretHeaders []string `json:"secret_headers" cbor:"34,keyasint,omitempty" since:"12" keep:"put,group=template"`
	// New values of secret headers, by name. The names are added to `secret_headers`. The values are never returned.
	SecretHeaderValues map[string]string    `json:"secret_header_values" cbor:"-" keep:"put,group=template"`
	SealedHeaders      []store.SecretHeader `json:"-" cbor:"35,keyasint,omitempty" since:"12"`
	// The value of `{{secret}}` in `url`, for a receiver whose URL contains its key. It is never returned. If
	// omitted, the stored value is kept, provided that `url` is unchanged.
	URLSecret       string                `json:"url_secret" cbor:"-" keep:"put,group=template"`
	SealedURLSecret store.EncryptedSecret `json:"-" cbor:"36,keyasint,omitempty" since:"12"`

	ErasureFields []string `json:"-" cbor:"37,keyasint,omitempty" since:"13"` // the node reads them from the template
}

func (c PutWebhook) checkRequest(check *store.Validator) {
	check.CheckOneOf("/method", c.Method, WebhookMethods()...)
	if store.HasPlaceholder(c.URL) && len(c.URL) > store.MaxWebhookURLBytes {
		check.Add("/url", "too_long", "%d bytes, but at most %d are allowed", len(c.URL), store.MaxWebhookURLBytes)
	}
	if len(c.Body) > MaxWebhookBodyBytes {
		check.Add("/body", "too_long", "%d bytes, but at most %d are allowed", len(c.Body), MaxWebhookBodyBytes)
	}
	if c.EscapeChat && c.Body == "" {
		check.Add("/escape_chat", "ambiguous", "only a body template is escaped; set body, or omit escape_chat")
	}
	if (c.URLSecret != "" || c.SealedURLSecret != nil) && !strings.Contains(c.URL, store.URLSecretPlaceholder) {
		check.Add("/url_secret", "ambiguous", "the URL has no place for the secret; write {{secret}} in its path or query")
	}
	checkPrintableValue(check, "/url_secret", c.URLSecret, MaxWebhookValueBytes)
	c.checkHeaders(check)
}

func (c PutWebhook) checkHeaders(check *store.Validator) {
	count := len(c.Headers) + max(len(c.SecretHeaders), len(c.SecretHeaderValues), len(c.SealedHeaders))
	if count <= MaxWebhookHeaders { // the exact count takes quadratic time
		count = len(c.Headers) + len(c.secretHeaderNames())
	}
	if count > MaxWebhookHeaders {
		check.Add("/headers", "too_many", "%d items, but at most %d are allowed", count, MaxWebhookHeaders)
		return
	}
	seen := []string{unicode17.ToLower(c.HeaderName)}
	checkName := func(pointer, name string) {
		checkHeaderName(check, pointer, name)
		if name != "" && slices.Contains(seen, unicode17.ToLower(name)) {
			check.Add(pointer, "duplicate", "%q is listed twice", store.TruncateText(name))
		}
		seen = append(seen, unicode17.ToLower(name))
	}
	for _, name := range c.secretHeaderNames() {
		checkName("/secret_headers", name)
		checkPrintableValue(check, "/secret_header_values", c.SecretHeaderValues[name], MaxWebhookValueBytes)
	}
	for _, header := range store.SortedAttributes(c.Headers) {
		checkName("/headers", header.Name)
		checkPrintableValue(check, "/headers", header.Value, MaxWebhookValueBytes)
		if store.HasPlaceholder(header.Value) {
			check.Add("/headers", "format", "headers are fixed; use placeholders only in the URL and the body")
		}
		if unicode17.ToLower(header.Name) == "authorization" {
			check.Add("/headers", "reserved", "exports would show this credential; set Authorization as a secret header")
		}
	}
}

// secretHeaderNames returns SecretHeaders, followed by the other names that have a new value.
func (r WebhookRequest) secretHeaderNames() []string {
	names := slices.Clone(r.SecretHeaders)
	addName := func(name string) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for _, header := range store.SortedAttributes(r.SecretHeaderValues) {
		addName(header.Name)
	}
	for _, header := range r.SealedHeaders {
		addName(header.Name)
	}
	return names
}

func checkHeaderName(check *store.Validator, pointer, name string) {
	const allowed = "abcdefghijklmnopqrstuvwxyz0123456789-"
	switch lower := unicode17.ToLower(name); {
	case name == "" || len(name) > MaxHeaderNameBytes || !isPrintable(name) || strings.Trim(lower, allowed) != "":
		check.Add(pointer, "format", "must be at most %d letters, digits and hyphens, such as X-Api-Key", MaxHeaderNameBytes)
	case slices.Contains(reservedHeaders, lower):
		check.Add(pointer, "reserved", "Rondo sets this header itself; use another name, such as X-Api-Key")
	}
}

func checkPrintableValue(check *store.Validator, pointer, value string, limit int) {
	if len(value) > limit || !isPrintable(value) || unicode17.TrimSpace(value) != value {
		check.Add(pointer, "format", "must be at most %d printable ASCII characters, without a space at either end", limit)
	}
}

// resolveRequest copies the WebhookRequest to f, with the stored secrets that it keeps; see resolveFormat.
func (c PutWebhook) resolveRequest(check *store.Validator, f *store.WebhookFormat, old store.Webhook) {
	f.Method = c.Method
	f.Body = c.Body
	f.ErasureFields = c.ErasureFields
	f.EscapeChat = c.EscapeChat
	f.Headers = store.SortedAttributes(c.Headers)
	f.URLSecret = c.SealedURLSecret
	available := c.SealedHeaders
	if old.URL == c.URL {
		available = slices.Concat(available, old.Format.AllSecretHeaders())
		if f.URLSecret == nil {
			f.URLSecret = old.Format.URLSecret
		}
	}
	if f.URLSecret == nil && strings.Contains(c.URL, store.URLSecretPlaceholder) {
		check.Add("/url_secret", "required", "a new URL with {{secret}} needs the secret's value")
	}
	for _, name := range c.secretHeaderNames() {
		at := slices.IndexFunc(available, func(header store.SecretHeader) bool { return header.Name == name })
		if at < 0 {
			check.Add("/secret_header_values", "required", "the secret header %s needs a value, because the header or the URL is new", name)
			continue
		}
		f.SecretHeaders = append(f.SecretHeaders, available[at])
	}
}
