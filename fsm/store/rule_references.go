package store

import "strconv"

// ReferenceVisitor walks the ids that a rule refers to.
type ReferenceVisitor struct {
	State    *State
	Compared bool // include ids that conditions compare against
	Found    func(name Reference)
}

// A Reference is one id in a rule.
type Reference struct {
	pointer  string
	Kind, ID string
	exists   bool // the resource exists
}

func (r ReferenceVisitor) visit(pointer, kind, id string, exists bool) {
	if id != "" {
		r.Found(Reference{pointer, kind, id, exists})
	}
}

func (r ReferenceVisitor) visitAgent(pointer string, id AgentID) {
	_, ok := r.State.Agents.ByID(id)
	r.visit(pointer, "agent", string(id), ok)
}

func (r ReferenceVisitor) visitTeam(pointer string, id TeamID) {
	_, ok := r.State.Teams.ByID(id)
	r.visit(pointer, "team", string(id), ok)
}

func (r ReferenceVisitor) visitInbox(pointer string, id InboxID) {
	_, ok := r.State.Inboxes.ByID(id)
	r.visit(pointer, "inbox", string(id), ok)
}

func (r ReferenceVisitor) visitSchedule(pointer string, id ScheduleID) {
	if id == "" {
		return
	}
	_, ok := r.State.ScheduleHandleByID(id)
	r.visit(pointer, "schedule", string(id), ok)
}

func (r ReferenceVisitor) visitRule(pointer string, id RuleID) {
	_, ok := r.State.Rules.ByID(id)
	r.visit(pointer, "rule", string(id), ok)
}

func (r ReferenceVisitor) visitResource(kind ResourceKind, pointer, id string) {
	switch kind {
	case ResourceAgent:
		r.visitAgent(pointer, AgentID(id))
	case ResourceTeam:
		r.visitTeam(pointer, TeamID(id))
	case ResourceInbox:
		r.visitInbox(pointer, InboxID(id))
	default: // the value is not an id
	}
}

// MaxUnknownReported limits the unknown references listed in a rejection.
const MaxUnknownReported = 20

// RejectUnknown rejects publishing a body that refers to a missing resource. It covers lint's
// errors but not its warnings, and catches resources deleted since lint ran. A resource deleted
// after publishing causes the step to be skipped at run time.
func (b *RuleBody) RejectUnknown(s *State) error {
	var check Validator
	b.VisitReferences(ReferenceVisitor{s, false, func(name Reference) {
		if !name.exists && len(check.Fields) < MaxUnknownReported {
			check.Add(name.pointer, "unknown_"+name.Kind, "there is no %s %q; create it first", name.Kind, TruncateText(name.ID))
		}
	}})
	return check.ErrWithReason(UnknownReference)
}

// VisitReferences reports each reference in the body, which must have passed check.
func (b *RuleBody) VisitReferences(refs ReferenceVisitor) {
	refs.visitInbox("/on/inbox", b.On.Inbox)
	refs.visitTeam("/on/team", b.On.Team)
	refs.visitSchedule("/on/schedule", b.On.Schedule)
	if _, ok := refs.State.ClockByName(b.On.Hours); !ok || b.On.Hours != "" && b.On.Hours != HoursAlways && b.On.Hours != HoursInbox {
		refs.visit("/on/hours", "schedule", b.On.Hours, ok)
	}
	b.When.visitReferences(refs, "/when")
	refs.visitSteps("/steps", b.Steps)
}

func (r ReferenceVisitor) visitSteps(pointer string, steps []Step) {
	for i := range steps {
		r.visitStep(pointer+"/"+strconv.Itoa(i), &steps[i])
	}
}

func (r ReferenceVisitor) visitStep(pointer string, s *Step) {
	if a := s.Assign; a != nil {
		at := pointer + "/assign"
		r.visitAgent(at+"/agent", a.Agent)
		r.visitTeam(at+"/team", a.Team)
		r.visitSchedule(at+"/on_shift", a.Schedule)
		for i, id := range a.Requires.OrZero().Not {
			r.visitAgent(at+"/requires/not/"+strconv.Itoa(i), id)
		}
		r.visitSteps(at+"/otherwise", a.Otherwise)
	}
	if m := s.Move; m != nil {
		r.visitInbox(pointer+"/move/inbox", m.Inbox)
		r.visitTeam(pointer+"/move/team", m.Team)
	}
	if n := s.Notify; n != nil {
		r.visitAgent(pointer+"/notify/agent", n.Agent)
		r.visitTeam(pointer+"/notify/supervisors", n.Supervisors)
	}
	if f := s.Follow; f != nil {
		r.visitAgent(pointer+"/follow/agent", f.Agent)
	}
	if b := s.Branch; b != nil {
		b.If.visitReferences(r, pointer+"/branch/if")
		r.visitSteps(pointer+"/branch/then", b.Then)
		r.visitSteps(pointer+"/branch/else", b.Else)
	}
	if w := s.Wait; w != nil {
		r.visitSchedule(pointer+"/wait/schedule", w.Schedule)
	}
	if t := s.TriggerRule; t != nil {
		r.visitRule(pointer+"/trigger_rule/rule", t.Rule)
	}
	if w := s.Webhook; w != nil {
		r.visitSteps(pointer+"/webhook/otherwise", w.Otherwise)
	}
}
