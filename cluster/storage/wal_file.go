package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

// walStorage creates, reads and removes a log's journal file.
type walStorage interface {
	// ReadWAL returns nil if there is no journal.
	ReadWAL() ([]byte, error)
	// CreateWAL durably creates a zero-filled file. On error it leaves nothing behind.
	CreateWAL(size int64) (walFile, error)
	// RemoveWAL does nothing if there is no journal.
	RemoveWAL() error
}

// walPath is the path of a journal on a real disk.
type walPath string

func (j walPath) ReadWAL() ([]byte, error) {
	content, err := os.ReadFile(string(j))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read journal: %w", err)
	}
	return content, nil
}

func (j walPath) CreateWAL(size int64) (walFile, error) {
	f, err := os.OpenFile(string(j), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, fileMode)
	if err != nil {
		return nil, err
	}
	if err = f.Truncate(size); err == nil {
		err = f.Sync()
	}
	if err == nil {
		err = atomicfile.SyncDir(filepath.Dir(string(j)))
	}
	var direct walFile
	if err == nil {
		direct, err = openDirect(string(j))
	}
	switch {
	case err != nil:
		return nil, errors.Join(err, f.Close(), j.RemoveWAL())
	case direct == nil:
		return syncedFile{f}, nil
	}
	_ = f.Close() // everything written is already synced
	return direct, nil
}

func (j walPath) RemoveWAL() error {
	if err := os.Remove(string(j)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove journal: %w", err)
	}
	return nil
}

// syncedFile syncs data but not timestamps (fdatasync).
type syncedFile struct{ *os.File }

func (f syncedFile) Sync() error { return syncData(f.File) }
