package integrations

import (
	"errors"
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// EnableEmail sets a.SendEmail, which uses the first mail notifier.
func (h *Handlers) EnableEmail(a *rest.API) {
	a.SendEmail = func(v *store.State, send rest.EmailFunc) (bool, error) {
		network := NewOutboundTransport(a.Keys, leaderProposer{a.Cluster}, h.Egress.client, h.Egress.hosts)
		network.TLS = h.Egress.SmtpTLS
		for notifier := range v.Connectors.Active() {
			if notifier.Kind != store.SMTPKind {
				continue
			}
			if v.Settings.Outgoing.IsPaused() {
				return false, errors.New("outgoing requests are paused")
			}
			if failure := send(network, notifier); failure != nil {
				a.RequestNotifierCheck(a.Stopping, v.Leader)
				return false, fmt.Errorf("connector %s: %w", notifier.ID, failure)
			}
			return true, nil
		}
		return false, nil
	}
}
