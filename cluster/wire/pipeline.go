package wire

import (
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// maxPipelined limits the RPCs in flight to a distant node.
const maxPipelined = 64

// A pipeline sends entries to a distant node without waiting for earlier responses.
//
// The library's pipeline can deadlock: Raft stops reading responses at the first failure, and if
// it is sending at that moment with all slots taken, no slot is ever freed. The node then gets
// no entries although its heartbeats look healthy. This wrapper closes the library's pipeline as
// soon as Raft has received a failure, which unblocks the send and makes Raft start again.
type pipeline struct {
	inner     raft.AppendPipeline
	window    *sendWindow
	responses chan raft.AppendFuture

	bytes atomic.Int64  // in flight
	freed chan struct{} // signals that capacity was freed
	full  atomic.Bool   // a sender has waited for capacity

	// The library allows one timeout for writing a request, and another for its response. This timer allows one for both.
	stall   *time.Timer
	timeout time.Duration

	onAppended func(*raft.AppendEntriesRequest) // set before the first request; may be nil

	close func() error
	done  chan struct{}
}

func newPipeline(inner raft.AppendPipeline, b *sendWindow, timeout time.Duration) *pipeline {
	p := &pipeline{
		inner: inner, window: b, responses: make(chan raft.AppendFuture), timeout: timeout,
		freed: make(chan struct{}, 1), done: make(chan struct{}),
	}
	p.close = sync.OnceValue(func() error {
		close(p.done)
		return inner.Close()
	})
	p.stall = time.AfterFunc(timeout, p.closeIfStalled)
	go p.run()
	return p
}

func (p *pipeline) closeIfStalled() {
	if p.bytes.Load() > 0 {
		p.window.updateEstimate(0, p.timeout, os.ErrDeadlineExceeded)
		p.window.batch.record(nil, p.timeout, false)
		_ = p.close()
	}
}

// AppendEntries implements raft.AppendPipeline. It truncates the request's entries to the link's
// capacity, and Raft reads from the request how many were sent.
func (p *pipeline) AppendEntries(request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	entries, bytes := p.window.limitEntries(request.Entries)
	request.Entries = entries
	LimitCommit(request)
	for before := p.bytes.Load(); before > 0 && before+int64(bytes) > int64(p.window.maxBytes()); before = p.bytes.Load() {
		p.full.Store(true)
		select {
		case <-p.freed:
		case <-p.done:
			return nil, raft.ErrPipelineShutdown
		}
	}
	if p.bytes.Add(int64(bytes)) == int64(bytes) {
		p.stall.Reset(p.timeout)
	}
	future, err := p.inner.AppendEntries(request, response)
	if err != nil && !errors.Is(err, raft.ErrPipelineShutdown) { // the write failed, so no response will report it
		p.window.updateEstimate(bytes, 0, err)
		p.window.batch.record(request, 0, false)
	}
	return future, err //nolint:wrapcheck // for Raft, as Raft's own
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.responses }

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error { return p.close() }

func (p *pipeline) run() {
	defer p.stall.Stop()
	for {
		select {
		case response := <-p.inner.Consumer():
			p.stall.Reset(p.timeout)
			good := p.completeResponse(response)
			if good && p.onAppended != nil {
				p.onAppended(response.Request())
			}
			select {
			case p.responses <- response:
			case <-p.done:
				return
			}
			if !good {
				_ = p.close()
				return
			}
		case <-p.done:
			return
		}
	}
}

// completeResponse frees a response's capacity and reports whether Raft continues after it.
func (p *pipeline) completeResponse(response raft.AppendFuture) (good bool) {
	err := response.Error()
	good = err == nil && response.Response().Success
	bytes := sizeOfEntries(response.Request().Entries...)
	p.window.batch.record(response.Request(), time.Since(response.Start()), good)
	if p.full.Swap(false) || err != nil {
		p.window.updateEstimate(int(p.bytes.Load()), time.Since(response.Start()), err)
	}
	p.bytes.Add(-int64(bytes))
	select {
	case p.freed <- struct{}{}:
	default:
	}
	return good
}
