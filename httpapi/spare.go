package httpapi

import (
	"context"
	"net/http"
	"time"
)

type spareKey struct{}

// Spare tags a connection that exceeds the connection limit. The server reserves a few such
// connections so that operators and probes always get through, and other clients get an error
// that explains why they do not. For ordinary connections, see Options.MaxInFlight.
func Spare(ctx context.Context) context.Context { return context.WithValue(ctx, spareKey{}, true) }

// IsSpare reports whether a request arrived on a spare connection.
func IsSpare(ctx context.Context) bool {
	marked, _ := ctx.Value(spareKey{}).(bool)
	return marked
}

type modestKey struct{}

// Modest tags a client that holds no more than its fair share of connections. On a spare
// connection it is served normally, except that the connection closes after the response and
// cannot carry a stream.
func Modest(ctx context.Context) context.Context { return context.WithValue(ctx, modestKey{}, true) }

func isModest(ctx context.Context) bool {
	marked, _ := ctx.Value(modestKey{}).(bool)
	return marked
}

const codeTooManyConnections = "too_many_connections"

// tooManyConnectionsProblem returns the problem for a non-operator request on a spare connection.
func tooManyConnectionsProblem() *problem {
	p := newProblem(http.StatusServiceUnavailable, codeTooManyConnections, "Too many connections",
		"this node has reached its connection limit; close idle connections, then retry or use another node")
	p.retryAfter = time.Second
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}
