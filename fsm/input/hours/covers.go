package hours

import (
	"cmp"
	"slices"
	"time"
)

// AllShifts is the Shift of a Cover that names none.
const AllShifts = -1

// A Cover gives some hours of a date to other agents. Its shift is active in these hours even if
// it does not usually run then. On a date without opening hours, that opens the schedule.
type Cover struct {
	Date     int // days since 1970-01-01
	Shift    int // index into Plan.Shifts, or AllShifts
	From, To int // as in Window

	// AllDay means that the cover has no hours of its own. It matters here only on a date without
	// shifts, where it takes the opening hours.
	AllDay bool
}

// A coveredPeriod is the part of a cover that belongs to one shift. by indexes Plan.Covers.
type coveredPeriod struct {
	wallClockPeriod
	shift int
	opens bool
}

// coveredPeriods returns the parts of the covers from the date first to the date last, in the order of
// Plan.Covers.
func (p Plan) coveredPeriods(exceptions map[int][]int, first, last int) (list []coveredPeriod) {
	for by, c := range p.Covers {
		if c.Date < first || c.Date > last {
			continue
		}
		open := p.openPeriods(c.Date, exceptions[c.Date])
		periods := []wallClockPeriod{newWallClockPeriod(c.Date, c.From, c.To, by)}
		if c.AllDay {
			runs := func(shift Window) bool { return len(p.shiftPeriods(shift, c.Date, exceptions[c.Date])) > 0 }
			if periods = open; slices.ContainsFunc(p.Shifts, runs) {
				continue
			}
		}
		for _, period := range periods {
			period.by = by
			regular, extra := p.splitCover(c, period, exceptions)
			list = append(list, regular...)
			for _, s := range extra {
				list = append(list, coveredPeriod{s, max(c.Shift, 0), len(p.Weekly) == 0 || len(open) == 0 && len(regular) == 0})
			}
		}
	}
	return list
}

// splitCover divides a period of a cover into the usual hours of the shifts that it covers, and the rest.
func (p Plan) splitCover(c Cover, period wallClockPeriod, exceptions map[int][]int) (regular []coveredPeriod, extra []wallClockPeriod) {
	extra = []wallClockPeriod{period}
	for i, shift := range p.Shifts {
		if c.Shift != i && c.Shift != AllShifts {
			continue
		}
		for date := c.Date - 1; date <= c.Date+1; date++ { // windows can cross midnight
			for _, s := range p.shiftPeriods(shift, date, exceptions[date]) {
				if cut := (wallClockPeriod{max(s.from, period.from), min(s.to, period.to), period.by}); cut.from < cut.to {
					regular, extra = append(regular, coveredPeriod{wallClockPeriod: cut, shift: i}), subtractPeriod(extra, cut)
				}
			}
		}
	}
	return regular, extra
}

// subtractPeriod returns the parts of list outside gap.
func subtractPeriod(list []wallClockPeriod, gap wallClockPeriod) (rest []wallClockPeriod) {
	for _, s := range list {
		rest = append(rest, wallClockPeriod{s.from, min(s.to, gap.from), s.by}, wallClockPeriod{max(s.from, gap.to), s.to, s.by})
	}
	return slices.DeleteFunc(rest, func(s wallClockPeriod) bool { return s.from >= s.to })
}

// A ShiftAssignment is an occurrence of a shift, or a part of one that has the same cover throughout.
type ShiftAssignment struct {
	AtMs      int64 // start time
	Shift     int   // index into Plan.Shifts
	Extra     bool  // outside the shift's usual hours, so there is no Date or Exception
	Date      int   // start date of the occurrence, in days since 1970-01-01
	Exception int   // index into Plan.Exceptions; -1 if no exception applies
	Cover     int   // index into Plan.Covers; -1 if no cover applies
}

// An interval is a stretch as instants.
type interval struct {
	fromMs, toMs int64
	date, by     int
}

// ShiftAssignments returns the shift assignments in order, from some days before fromMs until untilMs. Where covers
// overlap, the last one applies.
func (p Plan) ShiftAssignments(zone *time.Location, fromMs, untilMs int64) (list []ShiftAssignment) {
	const daysBefore = 15 // far enough back to find the previous occurrence of a weekly shift
	first, last, exceptions := DateOf(zone, fromMs)-daysBefore, DateOf(zone, untilMs)+1, p.exceptionsByDate()
	covered := p.coveredPeriods(exceptions, first, last)
	for i, shift := range p.Shifts {
		var regular, covers []interval
		for date := first; date <= last; date++ {
			for _, s := range p.shiftPeriods(shift, date, exceptions[date]) {
				regular = append(regular, interval{wallMinuteToUnixMs(zone, s.from), wallMinuteToUnixMs(zone, s.to), date, s.by})
			}
		}
		for _, c := range covered {
			if c.shift == i {
				covers = append(covers, interval{fromMs: wallMinuteToUnixMs(zone, c.from), toMs: wallMinuteToUnixMs(zone, c.to), by: c.by})
			}
		}
		list = append(list, shiftAssignmentsOf(i, regular, covers)...)
	}
	list = slices.DeleteFunc(list, func(s ShiftAssignment) bool { return s.AtMs >= untilMs })
	slices.SortStableFunc(list, func(a, b ShiftAssignment) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return list
}

// shiftAssignmentsOf returns a shift assignment for each start and end of an interval after which the shift is active.
func shiftAssignmentsOf(shift int, regular, covers []interval) (list []ShiftAssignment) {
	var times []int64
	for _, v := range slices.Concat(regular, covers) {
		times = append(times, v.fromMs, v.toMs)
	}
	slices.Sort(times)
	for _, ms := range slices.Compact(times) {
		occurrence, runs := lastIntervalAt(regular, ms)
		if cover, covered := lastIntervalAt(covers, ms); runs || covered {
			list = append(list, ShiftAssignment{ms, shift, !runs, occurrence.date, occurrence.by, cover.by})
		}
	}
	return list
}

// lastIntervalAt returns the last interval that contains ms. If there is none, its by is -1.
func lastIntervalAt(list []interval, ms int64) (interval, bool) {
	for _, v := range slices.Backward(list) {
		if v.fromMs <= ms && ms < v.toMs {
			return v, true
		}
	}
	return interval{by: -1}, false
}
