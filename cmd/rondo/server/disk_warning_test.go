package server

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster"
)

func TestDiskWarning(t *testing.T) {
	const mib, gib = 1 << 20, 1 << 30
	steady := func(free uint64) func(uint64) uint64 { return func(uint64) uint64 { return free } }
	for name, test := range map[string]struct {
		total  uint64
		freeAt func(minute uint64) uint64
		want   bool
	}{
		"a small disk with 5.4%":          {2 * gib, steady(110 * mib), true},
		"a small disk with 20%":           {2 * gib, steady(400 * mib), false},
		"a medium disk with 9%":           {40 * gib, steady(3686 * mib), true},
		"a full disk":                     {40 * gib, steady(0), true},
		"a large disk with 2%":            {2000 * gib, steady(40 * gib), false},
		"a large disk with 4 GiB":         {2000 * gib, steady(4 * gib), true},
		"a large disk, full in two days":  {1000 * gib, func(minute uint64) uint64 { return 100*gib - minute*35*mib }, true},
		"a large disk, full in a month":   {1000 * gib, func(minute uint64) uint64 { return 100*gib - minute*2*mib }, false},
		"a large disk after one copy":     {1000 * gib, func(minute uint64) uint64 { return 190*gib - min(minute/100, 1)*150*gib }, false},
		"a half-empty disk in an import":  {1000 * gib, func(minute uint64) uint64 { return 900*gib - minute*gib }, false},
		"a disk that hovers at the limit": {40 * gib, func(minute uint64) uint64 { return 4000*mib + minute%2*200*mib }, true},
		"an unknown size":                 {0, steady(0), false},
	} {
		var w diskWatcher
		changes, isWarning := 0, false
		for minute := range uint64(8 * 60) {
			text := w.describe(test.freeAt(minute), test.total, min(512*mib, test.total/20), time.Unix(int64(minute)*60, 0))
			if isWarning != (text != "") {
				isWarning = !isWarning
				changes++
			}
		}
		if isWarning != test.want || changes > 1 {
			t.Errorf("%s: warns: %t after %d changes, want %t after at most one", name, isWarning, changes, test.want)
		}
	}
}

func TestDiskWarningEndsWithFreedSpace(t *testing.T) {
	var w diskWatcher
	before, after := w.describe(1<<30, 40<<30, 512<<20, time.Unix(0, 0)), w.describe(9<<30, 40<<30, 512<<20, time.Unix(2, 0))
	if before == "" || after != "" {
		t.Errorf("got %q and then %q, want only the first", before, after)
	}
}

func TestFullDiskDoesNotCountTheReleasedReserveAsFree(t *testing.T) {
	var w diskWatcher
	m := cluster.EarlyWarningMetrics{DiskNeeded: 51 << 20, DiskNeededToRecover: 120 << 20}
	m.Disk = cluster.DiskUsage{DiskFull: true, DiskFree: 94 << 20, DiskTotal: 1 << 30}
	if got, want := w.describeMetrics(m, time.Unix(0, 0)), "no space for new work. Free up at least 27 MiB"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
