package manifest

import (
	"strings"
	"testing"
)

const calendarTeams = "agents: {ana: {}, ben: {}}\nteams: {t: {members: [{agent: ana}, {agent: ben}]}, other: {}}\n"

const calendarFile = calendarTeams + `calendars:
  t:
    url_from: env:FEED
    zone: Europe/Berlin
    corrections: {include: [kur], exclude: [fair], spellings: [{agent: ana, name: AB}, {agent: ben, name: BC}]}
`

func startNodeWithCalendar(t *testing.T) *testNode {
	n := startNode(t)
	t.Setenv("FEED", strings.Replace(n.feedURL(), "//", "//hr:hunter2@", 1))
	if out := n.apply(calendarFile); strings.Contains(out, "hunter2") {
		t.Errorf("apply prints the password:\n%s", out)
	}
	t.Setenv("FEED", "")
	return n
}

func TestCalendarIsExportedWithoutItsURL(t *testing.T) {
	n := startNodeWithCalendar(t)
	n.wantSettled(calendarFile, "--exact", "--prune")
	file := n.export()
	for text, want := range map[string]bool{"env:CALENDAR_T_URL": true, "name: AB": true, "hunter2": false, "leave.ics": false} {
		if strings.Contains(file, text) != want {
			t.Errorf("the export has %q: got %t, want %t\n%s", text, !want, want, file)
		}
	}
	wantFaithfulCopy(t, n).wantValues("teams/t/calendar /corrections/exclude/0 fair", "teams/other/calendar /host -")
}

func TestApplyChangesAndPrunesCalendars(t *testing.T) {
	n := startNodeWithCalendar(t)
	n.apply("calendars: {t: {corrections: {exclude: [visit]}}}")
	n.wantValues("teams/t/calendar /corrections/exclude/0 visit", "teams/t/calendar /corrections/include/0 kur")
	n.apply("calendars: {t: {zone: UTC}}", "--exact")
	n.wantValues("teams/t/calendar /corrections/include []", "teams/t/calendar /corrections/spellings []")
	n.apply(calendarTeams, "--exact", "--prune") // an earlier release's export has no such section
	n.wantValues("teams/t/calendar /zone UTC")
	n.apply("calendars: {}", "--prune")
	n.wantValues("teams/t/calendar /host -")
}

func TestApplyLeavesOutTheSpellingOfADeletedAgent(t *testing.T) {
	n := startNodeWithCalendar(t)
	n.mustSend("DELETE /v1/agents/ana")
	n.apply(strings.Replace(calendarFile, "BC", "Benny", 1))
	n.wantValues("teams/t/calendar /corrections/spellings [map[agent:ben name:Benny]]")
}

func TestApplyRejectsAnIncompleteCalendar(t *testing.T) {
	n := startNode(t)
	for calendar, want := range map[string]string{
		"{zone: UTC}":                        "url_from: required for a new calendar",
		"{zone: UTC, url_from: env:NO_FEED}": "NO_FEED is empty",
		"{}":                                 "zone: a time zone is required",
		"{url: secret}":                      "url: unknown field",
		"{corrections: {spellings: [AB]}}":   "must be {agent: ID, name: NAME}",
	} {
		_, err := n.run(calendarTeams+"calendars: {t: "+calendar+"}", "apply", "-f", "-")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", calendar, err, want)
		}
	}
}
