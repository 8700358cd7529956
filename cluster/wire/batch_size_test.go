package wire

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/sim"
)

// smallEntryBytes is the size of an entry with one small command, without Raft's own fields.
const smallEntryBytes = 170

// A distantFollower is 300 ms away. The test sends it a log as Raft does.
type distantFollower struct {
	leader  Transport
	log     []*raft.Log
	next    int // position in log
	term    uint64
	reads   int // entries that the transport has read itself
	rejects bool

	mu         sync.Mutex
	perSecond  int // bytes; 0 is unlimited
	stallEvery int // bytes after which a lost packet costs a second; 0 is never
	sentBytes  int
	busyUntil  time.Time
}

func withDistantFollower(t *testing.T, entries, bytes int, test func(*distantFollower)) {
	synctest.Test(t, func(t *testing.T) {
		network := sim.NewNet()
		network.SetLatency("a", "b", 150*time.Millisecond)
		f := &distantFollower{leader: memTransport(t, network, "a"), log: makeEntries(entries, 0), term: 1}
		data := make([]byte, bytes)
		for _, entry := range f.log {
			entry.Data = data
		}
		network.SetPerConnectionDelay(f.delayWrite)
		f.leader.links.forNode("b").heartbeats.rtt = 300 * time.Millisecond
		f.leader.readEntry = func(index uint64, entry *raft.Log) error {
			if index > uint64(len(f.log)) {
				return raft.ErrLogNotFound
			}
			f.reads++
			*entry = *f.log[index-1]
			return nil
		}
		follower := memTransport(t, network, "b")
		go func() {
			for {
				select {
				case rpc := <-follower.Consumer():
					rpc.Respond(&raft.AppendEntriesResponse{Term: 1, Success: !f.rejects}, nil)
				case <-t.Context().Done():
					return
				}
			}
		}()
		test(f)
	})
}

func (f *distantFollower) delayWrite(s sim.Stream, bytes int) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s.To != "b" || f.perSecond == 0 {
		return 0
	}
	took := time.Duration(bytes) * time.Second / time.Duration(f.perSecond)
	if f.stallEvery > 0 {
		took += time.Duration((f.sentBytes+bytes)/f.stallEvery-f.sentBytes/f.stallEvery) * time.Second
	}
	f.sentBytes += bytes
	backlog := max(0, time.Until(f.busyUntil)) + took
	f.busyUntil = time.Now().Add(backlog)
	return backlog
}

func (f *distantFollower) nextRequest() *raft.AppendEntriesRequest {
	entries := slices.Clone(f.log[f.next:min(f.next+RaftBatchEntries, len(f.log))])
	return &raft.AppendEntriesRequest{Term: f.term, PrevLogEntry: uint64(f.next + 1), PrevLogTerm: 1, Entries: entries}
}

// send sends one request, and returns its entries.
func (f *distantFollower) send() ([]*raft.Log, error) {
	request, response := f.nextRequest(), new(raft.AppendEntriesResponse)
	err := f.leader.AppendEntries("b", "b", request, response)
	if err != nil {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.busyUntil = time.Time{} // the connection is closed
	} else if response.Success {
		f.next += len(request.Entries)
	}
	return request.Entries, err
}

// catchUp sends the rest of the log. It gives up after ten failures.
func (f *distantFollower) catchUp() (took time.Duration, failures int) {
	start := time.Now()
	for f.next < len(f.log) && failures < 10 {
		if _, err := f.send(); err != nil {
			failures++
		}
	}
	return time.Since(start), failures
}

func TestDistantNodeCatchesUpQuickly(t *testing.T) {
	withDistantFollower(t, 20_000, smallEntryBytes, func(f *distantFollower) {
		if took, _ := f.catchUp(); took > 6*time.Second { // the memory network carries only 1.7 MB/s at this distance
			t.Errorf("20,000 entries took %s, want 6 s at most", took)
		}
	})
}

func TestLargerBatchesDoNotSlowABadLink(t *testing.T) {
	for name, link := range map[string]struct{ perSecond, stallEvery int }{
		"32 kbit/s": {4 << 10, 0}, "256 kbit/s": {32 << 10, 0}, "5 Mbit/s": {640 << 10, 0}, "lossy": {640 << 10, 50 << 10},
	} {
		var took [2]time.Duration // without and with larger batches
		for i := range took {
			withDistantFollower(t, 4000, smallEntryBytes, func(f *distantFollower) {
				f.perSecond, f.stallEvery = link.perSecond, link.stallEvery
				if i == 0 {
					f.leader.readEntry = nil
				}
				var failures int
				if took[i], failures = f.catchUp(); failures > 0 {
					t.Errorf("%s: %d requests failed", name, failures)
				}
			})
		}
		if took[1] > took[0] {
			t.Errorf("%s: it takes %s, and %s with Raft's batches", name, took[1], took[0])
		}
	}
}

func TestFastLinkThatTurnsThin(t *testing.T) {
	for _, c := range []struct{ entries, bytes, perSecond int }{
		{30_000, smallEntryBytes, 4 << 10}, {8000, 4 << 10, 16 << 10}, {400, 200 << 10, 128 << 10},
	} {
		withDistantFollower(t, c.entries, c.bytes, func(f *distantFollower) {
			for f.next < c.entries/2 {
				if _, err := f.send(); err != nil {
					t.Fatal(err)
				}
			}
			f.perSecond = c.perSecond
			start, stalledAt := time.Now(), f.next
			for f.next == stalledAt && time.Since(start) < time.Minute {
				_, _ = f.send() // the first one times out
			}
			if stall := time.Since(start); stall < defaultRaftTimeout || stall > 15*time.Second {
				t.Errorf("entries of %d bytes: progress resumed after %s, want one timeout and at most 15 s", c.bytes, stall)
			}
			if _, failures := f.catchUp(); failures > 0 {
				t.Errorf("entries of %d bytes: %d more requests timed out", c.bytes, failures)
			}
		})
	}
}

// slowPipeline takes most of a timeout to write a request, and never has a response.
type slowPipeline struct{ raft.AppendPipeline }

func (slowPipeline) Consumer() <-chan raft.AppendFuture { return nil }
func (slowPipeline) Close() error                       { return nil }

func (slowPipeline) AppendEntries(*raft.AppendEntriesRequest, *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	<-time.After(defaultRaftTimeout * 9 / 10)
	return nil, nil
}

func TestPipelineAllowsOneTimeoutForRequestAndResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPipeline(slowPipeline{}, &sendWindow{}, defaultRaftTimeout)
		<-time.After(2*defaultRaftTimeout + time.Second) // an idle pipeline stays open
		start := time.Now()
		if _, err := p.AppendEntries(&raft.AppendEntriesRequest{Entries: makeEntries(1, 100)}, nil); err != nil {
			t.Fatal(err)
		}
		<-p.done
		if took := time.Since(start); took != defaultRaftTimeout || p.window.maxBytes() != retryWindowBytes {
			t.Errorf("it was closed after %s, with a window of %d bytes", took, p.window.maxBytes())
		}
	})
}

func TestEveryFailureShrinksTheWindow(t *testing.T) {
	b := sendWindow{bytes: maxWindowBytes}
	b.updateEstimate(1<<20, defaultRaftTimeout, raft.ErrTransportShutdown)
	if got := b.maxBytes(); got != retryWindowBytes {
		t.Errorf("after 1 MiB has failed, the window is %d bytes, want %d", got, retryWindowBytes)
	}
	b.updateEstimate(retryWindowBytes, time.Millisecond, nil)
	if got := b.maxBytes(); got != maxGrowth*retryWindowBytes {
		t.Errorf("after one burst, the window is %d bytes, want %d", got, maxGrowth*retryWindowBytes)
	}
}

func TestLargeEntriesAreNotReadAhead(t *testing.T) {
	withDistantFollower(t, 300, 256<<10, func(f *distantFollower) {
		window := f.leader.links.forNode("b").window
		window.bytes, window.batch.term, window.batch.entries = maxWindowBytes, 1, maxBatchEntries // learned from small entries
		request := f.nextRequest()
		f.leader.extendBatch(window, request)
		if f.reads > 0 || sizeOfEntries(request.Entries...) > maxWindowBytes {
			t.Errorf("the transport read %d more entries, for a request of %d bytes", f.reads, sizeOfEntries(request.Entries...))
		}
	})
}

func TestProbesKeepRaftsBatchSize(t *testing.T) {
	withDistantFollower(t, 120_000, 1, func(f *distantFollower) {
		wantEntries := func(situation string, want int) {
			if sent, err := f.send(); err != nil || len(sent) != want {
				t.Errorf("%s: got %d entries and %v, want %d", situation, len(sent), err, want)
			}
		}
		speedUp := func() {
			for range 5 {
				_, _ = f.send() // wantEntries notices a failure
			}
			wantEntries("at full speed", maxBatchEntries)
		}
		wantEntries("the first request", RaftBatchEntries)
		speedUp()
		f.term++
		wantEntries("a term's first request", RaftBatchEntries)
		speedUp()
		f.rejects = true
		wantEntries("a rejected request", maxBatchEntries)
		wantEntries("after a rejection", RaftBatchEntries)
	})
}

func TestPipelineUsesAndShrinksTheWindow(t *testing.T) {
	withDistantFollower(t, 40_000, 1, func(f *distantFollower) {
		link := f.leader.links.forNode("b")
		link.heartbeats.rtt, link.window.bytes = time.Second, maxWindowBytes
		p, err := f.leader.AppendEntriesPipeline("b", "b")
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		exchange := func() (entries int, err error) {
			request := f.nextRequest()
			if _, err = p.AppendEntries(request, new(raft.AppendEntriesResponse)); err == nil {
				err = (<-p.Consumer()).Error()
			}
			f.next += len(request.Entries)
			return len(request.Entries), err
		}
		for range 5 {
			_, _ = exchange() // the next one notices a failure
		}
		if entries, err := exchange(); entries != maxBatchEntries || err != nil {
			t.Fatalf("got %d entries and %v, want %d", entries, err, maxBatchEntries)
		}
		f.perSecond = 4 << 10
		if _, err := exchange(); err == nil || link.window.maxBytes() > 128<<10 || link.window.batch.limitIn(1) != 0 {
			t.Errorf("after %v, the window has %d bytes and %d entries", err, link.window.maxBytes(), link.window.batch.limitIn(1))
		}
	})
}
