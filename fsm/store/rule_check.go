package store

import (
	"slices"
	"strconv"
	"strings"
)

// Limits on a rule's steps. Each has a test.
const (
	MaxSteps              = 50 // per rule, including nested steps
	MaxStepDepth          = 5  // nesting depth; top-level steps have depth 1
	MaxFewerThan          = 10_000
	MaxWebhookURLBytes    = 2000
	MaxWebhookSaved       = 32  // response fields saved per step
	MaxResponseFieldBytes = 128 // length of a response field's name
)

// Check validates a rule without consulting the state; RejectUnknown checks its references. A
// rule without steps is valid: it only stops later rules from matching.
func (b RuleBody) Check(check *Validator, pointer string) {
	b.On.check(check, pointer+"/on")
	b.When.Check(check, pointer+"/when")
	check.CheckOneOf(pointer+"/office_hours", b.OfficeHours, RuleOfficeHoursNames...)
	walk := stepValidator{check: check, root: pointer + "/steps", labels: map[string]string{}}
	walk.checkSteps(b.Steps, walk.root, 1)
	walk.checkJumps()
}

// A stepValidator validates a tree of steps, whose size and depth are not yet known to be bounded.
type stepValidator struct {
	check     *Validator
	root      string
	count     int
	overLimit bool              // the step limit has been reported
	labels    map[string]string // JSON pointer of each label
	jumps     []jumpRef
}

type jumpRef struct{ pointer, to string }

func (w *stepValidator) checkSteps(steps []Step, pointer string, depth int) {
	if depth > MaxStepDepth && len(steps) > 0 {
		w.check.Add(pointer, "too_deep", "steps are nested more than %d levels deep; use jump to continue at a label, or move steps to another rule and call it with trigger_rule", MaxStepDepth)
		return
	}
	for i := range steps {
		if w.count++; w.count > MaxSteps {
			if !w.overLimit {
				w.check.Add(w.root, "too_many", "the rule has more than %d steps; move some to another rule and call it with trigger_rule", MaxSteps)
			}
			w.overLimit = true
			return
		}
		w.checkStep(&steps[i], pointer+"/"+strconv.Itoa(i), depth)
	}
}

func (w *stepValidator) checkStep(s *Step, pointer string, depth int) {
	if s.Label != "" {
		w.check.CheckID(pointer+"/label", s.Label)
		if other, taken := w.labels[s.Label]; taken {
			w.check.Add(pointer+"/label", "duplicate", "the step at %s already has the label %q; labels must be unique", other, TruncateText(s.Label))
		} else {
			w.labels[s.Label] = pointer
		}
	}
	kinds := s.kinds()
	switch len(kinds) {
	case 0:
		w.check.Add(pointer, "required", "an action is required: one of %s", strings.Join(stepNames(), ", "))
	case 1:
		kinds[0].check(w, pointer+"/"+kinds[0].name, depth)
	default:
		w.check.Add(pointer+"/"+kinds[1].name, "ambiguous", "a step can have only one action, but this one has %s and %s; split it into two steps", kinds[0].name, kinds[1].name)
	}
}

// checkJumps reports jumps to unknown labels. Call it after the walk has collected all labels.
func (w *stepValidator) checkJumps() {
	if w.overLimit {
		return // the label may be on a step that was not visited
	}
	names := make([]string, 0, len(w.labels))
	for name := range w.labels { //tidy:ordered sorted below
		names = append(names, name)
	}
	slices.Sort(names)
	for _, jump := range w.jumps {
		switch _, exists := w.labels[jump.to]; {
		case exists:
		case len(names) == 0:
			w.check.Add(jump.pointer, "unknown_label", `no step has a label; add "label":%q to the step to jump to`, TruncateText(jump.to))
		default:
			w.check.Add(jump.pointer, "unknown_label", "no step has the label %q; %s", TruncateText(jump.to), suggestionHint(jump.to, names))
		}
	}
}

// A stepKind is an action that a step can perform.
type stepKind struct {
	name  string
	check func(w *stepValidator, pointer string, depth int)
}

// kinds returns the actions set on a step. A valid step has exactly one.
func (s *Step) kinds() (set []stepKind) {
	for _, kind := range stepKinds {
		if check := kind.of(s); check != nil {
			set = append(set, stepKind{kind.name, check})
		}
	}
	return set
}

func stepNames() []string {
	names := make([]string, 0, len(stepKinds))
	for _, kind := range stepKinds {
		names = append(names, kind.name)
	}
	return names
}

// A checkedStep is an action that can validate its parameters.
type checkedStep interface {
	checkStep(w *stepValidator, pointer string, depth int)
}

// validatorOfField returns a function that gives the validator of one field of Step, or nil if that field
// is not set.
func validatorOfField[T any, P interface {
	*T
	checkedStep
}](member func(*Step) *T) func(*Step) func(*stepValidator, string, int) {
	return func(s *Step) func(*stepValidator, string, int) {
		if m := member(s); m != nil {
			return P(m).checkStep
		}
		return nil
	}
}

// stepKinds lists the action fields of Step, in the order of their CBOR keys.
var stepKinds = []struct {
	name string
	of   func(*Step) func(*stepValidator, string, int)
}{
	{"assign", validatorOfField(func(s *Step) *AssignStep { return s.Assign })},
	{"add_tag", validatorOfField(func(s *Step) *TagStep { return s.AddTag })},
	{"remove_tag", validatorOfField(func(s *Step) *TagStep { return s.RemoveTag })},
	{"set_field", validatorOfField(func(s *Step) *FieldStep { return s.SetField })},
	{"set_priority", validatorOfField(func(s *Step) *PriorityStep { return s.SetPriority })},
	{"move", validatorOfField(func(s *Step) *MoveStep { return s.Move })},
	{"send_assignment_message", validatorOfField(func(s *Step) *MessageStep { return s.SendMessage })},
	{"add_comment", validatorOfField(func(s *Step) *CommentStep { return s.AddComment })},
	{"notify", validatorOfField(func(s *Step) *NotifyStep { return s.Notify })},
	{"follow", validatorOfField(func(s *Step) *FollowStep { return s.Follow })},
	{"close", validatorOfField(func(s *Step) *PlainStep { return s.Close })},
	{"reopen", validatorOfField(func(s *Step) *PlainStep { return s.Reopen })},
	{"snooze", validatorOfField(func(s *Step) *SnoozeStep { return s.Snooze })},
	{"branch", validatorOfField(func(s *Step) *BranchStep { return s.Branch })},
	{"wait", validatorOfField(func(s *Step) *WaitStep { return s.Wait })},
	{"jump", validatorOfField(func(s *Step) *JumpStep { return s.Jump })},
	{"trigger_rule", validatorOfField(func(s *Step) *RuleStep { return s.TriggerRule })},
	{"webhook", validatorOfField(func(s *Step) *WebhookStep { return s.Webhook })},
	{"requeue", validatorOfField(func(s *Step) *PlainStep { return s.Requeue })},
}
