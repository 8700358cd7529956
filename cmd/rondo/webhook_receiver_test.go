package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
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

// TestReceiverOfThePage: the page shows the function with which these tests verify what they are sent.
func TestReceiverOfThePage(t *testing.T) {
	page, err := os.ReadFile("../../httpapi/manual/events.md")
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.ReadFile("webhook_receiver_test.go")
	if err != nil {
		t.Fatal(err)
	}
	_, shown, _ := strings.Cut(string(page), "```go\n")
	shown, _, found := strings.Cut(shown, "```")
	if !found || !strings.Contains(string(file), shown) {
		t.Errorf("events.md shows another function than webhook_receiver_test.go:\n%s", shown)
	}
}

// A hookReceiver is a server that notes which events it takes. It fails now and then: it does
// not take some events at first.
type hookReceiver struct {
	*httptest.Server
	secret string

	mu      sync.Mutex
	refused map[string]bool // by id of the event
	taken   []toldEvent
	wrong   []string
}

// A toldEvent is what these tests read of an event.
type toldEvent struct {
	ID, Type, Subject string
}

// refusesEach is which share of the events is not taken at first.
const refusesEach = 9

func newHookReceiver(t *testing.T, secret string) *hookReceiver {
	r := &hookReceiver{secret: secret, refused: map[string]bool{}}
	r.Server = httptest.NewServer(r)
	t.Cleanup(r.Close)
	return r
}

func (r *hookReceiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, _ := io.ReadAll(request.Body)
	var event toldEvent
	err := json.Unmarshal(body, &event)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch id := request.Header.Get("webhook-id"); {
	case !sentByRondo(request.Header, body, r.secret):
		r.wrong = append(r.wrong, "the signature of "+id)
		w.WriteHeader(http.StatusUnauthorized)
	case err != nil || event.ID != id:
		r.wrong = append(r.wrong, fmt.Sprintf("%s was sent as %s (%v)", event.ID, id, err))
	case !r.refused[id] && len(r.refused) < len(r.taken)/refusesEach:
		r.refused[id] = true
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		r.taken = append(r.taken, event)
	}
}

// A hookAccount is what a receiver has seen so far.
type hookAccount struct {
	taken            []toldEvent // each at its first time
	repeats, refused int
	wrong            []string
}

func (r *hookReceiver) account() (a hookAccount) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a.refused, a.wrong = len(r.refused), slices.Clone(r.wrong)
	seen := map[toldEvent]bool{}
	for _, event := range r.taken {
		if seen[event] {
			a.repeats++
			continue
		}
		seen[event] = true
		a.taken = append(a.taken, event)
	}
	return a
}
