package integrations

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/calendar"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// A preview fetches the feed, because no title is stored.
//
// Invariant: titles are shown only to a caller who may save the calendar. Those of a personal calendar also require that the
// caller is its agent, or has sent its URL.

const maxPreviewTitles = 1000

// A CalendarDraft holds unsaved changes to a calendar. An omitted field has its saved value.
type CalendarDraft struct {
	// The URL of the iCalendar feed. Required if no calendar is saved.
	URL string `json:"url"`
	// The time zone of all-day events. Required if no calendar is saved.
	Zone string `json:"zone"`
	// How titles are read.
	Corrections *store.CalendarCorrections `json:"corrections"`
}

var calendarDraftShape = strictjson.ShapeOf[CalendarDraft]()

// A calendarPreviewView is what a calendar says about the coming year.
type calendarPreviewView struct {
	Readable bool    `json:"readable"` // Whether the feed could be read. If not, the lists are empty.
	Reason   *string `json:"reason"`   // The error code if the feed could not be read, or an event was skipped.
	Detail   *string `json:"detail"`   // A human-readable description of the error, and what to do.
	Zone     string  `json:"zone"`     // The time zone of all-day events.

	Members []previewedMemberView `json:"members"` // The agent, or the team's members apart from bots and shared accounts.
	// The titles of current and coming events, at most 1,000. Those that count come first.
	Titles       []previewedTitleView `json:"titles"`
	MoreTitles   int                  `json:"more_titles"`   // The number of titles beyond that limit.
	TitlesHidden bool                 `json:"titles_hidden"` // Whether `titles` is empty because only the calendar's agent may see it.
}

// A previewedMemberView is what a calendar says about one agent.
type previewedMemberView struct {
	Agent store.AgentID `json:"agent"` // The agent's id.
	// Whether no event of a team's calendar names the member, not even a past one. The calendar may spell their name differently.
	NeverNamed bool                         `json:"never_named"`
	Absences   []render.CalendarAbsenceView `json:"absences"` // The current and coming absences.
}

// A previewedTitleView stands for the events that have the same title, verdict and agents.
type previewedTitleView struct {
	Title string `json:"title"` // The title of the events.
	// `counted`, or why the events do not count. `at_work`: the title has a phrase such as "home office". `too_short`: the
	// event lasts less than a day, and has no word or mark for leave. `not_leave`: an event in a personal calendar has neither.
	// `ambiguous`: the title has only a first name that several members share.
	Verdict string           `json:"verdict"`
	Agents  []string         `json:"agents"` // The ids of the members whom the title names.
	Count   int              `json:"count"`  // The number of occurrences.
	From    render.Timestamp `json:"from"`   // When the first of them begins.
	Until   render.Timestamp `json:"until"`  // When the first of them ends.

	FitsSeveral  bool `json:"fits_several"`  // Whether the title fits several members, or a member and a namesake.
	LeavesNobody bool `json:"leaves_nobody"` // Whether every member of a team is absent during one of them.

	first hours.Absence
}

// A calendarTrial is a calendar, saved or not, that a caller may preview.
type calendarTrial struct {
	view        *store.State
	source      calendar.Source
	saved       *store.AbsenceCalendar // may be nil
	secretScope string
	hidesTitles bool
}

func (h *Handlers) previewAgentCalendar(a *rest.API, c *rest.Request) (rest.Response, error) {
	draft, err := decodeCalendarDraft(c)
	if err != nil {
		return rest.Response{}, err
	}
	v, agent, err := teams.AgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	source := calendar.Source{Agent: agent.Handle}
	t := calendarTrial{view: v, source: source, saved: agent.Calendar, secretScope: calendarSecretContext(agent.ID)}
	t.hidesTitles = draft.URL == "" && !isActingAs(v, c, agent.ID)
	command := fsm.PutCalendar{Agent: agent.ID, Corrections: draft.Corrections, KeepURL: draft.URL == ""}
	if err := rejectProbing(v, c, command); err != nil {
		return rest.Response{}, err
	}
	return h.previewCalendar(a, c, t, draft, command)
}

func (h *Handlers) previewTeamCalendar(a *rest.API, c *rest.Request) (rest.Response, error) {
	draft, err := decodeCalendarDraft(c)
	if err != nil {
		return rest.Response{}, err
	}
	v, team, err := teams.TeamFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	source := calendar.Source{Team: team.Handle}
	t := calendarTrial{view: v, source: source, saved: team.Calendar, secretScope: teamCalendarSecretContext(team.ID)}
	return h.previewCalendar(a, c, t, draft, fsm.PutTeamCalendar{Team: team.ID, Corrections: draft.Corrections})
}

func decodeCalendarDraft(c *rest.Request) (CalendarDraft, error) {
	draft, err := rest.DecodeBody[CalendarDraft](c, calendarDraftShape)
	if err == nil && len(c.FieldErrors) > 0 {
		err = rest.ValidationProblem(c.FieldErrors...)
	}
	if err != nil {
		return draft, err
	}
	return draft, asProblem(draft.settings().Validate())
}

func (d CalendarDraft) settings() fsm.CalendarSettings {
	return fsm.CalendarSettings{Zone: d.Zone, URL: d.URL, KeepURL: d.URL == "", Corrections: d.Corrections}
}

// asProblem turns a rejection into its response, and returns any other error unchanged.
func asProblem(err error) error {
	if r, isRejection := errors.AsType[*store.Rejection](err); isRejection {
		return rest.RejectionProblem(r, store.IdempotencyKey{})
	}
	return err
}

// previewCalendar responds to a caller who may run command.
func (h *Handlers) previewCalendar(
	a *rest.API, c *rest.Request, t calendarTrial, draft CalendarDraft, command fsm.Command,
) (rest.Response, error) {
	if r := fsm.CheckAuthorized(t.view, c.Principal.Name, c.Principal.Via, command); r != nil {
		return rest.Response{}, rest.RejectionProblem(r, store.IdempotencyKey{})
	}
	settings, address, err := t.applyDraft(a, draft)
	if err != nil {
		return rest.Response{}, asProblem(err)
	}
	if h.calendarPreviews.Add(1) > calendar.MaxFetches {
		h.calendarPreviews.Add(-1)
		return rest.Response{}, rest.TooBusyProblem(calendar.MaxFetches, "calendar previews")
	}
	defer h.calendarPreviews.Add(-1)

	now := time.Now()
	reading := calendar.Reading{Failure: calendar.NoKey}
	if address != "" {
		var feed hours.Feed
		feed, reading.Failure = calendar.Fetch(c.Ctx, h.Egress.client, address, settings.Zone)
		if reading.Reason == "" {
			reading = t.source.Read(t.view, settings, feed, now, !t.hidesTitles)
		}
	}
	view := t.render(reading, now)
	view.Zone = settings.Zone
	return rest.OKResponse(t.view, view)
}

// applyDraft returns the settings that saving the draft would give, and the feed's URL unless this node cannot decrypt it.
// An empty draft gives the saved settings.
func (t calendarTrial) applyDraft(a *rest.API, draft CalendarDraft) (settings *store.AbsenceCalendar, address string, err error) {
	if t.view.Settings.Outgoing.IsPaused() {
		return nil, "", store.Reject(store.CallsPaused, "outgoing requests are paused; run rondo resume first")
	}
	if t.saved == nil && draft.URL == "" {
		return nil, "", rest.ValidationProblem(strictjson.BodyError("/url", "required",
			"no calendar is saved; set one, or send a URL to preview"))
	}
	settings = t.saved
	if draft != (CalendarDraft{}) {
		changes := draft.settings()
		if t.saved != nil {
			changes.Zone = cmp.Or(draft.Zone, t.saved.Zone)
		}
		if settings, err = changes.AppliedTo(t.view, t.saved); err != nil {
			return nil, "", err
		}
	}
	if err := checkCalendarZone(settings.Zone); err != nil {
		return nil, "", err
	}
	if draft.URL != "" {
		address, _, err = parseCalendarURL(a, draft.URL)
		return settings, address, err
	}
	address, _ = a.Keys.Open(t.secretScope, settings.Address) // the preview reports a missing key
	return settings, address, nil
}

func (t calendarTrial) render(r calendar.Reading, now time.Time) calendarPreviewView {
	view := calendarPreviewView{
		Readable: r.Absences != nil, Reason: render.OrNull(r.Reason), Detail: render.OrNull(r.Detail),
		Members: []previewedMemberView{}, Titles: []previewedTitleView{}, TitlesHidden: t.hidesTitles,
	}
	if !view.Readable {
		return view
	}
	isNamed := map[string]bool{}
	for _, e := range r.Events {
		for _, id := range e.People {
			isNamed[id] = true
		}
	}
	for _, agent := range t.source.Members(t.view) {
		member := previewedMemberView{agent.ID, t.source.Team != 0 && !isNamed[string(agent.ID)], []render.CalendarAbsenceView{}}
		absences := r.Absences[agent.ID]
		for _, absence := range absences[:min(len(absences), store.MaxLeavePeriods)] {
			member.Absences = append(member.Absences, render.ViewCalendarAbsence(absence.From.UnixMilli(), absence.To.UnixMilli()))
		}
		view.Members = append(view.Members, member)
	}
	slices.SortFunc(view.Members, func(x, y previewedMemberView) int { return cmp.Compare(x.Agent, y.Agent) })
	if !t.hidesTitles {
		titles := groupTitles(r.Events, t.source.FindUnstaffed(t.view, r, now), now)
		view.Titles = render.OrEmpty(titles[:min(len(titles), maxPreviewTitles)])
		view.MoreTitles = len(titles) - len(view.Titles)
	}
	return view
}

// groupTitles returns the titles of the events that are not over. unstaffed is when a team has nobody.
func groupTitles(events []hours.ReadEvent, unstaffed []hours.Absence, now time.Time) (titles []previewedTitleView) {
	positions := map[string]int{}
	for _, e := range events {
		periods := slices.DeleteFunc(slices.Clone(e.Periods), func(p hours.Absence) bool { return !p.To.After(now) })
		if len(periods) == 0 && e.Verdict != hours.Uncomputable {
			continue
		}
		key := fmt.Sprintf("%q %s %q", e.Title, e.Verdict, e.People)
		if _, isListed := positions[key]; !isListed {
			positions[key] = len(titles)
			titles = append(titles, previewedTitleView{Title: e.Title, Verdict: string(e.Verdict), Agents: render.OrEmpty(e.People)})
		}
		title, isCounted := &titles[positions[key]], e.Verdict == hours.Counted
		title.FitsSeveral = title.FitsSeveral || e.FitsSeveral
		for _, p := range periods {
			if title.Count == 0 || p.From.Before(title.first.From) {
				title.first = p
				title.From, title.Until = render.FormatTimestamp(p.From.UnixMilli()), render.FormatTimestamp(p.To.UnixMilli())
			}
			title.Count++
			title.LeavesNobody = title.LeavesNobody || isCounted && slices.ContainsFunc(unstaffed, p.Overlaps)
		}
	}
	rank := func(title previewedTitleView) int { return min(slices.Index(hours.Verdicts, title.Verdict), 1) }
	slices.SortStableFunc(titles, func(x, y previewedTitleView) int {
		return cmp.Or(cmp.Compare(rank(x), rank(y)), x.first.From.Compare(y.first.From))
	})
	return titles
}
