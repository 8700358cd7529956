package egress

import (
	"context"
	"net"
	"net/http"
	"net/url"
	"time"
)

const (
	dialTimeout = 10 * time.Second
	idleTimeout = 30 * time.Second
)

// A Transport sends a node's outgoing HTTP requests, and fails with a *StepError. Each user has its own,
// so that a connection that the allowlist has not checked is never reused for a user's URL.
type Transport struct {
	base        *http.Transport
	busySockets *busySockets
}

// NewTransport takes over base, and keeps its limits and its choice of proxy. With nil, it uses
// default limits, and HTTPS_PROXY, HTTP_PROXY and NO_PROXY. It applies no allowlist, so it is for
// URLs from the operator; see NewClient.
func NewTransport(base *http.Transport) *Transport {
	if base == nil {
		base = newBaseTransport()
	}
	base.OnProxyConnectResponse = func(_ context.Context, _ *url.URL, _ *http.Request, response *http.Response) error {
		if response.StatusCode != http.StatusOK {
			return proxyStatusError(response.StatusCode)
		}
		return nil
	}
	return &Transport{base, &busySockets{}}
}

func newBaseTransport() *http.Transport {
	return &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&net.Dialer{Timeout: dialTimeout}).DialContext,
		TLSHandshakeTimeout: dialTimeout,
		IdleConnTimeout:     idleTimeout,
		ForceAttemptHTTP2:   true,
	}
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	if gate, ok := request.Context().Value(gateKey{}).(Gate); ok {
		return t.sendThroughGate(request, gate)
	}
	return t.send(request)
}

func (t *Transport) send(request *http.Request) (*http.Response, error) {
	proxy := t.proxyFor(request)
	ctx, steps := trackSteps(request.Context(), proxy)
	response, err := t.base.RoundTrip(request.WithContext(ctx))
	if err != nil {
		return nil, steps.wrapError(err)
	}
	// Plain HTTP has no tunnel, and only this status is certain to come from the proxy.
	if proxy != nil && request.URL.Scheme == "http" && response.StatusCode == http.StatusProxyAuthRequired {
		_ = response.Body.Close() // only the status matters
		return nil, &StepError{StepProxy, proxyStatusError(response.StatusCode)}
	}
	return response, nil
}

// proxyFor returns nil for a direct request.
func (t *Transport) proxyFor(request *http.Request) *url.URL {
	if t.base.Proxy == nil {
		return nil
	}
	proxy, _ := t.base.Proxy(request) // base fails the request with the same error
	return proxy
}

// CloseIdleConnections is called by http.Client.CloseIdleConnections.
func (t *Transport) CloseIdleConnections() { t.base.CloseIdleConnections() }
