//go:build race

package fsm

// underRace reports whether the race detector is on. It makes single-goroutine encoding and decoding twenty
// times slower, and can find nothing there.
const underRace = true
