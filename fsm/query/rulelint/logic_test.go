package rulelint

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// comparisonJSON reads "field op value,value".
func comparisonJSON(text string) string {
	words := strings.SplitN(text, " ", 3)
	c := store.Condition{Field: words[0], Op: words[1]}
	if len(words) == 3 {
		if list := strings.Split(words[2], ","); len(list) > 1 {
			c.Values = list
		} else {
			c.Value = words[2]
		}
	}
	data, err := json.Marshal(c)
	if err != nil {
		return err.Error()
	}
	return string(data)
}

func allJSON(texts ...string) string { return joinConditions("all", texts) }
func anyJSON(texts ...string) string { return joinConditions("any", texts) }
func notJSON(text string) string     { return `{"not":` + conditionJSON(text) + `}` }

func joinConditions(word string, texts []string) string {
	var list []string
	for _, text := range texts {
		list = append(list, conditionJSON(text))
	}
	return `{"` + word + `":[` + strings.Join(list, ",") + `]}`
}

func conditionJSON(text string) string {
	if strings.HasPrefix(text, "{") {
		return text
	}
	return comparisonJSON(text)
}

func parse(t *testing.T, text string) *store.Condition {
	t.Helper()
	var c store.Condition
	if err := json.Unmarshal([]byte(conditionJSON(text)), &c); err != nil {
		t.Fatal(err)
	}
	return &c
}

// TestConditionImplication checks that the first condition of each pair implies the second, and that the
// reverse holds only if they are equivalent.
func TestConditionImplication(t *testing.T) {
	for _, pair := range [][2]string{
		{"contact.language is de", "contact.language in de,en"},
		{"contact.language in de,en", "contact.language in de,en,fr"},
		{"contact.language is de", "contact.language is_not en"},
		{"contact.language is de", "contact.language set"},
		{"contact.language not_in de,en", "contact.language is_not de"},
		{"contact.tags has vip", "contact.tags has_any vip,gold"},
		{"contact.tags has_all vip,gold", "contact.tags has vip"},
		{"contact.tags has_all vip,gold", "contact.tags set"},
		{"conversation.age_seconds at_least 5", "conversation.age_seconds more_than 3"},
		{"conversation.priority is 2", "conversation.priority at_most 3"},
		{allJSON("contact.new is true", "contact.language is de"), "contact.language is de"},
		{"contact.language is de", anyJSON("contact.language is de", "contact.new is true")},
		{anyJSON("contact.language is de", "contact.language is en"), "contact.language in de,en"},
		{allJSON("contact.language is de", "contact.new is true"), allJSON("contact.language set", "contact.new is true")},
		{notJSON("contact.language set"), notJSON("contact.language is de")},
		{"contact.language is de", notJSON("contact.language is en")},
		{allJSON("contact.vip is true", "contact.new is true"), "contact.tags has vip"},
		{allJSON("conversation.source is ads", "contact.new is true"), "conversation.attribute.source is ads"},
	} {
		b, a := parse(t, pair[0]), parse(t, pair[1])
		if !implies(b, a) {
			t.Errorf("%s does not imply %s", pair[0], pair[1])
		}
		if implies(a, b) {
			t.Errorf("%s implies %s", pair[1], pair[0])
		}
	}
}

func TestConditionNonImplication(t *testing.T) {
	for _, pair := range [][2]string{
		{"contact.language is de", "contact.region is de"},
		{"contact.language starts_with d", "contact.language is de"},
		{"contact.tags has vip", "contact.tags has_all vip,gold"},
		{`{"field":"team.queue_length","of":"a","op":"at_least","value":"5"}`, `{"field":"team.queue_length","of":"b","op":"at_least","value":"5"}`},
		{anyJSON("contact.language is de", "contact.new is true"), "contact.language is de"},
		{notJSON("contact.language is de"), "contact.language is_not de"},
		{"contact.language is_not de", "contact.language is en"},
	} {
		if implies(parse(t, pair[0]), parse(t, pair[1])) {
			t.Errorf("%s implies %s", pair[0], pair[1])
		}
	}
	if !implies(parse(t, "contact.new is true"), nil) || implies(nil, parse(t, "contact.new is true")) {
		t.Error("nil is no condition that always holds")
	}
}

func TestConditionContradiction(t *testing.T) {
	for _, pair := range [][2]string{
		{"contact.language is de", "contact.language is en"},
		{"contact.language in de,en", "contact.language in fr,it"},
		{"contact.language in de,en", "contact.language not_in de,en,fr"},
		{"contact.language is de", "contact.language is_not de"},
		{"contact.language set", "contact.language not_set"},
		{"contact.language is de", "contact.language not_set"},
		{"contact.field.plan is de", "contact.field.plan starts_with en"},
		{"contact.tags has_all vip,gold", "contact.tags has_not vip"},
		{"conversation.priority at_least 3", "conversation.priority less_than 3"},
		{"contact.new is true", "contact.returning is true"},
		{"contact.new is true", "contact.new is false"},
		{"contact.vip is false", "contact.tags has vip"},
		{"contact.language is de", notJSON("contact.language in de,en")},
		{allJSON("contact.language is de", "contact.new is true"), anyJSON("contact.language is en", "contact.new is false")},
	} {
		for range 2 {
			pair[0], pair[1] = pair[1], pair[0]
			if !contradict(parse(t, pair[0]), parse(t, pair[1])) {
				t.Errorf("%s may hold with %s", pair[0], pair[1])
			}
		}
	}
	for _, pair := range [][2]string{
		{"contact.language is de", "contact.language is DE"},
		{"conversation.priority is 2", "conversation.priority is 02"},
		{"contact.tags has vip", "contact.tags has gold"},
		{"contact.language is de", "contact.region is en"},
		{"contact.language is_not de", "contact.language not_set"},
		{"conversation.priority at_least 3", "conversation.priority at_most 3"},
		{"contact.new is false", "contact.returning is false"},
		{notJSON("contact.language is de"), notJSON("contact.language is en")},
		{anyJSON("contact.language is de", "contact.new is true"), "contact.language is en"},
	} {
		if contradict(parse(t, pair[0]), parse(t, pair[1])) {
			t.Errorf("%s contradicts %s", pair[0], pair[1])
		}
	}
}

// TestLogicIsBounded checks that the analysis terminates on condition trees of the maximum size.
func TestLogicIsBounded(t *testing.T) {
	deep := func(word, leaf string) string {
		text := comparisonJSON(leaf)
		for i := range 9 {
			text = `{"` + word + `":[` + text + `,` + strings.TrimSuffix(strings.Repeat(comparisonJSON(fmt.Sprintf("contact.field.f%d is x", i))+",", 6), ",") + `]}`
		}
		return text
	}
	l := &implicationSolver{}
	l.implies(parse(t, deep("all", "contact.field.x is 1")), parse(t, deep("any", "contact.field.y is 1")))
	if l.steps > 2*maxSteps {
		t.Errorf("%d steps", l.steps)
	}
}

func TestUnsatisfiableConditions(t *testing.T) {
	l := newFixture(t)
	l.wantFindings(ruleWithCondition(allJSON("contact.language is de", "contact.new is true", "contact.language is en")), "error never_holds /when/all/2")
	l.wantFindings(ruleWithCondition(allJSON("contact.language is de", allJSON("contact.new is true", "contact.language not_set"))), "error never_holds /when/all/1/all/1")
	l.wantFindings(ruleWithCondition(allJSON("contact.language is de", anyJSON("contact.language is en", "contact.language is fr"))), "error never_holds /when/all/1")
	l.wantFindings(ruleWithCondition(allJSON("contact.language is de", anyJSON("contact.language is en", "contact.new is true"))), "warning choice_never_holds /when/all/1/any/0")
	l.wantFindings(ruleWithCondition(anyJSON(allJSON("contact.new is true", "contact.new is false"), "contact.new is true")), "warning choice_never_holds /when/any/0/all/1")
	l.wantFindings(`{"on":{"on":"conversation_opened","inbox":"wa"},"when":`+comparisonJSON("conversation.inbox is mail")+`,"steps":[{"close":{}}]}`, "error never_holds /when")
	l.wantFindings(`{"on":{"on":"reply_to_outbound"},"when":`+comparisonJSON("conversation.direction is inbound")+`,"steps":[{"close":{}}]}`, "error never_holds /when")
	branch := func(c string) string { return onOpenedRule(`{"branch":{"if":` + c + `,"then":[{"close":{}}]}}`) }
	l.wantFindings(branch(allJSON("contact.new is true", "contact.returning is true")), "warning never_holds /steps/0/branch/if/all/1")
	l.wantFindings(branch(anyJSON(allJSON("contact.new is true", "contact.returning is true"), "contact.vip is true")), "warning choice_never_holds /steps/0/branch/if/any/0/all/1")
}

func TestShadowedRules(t *testing.T) {
	l := newFixture(t)
	rule := func(on, condition string) string {
		if condition != "" {
			condition = `"when":` + conditionJSON(condition) + `,`
		}
		return `{"on":` + on + `,` + condition + `"steps":[{"close":{}}]}`
	}
	const opens, wa = `{"on":"conversation_opened"}`, `{"on":"conversation_opened","inbox":"wa"}`
	l.publish("vip", rule(opens, "contact.tags has vip"))
	l.publish("wa", rule(wa, ""))
	l.draft("paused", rule(opens, ""))
	const never = "warning rule_never_reached /on"
	const partly = "warning rule_partly_hidden /on"
	l.wantFindings(rule(opens, ""))
	l.wantFindings(rule(opens, allJSON("contact.new is true", "contact.vip is true")), never, partly)
	l.wantFindings(rule(opens, "conversation.inbox is mail"))
	l.wantFindings(rule(`{"on":"conversation_opened","inbox":"mail"}`, "contact.new is true"))
	l.publish("website", rule(`{"on":"form_submitted","inbox":"wa"}`, ""))
	bySource := `{"branch":{"if":` + comparisonJSON("conversation.source is ad") + `,"then":[` + assignStepJSON("sales") + `]}}`
	l.wantFindings(`{"on":{"on":"form_submitted"},"steps":[`+bySource+`]}`, partly)
	l.wantFindings(rule(wa, "contact.new is true"), never)
	l.wantFindings(rule(`{"on":"conversation_closed","inbox":"wa"}`, "contact.vip is true"))
	l.publish("inbox", rule(`{"on":"tag_applied"}`, "conversation.inbox is wa"))
	l.wantFindings(rule(`{"on":"tag_applied","inbox":"wa"}`, ""), never)
	l.wantFindings(rule(`{"on":"tag_applied","inbox":"mail"}`, ""))
	l.publish("any", rule(`{"on":"field_changed","field":"plan"}`, ""))
	l.wantFindings(rule(`{"on":"field_changed"}`, ""))
	l.wantFindings(rule(`{"on":"field_changed","field":"plan"}`, ""), never)

	// These rules do not hide each other: their timers end at different times, or they are triggered by name.
	for first, second := range map[string]string{
		`{"on":"no_reply","for_seconds":60}`: `{"on":"no_reply","for_seconds":90}`,
		`{"on":"rule"}`:                      `{"on":"rule"}`,
	} {
		l.publish("first", rule(first, ""))
		l.wantFindings(rule(second, ""))
	}

	// An earlier rule hides later ones.
	row, _ := l.state.Rules.ByID("vip")
	row.ID, row.Handle, row.Position = "new", 9000, 0
	l.state.Rules.Put(row)
	l.wantFindings(rule(opens, ""), "warning hides_rule /on", "warning hides_rule /on")
	l.wantFindings(rule(opens, "contact.vip is true"), "warning hides_rule /on")
}

func TestControlFlow(t *testing.T) {
	l := newFixture(t)
	const tag = `{"label":"again","add_tag":{"tag":"x"}}`
	const jump = `{"jump":{"to":"again"}}`
	branch := func(then, otherwise string) string {
		return `{"branch":{"if":` + comparisonJSON("contact.new is true") + `,"then":[` + then + `],"else":[` + otherwise + `]}}`
	}
	const loop = "error loop_without_wait "
	l.wantFindings(onOpenedRule(tag+","+jump), loop+"/steps/1/jump/to")
	l.wantFindings(onOpenedRule(`{"label":"again","jump":{"to":"again"}}`), loop+"/steps/0/jump/to")
	l.wantFindings(onOpenedRule(tag + `,{"wait":{"seconds":5}},` + jump))
	l.wantFindings(onOpenedRule(tag+","+branch(jump, "")), "warning loop_without_wait /steps/1/branch/then/0/jump/to")
	l.wantFindings(onOpenedRule(tag+","+branch(jump, jump)), loop+"/steps/1/branch/then/0/jump/to")
	l.wantFindings(onOpenedRule(tag+`,{"assign":{"team":"sales","within_seconds":60,"otherwise":[`+jump+`]}}`), "warning loop_without_wait /steps/1/assign/otherwise/0/jump/to")
	l.env.WebhookAllowed = func(string) bool { return true }
	l.wantFindings(onOpenedRule(tag + `,{"webhook":{"url":"https://x.example/"}},` + jump))
	l.wantFindings(onOpenedRule(`{"jump":{"to":"end"}},{"close":{}},{"label":"end","reopen":{}}`), "warning step_never_reached /steps/1")
	l.wantFindings(onOpenedRule(branch(`{"jump":{"to":"end"}},{"close":{}},{"requeue":{}}`, "")+`,{"label":"end","reopen":{}}`), "warning step_never_reached /steps/0/branch/then/1")
	l.wantFindings(onOpenedRule(branch(`{"jump":{"to":"end"}}`, `{"jump":{"to":"end"}}`)+`,`+branch(`{"close":{}}`, "")+`,{"label":"end","reopen":{}}`), "warning step_never_reached /steps/1")
	l.wantFindings(onOpenedRule(branch(`{"jump":{"to":"end"}}`, "") + `,{"close":{}},{"label":"end","reopen":{}}`))
}
