package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestAbsenceMovesOwnershipOnlyWithRecentLeads(t *testing.T) {
	release := ReleaseAgent{Agent: agentID(0), To: toRequeue}
	for name, test := range map[string]struct {
		team    PutTeam
		hasRule bool
		absence Command
	}{
		"release":    {absence: release},
		"at once":    {team: PutTeam{WhenAway: "at_once"}, absence: putAway(0)},
		"rule":       {hasRule: true, absence: putAway(0)},
		"suspension": {absence: PutAgent{ID: agentID(0), Name: "A", Suspended: new(true)}},
	} {
		for _, kind := range leadKinds[:2] {
			t.Run(name+" "+kind.name, func(t *testing.T) {
				h := newSalesHarness(t, test.team)
				h.putFormInbox(formInbox("web", "sales"), kind)
				if test.hasRule {
					h.publishAssignRule(store.Trigger{On: store.OnPresence, Status: "away"}, store.AssignStep{Team: "sales"}, false)
				}
				old := h.sendForm("web", "old", "")
				h.sendForm("web", "other", "")
				h.passDays(2)
				h.sendForm("web", "recent", "")
				h.passDays(2)
				h.wantRelease(0, ReleaseCounts{Requeued: 2, Owners: 1})
				h.mustApply(test.absence)
				h.passDays(1)
				h.wantAssignee(old, agentID(1), store.StatusOpen)
				h.wantOwner("old", agentID(0))
				h.wantOwner("recent", agentID(1))
			})
		}
	}
}

func (h *harness) wantRelease(agent int, want ReleaseCounts) {
	h.t.Helper()
	if got := CountRelease(h.state, h.agentHandle(agent), func(store.Conversation) bool { return true }); got != want {
		h.t.Errorf("a release would move %+v, want %+v", got, want)
	}
}

func TestAbsenceMovesOnlyFreshWorkWhereRepliesAreNotSeen(t *testing.T) {
	h := newElsewhereHarness(t, PutTeam{WhenAway: "at_once"})
	old := h.sendForm("web", "old", "")
	h.sendForm("web", "other", "")
	h.passDays(3)
	recent := h.sendForm("web", "recent", "")
	h.passDays(1)
	h.mustApply(putSignedOff(0))
	h.passDays(1)
	h.wantAssignee(recent, agentID(0), store.StatusOpen)

	h.wantRelease(0, ReleaseCounts{Requeued: 1, Kept: 1})
	h.mustApply(ReleaseAgent{Agent: agentID(0), To: toRequeue, Indefinite: true})
	h.passDays(1)
	h.wantAssignee(old, agentID(0), store.StatusOpen)
	h.wantAssignee(recent, agentID(1), store.StatusOpen)
	h.wantOwner("recent", agentID(0))

	h.mustApply(AssignConversation{Conversation: old, Agent: agentID(1)}) // a handover is no absence
	h.wantOwner("old", agentID(1))
}
