package fsm

import (
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

func TestNumberAndDateConditions(t *testing.T) {
	now := time.Date(2026, 3, 10, 15, 0, 0, 0, time.UTC).UnixMilli()
	for _, c := range []struct {
		op, value, accepted, rejected string
	}{
		{"at_least", "500", "500|1000|0500|+500| 500 |500.0|99999999999999999999999", "90|499.999|-600||many|1,000|5e3|500.|.5"},
		{"more_than", "19.9", "19.91|20", "19.90|19.89|2"},
		{"less_than", "-1.5", "-2|-1.51|-10", "-1.5|-1|0|3|-"},
		{"at_most", "-0", "0|0.0|-0.1", "0.01"},
		{"before", "2026-03-10", "2026-03-09|2026-03-09T23:59:59.9Z|2026-03-10T00:30+01:00", "2026-03-10|2026-03-10 00:00|2026-02-30|09.03.2026|2026-3-9||5"},
		{"after", "2026-03-10", "2026-03-11|2026-03-10T23:00:00-02:00", "2026-03-10T23:59:59Z|2026-03-11T24:00|2026-03-11T"},
		{"on_or_before", "today+30d", "2026-04-09T23:00Z|2024-02-29", "2026-04-10|2025-02-29"},
		{"on_or_after", "today", "2026-03-10", "2026-03-09"},
		{"after", "now-2h", "2026-03-10T13:00:01Z", "2026-03-10T13:00:00Z|2026-03-10"},
		{"ends_with", "-eu", "shop-eu", "shop-EU|"},
	} {
		when := store.Condition{Field: "contact.field.x", Op: c.op, Value: c.value}
		if err := (PutCriteria{&when}).Check(); err != nil {
			t.Error(err)
		}
		for want, texts := range map[bool]string{true: c.accepted, false: c.rejected} {
			for text := range strings.SplitSeq(texts, "|") {
				if Accepts(when, text, now) != want {
					t.Errorf("%q %s %s: want %t", text, c.op, c.value, want)
				}
			}
		}
	}
}

// TestRandomComparisons checks numbers against math/big, and times in any zone against package time.
func TestRandomComparisons(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	pick := func(values ...string) string { return values[r.IntN(len(values))] }
	number := func() (string, *big.Rat) {
		text := pick("", "", "-", "+") + pick("0", "00", "9", "09", "10", "100000000000000000001") + pick("", ".0", ".5", ".50", ".05")
		value, _ := new(big.Rat).SetString(text + "e0")
		return text, value
	}
	instant := func() (string, time.Time) {
		at := time.Date(2028, 2, 28, 0, 0, 0, 0, time.UTC).Add(time.Duration(r.IntN(12)) * 6 * time.Hour)
		return at.In(time.FixedZone("", (r.IntN(49)-24)*1800)).Format(time.RFC3339), at
	}
	check := func(text, value string, order int, ops ...string) {
		for i, want := range []bool{order < 0, order <= 0, order >= 0, order > 0} {
			if Accepts(store.Condition{Field: "contact.field.x", Op: ops[i], Value: value}, text, 0) != want {
				t.Fatalf("%s %s %s: want %t", text, ops[i], value, want)
			}
		}
	}
	for range 2000 {
		text, a := number()
		value, b := number()
		check(text, value, a.Cmp(b), "less_than", "at_most", "at_least", "more_than")
		text, early := instant()
		value, late := instant()
		check(text, value, early.Compare(late), "before", "on_or_before", "on_or_after", "after")
	}
}

func TestConditionsOnAddressesAndAccounts(t *testing.T) {
	l := newConditionHarness(t)
	l.mustApply(PutAccount{ID: "acme", Domains: []string{"acme.example"}, Owner: "ana", Tags: []string{"key"}},
		PutContact{ID: "p1", Addresses: []string{"+15550100", "kim@gmail.com", "Kim@EU.Acme.example"}, Tags: []string{"VIP"}, Fields: map[string]string{"town": "GIESSEN"}})
	for text, want := range map[string]bool{
		`"contact.field.town","op":"is","value":"Gießen"`:                        false,
		`"contact.field.town","op":"is","value":"Gießen","any_case":true`:        true,
		`"contact.field.town","op":"not_in","values":["gießen"],"any_case":true`: false,
		`"contact.tags","op":"has","value":"vip","any_case":true`:                true,
		`"contact.address","op":"starts_with","value":"+1555"`:                   true,
		`"contact.address","op":"is","value":"KIM@eu.acme.example"`:              true,
		`"contact.domain","op":"in","values":["eu.acme.example"]`:                true,
		`"contact.domain","op":"is","value":"acme.example"`:                      false,
		`"contact.domain","op":"ends_with","value":".acme.example"`:              true,
		`"contact.domain","op":"is_not","value":"gmail.com"`:                     false,
		`"contact.account","op":"is","value":"acme"`:                             true,
		`"contact.account_owner","op":"is","value":"ana"`:                        true,
		`"contact.account_tags","op":"has","value":"key"`:                        true,
	} {
		when := parseCondition(t, `{"field":`+text+`}`)
		if met, _ := when.Holds(l.factsOf("c2")); met != want || (PutCriteria{when}).Check() != nil {
			t.Errorf("%s: got %t, %v", text, met, PutCriteria{when}.Check())
		}
		if newer := !strings.HasSuffix(text, `"Gießen"`); newer != (l.item(PutCriteria{&store.Condition{Not: when}}).Needs() == 8) {
			t.Errorf("%s needs the wrong feature level", text)
		}
	}
	if met, _ := parseCondition(t, `{"field":"contact.account","op":"not_set"}`).Holds(l.factsOf("c1")); !met {
		t.Error("a contact without addresses has an account")
	}
	for field, need := range map[string]uint32{"contact.field.n": 8, "conversation.priority": store.FirstSemantics} {
		rule := PutRule{ID: "r", RuleBody: store.RuleBody{Steps: []store.Step{{Branch: &store.BranchStep{If: &store.Condition{Field: field, Op: store.OpAtLeast, Value: "5"}}}}}}
		if got := l.item(rule).Needs(); got != need {
			t.Errorf("at_least on %s needs level %d, want %d", field, got, need)
		}
	}
}

func TestInvalidComparisons(t *testing.T) {
	for text, pointer := range map[string]string{
		`"field":"contact.field.n","op":"at_least","value":"1,000"`:             "/value",
		`"field":"contact.field.n","op":"before","value":"today+2h"`:            "/value",
		`"field":"contact.field.n","op":"before","value":"nowd"`:                "/value",
		`"field":"contact.field.n","op":"at_least","value":"1","any_case":true`: "/any_case",
		`"field":"contact.owner","op":"is","value":"ana","any_case":true`:       "/any_case",
		`"not":{"field":"contact.domain","op":"set"},"any_case":true`:           "/any_case",
		`"field":"contact.domain","op":"is","value":"@acme.example"`:            "/value",
		`"field":"contact.language","op":"before","value":"today"`:              "/op",
	} {
		wantFieldError(t, PutCriteria{parseCondition(t, "{"+text+"}")}, "/qualified"+pointer)
	}
}

func wantFieldError(t *testing.T, c Command, pointer string) {
	t.Helper()
	if r, _ := store.AsRejection(c.Check()); r == nil || r.Fields[0].Pointer != pointer {
		t.Errorf("%+v: got %v, want an error at %s", c, c.Check(), pointer)
	}
}
