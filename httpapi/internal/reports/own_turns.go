package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// The number of entries in an agent's report.
const (
	defaultTurnEntries = 50
	maxTurnEntries     = 10_000
)

func (h *Handlers) ownTurnsRoute() rest.Route {
	return rest.Route{
		Kind: rest.KindRead, Method: "GET", Path: "/v1/reports/my-turns", Permission: "decisions.read",
		Query:  []string{"agent", "from", "to", "team", "zone", "list", "limit", "format"},
		Action: rest.ReadAction[OwnTurnsReport](h.getOwnTurnsReport).AsReport(),
		RouteDoc: rest.RouteDoc{
			ID: "reportMyTurns", Summary: "Get an agent's own turns",
			Description: "Returns the calling agent's row of the turn distribution report for their teams that have `show_turns`, the " +
				"assignments that " +
				"used no turn, and one list of entries. The figures include inboxes that the agent cannot see, within the token's scope, but " +
				"their entries name no conversation. The response is 403 if none of the agent's teams has `show_turns`, or if `per_agent` is off in " +
				"the report settings. For the entries as CSV, send `format=csv` or `Accept: text/csv`.",
			Rejections: []store.RejectionReason{store.NotPermitted},
			Parameters: map[string]rest.ParameterDoc{
				"agent": {Description: "The agent's id. Defaults to the calling agent. Another agent needs the permission `reports.read`.",
					Schema: rest.TextSchema},
				"list": {Description: "Which entries to list: the agent's skips (`missed`, the default), their turns (`received`), or the " +
					"assignments to others that used no turn (`without_turn`).", Schema: rest.EnumSchema(report.EntryLists)},
				"limit": {Description: "The maximum number of entries, counted from the newest. For older ones, end the period earlier.",
					Schema: fmt.Sprintf(`{"type":"integer","minimum":1,"maximum":%d,"default":%d}`, maxTurnEntries, defaultTurnEntries)},
				"from": reportParameters["from"], "to": reportParameters["to"], "team": reportParameters["team"],
				"zone": reportParameters["zone"], "format": reportParameters["format"],
			},
			ExamplePath: "/v1/reports/my-turns?agent=mallory&list=received&limit=1",
		},
	}
}

// An OwnTurnsReport is one agent's share of the turns, for that agent.
type OwnTurnsReport struct {
	reportPeriod
	// The time from which team membership is known. Earlier turns use the oldest known
	// membership. Null if it is known for the whole period.
	MembersSince render.Timestamp `json:"members_since"`
	Teams        []store.TeamID   `json:"teams"`        // The agent's teams that are counted, including those that the agent left in the period.
	HiddenTeams  []store.TeamID   `json:"hidden_teams"` // The agent's teams that are not counted, because `show_turns` is off.
	TeamTurns    int              `json:"team_turns"`   // The number of turns that all agents took in `teams`.

	// The share and the two largest causes of its difference, such as "41 turns; 44 were due; 3 were missed while you were away".
	Summary string `json:"summary"`
	// The causes that `summary` leaves out, largest first, such as "1 more from refunds".
	OtherCauses []string `json:"other_causes"`

	Share   AgentTurns   `json:"share"`   // The agent's row in the turn distribution report of `teams`, without the reasons for adjustments.
	Rounded roundedShare `json:"rounded"` // The figures of `summary` and `other_causes`, for writing them in another language.

	// The assignments that used no turn, by kind. Those to others count while the agent was a member of the team.
	WithoutTurn []withoutTurn `json:"without_turn"`

	List       string      `json:"list"`        // Which entries are listed.
	Entries    []turnEntry `json:"entries"`     // The newest entries, newest first.
	EntryCount int         `json:"entry_count"` // The number of entries in the period, which can exceed `limit`.
}

// A roundedShare is an agent's share in whole turns, rounded so that they add up.
type roundedShare struct {
	FairShare int           `json:"fair_share"` // The turns that were due.
	Lost      []lostTurns   `json:"lost"`       // The turns that were missed, by skip reason.
	Gains     []gainedTurns `json:"gains"`      // The other causes of the difference.
}

// A withoutTurn counts the assignments of one kind that used no turn.
type withoutTurn struct {
	Kind     string `json:"kind"`      // How the decisions were made.
	ToOthers int    `json:"to_others"` // The number that went to other agents.
	ToAgent  int    `json:"to_agent"`  // The number that went to this agent.
}

// A turnEntry is a skip, a turn, or an assignment without a turn.
type turnEntry struct {
	At           render.Timestamp `json:"at"`           // When it happened.
	Team         store.TeamID     `json:"team"`         // The team's id.
	Conversation *string          `json:"conversation"` // The conversation's id; null if the caller cannot see it.
	Reason       *string          `json:"reason"`       // For a skip: the agent's skip reason.
	// For a skip: true if the agent was excluded from the conversation, by a requeue, an escalation or `requires.not`.
	Excluded bool `json:"excluded,omitempty"`
	// For a skip: the part of the agent's fair share that it cost. This is usually less than 1, because a
	// round without the agent is shorter.
	Lost     *float64 `json:"lost"`
	Kind     *string  `json:"kind"`     // For an assignment without a turn: how the decision was made.
	Assignee *string  `json:"assignee"` // For an assignment without a turn: who got the conversation; null if the caller cannot see it.
}

func (h *Handlers) getOwnTurnsReport(a *rest.API, c *rest.Request) (rest.Response, error) {
	r, err := parseReportRequest(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	query, err := parseOwnTurnsQuery(c, r)
	if err != nil {
		return rest.Response{}, err
	}
	if r.view.Settings.Reports.HideAgents {
		return rest.Response{}, rest.ForbiddenProblem("turns are not shown, because figures per agent are off; an admin can turn them on with: rondo report settings --per-agent")
	}
	own := h.ledger.OwnTurns(r.view, query)
	if len(own.Teams) == 0 && len(own.HiddenTeams) > 0 {
		team := r.view.Teams.IDOf(own.HiddenTeams[0])
		return rest.Response{}, rest.ForbiddenProblem(fmt.Sprintf("team %q does not show turns to its members; a supervisor can turn that on with: rondo team set %s --show-turns", team, team))
	}
	return reportResponse(c, r.view, "my-turns", viewOwnTurns(c, r, query, own))
}

// parseOwnTurnsQuery parses the parameters that other reports lack, and checks whose turns the caller may read.
func parseOwnTurnsQuery(c *rest.Request, r reportRequest) (q report.OwnTurnsQuery, err error) {
	q = report.OwnTurnsQuery{Period: r.period, Teams: r.teams, List: cmp.Or(c.Query["list"], report.ListMissed)}
	if !slices.Contains(report.EntryLists, q.List) {
		return q, rest.ValidationProblem(strictjson.QueryError("list", "unknown_value", fmt.Sprintf("%q is not one of %s", strictjson.TruncateInput(q.List), strings.Join(report.EntryLists, ", "))))
	}
	limit, err := c.Query.Number("limit", 1, maxTurnEntries, defaultTurnEntries)
	if err != nil {
		return q, err
	}
	q.Limit = int(limit)
	self := fsm.NewCaller(r.view, c.Principal.Name, nil).Agent
	id, named := c.Query["agent"]
	if named && (id != string(self.ID) || self.Handle == 0) {
		if rejection := c.Principal.Caller(r.view).CheckPermission("reports.read"); rejection != nil {
			return q, rest.RejectionProblem(rejection, store.IdempotencyKey{})
		}
		agent, known := r.view.Agents.ByID(store.AgentID(id))
		if q.Agent = agent.Handle; !known {
			return q, rest.UnknownFilterError(r.view, "agent", "agent", id)
		}
		return q, nil
	}
	if self.Handle == 0 || self.Removed {
		return q, rest.ValidationProblem(strictjson.QueryError("agent", "required", "is required, because the caller is not an agent; name an agent, or use an agent's token"))
	}
	// Access lists do not reduce an agent's own figures, which would then differ from their supervisor's.
	var scope store.TokenScope
	if token := c.Principal.Token; token != nil {
		scope = token.TokenScope
	}
	q.Agent, q.Counts = self.Handle, scope.Covers
	return q, nil
}

func viewOwnTurns(c *rest.Request, r reportRequest, q report.OwnTurnsQuery, own report.OwnTurns) OwnTurnsReport {
	v, rounded := r.view, viewAgentTurns(r.view, own.Share.Rounded())
	summary, otherCauses := own.Share.SentenceForAgent()
	view := OwnTurnsReport{
		reportPeriod: r.periodView, MembersSince: render.FormatTimestamp(own.MembersSinceMs), Teams: teamIDs(v, own.Teams), HiddenTeams: teamIDs(v, own.HiddenTeams),
		TeamTurns: own.TeamTurns, Summary: summary, OtherCauses: append([]string{}, otherCauses...), Share: viewAgentTurns(v, own.Share),
		Rounded: roundedShare{int(rounded.FairShare), rounded.Lost, rounded.Gains}, WithoutTurn: []withoutTurn{},
		List: q.List, Entries: []turnEntry{}, EntryCount: own.EntryCount,
	}
	view.Share.Text += adjustmentPhrases(own.Adjustments)[q.Agent]
	for _, count := range own.WithoutTurn {
		view.WithoutTurn = append(view.WithoutTurn, withoutTurn{count.Kind.String(), count.ToOthers, count.ToAgent})
	}
	caller := c.Principal.Caller(v)
	for _, entry := range own.Entries {
		view.Entries = append(view.Entries, viewTurnEntry(v, caller, q.List, entry))
	}
	return view
}

// Redact removes the teams that isolation hides.
func (v *OwnTurnsReport) Redact(r *render.Redaction) {
	v.Teams = render.VisibleIDs(r, store.ResourceTeam, v.Teams)
	v.HiddenTeams = render.VisibleIDs(r, store.ResourceTeam, v.HiddenTeams)
}

// viewTurnEntry hides the conversation itself, because the redaction of responses would drop the whole
// entry, and does not apply to CSV.
func viewTurnEntry(v *store.State, caller fsm.Caller, list string, entry report.TurnEntry) turnEntry {
	view := turnEntry{At: render.FormatTimestamp(entry.Ms), Team: v.Teams.IDOf(entry.Team), Kind: render.OrNull(entry.Kind.String())}
	if list == report.ListMissed {
		view.Excluded = entry.Excluded
		view.Reason, view.Lost = new(entry.Skipped.String()), new(hundredthsToTurns(entry.Lost))
	}
	if row, known := v.ConversationIncludingDeleted(entry.Conversation); known && caller.SeesConversation(v, row) {
		view.Conversation, view.Assignee = render.OrNull(string(row.ID)), render.AgentIDOrNull(v, entry.Assignee)
	}
	return view
}

func teamIDs(v *store.State, teams []store.TeamHandle) []store.TeamID {
	ids := make([]store.TeamID, 0, len(teams))
	for _, team := range teams {
		ids = append(ids, v.Teams.IDOf(team))
	}
	slices.Sort(ids)
	return ids
}

// table has the same columns for every list.
func (r OwnTurnsReport) table() report.Table {
	t := report.Table{Columns: []string{"at", "team", "conversation", "reason", "lost", "kind", "assignee"}}
	text := func(value *string) string { return render.StringOrDefault(value, "") }
	for _, entry := range r.Entries {
		var lost any = ""
		if entry.Lost != nil {
			lost = *entry.Lost
		}
		t.Rows = append(t.Rows, []any{*entry.At, string(entry.Team), text(entry.Conversation), text(entry.Reason), lost, text(entry.Kind), text(entry.Assignee)})
	}
	return t
}
