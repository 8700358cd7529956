package store

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// The fewest_given strategy evens out members' totals over a calendar period. Each member has a
// level, which rises with every assignment that counts and with every skipped turn. The eligible
// member with the lowest level is next, and the ring breaks ties. A turn taken on a refund or a
// supervisor's credit leaves the level alone, or the strategy would take the credit back.
//
// Invariant: no member's level is more than the team's catch-up limit below the highest. A member
// who was absent or has just joined is therefore owed at most that many turns.

// Bounds and default of max_catch_up.
const (
	DefaultCatchUp = 5
	MaxCatchUp     = 1000
)

// TotalsSettings holds the settings of the fewest_given strategy. The zero value is the default.
type TotalsSettings struct {
	Per          CalendarPeriod `cbor:"1,keyasint,omitempty"` // 0: a month
	IgnoreManual bool           `cbor:"2,keyasint,omitempty"`
	IgnoreOwned  bool           `cbor:"3,keyasint,omitempty"`
	CatchUp      uint16         `cbor:"4,keyasint,omitempty"` // 0: DefaultCatchUp
}

// Period returns the period over which totals are evened out.
func (t TotalsSettings) Period() CalendarPeriod { return cmp.Or(t.Per, PeriodMonth) }

// MaxCatchUp returns how many turns a member can be owed.
func (t TotalsSettings) MaxCatchUp() uint32 { return uint32(cmp.Or(t.CatchUp, DefaultCatchUp)) }

// CountsDecision reports whether a decision that gives a conversation a new assignee adds to their total.
func (t TotalsSettings) CountsDecision(d *Decision) bool {
	if slices.Contains(d.Notes, NotInTotal) {
		return false
	}
	switch d.Kind {
	case DecidedOwner, DecidedAccountOwner, DecidedLastAssignee:
		return !t.IgnoreOwned
	case DecidedManual, DecidedClaim, DecidedTransfer:
		return !t.IgnoreManual
	default:
		return d.IsAutomatic()
	}
}

func (r *RotationSettings) checkTotals(c *Validator) {
	c.CheckOneOf("/rotation/period", r.Period, PeriodNames[1:]...)
	if n := r.MaxCatchUp; n != nil && (*n < 1 || *n > MaxCatchUp) {
		c.Add("/rotation/max_catch_up", "out_of_range", "%d is out of range; it must be from 1 to %d", *n, MaxCatchUp)
	}
}

// WithoutDefaultTotals returns the settings without the fields of fewest_given that hold their defaults.
func (r *RotationSettings) WithoutDefaultTotals() *RotationSettings {
	if r == nil {
		return nil
	}
	p := *r
	if p.Period == PeriodMonth.String() {
		p.Period = ""
	}
	if p.CountManual != nil && *p.CountManual {
		p.CountManual = nil
	}
	if p.CountOwned != nil && *p.CountOwned {
		p.CountOwned = nil
	}
	if ValueOr(p.MaxCatchUp, 0) == DefaultCatchUp {
		p.MaxCatchUp = nil
	}
	return &p
}

func (r *RotationSettings) totals() TotalsSettings {
	p := r.WithoutDefaultTotals()
	return TotalsSettings{ParsePeriod(p.Period), p.CountManual != nil, p.CountOwned != nil, uint16(ValueOr(p.MaxCatchUp, 0))}
}

// A MemberTotal is a member's count for the period that starts at FromMs. It is void in any other period.
type MemberTotal struct {
	FromMs int64  `cbor:"1,keyasint"`
	Count  uint32 `cbor:"2,keyasint,omitempty"` // assignments that count, less refunds; for display
	Level  uint32 `cbor:"3,keyasint,omitempty"` // before the catch-up limit is applied
}

// A teamTotalsReader reads the totals of a team's members in the current period.
type teamTotalsReader struct {
	fromMs int64
	floor  uint32 // the lowest level that the catch-up limit allows
}

// TeamTotalsReader returns the totals of the team's members in the current period.
func (s *State) TeamTotalsReader(team Team) (b teamTotalsReader) {
	b.fromMs, _ = team.Zone.PeriodBounds(team.Rotation.Totals.Period(), s.NowMs)
	limit := team.Rotation.Totals.MaxCatchUp()
	for m := range s.Members.From(MemberKey{Team: team.Handle}) {
		if m.Team != team.Handle {
			break
		}
		if m.Total.FromMs == b.fromMs && m.Total.Level > limit {
			b.floor = max(b.floor, m.Total.Level-limit)
		}
	}
	return b
}

func (b teamTotalsReader) TotalOf(m Member) MemberTotal {
	if m.Total.FromMs != b.fromMs {
		m.Total = MemberTotal{FromMs: b.fromMs}
	}
	m.Total.Level = max(m.Total.Level, b.floor)
	return m.Total
}

// levelFunc returns a function that gives a member's level.
func (s *State) levelFunc(team Team) func(agent uint32) uint32 {
	totals, handle := s.TeamTotalsReader(team), team.Handle
	return func(agent uint32) uint32 {
		m, _ := s.Members.Lookup(handle, AgentHandle(agent))
		return totals.TotalOf(m).Level
	}
}

// PeriodTotal returns the assignments that count towards m's total in the current period. It
// reports false unless the team uses fewest_given.
func (s *State) PeriodTotal(team Team, m Member) (uint32, bool) {
	if team.Rotation.Strategy != FewestGiven {
		return 0, false
	}
	fromMs, _ := team.Zone.PeriodBounds(team.Rotation.Totals.Period(), s.NowMs)
	return teamTotalsReader{fromMs: fromMs}.TotalOf(m).Count, true
}

// UsedCredit reports whether the turn was taken on a credit, out of ring order.
func (d *Decision) UsedCredit() bool {
	return slices.ContainsFunc(d.Notes, func(n DecisionNote) bool {
		return n == WentFirstRefunded || n == WentFirstReturned || n == WentFirstCredited
	})
}

// A CalendarPeriod is a calendar day, week or month. The zero value means none.
type CalendarPeriod uint8

const (
	PeriodDay  CalendarPeriod = iota + 1
	PeriodWeek                // from Monday
	PeriodMonth
)

// PeriodNames holds the API names of the values, indexed by their stored numbers.
var PeriodNames = []string{"", "day", "week", "month"}

func (p CalendarPeriod) String() string { return enumName(PeriodNames, int(p)) }

// ParsePeriod returns the period with the given API name, or the zero Period.
func ParsePeriod(name string) CalendarPeriod {
	n, _ := EnumValue(PeriodNames, name)
	return CalendarPeriod(n)
}

// A TimeZone is a team's time zone. Apply never reads time zone data: the node that receives the
// request lists the zone's UTC offsets for the coming decades, and the leader keeps them current with
// RefreshZone. A nil Zone is UTC.
type TimeZone struct {
	Name    string       `cbor:"1,keyasint"`
	Offsets []ZoneOffset `cbor:"2,keyasint,omitempty"` // in order; the first also applies before its FromMs
}

// A ZoneOffset is the difference between local time and UTC from an instant on.
type ZoneOffset struct {
	_       struct{} `cbor:",toarray"`
	FromMs  int64
	Seconds int32
}

var utc = []ZoneOffset{{}}

// offsetsFrom returns the offsets from the one in force at ms on.
func (z *TimeZone) offsetsFrom(ms int64) []ZoneOffset {
	if z == nil || len(z.Offsets) == 0 {
		return utc
	}
	later, _ := slices.BinarySearchFunc(z.Offsets, ms+1, func(o ZoneOffset, ms int64) int { return cmp.Compare(o.FromMs, ms) })
	return z.Offsets[max(later-1, 0):]
}

// OffsetsBetween returns the offsets that apply from fromMs until untilMs. The first starts at fromMs.
func (z *TimeZone) OffsetsBetween(fromMs, untilMs int64) []ZoneOffset {
	list := slices.Clone(z.offsetsFrom(fromMs))
	list[0].FromMs = fromMs
	return slices.DeleteFunc(list, func(o ZoneOffset) bool { return o.FromMs >= untilMs })
}

// wallToUnixMs returns the first instant at which the local clock shows wall or later. A midnight that
// daylight saving skips thus takes effect at the jump, and a repeated one at its first occurrence.
func (z *TimeZone) wallToUnixMs(wall time.Time) int64 {
	offsets, fromMs := z.offsetsFrom(wall.UnixMilli()-DayMs), int64(math.MinInt64)
	for {
		ms := max(wall.UnixMilli()-int64(offsets[0].Seconds)*1000, fromMs)
		if offsets = offsets[1:]; len(offsets) == 0 || ms < offsets[0].FromMs {
			return ms
		}
		fromMs = offsets[0].FromMs
	}
}

// PeriodBounds returns the start and the exclusive end of the period that contains ms.
func (z *TimeZone) PeriodBounds(p CalendarPeriod, ms int64) (fromMs, untilMs int64) {
	wall := time.UnixMilli(ms + int64(z.offsetsFrom(ms)[0].Seconds)*1000).UTC()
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
		if untilMs = z.wallToUnixMs(end); untilMs > ms {
			return z.wallToUnixMs(start), untilMs
		}
		start = end
	}
}
