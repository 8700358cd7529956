//go:build !linux

package config

// writable always returns true; the check is implemented only on Linux.
func writable(string) bool { return true }
