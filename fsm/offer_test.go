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
)

// openOffers counts the offers that are open.
func (l *harness) openOffers() int { return l.state.Offers.OpenByAgent.Len() }

// TestOffersAreWithdrawnInBatches: when a whole team may not have what was offered
// any more, no entry does more than its share, nothing can be accepted meanwhile, and
// all waits in the end, with its age.
func TestOffersAreWithdrawnInBatches(t *testing.T) {
	const n = 600
	l := newHarness(t)
	l.setUpTeam(n, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
	var come []Command
	for i := range n {
		come = append(come, setAvailable(i))
	}
	l.mustApplyAll(come)
	l.mustApplyAll(openCommands("c", n))
	if l.openOffers() != n {
		t.Fatalf("%d offers are open, want %d", l.openOffers(), n)
	}
	l.mustApply(putAgent(n), PutInboxAccess{"i", agentID(n)})
	for round := 0; l.openOffers() > 0; round++ {
		before := l.openOffers()
		var last store.OfferHandle
		for handle := range l.state.Offers.Stale.From(0) {
			last = handle
		}
		if r := l.apply(l.item(AcceptOffer{last}))[0].Rejection; r == nil || r.Reason != store.OfferEnded {
			t.Fatalf("the answer to a stale offer: %+v", r)
		}
		if withdrawn := before - l.openOffers(); withdrawn > StepsPerEntry+2 || withdrawn == 0 || round > 5 {
			t.Fatalf("round %d withdrew %d", round, withdrawn)
		}
	}
	if l.queuedCount() != n {
		t.Fatalf("%d wait, want %d", l.queuedCount(), n)
	}
	for c := range l.state.Conversations.All() {
		if c.Assignment.SinceMs != c.OpenedMs || len(c.Asked) > 0 {
			t.Fatalf("%s waits since %d, opened at %d, asked %v", c.ID, c.Assignment.SinceMs, c.OpenedMs, c.Asked)
		}
	}
}

// TestEndedOffersExpire: what became of an offer is known for a day.
func TestEndedOffersExpire(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
	l.mustApply(setAvailable(0), openCommand("c"))
	offer, open := l.state.Offers.OfAgent(l.agentHandle(0))
	if !open {
		t.Fatal("nobody was asked")
	}
	l.mustApply(AcceptOffer{offer.Handle})
	l.nowMs += store.OfferKeptMs
	l.apply()
	if r := l.mustReject(AcceptOffer{offer.Handle}); r.Reason != store.OfferEnded {
		t.Fatalf("a day later: %+v", r)
	}
	l.nowMs += time.Second.Milliseconds()
	l.apply()
	if r := l.mustReject(AcceptOffer{offer.Handle}); r.Reason != store.NotFound {
		t.Fatalf("after a day: %+v", r)
	}
}

// TestOfferLapOffersToEachMemberOnce: where nobody ever answers, each conversation is offered to
// each member once, and again to somebody when the pause is over.
func TestOfferLapOffersToEachMemberOnce(t *testing.T) {
	const n = 5
	l := newHarness(t)
	l.setUpTeam(n, store.RotationSettings{OfferSeconds: uint32Ptr(5), OfferPauseSeconds: uint32Ptr(3600)})
	for i := range n {
		l.mustApply(setAvailable(i))
	}
	l.mustApplyAll(openCommands("c", n))
	for range 3 * n {
		l.nowMs += 5000
		l.apply()
	}
	type ask struct {
		conversation store.ConversationHandle
		agent        store.AgentHandle
	}
	asked := map[ask]int{}
	for rec := range l.state.Records.From(store.RecordID{}) {
		if rec.Event == store.OfferMade {
			asked[ask{rec.Conversation, rec.Agent}]++
		}
	}
	for at, times := range asked {
		if times != 1 {
			t.Errorf("conversation %d was offered to agent %d %d times in a lap", at.conversation, at.agent, times)
		}
	}
	if len(asked) != n*n || l.queuedCount() != n {
		t.Errorf("%d offers were made, want %d; %d wait, want %d", len(asked), n*n, l.queuedCount(), n)
	}
	l.nowMs += 3600 * 1000
	l.apply()
	if l.openOffers() != n {
		t.Errorf("%d offers are open after the pause, want %d", l.openOffers(), n)
	}
}

// newOfferHarness returns a lab with n agents who are there, in a team that asks.
func newOfferHarness(t testing.TB, n int, rotation store.RotationSettings) *harness {
	l := newHarness(t)
	rotation.OfferSeconds = uint32Ptr(60)
	l.setUpTeam(n, rotation)
	for i := range n {
		l.mustApply(setAvailable(i))
	}
	return l
}

// offerOf returns the open offer of agent i.
func (l *harness) offerOf(i int) store.Offer {
	l.t.Helper()
	offer, ok := l.state.Offers.OfAgent(l.agentHandle(i))
	if !ok || offer.Because != store.WithdrawnNot {
		l.t.Fatalf("%s is not asked: %+v", agentID(i), offer)
	}
	return offer
}

// wantWithdrawal checks that the last entry withdrew an offer to agent 0 for a reason.
func (l *harness) wantWithdrawal(reason store.Withdrawal) {
	l.t.Helper()
	for _, rec := range l.lastRecords() {
		if rec.Event == store.OfferWithdrawn && rec.Agent == l.agentHandle(0) && rec.Reason == reason.String() {
			return
		}
	}
	l.t.Errorf("nothing was withdrawn for %q: %v", reason, l.scheduleEvents())
}

// TestEveryOfferWithdrawalReason: for each reason there is a command by which an offer is
// withdrawn in the very entry.
func TestEveryOfferWithdrawalReason(t *testing.T) {
	limited := PutAgent{ID: agentID(0), Name: string(agentID(0)), Limits: &LimitSettings{Open: uint32Ptr(1)}}
	for reason, commands := range map[store.Withdrawal][]Command{
		store.WithdrawnDecided:  {CloseConversation{"c"}},
		store.WithdrawnPresence: {setAway(0)},
		store.WithdrawnMember:   {DeleteMember{Team: "t", Agent: agentID(0)}},
		store.WithdrawnAccess:   {putAgent(7), PutInboxAccess{"i", agentID(7)}},
		store.WithdrawnLimits:   {limited, AssignConversation{Conversation: "d", Agent: agentID(0)}},
		store.WithdrawnSkills:   {PutAgent{ID: agentID(0), Name: string(agentID(0))}},
	} {
		t.Run(reason.String(), func(t *testing.T) {
			l := newHarness(t)
			l.setUpTeam(1, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
			open := OpenConversation{ID: "c", Inbox: "i", Contact: "p"}
			if reason == store.WithdrawnSkills {
				l.mustApply(PutAgent{ID: agentID(0), Name: string(agentID(0)), Languages: []string{"es"}})
				open.Requires = &store.Requirement{Language: "es"}
			}
			l.mustApply(setAvailable(0), open, openCommand("d"))
			l.offerOf(0)
			l.mustApply(commands...)
			l.wantWithdrawal(reason)
		})
	}
}

// TestAgentReleaseWithdrawsOffer: who is let go is asked no longer, also where her status does
// not matter.
func TestAgentReleaseWithdrawsOffer(t *testing.T) {
	for _, to := range []string{toKeep, toRequeue} {
		l := newOfferHarness(t, 2, store.RotationSettings{AssignTo: "anyone"})
		l.mustApply(openCommand("c"))
		l.offerOf(0)
		l.mustApply(ReleaseAgent{Agent: agentID(0), To: to})
		l.wantWithdrawal(store.WithdrawnPresence)
		l.offerOf(1)
	}
}

// TestShiftEndWithdrawsOffer: a rule has asked for who is on shift. When the shift is
// over, or she is taken out of it, her offer is withdrawn.
func TestShiftEndWithdrawsOffer(t *testing.T) {
	hours := func(l *harness, agents ...RosterEntry) PutSchedule {
		c := officeSchedule(newHorizon(l.nowMs, 3, store.Flip{AtMs: l.nowMs + 10_000, On: 0}), "late")
		c.Shifts[0].Agents = agents
		return c
	}
	for name, end := range map[string]func(*harness){
		"time":     func(l *harness) { l.nowMs += 10_000; l.apply() },
		"roster":   func(l *harness) { l.mustApply(hours(l, RosterEntry{Agent: agentID(1)})) },
		"of group": func(l *harness) { l.mustApply(DeleteGroupMember{"g", agentID(0)}) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newHarness(t)
			l.setUpTeam(2, store.RotationSettings{OfferSeconds: uint32Ptr(60)})
			l.mustApply(PutGroup{ID: "g", Name: "G"}, PutGroupMember{"g", agentID(0)})
			l.mustApply(hours(l, RosterEntry{Group: "g"}))
			l.mustApply(openCommand("c"))
			c := l.conversation("c")
			row, _ := l.state.Schedules.ByID("office")
			c.Home, c.Narrowed = c.Assignment.Team, &store.Narrowing{Team: c.Assignment.Team, Override: store.PolicyOverride{Shift: row.Handle}}
			l.state.Conversations.Put(c)
			l.mustApply(setAvailable(0))
			l.offerOf(0)
			end(l)
			l.wantWithdrawal(store.WithdrawnShift)
		})
	}
}

// TestOfferLapEndsWithLastCandidate: c waits for the one agent who was not asked, since she has
// another offer. When that makes her full, or she goes, the fallback takes over at once.
func TestOfferLapEndsWithLastCandidate(t *testing.T) {
	for name, last := range map[string]Command{"accepts": AcceptOffer{}, "goes": setAway(1)} {
		for _, fallback := range []*store.FallbackSettings{nil, {To: "team_inbox", AfterSeconds: uint32Ptr(900)}} {
			t.Run(fmt.Sprint(name, " ", fallback != nil), func(t *testing.T) {
				l := newOfferHarness(t, 2, store.RotationSettings{Fallback: fallback})
				l.mustApply(PutAgent{ID: agentID(1), Name: string(agentID(1)), Limits: &LimitSettings{Open: uint32Ptr(1)}})
				l.mustApply(openCommand("c"), openCommand("d"))
				l.mustApply(DeclineOffer{Offer: l.offerOf(0).Handle})
				if c := l.conversation("c"); c.Assignment.State != store.StateWaiting || c.Assignment.Cause == store.CauseDeclined {
					t.Fatalf("c is %+v", c.Assignment)
				}
				if _, ok := last.(AcceptOffer); ok {
					last = AcceptOffer{l.offerOf(1).Handle}
				}
				l.mustApply(last)
				at := l.conversation("c").Assignment
				if fallback == nil && (at.State != store.StateWaiting || at.Cause != store.CauseDeclined) || fallback != nil && at.State != store.StateManual {
					t.Errorf("c is %+v", at)
				}
			})
		}
	}
}

// TestOnlyRecipientRespondsToOffer: who may not answer is told who may.
func TestOnlyRecipientRespondsToOffer(t *testing.T) {
	l := newOfferHarness(t, 2, store.RotationSettings{})
	l.mustApply(PutAgent{ID: "x", Name: "X", Role: "agent"}, openCommand("c"))
	r := l.mustReject(AcceptOffer{l.offerOf(0).Handle})
	if r.Reason != store.NotPermitted || !strings.Contains(r.Detail, string(agentID(0))) || !strings.Contains(r.Detail, `team "t"`) {
		t.Errorf("refused: %+v", r)
	}
}

// TestNoMoreEndedOffersThanTheLimit: the oldest go, in portions.
func TestNoMoreEndedOffersThanTheLimit(t *testing.T) {
	l := newHarness(t)
	const more = StepsPerEntry + 10
	for i := range store.MaxEndedOffers + more {
		l.state.Offers.Put(store.Offer{Handle: store.OfferHandle(i + 1), End: store.OfferEndDeclined, EndedMs: l.nowMs + int64(i)/1000})
	}
	l.apply()
	if n := l.state.Offers.Len(); n != store.MaxEndedOffers+10 {
		t.Fatalf("after one entry there are %d", n)
	}
	l.apply()
	l.apply()
	if _, kept := l.state.Offers.Get(more); kept || l.state.Offers.Len() != store.MaxEndedOffers {
		t.Fatalf("%d are kept", l.state.Offers.Len())
	}
}

// BenchmarkOfferLines: everything that waits was offered to others before, so each is a
// line of its own, and an agent accepts one and is asked for the next.
func BenchmarkOfferLines(b *testing.B) {
	for _, n := range []int{1000, 10_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			l := newHarness(b)
			l.setUpTeam(500, store.RotationSettings{OfferSeconds: uint32Ptr(60), OfferPauseSeconds: uint32Ptr(3600)})
			l.mustApplyAll(openCommands("c", n))
			draw := rand.New(rand.NewPCG(1, 2))
			for _, c := range slices.Collect(l.state.Conversations.All()) {
				for range 6 {
					addOffered(l.state, &c, l.agentHandle(draw.IntN(500)))
				}
				c.Assignment.AgainMs = l.nowMs + 3_600_000
				l.state.Conversations.Put(c)
				l.state.Timers.Put(offerLapTimer(&c))
			}
			for i := range 200 {
				l.mustApply(setAvailable(i))
			}
			i := 0
			for b.Loop() {
				offer, _ := l.state.Offers.OfAgent(l.agentHandle(i % 200))
				l.mustApply(DeclineOffer{offer.Handle, ""})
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

func offerLimits() []limitCase {
	offers := func(n int) Command {
		return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{OfferSeconds: uint32Ptr(uint32(n))}}
	}
	return []limitCase{
		newLimitCase("offer", store.MaxOfferSeconds, offers, "/rotation/offer_seconds", "out_of_range"),
		{"short offer", offers(store.MinOfferSeconds), offers(store.MinOfferSeconds - 1), "/rotation/offer_seconds", "out_of_range"},
		newLimitCase("missed offers", store.MaxMissedOffers, func(n int) Command {
			return PutTeam{ID: "t-offers", Name: "T", Rotation: &store.RotationSettings{PauseAfterMissed: uint32(n)}}
		}, "/rotation/pause_after_missed", "out_of_range"),
		newLimitCase("offer pause", store.MaxSeconds, func(n int) Command {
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
		"record of an offer": {ID: store.RecordID{Index: 8, N: 3}, Actor: "agent:ann", Event: store.OfferDeclined, Conversation: 9, Agent: 3, Telling: store.Telling{Reason: "busy", Offering: store.Offering{Offer: 7}}},
	})
	maps.Copy(laterRows, map[string]any{
		"conversations, after a lap": store.Conversation{Handle: 1, ID: "c1", Asked: []store.AgentHandle{2}, Assignment: store.Assignment{State: store.StateWaiting, Cause: store.CauseDeclined, AgainMs: 3}},
		"offers, to be withdrawn":    store.Offer{Handle: 1, Conversation: 2, Team: 3, Agent: 4, MadeMs: 5, DueMs: 6, Because: store.WithdrawnAccess, Made: store.RecordID{Index: 9, N: 1}},
		"teams, offers":              store.Team{Handle: 1, ID: "sales", Rotation: store.Rotation{OfferMs: 30_000, OfferPauseMs: 90_000}},
	})
}

// describeOffer names the offer that a record tells of.
func describeOffer(b *strings.Builder, rec store.Record) {
	if rec.Offer != 0 {
		fmt.Fprintf(b, " offer %d", rec.Offer)
	}
}
