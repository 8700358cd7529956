//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package storage

// ChownToDirectoryOwner does nothing on platforms without Unix file ownership.
func ChownToDirectoryOwner(string) error { return nil }
