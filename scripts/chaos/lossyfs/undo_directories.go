package lossyfs

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
)

// A directoryChange is a directory change that is not yet synced in every directory it touched.
type directoryChange struct {
	pending []uint64     // inodes of the unsynced directories
	undo    func() error // called in the reverse order of the changes
	trash   string       // file to delete once the change is durable, or empty
}

// directoryUndoLog is the undo log of unsynced directory changes, oldest first. The disk's mu guards it.
// Each method makes a change and records how to undo it.
type directoryUndoLog struct {
	trash      string // directory for removed files that a rollback may restore
	ops        []directoryChange
	trashCount int // counter for file names in limbo
	contents   *contentUndoLogs
	counts     *Counts
}

func (n *directoryUndoLog) create(path string, flags int, mode uint32) (*os.File, error) {
	_, err := os.Lstat(path)
	fresh := errors.Is(err, fs.ErrNotExist)
	// O_TRUNC is handled below, where it can be undone. O_DIRECT is dropped: direct writes can
	// be lost like any others.
	file, err := os.OpenFile(path, flags&os.O_EXCL|os.O_RDWR|os.O_CREATE, os.FileMode(mode))
	if err != nil {
		return nil, err
	}
	if fresh {
		return file, n.recordChange(func() error { return os.RemoveAll(path) }, "", filepath.Dir(path))
	}
	if flags&os.O_TRUNC != 0 {
		if err := n.contents.beforeResize(int(file.Fd()), 0); err != nil {
			return nil, errors.Join(err, file.Close())
		}
		return file, file.Truncate(0)
	}
	return file, nil
}

func (n *directoryUndoLog) mkdir(path string, mode uint32) error {
	if err := os.Mkdir(path, os.FileMode(mode)); err != nil {
		return err
	}
	return n.recordChange(func() error { return os.RemoveAll(path) }, "", filepath.Dir(path))
}

func (n *directoryUndoLog) unlink(path string) error {
	trash := n.newTrashPath()
	if err := os.Rename(path, trash); err != nil {
		return err
	}
	return n.recordChange(func() error { return os.Rename(trash, path) }, trash, filepath.Dir(path))
}

func (n *directoryUndoLog) rmdir(path string) error {
	var dir, parent syscall.Stat_t
	if err := errors.Join(syscall.Stat(path, &dir), syscall.Stat(filepath.Dir(path), &parent)); err != nil {
		return syscall.ENOENT
	}
	if err := syscall.Rmdir(path); err != nil {
		return err
	}
	// A removed directory cannot be synced, so its changes become durable with its removal.
	for _, op := range n.ops {
		if at := slices.Index(op.pending, dir.Ino); at >= 0 {
			op.pending[at] = parent.Ino
		}
	}
	return n.recordChange(func() error { return os.Mkdir(path, 0o700) }, "", filepath.Dir(path))
}

func (n *directoryUndoLog) rename(from, to string) error {
	trash := ""
	if st, err := os.Lstat(to); err == nil && st.Mode().IsRegular() {
		trash = n.newTrashPath()
		if err := os.Link(to, trash); err != nil {
			return err
		}
	}
	if err := syscall.Rename(from, to); err != nil {
		if trash != "" {
			err = errors.Join(err, os.Remove(trash))
		}
		return err
	}
	undo := func() error {
		if err := os.Rename(to, from); err != nil || trash == "" {
			return err
		}
		return os.Rename(trash, to)
	}
	return n.recordChange(undo, trash, filepath.Dir(from), filepath.Dir(to))
}

func (n *directoryUndoLog) newTrashPath() string {
	n.trashCount++
	return filepath.Join(n.trash, strconv.Itoa(n.trashCount))
}

func (n *directoryUndoLog) recordChange(undo func() error, trash string, dirs ...string) error {
	op := directoryChange{undo: undo, trash: trash}
	for _, dir := range dirs {
		var st syscall.Stat_t
		if err := syscall.Stat(dir, &st); err != nil {
			return fmt.Errorf("stat a directory: %w", err)
		}
		if !slices.Contains(op.pending, st.Ino) {
			op.pending = append(op.pending, st.Ino)
		}
	}
	n.ops = append(n.ops, op)
	return nil
}

// markDirSynced makes the changes to a directory durable.
func (n *directoryUndoLog) markDirSynced(inode uint64) error {
	n.counts.Syncs++
	var errs []error
	kept := n.ops[:0]
	for _, op := range n.ops {
		op.pending = slices.DeleteFunc(op.pending, func(dir uint64) bool { return dir == inode })
		if len(op.pending) > 0 {
			kept = append(kept, op)
			continue
		}
		errs = append(errs, n.deleteFromTrash(op.trash))
	}
	clear(n.ops[len(kept):])
	n.ops = kept
	return errors.Join(errs...)
}

// deleteFromTrash deletes a file from limbo, and its undo log if that was its last link.
func (n *directoryUndoLog) deleteFromTrash(trash string) error {
	if trash == "" {
		return nil
	}
	var st syscall.Stat_t
	if err := syscall.Lstat(trash, &st); err == nil && st.Nlink == 1 {
		n.contents.dropLog(st.Ino)
	}
	return os.Remove(trash)
}

func (n *directoryUndoLog) rollBack(random *rand.Rand, torn bool) error {
	reached := 0
	if torn && len(n.ops) > 0 {
		reached = random.IntN(len(n.ops) + 1)
	}
	for i, op := range slices.Backward(n.ops) {
		if i < reached {
			break
		}
		n.counts.Dropped++
		if err := op.undo(); err != nil {
			return fmt.Errorf("roll back a directory change: %w", err)
		}
	}
	n.ops = nil
	return nil
}
