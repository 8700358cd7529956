package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
)

// statsTimeout bounds a status request.
const statsTimeout = 500 * time.Millisecond

// errUnknownRequest says that a node has responded, but runs a release that does not know the request.
var errUnknownRequest = errors.New("the request is not understood")

// A peerClient sends requests to the other nodes of the group.
type peerClient struct {
	pool    FrameSender
	group   uint64
	replica *replica
	ownSync func() time.Duration // how long this node's last disk sync took

	rtts      rttTracker
	polls     sync.Map // by node id: the latest pollResult
	rollbacks *rollbackDetector

	forwardResponses atomic.Uint64 // counts the leader's responses to forwarded batches
}

// A pollResult is what this node keeps of another's Stats.
type pollResult struct {
	responded     bool
	sync          time.Duration
	cutFromLeader string
	clockMs       int64
	gossipKeys    []string
	receivedAt    time.Time
}

// send sends a frame to the node with an id.
func (p *peerClient) send(ctx context.Context, id raft.ServerID, f wire.Frame) (wire.Frame, error) {
	f.Group = p.group
	return p.pool.CallNode(ctx, string(id), f)
}

// request sends a payload to a node, and decodes its response.
func (p *peerClient) request(ctx context.Context, id raft.ServerID, kind wire.Kind, payload, response any) error {
	data, err := frameEncoding.Marshal(payload)
	if err != nil {
		return fmt.Errorf("encode a request to %s: %w", id, err)
	}
	f, err := p.send(ctx, id, wire.Frame{Kind: kind, Payload: data})
	switch {
	case err != nil:
		return err
	case f.ErrorCode == codeBadFrame:
		return fmt.Errorf("ask %s: %w: %s", id, errUnknownRequest, f.ErrorText)
	case f.ErrorCode != "":
		return fmt.Errorf("ask %s: %s", id, f.ErrorText)
	}
	return frameDecoding.Unmarshal(f.Payload, response)
}

// fetchStats fetches the Stats of node id.
func (p *peerClient) fetchStats(ctx context.Context, id raft.ServerID) (Stats, error) {
	start, connected := time.Now(), p.replica.hasLeaderContact()
	known := p.rollbacks.knownLogOf(id)
	stats, err := requestStats(ctx, p.pool.CallNode, p.group, string(id))
	if !errors.Is(err, context.Canceled) { // a caller that has enough responses cancels the rest
		p.polls.Store(string(id), pollResult{
			responded:     err == nil,
			sync:          time.Duration(stats.Member.SyncUs) * time.Microsecond,
			cutFromLeader: stats.Member.CutFromLeader,
			clockMs:       stats.ClockMs,
			gossipKeys:    stats.Member.GossipKeys,
			receivedAt:    time.Now(),
		})
	}
	if err == nil && !stats.Member.IsClone {
		p.rollbacks.compareLastIndex(id, stats.LastIndex, known.committed)
		p.rollbacks.recordCommitted(id, min(stats.Applied, stats.LastIndex))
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

// lastVoterPolls returns the last poll of each other voter that responded to it, except a leader, and the size of a quorum.
func (p *peerClient) lastVoterPolls() (polls []pollResult, quorum int) {
	others, voters := p.replica.peers()
	_, leader := p.replica.raft.LeaderWithID()
	for _, other := range others {
		poll, ok := p.polls.Load(other.id)
		if ok && other.voter && other.id != string(leader) && poll.(pollResult).responded {
			polls = append(polls, poll.(pollResult))
		}
	}
	return polls, quorumSize(voters)
}

// unreachableNodes returns the members that did not respond when they were last polled.
func (p *peerClient) unreachableNodes() (ids []string) {
	others, _ := p.replica.peers()
	for _, other := range others {
		if poll, ok := p.polls.Load(other.id); ok && !poll.(pollResult).responded {
			ids = append(ids, other.id)
		}
	}
	return ids
}

// hasRespondedSince reports whether a node has responded as a member of this cluster since a time.
func (p *peerClient) hasRespondedSince(id string, since time.Time) bool {
	poll, ok := p.polls.Load(id)
	return ok && poll.(pollResult).responded && poll.(pollResult).receivedAt.After(since)
}

// countVotersCutFrom counts the voters that last reported that they cannot reach this leader.
func (p *peerClient) countVotersCutFrom(leader raft.ServerID) (count int) {
	others, _ := p.replica.peers()
	for _, other := range others {
		if poll, ok := p.polls.Load(other.id); ok && other.voter && poll.(pollResult).cutFromLeader == string(leader) {
			count++
		}
	}
	return count
}

// largePacketsReachQuorum sends large pings to the voters. It dials by address, which uses separate
// connections, so that a lost ping holds up no other request.
func (p *peerClient) largePacketsReachQuorum(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, max(3*statsTimeout, p.replica.timing.Heartbeat)+8*p.slowestVoterRTT())
	defer cancel()
	others, voters := p.replica.peers()
	others = slices.DeleteFunc(others, func(other peer) bool { return !other.voter })
	arrivals := make(chan bool, len(others))
	for _, other := range others {
		go func() {
			_, err := p.pool.Call(ctx, other.address, pingFrame(true))
			arrivals <- !errors.Is(err, context.DeadlineExceeded) // lost packets cause no other error
		}()
	}
	reached := 1
	for range others {
		if <-arrivals {
			reached++
		}
		if reached >= quorumSize(voters) {
			break
		}
	}
	return reached >= quorumSize(voters)
}

// respondingVoters polls the other voters, and returns the reports that arrive in time.
func (p *peerClient) respondingVoters(ctx context.Context) (reports []voterStats, quorum int) {
	responses, asked, voters := p.pollVoters(ctx)
	for range asked {
		if r := <-responses; r.err == nil {
			reports = append(reports, r)
		}
	}
	return reports, quorumSize(voters)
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
