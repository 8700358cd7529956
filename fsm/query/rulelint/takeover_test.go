package rulelint

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func (l *fixture) wantCode(text string, code Code, want bool) {
	l.t.Helper()
	found := l.lintFindings("new", text)
	if got := slices.ContainsFunc(found, func(finding string) bool { return strings.Contains(finding, string(code)) }); got != want {
		l.t.Errorf("%s: found %q, want %s: %t", text, found, code, want)
	}
}

func TestTakeoverThroughBranchesAndFallbacks(t *testing.T) {
	const isGerman = `{"field":"contact.language","op":"is","value":"de"}`
	toSales, toVIP := assignStepJSON("sales"), assignStepJSON("vip")
	germanToVIP := `{"branch":{"if":` + isGerman + `,"then":[` + toVIP + `]}}`
	othersToSales := `{"branch":{"if":{"not":` + isGerman + `},"then":[` + toSales + `]}}`
	l := newFixture(t)
	for steps, want := range map[string]bool{
		toSales:                           true,
		germanToVIP + "," + othersToSales: true,
		`{"branch":{"if":` + isGerman + `,"then":[` + toVIP + `],"else":[` + toSales + `]}}`: true,
		`{"assign":{"field":"manager","otherwise":[` + toSales + `]}}`:                       true,
		`{"assign":{"field":"manager"}}`:                                                     false,
		germanToVIP:                                                                          false,
	} {
		l.wantCode(onOpenedRule(steps), TakesOverInbox, want)
	}
	l.wantCode(`{"on":{"on":"conversation_opened","inbox":"mail"},"steps":[`+toSales+`]}`, TakesOverInbox, false)
	l.publish("mail", `{"on":{"on":"conversation_opened","inbox":"mail"},"steps":[`+toVIP+`]}`)
	l.wantCode(onOpenedRule(toSales), TakesOverInbox, false)
}

func TestRulesThatKeepEachOtherFromAssigning(t *testing.T) {
	const germans = `"when":{"field":"contact.language","op":"is","value":"de"},"steps":[{"assign":{"team":"vip"}}]}`
	l := newFixture(t)
	l.publish("vips", `{"on":{"on":"conversation_opened","inbox":"wa"},"when":{"field":"contact.vip","op":"is","value":"true"},
		"steps":[{"set_priority":{"priority":5}}]}`)
	l.wantCode(`{"on":{"on":"conversation_opened"},`+germans, RuleOverlaps, true)
	l.wantCode(`{"on":{"on":"conversation_opened","inbox":"mail"},`+germans, RuleOverlaps, false)

	l = newFixture(t)
	l.publish("demos", `{"on":{"on":"form_submitted","form":"demo"},"steps":[{"assign":{"team":"sales"}}]}`)
	l.wantCode(`{"on":{"on":"conversation_opened"},`+germans, RuleOverlaps, false)
	l.apply(fsm.PutInbox{ID: "web", Name: "Web", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales", Forms: "assign"}})
	l.wantCode(`{"on":{"on":"conversation_opened"},`+germans, RuleOverlaps, true)

	l.publish("escalate", `{"on":{"on":"no_reply","for_seconds":600},"steps":[{"assign":{"team":"vip"}}]}`)
	l.wantCode(`{"on":{"on":"no_reply","for_seconds":600},"steps":[{"requeue":{}}]}`, RuleNeverReached, true)
	l.wantCode(`{"on":{"on":"no_reply","for_seconds":300},"steps":[{"requeue":{}}]}`, RuleNeverReached, false)

	l.wantCode(ruleWithCondition(`{"field":"conversation.text","op":"has","value":"refund"}`), PreviewsOff, true)
}

func TestReadingsAreSuggested(t *testing.T) {
	l := newFixture(t)
	l.state.FeatureLevel = store.MaxFeatureLevel
	const size = `{"field":"contact.field.size","op":"at_least","value":"500"}`
	for condition, want := range map[string]bool{
		size: true,
		`{"field":"contact.language","op":"in","values":["de","fr"]}`:                     true,
		`{"field":"contact.field.Your-country","op":"is","value":"DE"}`:                   true,
		`{"field":"contact.field.newsletter","op":"is","value":"Yes"}`:                    true,
		`{"field":"contact.region","op":"is","value":"DE"}`:                               false, // it may be Delaware
		`{"field":"contact.field.language","op":"is","value":"Python"}`:                   false,
		`{"field":"contact.field.size","op":"at_least","value":"500","read_as":"number"}`: false,
	} {
		l.wantCode(ruleWithCondition(condition), ReadingSuggested, want)
	}
	const isGerman, isKlingon = `{"field":"contact.language","op":"is","value":"de"}`, `{"field":"contact.language","op":"is","value":"tlh"}`
	l.wantCode(ruleWithCondition(`{"any":[`+isGerman+`,`+isKlingon+`]}`), ReadingSuggested, false)
	l.state.FeatureLevel = 14
	l.wantCode(ruleWithCondition(size), ReadingSuggested, false)
}

func TestContradictionsRespectReadings(t *testing.T) {
	l := newFixture(t)
	for _, c := range []struct {
		reading, first, second string
		want                   bool
	}{
		{"list", `"is","value":"Demo"`, `"is","value":"Pricing"`, false},
		{"language", `"is","value":"de"`, `"is","value":"German"`, false},
		{"language", `"is","value":"de"`, `"is","value":"de-CH"`, false},
		{"language", `"is","value":"de"`, `"is","value":"fr"`, true},
		{"number", `"at_least","value":"1.500"`, `"at_most","value":"2"`, false},
		{"number", `"at_least","value":"5"`, `"at_most","value":"2"`, true},
	} {
		start := `{"field":"contact.field.x","read_as":"` + c.reading + `","op":`
		l.wantCode(ruleWithCondition(`{"all":[`+start+c.first+`},`+start+c.second+`}]}`), NeverTrue, c.want)
	}
}
