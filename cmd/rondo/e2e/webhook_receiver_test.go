package e2e

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// sentByRondo verifies a request's signature and timestamp. body must be the raw request body.
func sentByRondo(header http.Header, body []byte, secret string) bool {
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
	at, _ := strconv.ParseInt(header.Get("webhook-timestamp"), 10, 64)
	if err != nil || time.Since(time.Unix(at, 0)).Abs() > 5*time.Minute {
		return false
	}
	mac := hmac.New(sha256.New, key)
	fmt.Fprintf(mac, "%s.%d.%s", header.Get("webhook-id"), at, body)
	want := "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	return slices.ContainsFunc(strings.Fields(header.Get("webhook-signature")), func(s string) bool { return hmac.Equal([]byte(s), []byte(want)) })
}

// A webhookReceiver is a server that records the events it accepts. It rejects some events on their first
// delivery.
type webhookReceiver struct {
	*httptest.Server
	secret string

	mu       sync.Mutex
	rejected map[string]bool // by event id
	accepted []eventSummary
	problems []string
}

// An eventSummary is what these tests read of an event.
type eventSummary struct {
	ID, Type, Subject string
}

// One in rejectOneIn events is rejected on its first delivery.
const rejectOneIn = 9

func newWebhookReceiver(t *testing.T, secret string) *webhookReceiver {
	r := &webhookReceiver{secret: secret, rejected: map[string]bool{}}
	r.Server = httptest.NewServer(r)
	t.Cleanup(r.Close)
	return r
}

func (r *webhookReceiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, _ := io.ReadAll(request.Body)
	var event eventSummary
	err := json.Unmarshal(body, &event)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch id := request.Header.Get("webhook-id"); {
	case !sentByRondo(request.Header, body, r.secret):
		r.problems = append(r.problems, "the signature of "+id)
		w.WriteHeader(http.StatusUnauthorized)
	case err != nil || event.ID != id:
		r.problems = append(r.problems, fmt.Sprintf("%s was sent as %s (%v)", event.ID, id, err))
	case !r.rejected[id] && len(r.rejected) < len(r.accepted)/rejectOneIn:
		r.rejected[id] = true
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		r.accepted = append(r.accepted, event)
	}
}

// A receiverStats is what a receiver has seen so far.
type receiverStats struct {
	accepted          []eventSummary // the first delivery of each
	repeats, rejected int
	problems          []string
}

func (r *webhookReceiver) stats() (a receiverStats) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a.rejected, a.problems = len(r.rejected), slices.Clone(r.problems)
	seen := map[eventSummary]bool{}
	for _, event := range r.accepted {
		if seen[event] {
			a.repeats++
			continue
		}
		seen[event] = true
		a.accepted = append(a.accepted, event)
	}
	return a
}
