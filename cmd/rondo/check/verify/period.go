package verify

import (
	"sort"
	"time"
)

// An Offset is the difference between a team's local time and UTC from an instant on.
type Offset struct {
	FromMs  int64 `json:"from_ms"`
	Seconds int64 `json:"seconds"`
}

// localTime returns the team's local time at ms, expressed as UTC.
func (c *TeamConfig) localTime(ms int64) time.Time {
	if len(c.Offsets) > 0 {
		later := sort.Search(len(c.Offsets), func(i int) bool { return c.Offsets[i].FromMs > ms })
		ms += 1000 * c.Offsets[max(later-1, 0)].Seconds
	}
	return time.UnixMilli(ms).UTC()
}

// periodStart returns the first instant of the local day, week or month that contains ms.
func (c *TeamConfig) periodStart(period string, ms int64) int64 {
	const day = 24 * time.Hour
	midnight := c.localTime(ms).Truncate(day)
	switch period {
	case "week":
		midnight = midnight.Truncate(7 * day) // the zero time is a Monday
	case "month":
		midnight = midnight.AddDate(0, 0, 1-midnight.Day())
	}
	earliest := midnight.Add(-day).UnixMilli()
	return earliest + 1000*int64(sort.Search(int(2*day/time.Second), func(s int) bool { return !c.localTime(earliest + 1000*int64(s)).Before(midnight) }))
}

// rateWindowStart returns the first instant whose assignments count towards the rate limit at ms.
func (c *TeamConfig) rateWindowStart(ms int64) int64 {
	if c.Rate.Period != "" {
		return c.periodStart(c.Rate.Period, ms)
	}
	return ms - 1000*c.Rate.WindowSeconds + 1
}
