package cluster

import (
	"slices"

	"github.com/hashicorp/raft"
)

// maybeRejectVote denies a vote request if this node must not support the candidate, and reports whether
// it did.
func (f *raftRPCFilter) maybeRejectVote(rpc raft.RPC) bool {
	switch request := rpc.Command.(type) {
	case *raft.InstallSnapshotRequest:
		f.expectSnapshot(request.Size)
	case *raft.RequestVoteRequest:
		f.recordAddress(string(request.ID), string(request.Addr))
		if !f.mayVoteFor(string(request.ID), logEnd{request.LastLogTerm, request.LastLogIndex}) {
			rpc.Respond(&raft.RequestVoteResponse{RPCHeader: request.RPCHeader, Term: request.Term}, nil)
			return true
		}
		// Raft records a vote by the candidate's address, which another node may take over.
		request.Addr = slices.Concat(request.Addr, []byte{0}, request.ID)
	case *raft.RequestPreVoteRequest:
		f.recordAddress(string(request.ID), string(request.Addr))
		if !f.mayVoteFor(string(request.ID), logEnd{request.LastLogTerm, request.LastLogIndex}) {
			rpc.Respond(&raft.RequestPreVoteResponse{RPCHeader: request.RPCHeader, Term: request.Term}, nil)
			return true
		}
	}
	return false
}

// RequestPreVote implements raft.WithPreVote. A candidate votes for itself without asking the
// transport, so a node that must not have its own vote is kept from getting the others'.
func (f *raftRPCFilter) RequestPreVote(id raft.ServerID, target raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	if f.resignation.isInEffect() || !f.mayVoteFor(string(request.ID), logEnd{request.LastLogTerm, request.LastLogIndex}) {
		response.Term = request.Term
		return nil
	}
	return f.Transport.RequestPreVote(id, target, request, response)
}

// RequestVote implements raft.Transport, like RequestPreVote. TimeoutNow skips the pre-vote.
func (f *raftRPCFilter) RequestVote(id raft.ServerID, target raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	if f.resignation.isInEffect() || !f.mayVoteFor(string(request.ID), logEnd{request.LastLogTerm, request.LastLogIndex}) {
		response.Term = request.Term
		return nil
	}
	return f.Transport.RequestVote(id, target, request, response)
}
