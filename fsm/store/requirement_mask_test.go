package store

import (
	"fmt"
	"slices"
	"testing"
)

func TestMaskAdmitsEveryAgentWhoMeetsARequirement(t *testing.T) {
	languages := []string{"de", "DE", "de-AT", "de_CH", "German", "Deutsch", "deu", "German-Switzerland", "es", "es_419", "Klingon"}
	regions := []string{"DE", "de", "DE-BY", "Germany", "north", "North", "Scotland", "GB"}
	agents := []Agent{{Skills: []string{"billing"}}, {SkillLevels: []SkillLevel{{Skill: "billing", Level: 3}}}}
	requirements := []Requirement{{Skill: "billing"}, {Skills: []SkillNeed{{Skill: "billing", Level: 2}}}}
	for _, language := range languages {
		agents = append(agents, Agent{Languages: []string{language}})
		requirements = append(requirements, Requirement{Language: language})
	}
	for _, region := range regions {
		agents = append(agents, Agent{Regions: []string{region}})
		requirements = append(requirements, Requirement{Region: region})
	}
	s := NewState()
	for level := range uint32(MaxFeatureLevel) {
		s.FeatureLevel = level + 1
		for _, agent := range agents {
			agent.Handle, agent.ID = 1, "ana"
			s.Agents.Put(agent)
			for _, r := range requirements {
				if s.MeetsRequirement(agent, r, 0) && s.Agents.Abilities.Lacks(1, r.Mask()) {
					t.Errorf("level %d: the mask of %+v rules out %v %v", s.FeatureLevel, r, agent.Languages, agent.Regions)
				}
			}
		}
	}
}

func TestMaskRulesOutMostOtherSkills(t *testing.T) {
	const skills = 20
	s, admitted := NewState(), 0
	for n := range skills {
		s.Agents.Put(Agent{Handle: AgentHandle(100*n + 1), ID: AgentID(fmt.Sprint("a", n)), Skills: []string{fmt.Sprint("skill", n)}})
		for other := range n {
			if !s.Agents.Abilities.Lacks(AgentHandle(100*other+1), Requirement{Skill: fmt.Sprint("skill", n)}.Mask()) {
				admitted++
			}
		}
	}
	if admitted > 6 {
		t.Errorf("%d pairs of %d skills share a bit, want at most 6", admitted, skills)
	}
}

func TestCloneKeepsItsAbilities(t *testing.T) {
	s, billing := NewState(), Requirement{Skill: "billing"}.Mask()
	s.Agents.Put(Agent{Handle: 1, ID: "ana"})
	view := s.Clone()
	s.Agents.Put(Agent{Handle: 1, ID: "ana", Skills: []string{"billing"}})
	if s.Agents.Abilities.Lacks(1, billing) {
		t.Error("the state lacks the new skill")
	}
	if !view.Agents.Abilities.Lacks(1, billing) {
		t.Error("an earlier clone has the new skill")
	}
}

func TestFindBalanceAgreesWithScan(t *testing.T) {
	for members := range 1 << 8 { // every subset of eight handles
		var balances []Balance
		for bit := range 8 {
			if members>>bit&1 == 1 {
				balances = append(balances, Balance{Agent: AgentHandle(bit + 2)})
			}
		}
		for agent := range AgentHandle(12) {
			want := slices.IndexFunc(balances, func(b Balance) bool { return b.Agent == agent })
			if at, found := FindBalance(balances, agent); found != (want >= 0) || found && at != want {
				t.Fatalf("agent %d in %v: got %d and %t, want %d", agent, balances, at, found, want)
			}
		}
	}
}
