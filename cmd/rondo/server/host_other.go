//go:build !linux

package server

// Host checks are implemented for Linux only.

// FleetingVolume always returns "" on this platform.
func FleetingVolume(string) string { return "" }

func networkVolumeKind(string) string { return "" }

// OpenFiles reports an unknown limit on this platform.
func OpenFiles() (limit uint64, known bool) { return 0, false }

func isClockUnsynchronised() bool { return false }

func availableMemory() uint64 { return 0 }

func memoryTotal() uint64 { return 0 }
