package wire

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
)

func TestClusterIsJoinedAfterTheHandshake(t *testing.T) {
	for _, c := range []struct {
		name          string
		isClientBlank bool
		joined        string
		wantErr       error
		wantHandled   int64
	}{
		{"the server joins the same cluster", false, "ours", nil, 3},
		{"the client joins the same cluster", true, "ours", nil, 3},
		{"the server joins another cluster", false, "other", ErrOtherCluster, 1},
		{"the client joins another cluster", true, "other", ErrOtherCluster, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			var joined atomic.Pointer[string]
			joined.Store(new(string))
			server := Options{ClusterID: func() string { return *joined.Load() }}
			client := Options{ClusterID: fixedClusterID("ours")}
			if c.isClientBlank {
				server, client = client, server
			}
			var handled atomic.Int64
			listener := newTestListener(t, server)
			listener.Handle(func(_ context.Context, _ string, f Frame) Frame {
				handled.Add(1)
				return f
			})
			pool := newTestPool(t, client)
			request := func() error {
				_, err := pool.Call(testContext(t), listener.Addr().String(), Frame{Kind: Stats})
				return err
			}
			if err := request(); err != nil {
				t.Fatal(err)
			}

			joined.Store(&c.joined)
			if err := request(); (err == nil) != (c.wantErr == nil) {
				t.Errorf("the request on the open connection returns %v", err)
			}
			if err := request(); !errors.Is(err, c.wantErr) {
				t.Errorf("the next request returns %v, want %v", err, c.wantErr)
			}
			if got := handled.Load(); got != c.wantHandled {
				t.Errorf("the server handled %d requests, want %d", got, c.wantHandled)
			}
		})
	}
}
