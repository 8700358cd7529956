package drill

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
)

func (d *drill) webhookPath() string { return "/v1/webhooks/" + d.id }

// startReceiver subscribes to the assignments of the drill's inbox, and tests that the cluster reaches this machine.
func (d *drill) startReceiver(ctx, lasting context.Context) error {
	listener, err := net.Listen("tcp", d.receiver)
	if err != nil {
		return fmt.Errorf("--receiver: %w; use a free port at an address of this machine", err)
	}
	d.webhooks = workload.NewReceiver(0, d.elapsedUs, d.recordDelivery)
	path := "/" + rand.Text() // so that no stray request counts as a delivery
	mux := http.NewServeMux()
	mux.Handle("POST "+path, d.webhooks)
	server := &http.Server{Handler: mux, ReadTimeout: time.Minute}
	go func() { _ = server.Serve(listener) }()
	context.AfterFunc(lasting, func() { _ = server.Close() })

	request := object{"name": d.id, "url": "http://" + d.receiver + path, "inbox": d.id, "types": []string{"assignment.changed"}}
	var webhook struct{ Secret string }
	if err := d.send(ctx, http.MethodPut, d.webhookPath(), request, &webhook); err != nil {
		return fmt.Errorf("--receiver: %w", err)
	}
	if err := d.webhooks.SetSecret(webhook.Secret); err != nil || webhook.Secret == "" {
		return fmt.Errorf("the secret of webhook %s was lost; run the command again", d.id)
	}
	var test struct {
		Taken  bool
		Reason string
	}
	if err := d.send(ctx, http.MethodPost, d.webhookPath()+"/test", nil, &test); err != nil {
		return fmt.Errorf("--receiver: %w", err)
	}
	if !test.Taken {
		return fmt.Errorf("--receiver: the cluster cannot reach %s (%s); add it to webhook_hosts on every node, and open the port",
			d.receiver, cmp.Or(test.Reason, "no response"))
	}
	return nil
}

func (d *drill) recordDelivery(delivery history.Delivery) {
	var event struct{ Type string }
	if json.Unmarshal(delivery.Body, &event) != nil || event.Type != "webhook.test" {
		appendLocked(&d.recorder, &d.recorder.run.Deliveries, delivery)
	}
}

// awaitDeliveries waits until the given events have arrived, or delivery stalls. If the cluster may
// still deliver the rest, it says so. Otherwise they are missing, which the checker reports.
func (d *drill) awaitDeliveries(ctx context.Context, ids []string) (backlog string) {
	if !d.config.Webhook || len(ids) == 0 {
		return ""
	}
	for lastProgress := time.Now(); time.Since(lastProgress) < d.Timeout && ctx.Err() == nil; sleep.For(ctx, pollInterval) {
		before := len(ids)
		ids = slices.DeleteFunc(ids, d.webhooks.HasAccepted)
		if len(ids) < before {
			lastProgress = time.Now()
		}
		// A new leader may still be repeating events, and an unfinished repetition looks like a stale request.
		hadOneLeader := len(d.recorder.snapshot().Terms) == 1
		if len(ids) == 0 && hadOneLeader || d.hasNoBacklog(ctx) {
			return ""
		}
	}
	return "assignments were still waiting for the webhook; check that every node reaches --receiver, and after a restore run rondo resume"
}

func (d *drill) hasNoBacklog(ctx context.Context) bool {
	var webhook struct {
		Deliveries struct {
			Waiting int
			Exact   bool `json:"waiting_exact"`
		}
	}
	return d.get(ctx, d.webhookPath(), &webhook) == nil && webhook.Deliveries.Waiting == 0 && webhook.Deliveries.Exact
}
