// Package sleep pauses a goroutine until a time has passed or its context ends. Polling loops
// use it instead of time.Sleep, so that they do not delay a shutdown or ignore an interrupt.
// The package knows nothing else of Rondo, so every layer above the state machine may import it.
package sleep

import (
	"context"
	"time"
)

// For returns after d, or when ctx ends. It returns ctx's error, which a loop that checks ctx itself can ignore.
func For(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}
