//go:build gates

package feature

// AtGate returns the feature that the named gate asks for. scripts/gates wraps each use of a feature in a call
// to it, and TestGates replaces it. It is in no other build.
var AtGate = func(_ string, f Feature) Feature { return f }
