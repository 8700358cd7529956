package outbound

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/egress"
)

const (
	callTimeout      = 20 * time.Second
	maxResponseBytes = 256 << 10

	formType = "application/x-www-form-urlencoded"
	jsonType = "application/json"

	// notSetUp means that a setting is missing or a secret cannot be decrypted.
	notSetUp helpdesk.Reason = "not_set_up"
)

// A call is one HTTP request to a provider.
type call struct {
	method, url   string
	authorization string
	contentType   string
	body          string
}

// do makes the request and decodes the response into into, whatever its status. The failure is
// derived from the status alone; callers refine it with the provider's error code.
func (n Network) do(ctx context.Context, c call, into any) *helpdesk.Failure {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, c.method, c.url, strings.NewReader(c.body))
	if err != nil {
		return &helpdesk.Failure{Reason: notSetUp, Detail: "the API's address or a secret contains invalid characters"}
	}
	for name, value := range map[string]string{"Authorization": c.authorization, "Content-Type": c.contentType, "Accept": jsonType, "User-Agent": "rondo-connector/1"} {
		if value != "" {
			request.Header.Set(name, value)
		}
	}
	response, err := n.Client.Do(request)
	if err != nil {
		return unreachable(err)
	}
	defer func() { _ = response.Body.Close() }()
	_ = json.NewDecoder(io.LimitReader(response.Body, maxResponseBytes)).Decode(into) // callers treat missing fields as absent
	f := &helpdesk.Failure{Status: response.StatusCode}
	switch status := response.StatusCode; {
	case status >= 200 && status <= 299:
		return nil
	case status == http.StatusUnauthorized:
		f.Reason = helpdesk.Unauthorized
	case status == http.StatusTooManyRequests:
		f.Reason, f.After = helpdesk.Limited, egress.RetryAfter(response.Header)
	case status >= 500:
		f.Reason, f.Uncertain = helpdesk.Unavailing, true
	default:
		f.Reason = helpdesk.Refused
	}
	return f
}

// unreachable describes a transport error without its text, which can contain a URL with a
// token. If no connection was established, the request certainly had no effect.
func unreachable(err error) *helpdesk.Failure {
	var dialling *net.OpError
	var certificate *tls.CertificateVerificationError
	switch {
	case egress.NotAllowed(err):
		return &helpdesk.Failure{Reason: helpdesk.NotAllowed}
	case errors.As(err, &certificate):
		return &helpdesk.Failure{Reason: helpdesk.Connection, Detail: "the server's TLS certificate is not trusted or is for another host"}
	case errors.As(err, &dialling) && dialling.Op == "dial":
		return &helpdesk.Failure{Reason: helpdesk.Connection, Detail: "cannot connect to the server"}
	default:
		return &helpdesk.Failure{Reason: helpdesk.Connection, Detail: "the connection failed or timed out", Uncertain: true}
	}
}

// secret returns a secret that must be set.
func (n Network) secret(c store.Connector, name string) (string, *helpdesk.Failure) {
	switch text, err := n.Open(c, name); {
	case err != nil:
		return "", &helpdesk.Failure{Reason: notSetUp, Detail: "cannot decrypt " + name + "; run rondo connector key"}
	case text == "":
		return "", &helpdesk.Failure{Reason: notSetUp, Detail: "set the secret " + name}
	default:
		return text, nil
	}
}
