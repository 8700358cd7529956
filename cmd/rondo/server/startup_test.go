package server

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/httpapi"
)

func TestStopWhileStartingIsLogged(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var log strings.Builder
	options := cluster.NodeOptions{DataDir: os.DevNull, Logger: hclog.New(&hclog.LoggerOptions{Output: &log})}
	// Opening fails for lack of a directory, and that error may rarely arrive before the stop is seen.
	for range 100 {
		if _, err := openNode(ctx, options, nil); err == nil {
			break
		}
	}
	if want := "stopped while the node was still starting"; !strings.Contains(log.String(), want) {
		t.Errorf("logged %q, want %q", log.String(), want)
	}
}

func TestStartingServerHoldsFormsFor20Seconds(t *testing.T) {
	const form = "/v1/connectors/form/deliveries"
	for name, test := range map[string]struct {
		path         string
		holds        bool
		startsAfter  time.Duration
		status       int
		respondAfter time.Duration
	}{
		"a quick start":    {form, true, 19 * time.Second, http.StatusNoContent, 19 * time.Second},
		"a slow start":     {form, true, 21 * time.Second, http.StatusServiceUnavailable, 20 * time.Second},
		"a larger cluster": {form, false, time.Second, http.StatusServiceUnavailable, 0},
		"the API":          {"/v1/conversations", true, time.Second, http.StatusServiceUnavailable, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := &startupHandler{starting: httpapi.Starting(nil, nil)}
			if test.holds {
				h.holdDeliveries()
			}
			defer time.AfterFunc(test.startsAfter, func() {
				h.switchTo(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
				h.releaseDeliveries()
			}).Stop()
			start, w := time.Now(), httptest.NewRecorder()
			h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, test.path, nil))
			if took := time.Since(start); w.Code != test.status || took != test.respondAfter {
				t.Errorf("%s: got %d after %s, want %d after %s", name, w.Code, took, test.status, test.respondAfter)
			}
		})
	}
}
