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
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// Backoff between attempts, and the cap on Retry-After.
const (
	minBackoff    = 20 * time.Millisecond
	maxBackoff    = time.Second
	maxRetryAfter = time.Minute
)

var errResponseTooLong = fmt.Errorf("the response exceeds %d bytes: request fewer items", maxResponseBytes)

// A request is one request, including its retries.
type request struct {
	method, path string
	payload      []byte
	key          string
	pinnedNode   int // the only node to use, or -1 for any
	once         bool
	ifMatch      *uint64 // the expected revision; 0 if the resource must not exist; nil for no precondition

	// onRetry, if set, is called with the error response before each retry of a batch, or with
	// nil if there was no response.
	onRetry func(*Problem)

	sentAuthorization string // the Authorization header of the last attempt
	tokenRenewed      bool   // see wasTokenReplaced
}

// acceptsIdempotencyKey reports whether the route accepts an Idempotency-Key. All writes do, except
// messages and forms, which are deduplicated by their own id and reject the header.
func (c *request) acceptsIdempotencyKey() bool {
	if c.method == http.MethodGet || c.method == http.MethodHead {
		return false
	}
	path, _, _ := strings.Cut(c.path, "?")
	inboxOrConversation := strings.HasPrefix(path, "/v1/inboxes/") || strings.HasPrefix(path, "/v1/conversations/")
	return !inboxOrConversation || !strings.HasSuffix(path, "/messages") && !strings.HasSuffix(path, "/forms")
}

// longPollWait returns how long the request asks the node to wait for a change.
func (c *request) longPollWait() time.Duration {
	_, rawQuery, hasQuery := strings.Cut(c.path, "?")
	if !hasQuery {
		return 0
	}
	query, _ := url.ParseQuery(rawQuery) // the node rejects an invalid query or duration
	wait, _ := time.ParseDuration(query.Get("wait"))
	return max(wait, 0)
}

// feedWait returns how long the node may wait for a calendar's feed.
func (c *request) feedWait() time.Duration {
	if path, _, _ := strings.Cut(c.path, "?"); strings.HasSuffix(path, "/calendar/preview") {
		return 35 * time.Second
	}
	return 0
}

// isSafeToInterrupt reports whether a second node may get the request while the first is still working on it.
// Operations on the cluster itself and password changes are not deduplicated by an idempotency key.
func (c *request) isSafeToInterrupt() bool {
	return c.method == http.MethodGet || !undeduplicatedPaths.MatchString(c.path)
}

var undeduplicatedPaths = regexp.MustCompile(`^/v1/(cluster|backups|checkpoints|password)\b`)

// send retries until it gets a final response.
func (c *Client) send(ctx context.Context, req *request) (*Meta, []byte, error) {
	meta := &Meta{Key: req.key}
	backoffUntil := make([]time.Time, len(c.servers)) // earliest next attempt for each node
	began, allUnreachable, allUntrusted := time.Now(), true, true
	var tried []string
	var before error // error of the previous attempt
	for {
		at := c.chooseNode(req, backoffUntil)
		response, err := c.sendWatched(ctx, at, req, meta)
		if err == nil && meta.Status < 300 {
			return meta, response, nil
		}
		if err == nil {
			problem := parseProblem(meta, response)
			if req.once || !isTransientStatus(meta.Status) && !req.wasTokenReplaced(c, meta) {
				return meta, nil, problem
			}
			recordRetryAfter(backoffUntil, at, problem)
			err = problem
		}
		if errors.Is(err, errResponseTooLong) {
			return meta, nil, fmt.Errorf("%s %s: %w", req.method, req.path, err)
		}
		if req.pinnedNode < 0 {
			c.current.CompareAndSwap(int64(at), int64(c.nextNode(at, err)))
		}
		if allUnreachable && before != nil && !meta.connected && ctx.Err() != nil {
			err = before // the deadline passed before connecting, so the previous error says more
		}
		before, allUnreachable = err, allUnreachable && isDialFailure(err)
		if !slices.Contains(tried, meta.Server) {
			tried = append(tried, meta.Server)
		}
		tlsErr := asUntrustedError(err)
		if allUntrusted = allUntrusted && tlsErr != nil; allUntrusted && (req.once || req.pinnedNode >= 0 || len(tried) == len(c.servers)) {
			return meta, nil, tlsErr
		}
		if tlsErr != nil {
			err = tlsErr
		}
		cause := ctx.Err()
		switch {
		case req.once:
		case allUnreachable && c.unreachableTimeout > 0 && time.Since(began) >= c.unreachableTimeout && (req.pinnedNode >= 0 || len(tried) == len(c.servers)):
			cause = errNoNodeReachable
		default:
			cause = c.waitBeforeRetry(ctx, req, meta.Attempts, backoffUntil)
		}
		if req.once || cause != nil {
			silent := &UnansweredError{Call: req.method + " " + req.path, Key: req.key, Attempts: meta.Attempts, Last: err, Cause: cause}
			if allUnreachable {
				silent.Nobody = tried
			}
			return meta, nil, silent
		}
	}
}

var errNoNodeReachable = errors.New("no node accepts connections")

// isDialFailure reports whether an attempt failed before sending anything.
func isDialFailure(err error) bool {
	var dial *net.OpError
	return errors.As(err, &dial) && dial.Op == "dial"
}

// isTransientStatus reports whether status is transient, so a retry may succeed.
func isTransientStatus(status int) bool {
	switch status {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

// wasTokenReplaced reports, at most once, that a 401 is for a token which TokenFor has replaced while
// the request was under way. A node that starts replaces its owner key in this way.
func (req *request) wasTokenReplaced(c *Client, meta *Meta) bool {
	if meta.Status != http.StatusUnauthorized || req.tokenRenewed {
		return false
	}
	token := c.token(meta.Server)
	req.tokenRenewed = token != "" && "Bearer "+token != req.sentAuthorization
	return req.tokenRenewed
}

// recordRetryAfter records a Retry-After. A 429 applies to the whole cluster, and other statuses to one
// node.
func recordRetryAfter(backoffUntil []time.Time, at int, problem *Problem) {
	until := time.Now().Add(problem.RetryAfter)
	if problem.Status != http.StatusTooManyRequests {
		backoffUntil[at] = until
		return
	}
	for i := range backoffUntil {
		backoffUntil[i] = until
	}
}

// chooseNode returns the current node or the next one that is not in backoff, or else the node whose
// backoff ends first.
func (c *Client) chooseNode(req *request, backoffUntil []time.Time) int {
	if req.pinnedNode >= 0 {
		return req.pinnedNode
	}
	now, best := time.Now(), -1
	for i := range backoffUntil {
		at := (int(c.current.Load()) + i) % len(backoffUntil)
		if !backoffUntil[at].After(now) {
			return at
		}
		if best < 0 || backoffUntil[at].Before(backoffUntil[best]) {
			best = at
		}
	}
	return best
}

// waitBeforeRetry waits before the next attempt. It returns an error if ctx has ended, or will end
// before any node's backoff does.
func (c *Client) waitBeforeRetry(ctx context.Context, req *request, attempts int, backoffUntil []time.Time) error {
	wait := min(maxBackoff, minBackoff<<min(attempts-1, 10))
	wait = wait/2 + rand.N(wait/2+1)
	until := backoffUntil[c.chooseNode(req, backoffUntil)]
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

// sendWatched is like sendOnce, but ends early if the node is bad and the request can go to another.
func (c *Client) sendWatched(ctx context.Context, at int, req *request, meta *Meta) ([]byte, error) {
	if req.once || req.pinnedNode >= 0 || len(c.servers) == 1 {
		return c.sendOnce(ctx, at, req, meta)
	}
	watched, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var maybeSent atomic.Bool
	c.watchNode(watched, at, func(unready error) {
		if !maybeSent.Load() || req.isSafeToInterrupt() {
			cancel(unready)
		}
	})
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { maybeSent.Store(true) }}
	response, err := c.sendOnce(httptrace.WithClientTrace(watched, trace), at, req, meta)
	if err != nil && watched.Err() != nil && ctx.Err() == nil {
		err = context.Cause(watched)
	}
	return response, err
}

// sendOnce sends the request once to one node and fills in meta. An error means that no complete
// response arrived, so the outcome is unknown.
func (c *Client) sendOnce(ctx context.Context, at int, req *request, meta *Meta) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout+req.longPollWait()+req.feedWait())
	defer cancel()
	server := c.servers[at]
	*meta = Meta{Key: req.key, Server: server, Attempts: meta.Attempts + 1}
	var body io.Reader
	if req.payload != nil {
		body = bytes.NewReader(req.payload)
	}
	httpReq, err := http.NewRequestWithContext(ctx, req.method, server+req.path, body)
	if err != nil {
		return nil, fmt.Errorf("build the request: %w", err)
	}
	if req.payload != nil {
		httpReq.GetBody = nil // disables net/http's own retries; this package chooses the node and counts attempts
		httpReq.Header.Set("Content-Type", "application/json")
	}
	if req.key != "" {
		httpReq.Header.Set("Idempotency-Key", req.key)
	}
	c.setCallerHeaders(httpReq, server)
	req.sentAuthorization = httpReq.Header.Get("Authorization")
	switch {
	case req.ifMatch == nil:
	case *req.ifMatch == 0:
		httpReq.Header.Set("If-None-Match", "*")
	default:
		httpReq.Header.Set("If-Match", `"`+strconv.FormatUint(*req.ifMatch, 10)+`"`)
	}
	ctx, reached := watchConnection(ctx)
	resp, err := c.http.Do(httpReq.WithContext(ctx))
	meta.connected = reached.Load()
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	response, err := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the response from %s: %w", server, err)
	}
	meta.Status = resp.StatusCode
	if len(response) > maxResponseBytes {
		return nil, errResponseTooLong
	}
	meta.Index, _ = strconv.ParseUint(resp.Header.Get("Rondo-Index"), 10, 64)
	meta.Outcome = resp.Header.Get("Rondo-Outcome")
	meta.Replayed = resp.Header.Get("Idempotency-Replayed") == "true"
	meta.Revision = parseETag(resp.Header.Get("ETag"))
	meta.retryAfter = parseRetryAfter(resp.Header.Get("Retry-After"), time.Now())
	return response, nil
}

// parseETag returns the revision in an ETag, or 0. Compressing proxies turn "17" into W/"17" or "17-gzip".
func parseETag(etag string) uint64 {
	digits, _, _ := strings.Cut(strings.Trim(strings.TrimPrefix(etag, "W/"), `"`), "-")
	revision, _ := strconv.ParseUint(digits, 10, 64)
	return revision
}

// setCallerHeaders sets the headers that identify the caller.
func (c *Client) setCallerHeaders(r *http.Request, server string) {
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

// parseRetryAfter parses Retry-After as seconds or as a date.
func parseRetryAfter(header string, now time.Time) time.Duration {
	if header == "" {
		return 0
	}
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil {
		return min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}
	if date, err := http.ParseTime(header); err == nil {
		return min(max(0, date.Sub(now)), maxRetryAfter)
	}
	return 0
}
