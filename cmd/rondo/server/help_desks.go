package server

import (
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors/desksync"
	"github.com/rondohq/rondo/httpapi/egress"
)

// newHelpDeskSync returns the job that syncs help desks while this node is the leader.
func newHelpDeskSync(c Config, hosts egress.Hosts, group *cluster.Group, keys *keyring.Keys, logger hclog.Logger) *desksync.Keeper {
	at := leaderAdapter{group, store.NodeID(c.NodeID)}
	missed := httpapi.Missed(&backend{group: group})
	return desksync.New(desksync.Options{
		Cluster: at, Hosts: hosts, Logger: logger.Named("help-desks"),
		Read: httpapi.ReadAddresses,
		Open: func(connector store.Connector, name string) (string, error) {
			return httpapi.ConnectorSecret(keys, connector, name, at.Latest().NowMs)
		},
		Receive: missed,
	})
}
