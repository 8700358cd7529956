package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	pageSize       = 200
	pagesEach      = 400 // pages per list between checks of the garbage collector
	minCollections = 3

	readers      = 500 // concurrent
	readsOfEach  = 20
	readerAgents = 20 // see staff
)

// measureListPaging pages through three lists in turn, as the console does, until the server has run
// several garbage collections. A shorter run would either miss the collections or be dominated
// by one.
func measureListPaging(ctx context.Context, out io.Writer, api string) error {
	lists := []*pagedList{
		{name: "oldest first"},
		{name: "most recently active first", query: "&sort=-activity"},
		{name: "open, for one agent", query: "&assignee=bench-07&status=open"},
	}
	before, err := countGarbageCollections(ctx, api)
	if err != nil {
		return err
	}
	now := before
	for now < before+minCollections {
		for i := range pagesEach * len(lists) {
			if err := lists[i%len(lists)].readNextPage(ctx, api); err != nil {
				return err
			}
		}
		if now, err = countGarbageCollections(ctx, api); err != nil {
			return err
		}
	}
	for _, l := range lists {
		slices.Sort(l.latencies)
		fmt.Fprintf(out, "a page of %d conversations, %s\tp50 %.1f ms\tp99 %.1f ms, max %.0f ms of %d, with %d garbage collections\n",
			pageSize, l.name, milliseconds(quantile(l.latencies, 0.5)), milliseconds(quantile(l.latencies, 0.99)), milliseconds(quantile(l.latencies, 1)), len(l.latencies), now-before)
	}
	return nil
}

// A pagedList is a conversation list and the latencies of its pages.
type pagedList struct {
	name, query string
	token       string // next page token; empty for the first page
	latencies   []time.Duration
}

// readNextPage reads the next page, starting over at the end of the list.
func (l *pagedList) readNextPage(ctx context.Context, api string) error {
	path := fmt.Sprintf("/v1/conversations?consistency=stale&limit=%d%s", pageSize, l.query)
	if l.token != "" {
		path += "&page_token=" + url.QueryEscape(l.token)
	}
	began := time.Now()
	response, err := getWithIndex(ctx, api, path)
	if err != nil {
		return fmt.Errorf("a page, %s: %w", l.name, err)
	}
	l.latencies = append(l.latencies, time.Since(began))
	var page struct {
		Items []struct{} `json:"items"`
		Next  string     `json:"next_page_token"`
	}
	if err := json.Unmarshal(response.body, &page); err != nil {
		return err
	}
	if l.token = page.Next; l.token != "" && len(page.Items) != pageSize || len(page.Items) == 0 {
		return fmt.Errorf("a page, %s: %d conversations, want %d", l.name, len(page.Items), pageSize)
	}
	return nil
}

// countGarbageCollections returns the number of garbage collections that a server has run.
func countGarbageCollections(ctx context.Context, api string) (n int, err error) {
	const metric = "go_gc_duration_seconds_count"
	response, err := getWithIndex(ctx, api, "/metrics")
	if err != nil {
		return 0, err
	}
	_, value, _ := strings.Cut(string(response.body), "\n"+metric)
	if _, err := fmt.Sscan(value, &n); err != nil {
		return 0, fmt.Errorf("read %s: %w", metric, err)
	}
	return n, nil
}

// measureLinearizableReads runs many concurrent linearizable reads and reports how many log entries they
// needed. Concurrent reads share an entry.
func measureLinearizableReads(ctx context.Context, out io.Writer, api string) error {
	before, err := getWithIndex(ctx, api, "/v1/agents/bench-00")
	if err != nil {
		return err
	}
	began := time.Now()
	var reading sync.WaitGroup
	var failed atomic.Pointer[error]
	for i := range readers {
		reading.Go(func() {
			for range readsOfEach {
				if _, err := getWithIndex(ctx, api, fmt.Sprintf("/v1/agents/bench-%02d", i%readerAgents)); err != nil {
					failed.Store(&err)
					return
				}
			}
		})
	}
	reading.Wait()
	if err := failed.Load(); err != nil {
		return *err
	}
	took := time.Since(began)
	after, err := getWithIndex(ctx, api, "/v1/agents/bench-00")
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%d linearizable reads, %d at a time\t%s\t%d log entries\n", readers*readsOfEach, readers, formatSeconds(took), after.index-before.index-1)
	return nil
}

// readResponse is a response body and its log index.
type readResponse struct {
	body  []byte
	index uint64
}

var reader = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: readers}}

func getWithIndex(ctx context.Context, api, path string) (a readResponse, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+api+path, nil)
	if err != nil {
		return a, err
	}
	response, err := reader.Do(request)
	if err != nil {
		return a, err
	}
	defer response.Body.Close()
	if a.body, err = io.ReadAll(response.Body); err != nil {
		return a, err
	}
	if response.StatusCode != http.StatusOK {
		return a, fmt.Errorf("GET %s: %s: %.300s", path, response.Status, a.body)
	}
	if strings.HasPrefix(path, "/v1/") {
		a.index, err = strconv.ParseUint(response.Header.Get("Rondo-Index"), 10, 64)
	}
	return a, err
}
