package integrations

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// nodeState is what this package keeps for one node.
type nodeState struct {
	Egress   egressClient
	activity connectorActivity
	metrics  *deliveryMetrics // nil: no metrics
}

// StateOf returns what this package keeps for the node of a.
func StateOf(a *rest.API) *nodeState { return rest.PackageStateOf[nodeState](a) }

// SetUp must be called once, before a serves requests. hosts returns the hosts that
// handlers may call. hosts and registry may be nil.
func SetUp(a *rest.API, hosts func() egress.Allowlist, registry *prometheus.Registry) error {
	s := StateOf(a)
	s.Egress = NewEgressClient(hosts)
	if registry == nil {
		return nil
	}
	s.metrics = newDeliveryMetrics()
	return rest.RegisterMetrics(registry, s.metrics.deliveries, s.metrics.receivedEvents, s.metrics.unknownEvents)
}
