package cluster

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
)

// TestRequestFilterReportsSnapshotSize of a snapshot that begins to come, which Raft tells nobody.
func TestRequestFilterReportsSnapshotSize(t *testing.T) {
	told := int64(0)
	f := newRaftRPCFilter(wire.Transport{}, nil, func(bytes int64) { told = bytes }, nil, nil)
	if f.maybeRejectVote(raft.RPC{Command: &raft.InstallSnapshotRequest{Size: 7}}) || told != 7 {
		t.Errorf("told %d bytes, want 7, and nothing refused", told)
	}
}
