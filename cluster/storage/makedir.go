package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/rondohq/rondo/cluster/atomicfile"
)

// makeDir is a durable os.MkdirAll. It syncs the parents, because a new directory survives a
// power loss only once its parent is synced.
func makeDir(dir string) error {
	dir = filepath.Clean(dir)
	parents := []string{filepath.Dir(dir)} // always: an earlier process may have died before it synced
	for at := parents[0]; at != filepath.Dir(at); at = filepath.Dir(at) {
		if _, err := os.Stat(at); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		parents = append(parents, filepath.Dir(at))
	}
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return fmt.Errorf("make data directory: %w", err)
	}
	for _, parent := range parents {
		// An unreadable parent means that this user did not create the directory.
		if err := atomicfile.SyncDir(parent); err != nil && !errors.Is(err, fs.ErrPermission) {
			return fmt.Errorf("make data directory: %w", err)
		}
	}
	return nil
}
