package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A waitingReport is a report of volume, waiting times and service levels.
type waitingReport struct {
	reportPeriod
	PerAgent bool `json:"per_agent"` // Whether figures per agent are switched on. If not, `agents` is empty.
	waitingGroups
	Hours      []HourWaiting    `json:"hours"`       // By the hour of the week. Empty hours are omitted.
	WaitingNow []waitingNowView `json:"waiting_now"` // The 20 unassigned conversations that have waited longest.
	Previous   *previousWaiting `json:"previous"`    // The period before; null unless `compare` is `previous`.
}

// waitingGroups are the figures of one period.
type waitingGroups struct {
	All     WaitingFigures `json:"all"`
	Teams   []teamWaiting  `json:"teams"`   // By the team in which the customer waited longest for the first reply.
	Inboxes []inboxWaiting `json:"inboxes"` // By the inbox that received the conversation. Leads have none.
	Agents  []agentWaiting `json:"agents"`  // By agent, sorted by id.
	Days    []dayWaiting   `json:"days"`    // By day. Empty days are omitted.
}

// A previousWaiting is the figures of the period before the requested one. If the requested
// period has not ended, this one is shortened to the same length.
type previousWaiting struct {
	reportPeriod
	waitingGroups
}

// A WaitingFigures is the counts and waiting times of customers' requests. A request is an
// inbound conversation, a lead, the reply to an outbound conversation, or a message that reopens
// a closed conversation.
//
// Without `pending` and `closed_before_handoff`, `came` is the sum of `waited.count`, `waiting` and `unassigned`, and also of
// `first_reply.count`, `unanswered`, `silent` and `not_measured`. After a transfer, each team has its own
// part of the wait in `waited`, and the current team has the request in `waiting`, so the first sum
// does not hold for these teams.
type WaitingFigures struct {
	Came       int           `json:"came"`       // The number of requests that arrived.
	Leads      int           `json:"leads"`      // The number of them that are leads.
	Returning  int           `json:"returning"`  // The number of them that reopened a closed conversation.
	Waited     durationStats `json:"waited"`     // The time to assignment.
	Waiting    int           `json:"waiting"`    // The number that need an assignee now, including requeued ones.
	Unassigned int           `json:"unassigned"` // The number closed without ever being assigned.
	Unanswered int           `json:"unanswered"` // The number without a reply yet.
	Silent     int           `json:"silent"`     // The number closed without a reply.
	Pending    int           `json:"pending"`    // The number that no person has had, and that are with a bot, awaiting a handoff or snoozed.
	// The number that no person has had, and that were closed while with a bot or awaiting a handoff.
	ClosedBeforeHandoff int `json:"closed_before_handoff"`
	// The waits of customers who left: their conversation was closed unassigned and unanswered, and
	// not by an agent or a rule.
	Abandoned durationStats `json:"abandoned"`
	// What became of the requests that were with a bot or pending. Omitted if none has been closed or handed off.
	Bot *botFigures `json:"bot,omitempty"`
	replyFigures
}

// botFigures are what bots have achieved. `resolved` and `closed_unanswered` add up to `closed_before_handoff`.
type botFigures struct {
	// The number closed without a person, after the bot had answered or where its messages are not reported.
	Resolved         int           `json:"resolved"`
	ClosedUnanswered int           `json:"closed_unanswered"`  // The number closed without a person, and without any answer from the bot.
	HandedOff        int           `json:"handed_off"`         // The number that passed to people, including those that a person took over.
	Wait             durationStats `json:"wait_after_handoff"` // The time from the handoff to a person's first reply.
}

// replyFigures are the figures that also apply to a single agent.
type replyFigures struct {
	FirstReply durationStats     `json:"first_reply"`   // The time to the first reply, excluding bots. Leads count as in `speed_to_lead`.
	NextReply  durationStats     `json:"next_reply"`    // The time from each later customer message to its reply.
	Resolution durationStats     `json:"resolution"`    // The time to closing, excluding leads and abandoned requests.
	ToLead     durationStats     `json:"speed_to_lead"` // The time until a lead was worked or, without `keep_open`, assigned.
	Level      serviceLevelStats `json:"service_level"`

	// How many of the replies in `first_reply` and `next_reply` were reported by an agent, and not by the channel.
	SelfReported int `json:"self_reported"`
	// The number of open or assigned requests without a reply in inboxes whose replies are not reported. Omitted if 0.
	NotMeasured int `json:"not_measured,omitempty"`
}

// A durationStats is the statistics of waits. The durations include ongoing waits, with their
// length so far, and are null if there are no waits.
type durationStats struct {
	Count   int  `json:"count"`           // The number of completed waits.
	Ongoing int  `json:"ongoing"`         // The number of customers who are still waiting. Always 0 for `resolution` and `abandoned`.
	Within  *int `json:"within"`          // The number of completed waits of at most `within_seconds`; null without that parameter.
	Mean    *int `json:"mean_seconds"`    // The mean.
	Median  *int `json:"median_seconds"`  // The middle value, or the rounded mean of the two in the middle.
	P95     *int `json:"p95_seconds"`     // The 95th percentile.
	Longest *int `json:"longest_seconds"` // The maximum.
}

// A serviceLevelStats is the outcomes of service level targets. Each counts with its request, at
// the time of arrival.
type serviceLevelStats struct {
	Met       int      `json:"met"`       // The number of customers who were answered in time.
	Breached  int      `json:"breached"`  // The number who were not, including those who are still waiting.
	Abandoned int      `json:"abandoned"` // The number who left before their deadline. They count as not met.
	Percent   *float64 `json:"percent"`   // The share that was met, rounded down to one decimal; null if all counts are 0.
	// The current target. If several apply, their mean, weighted by outcomes. Null if there is none.
	TargetPercent *float64 `json:"target_percent"`
	// The number of outcomes that are left out, because the replies of their inbox are not reported. Omitted if 0.
	NotMeasured int `json:"not_measured,omitempty"`
}

// A teamWaiting is the waiting times for one team.
type teamWaiting struct {
	Team *string `json:"team"` // The team's id; null for conversations without a team.
	WaitingFigures
}

// An inboxWaiting is the waiting times for one inbox.
type inboxWaiting struct {
	Inbox string `json:"inbox"` // The inbox's id.
	WaitingFigures
}

// An agentWaiting is the figures of one agent. A reply counts for the agent who wrote it, from
// when they got the conversation. A resolution counts for the assignee at the close.
type agentWaiting struct {
	Agent string `json:"agent"` // The agent's id.
	Name  string `json:"name"`  // The agent's current name.
	Came  int    `json:"came"`  // The number of requests that the agent answered first, or has without a reply.
	replyFigures
}

// An HourWaiting is the waiting times for one hour of the week.
type HourWaiting struct {
	Day  string `json:"day"`  // The day of the week.
	Hour int    `json:"hour"` // The hour of arrival, from 0 to 23.
	WaitingFigures
}

// A dayWaiting is the waiting times for one day.
type dayWaiting struct {
	Date string `json:"date"` // The date, such as `2026-11-21`.
	WaitingFigures
}

// A waitingNowView is a conversation that is still unassigned.
type waitingNowView struct {
	Conversation string           `json:"conversation"` // The conversation's id.
	Since        render.Timestamp `json:"since"`        // When the conversation began to wait.
}

const comparePrevious = "previous"

func (h *Handlers) getWaitingReport(a *rest.API, c *rest.Request) (rest.Response, error) {
	r, err := parseReportRequest(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	q, compare, err := r.parseWaitingQuery(c)
	if err != nil {
		return rest.Response{}, err
	}
	only, isBrief := c.Query["only"]
	if isBrief && only != onlyHours {
		return rest.Response{}, rest.ValidationProblem(strictjson.QueryError("only", "unknown_value", "must be hours, or be left out"))
	}
	compute := func(q report.WaitQuery) report.WaitReport {
		if isBrief {
			return h.shareHourlyWaits(r, q)
		}
		return h.ledger.WaitReport(r.view, q)
	}
	show := waitingRenderer{r.view, q.WithinMs > 0}
	times := compute(q)
	view := waitingReport{reportPeriod: r.periodView, PerAgent: q.PerAgent, waitingGroups: show.groups(times), Hours: []HourWaiting{}, WaitingNow: []waitingNowView{}}
	for _, t := range times.Hours {
		view.Hours = append(view.Hours, HourWaiting{weekdayName(t.Day), t.Hour, show.figures(t.Figures)})
	}
	for _, w := range times.Waiting {
		if row, known := r.view.Conversations.Get(w.Conversation); known { // the ledger can be newer than the view
			view.WaitingNow = append(view.WaitingNow, waitingNowView{string(row.ID), render.FormatTimestamp(w.SinceMs)})
		}
	}
	if compare {
		q.Period = q.Previous(r.nowMs, r.zone)
		view.Previous = &previousWaiting{r.periodOf(q.FromMs, q.ToMs), show.groups(compute(q))}
	}
	return reportResponse(c, r.view, "waiting", view)
}

// maxChartAge is the age up to which viewers share the hourly figures, whose percentiles need every wait of the period.
const maxChartAge = 15 * time.Second

// shareHourlyWaits returns the report without teams, inboxes and agents.
func (h *Handlers) shareHourlyWaits(r reportRequest, q report.WaitQuery) report.WaitReport {
	q.PerAgent = false
	r.period = q.Period
	key := r.sharingKey(fmt.Sprintf("hours %d %d %q %q", q.Clock, q.WithinMs, r.request.Query["tag"], r.request.Query["language"]))
	return rest.ShareResult(r.request, key, maxChartAge, func() report.WaitReport {
		times := h.ledger.WaitReport(r.view, q)
		times.Teams, times.Inboxes = nil, nil
		times.Waiting = slices.Clone(times.Waiting) // the first few would keep the whole backlog in memory
		return times
	})
}

// parseWaitingQuery parses the parameters that only the waiting time report has.
func (r reportRequest) parseWaitingQuery(c *rest.Request) (q report.WaitQuery, compare bool, err error) {
	q = report.WaitQuery{Period: r.period, Zone: r.zone, NowMs: r.nowMs, PerAgent: !r.view.Settings.Reports.HideAgents}
	within, err := c.Query.Number("within_seconds", 1, store.MaxSeconds, 0)
	if err != nil {
		return q, false, err
	}
	q.WithinMs = int64(within) * 1000
	if q.Includes, err = parseTagsAndLanguages(c.Query, r.view); err != nil {
		return q, false, err
	}
	var known bool
	if q.Clock, known = r.view.ClockByName(c.Query["hours"]); !known {
		return q, false, rest.ValidationProblem(strictjson.QueryError("hours", "unknown_schedule", fmt.Sprintf("there is no schedule %q; use always, inbox or a schedule's id", strictjson.TruncateInput(c.Query["hours"]))))
	}
	comparison, compare := c.Query["compare"]
	switch {
	case compare && comparison != comparePrevious:
		err = rest.ValidationProblem(strictjson.QueryError("compare", "unknown_value", fmt.Sprintf("%q is not one of %s", strictjson.TruncateInput(comparison), comparePrevious)))
	case compare && (q.FromMs == 0 || q.FromMs > r.nowMs):
		err = rest.ValidationProblem(strictjson.QueryError("from", "required", "a comparison needs a period that has started; set from to a time in the past"))
	}
	return q, compare, err
}

// A waitingRenderer renders the figures of one request.
type waitingRenderer struct {
	v      *store.State
	within bool // within_seconds was given
}

func (w waitingRenderer) groups(times report.WaitReport) waitingGroups {
	view := waitingGroups{w.figures(times.All), []teamWaiting{}, []inboxWaiting{}, []agentWaiting{}, []dayWaiting{}}
	for _, t := range times.Teams {
		view.Teams = append(view.Teams, teamWaiting{render.TeamIDOrNull(w.v, t.Team), w.figures(t.Figures)})
	}
	for _, t := range times.Inboxes {
		inbox, _ := w.v.Inboxes.Get(t.Inbox)
		view.Inboxes = append(view.Inboxes, inboxWaiting{string(inbox.ID), w.figures(t.Figures)})
	}
	for _, t := range times.Agents {
		agent, _ := w.v.Agents.Get(t.Agent)
		view.Agents = append(view.Agents, agentWaiting{string(agent.ID), agent.Name, t.Arrived, w.replies(t.Figures)})
	}
	slices.SortFunc(view.Agents, func(a, b agentWaiting) int { return strings.Compare(a.Agent, b.Agent) })
	for _, t := range times.Days {
		view.Days = append(view.Days, dayWaiting{t.Date.Format(time.DateOnly), w.figures(t.Figures)})
	}
	return view
}

// weekdayName returns the abbreviation that schedules use, such as "mon".
func weekdayName(day time.Weekday) string { return strings.ToLower(day.String()[:3]) }

func (w waitingRenderer) figures(f report.Figures) WaitingFigures {
	return WaitingFigures{
		Came: f.Arrived, Leads: f.Leads, Returning: f.Returning,
		Waited: w.durationStats(f.Waited), Waiting: f.Waited.Ongoing, Unassigned: f.Unassigned,
		Unanswered: f.Replied.Ongoing, Silent: f.Silent,
		Pending: f.Pending, ClosedBeforeHandoff: f.ClosedBeforeHandoff,
		Abandoned: w.durationStats(f.Abandoned), Bot: w.botFigures(f.Bot), replyFigures: w.replies(f),
	}
}

func (w waitingRenderer) botFigures(f report.BotFigures) *botFigures {
	if f == (report.BotFigures{}) {
		return nil
	}
	return &botFigures{f.Resolved, f.Unanswered, f.HandedOff, w.durationStats(f.Replied)}
}

func (w waitingRenderer) replies(f report.Figures) replyFigures {
	return replyFigures{
		w.durationStats(f.Replied), w.durationStats(f.RepliedLater), w.durationStats(f.Resolved), w.durationStats(f.ToLead),
		viewServiceLevelStats(f.Level), f.SelfReported, f.NotMeasured,
	}
}

func (w waitingRenderer) durationStats(s report.DurationStats) durationStats {
	view := durationStats{Count: s.Count, Ongoing: s.Ongoing}
	if w.within {
		view.Within = &s.Within
	}
	if n := s.Count + s.Ongoing; n > 0 {
		view.Mean, view.Median, view.P95, view.Longest = new(int(math.Round(float64(s.Sum)/float64(n)))), &s.Median, &s.P95, &s.Longest
	}
	return view
}

func viewServiceLevelStats(l report.ServiceLevelStats) serviceLevelStats {
	view := serviceLevelStats{Met: l.Met, Breached: l.Breached, Abandoned: l.Abandoned, NotMeasured: l.NotMeasured}
	if percent, known := l.Percent(); known {
		view.Percent = &percent
	}
	if percent, known := l.TargetPercent(); known {
		view.TargetPercent = &percent
	}
	return view
}
