package webhook

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
)

const (
	userAgent = "rondo-webhook/1"
)

// A RuleStepRequest is the body that a rule's webhook step sends. It contains ids and no personal data.
type RuleStepRequest struct {
	Rule         store.RuleID          `json:"rule"`         // The id of the rule.
	Run          string                `json:"run"`          // The id of the run.
	Conversation *store.ConversationID `json:"conversation"` // The id of the run's conversation, if it has one.
	Contact      *store.ContactID      `json:"contact"`      // The id of the run's contact, if it has one.
	Try          uint8                 `json:"try"`          // The number of the attempt.
	At           string                `json:"at"`           // The start of the attempt, in cluster time.
}

// attempt makes one attempt and returns the command that records its result. The error never
// includes the response body.
func (c *Dispatcher) attempt(ctx context.Context, due store.DueWebhook) (fsm.AnswerRun, error) {
	result := fsm.AnswerRun{WebhookTry: due.WebhookTry}
	status, values, err := c.post(ctx, due)
	result.Status = status
	if err != nil {
		result.Failure = classifyError(err)
		return result, err
	}
	result.OK, result.Values = true, values
	return result, nil
}

func (c *Dispatcher) post(ctx context.Context, due store.DueWebhook) (status uint16, values map[string]string, err error) {
	if _, err := c.settings.Load().hosts.Target(due.URL); err != nil {
		return 0, nil, newAttemptError(store.WebhookNotAllowed, err)
	}
	request, err := c.newRequest(ctx, due)
	if err != nil {
		return 0, nil, newAttemptError(store.WebhookNotAllowed, err)
	}
	response, err := c.client.Do(request)
	if err != nil {
		return 0, nil, fmt.Errorf("call: %w", egress.WithoutURL(err))
	}
	defer func() { _ = response.Body.Close() }() // the body has been read as far as needed
	values, err = readResponseFields(response, due.ResponseFields)
	return uint16(response.StatusCode), values, err //nolint:gosec // net/http reads three digits
}

func (c *Dispatcher) newRequest(ctx context.Context, due store.DueWebhook) (*http.Request, error) {
	b := RuleStepRequest{Rule: due.Rule, Run: strconv.FormatUint(uint64(due.Run), 10), Try: due.Try}
	b.At = time.UnixMilli(due.StartedMs).UTC().Format("2006-01-02T15:04:05.000Z")
	if due.Conversation != "" {
		b.Conversation = &due.Conversation
	}
	if due.Contact != "" {
		b.Contact = &due.Contact
	}
	data, err := json.Marshal(b)
	if err != nil {
		return nil, fmt.Errorf("encode the body: %w", err)
	}
	return Message{URL: due.URL, ID: AttemptID(due.WebhookTry), ContentType: "application/json", Body: data,
		Secrets: []Secret{c.settings.Load().secret}, Trace: causeFromContext(ctx).Trace}.Request(ctx)
}

// AttemptID returns the webhook-id of an attempt. As Standard Webhooks requires, it is the same for all
// attempts of a step, on any node. It changes each time a run reaches a step.
func AttemptID(try store.WebhookTry) string { return fmt.Sprintf("run-%d-%d", try.Run, try.Call) }

// classifyError classifies an error.
func classifyError(err error) store.WebhookFailure {
	var f *attemptError
	var verification *tls.CertificateVerificationError
	var alert tls.AlertError
	var header tls.RecordHeaderError
	var timeout net.Error
	switch {
	case errors.As(err, &f):
		return f.reason
	case egress.IsNotAllowed(err):
		return store.WebhookNotAllowed
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &timeout) && timeout.Timeout():
		return store.WebhookTimedOut
	case errors.As(err, &verification), errors.As(err, &alert), errors.As(err, &header), errors.Is(err, http.ErrSchemeMismatch):
		return store.WebhookTLS
	}
	return store.WebhookConnection
}
