package server

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/egress"
)

// secretsKeyFile is the file in the data directory that holds the encryption key for connector
// and webhook secrets. Snapshots and backups do not include it.
const secretsKeyFile = "secrets.key"

// secretsKeyring holds the secrets key and the peers that it is shared with.
type secretsKeyring struct{ httpapi.Trust }

func loadSecretsKeyring(c Config) (t secretsKeyring, err error) {
	var errKeys error
	t.Keys, errKeys = keyring.Load(filepath.Join(c.DataDir, secretsKeyFile))
	t.OpenID, err = c.OIDC.newProvider()
	return t, errors.Join(err, errKeys)
}

// withPeers adds the other nodes as peers.
func (t secretsKeyring) withPeers(
	node *cluster.Node, config *reloader, floating *floatingAddress, hosts func() egress.Allowlist,
) httpapi.Trust {
	t.Hosts, t.Authority = hosts, newJoinAuthority(config, node)
	t.AdminHosts = func(v *store.State) bool { return config.current.Load().allowsAdminHosts(v.FoundedAt) }
	t.Neighbours = peerAdapter{node.Group(), store.NodeID(config.initial.NodeID)}
	if t.OpenID != nil {
		t.OpenID.PublicURL = func() string { return node.Group().Latest().Settings.Public.URL }
	}
	t.Neighbours = publicSetupPeers{t.Neighbours, node.Group(), config, floating}
	return t.Trust
}

// peerAdapter gives the API access to the other nodes.
type peerAdapter struct {
	group *cluster.Group
	self  store.NodeID
}

var _ httpapi.Neighbours = peerAdapter{}

// Self implements httpapi.Neighbours.
func (n peerAdapter) Self() store.NodeID { return n.self }

// Others implements httpapi.Neighbours.
func (n peerAdapter) Others() []store.NodeID { return n.group.OtherNodes() }

// Ask implements httpapi.Neighbours.
func (n peerAdapter) Ask(ctx context.Context, node store.NodeID, request []byte) ([]byte, error) {
	return n.group.SendPeerRequest(ctx, node, request)
}

// Answer implements httpapi.Neighbours.
func (n peerAdapter) Answer(by func(ctx context.Context, request []byte) ([]byte, error)) {
	n.group.HandlePeerRequests(by)
}
