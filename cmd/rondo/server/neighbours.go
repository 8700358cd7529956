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

// trust holds the secrets key and the peers that it is shared with.
type trust struct{ httpapi.Trust }

func openTrust(c Config) (t trust, err error) {
	var errKeys error
	t.Keys, errKeys = keyring.Read(filepath.Join(c.DataDir, secretsKeyFile))
	t.OpenID, err = c.OIDC.provider()
	return t, errors.Join(err, errKeys)
}

// among adds the other nodes as peers.
func (t trust) among(node *cluster.Node, config *reloader, hosts func() egress.Hosts) httpapi.Trust {
	t.Hosts, t.Authority = hosts, authorityOf(config, node)
	t.AdminHosts = func(v *store.State) bool { return config.now.Load().obeysAdmins(v) }
	t.Neighbours = neighbours{node.Group(), store.NodeID(config.began.NodeID)}
	return t.Trust
}

// neighbours gives the API access to the other nodes.
type neighbours struct {
	group *cluster.Group
	self  store.NodeID
}

var _ httpapi.Neighbours = neighbours{}

// Self implements httpapi.Neighbours.
func (n neighbours) Self() store.NodeID { return n.self }

// Others implements httpapi.Neighbours.
func (n neighbours) Others() []store.NodeID { return cluster.OtherNodes(n.group) }

// Ask implements httpapi.Neighbours.
func (n neighbours) Ask(ctx context.Context, node store.NodeID, question []byte) ([]byte, error) {
	return cluster.Ask(ctx, n.group, node, question)
}

// Answer implements httpapi.Neighbours.
func (n neighbours) Answer(by func(ctx context.Context, question []byte) ([]byte, error)) {
	cluster.AnswerQuestions(n.group, by)
}
