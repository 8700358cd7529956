package cli

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// lineChannel receives each write.
type lineChannel chan string

func (c lineChannel) Write(p []byte) (int, error) {
	c <- string(p)
	return len(p), nil
}

func TestProgressCountsWhileResponsesArrive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lines := make(lineChannel, 10)
		o := &Options{Servers: []string{"n1"}, Timeout: time.Minute}
		ctx, stop := o.startProgress(t.Context(), lines)
		defer stop()
		expect := func(when string, want ...string) {
			t.Helper()
			var got []string
			for len(lines) > 0 {
				got = append(got, <-lines)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
		}
		for count := 1; count <= 7; count++ {
			<-time.After(900 * time.Millisecond)
			ReportProgress(ctx, "%d read", count)
		}
		expect("with responses", "3 read\n", "6 read\n")
		PauseProgress(ctx)
		<-time.After(time.Minute)
		expect("during a prompt")
		ReportProgress(ctx, "%d read", 8)
		<-time.After(time.Minute)
		expect("without responses", "8 read\n", "waiting for a response from n1 (--timeout 1m0s); press Ctrl-C to cancel\n")
	})
}
