// Command gates checks that the recorded logs protect the feature gates.
//
// A gate is one use of a feature in the code that Apply can reach. Without it, a new binary would replay
// an older level's entries differently, and replicas would diverge during a rolling upgrade. The command
// compiles package fsm once, with every gate switchable (overlay.go). TestGates then forces each gate on in
// turn, and expects a recorded log of an older level to differ.
//
//	go run ./scripts/gates [-record] [PATTERN]
//
// PATTERN is a regular expression that selects gates by name. See "Feature levels" in scripts/README.md.
package main
