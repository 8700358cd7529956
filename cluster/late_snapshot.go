package cluster

import (
	"context"
	"io"

	"github.com/hashicorp/raft"
)

// maybeSkipSnapshot responds to a snapshot that this node does not need, and reports whether it did.
//
// Raft installs every snapshot that a leader sends. A copy that was delayed in the network would
// turn the state and the configuration back. So Raft is first asked whether its log contains the
// snapshot's last entry. If it does, the log continues the snapshot and only the commit index moves.
//
// Invariant: the caller passes no other request from the network to Raft until this returns, so
// the log cannot grow past the snapshot between the question and the installation.
func (f *requestFilter) maybeSkipSnapshot(rpc raft.RPC, request *raft.InstallSnapshotRequest) bool {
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
	go func() {
		_, _ = io.Copy(io.Discard, rpc.Reader) // the leader reads the response only after it has sent everything
		rpc.Respond(&result, err)
	}()
	return true
}

// skipCompacted removes from a request the entries before first, the first index of this node's log.
//
// Those entries are committed, so they equal the leader's. Raft would reject the request because
// it cannot compare them, and the leader would fall back to a snapshot that maybeSkipSnapshot skips,
// without end.
func skipCompacted(request *raft.AppendEntriesRequest, first uint64) {
	if first <= 1 || request.PrevLogEntry >= first {
		return
	}
	if n := first - request.PrevLogEntry; n <= uint64(len(request.Entries)) {
		request.PrevLogEntry, request.PrevLogTerm, request.Entries = first, request.Entries[n-1].Term, request.Entries[n:]
		return
	}
	request.PrevLogEntry, request.PrevLogTerm, request.Entries, request.LeaderCommitIndex = 0, 0, nil, 0
}
