package ruletemplate

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
)

// requiredTemplates are the templates that the product promises.
var requiredTemplates = []string{
	"round-robin", "round-robin-online", "least-open", "by-shift", "office-hours", "by-language", "language-teams", "by-country",
	"by-region", "by-source", "by-keyword", "automatic-replies", "vip", "new-and-returning", "dedicated-agent", "agent-from-field",
	"tag-team", "qualified-leads", "form-leads", "leads-by-source", "unassign-after-close", "prompt-transfer", "next-shift", "escalate",
}

// validValues holds a value for each parameter that is valid in the state from newState.
var validValues = map[string]string{
	"team": "sales", "to": "vip", "new": "sales", "returning": "vip", "agent": "ana", "inbox": "wa", "schedule": "office", "shift": "day",
	"seconds": "60", "tag": "gold", "field": "owner", "form": "landing", "message": "{{agent.name}} is with you", "priority": "2", "fewer_than": "5",
	"languages": "de=sales, fr=vip", "regions": "US-TX=sales,US-NY=vip", "sources": "ads=sales,news=vip", "keywords": "refund",
	"countries": "DE=sales,France=vip",
}

func newState(t *testing.T) *store.State {
	s := store.NewState()
	for i, c := range []fsm.Command{
		fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, ClusterID: "test"},
		fsm.PutAgent{ID: "ana", Name: "Ana", Languages: []string{"de"}, Regions: []string{"US-TX"}},
		fsm.PutAgent{ID: "ben", Name: "Ben", Languages: []string{"fr"}},
		fsm.PutTeam{ID: "sales", Name: "Sales", Members: teamMembers("ana", "ben")},
		fsm.PutTeam{ID: "vip", Name: "VIP", Members: teamMembers("ana")},
		fsm.PutInbox{ID: "wa", Name: "WhatsApp", Previews: true, Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"}},
	} {
		it := fsm.NewItem(c, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(i)})
		it.NotAfterMs = 60_000
		outcomes, err := fsm.Apply(s, s.Index+1, fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: 1, TimeMs: 1000, Items: []fsm.Item{it}})
		if err != nil || outcomes[0].Rejection != nil {
			t.Fatalf("%+v: %v, %+v", c, err, outcomes)
		}
	}
	return s
}

// alwaysOnShiftEnvironment returns an environment with a schedule in which ana is always on shift.
func alwaysOnShiftEnvironment(s *store.State) rulelint.Environment {
	ana, _ := s.Agents.ByID("ana")
	all := rulelint.Span{FromMs: 1000, ToMs: time.Hour.Milliseconds()}
	row := rulelint.Schedule{Zone: time.UTC, Name: "UTC", Open: all, Hours: []rulelint.Span{all},
		Shifts: []rulelint.Shift{{Name: "day", Agents: []store.AgentHandle{ana.Handle}, Hours: []rulelint.Span{all}}}}
	return rulelint.Environment{Schedule: func(id store.ScheduleID) (rulelint.Schedule, bool) { return row, id == "office" }}
}

// TestTemplatesPassLint checks that in a suitable setup every template gives a valid rule, with and without
// its optional parameters, and leaves no placeholder unfilled.
func TestTemplatesPassLint(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	s := newState(t)
	source := regexp.MustCompile(`^S[1-5]\.[1-9][0-9]?$`)
	var names []string
	for _, template := range all {
		names = append(names, template.Name)
		if template.Title == "" || !strings.HasSuffix(template.Sentence, ".") || len(template.Sources) == 0 {
			t.Errorf("%s does not say what it is: %+v", template.Name, template)
		}
		for _, id := range template.Sources {
			if !source.MatchString(id) {
				t.Errorf("%s: %q is no requirement", template.Name, id)
			}
		}
		for _, optional := range []bool{true, false} {
			values := map[string]string{}
			for _, p := range template.Parameters {
				if p.About == "" || p.Default != "" && p.Optional {
					t.Errorf("%s: parameter %+v", template.Name, p)
				}
				if optional || p.Required() {
					values[p.Name] = validValues[p.Name]
				}
			}
			filled, fieldErrors, err := template.Fill(values)
			if err != nil || len(fieldErrors) > 0 {
				t.Fatalf("%s: %v, %+v", template.Name, err, fieldErrors)
			}
			if found := rulelint.CheckRule(s, "new", filled.RuleBody, alwaysOnShiftEnvironment(s)); len(found) > 0 {
				t.Errorf("%s: %+v", template.Name, found)
			}
			if err := (fsm.PutRule{ID: "new", Name: template.Title, RuleBody: filled.RuleBody}).Validate(); err != nil {
				t.Errorf("%s is refused: %v", template.Name, err)
			}
			text, _ := json.Marshal(filled.Document)
			if strings.Contains(string(text), "$") || filled.Document["name"] != template.Title || len(filled.Steps) == 0 {
				t.Errorf("%s: %s", template.Name, text)
			}
			if !namesTemplateTeam(template, filled) {
				t.Errorf("%s uses no parameter %v in %s", template.Name, values, text)
			}
		}
	}
	if !slices.Equal(names, requiredTemplates) {
		t.Errorf("there are %q", names)
	}
}

// namesTemplateTeam reports whether the rule names the template's team, if it has one.
func namesTemplateTeam(template Template, filled FilledRule) bool {
	text, _ := json.Marshal(filled.Document)
	return !slices.ContainsFunc(template.Parameters, func(p Parameter) bool {
		return p.Required() && p.Kind != KindTeams && !strings.Contains(string(text), validValues[p.Name])
	})
}

func fill(t *testing.T, name string, values map[string]string) (FilledRule, []FieldError) {
	t.Helper()
	template, ok, err := ByName(name)
	if err != nil || !ok {
		t.Fatalf("%s: %v, %v", name, ok, err)
	}
	filled, fieldErrors, err := template.Fill(values)
	if err != nil {
		t.Fatal(err)
	}
	return filled, fieldErrors
}

func TestFillSubstitutesTemplateParameters(t *testing.T) {
	filled, _ := fill(t, "by-region", map[string]string{"regions": "de=a,fr = b", "team": "c"})
	text, _ := json.Marshal(filled.Document["steps"])
	const want = `[{"branch":{"if":{"any_case":true,"field":"contact.region","op":"is","value":"de"},"then":[{"assign":{"team":"a"}}]}},` +
		`{"branch":{"if":{"any_case":true,"field":"contact.region","op":"is","value":"fr"},"then":[{"assign":{"team":"b"}}]}},` +
		`{"branch":{"if":{"not":{"any_case":true,"field":"contact.region","op":"in","values":["de","fr"]}},"then":[{"assign":{"team":"c"}}]}}]`
	if string(text) != want {
		t.Errorf("filled in %s", text)
	}
	if filled, _ := fill(t, "vip", map[string]string{"team": "a"}); filled.Steps[0].SetPriority.Priority != 3 || filled.On.Inbox != "" {
		t.Errorf("defaults: %+v", filled.Document)
	}
}

// A step that depends on an optional parameter is omitted when the parameter is empty.
func TestStepOmittedWithoutItsParameter(t *testing.T) {
	for message, want := range map[string]int{"": 1, "{{agent.name}} is with you": 2} {
		if filled, fieldErrors := fill(t, "round-robin-online", map[string]string{"team": "a", "message": message}); len(fieldErrors) > 0 || len(filled.Steps) != want {
			t.Errorf("%q: %v, %+v", message, fieldErrors, filled.Document)
		}
	}
}

func TestParameterValidation(t *testing.T) {
	many := strings.Repeat("k%d=a,", MaxPairs) + "z=a"
	for i := range MaxPairs {
		many = strings.Replace(many, "%d", fmt.Sprint(i), 1)
	}
	for _, test := range []struct {
		name   string
		values map[string]string
		want   string
	}{
		{"vip", nil, "team required"},
		{"vip", map[string]string{"team": "a b"}, "team characters"},
		{"vip", map[string]string{"team": strings.Repeat("a", store.MaxIDBytes+1)}, "team characters"},
		{"vip", map[string]string{"team": "a", "color": "red"}, "color unknown_parameter"},
		{"vip", map[string]string{"team": "a", "priority": "high"}, "priority out_of_range"},
		{"vip", map[string]string{"team": "a", "priority": fmt.Sprint(store.MaxPriority + 1)}, "priority out_of_range"},
		{"least-open", map[string]string{"team": "a", "fewer_than": fmt.Sprint(MaxNumber + 1)}, "fewer_than out_of_range"},
		{"prompt-transfer", map[string]string{"team": "a", "seconds": "0"}, "seconds out_of_range"},
		{"prompt-transfer", map[string]string{"team": "a", "seconds": fmt.Sprint(store.MaxSeconds + 1)}, "seconds out_of_range"},
		{"round-robin", map[string]string{"team": "a", "message": strings.Repeat("a", MaxValueBytes+1)}, "message too_long"},
		{"by-region", map[string]string{"team": "a", "regions": "x"}, "regions format"},
		{"by-region", map[string]string{"team": "a", "regions": "x=a,=b"}, "regions format"},
		{"by-region", map[string]string{"team": "a", "regions": "x=a,x=b"}, "regions duplicate"},
		{"by-country", map[string]string{"countries": "Texas=a"}, "countries unknown_value"},
		{"by-country", map[string]string{"countries": "UK=a,GB=b"}, "countries unknown_value"},
		{"by-region", map[string]string{"team": "a", "regions": many}, "regions too_many"},
	} {
		_, fieldErrors := fill(t, test.name, test.values)
		if len(fieldErrors) != 1 || fieldErrors[0].Parameter+" "+fieldErrors[0].Code != test.want || fieldErrors[0].Detail == "" {
			t.Errorf("%s with %v: %+v, not %s", test.name, test.values, fieldErrors, test.want)
		}
	}
	if _, fieldErrors := fill(t, "by-region", map[string]string{"team": "a", "regions": strings.TrimSuffix(many, ",z=a")}); len(fieldErrors) > 0 {
		t.Errorf("at the limit: %+v", fieldErrors)
	}
}

func TestParseTemplate(t *testing.T) {
	for _, text := range []string{"name: a\ncolor: red\n", "name: a\nparameters: [{name: x, kind: thing}]\n"} {
		if _, err := parse(text); err == nil {
			t.Errorf("read %q", text)
		}
	}
	if _, ok, err := ByName("nothing"); ok || err != nil {
		t.Errorf("nothing: %v, %v", ok, err)
	}
	if names, err := ParameterNames(); err != nil || !slices.Contains(names, "team") || len(slices.Compact(slices.Clone(names))) != len(names) {
		t.Errorf("parameters: %v, %v", names, err)
	}
}

func teamMembers(ids ...store.AgentID) (list []fsm.TeamMember) {
	for _, id := range ids {
		list = append(list, fsm.TeamMember{Agent: id})
	}
	return list
}
