package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/storage/memdisk"
)

// An invariantMonitor checks Raft's invariants on a testCluster's nodes at the moment a node acts:
//
//   - At most one node leads a term, and only one command is ever written for an index and term.
//   - A node's term never decreases, also across restarts.
//   - A command is applied only after it was durable on a quorum, and all nodes apply the same
//     command at an index.
//   - A process never goes back to an earlier state.
//   - No process stops with a fatal error, unless it has detected damage that was injected.
type invariantMonitor struct {
	appliedLog *appliedLog
	report     func(violation string)    // called with the first violation; must not block
	onElected  func(p *monitoredProcess) // called for each new leader before it writes; may be nil
	newest     atomic.Pointer[Node]      // the process that was started last

	mu      sync.Mutex
	found   []string
	leaders map[uint64]string // node id by term
	terms   map[string]uint64 // the highest durable term by node id
	damaged string            // id of the node whose disk was damaged
	written map[entryID]*writtenEntry
	voters  map[entryID][]string // of each configuration that was written
}

type entryID struct{ index, term uint64 }

type writtenEntry struct {
	checksum uint32
	holders  []string // ids of the nodes on which it has been durable
}

func newInvariantMonitor(log *appliedLog, report func(string)) *invariantMonitor {
	return &invariantMonitor{
		appliedLog: log, report: report, leaders: map[uint64]string{}, terms: map[string]uint64{},
		written: map[entryID]*writtenEntry{}, voters: map[entryID][]string{},
	}
}

// reportViolation keeps the first violation only, because the later ones follow from it. The caller
// holds the mutex.
func (m *invariantMonitor) reportViolation(format string, args ...any) {
	if len(m.found) == 0 {
		m.found = append(m.found, fmt.Sprintf(format, args...))
		m.report(m.found[0])
	}
}

func (m *invariantMonitor) withLock(f func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	f()
}

func (m *invariantMonitor) violations() (list []string) {
	m.withLock(func() { list = slices.Clone(m.found) })
	return list
}

func (m *invariantMonitor) observeLeader(id string, term uint64) {
	m.withLock(func() {
		if other, taken := m.leaders[term]; taken && other != id {
			m.reportViolation("two leaders in term %d: %s and %s", term, other, id)
		}
		m.leaders[term] = id
	})
}

func (m *invariantMonitor) observeTerm(id string, term uint64) {
	m.withLock(func() {
		if term < m.terms[id] {
			m.reportViolation("the term of %s went back from %d to %d", id, m.terms[id], term)
		}
		m.terms[id] = term
	})
}

func (m *invariantMonitor) observeStored(id string, entry *raft.Log) {
	m.mu.Lock()
	defer m.mu.Unlock()
	at := entryID{entry.Index, entry.Term}
	if entry.Type == raft.LogConfiguration {
		m.voters[at] = votersOf(raft.DecodeConfiguration(entry.Data).Servers)
	}
	if entry.Type != raft.LogCommand {
		return
	}
	checksum := crc32.ChecksumIEEE(entry.Data)
	if m.written[at] == nil {
		m.written[at] = &writtenEntry{checksum: checksum}
	}
	w := m.written[at]
	if w.checksum != checksum {
		m.reportViolation("two different entries have index %d and term %d, on %v and %s", at.index, at.term, w.holders, id)
	}
	if !slices.Contains(w.holders, id) {
		w.holders = append(w.holders, id)
	}
}

func votersOf(servers []raft.Server) (ids []string) {
	for _, s := range servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}

// observeApplied checks a command that a node applies after the configuration at index configured.
func (m *invariantMonitor) observeApplied(id string, entry *raft.Log, configured uint64) {
	first, isNew := m.appliedLog.recordFirst(entry)
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case first.Term != entry.Term || !bytes.Equal(first.Data, entry.Data):
		m.reportViolation("%s applied entry %d of term %d, where another entry, of term %d, was applied before", id, entry.Index, entry.Term, first.Term)
	case isNew && !m.isStoredOnQuorum(entryID{entry.Index, entry.Term}, configured):
		m.reportViolation("%s applied entry %d of term %d, which was never durable on a quorum", id, entry.Index, entry.Term)
	}
}

// isStoredOnQuorum accepts a quorum of any configuration from index configured on: a leader counts by
// the newest configuration in its log, which may come after the entry.
func (m *invariantMonitor) isStoredOnQuorum(entry entryID, configured uint64) bool {
	w := m.written[entry]
	for at, voters := range m.voters {
		if w == nil || at.index < configured {
			continue
		}
		holding := slices.DeleteFunc(slices.Clone(voters), func(id string) bool { return !slices.Contains(w.holders, id) })
		if len(holding) > len(voters)/2 {
			return true
		}
	}
	return false
}

// A monitoredProcess is one run of a node's process, as the monitor sees it.
type monitoredProcess struct {
	monitor *invariantMonitor
	id      string
	disk    *memdisk.Disk
	node    atomic.Pointer[Node] // nil while it starts
	index   atomic.Uint64        // of the last command in its state
	corrupt atomic.Bool          // it has stopped because it detected the injected damage
	kill    func()               // cuts it off from its disk and the network

	once  sync.Once
	ended chan struct{} // closed when it is crashed or stopped; its errors no longer count
}

// watchNode begins to watch a node that is about to start.
func (m *invariantMonitor) watchNode(n *simNode) *monitoredProcess {
	disk, host := n.disk, n.host
	p := &monitoredProcess{monitor: m, id: n.nodeID(), disk: disk, ended: make(chan struct{})}
	p.kill = func() {
		disk.Crash()
		host.Crash()
	}
	p.disk.Watch(memdisk.DurableWriteWatcher{
		Term:  func(term uint64) { m.observeTerm(p.id, term) },
		Entry: func(entry *raft.Log) { m.observeStored(p.id, entry) },
	})
	n.process.Store(p)
	return p
}

func (p *monitoredProcess) onStarted(node *Node) {
	m, r := p.monitor, node.group.replica.raft
	p.node.Store(node)
	m.newest.Store(node)
	m.observeTerm(p.id, r.CurrentTerm())
	// Raft calls the filter of an observer on the goroutine that changes the state.
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		if state, ok := o.Data.(raft.RaftState); ok && state == raft.Leader {
			m.observeLeader(p.id, r.CurrentTerm())
			if m.onElected != nil {
				m.onElected(p)
			}
		}
		return false
	}))
	go func() {
		select {
		case err := <-node.Fatal():
			p.onFatal(err)
		case <-p.ended:
		}
	}()
}

// onRestored is called when a snapshot has replaced the state, before anything more is applied.
func (p *monitoredProcess) onRestored() {
	node := p.node.Load()
	if node == nil {
		return // it starts from this snapshot
	}
	index := node.group.Latest().Index
	if last := p.index.Swap(index); index < last {
		p.monitor.withLock(func() {
			p.monitor.reportViolation("the state of %s went back: a snapshot at entry %d replaced the state at entry %d", p.id, index, last)
		})
	}
}

// onApplied implements Environment.Observe.
func (p *monitoredProcess) onApplied(entry *raft.Log) {
	if last := p.index.Swap(entry.Index); entry.Index <= last {
		p.monitor.withLock(func() {
			p.monitor.reportViolation("the state of %s went back: it applied entry %d after entry %d", p.id, entry.Index, last)
		})
	}
	configured := uint64(0)
	if node := p.node.Load(); node != nil {
		configured = node.group.replica.machine.applied.configurationIndex()
	}
	p.monitor.observeApplied(p.id, entry, configured)
}

// onFatal receives a fatal error, on which a real process exits.
func (p *monitoredProcess) onFatal(err error) {
	select {
	case <-p.ended:
		return
	default:
	}
	p.end()
	p.kill()
	p.monitor.withLock(func() {
		if p.monitor.damaged == p.id && errors.Is(err, storage.ErrCorrupt) {
			p.corrupt.Store(true)
			return
		}
		p.monitor.reportViolation("%s stopped: %v", p.id, err)
	})
}

// end may be called on nil, in a cluster without a monitor.
func (p *monitoredProcess) end() {
	if p != nil {
		p.once.Do(func() { close(p.ended) })
	}
}

// TestMonitorReportsViolations gives the monitor observations that each contain one error.
func TestMonitorReportsViolations(t *testing.T) {
	command := func(index, term uint64, data string) *raft.Log {
		return &raft.Log{Index: index, Term: term, Data: []byte(data)}
	}
	on := func(m *invariantMonitor, id string) *monitoredProcess {
		return &monitoredProcess{monitor: m, id: id, kill: func() {}, ended: make(chan struct{})}
	}
	for _, test := range []struct {
		want    string
		observe func(m *invariantMonitor)
	}{
		{"", func(m *invariantMonitor) { on(m, "c").onApplied(command(2, 2, "x")) }},
		{"", func(m *invariantMonitor) { m.damaged = "a"; on(m, "a").onFatal(storage.ErrCorrupt) }},
		{"two leaders in term 2", func(m *invariantMonitor) { m.observeLeader("b", 2) }},
		{"went back from 2 to 1", func(m *invariantMonitor) { m.observeTerm("a", 1) }},
		{"two different entries", func(m *invariantMonitor) { m.observeStored("c", command(2, 2, "y")) }},
		{"another entry", func(m *invariantMonitor) { on(m, "c").onApplied(command(2, 3, "y")) }},
		{"never durable on a quorum", func(m *invariantMonitor) {
			m.observeStored("a", command(3, 2, "y"))
			m.observeStored("read replica", command(3, 2, "y"))
			on(m, "a").onApplied(command(3, 2, "y"))
		}},
		{"the state of c went back", func(m *invariantMonitor) {
			p := on(m, "c")
			p.onApplied(command(2, 2, "x"))
			p.onApplied(command(2, 2, "x"))
		}},
		{"b stopped", func(m *invariantMonitor) { m.damaged = "a"; on(m, "b").onFatal(storage.ErrCorrupt) }},
		{"a stopped", func(m *invariantMonitor) { m.damaged = "a"; on(m, "a").onFatal(ErrSplitHistory) }},
	} {
		got := ""
		m := newInvariantMonitor(newAppliedLog(), func(violation string) { got = violation })
		m.observeStored("a", &raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(raft.Configuration{
			Servers: []raft.Server{{ID: "a"}, {ID: "b"}, {ID: "c"}, {ID: "read replica", Suffrage: raft.Nonvoter}},
		})})
		m.observeTerm("a", 2)
		m.observeLeader("a", 2)
		m.observeStored("a", command(2, 2, "x"))
		m.observeStored("b", command(2, 2, "x"))
		on(m, "a").onApplied(command(2, 2, "x"))
		test.observe(m)
		if (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
			t.Errorf("reported %q, want %q", got, test.want)
		}
	}
}
