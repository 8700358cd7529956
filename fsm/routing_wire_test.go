package fsm

import (
	"maps"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	maps.Copy(laterRows, map[string]any{
		"cursors, shared ring":                           store.Cursor{Team: 1, Restriction: store.SharedRingRestriction, Balances: []store.Balance{{Agent: 2, Amount: -3}}},
		"members, last turn":                             store.Member{Team: 1, Agent: 2, LastTurn: store.RecordID{Index: 3, N: 4}},
		"conversations, gave up":                         store.Conversation{Handle: 1, ID: "c1", GaveUp: 2},
		"chores, within limits":                          store.Chore{Kind: store.ChoreOwner, WithinLimits: true},
		"conversations, reserved for an account's owner": store.Conversation{Handle: 1, ID: "c", Assignment: store.Assignment{QueueSeq: 2, For: 3, Company: "4 "}},
		"teams, after a redistribution":                  store.Team{Handle: 1, ID: "sales", LastSuccessor: 2},
		"conversations, former assignees":                store.Conversation{Handle: 1, ID: "c", FormerAssignees: []store.AgentHandle{2, 3}},
		"contacts, owner chosen by an agent":             store.Contact{Handle: 1, ID: "p", Owner: 2, OwnerByAgent: true},
		"records, feature level":                         store.Record{Event: store.ClusterUpgraded, FeatureLevel: 10},
	})
}
