package teams

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// holidayDays is how far ahead holidays are imported. Two years is enough for a yearly import.
const holidayDays = 2 * 366

// MaxCalendarBytes allows for a 2 MiB file after JSON escaping.
const MaxCalendarBytes = 3 << 20

// A holidaysBody is an iCalendar file and its import options.
type holidaysBody struct {
	ICS    string   `json:"ics"`     // The contents of the file.
	Only   []string `json:"only"`    // Imports only events that have one of these words in their name, categories or first line of description. Case-insensitive.
	Except []string `json:"except"`  // Skips events that have one of these words.
	DryRun bool     `json:"dry_run"` // If true, returns the result without changing the schedule.
}

// A holidaysView is the result of a holiday import.
type holidaysView struct {
	Schedule scheduleView       `json:"schedule"` // The current schedule.
	Imported uint64             `json:"imported"` // The number of dates that the file closes.
	Closed   []ClosedDateView   `json:"closed"`   // The dates that the file closes.
	Opened   []ClosedDateView   `json:"opened"`   // The dates that an earlier import of the file closed and that are now open again.
	Kept     uint64             `json:"kept"`     // The number of dates left unchanged because they have their own hours.
	Skipped  []SkippedEventView `json:"skipped"`  // The events that were not imported.
}

// A ClosedDateView is a date that a calendar file closes or used to close.
type ClosedDateView struct {
	Date string  `json:"date"` // The date.
	Name *string `json:"name"` // The name of the holiday.
}

func (v holidaysView) RevisionNumber() uint64 { return v.Schedule.Revision }

// A SkippedEventView is a calendar event that was not imported as a holiday.
type SkippedEventView struct {
	Line   int     `json:"line"`   // The line of the file where the event starts.
	Date   *string `json:"date"`   // The event's date; null if it cannot be determined.
	Name   *string `json:"name"`   // The event's name.
	Reason string  `json:"reason"` // Why the event was skipped.
}

var holidaysShape = strictjson.ShapeOf[holidaysBody]()

// importHolidays closes a schedule on the all-day events of a calendar file. It works like a
// PATCH of the exceptions, and retries if the schedule changes concurrently.
func importHolidays(a *rest.API, c *rest.Request) (rest.Response, error) {
	sent := c.Body
	c.FieldErrors = nil
	if !strictjson.Scan(sent, holidaysShape, &c.FieldErrors) || len(c.FieldErrors) > 0 {
		return rest.Response{}, rest.ValidationProblem(c.FieldErrors[:min(len(c.FieldErrors), strictjson.MaxFieldErrors)]...)
	}
	var body holidaysBody
	if err := json.Unmarshal(sent, &body); err != nil {
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("", "malformed", strictjson.TruncateInput(err.Error())))
	}
	return c.RetryOnConflict(func() (rest.Response, error) { return applyHolidays(a, c, body) })
}

func applyHolidays(a *rest.API, c *rest.Request, body holidaysBody) (rest.Response, error) {
	v, row, err := scheduleFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	zone, err := hours.LoadZone(row.Zone)
	if err != nil {
		return rest.Response{}, fmt.Errorf("import holidays: %w", err)
	}
	today := hours.DateOf(zone, v.NowMs)
	found, err := hours.ReadHolidays(body.ICS, hours.HolidayOptions{Zone: zone, First: today, Last: today + holidayDays, Only: body.Only, Except: body.Except})
	if err != nil {
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/ics", "malformed", err.Error()))
	}
	if !v.Has(feature.HolidayUIDs) {
		found.UIDs = nil // older nodes cannot read them
		for i := range found.Days {
			found.Days[i].UID = ""
		}
	}
	rendered := viewSchedule(v, row)
	view := holidaysView{Schedule: rendered, Closed: []ClosedDateView{}, Opened: []ClosedDateView{}, Skipped: []SkippedEventView{}}
	exceptions := view.mergeHolidays(rendered.Exceptions, found, int32(today))
	for _, s := range found.Skipped {
		stated := SkippedEventView{Line: s.Line, Name: render.OrNull(s.Name), Reason: s.Reason}
		if s.Date != 0 {
			stated.Date = render.OrNull(formatDate(int32(s.Date)))
		}
		view.Skipped = append(view.Skipped, stated)
	}
	if body.DryRun {
		return rest.OKResponse(v, view)
	}
	if c.Body, err = rest.PatchedBody(ScheduleResource.Shape, rendered, map[string]any{"exceptions": exceptions}); err != nil {
		return rest.Response{}, err
	}
	command, err := ScheduleResource.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	canonical, err := json.Marshal(body)
	if err != nil {
		return rest.Response{}, fmt.Errorf("canonicalise request: %w", err)
	}
	c.Amendment = fsm.PatchMarkerOf(string(row.ID), canonical, row.Revision)
	d, err := ScheduleResource.Propose(a, c, command)
	if err != nil {
		return rest.Response{}, err
	}
	now, ok := d.State.Schedules.Get(store.ScheduleHandle(d.Subject.Handle))
	if !ok {
		return rest.Response{}, rest.MissingSubjectError(d.Subject)
	}
	view.Schedule = viewSchedule(d.State, now)
	return d.Response(view), nil
}

// mergeHolidays merges the holidays into the current exceptions and records the result in v. It
// replaces the dates that the same events closed earlier. Past dates and dates with their own hours
// are not changed.
func (v *holidaysView) mergeHolidays(now []ExceptionView, found hours.Holidays, today int32) (exceptions []fsm.ScheduleException) {
	uids := make([]string, 0, len(found.UIDs))
	for _, uid := range found.UIDs {
		uids = append(uids, storedUID(uid))
	}
	slices.Sort(uids)
	first := formatDate(today)
	at, opened := map[string]int{}, map[string]*string{}
	for _, e := range now {
		if e.UID != nil && e.Closed && e.Date >= first {
			if _, again := slices.BinarySearch(uids, *e.UID); again {
				opened[e.Date] = e.Name
				continue
			}
		}
		exceptions = append(exceptions, e.ToCommand())
		if e.Closed || e.From != nil {
			at[e.Date] = len(exceptions) - 1
		}
	}
	for _, h := range found.Days {
		date := formatDate(int32(h.Date)) // a holiday overrides any staffing set for the date
		i, known := at[date]
		switch {
		case !known:
			exceptions = append(exceptions, fsm.ScheduleException{Date: date, Closed: true, Name: h.Name, UID: storedUID(h.UID)})
		case !exceptions[i].Closed:
			v.Kept++
			continue
		case h.Name != "":
			exceptions[i].Name = h.Name
		}
		v.Imported++
		v.Closed = append(v.Closed, ClosedDateView{date, render.OrNull(h.Name)})
		delete(opened, date)
	}
	for _, date := range slices.Sorted(maps.Keys(opened)) {
		v.Opened = append(v.Opened, ClosedDateView{date, opened[date]})
	}
	return exceptions
}

// storedUID returns the stored form of an event's UID, which is a hash if the UID is too long or
// has control characters.
func storedUID(uid string) string {
	if len(uid) > store.MaxUIDBytes || strings.ContainsFunc(uid, unicode.IsControl) {
		return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(uid)))
	}
	return uid
}

// ToCommand converts an exception to its request form.
func (e ExceptionView) ToCommand() fsm.ScheduleException {
	text := func(s *string) string {
		if s == nil {
			return ""
		}
		return *s
	}
	return fsm.ScheduleException{Date: e.Date, Closed: e.Closed, From: text(e.From), To: text(e.To), Name: text(e.Name), UID: text(e.UID), Agents: rosterEntries(e.Agents), Shift: text(e.Shift)}
}

func rosterEntries(rendered []render.ParticipantView) (roster []fsm.RosterEntry) {
	for _, p := range rendered {
		if p.Agent != nil {
			roster = append(roster, fsm.RosterEntry{Agent: store.AgentID(*p.Agent)})
		} else if p.Group != nil {
			roster = append(roster, fsm.RosterEntry{Group: store.GroupID(*p.Group)})
		}
	}
	return roster
}
