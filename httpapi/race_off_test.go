//go:build !race

package httpapi

// underRace reports whether the race detector is enabled.
const underRace = false
