package cluster

import (
	"slices"
	"time"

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

// candidateIDForRaft returns the id under which Raft sees a candidate whose log has this end.
//
// Raft rejects a candidate that is no voter in its own configuration, although a newer log may hold the
// promotion. Such a candidate gets a known voter's id, which Raft uses for nothing but that test. README.md
// explains why this is safe.
func (f *raftRPCFilter) candidateIDForRaft(id []byte, end logEnd) []byte {
	local := f.history.raft()
	servers := local.GetConfiguration().Configuration().Servers
	if isVoterIn(servers, raft.ServerID(id)) || !logEndOf(local).before(end) {
		return id
	}
	for _, server := range servers {
		if server.Suffrage == raft.Voter {
			return []byte(server.ID)
		}
	}
	return id
}

func isVoterIn(servers []raft.Server, id raft.ServerID) bool {
	return slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == id && s.Suffrage == raft.Voter })
}

// mayCampaign reports whether this node may ask for votes. TimeoutNow makes even a demoted node a
// candidate, and voters with older logs would accept it.
func (f *raftRPCFilter) mayCampaign(self []byte, end logEnd) bool {
	return !f.resignation.isInEffect() && f.mayVoteFor(string(self), end) &&
		isVoterIn(f.history.raft().GetConfiguration().Configuration().Servers, raft.ServerID(self))
}

// isCandidateIn reports whether this node is still a candidate, with this current term.
func (f *raftRPCFilter) isCandidateIn(term uint64) bool {
	local := f.history.raft()
	return local.State() == raft.Candidate && local.CurrentTerm() == term
}

// RequestPreVote implements raft.WithPreVote. A candidate votes for itself without asking the
// transport, so a node that must not have its own vote is kept from getting the others'.
func (f *raftRPCFilter) RequestPreVote(
	id raft.ServerID, target raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse,
) error {
	if !f.mayCampaign(request.ID, logEnd{request.LastLogTerm, request.LastLogIndex}) || !f.awaitRivalElection(request.Term-1) {
		response.Term = request.Term
		return nil
	}
	return f.Transport.RequestPreVote(id, target, request, response)
}

// RequestVote implements raft.Transport, like RequestPreVote. TimeoutNow skips the pre-vote.
func (f *raftRPCFilter) RequestVote(
	id raft.ServerID, target raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse,
) error {
	if !f.mayCampaign(request.ID, logEnd{request.LastLogTerm, request.LastLogIndex}) {
		response.Term = request.Term
		return nil
	}
	// A voter with a slow disk may need longer than the transport waits. It grants a repeated request from its stored vote.
	for {
		sent := time.Now()
		err := f.Transport.RequestVote(id, target, request, response)
		if err == nil || time.Since(sent) < maxTimeout || !f.isCandidateIn(request.Term) {
			return err
		}
	}
}
