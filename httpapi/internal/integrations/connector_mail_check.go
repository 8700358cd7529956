package integrations

import (
	"context"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// mailCheckTimeout is below the five seconds after which the TypeScript client repeats a write.
const mailCheckTimeout = 4 * time.Second

// withMailCheck wraps a write, so that its response warns of a mail notifier that cannot send. The notifier is saved
// anyway, because its server may be down only for the moment.
func (h *Handlers) withMailCheck(act rest.Action) rest.Action {
	handle := act.Handler
	act.Handler = func(a *rest.API, c *rest.Request) (rest.Response, error) {
		response, err := handle(a, c)
		view, _ := response.Body.(connectorView)
		if err != nil || a.IsDryRun() || view.Kind != store.SMTPKind || view.Settings[outbound.ServerSetting] == "" {
			return response, err
		}
		ctx, cancel := context.WithTimeout(c.Ctx, mailCheckTimeout)
		defer cancel()
		v := a.Cluster.View(0)
		notifier, _ := v.Connectors.ByID(view.ID)
		if v.Settings.Outgoing.IsPaused() {
			detail := "the mail server was not checked, because outgoing requests are paused"
			view.Warnings = append(view.Warnings, render.WarningView{Code: "mail_not_checked", Detail: detail})
		} else if failure := h.checkMailServer(ctx, a, notifier); failure != nil {
			detail := "cannot send email through " + view.Settings[outbound.ServerSetting] + ": " + failure.Error()
			if ctx.Err() != nil {
				detail += "; the check ended after four seconds, so test the connector, which waits longer"
			}
			view.Warnings = append(view.Warnings, render.WarningView{Code: "mail_check_failed", Detail: detail})
		}
		response.Body = view
		return response, nil
	}
	return act
}

// checkMailServer connects, signs in and names the sender, but sends nothing.
func (h *Handlers) checkMailServer(ctx context.Context, a *rest.API, notifier store.Connector) *provider.Failure {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout*3/4) // the response must still arrive
	defer cancel()
	network := NewOutboundTransport(a.Keys, leaderProposer{a.Cluster}, h.Egress.client, h.Egress.hosts)
	network.TLS = h.Egress.SmtpTLS
	return network.CheckNotifier(ctx, notifier, "")
}

// warnOfDeletedNotifier says which messages have stopped with the deletion of a connector of the given kind.
func warnOfDeletedNotifier(v *store.State, kind string) []render.WarningView {
	channel, remaining := store.ChannelOfNotifierKind(kind), v.NotifierChannels()
	if channel == 0 || remaining&channel != 0 {
		return nil
	}
	detail := "notifications are no longer sent to Slack"
	if kind == store.SMTPKind {
		detail = "notifications, invitations and password reset links are no longer emailed"
	}
	if remaining == 0 {
		detail += ", and admins are not told of problems"
	}
	return []render.WarningView{{Code: "notifications_stop", Detail: detail + "; to restore them, create another " + kind + " connector"}}
}
