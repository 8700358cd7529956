package httpapi

import (
	"context"
	"net/http"
)

type (
	clientKey     struct{}
	connectionKey struct{}
)

// WithClient tags a context with the client's identity. Each client gets one fair share of the
// node's capacity, however much it sends. Untagged requests count as one client.
func WithClient(ctx context.Context, client string) context.Context {
	return context.WithValue(ctx, clientKey{}, client)
}

// ClientOf returns the client set by WithClient. It also works inside the methods of Cluster.
func ClientOf(ctx context.Context) string {
	client, _ := ctx.Value(clientKey{}).(string)
	return client
}

// A Connection is notified of the progress of its requests. The server uses it to limit
// concurrent reads and to slow down clients that ignore Retry-After.
type Connection interface {
	// Judged is called when a request has been read and validated, before it waits or is
	// answered. It may be called more than once per request.
	Judged()

	// Refused is called before a 429 or 503 too_many_connections response. The response is sent
	// when Refused returns.
	Refused()
}

// WithConnection tags a context with the request's connection.
func WithConnection(ctx context.Context, c Connection) context.Context {
	return context.WithValue(ctx, connectionKey{}, c)
}

func notifyAuthenticated(ctx context.Context) {
	if c, ok := ctx.Value(connectionKey{}).(Connection); ok {
		c.Judged()
	}
}

func (p *problem) notifyConnection(ctx context.Context) {
	if p.body.Status != http.StatusTooManyRequests && p.body.Code != codeTooManyConnections {
		return
	}
	if c, ok := ctx.Value(connectionKey{}).(Connection); ok {
		c.Refused()
	}
}
