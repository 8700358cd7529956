package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// capacityLimits are those of limits on open conversations, rates and weights.
func capacityLimits() []limitCase {
	agents := func(n int) *CapacitySettings {
		s := &CapacitySettings{Agents: map[store.AgentID]uint32{}}
		for i := range n {
			s.Agents[agentID(i)] = 1
		}
		return s
	}
	team := func(c PutTeam) Command {
		c.ID, c.Name = "t-capacity", "T"
		return c
	}
	inbox := func(s *CapacitySettings) Command { return PutInbox{ID: "i-capacity", Name: "I", Capacity: s} }
	agent := func(n int) Command {
		return PutAgent{ID: "a-capacity", Name: "A", Limits: &LimitSettings{Open: uint32Ptr(uint32(n))}}
	}
	open := func(n int) *CapacitySettings { return &CapacitySettings{Open: uint32Ptr(uint32(n))} }
	one := func(n int) *CapacitySettings {
		return &CapacitySettings{Agents: map[store.AgentID]uint32{agentID(0): uint32(n)}}
	}
	rate := func(limit, window int) Command {
		return team(PutTeam{Rate: &RateSettings{Limit: uint32(limit), WindowSeconds: uint32(window)}})
	}
	member := func(n int) Command {
		return team(PutTeam{Members: []TeamMember{{Agent: agentID(0), Weight: uint32Ptr(uint32(n))}}})
	}
	minimum := func(name string, build func(n int) Command, pointer, code string) limitCase {
		return limitCase{"no " + name, build(1), build(0), pointer, code}
	}
	ofTeam := func(s *CapacitySettings) Command { return team(PutTeam{Capacity: s}) }
	of := "/capacity/agents/" + string(agentID(0))
	list := []limitCase{
		newLimitCase("open of an agent", MaxOpenLimit, agent, "/limits/open", "out_of_range"),
		minimum("open of an agent", agent, "/limits/open", "out_of_range"),
		newLimitCase("rate", MaxRateLimit, func(n int) Command { return rate(n, 1) }, "/rate/limit", "out_of_range"),
		minimum("rate", func(n int) Command { return rate(n, 1) }, "/rate/limit", "required"),
		newLimitCase("rate window", MaxRateWindowSeconds, func(n int) Command { return rate(1, n) }, "/rate/window_seconds", "out_of_range"),
		minimum("rate window", func(n int) Command { return rate(1, n) }, "/rate/window_seconds", "required"),
		newLimitCase("weight", rotation.MaxWeight, member, "/members/0/weight", "out_of_range"),
		minimum("weight", member, "/members/0/weight", "out_of_range"),
		newLimitCase("weight of one", rotation.MaxWeight, func(n int) Command {
			return PutMember{Team: "t", Agent: agentID(0), Weight: uint32Ptr(uint32(n))}
		}, "/weight", "out_of_range"),
		minimum("weight of one", func(n int) Command {
			return PutMember{Team: "t", Agent: agentID(0), Weight: uint32Ptr(uint32(n))}
		}, "/weight", "out_of_range"),
	}
	for name, build := range map[string]func(*CapacitySettings) Command{"team": ofTeam, "inbox": inbox} {
		list = append(list,
			newLimitCase("capacity of "+name, MaxOpenLimit, func(n int) Command { return build(open(n)) }, "/capacity/open", "out_of_range"),
			minimum("capacity of "+name, func(n int) Command { return build(open(n)) }, "/capacity/open", "out_of_range"),
			newLimitCase("her capacity in "+name, MaxOpenLimit, func(n int) Command { return build(one(n)) }, of, "out_of_range"),
			minimum("her capacity in "+name, func(n int) Command { return build(one(n)) }, of, "out_of_range"),
			newLimitCase("members with capacity in "+name, store.MaxMembers, func(n int) Command { return build(agents(n)) }, "/capacity/agents", "too_many"))
	}
	return list
}
