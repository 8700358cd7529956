package fsm

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// MaxOffsets limits the UTC offsets of a Zone.
const MaxOffsets = 200

// A Period is a calendar day, week or month. The zero value means none.
type Period uint8

const (
	PeriodDay  Period = iota + 1
	PeriodWeek        // from Monday
	PeriodMonth
)

var periods = []string{"", "day", "week", "month"}

func (p Period) String() string { return nameOf(periods, int(p)) }

func periodNamed(name string) Period {
	n, _ := numberOf(periods, name)
	return Period(n)
}

// A Zone is a team's time zone. Apply never reads time zone data: the node that receives the
// request lists the zone's UTC offsets for the coming decades, and the leader keeps them current with
// RefreshZone. A nil Zone is UTC.
type Zone struct {
	Name    string   `cbor:"1,keyasint"`
	Offsets []Offset `cbor:"2,keyasint,omitempty"` // in order; the first also applies before its FromMs
}

// An Offset is the difference between local time and UTC from an instant on.
type Offset struct {
	_       struct{} `cbor:",toarray"`
	FromMs  int64
	Seconds int32
}

func checkZone(c *checker, name string, offsets []Offset) {
	if len(name) > MaxZoneBytes {
		c.add("/time_zone", "too_long", "%d bytes, but at most %d are allowed", len(name), MaxZoneBytes)
	}
	valid := len(offsets) <= MaxOffsets
	for i, o := range offsets {
		valid = valid && max(int64(o.Seconds), -int64(o.Seconds))*1000 < dayMs && (i == 0 || offsets[i-1].FromMs < o.FromMs)
	}
	if !valid {
		c.add("/time_zone", "format", "the UTC offsets of the time zone are invalid; choose another time zone")
	}
}

var utc = []Offset{{}}

// around returns the offsets from the one in force at ms on.
func (z *Zone) around(ms int64) []Offset {
	if z == nil || len(z.Offsets) == 0 {
		return utc
	}
	later, _ := slices.BinarySearchFunc(z.Offsets, ms+1, func(o Offset, ms int64) int { return cmp.Compare(o.FromMs, ms) })
	return z.Offsets[max(later-1, 0):]
}

// Between returns the offsets that apply from fromMs until untilMs. The first starts at fromMs.
func (z *Zone) Between(fromMs, untilMs int64) []Offset {
	list := slices.Clone(z.around(fromMs))
	list[0].FromMs = fromMs
	return slices.DeleteFunc(list, func(o Offset) bool { return o.FromMs >= untilMs })
}

// instant returns the first instant at which the local clock shows wall or later. A midnight that
// daylight saving skips thus takes effect at the jump, and a repeated one at its first occurrence.
func (z *Zone) instant(wall time.Time) int64 {
	offsets, fromMs := z.around(wall.UnixMilli()-dayMs), int64(math.MinInt64)
	for {
		ms := max(wall.UnixMilli()-int64(offsets[0].Seconds)*1000, fromMs)
		if offsets = offsets[1:]; len(offsets) == 0 || ms < offsets[0].FromMs {
			return ms
		}
		fromMs = offsets[0].FromMs
	}
}

// Span returns the start and the exclusive end of the period that contains ms.
func (z *Zone) Span(p Period, ms int64) (fromMs, untilMs int64) {
	wall := time.UnixMilli(ms + int64(z.around(ms)[0].Seconds)*1000).UTC()
	year, month, day := wall.Date()
	months, days := 0, 1
	switch p {
	case PeriodWeek:
		day, days = day-(int(wall.Weekday())+6)%7, 7
	case PeriodMonth:
		day, months, days = 1, 1, 0
	default:
	}
	start := time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
	for { // repeats only if the clock was set back across the end of the period
		end := start.AddDate(0, months, days)
		if untilMs = z.instant(end); untilMs > ms {
			return z.instant(start), untilMs
		}
		start = end
	}
}
