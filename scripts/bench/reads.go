package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	readers      = 500 // concurrent
	readsOfEach  = 20
	readerAgents = 20 // see staff
)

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
	fmt.Fprintf(out, "%d linearizable reads, %d at a time\t%s\t%d log entries\n",
		readers*readsOfEach, readers, formatSeconds(took), after.index-before.index-1)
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
	if index := response.Header.Get("Rondo-Index"); index != "" {
		a.index, err = strconv.ParseUint(index, 10, 64)
	}
	return a, err
}
