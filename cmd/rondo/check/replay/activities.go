package replay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
)

// NoActivity is the activity name for a log that does not record when cases are closed, or when
// they are taken.
const NoActivity = "none"

// settled returns the format's spelling of activity if it matches the closing or taking
// activity, ignoring case.
func (f Format) settled(activity string) string {
	for _, ours := range []string{f.Closed, f.Taken} {
		if strings.EqualFold(activity, ours) || sheet.Plain(activity) == sheet.Plain(ours) && sheet.Plain(ours) != "" {
			return ours
		}
	}
	return activity
}

// CheckActivities rejects a log in which no case is closed, because every case would stay open
// forever. The taking activity is required only if the user named it in asked. says summarises
// the result for the user.
func (l *Log) CheckActivities(asked Format) (says string, err error) {
	events := map[string]int{}
	for _, e := range l.Events {
		events[e.Activity]++
	}
	closed, taken := l.Format.Closed, l.Format.Taken
	switch {
	case events[closed] > 0:
		says = fmt.Sprintf("closed by %q (%s)", closed, thousands(int64(events[closed])))
	case closed == NoActivity:
		says = "no closing activity"
	default:
		return "", cli.Usage("no case is closed by %q: set --closed-activity to the activity that closes a case (or %s); the log has: %s", closed, NoActivity, listed(events))
	}
	switch {
	case events[taken] > 0:
		return says + fmt.Sprintf(", taken by %q (%s)", taken, thousands(int64(events[taken]))), nil
	case taken == NoActivity:
		return says + ", no taking activity", nil
	case asked.Taken != "":
		return "", cli.Usage("no case is taken by %q: set --taken-activity to the activity that takes a case (or %s); the log has: %s", taken, NoActivity, listed(events))
	default:
		return says + fmt.Sprintf("; no case is taken by %q, so the original assignments are unknown: set --taken-activity; the log has: %s", taken, listed(events)), nil
	}
}

// listed formats the activities of a log, most frequent first.
func listed(events map[string]int) string {
	const most = 20
	names := slices.SortedFunc(maps.Keys(events), func(a, b string) int { return cmp.Or(cmp.Compare(events[b], events[a]), cmp.Compare(a, b)) })
	list := make([]string, 0, most+1)
	for i, name := range names {
		if i == most {
			list = append(list, fmt.Sprintf("and %d more", len(names)-most))
			break
		}
		list = append(list, fmt.Sprintf("%q (%s)", name, thousands(int64(events[name]))))
	}
	return strings.Join(list, ", ")
}
