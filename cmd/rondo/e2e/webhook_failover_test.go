package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestWebhookFailover checks that a webhook gets every subscribed event, under one id and in order per
// conversation, even though leaders are killed and its server sometimes fails.
func TestWebhookFailover(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw" //nolint:gosec // the example of the Standard Webhooks
	r := newWebhookReceiver(t, secret)
	c := startDevWithEnv(t, []string{"RONDO_WEBHOOK_HOSTS=" + strings.TrimPrefix(r.URL, "http://")})
	c.nodeAt(1).requestWithRetry(t, "PUT", "/v1/webhooks/crm", fmt.Sprintf(`{"name":"CRM","url":"%s/rondo","secret":%q,"types":["conversation.opened","conversation.assigned","conversation.closed"]}`, r.URL, secret)).
		want(t, http.StatusCreated, `{"id":"crm","warnings":[]}`)
	w := startLoadWriter(t, c.nodes, "h.", writerPause)
	for range 2 {
		w.awaitMoreAcks(t, acksBetween)
		t.Logf("killed the leader, %s", c.killLeader(t))
	}
	w.awaitMoreAcks(t, acksBetween)
	for _, a := range w.finish(t) {
		c.nodeAt(len(a.conversation)).requestWithRetry(t, "POST", "/v1/conversations/"+a.conversation+"/close", `{}`).want(t, http.StatusOK, `{}`)
	}

	want := c.nodeAt(0).listEvents(t, "conversation.opened", "conversation.assigned", "conversation.closed")
	eventually(t, "all events are sent", func() error {
		if got := len(r.stats().accepted); got < len(want) {
			return fmt.Errorf("%d of %d", got, len(want))
		}
		return nil
	})
	got := r.stats()
	t.Logf("%d events, %d of them refused at first, %d taken again", len(got.accepted), got.rejected, got.repeats)
	byConversation := func(list []eventSummary) map[string][]eventSummary {
		all := map[string][]eventSummary{}
		for _, event := range list {
			all[event.Subject] = append(all[event.Subject], event)
		}
		return all
	}
	received := byConversation(got.accepted)
	for subject, events := range byConversation(want) {
		if !slices.Equal(received[subject], events) {
			t.Errorf("%s was told as %v, want %v", subject, received[subject], events)
		}
	}
	if len(got.accepted) != len(want) || len(got.problems) > 0 || got.rejected == 0 {
		t.Errorf("%d events, want %d; %d refused; wrong: %q", len(got.accepted), len(want), got.rejected, got.problems)
	}
}

// listEvents returns all events of the given types from the API.
func (n nodeClient) listEvents(t *testing.T, types ...string) (list []eventSummary) {
	t.Helper()
	n.requestWithRetry(t, "PUT", "/v1/agents/the-end", `{"name":"End"}`).want(t, http.StatusCreated, `{}`)
	reported := startProcess(t, "rondo events", nil, rondoBinary, "events", "-o", "json", "--after", "0", "--server", n.url)
	reported.stdout.awaitMatch(t, reported, `"subject":"agents/the-end"`)
	for line := range strings.Lines(reported.stdout.String()) {
		var event eventSummary
		if err := json.Unmarshal([]byte(line), &event); err == nil && slices.Contains(types, event.Type) {
			list = append(list, event)
		}
	}
	return list
}
