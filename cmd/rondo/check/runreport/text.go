package runreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

var headlines = map[string]string{Pass: "Passed", Fail: "Failed", Inconclusive: "Inconclusive", DataLoss: "Recovered with data loss"}

// checkTitles names what each checker looks for.
var checkTitles = map[string]string{
	"lost":       "Lost writes",
	"repeated":   "Repeated writes",
	"reordered":  "Reordered writes",
	"responses":  "Wrong responses",
	"rejections": "Ready nodes that kept rejecting",
	"stale":      "Stale reads",
	"ring":       "Turns out of order",
	"time":       "Events out of order",
	"nodes":      "Nodes that disagree",
	"available":  "Ready nodes that kept failing",
	"delivered":  "Missed or wrong webhooks",
	"outage":     "Outages over the limit",
	"readable":   "Unreadable records",
	"offers":     "Conflicting offers",
	"batches":    "Batches out of order",
	"events":     "Broken event streams",
	"leaders":    "Terms with two leaders",
	"snapshots":  "Snapshots out of order",
	"servers":    "Crashes and failed recoveries",
	"register":   "Non-linearizable registers",
	"append":     "Non-linearizable lists",
	"etags":      "Wrong ETags",
	"patches":    "Overwritten patches",
	"timers":     "Early, repeated or missed timers",
	"verify":     "Wrong decisions",
}

// FormatTime formats a time since the start as M:SS or H:MM:SS.
func FormatTime(us int64) string {
	s := max(us, 0) / 1e6
	if s >= 3600 {
		return fmt.Sprintf("%d:%02d:%02d", s/3600, s/60%60, s%60)
	}
	return fmt.Sprintf("%d:%02d", s/60, s%60)
}

func formatLength(us int64) string {
	switch {
	case us < 10e3:
		return fmt.Sprintf("%.1f ms", float64(us)/1e3)
	case us < 1e6:
		return fmt.Sprintf("%d ms", us/1e3)
	case us < 100e6:
		return fmt.Sprintf("%.1f s", float64(us)/1e6)
	}
	return fmt.Sprintf("%.1f min", float64(us)/60e6)
}

func formatOutage(o checker.Outage) string {
	if o.Ongoing {
		return "over " + formatLength(o.LengthUs())
	}
	return formatLength(o.LengthUs())
}

func describeFault(f history.Fault) string {
	if len(f.Nodes) == 0 {
		return f.Description
	}
	return f.Description + " (" + strings.Join(f.Nodes, ", ") + ")"
}

func describeRecovery(r checker.Recovery) string {
	rpo := "unknown"
	switch {
	case r.RPO == nil:
	case r.RPO.WritesLost == 0:
		rpo = "0 (no write lost)"
	default:
		rpo = fmt.Sprintf("%s (writes lost: %d)", formatLength(r.RPO.LengthUs), r.RPO.WritesLost)
	}
	return fmt.Sprintf("Restore or site failover: RPO %s, RTO %s.", rpo, formatOutage(r.RTO))
}

// requestNames names the kinds of operation whose own name does not say enough.
var requestNames = map[string]string{
	history.Open:    "new conversations",
	history.Message: "messages",
	history.Form:    "forms",
	history.Read:    "reads",
	history.Stale:   "stale reads",
}

// describeRejections returns one sentence for each error, however many nodes and kinds of request had it.
func describeRejections(all []checker.LastingRejection) (sentences []string) {
	byError := map[string][]checker.LastingRejection{}
	for _, r := range all {
		byError[r.Error] = append(byError[r.Error], r)
	}
	for _, cause := range slices.Sorted(maps.Keys(byError)) {
		var nodes, kinds []string
		var longest checker.Outage
		for _, r := range byError[cause] {
			nodes = append(nodes, r.Node)
			kinds = append(kinds, cmp.Or(requestNames[r.Kind], r.Kind+" requests"))
			if r.LengthUs() > longest.LengthUs() {
				longest = r.Outage
			}
		}
		sentences = append(sentences, fmt.Sprintf("From %s, %s rejected %s for %s: %s.",
			FormatTime(longest.BeginUs), joinDistinct(nodes), joinDistinct(kinds), formatOutage(longest), cause))
	}
	return sentences
}

func joinDistinct(words []string) string {
	return english.WordSeries(slices.Compact(slices.Sorted(slices.Values(words))), "and")
}

func describeOutage(o checker.Outage) string {
	if o.LengthUs() == 0 {
		return "none"
	}
	return formatOutage(o)
}

func (r *Report) summarize(void []string) (sentences []string) {
	var found []string
	for _, c := range r.Checks {
		if c.Result == Fail {
			title := r.checkTitle(c)
			found = append(found, strings.ToLower(title[:1])+title[1:])
		}
	}
	if len(found) > 0 {
		sentences = append(sentences, "Found "+strings.Join(found, ", ")+".")
	}
	if r.Verdict == Pass {
		sentences = append(sentences, "No acknowledged write was lost, repeated or reordered.")
	}
	sentences = append(sentences, describeRejections(r.Rejections)...)
	for _, reason := range void {
		sentences = append(sentences, strings.ToUpper(reason[:1])+reason[1:]+".")
	}
	for _, recovery := range r.Recoveries {
		sentences = append(sentences, describeRecovery(recovery))
	}
	if r.Verdict == Pass && !r.FailureObserved {
		sentences = append(sentences, "Nothing failed during this run and the leader never changed, so it did not test failover.")
	}
	return sentences
}

func (r *Report) checkTitle(c Check) string {
	if c.Name == "lost" && len(r.Recoveries) > 0 {
		return "Lost writes outside the RPO"
	}
	return cmp.Or(checkTitles[c.Name], c.Name)
}

func (c Check) describeResult() string {
	switch c.Result {
	case Pass:
		return "none"
	case Fail:
		return fmt.Sprintf("%d found", c.Violations)
	}
	return "not checked"
}

func (n *Node) describe() string {
	parts := []string{fmt.Sprintf("%d requests", n.Requests)}
	if n.Requests == 1 {
		parts[0] = "1 request"
	}
	if n.MedianUs > 0 {
		parts = append(parts, fmt.Sprintf("writes: median %s, p99 %s", formatLength(n.MedianUs), formatLength(n.P99Us)))
	}
	var causes []string
	for _, cause := range slices.Sorted(maps.Keys(n.Errors)) {
		causes = append(causes, fmt.Sprintf("%s (%d)", cause, n.Errors[cause]))
	}
	parts = append(parts, "errors: "+cmp.Or(strings.Join(causes, ", "), "none"))
	if n.ReadyButFailed > 0 {
		parts = append(parts, fmt.Sprintf("ready but failed in %d of %d probes", n.ReadyButFailed, len(n.probes)))
	}
	return strings.Join(parts, "; ")
}

type headlineFigure struct{ Name, Value string }

func (r *Report) figures() []headlineFigure {
	lost := "unknown"
	if r.WritesLost != nil {
		lost = strconv.Itoa(*r.WritesLost)
	}
	return []headlineFigure{
		{"Writes acknowledged", strconv.Itoa(r.Writes)},
		{"Writes lost", lost},
		{"Longest outage", describeOutage(r.LongestOutage)},
		{"Leader changes", strconv.Itoa(r.LeaderChanges)},
	}
}

// Text returns the report for a terminal. The verdict comes last.
func (r *Report) Text() string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, c := range r.Checks {
		fmt.Fprintf(w, "%s\t%s\t%s\n", r.checkTitle(c), c.describeResult(), c.Detail)
		for _, example := range c.Examples[:min(3, len(c.Examples))] {
			fmt.Fprintf(w, "\t\t- %s\n", example)
		}
	}
	fmt.Fprintln(w)
	for _, n := range r.Nodes {
		fmt.Fprintf(w, "%s\t%s\n", n.Name, n.describe())
	}
	fmt.Fprintln(w)
	for _, f := range r.Faults {
		fmt.Fprintf(w, "%s\t%s\toutage: %s\n", FormatTime(f.BeginUs), f.Label, describeOutage(f.Outage))
	}
	if len(r.Faults) > 0 {
		fmt.Fprintln(w)
	}
	for _, f := range r.figures() {
		fmt.Fprintf(w, "%s\t%s\n", f.Name, f.Value)
	}
	fmt.Fprintf(w, "\n%s\n\n%s. %s\n", strings.Join(r.Notes, "\n"), headlines[r.Verdict], strings.Join(r.Summary, "\n"))
	_ = w.Flush() // a strings.Builder does not fail
	return text.String()
}

// A timelineRow is one event of the run.
type timelineRow struct {
	atUs            int64
	At, Clock, Text string
	Fault           int // its number, from 1; 0 for other rows
}

// maxStateRows limits the timeline's rows about one node's health. Its plot shows them all.
const maxStateRows = 20

func (r *Report) timeline() (rows []timelineRow) {
	add := func(atUs int64, fault int, text string) {
		rows = append(rows, timelineRow{atUs, FormatTime(atUs), r.wallClock(atUs), text, fault})
	}
	for i, f := range r.Faults {
		text := f.Label
		if f.EndUs > f.BeginUs {
			text += ", for " + formatLength(f.EndUs-f.BeginUs)
		}
		add(f.BeginUs, i+1, text+"; outage: "+describeOutage(f.Outage))
	}
	for _, t := range r.Leaders {
		add(t.AtUs, 0, fmt.Sprintf("%s is the leader (term %d)", t.Leader, t.Term))
	}
	for _, n := range r.Nodes {
		periods := slices.DeleteFunc(r.healthPeriods(&n), func(p period) bool { return p.state == stateReady })
		slices.SortStableFunc(periods, func(a, b period) int { return cmp.Compare(b.endUs-b.beginUs, a.endUs-a.beginUs) })
		for _, p := range periods[:min(len(periods), maxStateRows)] {
			length := "for " + formatLength(p.endUs-p.beginUs)
			if p.endUs == r.LengthUs {
				length = "until the end"
			}
			add(p.beginUs, 0, fmt.Sprintf("%s is %s, %s", n.Name, stateNames[p.state], length))
		}
	}
	if r.LongestOutage.LengthUs() > 0 {
		add(r.LongestOutage.BeginUs, 0, "Longest outage: no new conversation or message is accepted for "+formatOutage(r.LongestOutage))
	}
	for _, recovery := range r.Recoveries {
		add(recovery.RTO.EndUs, 0, describeRecovery(recovery))
	}
	slices.SortStableFunc(rows, func(a, b timelineRow) int { return cmp.Compare(a.atUs, b.atUs) })
	return rows
}
