package integrations

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// An egressClient makes the requests that a handler waits for: relayed deliveries and test
// messages.
type egressClient struct {
	hosts   func() egress.Allowlist
	client  *http.Client
	SmtpTLS *tls.Config // for tests; nil: the system's root certificates
}

// NewEgressClient returns a client that may call only the given hosts. Nil allows none.
func NewEgressClient(hosts func() egress.Allowlist) egressClient {
	if hosts == nil {
		hosts = func() egress.Allowlist { return egress.Allowlist{} }
	}
	return egressClient{hosts: hosts, client: egress.NewClient(hosts, nil)}
}

// NewOutboundTransport returns the network for the leader's messages and for test messages. Both must
// store a rotated refresh token, because the provider may revoke the one that they used.
func NewOutboundTransport(keys *keyring.Keyring, cluster leaderloop.Proposer, client *http.Client, hosts func() egress.Allowlist) outbound.Transport {
	return outbound.Transport{
		Client:    client,
		Hosts:     hosts,
		Vault:     NewRefreshTokenVault(keys, cluster),
		PublicURL: func() string { return cluster.Latest().Settings.Public.URL },
		DecryptSecret: func(c store.Connector, name string) (string, error) {
			return DecryptConnectorSecret(keys, c, name, cluster.Latest().NowMs)
		},
	}
}

// leaderProposer is a Cluster as a leaderloop.Proposer.
type leaderProposer struct{ rest.Cluster }

// Latest implements leaderloop.Proposer.
func (s leaderProposer) Latest() *store.State { return s.View(s.Applied()) }

// A sendFailureView is a connector's latest failure to send a message.
type sendFailureView struct {
	Reason string           `json:"reason"` // The error code, such as `unauthorized`, `not_allowed` or `window_closed`.
	Detail string           `json:"detail"` // A human-readable description of the error, and what to do.
	Since  render.Timestamp `json:"since"`  // When sending began to fail.
}

func viewSendFailure(v *store.State, c store.Connector) *sendFailureView {
	status := v.PollCursors.ByStream(c.Handle, outbound.StatusStream)
	if status.Reason == "" || !c.SendsReplies() && store.ChannelOfNotifierKind(c.Kind) == 0 {
		return nil
	}
	return &sendFailureView{status.Reason, status.Detail, render.FormatTimestamp(status.FailedMs)}
}

// checkCanSend adds what keeps a channel from relaying deliveries or sending assignment
// messages to the result of a test.
func (h *Handlers) checkCanSend(t ConnectorTest) {
	if why := h.whyRelayFails(t.API, t.Connector); why != "" {
		t.addProblem(CodeRelayFailed, "relay_url", "%s", why)
	}
	if why := outbound.WhyCannotSend(t.Connector, time.Now().UnixMilli(), h.Egress.hosts().Allows); why != "" && t.Connector.SendsReplies() {
		t.addProblem("not_set_up", store.MessageSetting, "to send assignment messages, the connector %s", why)
	}
}

// CheckNotifier checks a notifier's settings and, if an agent is named, sends a test message.
func (h *Handlers) CheckNotifier(t ConnectorTest, v *store.State, to store.AgentID) error {
	agent, known := v.Agents.ByID(to)
	if to != "" && !known {
		return rest.ValidationProblem(strictjson.BodyError("/agent", "unknown_reference", fmt.Sprintf("there is no agent %q", strictjson.TruncateInput(string(to)))))
	}
	t.Connector = outbound.WithDefaultConsole(v, t.Connector)
	nowMs := time.Now().UnixMilli()
	guide, _ := setupguide.ForKind(t.Connector.Kind)
	for _, value := range guide.WithSettings(map[string]string{outbound.AuthSetting: t.Connector.Setting(outbound.AuthSetting)}).Values {
		switch {
		case value.Requirement != setupguide.Required:
		case value.Secret && len(t.Connector.SecretsAt(value.Name, nowMs)) == 0:
			t.addProblem(codeNoSecret, value.Name, "%s is not set: enter %s", value.Name, value.Where)
		case !value.Secret && t.Connector.Setting(value.Name) == "":
			t.addProblem("not_set_up", value.Name, "%s is not set: enter %s", value.Name, value.Where)
		}
	}
	if v.Settings.Outgoing.IsPaused() {
		t.addProblem("paused", "", "outgoing requests are paused; run rondo resume")
	}
	t.View.Explanation = "No test message was sent."
	if len(t.View.Missing) > 0 {
		return nil
	}
	if to == "" && t.Connector.Kind == store.SMTPKind {
		if f := h.checkMailServer(t.Request.Ctx, t.API, t.Connector); f != nil {
			t.addProblem("not_sent", "", "%s", f.Error())
			return nil
		}
		t.View.Explanation = "The mail server accepts the connection and the sender. Name an agent to send a test message."
		return nil
	}
	if to == "" {
		t.View.Explanation = "The settings are complete. Name an agent to send a test message."
		return nil
	}
	network := NewOutboundTransport(t.Keys, leaderProposer{t.Cluster}, h.Egress.client, h.Egress.hosts)
	network.TLS = h.Egress.SmtpTLS
	if f := network.SendTest(t.Request.Ctx, t.Connector, agent); f != nil {
		t.addProblem("not_sent", "", "%s", f.Error())
		return nil
	}
	t.View.Explanation = fmt.Sprintf("A test message was sent to agent %s.", agent.ID)
	return nil
}
