package verify

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func TestWrongPausesAreReported(t *testing.T) {
	c := newTestCluster(t, store.MaxFeatureLevel)
	c.mustApply(fsm.PutContact{ID: "p", Name: "P"})
	c.createStaffedTeam(fsm.PutTeam{ID: "calls", Rotation: &store.RotationSettings{OfferSeconds: new(uint32(5)), PauseAfterMissed: 2}}, "ana")
	for _, id := range []store.ConversationID{"calls1", "calls2"} {
		c.openConversations(0, id)
		c.nowMs += 5000
		c.mustApply(fsm.CloseConversation{Conversation: id})
	}
	for limit, want := range map[int]string{0: "ana was paused", 1: "was not paused", 2: "", 3: "ana was paused after 2"} {
		h := history(c.events())
		h.lastEvent("team.changed", "calls").Data.Configuration.Team.Rotation.PauseAfterMissed = limit
		if r := verifyEvents(h); r.OK != (want == "") || !r.OK && !strings.Contains(r.First.Detail, want) {
			t.Errorf("with a limit of %d: got %+v, want %q", limit, r.First, want)
		}
	}
}

func TestHistoryThatEndsBeforeThePause(t *testing.T) {
	c := newTestCluster(t, store.MaxFeatureLevel)
	c.mustApply(fsm.PutContact{ID: "p", Name: "P"})
	c.createStaffedTeam(fsm.PutTeam{ID: "calls", Rotation: &store.RotationSettings{OfferSeconds: new(uint32(5)), PauseAfterMissed: 1}}, "ana")
	c.openConversations(0, "calls1")
	c.nowMs += 5000
	c.mustApply(fsm.CloseConversation{Conversation: "calls1"})
	h := history(c.events())
	for i := range h {
		if r := verifyEvents(h[:i+1]); !r.OK {
			t.Errorf("up to %s: %+v", h[i].ID, r.First)
		}
	}
}
