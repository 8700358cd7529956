package gray

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rondohq/rondo/scripts/chaos/lossyfs"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// An injector implements Fault.Inject.
type injector func(bed *testbed.Testbed, nodes []int) (heal func() error, err error)

// A nodeSelector picks from a list of all nodes that starts with L and A.
type nodeSelector func(nodes []int) []int

func leader(nodes []int) []int    { return nodes[:1] }
func follower(nodes []int) []int  { return nodes[1:2] }
func everyNode(nodes []int) []int { return nodes }

// A packetSelector picks the packets to drop, given the same list.
type packetSelector func(nodes []int) []testbed.PacketFilter

// filtersBetween returns copies of filter for the packets from some nodes to others. A node can always reach itself.
func filtersBetween(from, to []int, filter testbed.PacketFilter) (filters []testbed.PacketFilter) {
	for _, at := range to {
		filter.To = at
		filter.From = slices.DeleteFunc(slices.Clone(from), func(other int) bool { return other == at })
		if len(filter.From) > 0 {
			filters = append(filters, filter)
		}
	}
	return filters
}

func oneWay(from, to nodeSelector) packetSelector {
	return func(nodes []int) []testbed.PacketFilter {
		return filtersBetween(from(nodes), to(nodes), testbed.PacketFilter{})
	}
}

func between(a, b nodeSelector) packetSelector {
	return func(nodes []int) []testbed.PacketFilter {
		return append(oneWay(a, b)(nodes), oneWay(b, a)(nodes)...)
	}
}

// connections selects the cluster connections that from has opened or opens. Connections opened by to keep working.
func connections(from, to nodeSelector) packetSelector {
	return func(nodes []int) []testbed.PacketFilter {
		return filtersBetween(from(nodes), to(nodes), testbed.PacketFilter{Port: testbed.ClusterPort})
	}
}

// leaderLinks selects the packets between L and the other nodes that match filter.
func leaderLinks(filter testbed.PacketFilter) packetSelector {
	return func(nodes []int) []testbed.PacketFilter {
		return append(filtersBetween(leader(nodes), nodes, filter), filtersBetween(nodes, leader(nodes), filter)...)
	}
}

func leaderAPI(nodes []int) []testbed.PacketFilter {
	return []testbed.PacketFilter{{To: nodes[0], Port: testbed.APIPort}}
}

// allLinksExceptFollower leaves each node connected only to A.
func allLinksExceptFollower(nodes []int) []testbed.PacketFilter {
	others := slices.Concat(nodes[:1], nodes[2:])
	return filtersBetween(others, others, testbed.PacketFilter{})
}

func dropPackets(selectors ...packetSelector) injector {
	return func(bed *testbed.Testbed, nodes []int) (func() error, error) {
		var filters []testbed.PacketFilter
		for _, selector := range selectors {
			filters = append(filters, selector(nodes)...)
		}
		return bed.ClearFilters, bed.AddFilters(filters...)
	}
}

// constrainElection lets A fall behind, and then makes it the only node that reaches a quorum. Clients must be writing.
func constrainElection(bed *testbed.Testbed, nodes []int) (func() error, error) {
	err := bed.AddFilters(between(leader, follower)(nodes)...)
	<-time.After(time.Second)
	return bed.ClearFilters, errors.Join(err, bed.AddFilters(allLinksExceptFollower(nodes)...))
}

func blockWebhooks(bed *testbed.Testbed, nodes []int) (func() error, error) {
	return bed.ClearFilters, bed.BlockReceiver(nodes[0])
}

func pauseLeader(bed *testbed.Testbed, nodes []int) (func() error, error) {
	bed.Pause(nodes[0])
	return func() error {
		bed.Resume(nodes[0])
		return nil
	}, nil
}

// blockLogs also pauses L, because a healthy cluster logs little. An election always logs from Raft's main loop.
func blockLogs(bed *testbed.Testbed, nodes []int) (func() error, error) {
	bed.SetLogsBlocked(true, nodes...)
	bed.Pause(leader(nodes)...)
	<-time.After(1500 * time.Millisecond)
	bed.Resume(leader(nodes)...)
	return func() error {
		bed.SetLogsBlocked(false, nodes...)
		return nil
	}, nil
}

func delaySyncs(on nodeSelector, delayMs int) injector {
	return func(bed *testbed.Testbed, nodes []int) (func() error, error) {
		setDelay := func(ms int) error {
			var errs []error
			for _, at := range on(nodes) {
				errs = append(errs, bed.SetDiskFaults(at, lossyfs.Faults{SyncDelayMs: ms}))
			}
			return errors.Join(errs...)
		}
		return func() error { return setDelay(0) }, setDelay(delayMs)
	}
}

// alternate injects and heals a fault in turn. An error ends that, and is returned by heal.
func alternate(faulty, healthy time.Duration, inject injector) injector {
	return func(bed *testbed.Testbed, nodes []int) (func() error, error) {
		ctx, stop := context.WithCancel(context.Background())
		sleep := func(d time.Duration) {
			select {
			case <-ctx.Done():
			case <-time.After(d):
			}
		}
		result := make(chan error, 1)
		go func() {
			var err error
			for err == nil && ctx.Err() == nil {
				heal, injectErr := inject(bed, nodes)
				sleep(faulty)
				err = errors.Join(injectErr, heal())
				sleep(healthy)
			}
			result <- err
		}()
		return func() error {
			stop()
			return <-result
		}, nil
	}
}
