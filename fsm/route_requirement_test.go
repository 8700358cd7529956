package fsm

import (
	"fmt"
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	requires := store.Requirement{Skills: []store.SkillNeed{{Skill: "tax", Level: 4, Relax: []store.RelaxStep{{AfterSeconds: 60, Level: 2}, {AfterSeconds: 300, Level: 0}}}}, Not: []store.AgentID{"chris"}}
	maps.Copy(laterSamples, map[string]Command{
		"entry with conversation.open, skills": OpenConversation{ID: "c1", Inbox: "sms", Contact: "p1", Requires: &requires},
		"entry with agent.put, skill levels":   PutAgent{ID: "chris", Name: "Chris", Skills: []string{"tax"}, SkillLevels: map[string]uint8{"tax": 3}, Collation: 1},
	})
	maps.Copy(laterRows, map[string]any{
		"conversations, relaxed": store.Conversation{Handle: 1, ID: "c1", Requires: requires, Relaxation: &store.Relaxation{Seconds: 60, DueMs: 9}},
		"agents, skill levels":   store.Agent{Handle: 3, ID: "chris", Skills: []string{"tax"}, SkillLevels: []store.SkillLevel{{Skill: "tax", Level: 3}}},
	})
}

// newSkillHarness has one available agent for each level of the skill "tax". Level 0 lacks the skill.
func newSkillHarness(t *testing.T, levels ...uint8) *harness {
	h := newHarness(t)
	h.setUpTeam(len(levels), store.RotationSettings{})
	for i, level := range levels {
		agent := PutAgent{ID: agentID(i), Name: string(agentID(i)), SortKey: sortKeyOf(string(agentID(i))), Skills: []string{"law"}, Limits: &LimitSettings{Open: new(uint32(1))}}
		if level > 0 {
			agent.Skills, agent.SkillLevels = []string{"law", "tax"}, map[string]uint8{"tax": level}
		}
		h.mustApply(agent, setAvailable(i))
	}
	return h
}

func openRequiringTaxSkill(id store.ConversationID, priority uint8) OpenConversation {
	return OpenConversation{ID: id, Inbox: "i", Contact: "p", Priority: priority,
		Requires: &store.Requirement{Skills: []store.SkillNeed{{Skill: "law"}, {Skill: "tax", Level: 4, Relax: []store.RelaxStep{{AfterSeconds: 60, Level: 2}, {AfterSeconds: 300, Level: 0}}}}}}
}

func (h *harness) wantWaiting(ids ...store.ConversationID) {
	h.t.Helper()
	for _, id := range ids {
		if at := h.conversation(id).Assignment; at.State != store.StateWaiting {
			h.t.Errorf("%s is %s", id, at.State)
		}
	}
}

func TestSkillsRelaxInSteps(t *testing.T) {
	h := newSkillHarness(t, 0, 2, 5)
	h.mustApply(openRequiringTaxSkill("a", 0), openRequiringTaxSkill("b", 0), openRequiringTaxSkill("urgent", 5), openRequiringTaxSkill("closed", 0), CloseConversation{"closed"})
	h.wantDecision("a", 2, store.DecidedRotation)
	h.passSeconds(59)
	h.wantWaiting("b", "urgent")
	h.passSeconds(1)
	h.wantDecision("urgent", 1, store.DecidedRotation)
	h.passSeconds(239)
	h.wantWaiting("b")
	h.passSeconds(1)
	h.wantDecision("b", 0, store.DecidedRotation)

	h.mustApply(RequeueConversation{Conversation: "b"})
	h.wantWaiting("b") // a new wait starts with the full requirement
	h.mustApply(CloseConversation{"b"})
	for timer := range h.state.Timers.All() {
		if timer.Kind == store.TimerRelax {
			t.Errorf("a timer is left for conversation %d", timer.Ref)
		}
	}
}

func TestOverdueStepsPreferTheMoreSkilled(t *testing.T) {
	h := newSkillHarness(t, 0, 2)
	h.mustApply(openRequiringTaxSkill("a", 0))
	if cause := h.conversation("a").Assignment.Cause; cause != store.NoOneAvailable {
		t.Errorf("it waits because of %s, although a later step admits a member", cause)
	}
	h.passSeconds(3600)
	h.wantDecision("a", 1, store.DecidedRotation)
}

func TestExcludedAgentsShareTheRestFairly(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(4, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1), setAvailable(2), setAvailable(3))
	turns := map[store.AgentID]int{}
	for i := range 30 {
		id := store.ConversationID(fmt.Sprint("c", i))
		h.mustApply(OpenConversation{ID: id, Inbox: "i", Contact: "p", Requires: &store.Requirement{Not: []store.AgentID{agentID(1)}}})
		turns[h.assigneeOf(id)]++
	}
	if want := map[store.AgentID]int{agentID(0): 10, agentID(2): 10, agentID(3): 10}; !maps.Equal(turns, want) {
		t.Errorf("turns: %v", turns)
	}
}

func TestExclusionBindsDirectRoutes(t *testing.T) {
	author, members := agentID(0), []TeamMember{{Agent: agentID(0)}}
	for name, setup := range map[string][]Command{
		"rotation":         nil,
		"owner":            {PutContactOwner{Contact: "p", Agent: author}},
		"default assignee": {PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Agent: author}}},
		"fallback":         {PutTeam{ID: "t", Name: "T", Members: members, Rotation: &store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: author}}}},
		"escalation":       {PutTeam{ID: "t", Name: "T", Members: members, Escalations: []EscalationSettings{{When: "waiting", AfterSeconds: 30, Do: "agent", Agent: author}}}},
		"rule":             {PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnOpened}, Steps: []store.Step{{Assign: &store.AssignStep{Agent: author}}}}}, PublishRule{"r"}},
	} {
		h := newHarness(t)
		h.setUpTeam(1, store.RotationSettings{})
		h.mustApply(append(setup, setAvailable(0), OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: &store.Requirement{Not: []store.AgentID{author}}})...)
		h.passSeconds(60)
		h.mustApply(PutContactOwner{Contact: "p", Agent: author})
		if at := h.conversation("c").Assignment; at.Assignee != 0 || at.Cause != store.CauseAgentExcluded {
			t.Errorf("%s: %+v", name, at)
		}
		h.mustApply(AssignConversation{Conversation: "c", Agent: author}) // a person still can
	}
}

func TestInvalidRequirements(t *testing.T) {
	for pointer, r := range map[string]store.Requirement{
		"/skills":                         {Skills: make([]store.SkillNeed, store.MaxRequiredSkills+1)},
		"/skills/0/skill":                 {Skill: "a", Skills: []store.SkillNeed{{Skill: "a"}}},
		"/skills/0/level":                 {Skills: []store.SkillNeed{{Skill: "a", Level: store.MaxSkillLevel + 1}}},
		"/skills/0/relax":                 {Skills: []store.SkillNeed{{Skill: "a", Level: 9, Relax: make([]store.RelaxStep, store.MaxRelaxSteps+1)}}},
		"/skills/0/relax/0/level":         {Skills: []store.SkillNeed{{Skill: "a", Level: 2, Relax: []store.RelaxStep{{AfterSeconds: 5, Level: 2}}}}},
		"/skills/0/relax/0/after_seconds": {Skills: []store.SkillNeed{{Skill: "a", Level: 2, Relax: []store.RelaxStep{{AfterSeconds: store.MaxRelaxSeconds + 1, Level: 1}}}}},
		"/skills/0/relax/1/after_seconds": {Skills: []store.SkillNeed{{Skill: "a", Level: 2, Relax: []store.RelaxStep{{AfterSeconds: 5, Level: 1}, {AfterSeconds: 5, Level: 0}}}}},
		"/not":                            {Not: make([]store.AgentID, store.MaxExcluded+1)},
		"/not/1":                          {Not: []store.AgentID{"a", "a"}},
	} {
		wantFieldError(t, OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: &r}, "/requires"+pointer)
	}
	wantFieldError(t, PutAgent{ID: "a", Name: "A", SkillLevels: map[string]uint8{"tax": 2}}, "/skill_levels/tax")
	wantFieldError(t, PutAgent{ID: "a", Name: "A", Skills: []string{"tax"}, SkillLevels: map[string]uint8{"tax": 0}}, "/skill_levels/tax")
	newSkillHarness(t, 1).mustRejectWith(store.UnknownReference, OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: &store.Requirement{Not: []store.AgentID{"nobody"}}})
}
