package workload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// Dump reads the state of a node. It reads the events first, so the dump is consistent if the
// number of events is unchanged afterwards.
func Dump(ctx context.Context, api *http.Client, server string, c history.Config) (d history.Dump, err error) {
	if d.Events, err = ReadEvents(ctx, api, server); err != nil {
		return d, err
	}
	if d.Decisions, err = listAll(ctx, api, server, "/v1/decisions"); err != nil {
		return d, err
	}
	if d.Conversations, err = listAll(ctx, api, server, "/v1/conversations"); err != nil {
		return d, err
	}
	if d.Agents, err = listAll(ctx, api, server, "/v1/agents"); err != nil {
		return d, err
	}
	for _, t := range c.Teams {
		rotation, err := getWithRetries(ctx, api, server+"/v1/teams/"+t.ID+"/rotation")
		if err != nil {
			return d, err
		}
		d.Teams = append(d.Teams, compactJSON(rotation))
	}
	return d, nil
}

// listAll reads all pages of a list endpoint and returns one line of JSON per item.
func listAll(ctx context.Context, api *http.Client, server, path string) ([][]byte, error) {
	var lines [][]byte
	token := ""
	for {
		data, err := getWithRetries(ctx, api, server+path+"?limit=200"+token)
		if err != nil {
			return nil, err
		}
		var page struct {
			Items []json.RawMessage `json:"items"`
			Next  string            `json:"next_page_token"`
		}
		if err := json.Unmarshal(data, &page); err != nil {
			return nil, fmt.Errorf("read a page of %s: %w", path, err)
		}
		for _, item := range page.Items {
			lines = append(lines, compactJSON(item))
		}
		if page.Next == "" {
			return lines, nil
		}
		token = "&page_token=" + url.QueryEscape(page.Next)
	}
}

// compactJSON re-encodes JSON as a single line.
func compactJSON(data []byte) []byte {
	var v any
	if json.Unmarshal(data, &v) != nil {
		return data
	}
	line, _ := json.Marshal(v) // cannot fail: v was decoded from JSON
	return line
}

// A rejectionError is an error response that a retry would not change.
type rejectionError struct{ text string }

func (r *rejectionError) Error() string { return r.text }

// getWithRetries retries a GET request until it succeeds, is rejected, or ctx is done.
func getWithRetries(ctx context.Context, api *http.Client, address string) ([]byte, error) {
	for {
		data, err := getOnce(ctx, api, address)
		if _, isRejected := errors.AsType[*rejectionError](err); err == nil || isRejected {
			return data, err
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("%w (%w)", err, ctx.Err())
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func getOnce(ctx context.Context, api *http.Client, address string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	resp, err := api.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(io.LimitReader(resp.Body, 64<<20))
	switch {
	case err == nil && resp.StatusCode >= 400 && resp.StatusCode < 500 && resp.StatusCode != http.StatusTooManyRequests:
		err = &rejectionError{fmt.Sprintf("GET %s: %s: %s", address, resp.Status, data)}
	case err == nil && resp.StatusCode != http.StatusOK:
		err = fmt.Errorf("GET %s: %s: %s", address, resp.Status, data)
	}
	return data, err
}

// streamEnd is how long an event stream must be idle to count as fully read. This assumes that
// the node has caught up and the clients have stopped.
const streamEnd = 3 * time.Second

// ReadEvents reads the whole event history of a node. A node that loses contact with the cluster
// closes its streams; ReadEvents then resumes after the last event.
func ReadEvents(ctx context.Context, api *http.Client, server string) ([][]byte, error) {
	var lines [][]byte
	after := "0"
	for {
		stream, enough := context.WithCancel(ctx)
		idle := time.AfterFunc(streamEnd, enough)
		err := readEventStream(stream, api, server, url.Values{"after": {after}}, streamIdleTimeout, func(e history.Event, data []byte) bool {
			idle.Reset(streamEnd)
			after = e.ID
			lines = append(lines, compactJSON(data))
			return true
		})
		atEnd := stream.Err() != nil
		idle.Stop()
		enough()
		switch {
		case ctx.Err() != nil:
			return lines, fmt.Errorf("read the events of %s: %w (%w)", server, ctx.Err(), err)
		case atEnd:
			return lines, nil
		}
		select {
		case <-ctx.Done():
		case <-time.After(100 * time.Millisecond):
		}
	}
}
