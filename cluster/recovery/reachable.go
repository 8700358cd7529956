package recovery

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/wire"
)

// dialTimeout is how long a member may take to accept a connection.
const dialTimeout = 3 * time.Second

// ReachableMembers returns the members whose cluster ports still accept connections. It contacts no
// other address.
func ReachableMembers(ctx context.Context, members []Member) (alive []Member) {
	return probeMembers(ctx, wire.Options{}, members)
}

func probeMembers(ctx context.Context, options wire.Options, members []Member) (alive []Member) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	responded := make([]bool, len(members))
	var asked sync.WaitGroup
	for i, m := range members {
		asked.Go(func() { responded[i] = options.Probe(ctx, m.Address) == nil })
	}
	asked.Wait()
	for i, m := range members {
		if responded[i] {
			alive = append(alive, m)
		}
	}
	return slices.Clip(alive)
}
