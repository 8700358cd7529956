// Package lossyfs simulates a disk that loses unsynced writes. It is a loopback FUSE file system
// over a backing directory, and keeps an undo log of every change to data or directory entries
// until fsync makes the change durable.
//
// A power loss rolls back everything unsynced. Written data is durable once its file is synced;
// created, renamed and removed entries are durable once their directory is synced. A power loss
// can also be torn: a random subset of the unsynced sectors and a random prefix of the directory
// changes survive. The disk can also be slow, be full, hang, or delay a single sync.
//
// It does not model lost syncs or bit rot, and supports no links, devices or extended
// attributes. It must run in its own process: a process that memory-maps a file and also serves
// its page faults deadlocks.
//
// Read undo_contents.go first (the undo log), then undo_directories.go and fs.go (file system calls), faults.go,
// server.go and client.go (fault injection).
package lossyfs
