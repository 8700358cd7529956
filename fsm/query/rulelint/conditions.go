package rulelint

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// conditions finds conditions that can never be true. That is an error for the rule's own
// condition, and a warning for a branch or an alternative.
func conditions(j *judge) {
	given := triggerFacts(j.body.On)
	if j.body.When != nil {
		if pointer, never := impossible(j.body.When, "/when", given); never {
			j.err(NeverHolds, pointer, "this condition contradicts an earlier one, so the rule never runs: remove one of them, or combine them with any")
		} else {
			choices(j, j.body.When, "/when", given)
		}
	}
	j.steps(func(s store.Step, at place) {
		if s.Branch == nil || s.Branch.If == nil {
			return
		}
		if pointer, never := impossible(s.Branch.If, at.pointer+"/branch/if", nil); never {
			j.warn(NeverHolds, pointer, "this condition contradicts an earlier one, so the branch always takes the else path: remove one of them")
		} else {
			choices(j, s.Branch.If, at.pointer+"/branch/if", nil)
		}
	})
}

// A part is one of several conditions that must all be true.
type part struct {
	*store.Condition
	pointer string
}

func partsOf(c *store.Condition, pointer string) (list []part) {
	if len(c.All) == 0 {
		return []part{{c, pointer}}
	}
	for i := range c.All {
		list = append(list, partsOf(&c.All[i], pointer+"/all/"+strconv.Itoa(i))...)
	}
	return list
}

// impossible reports whether c can never be true when given is, and returns the pointer of the
// node that fails.
func impossible(c *store.Condition, pointer string, given []store.Condition) (at string, never bool) {
	parts := partsOf(c, pointer)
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
			_, never := impossible(&p.Any[k], p.pointer, beside(parts, i, given))
			possible = possible || !never
		}
		if !possible {
			return p.pointer, true
		}
	}
	return "", false
}

// beside returns given plus every part except part i.
func beside(parts []part, i int, given []store.Condition) []store.Condition {
	list := append([]store.Condition{}, given...)
	for k, p := range parts {
		if k != i {
			list = append(list, *p.Condition)
		}
	}
	return list
}

// choices finds alternatives that are never true within a satisfiable condition.
func choices(j *judge, c *store.Condition, pointer string, given []store.Condition) {
	parts := partsOf(c, pointer)
	for i, p := range parts {
		for k := range p.Any {
			at := p.pointer + "/any/" + strconv.Itoa(k)
			if where, never := impossible(&p.Any[k], at, beside(parts, i, given)); never {
				j.warn(ChoiceNeverHolds, where, "this alternative contradicts the rest of the condition: remove or change it")
			} else {
				choices(j, &p.Any[k], at, beside(parts, i, given))
			}
		}
	}
}
