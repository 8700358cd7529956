package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// Backoff between attempts, and the cap on Retry-After.
const (
	pauseMin      = 20 * time.Millisecond
	pauseMax      = time.Second
	retryAfterMax = time.Minute
)

var errAnswerTooLong = fmt.Errorf("the response exceeds %d bytes: request fewer items", answerMaxBytes)

// A call is one request, including its retries.
type call struct {
	method, path string
	payload      []byte
	key          string
	only         int // the only node to use, or -1 for any
	once         bool
	match        *uint64 // the expected revision; 0 if the resource must not exist; nil for no precondition

	// retrying, if set, is called with the error response before each retry of a batch, or with
	// nil if there was no response.
	retrying func(*Problem)

	shown   string // the Authorization header of the last attempt
	renewed bool   // see tokenReplaced
}

// takesKey reports whether the route accepts an Idempotency-Key. All writes do, except messages
// and forms, which are deduplicated by their own id and reject the header.
func (c *call) takesKey() bool {
	if c.method == http.MethodGet || c.method == http.MethodHead {
		return false
	}
	path, _, _ := strings.Cut(c.path, "?")
	told := strings.HasPrefix(path, "/v1/inboxes/") || strings.HasPrefix(path, "/v1/conversations/")
	return !told || !strings.HasSuffix(path, "/messages") && !strings.HasSuffix(path, "/forms")
}

// send retries until it gets a final response.
func (c *Client) send(ctx context.Context, call *call) (*Meta, []byte, error) {
	meta := &Meta{Key: call.key}
	rests := make([]time.Time, len(c.servers)) // earliest next attempt for each node
	began, alone, strange := time.Now(), true, true
	var tried []string
	var before error // error of the previous attempt
	for {
		at := c.choose(call, rests)
		answer, err := c.attempt(ctx, at, call, meta)
		if err == nil && meta.Status < 300 {
			return meta, answer, nil
		}
		if err == nil {
			problem := problemOf(meta, answer)
			if call.once || !passing(meta.Status) && !call.tokenReplaced(c, meta) {
				return meta, nil, problem
			}
			rest(rests, at, problem)
			err = problem
		}
		if errors.Is(err, errAnswerTooLong) {
			return meta, nil, fmt.Errorf("%s %s: %w", call.method, call.path, err)
		}
		if call.only < 0 {
			c.current.CompareAndSwap(int64(at), int64((at+1)%len(c.servers)))
		}
		if alone && before != nil && !meta.reached && ctx.Err() != nil {
			err = before // the deadline passed before connecting, so the previous error says more
		}
		before, alone = err, alone && undialled(err)
		if !slices.Contains(tried, meta.Server) {
			tried = append(tried, meta.Server)
		}
		mistrust := untrusted(err)
		if strange = strange && mistrust != nil; strange && (call.once || call.only >= 0 || len(tried) == len(c.servers)) {
			return meta, nil, mistrust
		}
		if mistrust != nil {
			err = mistrust
		}
		cause := ctx.Err()
		switch {
		case call.once:
		case alone && c.lonely > 0 && time.Since(began) >= c.lonely && (call.only >= 0 || len(tried) == len(c.servers)):
			cause = errNobody
		default:
			cause = c.pause(ctx, call, meta.Attempts, rests)
		}
		if call.once || cause != nil {
			silent := &UnansweredError{Call: call.method + " " + call.path, Key: call.key, Attempts: meta.Attempts, Last: err, Cause: cause}
			if alone {
				silent.Nobody = tried
			}
			return meta, nil, silent
		}
	}
}

var errNobody = errors.New("no node accepts connections")

// undialled reports whether an attempt failed before sending anything.
func undialled(err error) bool {
	var dial *net.OpError
	return errors.As(err, &dial) && dial.Op == "dial"
}

// passing reports whether status is transient, so a retry may succeed.
func passing(status int) bool {
	switch status {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

// tokenReplaced reports, at most once, that a 401 is for a token which TokenFor has replaced while
// the request was under way. A node that starts replaces its owner key in this way.
func (call *call) tokenReplaced(c *Client, meta *Meta) bool {
	if meta.Status != http.StatusUnauthorized || call.renewed {
		return false
	}
	token := c.token(meta.Server)
	call.renewed = token != "" && "Bearer "+token != call.shown
	return call.renewed
}

// rest records a Retry-After. A 429 applies to the whole cluster, and other statuses to one
// node.
func rest(rests []time.Time, at int, problem *Problem) {
	until := time.Now().Add(problem.RetryAfter)
	if problem.Status != http.StatusTooManyRequests {
		rests[at] = until
		return
	}
	for i := range rests {
		rests[i] = until
	}
}

// choose returns the current node or the next one that is not in backoff, or else the node whose
// backoff ends first.
func (c *Client) choose(call *call, rests []time.Time) int {
	if call.only >= 0 {
		return call.only
	}
	now, best := time.Now(), -1
	for i := range rests {
		at := (int(c.current.Load()) + i) % len(rests)
		if !rests[at].After(now) {
			return at
		}
		if best < 0 || rests[at].Before(rests[best]) {
			best = at
		}
	}
	return best
}

// pause waits before the next attempt. It returns an error if ctx has ended, or will end before
// any node's backoff does.
func (c *Client) pause(ctx context.Context, call *call, attempts int, rests []time.Time) error {
	wait := min(pauseMax, pauseMin<<min(attempts-1, 10))
	wait = wait/2 + rand.N(wait/2+1)
	until := rests[c.choose(call, rests)]
	wait = max(wait, time.Until(until))
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < wait {
		if err := ctx.Err(); err != nil {
			return err
		}
		return context.DeadlineExceeded
	}
	return sleep(ctx, wait)
}

// sleep waits for d, or returns an error if ctx ends first.
func sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}

// attempt sends the request once to one node and fills in meta. An error means that no complete
// response arrived, so the outcome is unknown.
func (c *Client) attempt(ctx context.Context, at int, call *call, meta *Meta) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	server := c.servers[at]
	*meta = Meta{Key: call.key, Server: server, Attempts: meta.Attempts + 1}
	var body io.Reader
	if call.payload != nil {
		body = bytes.NewReader(call.payload)
	}
	req, err := http.NewRequestWithContext(ctx, call.method, server+call.path, body)
	if err != nil {
		return nil, fmt.Errorf("build the request: %w", err)
	}
	if call.payload != nil {
		req.GetBody = nil // disables net/http's own retries; this package chooses the node and counts attempts
		req.Header.Set("Content-Type", "application/json")
	}
	if call.key != "" {
		req.Header.Set("Idempotency-Key", call.key)
	}
	introduce(c, req, server)
	call.shown = req.Header.Get("Authorization")
	switch {
	case call.match == nil:
	case *call.match == 0:
		req.Header.Set("If-None-Match", "*")
	default:
		req.Header.Set("If-Match", `"`+strconv.FormatUint(*call.match, 10)+`"`)
	}
	ctx, reached := watchConnection(ctx)
	resp, err := c.http.Do(req.WithContext(ctx))
	meta.reached = reached.Load()
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(resp.Body, answerMaxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the response from %s: %w", server, err)
	}
	meta.Status = resp.StatusCode
	if len(answer) > answerMaxBytes {
		return nil, errAnswerTooLong
	}
	meta.Index, _ = strconv.ParseUint(resp.Header.Get("Rondo-Index"), 10, 64)
	meta.Outcome = resp.Header.Get("Rondo-Outcome")
	meta.Replayed = resp.Header.Get("Idempotency-Replayed") == "true"
	meta.retryAfter = retryAfter(resp.Header.Get("Retry-After"), time.Now())
	return answer, nil
}

// introduce sets the headers that identify the caller.
func introduce(c *Client, r *http.Request, server string) {
	r.Header.Set("User-Agent", UserAgent)
	if token := c.token(server); token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if c.actor != "" {
		r.Header.Set("Rondo-Actor", c.actor)
	}
}

// watchConnection reports whether a request obtained a connection.
func watchConnection(ctx context.Context) (context.Context, *atomic.Bool) {
	var reached atomic.Bool // dialling may continue after the request ends
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { reached.Store(true) },
		ConnectDone: func(_, _ string, err error) {
			if err == nil {
				reached.Store(true)
			}
		},
	}), &reached
}

// retryAfter parses Retry-After as seconds or as a date.
func retryAfter(header string, now time.Time) time.Duration {
	if header == "" {
		return 0
	}
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil {
		return min(time.Duration(seconds)*time.Second, retryAfterMax)
	}
	if date, err := http.ParseTime(header); err == nil {
		return min(max(0, date.Sub(now)), retryAfterMax)
	}
	return 0
}
