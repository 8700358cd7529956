package httpapi

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/mailbox"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
)

// A pollingView is the status of a mailbox that Rondo polls.
type pollingView struct {
	State    string    `json:"state"`     // The result of the latest poll. `starting` means that there was none since the connector was last changed, and `paused` that outgoing requests are paused.
	Reason   *string   `json:"reason"`    // The error code if the state is `failing`.
	Detail   *string   `json:"detail"`    // A human-readable description of the error, and what to do.
	FailedAt timestamp `json:"failed_at"` // When polls began to fail.
	Folders  []string  `json:"folders"`   // The folders that are read, with the sent folder last if there is one.
}

func viewPolling(v *store.State, c store.Connector) *pollingView {
	if !mailbox.Polled(c.Kind) || c.Removed {
		return nil
	}
	s := mailbox.StatusOf(v, c)
	return &pollingView{s.State, orNull(s.Reason), orNull(s.Detail), formatTimestamp(s.FailedMs), s.Folders}
}

// testMailbox reports the leader's latest poll and routes a sample email. It does not contact the
// mail server, because only the leader's connection matters.
func testMailbox(t connectorTest, channel connectors.Mailbox, sample string) error {
	now := time.Now()
	guide, _ := setupguide.To(t.connector.Kind)
	settings, secrets := mailbox.Required(t.connector.Kind, t.connector.Setting)
	for _, name := range settings {
		if value, _ := guide.Value(name, false); t.connector.Setting(name) == "" {
			t.addProblem(string(connectors.NotSetUp), name, "%s is not set: enter %s", name, value.Where)
		}
	}
	for _, name := range secrets {
		if value, _ := guide.Value(name, true); len(t.connector.SecretsAt(name, now.UnixMilli())) == 0 {
			t.addProblem(codeNoSecret, name, "%s is not set: enter %s", name, value.Where)
		}
	}
	switch status := mailbox.StatusOf(t.cluster.View(0), t.connector); {
	case len(t.view.Missing) > 0:
	case status.State == mailbox.Starting:
		t.addProblem("not_polled", "", "the mailbox has not been polled since the connector was changed; test again in a few seconds")
	case status.State == mailbox.Paused:
		t.addProblem("paused", "", "outgoing requests are paused, so the mailbox is not polled; run rondo resume")
	case status.State == mailbox.Failing:
		t.addProblem(status.Reason, "", "%s", status.Detail)
	}
	header := []byte(sample)
	if sample == "" {
		header = connectors.Sample(channel.Email, "", now).Body
	}
	e := channel.Event(connectors.Mail{Header: header, Received: now})
	if e.Kind == connectors.Unknown {
		t.addProblem("not_understood", "", "the sample is not an email from or to a customer; use the raw message with its headers")
	}
	t.view.Events = append(t.view.Events, viewProviderEvent(t.connector, e))
	return t.applyEvents([]connectors.Event{e})
}
