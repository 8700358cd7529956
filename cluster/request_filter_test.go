package cluster

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
)

// TestRequestFilterReportsSnapshotSize covers an incoming snapshot, whose size Raft does not expose.
func TestRequestFilterReportsSnapshotSize(t *testing.T) {
	notified := int64(0)
	f := newRaftRPCFilter(wire.Transport{}, nil, func(bytes int64) { notified = bytes }, nil, nil)
	if f.maybeRejectVote(raft.RPC{Command: &raft.InstallSnapshotRequest{Size: 7}}) || notified != 7 {
		t.Errorf("told %d bytes, want 7, and nothing refused", notified)
	}
}
