package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// ErrNoDryRun means that no node accepted a dry run, because a proxy buffers the request or the response.
var ErrNoDryRun = errors.New("dry runs do not work through a proxy that buffers request bodies")

// DryRun returns a client like c whose requests go to a private copy of the cluster's state until
// end is called. They get the responses that the cluster would give, and see each other's effects,
// but change nothing. The dry_run parameter of POST /v1/batch lists the supported requests.
//
// The copy is held by one node, so there is no failover: if that node is lost, requests fail with
// an *UnansweredError.
func DryRun(ctx context.Context, c *Client) (dry *Client, end func(), err error) {
	backoffUntil := make([]time.Time, len(c.servers))
	opening := &request{method: http.MethodPost, path: "/v1/batch?dry_run=true", pinnedNode: -1}
	for tries := 1; ; tries++ {
		at := c.chooseNode(opening, backoffUntil)
		dry, end, err = c.openDryRun(ctx, c.servers[at], opening)
		var rejection *Problem
		switch {
		case errors.As(err, &rejection) && !isTransientStatus(rejection.Status):
			return nil, nil, err
		case err == nil, errors.Is(err, ErrNoDryRun) && tries >= len(c.servers):
			return dry, end, err
		}
		c.current.CompareAndSwap(int64(at), int64((at+1)%len(c.servers)))
		if cause := c.waitBeforeRetry(ctx, opening, tries, backoffUntil); cause != nil {
			return nil, nil, &UnansweredError{Call: opening.method + " " + opening.path, Attempts: tries, Last: err, Cause: cause}
		}
	}
}

// openDryRun opens a dry run on one node.
func (c *Client) openDryRun(ctx context.Context, server string, opening *request) (*Client, func(), error) {
	ctx, cancel := context.WithCancelCause(ctx)
	body, lines := io.Pipe()
	context.AfterFunc(ctx, func() { lines.Close() })
	defer time.AfterFunc(c.timeout, func() { cancel(ErrNoDryRun) }).Stop()
	response, err := c.openDuplex(ctx, server, opening, body)
	if err != nil {
		cancel(nil)
		return nil, nil, err
	}
	results := json.NewDecoder(response)
	if err := probeDryRun(lines, results); err != nil {
		err = errors.Join(context.Cause(ctx), err)
		cancel(nil)
		response.Close()
		return nil, nil, err
	}
	t := &writeBatcher{writes: make(chan Write), done: make(chan struct{}), dryRun: true}
	waiting := make(chan chan Result, maxBatchLines)
	go func() {
		for out := json.NewEncoder(lines); ; {
			select {
			case w := <-t.writes:
				select {
				case waiting <- w.Note.(chan Result):
				case <-ctx.Done():
					return
				}
				if err := out.Encode(w); err != nil {
					cancel(err)
				}
			case <-ctx.Done():
				return
			}
		}
	}()
	go func() {
		defer close(t.done)
		defer response.Close()
		t.err = dispatchResults(results, waiting)
	}()
	dry := *c
	dry.batcher = t
	return &dry, func() {
		cancel(nil)
		<-t.done
	}, nil
}

// probeDryRun exchanges one line, which the node rejects. Some proxies pass the response header on at
// once, but hold back the lines in either direction.
func probeDryRun(lines io.Writer, results *json.Decoder) error {
	_, err := io.WriteString(lines, "{}\n")
	if err == nil {
		err = results.Decode(new(Result))
	}
	if err != nil {
		return fmt.Errorf("exchange the first line of the dry run: %w", err)
	}
	return nil
}

// openDuplex sends a request whose body is still being written, and returns the response body.
func (c *Client) openDuplex(ctx context.Context, server string, opening *request, body io.Reader) (io.ReadCloser, error) {
	r, err := http.NewRequestWithContext(ctx, opening.method, server+opening.path, body)
	if err != nil {
		return nil, fmt.Errorf("build the request: %w", err)
	}
	r.Header.Set("Content-Type", "application/x-ndjson")
	r.Close = true // otherwise a server waits for the end of the body before it sends an error
	c.setCallerHeaders(r, server)
	response, err := c.http.Do(r)
	if err != nil {
		return nil, errors.Join(context.Cause(ctx), err)
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusBadRequest, http.StatusLengthRequired, http.StatusRequestTimeout: // a proxy that needs the whole body
		return nil, ErrNoDryRun
	}
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes)) // a truncated error body is still usable
	return nil, parseProblem(&Meta{Status: response.StatusCode, Server: server}, text)
}

// dispatchResults passes each result to the oldest waiting request, until the stream ends.
func dispatchResults(results *json.Decoder, waiting <-chan chan Result) error {
	for {
		var result Result
		if err := results.Decode(&result); err != nil {
			return fmt.Errorf("read the results of the dry run: %w", err)
		}
		if isTransientStatus(result.Status) {
			return fmt.Errorf("the node ended the dry run: %w", result.Err())
		}
		if len(waiting) == 0 {
			return fmt.Errorf("the node ended the dry run with status %d", result.Status)
		}
		<-waiting <- result
	}
}
