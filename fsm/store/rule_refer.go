package store

import "strconv"

// References walks the ids that a rule refers to.
type References struct {
	State    *State
	Compared bool // include ids that conditions compare against
	Found    func(name Reference)
}

// A Reference is one id in a rule.
type Reference struct {
	pointer  string
	Noun, ID string
	there    bool // the resource exists
}

func (r References) judge(pointer, noun, id string, there bool) {
	if id != "" {
		r.Found(Reference{pointer, noun, id, there})
	}
}

func (r References) agent(pointer string, id AgentID) {
	_, ok := r.State.Agents.ByID(id)
	r.judge(pointer, "agent", string(id), ok)
}

func (r References) team(pointer string, id TeamID) {
	_, ok := r.State.Teams.ByID(id)
	r.judge(pointer, "team", string(id), ok)
}

func (r References) inbox(pointer string, id InboxID) {
	_, ok := r.State.Inboxes.ByID(id)
	r.judge(pointer, "inbox", string(id), ok)
}

func (r References) schedule(pointer string, id ScheduleID) {
	if id == "" {
		return
	}
	_, ok := ScheduleNamed(r.State, id)
	r.judge(pointer, "schedule", string(id), ok)
}

func (r References) rule(pointer string, id RuleID) {
	_, ok := r.State.Rules.ByID(id)
	r.judge(pointer, "rule", string(id), ok)
}

func (r References) named(noun Noun, pointer, id string) {
	switch noun {
	case NounAgent:
		r.agent(pointer, AgentID(id))
	case NounTeam:
		r.team(pointer, TeamID(id))
	case NounInbox:
		r.inbox(pointer, InboxID(id))
	default: // the value is not an id
	}
}

// MaxUnknownTold limits the unknown references listed in a rejection.
const MaxUnknownTold = 20

// RefuseUnknown rejects publishing a body that refers to a missing resource. It covers lint's
// errors but not its warnings, and catches resources deleted since lint ran. A resource deleted
// after publishing causes the step to be skipped at run time.
func (b *RuleBody) RefuseUnknown(s *State) error {
	var check Checker
	b.Refer(References{s, false, func(name Reference) {
		if !name.there && len(check.Fields) < MaxUnknownTold {
			check.Add(name.pointer, "unknown_"+name.Noun, "there is no %s %q; create it first", name.Noun, ClipText(name.ID))
		}
	}})
	return check.As(UnknownReference)
}

// Refer reports each reference in the body, which must have passed check.
func (b *RuleBody) Refer(refs References) {
	refs.inbox("/on/inbox", b.On.Inbox)
	refs.team("/on/team", b.On.Team)
	refs.schedule("/on/schedule", b.On.Schedule)
	if _, ok := ClockNamed(refs.State, b.On.Hours); !ok || b.On.Hours != "" && b.On.Hours != HoursAlways && b.On.Hours != HoursInbox {
		refs.judge("/on/hours", "schedule", b.On.Hours, ok)
	}
	b.When.refer(refs, "/when")
	refs.steps("/steps", b.Steps)
}

func (r References) steps(pointer string, steps []Step) {
	for i := range steps {
		r.step(pointer+"/"+strconv.Itoa(i), &steps[i])
	}
}

func (r References) step(pointer string, s *Step) {
	if a := s.Assign; a != nil {
		at := pointer + "/assign"
		r.agent(at+"/agent", a.Agent)
		r.team(at+"/team", a.Team)
		r.schedule(at+"/on_shift", a.Schedule)
		for i, id := range a.Requires.Value().Not {
			r.agent(at+"/requires/not/"+strconv.Itoa(i), id)
		}
		r.steps(at+"/otherwise", a.Otherwise)
	}
	if m := s.Move; m != nil {
		r.inbox(pointer+"/move/inbox", m.Inbox)
		r.team(pointer+"/move/team", m.Team)
	}
	if n := s.Notify; n != nil {
		r.agent(pointer+"/notify/agent", n.Agent)
		r.team(pointer+"/notify/supervisors", n.Supervisors)
	}
	if f := s.Follow; f != nil {
		r.agent(pointer+"/follow/agent", f.Agent)
	}
	if b := s.Branch; b != nil {
		b.If.refer(r, pointer+"/branch/if")
		r.steps(pointer+"/branch/then", b.Then)
		r.steps(pointer+"/branch/else", b.Else)
	}
	if w := s.Wait; w != nil {
		r.schedule(pointer+"/wait/schedule", w.Schedule)
	}
	if t := s.TriggerRule; t != nil {
		r.rule(pointer+"/trigger_rule/rule", t.Rule)
	}
	if w := s.Webhook; w != nil {
		r.steps(pointer+"/webhook/otherwise", w.Otherwise)
	}
}
