package manifest

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const viewsManifest = `teams:
  sales: {unassign_on_close: true, auto_assign: false, held_alert_seconds: 600, assignment_message: "Hello {{contact.name}}"}
inboxes:
  sms: {assignment: {mode: rotation, team: sales, bot: robo, set_owner: first_assignee, reassign: supervisors}}
contacts:
  p1: {name: Ann, tags: [vip], fields: {plan: gold}, language: es, region: EU, blocked: true}
views:
  vips: {name: VIPs, team: sales, filter: "tag=vip&status=open", sort: -activity}
`

// TestViewsInFiles checks that views are applied last, because they refer to other resources, and that
// files support every conversation setting of teams, inboxes and contacts.
func TestViewsInFiles(t *testing.T) {
	f, run := startFakeCluster(t)
	want := []string{"PUT /v1/teams/sales", "PUT /v1/inboxes/sms", "PUT /v1/contacts/p1", "PUT /v1/views/vips"}
	if out, err := run(viewsManifest, "apply", "-f", "-"); err != nil || !slices.Equal(f.writes, want) {
		t.Fatalf("%v %v\n%s", err, f.writes, out)
	}
	if out, err := run(viewsManifest, "apply", "-f", "-"); err != nil || len(f.writes) != 0 || out != "Nothing to do: 4 unchanged.\n" {
		t.Errorf("again: %v %v\n%s", err, f.writes, out)
	}
	file, err := run("", "export", "--nouns", "teams,inboxes,contacts,views")
	for _, line := range []string{
		"held_alert_seconds: 600\n", "auto_assign: false\n", `assignment_message: Hello {{contact.name}}`, "bot: robo", "set_owner: first_assignee",
		"reassign: supervisors", "blocked: true\n", "filter: tag=vip&status=open\n", "sort: -activity\n",
	} {
		if !strings.Contains(file, line) {
			t.Errorf("%v, no %q in\n%s", err, line, file)
		}
	}
	if out, err := run(file, "apply", "-f", "-", "--prune"); err != nil || len(f.writes) != 0 || !strings.HasSuffix(out, "Nothing to do: 4 unchanged.\n") {
		t.Errorf("the export: %v %v\n%s", err, f.writes, out)
	}
}

func TestPersonalViewsAreNotExportedOrPruned(t *testing.T) {
	f, run := startFakeCluster(t)
	f.resources["/v1/views/mine2"] = cli.Doc{"id": "mine2", "owner": "ann", "filter": "assignee=ann", "revision": json.Number("3")}
	f.resources["/v1/views/old"] = cli.Doc{"id": "old", "owner": nil, "filter": "status=open", "revision": json.Number("4")}
	if file, err := run("", "export"); err != nil || strings.Contains(file, "mine2") || !strings.Contains(file, "views:\n  old: {") && !strings.Contains(file, "  old:\n") {
		t.Errorf("%v\n%s", err, file)
	}
	if out, err := run("views: {}", "apply", "-f", "-", "--prune"); err != nil || !slices.Equal(f.writes, []string{"DELETE /v1/views/old"}) {
		t.Errorf("%v %v\n%s", err, f.writes, out)
	}
}

// TestInvalidFilterIsReported checks that a filter that lists would reject is reported with its line.
func TestInvalidFilterIsReported(t *testing.T) {
	_, run := startFakeCluster(t)
	for file, message := range map[string]string{
		"views:\n  v: {filter: stauts=open}":        `-:2: view v: filter: invalid filter: stauts: unknown filter; the filters are assignee,`,
		"views:\n  v: {filter: tag=a status=open}":  `is "tag=a status=open": use "status=open&tag=a"`,
		"views:\n  v:\n    filter: [a]":             "must be a string such as",
		"inboxes: {i: {assignment: {reassign: x}}}": "is x: use anyone, supervisors",
	} {
		if _, err := run(file, "apply", "-f", "-"); err == nil || !strings.Contains(err.Error(), message) {
			t.Errorf("%q: %v, want %q", file, err, message)
		}
	}
}
