package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
)

// TestClientsShareTheLog checks that while one client has thousands of items queued, other clients' items
// wait only for the entry in flight and are included in the next one.
func TestClientsShareTheLog(t *testing.T) {
	const flooding, others = 3000, 100
	c := &fakeBatchSender{respond: acceptAfter(10 * time.Millisecond)}
	withBatcher(t, c, func(t *testing.T, b *batcher) {
		var wg sync.WaitGroup
		submit := func(client string, size int) {
			wg.Go(func() {
				p := newProposal(WithClient(t.Context(), client), itemOfSize(size))
				b.submit(p)
				if r := b.await(p); r.err != nil {
					t.Error(r.err)
				}
			})
		}
		for range flooding {
			submit("flood", 1)
		}
		sleep(t.Context(), 25*time.Millisecond)
		before := c.batchCount()
		for i := range others {
			submit(fmt.Sprint("client ", i), 100)
		}
		wg.Wait()
		served := 0
		for _, it := range c.batches[before] {
			if len(it.Body) == 100 {
				served++
			}
		}
		if served != others {
			t.Errorf("%d of %d others are in the next of %d entries", served, others, c.batchCount())
		}
	})
}

// TestBatchIsRoundRobinByClient checks that each client's first item precedes any client's second, that each
// client's items stay in order, and that operators come first.
func TestBatchIsRoundRobinByClient(t *testing.T) {
	var held batch
	add := func(client string, n int, first bool) {
		for i := range n {
			p := newProposal(WithClient(t.Context(), client), itemOfSize(i))
			p.operator = first
			held = append(held, p)
		}
	}
	add("operator", 2, true)
	add("a", fsm.MaxEntryItems, false)
	add("b", 2, false)
	add("c", 1, false)
	var got []string
	for _, p := range held.roundRobinByClient()[:8] {
		got = append(got, fmt.Sprint(p.from, len(p.item.Body)))
	}
	if want := []string{"operator0", "operator1", "a0", "b0", "c0", "a1", "b1", "a2"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// TestClientIDsAreForwarded checks that the leader learns each item's client, and that the message stays
// compatible with the first release in both directions.
func TestClientIDsAreForwarded(t *testing.T) {
	const trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	ours := batch{
		newProposal(WithOperator(WithClient(t.Context(), "192.0.2.1")), ptr(newItem(openConversation("a"), "a"))),
		newProposal(WithClient(t.Context(), strings.Repeat("x", 1000)), nil),
		newProposal(WithRequestTrace(WithClient(t.Context(), "192.0.2.2"), RequestTrace{"r2", trace}), ptr(newItem(openConversation("b"), "b"))),
		newProposal(context.Background(), ptr(newItem(openConversation("c"), "c"))),
	}
	from := ours.senders()
	request := proposeRequest{ours.items(), uint32(from.operators), from.clients, from.traces, from.continuesSequence}
	got, err := decodeProposeRequest(proposeFrame(t, request))
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"192.0.2.1", "192.0.2.2", "n2"} {
		if client := got.clientAt(i, "n2"); client != want {
			t.Errorf("item %d is of %q, want %q", i, client, want)
		}
	}

	for i, want := range []RequestTrace{{}, {"r2", trace}, {}} {
		if mark := got.traceAt(i); mark != want {
			t.Errorf("item %d is marked %v, want %v", i, mark, want)
		}
	}

	// The message as the first release defines it.
	type released struct {
		Items     []fsm.Item `cbor:"1,keyasint"`
		Operators uint32     `cbor:"2,keyasint,omitempty"`
	}
	var old released
	if err := frameDecoding.Unmarshal(proposeFrame(t, request).Payload, &old); err != nil || len(old.Items) != 3 || old.Operators != 1 {
		t.Errorf("the first release reads %d items, %d of operators, %v", len(old.Items), old.Operators, err)
	}
	if got, err = decodeProposeRequest(proposeFrame(t, old)); err != nil || got.clientAt(2, "n2") != "n2" {
		t.Errorf("of the first release: %v, of %q", err, got.clientAt(2, "n2"))
	}
	request.Clients = request.Clients[1:]
	if _, err := decodeProposeRequest(proposeFrame(t, request)); err == nil {
		t.Error("a client is missing, and nobody notices")
	}
}

func ptr(it fsm.Item) *fsm.Item { return &it }

func proposeFrame(t *testing.T, request any) wire.Frame {
	t.Helper()
	payload, err := frameEncoding.Marshal(request)
	if err != nil {
		t.Fatal(err)
	}
	return wire.Frame{Kind: wire.Propose, Payload: payload}
}
