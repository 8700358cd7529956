package measure

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Stats are the statistics for requests of one kind from one place.
type Stats struct {
	Succeeded int             // successful requests
	Failed    map[string]int  // failed requests, by status and code
	Latencies SortedDurations // latencies of the successful requests
	Wait      time.Duration   // the highest latency of a failed request
	Gap       time.Duration   // the longest interval without a successful response
	Seen      SortedDurations // replication lag: from the response to a write until all other locations saw it
	Unseen    int             // writes that some other place never saw
}

// StatsFor returns the statistics for the requests of one kind and place that began in [from, to).
func (c *RequestLog) StatsFor(location int, kind string, from, to time.Duration) Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	f := Stats{Failed: map[string]int{}}
	responseTimes := []time.Duration{from}
	for _, request := range c.done {
		if request.Location != location || request.Kind != kind || request.Begin < from || request.Begin >= to {
			continue
		}
		if !request.OK() {
			f.Failed[strings.TrimSpace(fmt.Sprintf("%d %s", request.Status, request.Code))]++
			f.Wait = max(f.Wait, request.End-request.Begin)
			continue
		}
		f.Succeeded++
		f.Latencies = append(f.Latencies, request.End-request.Begin)
		responseTimes = append(responseTimes, request.End)
		if kind != Write {
			continue
		}
		if after, everywhere := c.visibilityDelay(request); everywhere {
			f.Seen = append(f.Seen, after)
		} else {
			f.Unseen++
		}
	}
	slices.Sort(responseTimes)
	responseTimes = append(responseTimes, max(to, responseTimes[len(responseTimes)-1]))
	for i := range responseTimes[1:] {
		f.Gap = max(f.Gap, responseTimes[i+1]-responseTimes[i])
	}
	slices.Sort(f.Latencies)
	slices.Sort(f.Seen)
	return f
}

// visibilityDelay returns how long after its response a write was visible at all other locations.
func (c *RequestLog) visibilityDelay(write Request) (after time.Duration, everywhere bool) {
	for location, seen := range c.seen {
		if location == write.Location {
			continue
		}
		at, known := seen[write.Event]
		if !known {
			return 0, false
		}
		after = max(after, at-write.End)
	}
	return after, true
}

// FormatFailures formats the failure counts, or returns "" if no request failed.
func (f Stats) FormatFailures() string {
	var words []string
	for _, what := range slices.Sorted(maps.Keys(f.Failed)) {
		words = append(words, fmt.Sprintf("%d × %s", f.Failed[what], what))
	}
	if len(words) == 0 {
		return ""
	}
	return fmt.Sprintf("%s, after up to %.1f s", strings.Join(words, ", "), f.Wait.Seconds())
}

// SortedDurations are durations in ascending order.
type SortedDurations []time.Duration

// Quantile returns the quantile part, such as 0.99, or 0 if t is empty.
func (t SortedDurations) Quantile(q float64) time.Duration {
	if len(t) == 0 {
		return 0
	}
	return t[min(len(t)-1, int(q*float64(len(t))))]
}
