package integrations

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/mailbox"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// A pollingView is the status of a mailbox or ticket system that Rondo polls.
type pollingView struct {
	State    string           `json:"state"`     // The result of the latest poll. `starting` means that there was none since the connector was last changed, and `paused` that outgoing requests are paused.
	Reason   *string          `json:"reason"`    // The error code if the state is `failing`.
	Detail   *string          `json:"detail"`    // A human-readable description of the error, and what to do.
	FailedAt render.Timestamp `json:"failed_at"` // When polls began to fail.
	Folders  []string         `json:"folders"`   // The folders that are read, with the sent folder last if there is one.

	// For GitHub, GitLab and Gitea: the number of unassigned issues from before the connection, which only an import with
	// `share_out` routes. It is updated every five minutes. Omitted if there are none.
	LeftToImport int `json:"left_to_import,omitempty"`
}

func viewMailboxPolling(v *store.State, c store.Connector) *pollingView {
	if !mailbox.IsPolled(c.Kind) || c.Removed {
		return nil
	}
	s := mailbox.StatusOf(v, c)
	return &pollingView{s.State, render.OrNull(s.Reason), render.OrNull(s.Detail), render.FormatTimestamp(s.FailedMs), s.Folders, 0}
}

// testMailbox reports the leader's latest poll and routes a sample email. It does not contact the
// mail server, because only the leader's connection matters.
func testMailbox(t ConnectorTest, channel connectors.Mailbox, sample string) error {
	now := time.Now()
	guide, _ := setupguide.ForKind(t.Connector.Kind)
	settings, secrets := mailbox.RequiredSettingsAndSecrets(t.Connector.Kind, t.Connector.Setting)
	for _, name := range settings {
		if value, _ := guide.Value(name, false); t.Connector.Setting(name) == "" {
			t.addProblem(string(connectors.NotConfigured), name, "%s is not set: enter %s", name, value.Where)
		}
	}
	for _, name := range secrets {
		if value, _ := guide.Value(name, true); len(t.Connector.SecretsAt(name, now.UnixMilli())) == 0 {
			t.addProblem(codeNoSecret, name, "%s is not set: enter %s", name, value.Where)
		}
	}
	switch status := mailbox.StatusOf(t.Cluster.View(0), t.Connector); {
	case len(t.View.Missing) > 0:
	case status.State == mailbox.Starting:
		t.addProblem("not_polled", "", "the mailbox has not been polled since the connector was changed; test again in a few seconds")
	case status.State == mailbox.Paused:
		t.addProblem("paused", "", "outgoing requests are paused, so the mailbox is not polled; run rondo resume")
	case status.State == mailbox.Failing:
		t.addProblem(status.Reason, "", "%s", status.Detail)
	}
	header := []byte(sample)
	if sample == "" {
		header = connectors.SampleDelivery(channel.Email, "", now).Body
	}
	e := channel.Event(connectors.Mail{Header: header, Received: now})
	if e.Kind == connectors.Unknown {
		t.addProblem("not_understood", "", "the sample is not an email from or to a customer; use the raw message with its headers")
	}
	t.View.Events = append(t.View.Events, viewProviderEvent(t.Connector, e))
	return t.applyEvents([]connectors.Event{e})
}
