package cluster

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

var (
	fullDisk  = storage.Space{Free: 1 << 20, Total: 100 << 30, Known: true}
	emptyDisk = storage.Space{Free: 50 << 30, Total: 100 << 30, Known: true}
)

func TestDiskSpacePolicyThresholds(t *testing.T) {
	p := DiskSpacePolicy{SoftBytes: 512 << 20, SoftPercent: 5, ReserveBytes: 64 << 20}
	for name, test := range map[string]struct {
		space storage.Space
		was   bool
		want  bool
	}{
		"nothing known":               {storage.Space{}, false, false},
		"large volume, bytes count":   {storage.Space{Free: 511 << 20, Total: 1 << 40, Known: true}, false, true},
		"large volume, enough":        {storage.Space{Free: 513 << 20, Total: 1 << 40, Known: true}, false, false},
		"small volume, percent count": {storage.Space{Free: 60 << 20, Total: 1 << 30, Known: true}, false, false},
		"small volume":                {storage.Space{Free: 50 << 20, Total: 1 << 30, Known: true}, false, true},
		"just above again":            {storage.Space{Free: 520 << 20, Total: 1 << 40, Known: true}, true, true},
		"room for the reserve again":  {storage.Space{Free: 700 << 20, Total: 1 << 40, Known: true}, true, false},
	} {
		if got := p.isFull(test.space, test.was); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}

// TestLeaderWithFullDiskTransfersLeadership checks that a node with free space takes over and writes continue.
func TestLeaderWithFullDiskTransfersLeadership(t *testing.T) {
	withCluster(t, 71, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		leader.disk.SetSpace(fullDisk)
		w.await(ctx, "another leader", func() bool {
			next := w.awaitLeader(ctx)
			return next != leader
		})
		outcome, failed := propose(ctx, leader, 5*time.Second, openConversation("through-the-full-one"), "k")
		if failed != nil || outcome.Rejection != nil {
			t.Errorf("work through the full node: %v %v", failed, outcome.Rejection)
		}
		w.await(ctx, "its fullness to be told", func() bool {
			for _, n := range w.awaitLeader(ctx).group().Nodes(ctx) {
				if n.ID == leader.name && n.DiskFull && n.DiskFree == fullDisk.Free {
					return true
				}
			}
			return false
		})
	})
}

// TestWritesAreRejectedWhenQuorumDisksAreFull checks that every node definitely rejects new writes, while
// vital commands and replays still succeed. All writes resume once there is space.
func TestWritesAreRejectedWhenQuorumDisksAreFull(t *testing.T) {
	tier.Require(t, tier.CI)
	withCluster(t, 72, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		w.mustPropose(ctx, openConversation("before"))
		done, failed := propose(ctx, leader, 5*time.Second, openConversation("done"), "its key")
		if failed != nil {
			t.Fatal(failed)
		}
		for _, n := range w.nodes {
			n.disk.SetSpace(fullDisk)
		}
		for _, n := range w.nodes {
			attempts := 0
			w.await(ctx, "work to be refused by "+n.name, func() bool {
				attempts++ // use a new idempotency key each time: a known one would be replayed
				id := fmt.Sprintf("new-%s-%d", n.name, attempts)
				_, failed := propose(ctx, n, 5*time.Second, openConversation(store.ConversationID(id)), id)
				if failed == nil {
					return false
				}
				if failed.Code() != CodeDiskFull || failed.Outcome() != Rejected {
					t.Errorf("%s: %v", n.name, failed)
				}
				return true
			})
			for key, c := range map[string]fsm.Command{
				"close " + n.name: fsm.CloseConversation{Conversation: "before"},
				"away " + n.name:  fsm.PutPresence{Agent: agentID(0), Status: "unavailable"},
			} {
				if _, failed := propose(ctx, n, 5*time.Second, c, key); failed != nil {
					t.Errorf("%s through %s: %v", key, n.name, failed)
				}
			}
			again, failed := propose(ctx, n, 5*time.Second, openConversation("done"), "its key")
			if failed != nil || !again.Replayed || again.Seq != done.Seq {
				t.Errorf("a retry of what was done, through %s: %+v %v", n.name, again, failed)
			}
			if _, err := n.group().Fence(ctx); err != nil {
				t.Errorf("a read through %s: %v", n.name, err)
			}
		}
		for _, n := range w.nodes {
			n.disk.SetSpace(emptyDisk)
		}
		w.await(ctx, "work to go on", func() bool {
			_, failed := propose(ctx, w.nodes[0], 5*time.Second, openConversation("after"), "after")
			return failed == nil
		})
	})
}

func TestFullDiskSuspendsOnlyExistingAgents(t *testing.T) {
	s := store.NewState()
	s.Agents.Put(store.Agent{Handle: 1, ID: "ana"})
	var monitor spaceMonitor
	monitor.quorumLacksSpace.Store(true)
	for id, wantAdmitted := range map[store.AgentID]bool{"ana": true, "mistyped": false} {
		suspension := fsm.PutAgent{ID: id, Name: "Ana", Suspended: new(true)}
		item := fsm.NewItem(suspension, "system:test", "", clientKey(string(id)))
		if admitted := monitor.rejectIfNoSpace(s, item, false) == nil; admitted != wantAdmitted {
			t.Errorf("suspending %s: admitted is %t, want %t", id, admitted, wantAdmitted)
		}
	}
}

// TestFullDiskKeepsTheOrder checks that after an item is rejected for space, a vital item of the same
// sequence is rejected too, so that a retry applies both in order. Other sequences are not affected.
func TestFullDiskKeepsTheOrder(t *testing.T) {
	withCluster(t, 73, func(ctx context.Context, t *testing.T, w *testCluster, leader *simNode) {
		w.mustPropose(ctx, openConversation("c"))
		w.mustPropose(ctx, fsm.CloseConversation{Conversation: "c"})
		setSpace := func(space storage.Space) {
			for _, n := range w.nodes {
				n.disk.SetSpace(space)
			}
			sleep(ctx, 5*time.Second)
		}
		for _, n := range w.nodes {
			items := []fsm.Item{
				newItem(setPresence(0, "away"), n.name+"away"),
				newItem(fsm.ReopenConversation{Conversation: "c"}, n.name+"reopen"),
				newItem(fsm.CloseConversation{Conversation: "c"}, n.name+"close"),
				newItem(setPresence(0, "away"), n.name+"away"),
			}
			setSpace(fullDisk)
			if got, want := proposeAllInOrder(ctx, n, items[:3]), []string{"ok", CodeDiskFull, CodeDiskFull}; !slices.Equal(got, want) {
				t.Errorf("through %s: %q, want %q", n.name, got, want)
			}
			space := w.awaitLeader(ctx).group().overview.space
			other := newItem(setPresence(1, "away"), "another sequence")
			_, rejections := space.admitItems(append(items, other), []bool{false, true, true, true, false}, w.leader().group().Latest)
			var rejected []bool
			for _, r := range rejections {
				rejected = append(rejected, r != nil)
			}
			if want := []bool{false, true, true, false, false}; !slices.Equal(rejected, want) {
				t.Errorf("with a repeated item and another sequence, %v are rejected, want %v", rejected, want)
			}
			setSpace(emptyDisk)
			if got, want := proposeAllInOrder(ctx, n, items[:3]), []string{"ok", "ok", "ok"}; !slices.Equal(got, want) {
				t.Errorf("again through %s: %q, want %q", n.name, got, want)
			}
			if c, _ := w.healAndConverge(ctx).Conversations.ByID("c"); c.Status != store.StatusClosed {
				t.Errorf("through %s: the conversation is not closed", n.name)
			}
		}
	})
}
