package fsm

import (
	"fmt"
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

func init() {
	maps.Copy(laterSamples, map[string]Command{
		"later entry of team.put, missed offers":       PutTeam{ID: "sales", Name: "Sales", Rotation: &store.RotationSettings{PauseAfterMissed: 3}},
		"later entry of agent.preferences_put, paused": PutPreferences{Agent: "chris", Notifications: NoticePreferences{Paused: &ChannelPreferences{Slack: true}}},
	})
	maps.Copy(laterRows, map[string]any{
		"teams, missed offers":  store.Team{Handle: 2, ID: "sales", Rotation: store.Rotation{PauseAfterMissed: 3}},
		"agents, missed offers": store.Agent{Handle: 1, ID: "chris", MissedOffers: 2},
	})
}

func TestPauseAfterMissedOffers(t *testing.T) {
	// Each letter is an offer that is missed, accepted, declined or withdrawn, or a break.
	for _, c := range []struct {
		limit  uint32
		script string
		paused bool
	}{
		{0, "mmmm", false}, {1, "m", true}, {2, "m", false}, {2, "mm", true},
		{2, "mam", false}, {2, "mdm", false}, {2, "mbm", false}, {2, "mwm", true}, {2, "mamm", true},
	} {
		l := newHarness(t)
		l.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(5), PauseAfterMissed: c.limit})
		l.mustApply(setAvailable(0))
		for i, letter := range c.script {
			id := store.ConversationID(fmt.Sprint("c", i))
			l.mustApply(openCommand(string(id)))
			offer, _ := l.state.Offers.OpenOf(l.conversation(id).Handle)
			switch letter {
			case 'm':
				l.nowMs += 5000
			case 'a':
				l.mustApply(AcceptOffer{offer.Handle})
			case 'd':
				l.mustApply(DeclineOffer{Offer: offer.Handle})
			case 'b':
				l.mustApply(PutPresence{Agent: agentID(0), Status: "in_break"}, setAvailable(0))
			}
			l.mustApply(CloseConversation{id})
		}
		agent, _ := l.state.Agents.ByID(agentID(0))
		notices := 0
		for n := range l.state.Notifications.Of(agent.Handle) {
			if n.Kind == store.NoticePaused {
				notices++
			}
		}
		paused := agent.Presence.Status == rotation.StatusAway && agent.Presence.Reason == store.ReasonMissedOffers
		if paused != c.paused || (notices == 1) != c.paused {
			t.Errorf("%+v: presence %+v, %d notifications", c, agent.Presence, notices)
		}
	}
}

func TestHeartbeatDoesNotEndAPause(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(5), PauseAfterMissed: 1})
	l.mustApply(PutPresence{Agent: agentID(0), Status: "available", LeaseSeconds: uint32Ptr(600)}, openCommand("c"))
	l.nowMs += 5000
	l.apply()
	l.nowMs += 120_000 // past the pause between rounds
	if l.mustApply(RenewPresence{[]store.AgentID{agentID(0)}}); l.conversation("c").Assignment.State != store.StateWaiting {
		t.Errorf("after a heartbeat: %+v", l.conversation("c").Assignment)
	}
	if l.mustApplyByAgent(agentID(0), setAvailable(0)); l.conversation("c").Assignment.State != store.StateOffered {
		t.Errorf("after resuming: %+v", l.conversation("c").Assignment)
	}
}
