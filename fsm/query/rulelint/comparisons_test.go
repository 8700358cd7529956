package rulelint

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// parseComparison reads "op value", with a trailing ~ on the operator for any_case.
func parseComparison(field, text string) *store.Condition {
	op, value, _ := strings.Cut(text, " ")
	op, anyCase := strings.CutSuffix(op, "~")
	return &store.Condition{Field: field, Op: op, Value: value, AnyCase: anyCase}
}

func TestEvaluatedComparisons(t *testing.T) {
	const custom, domain = "contact.field.x", "contact.domain"
	for _, c := range []struct {
		field, x, y         string
		implies, contradict bool
	}{
		{custom, "at_least 1000", "at_least 500", true, false},
		{custom, "more_than 5", "less_than 6", false, false},
		{custom, "more_than 5", "at_most 5.0", false, true},
		{custom, "is many", "at_least 1", false, true},
		{custom, "after 2026-05-01", "before 2026-01-01", false, true},
		{custom, "after 2026-05-01", "before today", false, false},
		{custom, "is Köln", "is~ KÖLN", true, false},
		{custom, "is~ Köln", "is Köln", false, false},
		{custom, "is~ Köln", "is_not Köln", false, false},
		{custom, "is~ Köln", "is~ Bonn", false, true},
		{domain, "is a.example", "is b.example", false, false},
		{domain, "is a.example", "is_not A.example", false, true},
		{domain, "is eu.a.example", "ends_with .a.example", true, false},
	} {
		x, y := parseComparison(c.field, c.x), parseComparison(c.field, c.y)
		if implies(x, y) != c.implies || contradict(x, y) != c.contradict || contradict(y, x) != c.contradict {
			t.Errorf("%s and %s: implies %t, contradict %t", c.x, c.y, implies(x, y), contradict(x, y))
		}
	}
}

// TestEvaluatedComparisonsAreSound checks every claim about two comparisons against sample values.
func TestEvaluatedComparisonsAreSound(t *testing.T) {
	texts := []string{"", "5", "5.0", "5.5", "6", "7", "a", "A", "ab", "2026-01-01", "2026-01-01T12:00Z", "2026-01-02", "2026-01-03"}
	var all []*store.Condition
	for _, op := range []string{"is", "is~", "is_not", "is_not~", "starts_with", "ends_with~", "at_least", "more_than", "at_most", "less_than", "before", "after", "on_or_before", "on_or_after"} {
		for _, value := range texts[1:] {
			if c := parseComparison("contact.field.x", op+" "+value); (fsm.PutCriteria{Qualified: c}).Validate() == nil {
				all = append(all, c)
			}
		}
	}
	for _, x := range all {
		for _, y := range all {
			accepted := slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return !valueMatcher(x)(text) })
			if implies(x, y) && len(accepted) > 0 && !allSatisfy(accepted, valueMatcher(y)) || contradict(x, y) && slices.ContainsFunc(accepted, valueMatcher(y)) {
				t.Errorf("wrong claim about %+v and %+v", *x, *y)
			}
		}
	}
}

func TestFieldsThatNothingFills(t *testing.T) {
	l := newFixture(t)
	rule := func(on, comparison string) string {
		return `{"on":` + on + `,"when":` + comparisonJSON(comparison) + `,"steps":[` + assignStepJSON("sales") + `]}`
	}
	const opened, submitted = `{"on":"conversation_opened"}`, `{"on":"form_submitted"}`
	const keyword = "conversation.text has refund"
	l.wantFindings(rule(opened, keyword), "error previews_off /when")
	l.apply(fsm.PutInbox{ID: "sms", Name: "SMS", Previews: true})
	l.wantFindings(rule(opened, keyword))
	l.wantFindings(rule(`{"on":"conversation_opened","inbox":"wa"}`, keyword), "error previews_off /when")
	l.wantFindings(rule(submitted, keyword))
	l.wantFindings(rule(opened, "form is demo"), "warning field_never_set /when")
	l.wantFindings(rule(submitted, "form is demo"))
}

func TestKeywordRuleNeedsPreviewsOnlyForMessages(t *testing.T) {
	l := newFixture(t)
	rule := func(inbox string) string {
		return `{"on":{"on":"conversation_opened","inbox":"` + inbox + `"},"when":` + comparisonJSON("conversation.text has refund") +
			`,"steps":[{"close":{}}]}`
	}
	l.apply(fsm.PutInbox{ID: "web", Name: "Web", Assignment: fsm.InboxAssignment{Forms: "assign"}})
	l.wantFindings(rule("web"), "error previews_off /when")
	l.apply(fsm.SubmitForm{Inbox: "web", ID: "f1", Form: "demo", From: store.Sender{Address: "kim@example.com"}, MintedContact: "kim"})
	l.wantFindings(rule("web"))
	l.apply(fsm.OpenConversation{ID: "chat", Inbox: "web", Contact: "kim"})
	l.wantFindings(rule("web"), "error previews_off /when")

	l.publish("refunds", rule("web"))
	published, _ := l.state.Rules.ByID("refunds")
	found := CheckRule(l.state, "refunds", published.Draft, Environment{})
	if len(found) != 1 || found[0].Code != PreviewsOff || found[0].Severity != Warning {
		t.Errorf("a published rule has the findings %+v, want only the warning previews_off", found)
	}
}
