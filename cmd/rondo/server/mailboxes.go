package server

import (
	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/mailbox"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/egress"
)

// newMailboxPoller returns the job that polls mailboxes while this node is the leader.
func newMailboxPoller(c Config, hosts func() egress.Hosts, group *cluster.Group, keys *keyring.Keys, registry *prometheus.Registry, logger hclog.Logger) *mailbox.Keeper {
	at := leaderAdapter{group, store.NodeID(c.NodeID)}
	keeper := mailbox.New(mailbox.Options{
		Cluster: at, Hosts: hosts, Vault: httpapi.ConnectorVault(keys, at), Logger: logger.Named("mailboxes"),
		Taker: ingest.Taker{Cluster: &backend{group: group}, Read: httpapi.ReadAddresses},
		Open: func(connector store.Connector, name string) (string, error) {
			return httpapi.ConnectorSecret(keys, connector, name, at.Latest().NowMs)
		},
	})
	registry.MustRegister(keeper, retry.Collector(at.Latest))
	return keeper
}
