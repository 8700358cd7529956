package fsm

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func teamID(i int) store.TeamID { return store.TeamID(fmt.Sprint("t", i)) }

// groupOf returns group "g" with n agents, beginning at from.
func groupOf(from, n int) PutGroup {
	group := PutGroup{ID: "g", Name: "G"}
	for i := range n {
		group.Members = append(group.Members, ListedAgent{agentID(from + i)})
	}
	return group
}

// newGroupHarness creates 2n agents, and puts agents 1 to n into teams of every order through
// group "g". Agent 0 sorts before all of them.
func newGroupHarness(t testing.TB, n, teams int) *harness {
	h := newHarness(t)
	var commands []Command
	for i := range 2*n + 1 {
		commands = append(commands, putAgent(i))
	}
	commands = append(commands, groupOf(1, n))
	for i := range teams {
		commands = append(commands, PutTeam{ID: teamID(i), Name: "T", Members: []TeamMember{{Group: "g"}},
			Rotation: &store.RotationSettings{Order: []string{"name", "list", "least_recently_assigned"}[i%3]}})
	}
	h.mustApplyAll(commands)
	return h
}

func (h *harness) finishJobs() (entries int) {
	for ; h.state.Jobs.Len() > 0; entries++ {
		h.apply()
	}
	return entries
}

// checkSeats compares seats, positions and list order with the expanded rosters.
func (h *harness) checkSeats() {
	h.t.Helper()
	for team := range h.state.Teams.AscendByID("") {
		want, seats := store.ExpandRoster(h.state, team.Roster), h.state.MembersOf(team.Handle)
		if len(seats) != len(want) || int(team.Members) != len(want) {
			h.t.Fatalf("team %s has %d seats and counts %d, want %d", team.ID, len(seats), team.Members, len(want))
		}
		position := MemberPositions(h.state, team)
		for i, m := range seats {
			if !slices.ContainsFunc(want, func(a store.Agent) bool { return a.Handle == m.Agent }) || m.Weight != weightOf(h.state, team, m.Agent) {
				h.t.Fatalf("team %s has the wrong seat %+v", team.ID, m)
			}
			if team.Rotation.Order == store.OrderList && (m.Agent != want[i].Handle || position(m) != uint32(i)) {
				h.t.Fatalf("team %s has agent %d with position %d at %d, want agent %d", team.ID, m.Agent, position(m), i, want[i].Handle)
			}
		}
	}
}

func countAllocations(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.Mallocs - before.Mallocs
}

// TestCostOfOneGroupMember checks that the cost per team does not depend on the size of the group, and that
// the change completes within its own entry.
func TestCostOfOneGroupMember(t *testing.T) {
	withoutInvariantChecks(t)
	const teams, mostPerTeam = 30, 300
	h := newGroupHarness(t, 500, teams)
	for _, c := range []Command{PutGroupMember{"g", agentID(0)}, DeleteGroupMember{"g", agentID(1)}, DeleteAgent{ID: agentID(2)}, groupOf(3, 498)} {
		if n := countAllocations(func() { h.mustApply(c) }) / teams; n > mostPerTeam && !underRace {
			t.Errorf("%T: %d allocations per team, the limit is %d", c, n, mostPerTeam)
		}
		if n := h.state.Jobs.Len(); n > 0 {
			t.Errorf("%T left %d chores", c, n)
		}
		h.checkSeats()
	}
	h.state.FeatureLevel = feature.SeatBudget.Level() - 1
	if n := countAllocations(func() { h.mustApply(PutGroupMember{"g", agentID(0)}) }) / teams; n <= mostPerTeam {
		t.Errorf("reseating a whole team takes only %d allocations: lower the limit", n)
	}
}

func TestReplacedGroupIsSyncedInBatches(t *testing.T) {
	const size, teams = 500, 30
	h := newGroupHarness(t, size, teams)
	h.mustApply(groupOf(size+1, size))
	for changed := 0; changed < teams; h.apply() {
		n := 0
		for _, rec := range h.lastRecords() {
			if rec.Event == store.TeamChanged && rec.Actor == "agent:x" {
				n++
			}
		}
		if changed += n; n == 0 || n > store.SeatsPerEntry/size+1 {
			t.Fatalf("an entry reseated %d teams of %d members", n, size)
		}
	}
	h.checkSeats()
}

// TestRemovedAgentLosesSeatsAtOnce includes teams that are still waiting to be reseated.
func TestRemovedAgentLosesSeatsAtOnce(t *testing.T) {
	h := newGroupHarness(t, 500, 30)
	agent, _ := h.state.Agents.ByID(agentID(1))
	h.mustApply(groupOf(501, 500), DeleteAgent{ID: agent.ID})
	if teams := slices.Collect(h.state.Members.TeamsOf(agent.Handle)); len(teams) > 0 || h.state.Jobs.Len() == 0 {
		t.Errorf("%d seats are left, with %d chores", len(teams), h.state.Jobs.Len())
	}
	h.finishJobs()
	h.checkSeats()
}

// TestMemberSyncByFeatureLevel checks that older entries reseat every team at once and number the seats, and
// that after the upgrade those teams insert single members in the right position.
func TestMemberSyncByFeatureLevel(t *testing.T) {
	h := newGroupHarness(t, 500, 12)
	h.state.FeatureLevel = feature.SeatBudget.Level() - 1
	h.mustApply(groupOf(501, 500))
	if n := h.state.Jobs.Len(); n > 0 {
		t.Fatalf("%d chores", n)
	}
	h.checkSeats()
	h.state.FeatureLevel = feature.SeatBudget.Level()
	h.mustApply(PutGroupMember{"g", agentID(0)})
	h.finishJobs()
	h.checkSeats()
}

// TestSeatsFollowOverlappingGroups changes rosters at random, with and without budget left.
func TestSeatsFollowOverlappingGroups(t *testing.T) {
	const agents = 12
	r, h := rand.New(rand.NewPCG(tier.Seed()+1, 2)), newGroupHarness(t, store.MaxMembers/4, 0)
	groups := []store.GroupID{"x", "y", "z"}
	for _, id := range groups {
		h.mustApply(PutGroup{ID: id, Name: "G"})
	}
	for i := range 6 {
		h.mustApply(PutTeam{ID: teamID(i), Name: "T", Rotation: &store.RotationSettings{Order: []string{"list", "name"}[i/3]},
			Members: []TeamMember{{Group: groups[i%3], Weight: uint32Ptr(2)}, {Agent: agentID(i)}, {Group: groups[(i+1)%3]}}})
	}
	large := PutTeam{ID: "large", Name: "L", Members: []TeamMember{{Group: "g"}}}
	for range 300 {
		var items []Item
		if r.IntN(10) == 0 {
			items = append(items, h.item(large), h.item(large), h.item(large), h.item(large), h.item(large), h.item(DeleteTeam{large.ID}))
		}
		for range 1 + r.IntN(4) {
			group, agent, team := groups[r.IntN(3)], agentID(r.IntN(agents)), teamID(r.IntN(6))
			items = append(items, h.item([]Command{
				PutGroupMember{group, agent}, PutGroupMember{group, agent}, DeleteGroupMember{group, agent},
				PutMember{Team: team, Agent: agent}, DeleteMember{Team: team, Agent: agent}, DeleteAgent{ID: agent},
				restoreAgent(r.IntN(agents)), restoreAgent(r.IntN(agents)),
			}[r.IntN(8)]))
		}
		h.apply(items...)
		h.finishJobs()
		h.checkSeats()
	}
}

// BenchmarkLargeGroup measures one entry on a group of 1,000 that is in 200 teams.
func BenchmarkLargeGroup(b *testing.B) {
	h := newGroupHarness(b, 1000, store.MaxTeamsOfGroup)
	state := h.state
	for _, bench := range []struct {
		name    string
		command Command
	}{
		{"add one", PutGroupMember{"g", agentID(0)}},
		{"remove one", DeleteGroupMember{"g", agentID(1)}},
		{"delete an agent", DeleteAgent{ID: agentID(1)}},
		{"replace all, first entry", groupOf(1001, 1000)},
	} {
		b.Run(bench.name, func(b *testing.B) {
			for b.Loop() {
				h.state = state.Clone()
				h.mustApply(bench.command)
			}
		})
	}
}
