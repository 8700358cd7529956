//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package storage

import (
	"errors"
	"path/filepath"
)

// ErrLocked means that another process has the data directory open.
var ErrLocked = errors.New("data directory is in use")

// dirLock is a no-op without flock. Bolt's own lock on raft.db then excludes a second process,
// without identifying the first.
type dirLock struct{}

func lockDir(string) (*dirLock, error) { return &dirLock{}, nil }

// LockHolder returns the lock file of data directory dir and 0, because its holder is unknown.
func LockHolder(dir string) (file string, pid int) { return filepath.Join(dir, lockFile), 0 }

func (*dirLock) release() error { return nil }
