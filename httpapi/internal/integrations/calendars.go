package integrations

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/connectors/calendar"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// The calendar of an agent or a team supplies absences. These routes configure it, and the
// leader polls it (package calendar). The URL is write-only.

var calendarRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/agents/{id}/calendar", Permission: "agents.presence", Action: rest.BodyAction[fsm.PutCalendar, calendarView](putCalendar), RouteDoc: rest.RouteDoc{
		ID: "putCalendar", Summary: "Set an agent's calendar", Tag: "agents",
		Description: "Subscribes to an iCalendar feed, as published by Google, Outlook and others. During an out-of-office event, " +
			"the agent is `away` until the event ends. A presence that the agent sets during the event takes precedence. " +
			"The leader polls the feed every 15 minutes. Only the agent can change `corrections` without sending `url`.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UnknownReference, store.UpgradeUnfinished},
		ExamplePath: "/v1/agents/mallory/calendar", ExampleBody: `{"url":"https://calendar.example.com/private-1f3a/basic.ics","zone":"Europe/Berlin"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/calendar", Permission: "agents.read", Action: rest.ReadAction[calendarView](getCalendar), RouteDoc: rest.RouteDoc{
		ID: "getCalendar", Summary: "Get an agent's calendar", Tag: "agents",
		Description: "Returns whether the calendar can be read, and the current absence. The URL is a secret, so only its host is returned.",
		ExamplePath: "/v1/agents/mallory/calendar",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/agents/{id}/calendar", Permission: "agents.presence", Action: rest.CommandAction[fsm.DeleteCalendar](renderCalendar), RouteDoc: rest.RouteDoc{
		ID: "deleteCalendar", Summary: "Delete an agent's calendar", Tag: "agents",
		Description: "Also ends any absence that came from the calendar.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/agents/mallory/calendar",
	}},
}

var teamCalendarRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/teams/{id}/calendar", Permission: "teams.write",
		Action: rest.BodyAction[fsm.PutTeamCalendar, teamCalendarView](putTeamCalendar), RouteDoc: rest.RouteDoc{
			ID: "putTeamCalendar", Summary: "Set a team's leave calendar", Tag: "teams",
			Description: "Subscribes to an iCalendar feed from a leave planner or a shared calendar. Each current or later member is " +
				"`away` during the events that name them. The leader polls the feed every 15 minutes.",
			Rejections:  []store.RejectionReason{store.NotPermitted, store.UnknownReference, store.UpgradeUnfinished},
			ExamplePath: "/v1/teams/sales/calendar",
			ExampleBody: `{"url":"https://leave.example.com/1f3a/sales.ics","zone":"Europe/Berlin","corrections":{"exclude":["customer visit"]}}`,
		}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/teams/{id}/calendar", Permission: "teams.read",
		Action: rest.ReadAction[teamCalendarView](getTeamCalendar), RouteDoc: rest.RouteDoc{
			ID: "getTeamCalendar", Summary: "Get a team's leave calendar", Tag: "teams",
			Description: "Returns whether the calendar can be read. The URL is a secret, so only its host is returned. " +
				"Each member's absences are in their `presence.calendar_absences`.",
			ExamplePath: "/v1/teams/sales/calendar",
		}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/teams/{id}/calendar", Permission: "teams.write",
		Action: rest.CommandAction[fsm.DeleteTeamCalendar](renderTeamCalendar), RouteDoc: rest.RouteDoc{
			ID: "deleteTeamCalendar", Summary: "Delete a team's leave calendar", Tag: "teams",
			Description: "The absences that came from the calendar end within a few seconds.",
			Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/teams/sales/calendar",
		}},
}

func (h *Handlers) calendarPreviewRoutes() []rest.Route {
	const description = "Fetches the feed, and returns the absences of the coming year and the verdict on each title. Nothing is saved. " +
		"An empty object previews the saved calendar. The feed may take 30 seconds to respond. "
	rejections := []store.RejectionReason{store.NotPermitted, store.UnknownReference, store.CallsPaused}
	return []rest.Route{
		{Kind: rest.KindPreview, Method: "POST", Path: "/v1/agents/{id}/calendar/preview", Permission: "agents.presence",
			Query:  rest.SnapshotParameters,
			Action: rest.BodyAction[CalendarDraft, calendarPreviewView](h.previewAgentCalendar).WithExtraTime(calendar.FetchTimeout),
			RouteDoc: rest.RouteDoc{
				ID: "previewCalendar", Summary: "Preview an agent's calendar", Tag: "agents", Rejections: rejections,
				Description: description + "Without `url`, only the agent sees the titles.",
			}},
		{Kind: rest.KindPreview, Method: "POST", Path: "/v1/teams/{id}/calendar/preview", Permission: "teams.write",
			Query:  rest.SnapshotParameters,
			Action: rest.BodyAction[CalendarDraft, calendarPreviewView](h.previewTeamCalendar).WithExtraTime(calendar.FetchTimeout),
			RouteDoc: rest.RouteDoc{
				ID: "previewTeamCalendar", Summary: "Preview a team's leave calendar", Tag: "teams", Rejections: rejections,
				Description: description + "Only the team's supervisors and admins can preview it.",
			}},
	}
}

// A calendarView is the status of an agent's calendar.
type calendarView struct {
	Agent store.AgentID `json:"agent"` // The agent's id.
	feedView
	FromMs  render.Timestamp `json:"out_since"` // When the current absence began; null if there is none.
	UntilMs render.Timestamp `json:"out_until"` // When the current absence ends.
}

// A teamCalendarView is the status of a team's leave calendar.
type teamCalendarView struct {
	Team store.TeamID `json:"team"` // The team's id.
	feedView
}

// A feedView is what all calendars have.
type feedView struct {
	Host   *string          `json:"host"`      // The feed's host; null if there is no calendar.
	Zone   *string          `json:"zone"`      // The time zone for all-day events.
	SetMs  render.Timestamp `json:"set_at"`    // When the calendar was set.
	Reason *string          `json:"reason"`    // The error code if the feed cannot be read, or an event was skipped; otherwise null.
	Detail *string          `json:"detail"`    // A human-readable description of the error, and what to do.
	Failed render.Timestamp `json:"failed_at"` // When reading began to fail. A skipped event is no failure.
	// Whether the URL has not been read yet. Omitted if false.
	IsUnread bool `json:"unread,omitempty"`
	// How titles are read. Returned only by GET, and only to those who may see the titles.
	Corrections *correctionsView `json:"corrections,omitempty"`
}

// A correctionsView says how the titles of a calendar are read.
type correctionsView struct {
	Include   []string       `json:"include"`   // Phrases that mean leave, in addition to the usual words.
	Exclude   []string       `json:"exclude"`   // Phrases that keep an event from counting.
	Spellings []spellingView `json:"spellings"` // Other names by which the calendar knows agents.
}

// A spellingView is another name for an agent.
type spellingView struct {
	Agent store.AgentID `json:"agent"` // The agent's id.
	Name  string        `json:"name"`  // The name as the calendar spells it.
}

func viewFeed(c *store.AbsenceCalendar) feedView {
	if c == nil {
		return feedView{}
	}
	return feedView{
		Host: render.OrNull(c.Host), Zone: render.OrNull(c.Zone), SetMs: render.FormatTimestamp(c.SetMs), IsUnread: c.IsUnread,
		Reason: render.OrNull(c.Reason), Detail: render.OrNull(c.Detail), Failed: render.FormatTimestamp(c.FailedMs),
	}
}

// viewCorrections leaves out the spellings of deleted agents.
func viewCorrections(v *store.State, c store.CalendarCorrections) *correctionsView {
	view := correctionsView{Include: render.OrEmpty(c.Include), Exclude: render.OrEmpty(c.Exclude), Spellings: []spellingView{}}
	for _, spelling := range c.Spellings {
		if _, exists := v.Agents.ByID(spelling.Agent); exists {
			view.Spellings = append(view.Spellings, spellingView(spelling))
		}
	}
	return &view
}

func viewCalendar(v *store.State, agent store.Agent) calendarView {
	view := calendarView{Agent: agent.ID, feedView: viewFeed(agent.Calendar)}
	if agent.Calendar == nil {
		return view
	}
	view.FromMs, view.UntilMs = render.FormatTimestamp(agent.Calendar.FromMs), render.FormatTimestamp(agent.Calendar.UntilMs)
	if agent.Leave == nil {
		return view
	}
	for _, p := range agent.Leave.Periods {
		if p.Team == 0 && p.FromMs <= v.NowMs && v.NowMs < p.UntilMs {
			view.FromMs, view.UntilMs = render.FormatTimestamp(p.FromMs), render.FormatTimestamp(p.UntilMs)
		}
	}
	return view
}

func getCalendar(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, agent, err := teams.AgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	view := viewCalendar(v, agent)
	if agent.Calendar != nil && isActingAs(v, c, agent.ID) {
		view.Corrections = viewCorrections(v, agent.Calendar.Corrections)
	}
	return rest.OKResponse(v, view)
}

func getTeamCalendar(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, team, err := teams.TeamFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	view := teamCalendarView{team.ID, viewFeed(team.Calendar)}
	if team.Calendar != nil && fsm.CheckAuthorized(v, c.Principal.Name, c.Principal.Via, fsm.PutTeamCalendar{Team: team.ID}) == nil {
		view.Corrections = viewCorrections(v, team.Calendar.Corrections)
	}
	return rest.OKResponse(v, view)
}

func isActingAs(v *store.State, c *rest.Request, agent store.AgentID) bool {
	return c.Principal.Caller(v).Agent.ID == agent
}

func renderCalendar(d rest.Applied) (calendarView, error) {
	agent, _ := d.State.Agents.Get(store.AgentHandle(d.Subject.Handle))
	return viewCalendar(d.State, agent), nil
}

func renderTeamCalendar(d rest.Applied) (teamCalendarView, error) {
	team, _ := d.State.Teams.Get(store.TeamHandle(d.Subject.Handle))
	return teamCalendarView{team.ID, viewFeed(team.Calendar)}, nil
}

var (
	calendarInput     = rest.NewCommandInput[fsm.PutCalendar]()
	teamCalendarInput = rest.NewCommandInput[fsm.PutTeamCalendar]()
)

func putCalendar(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := calendarInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if command.Validate() == nil { // validation errors are reported on proposal
		if err := rejectProbing(a.Cluster.View(0), c, command); err != nil {
			return rest.Response{}, err
		}
		command.Address, command.Host, err = encryptCalendarURL(a, calendarSecretContext(command.Agent), command.URL, command.Zone)
		if err != nil {
			return rest.Response{}, err
		}
		command.URL = ""
	}
	return rest.ProposeAndRender(a, c, command, renderCalendar)
}

// rejectProbing keeps others from learning the titles in a personal calendar by trying phrases on it.
func rejectProbing(v *store.State, c *rest.Request, command fsm.PutCalendar) error {
	if !command.KeepURL || command.Corrections == nil || isActingAs(v, c, command.Agent) {
		return nil
	}
	return rest.ValidationProblem(strictjson.BodyError("/url", "required",
		"only the calendar's agent can change its corrections without its URL; send the URL too"))
}

func putTeamCalendar(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := teamCalendarInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if command.Validate() == nil { // validation errors are reported on proposal
		command.Address, command.Host, err = encryptCalendarURL(a, teamCalendarSecretContext(command.Team), command.URL, command.Zone)
		if err != nil {
			return rest.Response{}, err
		}
		command.URL = ""
	}
	return rest.ProposeAndRender(a, c, command, renderTeamCalendar)
}

// encryptCalendarURL validates a zone and a URL, and encrypts the URL unless it is empty.
func encryptCalendarURL(a *rest.API, scope, rawURL, zone string) (encrypted store.EncryptedSecret, host string, err error) {
	if err := checkCalendarZone(zone); err != nil || rawURL == "" {
		return nil, "", err
	}
	address, host, err := parseCalendarURL(a, rawURL)
	if err != nil {
		return nil, "", err
	}
	ctx, cancel := context.WithTimeout(a.Stopping, a.Timeout)
	defer cancel()
	encrypted, err = a.EncryptSecret(ctx, scope, address)
	if err != nil {
		return nil, "", rest.NoEncryptionKeyProblem(err)
	}
	return encrypted, host, nil
}

func checkCalendarZone(zone string) error {
	if zone == "" {
		return rest.ValidationProblem(strictjson.BodyError("/zone", "required", "a time zone is required, such as Europe/Berlin"))
	}
	if _, err := hours.LoadZone(zone); err != nil {
		return rest.ValidationProblem(strictjson.BodyError("/zone", "zone", err.Error()))
	}
	return nil
}

// parseCalendarURL returns the URL to fetch, with any user name and password, if its host is allowed.
func parseCalendarURL(a *rest.API, rawURL string) (address, host string, err error) {
	address = strings.TrimSpace(rawURL)
	if rest, is := strings.CutPrefix(address, "webcal://"); is {
		address = "https://" + rest
	}
	parsed, err := url.Parse(address)
	if err != nil || parsed.Host == "" || parsed.Scheme != "https" && parsed.Scheme != "http" {
		return "", "", rest.ValidationProblem(strictjson.BodyError("/url", "url",
			"must be a feed URL, such as https://calendar.example.com/ana.ics"))
	}
	parsed.User = nil
	if !operator.AllowsHost(a, parsed.String()) {
		return "", "", rest.ValidationProblem(strictjson.BodyError("/url", "host_not_allowed", operator.WhyNotAllowed(a, parsed.String())))
	}
	return address, parsed.Host, nil
}

func teamCalendarSecretContext(team store.TeamID) string { return "team/" + string(team) + "/calendar" }

// calendarSecretContext returns the context that the encrypted URL is bound to. It decrypts in no
// other.
func calendarSecretContext(agent store.AgentID) string { return "agent/" + string(agent) + "/calendar" }

// DecryptCalendarURL decrypts the URL of an agent's calendar.
func DecryptCalendarURL(keys *keyring.Keyring, agent store.Agent) (string, error) {
	text, err := keys.Open(calendarSecretContext(agent.ID), agent.Calendar.Address)
	if err != nil {
		return "", fmt.Errorf("decrypt calendar URL of agent %s: %w", agent.ID, err)
	}
	return text, nil
}

// DecryptTeamCalendarURL decrypts the URL of a team's calendar.
func DecryptTeamCalendarURL(keys *keyring.Keyring, team store.Team) (string, error) {
	text, err := keys.Open(teamCalendarSecretContext(team.ID), team.Calendar.Address)
	if err != nil {
		return "", fmt.Errorf("decrypt calendar URL of team %s: %w", team.ID, err)
	}
	return text, nil
}
