package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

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
