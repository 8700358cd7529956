package reports

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/query/report"
)

// waitingColumns are the columns of the waiting time report. Spreadsheets refer to them by
// position, so new ones go at the end.
var waitingColumns = slices.Concat(
	[]string{"by", "key", "came"}, durationColumns("waited"), []string{"waiting", "unassigned"}, durationColumns("first_reply"),
	[]string{"unanswered", "silent", "pending"}, durationColumns("next_reply"), []string{"next_reply_ongoing"}, durationColumns("resolution"), levelColumns,
	[]string{"leads", "returning", "waited_mean_seconds", "first_reply_mean_seconds", "next_reply_mean_seconds", "resolution_mean_seconds",
		"waited_within", "first_reply_within", "next_reply_within", "resolution_within", "period"},
	durationColumns("speed_to_lead"), []string{"speed_to_lead_mean_seconds", "speed_to_lead_within"},
	durationColumns("abandoned"), []string{"abandoned_mean_seconds", "abandoned_within", "service_level_abandoned", "self_reported"},
	[]string{"not_measured", "closed_before_handoff", "bot_resolved", "bot_closed_unanswered", "bot_handed_off"},
	durationColumns("bot_wait_after_handoff"), []string{"bot_wait_after_handoff_mean_seconds", "bot_wait_after_handoff_within"})

var levelColumns = []string{"service_level_met", "service_level_breached", "service_level_percent", "service_level_target_percent"}

func durationColumns(name string) []string {
	return []string{name, name + "_median_seconds", name + "_p95_seconds", name + "_longest_seconds"}
}

// table has one row per group. The column "by" names the grouping, and "key" the group.
func (r waitingReport) table() report.Table {
	t := report.Table{Columns: waitingColumns, Rows: r.rows("current", r.Hours)}
	if r.Previous != nil {
		t.Rows = append(t.Rows, r.Previous.rows("previous", nil)...)
	}
	return t
}

func (g waitingGroups) rows(period string, hours []HourWaiting) (rows [][]any) {
	add := func(by, key string, f WaitingFigures) {
		rows = append(rows, slices.Concat([]any{by, key}, f.cells(by == "agent"), []any{period}, f.ToLead.cells(), []any{csvCell(f.ToLead.Mean), csvCell(f.ToLead.Within)},
			f.Abandoned.cells(), []any{csvCell(f.Abandoned.Mean), csvCell(f.Abandoned.Within), f.Level.Abandoned, f.SelfReported, f.NotMeasured},
			[]any{f.ClosedBeforeHandoff}, cmp.Or(f.Bot, &botFigures{}).cells()))
	}
	add("all", "", g.All)
	for _, f := range g.Teams {
		add("team", StringOrEmpty(f.Team), f.WaitingFigures)
	}
	for _, f := range g.Inboxes {
		add("inbox", f.Inbox, f.WaitingFigures)
	}
	for _, f := range hours {
		add("hour", fmt.Sprintf("%s %02d:00", f.Day, f.Hour), f.WaitingFigures)
	}
	for _, f := range g.Days {
		add("day", f.Date, f.WaitingFigures)
	}
	for _, f := range g.Agents {
		add("agent", f.Agent, WaitingFigures{Came: f.Came, Unanswered: f.FirstReply.Ongoing, replyFigures: f.replyFigures})
	}
	return rows
}

// cells returns the figures in the order of waitingColumns. Those that do not apply to an agent
// are empty in an agent's row.
func (f WaitingFigures) cells(ofAgent bool) []any {
	shared := func(cells ...any) []any {
		if ofAgent {
			return slices.Repeat([]any{""}, len(cells))
		}
		return cells
	}
	return slices.Concat([]any{f.Came}, shared(f.Waited.cells()...), shared(f.Waiting, f.Unassigned), f.FirstReply.cells(),
		[]any{f.Unanswered}, shared(f.Silent, f.Pending), f.NextReply.cells(), []any{f.NextReply.Ongoing}, f.Resolution.cells(), f.Level.cells(),
		shared(f.Leads, f.Returning), []any{csvCell(f.Waited.Mean), csvCell(f.FirstReply.Mean), csvCell(f.NextReply.Mean), csvCell(f.Resolution.Mean),
			csvCell(f.Waited.Within), csvCell(f.FirstReply.Within), csvCell(f.NextReply.Within), csvCell(f.Resolution.Within)})
}

func (f durationStats) cells() []any {
	return []any{f.Count, csvCell(f.Median), csvCell(f.P95), csvCell(f.Longest)}
}

func (f *botFigures) cells() []any {
	counts := []any{f.Resolved, f.ClosedUnanswered, f.HandedOff}
	return slices.Concat(counts, f.Wait.cells(), []any{csvCell(f.Wait.Mean), csvCell(f.Wait.Within)})
}

func (f serviceLevelStats) cells() []any {
	return []any{f.Met, f.Breached, csvCell(f.Percent), csvCell(f.TargetPercent)}
}

// csvCell returns a number as a CSV cell, which is empty for null.
func csvCell[N int | float64](n *N) any {
	if n == nil {
		return ""
	}
	return *n
}

// StringOrEmpty returns *s, or "" if s is nil.
func StringOrEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
