package store

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A RuleTrialResult reports whether a rule would match if its trigger fired now.
type RuleTrialResult struct {
	Matches     bool
	Pointer     string // JSON pointer of the first filter or condition that failed, such as /on/inbox or /when/all/1
	Explanation string // why it failed; may include the contact's data
}

// EvaluateCondition evaluates the body's condition for a trial.
func (b RuleBody) EvaluateCondition(facts *ConditionContext) RuleTrialResult {
	if b.When.IsMet(facts) {
		return RuleTrialResult{Matches: true}
	}
	pointer := string(b.When.AppendFailedPointer(facts, nil))
	return RuleTrialResult{Pointer: "/when" + pointer, Explanation: b.When.NodeAt(pointer).ExplainFailure(facts)}
}

// NodeAt returns the node at a pointer that Condition.failed returned.
func (c *Condition) NodeAt(pointer string) *Condition {
	for rest, found := strings.CutPrefix(pointer, "/all/"); found; rest, found = strings.CutPrefix(rest, "/all/") {
		number, after, more := strings.Cut(rest, "/")
		i, err := strconv.Atoi(number)
		if err != nil || i >= len(c.All) {
			return c
		}
		if c, rest = &c.All[i], ""; more {
			rest = "/" + after
		}
	}
	return c
}

// ExplainFailure explains why a condition is not met.
func (c *Condition) ExplainFailure(f *ConditionContext) string {
	switch {
	case len(c.Any) > 0:
		reasons := make([]string, 0, len(c.Any))
		for i := range c.Any {
			node := &c.Any[i]
			reasons = append(reasons, node.NodeAt(string(node.AppendFailedPointer(f, nil))).ExplainFailure(f))
		}
		return "none of the conditions is met: " + strings.Join(reasons, "; ")
	case c.Not != nil:
		return "the negated condition is met: " + c.Not.explainMatch(f)
	case c.Field != "":
		return fmt.Sprintf("%s (condition: %s)", f.describeComparedValue(c), c.describeComparison())
	default:
		return "the condition is met"
	}
}

// explainMatch explains why a condition is met.
func (c *Condition) explainMatch(f *ConditionContext) string {
	if c.Field != "" {
		return f.describeComparedValue(c)
	}
	return "its nested conditions are met as a whole"
}

// describeComparison describes a condition's operator and values.
func (c *Condition) describeComparison() string {
	op := strings.ReplaceAll(c.Op, "_", " ")
	if c.ReadAs != "" {
		op = "as " + describeReading(c.ReadAs) + " " + op
	}
	if c.AnyCase {
		op += ", in any case,"
	}
	switch OperandKindOf(c.Op) {
	case operandNone:
		return op
	case OperandList:
		return op + " " + strings.Join(c.Values, ", ")
	default:
		return op + " " + c.Value
	}
}

// DescribeField describes the actual value of a condition field.
func (f *ConditionContext) DescribeField(name, of string) string {
	field, own := LookupConditionField(name)
	if field == nil {
		return name + " is not a known field"
	}
	fact := f.fieldValue(field.Number, own, of)
	if of != "" {
		name += " of " + of
	}
	switch {
	case !fact.exists:
		return name + " refers to something that does not exist"
	case f.isValueHidden(field, of):
		return name + " is hidden, because inboxes are isolated"
	case field.ReadsPreview() && fact.Text == "":
		return name + " is empty, because none was sent, previews are off, or the preview was deleted"
	case field.ReadsPreview(): // explanations never quote a message
		return name + " is as in the conversation's preview"
	case field.Type == FieldBool && fact.boolean:
		return name + " is true"
	case field.Type == FieldBool:
		return name + " is false"
	case field.Type == FieldNumber:
		return name + " is " + strconv.FormatUint(fact.number, 10)
	case len(fact.set) > 0:
		return name + " is " + strings.Join(fact.set, ", ")
	case field.Type == FieldText && fact.Text != "":
		return name + " is " + fact.Text
	default:
		return name + " is empty"
	}
}

// isValueHidden reports whether a field's value describes a hidden resource. The other fields are those of the
// contact and the conversation, which the caller can read anyway.
func (f *ConditionContext) isValueHidden(field *ConditionField, of string) bool {
	s := f.State
	switch {
	case f.Hides == nil:
		return false
	case field.Number == contactAccountOwner:
		owner, _ := s.AccountOwner(s.AccountMemberships(&f.Contact, nil))
		return f.hasHiddenAccount() || f.Hides(s, ResourceAgent, uint64(owner))
	case field.Number == contactAccount, field.Number == contactAccountTags:
		return f.hasHiddenAccount()
	case field.Of == "team":
		team, _ := f.subjectTeam(of)
		return f.Hides(s, ResourceTeam, uint64(team.Handle))
	case field.Of == "agent":
		agent, _ := f.subjectAgent(of)
		return f.Hides(s, ResourceAgent, uint64(agent.Handle))
	case field.Of == "schedule":
		schedule, _ := s.ScheduleHandleByID(ScheduleID(of))
		return f.Hides(s, ResourceSchedule, uint64(schedule))
	default:
		return false
	}
}

func (f *ConditionContext) hasHiddenAccount() bool {
	return slices.ContainsFunc(f.State.AccountMemberships(&f.Contact, nil), func(m AccountMembership) bool {
		return f.Hides(f.State, ResourceAccount, uint64(m.Saved.Handle))
	})
}
