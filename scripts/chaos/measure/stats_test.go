package measure

import (
	"testing"
	"time"
)

// TestStats checks that the statistics are computed from the selected requests only.
func TestStats(t *testing.T) {
	const ms = time.Millisecond
	requests := &RequestLog{
		done: []Request{
			{Kind: Write, Begin: 100 * ms, End: 300 * ms, Status: 201, Event: "7.0"},
			{Kind: Write, Begin: 200 * ms, End: 250 * ms, Status: 200, Event: "6.0"},
			{Kind: Write, Begin: 400 * ms, End: 800 * ms, Status: 503, Code: "no_leader"},
			{Kind: Write, Begin: 500 * ms, End: 900 * ms, Status: 201, Event: "9.0"},
			{Kind: Read, Begin: 100 * ms, End: 101 * ms, Status: 200},                   // another kind
			{Location: 1, Kind: Write, Begin: 100 * ms, End: 999 * ms, Status: 201},     // another location
			{Kind: Write, Begin: 1200 * ms, End: 1300 * ms, Status: 201, Event: "10.0"}, // later
		},
		seen: []map[string]time.Duration{
			{},
			{"6.0": 200 * ms, "7.0": 310 * ms, "9.0": 950 * ms},
			{"6.0": 240 * ms, "7.0": 450 * ms},
		},
	}
	f := requests.StatsFor(0, Write, 50*ms, 1000*ms)
	if f.Succeeded != 3 || f.FormatFailures() != "1 × 503 no_leader, after up to 0.4 s" {
		t.Errorf("%d were answered, and of the others %q", f.Succeeded, f.FormatFailures())
	}
	if half, upperQuantile := f.Latencies.Quantile(0.5), f.Latencies.Quantile(1); half != 200*ms || upperQuantile != 400*ms {
		t.Errorf("half took %v, and none longer than %v; want 200 and 400 ms", half, upperQuantile)
	}
	if f.Gap != 600*ms {
		t.Errorf("the longest gap is %v, want the 600 ms from 300 to 900", f.Gap)
	}
	if f.Unseen != 1 || len(f.Seen) != 2 || f.Seen[0] != 0 || f.Seen[1] != 150*ms {
		t.Errorf("seen elsewhere after %v, %d never; want at once, after 150 ms, and one never", f.Seen, f.Unseen)
	}
	if none := requests.StatsFor(2, Stale, 50*ms, 1000*ms); none.Gap != 950*ms || none.Latencies.Quantile(0.5) != 0 {
		t.Errorf("without a call: %+v", none)
	}
}
