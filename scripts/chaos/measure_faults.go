package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/scripts/chaos/links"
	"github.com/rondohq/rondo/scripts/chaos/measure"
)

// regionFaults maps the values of "chaos measure --fault" to their implementations.
var regionFaults = map[string]func(context.Context, *measurement, *measure.RequestLog) error{
	"lose-leader-region": isolateLeaderRegion,
	"behind":             measureLaggingNode,
	"farther":            doubleRoundTripTimes,
}

func faultNames() []string { return slices.Sorted(maps.Keys(regionFaults)) }

// isolateLeaderRegion isolates the leader's region with its clients, then heals the partition.
func isolateLeaderRegion(ctx context.Context, m *measurement, requests *measure.RequestLog) error {
	var names []string
	for at := range m.nodes {
		names = append(names, m.testbed.ID(at))
	}
	leader := m.leaders.leaderIndex(names)
	if leader < 0 {
		return errors.New("the cluster has no leader")
	}
	region := m.testbed.Regions.RegionOf(leader)
	relieve := m.testbed.Regions.DegradeLink(region, links.LinkFault{DropInbound: true, DropOutbound: true})
	err := m.runPhase(requests, fmt.Sprintf("region%d, with the leader %s, is isolated", region+1, names[leader]),
		func() error { return sleep.For(ctx, m.length) })
	relieve()
	if err != nil {
		return err
	}
	return m.runPhase(requests, "healed", func() error { return sleep.For(ctx, m.length) })
}

// doubleRoundTripTimes doubles all round-trip times, as when traffic is rerouted after a link failure, then
// restores them.
func doubleRoundTripTimes(ctx context.Context, m *measurement, requests *measure.RequestLog) error {
	m.testbed.Regions.ScaleRoundTripTimes(2)
	err := m.runPhase(requests, "round-trip times doubled", func() error { return sleep.For(ctx, m.length) })
	m.testbed.Regions.ScaleRoundTripTimes(1)
	if err != nil {
		return err
	}
	return m.runPhase(requests, "round-trip times restored", func() error { return sleep.For(ctx, m.length) })
}
