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
	pageSize         = 200
	pagesEach        = 400 // of each list, between two looks at the garbage collector
	leastCollections = 3

	readers      = 500 // at once
	readsOfEach  = 20
	readerAgents = 20 // see staff
)

// measurePages turns the pages of three lists as a console does, one after the other, until the
// server's garbage collector has run several times: fewer pages would show either none of its
// runs or little else.
func measurePages(ctx context.Context, out io.Writer, api string) error {
	lists := []*pagedList{
		{name: "the oldest first"},
		{name: "the last to be active first", query: "&sort=-activity"},
		{name: "of one agent, open", query: "&assignee=bench-07&status=open"},
	}
	before, err := collections(ctx, api)
	if err != nil {
		return err
	}
	now := before
	for now < before+leastCollections {
		for i := range pagesEach * len(lists) {
			if err := lists[i%len(lists)].turn(ctx, api); err != nil {
				return err
			}
		}
		if now, err = collections(ctx, api); err != nil {
			return err
		}
	}
	for _, l := range lists {
		slices.Sort(l.took)
		fmt.Fprintf(out, "a page of %d conversations, %s\tp50 %.1f ms\tp99 %.1f ms, longest %.0f ms of %d, beside %d garbage collections\n",
			pageSize, l.name, ms(at(l.took, 0.5)), ms(at(l.took, 0.99)), ms(at(l.took, 1)), len(l.took), now-before)
	}
	return nil
}

// A pagedList is a list of conversations, and how long its pages took.
type pagedList struct {
	name, query string
	token       string // of the next page; "": the first
	took        []time.Duration
}

// turn reads the next page. Where the list ends it begins again.
func (l *pagedList) turn(ctx context.Context, api string) error {
	path := fmt.Sprintf("/v1/conversations?consistency=stale&limit=%d%s", pageSize, l.query)
	if l.token != "" {
		path += "&page_token=" + url.QueryEscape(l.token)
	}
	began := time.Now()
	answer, err := read(ctx, api, path)
	if err != nil {
		return fmt.Errorf("a page, %s: %w", l.name, err)
	}
	l.took = append(l.took, time.Since(began))
	var page struct {
		Items []struct{} `json:"items"`
		Next  string     `json:"next_page_token"`
	}
	if err := json.Unmarshal(answer.body, &page); err != nil {
		return err
	}
	if l.token = page.Next; l.token != "" && len(page.Items) != pageSize || len(page.Items) == 0 {
		return fmt.Errorf("a page, %s: %d conversations, want %d", l.name, len(page.Items), pageSize)
	}
	return nil
}

// collections returns how often the garbage collector of a server has run.
func collections(ctx context.Context, api string) (n int, err error) {
	const metric = "go_gc_duration_seconds_count"
	answer, err := read(ctx, api, "/metrics")
	if err != nil {
		return 0, err
	}
	_, value, _ := strings.Cut(string(answer.body), "\n"+metric)
	if _, err := fmt.Sscan(value, &n); err != nil {
		return 0, fmt.Errorf("read %s: %w", metric, err)
	}
	return n, nil
}

// measureReaders has many clients read the newest state at once, and says how many entries of the
// log that took: those who wait share one.
func measureReaders(ctx context.Context, out io.Writer, api string) error {
	before, err := read(ctx, api, "/v1/agents/bench-00")
	if err != nil {
		return err
	}
	began := time.Now()
	var reading sync.WaitGroup
	var failed atomic.Pointer[error]
	for i := range readers {
		reading.Go(func() {
			for range readsOfEach {
				if _, err := read(ctx, api, fmt.Sprintf("/v1/agents/bench-%02d", i%readerAgents)); err != nil {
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
	after, err := read(ctx, api, "/v1/agents/bench-00")
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%d reads of the newest state, %d at once\t%s\t%d entries of the log\n", readers*readsOfEach, readers, seconds(took), after.index-before.index-1)
	return nil
}

// readAnswer is a body, and the entry that it stands for.
type readAnswer struct {
	body  []byte
	index uint64
}

var reader = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: readers}}

func read(ctx context.Context, api, path string) (a readAnswer, err error) {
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
