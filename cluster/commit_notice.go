package cluster

import (
	"context"
	"time"

	"github.com/hashicorp/raft"
)

// maxNoticeAttempts is how often, over about 60 ms, a follower offers a commit notice to Raft while
// the entry has not arrived. After that it waits for Raft's own commit message.
const maxNoticeAttempts = 6

// A commitIndexNotice piggybacks the leader's commit index on each response to a follower. Without it
// the follower would learn the index only with the next entry or after CommitTimeout, which
// delays forwarded requests, because they complete only when applied locally.
//
// The follower turns the notice into an empty AppendEntries, which a leader may send at any
// time. The leader's newest applied entry serves as both previous entry and commit index, so a
// follower whose log differs there rejects it. A notice never becomes false: the entry is
// committed, and the term has only one leader.
type commitIndexNotice struct {
	Term      uint64 `cbor:"1,keyasint"` // of the leader
	Index     uint64 `cbor:"2,keyasint"` // of the entry
	EntryTerm uint64 `cbor:"3,keyasint"`
	Leader    string `cbor:"4,keyasint"`
	Address   []byte `cbor:"5,keyasint"` // the leader's, in Raft's encoding
}

// newCommitIndexNotice returns a notice, or nil if this node is not the leader.
func newCommitIndexNotice(r *replica, t raft.Transport) *commitIndexNotice {
	term := r.raft.CurrentTerm()
	leads := r.isLeader()
	index, entryTerm := r.machine.lastApplied()
	if !leads || r.raft.CurrentTerm() != term || index == 0 {
		return nil
	}
	return &commitIndexNotice{term, index, entryTerm, string(r.self), t.EncodePeer(r.self, t.LocalAddr())}
}

func (n *commitIndexNotice) request() *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{
		RPCHeader:         raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.Leader), Addr: n.Address},
		Term:              n.Term,
		PrevLogEntry:      n.Index,
		PrevLogTerm:       n.EntryTerm,
		LeaderCommitIndex: n.Index,
	}
}

// awaitApplied waits until this node has applied index. notice is nil if the leader runs an older
// release, which sends a separate message.
func (c *forwarder) awaitApplied(ctx context.Context, index uint64, notice *commitIndexNotice) error {
	pause := time.Millisecond
	for try := 0; notice != nil && notice.Index >= index && try < maxNoticeAttempts && c.replica.machine.applied.current() < index; try++ {
		response, err := c.injectRPC(ctx, notice.request())
		if err != nil {
			break // Raft is busy and will learn the index from the leader
		}
		if appendResponse, ok := response.(*raft.AppendEntriesResponse); ok && appendResponse.Success {
			break
		}
		sleep(ctx, pause) // the entry has not arrived yet
		pause *= 2
	}
	return c.replica.machine.applied.wait(ctx, index)
}
