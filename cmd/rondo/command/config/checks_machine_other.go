//go:build !linux

package config

// isWritable always returns true; the check is implemented only on Linux.
func isWritable(string) bool { return true }
