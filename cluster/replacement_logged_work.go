package cluster

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A loggedWorkCounter counts the work of a node without a leader. After a restart, such a node has applied
// only its snapshot, and would pass for a stale copy.
type loggedWorkCounter struct {
	mu   sync.Mutex
	work store.Work
	end  logEnd // of the log that work covers
}

// countWork returns an upper bound on the work in the state and the rest of the log.
func (c *loggedWorkCounter) countWork(state *store.State, logs raft.LogStore) store.Work {
	c.mu.Lock()
	defer c.mu.Unlock()
	var stored raft.Log
	if c.end.Index <= state.Index || logs.GetLog(c.end.Index, &stored) != nil || stored.Term != c.end.Term {
		c.work, c.end = state.Work, logEnd{Index: state.Index}
	}
	last, _ := logs.LastIndex() // a disk error stops the node
	for index := c.end.Index + 1; index <= last; index++ {
		if logs.GetLog(index, &stored) != nil { // a snapshot is being installed
			break
		}
		c.end = logEnd{Term: stored.Term, Index: index}
		if stored.Type != raft.LogCommand {
			continue
		}
		if entry, err := fsm.DecodeEntry(stored.Data); err == nil && feature.CountedWork.ActiveAt(entry.MinFeatureLevel) {
			fsm.AddUnappliedWork(&c.work, entry)
		}
	}
	return c.work
}
