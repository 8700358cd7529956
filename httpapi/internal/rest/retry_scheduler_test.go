package rest

import (
	"testing"
	"time"
)

// TestRetryDelaysAreSpread checks that rejected clients get different retry delays, so that few retry at
// once. The retry rate rises with the admission rate.
func TestRetryDelaysAreSpread(t *testing.T) {
	var q retryScheduler
	now := time.Unix(0, 0)
	if wait := q.nextRetryDelay(now); wait != minRetryDelay {
		t.Errorf("the first waits %s", wait)
	}
	for i := 1; i <= minRetriesPerSecond; i++ {
		if wait, want := q.nextRetryDelay(now), minRetryDelay+time.Duration(i)*time.Second/minRetriesPerSecond; wait != want {
			t.Errorf("%d more wait %s, want %s", i, wait, want)
		}
	}
	for range int(MaxRetryDelay/time.Second) * minRetriesPerSecond {
		q.nextRetryDelay(now)
	}
	if wait := q.nextRetryDelay(now); wait != MaxRetryDelay {
		t.Errorf("nobody waits longer than %s, but one for %s", MaxRetryDelay, wait)
	}

	now = now.Add(time.Minute)
	if wait := q.nextRetryDelay(now); wait != minRetryDelay {
		t.Errorf("after a quiet minute the first waits %s", wait)
	}
	for range 4 * admissionsPerRetry * minRetriesPerSecond {
		q.recordAdmission(now)
	}
	now = now.Add(time.Second)
	before := q.nextRetryDelay(now)
	if interval := q.nextRetryDelay(now) - before; interval != time.Second/minRetriesPerSecond/4 {
		t.Errorf("when many are let in, they come %s apart", interval)
	}
}
