package cluster

import (
	"fmt"
	"slices"
	"time"
)

// The replication states of a node that responded recently.
const (
	KeepsUp   = "keeps_up"   // it has every entry older than behindAfter
	CatchesUp = "catches_up" // it lags, and is gaining or has only just fallen behind
	Stuck     = "stuck"      // it lags, and has not gained for stuckAfter
)

const (
	// behindAfter exceeds the lag that distance, a full queue or a slow disk normally causes.
	behindAfter = 5 * time.Second

	stuckAfter = 30 * time.Second

	// slowSync is the sync latency from which the disk is blamed for lag.
	slowSync = 100 * time.Millisecond
)

// A Pace is a node's replication progress as seen by the leader.
type Pace struct {
	Does      string // KeepsUp, CatchesUp or Stuck; "" if unknown
	Lag       Lag
	PerSecond uint64 // bytes per second by which the lag shrinks; 0 if it does not, or unknown
}

// since returns the pace given the node's current applied index. The node may have caught up
// since the note.
func (n PaceNote) since(applied uint64) Pace {
	if n.Does != "" && applied >= n.Newest {
		return Pace{Does: KeepsUp}
	}
	return Pace{n.Does, Lag{n.Newest - min(n.Newest, applied), n.Bytes, time.Duration(n.AgeMs) * time.Millisecond}, n.PerSecond}
}

// Left estimates the time until the node has caught up, or returns 0 if unknown.
func (p Pace) Left() time.Duration {
	if p.PerSecond == 0 {
		return 0
	}
	return time.Duration(float64(p.Lag.Bytes) / float64(p.PerSecond) * float64(time.Second))
}

// A chase holds lag samples since a node fell behind, covering at most stuckAfter.
type chase struct{ steps []step }

type step struct {
	at    time.Time
	lacks uint64 // bytes
}

// see records a node's lag after each response.
func (c *chase) see(now time.Time, lag Lag) {
	if lag.Age < behindAfter {
		c.steps = nil
		return
	}
	c.steps = append(c.steps, step{now, lag.Bytes})
	old := 0
	for old+1 < len(c.steps) && now.Sub(c.steps[old+1].at) >= stuckAfter {
		old++
	}
	c.steps = slices.Delete(c.steps, 0, old)
}

// pace evaluates the samples. A node is catching up if its lag is smaller than stuckAfter ago,
// or at least a quarter below its peak.
func (c *chase) pace(lag Lag) Pace {
	if len(c.steps) == 0 {
		return Pace{Does: KeepsUp, Lag: lag}
	}
	first, last, worst := c.steps[0], c.steps[len(c.steps)-1], c.steps[0]
	for _, s := range c.steps {
		if s.lacks >= worst.lacks {
			worst = s
		}
	}
	closer := last.lacks < first.lacks || last.lacks < worst.lacks/4*3
	if !closer && last.at.Sub(first.at) >= stuckAfter {
		return Pace{Does: Stuck, Lag: lag}
	}
	p := Pace{Does: CatchesUp, Lag: lag}
	if took := last.at.Sub(worst.at); took > 0 {
		p.PerSecond = uint64(float64(worst.lacks-last.lacks) / took.Seconds())
	}
	return p
}

// says explains why a lagging node is unhealthy, or returns "" if it keeps up.
func (p Pace) says(answer *Stats, newest uint64) string {
	switch left := p.Left(); {
	case p.Does == Stuck:
		return fmt.Sprintf("replication is stuck %s behind: %s", inWords(p.Lag.Bytes), whatHolds(answer, newest))
	case p.Does == CatchesUp && left > 0:
		return fmt.Sprintf("catching up: %s behind, about %s left", inWords(p.Lag.Bytes), max(left, time.Second).Round(time.Second))
	case p.Does == CatchesUp:
		return fmt.Sprintf("catching up: %s behind", inWords(p.Lag.Bytes))
	}
	return ""
}

// whatHolds names the likely cause of stuck replication.
func whatHolds(answer *Stats, newest uint64) string {
	switch sync := time.Duration(answer.More.SyncUs) * time.Microsecond; {
	case sync >= slowSync:
		return fmt.Sprintf("a disk sync takes %s; move the data directory to a faster disk", sync.Round(time.Millisecond))
	case answer.LastIndex >= newest:
		return "the node has all entries but is not applying them; give it more CPU"
	}
	return "the log arrives too slowly; give the node a faster network link to the leader"
}

// inWords formats a byte count in KiB or MiB.
func inWords(bytes uint64) string {
	if bytes < 1<<20 {
		return fmt.Sprintf("%d KiB", (bytes+1<<10-1)>>10)
	}
	return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20))
}
