package workload

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A Receiver is a webhook receiver that can fail some requests. It is safe for concurrent use.
type Receiver struct {
	clock  func() int64
	record func(history.Delivery)

	mu             sync.Mutex
	signingKey     []byte
	random         *rand.Rand
	failurePercent int
	failures       int
	accepted       map[string]bool // by event id
}

// How a Receiver treats a request.
const (
	respondWithError = iota
	dropRequest
	dropResponse // after accepting the request
	respondNormally
)

// NewReceiver returns a Receiver that calls record for each request that it accepts, in order.
func NewReceiver(seed uint64, clock func() int64, record func(history.Delivery)) *Receiver {
	return &Receiver{clock: clock, record: record, random: rand.New(rand.NewPCG(seed, 7)), accepted: map[string]bool{}}
}

// SetSecret sets the webhook's signing secret.
func (r *Receiver) SetSecret(secret string) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.signingKey, err = base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
	return err
}

// SetFailurePercent sets the share of requests that fail from now on.
func (r *Receiver) SetFailurePercent(percent int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failurePercent = percent
}

// Failures returns how many requests the receiver has failed.
func (r *Receiver) Failures() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failures
}

// HasAccepted reports whether an event has arrived.
func (r *Receiver) HasAccepted(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.accepted[id]
}

// ServeHTTP implements http.Handler.
func (r *Receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(io.LimitReader(request.Body, responseMaxBytes))
	if err != nil { // the sender was killed
		panic(http.ErrAbortHandler) //nolint:forbidigo // closes the connection
	}
	switch r.receive(request.Header, body) {
	case respondNormally:
		w.WriteHeader(http.StatusNoContent)
	case respondWithError:
		w.WriteHeader(http.StatusBadGateway)
	default:
		panic(http.ErrAbortHandler) //nolint:forbidigo // closes the connection
	}
}

// receive chooses how to treat a request, and records the request if it is accepted.
func (r *Receiver) receive(header http.Header, body []byte) (treatment int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	treatment = respondNormally
	if r.random.IntN(100) < r.failurePercent {
		treatment = r.random.IntN(respondNormally)
		r.failures++
	}
	if treatment == respondWithError || treatment == dropRequest {
		return treatment
	}
	delivery := history.Delivery{ID: header.Get("webhook-id"), AtUs: r.clock(), Signed: r.hasValidSignature(header, body)}
	if seconds, err := strconv.ParseInt(header.Get("webhook-timestamp"), 10, 64); err == nil {
		delivery.StampedUs = delivery.AtUs - time.Since(time.Unix(seconds, 0)).Microseconds()
	}
	if json.Valid(body) {
		delivery.Body = body
	}
	r.accepted[delivery.ID] = true
	r.record(delivery)
	return treatment
}

// hasValidSignature verifies a Standard Webhooks signature. It accepts any timestamp, because the nemesis skews clocks.
func (r *Receiver) hasValidSignature(header http.Header, body []byte) bool {
	mac := hmac.New(sha256.New, r.signingKey)
	_, _ = fmt.Fprintf(mac, "%s.%s.%s", header.Get("webhook-id"), header.Get("webhook-timestamp"), body)
	return slices.Contains(strings.Fields(header.Get("webhook-signature")), "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
}
