package fsm

import (
	"fmt"
	"maps"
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

func init() {
	laterRecords["record of a later reply"] = store.Record{ID: store.RecordID{Index: 8}, Event: store.ServiceLevelMet, Conversation: 9, LaterReply: true}
	maps.Copy(laterSamples, map[string]Command{"later entry of team.put, targets": teamWithTarget(tieredTarget())})
	maps.Copy(laterRows, map[string]any{
		"teams, targets": store.Team{Handle: 2, ID: "sales", ServiceLevel: store.ServiceLevel{Percent: 90, WithinMs: 1, NextWithinMs: 2,
			ByPriority: []store.PriorityTarget{{Priority: 9, WithinMs: 3, NextWithinMs: 4}}}},
		"conversations, later reply": store.Conversation{Handle: 9, ID: "c1", Response: store.Response{SinceMs: 1, Later: true}},
	})
}

func tieredTarget() ServiceLevelSettings {
	return ServiceLevelSettings{WithinSeconds: 1000, NextWithinSeconds: uint32Ptr(2000),
		ByPriority: []PriorityTargetSettings{{Priority: 9, WithinSeconds: 10}, {Priority: 5, WithinSeconds: 100, NextWithinSeconds: uint32Ptr(200)}}}
}

func teamWithTarget(target ServiceLevelSettings) PutTeam {
	return PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, ServiceLevel: &target}
}

func TestDeadlinesFollowThePriority(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(teamWithTarget(tieredTarget()), openCommand("first"), openCommand("later"),
		AddMessage{Conversation: "later", ID: "m1", Direction: "outbound", MintedID: "x"}, AddMessage{Conversation: "later", ID: "m2", MintedID: "x"})
	startMs := l.nowMs
	wantSeconds := func(first, later int64) {
		t.Helper()
		for id, want := range map[store.ConversationID]int64{"first": first, "later": later} {
			if c := l.conversation(id); c.Response.DueMs != startMs+want*1000 || l.state.Timers.Find(deadlineTimer(&c)) == nil {
				t.Errorf("%s at priority %d: %+v, want a timer after %d s", id, c.Priority, c.Response, want)
			}
		}
	}
	for _, c := range [][3]int64{{4, 1000, 2000}, {5, 100, 200}, {8, 100, 200}, {0, 1000, 2000}, {9, 10, 200}} {
		l.nowMs += 1000
		l.mustApply(PutPriority{"first", new(uint8(c[0]))}, PutPriority{"later", new(uint8(c[0]))})
		wantSeconds(c[1], c[2])
	}
	changed := tieredTarget()
	changed.ByPriority = []PriorityTargetSettings{{Priority: 1, WithinSeconds: 50}}
	l.mustApply(teamWithTarget(changed))
	wantSeconds(50, 2000)
}

func TestInvalidTargets(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	for pointer, spoil := range map[string]func(*ServiceLevelSettings){
		"next_within_seconds":               func(s *ServiceLevelSettings) { s.NextWithinSeconds = uint32Ptr(0) },
		"by_priority":                       func(s *ServiceLevelSettings) { s.ByPriority = make([]PriorityTargetSettings, 10) },
		"by_priority/0/priority":            func(s *ServiceLevelSettings) { s.ByPriority[0].Priority = 10 },
		"by_priority/1/priority":            func(s *ServiceLevelSettings) { s.ByPriority[1].Priority = 9 },
		"by_priority/0/within_seconds":      func(s *ServiceLevelSettings) { s.ByPriority[0].WithinSeconds = 0 },
		"by_priority/1/next_within_seconds": func(s *ServiceLevelSettings) { s.ByPriority[1].NextWithinSeconds = uint32Ptr(store.MaxSeconds + 1) },
	} {
		target := tieredTarget()
		spoil(&target)
		if r := l.mustReject(teamWithTarget(target)); len(r.Fields) != 1 || r.Fields[0].Pointer != "/service_level/"+pointer {
			t.Errorf("%s: got %+v", pointer, r.Fields)
		}
	}
}

func init() {
	samples = append(samples, PutReportSettings{new(false)})
	target := &ServiceLevelSettings{Percent: new(uint32(90)), WithinSeconds: 120, Hours: "inbox"}
	maps.Copy(laterSamples, map[string]Command{
		"later entry of team.put, service level":  PutTeam{ID: "sales", Name: "Sales", ServiceLevel: target},
		"later entry of inbox.put, service level": PutInbox{ID: "wa", Name: "WhatsApp", ServiceLevel: target},
	})
	maps.Copy(laterRows, map[string]any{
		"teams, service level":          store.Team{Handle: 2, ID: "sales", ServiceLevel: store.ServiceLevel{Percent: 90, WithinMs: 120_000, Clock: 3}},
		"inboxes, service level":        store.Inbox{Handle: 4, ID: "sms", ServiceLevel: store.ServiceLevel{Percent: 80, WithinMs: 30_000, Clock: store.ClockOfInbox}},
		"conversations, first response": store.Conversation{Handle: 9, ID: "c1", Response: store.Response{SinceMs: 1, DueMs: 2, EndedMs: 3, Breached: true, Owed: true, Quiet: true}},
		"queues, served":                store.Queue{Team: 2, Waiting: 1, Served: []int64{5, 6}},
		"report settings":               store.ReportSettings{HideAgents: true, Revision: 4},
	})
}
