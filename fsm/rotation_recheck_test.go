package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

func TestRecheckTimerServesTheQueue(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(openCommand("c1"))
	team, _ := h.state.Teams.ByID("t")
	agent, _ := h.state.Agents.ByID(agentID(0))
	m, _ := h.state.Members.Lookup(team.Handle, agent.Handle)
	agent.Presence.Status = rotation.StatusAvailable // the stored verdict is now out of date, as after a deadline
	h.state.Agents.Put(agent)
	tx := &Tx{State: h.state}
	tx.recheckMemberAt(m, h.nowMs+2000)
	tx.recheckMemberAt(store.Member{Team: 998, Agent: 999}, h.nowMs+1000) // has left a deleted team
	for _, want := range []store.AgentHandle{0, agent.Handle} {
		h.nowMs += 1000
		h.apply()
		if got := h.conversation("c1").Assignment.Assignee; got != want {
			t.Fatalf("the assignee is %d, want %d", got, want)
		}
	}
}
