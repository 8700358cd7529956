package deliver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/webhook"
)

const (
	// freshness is the maximum age of a state view used for sending.
	freshness = time.Second

	// maxDrained is how much of a response is read so that the connection can be reused.
	maxDrained = 4 << 10

	// noKeyMs is the retry delay on a node that lacks the encryption key, which may still
	// arrive.
	noKeyMs = int64(time.Minute / time.Millisecond)
)

// A destination is the target of a request.
type destination struct {
	flight
	row store.Webhook
}

// An answer is the result of a request.
type answer struct {
	err    error // nil on success
	why    store.WebhookFailure
	status uint16
	after  time.Duration // Retry-After; 0 if absent
	took   time.Duration
}

// sendEvent makes one attempt and records the result.
func (s *Sender) sendEvent(ctx context.Context, view *store.State, to destination, what *event) {
	got := s.post(ctx, view, to, what.ID.String(), bodyOf(s, view, to.row, what), timeout)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.landed(to.flight)
	c := s.sendStates[to.webhook]
	if ctx.Err() != nil || c == nil || c.letters[what.ID] == nil || !c.letters[what.ID].sending {
		return // this node is stopping, or the webhook's position was reset
	}
	l, nowMs := c.letters[what.ID], s.nowMs(view)
	l.sending, c.lastTryMs = false, nowMs
	c.sending--
	if got.err == nil {
		c.delivered(l, nowMs)
	} else {
		complain(s.Logger, to.row, c, what.ID, got)
		c.failed(l, got, nowMs)
	}
	switch {
	case c.off != store.WebhookIsOn:
		c.told = false
		s.Logger.Warn("disabled a webhook: its receiver is gone or keeps failing", "webhook", to.row.ID, "reason", c.off.String())
	case s.Now().Sub(c.lookedAt) < freshness:
		s.fill(ctx, view, to.row, c)
	}
}

// bodyOf renders an event for a webhook. An assignment is rendered again for each attempt, so a
// retry never contains the details of a contact who was erased meanwhile.
func bodyOf(s *Sender, view *store.State, row store.Webhook, e *event) []byte {
	if row.Assignments && e.ChangesAssignee() {
		if row.Format.Details {
			view = s.Cluster.Latest() // the sender's view can predate an erasure
		}
		return s.RenderAssignment(view, fsm.Redact(view, e.Record), row)
	}
	return e.text(view, s.Render)
}

// complain logs a failure, as a warning if it is the first in a row.
func complain(log hclog.Logger, row store.Webhook, c *sendState, event store.RecordID, got answer) {
	log = log.With("webhook", row.ID, "event", event.String(), "reason", string(got.why), "error", got.err)
	if c.failingMs == 0 {
		log.Warn("webhook delivery failed")
	} else {
		log.Debug("webhook delivery is still failing")
	}
}

// sendSample sends a requested test delivery.
func (s *Sender) sendSample(ctx context.Context, view *store.State, to destination, seq uint64) {
	id := webhook.TestID(seq)
	got := s.post(ctx, view, to, id, s.Sample(view, to.row, id, s.nowMs(view)), webhook.TestTimeout)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.landed(to.flight)
	if c := s.sendStates[to.webhook]; c != nil && ctx.Err() == nil {
		if got.err == nil && to.row.Off == store.WebhookIsOn {
			testDelivered(c, s.nowMs(view))
		}
		c.told = false
		c.tested = store.WebhookTest{Seq: seq, AnsweredMs: s.nowMs(view), Failure: got.why, Status: got.status, TookMs: uint32(got.took.Milliseconds())} //nolint:gosec // at most seconds
	}
}

// post makes one request. Only the response's status is used.
func (s *Sender) post(ctx context.Context, view *store.State, to destination, id string, body []byte, timeout time.Duration) (got answer) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	status, err := try(ctx, s, view, to.row, id, body)
	got = answer{status: status, err: err, took: time.Since(began)}
	if err != nil {
		got.why, got.after = failureOf(err)
	}
	s.meter.sent(got)
	return got
}

// A statusError is a response with a status other than 2xx.
type statusError struct {
	status int
	after  time.Duration // from Retry-After
}

func (e statusError) Error() string { return fmt.Sprintf("status %d", e.status) }

func failureOf(err error) (why store.WebhookFailure, after time.Duration) {
	var answered statusError
	switch {
	case errors.As(err, &answered) && answered.status >= 300 && answered.status < 400:
		return store.WebhookRedirect, 0
	case errors.As(err, &answered):
		return store.WebhookStatus, answered.after
	case errors.Is(err, keyring.ErrNoKey), errors.Is(err, keyring.ErrDamaged):
		return store.WebhookNoKey, 0
	}
	return webhook.Why(err), 0
}

func try(ctx context.Context, s *Sender, view *store.State, row store.Webhook, id string, body []byte) (status uint16, err error) {
	message := webhook.Message{URL: row.URL, ID: id, ContentType: row.Format.ContentType(), Body: body}
	if name := row.Format.HeaderName; name != "" {
		value, err := s.Open(webhook.HeaderPlace(row.ID), row.Format.HeaderValue)
		if err != nil {
			return 0, fmt.Errorf("read the secret header: %w", err)
		}
		message.Header = http.Header{http.CanonicalHeaderKey(name): {value}}
	}
	for _, sealed := range row.Secrets {
		if sealed.UntilMs != 0 && sealed.UntilMs <= s.nowMs(view) {
			continue
		}
		text, err := s.Open(webhook.Place(row.ID), sealed.Sealed)
		if err != nil {
			return 0, fmt.Errorf("read the signing secret: %w", err)
		}
		secret, err := webhook.ParseSecret(text)
		if err != nil {
			return 0, fmt.Errorf("read the signing secret: %w", err)
		}
		message.Secrets = append(message.Secrets, secret)
	}
	request, err := message.Request(ctx)
	if err != nil {
		return 0, fmt.Errorf("build the request: %w", err)
	}
	response, err := s.Client.Do(request)
	if err != nil {
		return 0, fmt.Errorf("call: %w", egress.WithoutURL(err))
	}
	_, _ = io.CopyN(io.Discard, response.Body, maxDrained)
	_ = response.Body.Close() // the body is not needed
	if response.StatusCode < http.StatusOK || response.StatusCode >= http.StatusMultipleChoices {
		return uint16(response.StatusCode), statusError{response.StatusCode, egress.RetryAfter(response.Header)} //nolint:gosec // net/http reads three digits
	}
	return uint16(response.StatusCode), nil //nolint:gosec // likewise
}
