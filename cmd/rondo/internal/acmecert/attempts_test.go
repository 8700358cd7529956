package acmecert

import (
	"net/http"
	"testing"
	"time"
)

func TestBackOff(t *testing.T) {
	for isRejection, wantLongest := range map[bool]time.Duration{true: 24 * time.Hour, false: time.Hour} {
		var a orderAttempts
		times := []time.Time{time.UnixMilli(1_800_000_000_000)}
		for i := range 100 {
			a = a.failed(orderFailure{isRejection: isRejection}, testLifetime, times[i])
			times = append(times, time.UnixMilli(a.NextMs))
			if i >= maxRejections && times[i].Sub(times[i-maxRejections]) < time.Hour {
				t.Fatalf("attempt %d is the sixth within an hour", i+1)
			}
		}
		if got := times[100].Sub(times[99]); got != wantLongest {
			t.Errorf("rejected %t: got a final delay of %s, want %s", isRejection, got, wantLongest)
		}
	}
}

func TestParseRetryAfter(t *testing.T) {
	now := time.Unix(1_800_000_000, 0).UTC()
	date := now.Add(time.Hour).Format(http.TimeFormat)
	cases := map[string]time.Duration{"": 0, "soon": 0, "-5": 0, "60": time.Minute, date: time.Hour, "99999999": maxRetryAfter}
	for value, want := range cases {
		if got := parseRetryAfter(value, now); got != want {
			t.Errorf("%q: got %s, want %s", value, got, want)
		}
	}
}
