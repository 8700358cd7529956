package server

import (
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors/calendar"
	"github.com/rondohq/rondo/httpapi/egress"
)

// newCalendarSync returns the job that syncs agents' calendars while this node is the leader.
func newCalendarSync(c Config, hosts func() egress.Hosts, group *cluster.Group, keys *keyring.Keys, logger hclog.Logger) *calendar.Keeper {
	return calendar.New(calendar.Options{
		Cluster: leaderAdapter{group, store.NodeID(c.NodeID)}, Client: egress.NewClient(hosts, nil), Logger: logger.Named("calendars"),
		Open: func(agent store.Agent) (string, error) { return httpapi.CalendarAddress(keys, agent) },
	})
}
