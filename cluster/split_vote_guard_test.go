package cluster

import (
	"testing"

	"github.com/hashicorp/raft"
)

func TestCandidateDeniesEachRivalOncePerTerm(t *testing.T) {
	var guard splitVoteGuard
	for _, step := range []struct {
		name, rival         string
		state               raft.RaftState
		term, requestedTerm uint64
		raftGrants, want    bool
	}{
		{"a follower", "n2", raft.Follower, 5, 5, true, true},
		{"a later term", "n2", raft.Candidate, 5, 6, true, true},
		{"denied by Raft", "n2", raft.Candidate, 5, 5, false, false},
		{"the candidate's term", "n2", raft.Candidate, 5, 5, true, false},
		{"another rival", "n3", raft.Candidate, 5, 5, true, false},
		{"the first rival again", "n2", raft.Candidate, 5, 5, true, true},
		{"the next election", "n2", raft.Candidate, 6, 6, true, false},
	} {
		request := &raft.RequestPreVoteRequest{RPCHeader: raft.RPCHeader{ID: []byte(step.rival)}, Term: step.requestedTerm}
		response := &raft.RequestPreVoteResponse{Granted: step.raftGrants}
		guard.maybeDeny(request, response, step.state, step.term)
		if response.Granted != step.want {
			t.Errorf("%s: granted is %v, want %v", step.name, response.Granted, step.want)
		}
	}
}
