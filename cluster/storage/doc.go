// Package storage implements a node's on-disk state, with decorators that work around pitfalls
// of the underlying libraries.
//
// It manages the data directory: node and cluster ids, the Raft log, votes and snapshots. It
// does not interpret entries or use the network. When the disk fails, it reports that once
// through Options.Fatal and rejects further writes.
//
// Start with disk.go (Open and the directory layout) and assemble.go (startup checks). Then:
//
//   - guard*.go: fail-stop and watchdog for each store
//   - wal*.go: the write-ahead log; wal_tail_doubt.go: when its end may be lost
//   - checksum_*.go: checksums of entries, term, vote and snapshots; bolt_check.go: the structure
//     of raft.db; log_end.go: the end of the log, stored separately
//   - purge.go and bolt_wipe.go: removing deleted data from the files
//   - canary.go and reserve.go: hung and full disks
//   - vote.go and install.go: workarounds for the Raft library
//   - identity.go and lock.go: ownership of the directory
//   - new_cluster.go: creating a data directory offline from a snapshot
//   - open_mem.go and package memdisk: a crashable in-memory disk for tests and the simulation
package storage
