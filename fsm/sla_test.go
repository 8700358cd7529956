package fsm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestServiceLevelBreachNotifies(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	team := PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Supervisors: []ListedAgent{{agentID(1)}},
		ServiceLevel: &ServiceLevelSettings{WithinSeconds: 60}}
	notified := func(afterMs int64) (list []store.AgentID) {
		t.Helper()
		h.nowMs += afterMs
		h.apply()
		at := slices.IndexFunc(h.lastRecords(), func(rec store.Record) bool { return rec.Event == store.ServiceLevelBreached })
		if at < 0 {
			t.Fatalf("no breach in %+v", h.lastRecords())
		}
		for _, n := range h.lastRecords()[at].Notices {
			if agent, _ := h.state.Agents.Get(n.Agent); n.Kind == store.NoticeBreached {
				list = append(list, agent.ID)
			}
		}
		return list
	}
	h.mustApply(openCommand("earlier"))
	h.nowMs += 100_000
	h.mustApply(team)
	if got := notified(1); got != nil {
		t.Errorf("a new target notified %v of a deadline in the past", got)
	}
	h.mustApply(openCommand("queued"))
	if got := notified(60_001); !slices.Equal(got, []store.AgentID{agentID(1)}) {
		t.Errorf("a queued conversation notified %v, want the supervisor", got)
	}
	h.mustApply(setAvailable(0), openCommand("assigned"))
	if got := notified(60_001); !slices.Equal(got, []store.AgentID{agentID(0)}) {
		t.Errorf("an assigned conversation notified %v, want the assignee", got)
	}
}

func TestNoResponseStateBeforeLevel7(t *testing.T) {
	h := newHarnessAt(t, feature.ServiceLevels.Level()-1)
	h.setUpTeam(1, store.RotationSettings{DrainBurst: uint32Ptr(1)})
	h.mustApply(openCommand("c1"), openCommand("c2"), setAvailable(0))
	if q, _ := h.queue(); q.Waiting != 1 || q.ServedTimes != nil || h.conversation("c2").Response != (store.ResponseWait{}) {
		t.Errorf("queue %+v, response %+v", q, h.conversation("c2").Response)
	}
}

func TestQueuePositionsAndBacklog(t *testing.T) {
	h, random := newHarness(t), rand.New(rand.NewPCG(tier.Seed()+1, 2))
	h.setUpTeam(1, store.RotationSettings{})
	for i := range 200 {
		h.state.Seq += random.Uint64N(200) // spread the queue over many blocks
		if i == 100 {
			h.state.Seq += 1 << 44 // as a restore does
		}
		h.mustApply(OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p", Priority: uint8(random.IntN(3) * 4)})
		if i%7 == 6 {
			h.mustApply(CloseConversation{store.ConversationID(fmt.Sprint("c", i-3))})
		}
		h.nowMs += 10
	}
	team, _ := h.state.Teams.ByID("t")
	n := 0
	for c := range h.state.Conversations.Queue(team.Handle) {
		if n++; h.state.QueuePosition(&c) != n {
			t.Fatalf("%s has position %d, want %d", c.ID, h.state.QueuePosition(&c), n)
		}
	}
	first := h.conversation("c0")
	want := []store.CustomerBacklog{{Team: team.Handle, Inbox: first.Inbox, Unassigned: 172, SinceMs: first.OpenedMs}}
	if got := slices.Collect(h.state.CustomerBacklogs()); n != 172 || !slices.Equal(got, want) {
		t.Errorf("%d are queued; backlog %+v, want %+v", n, got, want)
	}
}

func TestEstimatedWait(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{DrainBurst: uint32Ptr(1), DrainIntervalSeconds: uint32Ptr(30)})
	for i := range 40 {
		h.mustApply(openCommand(fmt.Sprint("c", i)))
	}
	team, _ := h.state.Teams.ByID("t")
	h.nowMs += 30_000
	h.mustApply(setAvailable(0))
	for served := 1; served <= 30; served++ {
		if ms, known := h.state.EstimatedWaitMs(team.Handle, 4); known != (served >= store.MinServedTimes) || known && ms != 120_000 {
			t.Fatalf("after %d assignments, one every 30 s, position 4 waits %d ms (%t)", served, ms, known)
		}
		h.nowMs += 30_000
		h.apply()
	}
	h.nowMs += 10_000
	h.apply()
	if ms, _ := h.state.EstimatedWaitMs(team.Handle, 4); ms != 120_000 {
		t.Errorf("the estimate changed to %d ms without an assignment", ms)
	}
	h.mustApply(PutPresence{Agent: agentID(0), Status: "away"})
	if ms, known := h.state.EstimatedWaitMs(team.Handle, 4); known {
		t.Errorf("the estimate is %d ms while no one is at work", ms)
	}
}

func init() {
	laterRecords["record of a later reply"] = store.Record{ID: store.RecordID{Index: 8}, Event: store.ServiceLevelMet, Conversation: 9, LaterReply: true}
	maps.Copy(laterSamples, map[string]Command{"later entry of team.put, targets": teamWithTarget(tieredTarget())})
	maps.Copy(laterRows, map[string]any{
		"teams, targets": store.Team{Handle: 2, ID: "sales", ServiceLevel: store.ServiceLevel{Percent: 90, WithinMs: 1, NextWithinMs: 2,
			ByPriority: []store.PriorityTarget{{Priority: 9, WithinMs: 3, NextWithinMs: 4}}}},
		"conversations, later reply": store.Conversation{Handle: 9, ID: "c1", Response: store.ResponseWait{SinceMs: 1, IsLaterReply: true}},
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
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(teamWithTarget(tieredTarget()), openCommand("first"), openCommand("later"),
		AddMessage{Conversation: "later", ID: "m1", Direction: "outbound", MintedID: "x"}, AddMessage{Conversation: "later", ID: "m2", MintedID: "x"})
	startMs := h.nowMs
	wantSeconds := func(first, later int64) {
		t.Helper()
		for id, want := range map[store.ConversationID]int64{"first": first, "later": later} {
			if c := h.conversation(id); c.Response.DueMs != startMs+want*1000 || h.state.Timers.Find(deadlineTimer(&c)) == nil {
				t.Errorf("%s at priority %d: %+v, want a timer after %d s", id, c.Priority, c.Response, want)
			}
		}
	}
	for _, c := range [][3]int64{{4, 1000, 2000}, {5, 100, 200}, {8, 100, 200}, {0, 1000, 2000}, {9, 10, 200}} {
		h.nowMs += 1000
		h.mustApply(PutPriority{"first", new(uint8(c[0]))}, PutPriority{"later", new(uint8(c[0]))})
		wantSeconds(c[1], c[2])
	}
	changed := tieredTarget()
	changed.ByPriority = []PriorityTargetSettings{{Priority: 1, WithinSeconds: 50}}
	h.mustApply(teamWithTarget(changed))
	wantSeconds(50, 2000)
}

func TestInvalidServiceLevelTargets(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	for pointer, invalidate := range map[string]func(*ServiceLevelSettings){
		"next_within_seconds":               func(s *ServiceLevelSettings) { s.NextWithinSeconds = uint32Ptr(0) },
		"by_priority":                       func(s *ServiceLevelSettings) { s.ByPriority = make([]PriorityTargetSettings, 10) },
		"by_priority/0/priority":            func(s *ServiceLevelSettings) { s.ByPriority[0].Priority = 10 },
		"by_priority/1/priority":            func(s *ServiceLevelSettings) { s.ByPriority[1].Priority = 9 },
		"by_priority/0/within_seconds":      func(s *ServiceLevelSettings) { s.ByPriority[0].WithinSeconds = 0 },
		"by_priority/1/next_within_seconds": func(s *ServiceLevelSettings) { s.ByPriority[1].NextWithinSeconds = uint32Ptr(store.MaxSeconds + 1) },
	} {
		target := tieredTarget()
		invalidate(&target)
		if r := h.mustReject(teamWithTarget(target)); len(r.Fields) != 1 || r.Fields[0].Pointer != "/service_level/"+pointer {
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
		"conversations, first response": store.Conversation{Handle: 9, ID: "c1", Response: store.ResponseWait{SinceMs: 1, DueMs: 2, EndedMs: 3, Breached: true, StartPending: true, SuppressNotice: true}},
		"queues, served":                store.Queue{Team: 2, Waiting: 1, ServedTimes: []int64{5, 6}},
		"report settings":               store.ReportSettings{HideAgents: true, Revision: 4},
	})
}
