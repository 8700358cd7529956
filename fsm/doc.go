// Package fsm is the replicated state machine: it applies commands and produces the new state
// and the records of the event history.
//
// The package is deterministic. It uses no clock, random numbers, goroutines, I/O, logging, Raft
// or HTTP. Package cluster delivers entries to it, package httpapi exposes its state, and package
// store defines the stored data and the snapshot format.
//
// Invariant: the same entries produce the same bytes on every machine and in every version that
// can read them.
//
// Apply is the only way to change the state; DryRun works on a copy. README.md says what to read first.
package fsm
