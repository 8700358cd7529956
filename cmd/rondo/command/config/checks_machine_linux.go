package config

import "golang.org/x/sys/unix"

// isWritable reports whether the current user can write to dir.
func isWritable(dir string) bool { return unix.Access(dir, unix.W_OK|unix.X_OK) == nil }
