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
	pageSize    = "200"
	pageTimeout = 10 * time.Second // for one page of one node
)

// A nodeIterator iterates over one node's entries, oldest first.
type nodeIterator struct {
	node        cli.Node
	query       url.Values
	lines       []json.RawMessage // unprinted entries of the current page
	next        string            // next page token
	started     bool
	last        string // time of the last printed entry
	err         error  // the error that ended the iteration
	unreachable bool   // the node has been reported as unreachable
}

func newNodeIterators(nodes []cli.Node, query url.Values) (list []*nodeIterator) {
	for _, n := range nodes {
		list = append(list, &nodeIterator{node: n, query: maps.Clone(query)})
	}
	return list
}

// fetchPageIfEmpty fetches the next page if the current one is used up.
func (s *nodeIterator) fetchPageIfEmpty(ctx context.Context) {
	for len(s.lines) == 0 && s.err == nil && (!s.started || s.next != "") {
		query := maps.Clone(s.query)
		query.Set("limit", pageSize)
		if s.next != "" {
			query.Set("page_token", s.next)
		}
		var page struct {
			Items []json.RawMessage
			Next  string `json:"next_page_token"`
		}
		ctx, cancel := context.WithTimeout(ctx, pageTimeout)
		_, s.err = s.node.Client.Do(ctx, http.MethodGet, "/v1/audit?"+query.Encode(), nil, &page)
		cancel()
		s.lines, s.next, s.started = page.Items, page.Next, true
	}
}

// nextTimestamp returns the timestamp of the next entry.
func (s *nodeIterator) nextTimestamp() string {
	var l struct{ Time string }
	if err := json.Unmarshal(s.lines[0], &l); err != nil {
		return "" // sorts first, so the entry is printed immediately
	}
	return l.Time
}

// popEntry returns the next line, and remembers its time.
func (s *nodeIterator) popEntry() json.RawMessage {
	s.last = s.nextTimestamp()
	first := s.lines[0]
	s.lines = s.lines[1:]
	return first
}

// resumeAfterLast resets the source to fetch entries after the last one. Invariant: a node's entries have
// strictly increasing timestamps.
func (s *nodeIterator) resumeAfterLast() {
	if at, err := time.Parse(time.RFC3339, s.last); err == nil {
		s.query.Set("since", at.Add(time.Microsecond).Format(time.RFC3339Nano))
	}
	s.lines, s.next, s.started, s.err = nil, "", false, nil
}

// reportReachability reports a change in the node's reachability.
func (s *nodeIterator) reportReachability(logf func(string, ...any)) {
	switch {
	case s.err != nil && !s.unreachable:
		logf("%s at %s is unreachable, so its entries are missing until it returns: %v", s.node.ID, s.node.URL, s.err)
	case s.err == nil && s.unreachable:
		logf("%s is reachable again", s.node.ID)
	}
	s.unreachable = s.err != nil
}

// An outputError wraps an error from printing an entry.
type outputError struct{ error }

// mergeByTime prints the entries of all nodes in time order. Its error names the nodes whose entries
// are missing.
func mergeByTime(ctx context.Context, sources []*nodeIterator, show func(json.RawMessage) error) error {
	var all sync.WaitGroup
	for _, s := range sources {
		all.Go(func() { s.fetchPageIfEmpty(ctx) })
	}
	all.Wait()
	for {
		var first *nodeIterator
		for _, s := range sources {
			s.fetchPageIfEmpty(ctx)
			if len(s.lines) > 0 && (first == nil || s.nextTimestamp() < first.nextTimestamp()) {
				first = s
			}
		}
		if first == nil {
			break
		}
		if err := show(first.popEntry()); err != nil {
			return &outputError{err}
		}
	}
	var errs []error
	for _, s := range sources {
		if problem, ok := errors.AsType[*client.Problem](s.err); ok && problem.Status == http.StatusBadRequest {
			return s.err // every node would return the same error
		}
		if s.err != nil {
			errs = append(errs, fmt.Errorf("entries from %s at %s are missing: %w", s.node.ID, s.node.URL, s.err))
		}
	}
	return errors.Join(errs...)
}
