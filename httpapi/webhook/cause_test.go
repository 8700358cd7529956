package webhook

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestTraceIsPropagated checks that a rule's webhook request joins the trace of the request that triggered
// it, with its own span. Without an incoming trace, none is sent.
func TestTraceIsPropagated(t *testing.T) {
	const trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	for _, sent := range []string{trace, ""} {
		received := make(chan []string, 1)
		at, hosts := startAllowedServer(t, func(_ http.ResponseWriter, r *http.Request) { received <- r.Header["Traceparent"] })
		d := newFixture()
		d.addDueWebhook(1, store.WebhookStep{URL: at})
		d.updateState(func(s *store.State) {
			run, _ := s.Runs.Get(1)
			run.StartedSeq = 42
			s.Runs.Put(run)
		})
		stop := startDispatcher(t, Options{Cluster: d, Hosts: hosts, CauseOf: func(seq uint64) Cause {
			if seq != 42 {
				t.Errorf("asked for command %d, want 42", seq)
			}
			return Cause{Request: "r1", Trace: sent}
		}})
		d.nextResult(t)
		stop()
		switch got := <-received; {
		case sent == "" && len(got) > 0:
			t.Errorf("without a trace it is told %q", got)
		case sent != "" && (len(got) != 1 || len(got[0]) != len(trace) || !strings.HasPrefix(got[0], trace[:36]) || !strings.HasSuffix(got[0], "-01") || got[0] == trace):
			t.Errorf("it is told %q, want another span of %s", got, trace)
		}
	}
}
