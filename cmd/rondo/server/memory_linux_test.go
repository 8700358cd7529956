package server

import (
	"math"
	"os"
	"runtime"
	"testing"
	"testing/fstest"
	"time"

	"github.com/rondohq/rondo/cluster"
)

func TestCgroupMemoryLimit(t *testing.T) {
	for _, test := range []struct {
		max, high, parentHigh string
		want                  uint64
	}{{"max", "max", "max", 0}, {"900", "max", "max", 900}, {"900", "800", "max", 800}, {"900", "950", "700", 700}} {
		root := t.TempDir()
		err := os.CopyFS(root, fstest.MapFS{
			"proc/self/cgroup":                      {Data: []byte("0::/slice/rondo\n")},
			"sys/fs/cgroup/slice/memory.high":       {Data: []byte(test.parentHigh + "\n")},
			"sys/fs/cgroup/slice/rondo/memory.high": {Data: []byte(test.high + "\n")},
			"sys/fs/cgroup/slice/rondo/memory.max":  {Data: []byte(test.max + "\n")},
		})
		if got := memoryLimit(root); err != nil || got != test.want {
			t.Errorf("%+v: %d, %v", test, got, err)
		}
	}
}

func TestCgroupV1LimitAboveTheContainer(t *testing.T) {
	const unlimited = "9223372036854771712"
	for inherited, want := range map[string]uint64{"700": 700, unlimited: 0} {
		root := t.TempDir()
		err := os.CopyFS(root, fstest.MapFS{
			"proc/self/cgroup":                           {Data: []byte("9:memory:/ecs/task/container\n")},
			"sys/fs/cgroup/memory/memory.limit_in_bytes": {Data: []byte(unlimited + "\n")},
			"sys/fs/cgroup/memory/memory.stat":           {Data: []byte("rss 5\nhierarchical_memory_limit " + inherited + "\n")},
		})
		if got := memoryLimit(root); err != nil || got != want {
			t.Errorf("below a limit of %s: %d, %v", inherited, got, err)
		}
	}
}

func TestGuardedLimit(t *testing.T) {
	for _, test := range []struct{ total, configured, want uint64 }{
		{0, 0, 0}, {1000, 0, 900}, {1000, 500, 500}, {1000, 2000, 1000}, {0, 500, 500}, {1000, math.MaxInt64, 0},
	} {
		if got := guardedLimit(test.total, test.configured); got != test.want {
			t.Errorf("%+v: %d", test, got)
		}
	}
}

func TestCopyStopsBeforeWritesAreRejected(t *testing.T) {
	var m memoryMeter
	m.Collect()
	m.Collect() // the second empties the pools
	limit := 4*liveHeap() + 64<<20
	m.limit.Store(&limitReading{limit, time.Now().Add(time.Hour)})
	var copied [][]byte
	for len(copied) < 1000 && m.AdmitCopy() {
		copied = append(copied, make([]byte, limit/1000))
	}
	percent := 100 * liveHeap() / limit
	if percent < cluster.MemoryPercentForCopies-1 || percent >= cluster.MemoryPercentForImports || !m.AdmitRead() {
		t.Errorf("the copy stopped at %d%%", percent)
	}
	runtime.KeepAlive(copied)
	if !m.AdmitCopy() || m.cancelledReads.Load() != 1 {
		t.Errorf("%d copies were cancelled, want only the first", m.cancelledReads.Load())
	}
}
