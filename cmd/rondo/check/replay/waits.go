package replay

import (
	"slices"
	"time"
)

// WaitStats summarises waiting times, truncated to whole seconds of log time. Percentiles use the
// nearest rank, so each is an observed value. All fields are 0 if there are no samples.
type WaitStats struct {
	Count          int   `json:"count"`
	MedianSeconds  int64 `json:"median_seconds"`
	P95Seconds     int64 `json:"p95_seconds"`
	LongestSeconds int64 `json:"longest_seconds"`
}

// NearestRank returns the pth percentile of sorted, for p from 1 to 100: the value at rank
// p*n/100, rounded up. It returns 0 for an empty slice.
func NearestRank(sorted []int64, p int) int64 {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[(p*len(sorted)+99)/100-1]
}

func newWaitStats(seconds []int64) WaitStats {
	sorted := slices.Sorted(slices.Values(seconds))
	return WaitStats{len(sorted), NearestRank(sorted, 50), NearestRank(sorted, 95), NearestRank(sorted, 100)}
}

// waitBounds are the upper bounds and labels of the histogram buckets.
var waitBounds = []struct {
	name    string
	seconds int64
}{
	{"up to 1 minute", 60},
	{"up to 1 hour", 3600},
	{"up to 4 hours", 4 * 3600},
	{"up to 1 day", 86400},
	{"up to 1 week", 7 * 86400},
}

// A HistogramBucket is one bucket of the waiting time histogram.
type HistogramBucket struct {
	Waited string `json:"waited"`
	Count  int    `json:"count"`
}

// An Outcome holds the waiting statistics of a Timeline.
type Outcome struct {
	Conversations  int               `json:"conversations"`
	AssignedAtOnce int               `json:"assigned_at_once"` // assigned on arrival
	Waited         int               `json:"waited"`           // queued, then assigned
	FoundAllFull   int               `json:"found_all_full"`   // arrived while all available agents were at capacity
	ClosedWaiting  int               `json:"closed_while_waiting"`
	StillWaiting   int               `json:"still_waiting"`
	WaitOfAll      WaitStats         `json:"wait_of_assigned"`     // from arrival to assignment, including zero waits
	WaitOfWaited   WaitStats         `json:"wait_of_waited"`       // the same, for queued conversations only
	NeverAssigned  WaitStats         `json:"waited_in_vain"`       // never assigned: from arrival to closing or the end of the log
	Histogram      []HistogramBucket `json:"waiting_distribution"` // each conversation is in exactly one bucket
}

// measureWaits computes waiting statistics from the log time of each decision. It verifies nothing.
func measureWaits(c Timeline, list []decisionWithStep) Outcome {
	o := Outcome{Conversations: len(c.Tickets)}
	if len(c.Steps) == 0 {
		return o
	}
	arrived, assigned, ended := map[string]int{}, map[string]int{}, map[string]int{}
	for k, step := range c.Steps {
		switch step.Kind {
		case Arrive:
			arrived[step.Of] = k
		case Close:
			ended[step.Of] = k
		default:
		}
	}
	for _, d := range list {
		at := min(d.step, len(c.Steps)-1)
		if _, again := assigned[d.Conversation]; d.Assignee != "" && !again {
			assigned[d.Conversation] = at
		}
		if d.Kind == kindWaiting && d.Counts[reasonFull] > 0 {
			o.FoundAllFull++
		}
	}
	since := func(ticket string, until int) int64 {
		return int64(c.Steps[until].At.Sub(c.Steps[arrived[ticket]].At) / time.Second)
	}
	var waited, neverAssigned []int64
	for _, t := range c.Tickets {
		at, given := assigned[t.ID]
		end, closed := ended[t.ID]
		switch {
		case given && at == arrived[t.ID]:
			o.AssignedAtOnce++
		case given:
			waited = append(waited, since(t.ID, at))
		case closed:
			o.ClosedWaiting++
			neverAssigned = append(neverAssigned, since(t.ID, end))
		default:
			o.StillWaiting++
			neverAssigned = append(neverAssigned, since(t.ID, len(c.Steps)-1))
		}
	}
	o.Waited = len(waited)
	o.WaitOfWaited, o.NeverAssigned = newWaitStats(waited), newWaitStats(neverAssigned)
	o.WaitOfAll = newWaitStats(append(make([]int64, o.AssignedAtOnce), waited...))
	o.Histogram = waitHistogram(o, waited)
	return o
}

// waitHistogram builds the waiting time histogram.
func waitHistogram(o Outcome, waited []int64) []HistogramBucket {
	list := []HistogramBucket{{"at once", o.AssignedAtOnce}}
	for _, bound := range waitBounds {
		list = append(list, HistogramBucket{Waited: bound.name})
	}
	list = append(list, HistogramBucket{Waited: "longer"}, HistogramBucket{"never assigned", o.ClosedWaiting + o.StillWaiting})
	for _, seconds := range waited {
		at := 0
		for at < len(waitBounds) && seconds > waitBounds[at].seconds {
			at++
		}
		list[1+at].Count++
	}
	return list
}
