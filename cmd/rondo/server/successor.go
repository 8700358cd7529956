package server

import (
	"cmp"
	"errors"
	"path/filepath"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// errClusterReplaced restarts the node within its process, because not every node has a supervisor.
var errClusterReplaced = errors.New("the node's cluster was replaced")

// followSuccessor moves a starting node to the cluster that replaced its own, if that loses nothing, or where
// an operator has decided.
// After a failure the node still starts, so that it can raise its alert and tell the other members.
func followSuccessor(o cluster.NodeOptions) {
	kept, err := recovery.PrepareDirectory(o.DataDir, o.Self.Cluster)
	switch {
	case err != nil:
		o.Logger.Error("failed to move this node to another cluster; correct the cause and restart this node", "error", err)
	case kept != "":
		o.Logger.Info("following the new cluster, which has all events of this node", "old_data", filepath.Join(o.DataDir, kept))
	}
}

// NewSuccessor describes a cluster that continues from s, with the configured node as its first.
func NewSuccessor(c Config, s *store.State) recovery.Successor {
	founder := store.Node{ID: store.NodeID(c.NodeID), Cluster: cmp.Or(c.Cluster.Advertise, c.Cluster.Listen), Region: c.Region, Zone: c.Zone}
	return recovery.Successor{Succession: fsm.Succession{Founder: founder}, DataDir: c.DataDir, RemovedNodes: RemovedNodesToExclude(c, s)}
}

// LoadClusterTLS returns the TLS options with which a command calls other nodes on behalf of the
// configured one, or nil if the cluster port has no TLS.
func LoadClusterTLS(c Config) (*wire.TLS, error) {
	certificates, err := loadPortCertificates(c, hclog.NewNullLogger())
	return certificates.clusterTLS(), err
}
