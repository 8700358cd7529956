package audit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

func openTestLog(t testing.TB, dir string, change ...func(*Options)) *Log {
	t.Helper()
	o := Options{Dir: dir, Node: "n1", Retention: func() RetentionPolicy { return RetentionPolicy{} }}
	for _, f := range change {
		f(&o)
	}
	l, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	return l
}

func counterValue(t *testing.T, c prometheus.Counter) float64 {
	t.Helper()
	var m dto.Metric
	if err := c.Write(&m); err != nil {
		t.Fatal(err)
	}
	return m.GetCounter().GetValue()
}

// searchKeys returns the idempotency keys of the entries that match q.
func searchKeys(t *testing.T, l *Log, q Query) (keys []string) {
	t.Helper()
	for f, err := range l.Search(t.Context(), q) {
		var e Entry
		if err == nil {
			err = json.Unmarshal(f.Line, &e)
		}
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, e.Key)
	}
	return keys
}

// entryWithKey returns an entry that is identified by its idempotency key.
func entryWithKey(format string, args ...any) Entry {
	return Entry{Outcome: OutcomeDone, Status: 200, Request: Request{Method: "PUT", Route: "/v1/agents/{id}", Key: fmt.Sprintf(format, args...)}, Caller: Caller{Actor: "agent:ana"}}
}

// TestConcurrentWritesAreStoredInOrder checks that concurrent entries are all stored, in timestamp order,
// in a file that only its owner may read.
func TestConcurrentWritesAreStoredInOrder(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "audit")
	l := openTestLog(t, dir)
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			for j := range 500 {
				l.Write(entryWithKey("%d-%d", i, j))
			}
		})
	}
	all.Wait()
	if got := searchKeys(t, l, Query{}); len(got) != 4000 {
		t.Fatalf("%d lines, want 4000", len(got))
	}
	list, err := listSegments(dir)
	if err != nil || len(list) == 0 {
		t.Fatal(err, list)
	}
	path := filepath.Join(dir, list[0].name())
	info, err := os.Stat(path)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v (%v), want 0600", info.Mode(), err)
	}
	text, _ := os.ReadFile(path)
	last := ""
	for line := range bytes.Lines(text) {
		if at := lineTimestamp(line); at <= last {
			t.Fatalf("%s stands behind %s", at, last)
		} else {
			last = at
		}
	}
	if len(list) == 1 && counterValue(t, l.metrics.written) != 4000 {
		t.Errorf("%v lines are counted", counterValue(t, l.metrics.written))
	}
}

// TestSegmentRotationAndRepair checks that each day has a file, plus a second one if the clock jumps far
// back, and that a truncated line does not corrupt the next one.
func TestSegmentRotationAndRepair(t *testing.T) {
	dir := t.TempDir()
	noon := time.Date(2026, 12, 22, 12, 0, 0, 0, time.UTC)
	w := &segmentWriter{options: Options{Dir: dir, Node: "n1", HasDiskSpace: func() bool { return true }, Logger: hclog.NewNullLogger()}, metrics: newLogMetrics()}
	write := func(at time.Time, key string) {
		w.add(&queuedEntry{at, entryWithKey("%s", key)})
		w.flush()
	}
	write(noon, "a")
	write(noon.Add(-time.Second), "b")
	write(noon.Add(12*time.Hour), "c")
	w.closeSegment()
	path := filepath.Join(dir, "2026-12-23.ndjson")
	whole, _ := os.ReadFile(path)
	for _, rest := range []string{`{"time":"2026-12-2`, strings.Repeat("\x00", 3*tailBytes)} {
		if err := os.WriteFile(path, append(slices.Clone(whole), rest...), 0o600); err != nil {
			t.Fatal(err)
		}
		write(noon.Add(13*time.Hour), "d")
		w.closeSegment()
		if text, _ := os.ReadFile(path); !bytes.HasPrefix(text, whole) || bytes.Count(text, []byte("\n")) != 2 || strings.Contains(string(text), "\x00") {
			t.Errorf("behind half a line: %.500q", text)
		}
	}
	write(noon.Add(12*time.Hour), "e") // an hour back
	write(noon.Add(12*time.Hour+time.Minute), "f")
	if err := os.Remove(filepath.Join(dir, "2026-12-23.2.ndjson")); err != nil {
		t.Fatal(err)
	}
	write(noon.Add(12*time.Hour+2*time.Minute), "g") // goes to the newest remaining segment
	write(noon.Add(48*time.Hour), "h")
	var names []string
	list, _ := listSegments(dir)
	for _, s := range list {
		text, _ := os.ReadFile(filepath.Join(dir, s.name()))
		names = append(names, s.name()+":"+fmt.Sprint(bytes.Count(text, []byte("\n"))))
	}
	if got := strings.Join(names, " "); got != "2026-12-22.ndjson:2 2026-12-23.ndjson:2 2026-12-23.2.ndjson:1 2026-12-24.ndjson:1" {
		t.Errorf("there are %s", got)
	}
}

// TestSearchFiltersAndResumes checks that a search filters by time, caller and outcome, and resumes where
// an earlier search ended.
func TestSearchFiltersAndResumes(t *testing.T) {
	dir := t.TempDir()
	began := time.Date(2026, 12, 21, 0, 0, 0, 0, time.UTC)
	l := openTestLog(t, dir)
	w := &segmentWriter{options: l.options, metrics: newLogMetrics()}
	const each = 3000
	for day := range 2 {
		for i := range each {
			e := entryWithKey("%d-%d", day, i)
			if i%1000 == 7 {
				e.Actor, e.Outcome = "agent:ben", OutcomeRejected
			}
			w.add(&queuedEntry{began.AddDate(0, 0, day).Add(time.Duration(i) * time.Second), e})
		}
	}
	w.flush()
	w.closeSegment()
	if got := searchKeys(t, l, Query{}); len(got) != 2*each || got[0] != "0-0" || got[2*each-1] != fmt.Sprint("1-", each-1) {
		t.Errorf("%d lines", len(got))
	}
	for _, i := range []int{0, 1, 500, 1234, each - 1} {
		at := began.Add(time.Duration(i) * time.Second)
		if got := searchKeys(t, l, Query{Since: at, Until: at.Add(2 * time.Second)}); len(got) == 0 || got[0] != fmt.Sprint("0-", i) || len(got) > 2 {
			t.Errorf("from %v on for two seconds: %v", at, got)
		}
	}
	if got := searchKeys(t, l, Query{Since: began.Add(20 * time.Hour)}); len(got) != each || got[0] != "1-0" {
		t.Errorf("from the evening on: %d", len(got))
	}
	if got := searchKeys(t, l, Query{Actors: []string{"agent:ana.old", "agent:ben"}, Outcome: OutcomeRejected, Since: began.Add(time.Hour / 2)}); !slices.Equal(got, []string{"0-2007", "1-7", "1-1007", "1-2007"}) {
		t.Errorf("of ben: %v", got)
	}
	if got := searchKeys(t, l, Query{Actors: []string{"agent:be"}}); got != nil {
		t.Errorf("of nobody: %v", got)
	}
	var last SearchResult
	for f, err := range l.Search(t.Context(), Query{}) {
		if last = f; err != nil || bytes.Contains(last.Line, []byte(`"0-1500"`)) {
			break
		}
	}
	if got := searchKeys(t, l, Query{After: last.After}); len(got) != 2*each-1501 || got[0] != "0-1501" {
		t.Errorf("behind 0-1500: %d", len(got))
	}
	for _, offset := range []int64{last.After.Offset - 1, 1 << 40, -5} {
		for _, err := range l.Search(t.Context(), Query{After: Position{last.After.File, offset}}) {
			if err != ErrInvalidPosition { //nolint:errorlint // it is this very one
				t.Errorf("behind %d: %v", offset, err)
			}
		}
	}
}

// TestLostLinesAreCountedAndLogged checks that entries that cannot be written are counted and logged, and
// that writing resumes once it is possible.
func TestLostLinesAreCountedAndLogged(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "audit")
	if err := os.WriteFile(dir, nil, 0o600); err != nil { // a file where the directory should be
		t.Fatal(err)
	}
	var output lockedBuffer
	var full atomic.Bool
	registry := prometheus.NewRegistry()
	l := openTestLog(t, dir, func(o *Options) {
		o.Logger, o.Registry = hclog.New(&hclog.LoggerOptions{Output: &output}), registry
		o.HasDiskSpace = func() bool { return !full.Load() }
	})
	for range 5 {
		l.Write(entryWithKey("lost"))
	}
	l.Flush()
	if lost := counterValue(t, l.metrics.lost.WithLabelValues(lostDisk)); lost != 5 || strings.Count(output.String(), "audit log lines were lost") != 1 || !strings.Contains(output.String(), "new=5") {
		t.Errorf("%v lines are lost, and the log says\n%s", lost, &output)
	}
	if err := os.Remove(dir); err != nil {
		t.Fatal(err)
	}
	l.Write(entryWithKey("kept"))
	if got := searchKeys(t, l, Query{}); !slices.Equal(got, []string{"kept"}) {
		t.Errorf("with a folder: %v", got)
	}
	full.Store(true)
	l.Write(entryWithKey("no room"))
	l.Flush()
	full.Store(false)
	l.Write(entryWithKey("room"))
	if got := searchKeys(t, l, Query{}); !slices.Equal(got, []string{"kept", "room"}) {
		t.Errorf("with room: %v", got)
	}
	if lost := counterValue(t, l.metrics.lost.WithLabelValues(lostDisk)); lost != 6 {
		t.Errorf("%v lines are lost, want 6", lost)
	}
}

// TestWriteDoesNotBlockOnStalledDisk checks that writers continue while the disk is stalled, and that
// entries that overflow the queue are counted.
func TestWriteDoesNotBlockOnStalledDisk(t *testing.T) {
	stuck, moves := make(chan struct{}), make(chan struct{})
	var once sync.Once
	l := openTestLog(t, t.TempDir(), func(o *Options) {
		o.HasDiskSpace = func() bool {
			once.Do(func() { close(stuck) })
			<-moves
			return true
		}
	})
	l.Write(entryWithKey("first"))
	<-stuck
	for range maxQueued + 3 {
		l.Write(entryWithKey("more"))
	}
	if lost := counterValue(t, l.metrics.lost.WithLabelValues(lostQueue)); lost != 3 {
		t.Errorf("%v lines are lost, want 3", lost)
	}
	close(moves)
	if got := searchKeys(t, l, Query{}); len(got) != maxQueued+1 {
		t.Errorf("%d lines are there, want %d", len(got), maxQueued+1)
	}
}

type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}
