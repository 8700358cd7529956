package wire

import (
	"errors"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// TestRaftSeesWhichEntriesWereSent checks that entries that did not fit are removed from the request, because
// Raft counts its entries as replicated. The follower must not be told to commit them either.
func TestRaftSeesWhichEntriesWereSent(t *testing.T) {
	from, to := newTestTransport(t, newTestListener(t, Options{NodeID: "cut-a"})), newTestTransport(t, newTestListener(t, Options{NodeID: "cut-b"}))
	received := make(chan *raft.AppendEntriesRequest, 1)
	go func() {
		rpc := <-to.Consumer()
		received <- rpc.Command.(*raft.AppendEntriesRequest)
		rpc.Respond(&raft.AppendEntriesResponse{Success: true}, nil)
	}()
	request := raft.AppendEntriesRequest{Term: 1, PrevLogEntry: 7, PrevLogTerm: 1, LeaderCommitIndex: 20}
	for i := range uint64(5) {
		request.Entries = append(request.Entries, &raft.Log{Index: 8 + i, Term: 1, Data: make([]byte, initialWindowBytes/2)})
	}
	if err := from.AppendEntries("cut-b", "", &request, &raft.AppendEntriesResponse{}); err != nil {
		t.Fatal(err)
	}
	got := <-received
	if len(got.Entries) != 2 || len(request.Entries) != 2 {
		t.Errorf("%d entries arrived and Raft counts %d, want 2 and 2", len(got.Entries), len(request.Entries))
	}
	if got.LeaderCommitIndex != 9 {
		t.Errorf("commit index %d, want 9, the last entry that was sent", got.LeaderCommitIndex)
	}
}

func TestDeposedLeaderSendsNothing(t *testing.T) {
	config, store := raft.DefaultConfig(), raft.NewInmemStore()
	config.LocalID, config.Logger = "deposed", hclog.NewNullLogger()
	if err := store.SetUint64([]byte("CurrentTerm"), 5); err != nil {
		t.Fatal(err)
	}
	_, unused := raft.NewInmemTransport("")
	r, err := raft.NewRaft(config, &raft.MockFSM{}, store, store, raft.NewInmemSnapshotStore(), unused)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Shutdown()
	from := newTestTransport(t, newTestListener(t, Options{NodeID: "deposed"}))
	from.raft = func() *raft.Raft { return r }
	request := raft.AppendEntriesRequest{Term: 4, PrevLogEntry: 7}
	if err := from.AppendEntries("nobody", "", &request, &raft.AppendEntriesResponse{}); !errors.Is(err, errDeposed) {
		t.Errorf("a request of term 4 in term 5: %v", err)
	}
}
