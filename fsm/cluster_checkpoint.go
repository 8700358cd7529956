package fsm

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// maxCheckpointReports limits the reports per checkpoint. No cluster has this many nodes.
const maxCheckpointReports = 64

// BeginCheckpoint starts a checkpoint at its own entry, replacing the previous one. The leader
// proposes it every few minutes.
type BeginCheckpoint struct{}

// Validate implements Command.
func (BeginCheckpoint) Validate() error { return nil }

func (BeginCheckpoint) apply(tx *Tx) (store.Result, error) {
	tx.Checkpoint = store.Checkpoint{Index: tx.Index, StartedMs: tx.NowMs}
	return store.Result{Created: true, Subject: store.ResourceRef{Kind: store.ResourceNode}}, nil
}

// ReportCheckpoint reports a node's hash. It is ignored if a later checkpoint has started.
type ReportCheckpoint struct {
	// The id of the reporting node.
	Node store.NodeID `json:"node" cbor:"1,keyasint"`
	// The Raft index of the checkpoint.
	Index uint64 `json:"index" cbor:"2,keyasint"`
	// The digest of the node's state at that index.
	Hash [32]byte `json:"hash" cbor:"3,keyasint"`
}

// Validate implements Command.
func (c ReportCheckpoint) Validate() error {
	var check store.Validator
	check.CheckID("/node", string(c.Node))
	return check.Err()
}

func (c ReportCheckpoint) apply(tx *Tx) (store.Result, error) {
	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceNode}}
	if c.Index != tx.Checkpoint.Index {
		return result, nil
	}
	list := tx.Checkpoint.Reports
	at, known := slices.BinarySearchFunc(list, c.Node, func(r store.CheckpointReport, id store.NodeID) int { return cmp.Compare(r.Node, id) })
	if !known && len(list) >= maxCheckpointReports {
		return store.Result{}, store.Reject(store.Invalid, "too many reports for this checkpoint: %d nodes have already reported", len(list))
	}
	list = slices.Clone(list) // shared with clones of the state
	if known {
		list[at].Hash = c.Hash
	} else {
		list = slices.Insert(list, at, store.CheckpointReport{Node: c.Node, Hash: c.Hash})
	}
	tx.Checkpoint.Reports = list
	result.Created = !known
	return result, nil
}

// DigestsAreComparable reports whether equal logs guarantee equal digests on all nodes. That requires all
// nodes to run the same version, at a feature level that does not hash rejection texts.
func DigestsAreComparable(s *store.State) bool {
	versions := map[string]bool{}
	for row := range s.Nodes.All() {
		if !row.Removed {
			versions[row.Version] = true
		}
	}
	return s.Has(feature.NumberedRejections) && len(versions) == 1
}

// StateDigest returns the SHA-256 of the tables and metadata of s in snapshot format. Rejection texts
// are excluded, because versions may word them differently. Records are covered by the hash
// chain. It takes about as long as writing a snapshot, and can run on a clone while the original
// state advances.
func StateDigest(s *store.State) (hash [32]byte) {
	sum := sha256.New()
	buffered := bufio.NewWriterSize(sum, 64<<10)
	out := store.NewSnapshotWriter(buffered)
	store.WriteTables(&out, s, idempotencyRowsWithoutMessages(s.Keys.SnapshotRows()))
	_ = buffered.Flush() // writing to a hash cannot fail
	sum.Sum(hash[:0])
	return hash
}
