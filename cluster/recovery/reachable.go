package recovery

import (
	"context"
	"net"
	"slices"
	"sync"
	"time"
)

// dialTimeout is how long a member may take to accept a connection.
const dialTimeout = 3 * time.Second

// ReachableMembers returns the members whose cluster ports still accept connections. It contacts no
// other address.
func ReachableMembers(ctx context.Context, members []Member) (alive []Member) {
	responded := make([]bool, len(members))
	var asked sync.WaitGroup
	for i, m := range members {
		asked.Go(func() {
			dialer := net.Dialer{Timeout: dialTimeout}
			if c, err := dialer.DialContext(ctx, "tcp", m.Address); err == nil {
				responded[i] = true
				_ = c.Close()
			}
		})
	}
	asked.Wait()
	for i, m := range members {
		if responded[i] {
			alive = append(alive, m)
		}
	}
	return slices.Clip(alive)
}
