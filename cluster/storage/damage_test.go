package storage

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"

	"github.com/rondohq/rondo/cluster/storage/memdisk"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	boltPath    = "groups/0/raft.db"
	journalPath = "groups/0/" + walFileName
)

// withBolt changes raft.db directly, bypassing this package's checksums.
func withBolt(t *testing.T, dir string, change func(*raftboltdb.BoltStore)) {
	t.Helper()
	store, err := openUnchecked(filepath.Join(dir, boltPath))
	must(t, err)
	change(store)
	must(t, store.Close())
}

func wantOpenError(t *testing.T, dir, wantText string) {
	t.Helper()
	for range 2 {
		if _, err := readRecoveredState(dir); !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), wantText) || !strings.Contains(err.Error(), dir) {
			t.Fatalf("want ErrCorrupt with %q and the directory, got %v", wantText, err)
		}
	}
}

// TestLostRowsAreNoticed checks that a structurally valid raft.db with missing rows is rejected. A damaged
// page number that points to an earlier version of a page has this effect.
func TestLostRowsAreNoticed(t *testing.T) {
	afterKill, afterStop := writeSampleRaftData(t, rand.New(rand.NewPCG(tier.Seed()+1, 0)))
	dir := filepath.Join(fastTempDir(t), "data")
	afterStop.write(t, dir)
	whole, err := readRecoveredState(dir)
	must(t, err)
	_, last := whole.log.bounds()
	rows := func(from, to uint64) func() {
		return func() { withBolt(t, dir, func(b *raftboltdb.BoltStore) { must(t, b.DeleteRange(from, to)) }) }
	}
	key := func(name string) func() {
		return func() {
			db, err := bbolt.Open(filepath.Join(dir, boltPath), fileMode, nil)
			must(t, err)
			must(t, db.Update(func(tx *bbolt.Tx) error { return tx.Bucket([]byte("conf")).Delete([]byte(name)) }))
			must(t, db.Close())
		}
	}
	remove := func(path string) func() { return func() { must(t, os.RemoveAll(filepath.Join(dir, path))) } }
	truncate := func(size int64) func() { return func() { must(t, os.Truncate(filepath.Join(dir, boltPath), size)) } }
	for name, c := range map[string]struct {
		files  dirContents
		damage func()
		says   string
	}{
		"last entry":              {afterStop, rows(last, last), "the log ended with entry"},
		"last entries and mark":   {afterKill, rows(last-20, markerIndex), "the log ended with entry"},
		"entry after snapshot":    {afterStop, rows(whole.from+1, whole.from+1), "neither in the log nor in a snapshot"},
		"entries before journal":  {afterKill, rows(whole.from+5, markerIndex-1), "neither in the log nor in a snapshot"},
		"snapshots":               {afterStop, remove("groups/0/snapshots"), "entry 1 is neither"},
		"term":                    {afterStop, key(keyCurrentTerm), "CurrentTerm is missing"},
		"term of the vote":        {afterKill, key(keyLastVoteTerm), "LastVoteTerm is missing"},
		"candidate":               {afterStop, key(keyLastVoteCand), "LastVoteCand is missing"},
		"raft.db":                 {afterStop, remove(boltPath), "raft.db is missing"},
		"content of raft.db":      {afterStop, truncate(0), "the file is truncated: it has 0 bytes"},
		"second half of the file": {afterStop, truncate(int64(3 * os.Getpagesize())), "bytes and needs"},
	} {
		t.Run(name, func(t *testing.T) {
			c.files.write(t, dir)
			c.damage()
			wantOpenError(t, dir, c.says)
		})
	}
}

// killIdleNode starts a node on files, and returns what a kill leaves: raft.db has every entry, and the journal's mark.
func killIdleNode(t *testing.T, dir string, files dirContents) dirContents {
	t.Helper()
	files.write(t, dir)
	disk, err := openDir(dir, Options{NodeID: "n1"}, smallWALBytes)
	must(t, err)
	afterKill := readDirectory(t, dir)
	must(t, disk.Close())
	return afterKill
}

// TestLongerLogKeyIsRejected enlarges the key of the last row of each page. No row follows it, so the
// page stays well-formed, and a lookup no longer finds the entry or the journal's mark.
func TestLongerLogKeyIsRejected(t *testing.T) {
	const keySizeOffset, growth = 8, 1
	_, afterStop := writeSampleRaftData(t, rand.New(rand.NewPCG(tier.Seed()+1, 0)))
	dir := filepath.Join(fastTempDir(t), "data")
	afterKill := killIdleNode(t, dir, afterStop)
	content := afterKill[boltPath]
	file, root := boltTree(t, content)
	damagedPages := 0
	for id, isUsed := range file.seen {
		page := content[uint64(id)*file.pageSize:]
		startsPage := isUsed && nativeEndian.Uint64(page) == uint64(id)
		if !startsPage || uint64(id) == root || nativeEndian.Uint16(page[8:]) != boltLeaf {
			continue
		}
		rows := int(nativeEndian.Uint16(page[10:]))
		keySize := page[boltPageHeader+(rows-1)*boltElement+keySizeOffset:]
		nativeEndian.PutUint32(keySize, logKeyBytes+growth)
		afterKill.write(t, dir)
		nativeEndian.PutUint32(keySize, logKeyBytes)
		wantOpenError(t, dir, fmt.Sprintf("page %d is damaged", id))
		if !bytes.Equal(readDirectory(t, dir)[journalPath], afterKill[journalPath]) {
			t.Errorf("page %d is damaged, and the rejected start changed the journal", id)
		}
		damagedPages++
	}
	if damagedPages < 2 {
		t.Errorf("the sample has %d pages of entries, want at least 2", damagedPages)
	}
}

// TestEveryEntryFieldIsChecksummed also covers Raft's own entries, which have no command.
func TestEveryEntryFieldIsChecksummed(t *testing.T) {
	for name, damage := range map[string]func(*raft.Log){
		"term": func(l *raft.Log) { l.Term++ },
		"type": func(l *raft.Log) { l.Type = raft.LogNoop },
		"data": func(l *raft.Log) { l.Data[0]++ },
		"time": func(l *raft.Log) { l.AppendedAt = time.Time{} },
		"seal": func(l *raft.Log) { l.Extensions = l.Extensions[1:] },
	} {
		raw := memdisk.New(1).Logs()
		must(t, checksummedLogs{raw}.StoreLog(&raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: []byte("x"), AppendedAt: time.Unix(1, 0)}))
		var l raft.Log
		must(t, raw.GetLog(1, &l))
		damage(&l)
		must(t, raw.StoreLog(&l))
		if err := (checksummedLogs{raw}).GetLog(1, &l); !errors.Is(err, ErrCorrupt) {
			t.Errorf("%s was changed, and reading returns %v", name, err)
		}
	}
}

// TestChecksumsDoNotAccumulate covers a leader of an older release, which sends entries with their checksum.
func TestChecksumsDoNotAccumulate(t *testing.T) {
	leader, follower := memdisk.New(1).Logs(), checksummedLogs{memdisk.New(2).Logs()}
	l := &raft.Log{Index: 1, Term: 1, Data: []byte("x")}
	must(t, checksummedLogs{leader}.StoreLog(l))
	if l.Extensions != nil {
		t.Error("the caller's entry was changed")
	}
	must(t, errors.Join(leader.GetLog(1, l), follower.StoreLog(l), follower.GetLog(1, l)))
	if l.Extensions != nil {
		t.Errorf("the follower reads the extensions %x", l.Extensions)
	}
}

// TestDowngradeAndUpgradeKeepDirectoryValid does to a directory what a release without checksums does: it
// reads term and vote, truncates the log, appends, votes and takes a snapshot. None of that is
// damage.
func TestDowngradeAndUpgradeKeepDirectoryValid(t *testing.T) {
	_, afterStop := writeSampleRaftData(t, rand.New(rand.NewPCG(tier.Seed()+1, 0)))
	dir := filepath.Join(fastTempDir(t), "data")
	afterStop.write(t, dir)
	var last uint64
	withBolt(t, dir, func(b *raftboltdb.BoltStore) {
		term, errTerm := b.GetUint64([]byte(keyCurrentTerm))
		voted, errVoted := b.GetUint64([]byte(keyLastVoteTerm))
		end, errEnd := b.LastIndex()
		if err := errors.Join(errTerm, errVoted, errEnd); err != nil || term != 3 || voted != 3 {
			t.Fatalf("it reads term %d and a vote of term %d: %v", term, voted, err)
		}
		last = end - 3
		must(t, errors.Join(b.SetUint64([]byte(keyCurrentTerm), 4), b.SetUint64([]byte(keyLastVoteTerm), 4), b.Set([]byte(keyLastVoteCand), []byte("n2")),
			b.DeleteRange(last, end), b.StoreLogs(makeEntries(last, last, 4, "old"))))
	})
	snapshots, err := openSnapshots(groupDir(dir), hclog.NewNullLogger())
	must(t, errors.Join(err, installSnapshot(snapshots, last, 4)))
	for range 2 {
		got, err := readRecoveredState(dir)
		if _, end := got.log.bounds(); err != nil || got.tailSuspect || end != last || got.from != last || !strings.HasSuffix(got.stableState, "4 4 6e32") {
			t.Fatalf("log ends at %d and snapshot at %d of %d, promises %q, doubt %v: %v", end, got.from, last, got.stableState, got.tailSuspect, err)
		}
	}
	// From now on its snapshot is protected too.
	files := readDirectory(t, dir)
	for path, content := range files {
		if strings.Contains(path, "snapshots/4-") {
			files[path] = bytes.Replace(content, []byte(`"ConfigurationIndex":1`), []byte(`"ConfigurationIndex":3`), 1)
		}
	}
	files.write(t, dir)
	if got, err := readRecoveredState(dir); err != nil || got.from >= last {
		t.Errorf("it starts from the snapshot at %d, whose metadata was changed: %v", got.from, err)
	}
}

// TestCorruptionWhileOpenStopsNode checks that damage to raft.db after startup stops the node without a panic.
func TestCorruptionWhileOpenStopsNode(t *testing.T) {
	_, afterStop := writeSampleRaftData(t, rand.New(rand.NewPCG(tier.Seed()+1, 0)))
	dir := filepath.Join(fastTempDir(t), "data")
	for name, damage := range map[string]func(*os.File) error{
		"zeroed": func(f *os.File) error {
			_, err := f.WriteAt(make([]byte, len(afterStop[boltPath])), int64(2*os.Getpagesize()))
			return err
		},
		"truncated": func(f *os.File) error { return f.Truncate(int64(2 * os.Getpagesize())) },
	} {
		afterStop.write(t, dir)
		var fatal error
		d, err := openDir(dir, Options{NodeID: "n1", Fatal: func(err error) { fatal = err }}, smallWALBytes)
		must(t, err)
		file, err := os.OpenFile(filepath.Join(dir, boltPath), os.O_WRONLY, 0)
		must(t, errors.Join(err, damage(file), file.Close()))
		first, err := d.Logs().FirstIndex()
		must(t, err)
		if err := d.Logs().GetLog(first, &raft.Log{}); !errors.Is(err, ErrCorrupt) || !errors.Is(fatal, ErrCorrupt) {
			t.Errorf("%s: reading returns %v, and the node ends with %v", name, err, fatal)
		}
		must(t, d.Close())
	}
}

// TestDamagedSnapshotIsWithdrawn checks that if any file of the newest snapshot is corrupted, the snapshot is
// reported and no longer listed, and the next snapshot removes it.
func TestDamagedSnapshotIsWithdrawn(t *testing.T) {
	_, afterStop := writeSampleRaftData(t, rand.New(rand.NewPCG(tier.Seed()+1, 0)))
	dir := filepath.Join(fastTempDir(t), "data")
	for _, path := range slices.Sorted(maps.Keys(afterStop)) {
		if !strings.Contains(path, "snapshots/3-") {
			continue
		}
		afterStop.write(t, dir)
		d, err := openDir(dir, Options{NodeID: "n1"}, smallWALBytes)
		must(t, err)
		must(t, os.WriteFile(filepath.Join(dir, path), afterStop[path][1:], fileMode))
		id := filepath.Base(filepath.Dir(path))
		_, _, errOpen := d.Snapshots().Open(id)
		list, err := d.Snapshots().List()
		if !errors.Is(errOpen, ErrCorrupt) || err != nil || len(list) != 2 || d.DamagedSnapshot() != id {
			t.Errorf("%s: opening returns %v; %d are listed (%v), and %q is reported", path, errOpen, len(list), err, d.DamagedSnapshot())
		}
		last, err := d.Logs().LastIndex()
		must(t, errors.Join(err, installSnapshot(d.Snapshots(), last, 3)))
		if d.DamagedSnapshot() != "" || exists(filepath.Join(dir, filepath.Dir(path))) {
			t.Errorf("%s: the damaged snapshot remains after the next one", path)
		}
		must(t, d.Close())
	}
}

// TestSnapshotInMemoryIsChecksummed matters because a memdisk.Disk has no snapshot checksum of its own.
func TestSnapshotInMemoryIsChecksummed(t *testing.T) {
	mem := memdisk.New(1)
	d := openMem(t, mem)
	must(t, installSnapshot(d.Snapshots(), 5, 1))
	mem = mem.Crash()
	mem.Image.Snapshots[0] = &memdisk.Snapshot{Meta: mem.Image.Snapshots[0].Meta, Data: []byte("stale")}
	if _, err := OpenMem(mem, Options{NodeID: "n1"}); !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), "no snapshot") {
		t.Errorf("opening returns %v", err)
	}
}
