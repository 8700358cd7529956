//go:build !linux

package server

// RaiseTimerSlack has nothing to do: only Linux has such a setting.
func RaiseTimerSlack() {}
