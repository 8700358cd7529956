//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package storage

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// ErrLocked means that another process has the data directory open.
var ErrLocked = errors.New("data directory is in use")

// dirLock is a lock on an open file. The kernel releases it when the process exits, so it is
// never stale.
type dirLock struct{ file *os.File }

func lockDir(dir string) (*dirLock, error) {
	f, err := os.OpenFile(filepath.Join(dir, lockFile), os.O_CREATE|os.O_RDWR, fileMode)
	if err != nil {
		return nil, fmt.Errorf("open lock file: %w", err)
	}
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		holder := readLockHolder(f)
		return nil, errors.Join(fmt.Errorf("%w: %s is held by process %s; stop it, or give this node its own data directory", ErrLocked, dir, holder), f.Close())
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock data directory: %w", err), f.Close())
	}
	if err := writeLockHolder(f); err != nil {
		return nil, errors.Join(fmt.Errorf("write lock file: %w", err), f.Close())
	}
	return &dirLock{file: f}, nil
}

// LockHolder returns the lock file of data directory dir and the id of the process that holds it, as
// seen in that process's own namespace. The file is "" if the directory is certainly not in use,
// and the id is 0 if it is unknown. The probe takes the lock for a moment if it is free.
func LockHolder(dir string) (file string, pid int) {
	file = filepath.Join(dir, lockFile)
	f, err := os.Open(file)
	if errors.Is(err, os.ErrNotExist) {
		return "", 0
	}
	if err != nil {
		return file, 0
	}
	probe := dirLock{file: f}
	defer func() { _ = probe.release() }()
	if syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) == nil {
		return "", 0
	}
	pid, _ = strconv.Atoi(readLockHolder(f))
	return file, pid
}

func writeLockHolder(f *os.File) error {
	if err := f.Truncate(0); err != nil {
		return err
	}
	_, err := f.WriteAt([]byte(strconv.Itoa(os.Getpid())+"\n"), 0)
	return err
}

func readLockHolder(f *os.File) string {
	b, err := io.ReadAll(io.LimitReader(f, 32))
	pid := strings.TrimSpace(string(b))
	if err != nil || pid == "" {
		return "(id not written yet)"
	}
	return pid
}

// release unlocks the file explicitly. Closing it is not enough while a child process, between fork and exec, shares the descriptor.
func (l *dirLock) release() error {
	err := syscall.Flock(int(l.file.Fd()), syscall.LOCK_UN)
	return errors.Join(err, l.file.Close())
}
