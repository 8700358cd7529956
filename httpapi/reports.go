package httpapi

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
)

var reportRoutes = []route{
	{kindRead, "GET", "/v1/reports/turns", "reports.read", reportQuery, readAction[turnsReport](getTurnsReport), routeDoc{
		id: "reportTurns", summary: "Get the turn distribution report",
		description: "Returns each agent's turns, their fair share based on the members' weights at each turn, and the reasons for any difference. " + reportText,
		parameters:  reportParameters,
		examplePath: "/v1/reports/turns?team=sales",
	}},
	{kindRead, "GET", "/v1/reports/waiting", "reports.read", append([]string{"hours", "within_seconds", "compare"}, reportQuery...), readAction[waitingReport](getWaitingReport), routeDoc{
		id: "reportWaiting", summary: "Get the waiting time report",
		description: "Returns volume, the time to assignment, first reply, later replies and resolution, and the service level: overall, and by " +
			"team, inbox, agent, hour of the week and day. Customers who are still waiting count too. " + reportText,
		parameters:  reportParameters,
		examplePath: "/v1/reports/waiting?team=sales&from=7d&compare=previous",
	}},
	{kindRead, "GET", "/v1/reports/overview", "teams.read", []string{"team", "inbox", "zone", "format"}, readAction[overviewReport](getOverviewReport), routeDoc{
		id: "reportOverview", summary: "Get the current state of every team",
		description: "Returns each team's waiting customers, longest wait, available agents, load and service level today. The cost " +
			"does not depend on the number of open conversations, so a wallboard can poll it. " + reportText,
		parameters:  reportParameters,
		examplePath: "/v1/reports/overview",
	}},
}

const reportText = "The report covers only what the caller can see. For CSV, send `format=csv` or `Accept: text/csv`."

var reportQuery = []string{"from", "to", "team", "inbox", "zone", "format"}

var reportParameters = map[string]parameterDoc{
	"from":  {"Start of the period, as a timestamp, a date (from its beginning) or an age (`30s`, `5m`, `2h`, `7d`). Defaults to the oldest retained event.", dayOrTimeSchema},
	"to":    {"End of the period, as a timestamp (exclusive), a date (inclusive) or an age. Defaults to now.", dayOrTimeSchema},
	"team":  {"Only conversations routed to one of these teams (comma-separated).", idsSchema},
	"inbox": {"Only conversations from one of these inboxes (comma-separated).", idsSchema},
	"zone": {"The time zone for days and hours, such as `Europe/Berlin`. Defaults to the zone of the selected inboxes' " +
		"schedules if they all share one, and otherwise to UTC.", textSchema},
	"hours":          {"Which time counts in durations: `always` (the default), `inbox` for each inbox's office hours, or the id of a schedule.", textSchema},
	"within_seconds": {"Also counts the waits that took at most this long, as `within`.", `{"type":"integer","minimum":1,"maximum":2592000}`},
	"compare":        {"`previous` adds the figures of the period before. It requires `from`.", enumSchema([]string{comparePrevious})},
	"format":         {"`csv` returns a table for spreadsheets, starting with a byte order mark.", enumSchema(reportFormats)},
}

var reportFormats = []string{"json", "csv"}

const dayOrTimeSchema = `{"type":"string","pattern":"^([0-9]{1,10}[smhd]|[0-9]{4}-.*)$"}`

// A reportPeriod is the period that a report covers.
type reportPeriod struct {
	From      timestamp `json:"from"`       // The requested start; null for the oldest retained event.
	To        timestamp `json:"to"`         // The requested end; null for now.
	Zone      string    `json:"zone"`       // The time zone for days and hours.
	KeptSince timestamp `json:"kept_since"` // The time from which the event history is complete; null if nothing has expired.
	Truncated bool      `json:"truncated"`  // Whether the period starts before `kept_since`, so that data is missing.
}

// An reportRequest is a parsed report request and the state to compute it from.
type reportRequest struct {
	view  *store.State
	about report.Period
	zone  *time.Location
	shown reportPeriod
	teams store.AnyOf[store.TeamHandle] // the teams that were asked for and that the caller may see
	nowMs int64
}

// parseReportRequest parses a report request, and limits it to what the caller may see.
func parseReportRequest(a *api, c *request) (r reportRequest, err error) {
	if format, given := c.query["format"]; given && !slices.Contains(reportFormats, format) {
		return r, validationProblem(queryError("format", "unknown_value", fmt.Sprintf("%q is not one of %s", truncateInput(format), strings.Join(reportFormats, ", "))))
	}
	requested := map[string]string{}
	for _, name := range []string{filter.Team, filter.Inbox} {
		if text, given := c.query[name]; given {
			requested[name] = text
		}
	}
	f, err := filter.Of(requested)
	if err != nil {
		return r, invalidFilterError(err)
	}
	if r.view, err = a.readState(c); err != nil {
		return r, err
	}
	where, err := c.resolveFilters(r.view, conversationList{filters: []filter.Filter{f}})
	if err != nil {
		return r, err
	}
	r.teams, r.nowMs = where.Team, currentMs(a.cluster, r.view)
	r.about.Counts = func(inbox store.InboxHandle, team store.TeamHandle) bool {
		return where.Inbox.Has(inbox) && where.Team.Has(team)
	}
	if r.zone, err = reportZone(c, r.view, where); err != nil {
		return r, err
	}
	return r, r.parsePeriod(c)
}

// parsePeriod parses the from and to parameters.
func (r *reportRequest) parsePeriod(c *request) (err error) {
	if r.about.FromMs, err = c.query.dayOrTime("from", time.UnixMilli(r.nowMs).In(r.zone), 0); err != nil {
		return err
	}
	if r.about.ToMs, err = c.query.dayOrTime("to", time.UnixMilli(r.nowMs).In(r.zone), 1); err != nil {
		return err
	}
	r.shown = r.periodOf(r.about.FromMs, r.about.ToMs)
	if r.about.ToMs == 0 {
		r.about.ToMs = math.MaxInt64
	}
	if r.about.FromMs >= r.about.ToMs {
		return validationProblem(queryError("to", "out_of_range", "must be later than from"))
	}
	return nil
}

func (r reportRequest) periodOf(fromMs, toMs int64) reportPeriod {
	kept := report.KeptSince(r.view)
	return reportPeriod{formatTimestamp(max(fromMs, 0)), formatTimestamp(toMs), r.zone.String(), formatTimestamp(kept), kept > 0 && fromMs < kept}
}

// A virtualClock is a Cluster that does not run on the system's time.
type virtualClock interface{ Now() time.Time }

// currentMs returns the end of ongoing waits. The state's own clock stands still between entries.
func currentMs(cluster Cluster, v *store.State) int64 {
	now := time.Now
	if virtual, ok := cluster.(virtualClock); ok {
		now = virtual.Now
	}
	return max(v.NowMs, now().UnixMilli())
}

// reportZone returns the requested time zone, or else the default.
func reportZone(c *request, v *store.State, where store.Where) (*time.Location, error) {
	if name, given := c.query["zone"]; given {
		zone, err := hours.Load(name)
		if err != nil {
			return nil, validationProblem(queryError("zone", "unknown_zone", err.Error()))
		}
		return zone, nil
	}
	return defaultZone(v, where), nil
}

// defaultZone returns the zone that the matching inboxes share, or else UTC. An inbox without office
// hours has the zone of its team.
func defaultZone(v *store.State, where store.Where) *time.Location {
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
	if zone, err := hours.Load(name); name != "" && err == nil {
		return zone
	}
	return time.UTC
}

// dayOrTime returns a parameter in Unix milliseconds, or 0 if it is absent. A date means its
// midnight in the zone of now, plus later days. An age is counted back from now.
func (q queryParams) dayOrTime(name string, now time.Time, later int) (int64, error) {
	text, given := q[name]
	if !given {
		return 0, nil
	}
	if day, err := time.ParseInLocation(time.DateOnly, text, now.Location()); err == nil {
		return max(day.AddDate(0, 0, later).UnixMilli(), 1), nil
	}
	at, err := filter.Time(text, now)
	if err != nil {
		return 0, validationProblem(queryError(name, "format", fmt.Sprintf("%q is not a date (2026-11-21), a timestamp (2026-11-21T09:00:00Z) or an age (2h, 7d)", truncateInput(text))))
	}
	return max(at.UnixMilli(), 1), nil
}

// A tabular response can also be rendered as CSV.
type tabular interface{ table() report.Table }

// reportResponse responds with a report, as JSON or CSV.
func reportResponse(c *request, v *store.State, name string, view tabular) (response, error) {
	requested, given := c.query["format"]
	if given && requested != "csv" || !given && !strings.Contains(c.httpRequest.Header.Get("Accept"), contentTypeCSV) {
		return okResponse(v, view)
	}
	text := view.table().CSV()
	if given {
		text = "\ufeff" + text // the byte order mark tells spreadsheets that it is UTF-8
	}
	return response{status: http.StatusOK, index: v.Index, body: rawBody{contentTypeCSV + "; charset=utf-8", text},
		header: http.Header{"Content-Disposition": {`attachment; filename="` + name + `.csv"`}}}, nil
}

const contentTypeCSV = "text/csv"
