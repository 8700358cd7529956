package cluster

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
)

// statsTimeout bounds a status request.
const statsTimeout = 500 * time.Millisecond

// A peerClient sends requests to the other nodes of the group.
type peerClient struct {
	pool    FrameSender
	group   uint64
	replica *replica

	rtts  rttTracker
	syncs sync.Map // by node id: the time.Duration of its latest disk sync
}

// send sends a frame to the node with an id.
func (p *peerClient) send(ctx context.Context, id raft.ServerID, f wire.Frame) (wire.Frame, error) {
	f.Group = p.group
	return p.pool.CallNode(ctx, string(id), f)
}

// fetchStats fetches the Stats of node id.
func (p *peerClient) fetchStats(ctx context.Context, id raft.ServerID) (Stats, error) {
	start, connected := time.Now(), p.replica.hasLeaderContact()
	stats, err := requestStats(ctx, p.pool.CallNode, p.group, string(id))
	if err == nil {
		p.syncs.Store(string(id), time.Duration(stats.Member.SyncUs)*time.Microsecond)
	} else {
		p.syncs.Delete(string(id)) // nobody waits for the vote of a node that is down
	}
	if err == nil && connected { // otherwise the time may include a network outage
		p.rtts.recordRTT(string(id), time.Since(start))
	}
	return stats, err
}

// fetchStatsAt fetches the Stats of whichever node responds at address.
func (p *peerClient) fetchStatsAt(ctx context.Context, address string) (Stats, error) {
	return requestStats(ctx, p.pool.Call, p.group, address)
}

// slowestSync returns the longest disk sync that any other voter has last reported.
func (p *peerClient) slowestSync() (longest time.Duration) {
	others, _ := p.replica.peers()
	for _, other := range others {
		if took, ok := p.syncs.Load(other.id); ok && other.voter {
			longest = max(longest, took.(time.Duration))
		}
	}
	return longest
}

// A voterStats is a voter's Stats or an error. Its time is half a round trip before the response
// arrived, on the requester's monotonic clock.
type voterStats struct {
	peer  peer
	stats Stats
	at    time.Time
	err   error
}

// pollVoters polls the other voters concurrently and delivers a report for each. The channel is
// buffered for all reports, so it may be abandoned, and is never closed. The voter count
// includes this node.
func (p *peerClient) pollVoters(ctx context.Context) (responses <-chan voterStats, asked, voters int) {
	others, voters := p.replica.peers()
	reports := make(chan voterStats, len(others))
	for _, other := range others {
		if !other.voter {
			continue
		}
		asked++
		go func() {
			start := time.Now()
			s, err := p.fetchStats(ctx, raft.ServerID(other.id))
			reports <- voterStats{other, s, start.Add(time.Since(start) / 2), err}
		}()
	}
	return reports, asked, voters
}

// requestStats fetches Stats from whom, an id or an address depending on call.
func requestStats(ctx context.Context, send func(context.Context, string, wire.Frame) (wire.Frame, error), group uint64, target string) (Stats, error) {
	ctx, cancel := context.WithTimeout(ctx, statsTimeout)
	defer cancel()
	response, err := send(ctx, target, wire.Frame{Group: group, Kind: wire.Stats})
	if until, _ := ctx.Deadline(); err == nil && time.Now().After(until) {
		err = context.DeadlineExceeded // this process was paused, so the response is stale
	}
	if err != nil {
		return Stats{}, fmt.Errorf("ask %s for its stats: %w", target, err)
	}
	if response.ErrorCode != "" {
		return Stats{}, fmt.Errorf("ask %s for its stats: %s", target, response.ErrorText)
	}
	var s Stats
	if err := frameDecoding.Unmarshal(response.Payload, &s); err != nil {
		return Stats{}, fmt.Errorf("decode stats of %s: %w", target, err)
	}
	return s, nil
}
