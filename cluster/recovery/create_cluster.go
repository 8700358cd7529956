package recovery

import (
	"errors"
	"io"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// ErrDirectoryChanged means that a node has run in the data directory since it was read.
var ErrDirectoryChanged = errors.New("the node has run since its data directory was read: stop it and try again")

// CreateCluster turns s's data directory into that of the first node of a new cluster with s's state.
// The node keeps its id, and address is its advertised cluster address. The old content is moved
// to the subdirectory kept. The nodes in removed stay removed. s must not be used afterwards.
func (s *SurvivingNodeData) CreateCluster(clusterID, address string, removed ...store.Node) (kept string, err error) {
	fsm.ResetAsNewCluster(s.State, clusterID)
	for _, row := range removed {
		s.State.Nodes.Put(row)
	}
	return storage.ReplaceDataDirectory(s.dir, storage.ClusterSeed{
		NodeID: s.NodeID, ClusterID: clusterID, Address: address,
		Index: s.State.Index, Term: max(s.State.Term, s.Term),
		Write: func(w io.Writer) error { return archive.Write(w, s.State) },
		CheckUnchanged: func() error {
			now, err := fingerprintDir(s.dir)
			if err == nil && now != s.fingerprint {
				err = ErrDirectoryChanged
			}
			return err
		},
	})
}
