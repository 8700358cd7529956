package wire

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/sim"
)

// memTransport returns the transport of a node on an in-memory network, where its id is its address.
func memTransport(t *testing.T, network *sim.Net, id string) Transport {
	t.Helper()
	host := network.Host(id)
	socket, err := host.Listen()
	if err != nil {
		t.Fatal(err)
	}
	l := newTestListener(t, Options{NodeID: id, Listener: socket, Dial: host.Dial, Find: func(peer string) []string { return []string{peer} }})
	transport := NewTransport(l.RaftLayer(l.Addr()), TransportConfig{}) // in virtual time, the real timeout is safe
	t.Cleanup(func() { _ = transport.Close() })
	return transport
}

// rejectAllEntries rejects every AppendEntries request.
func rejectAllEntries(trans Transport, stop <-chan struct{}) {
	for {
		select {
		case rpc := <-trans.Consumer():
			rpc.Respond(&raft.AppendEntriesResponse{Term: 1}, nil)
		case <-stop:
			return
		}
	}
}

// sendAsRaft uses a pipeline as Raft does: one goroutine sends, and another reads responses until the first
// failure. It reports whether the sender terminates.
func sendAsRaft(p raft.AppendPipeline, timeout time.Duration) (ended bool) {
	go func() {
		for response := range p.Consumer() {
			if response.Error() != nil || !response.Response().Success {
				return
			}
		}
	}()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		for range 10 * maxPipelined {
			request := &raft.AppendEntriesRequest{Term: 1, PrevLogEntry: 7, PrevLogTerm: 1, Entries: makeEntries(1, 10)}
			if _, err := p.AppendEntries(request, new(raft.AppendEntriesResponse)); err != nil {
				return
			}
		}
	}()
	select {
	case <-sent:
		return true
	case <-time.After(timeout):
		return false
	}
}

// TestPipelineEndsOnRejection checks that Raft learns of a follower's rejection even while it is about to
// send more. The library's pipeline would block forever, and the follower would receive nothing.
func TestPipelineEndsOnRejection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stop := make(chan struct{})
		defer close(stop)
		network := sim.NewNet()
		ta, tb := memTransport(t, network, "a"), memTransport(t, network, "b")
		go rejectAllEntries(tb, stop)
		ta.links.forNode("b").heartbeats.rtt = time.Second

		trap, err := ta.NetworkTransport.AppendEntriesPipeline("b", "nowhere")
		if err != nil {
			t.Fatal(err)
		}
		if sendAsRaft(trap, time.Second) {
			t.Error("the library's pipeline comes to an end by itself: ours has one task less")
		}
		ours, err := ta.AppendEntriesPipeline("b", "nowhere")
		if err != nil {
			t.Fatal(err)
		}
		if !sendAsRaft(ours, testDeadline) {
			t.Error("the sender blocks forever")
		}
		for _, p := range []raft.AppendPipeline{trap, ours} {
			if err := p.Close(); err != nil {
				t.Error(err)
			}
		}
	})
}

// TestPipelineIsBounded checks that the data in flight to an unresponsive node is limited to the link's
// capacity, and that Close unblocks the sender.
func TestPipelineIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := sim.NewNet()
		ta, tb := memTransport(t, network, "a"), memTransport(t, network, "b")
		ta.links.forNode("b").heartbeats.rtt = time.Second
		p, err := ta.AppendEntriesPipeline("b", "nowhere")
		if err != nil {
			t.Fatal(err)
		}
		sent, ended := make(chan int, 100), make(chan error, 1)
		go func() {
			for {
				request := &raft.AppendEntriesRequest{Term: 1, PrevLogEntry: 7, PrevLogTerm: 1, Entries: makeEntries(64, 50<<10)}
				if _, err := p.AppendEntries(request, new(raft.AppendEntriesResponse)); err != nil {
					ended <- err
					return
				}
				sent <- len(request.Entries)
			}
		}()
		rpc := <-tb.Consumer() // never responded to
		if first := <-sent; first != initialWindowBytes/(50<<10) {
			t.Errorf("%d entries of 50 KiB went at once, want %d", first, initialWindowBytes/(50<<10))
		}
		time.Sleep(time.Second) //nolint:forbidigo // virtual time
		synctest.Wait()
		if len(sent) > 0 {
			t.Error("more was sent before the first answer")
		}
		if err := p.Close(); err != nil {
			t.Error(err)
		}
		if err := <-ended; err == nil {
			t.Error("no error after the end")
		}
		rpc.Respond(&raft.AppendEntriesResponse{}, nil)
	})
}
