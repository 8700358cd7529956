package fsm

import (
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func parseCondition(t testing.TB, text string) *store.Condition {
	t.Helper()
	var c store.Condition
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return &c
}

// newConditionHarness returns a harness in which every condition field has a value.
func newConditionHarness(t testing.TB) *harness {
	h := newHarness(t)
	h.mustApply(
		PutAgent{ID: "ana", Name: "Ana"}, PutAgent{ID: "ben", Name: "Ben"}, PutPresence{Agent: "ana", Status: "available"},
		PutTeam{ID: "sales", Name: "Sales", Members: []TeamMember{{Agent: "ana"}}}, PutTeam{ID: "night", Name: "Night", Members: []TeamMember{{Agent: "ben"}}},
		PutInbox{ID: "sms", Name: "SMS", Channel: store.Channel{Kind: "sms", Address: "+1"}, Assignment: InboxAssignment{Mode: "rotation", Team: "sales"}},
		PutInbox{ID: "late", Name: "Late", Assignment: InboxAssignment{Mode: "rotation", Team: "night"}},
		PutContact{ID: "p1", Tags: []string{"gold", "vip"}, Fields: map[string]string{"plan": "pro", "note": ""}, Language: "es", Region: "US-CA", Owner: "ben"},
		PutContact{ID: "p2", Region: "DE"},
		OpenConversation{ID: "c1", Inbox: "sms", Contact: "p2"},
		OpenConversation{ID: "c2", Inbox: "sms", Contact: "p1", Tags: []string{"billing"}, Priority: 5, Attributes: map[string]string{"source": "ads", "page": "x"}},
	)
	h.nowMs += 60_000
	h.mustApply(OpenConversation{ID: "w1", Inbox: "late", Contact: "p2"}, OpenConversation{ID: "w2", Inbox: "late", Contact: "p1", Priority: 2})
	h.nowMs += 30_000
	h.mustApply(PutTag{"c1", "seen"})
	return h
}

// factsOf returns the condition context of a conversation.
func (h *harness) factsOf(id store.ConversationID) store.ConditionContext {
	c, _ := h.state.Conversations.ByID(id)
	return triggerFiring{conversation: c.Handle}.facts(h.state)
}

// TestConditionEvaluation checks whether each condition is met for c2, and which node fails.
func TestConditionEvaluation(t *testing.T) {
	h := newConditionHarness(t)
	facts := h.factsOf("c2")
	for _, test := range []struct{ condition, failed string }{
		{`{"field":"contact.tags","op":"has","value":"vip"}`, "met"},
		{`{"field":"contact.tags","op":"has_not","value":"vip"}`, ""},
		{`{"field":"contact.tags","op":"has_all","values":["vip","gold"]}`, "met"},
		{`{"field":"contact.tags","op":"has_all","values":["vip","lead"]}`, ""},
		{`{"field":"contact.tags","op":"has_any","values":["lead","gold"]}`, "met"},
		{`{"field":"contact.vip","op":"is","value":"true"}`, "met"},
		{`{"field":"contact.known","op":"is","value":"false"}`, ""},
		{`{"field":"contact.owner","op":"is","value":"ben"}`, "met"},
		{`{"field":"contact.language","op":"in","values":["en","es"]}`, "met"},
		{`{"field":"contact.country","op":"is","value":"US"}`, "met"},
		{`{"field":"contact.region","op":"starts_with","value":"US-"}`, "met"},
		{`{"field":"contact.field.plan","op":"contains","value":"ro"}`, "met"},
		{`{"field":"contact.field.note","op":"not_set"}`, "met"},
		{`{"field":"contact.field.none","op":"is_not","value":"x"}`, "met"},
		{`{"field":"contact.new","op":"is","value":"true"}`, "met"},
		{`{"field":"contact.returning","op":"is","value":"true"}`, ""},
		{`{"field":"conversation.inbox","op":"is","value":"sms"}`, "met"},
		{`{"field":"conversation.channel","op":"is","value":"sms"}`, "met"},
		{`{"field":"conversation.source","op":"is","value":"ads"}`, "met"},
		{`{"field":"conversation.attribute.page","op":"is","value":"x"}`, "met"},
		{`{"field":"conversation.priority","op":"at_least","value":"5"}`, "met"},
		{`{"field":"conversation.priority","op":"more_than","value":"5"}`, ""},
		{`{"field":"conversation.age_seconds","op":"is","value":"90"}`, "met"},
		{`{"field":"conversation.state","op":"is","value":"assigned"}`, "met"},
		{`{"field":"team.queue_length","of":"night","op":"is","value":"2"}`, "met"},
		{`{"field":"team.longest_wait_seconds","of":"night","op":"at_most","value":"30"}`, "met"},
		{`{"field":"team.eligible","of":"night","op":"is","value":"false"}`, "met"},
		{`{"field":"team.eligible","op":"is","value":"true"}`, "met"},
		{`{"field":"agent.status","of":"ben","op":"is","value":"unavailable"}`, "met"},
		{`{"field":"agent.open","of":"ana","op":"less_than","value":"3"}`, "met"},
		// A missing subject meets no comparison, so "not" around one is met.
		{`{"field":"team.queue_length","of":"gone","op":"at_least","value":"0"}`, ""},
		{`{"not":{"field":"agent.status","of":"gone","op":"not_set"}}`, "met"},
		{`{"field":"form","op":"is_not","value":"landing"}`, ""},
		// The pointer names the node that failed.
		{`{"all":[{"field":"contact.vip","op":"is","value":"true"},{"field":"contact.tags","op":"has","value":"none"}]}`, "/all/1"},
		{`{"all":[{"any":[{"field":"contact.vip","op":"is","value":"false"},{"field":"contact.tags","op":"has","value":"none"}]}]}`, "/all/0"},
		{`{"all":[{"field":"contact.vip","op":"is","value":"true"},{"all":[{"not":{"field":"contact.vip","op":"is","value":"true"}}]}]}`, "/all/1/all/0"},
		{`{"any":[{"field":"contact.vip","op":"is","value":"false"},{"field":"contact.tags","op":"has","value":"gold"}]}`, "met"},
		// A field and an operator that only a newer binary knows.
		{`{"field":"contact.shoe_size","op":"is","value":"43"}`, ""},
		{`{"field":"contact.tags","op":"resembles","value":"vip"}`, ""},
	} {
		met, failed := parseCondition(t, test.condition).Evaluate(facts)
		if met {
			failed = "met"
		}
		if failed != test.failed {
			t.Errorf("%s: %q, want %q", test.condition, failed, test.failed)
		}
	}
	if met, _ := (*store.Condition)(nil).Evaluate(store.ConditionContext{}); !met {
		t.Error("no condition always holds")
	}
	if met, _ := parseCondition(t, `{"field":"contact.returning","op":"is","value":"true"}`).Evaluate(h.factsOf("w2")); !met {
		t.Error("w2 is not the first conversation of p1")
	}
}

// TestConditionValidationErrors checks that each error has the JSON pointer of its node.
func TestConditionValidationErrors(t *testing.T) {
	depth := strings.Repeat(`{"not":`, store.MaxConditionDepth) + `{"field":"form","op":"set"}` + strings.Repeat("}", store.MaxConditionDepth)
	for _, test := range []struct{ condition, fieldErrors string }{
		{`{}`, " required"},
		{`{"all":[]}`, "/all required"},
		{`{"all":[{"field":"form","op":"set"}],"not":{"field":"form","op":"set"}}`, " ambiguous"},
		{`{"any":[{"field":"form","op":"set"}],"value":"x"}`, " ambiguous"},
		{`{"op":"is","value":"x"}`, "/field required"},
		{`{"all":[{"field":"form","op":"set"},{"field":"contact.tag","op":"has","value":"x"}]}`, "/all/1/field unknown_field"},
		{`{"field":"contact.field.","op":"set"}`, "/field required"},
		{`{"field":"contact.field.a b","op":"set"}`, "/field characters"},
		{`{"field":"contact.tags","op":"is","value":"vip"}`, "/op operator"},
		{`{"field":"contact.tags","op":"hass","value":"vip"}`, "/op unknown_value"},
		{`{"field":"contact.tags","value":"vip"}`, "/op required"},
		{`{"field":"contact.tags","op":"has"}`, "/value required"},
		{`{"field":"contact.tags","op":"has","values":["vip"]}`, "/value required /values unexpected"},
		{`{"field":"contact.tags","op":"has_any","value":"vip"}`, "/value unexpected /values required"},
		{`{"field":"contact.tags","op":"set","value":"vip"}`, "/value unexpected"},
		{`{"field":"contact.tags","op":"has_any","values":["vip","","vip"]}`, "/values/1 required /values/2 duplicate"},
		{`{"field":"contact.vip","op":"is","value":"yes"}`, "/value type"},
		{`{"field":"contact.country","op":"is","value":"US-CA"}`, "/value impossible"},
		{`{"field":"conversation.priority","op":"is","value":"high"}`, "/value type"},
		{`{"field":"conversation.priority","op":"is","value":"05"}`, "/value type"},
		{`{"field":"conversation.priority","op":"is","value":"10"}`, "/value out_of_range"},
		{`{"field":"conversation.status","op":"is","value":"done"}`, "/value unknown_value"},
		{`{"field":"conversation.team","of":"x","op":"is","value":"a b"}`, "/of unexpected /value characters"},
		{`{"field":"schedule.open","op":"is","value":"true"}`, "/of required"},
		{`{"field":"team.eligible","of":"a b","op":"is","value":"true"}`, "/of characters"},
		{depth, strings.Repeat("/not", store.MaxConditionDepth) + " too_deep"},
	} {
		var check store.Validator
		parseCondition(t, test.condition).Check(&check, "")
		var fieldErrors []string
		for _, f := range check.Fields {
			fieldErrors = append(fieldErrors, f.Pointer+" "+f.Code)
		}
		if got := strings.Join(fieldErrors, " "); got != test.fieldErrors {
			t.Errorf("%s: %q, want %q", test.condition, got, test.fieldErrors)
		}
	}
	var check store.Validator
	parseCondition(t, `{"field":"contact.tag","op":"has","value":"x"}`).Check(&check, "/when")
	if detail := check.Fields[0].Detail; !strings.Contains(detail, `did you mean "contact.tags"?`) {
		t.Errorf("no hint: %s", detail)
	}
}

func TestConditionLimits(t *testing.T) {
	leaf := store.Condition{Field: "form", Op: "set"}
	list := func(n int) (values []string) {
		for i := range n {
			values = append(values, strconv.Itoa(i))
		}
		return values
	}
	for _, test := range []struct {
		name  string
		limit int
		of    func(n int) store.Condition
	}{
		{"nodes", store.MaxConditionNodes, func(n int) store.Condition { return store.Condition{All: slices.Repeat([]store.Condition{leaf}, n-1)} }},
		{"depth", store.MaxConditionDepth, func(n int) store.Condition {
			c := leaf
			for range n - 1 {
				c = store.Condition{Any: []store.Condition{c}}
			}
			return c
		}},
		{"values", store.MaxConditionValues, func(n int) store.Condition {
			return store.Condition{Field: "contact.language", Op: "in", Values: list(n)}
		}},
		{"bytes", store.MaxConditionBytes, func(n int) store.Condition {
			return store.Condition{Field: "contact.field.a", Op: "is", Value: strings.Repeat("x", n)}
		}},
	} {
		for n, want := range map[int]int{test.limit: 0, test.limit + 1: 1} {
			var check store.Validator
			c := test.of(n)
			if c.Check(&check, ""); len(check.Fields) != want {
				t.Errorf("%s: %d: %v", test.name, n, check.Fields)
			}
		}
	}
	huge := leaf
	for range 100_000 {
		huge = store.Condition{Not: &[]store.Condition{huge}[0]}
	}
	var check store.Validator
	if huge.Check(&check, ""); len(check.Fields) != 1 {
		t.Errorf("a tree without end: %v", check.Fields)
	}
}

// TestConditionFieldsAreStable checks that a field keeps its name, type and operators, because old logs refer
// to them. The golden file is edited by hand, so that regenerating cannot hide a break.
func TestConditionFieldsAreStable(t *testing.T) {
	const golden = "testdata/conditions.golden"
	var b strings.Builder
	for _, f := range ConditionFields() {
		fmt.Fprintf(&b, "%s %s of=%s %s values=%s max=%d\n", f.Name, f.Type, f.Of, strings.Join(f.Operators(), ","), strings.Join(f.Values, ","), f.Max)
	}
	for _, f := range ConditionFields() {
		for _, reading := range f.Readings() {
			fmt.Fprintf(&b, "%s as %s %s\n", f.Name, reading, strings.Join(store.OperatorsOfReading(reading), ","))
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil || b.String() != string(want) {
		t.Errorf("the fields differ from %s (%v). Add a new field, operator or value there by hand; never change or remove one:\n%s", golden, err, b.String())
	}
	for i := range store.ConditionFields {
		f := &store.ConditionFields[i]
		name := f.Name
		if strings.HasSuffix(name, ".") {
			name += "x"
		}
		if found, _ := store.LookupConditionField(name); found != f || f.Description == "" || f.Number == store.FieldNone {
			t.Errorf("%s: it cannot be found, or says nothing", f.Name)
		}
	}
}

// TestConditionOnQualifiedContact checks that conditions use QualifiedMs if Contact has that field.
func TestConditionOnQualifiedContact(t *testing.T) {
	var c store.Contact
	row := map[string]any{}
	data, _ := json.Marshal(c)
	if err := json.Unmarshal(data, &row); err != nil {
		t.Fatal(err)
	}
	if _, exists := row["QualifiedMs"]; !exists {
		return // Contact has no such field
	}
	if err := json.Unmarshal([]byte(`{"QualifiedMs":1}`), &c); err != nil || !c.IsQualified() {
		t.Errorf("isQualified does not know it (%v)", err)
	}
}

// BenchmarkCondition evaluates a tree of ten nodes that is met, so that every node is visited.
func BenchmarkCondition(b *testing.B) {
	h := newConditionHarness(b)
	facts := h.factsOf("c2")
	c := parseCondition(b, `{"all":[{"field":"contact.vip","op":"is","value":"true"},{"field":"contact.tags","op":"has_any","values":["lead","gold"]},
		{"not":{"field":"contact.language","op":"in","values":["en","fr"]}},{"any":[{"field":"conversation.inbox","op":"is","value":"chat"},
		{"field":"conversation.priority","op":"at_least","value":"5"}]},{"field":"team.queue_length","of":"night","op":"more_than","value":"1"},
		{"field":"contact.field.plan","op":"is","value":"pro"},{"field":"contact.new","op":"is","value":"true"}]}`)
	b.ReportAllocs()
	for b.Loop() {
		if met, failed := c.Evaluate(facts); !met {
			b.Fatal(failed)
		}
	}
}

// TestConditionsAllocateNothing matters because rules are evaluated for every message. Only index searches
// may allocate.
func TestConditionsAllocateNothing(t *testing.T) {
	h := newConditionHarness(t)
	facts := h.factsOf("c2")
	for i := range store.ConditionFields {
		f := store.ConditionFields[i]
		c := &store.Condition{Field: f.Name, Op: f.Operators()[0], Value: "1"}
		if f.Of != "" {
			c.Of = map[string]string{"team": "night", "agent": "ana", "schedule": "hours"}[f.Of]
		}
		limit := 0.0
		if f.Of != "" || f.Number == store.ContactNew || f.Number == store.ContactReturning {
			limit = 16 // one or two index searches
		}
		if f.Name == "contact.region" {
			limit = 1 // it is compared in any case, as with any_case
		}
		if n := testing.AllocsPerRun(100, func() { c.IsMet(&facts) }); n > limit {
			t.Errorf("%s: %v allocations", f.Name, n)
		}
	}
}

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
		if err := (PutCriteria{&when}).Validate(); err != nil {
			t.Error(err)
		}
		for want, texts := range map[bool]string{true: c.accepted, false: c.rejected} {
			for text := range strings.SplitSeq(texts, "|") {
				if ConditionMatchesText(when, text, now) != want {
					t.Errorf("%q %s %s: want %t", text, c.op, c.value, want)
				}
			}
		}
	}
}

// TestRandomComparisons checks numbers against math/big, and times in any zone against package time.
func TestRandomComparisons(t *testing.T) {
	r := rand.New(rand.NewPCG(tier.Seed()+3, 4))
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
			if ConditionMatchesText(store.Condition{Field: "contact.field.x", Op: ops[i], Value: value}, text, 0) != want {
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
	h := newConditionHarness(t)
	h.mustApply(PutAccount{ID: "acme", Domains: []string{"acme.example"}, Owner: "ana", Tags: []string{"key"}},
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
		if met, _ := when.Evaluate(h.factsOf("c2")); met != want || (PutCriteria{when}).Validate() != nil {
			t.Errorf("%s: got %t, %v", text, met, PutCriteria{when}.Validate())
		}
		if newer := !strings.HasSuffix(text, `"Gießen"`); newer != (h.item(PutCriteria{&store.Condition{Not: when}}).RequiredFeatureLevel() == 8) {
			t.Errorf("%s needs the wrong feature level", text)
		}
	}
	if met, _ := parseCondition(t, `{"field":"contact.account","op":"not_set"}`).Evaluate(h.factsOf("c1")); !met {
		t.Error("a contact without addresses has an account")
	}
	for field, need := range map[string]uint32{"contact.field.n": 8, "conversation.priority": store.FirstFeatureLevel} {
		rule := PutRule{ID: "r", RuleBody: store.RuleBody{Steps: []store.Step{{Branch: &store.BranchStep{If: &store.Condition{Field: field, Op: store.OpAtLeast, Value: "5"}}}}}}
		if got := h.item(rule).RequiredFeatureLevel(); got != need {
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
	if r, _ := store.AsRejection(c.Validate()); r == nil || r.Fields[0].Pointer != pointer {
		t.Errorf("%+v: got %v, want an error at %s", c, c.Validate(), pointer)
	}
}
