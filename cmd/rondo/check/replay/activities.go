package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
)

// NoActivity is the activity name for a log that does not record when cases are closed, or when
// they are taken.
const NoActivity = "none"

// canonicalActivity returns the format's spelling of activity if it matches the closing or taking
// activity, ignoring case.
func (f Format) canonicalActivity(activity string) string {
	for _, configured := range []string{f.Closed, f.Taken} {
		if strings.EqualFold(activity, configured) || sheet.NormalizeName(activity) == sheet.NormalizeName(configured) && sheet.NormalizeName(configured) != "" {
			return configured
		}
	}
	return activity
}

// CheckActivities rejects a log in which no case is closed, because every case would stay open
// forever. The taking activity is required only if the user named it in requested. says summarises
// the result for the user.
func (l *Log) CheckActivities(requested Format) (message string, err error) {
	events := map[string]int{}
	for _, e := range l.Events {
		events[e.Activity]++
	}
	closed, taken := l.Format.Closed, l.Format.Taken
	switch {
	case events[closed] > 0:
		message = fmt.Sprintf("closed by %q (%s)", closed, humanize.Comma(int64(events[closed])))
	case closed == NoActivity:
		message = "no closing activity"
	default:
		return "", cli.UsageErrorf("no case is closed by %q: set --closed-activity to the activity that closes a case (or %s); the log has: %s", closed, NoActivity, formatActivities(events))
	}
	switch {
	case events[taken] > 0:
		return message + fmt.Sprintf(", taken by %q (%s)", taken, humanize.Comma(int64(events[taken]))), nil
	case taken == NoActivity:
		return message + ", no taking activity", nil
	case requested.Taken != "":
		return "", cli.UsageErrorf("no case is taken by %q: set --taken-activity to the activity that takes a case (or %s); the log has: %s", taken, NoActivity, formatActivities(events))
	default:
		return message + fmt.Sprintf("; no case is taken by %q, so the original assignments are unknown: set --taken-activity; the log has: %s", taken, formatActivities(events)), nil
	}
}

// formatActivities formats the activities of a log, most frequent first.
func formatActivities(events map[string]int) string {
	const peak = 20
	names := slices.SortedFunc(maps.Keys(events), func(a, b string) int { return cmp.Or(cmp.Compare(events[b], events[a]), cmp.Compare(a, b)) })
	list := make([]string, 0, peak+1)
	for i, name := range names {
		if i == peak {
			list = append(list, fmt.Sprintf("and %d more", len(names)-peak))
			break
		}
		list = append(list, fmt.Sprintf("%q (%s)", name, humanize.Comma(int64(events[name]))))
	}
	return strings.Join(list, ", ")
}
