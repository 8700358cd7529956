package connectors

import (
	"bytes"
	"cmp"
	"crypto/sha1" // some providers sign with it
	"crypto/sha256"
	"encoding/json"
	"hash"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Generic is the channel for any provider that posts JSON. Its fields are the connector's
// mapping.
type Generic struct {
	noHandshake

	// Signature describes how the provider signs requests. Without a Header, it sends a token
	// instead.
	Signature GenericSignature `json:"signature"`

	// List is a JSON pointer to the list of messages. If it is empty, the body is one message or
	// the list itself.
	List string `json:"list"`

	Where GenericPointers `json:"where"`
	Types GenericTypes    `json:"types"`
}

// A GenericSignature describes an HMAC sent in a header. It covers the value of TimeHeader,
// Separator and the body, or only the body if TimeHeader is empty.
type GenericSignature struct {
	Header     string `json:"header"`
	Prefix     string `json:"prefix"`      // precedes the signature, such as sha256=
	Algorithm  string `json:"algorithm"`   // sha256 (default) or sha1
	Encoding   string `json:"encoding"`    // hex (default) or base64
	TimeHeader string `json:"time_header"` // the signing time, at most 5 minutes old, in the same format as At
	Separator  string `json:"separator"`
}

// GenericPointers locates the fields of a message with JSON pointers (RFC 6901), such as
// /message/id.
type GenericPointers struct {
	ID      string `json:"id"`
	At      string `json:"at"`      // seconds or milliseconds since 1970, or RFC 3339
	Account string `json:"account"` // looked up in the message, then in the whole body

	CustomerID   string `json:"customer_id"`
	Name         string `json:"name"`
	Email        string `json:"email"`
	Phone        string `json:"phone"`
	Conversation string `json:"conversation"`
	URL          string `json:"url"`
	Subject      string `json:"subject,omitempty"`
	Text         string `json:"text,omitempty"` // plain text
	Source       string `json:"source,omitempty"`
}

// GenericTypes classifies a message by the value at Pointer. Without a Pointer, every message is
// from a customer.
type GenericTypes struct {
	Pointer  string   `json:"pointer"`
	Messages []string `json:"messages"` // customer messages
	Replies  []string `json:"answers"`  // agent replies
	Ignored  []string `json:"ignored"`  // events to ignore
}

var (
	genericSecret = SecretSetting{"signing_secret", "the provider's signing secret"}
	genericToken  = SecretSetting{urlTokenName, "a long random token, and append it as ?token= to the webhook URL at the provider"}
)

// Validate validates the mapping and returns a *Rejection that names the first invalid field, or nil.
func (g Generic) Validate() error {
	w := g.Where
	for _, field := range []struct{ name, pointer string }{
		{"list", g.List}, {"types.pointer", g.Types.Pointer},
		{"where.id", w.ID}, {"where.at", w.At}, {"where.account", w.Account}, {"where.customer_id", w.CustomerID}, {"where.name", w.Name},
		{"where.email", w.Email}, {"where.phone", w.Phone}, {"where.conversation", w.Conversation}, {"where.url", w.URL},
		{"where.subject", w.Subject}, {"where.text", w.Text}, {"where.source", w.Source},
	} {
		if field.pointer != "" && field.pointer[0] != '/' {
			return reject(NotConfigured, "%s: a JSON pointer must start with /, such as /message/id", field.name)
		}
	}
	switch {
	case w.ID == "":
		return reject(NotConfigured, "where.id: a pointer to the message id is required, such as /message/id; it is used to detect duplicate deliveries")
	case w.CustomerID == "" && w.Email == "" && w.Phone == "":
		return reject(NotConfigured, "where.customer_id: a pointer to the sender is required, here or in where.email or where.phone")
	case !slices.Contains([]string{"", "sha256", "sha1"}, g.Signature.Algorithm):
		return reject(NotConfigured, "signature.algorithm: choose sha256 or sha1")
	case !slices.Contains([]string{"", "hex", "base64"}, g.Signature.Encoding):
		return reject(NotConfigured, "signature.encoding: choose hex or base64")
	case g.Types.Pointer != "" && len(g.Types.Messages)+len(g.Types.Replies) == 0:
		return reject(NotConfigured, "types.messages: list the values at %s that mean a customer message", g.Types.Pointer)
	}
	return nil
}

// Secrets implements Channel.
func (g Generic) Secrets() []SecretSetting {
	if g.Signature.Header == "" {
		return []SecretSetting{genericToken}
	}
	return []SecretSetting{genericSecret}
}

// Verify implements Channel.
func (g Generic) Verify(d Delivery, secrets Secrets) error {
	if err := g.Validate(); err != nil {
		return err
	}
	if g.Signature.Header == "" {
		return verifyToken(d, secrets, genericToken)
	}
	signed := string(d.Body)
	if g.Signature.TimeHeader != "" {
		signed = d.Header.Get(g.Signature.TimeHeader) + g.Signature.Separator + signed
	}
	err := verifyHeader(d, secrets, genericSecret, g.Signature.Header, func(secret string) string { return g.sign(secret, signed) })
	if err != nil || g.Signature.TimeHeader == "" {
		return err
	}
	return verifyTimestamp(d.Header, g.Signature.TimeHeader, d.At)
}

func (g Generic) sign(secret, signed string) string {
	algorithm := func() hash.Hash { return sha256.New() }
	if g.Signature.Algorithm == "sha1" {
		algorithm = sha1.New
	}
	sum := computeHMAC(algorithm, secret, signed)
	if g.Signature.Encoding == "base64" {
		return g.Signature.Prefix + encodeBase64(sum)
	}
	return g.Signature.Prefix + encodeHex(sum)
}

// ParseEvents implements Channel.
func (g Generic) ParseEvents(d Delivery) ([]Event, error) {
	var body any
	decoder := json.NewDecoder(bytes.NewReader(d.Body))
	decoder.UseNumber() // ids exceed float64 precision
	if !json.Valid(d.Body) || decoder.Decode(&body) != nil {
		return nil, reject(Unreadable, "the body is not JSON: configure the provider to send JSON")
	}
	found, _ := resolvePointer(body, g.List)
	items, isList := found.([]any)
	if !isList {
		items = []any{found}
	}
	var events []Event
	for _, item := range items {
		events = append(events, g.parseItem(item, body)...)
	}
	return events, nil
}

func (g Generic) parseItem(item, body any) []Event {
	get := func(pointer string) string { return textAtPointer(item, pointer) }
	w := g.Where
	e := Event{
		Kind: Message, ID: get(w.ID), At: parseTimestamp(looseString(get(w.At))), Customer: Person{get(w.CustomerID), get(w.Name), get(w.Email), get(w.Phone)},
		Content: TextContent(get(w.Subject), get(w.Text)), Source: Source{Kind: get(w.Source)},
		Location: Location{
			Channel: "generic", Account: cmp.Or(get(w.Account), textAtPointer(body, w.Account)),
			Conversation: Conversation{get(w.Conversation), get(w.URL)},
		},
	}
	switch eventType := get(g.Types.Pointer); {
	case g.Types.Pointer == "" || slices.Contains(g.Types.Messages, eventType):
	case slices.Contains(g.Types.Replies, eventType):
		e.Kind = AgentReply
	case slices.Contains(g.Types.Ignored, eventType):
		return []Event{ignoredEvent(store.AsideNotice)}
	case strings.Contains(eventType, " "): // the pointer may lead to message text, which must not be stored
		return []Event{malformedEvent("a type of several words")}
	default:
		unknown := unknownEvent(eventType)
		unknown.ID, unknown.Customer, unknown.Location = e.ID, e.Customer, e.Location // it may be a new type of message
		return []Event{unknown}
	}
	return []Event{e}
}
