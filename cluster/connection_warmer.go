package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	connectionWarmInterval = time.Minute

	// warmConnections is the number of connections to each distant voter: one for heartbeats, one for
	// entries and one spare.
	warmConnections = 3

	// initialWarmInterval is the initial polling interval, while round-trip times are still being
	// measured.
	initialWarmInterval = 5 * time.Second
	initialWarmRounds   = 6
)

// connectionWarmer keeps Raft connections to distant voters open. Raft dials on demand, which takes two
// round trips and would delay vote requests and a new leader's first heartbeat until rival
// elections have started.
type connectionWarmer struct {
	replica   *replica
	peers     *peerClient
	transport raft.Transport
}

// run loops until ctx ends.
func (l *connectionWarmer) run(ctx context.Context) {
	for round := 0; ctx.Err() == nil; round++ {
		for _, other := range l.remoteVoters() {
			var greeting sync.WaitGroup
			for range warmConnections {
				greeting.Go(func() { l.sendEmptyAppend(other) })
			}
			greeting.Wait()
		}
		pause := connectionWarmInterval
		if round < initialWarmRounds {
			pause = initialWarmInterval
		}
		sleep(ctx, pause)
	}
}

func (l *connectionWarmer) remoteVoters() (voters []peer) {
	others, _ := l.replica.peers()
	for _, other := range others {
		if other.voter && l.peers.rtts.rtt(other.id) >= remoteRTT {
			voters = append(voters, other)
		}
	}
	return voters
}

// newIgnoredAppend returns an AppendEntries of term 0, which every node ignores.
func newIgnoredAppend() *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
}

func (l *connectionWarmer) sendEmptyAppend(to peer) {
	request := newIgnoredAppend()
	// Unreachable nodes are reported elsewhere.
	_ = l.transport.AppendEntries(raft.ServerID(to.id), raft.ServerAddress(to.address), request, new(raft.AppendEntriesResponse))
}
