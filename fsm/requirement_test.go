package fsm

import (
	"fmt"
	"maps"
	"testing"
)

func init() {
	requires := Requirement{Skills: []SkillNeed{{"tax", 4, []RelaxStep{{60, 2}, {300, 0}}}}, Not: []AgentID{"chris"}}
	maps.Copy(laterSamples, map[string]Command{
		"entry with conversation.open, skills": OpenConversation{ID: "c1", Inbox: "sms", Contact: "p1", Requires: &requires},
		"entry with agent.put, skill levels":   PutAgent{ID: "chris", Name: "Chris", Skills: []string{"tax"}, SkillLevels: map[string]uint8{"tax": 3}, Collation: 1},
	})
	maps.Copy(laterRows, map[string]any{
		"conversations, relaxed": Conversation{Handle: 1, ID: "c1", Requires: requires, Relaxed: &Relaxation{60, 9}},
		"agents, skill levels":   Agent{Handle: 3, ID: "chris", Abilities: Abilities{Skills: []string{"tax"}, SkillLevels: []SkillLevel{{"tax", 3}}}},
	})
}

// skilledLab has one available agent for each level of the skill "tax". Level 0 lacks the skill.
func skilledLab(t *testing.T, levels ...uint8) *lab {
	l := newLab(t)
	l.staff(len(levels), RotationSettings{})
	for i, level := range levels {
		agent := PutAgent{ID: agentID(i), Name: string(agentID(i)), SortKey: sortKeyOf(string(agentID(i))), Skills: []string{"law"}, Limits: &LimitSettings{Open: new(uint32(1))}}
		if level > 0 {
			agent.Skills, agent.SkillLevels = []string{"law", "tax"}, map[string]uint8{"tax": level}
		}
		l.accept(agent, available(i))
	}
	return l
}

func needsTax(id ConversationID, priority uint8) OpenConversation {
	return OpenConversation{ID: id, Inbox: "i", Contact: "p", Priority: priority,
		Requires: &Requirement{Skills: []SkillNeed{{Skill: "law"}, {"tax", 4, []RelaxStep{{60, 2}, {300, 0}}}}}}
}

func (l *lab) wantWaiting(ids ...ConversationID) {
	l.t.Helper()
	for _, id := range ids {
		if at := l.conversation(id).Assignment; at.State != StateWaiting {
			l.t.Errorf("%s is %s", id, at.State)
		}
	}
}

func TestSkillsRelaxInSteps(t *testing.T) {
	l := skilledLab(t, 0, 2, 5)
	l.accept(needsTax("a", 0), needsTax("b", 0), needsTax("urgent", 5), needsTax("closed", 0), CloseConversation{"closed"})
	l.wantDecision("a", 2, DecidedRotation)
	l.passSeconds(59)
	l.wantWaiting("b", "urgent")
	l.passSeconds(1)
	l.wantDecision("urgent", 1, DecidedRotation)
	l.passSeconds(239)
	l.wantWaiting("b")
	l.passSeconds(1)
	l.wantDecision("b", 0, DecidedRotation)

	l.accept(RequeueConversation{Conversation: "b"})
	l.wantWaiting("b") // a new wait starts with the full requirement
	l.accept(CloseConversation{"b"})
	for timer := range l.state.Timers.All() {
		if timer.Kind == TimerRelax {
			t.Errorf("a timer is left for conversation %d", timer.Ref)
		}
	}
}

func TestOverdueStepsPreferTheMoreSkilled(t *testing.T) {
	l := skilledLab(t, 0, 2)
	l.accept(needsTax("a", 0))
	if cause := l.conversation("a").Assignment.Cause; cause != NoOneAvailable {
		t.Errorf("it waits because of %s, although a later step admits a member", cause)
	}
	l.passSeconds(3600)
	l.wantDecision("a", 1, DecidedRotation)
}

func TestExcludedAgentsShareTheRestFairly(t *testing.T) {
	l := newLab(t)
	l.staff(4, RotationSettings{})
	l.accept(available(0), available(1), available(2), available(3))
	turns := map[AgentID]int{}
	for i := range 30 {
		id := ConversationID(fmt.Sprint("c", i))
		l.accept(OpenConversation{ID: id, Inbox: "i", Contact: "p", Requires: &Requirement{Not: []AgentID{agentID(1)}}})
		turns[l.holderIn(id)]++
	}
	if want := map[AgentID]int{agentID(0): 10, agentID(2): 10, agentID(3): 10}; !maps.Equal(turns, want) {
		t.Errorf("turns: %v", turns)
	}
}

func TestExclusionBindsDirectRoutes(t *testing.T) {
	author, members := agentID(0), []TeamMember{{Agent: agentID(0)}}
	for name, setup := range map[string][]Command{
		"rotation":         nil,
		"owner":            {PutContactOwner{Contact: "p", Agent: author}},
		"default assignee": {PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Agent: author}}},
		"fallback":         {PutTeam{ID: "t", Name: "T", Members: members, Rotation: &RotationSettings{Fallback: &FallbackSettings{To: "agent", Agent: author}}}},
		"escalation":       {PutTeam{ID: "t", Name: "T", Members: members, Escalations: []EscalationSettings{{When: "waiting", AfterSeconds: 30, Do: "agent", Agent: author}}}},
		"rule":             {PutRule{ID: "r", Name: "R", RuleBody: RuleBody{On: Trigger{On: OnOpened}, Steps: []Step{{Assign: &AssignStep{Agent: author}}}}}, PublishRule{"r"}},
	} {
		l := newLab(t)
		l.staff(1, RotationSettings{})
		l.accept(append(setup, available(0), OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: &Requirement{Not: []AgentID{author}}})...)
		l.passSeconds(60)
		l.accept(PutContactOwner{Contact: "p", Agent: author})
		if at := l.conversation("c").Assignment; at.Assignee != 0 || at.Cause != CauseAgentExcluded {
			t.Errorf("%s: %+v", name, at)
		}
		l.accept(AssignConversation{Conversation: "c", Agent: author}) // a person still can
	}
}

func TestInvalidRequirements(t *testing.T) {
	for pointer, r := range map[string]Requirement{
		"/skills":                         {Skills: make([]SkillNeed, MaxRequiredSkills+1)},
		"/skills/0/skill":                 {Skill: "a", Skills: []SkillNeed{{Skill: "a"}}},
		"/skills/0/level":                 {Skills: []SkillNeed{{Skill: "a", Level: MaxSkillLevel + 1}}},
		"/skills/0/relax":                 {Skills: []SkillNeed{{"a", 9, make([]RelaxStep, MaxRelaxSteps+1)}}},
		"/skills/0/relax/0/level":         {Skills: []SkillNeed{{"a", 2, []RelaxStep{{5, 2}}}}},
		"/skills/0/relax/0/after_seconds": {Skills: []SkillNeed{{"a", 2, []RelaxStep{{MaxRelaxSeconds + 1, 1}}}}},
		"/skills/0/relax/1/after_seconds": {Skills: []SkillNeed{{"a", 2, []RelaxStep{{5, 1}, {5, 0}}}}},
		"/not":                            {Not: make([]AgentID, MaxExcluded+1)},
		"/not/1":                          {Not: []AgentID{"a", "a"}},
	} {
		wantFieldError(t, OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: &r}, "/requires"+pointer)
	}
	wantFieldError(t, PutAgent{ID: "a", Name: "A", SkillLevels: map[string]uint8{"tax": 2}}, "/skill_levels/tax")
	wantFieldError(t, PutAgent{ID: "a", Name: "A", Skills: []string{"tax"}, SkillLevels: map[string]uint8{"tax": 0}}, "/skill_levels/tax")
	skilledLab(t, 1).refuseAs(UnknownReference, OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: &Requirement{Not: []AgentID{"nobody"}}})
}
