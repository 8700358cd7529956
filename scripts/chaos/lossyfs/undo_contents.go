package lossyfs

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"syscall"
)

const (
	// sectorBytes is the unit that a real disk writes atomically.
	sectorBytes = 512

	// WriteBackBytes is how much unsynced data one file may have before it counts as durable.
	// This models kernel writeback.
	WriteBackBytes = 64 << 20
)

// A disk is the storage below the file system: the backing directory, and the undo logs that
// lead back to its last synced state. It is safe for concurrent use.
type disk struct {
	mu       sync.Mutex
	backing  string
	contents contentUndoLogs
	names    directoryUndoLog
	counts   *Counts
	faults   faultInjector
}

// contentUndoLogs are the undo logs of files, by inode. The disk's mu guards them.
type contentUndoLogs struct {
	files  map[uint64]*fileUndoLog
	counts *Counts
}

// Counts are a disk's counters since it was mounted.
type Counts struct {
	Writes  int `json:"writes"`
	Syncs   int `json:"syncs"`
	Dropped int `json:"dropped"` // writes and directory changes that a power loss rolled back

	SlowSyncs int `json:"slow_syncs"` // syncs that began to wait for Faults.SlowSyncMs
}

// A fileUndoLog is the undo log of one file. It keeps the file open so that its inode number is not
// reused.
type fileUndoLog struct {
	file   *os.File
	writes []undoRecord
	bytes  int
}

// An undoRecord holds the content that a write replaced.
type undoRecord struct {
	off    int64
	length int64  // bytes written; 0 for a resize
	old    []byte // shorter than length if the write extended the file
	size   int64  // file size before the write
}

func newDisk(backing, trash string) *disk {
	d := &disk{backing: backing, counts: &Counts{}}
	d.contents = contentUndoLogs{files: map[uint64]*fileUndoLog{}, counts: d.counts}
	d.names = directoryUndoLog{trash: trash, contents: &d.contents, counts: d.counts}
	return d
}

// beforeWrite saves the bytes that a write of length bytes at off will overwrite in the file fd.
// The caller holds the disk's mu.
func (c *contentUndoLogs) beforeWrite(fd int, off, length int64) error {
	log, size, err := c.logOf(fd)
	if err != nil {
		return err
	}
	old := make([]byte, max(0, min(length, size-off)))
	if _, err := log.file.ReadAt(old, off); err != nil && err != io.EOF {
		return fmt.Errorf("save overwritten bytes: %w", err)
	}
	c.counts.Writes++
	c.appendUndo(log, undoRecord{off, length, old, size})
	return nil
}

// beforeResize saves the size of a file and the bytes that resizing it will truncate.
func (c *contentUndoLogs) beforeResize(fd int, to int64) error {
	log, size, err := c.logOf(fd)
	if err != nil {
		return err
	}
	old := make([]byte, max(0, size-to))
	if _, err := log.file.ReadAt(old, to); err != nil && err != io.EOF {
		return fmt.Errorf("save truncated bytes: %w", err)
	}
	c.appendUndo(log, undoRecord{off: to, old: old, size: size})
	return nil
}

func (c *contentUndoLogs) appendUndo(log *fileUndoLog, w undoRecord) {
	log.writes = append(log.writes, w)
	if log.bytes += len(w.old) + int(w.length); log.bytes > WriteBackBytes {
		log.writes, log.bytes = nil, 0
	}
}

// logOf returns the log of an open file and the file's size.
func (c *contentUndoLogs) logOf(fd int) (*fileUndoLog, int64, error) {
	var st syscall.Stat_t
	if err := syscall.Fstat(fd, &st); err != nil {
		return nil, 0, fmt.Errorf("stat a file: %w", err)
	}
	if log := c.files[st.Ino]; log != nil {
		return log, st.Size, nil
	}
	file, err := os.OpenFile(fmt.Sprintf("/proc/self/fd/%d", fd), os.O_RDWR, 0)
	if err != nil {
		return nil, 0, fmt.Errorf("open a file for its undo log: %w", err)
	}
	log := &fileUndoLog{file: file}
	c.files[st.Ino] = log
	return log, st.Size, nil
}

// markSynced makes the writes to a file durable.
func (c *contentUndoLogs) markSynced(inode uint64) {
	c.counts.Syncs++
	c.dropLog(inode)
}

func (c *contentUndoLogs) dropLog(inode uint64) {
	if log := c.files[inode]; log != nil {
		_ = log.file.Close() // nothing is written through it
		delete(c.files, inode)
	}
}

// cutPower simulates a power loss. It rolls back all unsynced changes or, if torn, some of them. The
// disk fails all I/O afterwards; mount the backing directory again.
func (d *disk) cutPower(seed uint64, torn bool) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.faults.failAllCalls()
	random := rand.New(rand.NewPCG(seed, 1))
	for _, inode := range slices.Sorted(maps.Keys(d.contents.files)) {
		log := d.contents.files[inode]
		d.counts.Dropped += len(log.writes)
		if err := log.rollBack(random, torn); err != nil {
			return err
		}
		d.contents.dropLog(inode)
	}
	return d.names.rollBack(random, torn)
}

// rollBack restores a file to its synced state. If torn, it then reapplies a random half of the
// unsynced sectors.
func (l *fileUndoLog) rollBack(random *rand.Rand, torn bool) error {
	var reached map[int64][]byte
	if torn {
		var err error
		if reached, err = l.readRandomDirtySectors(random); err != nil {
			return err
		}
	}
	for _, w := range slices.Backward(l.writes) {
		if _, err := l.file.WriteAt(w.old, w.off); err != nil {
			return fmt.Errorf("roll back a write: %w", err)
		}
		if err := l.file.Truncate(w.size); err != nil {
			return fmt.Errorf("roll back a file size: %w", err)
		}
	}
	for _, sector := range slices.Sorted(maps.Keys(reached)) {
		if _, err := l.file.WriteAt(reached[sector], sector*sectorBytes); err != nil {
			return fmt.Errorf("write a torn sector: %w", err)
		}
	}
	return nil
}

// readRandomDirtySectors reads a random half of the sectors that unsynced writes touched.
func (l *fileUndoLog) readRandomDirtySectors(random *rand.Rand) (map[int64][]byte, error) {
	kept, seen := map[int64][]byte{}, map[int64]bool{}
	for _, w := range l.writes {
		for sector := w.off / sectorBytes; sector*sectorBytes < w.off+w.length; sector++ {
			if seen[sector] {
				continue
			}
			seen[sector] = true
			if random.IntN(2) == 0 {
				continue
			}
			data := make([]byte, sectorBytes)
			n, err := l.file.ReadAt(data, sector*sectorBytes)
			if err != nil && err != io.EOF {
				return nil, fmt.Errorf("read a torn sector: %w", err)
			}
			kept[sector] = data[:n]
		}
	}
	return kept, nil
}
