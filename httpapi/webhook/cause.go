package webhook

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
)

// A Cause identifies the client request that triggered a rule.
type Cause struct {
	Request string // request id; "" if unknown
	Trace   string // traceparent; "" if none
}

// logFields returns the cause as log fields.
func (c Cause) logFields() []any {
	if c.Request == "" {
		return nil
	}
	return []any{"request", c.Request}
}

type causeKey struct{}

func withCause(ctx context.Context, c Cause) context.Context {
	return context.WithValue(ctx, causeKey{}, c)
}

func causeFromContext(ctx context.Context) Cause {
	c, _ := ctx.Value(causeKey{}).(Cause)
	return c
}

// childTraceparent returns a traceparent with the same trace and a new span, or "" if there is no
// trace.
func childTraceparent(traceparent string) string {
	parts := strings.Split(traceparent, "-") // version, trace, span, flags
	if len(parts) != 4 {
		return ""
	}
	parts[2] = fmt.Sprintf("%016x", max(rand.Uint64(), 1))
	return strings.Join(parts, "-")
}
