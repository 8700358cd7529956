package fsm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
	"github.com/rondohq/rondo/scripts/tier"
)

// openOffers counts the offers that are open.
func (h *harness) openOffers() int { return h.state.Offers.OpenByAgent.Len() }

// TestOffersAreWithdrawnInBatches makes a whole team ineligible for its open offers. No entry exceeds its
// step budget, no offer can be accepted in the meantime, and every conversation ends up queued with its
// original age.
func TestOffersAreWithdrawnInBatches(t *testing.T) {
	tier.Require(t, tier.CI)
	const n = 600
	h := newHarness(t)
	h.setUpTeam(n, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
	var come []Command
	for i := range n {
		come = append(come, setAvailable(i))
	}
	h.mustApplyAll(come)
	h.mustApplyAll(openCommands("c", n))
	if h.openOffers() != n {
		t.Fatalf("%d offers are open, want %d", h.openOffers(), n)
	}
	h.mustApply(putAgent(n), PutInboxAccess{"i", agentID(n)})
	for round := 0; h.openOffers() > 0; round++ {
		before := h.openOffers()
		var last store.OfferHandle
		for handle := range h.state.Offers.Stale.From(0) {
			last = handle
		}
		if r := h.apply(h.item(AcceptOffer{last}))[0].Rejection; r == nil || r.Reason != store.OfferEnded {
			t.Fatalf("the answer to a stale offer: %+v", r)
		}
		if withdrawn := before - h.openOffers(); withdrawn > StepsPerEntry+2 || withdrawn == 0 || round > n/15 { // each visits all members
			t.Fatalf("round %d withdrew %d", round, withdrawn)
		}
	}
	if h.queuedCount() != n {
		t.Fatalf("%d wait, want %d", h.queuedCount(), n)
	}
	for c := range h.state.Conversations.All() {
		if c.Assignment.SinceMs != c.OpenedMs || len(c.OfferedTo) > 0 {
			t.Fatalf("%s waits since %d, opened at %d, asked %v", c.ID, c.Assignment.SinceMs, c.OpenedMs, c.OfferedTo)
		}
	}
}

// TestEndedOffersExpire checks that an offer's outcome is kept for a day.
func TestEndedOffersExpire(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
	h.mustApply(setAvailable(0), openCommand("c"))
	offer, open := h.state.Offers.OpenOfferOfAgent(h.agentHandle(0))
	if !open {
		t.Fatal("nobody was asked")
	}
	h.mustApply(AcceptOffer{offer.Handle})
	h.nowMs += store.OfferRetentionMs
	h.apply()
	if r := h.mustReject(AcceptOffer{offer.Handle}); r.Reason != store.OfferEnded {
		t.Fatalf("a day later: %+v", r)
	}
	h.nowMs += time.Second.Milliseconds()
	h.apply()
	if r := h.mustReject(AcceptOffer{offer.Handle}); r.Reason != store.NotFound {
		t.Fatalf("after a day: %+v", r)
	}
}

// TestOfferLapOffersToEachMemberOnce checks that if no agent responds, each conversation is offered to each
// member once, and is offered again after the pause.
func TestOfferLapOffersToEachMemberOnce(t *testing.T) {
	const n = 5
	h := newHarness(t)
	h.setUpTeam(n, store.RotationSettings{OfferSeconds: uint32Ptr(5), OfferPauseSeconds: uint32Ptr(3600)})
	for i := range n {
		h.mustApply(setAvailable(i))
	}
	h.mustApplyAll(openCommands("c", n))
	for range 3 * n {
		h.nowMs += 5000
		h.apply()
	}
	type ask struct {
		conversation store.ConversationHandle
		agent        store.AgentHandle
	}
	asked := map[ask]int{}
	for rec := range h.state.Records.From(store.RecordID{}) {
		if rec.Event == store.OfferMade {
			asked[ask{rec.Conversation, rec.Agent}]++
		}
	}
	for at, times := range asked {
		if times != 1 {
			t.Errorf("conversation %d was offered to agent %d %d times in a lap", at.conversation, at.agent, times)
		}
	}
	if len(asked) != n*n || h.queuedCount() != n {
		t.Errorf("%d offers were made, want %d; %d wait, want %d", len(asked), n*n, h.queuedCount(), n)
	}
	h.nowMs += 3600 * 1000
	h.apply()
	if h.openOffers() != n {
		t.Errorf("%d offers are open after the pause, want %d", h.openOffers(), n)
	}
}

// newOfferHarness returns a harness with n available agents in a team that requires acceptance.
func newOfferHarness(t testing.TB, n int, rotation store.RotationSettings) *harness {
	h := newHarness(t)
	rotation.OfferSeconds = uint32Ptr(60)
	h.setUpTeam(n, rotation)
	for i := range n {
		h.mustApply(setAvailable(i))
	}
	return h
}

// offerOf returns the open offer of agent i.
func (h *harness) offerOf(i int) store.Offer {
	h.t.Helper()
	offer, ok := h.state.Offers.OpenOfferOfAgent(h.agentHandle(i))
	if !ok || offer.WithdrawalReason != store.NotWithdrawn {
		h.t.Fatalf("%s is not asked: %+v", agentID(i), offer)
	}
	return offer
}

// wantWithdrawal checks that the last entry withdrew an offer to agent 0 for a reason.
func (h *harness) wantWithdrawal(reason store.WithdrawalReason) {
	h.t.Helper()
	for _, rec := range h.lastRecords() {
		if rec.Event == store.OfferWithdrawn && rec.Agent == h.agentHandle(0) && rec.Reason == reason.String() {
			return
		}
	}
	h.t.Errorf("nothing was withdrawn for %q: %v", reason, h.scheduleEvents())
}

// TestEveryOfferWithdrawalReason checks that for each reason, a command withdraws the offer within the same
// entry.
func TestEveryOfferWithdrawalReason(t *testing.T) {
	limited := PutAgent{ID: agentID(0), Name: string(agentID(0)), Limits: &LimitSettings{Open: uint32Ptr(1)}}
	for reason, commands := range map[store.WithdrawalReason][]Command{
		store.WithdrawnDecided:  {CloseConversation{"c"}},
		store.WithdrawnPresence: {setAway(0)},
		store.WithdrawnMember:   {DeleteMember{Team: "t", Agent: agentID(0)}},
		store.WithdrawnAccess:   {putAgent(7), PutInboxAccess{"i", agentID(7)}},
		store.WithdrawnLimits:   {limited, AssignConversation{Conversation: "d", Agent: agentID(0)}},
		store.WithdrawnSkills:   {PutAgent{ID: agentID(0), Name: string(agentID(0))}},
	} {
		t.Run(reason.String(), func(t *testing.T) {
			h := newHarness(t)
			h.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
			open := OpenConversation{ID: "c", Inbox: "i", Contact: "p"}
			if reason == store.WithdrawnSkills {
				h.mustApply(PutAgent{ID: agentID(0), Name: string(agentID(0)), Languages: []string{"es"}})
				open.Requires = &store.Requirement{Language: "es"}
			}
			h.mustApply(setAvailable(0), open, openCommand("d"))
			h.offerOf(0)
			h.mustApply(commands...)
			h.wantWithdrawal(reason)
		})
	}
}

// TestAgentReleaseWithdrawsOffer checks that a released agent's offer is withdrawn, even in a team that
// ignores presence.
func TestAgentReleaseWithdrawsOffer(t *testing.T) {
	for _, to := range []string{toKeep, toRequeue} {
		h := newOfferHarness(t, 2, store.RotationSettings{AssignTo: "anyone"})
		h.mustApply(openCommand("c"))
		h.offerOf(0)
		h.mustApply(ReleaseAgent{Agent: agentID(0), To: to})
		h.wantWithdrawal(store.WithdrawnPresence)
		h.offerOf(1)
	}
}

// TestShiftEndWithdrawsOffer uses a rule that requires an agent on shift. The offer is withdrawn when the
// shift ends or the agent is removed from it.
func TestShiftEndWithdrawsOffer(t *testing.T) {
	hours := func(h *harness, agents ...RosterEntry) PutSchedule {
		c := officeSchedule(newHorizon(h.nowMs, 3, store.ScheduleTransition{AtMs: h.nowMs + 10_000, On: 0}), "late")
		c.Shifts[0].Agents = agents
		return c
	}
	for name, end := range map[string]func(*harness){
		"time":     func(h *harness) { h.nowMs += 10_000; h.apply() },
		"roster":   func(h *harness) { h.mustApply(hours(h, RosterEntry{Agent: agentID(1)})) },
		"of group": func(h *harness) { h.mustApply(DeleteGroupMember{"g", agentID(0)}) },
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.setUpTeam(2, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
			h.mustApply(PutGroup{ID: "g", Name: "G"}, PutGroupMember{"g", agentID(0)})
			h.mustApply(hours(h, RosterEntry{Group: "g"}))
			h.mustApply(openCommand("c"))
			c := h.conversation("c")
			row, _ := h.state.Schedules.ByID("office")
			c.HomeTeam, c.Constraints = c.Assignment.Team, &store.RuleConstraints{Team: c.Assignment.Team, Override: store.PolicyOverride{Shift: row.Handle}}
			h.state.Conversations.Put(c)
			h.mustApply(setAvailable(0))
			h.offerOf(0)
			end(h)
			h.wantWithdrawal(store.WithdrawnShift)
		})
	}
}

// TestOfferLapEndsWithLastCandidate has c wait for its last candidate, who is busy with another offer. When
// that agent accepts it and reaches capacity, or leaves, the fallback takes over at once.
func TestOfferLapEndsWithLastCandidate(t *testing.T) {
	for name, last := range map[string]Command{"accepts": AcceptOffer{}, "goes": setAway(1)} {
		for _, fallback := range []*store.FallbackSettings{nil, {To: "team_inbox", AfterSeconds: uint32Ptr(900)}} {
			t.Run(fmt.Sprint(name, " ", fallback != nil), func(t *testing.T) {
				h := newOfferHarness(t, 2, store.RotationSettings{Fallback: fallback})
				h.mustApply(PutAgent{ID: agentID(1), Name: string(agentID(1)), Limits: &LimitSettings{Open: uint32Ptr(1)}})
				h.mustApply(openCommand("c"), openCommand("d"))
				h.mustApply(DeclineOffer{Offer: h.offerOf(0).Handle})
				if c := h.conversation("c"); c.Assignment.State != store.StateWaiting || c.Assignment.Cause == store.CauseDeclined {
					t.Fatalf("c is %+v", c.Assignment)
				}
				if _, ok := last.(AcceptOffer); ok {
					last = AcceptOffer{h.offerOf(1).Handle}
				}
				h.mustApply(last)
				at := h.conversation("c").Assignment
				if fallback == nil && (at.State != store.StateWaiting || at.Cause != store.CauseDeclined) || fallback != nil && at.State != store.StateManual {
					t.Errorf("c is %+v", at)
				}
			})
		}
	}
}

// TestOnlyRecipientRespondsToOffer checks that the error for another agent says who may respond.
func TestOnlyRecipientRespondsToOffer(t *testing.T) {
	h := newOfferHarness(t, 2, store.RotationSettings{})
	h.mustApply(PutAgent{ID: "x", Name: "X", Role: "agent"}, openCommand("c"))
	r := h.mustReject(AcceptOffer{h.offerOf(0).Handle})
	if r.Reason != store.NotPermitted || !strings.Contains(r.Detail, string(agentID(0))) || !strings.Contains(r.Detail, `team "t"`) {
		t.Errorf("refused: %+v", r)
	}
}

// TestNoMoreEndedOffersThanTheLimit checks that the oldest ended offers are deleted, in batches.
func TestNoMoreEndedOffersThanTheLimit(t *testing.T) {
	h := newHarness(t)
	const more = StepsPerEntry + 10
	for i := range store.MaxEndedOffers + more {
		h.state.Offers.Put(store.Offer{Handle: store.OfferHandle(i + 1), Status: store.OfferEndDeclined, EndedMs: h.nowMs + int64(i)/1000})
	}
	h.apply()
	if n := h.state.Offers.Len(); n != store.MaxEndedOffers+10 {
		t.Fatalf("after one entry there are %d", n)
	}
	h.apply()
	h.apply()
	if _, kept := h.state.Offers.Get(more); kept || h.state.Offers.Len() != store.MaxEndedOffers {
		t.Fatalf("%d are kept", h.state.Offers.Len())
	}
}

// BenchmarkOfferLines measures an agent accepting one offer and getting the next, when every queued
// conversation was offered to other agents before and so forms its own line.
func BenchmarkOfferLines(b *testing.B) {
	for _, n := range []int{1000, 10_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			h := newHarness(b)
			h.setUpTeam(500, store.RotationSettings{OfferSeconds: uint32Ptr(60), OfferPauseSeconds: uint32Ptr(3600)})
			h.mustApplyAll(openCommands("c", n))
			draw := rand.New(rand.NewPCG(1, 2)) //tidy:fixed runs of a benchmark must be comparable
			for _, c := range slices.Collect(h.state.Conversations.All()) {
				for range 6 {
					addOfferedAgent(h.state, &c, h.agentHandle(draw.IntN(500)))
				}
				c.Assignment.NextLapMs = h.nowMs + 3_600_000
				h.state.Conversations.Put(c)
				h.state.Timers.Put(offerLapTimer(&c))
			}
			for i := range 200 {
				h.mustApply(setAvailable(i))
			}
			i := 0
			for b.Loop() {
				offer, _ := h.state.Offers.OpenOfferOfAgent(h.agentHandle(i % 200))
				h.mustApply(DeclineOffer{offer.Handle, ""})
				i++
			}
		})
	}
}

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
		h := newHarness(t)
		h.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(5), PauseAfterMissed: c.limit})
		h.mustApply(setAvailable(0))
		for i, letter := range c.script {
			id := store.ConversationID(fmt.Sprint("c", i))
			h.mustApply(openCommand(string(id)))
			offer, _ := h.state.Offers.OpenOfferOfConversation(h.conversation(id).Handle)
			switch letter {
			case 'm':
				h.nowMs += 5000
			case 'a':
				h.mustApply(AcceptOffer{offer.Handle})
			case 'd':
				h.mustApply(DeclineOffer{Offer: offer.Handle})
			case 'b':
				h.mustApply(PutPresence{Agent: agentID(0), Status: "in_break"}, setAvailable(0))
			}
			h.mustApply(CloseConversation{id})
		}
		agent, _ := h.state.Agents.ByID(agentID(0))
		notices := 0
		for n := range h.state.Notifications.OfAgent(agent.Handle) {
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
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(5), PauseAfterMissed: 1})
	h.mustApply(PutPresence{Agent: agentID(0), Status: "available", LeaseSeconds: uint32Ptr(600)}, openCommand("c"))
	h.nowMs += 5000
	h.apply()
	h.nowMs += 120_000 // past the pause between rounds
	if h.mustApply(RenewPresence{Agents: []store.AgentID{agentID(0)}}); h.conversation("c").Assignment.State != store.StateWaiting {
		t.Errorf("after a heartbeat: %+v", h.conversation("c").Assignment)
	}
	if h.mustApplyByAgent(agentID(0), setAvailable(0)); h.conversation("c").Assignment.State != store.StateOffered {
		t.Errorf("after resuming: %+v", h.conversation("c").Assignment)
	}
}

func offerLimitCases() []sizeLimitCase {
	offers := func(n int) Command {
		return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{OfferSeconds: uint32Ptr(uint32(n))}}
	}
	return []sizeLimitCase{
		newSizeLimitCase("offer", store.MaxOfferSeconds, offers, "/rotation/offer_seconds", "out_of_range"),
		{"short offer", offers(store.MinOfferSeconds), offers(store.MinOfferSeconds - 1), "/rotation/offer_seconds", "out_of_range"},
		newSizeLimitCase("missed offers", store.MaxMissedOffers, func(n int) Command {
			return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{PauseAfterMissed: uint32(n)}}
		}, "/rotation/pause_after_missed", "out_of_range"),
		newSizeLimitCase("offer pause", store.MaxSeconds, func(n int) Command {
			return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{OfferPauseSeconds: uint32Ptr(uint32(n))}}
		}, "/rotation/offer_pause_seconds", "out_of_range"),
	}
}

func init() {
	samples = append(samples, AcceptOffer{Offer: 9}, DeclineOffer{Offer: 9, Reason: "busy"})
	maps.Copy(laterSamples, map[string]Command{
		"later entry of team.put, offers": PutTeam{ID: "sales", Name: "Sales", Rotation: &store.RotationSettings{OfferSeconds: new(uint32(30)), OfferPauseSeconds: new(uint32(90))}},
	})
	maps.Copy(laterRecords, map[string]store.Record{
		"record of an offer": {ID: store.RecordID{Index: 8, N: 3}, Actor: "agent:ann", Event: store.OfferDeclined, Conversation: 9, Agent: 3, EventDetails: store.EventDetails{Reason: "busy", Offer: 7}},
	})
	maps.Copy(laterRows, map[string]any{
		"conversations, after a lap": store.Conversation{Handle: 1, ID: "c1", OfferedTo: []store.AgentHandle{2}, Assignment: store.Assignment{State: store.StateWaiting, Cause: store.CauseDeclined, NextLapMs: 3}},
		"offers, to be withdrawn":    store.Offer{Handle: 1, Conversation: 2, Team: 3, Agent: 4, MadeMs: 5, DueMs: 6, WithdrawalReason: store.WithdrawnAccess, DecisionRecord: store.RecordID{Index: 9, N: 1}},
		"teams, offers":              store.Team{Handle: 1, ID: "sales", Rotation: store.Rotation{OfferMs: 30_000, OfferPauseMs: 90_000}},
	})
}

// describeOffer renders the offer that a record refers to.
func describeOffer(b *strings.Builder, rec store.Record) {
	if rec.Offer != 0 {
		fmt.Fprintf(b, " offer %d", rec.Offer)
	}
}
