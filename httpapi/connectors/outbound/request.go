package outbound

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/egress"
)

const (
	requestTimeout   = 20 * time.Second
	maxResponseBytes = 256 << 10

	formType = "application/x-www-form-urlencoded"
	jsonType = "application/json"
)

// A providerRequest is one HTTP request to a provider.
type providerRequest struct {
	method, url   string
	authorization string
	contentType   string
	body          string
}

// sendRequest makes the request and returns the response's body. A success must be JSON, because a
// proxy's page can have status 200.
func (n Transport) sendRequest(ctx context.Context, c providerRequest, table provider.ErrorTable) ([]byte, *provider.Failure) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, c.method, c.url, strings.NewReader(c.body))
	if err != nil {
		return nil, provider.MisconfiguredFailure("the API's address or a secret contains invalid characters")
	}
	for name, value := range map[string]string{"Authorization": c.authorization, "Content-Type": c.contentType, "Accept": jsonType, "User-Agent": "rondo-connector/1"} {
		if value != "" {
			request.Header.Set(name, value)
		}
	}
	response, err := n.Client.Do(request)
	if err != nil {
		return nil, provider.UnreachableFailure(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes)) // a truncated body is not valid JSON
	if response.StatusCode/100 == 2 && json.Valid(body) {
		return body, nil
	}
	f := table.Classify(response.StatusCode, body)
	f.RetryAfter = egress.ParseRetryAfter(response.Header)
	return body, f
}

// requiredSecret returns a secret that must be set.
func (n Transport) requiredSecret(c store.Connector, name string) (string, *provider.Failure) {
	switch text, err := n.DecryptSecret(c, name); {
	case err != nil:
		return "", provider.MisconfiguredFailure("cannot decrypt " + name + "; run rondo connector key")
	case text == "":
		return "", provider.MisconfiguredFailure("set the secret " + name)
	default:
		return text, nil
	}
}
