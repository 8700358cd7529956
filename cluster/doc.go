// Package cluster runs one node of a Raft cluster. It forwards commands to the leader, appends
// them to the log, applies the log to the state machine (package fsm), and serves views of the
// state at the consistency that a reader requests.
//
// It knows nothing about the meaning of commands or about HTTP. It orders, replicates, waits,
// and reports a definite outcome.
//
// A Node is what a process runs: listener, connections, gossip and membership. A Group is one
// replicated state on a node: Raft, the machine, the batcher and the timers. There is one group
// today; the design allows several.
//
// README.md traces a write through the files, and lists the pitfalls of the Raft library. Read it
// first, then batch.go, forward.go, replica.go and state_machine.go. scripts/TESTING.md describes the
// tests in virtual time.
package cluster
