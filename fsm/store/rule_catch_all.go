package store

import "slices"

// CatchAllAssignment returns the step that assigns whatever the rule's branches and other assignments leave, or nil if
// the rule can end without an assignment.
func (b RuleBody) CatchAllAssignment() *AssignStep { return findCatchAllAssignment(b.Steps) }

func findCatchAllAssignment(steps []Step) (last *AssignStep) {
	var listed []*Condition // the comparisons of earlier branches that assign
	for _, step := range steps {
		var found *AssignStep
		switch {
		case step.Assign != nil:
			found = findCatchAllAssignment(step.Assign.Otherwise)
			isConditional := step.Assign.OnlyAvailable || step.Assign.Owner || step.Assign.Field != ""
			if !isConditional {
				found = step.Assign
			}
		case step.Branch != nil:
			then := findCatchAllAssignment(step.Branch.Then)
			if then == nil {
				continue
			}
			found = findCatchAllAssignment(step.Branch.Else)
			if isComplementOf(step.Branch.If, listed) {
				found = then
			}
			if len(step.Branch.If.All) == 0 || testsOneField(step.Branch.If) {
				listed = append(listed, step.Branch.If.Comparisons()...)
			}
		}
		if found != nil {
			last = found
		}
	}
	return last
}

func testsOneField(c *Condition) bool {
	leaves := c.Comparisons()
	return !slices.ContainsFunc(leaves, func(leaf *Condition) bool { return leaf.Field != leaves[0].Field })
}

// isComplementOf reports whether c is the negation of values that the listed comparisons test for.
func isComplementOf(c *Condition, listed []*Condition) bool {
	negated := c.Not.Comparisons()
	for _, leaf := range negated {
		isUnlisted := func(operand string) bool {
			return !slices.ContainsFunc(listed, func(other *Condition) bool {
				isSameTest := other.Op == leaf.Op || other.Op == OpIs && leaf.Op == OpIn
				return isSameTest && other.Field == leaf.Field && slices.Contains(other.Operands(), operand)
			})
		}
		if len(leaf.Operands()) == 0 || slices.ContainsFunc(leaf.Operands(), isUnlisted) {
			return false
		}
	}
	return len(negated) > 0
}
