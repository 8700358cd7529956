package cluster

import (
	"context"

	"github.com/hashicorp/raft"
)

// A splitVoteGuard keeps a candidate from inviting a rival into its own term.
//
// Raft grants a pre-vote for the current term even after voting for itself. With slow disks, a rival
// often asks while the candidate is still storing that vote, so both vote for themselves, term
// after term. A rival that is denied receives the candidate's vote request instead.
//
// Invariant: each rival is denied at most once per term. A candidate that cannot win stays in its
// term, and must not block the others for ever.
type splitVoteGuard struct {
	deniedTerms map[raft.ServerID]uint64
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
	response, err := f.injectRPC(context.Background(), request)
	if preVote, ok := response.(*raft.RequestPreVoteResponse); ok {
		local := f.history.raft()
		f.splitVotes.maybeDeny(request, preVote, local.State(), local.CurrentTerm())
	}
	rpc.Respond(response, err)
	return true
}
