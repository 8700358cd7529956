package server

import (
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster"
)

// A disk is filling up if little is left, or if it is mostly used and shrinks steadily enough to be full soon.
const (
	lowDiskFactor   = 3       // times the space that new work needs, as in the alert RondoDiskFillsUp
	lowDiskPercent  = 10      // of the volume,
	maxLowDiskBytes = 5 << 30 // but a large one has enough with this

	shrinkingDiskPercent = 20 // with more free space, the trend is ignored
	diskForecastPeriod   = 3 * 24 * time.Hour

	diskSampleInterval = 10 * time.Minute
	minDiskSamples     = 7  // one hour
	maxDiskSamples     = 37 // six hours
)

// A diskWatcher warns of a full disk while there is time to act.
type diskWatcher struct {
	samples   []diskSample // oldest first
	isWarning bool
}

type diskSample struct {
	at   time.Time
	free uint64
}

func (f *problemFinder) describeDisk(now time.Time) string {
	return f.disk.describeMetrics(f.group.EarlyWarningMetrics(), now)
}

// describeMetrics does not give the free space of a full disk, because that includes the released reserve.
func (w *diskWatcher) describeMetrics(m cluster.EarlyWarningMetrics, now time.Time) string {
	warning := w.describe(m.Disk.DiskFree, m.Disk.DiskTotal, m.DiskNeeded, now)
	if !m.Disk.DiskFull {
		return warning
	}
	missing := m.DiskNeededToRecover - min(m.DiskNeededToRecover, m.Disk.DiskFree)
	return fmt.Sprintf("the disk is full, so the node has no space for new work. Free up at least %d MiB or enlarge the volume "+
		"(/manual/runbook#disk-full-or-slow).", missing>>20+1)
}

// describe records a reading, and returns the warning or "". Below needed, new work is rejected. total is 0 if it is unknown.
func (w *diskWatcher) describe(free, total, needed uint64, now time.Time) string {
	if total == 0 {
		return ""
	}
	if len(w.samples) == 0 || now.Sub(w.samples[len(w.samples)-1].at) >= diskSampleInterval {
		w.samples = append(w.samples, diskSample{now, free})
		w.samples = slices.Delete(w.samples, 0, max(0, len(w.samples)-maxDiskSamples))
	}
	// An operator may have set a high limit, which must not triple into a warning about an empty disk.
	low := max(min(lowDiskFactor*needed, needed+maxLowDiskBytes), min(total/100*lowDiskPercent, maxLowDiskBytes))
	shrinking, period := total/100*shrinkingDiskPercent, diskForecastPeriod
	if w.isWarning { // a reading at the limit must not send one email after another
		low += low / 10
		shrinking += shrinking / 10
		period *= 2
	}
	loss := w.measureLossPerHour()
	hoursLeft := (float64(free) - float64(needed)) / loss
	isFullSoon := free < shrinking && loss > 0 && hoursLeft < period.Hours()
	w.isWarning = free < low || isFullSoon
	if !w.isWarning {
		return ""
	}
	text := fmt.Sprintf("the disk is filling up: %d MiB are free, and below %d MiB the node has no space for new work.", free>>20, needed>>20)
	if isFullSoon && hoursLeft >= 2 {
		text += fmt.Sprintf(" At the current rate, that is in %.0f hours.", hoursLeft)
	}
	return text + " Free up space or enlarge the volume (/manual/runbook#disk-full-or-slow)."
}

// measureLossPerHour returns the lower rate of the samples' two halves, so that one large file is no trend.
func (w *diskWatcher) measureLossPerHour() float64 {
	if len(w.samples) < minDiskSamples {
		return 0
	}
	rate := func(from, to diskSample) float64 {
		return (float64(from.free) - float64(to.free)) / to.at.Sub(from.at).Hours()
	}
	first, middle, last := w.samples[0], w.samples[len(w.samples)/2], w.samples[len(w.samples)-1]
	return min(rate(first, middle), rate(middle, last))
}
