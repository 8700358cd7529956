package store

import "testing"

func TestReturnPostponesAlertByAtMostAnHour(t *testing.T) {
	const minuteMs = 60_000
	wait := Wait{WaitClass: WaitClass{Reason: WaitEscalation}, SinceMs: 100 * minuteMs}
	for returned, want := range map[int64]int64{0: 130, 90: 130, 120: 150, 160: 190, 500: 190} {
		terms := WaitTerms{AlertAfterMs: 30 * minuteMs, returnedMs: returned * minuteMs}
		if got := NewState().WaitDeadline(new(WaitClock), wait, terms) / minuteMs; got != want {
			t.Errorf("return at minute %d: got the alert at minute %d, want %d", returned, got, want)
		}
	}
}
