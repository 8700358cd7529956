package cluster

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// rivalCheckInterval is how often a node that waits for a rival's election checks whether that is over.
const rivalCheckInterval = 100 * time.Millisecond

// A splitVoteGuard keeps elections from overlapping while votes are being stored.
//
// Raft grants a pre-vote for the current term even after voting for itself. With slow disks, a rival
// often asks while the candidate is still storing that vote, so both vote for themselves, term
// after term. A rival that is denied receives the candidate's vote request instead.
//
// For the same reason, a node that has just lost its leader, or supported a rival, asks for no pre-vote
// until a rival has had the time to store a vote.
//
// Invariant: each rival is denied at most once per term, and only a term's first pre-vote causes a wait.
// A candidate that cannot win stays in its term, and must not block the others for ever.
type splitVoteGuard struct {
	deniedTerms map[raft.ServerID]uint64

	grantedTerm uint64                    // the highest term for which a pre-vote was granted
	grantedAt   atomic.Pointer[time.Time] // when that first happened; nil: never
}

func (g *splitVoteGuard) recordGrant(term uint64) {
	if term > g.grantedTerm {
		g.grantedTerm = term
		g.grantedAt.Store(new(time.Now()))
	}
}

// maybeDeny withdraws a granted pre-vote, given this node's state and term when Raft responded.
func (g *splitVoteGuard) maybeDeny(
	request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse, state raft.RaftState, term uint64,
) {
	rival := raft.ServerID(request.ID)
	if !response.Granted || state != raft.Candidate || request.Term != term || g.deniedTerms[rival] == term {
		return
	}
	if g.deniedTerms == nil {
		g.deniedTerms = map[raft.ServerID]uint64{}
	}
	g.deniedTerms[rival] = term
	response.Granted = false
}

// maybeServePreVote responds to rpc if it is a pre-vote request, and reports whether it did. Raft is asked
// first, because it may be about to enter the requested term.
func (f *raftRPCFilter) maybeServePreVote(rpc raft.RPC) bool {
	request, ok := rpc.Command.(*raft.RequestPreVoteRequest)
	if !ok {
		return false
	}
	presented := *request
	presented.ID = f.candidateIDForRaft(request.ID, logEnd{request.LastLogTerm, request.LastLogIndex})
	response, err := f.injectRPC(context.Background(), &presented)
	if preVote, ok := response.(*raft.RequestPreVoteResponse); ok {
		local := f.history.raft()
		f.splitVotes.maybeDeny(request, preVote, local.State(), local.CurrentTerm())
		if preVote.Granted {
			f.splitVotes.recordGrant(request.Term)
		}
	}
	rpc.Respond(response, err)
	return true
}

// awaitRivalElection waits while a rival may be storing votes, and reports whether this node is still a candidate in term.
func (f *raftRPCFilter) awaitRivalElection(term uint64) bool {
	for f.isCandidateIn(term) {
		waited := time.Since(f.history.raft().LastContact()) // granting a vote counts as contact
		if granted := f.splitVotes.grantedAt.Load(); granted != nil {
			waited = min(waited, time.Since(*granted))
		}
		if waited >= f.peers().voteDuration() {
			return true
		}
		select {
		case <-f.done:
			return false
		case <-time.After(rivalCheckInterval):
		}
	}
	return false
}
