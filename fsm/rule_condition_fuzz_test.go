package fsm

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// FuzzConditionJSON checks that no JSON makes validation or evaluation hang or panic, and that a valid
// condition survives encoding for the log.
func FuzzConditionJSON(f *testing.F) {
	h := newConditionHarness(f)
	facts := h.factsOf("c2")
	f.Add([]byte(`{"all":[{"field":"contact.tags","op":"has","value":"vip"},{"not":{"any":[{"field":"form","op":"set"}]}}]}`))
	f.Add([]byte(`{"field":"contact.field.a","of":"b","op":"in","values":["",""]}`))
	f.Add([]byte(`{"all":[],"any":[{}],"not":{}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		var c store.Condition
		if json.Unmarshal(data, &c) != nil {
			return
		}
		var check store.Validator
		c.Check(&check, "/when")
		met, failed := c.Evaluate(facts)
		c.NodeAt(failed).ExplainFailure(&facts)
		var again store.Condition
		if len(check.Fields) > 0 {
			return
		}
		if err := store.DecMode.Unmarshal(store.Encode(c), &again); err != nil {
			t.Fatalf("what was checked cannot be read: %v", err)
		}
		if met2, failed2 := again.Evaluate(facts); met2 != met || failed2 != failed {
			t.Fatalf("%v at %q became %v at %q", met, failed, met2, failed2)
		}
	})
}

// FuzzRuleCBOR checks that no input makes the decoding or validation of a rule panic.
func FuzzRuleCBOR(f *testing.F) {
	h := newConditionHarness(f)
	f.Add(store.Encode(store.RuleBody{On: store.Trigger{On: store.OnOpened}, When: &store.Condition{Field: "form", Op: "set"}, Steps: []store.Step{{Assign: &store.AssignStep{Team: "sales"}}}}))
	f.Add([]byte(strings.Repeat("\xa1\x03", 10_000)))
	f.Fuzz(func(t *testing.T, data []byte) {
		var b store.RuleBody
		if store.DecMode.Unmarshal(data, &b) != nil {
			return
		}
		var check store.Validator
		b.Check(&check, "")
		_ = b.RejectUnknown(h.state)
		DryRunRule(b, h.state, RuleTrial{})
	})
}

// TestDeepestRuleDecodes checks that the deepest valid rule can be decoded from an entry, and that the
// decoder rejects a much deeper one.
func TestDeepestRuleDecodes(t *testing.T) {
	when := store.Condition{Field: "contact.language", Op: "in", Values: []string{"es"}}
	for range store.MaxConditionDepth - 1 {
		when = store.Condition{All: []store.Condition{when}}
	}
	steps := []store.Step{{Assign: &store.AssignStep{Team: "t", AssignTeam: store.AssignTeam{Requires: &store.Requirement{Skill: "x"}}}}}
	for range store.MaxStepDepth - 1 {
		steps = []store.Step{{Branch: &store.BranchStep{If: &when, Then: steps}}}
	}
	body := store.RuleBody{On: store.Trigger{On: store.OnRule}, When: &when, Steps: steps}
	var check store.Validator
	if body.Check(&check, ""); len(check.Fields) > 0 {
		t.Fatal(check.Fields)
	}
	entry := Entry{MinFeatureLevel: 1, Items: []Item{{Kind: 170, Body: store.Encode(map[int]any{3: body})}}}
	if _, err := DecodeEntry(EncodeEntry(entry)); err != nil {
		t.Error(err)
	}
	depth := append([]byte(strings.Repeat("\xa1\x03", 10_000)), 0xa0)
	var c store.Condition
	if err := store.DecMode.Unmarshal(depth, &c); err == nil {
		t.Error("10,000 deep and read")
	}
}

// evaluateNaively is a simple, slow version of Condition.IsMet. It goes node by node and looks fields up by
// name.
func evaluateNaively(c store.Condition, fields map[string]any) bool {
	switch {
	case len(c.All) > 0:
		n := 0
		for _, node := range c.All {
			if evaluateNaively(node, fields) {
				n++
			}
		}
		return n == len(c.All)
	case len(c.Any) > 0:
		return !evaluateNaively(store.Condition{All: negateAll(c.Any)}, fields)
	case c.Not != nil:
		return !evaluateNaively(*c.Not, fields)
	}
	has := func(list []string, value string) bool {
		return strings.Contains("\n"+strings.Join(list, "\n")+"\n", "\n"+value+"\n")
	}
	switch value := fields[c.Field].(type) {
	case string:
		return map[string]bool{"is": value == c.Value, "is_not": value != c.Value, "in": has(c.Values, value), "not_in": !has(c.Values, value),
			"starts_with": strings.Index(value, c.Value) == 0, "contains": strings.Contains(value, c.Value), "set": len(value) > 0, "not_set": len(value) == 0}[c.Op]
	case []string:
		all, some := true, false
		for _, wanted := range c.Values {
			all, some = all && has(value, wanted), some || has(value, wanted)
		}
		return map[string]bool{"has": has(value, c.Value), "has_not": !has(value, c.Value), "has_any": some, "has_all": all, "set": len(value) > 0, "not_set": len(value) == 0}[c.Op]
	default:
		return false
	}
}

func negateAll(list []store.Condition) (all []store.Condition) {
	for i := range list {
		all = append(all, store.Condition{Not: &list[i]})
	}
	return all
}

// TestConditionsMatchNaiveEvaluation draws random trees, and also checks the node reported as failing.
func TestConditionsMatchNaiveEvaluation(t *testing.T) {
	h := newConditionHarness(t)
	facts := h.factsOf("c2")
	fields := map[string]any{"contact.tags": []string{"gold", "vip"}, "conversation.tags": []string{"billing"}, "contact.language": "es", "contact.region": "US-CA",
		"conversation.inbox": "sms", "contact.field.plan": "pro", "contact.field.none": ""}
	names := []string{"contact.tags", "conversation.tags", "contact.language", "contact.region", "conversation.inbox", "contact.field.plan", "contact.field.none"}
	words := []string{"gold", "vip", "billing", "es", "US", "US-CA", "sms", "pro", "p", "none"}
	r := rand.New(rand.NewPCG(tier.Seed()+1, 2))
	var draw func(depth int) store.Condition
	draw = func(depth int) store.Condition {
		list := make([]store.Condition, 0, 3)
		kind := r.IntN(4)
		for range 1 + r.IntN(3) {
			if depth > 1 && kind > 0 {
				list = append(list, draw(depth-1))
			}
		}
		switch {
		case len(list) == 0:
			field, _ := store.LookupConditionField(names[r.IntN(len(names))])
			name := field.Name
			if strings.HasSuffix(name, ".") {
				name += []string{"plan", "none"}[r.IntN(2)]
			}
			c := store.Condition{Field: name, Op: store.OperatorsByType[field.Type][r.IntN(len(store.OperatorsByType[field.Type]))]}
			switch store.OperandKindOf(c.Op) {
			case store.OperandOne:
				c.Value = words[r.IntN(len(words))]
			case store.OperandList:
				at := r.IntN(len(words) - 2)
				c.Values = words[at : at+1+r.IntN(2)]
			}
			return c
		case kind == 1:
			return store.Condition{All: list}
		case kind == 2:
			return store.Condition{Any: list}
		default:
			return store.Condition{Not: &list[0]}
		}
	}
	held := 0
	for range 5000 {
		c := draw(5)
		met, failed := c.Evaluate(facts)
		if met != evaluateNaively(c, fields) {
			data, _ := json.Marshal(c)
			t.Fatalf("%s: %v", data, met)
		}
		if met {
			held++
		} else if node := c.NodeAt(failed); evaluateNaively(*node, fields) || len(node.All) > 0 {
			t.Fatalf("%s is not what failed of %+v", failed, c)
		}
	}
	if held < 500 || held > 4500 {
		t.Errorf("%d of 5000 hold: the test tells little", held)
	}
}
