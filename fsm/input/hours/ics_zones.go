package hours

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// The years for which the rules of a VTIMEZONE are expanded.
const (
	firstZoneYear = 1970
	lastZoneYear  = 2100
)

// maxObservances limits the STANDARD and DAYLIGHT components of a VTIMEZONE. TZif numbers their
// offsets with one byte.
const maxObservances = 255

// fileZones resolves the TZID parameters of one calendar file.
type fileZones struct {
	defined map[string][]observance
	loaded  map[string]loadedZone
}

type loadedZone struct {
	zone *time.Location
	err  error
}

// An observance is a STANDARD or DAYLIGHT component: a UTC offset and the times at which it starts.
type observance struct {
	start, from, to, rule string
	extraDates            []string // RDATE
}

// parseFileZones collects a file's VTIMEZONE components.
func parseFileZones(lines []contentLine) *fileZones {
	z := &fileZones{map[string][]observance{}, map[string]loadedZone{}}
	name, inside := "", false
	var list []observance
	for _, l := range lines {
		value := strings.ToUpper(strings.TrimSpace(l.value))
		switch {
		case l.name == "BEGIN" && value == "VTIMEZONE":
			name, inside, list = "", true, nil
		case !inside:
		case l.name == "END" && value == "VTIMEZONE":
			z.defined[name], inside = list, false
		case l.name == "TZID":
			name = unescapeText(l.value)
		case l.name == "BEGIN":
			list = append(list, observance{})
		case len(list) > 0:
			list[len(list)-1].setProperty(l.name, value)
		}
	}
	return z
}

func (o *observance) setProperty(name, value string) {
	switch name {
	case "DTSTART":
		o.start = value
	case "TZOFFSETFROM":
		o.from = value
	case "TZOFFSETTO":
		o.to = value
	case "RRULE":
		o.rule = value
	case "RDATE":
		o.extraDates = append(o.extraDates, strings.Split(value, ",")...)
	}
}

// load returns the zone with an IANA name, or else the zone that the file defines, or else the zone
// with that name in Windows.
func (z *fileZones) load(name string) (*time.Location, error) {
	found, known := z.loaded[name]
	if !known {
		found.zone, found.err = z.find(name)
		z.loaded[name] = found
	}
	return found.zone, found.err
}

func (z *fileZones) find(name string) (*time.Location, error) {
	if zone, err := LoadZone(name); err == nil {
		return zone, nil
	}
	failure := fmt.Errorf("in the unknown time zone %q; export the calendar with its time zones", store.TruncateText(name))
	if list := z.defined[name]; len(list) > 0 {
		zone, err := buildZone(name, list)
		if err == nil {
			return zone, nil
		}
		failure = fmt.Errorf("in the time zone %q, whose VTIMEZONE %w", store.TruncateText(name), err)
	}
	if iana, known := windowsZones[name]; known {
		return LoadZone(iana)
	}
	return nil, failure
}

// A zoneChange is the start of an observance.
type zoneChange struct {
	unix       int64
	observance int
}

// buildZone builds a zone from the observances of a VTIMEZONE.
func buildZone(name string, list []observance) (*time.Location, error) {
	if len(list) > maxObservances {
		return nil, fmt.Errorf("has more than %d offsets", maxObservances)
	}
	var changes []zoneChange
	froms, tos := make([]int, len(list)), make([]int, len(list))
	for i, o := range list {
		from, errFrom := parseUTCOffset(o.from)
		to, errTo := parseUTCOffset(o.to)
		starts, errStarts := o.startTimes(from)
		if err := cmp.Or(errFrom, errTo, errStarts); err != nil {
			return nil, err
		}
		froms[i], tos[i] = from, to
		for _, shown := range starts {
			changes = append(changes, zoneChange{shown.Unix() - int64(from), i})
		}
	}
	slices.SortStableFunc(changes, func(a, b zoneChange) int { return cmp.Compare(a.unix, b.unix) })
	changes = slices.CompactFunc(changes, func(a, b zoneChange) bool { return a.unix == b.unix })
	return time.LoadLocationFromTZData(name, encodeTZif(changes, append([]int{froms[changes[0].observance]}, tos...)))
}

// encodeTZif encodes a zone as in RFC 8536, the only way to construct a time.Location with transitions.
// offsets has the offset before the first change, followed by that of each observance.
func encodeTZif(changes []zoneChange, offsets []int) (data []byte) {
	header := func(times, types, characters int) {
		data = append(append(data, "TZif2"...), make([]byte, 15+3*4)...) // padding and three unused counts
		for _, n := range []int{times, types, characters} {
			data = binary.BigEndian.AppendUint32(data, uint32(n))
		}
	}
	header(0, 0, 0) // the block of version 1
	header(len(changes), len(offsets), 1)
	for _, c := range changes {
		data = binary.BigEndian.AppendUint64(data, uint64(c.unix))
	}
	for _, c := range changes {
		data = append(data, byte(1+c.observance))
	}
	for _, seconds := range offsets {
		data = append(binary.BigEndian.AppendUint32(data, uint32(seconds)), 0, 0)
	}
	return append(data, 0) // the empty abbreviation
}

// parseUTCOffset parses a UTC offset such as +0530.
func parseUTCOffset(text string) (int, error) {
	for _, layout := range []string{"-0700", "-070000"} {
		if at, err := time.Parse(layout, text); err == nil {
			_, seconds := at.Zone()
			return seconds, nil
		}
	}
	return 0, fmt.Errorf("has the invalid offset %q", store.TruncateText(text))
}

const localLayout = "20060102T150405"

// startTimes returns the wall-clock times at which the observance starts. from is the offset before it.
func (o observance) startTimes(from int) (list []time.Time, err error) {
	for _, text := range append([]string{o.start}, o.extraDates...) {
		at, err := time.Parse(localLayout, strings.TrimSuffix(text, "Z"))
		if err != nil {
			return nil, fmt.Errorf("has the invalid start %q", store.TruncateText(text))
		}
		list = append(list, at)
	}
	if o.rule == "" {
		return list, nil
	}
	first := list[0]
	rule, err := parseYearlyRule(o.rule, first, from)
	if err != nil {
		return nil, fmt.Errorf("has the unsupported rule %q", store.TruncateText(o.rule))
	}
	for year := max(first.Year(), firstZoneYear); year <= lastZoneYear; year++ {
		at := time.Date(year, rule.month, 1, first.Hour(), first.Minute(), first.Second(), 0, time.UTC)
		for at.Month() == rule.month && !rule.matches(at) {
			at = at.Add(24 * time.Hour)
		}
		if at.Month() == rule.month && at.After(first) && (rule.until.IsZero() || !at.After(rule.until)) {
			list = append(list, at)
		}
	}
	return list, nil
}

// A yearlyRule selects one day of a month in each year. Time zones need no other recurrences.
type yearlyRule struct {
	month   time.Month
	weekday string   // such as SU; empty: any
	nth     int      // of that weekday in the month, from the end if negative; 0: any
	days    []string // of the month; empty: any
	until   time.Time
}

var errNotYearly = errors.New("not a yearly rule")

func parseYearlyRule(text string, first time.Time, from int) (rule yearlyRule, err error) {
	rule.month = first.Month()
	for part := range strings.SplitSeq(strings.TrimSuffix(text, ";"), ";") {
		switch name, value, _ := strings.Cut(part, "="); {
		case part == "FREQ=YEARLY", part == "INTERVAL=1", name == "WKST":
		case name == "BYMONTH":
			var month time.Time
			month, err = time.Parse("1", value)
			rule.month = month.Month()
		case name == "BYDAY" && len(value) >= 2:
			rule.weekday = value[len(value)-2:]
			rule.nth, err = strconv.Atoi(cmp.Or(value[:len(value)-2], "0"))
		case name == "BYMONTHDAY" && strings.Count(value, ",") < 31:
			rule.days = strings.Split(value, ",")
		case name == "UNTIL":
			rule.until, err = time.Parse(localLayout, strings.TrimSuffix(value, "Z"))
			rule.until = rule.until.Add(time.Duration(max(from, 0)) * time.Second) // it may be in UTC or local time
		default:
			err = errNotYearly
		}
		if err != nil {
			return rule, err
		}
	}
	if rule.weekday == "" && rule.days == nil {
		rule.days = []string{strconv.Itoa(first.Day())}
	}
	return rule, nil
}

func (r yearlyRule) matches(at time.Time) bool {
	if r.weekday != "" && !strings.EqualFold(at.Weekday().String()[:2], r.weekday) || r.days != nil && !slices.Contains(r.days, strconv.Itoa(at.Day())) {
		return false
	}
	length := time.Date(at.Year(), at.Month()+1, 0, 0, 0, 0, 0, time.UTC).Day()
	return r.nth == 0 || r.nth == (at.Day()+6)/7 || -r.nth == (length-at.Day())/7+1
}
