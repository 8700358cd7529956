package deliver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/webhook"
	"github.com/rondohq/rondo/httpapi/webhook/templates"
)

const (
	// maxViewAge is the maximum age of a state view used for sending.
	maxViewAge = time.Second

	// maxDrained is how much of a response is read so that the connection can be reused.
	maxDrained = 4 << 10

	// maxInspected replaces maxDrained for a response whose body matters.
	maxInspected = 64 << 10

	// missingKeyRetryMs is the retry delay on a node that lacks the encryption key, which may still
	// arrive.
	missingKeyRetryMs = int64(time.Minute / time.Millisecond)
)

// A destination is the target of a request.
type destination struct {
	requestKey
	row store.Webhook
}

// An attemptResult is the result of a request.
type attemptResult struct {
	err        error // nil on success
	reason     store.WebhookFailure
	status     uint16
	failedStep string        // an egress.Step
	retryAfter time.Duration // Retry-After; 0 if absent
	took       time.Duration

	placeholder       string // for store.WebhookMissingValue
	request, response string // of a test; see exchange.go

	rejection      string // the receiver's reason; see rejection.go
	rejectionAbout store.ContactHandle
	isEndpointGone bool
}

// sendEvent makes one attempt and records the result.
func (s *Sender) sendEvent(ctx context.Context, view *store.State, to destination, what *cachedEvent) {
	content := s.renderContent(view, to.row, what)
	got := s.attemptDelivery(ctx, view, to, content, timeout)
	got.isEndpointGone = got.status == http.StatusGone && !templates.ReadsEvents(to.row) // a template's 410 can mean one deleted record
	if !view.Has(feature.WebhookReasons) {
		got.rejection = ""
	}
	if got.rejection != "" {
		got.rejectionAbout = what.Contact
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.finishRequest(to.requestKey)
	c := s.states[to.webhook]
	if c == nil || c.deliveries[what.ID] == nil || !c.deliveries[what.ID].sending {
		return // the webhook's position was reset
	}
	l, nowMs := c.deliveries[what.ID], s.nowMs(view)
	l.sending = false
	c.sending--
	if ctx.Err() != nil {
		return // the event is still due, for whichever node leads next
	}
	switch {
	case got.err == nil:
		c.recordSuccess(l, nowMs)
	case got.reason == store.WebhookMissingValue && content.values.Contact.ErasedMs != 0 && !isRequestedErasure(to.row, what):
		c.completeDelivery(l) // nobody could repair this dead letter
	case got.reason == store.WebhookMissingValue:
		c.recordMissingValue(l, got, nowMs)
	default:
		logFailure(s.Logger, to.row, c, what.ID, got)
		c.recordFailure(l, got, nowMs)
		if len(l.following) > 0 && s.view != nil && IsReplaced(s.view, to.row, &what.Record) {
			c.completeDelivery(l)
		}
	}
	switch {
	case c.off != store.WebhookEnabled:
		c.statusReported = false
		s.Logger.Warn("disabled a webhook: its receiver is gone or keeps failing", "webhook", to.row.ID, "reason", c.off.String())
	case s.Now().Sub(s.viewedAt) < maxViewAge && !s.view.Settings.Outgoing.IsPaused():
		s.serveWebhooks(ctx, func(other *webhookState) bool { return other == c || other.waitsForHost })
	}
}

// isRequestedErasure reports whether a webhook exists to pass this erasure on, so that an admin must learn if it cannot.
func isRequestedErasure(row store.Webhook, e *cachedEvent) bool {
	return e.Event == store.ContactErased && slices.Contains(row.Types, store.ContactErased)
}

// logFailure logs a failure, as a warning if it is the first in a row.
func logFailure(log hclog.Logger, row store.Webhook, c *webhookState, event store.RecordID, got attemptResult) {
	log = log.With("webhook", row.ID, "event", event.String(), "reason", string(got.reason), "error", got.err)
	if c.failingMs == 0 {
		log.Warn("webhook delivery failed")
	} else {
		log.Debug("webhook delivery is still failing")
	}
}

// sendTestEvent sends a requested test delivery.
func (s *Sender) sendTestEvent(ctx context.Context, view *store.State, to destination, seq uint64) {
	id := webhook.TestDeliveryID(seq)
	content := messageContent{id: id, event: s.Sample(view, to.row, id, s.nowMs(view))}
	if templates.IsUsedBy(to.row) {
		content.values = templates.SampleValues(view, to.row, id, s.nowMs(view))
	}
	got := s.attemptDelivery(ctx, view, to, content, webhook.TestDeliveryTimeout)
	if got.err != nil && ctx.Err() == nil {
		s.Logger.Info("webhook test failed", "webhook", to.row.ID, "error", got.err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.finishRequest(to.requestKey)
	if c := s.states[to.webhook]; c != nil && ctx.Err() == nil {
		if got.err == nil && to.row.DisabledReason == store.WebhookEnabled {
			c.recordTestSuccess(s.nowMs(view))
		}
		c.statusReported = false
		c.tested = store.WebhookTest{Seq: seq, CompletedMs: s.nowMs(view), Failure: got.reason, Status: got.status, TookMs: uint32(got.took.Milliseconds())} //nolint:gosec // at most seconds
		c.tested.FailedStep = got.failedStep
		if view.Has(feature.WebhookRequests) {
			c.tested.Placeholder, c.tested.Request, c.tested.Response = got.placeholder, got.request, got.response
		}
	}
}

// attemptDelivery makes one request, unless the template lacks a value.
func (s *Sender) attemptDelivery(
	ctx context.Context, view *store.State, to destination, content messageContent, timeout time.Duration,
) (got attemptResult) {
	began := time.Now()
	requestCtx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	message, err := s.buildMessage(view, to.row, content)
	if missing, ok := errors.AsType[templates.MissingValueError](err); ok {
		got = attemptResult{err: err, reason: store.WebhookMissingValue, placeholder: missing.Placeholder}
		s.metrics.observeAttempt(got)
		return got
	}
	if err == nil {
		got, err = s.sendRequest(requestCtx, message, to.test != 0)
	}
	got.err, got.took = err, time.Since(began)
	if ctx.Err() != nil {
		return got // a cancellation is no failure
	}
	if err != nil {
		got.reason, got.retryAfter = classifyError(err)
	}
	if view.Has(feature.FailedSteps) {
		got.failedStep = string(egress.FailedStep(err))
		if errors.Is(err, egress.ErrHiddenByProxy) {
			got.failedStep = string(egress.StepProxyPolicy)
		}
	}
	s.metrics.observeAttempt(got)
	return got
}

// A statusError is a response with a status other than 2xx, or a 207 that reports an error.
type statusError struct {
	status     int
	retryAfter time.Duration // from Retry-After
}

func (e statusError) Error() string { return fmt.Sprintf("status %d", e.status) }

func classifyError(err error) (reason store.WebhookFailure, after time.Duration) {
	var statusErr statusError
	switch {
	case errors.As(err, &statusErr) && statusErr.status >= 300 && statusErr.status < 400:
		return store.WebhookRedirect, 0
	case errors.As(err, &statusErr):
		return store.WebhookStatus, statusErr.retryAfter
	case errors.Is(err, keyring.ErrNoKey), errors.Is(err, keyring.ErrDamaged):
		return store.WebhookNoKey, 0
	}
	return webhook.FailureReason(err), 0
}

// sendRequest sends a message. A test also describes the exchange.
func (s *Sender) sendRequest(ctx context.Context, message outgoingMessage, isTest bool) (got attemptResult, err error) {
	request, err := message.Request(ctx)
	if err != nil {
		return got, fmt.Errorf("build the request: %w", egress.WithoutURL(err))
	}
	if isTest {
		got.request = message.describeRequest(request)
	}
	response, err := s.Client.Do(request)
	if err != nil {
		return got, fmt.Errorf("call: %w", egress.WithoutURL(err))
	}
	defer response.Body.Close()
	got.status = uint16(response.StatusCode) //nolint:gosec // net/http reads three digits
	failed := response.StatusCode < http.StatusOK || response.StatusCode >= http.StatusMultipleChoices
	if !failed && !isTest && response.StatusCode != http.StatusMultiStatus {
		_, _ = io.CopyN(io.Discard, response.Body, maxDrained)
		return got, nil
	}
	body, readErr := io.ReadAll(io.LimitReader(response.Body, maxInspected))
	if isTest {
		got.response = message.describeResponse(response.StatusCode, body)
	}
	if failed || response.StatusCode == http.StatusMultiStatus && (readErr != nil || reportsError(body)) {
		got.rejection = message.describeRejection(body)
		return got, statusError{response.StatusCode, egress.ParseRetryAfter(response.Header)}
	}
	return got, nil
}
