package httpapi

import (
	"context"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/integrations"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestWebhookTestResultOnIdleCluster checks that the result arrives on an idle cluster, where no other
// request causes a newer view to be built.
func TestWebhookTestResultOnIdleCluster(t *testing.T) {
	m := newFakeCluster(t)
	apply := func(command fsm.Command, key string) store.Outcome {
		t.Helper()
		out, _, err := m.Propose(t.Context(), fsm.NewItem(command, "system:node", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: key}))
		if err != nil || out.Rejection != nil {
			t.Fatal(err, out.Rejection)
		}
		return out
	}
	apply(fsm.PutWebhook{ID: "crm", Name: "CRM", URL: "https://crm.example.com/", Types: []string{"agent.changed"}, NewWebhookSecret: fsm.NewWebhookSecret{Given: store.EncryptedSecret("sealed")}}, "put")
	requested := apply(fsm.TestWebhook{Webhook: "crm"}, "test")
	d := rest.Applied{Outcome: requested, State: m.View(requested.Index)}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	seen := make(chan *store.State)
	go func() { seen <- integrations.AwaitWebhookTest(ctx, &rest.API{Cluster: m}, d) }()
	row, _ := d.State.Webhooks.ByID("crm")
	apply(fsm.ReportDeliveries{Term: d.State.Term, Webhooks: []fsm.DeliveryReport{{
		Webhook: row.Handle, Epoch: row.Epoch, Position: row.Position, Test: store.WebhookTest{Seq: requested.Seq, CompletedMs: 1, Status: 204},
	}}}, "report")
	if row, _ := (<-seen).Webhooks.ByID("crm"); row.Test.Status != 204 {
		t.Errorf("the call ends with %+v", row.Test)
	}
}
