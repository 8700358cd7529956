// Package audit writes a node's audit log: one JSON line per request, in one local file per day.
//
// Write never blocks on the disk. A single goroutine does the writing, and entries that do not
// fit in its queue or on the disk are dropped and counted. The caller decides which requests to
// log.
//
// Read entry.go first, then log.go (the queue), writer.go and segment.go (files), retention.go
// (retention) and search.go.
package audit
