package tidy

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	runbook    = "httpapi/manual/runbook.md"
	alertRules = "deploy/monitoring/alerts.yml"

	// messageTable begins a table whose first column quotes log messages and status texts.
	messageTable = "| Message |"
)

// checkRunbook requires a runbook entry with numbered steps for every alert. It also reports
// entries for alerts and messages that do not exist.
func checkRunbook(t *sourceTree) []finding {
	return slices.Concat(checkAlertEntries(t), checkAlertSteps(t), checkQuotedMessages(t))
}

var alertRule = regexp.MustCompile(`^\s*- alert: (\w+)`)

// checkAlertEntries compares the alert rules with the runbook's "Alerts:" lines.
func checkAlertEntries(t *sourceTree) (found []finding) {
	var listed []runbookRow
	for i, text := range sourceLines(t, runbook) {
		if strings.HasPrefix(text, "Alerts: ") {
			listed = append(listed, parseRunbookRows(text, i+1)...)
		}
	}
	defined := map[string]bool{}
	for i, text := range sourceLines(t, alertRules) {
		if match := alertRule.FindStringSubmatch(text); match != nil {
			defined[match[1]] = true
			if !slices.ContainsFunc(listed, func(row runbookRow) bool { return row.text == match[1] }) {
				found = append(found, finding{alertRules, i + 1, runbook + ` needs an "Alerts:" line with ` + match[1]})
			}
		}
	}
	for _, row := range listed {
		if !defined[row.text] {
			found = append(found, finding{runbook, row.line, "there is no such alert: " + row.text})
		}
	}
	return found
}

// checkAlertSteps requires a numbered list between each "Alerts:" line and the next heading.
func checkAlertSteps(t *sourceTree) (found []finding) {
	lines := sourceLines(t, runbook)
	for i, text := range lines {
		if !strings.HasPrefix(text, "Alerts: ") {
			continue
		}
		section, _, _ := strings.Cut(strings.Join(lines[i:], "\n"), "\n## ")
		if !strings.Contains(section, "\n1. ") {
			found = append(found, finding{runbook, i + 1, "add numbered steps for these alerts"})
		}
	}
	return found
}

// checkQuotedMessages requires that each quoted message is a logged warning or error, or that one
// production file contains all its fixed parts: status texts are assembled at run time. It also
// reports log calls whose message is not constant.
func checkQuotedMessages(t *sourceTree) []finding {
	logged, found := logMessages(t)
	code := t.goFiles(func(f *sourceFile) bool { return f.isProduction() })
	for _, row := range runbookRows(t) {
		if !slices.ContainsFunc(logged, func(s logMessage) bool { return row.pattern.MatchString(s.text) }) &&
			!slices.ContainsFunc(code, func(f *sourceFile) bool { return containsFixedParts(f.source, row.text) }) {
			found = append(found, finding{runbook, row.line, "no code produces this message: " + row.text})
		}
	}
	return found
}

func containsFixedParts(source []byte, text string) bool {
	for part := range strings.SplitSeq(text, "…") {
		if !bytes.Contains(source, []byte(strings.TrimSpace(part))) {
			return false
		}
	}
	return true
}

// A runbookRow is one quoted text in the runbook. "…" stands for the parts that vary.
type runbookRow struct {
	line    int
	text    string
	pattern *regexp.Regexp
}

// runbookRows returns the texts in the first column of the message tables.
func runbookRows(t *sourceTree) (rows []runbookRow) {
	inTable := false
	for i, text := range sourceLines(t, runbook) {
		inTable = strings.HasPrefix(text, messageTable) || inTable && strings.HasPrefix(text, "|")
		if first, _, _ := strings.Cut(text, " | "); inTable {
			rows = append(rows, parseRunbookRows(first, i+1)...)
		}
	}
	return rows
}

func parseRunbookRows(text string, line int) (rows []runbookRow) {
	for _, span := range codeSpan.FindAllString(text, -1) {
		span = strings.Trim(span, "`")
		rows = append(rows, runbookRow{line, span, compileRunbookPattern(span)})
	}
	return rows
}

func sourceLines(t *sourceTree, path string) []string {
	for _, f := range t.files {
		if f.path == path {
			return strings.Split(string(f.source), "\n")
		}
	}
	return nil
}

// compileRunbookPattern compiles a runbook entry, in which "…" matches anything.
func compileRunbookPattern(span string) *regexp.Regexp {
	parts := strings.Split(span, "…")
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	return regexp.MustCompile(`(?s)^` + strings.Join(parts, ".*") + `$`)
}

func TestCheckRunbook(t *testing.T) {
	const (
		// The sample declares its own package hclog, so that it needs no import.
		warns  = "package hclog\n\ntype Logger interface{ Warn(string) }\n\nfunc f(l Logger) { l.Warn(\"the disk is full\") }\n"
		status = "package cluster\n\nconst text = \"lag of %d entries\"\n"
		alert  = "rules:\n  - alert: RondoDown\n"
	)
	const entry, steps = "Alerts: `RondoDown`\n", "\n1. Start the node.\n"
	table := func(message string) string {
		return messageTable + " Action |\n|---|---|\n| `" + message + "` | Wait. |\n"
	}
	wantFindings(t, checkRunbook, []ruleCase{
		{"a warning without a row", map[string]string{"hclog/a.go": warns, runbook: ""}, ""},
		{"a log row", map[string]string{"hclog/a.go": warns, runbook: table("the disk is …")}, ""},
		{"a stale log row", singleFile(runbook, table("the disk is full")), "no code produces this"},
		{"a status text without a row", map[string]string{"cluster/a.go": status, runbook: ""}, ""},
		{"a status row", map[string]string{"cluster/a.go": status, runbook: table("lag of … entries")}, ""},
		{"a stale status row", map[string]string{"cluster/a.go": status, runbook: table("lag of … bytes")}, "no code produces this"},
		{"an alert without an entry", map[string]string{alertRules: alert, runbook: ""}, "line with RondoDown"},
		{"an alert with an entry", map[string]string{alertRules: alert, runbook: entry + steps}, ""},
		{"an alert without steps", map[string]string{alertRules: alert, runbook: entry + "\n## Next\n" + steps}, "add numbered steps"},
		{"a stale alert entry", singleFile(runbook, entry+steps), "no such alert"},
	})
}
