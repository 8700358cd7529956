package connectors

import (
	"net/http"
	"strings"
	"time"
)

// A Channel verifies and parses the webhooks of one provider. It is stateless, does no I/O and
// is safe for concurrent use. Receive calls the methods in the order listed.
type Channel interface {
	// Secrets lists the secrets needed to verify deliveries.
	Secrets() []SecretSetting

	// Handshake responds to the provider's verification handshake. greeted is false for any other
	// request. An invalid handshake returns a *Rejection.
	Handshake(Delivery, Secrets) (response Response, isHandshake bool, err error)

	// Verify checks the raw request against the secrets and returns a *Rejection if none matches.
	Verify(Delivery, Secrets) error

	// ParseEvents returns the events of a verified delivery, in order. Receipts, edits and reactions
	// are Ignored events. It returns a *Rejection if the body cannot be parsed.
	ParseEvents(Delivery) ([]Event, error)

	// Acknowledgement returns the response that the provider expects once the events are committed.
	Acknowledgement() Response
}

// A Delivery is one incoming webhook request, unmodified.
type Delivery struct {
	Method         string
	Address        string      // the public URL configured at the provider, before any proxy rewrote it
	OtherAddresses []string    // other candidate URLs, if Address is not configured
	Query          string      // raw query string
	Header         http.Header // with canonical names
	Body           []byte
	At             time.Time // time of receipt
}

// url returns the URL that the provider requested: Address with the received query and no
// fragment.
func (d Delivery) url() string {
	address, _, _ := strings.Cut(d.Address, "#")
	if d.Query == "" {
		return address
	}
	address, _, _ = strings.Cut(address, "?")
	return address + "?" + d.Query
}

// A Response is the body of a 200 response. Type is its Content-Type, and is empty if there is
// no body.
type Response struct {
	Type string
	Body string
}

// A SecretSetting is a secret that a channel needs.
type SecretSetting struct {
	Name  string // such as app_secret
	Where string // what the secret is and where to find it; completes "enter ..."
}

// Secrets maps setting names to values. During rotation a setting has two values, and both are
// valid.
type Secrets map[string][]string

// valuesOf returns the values of a setting. Empty values are dropped, because anyone could sign with
// them.
func (s Secrets) valuesOf(setting SecretSetting) (values []string) {
	for _, value := range s[setting.Name] {
		if value != "" {
			values = append(values, value)
		}
	}
	return values
}

// noHandshake is embedded by channels whose provider has no GET handshake and ignores the response
// body.
type noHandshake struct{}

// Handshake implements Channel.
func (noHandshake) Handshake(Delivery, Secrets) (Response, bool, error) {
	return Response{}, false, nil
}

// Acknowledgement implements Channel.
func (noHandshake) Acknowledgement() Response { return Response{} }
