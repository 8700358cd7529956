package fsm

import (
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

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
