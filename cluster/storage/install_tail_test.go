package storage

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/scripts/tier"
)

// The snapshot that this file's tests install, and an entry that never reached a quorum.
const (
	tailSnapshot, tailTerm = 500, 3
	neverCommitted         = "never committed"
)

func makeEntries(from, to, term uint64, data string) (list []*raft.Log) {
	for i := from; i <= to; i++ {
		list = append(list, &raft.Log{Index: i, Term: term, Data: []byte(data)})
	}
	return list
}

// installSnapshot does what Raft does with a snapshot that a leader sends.
func installSnapshot(snapshots raft.SnapshotStore, index, term uint64) error {
	_, trans := raft.NewInmemTransport("z")
	sink, err := snapshots.Create(raft.SnapshotVersionMax, index, term, installConfiguration, 1, trans)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(sink, "state"); err != nil {
		return err
	}
	return sink.Close()
}

// formatLog returns the log as text: "index/term" for each entry, followed by "!" if the entry was never
// committed.
func formatLog(t *testing.T, logs raft.LogStore) string {
	t.Helper()
	first, err := logs.FirstIndex()
	must(t, err)
	last, err := logs.LastIndex()
	must(t, err)
	var list []string
	for i := first; i > 0 && i <= last; i++ {
		var l raft.Log
		if err := logs.GetLog(i, &l); errors.Is(err, raft.ErrLogNotFound) {
			continue
		} else {
			must(t, err)
		}
		text := fmt.Sprintf("%d/%d", l.Index, l.Term)
		if string(l.Data) == neverCommitted {
			text += "!"
		}
		list = append(list, text)
	}
	return strings.Join(list, " ")
}

// A recordingFSM is a state machine that records its input.
type recordingFSM struct {
	mu   sync.Mutex
	seen []string
}

func (d *recordingFSM) record(what string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.seen = append(d.seen, what)
}

func (d *recordingFSM) count(what string) (n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range d.seen {
		if s == what {
			n++
		}
	}
	return n
}

func (d *recordingFSM) Apply(l *raft.Log) any               { d.record(string(l.Data)); return nil }
func (*recordingFSM) Snapshot() (raft.FSMSnapshot, error)   { return oneByteSnapshot{}, nil }
func (d *recordingFSM) Restore(r io.ReadCloser) (err error) { d.record("snapshot"); return r.Close() }

// TestSupersededEntriesAreNotReplicated lets a former follower of another leader install a snapshot and then
// become leader. Its followers must receive only committed entries.
func TestSupersededEntriesAreNotReplicated(t *testing.T) {
	for name, c := range map[string]struct {
		own      func(*testing.T, *Disk) // writes the node's own entries after entries 1 to 64
		restores int                     // snapshots that the node restores as a follower
	}{
		"its log ends below the snapshot": {func(t *testing.T, d *Disk) {
			must(t, d.Logs().StoreLog(makeEntries(65, 65, 2, neverCommitted)[0]))
		}, 1},
		"its log reaches beyond the snapshot": {func(t *testing.T, d *Disk) {
			must(t, d.Logs().StoreLogs(makeEntries(65, 520, 2, neverCommitted)))
		}, 1},
		"its log parts right behind a snapshot": {func(t *testing.T, d *Disk) {
			must(t, installSnapshot(d.Snapshots(), tailSnapshot, tailTerm))
			must(t, d.Logs().StoreLogs(makeEntries(501, 520, 4, neverCommitted)))
		}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, b, f := newLogTailTestNode(t, "A", 4), newLogTailTestNode(t, "B", 5), newLogTailTestNode(t, "C", 1)
			must(t, a.disk.Logs().StoreLogs(makeEntries(2, 64, 1, "good")))
			c.own(t, a.disk)
			must(t, b.disk.Logs().DeleteRange(1, 1))
			must(t, b.disk.Logs().StoreLogs(slices.Concat(makeEntries(401, 500, tailTerm, "good"), makeEntries(501, 510, 5, "good"))))
			must(t, installSnapshot(b.disk.Snapshots(), tailSnapshot, tailTerm))

			connectNodes(a, b)
			b.start(t)
			a.start(t)
			waitUntil(t, "the node has the log of the leader", func() bool {
				return a.fsm.count("good") == 10 && a.raft.LastIndex() == b.raft.LastIndex()
			})
			if got := a.fsm.count("snapshot"); got != c.restores {
				t.Errorf("the node has restored %d snapshots, want %d", got, c.restores)
			}
			a.trans.DisconnectAll()
			b.trans.DisconnectAll()

			connectNodes(a, f)
			f.start(t)
			waitUntil(t, "the third node has what the second sent to the first", func() bool { return f.fsm.count("good") >= 10 })
			if n := a.fsm.count(neverCommitted) + f.fsm.count(neverCommitted); n > 0 {
				t.Errorf("%d entries were applied that were never committed", n)
			}
			if f.fsm.count("snapshot") != 1 {
				t.Error("the third node did without the snapshot: this test proves nothing")
			}
		})
	}
}

type logTailTestNode struct {
	id    string
	disk  *Disk
	fsm   *recordingFSM
	trans *raft.InmemTransport
	raft  *raft.Raft
}

func newLogTailTestNode(t *testing.T, id string, term uint64) *logTailTestNode {
	t.Helper()
	disk, err := OpenMem(memdisk.New(1), Options{NodeID: id})
	must(t, err)
	must(t, disk.Logs().StoreLog(&raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(installConfiguration)}))
	must(t, disk.Stable().SetUint64([]byte(keyCurrentTerm), term))
	_, trans := raft.NewInmemTransport(raft.ServerAddress(id))
	return &logTailTestNode{id: id, disk: disk, fsm: &recordingFSM{}, trans: trans}
}

func (n *logTailTestNode) start(t *testing.T) {
	t.Helper()
	c := raft.DefaultConfig()
	c.LocalID, c.Logger = raft.ServerID(n.id), hclog.NewNullLogger()
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = 500*time.Millisecond, 500*time.Millisecond, 250*time.Millisecond
	c.TrailingLogs = 1 << 62
	var err error
	n.raft, err = raft.NewRaft(c, n.fsm, n.disk.Logs(), n.disk.Stable(), n.disk.Snapshots(), n.trans)
	must(t, err)
	t.Cleanup(func() { must(t, n.raft.Shutdown().Error()) })
}

func connectNodes(a, b *logTailTestNode) {
	a.trans.Connect(b.trans.LocalAddr(), b.trans)
	b.trans.Connect(a.trans.LocalAddr(), a.trans)
}

func waitUntil(t *testing.T, what string, condition func() bool) {
	t.Helper()
	deadline := time.After(testDeadline)
	for !condition() {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-deadline:
			t.Fatalf("in vain: %s", what)
		}
	}
}

// describeCrashedLog describes a disk's log after a crash: the entries in bolt, and any further entries in
// the WAL.
func describeCrashedLog(t *testing.T, mem *memdisk.Disk) string {
	t.Helper()
	var list []string
	mem.Inspect(func(i *memdisk.Image) {
		for _, l := range i.Entries {
			if l.Index != markerIndex {
				list = append(list, fmt.Sprintf("%d/%d", l.Index, l.Term))
			}
		}
	})
	m, found, err := findWALMarker(mem.Logs())
	must(t, err)
	if !found {
		return strings.Join(append(list, "no mark"), " ")
	}
	content, err := mem.ReadWAL()
	must(t, err)
	records, err := scanWAL(content, m.generation).unflushedRecords()
	must(t, err)
	for _, r := range records {
		list = append(list, fmt.Sprintf("journal %d/%d", r.logs[0].Index, r.logs[0].Term))
	}
	return strings.Join(list, " ")
}

// TestInstallSurvivesCrashAtEveryStep checks that after a crash during an installation, either the next start
// completes it, or the snapshot is absent and nothing is lost.
func TestInstallSurvivesCrashAtEveryStep(t *testing.T) {
	const step = time.Millisecond
	seen := map[string]bool{}
	for _, tail := range []uint64{65, 503} {
		for after := step / 2; after < 10*step; after += step {
			for _, seed := range tier.CoveringSeeds(8) {
				synctest.Test(t, func(t *testing.T) {
					mem := memdisk.New(seed)
					d := openMem(t, mem)
					must(t, d.Logs().StoreLogs(slices.Concat(makeEntries(1, 62, 1, "good"), makeEntries(63, tail, 2, neverCommitted))))
					before := formatLog(t, d.Logs())
					mem.SetWriteDelay(step)
					done := make(chan error, 1)
					go func() { done <- installSnapshot(d.Snapshots(), tailSnapshot, tailTerm) }()
					time.Sleep(after) //nolint:forbidigo // virtual time
					next := mem.Crash()
					installed := <-done == nil
					next.SetWriteDelay(0)
					seen[describeCrashedLog(t, next)] = true

					d = openMem(t, next)
					list, err := d.Snapshots().List()
					must(t, err)
					want := before
					if len(list) > 0 {
						want = "500/3"
						if tail > tailSnapshot { // the next leader detects the divergence there
							want += " 501/2! 502/2! 503/2!"
						}
					}
					if got := formatLog(t, d.Logs()); got != want {
						t.Errorf("died %s after the begin of the installation: the log is %.200s, want %.200s", after, got, want)
					}
					if installed && len(list) == 0 {
						t.Error("the snapshot was installed and is gone")
					}
				})
			}
		}
	}
	// For each log: in bolt, without the marker, without the old entries, with the marker again, and with the
	// anchor in the WAL. Before that, both logs are only in the WAL.
	if len(seen) != 11 {
		t.Errorf("crashes left %d different logs, want 11: some step was not tried", len(seen))
	}
}

// TestOpenRepairsTheLog checks that logs that release 65be6cc may have left behind are repaired, and that
// valid entries are kept.
func TestOpenRepairsTheLog(t *testing.T) {
	anchor := []*raft.Log{{Index: 500, Term: tailTerm, Type: raft.LogNoop}}
	begun := []*raft.Log{{Index: 500, Term: tailTerm, Type: raft.LogNoop, AppendedAt: time.Unix(1, 0)}}
	for name, c := range map[string]struct {
		logs      [][]*raft.Log
		snapshots []uint64
		want      string
	}{
		"a tail below the snapshot":     {[][]*raft.Log{makeEntries(64, 65, 2, neverCommitted)}, []uint64{500}, "500/3"},
		"and the log goes on behind it": {[][]*raft.Log{makeEntries(64, 65, 2, neverCommitted), makeEntries(501, 502, 3, "")}, []uint64{500}, "500/3 501/3 502/3"},
		"and has a snapshot of its own": {[][]*raft.Log{makeEntries(64, 65, 2, neverCommitted), makeEntries(501, 503, 3, "")}, []uint64{500, 502}, "501/3 502/3 503/3"},
		"a tail that was overwritten at the snapshot": {
			[][]*raft.Log{makeEntries(498, 499, 2, neverCommitted), anchor, makeEntries(501, 501, 3, "")}, []uint64{500}, "500/3 501/3",
		},
		"and has a later snapshot of its own": {
			[][]*raft.Log{makeEntries(498, 499, 2, neverCommitted), anchor, makeEntries(501, 502, 3, "")}, []uint64{500, 501}, "500/3 501/3 502/3",
		},
		"snapshots of its own":        {[][]*raft.Log{makeEntries(498, 503, 3, "")}, []uint64{499, 502}, "498/3 499/3 500/3 501/3 502/3 503/3"},
		"a leader's term began there": {[][]*raft.Log{makeEntries(498, 499, 2, ""), begun, makeEntries(501, 501, 3, "")}, []uint64{500}, "498/2 499/2 500/3 501/3"},
		"no snapshot":                 {[][]*raft.Log{makeEntries(1, 3, 1, "")}, nil, "1/1 2/1 3/1"},
		"a new cluster":               {nil, []uint64{1}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			mem := memdisk.New(1)
			must(t, openMem(t, mem).Close())
			for _, logs := range c.logs {
				must(t, mem.Logs().StoreLogs(logs))
			}
			for _, index := range c.snapshots {
				must(t, installSnapshot(mem.Snapshots(), index, tailTerm))
			}
			d := openMem(t, mem)
			if got := formatLog(t, d.Logs()); got != c.want {
				t.Errorf("the log is %s, want %s", got, c.want)
			}
		})
	}
}

// TestSnapshotsBeforeTheAnchorAreNotListed checks that such snapshots are hidden. Raft would fall back to one
// and mistake the anchor for the entry that follows it.
func TestSnapshotsBeforeTheAnchorAreNotListed(t *testing.T) {
	d := openMem(t, memdisk.New(1))
	must(t, d.Logs().StoreLogs(makeEntries(490, 499, 3, "")))
	indexes := func() (list []uint64) {
		all, err := d.Snapshots().List()
		must(t, err)
		for _, s := range all {
			list = append(list, s.Index)
		}
		return list
	}
	must(t, installSnapshot(d.Snapshots(), 498, 3))
	must(t, installSnapshot(d.Snapshots(), 499, 3))
	if got := indexes(); !slices.Equal(got, []uint64{499, 498}) {
		t.Errorf("the node can begin at %v, want both that it has taken", got)
	}
	must(t, installSnapshot(d.Snapshots(), 500, 3))
	if got := indexes(); !slices.Equal(got, []uint64{500}) {
		t.Errorf("the node can begin at %v, want the installed one alone", got)
	}
}

// TestLeadersFirstEntryHasTimestamp checks the leader's disk and a follower's. Only the timestamp
// distinguishes that entry from an anchor, and a mix-up would cost the node its log.
func TestLeadersFirstEntryHasTimestamp(t *testing.T) {
	a, b := newSnapshotInstallNode(t, "A", boltStores(t)), newSnapshotInstallNode(t, "B", boltStores(t))
	connect(a, b)
	a.start(t, "A", 1<<62)
	b.start(t, "B", 1<<62)
	leader := waitForLeader(t, a, b)
	must(t, leader.raft.Barrier(testDeadline).Error())
	waitUntil(t, "both have the entry", func() bool { return a.raft.LastIndex() >= 2 && b.raft.LastIndex() >= 2 })
	for _, n := range []*snapshotInstallNode{a, b} {
		var first raft.Log
		must(t, n.stores.Logs.GetLog(2, &first))
		if first.Type != raft.LogNoop || isAnchor(&first) {
			t.Errorf("%s begins its term with a %s of %s", leader.trans.LocalAddr(), first.Type, first.AppendedAt)
		}
	}
}
