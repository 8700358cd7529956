package fsm

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// TestShiftRotationOnDate counts turns in whole days: weeks from a weekday on, or the days of the shift.
func TestShiftRotationOnDate(t *testing.T) {
	date := func(text string) int {
		at, err := time.Parse(time.DateOnly, text)
		if err != nil {
			t.Fatal(err)
		}
		return int(at.Unix() / 86400)
	}
	const weekdays, weekend = 0x1f, 0x60
	for _, test := range []struct {
		days        uint8
		rotate      store.Rotate
		first, from string
		turns       []int // of that date and the ones behind it
	}{
		{weekend, store.RotateWeekly, "2027-01-04", "2027-01-02", []int{-1, -1, 0, 0, 0, 0, 0, 0, 0, 1}},
		{weekend, store.RotateWeekly, "2027-01-06", "2027-01-04", []int{-1, -1, 0, 0, 0, 0, 0, 0, 0, 1}},
		{weekdays, store.RotateDaily, "2027-01-04", "2027-01-01", []int{-1, 0, 0, 0, 1, 2, 3, 4, 5, 5, 5, 6}},
		{weekend, store.RotateDaily, "2027-01-02", "2026-12-27", []int{-1, 0, 0, 0, 0, 0, 0, 1, 2, 2, 2, 2, 2, 2, 3}},
	} {
		shift := store.ShiftRow{Hours: store.HoursRow{Days: test.days}, Rotate: test.rotate, FirstDate: int32(date(test.first))}
		for i, want := range test.turns {
			if got := shift.TurnOn(date(test.from) + i); got != want {
				t.Errorf("%v from %s: %d days after %s it is turn %d, not %d", test.rotate, test.first, i, test.from, got, want)
			}
		}
	}
	if at := date("1970-01-05"); at != store.FirstMonday || (store.ShiftRow{Rotate: store.RotateWeekly}).TurnOn(date("2027-01-04"))-(store.ShiftRow{Rotate: store.RotateWeekly}).TurnOn(date("2027-01-03")) != 1 {
		t.Error("weeks begin on a Monday unless somebody says otherwise")
	}
}
