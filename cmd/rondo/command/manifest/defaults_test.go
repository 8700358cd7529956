package manifest

import (
	"strings"
	"testing"
)

func TestExactKeepsWhatHasItsDefaultOnlyAtCreation(t *testing.T) {
	const template = `
agents: {ana: {}}
teams: {sales: {members: [{agent: ana}]}}
schedules: {office: {zone: UTC, weekly: [{days: [mon], from: "09:00", to: "17:00"}]}}
inboxes:
  claims: {assignment: {team: sales, hours: office ASSIGNMENT}}
  web: {assignment: {TEAM}}
rules:
  night: {state: published, on: {on: conversation_opened, inbox: claims}, steps: [{assign: {team: sales}}] HOURS}
`
	stated := strings.NewReplacer("TEAM", "team: sales", " HOURS", ", office_hours: ignore",
		" ASSIGNMENT", ", mode: manual, forms: rules, outside_hours: wait, reply_goes_to: inbox, allow_unassigned_forms: true").Replace(template)
	omitted := strings.NewReplacer("TEAM", "", " HOURS", "", " ASSIGNMENT", "").Replace(template)
	kept := []string{
		"inboxes/claims /assignment/mode manual", "inboxes/claims /assignment/forms rules", "inboxes/claims /assignment/outside_hours wait",
		"inboxes/claims /assignment/reply_goes_to inbox", "rules/night /live/office_hours ignore",
		"inboxes/web /assignment/mode rotation", "inboxes/web /assignment/team sales",
		"inboxes/claims /assignment/allow_unassigned_forms true",
	}
	n := startNode(t)
	n.apply(stated)
	n.wantSettled(omitted, "--exact")
	n.apply(strings.Replace(omitted, "team: sales}}]", "team: sales, only_available: true}}]", 1), "--exact")
	n.wantValues(kept...)

	rebuilt := startNode(t)
	rebuilt.apply(n.exportAll())
	rebuilt.wantValues(kept...)

	const reset = "inboxes: {claims: {assignment: {team: sales, mode: null, forms: null}}}"
	n.apply(reset)
	n.wantValues("inboxes/claims /assignment/mode rotation", "inboxes/claims /assignment/forms assign")
	n.wantSettled(reset)
}

func TestNotifierKeepsItsDefault(t *testing.T) {
	const bare, german = "connectors: {chat: {kind: slack}}", "connectors: {chat: {kind: slack, settings: {language: de}}}"
	n := startNode(t)
	for _, file := range []string{bare, german, bare} {
		n.apply(file, "--exact")
		n.wantValues("connectors/chat /settings/notify work")
		n.wantSettled(file)
		n.wantSettled(file, "--exact")
	}

	n.mustSend(`PATCH /v1/connectors/chat {"settings":{"notify":null}}`) // as an earlier release has stored it
	export := n.exportAll()
	n.wantSettled(export, "--exact")
	rebuilt := startNode(t)
	rebuilt.apply(export)
	rebuilt.wantValues("connectors/chat /settings/notify chosen")
}

func TestEmptySectionResetsNoKeptField(t *testing.T) {
	n := startNode(t)
	n.apply("teams: {sales: {}}\ninboxes: {web: {assignment: {team: sales, forms: rules}}}")
	n.wantSettled("inboxes: {web: {assignment: null}}", "--exact")
}
