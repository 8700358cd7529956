package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize"
)

// The replication states of a node that responded recently.
const (
	ReplicationCurrent    = "keeps_up"   // it has every entry older than behindAfter
	ReplicationCatchingUp = "catches_up" // it lags, and is gaining or has only just fallen behind
	ReplicationStuck      = "stuck"      // it lags, and has not gained for stuckAfter
)

const (
	// behindAfter exceeds the lag that distance, a full queue or a slow disk normally causes.
	behindAfter = 5 * time.Second

	stuckAfter = 30 * time.Second

	// trendPeriod is as long as a request may take, so that a single response is no trend.
	trendPeriod = 10 * time.Second

	// slowSync is the sync latency from which the disk is blamed for lag.
	slowSync = 100 * time.Millisecond
)

// A ReplicationStatus is a node's replication progress as seen by the leader.
type ReplicationStatus struct {
	State     string // ReplicationCurrent, ReplicationCatchingUp or ReplicationStuck; "" if unknown
	Lag       Lag
	PerSecond uint64 // bytes per second by which the lag shrinks; 0 if it does not, or unknown
}

// statusAt returns the pace given the node's current applied index. The node may have caught up
// since the note.
func (n ReplicationReport) statusAt(applied uint64) ReplicationStatus {
	if n.State != "" && applied >= n.Newest {
		return ReplicationStatus{State: ReplicationCurrent}
	}
	return ReplicationStatus{n.State, Lag{n.Newest - min(n.Newest, applied), n.Bytes, time.Duration(n.AgeMs) * time.Millisecond}, n.PerSecond}
}

// TimeToCatchUp estimates the time until the node has caught up, or returns 0 if unknown.
func (p ReplicationStatus) TimeToCatchUp() time.Duration {
	if p.PerSecond == 0 {
		return 0
	}
	return time.Duration(float64(p.Lag.Bytes) / float64(p.PerSecond) * float64(time.Second))
}

// A lagSamples holds lag samples since a node fell behind, covering at most stuckAfter.
type lagSamples struct{ samples []lagSample }

type lagSample struct {
	at      time.Time
	missing uint64 // bytes; too few if the leader has started from a snapshot since
	entries uint64
}

// record records a node's lag after each response.
func (c *lagSamples) record(now time.Time, lag Lag) {
	if lag.Age < behindAfter {
		c.samples = nil
		return
	}
	c.samples = append(c.samples, lagSample{now, lag.Bytes, lag.Entries})
	old := 0
	for old+1 < len(c.samples) && now.Sub(c.samples[old+1].at) >= stuckAfter {
		old++
	}
	c.samples = slices.Delete(c.samples, 0, old)
}

// replicationStatus evaluates the samples. A node is catching up if its lag, in bytes or entries, is smaller than
// stuckAfter or trendPeriod ago, or at least a quarter below its peak.
func (c *lagSamples) replicationStatus(lag Lag) ReplicationStatus {
	if len(c.samples) == 0 {
		return ReplicationStatus{State: ReplicationCurrent, Lag: lag}
	}
	first, last, worst := c.samples[0], c.samples[len(c.samples)-1], c.samples[0]
	recent, mostEntries := first, first.entries
	for _, s := range c.samples {
		if last.at.Sub(s.at) >= trendPeriod {
			recent = s
		}
		mostEntries = max(mostEntries, s.entries)
		if s.missing >= worst.missing {
			worst = s
		}
	}
	hasGainedBytes := last.missing < max(first.missing, recent.missing, worst.missing/4*3)
	hasGainedEntries := last.entries < max(first.entries, recent.entries, mostEntries/4*3)
	if !hasGainedBytes && !hasGainedEntries && last.at.Sub(first.at) >= stuckAfter {
		return ReplicationStatus{State: ReplicationStuck, Lag: lag}
	}
	p := ReplicationStatus{State: ReplicationCatchingUp, Lag: lag}
	if took := last.at.Sub(worst.at); took > 0 {
		p.PerSecond = uint64(float64(worst.missing-last.missing) / took.Seconds())
	}
	return p
}

// describeLag explains why a lagging node is unhealthy, or returns "" if it keeps up.
func (p ReplicationStatus) describeLag(response *Stats, newest uint64) string {
	switch left := p.TimeToCatchUp(); {
	case p.State == ReplicationStuck:
		return fmt.Sprintf("replication is stuck %s behind: %s", humanize.IBytes(p.Lag.Bytes), likelyBottleneck(response, newest))
	case p.State == ReplicationCatchingUp && left > 0:
		return fmt.Sprintf("catching up: %s behind, about %s left", humanize.IBytes(p.Lag.Bytes), max(left, time.Second).Round(time.Second))
	case p.State == ReplicationCatchingUp:
		return fmt.Sprintf("catching up: %s behind", humanize.IBytes(p.Lag.Bytes))
	}
	return ""
}

// likelyBottleneck names the likely cause of stuck replication.
func likelyBottleneck(response *Stats, newest uint64) string {
	switch sync := time.Duration(response.Member.SyncUs) * time.Microsecond; {
	case sync >= slowSync:
		return fmt.Sprintf("a disk sync takes %s; move the data directory to a faster disk", sync.Round(time.Millisecond))
	case response.LastIndex >= newest:
		return "the node has all entries but is not applying them; give it more CPU"
	}
	return "the log arrives too slowly; give the node a faster network link to the leader"
}
