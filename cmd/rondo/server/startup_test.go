package server

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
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
