package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

const (
	webhookPath = "/v1/webhooks/receiver"

	// receiverFailurePercent is the share of webhook requests that fail while the nemesis runs.
	receiverFailurePercent = 30

	// deliveryStallTimeout is how long a run waits for the next missing assignment, once everything is healthy.
	deliveryStallTimeout = time.Minute
)

// serveReceiver serves webhook requests from the nodes until stop is called.
func serveReceiver(bed *testbed.Testbed, receiver *workload.Receiver) (stop func(), err error) {
	listener, err := net.Listen("tcp", bed.ReceiverAddress())
	if err != nil {
		return nil, fmt.Errorf("start the webhook receiver: %w", err)
	}
	server := &http.Server{Handler: receiver}
	go func() { _ = server.Serve(listener) }()
	return func() { _ = server.Close() }, nil
}

// createWebhook subscribes the receiver to all assignments.
func (a apiClient) createWebhook(ctx context.Context, bed *testbed.Testbed, receiver *workload.Receiver) error {
	ctx, cancel := context.WithTimeout(ctx, setUpTimeout)
	defer cancel()
	address := bed.URL(0) + webhookPath
	body := fmt.Appendf(nil, `{"name":"Receiver","url":"http://%s/","types":["assignment.changed"]}`, bed.ReceiverAddress())
	var webhook struct{ Secret string }
	err := retry(ctx, func() error {
		err := a.roundTrip(ctx, http.MethodPut, address, body, &webhook)
		if err == nil && webhook.Secret == "" { // the response to an earlier attempt was lost
			return a.roundTrip(ctx, http.MethodPost, address+"/exchange", []byte("{}"), &webhook)
		}
		return err
	})
	return errors.Join(err, receiver.SetSecret(webhook.Secret))
}

// awaitDeliveries waits until the receiver has the given events, or delivery stalls.
func awaitDeliveries(ctx context.Context, receiver *workload.Receiver, ids []string) {
	lastProgress := time.Now()
	for len(ids) > 0 && time.Since(lastProgress) < deliveryStallTimeout && sleep.For(ctx, pollInterval) == nil {
		before := len(ids)
		ids = slices.DeleteFunc(ids, receiver.HasAccepted)
		if len(ids) < before {
			lastProgress = time.Now()
		}
	}
}

// awaitEmptyBacklog waits until the leader has also repeated its predecessor's last deliveries, because an
// unfinished repetition looks like a stale request.
func (a apiClient) awaitEmptyBacklog(ctx context.Context, server string) {
	ctx, cancel := context.WithTimeout(ctx, deliveryStallTimeout)
	defer cancel()
	for ctx.Err() == nil {
		var webhook struct{ Deliveries struct{ Waiting int } }
		if a.getJSON(ctx, server+webhookPath, &webhook) == nil && webhook.Deliveries.Waiting == 0 {
			return
		}
		_ = sleep.For(ctx, pollInterval) // the loop checks ctx
	}
}

// readStaleWindowUs returns the window for the nodes' heartbeat timeout, which --settings can change.
func (a apiClient) readStaleWindowUs(ctx context.Context, server string) int64 {
	const defaultHeartbeat = 300 * time.Millisecond
	var settings struct{ Items []struct{ Key, Value string } }
	_ = a.getJSON(ctx, server+"/v1/node/settings", &settings) // an early release has no such route
	for _, s := range settings.Items {
		if ms, err := strconv.Atoi(s.Value); s.Key == "raft.heartbeat_ms" && err == nil {
			return checker.StaleWindowUs(time.Duration(ms) * time.Millisecond)
		}
	}
	return checker.StaleWindowUs(defaultHeartbeat)
}
