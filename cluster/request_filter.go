package cluster

import (
	"bytes"
	"context"
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
)

// A raftRPCFilter sits between the transport and Raft. It withholds votes that this node must
// not give, and intercepts requests with which Raft would damage this node's history. It also
// learns candidates' addresses from vote requests.
//
// The transport is embedded so that Raft finds all its optional interfaces.
type raftRPCFilter struct {
	wire.Transport
	mayVoteFor     func(candidate string, end logEnd) bool // reports whether this node may vote for candidate
	expectSnapshot func(bytes int64)                       // called with the size of an incoming snapshot
	recordAddress  func(id, address string)
	rpcs           chan raft.RPC
	done           <-chan struct{}

	peers       func() *peerClient // returns nil until the group is open; no election succeeds before that
	heartbeats  *heartbeatBuffer
	history     *logDivergenceGuard
	rollbacks   *rollbackDetector
	resignation resignation
	splitVotes  splitVoteGuard
}

// foundersIndex is the index of the only entry a founder has: the configuration.
const foundersIndex = 1

func newRaftRPCFilter(t wire.Transport, supports func(string, logEnd) bool, expect func(int64), recordAddress func(id, address string), done <-chan struct{}) *raftRPCFilter {
	return &raftRPCFilter{Transport: t, mayVoteFor: supports, expectSnapshot: expect, recordAddress: recordAddress, rpcs: make(chan raft.RPC), done: done, heartbeats: newHeartbeatBuffer()}
}

// Consumer implements raft.Transport.
func (f *raftRPCFilter) Consumer() <-chan raft.RPC { return f.rpcs }

// DecodePeer implements raft.Transport. It drops the id that raftRPCFilter.refuses appends to a candidate's address.
func (f *raftRPCFilter) DecodePeer(encoded []byte) raft.ServerAddress {
	address, _, _ := bytes.Cut(encoded, []byte{0})
	return raft.ServerAddress(address)
}

// run passes incoming RPCs to Raft until done is closed.
func (f *raftRPCFilter) run() {
	for {
		select {
		case rpc := <-f.Transport.Consumer():
			if f.interceptUnsafeRPC(rpc) || f.maybeRejectVote(rpc) || f.maybeServePreVote(rpc) {
				continue
			}
			if vote, ok := rpc.Command.(*raft.RequestVoteRequest); ok {
				vote.ID = f.candidateIDForRaft(vote.ID, logEnd{vote.LastLogTerm, vote.LastLogIndex})
			}
			select {
			case f.rpcs <- rpc:
			case <-f.done:
				return
			}
		case <-f.done:
			return
		}
	}
}

// startElection makes the local Raft start an election immediately, without a pre-vote, by sending it
// TimeoutNow. That would make a leader step down, so the caller must know that this node is not
// the leader.
func (f *raftRPCFilter) startElection(ctx context.Context) error {
	_, err := f.injectRPC(ctx, &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}})
	return err
}

// injectRPC passes a request to the local Raft as if it came from another node, and returns the
// response.
func (f *raftRPCFilter) injectRPC(ctx context.Context, request any) (response any, err error) {
	result := make(chan raft.RPCResponse, 1)
	select {
	case f.rpcs <- raft.RPC{Command: request, RespChan: result}:
	case <-f.done:
		return nil, errStopping
	case <-ctx.Done():
		return nil, fmt.Errorf("send a request to the local Raft: %w", ctx.Err())
	}
	select {
	case a := <-result:
		return a.Response, a.Error
	case <-f.done:
		return nil, errStopping
	}
}

// interceptUnsafeRPC corrects or intercepts a request with which Raft would damage this node's history,
// and reports whether it has responded.
func (f *raftRPCFilter) interceptUnsafeRPC(rpc raft.RPC) bool {
	if err := f.history.checkRequest(rpc.Command); err != nil {
		if request, ok := rpc.Command.(*raft.AppendEntriesRequest); ok {
			rpc.Respond(&raft.AppendEntriesResponse{Term: request.Term, LastLog: f.history.raft().LastIndex()}, nil)
		} else {
			go respondAfterReading(rpc, nil, err)
		}
		return true
	}
	switch request := rpc.Command.(type) {
	case *raft.AppendEntriesRequest:
		wire.LimitCommit(request) // a node before 0.10.0 that was left out of a full stop can lead, and has not done it
		if first, err := f.history.FirstIndex(); err == nil {
			dropCompactedEntries(request, first)
		}
	case *raft.InstallSnapshotRequest:
		return f.maybeSkipSnapshot(rpc, request)
	}
	return false
}

// AppendEntries implements raft.Transport.
func (f *raftRPCFilter) AppendEntries(
	id raft.ServerID, target raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse,
) error {
	if f.resignation.isInEffect() {
		return errResigned
	}
	f.extendFirstAppend(id, request)
	before := f.rollbacks.knownLogOf(id)
	err := f.Transport.AppendEntries(id, target, request, response)
	if err == nil && !response.Success {
		f.rollbacks.compareLastIndex(id, response.LastLog, before.minimumIn(response.Term))
	}
	return err
}

// maybeSkipSnapshot responds to a snapshot that this node does not need, and reports whether it did.
//
// Raft installs every snapshot that a leader sends. A copy that was delayed in the network would
// turn the state and the configuration back. So Raft is first asked whether its log contains the
// snapshot's last entry. If it does, the log continues the snapshot and only the commit index moves.
//
// Invariant: the caller passes no other request from the network to Raft until this returns, so
// the log cannot grow past the snapshot between the question and the installation.
func (f *raftRPCFilter) maybeSkipSnapshot(rpc raft.RPC, request *raft.InstallSnapshotRequest) bool {
	response, err := f.injectRPC(context.Background(), &raft.AppendEntriesRequest{
		RPCHeader: request.RPCHeader, Term: request.Term,
		PrevLogEntry: request.LastLogIndex, PrevLogTerm: request.LastLogTerm, LeaderCommitIndex: request.LastLogIndex,
	})
	var result raft.InstallSnapshotResponse
	if probe, ok := response.(*raft.AppendEntriesResponse); ok && err == nil {
		if !probe.Success && request.LastLogIndex > f.history.raft().AppliedIndex() {
			return false
		}
		if !probe.Success && probe.Term == request.Term {
			err = f.history.checkApplied(request.LastLogIndex, request.LastLogTerm)
		}
		// A failure would make the leader send the same snapshot for ever.
		result = raft.InstallSnapshotResponse{RPCHeader: probe.RPCHeader, Term: probe.Term, Success: probe.Term == request.Term}
	}
	go respondAfterReading(rpc, &result, err)
	return true
}

// respondAfterReading discards a snapshot, because the leader reads the response only after it has sent everything.
func respondAfterReading(rpc raft.RPC, response any, err error) {
	if rpc.Reader != nil {
		_, _ = io.Copy(io.Discard, rpc.Reader)
	}
	rpc.Respond(response, err)
}

// dropCompactedEntries removes from a request the entries before first, the first index of this node's log.
//
// Those entries are committed, so they equal the leader's. Raft would reject the request because
// it cannot compare them, and the leader would fall back to a snapshot that maybeSkipSnapshot skips,
// without end.
func dropCompactedEntries(request *raft.AppendEntriesRequest, first uint64) {
	if first <= 1 || request.PrevLogEntry >= first {
		return
	}
	if n := first - request.PrevLogEntry; n <= uint64(len(request.Entries)) {
		request.PrevLogEntry, request.PrevLogTerm, request.Entries = first, request.Entries[n-1].Term, request.Entries[n:]
		return
	}
	request.PrevLogEntry, request.PrevLogTerm, request.Entries, request.LeaderCommitIndex = 0, 0, nil, 0
}
