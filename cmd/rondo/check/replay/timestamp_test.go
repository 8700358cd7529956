package replay

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// TestTimestampFormats parses one timestamp in the formats that programs and people write.
func TestTimestampFormats(t *testing.T) {
	const want = "2024-03-14T09:20:00.000Z"
	for _, text := range []string{
		"2024/03/14 09:20:00.000", "2024/03/14 09:20:00", "2024-03-14T09:20:00Z", "2024-03-14 09:20", "2024-03-14T09:20:00.000000+00:00", "2024-03-14T10:20:00+0100",
		"2024-03-14 10:20:00+01", "2024-03-14 04:20:00 -05:00", "2024-3-14 9:20", "2024-03-14 09:20:00,000", "2024-03-14 09:20:00 UTC",
		"3/14/2024 9:20", "03/14/2024 09:20:00 AM", "3/14/24 9:20", "3/14/2024, 9:20:00\u202fAM", "14/03/2024 09:20", "14.03.2024 09:20", "14.3.2024, 09:20:00", "14-03-2024 09:20:00",
		"1710408000", "1710408000.0", "1710408000000", "1710408000000000", "1710408000000000000", "45365.3888888889", "45365,3888888889", "20240314092000",
		"14 Mar 2024 09:20", "Mar 14, 2024 9:20 AM", "14-Mar-2024 09:20:00", "Thu, 14 Mar 2024 09:20:00 +0000",
	} {
		c := timestampParser{}
		at, err := c.parse(text, 2)
		if err == nil {
			err = c.validateDateOrder()
		}
		if got := at.UTC().Format("2006-01-02T15:04:05.000Z"); err != nil || got != want {
			t.Errorf("%q is %s, %v", text, got, err)
		}
	}
	c := timestampParser{}
	if at, err := c.parse("12/31/2024 12:05:06.25 PM", 1); err != nil || !at.Equal(time.Date(2024, 12, 31, 12, 5, 6, 250e6, time.UTC)) {
		t.Errorf("noon is %v, %v", at, err)
	}
	for _, text := range []string{"yesterday", "", "2024-02-30 09:00", "2024-03-14 25:00", "2024/13/01", "31/31/2024", "14/03/2024 13:00 PM", "2024-03-14 09:20 EST", "12345", "2024-03-14 9", "09:20"} {
		if at, err := (&timestampParser{}).parse(text, 1); err == nil {
			t.Errorf("%q was taken for %v", text, at)
		}
	}
}

// TestDateOrderDetection checks that the whole column decides whether the day or the month comes first.
func TestDateOrderDetection(t *testing.T) {
	for _, c := range []struct{ column, dates, says string }{
		{"03/04/2024 09:00;03/14/2024 09:00", "", ""},
		{"14/03/2024 09:00;03/04/2024 09:00", "", errDayFirst.Error()},
		{"14/03/2024 09:00;03/04/2024 09:00", DayFirst, ""},
		{"14/03/2024 09:00;03/14/2024 09:00", "", `line 1 has the date "14/03/2024 09:00", with the day first, and line 2`},
		{"03/04/2024 09:00;05/04/2024 09:00", "", `line 1: the order of day and month in "03/04/2024 09:00" is ambiguous`},
		{"03/04/2024 09:00;05/04/2024 09:00", MonthFirst, ""},
		{"03/04/2024 9:00 AM;05/04/2024 9:00 AM", "", ""},
		{"03.04.2024 09:00", "", ""},
		{"04/04/2024 09:00", "", ""},
	} {
		clock := timestampParser{dates: c.dates}
		for i, text := range strings.Split(c.column, ";") {
			if _, err := clock.parse(text, i+1); err != nil {
				t.Errorf("%s: %v", text, err)
			}
		}
		err := clock.validateDateOrder()
		if c.says == "" && err != nil || c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says)) {
			t.Errorf("%s (%s): %v, want %q", c.column, c.dates, err, c.says)
		}
	}
	if at, _ := (&timestampParser{dates: DayFirst}).parse("03/04/2024", 1); at.Month() != time.April {
		t.Errorf("the day first: %v", at)
	}
	if _, err := (&timestampParser{dates: MonthFirst}).parse("14/03/2024", 1); !errors.Is(err, errNoTime) {
		t.Errorf("there is no month 14: %v", err)
	}
}
