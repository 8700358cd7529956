package rulelint

import (
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// A stepLocation is a step's location in a rule.
type stepLocation struct {
	pointer   string
	knownTrue []store.Condition // conditions known to be true when the step starts
}

// eachStep calls visit for every step, in source order.
func (j *linter) eachStep(visit func(store.Step, stepLocation)) {
	given := append(triggerFacts(j.body.On), conjuncts(j.body.When)...)
	if j.movesInbox() {
		given = slices.DeleteFunc(given, func(c store.Condition) bool { return c.Field == fieldInbox })
	}
	walkSteps(j.body.Steps, stepLocation{"/steps", given}, visit)
}

// movesInbox reports whether any step moves conversations to another inbox.
func (j *linter) movesInbox() (moves bool) {
	walkSteps(j.body.Steps, stepLocation{}, func(s store.Step, _ stepLocation) {
		moves = moves || s.Move != nil && s.Move.Inbox != ""
	})
	return moves
}

func walkSteps(steps []store.Step, list stepLocation, visit func(store.Step, stepLocation)) {
	for i, s := range steps {
		at := stepLocation{list.pointer + "/" + strconv.Itoa(i), list.knownTrue}
		visit(s, at)
		for _, below := range nestedLists(s) {
			given := at.knownTrue
			if below.when != nil {
				given = append(slices.Clip(given), conjuncts(below.when)...)
			}
			walkSteps(below.steps, stepLocation{at.pointer + below.pointer, given}, visit)
		}
	}
}

// A nestedStepList is a list of steps nested in a step.
type nestedStepList struct {
	pointer string
	steps   []store.Step
	when    *store.Condition // true whenever these steps run; nil if unknown
}

func nestedLists(s store.Step) []nestedStepList {
	switch {
	case s.Branch != nil:
		return []nestedStepList{{"/branch/then", s.Branch.Then, s.Branch.If}, {"/branch/else", s.Branch.Else, nil}}
	case s.Assign != nil:
		return []nestedStepList{{"/assign/otherwise", s.Assign.Otherwise, nil}}
	case s.Webhook != nil:
		return []nestedStepList{{"/webhook/otherwise", s.Webhook.Otherwise, nil}}
	default:
		return nil
	}
}

// eachCondition calls visit for every condition tree in the rule.
func (j *linter) eachCondition(visit func(c *store.Condition, pointer string)) {
	if j.body.When != nil {
		visit(j.body.When, "/when")
	}
	j.eachStep(func(s store.Step, at stepLocation) {
		if s.Branch != nil && s.Branch.If != nil {
			visit(s.Branch.If, at.pointer+"/branch/if")
		}
	})
}

// eachComparison calls visit for every comparison in c.
func eachComparison(c *store.Condition, pointer string, visit func(c *store.Condition, pointer string)) {
	for i := range c.All {
		eachComparison(&c.All[i], pointer+"/all/"+strconv.Itoa(i), visit)
	}
	for i := range c.Any {
		eachComparison(&c.Any[i], pointer+"/any/"+strconv.Itoa(i), visit)
	}
	if c.Not != nil {
		eachComparison(c.Not, pointer+"/not", visit)
	}
	if c.Field != "" {
		visit(c, pointer)
	}
}

// conjuncts returns the parts of c that must all be true.
func conjuncts(c *store.Condition) (list []store.Condition) {
	if c == nil {
		return nil
	}
	if len(c.All) == 0 {
		return []store.Condition{*c}
	}
	for i := range c.All {
		list = append(list, conjuncts(&c.All[i])...)
	}
	return list
}

// Fields whose meaning the checks rely on.
const (
	fieldInbox     = "conversation.inbox"
	fieldTeam      = "conversation.team"
	fieldAssignee  = "conversation.assignee"
	fieldDirection = "conversation.direction"
	fieldOwner     = "contact.owner"
	fieldLanguage  = "contact.language"
	fieldRegion    = "contact.region"
	fieldNew       = "contact.new"
	fieldReturning = "contact.returning"
	fieldOpen      = "schedule.open"
	fieldShift     = "schedule.shift"
	fieldForm      = "form"
)

const yes = "true"

// triggerFacts returns the conditions that a trigger implies.
func triggerFacts(t store.Trigger) (list []store.Condition) {
	if t.Inbox != "" {
		list = append(list, store.Condition{Field: fieldInbox, Op: store.OpIs, Value: string(t.Inbox)})
	}
	if t.Form != "" {
		list = append(list, store.Condition{Field: fieldForm, Op: store.OpIs, Value: t.Form})
	}
	if t.On == store.OnReply {
		list = append(list, store.Condition{Field: fieldDirection, Op: store.OpIs, Value: store.Outbound.String()})
	}
	return list
}

// givenValue returns the value that field is known to have at this step.
func (at stepLocation) givenValue(field string) (string, bool) {
	for _, c := range at.knownTrue {
		isExact := !c.AnyCase && c.ReadAs == ""
		if c.Field == field && c.Op == store.OpIs && isExact {
			return c.Value, true
		}
	}
	return "", false
}
