package preset

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TestApplyPublishesRules checks that rules are stored, published and described in plain words.
func TestApplyPublishesRules(t *testing.T) {
	out, puts, err := runCommand(t, "apply", "respond-io", "--team", "sales", "--inbox", "wa1", "--set", "fewer_than=5")
	if err != nil || len(puts) != 4 {
		t.Fatalf("%v\n%s\n%s", err, strings.Join(puts, "\n"), out)
	}
	for i, want := range []string{
		`PUT /v1/rules/wa1-assignment {"name":"Assignment: Round Robin + Online Only","on":{"inbox":"wa1","on":"conversation_opened"},` +
			`"steps":[{"assign":{"assign_to":"available","fewer_than":5,"strategy":"round_robin","team":"sales"}}]}`,
		`POST /v1/rules/wa1-assignment/publish `,
	} {
		if !strings.HasPrefix(puts[2+i], want) {
			t.Errorf("sent %s\nwant %s", puts[2+i], want)
		}
	}
	if message := "\nPublished rule wa1-assignment: Assigns each new conversation to the next available team member."; !strings.Contains(out, message) {
		t.Errorf("%q is not said in\n%s", message, out)
	}
}

// TestPromptTransfer checks that prompt transfer is an optional step of the team, off by default. It counts
// working hours unless other hours are given.
func TestPromptTransfer(t *testing.T) {
	p, err := ByName("respond-io")
	if err != nil {
		t.Fatal(err)
	}
	step := func(hours any) []any {
		doc := cli.Doc{"when": "no_reply", "after_seconds": json.Number("300"), "do": "next", "only_first": true}
		if hours != nil {
			doc["hours"] = hours
		}
		return []any{doc}
	}
	for _, c := range []struct {
		set  map[string]string
		want []any
	}{
		{nil, []any{}},
		{map[string]string{"transfer_seconds": ""}, []any{}},
		{map[string]string{"hours": "night"}, []any{}},
		{map[string]string{"transfer_seconds": "300"}, step("inbox")},
		{map[string]string{"transfer_seconds": "300", "hours": "always"}, step("always")},
		{map[string]string{"transfer_seconds": "300", "hours": "night"}, step("night")},
		{map[string]string{"transfer_seconds": "300", "hours": ""}, step(nil)},
	} {
		files, err := p.Instantiate(Arguments{Team: "t", Set: c.set})
		if err != nil {
			t.Fatal(err)
		}
		if got := files.Resources[0].Doc["escalations"]; !reflect.DeepEqual(got, any(c.want)) {
			t.Errorf("%v gives %v, want %v", c.set, got, c.want)
		}
	}
}

// TestRulesWithEmptyParametersAreOmitted checks that a rule that needs an empty parameter is left out, and
// is paused if another preset, or this one with other parameters, created it.
func TestRulesWithEmptyParametersAreOmitted(t *testing.T) {
	p, err := ByName("crm")
	if err != nil {
		t.Fatal(err)
	}
	files, err := p.Instantiate(Arguments{Team: "t", Inboxes: []string{"i"}, Set: map[string]string{"tag": "hot"}})
	if err != nil {
		t.Fatal(err)
	}
	var wanted, paused []string
	for _, resource := range files.Resources {
		switch {
		case resource.Kind != catalog.Rule:
		case resource.UpdateOnly && resource.Doc["state"] == "paused":
			paused = append(paused, resource.ID)
		default:
			wanted = append(wanted, resource.ID)
		}
	}
	if !slices.Equal(wanted, []string{"i-tag"}) {
		t.Errorf("wanted are %v", wanted)
	}
	for _, id := range []string{"t-form", "i-lead-source", "t-qualified-leads", "t-next-shift", "i-assignment"} {
		if !slices.Contains(paused, id) {
			t.Errorf("%s is not among %v", id, paused)
		}
	}
	last := slices.IndexFunc(files.Resources, func(resource manifest.Resource) bool { return resource.ID == "i-tag" })
	if last != len(files.Resources)-1 {
		t.Error("what is wanted is published before the others are paused")
	}
}

// TestRuleIDsAreUnique checks that the rules are valid for each choice of parameters, and that no two rules
// of any presets share an id.
func TestRuleIDsAreUnique(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, p := range all {
		for _, spec := range p.Rules {
			if slices.Contains(ids, spec.ID) || !strings.HasPrefix(spec.ID, teamPlaceholder+"-") && !strings.HasPrefix(spec.ID, inboxPlaceholder+"-") {
				t.Errorf("%s: %s", p.Name, spec.ID)
			}
			ids = append(ids, spec.ID)
		}
	}
	p, err := ByName("respond-io")
	if err != nil {
		t.Fatal(err)
	}
	for _, assignment := range []string{"round-robin", "least-open", "round-robin-online"} {
		rules, err := p.RulesOf(Arguments{Team: "t", Inboxes: []string{"i"}, Set: map[string]string{"assignment": assignment}})
		if err != nil || len(rules) != 1 {
			t.Errorf("%s: %v, %+v", assignment, err, rules)
		}
	}
}
