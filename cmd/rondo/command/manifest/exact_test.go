package manifest

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/tier"
)

// apply applies a file, and returns its standard output.
func (n *testNode) apply(file string, flags ...string) string {
	n.t.Helper()
	return n.mustRun(file, append([]string{"apply", "-f", "-"}, flags...)...)
}

// wantSettled checks that applying a file again would change nothing.
func (n *testNode) wantSettled(file string, flags ...string) {
	n.t.Helper()
	if out, err := n.run(file, append([]string{"apply", "-f", "-", "--dry-run"}, flags...)...); err != nil {
		n.t.Errorf("the second run: got %v, want nothing to do\n%s", err, out)
	}
}

// wantValues checks fields, each given as "PATH POINTER VALUE".
func (n *testNode) wantValues(checks ...string) {
	n.t.Helper()
	for _, check := range checks {
		parts := strings.SplitN(check, " ", 3)
		var view cli.Doc
		if _, err := n.client.Do(n.t.Context(), "GET", "/v1/"+parts[0], nil, &view); err != nil {
			n.t.Fatalf("%s: %v", check, err)
		}
		value, _ := cli.Get(view, parts[1])
		if got := fmt.Sprint(value); got != parts[2] && cli.FormatValue(value) != parts[2] {
			n.t.Errorf("%s %s: got %s, want %s", parts[0], parts[1], got, parts[2])
		}
	}
}

// wantRemarks checks that standard error has each text, or lacks it if it starts with "!".
func (n *testNode) wantRemarks(texts ...string) {
	n.t.Helper()
	for _, text := range texts {
		if text, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(n.stderr.String(), text) == isUnwanted {
			n.t.Errorf("standard error has %q: got %t, want %t\n%s", text, isUnwanted, !isUnwanted, n.stderr.String())
		}
	}
}

// exportAll returns a plain export, followed by the sections that it omits.
func (n *testNode) exportAll() string {
	return n.export() + "---\n" + n.export("--nouns", "contacts,regions")
}

// An exportedField names one field of one resource.
type exportedField struct {
	resource reference
	pointer  string
}

func parseExport(file string) (values map[exportedField]any, ruleOrder []string) {
	values = map[exportedField]any{}
	for _, resource := range store.Must(Read(strings.NewReader(file), []string{"-"})).Resources {
		values[exportedField{resource.reference(), ""}] = true
		for _, f := range resource.Kind.Fields {
			if value, _ := cli.Get(resource.Doc, f.Pointer); !f.Equal(value, nil) {
				values[exportedField{resource.reference(), f.Pointer}] = value
			}
		}
		if resource.Kind == catalog.Rule {
			ruleOrder = append(ruleOrder, resource.ID)
		}
	}
	return values, ruleOrder
}

func listDifferences(a, b map[exportedField]any) (list []exportedField) {
	all := maps.Clone(a)
	maps.Copy(all, b)
	for at := range all {
		if f, _ := at.resource.kind.Field(at.pointer); !f.Equal(a[at], b[at]) {
			list = append(list, at)
		}
	}
	return list
}

// mayStay reports whether an exact apply may leave a difference from an earlier export. It has to name what it keeps.
func mayStay(at exportedField, earlier map[exportedField]any, said string) bool {
	isNamed := func(words string) bool {
		return regexp.MustCompile(`(?m)^.*\b` + at.resource.resource().label() + `\b[^:\n]*:? ` + words).MatchString(said)
	}
	wasDraft := at.resource.kind == catalog.Rule && earlier[exportedField{at.resource, "/state"}] == nil
	isAdded := earlier[exportedField{at.resource, ""}] == nil
	switch {
	case isAdded:
		return at.resource.kind == catalog.Contact || isNamed("is not pruned")
	case at.pointer == catalog.ForcePublish: // follows from the other resources
		return true
	case at.pointer == "/place":
		return isNamed("has place")
	case wasDraft && isNamed("kept state"), at.resource.kind == catalog.View && isNamed("kept owner"): // exported in another form
		return true
	case slices.Contains([]string{"/email", "/role", "/suspended", "/blocked"}, at.pointer):
		return earlier[at] == nil && isNamed("kept "+at.pointer[1:])
	case at.resource.kind == catalog.Rule:
		return isNamed("(kept its definition|saved only as a draft), because the files name")
	default:
		outcomes := "((kept|created without) " + cli.DottedPath(at.pointer) + "|not created)"
		return isNamed(outcomes + ", because .*which does not exist")
	}
}

// TestEarlierExportUndoesRandomEdits goes on until an export has undone a change of every field, and the addition of every kind.
func TestEarlierExportUndoesRandomEdits(t *testing.T) {
	tier.Require(t, tier.All)
	// Secrets are in no export, the first presence and force are not stored, and exports have no private views.
	exempt := []string{"connector /secrets_from", "webhook /secret_from", "agent /initial_presence", "rule /force", "view /owner", "contact "}
	missing := map[string]bool{}
	for _, n := range catalog.ManifestResources {
		for _, f := range n.Fields {
			missing[n.Name+" "+f.Pointer] = true
		}
		if n.SingletonField == "" {
			missing[n.Name+" "] = true
		}
	}
	maps.DeleteFunc(missing, func(field string, _ bool) bool { return slices.Contains(exempt, field) })
	const maxRounds = 100
	for round := range uint64(maxRounds) {
		seed := tier.Seed() + round
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			for _, at := range undoRandomEdits(t, seed) {
				delete(missing, at.resource.kind.Name+" "+at.pointer)
			}
		})
	}
	if len(missing) > 0 {
		t.Errorf("no export has undone a change of %q; add a line to patchesByKind", slices.Sorted(maps.Keys(missing)))
	}
}

var wrongTriggerPattern = regexp.MustCompile(`rule "(\w+)" runs on \w+, so another rule cannot trigger it`)

// isStoppedByPublishedDraft reports whether err is about triggering a rule that the export has as a draft, and that was published
// with another trigger since. No export can undo that, because a file's draft does not affect the published version.
func (n *testNode) isStoppedByPublishedDraft(err error, export string) bool {
	found := wrongTriggerPattern.FindStringSubmatch(fmt.Sprint(err))
	if found == nil {
		return false
	}
	fields, _ := parseExport(export)
	rule := reference{catalog.Rule, found[1]}
	wasDraft := fields[exportedField{rule, ""}] != nil && fields[exportedField{rule, "/state"}] == nil
	stored, _ := n.Copy().Rules.ByID(store.RuleID(found[1]))
	return wasDraft && stored.Live != nil && stored.Live.On.On != store.OnRule
}

// undoRandomEdits returns the fields that were changed and have returned.
func undoRandomEdits(t *testing.T, seed uint64) []exportedField {
	n := startNode(t)
	configureRandomly(n, seed)
	file := n.exportAll()
	earlier, earlierOrder := parseExport(file)
	editRandomly(n, seed)
	edited, _ := parseExport(n.exportAll())
	flags := []string{"--exact", "--prune", "--restore-access"}
	_, err := n.run(file, append([]string{"apply", "-f", "-", "--dry-run"}, flags...)...)
	if n.isStoppedByPublishedDraft(err, file) {
		return nil
	}
	if !errors.Is(err, cli.ErrChanges) {
		t.Errorf("the dry run: got %v, want %v", err, cli.ErrChanges)
	}
	out, err := n.run(file, append([]string{"apply", "-f", "-"}, flags...)...)
	if err != nil {
		t.Fatal(err)
	}
	said := out + n.stderr.String()
	got, gotOrder := parseExport(n.exportAll())
	remaining := listDifferences(earlier, got)
	deleted := store.Must(Read(strings.NewReader(file), []string{"-"})).deleted
	for _, at := range remaining {
		f, _ := at.resource.kind.Field(at.pointer)
		lacksOnlyDeleted := f.Kind == catalog.Members && got[at] != nil && f.Equal(got[at], withoutEntries(earlier[at], deleted))
		if !lacksOnlyDeleted && !mayStay(at, earlier, said) {
			t.Errorf("%s %s: got %v, want %v", at.resource.resource().label(), at.pointer, got[at], earlier[at])
		}
	}
	gotOrder = slices.DeleteFunc(gotOrder, func(id string) bool { return strings.Contains(said, "rule "+id+" is not pruned") })
	if !slices.Equal(gotOrder, earlierOrder) {
		t.Errorf("the order of the rules: got %v, want %v", gotOrder, earlierOrder)
	}
	if strings.Contains(said, "kept owner") { // pruning the owner deletes a private view, which frees its id
		n.apply(file, flags...)
	}
	n.wantSettled(file, flags...)
	return slices.DeleteFunc(listDifferences(earlier, edited), func(at exportedField) bool { return slices.Contains(remaining, at) })
}

func TestOmittedSettingsAreNamedAndResetOnlyWithExact(t *testing.T) {
	n := startNode(t)
	const file = "agents: {ana: {}}\nteams: {t: {}}\nretention: {}"
	n.apply(file)
	n.apply(file)
	n.wantRemarks("!--exact")
	n.apply(`agents: {ana: {name: Ana, email: a@example.com, role: admin, suspended: true, skills: [tax], regions: [eu], languages: [de]}}
teams: {t: {capacity: {open: 1}, self_join: true, show_turns: false}}
retention: {closed_days: 30}`)
	n.wantSettled(file)
	n.wantRemarks("note: settings that the files omit stay in force (agent ana languages, agent ana regions, agent ana skills, " +
		"team t self_join, team t show_turns and 2 others); pass --exact")
	if _, err := n.run(file, "apply", "-f", "-", "--exact", "--dry-run"); !errors.Is(err, cli.ErrChanges) {
		t.Errorf("the dry run: got %v, want %v", err, cli.ErrChanges)
	}
	n.apply(file, "--exact", "--restore-access")
	n.wantRemarks("agent ana: kept name", "kept email", "kept role", "kept suspended", "!team t: kept")
	n.wantValues("agents/ana /name Ana", "agents/ana /email a@example.com", "agents/ana /role admin", "agents/ana /suspended true",
		"agents/ana /skills []", "teams/t /capacity/open -", "teams/t /show_turns true", "cluster/retention /closed_days -")
}

func TestExactSettlesOnAHandwrittenFile(t *testing.T) {
	t.Setenv("KEY", "key")
	const file = `agents: {ana: }
groups: {g: {}}
schedules: {s: {zone: UTC}}
teams: {t: {service_level: {within_seconds: 60}}, u: {rate: {limit: 3, period: day}}}
inboxes: {i: {}}
contacts: {c: {}}
accounts: {a: {}}
views: {v: {}}
rules: {r: {on: {on: rule}, steps: [{close: {}}]}}
connectors: {f: {kind: form, inbox: i}}
webhooks: {w: {url: "https://crm.example.com/", body: '{"a":1}', secret_header_values_from: {Authorization: "env:KEY"}}}
`
	n := startNode(t)
	sections := ""
	for _, kind := range catalog.ManifestResources {
		if kind.SingletonField != "" {
			sections += kind.Plural + ": {}\n"
		}
	}
	n.apply(file + sections)
	n.wantSettled(file + sections)
	n.wantRemarks("!note:")
	n.wantSettled(file+sections, "--exact")
	n.wantRemarks("!note:")
}

func TestApplyOpensNothingWithoutTheFlag(t *testing.T) {
	const file = "inboxes: {i: {access: []}}\n" +
		"access: {restrict_supervisors: false, password_reset: true, restrict_agents: false, isolate_inboxes: null}"
	for _, exact := range []string{"--exact", "--exact=false"} {
		n := startNode(t)
		n.apply("agents: {ana: {}}\ninboxes: {i: {access: [{agent: ana}]}}\naccess: {restrict_agents: true, isolate_inboxes: true}")
		n.apply("inboxes: {i: {}}\naccess: {}", exact)
		n.apply(file, exact)
		n.wantRemarks("inbox i: system:anonymous has restricted it", "access: kept restrict_agents", "kept password_reset", "--restore-access")
		n.wantValues("inboxes/i /access/0/agent ana", "access /restrict_supervisors true",
			"access /restrict_agents true", "access /isolate_inboxes true", "access /password_reset false")
		n.apply("inboxes: {i: {}}", exact, "--restore-access")
		n.wantValues("inboxes/i /access/0/agent ana")
		n.apply(file, exact, "--restore-access")
		n.wantValues("inboxes/i /access []", "access /restrict_supervisors false", "access /restrict_agents false",
			"access /password_reset true")
		n.apply("inboxes: {i: {access: [{agent: ana}]}}\naccess: {restrict_agents: true}", "--exact")
		n.wantValues("inboxes/i /access/0/agent ana", "access /restrict_supervisors true", "access /restrict_agents true",
			"access /password_reset false")
	}
}

func TestExactKeepsWhatNoExportContains(t *testing.T) {
	n := startNode(t)
	n.apply("agents: {ana: {}}\ninboxes: {i: {}}\nviews: {v: {}}\nconnectors: {c: {kind: generic, inbox: i}}\n" +
		"rules: {r: {on: {on: rule}, steps: [{close: {}}], state: published}}")
	file := n.export()
	n.mustSend(`PATCH /v1/views/v {"owner":"ana"}`, `PATCH /v1/connectors/c {"secrets":{"token":"key"}}`,
		`PATCH /v1/rules/r {"name":"Other","place":7,"steps":[{"reopen":{}}]}`)
	n.apply(file, "--exact")
	n.wantRemarks("view v: kept owner", "connector c: kept the secret token")
	n.wantValues("views/v /owner ana", "connectors/c /secrets_set/0/name token",
		"rules/r /name r", "rules/r /place 1", "rules/r /steps/0/reopen map[]", "rules/r /live/steps/0/close map[]")
}

func TestEarlierExportRestoresDeputiesAndCaptchasAndKeepsPersonalCalendars(t *testing.T) {
	provider := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(provider.Close)
	feed := ` {"zone":"UTC","url":"` + provider.URL + `/leave.ics"}`
	captcha := ` {"settings":{"captcha":"` + provider.URL + `"},"secrets":{"captcha_secret":"key"}}`
	n := startNode(t)
	n.apply("agents: {ana: {standing_deputy: ben}, ben: {}}\nteams: {t: {members: [{agent: ana}]}}\ninboxes: {i: {}}\n" +
		"connectors: {checked: {kind: form, inbox: i}, open: {kind: form, inbox: i}}")
	n.mustSend("PATCH /v1/connectors/checked" + captcha)
	file := n.export()
	wantFaithfulCopy(t, n)
	n.mustSend(`PATCH /v1/agents/ana {"standing_deputy":null}`, `PATCH /v1/agents/ben {"standing_deputy":"ana"}`,
		`PATCH /v1/connectors/checked {"settings":{"captcha":null}}`, "PATCH /v1/connectors/open"+captcha,
		`PATCH /v1/teams/t {"self_join":true}`, "PUT /v1/teams/t/calendar"+feed, "PUT /v1/agents/ana/calendar"+feed)
	n.apply(file, "--exact", "--prune")
	host := strings.TrimPrefix(provider.URL, "http://")
	n.wantValues("agents/ana /standing_deputy ben", "agents/ben /standing_deputy -", "teams/t /self_join false",
		"connectors/checked /settings/captcha "+provider.URL, "connectors/open /settings/captcha -",
		"teams/t/calendar /host -", "agents/ana/calendar /host "+host)
	n.wantRemarks("connector open: kept the secret captcha_secret")
	n.wantSettled(file, "--exact", "--prune")
}

func TestRestoredAgentStaysTheDeputyOfAnEarlierOne(t *testing.T) {
	const file = "agents: {ana: {standing_deputy: ben}, ben: {}}"
	n := startNode(t)
	n.apply(file)
	n.mustSend("DELETE /v1/agents/ben")
	n.apply(file, "--exact", "--restore-access=ben")
	n.wantRemarks("!access_kept", "!setting_kept")
	n.wantValues("agents/ana /standing_deputy ben")
	n.wantSettled(file, "--exact")
}

func TestExactMovesAddressesAndReplacesANotifier(t *testing.T) {
	const format = `inboxes: {%s: {channel: {kind: sms, address: "+15550100"}}}
connectors: {%[1]s: {kind: slack}}
accounts: {a: {domains: [%s.example]}, b: {domains: [%s.example]}}`
	n := startNode(t)
	n.apply(fmt.Sprintf(format, "old", "one", "two"))
	file := fmt.Sprintf(format, "new", "two", "one")
	rejected := strings.Replace(file, "{channel:", "{assignment: {mode: rotation, team: typo}, channel:", 1)
	if _, err := n.run(rejected, "apply", "-f", "-", "--exact", "--prune"); err == nil {
		t.Error("an unknown team was accepted")
	}
	n.wantValues("inboxes/old /channel/address +15550100")
	if _, err := n.run(file, "apply", "-f", "-", "--exact", "--prune", "--dry-run"); !errors.Is(err, cli.ErrChanges) {
		t.Errorf("the dry run: got %v, want %v", err, cli.ErrChanges)
	}
	n.apply(file, "--exact", "--prune")
	n.wantValues("inboxes/new /channel/address +15550100", "connectors/new /kind slack", "accounts/a /domains two.example")
	n.wantSettled(file, "--exact", "--prune")
}

func TestApplyChangesAGroupAndItsTeamUnlessSomeoneElseDoes(t *testing.T) {
	const format = "agents: {ana: {}, ben: {}}\ngroups: {g: {members: [{agent: %s}]}}\nteams: {t: {name: %[1]s, members: [{group: g}]}}"
	n := startNode(t)
	n.apply(fmt.Sprintf(format, "ana"))
	if _, err := n.run(fmt.Sprintf(format, "ben"), "apply", "-f", "-", "--dry-run"); !errors.Is(err, cli.ErrChanges) {
		t.Errorf("the dry run: got %v, want %v", err, cli.ErrChanges)
	}
	n.apply(fmt.Sprintf(format, "ben"))
	n.wantValues("teams/t /name ben")
	n.afterItem = func(fsm.Item) {
		team, _ := n.state.Teams.ByID("t")
		team.Name = "Someone else's"
		n.state.Teams.Put(team)
	}
	if _, err := n.run(fmt.Sprintf(format, "ana"), "apply", "-f", "-"); client.CodeOf(err) != "revision_mismatch" {
		t.Errorf("after another edit: got %v, want a conflict", err)
	}
}

func TestExactResetsWhatReturnsWithARestoredAgent(t *testing.T) {
	const file = "agents: {ana: {}, ben: {}}"
	n := startNode(t)
	n.apply("agents: {ana: {standing_deputy: ben}, ben: {notifications: {assigned: {list: false}}}}")
	n.mustSend("DELETE /v1/agents/ben")
	if out, err := n.run(file, "apply", "-f", "-", "--exact", "--restore-access", "--dry-run"); !strings.Contains(out, "standing_deputy") {
		t.Errorf("the dry run: got %v and %s, want a change of the deputy", err, out)
	}
	n.apply(file, "--exact", "--restore-access")
	n.wantValues("agents/ana /standing_deputy -")
	n.wantSettled(file, "--exact")
}

func TestPruneDeletesATeamBeforeItsFallback(t *testing.T) {
	n := startNode(t)
	file := n.export()
	n.apply("teams: {a: {}, b: {rotation: {fallback: {to: team, team: a}}}}\naccounts: {acme: {}}\nhosts: {allowed: [crm.example.com]}")
	n.apply(file, "--exact", "--prune")
	n.wantValues("teams /items []", "accounts /items []", "cluster/hosts /allowed []")
}

// listRules returns a file for rules that are written as "a b=2", with optional places.
func listRules(rules string) string {
	file := "rules:\n"
	for rule := range strings.FieldsSeq(rules) {
		id, place, _ := strings.Cut(rule, "=")
		if place != "" {
			place = ", place: " + place
		}
		file += "  " + id + ": {on: {on: rule}, steps: [{close: {}}]" + place + "}\n"
	}
	return file
}

func (n *testNode) ruleOrder() string {
	var rules []string
	for row := range n.Copy().Rules.InOrder() {
		rules = append(rules, fmt.Sprint(row.ID, "=", row.Position))
	}
	return strings.Join(rules, " ")
}

func TestExactOrdersRulesAsTheFilesDo(t *testing.T) {
	for _, test := range []struct{ name, cluster, file, want string }{
		{"inserted above", "a b", "new a b", "new=1 a=2 b=3"},
		{"inserted with a tie", "a b", "new=1 a=1 b=2", "new=1 a=2 b=3"},
		{"inserted without a place", "a=10 b=20", "a=10 new b=20", "a=10 new=11 b=20"},
		{"appended", "a x", "a new", "a=1 x=2 new=3"},
		{"swapped around another", "a=10 x=15 b=20", "b a", "b=10 x=15 a=20"},
		{"another at the top", "x a b", "a=1 b=2", "x=1 a=2 b=3"},
		{"another in between", "a x b", "a=1 b=2", "a=1 x=2 b=3"},
		{"no room above another", "a x", "new a", "new=1 a=2 x=3"},
		{"a place beyond another", "a=1 x=5", "a=9", "a=4 x=5"},
		{"new with an early place", "x=5 y=7", "new=6", "x=5 new=6 y=7"},
		{"sorted keys", "b a", "a=2 b=1", "b=1 a=2"},
		{"existing ties", "a=1 x=1 b=1", "a=1 b=1", "a=1 x=1 b=1"},
		{"reversed ties", "a=1 b=1", "b=1 a=1", "b=1 a=2"},
	} {
		t.Run(test.name, func(t *testing.T) {
			n := startNode(t)
			n.apply(listRules(test.cluster))
			file := listRules(test.file)
			n.apply(file, "--exact")
			if got := n.ruleOrder(); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
			n.wantSettled(file, "--exact")
			if got, want := strings.Contains(n.stderr.String(), "note: rule b: runs before a, which"), test.name == "sorted keys"; got != want {
				t.Errorf("places that contradict the text are noted: got %t, want %t", got, want)
			}
		})
	}
}

func TestPlainApplyInsertsANewRuleAndKeepsTheOthersInOrder(t *testing.T) {
	for _, test := range []struct {
		cluster, file, want string
		isNoted             bool
	}{
		{"a b", "new a b", "new=1 a=2 b=3", false},
		{"a b", "new=1 a=1 b=2", "new=1 a=2 b=3", false},
		{"x a y b", "n1 n2 a=2 b=4", "x=1 n1=2 n2=3 a=4 y=5 b=6", false},
		{"a x", "a new", "a=1 x=2 new=3", false},
		{"a=1 x=5", "a=9", "x=5 a=9", false},
		{"a b", "a=2 new b=1", "b=1 a=2 new=3", false},
		{"b a", "a b", "b=1 a=2", true},
		{"b a", "new a b", "b=1 new=2 a=3", true},
	} {
		t.Run(test.cluster+"/"+test.file, func(t *testing.T) {
			n := startNode(t)
			n.apply(listRules(test.cluster))
			n.apply(listRules(test.file))
			if got := strings.Contains(n.stderr.String(), "do not run in the files' order"); got != test.isNoted {
				t.Errorf("the order is noted: got %t, want %t", got, test.isNoted)
			}
			if got := n.ruleOrder(); got != test.want {
				t.Errorf("got %s, want %s", got, test.want)
			}
			n.wantSettled(listRules(test.file))
		})
	}
}

func TestExactLowersOnlyAStatedLimit(t *testing.T) {
	n := startNode(t)
	n.apply("limits: {history_mib: 8192, idempotency_keys: 2000000}")
	n.apply("limits: {}", "--exact")
	n.wantRemarks("kept history_mib")
	n.wantValues("cluster/limits /history_mib 8192", "cluster/limits /idempotency_keys 1e+07")
	n.wantSettled("limits: {}", "--exact")
	n.apply("limits: {history_mib: 2048}", "--exact")
	n.wantValues("cluster/limits /history_mib 2048")
}

func TestExportListsEverySectionAndItsOmissions(t *testing.T) {
	n := startNode(t)
	n.apply("agents: {ana: {}}")
	file := n.export()
	for _, want := range append(listDefaultSections(), "# An export omits") {
		if !strings.Contains(file, "\n"+want+":") {
			t.Errorf("the export lacks %q:\n%s", want, file)
		}
	}
	if !strings.Contains(file, "suspended: false") {
		t.Errorf("the export could not undo a suspension:\n%s", file)
	}
}

func TestDryRunRejectsAFeatureBeforeTheUpgradeIsFinished(t *testing.T) {
	const rule = "rules: {r: {on: {on: rule}, steps: [{close: {}}], when: {field: contact.field.size, op: is, value: '5'%s}}}"
	n := startNode(t)
	n.state.FeatureLevel = 14
	if _, err := n.run(fmt.Sprintf(rule, ""), "apply", "-f", "-", "--dry-run"); !errors.Is(err, cli.ErrChanges) {
		t.Errorf("without a reading: got %v, want %v", err, cli.ErrChanges)
	}
	_, err := n.run(fmt.Sprintf(rule, ", read_as: number"), "apply", "-f", "-", "--dry-run")
	if got, want := client.CodeOf(err), "upgrade_unfinished"; got != want {
		t.Errorf("with a reading: got %v, want %s", err, want)
	}
}
