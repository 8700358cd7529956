package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestBreachNotifies(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	team := PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Supervisors: []ListedAgent{{agentID(1)}},
		ServiceLevel: &ServiceLevelSettings{WithinSeconds: 60}}
	notified := func(afterMs int64) (list []store.AgentID) {
		t.Helper()
		l.nowMs += afterMs
		l.apply()
		at := slices.IndexFunc(l.lastRecords(), func(rec store.Record) bool { return rec.Event == store.ServiceLevelBreached })
		if at < 0 {
			t.Fatalf("no breach in %+v", l.lastRecords())
		}
		for _, n := range l.lastRecords()[at].Notices {
			if agent, _ := l.state.Agents.Get(n.Agent); n.Kind == store.NoticeBreached {
				list = append(list, agent.ID)
			}
		}
		return list
	}
	l.mustApply(openCommand("earlier"))
	l.nowMs += 100_000
	l.mustApply(team)
	if got := notified(1); got != nil {
		t.Errorf("a new target notified %v of a deadline in the past", got)
	}
	l.mustApply(openCommand("queued"))
	if got := notified(60_001); !slices.Equal(got, []store.AgentID{agentID(1)}) {
		t.Errorf("a queued conversation notified %v, want the supervisor", got)
	}
	l.mustApply(setAvailable(0), openCommand("assigned"))
	if got := notified(60_001); !slices.Equal(got, []store.AgentID{agentID(0)}) {
		t.Errorf("an assigned conversation notified %v, want the assignee", got)
	}
}

func TestNoResponseStateBeforeLevel7(t *testing.T) {
	l := newHarnessAt(t, serviceLevelsSince-1)
	l.setUpTeam(1, store.RotationSettings{DrainBurst: uint32Ptr(1)})
	l.mustApply(openCommand("c1"), openCommand("c2"), setAvailable(0))
	if q, _ := l.queue(); q.Waiting != 1 || q.Served != nil || l.conversation("c2").Response != (store.Response{}) {
		t.Errorf("queue %+v, response %+v", q, l.conversation("c2").Response)
	}
}

func TestQueuePositionsAndBacklog(t *testing.T) {
	l, random := newHarness(t), rand.New(rand.NewPCG(1, 2))
	l.setUpTeam(1, store.RotationSettings{})
	for i := range 200 {
		l.state.Seq += random.Uint64N(200) // spread the queue over many blocks
		l.mustApply(OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p", Priority: uint8(random.IntN(3) * 4)})
		if i%7 == 6 {
			l.mustApply(CloseConversation{store.ConversationID(fmt.Sprint("c", i-3))})
		}
		l.nowMs += 10
	}
	team, _ := l.state.Teams.ByID("t")
	n := 0
	for c := range l.state.Conversations.Queue(team.Handle) {
		if n++; store.QueuePosition(l.state, &c) != n {
			t.Fatalf("%s has position %d, want %d", c.ID, store.QueuePosition(l.state, &c), n)
		}
	}
	first := l.conversation("c0")
	want := []store.CustomerBacklog{{Team: team.Handle, Inbox: first.Inbox, Unassigned: 172, SinceMs: first.OpenedMs}}
	if got := slices.Collect(store.CustomerBacklogs(l.state)); n != 172 || !slices.Equal(got, want) {
		t.Errorf("%d are queued; backlog %+v, want %+v", n, got, want)
	}
}

func TestEstimatedWait(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{DrainBurst: uint32Ptr(1), DrainIntervalSeconds: uint32Ptr(30)})
	for i := range 40 {
		l.mustApply(openCommand(fmt.Sprint("c", i)))
	}
	team, _ := l.state.Teams.ByID("t")
	l.nowMs += 30_000
	l.mustApply(setAvailable(0))
	for served := 1; served <= 30; served++ {
		if ms, known := store.EstimatedWaitMs(l.state, team.Handle, 4); known != (served >= store.MinServed) || known && ms != 120_000 {
			t.Fatalf("after %d assignments, one every 30 s, position 4 waits %d ms (%t)", served, ms, known)
		}
		l.nowMs += 30_000
		l.apply()
	}
	l.nowMs += 10_000
	l.apply()
	if ms, _ := store.EstimatedWaitMs(l.state, team.Handle, 4); ms != 120_000 {
		t.Errorf("the estimate changed to %d ms without an assignment", ms)
	}
	l.mustApply(PutPresence{Agent: agentID(0), Status: "away"})
	if ms, known := store.EstimatedWaitMs(l.state, team.Handle, 4); known {
		t.Errorf("the estimate is %d ms while no one is at work", ms)
	}
}
