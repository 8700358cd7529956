package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A slowRequestCluster is a cluster in which the test controls how long a single request takes.
type slowRequestCluster struct {
	*fakeCluster
	started, end chan struct{}
	contended    bool  // simulate a request to another node before each sequence
	sequences    []int // how many commands were proposed at once
}

func (c *slowRequestCluster) ProposeInOrder(ctx context.Context, items []fsm.Item, reported func(store.Outcome, uint64, error)) {
	c.sequences = append(c.sequences, len(items))
	if c.contended {
		c.apply(rest.NewNodeOriginatedItem(fsm.PutContact{ID: "elsewhere", Name: "E"}, "system:other"))
	}
	c.fakeCluster.ProposeInOrder(ctx, items, reported)
}

func (c *slowRequestCluster) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	close(c.started)
	<-c.end
	return c.fakeCluster.Propose(ctx, it)
}

// TestBatchYieldsToOtherClients checks that a batch on an idle cluster proposes a whole chunk at once. If
// this or another node is serving a request, the batch proposes a few lines at a time and pauses.
func TestBatchYieldsToOtherClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &slowRequestCluster{fakeCluster: newFakeCluster(t), started: make(chan struct{}), end: make(chan struct{})}
		h, err := New(Options{Cluster: c})
		if err != nil {
			t.Fatal(err)
		}
		var chunk strings.Builder
		for i := range batch.MaxChunk {
			chunk.WriteString(putContactLine(fmt.Sprint("c", i), "C"))
		}
		want := func(when, lines string, pauses int, sequences ...int) {
			t.Helper()
			began := time.Now()
			c.sequences = nil
			sendBatch(t, h, lines)
			if took := time.Since(began); !slices.Equal(c.sequences, sequences) || took != time.Duration(pauses)*batch.ContentionPause {
				t.Errorf("%s it proposed %v in %s, want %v and %d rests", when, c.sequences, took, sequences, pauses)
			}
		}
		const parts = batch.MaxChunk / batch.MaxCommandsUnderContention
		smallBatches, three := slices.Repeat([]int{batch.MaxCommandsUnderContention}, parts), strings.Repeat(chunk.String(), 3)
		want("alone", three, 0, batch.MaxChunk, batch.MaxChunk, batch.MaxChunk)

		patch := `{"method":"PATCH","path":"/v1/contacts/c0","body":{"name":"D"}}` + "\n"
		keyed := `{"method":"PUT","path":"/v1/contacts/k","body":{"name":"K"},"key":"k"}` + "\n"
		want("behind its own patch", strings.Repeat(putContactLine("c0", "C"), batch.MaxChunk-3)+keyed+patch+putContactLine("l", "L")+chunk.String(), 0, batch.MaxChunk-2, 1, 1, batch.MaxChunk)
		want("behind its own replay", keyed+strings.Repeat(putContactLine("c0", "C"), 2*batch.MaxChunk-1), 0, batch.MaxChunk, batch.MaxChunk)

		c.contended = true
		want("beside calls to another node", three, parts, append([]int{batch.MaxChunk, batch.MaxChunk}, smallBatches...)...)
		c.contended = false

		other := make(chan testResponse)
		go func() { other <- doRequest(h, "PUT", "/v1/contacts/other", `{"name":"O"}`) }()
		<-c.started
		want("beside a call to this node", chunk.String(), parts, smallBatches...)
		close(c.end)
		if r := <-other; r.status != http.StatusCreated {
			t.Errorf("the other call: %d %s", r.status, r.body)
		}
	})
}
