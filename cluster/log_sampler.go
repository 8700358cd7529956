package cluster

import (
	"cmp"
	"slices"
	"time"
)

const (
	// minSampleInterval and minSampleBytes are the minimum spacing of a logSampler's samples.
	minSampleInterval = 100 * time.Millisecond
	minSampleBytes    = 64 << 10

	// sampleResolution is a logSampler's resolution: the gap between two samples, unless it is a single
	// step, is less than 1/sampleResolution of the time and bytes after them.
	sampleResolution = 20

	// maxLogSamples suffices for a century of maximum-size entries.
	maxLogSamples = 2048

	// raftEntryOverhead approximates Raft's overhead per entry, in bytes.
	raftEntryOverhead = 64
)

// A logSampler samples the times and sizes of log entries, so that replication lag can be expressed
// in bytes and seconds without reading the log. Older marks are thinned out, with an error of at
// most 5%.
//
// It starts at the first entry that this process applied, or at a snapshot. For older entries it
// returns lower bounds.
type logSampler struct {
	samples []logSample
	newest  logSample
}

// A logSample records an entry's cluster time and the cumulative log size since the logSampler began.
type logSample struct {
	index uint64
	atMs  int64
	bytes uint64
}

// newLogSampler starts a logSampler after the given entry.
func newLogSampler(index uint64, atMs int64) logSampler {
	m := logSample{index: index, atMs: atMs}
	return logSampler{samples: []logSample{m}, newest: m}
}

// add records the next entry.
func (t *logSampler) add(index uint64, atMs int64, size int) {
	t.newest = logSample{index, atMs, t.newest.bytes + uint64(size) + raftEntryOverhead}
	if len(t.samples) > 0 {
		last := t.samples[len(t.samples)-1]
		if atMs-last.atMs < minSampleInterval.Milliseconds() && t.newest.bytes-last.bytes < minSampleBytes {
			return
		}
	}
	if len(t.samples) >= maxLogSamples {
		t.downsample()
	}
	t.samples = append(t.samples, t.newest)
}

// downsample drops each sample whose neighbours are close together relative to their age.
func (t *logSampler) downsample() {
	kept := t.samples[:1]
	for i, m := range t.samples[1 : len(t.samples)-1] {
		last, next := kept[len(kept)-1], t.samples[i+2]
		near := (next.atMs-last.atMs)*sampleResolution < t.newest.atMs-m.atMs
		small := (next.bytes-last.bytes)*sampleResolution < t.newest.bytes-m.bytes
		if !near || !small {
			kept = append(kept, m)
		}
	}
	t.samples = append(kept, t.samples[len(t.samples)-1])
}

// A Lag is a node's replication lag relative to the leader's applied index.
type Lag struct {
	Entries uint64
	Bytes   uint64        // size of the missing entries
	Age     time.Duration // age of the oldest missing entry
}

// lagAfter returns the lag, at cluster time nowMs, of a node with the given applied index.
func (t *logSampler) lagAfter(applied uint64, nowMs int64) Lag {
	if applied >= t.newest.index {
		return Lag{}
	}
	oldest := t.samples[max(0, t.firstSampleAfter(applied+1)-1)]
	return Lag{
		Entries: t.newest.index - applied, Bytes: t.newest.bytes - t.bytesUpTo(applied),
		Age: time.Duration(max(0, nowMs-oldest.atMs)) * time.Millisecond,
	}
}

// lagBehind returns the lag behind m of a node with the given applied index.
func (m *stateMachine) lagBehind(applied uint64) Lag {
	now := m.nowMs()
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.logSamples.lagAfter(applied, now)
}

// firstSampleAfter returns the position of the first sample after index.
func (t *logSampler) firstSampleAfter(index uint64) int {
	at, _ := slices.BinarySearchFunc(t.samples, index+1, func(m logSample, from uint64) int { return cmp.Compare(m.index, from) })
	return at
}

// bytesUpTo interpolates the cumulative log size at index.
func (t *logSampler) bytesUpTo(index uint64) uint64 {
	next := t.firstSampleAfter(index)
	if next == 0 {
		return 0
	}
	from, to := t.samples[next-1], t.newest
	if next < len(t.samples) {
		to = t.samples[next]
	}
	return from.bytes + (to.bytes-from.bytes)*(index-from.index)/(to.index-from.index)
}
