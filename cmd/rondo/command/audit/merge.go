package audit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	pageLines   = "200"
	pageTimeout = 10 * time.Second // for one page of one node
)

// A source iterates over one node's entries, oldest first.
type source struct {
	node   cli.Node
	query  url.Values
	lines  []json.RawMessage // unprinted entries of the current page
	next   string            // next page token
	begun  bool
	last   string // time of the last printed entry
	err    error  // the error that ended the iteration
	silent bool   // the node has been reported as unreachable
}

func sourcesOf(nodes []cli.Node, query url.Values) (list []*source) {
	for _, n := range nodes {
		list = append(list, &source{node: n, query: maps.Clone(query)})
	}
	return list
}

// fill fetches the next page if the current one is used up.
func (s *source) fill(ctx context.Context) {
	for len(s.lines) == 0 && s.err == nil && (!s.begun || s.next != "") {
		query := maps.Clone(s.query)
		query.Set("limit", pageLines)
		if s.next != "" {
			query.Set("page_token", s.next)
		}
		var page struct {
			Items []json.RawMessage
			Next  string `json:"next_page_token"`
		}
		ctx, cancel := context.WithTimeout(ctx, pageTimeout)
		_, s.err = s.node.Call.Do(ctx, http.MethodGet, "/v1/audit?"+query.Encode(), nil, &page)
		cancel()
		s.lines, s.next, s.begun = page.Items, page.Next, true
	}
}

// time returns the timestamp of the next entry.
func (s *source) time() string {
	var l struct{ Time string }
	if err := json.Unmarshal(s.lines[0], &l); err != nil {
		return "" // sorts first, so the entry is printed immediately
	}
	return l.Time
}

// take returns the next line, and remembers its time.
func (s *source) take() json.RawMessage {
	s.last = s.time()
	first := s.lines[0]
	s.lines = s.lines[1:]
	return first
}

// again resets the source to fetch entries after the last one. Invariant: a node's entries have
// strictly increasing timestamps.
func (s *source) again() {
	if at, err := time.Parse(time.RFC3339, s.last); err == nil {
		s.query.Set("since", at.Add(time.Microsecond).Format(time.RFC3339Nano))
	}
	s.lines, s.next, s.begun, s.err = nil, "", false, nil
}

// tell reports a change in the node's reachability.
func (s *source) tell(say func(string, ...any)) {
	switch {
	case s.err != nil && !s.silent:
		say("%s at %s is unreachable, so its entries are missing until it returns: %v", s.node.ID, s.node.URL, s.err)
	case s.err == nil && s.silent:
		say("%s is reachable again", s.node.ID)
	}
	s.silent = s.err != nil
}

// A shownError wraps an error from printing an entry.
type shownError struct{ error }

// merge prints the entries of all nodes in time order. Its error names the nodes whose entries
// are missing.
func merge(ctx context.Context, sources []*source, show func(json.RawMessage) error) error {
	var all sync.WaitGroup
	for _, s := range sources {
		all.Go(func() { s.fill(ctx) })
	}
	all.Wait()
	for {
		var first *source
		for _, s := range sources {
			s.fill(ctx)
			if len(s.lines) > 0 && (first == nil || s.time() < first.time()) {
				first = s
			}
		}
		if first == nil {
			break
		}
		if err := show(first.take()); err != nil {
			return &shownError{err}
		}
	}
	var errs []error
	for _, s := range sources {
		var problem *client.Problem
		if errors.As(s.err, &problem) && problem.Status == http.StatusBadRequest {
			return s.err // every node would return the same error
		}
		if s.err != nil {
			errs = append(errs, fmt.Errorf("entries from %s at %s are missing: %w", s.node.ID, s.node.URL, s.err))
		}
	}
	return errors.Join(errs...)
}
