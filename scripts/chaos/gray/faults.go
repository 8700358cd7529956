// Package gray defines gray failures: faults that leave a node partly working. The nemesis and the
// benchmark "chaos gray" inject the same ones. They act on machines, so they apply to any product.
//
// Read this file (the table) first, then inject.go.
package gray

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// How soon after the start of a fault the cluster must have recovered.
const (
	WriteTarget      = 5 * time.Second
	SlowLeaderTarget = 10 * time.Second
	DeliveryTarget   = 90 * time.Second
)

// A Fault is a gray failure. In its description, L is the leader when it starts, and A is a follower.
type Fault struct {
	Name        string
	Description string

	FiveVoters     bool // it needs five voters
	OnFollower     bool // it affects A instead of L
	SlowDisk       bool // a node's disk watchdog may stop the node
	Flaps          bool // it starts again and again
	Harmless       bool // it must not change the leader
	LargeWrites    bool // it shows only if a write needs several packets
	BlocksWebhooks bool
	BlocksElection bool // Raft cannot elect a leader, so no target applies

	target time.Duration // if set, replaces WriteTarget
	inject injector
}

// Faults lists all gray failures.
var Faults = []Fault{
	{Name: "none", Description: "None", Harmless: true, inject: dropPackets()},
	{Name: "link-cut", Description: "Link L–A cut", OnFollower: true, inject: dropPackets(between(leader, follower))},
	{Name: "to-follower-lost", Description: "L→A packets lost", OnFollower: true, inject: dropPackets(oneWay(leader, follower))},
	{Name: "from-follower-lost", Description: "A→L packets lost", OnFollower: true, inject: dropPackets(oneWay(follower, leader))},
	{Name: "leader-no-input", Description: "L receives nothing", inject: dropPackets(oneWay(everyNode, leader))},
	{Name: "leader-no-output", Description: "L sends nothing", inject: dropPackets(oneWay(leader, everyNode))},
	{Name: "leader-port-closed", Description: "L's cluster port closed", inject: dropPackets(connections(everyNode, leader))},
	{Name: "leader-cannot-connect", Description: "L cannot connect", inject: dropPackets(connections(leader, everyNode))},
	{Name: "follower-port-closed", Description: "A's cluster port closed", OnFollower: true,
		inject: dropPackets(connections(everyNode, follower))},
	{Name: "follower-cannot-connect", Description: "A cannot connect", OnFollower: true,
		inject: dropPackets(connections(follower, everyNode))},
	{Name: "link-flaps", Description: "Link L–A flaps", OnFollower: true, Flaps: true,
		inject: alternate(2*time.Second, 2*time.Second, dropPackets(between(leader, follower)))},
	{Name: "leader-flaps", Description: "L's network flaps", Flaps: true,
		inject: alternate(2*time.Second, 2*time.Second, dropPackets(between(leader, everyNode)))},
	{Name: "leader-loss", Description: "15% loss at L", inject: dropPackets(leaderLinks(testbed.PacketFilter{Percent: 15}))},
	{Name: "mtu-1400", Description: "L's MTU 1,400", inject: dropPackets(leaderLinks(testbed.PacketFilter{LongerThan: 1400}))},
	{Name: "mtu-1400-large", Description: "L's MTU 1,400; large writes", LargeWrites: true,
		inject: dropPackets(leaderLinks(testbed.PacketFilter{LongerThan: 1400}))},
	{Name: "mtu-400", Description: "L's MTU 400", inject: dropPackets(leaderLinks(testbed.PacketFilter{LongerThan: 400}))},
	{Name: "leader-pauses-200ms", Description: "L paused 200/220 ms", Flaps: true,
		inject: alternate(200*time.Millisecond, 20*time.Millisecond, pauseLeader)},
	{Name: "leader-pauses-900ms", Description: "L paused 900/1,000 ms", Flaps: true,
		inject: alternate(900*time.Millisecond, 100*time.Millisecond, pauseLeader)},
	{Name: "leader-sync-200ms", Description: "L's syncs 0.2 s", SlowDisk: true, inject: delaySyncs(leader, 200)},
	{Name: "leader-sync-800ms", Description: "L's syncs 0.8 s", SlowDisk: true, inject: delaySyncs(leader, 800)},
	{Name: "leader-sync-2s", Description: "L's syncs 2 s", SlowDisk: true, inject: delaySyncs(leader, 2000)},
	{Name: "leader-sync-5s", Description: "L's syncs 5 s", SlowDisk: true, inject: delaySyncs(leader, 5000)},
	{Name: "leader-sync-once", Description: "L's sync 2 s, once", Harmless: true,
		inject: alternate(time.Second, 24*time.Hour, delaySyncs(leader, 2000))},
	{Name: "follower-sync-2s", Description: "A's syncs 2 s", OnFollower: true, SlowDisk: true, inject: delaySyncs(follower, 2000)},
	{Name: "all-sync-500ms", Description: "All syncs 0.5 s", Harmless: true, inject: delaySyncs(everyNode, 500)},
	{Name: "receiver-cut", Description: "L cannot send webhooks", BlocksWebhooks: true, inject: blockWebhooks},
	{Name: "api-port-closed", Description: "L's API port closed", inject: dropPackets(leaderAPI)},
	{Name: "quorum-loss", Description: "Quorum loss", FiveVoters: true, inject: dropPackets(allLinksExceptFollower)},
	{Name: "constrained-election", Description: "Constrained election", FiveVoters: true, BlocksElection: true, inject: constrainElection},
}

// BlockedLogs is a kind of its own in the nemesis, and so not in Faults. It affects every node, so that no handover can hide it.
var BlockedLogs = Fault{Name: "logs-blocked", Description: "No log is read", target: 2 * time.Second, inject: blockLogs}

// RecoveryTarget returns how soon every ready node must serve writes again, with at least one node ready.
func (f Fault) RecoveryTarget() time.Duration {
	if f.SlowDisk && !f.OnFollower {
		return SlowLeaderTarget
	}
	return cmp.Or(f.target, WriteTarget)
}

// Inject starts the fault. nodes lists all nodes, starting with L and A. Call heal even if Inject fails.
func (f Fault) Inject(bed *testbed.Testbed, nodes []int) (heal func() error, err error) {
	return f.inject(bed, nodes)
}

// Names returns the names of all faults, separated by commas.
func Names() string {
	var names []string
	for _, f := range Faults {
		names = append(names, f.Name)
	}
	return strings.Join(names, ", ")
}

// Parse returns the faults in a comma-separated list of names, or all faults for "all".
func Parse(list string) ([]Fault, error) {
	if list == "all" {
		return slices.Clone(Faults), nil
	}
	var faults []Fault
	for name := range strings.SplitSeq(list, ",") {
		at := slices.IndexFunc(Faults, func(f Fault) bool { return f.Name == name })
		if at < 0 {
			return nil, fmt.Errorf("unknown gray failure %q: use all, or a comma-separated list of %s", name, Names())
		}
		faults = append(faults, Faults[at])
	}
	return faults, nil
}
