package measure

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
)

// Request kinds.
const (
	Write = "write" // a message from a new customer, whose conversation is assigned
	Read  = "read"  // a linearizable read
	Stale = "stale" // a read with bounded staleness
)

// Kinds lists all request kinds.
var Kinds = []string{Write, Read, Stale}

// The ids of the inbox and team that requests use. The caller of StartRequests must create both.
const (
	Inbox = "measured"
	Team  = "measured"
)

// A ClientLocation is a location of clients, with the nodes that they use round robin.
type ClientLocation struct {
	Name  string
	Dial  func(ctx context.Context, network, address string) (net.Conn, error)
	Nodes []string // base URLs
}

// A Request is a completed request. Its times are relative to the start of the measurement.
type Request struct {
	Location   int
	Kind       string
	Begin, End time.Duration
	Status     int    // 0 if there was no response
	Code       string // error code, or "no response"
	Event      string // the id of a write's first event
}

// OK reports whether the request succeeded.
func (c Request) OK() bool { return c.Status >= 200 && c.Status < 300 }

// RequestLog holds all completed requests, and when each event arrived at each place.
type RequestLog struct {
	began time.Time
	mu    sync.Mutex
	done  []Request
	seen  []map[string]time.Duration // by place
}

// requestTimeout limits one request.
const requestTimeout = 15 * time.Second

// eventGracePeriod is how long the watchers keep running after the last request, so that the last writes
// can replicate.
const eventGracePeriod = 2 * time.Second

// StartRequests sends rate requests per second from all locations together, a third of each kind, until ctx
// is done. The load is open-loop: a slow request delays no other. It returns immediately; wait
// blocks until all requests have completed.
func StartRequests(ctx context.Context, locations []ClientLocation, rate float64) (requests *RequestLog, wait func()) {
	streams := workload.Credentials{}.NewHTTPClient(nil)
	requests = &RequestLog{began: time.Now()}
	var work sync.WaitGroup
	every := time.Duration(float64(time.Second) * float64(len(locations)*len(Kinds)) / rate)
	for at, location := range locations {
		requests.seen = append(requests.seen, map[string]time.Duration{})
		client := &http.Client{Timeout: requestTimeout, Transport: &http.Transport{DialContext: location.Dial, MaxIdleConnsPerHost: 64, DisableCompression: true}}
		for k, kind := range Kinds {
			first := every * time.Duration(at*len(Kinds)+k) / time.Duration(len(locations)*len(Kinds)) // stagger the senders
			work.Go(func() {
				runAtInterval(ctx, first, every, func(n int) {
					work.Go(func() { requests.send(client, at, kind, location.Nodes[n%len(location.Nodes)], n) })
				})
			})
		}
	}
	watching, enough := context.WithCancel(context.WithoutCancel(ctx))
	var watchers sync.WaitGroup
	for at, location := range locations {
		watchers.Go(func() {
			workload.WatchEvents(watching, streams, location.Nodes[0], func(e history.Event, _ []byte) { requests.recordEventArrival(at, e.ID) })
		})
	}
	return requests, func() {
		work.Wait()
		time.AfterFunc(eventGracePeriod, enough)
		watchers.Wait()
	}
}

func runAtInterval(ctx context.Context, first, every time.Duration, act func(n int)) {
	next := time.Now().Add(first)
	for n := 0; ; n++ {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Until(next)):
		}
		act(n)
		next = next.Add(every)
	}
}

// Elapsed returns the time since the start of the measurement.
func (c *RequestLog) Elapsed() time.Duration { return time.Since(c.began) }

func (c *RequestLog) send(client *http.Client, location int, kind, node string, n int) {
	method, address, body := http.MethodGet, node+"/v1/teams/"+Team+"/rotation", ""
	switch kind {
	case Write:
		method, address = http.MethodPost, node+"/v1/inboxes/"+Inbox+"/messages"
		body = fmt.Sprintf(`{"id":"%d-%d-%d","direction":"inbound","from":{"address":"+1555%d%06d"}}`, c.began.UnixNano(), location, n, location+1, n)
	case Stale:
		address += "?consistency=stale&max_stale=1m"
	}
	request := Request{Location: location, Kind: kind, Begin: c.Elapsed()}
	if err := request.execute(client, method, address, body); err != nil {
		request.Status, request.Code = 0, "no response"
	}
	request.End = c.Elapsed()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.done = append(c.done, request)
}

func (c *Request) execute(client *http.Client, method, address, body string) error {
	req, err := http.NewRequest(method, address, bytes.NewBufferString(body))
	if err != nil {
		return err
	}
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	req.GetBody = nil // disable automatic retries in net/http
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err != nil {
		return err
	}
	c.Status = resp.StatusCode
	var responseBody struct {
		Code     string          `json:"code"`
		Decision json.RawMessage `json:"decision"` // an object, or an id in an error response
	}
	if err := json.Unmarshal(data, &responseBody); err != nil {
		return err
	}
	c.Code = responseBody.Code
	var decision struct {
		ID string `json:"id"`
	}
	if json.Unmarshal(responseBody.Decision, &decision) == nil {
		c.Event = decision.ID
	}
	return nil
}

// recordEventArrival records when an event first arrived at a place.
func (c *RequestLog) recordEventArrival(location int, event string) {
	now := c.Elapsed()
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, known := c.seen[location][event]; !known {
		c.seen[location][event] = now
	}
}
