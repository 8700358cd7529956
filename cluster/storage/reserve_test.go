package storage

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestFullDiskReleasesReserve checks that a write that fails with ENOSPC releases the reserve and is retried
// once. A failed sync is not retried.
func TestFullDiskReleasesReserve(t *testing.T) {
	noRoom := &fs.PathError{Op: "write", Path: "raft.db", Err: syscall.ENOSPC}
	unsynced := &fs.PathError{Op: "sync", Path: "raft.db", Err: syscall.ENOSPC}
	broken := &fs.PathError{Op: "write", Path: "raft.db", Err: syscall.EIO}
	for name, test := range map[string]struct {
		held    bool
		results []error
		want    error
		left    bool
	}{
		"room":                         {held: true, results: []error{nil}, left: true},
		"room only with the reserve":   {held: true, results: []error{noRoom, nil}},
		"no room at all":               {held: true, results: []error{noRoom, noRoom}, want: noRoom},
		"a quota that is used up":      {held: true, results: []error{&fs.PathError{Op: "write", Path: "raft.db", Err: syscall.EDQUOT}, nil}},
		"no reserve":                   {results: []error{noRoom}, want: noRoom},
		"a sync that failed":           {held: true, results: []error{unsynced}, want: unsynced, left: true},
		"a write that failed for good": {held: true, results: []error{broken}, want: broken, left: true},
	} {
		t.Run(name, func(t *testing.T) {
			reserve := &ReserveFile{filepath.Join(t.TempDir(), reserveFile), 1 << 10}
			if test.held {
				must(t, reserve.Allocate())
			}
			calls := 0
			err := reserve.retryAfterRelease(func() error { calls++; return test.results[calls-1] })
			if !errors.Is(err, test.want) || calls != len(test.results) {
				t.Errorf("%v after %d calls, want %v after %d", err, calls, test.want, len(test.results))
			}
			if _, err := os.Stat(reserve.path); (err == nil) != test.left {
				t.Errorf("the reserve: %v, left is %v", err, test.left)
			}
		})
	}
}
