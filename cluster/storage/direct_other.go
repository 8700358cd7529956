//go:build !linux

package storage

// openDirect returns nil: only Linux writes a journal past the page cache.
func openDirect(string) (journalFile, error) { return nil, nil }
