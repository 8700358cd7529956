package rulelint

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// checkConditions finds conditions that can never be true. That is an error for the rule's own
// condition, and a warning for a branch or an alternative.
func checkConditions(j *linter) {
	given := triggerFacts(j.body.On)
	if j.body.When != nil {
		if pointer, never := findUnsatisfiable(j.body.When, "/when", given); never {
			j.addError(NeverTrue, pointer, "this condition contradicts an earlier one, so the rule never runs: remove one of them, or combine them with any")
		} else {
			j.checkAlternatives(j.body.When, "/when", given)
		}
	}
	j.eachStep(func(s store.Step, at stepLocation) {
		if s.Branch == nil || s.Branch.If == nil {
			return
		}
		if pointer, never := findUnsatisfiable(s.Branch.If, at.pointer+"/branch/if", nil); never {
			j.addWarning(NeverTrue, pointer, "this condition contradicts an earlier one, so the branch always takes the else path: remove one of them")
		} else {
			j.checkAlternatives(s.Branch.If, at.pointer+"/branch/if", nil)
		}
	})
}

// A conjunct is one of several conditions that must all be true.
type conjunct struct {
	*store.Condition
	pointer string
}

func conjunctsWithPointers(c *store.Condition, pointer string) (list []conjunct) {
	if len(c.All) == 0 {
		return []conjunct{{c, pointer}}
	}
	for i := range c.All {
		list = append(list, conjunctsWithPointers(&c.All[i], pointer+"/all/"+strconv.Itoa(i))...)
	}
	return list
}

// findUnsatisfiable reports whether c can never be true when given is, and returns the pointer of the
// node that fails.
func findUnsatisfiable(c *store.Condition, pointer string, given []store.Condition) (at string, never bool) {
	parts := conjunctsWithPointers(c, pointer)
	for i, p := range parts {
		for k := range given {
			if contradict(&given[k], p.Condition) {
				return p.pointer, true
			}
		}
		for _, before := range parts[:i] {
			if contradict(before.Condition, p.Condition) {
				return p.pointer, true
			}
		}
	}
	for i, p := range parts {
		if len(p.Any) == 0 {
			continue
		}
		possible := false
		for k := range p.Any {
			_, never := findUnsatisfiable(&p.Any[k], p.pointer, withOtherConjuncts(parts, i, given))
			possible = possible || !never
		}
		if !possible {
			return p.pointer, true
		}
	}
	return "", false
}

// withOtherConjuncts returns given plus every part except part i.
func withOtherConjuncts(parts []conjunct, i int, given []store.Condition) []store.Condition {
	list := append([]store.Condition{}, given...)
	for k, p := range parts {
		if k != i {
			list = append(list, *p.Condition)
		}
	}
	return list
}

// checkAlternatives finds alternatives that are never true within a satisfiable condition.
func (j *linter) checkAlternatives(c *store.Condition, pointer string, given []store.Condition) {
	parts := conjunctsWithPointers(c, pointer)
	for i, p := range parts {
		for k := range p.Any {
			at := p.pointer + "/any/" + strconv.Itoa(k)
			if where, never := findUnsatisfiable(&p.Any[k], at, withOtherConjuncts(parts, i, given)); never {
				j.addWarning(ChoiceNeverTrue, where, "this alternative contradicts the rest of the condition: remove or change it")
			} else {
				j.checkAlternatives(&p.Any[k], at, withOtherConjuncts(parts, i, given))
			}
		}
	}
}
