package integrations

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// MaxUnknownTypes bounds the cardinality of the type label, whose values providers choose.
const MaxUnknownTypes = 50

// otherTypes is the label value for types beyond that limit.
const otherTypes = "other"

// A deliveryMetrics counts incoming deliveries.
type deliveryMetrics struct {
	deliveries     *prometheus.CounterVec
	receivedEvents *prometheus.CounterVec
	unknownEvents  *prometheus.CounterVec
	types          *unknownEventTypeLabels
}

type unknownEventTypeLabels struct {
	mu    sync.Mutex
	known map[[2]string]bool // kind of connector and type
}

func newDeliveryMetrics() *deliveryMetrics {
	return &deliveryMetrics{
		deliveries: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rondo_connector_deliveries_total",
			Help: "Incoming deliveries from messaging providers, by connector, connector kind and result (taken, or the rejection reason).",
		}, []string{"connector", "kind", "result"}),
		receivedEvents: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rondo_connector_events_total",
			Help: "Events received from messaging providers, by connector kind and event kind (unknown if this version does not recognise it).",
		}, []string{"kind", "event"}),
		unknownEvents: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "rondo_connector_unknown_events_total",
			Help: "Provider events that this version does not recognise, by connector kind and the provider's event type (other after 50 distinct types).",
		}, []string{"kind", "type"}),
		types: &unknownEventTypeLabels{known: map[[2]string]bool{}},
	}
}

// deliveryResults are the values of the label result.
var deliveryResults = []string{
	"taken", "busy", "body_incomplete", "body_too_large", "not_committed",
	rest.CodeInternal, rest.CodeNoSecretKey, rest.CodeTooBusy, CodeRelayFailed, codeFormRateLimited,
	string(connectors.NotConfigured), string(connectors.WrongMethod), string(connectors.NotSigned), string(connectors.WrongSignature),
	string(connectors.StaleTimestamp), string(connectors.Unreadable), string(connectors.Spam),
}

// A deliveryCollector exports every result of every connector from 0. Prometheus sees no increase in a series that
// starts at 1, so a quiet connector could reject all its messages without an alert.
type deliveryCollector struct {
	*prometheus.CounterVec
	cluster rest.Cluster
}

// Collect implements prometheus.Collector.
func (d deliveryCollector) Collect(to chan<- prometheus.Metric) {
	for c := range d.cluster.View(0).Connectors.Active() {
		if store.ChannelOfNotifierKind(c.Kind) != 0 {
			continue // it receives no deliveries
		}
		for _, result := range deliveryResults {
			d.WithLabelValues(string(c.ID), c.Kind, result)
		}
	}
	d.CounterVec.Collect(to)
}

// isPageVisit reports whether a browser, link preview or uptime monitor has merely opened a connector's URL. A provider
// that is wrongly set to GET differs: it puts the message in the query, and does not ask for HTML.
func isPageVisit(r *http.Request) bool {
	isRead := r.Method == http.MethodGet || r.Method == http.MethodHead
	return isRead && (r.URL.RawQuery == "" || strings.HasPrefix(r.Header.Get("Accept"), "text/html"))
}

// countDelivery counts a delivery.
func (m *deliveryMetrics) countDelivery(c store.Connector, result string) {
	if result == string(connectors.EmptyForm) || result == string(connectors.ContactBlocked) {
		result = string(connectors.Spam) // bots send these to any public form, and spam raises no alert
	}
	if !slices.Contains(deliveryResults, result) {
		result = "not_committed" // the cluster was unavailable; a series of its own would start at 1
	}
	if m != nil {
		m.deliveries.WithLabelValues(string(c.ID), c.Kind, result).Inc()
	}
}

// countProviderEvent counts an event of a delivery.
func (m *deliveryMetrics) countProviderEvent(c store.Connector, e connectors.Event) {
	if m == nil || e.Kind == connectors.Ignored { // the connector counts those by reason
		return
	}
	m.receivedEvents.WithLabelValues(c.Kind, string(e.Kind)).Inc()
	if e.Kind == connectors.Unknown {
		m.unknownEvents.WithLabelValues(c.Kind, m.types.labelFor(c.Kind, e.Type)).Inc()
	}
}

// labelFor returns the label value for a type: the type itself, or otherTypes once the limit is
// reached.
func (t *unknownEventTypeLabels) labelFor(kind, word string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	key := [2]string{kind, word}
	if !t.known[key] && len(t.known) >= MaxUnknownTypes {
		return otherTypes
	}
	t.known[key] = true
	return word
}
