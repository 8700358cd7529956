package fsm

import (
	"maps"

	"github.com/rondohq/rondo/fsm/store"
)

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
