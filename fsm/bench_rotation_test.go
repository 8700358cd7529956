package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// BenchmarkRotation is one decision, in an entry of its own, in a team of 2,000:
// by either strategy, in each order, and with all or one of them there.
func BenchmarkRotation(b *testing.B) {
	for _, strategy := range []string{"round_robin", "least_open"} {
		for _, order := range []string{"name", "least_recently_assigned"} {
			for _, there := range []int{store.MaxMembers, 1} {
				b.Run(fmt.Sprintf("%s/%s/%d-of-%d", strategy, order, there, store.MaxMembers), func(b *testing.B) {
					l := newHarness(b)
					l.setUpTeam(store.MaxMembers, store.RotationSettings{Strategy: strategy, Order: order})
					var arrive []Command
					for i := range there {
						arrive = append(arrive, setAvailable(store.MaxMembers-1-i))
					}
					for i := range store.MaxMembers { // nobody is without anything, which would be the end of the search
						arrive = append(arrive, openCommand(fmt.Sprint("first-", i)))
					}
					l.mustApplyAll(arrive)
					for n := 0; b.Loop(); n++ {
						l.nowMs++
						l.apply(l.item(openCommand(fmt.Sprint("c", n))))
					}
				})
			}
		}
	}
}

// newRestrictedHarness returns a lab with a team of 20, all away but those who are there, and
// 10,000 conversations that wait in 65 lines: 64 restrictions, and those without.
// Nobody meets a restriction.
func newRestrictedHarness(b *testing.B) *harness {
	const lines, waiting = store.MaxRestrictions + 1, 10_000
	l := newHarness(b)
	l.setUpTeam(20, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	var batch []Command
	for i := range waiting {
		c := OpenConversation{ID: store.ConversationID(fmt.Sprint("w", i)), Inbox: "i", Contact: "p"}
		if n := i % lines; n > 0 {
			c.Requires = &store.Requirement{Language: fmt.Sprint("l", n)}
		}
		batch = append(batch, c)
	}
	l.mustApplyAll(batch)
	if q, _ := l.queue(); q.Waiting != waiting {
		b.Fatalf("%d wait", q.Waiting)
	}
	l.expireKeys()
	return l
}

// BenchmarkLongQueue is what happens while 10,000 wait in 65 lines: one more arrives
// that nobody may take, one that somebody takes at once, somebody comes for whom
// nothing waits, and one waiting is served.
func BenchmarkLongQueue(b *testing.B) {
	l := newRestrictedHarness(b)
	b.Run("one-more-waits", func(b *testing.B) {
		for n := 0; b.Loop(); n++ {
			l.nowMs++
			l.apply(l.item(OpenConversation{ID: store.ConversationID(fmt.Sprint(b.N, "-", l.keyCount)), Inbox: "i", Contact: "p", Requires: &store.Requirement{Language: "l7"}}))
		}
	})
	b.Run("somebody-comes-and-takes-one", func(b *testing.B) {
		l.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Rotation: &store.RotationSettings{DrainBurst: uint32Ptr(1)}})
		for b.Loop() {
			l.nowMs++
			l.apply(l.item(setAvailable(0)))
			l.apply(l.item(PutPresence{Agent: agentID(0), Status: "away"}))
		}
	})
	b.Run("somebody-comes-for-nothing", func(b *testing.B) {
		l := newRestrictedHarness(b)
		l.mustApply(setAvailable(0)) // takes those without a restriction
		for b.Loop() {
			l.nowMs++
			l.apply(l.item(setAvailable(1)), l.item(PutPresence{Agent: agentID(1), Status: "away"}))
		}
	})
	b.Run("taken-at-once", func(b *testing.B) {
		l := newRestrictedHarness(b)
		l.mustApply(setAvailable(0))
		for b.Loop() {
			l.nowMs++
			l.apply(l.item(openCommand(fmt.Sprint("t", l.keyCount))))
		}
	})
}
