package rulelint

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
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

func TestContradictionsRespectImpliedReadings(t *testing.T) {
	l := newFixture(t)
	for _, c := range []struct {
		first, second string
		want          bool
	}{
		{"contact.language is de", "contact.language is German", false},
		{"contact.language is de", "contact.language is fr", true},
		{"contact.language is de-CH", "contact.language is_not German", true},
		{"contact.language is de", "contact.language is_not de-CH", false},
		{"contact.field.Country is DE", "contact.field.Country is Germany", false},
		{"contact.field.language is Go", "contact.field.language is Python", true},
		{"contact.region is north", "contact.region is_not NORTH", true},
		{"contact.field.size is 501-1000", "contact.field.size at_least 500", false},
		{"contact.field.size is 51-200", "contact.field.size at_least 500", true},
	} {
		l.wantCode(ruleWithCondition(`{"all":[`+comparisonJSON(c.first)+`,`+comparisonJSON(c.second)+`]}`), NeverTrue, c.want)
	}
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

func TestTakeoverComparesOnlyRulesThatCanShadow(t *testing.T) {
	toVIP := `"steps":[` + assignStepJSON("vip") + `]}`
	for earlier, shadowsMail := range map[string]bool{
		`{"on":{"on":"conversation_opened"},`: true,
		`{"on":{"on":"conversation_opened"},"when":{"not":{"field":"conversation.inbox","op":"is","value":"wa"}},`: true,
		`{"on":{"on":"conversation_opened"},"when":{"field":"contact.tags","op":"has","value":"vip"},`:             false,
	} {
		l := newFixture(t)
		l.publish("earlier", earlier+toVIP)
		l.wantCode(onOpenedRule(assignStepJSON("sales")), TakesOverInbox, !shadowsMail)
		j := &linter{state: l.state, body: parseBody(t, onOpenedRule(assignStepJSON("sales")))}
		if got := len(j.listPossibleShadows()) > 0; got != shadowsMail {
			t.Errorf("%s: compared with each inbox: got %t, want %t", earlier, got, shadowsMail)
		}
	}
}
