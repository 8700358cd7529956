package httpapi

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/httpapi/egress"
)

// integrationsState is what this package keeps for one node.
type integrationsState struct {
	egress   egressClient
	activity connectorActivity
	metrics  *deliveryMetrics // nil: no metrics
}

func integrationsStateOf(a *api) *integrationsState { return stateOf[integrationsState](a) }

// setUpIntegrations must be called once, before a serves requests. hosts returns the hosts that
// handlers may call. hosts and registry may be nil.
func setUpIntegrations(a *api, hosts func() egress.Hosts, registry *prometheus.Registry) error {
	s := integrationsStateOf(a)
	s.egress = newEgressClient(hosts)
	if registry == nil {
		return nil
	}
	s.metrics = newDeliveryMetrics()
	return registerMetrics(registry, s.metrics.deliveries, s.metrics.arrived, s.metrics.unread)
}
