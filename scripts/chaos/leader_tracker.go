package main

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

const (
	pollInterval = 200 * time.Millisecond
	pollTimeout  = time.Second
)

// A leaderTracker tracks the current leader by polling every node. It is not a Raft follower.
type leaderTracker struct {
	mu         sync.Mutex
	terms      map[uint64]bool
	term       uint64
	leaderName string
}

// poll polls servers until ctx is done, and calls onTerm once for each new term.
func (f *leaderTracker) poll(ctx context.Context, api apiClient, servers []string, clock func() int64, onTerm func(history.Term)) {
	f.terms = map[uint64]bool{}
	var asking sync.WaitGroup
	for _, server := range servers {
		asking.Go(func() {
			for tick := time.NewTicker(pollInterval); ; {
				select {
				case <-ctx.Done():
					tick.Stop()
					return
				case <-tick.C:
				}
				var output struct {
					Leader string `json:"leader"`
					Term   uint64 `json:"term"`
				}
				if api.getJSON(ctx, server+"/v1/cluster", &output) == nil && output.Leader != "" {
					f.observeTerm(history.Term{Term: output.Term, Leader: output.Leader, AtUs: clock()}, onTerm)
				}
			}
		})
	}
	asking.Wait()
}

func (f *leaderTracker) observeTerm(t history.Term, onTerm func(history.Term)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.terms[t.Term] {
		return
	}
	f.terms[t.Term] = true
	if t.Term > f.term {
		f.term, f.leaderName = t.Term, t.Leader
	}
	onTerm(t)
}

// leader returns the leader of the highest term seen, and the number of terms seen.
func (f *leaderTracker) leader() (string, int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.leaderName, len(f.terms)
}

// latestTerm returns the highest Raft term seen, and its leader.
func (f *leaderTracker) latestTerm() (leader string, term uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.leaderName, f.term
}

// leaderIndex returns the leader's index in names, or -1.
func (f *leaderTracker) leaderIndex(names []string) int {
	who, _ := f.leader()
	return slices.Index(names, who)
}

// getJSON sends a GET request with a timeout of pollTimeout, and decodes the JSON response into out
// unless out is nil.
func (a apiClient) getJSON(ctx context.Context, address string, out any) error {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	return a.roundTrip(ctx, http.MethodGet, address, nil, out)
}

// A statusError is a response with a status of 300 or above.
type statusError struct {
	address string
	status  int
	body    string
}

func (e *statusError) Error() string {
	return e.address + ": " + http.StatusText(e.status) + ": " + e.body
}
