package workload

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"time"
)

// Credentials authenticate a cluster and its clients. The zero value suits a cluster without TLS or access control.
type Credentials struct {
	TLS   *tls.Config
	Token string            // of an admin who may act for others
	Proxy http.RoundTripper // if set, carries all requests, with its own TLS settings
}

// NewHTTPClient returns a client with its own connections and no request timeout. dial may be nil.
func (c Credentials) NewHTTPClient(dial func(ctx context.Context, network, address string) (net.Conn, error)) *http.Client {
	const connectTimeout = 5 * time.Second
	if dial == nil {
		dial = (&net.Dialer{Timeout: connectTimeout}).DialContext
	}
	transport := &http.Transport{
		DialContext:         dial,
		TLSClientConfig:     c.TLS,
		TLSHandshakeTimeout: connectTimeout,
		MaxIdleConnsPerHost: 128,
		DisableCompression:  true,
	}
	return &http.Client{
		Transport: bearerTransport{transport, c.Token, c.Proxy},
		// Nodes never redirect, and the token must not follow a redirect.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

type bearerTransport struct {
	*http.Transport
	token string
	proxy http.RoundTripper
}

func (t bearerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.token != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+t.token)
	}
	if t.proxy != nil {
		return t.proxy.RoundTrip(r)
	}
	return t.Transport.RoundTrip(r)
}
