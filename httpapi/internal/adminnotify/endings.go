package adminnotify

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
)

// The list of problems alone does not say whether something works again. A webhook also leaves it by being turned off,
// and a repaired notifier stays on it until its next retry.

// A Subject is the resource that has a problem.
type Subject struct {
	Kind string `json:"kind"`
	ID   string `json:"id,omitempty"`
}

func (s Subject) isOffOrDeleted(v *store.State) bool {
	switch s.Kind {
	case "webhook":
		webhook, exists := v.Webhooks.ByID(store.WebhookID(s.ID))
		return !exists || webhook.DisabledReason == store.DisabledManually
	case "connector":
		_, exists := v.Connectors.ByID(store.ConnectorID(s.ID))
		return !exists
	}
	return false
}

// planMessage is schedule.plan for one notifier, with the true ending of each problem.
func (n *Notifier) planMessage(v *store.State, notifier store.Connector, reports []notifiedProblem) (m message, after []notifiedProblem) {
	status := v.PollCursors.ByStream(notifier.Handle, outbound.StatusStream)
	hasNewCause := func(r notifiedProblem) bool {
		return r.RecoveredFrom != "" && status.Reason != "" && status.Reason != r.RecoveredFrom
	}
	m, after = n.schedule.plan(slices.DeleteFunc(slices.Clone(reports), hasNewCause))
	m.separateAbandoned(v)
	if status.Reason == "" || status.Reason != n.outageReasons[notifier.ID] {
		delete(n.outageReasons, notifier.ID)
		return m, after
	}
	own := Subject{Kind: "connector", ID: string(notifier.ID)}
	at := slices.IndexFunc(m.news, func(p Problem) bool { return p.Subject == own && p.Code == "connector_failing" })
	if at < 0 {
		return m, after
	}
	for i := range after {
		if after[i].Key == m.news[at].Key {
			after[i].RecoveredFrom = status.Reason
			after[i].Supersedes = nil // notifications that stay undelivered are news
		}
	}
	m.news = slices.Delete(m.news, at, at+1)
	m.recovered = cmp.Or(status.Detail, status.Reason)
	return m, after
}

func (m *message) separateAbandoned(v *store.State) {
	var repaired []notifiedProblem
	for _, r := range m.ended {
		if r.Subject.isOffOrDeleted(v) {
			m.abandoned = append(m.abandoned, r)
		} else {
			repaired = append(repaired, r)
		}
	}
	m.ended = repaired
}
