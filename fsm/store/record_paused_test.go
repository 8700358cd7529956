package store

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/rotation"
	"github.com/rondohq/rondo/scripts/tier"
)

// putRandomMember stores an agent and a membership, whose stored verdict may be outdated, as it is during a command.
func putRandomMember(s *State, random *rand.Rand, team Team, handle AgentHandle) {
	sometimes := func() int64 { return int64(random.IntN(4) / 3) }
	agent := Agent{Handle: handle, ID: AgentID(fmt.Sprint("a", handle)), WrapUpMs: sometimes()}
	agent.Limits.Open = random.Uint32N(3)
	agent.Presence.Status = pickRandom(random, rotation.StatusAvailable, rotation.StatusAvailable, rotation.StatusUnavailable)
	s.Agents.Put(agent)
	m := Member{Team: team.Handle, Agent: handle, Rank: PositionRank(random.Uint32N(5)), SettledMs: sometimes(), RateMs: sometimes()}
	m.Draining, m.Allowance = random.IntN(2) == 0, random.Uint32N(2)
	m.Verdict = pickRandom(random, s.MemberVerdict(team, agent, m, PolicyOverride{}), rotation.Eligible, rotation.AtCapacity)
	s.Members.Put(m)
	if m.RateMs != 0 {
		s.Timers.Put(m.RateTimer())
	}
}

func TestPausedMembersAgreeWithScan(t *testing.T) {
	s, random := NewState(), rand.New(rand.NewPCG(tier.Seed(), 1))
	s.FeatureLevel, s.NowMs = MaxFeatureLevel, 1000
	for agent := range AgentHandle(12) { // each has one open conversation, in one of the teams
		held := Conversation{Handle: ConversationHandle(agent + 1), ID: ConversationID(fmt.Sprint("c", agent)), Status: StatusOpen}
		held.Assignment = Assignment{State: StateAssigned, Assignee: agent + 1, Team: TeamHandle(1 + agent%3)}
		s.Conversations.Put(held)
	}
	c, reasons := &Conversation{}, map[rotation.Verdict]bool{}
	for round := range 2000 {
		team := Team{Handle: TeamHandle(1 + random.IntN(3))}
		team.ID, team.Capacity.Open = TeamID(fmt.Sprint("t", team.Handle)), random.Uint32N(3)
		team.Rotation.IgnoreCapacity = random.IntN(4) == 0
		s.Teams.Put(team)
		putRandomMember(s, random, team, AgentHandle(1+random.IntN(12)))
		var want []AgentHandle
		for seat := range s.Members.Ring(team.Handle).After(rotation.Key{}) {
			m, _ := s.Members.Lookup(team.Handle, AgentHandle(seat.Agent))
			verdict := s.VerdictUnderOverride(team, c, m)
			reasons[verdict] = true
			if m.Verdict != rotation.Eligible && (verdict == rotation.Eligible || verdict.EndsByTimer()) {
				want = append(want, m.Agent)
			}
		}
		if got := s.Clone().PausedMembersFor(team, c, true); !slices.Equal(got, want) {
			t.Fatalf("round %d: got %v, but the verdicts give %v", round, got, want)
		}
	}
	for _, want := range []rotation.Verdict{rotation.Eligible, rotation.AtCapacity, rotation.Settling, rotation.RateLimited} {
		if !reasons[want] {
			t.Errorf("no member is %v", want)
		}
	}
}
