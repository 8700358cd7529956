//go:build !linux

package storage

// openDirect returns nil: direct I/O is used only on Linux.
func openDirect(string) (walFile, error) { return nil, nil }
