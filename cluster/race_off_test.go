//go:build !race

package cluster

// raceEnabled reports whether the race detector is on, which makes everything ten times slower.
const raceEnabled = false
