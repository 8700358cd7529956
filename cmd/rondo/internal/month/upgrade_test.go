package month

import (
	"fmt"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	upgradeStep   = 7 * time.Hour // so that the upgrades meet every hour of the day, weekends and vacations
	upgradeEffect = time.Hour     // how long after an upgrade its effects are counted
)

// TestUpgradeMovesNothing runs each workplace at the newest release's level. At many moments, it compares a copy of the cluster that
// finishes the upgrade with one that does not.
func TestUpgradeMovesNothing(t *testing.T) {
	tier.Require(t, tier.All)
	for _, w := range workplaces {
		if w.isUpgraded || w.weeks > 5 {
			continue
		}
		t.Run(fmt.Sprint(w.name, "/", tier.Seed()), func(t *testing.T) {
			if !w.isOneServer {
				tier.Require(t, tier.All)
			}
			w.weeks = 3
			o := newOffice(t, w, tier.Seed(), uint32(released.Newest().FeatureLevel))
			o.clock.Observe = o.followWork
			for at := week; at < o.length; at += upgradeStep {
				o.plan(o.drawTime(period{at, at + time.Hour}), o.compareWithUpgrade)
			}
			o.run()
		})
	}
}

// followWork lets people work, and judges nothing, because the older level has faults that the careless month rejects.
func (o *office) followWork(rec *store.Record) {
	if c := o.clock.State.Conversations.Find(rec.Conversation); c != nil {
		o.noteAssignee(c)
	}
	o.planSupportAfter(rec)
}

func (o *office) compareWithUpgrade() {
	before, usualMessages := o.runCopy()
	after, messages := o.runCopy(fsm.RaiseSemantics{To: store.MaxFeatureLevel})
	for c := range before.Conversations.All() {
		got := after.Conversations.Find(c.Handle)
		if got.CurrentAssignee() != c.CurrentAssignee() || got.Status != c.Status {
			o.t.Errorf("%s: after an upgrade, %s is %s with %q, want %s with %q", timestamp(o.now()), c.ID,
				got.Status, after.Agents.IDOf(got.CurrentAssignee()), c.Status, before.Agents.IDOf(c.CurrentAssignee()))
		}
	}
	for contact := range before.Contacts.All() {
		if got, _ := after.Contacts.Get(contact.Handle); got.Owner != contact.Owner {
			o.t.Errorf("%s: an upgrade changed the owner of %s", timestamp(o.now()), contact.ID)
		}
	}
	for agent, n := range messages {
		if more := n - usualMessages[agent]; more > 1 {
			o.t.Errorf("%s: an upgrade sent %d messages to %s, want at most 1", timestamp(o.now()), more, before.Agents.IDOf(agent))
		}
	}
}

// runCopy applies commands to a copy of the cluster, and lets its timers run. It returns the state, and each agent's number of notices.
func (o *office) runCopy(commands ...fsm.Command) (*store.State, map[store.AgentHandle]int) {
	messages := map[store.AgentHandle]int{}
	clock := &timeline.Timeline{State: o.clock.State.Clone(), NowMs: o.clock.NowMs}
	clock.Observe = func(rec *store.Record) {
		for _, notice := range rec.Notices {
			messages[notice.Agent]++
		}
	}
	for _, command := range commands {
		clock.MustApply(system, command)
	}
	if err := clock.RunUntil(o.t.Context(), clock.NowMs+upgradeEffect.Milliseconds()); err != nil {
		o.t.Fatalf("%s: %v", timestamp(o.now()), err)
	}
	return clock.State, messages
}
