// Package explain renders events and decisions as English text. TimelineEntry returns the one-line
// timeline entry of an event. Decision and Preview return the full explanation of a decision.
// DescribeOutcome returns the sentence for the response to a write.
// Changes and DescribeChanges describe revisions.
//
// The package makes no decisions and reads no clock: the same state and record always give the
// same text. The wording may change in any release, so programs should read the fields of a
// decision instead.
//
// For timelines, read event_entry.go and timeline.go. For explanations, read decision.go (sentence
// order), decision_texts.go (templates) and placeholders.go (placeholders), then trigger.go (triggers),
// rule_matches.go (rules), turn.go, fallback.go and skipped.go (skipped agents). diff.go compares
// revisions.
package explain

import (
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// Times are in UTC, as everywhere in the API. Seconds are shown so that decisions can be
// compared.
const (
	dayLayout  = "2006-01-02"
	timeLayout = "15:04:05"
)

func toTime(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

// FormatTime formats the timestamp that precedes a timeline entry.
func FormatTime(ms int64) string { return formatTimestamp(ms) }

// formatTimestamp formats a full date and time.
func formatTimestamp(ms int64) string { return toTime(ms).Format(dayLayout+" "+timeLayout) + " UTC" }

// formatRelativeTo formats ms, omitting the date if it is the same as that of nowMs.
func formatRelativeTo(ms, nowMs int64) string {
	t := toTime(ms)
	if t.Format(dayLayout) == toTime(nowMs).Format(dayLayout) {
		return t.Format("15:04")
	}
	return t.Format(dayLayout + " 15:04")
}

const hiddenAgentName = "a hidden agent"

// agentName returns an agent's name, followed by the id if another agent has the same name.
func agentName(v *store.State, h store.AgentHandle) string {
	if h == store.HiddenAgent {
		return hiddenAgentName
	}
	row, ok := v.Agents.Get(h)
	if !ok {
		return "nobody"
	}
	for other := range v.Agents.ByName(string(row.SortKey), 0, false) {
		if other.SortKey != row.SortKey {
			break
		}
		if other.Handle != row.Handle && other.Name == row.Name {
			return isolateBidi(row.Name) + " (" + string(row.ID) + ")"
		}
	}
	return isolateBidi(row.Name)
}

// ActorName returns the display name of a principal. If begins is true, the result is capitalised to
// start a sentence; an agent's name is never altered.
func ActorName(v *store.State, principal string, begins bool) string {
	kind, name, _ := strings.Cut(principal, ":")
	phrase := kind + " " + name
	switch {
	case kind == "agent":
		if row, ok := v.Agents.ByID(store.AgentID(name)); ok {
			return agentName(v, row.Handle)
		}
		phrase = "agent " + name
	case kind == "rule":
		phrase = ruleName(v, store.RuleID(name))
	case principal == "system:anonymous":
		phrase = "an anonymous caller"
	case principal == "system:timer":
		phrase = "the system"
	case principal == "system:inactivity":
		phrase = "the inactivity policy"
	case principal == "":
		phrase = "someone"
	}
	if begins {
		phrase = capitalize(phrase)
	}
	return phrase
}

// capitalize upper-cases the first letter of s, which must be ASCII.
func capitalize(s string) string {
	if s == "" {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// humanizeValue renders an API value that has no text here, such as one written by a newer version.
func humanizeValue(word string) string { return strings.ReplaceAll(word, "_", " ") }
