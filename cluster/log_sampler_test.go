package cluster

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestLogSamplerAccuracy checks that the estimate for any entry is within 5%, whatever was written and
// however long ago, and that the sampler stays small.
func TestLogSamplerAccuracy(t *testing.T) {
	const entries = 300_000
	rng := rand.New(rand.NewPCG(tier.Seed()+20, 1))
	var kept logSampler
	at, bytes := make([]int64, entries+1), make([]uint64, entries+1)
	now := int64(1_700_000_000_000)
	at[0] = now
	for i := 1; i <= entries; i++ {
		switch rng.IntN(2000) {
		case 0:
			now += rng.Int64N(3 * 24 * time.Hour.Milliseconds())
		case 1, 2, 3:
			now += rng.Int64N(60_000)
		default:
			now += rng.Int64N(20)
		}
		size := rng.IntN(500)
		if rng.IntN(100) == 0 {
			size = 256 << 10
		}
		kept.add(uint64(i), now, size)
		at[i], bytes[i] = now, bytes[i-1]+uint64(size)+raftEntryOverhead
	}
	if len(kept.samples) > maxLogSamples {
		t.Errorf("it keeps %d marks", len(kept.samples))
	}
	now += 1000
	for range 20_000 {
		has := rng.IntN(entries)
		if rng.IntN(2) == 0 { // pick recent entries as often as all the others
			has = entries - 1 - rng.IntN(3000)
		}
		got := kept.lagAfter(uint64(has), now)
		if want := uint64(entries - has); got.Entries != want {
			t.Fatalf("a node at %d lacks %d entries, want %d", has, got.Entries, want)
		}
		want := bytes[entries] - bytes[has]
		if off := max(got.Bytes, want) - min(got.Bytes, want); off > want/20+minSampleBytes+256<<10 {
			t.Fatalf("a node at %d lacks %d bytes, want %d", has, got.Bytes, want)
		}
		age := time.Duration(now-at[has+1]) * time.Millisecond
		if off := (got.Age - age).Abs(); off > age/20+minSampleInterval {
			t.Fatalf("a node at %d lacks what is %s old, want %s", has, got.Age, age)
		}
	}
	if got := kept.lagAfter(entries, now); got != (Lag{}) {
		t.Errorf("who has everything lacks %+v", got)
	}
}

// TestLogSamplerStartsAfterSnapshot checks that the lag for earlier entries is a lower bound.
func TestLogSamplerStartsAfterSnapshot(t *testing.T) {
	kept := newLogSampler(1000, 50_000)
	if got := kept.lagAfter(10, 60_000); got != (Lag{Entries: 990, Age: 10 * time.Second}) {
		t.Errorf("before the first entry: %+v", got)
	}
	kept.add(1001, 58_000, 936)
	if got := kept.lagAfter(10, 60_000); got != (Lag{Entries: 991, Bytes: 1000, Age: 10 * time.Second}) {
		t.Errorf("a node that lacks the snapshot: %+v", got)
	}
	if got := kept.lagAfter(1000, 60_000); got != (Lag{Entries: 1, Bytes: 1000, Age: 2 * time.Second}) {
		t.Errorf("a node that has the snapshot: %+v", got)
	}
	var empty logSampler
	if got := empty.lagAfter(0, 60_000); got != (Lag{}) {
		t.Errorf("nothing was written: %+v", got)
	}
}
