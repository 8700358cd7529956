package teams

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// Before proposing a schedule, the node converts its local hours to absolute times, using the
// time zone data in its binary. Those times go into the log with the version of that data.

// ScheduleResource provides the standard routes of schedules.
var ScheduleResource = rest.Resource[store.ScheduleID, store.ScheduleHandle, store.Schedule, scheduleView, fsm.PutSchedule]{
	Kind: store.ResourceSchedule,
	Rows: func(v *store.State) rest.ResourceTable[store.ScheduleID, store.ScheduleHandle, store.Schedule] {
		return v.Schedules
	},
	Key:          func(row store.Schedule) (store.ScheduleID, store.ScheduleHandle) { return row.ID, row.Handle },
	View:         viewSchedule,
	CommandInput: rest.NewCommandInput[fsm.PutSchedule](),
	Computed:     []string{"open", "on_shift", "known_until", "zones"},
	SetWarnings:  func(view *scheduleView, warnings []render.WarningView) { view.Warnings = warnings },
	WarnOfPut:    warnOfAvailableOffShift,
	WarnOfRow:    warnOfShiftGaps,
	Prepare:      AddScheduleHorizon,

	WarnOfRequest: warnOfEarlyStarts,
}

var scheduleRoutes = append([]rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/schedules/{id}", Permission: "schedules.write", Action: ScheduleResource.PutAction(), RouteDoc: rest.RouteDoc{
		ID: "putSchedule", Summary: "Create or replace a schedule", Statuses: rest.OKOrCreated,
		Description: "If there are no weekly hours, the schedule is open during its shifts. An exception without agents replaces the weekly hours " +
			"that begin on its date, and shifts are active only within it. An exception with agents changes only who works. " +
			"The warning `nobody_on_shift` names the first open time that no shift covers. A time of day means the first instant at which " +
			"the local clock shows that time or later. So at a daylight saving change, a time in the skipped hour takes " +
			"effect at the jump, and a repeated time means its first occurrence. The next 35 days are precomputed with the " +
			"responding node's time zone data.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.TooManySchedules, store.NotPermitted},
		ExamplePath: "/v1/schedules/office", ExampleBody: `{"name":"Office","zone":"Europe/Berlin","weekly":[{"days":["mon","tue","wed","thu","fri"],"from":"09:00","to":"17:30"}],"exceptions":[{"date":"2026-12-24","from":"09:00","to":"12:00"},{"date":"2026-12-25","closed":true,"name":"Christmas"}],"shifts":[{"name":"early","days":["mon"],"from":"06:00","to":"14:00","agents":[{"agent":"mallory"}]}]}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/schedules/{id}", Permission: "schedules.write", Action: ScheduleResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchSchedule", Summary: "Update a schedule",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.UnknownReference, store.Outdated, store.NotPermitted},
		ExamplePath: "/v1/schedules/office", ExampleBody: `{"name":"The office"}`,
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/schedules/{id}", Permission: "schedules.write", Action: rest.CommandAction[fsm.DeleteSchedule](ScheduleResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteSchedule", Summary: "Delete a schedule",
		Description: "Fails while another resource uses the schedule. " + removedText,
		Rejections:  []store.RejectionReason{store.InUse, store.NotPermitted},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/schedules/{id}", Permission: "schedules.read", Action: ScheduleResource.GetAction(), RouteDoc: rest.RouteDoc{
		ID: "getSchedule", Summary: "Get a schedule",
		ExamplePath: "/v1/schedules/office",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/schedules", Permission: "schedules.read", Query: rest.ListParameters(), Action: ScheduleResource.ListAction(), RouteDoc: rest.RouteDoc{
		ID: "listSchedules", Summary: "List schedules",
		Description: "Returns schedules sorted by id.",
		ExamplePath: "/v1/schedules",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/schedules/{id}/state", Permission: "schedules.read", Query: []string{"at"}, Action: rest.ReadAction[scheduleStateView](getScheduleState), RouteDoc: rest.RouteDoc{
		ID: "getScheduleState", Summary: "Get a schedule's state",
		Description: "Returns the state now or at the given time, and the next transitions. Within the precomputed period, the " +
			"result is exactly what will happen. Earlier and later times are computed from the current definition.",
		ExamplePath: "/v1/schedules/office/state?at=2026-12-24T08:00:00Z",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/schedules/{id}/holidays", Permission: "schedules.write", Action: rest.BodyAction[holidaysBody, holidaysView](importHolidays).WithMaxBody(MaxCalendarBytes), RouteDoc: rest.RouteDoc{
		ID: "importHolidays", Summary: "Import holidays from a calendar file",
		Description: "Closes the schedule on the all-day events of an iCalendar file (.ics, RFC 5545) of up to 2 MiB, for two years " +
			"from today. Recurring, moved and cancelled events are handled as in a calendar application. Dates with their " +
			"own hours are not changed. Importing a file again replaces the dates that its events, matched by UID, closed " +
			"before. Timed events, and events that repeat daily or weekly without end, are listed as skipped.",
		Rejections:  []store.RejectionReason{store.Outdated, store.NotPermitted},
		ExamplePath: "/v1/schedules/office/holidays", ExampleBody: "{\"ics\":\"BEGIN:VCALENDAR\\nBEGIN:VEVENT\\nDTSTART;VALUE=DATE:20270101\\nSUMMARY:New Year\\nEND:VEVENT\\nEND:VCALENDAR\\n\"}",
	}},
}, ScheduleResource.Revisable().Routes("office")...)

func (v scheduleView) RowsRead() int { return len(v.Weekly) + len(v.Exceptions) + len(v.Shifts) }

// LoadTimeZone loads a time zone named by a client.
func LoadTimeZone(pointer, name string) (*time.Location, error) {
	zone, err := hours.LoadZone(name)
	if unknown, ok := errors.AsType[*hours.UnknownZoneError](err); ok {
		return nil, rest.ValidationProblem(strictjson.BodyError(pointer, "unknown_zone", unknown.Error()))
	}
	if err != nil {
		return nil, fmt.Errorf("load time zone: %w", err)
	}
	return zone, nil
}

// AddScheduleHorizon adds the horizon to a command. Every write of a schedule passes through it. A
// command without a zone is the replay of a PATCH, and is not applied.
func AddScheduleHorizon(a *rest.API, put *fsm.PutSchedule) error {
	if put.Zone == "" {
		return nil
	}
	zone, err := LoadTimeZone("/zone", put.Zone)
	if err != nil {
		return err
	}
	v := a.Cluster.View(0)
	put.Ahead = horizon.ExpandForState(v, zone, put.Hours(v), v.NowMs)
	return nil
}

// warnOfShiftGaps warns if a schedule with shifts is open with nobody on shift within its horizon.
func warnOfShiftGaps(v *store.State, row store.Schedule) []render.WarningView {
	zone, err := hours.LoadZone(row.Zone)
	if err != nil || len(row.Hours.Shifts) == 0 {
		return nil
	}
	isActive := func(handle store.AgentHandle) bool {
		agent, ok := v.Agents.Get(handle)
		return ok && !agent.Suspended
	}
	staffed := func(p store.RosterEntry) bool {
		group, _ := v.Groups.Get(p.Group)
		return isActive(p.Agent) || slices.ContainsFunc(group.Members, isActive)
	}
	for _, f := range slices.Concat([]store.ScheduleTransition{{AtMs: row.Horizon.FromMs, On: row.Horizon.On}}, row.Horizon.Transitions) {
		gap := f.On&1 == 1
		for shift := range row.ActiveShifts(f.AtMs) {
			if gap = gap && !slices.ContainsFunc(shift.Agents, staffed); !gap {
				break
			}
		}
		if gap {
			return []render.WarningView{{Code: "nobody_on_shift", Detail: fmt.Sprintf("the schedule is open with nobody on shift, first on %s; add a shift or a cover, or change the hours",
				time.UnixMilli(f.AtMs).In(zone).Format("2006-01-02 at 15:04"))}}
		}
	}
	return nil
}

// scheduleFromPath returns the schedule named in the path.
func scheduleFromPath(a *rest.API, c *rest.Request) (*store.State, store.Schedule, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return nil, store.Schedule{}, err
	}
	row, ok := v.Schedules.ByID(store.ScheduleID(c.Path["id"]))
	if !ok {
		return nil, row, rest.NotFoundError(v, "schedule", c.Path["id"])
	}
	return v, row, nil
}

// A scheduleView is a set of opening hours and shifts.
type scheduleView struct {
	ID         store.ScheduleID `json:"id"`
	Name       string           `json:"name"`
	Zone       string           `json:"zone"`       // The IANA time zone.
	Weekly     []hoursView      `json:"weekly"`     // The weekly opening hours.
	Exceptions []ExceptionView  `json:"exceptions"` // The dates that override the weekly hours.
	Shifts     []shiftView      `json:"shifts"`     // The shifts.
	// Whether agents' presence follows their shifts. An agent becomes available when a shift
	// starts (with a lease, at the next heartbeat), and unavailable when no shift of any such
	// schedule is active. A status set manually during a shift lasts until the shift's next
	// transition. An absence with a future end time is not changed.
	Presence   bool                 `json:"presence"`
	Revision   uint64               `json:"revision"`           // Increases with every change to this resource.
	Open       bool                 `json:"open"`               // Whether the schedule is open now.
	OnShift    []string             `json:"on_shift"`           // The shifts that are active now.
	KnownUntil render.Timestamp     `json:"known_until"`        // The end of the precomputed period; null if none has been computed yet.
	Zones      *string              `json:"zones"`              // The version of the time zone data used for the precomputed period.
	Warnings   []render.WarningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
}

// An hoursView is a range of hours on some days of the week.
type hoursView struct {
	Days []string `json:"days"` // The days on which the hours begin: `mon`, `tue`, `wed`, `thu`, `fri`, `sat`, `sun`.
	From string   `json:"from"` // The start time, such as `09:00`.
	// The end time, such as `17:30`. If it is not after `from`, it is on the next day, so
	// `00:00` to `00:00` is a whole day. `24:00` is the end of the day.
	To string `json:"to"`
}

// An ExceptionView is an override of the hours or staffing on one date.
type ExceptionView struct {
	Date   string  `json:"date"`   // The date.
	Closed bool    `json:"closed"` // Whether the date is closed, so that no hours begin on it.
	From   *string `json:"from"`   // The start time; null if the date is closed or has the usual hours.
	To     *string `json:"to"`     // The end time; null if the date is closed or has the usual hours.
	Name   *string `json:"name"`   // A label, such as the name of a holiday.
	UID    *string `json:"uid"`    // The UID of the imported calendar event that closed the date. Importing the file again replaces the exception.

	Agents []render.ParticipantView `json:"agents"` // The agents who cover the shift on this date. Empty means the usual agents.
	Shift  *string                  `json:"shift"`  // The shift that they cover; null for all shifts.
}

// A shiftView is a named range of hours and the agents who work it.
type shiftView struct {
	Name string `json:"name"`
	hoursView
	Agents []render.ParticipantView `json:"agents"` // The agents and groups on the shift.

	Rotate     string  `json:"rotate"`      // Whether the agents take the shift in turns, and how often they change.
	RotateFrom *string `json:"rotate_from"` // The date of the first agent's first turn; null counts from Monday, 5 January 1970.
}

func (v scheduleView) RevisionNumber() uint64 { return v.Revision }

func viewSchedule(v *store.State, row store.Schedule) scheduleView {
	view := scheduleView{
		ID: row.ID, Name: row.Name, Zone: row.Zone, Presence: row.Presence, Revision: row.Revision,
		Weekly: []hoursView{}, Exceptions: []ExceptionView{}, Shifts: []shiftView{},
		Open: row.IsOpenAt(v.NowMs), OnShift: []string{}, KnownUntil: render.FormatTimestamp(row.Horizon.UntilMs), Zones: render.OrNull(row.Horizon.Zones),
	}
	for _, w := range row.Hours.Weekly {
		view.Weekly = append(view.Weekly, viewHours(w))
	}
	for _, e := range row.Hours.Exceptions {
		if e.Covers && len(e.Agents) == 0 { // its agents were deleted
			if e.Shift = ""; e.UsualHours || e.CoverOnly {
				continue
			}
		}
		item := ExceptionView{Date: formatDate(e.Date), Closed: e.Closed, Name: render.OrNull(e.Name), UID: render.OrNull(e.UID), Agents: render.ViewRoster(v, e.Agents), Shift: render.OrNull(e.Shift)}
		if !e.Closed && !e.UsualHours {
			item.From, item.To = render.OrNull(FormatTimeOfDay(e.From)), render.OrNull(FormatTimeOfDay(e.To))
		}
		view.Exceptions = append(view.Exceptions, item)
	}
	for _, s := range row.Hours.Shifts {
		item := shiftView{Name: s.Name, hoursView: viewHours(s.Hours), Agents: render.ViewRoster(v, s.Agents), Rotate: s.Rotate.String()}
		if s.FirstDate != 0 {
			item.RotateFrom = render.OrNull(formatDate(s.FirstDate))
		}
		view.Shifts = append(view.Shifts, item)
	}
	for shift := range row.ActiveShifts(v.NowMs) {
		view.OnShift = append(view.OnShift, shift.Name)
	}
	return view
}

func viewHours(row store.HoursRow) hoursView {
	return hoursView{row.Weekdays(), FormatTimeOfDay(row.From), FormatTimeOfDay(row.To)}
}

// FormatTimeOfDay formats minutes since midnight as HH:MM.
func FormatTimeOfDay(minutes uint16) string { return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60) }

func formatDate(days int32) string {
	return time.Unix(int64(days)*24*3600, 0).UTC().Format(time.DateOnly)
}
