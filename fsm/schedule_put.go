package fsm

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// PutSchedule creates or replaces a schedule of opening hours and shifts.
//
// The node that receives the request computes Ahead, because Apply must not depend on time zone
// data.
type PutSchedule struct {
	// The id of the schedule.
	ID store.ScheduleID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// An IANA time zone, such as `Europe/Berlin`.
	Zone string `json:"zone" cbor:"3,keyasint"`
	// The weekly opening hours, at most 50 entries. If there are none, the schedule is open
	// whenever a shift is active.
	Weekly []WeeklyHours `json:"weekly" cbor:"4,keyasint,omitempty"`
	// The dates with different hours or agents, at most 500.
	Exceptions []ScheduleException `json:"exceptions" cbor:"5,keyasint,omitempty"`
	// The shifts, at most 31.
	Shifts []Shift `json:"shifts" cbor:"6,keyasint,omitempty"`
	// Whether agents' presence follows their shifts. The default is false. An agent becomes
	// available when their shift starts or they are put on a running one (with a lease, at their
	// next heartbeat), and unavailable when they are no longer on a shift of any such schedule. A
	// presence set manually during a shift lasts until the next shift change. An absence with an
	// end time in the future is not interrupted.
	Presence bool `json:"presence" cbor:"7,keyasint,omitempty"`

	Ahead store.ScheduleHorizon `json:"-" cbor:"20,keyasint,omitzero"`
}

// WeeklyHours are opening hours on some days of the week.
type WeeklyHours struct {
	// The days on which the period starts: `mon`, `tue`, `wed`, `thu`, `fri`, `sat` or `sun`.
	Days []string `json:"days" cbor:"1,keyasint"`
	// The start time, such as `09:00`.
	From string `json:"from" cbor:"2,keyasint"`
	// The end time, such as `17:30`, or `24:00` for the end of the day. If it is not after `from`,
	// the period ends on the next day, so `00:00` to `00:00` is a whole day.
	To string `json:"to" cbor:"3,keyasint"`
}

// A ScheduleException changes one date: the schedule is closed, has different hours, or has
// different agents on shift. A date can have several exceptions unless it is closed.
type ScheduleException struct {
	// The date, such as `2026-12-24`.
	Date string `json:"date" cbor:"1,keyasint"`
	// If true, no hours or shifts start on this date. Cannot be combined with `from`, `to` or
	// `agents`.
	Closed bool `json:"closed" cbor:"2,keyasint,omitempty"`
	// The start time, such as `09:00`.
	From string `json:"from" cbor:"3,keyasint,omitempty"`
	// The end time, such as `17:30`, or `24:00` for the end of the day. If it is not after `from`,
	// the period ends on the next day, so `00:00` to `00:00` is a whole day.
	To string `json:"to" cbor:"4,keyasint,omitempty"`
	// A description, such as the name of a holiday. At most 60 characters.
	Name string `json:"name" cbor:"5,keyasint,omitempty"`
	// The UID of the calendar event that closes this date, at most 128 bytes. Importing the
	// calendar file again replaces the exception with the event's current dates.
	UID string `json:"uid" cbor:"6,keyasint,omitempty" since:"3"`

	// The agents and groups who are on shift instead of the usual ones, at most 500. `from` and
	// `to` are then the hours that they work, and the rest of the date is unchanged. If these are
	// omitted, the usual hours apply.
	Agents []RosterEntry `json:"agents" cbor:"7,keyasint,omitempty" since:"3"`
	// The name of the shift that `agents` cover. If omitted, they cover every shift on this date.
	Shift string `json:"shift" cbor:"8,keyasint,omitempty" since:"3"`
}

// A Shift is a named weekly period and the agents who work it.
type Shift struct {
	// The name of the shift, unique within the schedule. At most 60 characters.
	Name string `json:"name" cbor:"1,keyasint"`
	// The days on which the period starts: `mon`, `tue`, `wed`, `thu`, `fri`, `sat` or `sun`.
	Days []string `json:"days" cbor:"2,keyasint"`
	// The start time, such as `09:00`.
	From string `json:"from" cbor:"3,keyasint"`
	// The end time, such as `17:30`, or `24:00` for the end of the day. If it is not after `from`,
	// the period ends on the next day, so `00:00` to `00:00` is a whole day.
	To string `json:"to" cbor:"4,keyasint"`
	// The agents and groups who work the shift, at most 500.
	Agents []RosterEntry `json:"agents" cbor:"5,keyasint,omitempty"`

	// Whether the entries of `agents` take turns in list order: one day of the shift each
	// (`daily`), one week each (`weekly`), or all work together (`none`, the default). A group
	// takes its turn together. Adding or removing entries keeps the current turn; reordering them
	// or changing `rotate_from` counts from `rotate_from` again.
	Rotate string `json:"rotate" cbor:"6,keyasint,omitempty" since:"3" enum:"rotate"`
	// The date on which the first entry's first turn starts. Weekly turns start on the same day of
	// the week. The default is Monday, 5 January 1970. Requires `rotate`.
	RotateFrom string `json:"rotate_from" cbor:"7,keyasint,omitempty" since:"3"`
}

// withoutDefaults implements defaultsClearer.
func (c PutSchedule) withoutDefaults() Command {
	c.Shifts = slices.Clone(c.Shifts)
	for i := range c.Shifts {
		if c.Shifts[i].Rotate == store.RotateNames[0] {
			c.Shifts[i].Rotate = ""
		}
	}
	return c
}

// Validate implements Command.
func (c PutSchedule) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	check.CheckName("/name", c.Name)
	switch {
	case c.Zone == "":
		check.Add("/zone", "required", "a time zone is required, such as Europe/Berlin")
	case len(c.Zone) > store.MaxZoneBytes:
		check.Add("/zone", "too_long", "%d bytes, but at most %d are allowed", len(c.Zone), store.MaxZoneBytes)
	}
	if store.CheckLimit(&check, "/weekly", len(c.Weekly), store.MaxWeekly) {
		c.Weekly = nil // do not also report errors in the entries
	}
	if store.CheckLimit(&check, "/exceptions", len(c.Exceptions), store.MaxExceptions) {
		c.Exceptions = nil
	}
	if store.CheckLimit(&check, "/shifts", len(c.Shifts), store.MaxShifts) {
		c.Shifts = nil
	}
	c.parseHours(&check)
	c.Ahead.Check(&check, len(c.Shifts))
	return check.Err()
}

// Hours returns the definition as rows, without the agents, as the command would store it in s.
// The command must have passed Validate.
func (c PutSchedule) Hours(s *store.State) store.ScheduleHours {
	var check store.Validator
	rows := c.parseHours(&check)
	if !s.Has(feature.CoverOnlyHours) {
		return rows
	}
	old, _ := s.Schedules.ByID(c.ID)
	for i, e := range rows.Exceptions {
		// A stored cover that replaces its date's hours keeps that meaning until its hours are edited.
		rows.Exceptions[i].CoverOnly = e.Covers && !slices.ContainsFunc(old.Hours.Exceptions, func(o store.ExceptionRow) bool {
			return o.Covers && !o.CoverOnly && o.Date == e.Date && o.From == e.From && o.To == e.To && o.UsualHours == e.UsualHours && o.Shift == e.Shift
		})
	}
	return rows
}

func (c PutSchedule) parseHours(check *store.Validator) (rows store.ScheduleHours) {
	for i, w := range c.Weekly {
		rows.Weekly = append(rows.Weekly, hoursRow(check, fmt.Sprintf("/weekly/%d", i), w.Days, w.From, w.To))
	}
	rows.Exceptions = c.exceptionRows(check)
	names := map[string]bool{}
	for i, s := range c.Shifts {
		at := fmt.Sprintf("/shifts/%d", i)
		row := store.ShiftRow{Name: s.Name, Hours: hoursRow(check, at, s.Days, s.From, s.To)}
		row.Rotate, row.FirstDate = s.parseRotation(check, at)
		rows.Shifts = append(rows.Shifts, row)
		if s.Name == "" {
			check.Add(at+"/name", "required", "a shift name is required, such as early")
		}
		check.CheckText(at+"/name", s.Name, store.MaxShiftNameRunes)
		if names[s.Name] && s.Name != "" {
			check.Add(at+"/name", "duplicate", "shift %q is listed twice; shift names must be unique", store.TruncateText(s.Name))
		}
		names[s.Name] = true
		checkRoster(check, at+"/agents", s.Agents, store.MaxShiftAgents)
	}
	return rows
}

func hoursRow(c *store.Validator, pointer string, days []string, from, to string) (row store.HoursRow) {
	if len(days) == 0 {
		c.Add(pointer+"/days", "required", `at least one day is required, such as ["mon","tue"]`)
	}
	for i, name := range days {
		day, at := slices.Index(store.WeekdayNames, name), fmt.Sprintf("%s/days/%d", pointer, i)
		switch {
		case day < 0:
			c.Add(at, "unknown_value", "%q is not one of %s", store.TruncateText(name), strings.Join(store.WeekdayNames, ", "))
			if i >= len(store.WeekdayNames) {
				return row
			}
		case row.Days>>day&1 == 1:
			c.Add(at, "duplicate", "%s is listed twice", name)
		default:
			row.Days |= 1 << day
		}
	}
	row.From, row.To = parseTimeRange(c, pointer, from, to)
	return row
}

func parseTimeRange(c *store.Validator, pointer, from, to string) (begin, end uint16) {
	begin, ok := parseTimeOfDay(from)
	switch {
	case from == "":
		c.Add(pointer+"/from", "required", "a start time is required, such as 09:00")
	case !ok || begin == dayMinutes:
		c.Add(pointer+"/from", "time_of_day", "not a valid time of day; use HH:MM, such as 09:00")
	}
	switch end, ok = parseTimeOfDay(to); {
	case to == "":
		c.Add(pointer+"/to", "required", "an end time is required, such as 17:30")
	case !ok:
		c.Add(pointer+"/to", "time_of_day", "not a valid time of day; use HH:MM, such as 17:30, or 24:00 for the end of the day")
	}
	return begin, end
}

const dayMinutes = 24 * 60

// parseTimeOfDay parses HH:MM, from 00:00 to 24:00.
func parseTimeOfDay(text string) (minutes uint16, ok bool) {
	if len(text) != len("09:00") || text[2] != ':' {
		return 0, false
	}
	for _, i := range []int{0, 1, 3, 4} {
		if text[i] < '0' || text[i] > '9' {
			return 0, false
		}
	}
	h, m := uint16(text[0]-'0')*10+uint16(text[1]-'0'), uint16(text[3]-'0')*10+uint16(text[4]-'0')
	return h*60 + m, m < 60 && h*60+m <= dayMinutes
}

// parseRotation parses how the agents of a shift take turns.
func (s Shift) parseRotation(c *store.Validator, pointer string) (rotate store.ShiftRotation, first int32) {
	c.CheckOneOf(pointer+"/rotate", s.Rotate, store.RotateNames...)
	n, _ := store.EnumValue(store.RotateNames, s.Rotate)
	if s.RotateFrom == "" {
		return store.ShiftRotation(n), 0
	}
	first, ok := parseDate(c, pointer+"/rotate_from", s.RotateFrom)
	if ok && n == 0 {
		c.Add(pointer+"/rotate_from", "unexpected", "allowed only when rotate is daily or weekly")
	}
	return store.ShiftRotation(n), first
}

// parseDate parses a date into days since 1970-01-01.
func parseDate(c *store.Validator, pointer, text string) (days int32, ok bool) {
	day, err := time.Parse(time.DateOnly, text)
	if err != nil || day.Year() < 1970 {
		c.Add(pointer, "date", "not a valid date; use YYYY-MM-DD, such as 2026-12-24")
		return 0, false
	}
	return int32(day.Unix() / (store.DayMs / 1000)), true
}

// checkCover validates the agents and the shift of an exception.
func (c PutSchedule) checkCover(check *store.Validator, at string, e ScheduleException) {
	checkRoster(check, at+"/agents", e.Agents, store.MaxShiftAgents)
	named := func(s Shift) bool { return s.Name == e.Shift }
	switch {
	case len(e.Agents) > 0 && e.Closed:
		check.Add(at+"/agents", "ambiguous", "specify either closed or agents, not both")
	case len(e.Agents) > 0 && len(c.Shifts) == 0:
		check.Add(at, "unexpected", "the schedule has no shift for these agents to cover; add one to shifts")
	case e.Shift != "" && len(e.Agents) == 0:
		check.Add(at+"/shift", "unexpected", "allowed only with agents; list the agents who cover this shift")
	case e.Shift != "" && !slices.ContainsFunc(c.Shifts, named):
		check.Add(at+"/shift", "unknown_shift", "this schedule has no shift %q", store.TruncateText(e.Shift))
	}
}

func (c PutSchedule) exceptionRows(check *store.Validator) (rows []store.ExceptionRow) {
	seen := map[int32]bool{} // for each date seen, whether it is closed
	for i, e := range c.Exceptions {
		at := fmt.Sprintf("/exceptions/%d", i)
		c.checkCover(check, at, e)
		date, ok := parseDate(check, at+"/date", e.Date)
		if !ok {
			continue
		}
		row := store.ExceptionRow{Date: date, Closed: e.Closed, Name: e.Name, UID: e.UID, Shift: e.Shift, Covers: len(e.Agents) > 0}
		switch {
		case e.Closed && (e.From != "" || e.To != ""):
			check.Add(at, "ambiguous", "specify either closed or from and to, not both")
		case len(e.Agents) > 0 && e.From == "" && e.To == "":
			row.UsualHours = true
			rows = append(rows, row)
			check.CheckText(at+"/name", e.Name, store.MaxHolidayRunes)
			continue
		case !e.Closed && e.From == "" && e.To == "":
			check.Add(at, "required", `either "closed":true or from and to is required`)
		case !e.Closed:
			row.From, row.To = parseTimeRange(check, at, e.From, e.To)
		}
		if closed, twice := seen[row.Date]; twice && (closed || e.Closed) {
			check.Add(at+"/date", "duplicate", "%s is already listed; a closed date can appear only once", e.Date)
		}
		seen[row.Date] = e.Closed
		check.CheckText(at+"/name", e.Name, store.MaxHolidayRunes)
		if check.CheckText(at+"/uid", e.UID, store.MaxUIDBytes); len(e.UID) > store.MaxUIDBytes {
			check.Add(at+"/uid", "too_long", "%d bytes, but at most %d are allowed", len(e.UID), store.MaxUIDBytes)
		}
		rows = append(rows, row)
	}
	return rows
}

func (c PutSchedule) target(s *store.State) Target { return scheduleTarget(s, c.ID, true) }

func scheduleTarget(s *store.State, id store.ScheduleID, creates bool) Target {
	row, ok := s.Schedules.ByID(id)
	return Target{store.ResourceSchedule.String(), string(id), ok, row.Revision, creates}
}

// withoutGenerated drops the horizon, which depends on the time of the request.
func (c PutSchedule) withoutGenerated() Command {
	c.Ahead = store.ScheduleHorizon{}
	return c
}

func (PutSchedule) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c PutSchedule) apply(tx *Tx) (store.Result, error) {
	var check store.Validator
	hours := c.Hours(tx.State)
	for i, shift := range c.Shifts {
		hours.Shifts[i].Agents = resolveRoster(tx.State, &check, fmt.Sprintf("/shifts/%d/agents", i), shift.Agents)
	}
	for i, e := range c.Exceptions {
		hours.Exceptions[i].Agents = resolveRoster(tx.State, &check, fmt.Sprintf("/exceptions/%d/agents", i), e.Agents)
	}
	if err := check.ErrWithReason(store.UnknownReference); err != nil {
		return store.Result{}, err
	}
	old, known := tx.Schedules.ByID(c.ID)
	if !known && tx.Schedules.Count() >= store.MaxSchedules {
		return store.Result{}, store.Reject(store.TooManySchedules, "the limit of %d schedules has been reached; delete one first", store.MaxSchedules)
	}
	if !known {
		old, _ = tx.Schedules.ByIDIncludingRemoved(c.ID)
	}

	tx.preserveShiftRotations(old, hours.Shifts)
	row := old
	row.ID, row.Name, row.Zone, row.Hours, row.Presence, row.Removed = c.ID, c.Name, c.Zone, hours, c.Presence, false
	if row.Handle == 0 {
		row.Handle = store.ScheduleHandle(tx.NewSmallHandle())
	}
	if !store.IsSameRow(row, old) {
		tx.changeSchedule(row)
		row.Revision = tx.Seq
		tx.storeScheduleHorizon(old, row, c.Ahead)
	}
	return store.Result{Created: !known, Subject: store.ResourceRef{Kind: store.ResourceSchedule, Handle: uint64(row.Handle)}}, nil
}
