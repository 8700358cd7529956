//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package storage

import (
	"syscall"
	"testing"
)

// Between fork and exec, a child process has a copy of each of its parent's descriptors.
func TestReleaseFreesALockWhoseDescriptorWasCopied(t *testing.T) {
	dir := t.TempDir()
	lock, err := lockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	copied, err := syscall.Dup(int(lock.file.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Close(copied) })
	if err := lock.release(); err != nil {
		t.Fatal(err)
	}
	if file, pid := LockHolder(dir); file != "" {
		t.Errorf("process %d still holds %s", pid, file)
	}
}
