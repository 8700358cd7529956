package storage

import (
	"errors"
	"fmt"
	"runtime/debug"
)

// ErrCorrupt means that data read from the data directory differs from what was written. Its
// text gives the repair procedure.
var ErrCorrupt = errors.New("the data directory is corrupt: check the disk, move the directory aside, start this node with a new id, " +
	"and remove the old id from the cluster; if no other node has the data, restore a backup (rondo restore)")

// corruptError returns an ErrCorrupt prefixed with a description of the damage.
func corruptError(format string, args ...any) error {
	return fmt.Errorf("%w: %w", fmt.Errorf(format, args...), ErrCorrupt)
}

// recoverCorruptionPanic calls bbolt. A page that was damaged after checkBolt makes bbolt panic, or
// fault on its memory map; both become an ErrCorrupt.
func recoverCorruptionPanic(operation func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = corruptError("raft.db cannot be read (%v)", p)
		}
	}()
	return operation()
}
