package server

import (
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/egress"
)

// newOutboundSender returns the job that sends assignment messages and notifications while this node
// is the leader.
func newOutboundSender(c Config, hosts func() egress.Hosts, group *cluster.Group, keys *keyring.Keys, logger hclog.Logger) *outbound.Sender {
	at := leaderAdapter{group, store.NodeID(c.NodeID)}
	return outbound.New(outbound.Options{Cluster: at, Logger: logger.Named("outbound"), Network: httpapi.SendingNetwork(keys, at, egress.NewClient(hosts, nil), hosts)})
}
