package storage

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
)

// These files are in the group's directory, so a restore sets them aside with the state that they are about.
const (
	newerCopiesFile = "newer-copies"
	commitMarkFile  = "committed"
)

// NewerCopies returns the stored form of recovery.NewerCopies, or "".
func (d *Disk) NewerCopies() (string, error) {
	return d.suspectedTailLoss.files.ReadFile(newerCopiesFile)
}

// SetNewerCopies durably replaces the result of NewerCopies.
func (d *Disk) SetNewerCopies(text string) error {
	return d.suspectedTailLoss.files.WriteFile(newerCopiesFile, text)
}

// NewerCopiesOf is Disk.NewerCopies for a data directory, which may be open.
func NewerCopiesOf(dir string) (string, error) {
	return dirFiles(groupDir(dir)).ReadFile(newerCopiesFile)
}

// SetNewerCopiesOf is Disk.SetNewerCopies for the data directory of a stopped node.
func SetNewerCopiesOf(dir, text string) error {
	return errors.Join(dirFiles(groupDir(dir)).WriteFile(newerCopiesFile, text), ChownToDirectoryOwner(dir))
}

// A CommitMark names an entry that is known to be committed. Raft forgets its commit index in a restart.
type CommitMark struct {
	Index  uint64
	TimeMs int64  // the cluster time after the entry
	Work   uint64 // the count of work after the entry
}

// CommitMark returns the stored mark, or zero if it is missing or torn. A disk in memory has none.
func (d *Disk) CommitMark() (mark CommitMark) {
	if d.dir == "" {
		return mark
	}
	data, _ := os.ReadFile(filepath.Join(groupDir(d.dir), commitMarkFile)) // an error shows as too few bytes
	size, err := binary.Decode(data, binary.BigEndian, &mark)
	if err != nil || len(data) != size+crc32.Size || binary.BigEndian.Uint32(data[size:]) != crc32.ChecksumIEEE(data[:size]) {
		return CommitMark{}
	}
	return mark
}

// SetCommitMark overwrites the mark in place. It does not sync, because an older mark is still true.
func (d *Disk) SetCommitMark(mark CommitMark) error {
	data, err := binary.Append(nil, binary.BigEndian, mark)
	if err != nil || d.dir == "" {
		return err
	}
	f, err := os.OpenFile(filepath.Join(groupDir(d.dir), commitMarkFile), os.O_WRONLY|os.O_CREATE, fileMode)
	if err != nil {
		return err
	}
	_, err = f.Write(binary.BigEndian.AppendUint32(data, crc32.ChecksumIEEE(data)))
	return errors.Join(err, f.Close())
}
