package store

import (
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm/feature"
)

// Limits of conditions; each is tested.
const (
	MaxConditionNodes  = 64  // per tree
	MaxConditionDepth  = 8   // per tree; a single node has depth 1
	MaxConditionValues = 32  // per node
	MaxConditionBytes  = 256 // per value
)

// A Condition is a tree of tests. Each node has exactly one of `all`, `any`, `not` and `field`.
// A tree has at most 64 nodes and 8 levels.
//
// Invariant: the meaning of a field or operator never changes, so old logs replay identically.
// Read condition.go (evaluation), then condition_fields.go (fields), condition_operators.go
// and condition_order.go (operators), condition_values.go (field values), condition_check.go (validation) and
// rule_trial.go (explaining why a condition is not met).
type Condition struct {
	// True if all of these conditions are true.
	All []Condition `json:"all,omitempty" cbor:"1,keyasint,omitempty"`
	// True if at least one of these conditions is true.
	Any []Condition `json:"any,omitempty" cbor:"2,keyasint,omitempty"`
	// True if this condition is false.
	Not *Condition `json:"not,omitempty" cbor:"3,keyasint,omitempty"`

	// The field to compare, such as `contact.tags`, `contact.field.plan` or `team.queue_length`.
	Field string `json:"field,omitempty" cbor:"4,keyasint,omitempty" enum:"word of rules"`
	// The id of the team, agent or schedule that `field` refers to. Required for schedule fields.
	Of string `json:"of,omitempty" cbor:"5,keyasint,omitempty"`
	// The comparison operator, such as `is`, `is_not`, `in`, `has` or `at_least`.
	Op string `json:"op,omitempty" cbor:"6,keyasint,omitempty"`
	// The value to compare with, always as a string, such as `"vip"`, `"5"`, `"true"`, `"2026-12-31"`
	// or `"today+30d"`. At most 256 bytes.
	Value string `json:"value,omitempty" cbor:"7,keyasint,omitempty"`
	// The values to compare with, for `in`, `not_in`, `has_any` and `has_all`. At most 32.
	Values []string `json:"values,omitempty" cbor:"8,keyasint,omitempty"`
	// If true, text is compared without regard to case. Addresses, domains and accounts always are.
	AnyCase bool `json:"any_case,omitempty" cbor:"100,keyasint,omitempty" since:"8"`
	// How to read the field's text: as a `number` (also `1,000`, `$5k`, `500+` or `51-200`), a `list`, a `language`, a
	// `country`, or `yes_no`. Text that cannot be read counts as empty. It is not needed with `at_least` and the other numeric
	// operators, or for a field with `language` or `country` in its name.
	ReadAs string `json:"read_as,omitempty" cbor:"101,keyasint,omitempty" since:"15"`
}

// ConditionContext are the subjects that a condition is evaluated against. Any comparison with a field of a
// missing subject is false, whatever the operator.
type ConditionContext struct {
	State        *State
	Conversation *Conversation // nil: none
	Contact      Contact
	Agent        AgentHandle // for presence_changed: the agent whose presence changed
	Form         string
	Answers      []Attribute // of a submission; they take precedence over the contact's fields
	ListItems    []Attribute // see Submission
	Source       []Attribute // of a submission; they take precedence over the conversation's attributes
	Message      *Excerpt    // of a submission or a returning customer; if not nil, it replaces the conversation's text

	ReadsThousands bool // see Rule.ReadsThousands

	// Hides reports whether explanations must not describe a resource; nil hides nothing. It never affects evaluation.
	Hides func(s *State, kind ResourceKind, handle uint64) bool
}

// Evaluate reports whether the condition is met and, if not, returns the JSON pointer of the first
// failing node, such as /all/1. A nil condition always holds. A failing "any" or "not" is itself
// the failing node.
func (c *Condition) Evaluate(f ConditionContext) (met bool, failed string) {
	if c.IsMet(&f) {
		return true, ""
	}
	return false, string(c.AppendFailedPointer(&f, nil))
}

// IsMet is like Evaluate, without the pointer. It allocates only in index searches, and to fold case.
func (c *Condition) IsMet(f *ConditionContext) bool {
	switch {
	case c == nil:
		return true
	case len(c.All) > 0:
		for i := range c.All {
			if !c.All[i].IsMet(f) {
				return false
			}
		}
		return true
	case len(c.Any) > 0:
		for i := range c.Any {
			if c.Any[i].IsMet(f) {
				return true
			}
		}
		return false
	case c.Not != nil:
		return !c.Not.IsMet(f)
	default:
		return c.evaluateComparison(f)
	}
}

// evaluateComparison evaluates a leaf node. A field or operator that this binary does not know was
// validated by a newer version, and evaluates to false.
func (c *Condition) evaluateComparison(f *ConditionContext) bool {
	field, name := LookupConditionField(c.Field)
	if field == nil {
		return false
	}
	found := f.comparedValue(c, field, name)
	if !found.exists {
		return false
	}
	if f.State.Has(feature.ImpliedReadings) {
		return f.matchesAnySpelling(c, field, name, &found)
	}
	return c.MatchesValue(field, &found, f.State.NowMs)
}

// AppendFailedPointer appends the JSON pointer of the first failing node under c, which must not be met.
func (c *Condition) AppendFailedPointer(f *ConditionContext, pointer []byte) []byte {
	for i := range c.All {
		if !c.All[i].IsMet(f) {
			pointer = append(pointer, "/all/"...)
			return c.All[i].AppendFailedPointer(f, strconv.AppendInt(pointer, int64(i), 10))
		}
	}
	return pointer
}

// HasField reports whether a comparison in the tree has a field that matches. c may be nil.
func (c *Condition) HasField(matches func(ConditionField) bool) bool {
	if c == nil {
		return false
	}
	if field, _ := LookupConditionField(c.Field); field != nil {
		return matches(*field)
	}
	below := func(node Condition) bool { return node.HasField(matches) }
	return c.Not.HasField(matches) || slices.ContainsFunc(c.All, below) || slices.ContainsFunc(c.Any, below)
}
