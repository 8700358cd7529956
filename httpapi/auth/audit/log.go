package audit

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
)

const (
	maxQueued           = 16 << 10              // capacity of the queue, in entries
	batchDelay          = 20 * time.Millisecond // batching delay
	flushThresholdBytes = 256 << 10             // bytes
	warnInterval        = time.Minute           // minimum interval between error logs
)

// Options configures Open. Dir, Node and Rule are required.
type Options struct {
	Dir          string                 // created if missing
	Node         string                 // this node's id
	Retention    func() RetentionPolicy // called at each retention check
	HasDiskSpace func() bool            // reports whether the volume has space; by default, writes are attempted until one fails
	Logger       hclog.Logger           // default: none
	Registry     *prometheus.Registry   // default: no metrics
}

// A Log is a node's audit log. It is safe for concurrent use.
type Log struct {
	options Options
	metrics *logMetrics

	mu    sync.Mutex
	queue []queuedEntry
	wake  chan struct{} // signals that entries are queued

	flushes  chan chan struct{}
	stopping chan struct{}
	workers  sync.WaitGroup
	once     sync.Once
}

type queuedEntry struct {
	at time.Time
	Entry
}

// logMetrics holds the log's metrics.
type logMetrics struct {
	written prometheus.Counter
	lost    *prometheus.CounterVec
	missing atomic.Uint64 // total lines lost
}

// The reasons for losing a line.
const (
	lostQueue = "queue_full"
	lostDisk  = "disk"
)

// Open starts the writer. An unwritable directory is not an error: lines are counted as lost,
// and the writer keeps retrying.
func Open(o Options) (*Log, error) {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.HasDiskSpace == nil {
		o.HasDiskSpace = func() bool { return true }
	}
	l := &Log{options: o, metrics: newLogMetrics(), wake: make(chan struct{}, 1), flushes: make(chan chan struct{}), stopping: make(chan struct{})}
	if o.Registry != nil {
		if err := errors.Join(o.Registry.Register(l.metrics.written), o.Registry.Register(l.metrics.lost)); err != nil {
			return nil, fmt.Errorf("register the metrics of the audit log: %w", err)
		}
	}
	l.workers.Go(l.run)
	l.workers.Go(func() { retentionJob{o, l.stopping}.run() })
	return l, nil
}

// Write queues an entry and sets its Time and Node. It never waits for the disk.
func (l *Log) Write(e Entry) {
	l.mu.Lock()
	now, waiting := time.Now(), len(l.queue)
	if waiting < maxQueued {
		l.queue = append(l.queue, queuedEntry{now, e})
	}
	l.mu.Unlock()
	switch waiting {
	case 0:
		select {
		case l.wake <- struct{}{}:
		default:
		}
	case maxQueued:
		l.metrics.countLost(lostQueue, 1)
	}
}

func newLogMetrics() *logMetrics {
	c := &logMetrics{written: prometheus.NewCounter(prometheus.CounterOpts{Name: "rondo_audit_lines_total", Help: "Lines written to the audit log."})}
	c.lost = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "rondo_audit_lost_lines_total",
		Help: "Audit log lines lost, by reason: queue_full, disk.",
	}, []string{"reason"})
	for _, reason := range []string{lostQueue, lostDisk} {
		c.lost.WithLabelValues(reason)
	}
	return c
}

func (c *logMetrics) countLost(reason string, lines int) {
	c.lost.WithLabelValues(reason).Add(float64(lines))
	c.missing.Add(uint64(lines))
}

// Flush waits until every entry queued so far has been written or lost.
func (l *Log) Flush() {
	done := make(chan struct{})
	select {
	case l.flushes <- done:
		<-done
	case <-l.stopping:
	}
}

// Close writes the queued entries and stops the writer. Later entries are lost.
func (l *Log) Close() {
	l.once.Do(func() { close(l.stopping) })
	l.workers.Wait()
}

func (l *Log) run() {
	w := &segmentWriter{options: l.options, metrics: l.metrics}
	var batch []queuedEntry
	gather := time.NewTimer(0)
	<-gather.C
	for {
		select {
		case <-l.wake:
			gather.Reset(batchDelay)
		case <-gather.C:
			batch = l.writeQueued(w, batch)
		case done := <-l.flushes:
			batch = l.writeQueued(w, batch)
			close(done)
		case <-l.stopping:
			l.writeQueued(w, batch)
			w.logLostLines(0)
			w.closeSegment()
			return
		}
	}
}

// writeQueued writes the queued entries and returns a buffer for the next batch.
func (l *Log) writeQueued(w *segmentWriter, spare []queuedEntry) []queuedEntry {
	l.mu.Lock()
	batch := l.queue
	l.queue = spare[:0]
	l.mu.Unlock()
	w.openFailed = false
	for i := range batch {
		w.add(&batch[i])
	}
	w.flush()
	w.logLostLines(warnInterval)
	clear(batch)
	return batch
}
