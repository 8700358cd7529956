//go:build !linux

package server

import "io"

// Host checks are implemented for Linux only.

// EphemeralVolumeKind always returns "" on this platform.
func EphemeralVolumeKind(string) string { return "" }

func networkVolumeKind(string) string { return "" }

// OpenFileLimit reports an unknown limit on this platform.
func OpenFileLimit() (limit uint64, known bool) { return 0, false }

func isClockUnsynchronised() bool { return false }

func availableMemory() uint64 { return 0 }

func memoryTotal() uint64 { return 0 }

// growPipe does nothing, because pipes have a fixed size on this platform.
func growPipe(io.Writer) {}
