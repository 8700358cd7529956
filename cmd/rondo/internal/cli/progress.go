package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"golang.org/x/time/rate"
)

// A progress says what a slow command is doing: its count while responses arrive, and otherwise that it is waiting.
type progress struct {
	out     io.Writer
	waiting *time.Timer // prints the notice that the command is waiting
	counts  rate.Sometimes
}

type progressKey struct{}

// ReportProgress postpones the notice that a command is waiting, and prints the count if none was printed lately.
func ReportProgress(ctx context.Context, format string, args ...any) {
	if p, isShown := ctx.Value(progressKey{}).(*progress); isShown {
		p.waiting.Reset(progressDelay)
		p.counts.Do(func() { fmt.Fprintf(p.out, format+"\n", args...) })
	}
}

// PauseProgress cancels the notice that a command is waiting until the next ReportProgress, as while it prompts the user.
func PauseProgress(ctx context.Context) {
	if p, isShown := ctx.Value(progressKey{}).(*progress); isShown {
		p.waiting.Stop()
	}
}
