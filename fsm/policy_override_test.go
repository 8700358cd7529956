package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// newOverrideHarness returns a lab with two agents, of whom nobody is there, and c1, which waits
// and asks for something; and what the command then gave.
func newOverrideHarness(t *testing.T, asks store.PolicyOverride, before ...Command) *harness {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(before...)
	l.mustApply(openCommand("c1"))
	c := l.conversation("c1")
	if c.Assignment.State != store.StateWaiting {
		t.Fatalf("c1 does not wait: %+v", c.Assignment)
	}
	c.Home, c.Narrowed = c.Assignment.Team, &store.Narrowing{Team: c.Assignment.Team, Override: asks}
	l.state.Conversations.Put(c)
	return l
}

func (l *harness) wantAssignedTo(id store.ConversationID, i int) {
	l.t.Helper()
	if at := l.conversation(id).Assignment; at.Assignee != l.agentHandle(i) {
		l.t.Errorf("%s is %+v", id, at)
	}
}

var (
	notAway = store.PolicyOverride{AssignTo: 1 + uint8(rotation.AssignToNotAway)}
	anyone  = store.PolicyOverride{AssignTo: 1 + uint8(rotation.AssignToAnyone)}
	present = store.PolicyOverride{AssignTo: 1 + uint8(rotation.AssignToAvailable)}
)

func setAway(i int) Command { return PutPresence{Agent: agentID(i), Status: "away"} }

// TestPolicyOverrideServesQueue: who may be picked only for what asks for another policy gets it, in
// the entry in which she may.
func TestPolicyOverrideServesQueue(t *testing.T) {
	full := []Command{PutAgent{ID: agentID(0), Name: "A", Limits: &LimitSettings{Open: new(uint32(1))}}, setAvailable(0), openCommand("c0")}
	asTeam := func(c PutTeam) PutTeam {
		c.ID, c.Name, c.Members = "t", "T", []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}
		return c
	}
	for name, test := range map[string]struct {
		asks   store.PolicyOverride
		before []Command
		then   Command
		gets   int
	}{
		"in a break": {notAway, []Command{setAway(0), setAway(1)}, PutPresence{Agent: agentID(1), Status: "in_break"}, 1},
		"away":       {anyone, nil, PutPresence{Agent: agentID(1), Status: "away"}, 0},
		"joins away": {anyone, []Command{asTeam(PutTeam{}), DeleteMember{Team: "t", Agent: agentID(0)}, DeleteMember{Team: "t", Agent: agentID(1)}},
			PutMember{Team: "t", Agent: agentID(1)}, 1},
		"full":         {store.PolicyOverride{AnyLoad: true}, append(slices.Clone(full), setAway(0)), setAvailable(0), 0},
		"fewer again":  {store.PolicyOverride{FewerThan: 1}, full, CloseConversation{"c0"}, 0},
		"by another":   {store.PolicyOverride{FewerThan: 1}, full, AssignConversation{Conversation: "c0", Agent: agentID(1)}, 0},
		"there at all": {present, full, CloseConversation{"c0"}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			l := newOverrideHarness(t, test.asks, test.before...)
			l.mustApply(test.then)
			l.wantAssignedTo("c1", test.gets)
			checkIndexes(t, l.state)
		})
	}
}

// TestPolicyOverrideLimitsOpenCount: of those who are there, only who has fewer open ones is picked,
// though no limit is set anywhere; and as soon as she has.
func TestPolicyOverrideLimitsOpenCount(t *testing.T) {
	l := newOverrideHarness(t, store.PolicyOverride{FewerThan: 2})
	l.mustApply(AssignConversation{Conversation: "c1", Agent: agentID(0)}, setAvailable(0), openCommand("c2"))
	c := l.conversation("c1")
	c.Handle, c.ID, c.Assignment, c.Latest, c.Opening, c.Decided = 900, "c3", store.Assignment{}, 0, 0, 0
	team, _ := l.state.Teams.ByID("t")
	ch := pickNext(l.state, team, &c)
	if ch.Found || ch.Passed[1].Verdict != rotation.AtCapacity {
		t.Fatalf("with two open ones the choice is %+v", ch.Turn)
	}
	l.mustApply(CloseConversation{"c2"})
	if ch = pickNext(l.state, team, &c); !ch.Found {
		t.Errorf("with one the choice is %+v", ch.Turn)
	}
}

// TestPolicyOverrideRequiresAvailability: in a team of anyone, what asks for who is available is nobody
// else's; what stands behind it, and asks nothing, is.
func TestPolicyOverrideRequiresAvailability(t *testing.T) {
	l := newOverrideHarness(t, present)
	l.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}, Rotation: &store.RotationSettings{AssignTo: "anyone"}}, openCommand("c2"))
	if at := l.conversation("c1").Assignment; at.State != store.StateWaiting {
		t.Fatalf("c1 is %+v", at)
	}
	l.wantAssignedTo("c2", 0)
	l.mustApply(setAvailable(1))
	l.wantAssignedTo("c1", 1)
}

// TestPolicyOverrideSetsStrategy: each strategy works for one conversation in a team of another, and
// the cursor moves as by rotation.
func TestPolicyOverrideSetsStrategy(t *testing.T) {
	for strategy, want := range map[store.Strategy]int{store.RoundRobin: 0, store.LeastOpen: 1, store.Weighted: 0} {
		for _, of := range store.StrategyNames {
			l := newHarness(t)
			l.setUpTeam(2, store.RotationSettings{Strategy: of})
			l.mustApply(setAvailable(1), openCommand("c0"), setAvailable(0))
			l.mustApply(AssignConversation{Conversation: "c0", Agent: agentID(0)})
			team, _ := l.state.Teams.ByID("t")
			c := l.conversation("c0")
			c.Home, c.Narrowed = team.Handle, &store.Narrowing{Team: team.Handle, Override: store.PolicyOverride{Strategy: 1 + uint8(strategy)}}
			ch := pickNext(l.state, team, &c)
			if !ch.Found || store.AgentHandle(ch.Next.Agent) != l.agentHandle(want) || ch.cursor.Agent != l.agentHandle(1) || ch.cursor.Restriction != "" {
				t.Errorf("%s in a team of %s chose %+v", strategy, of, ch)
			}
		}
	}
}
