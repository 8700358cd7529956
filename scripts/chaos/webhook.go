package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

const (
	// receiverFailurePercent is the share of webhook requests that fail while the nemesis runs.
	receiverFailurePercent = 30

	// deliveryStallTimeout is how long a run waits for the next missing assignment, once everything is healthy.
	deliveryStallTimeout = time.Minute
)

var errWebhookRejected = errors.New("the cluster rejects a webhook for assignment.changed")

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
	address := bed.URL(0) + "/v1/webhooks/receiver"
	body := fmt.Appendf(nil, `{"name":"Receiver","url":"http://%s/","types":["assignment.changed"]}`, bed.ReceiverAddress())
	var webhook struct{ Secret string }
	var rejection error
	err := retry(ctx, func() error {
		err := a.roundTrip(ctx, http.MethodPut, address, body, &webhook)
		if status := responseStatus(err); status == http.StatusBadRequest || status == http.StatusNotFound {
			rejection = fmt.Errorf("%w: %w", errWebhookRejected, err)
			return nil
		}
		if err == nil && webhook.Secret == "" { // the response to an earlier attempt was lost
			return a.roundTrip(ctx, http.MethodPost, address+"/exchange", []byte("{}"), &webhook)
		}
		return err
	})
	return errors.Join(err, rejection, receiver.SetSecret(webhook.Secret))
}

// awaitDeliveries waits until the receiver has the given events, or delivery stalls.
func awaitDeliveries(ctx context.Context, receiver *workload.Receiver, ids []string) {
	lastProgress := time.Now()
	for len(ids) > 0 && time.Since(lastProgress) < deliveryStallTimeout && sleep(ctx, pollInterval) == nil {
		before := len(ids)
		ids = slices.DeleteFunc(ids, receiver.HasAccepted)
		if len(ids) < before {
			lastProgress = time.Now()
		}
	}
}
