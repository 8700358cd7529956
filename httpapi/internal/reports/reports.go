package reports

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

func (h *Handlers) reportRoutes() []rest.Route {
	return []rest.Route{
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/reports/turns", Permission: "reports.read", Query: reportQuery,
			Action: rest.ReadAction[TurnsReport](h.getTurnsReport).AsReport(), RouteDoc: rest.RouteDoc{
				ID: "reportTurns", Summary: "Get the turn distribution report",
				Description: "Returns each agent's turns, their fair share based on the members' weights at each turn, and the reasons for " +
					"any difference. `work` does the same for all that the agent received and kept. " + reportText,
				Parameters:  reportParameters,
				ExamplePath: "/v1/reports/turns?team=sales",
			}},
		h.ownTurnsRoute(),
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/reports/waiting", Permission: "reports.read",
			Query:  append([]string{"hours", "within_seconds", "compare", "only", "tag", "language"}, reportQuery...),
			Action: rest.ReadAction[waitingReport](h.getWaitingReport).AsReport(), RouteDoc: rest.RouteDoc{
				ID: "reportWaiting", Summary: "Get the waiting time report",
				Description: "Returns volume, the time to assignment, first reply, later replies and resolution, and the service level: " +
					"overall, and by " +
					"team, inbox, agent, hour of the week and day. Customers who are still waiting count too. " + reportText,
				Parameters:  reportParameters,
				ExamplePath: "/v1/reports/waiting?team=sales&from=7d&compare=previous",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/reports/overview", Permission: "teams.read",
			Query:  []string{"team", "inbox", "zone", "format"},
			Action: rest.ReadAction[overviewReport](h.getOverviewReport), RouteDoc: rest.RouteDoc{
				ID: "reportOverview", Summary: "Get the current state of every team",
				Description: "Returns each team's waiting customers, longest wait, available agents, load and service level today. The cost " +
					"does not depend on the number of open conversations, so a wallboard can poll it. " + sharingText + reportText,
				Parameters:  reportParameters,
				ExamplePath: "/v1/reports/overview",
			}},
		h.problemsRoute(),
	}
}

const sharingText = "With `max_stale`, callers with the same access share a result for up to half a second. "

const reportText = "The report covers only what the caller can see. For CSV, send `format=csv` or `Accept: text/csv`."

var reportQuery = []string{"from", "to", "team", "inbox", "zone", "format"}

var reportParameters = map[string]rest.ParameterDoc{
	"from":  {Description: "Start of the period, as a timestamp, a date (from its beginning) or an age (`30s`, `5m`, `2h`, `7d`). Defaults to the oldest retained event.", Schema: dayOrTimeSchema},
	"to":    {Description: "End of the period, as a timestamp (exclusive), a date (inclusive) or an age. Defaults to now.", Schema: dayOrTimeSchema},
	"team":  {Description: "Only conversations routed to one of these teams (comma-separated).", Schema: rest.IDsSchema},
	"inbox": {Description: "Only conversations from one of these inboxes (comma-separated).", Schema: rest.IDsSchema},
	"zone": {Description: "The time zone for days and hours, such as `Europe/Berlin`. Defaults to the zone of the selected inboxes' " +
		"schedules if they all share one, and otherwise to UTC.", Schema: rest.TextSchema},
	"hours":          {Description: "Which time counts in durations: `always` (the default), `inbox` for each inbox's office hours, or the id of a schedule.", Schema: rest.TextSchema},
	"within_seconds": {Description: "Also counts the waits that took at most this long, as `within`.", Schema: `{"type":"integer","minimum":1,"maximum":2592000}`},
	"compare":        {Description: "`previous` adds the figures of the period before. It requires `from`.", Schema: rest.EnumSchema([]string{comparePrevious})},
	"format":         {Description: "`csv` returns a table for spreadsheets, starting with a byte order mark.", Schema: rest.EnumSchema(reportFormats)},
	"tag":            {Description: "Only conversations that now have one of these tags (comma-separated).", Schema: rest.TextSchema},
	"language": {Description: "Only conversations in one of these languages (comma-separated): the one that the conversation requires, " +
		"or else its contact's. `de` includes `de-CH` and `German`.", Schema: rest.TextSchema},
	"only": {
		Description: "`hours` leaves `teams`, `inboxes` and `agents` empty, which keeps the response small for a chart. " +
			"With `max_stale`, callers with the same access then share a result for up to 15 seconds.",
		Schema: rest.EnumSchema([]string{onlyHours}),
	},
}

const onlyHours = "hours"

var reportFormats = []string{"json", "csv"}

const dayOrTimeSchema = `{"type":"string","pattern":"^([0-9]{1,10}[smhd]|[0-9]{4}-.*)$"}`

// A reportPeriod is the period that a report covers.
type reportPeriod struct {
	From      render.Timestamp `json:"from"`       // The requested start; null for the oldest retained event.
	To        render.Timestamp `json:"to"`         // The requested end; null for now.
	Zone      string           `json:"zone"`       // The time zone for days and hours.
	KeptSince render.Timestamp `json:"kept_since"` // The time from which the event history is complete; null if nothing has expired.
	Truncated bool             `json:"truncated"`  // Whether the period starts before `kept_since`, so that data is missing.
}

// A reportRequest is a parsed report request and the state to compute it from.
type reportRequest struct {
	request    *rest.Request // nil for the metrics
	view       *store.State
	period     report.Period
	where      store.ConversationFilter // from which period.Counts is made
	zone       *time.Location
	periodView reportPeriod
	teams      store.ValueSetFilter[store.TeamHandle] // the teams that were asked for and that the caller may see
	named      []string                               // the ids of the teams and inboxes that were asked for
	nowMs      int64
}

// sharingKey identifies a result for rest.ShareResult. It has everything that period.Counts reads, so only callers with the
// same access share a result. %#v tells a nil filter from an empty one.
func (r *reportRequest) sharingKey(name string) string {
	where := &r.where
	access := fmt.Sprintf("%#v %#v %#v %#v %#v", r.teams, where.Team, where.Inbox, where.AccessInbox, where.InboxlessTeam)
	return fmt.Sprintln(name, access, r.named, r.zone, r.period.FromMs, r.period.ToMs)
}

// parseReportRequest parses a report request, and limits it to what the caller may see.
func parseReportRequest(a *rest.API, c *rest.Request) (r reportRequest, err error) {
	if format, given := c.Query["format"]; given && !slices.Contains(reportFormats, format) {
		return r, rest.ValidationProblem(strictjson.QueryError("format", "unknown_value", fmt.Sprintf("%q is not one of %s", strictjson.TruncateInput(format), strings.Join(reportFormats, ", "))))
	}
	requested := map[string]string{}
	for _, name := range []string{filter.Team, filter.Inbox} {
		if text, given := c.Query[name]; given {
			requested[name] = text
		}
	}
	f, err := filter.FromFields(requested)
	if err != nil {
		return r, conversations.InvalidFilterError(err)
	}
	if r.view, err = a.ReadState(c); err != nil {
		return r, err
	}
	list := conversations.ConversationList{Filters: []filter.Filter{f}, AcceptsDeleted: isDrill}
	where, err := conversations.ResolveConversationFilters(c, r.view, list)
	if err != nil {
		return r, err
	}
	r.teams = store.IntersectValues(where.Team, c.Principal.Caller(r.view).VisibleTeams(r.view))
	r.nowMs = rest.ClusterNowMs(a.Cluster, r.view)
	r.where = where
	r.period.Counts = where.MatchesSource
	r.request = c
	r.named = slices.Concat(f[filter.Team], f[filter.Inbox])
	r.excludeDrills(r.named)
	if r.zone, err = reportZone(c, r.view, where); err != nil {
		return r, err
	}
	return r, r.parsePeriod(c)
}

// parsePeriod parses the from and to parameters.
func (r *reportRequest) parsePeriod(c *rest.Request) (err error) {
	if r.period.FromMs, err = parseDateOrTimeParameter(c.Query, "from", time.UnixMilli(r.nowMs).In(r.zone), 0); err != nil {
		return err
	}
	if r.period.ToMs, err = parseDateOrTimeParameter(c.Query, "to", time.UnixMilli(r.nowMs).In(r.zone), 1); err != nil {
		return err
	}
	r.periodView = r.periodOf(r.period.FromMs, r.period.ToMs)
	if r.period.ToMs == 0 {
		r.period.ToMs = math.MaxInt64
	}
	if r.period.FromMs >= r.period.ToMs {
		return rest.ValidationProblem(strictjson.QueryError("to", "out_of_range", "must be later than from"))
	}
	return nil
}

func (r reportRequest) periodOf(fromMs, toMs int64) reportPeriod {
	kept := report.RetainedSince(r.view)
	return reportPeriod{render.FormatTimestamp(max(fromMs, 0)), render.FormatTimestamp(toMs), r.zone.String(), render.FormatTimestamp(kept), kept > 0 && fromMs < kept}
}

// reportZone returns the requested time zone, or else the default.
func reportZone(c *rest.Request, v *store.State, where store.ConversationFilter) (*time.Location, error) {
	if name, given := c.Query["zone"]; given {
		zone, err := hours.LoadZone(name)
		if err != nil {
			return nil, rest.ValidationProblem(strictjson.QueryError("zone", "unknown_zone", err.Error()))
		}
		return zone, nil
	}
	return defaultZone(v, where), nil
}

// defaultZone returns the zone that the matching inboxes share, or else UTC. An inbox without office
// hours has the zone of its team.
func defaultZone(v *store.State, where store.ConversationFilter) *time.Location {
	name := ""
	for inbox := range v.Inboxes.All() {
		schedule, _ := v.Schedules.Get(inbox.Rules.Hours)
		if team, _ := v.Teams.Get(inbox.Team); schedule.Zone == "" && team.Zone != nil {
			schedule.Zone = team.Zone.Name
		}
		switch {
		case inbox.Removed || schedule.Zone == "" || !where.Inbox.Has(inbox.Handle) || !where.Team.Has(inbox.Team):
		case name == "":
			name = schedule.Zone
		case name != schedule.Zone:
			return time.UTC
		}
	}
	if zone, err := hours.LoadZone(name); name != "" && err == nil {
		return zone
	}
	return time.UTC
}

// parseDateOrTimeParameter returns a parameter in Unix milliseconds, or 0 if it is absent. A date means its
// midnight in the zone of now, plus later days. An age is counted back from now.
func parseDateOrTimeParameter(q rest.QueryParams, name string, now time.Time, later int) (int64, error) {
	text, given := q[name]
	if !given {
		return 0, nil
	}
	if day, err := time.ParseInLocation(time.DateOnly, text, now.Location()); err == nil {
		return max(day.AddDate(0, 0, later).UnixMilli(), 1), nil
	}
	at, err := filter.ParseTime(text, now)
	if err != nil {
		return 0, rest.ValidationProblem(strictjson.QueryError(name, "format", fmt.Sprintf("%q is not a date (2026-11-21), a timestamp (2026-11-21T09:00:00Z) or an age (2h, 7d)", strictjson.TruncateInput(text))))
	}
	return max(at.UnixMilli(), 1), nil
}

// A CSVRenderable response can also be rendered as CSV.
type CSVRenderable interface{ table() report.Table }

// reportResponse responds with a report, as JSON or CSV.
func reportResponse(c *rest.Request, v *store.State, name string, view CSVRenderable) (rest.Response, error) {
	requested, given := c.Query["format"]
	if given && requested != "csv" || !given && !strings.Contains(c.HTTPRequest.Header.Get("Accept"), ContentTypeCSV) {
		return rest.OKResponse(v, view)
	}
	text := view.table().CSV()
	if given {
		text = "\ufeff" + text // the byte order mark tells spreadsheets that it is UTF-8
	}
	return rest.Response{Status: http.StatusOK, Index: v.Index, Body: rest.RawBody{ContentType: ContentTypeCSV + "; charset=utf-8", Text: text},
		Header: http.Header{"Content-Disposition": {`attachment; filename="` + name + `.csv"`}}}, nil
}

// ContentTypeCSV is the media type of a report in CSV format.
const ContentTypeCSV = "text/csv"

var reportSettingsRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/reports/settings", Permission: "reports.read", Action: rest.ReadAction[reportSettingsView](getReportSettings), RouteDoc: rest.RouteDoc{
		ID: "getReportSettings", Summary: "Get the report settings",
		ExamplePath: "/v1/reports/settings",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/reports/settings", Permission: "cluster.write", Action: rest.CommandAction[fsm.PutReportSettings](renderReportSettings), RouteDoc: rest.RouteDoc{
		ID: "putReportSettings", Summary: "Set the report settings", Statuses: rest.OKOrCreated,
		Description: "With `per_agent` off, no report lists figures for individual agents, for any role. The event history is unchanged.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/reports/settings", ExampleBody: `{"per_agent":true}`,
	}},
}

// A reportSettingsView is the settings of all reports.
type reportSettingsView struct {
	PerAgent bool   `json:"per_agent"` // Whether reports include figures for individual agents.
	Revision uint64 `json:"revision"`  // Increases with every change to this resource.
}

func (v reportSettingsView) RevisionNumber() uint64 { return v.Revision }

func viewReportSettings(v *store.State) reportSettingsView {
	return reportSettingsView{!v.Settings.Reports.HideAgents, v.Settings.Reports.Revision}
}

func getReportSettings(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewReportSettings(v))
}

func renderReportSettings(d rest.Applied) (reportSettingsView, error) {
	return viewReportSettings(d.State), nil
}
