package report

import (
	"math"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// BenchmarkReportOverYear measures reports on a year's million conversations, already in the ledger.
func BenchmarkReportOverYear(b *testing.B) {
	const many = 1_000_000
	var l EventLedger
	s := store.NewState()
	for i := range many {
		ms := int64(i) * 365 * 24 * 4 * quarterMs / many
		from, agent := inboxTeam{store.InboxHandle(i%7 + 1), store.TeamHandle(i%5 + 1)}, store.AgentHandle(i%100+1)
		after := func(seconds int) interval { return interval{ms, ms + 1 + int64(seconds)*1000} }
		l.cases.list = append(l.cases.list, supportCase{handle: store.ConversationHandle(i + 1), arrivedMs: ms, inbox: from.inbox, current: from, assignee: agent,
			waited: after(i * 7919 % 3600), replied: replyWait{interval: after(i * 104729 % 86400), by: agent, byFromMs: ms},
			resolved: after(i * 7919 % 86400)})
		l.slots = append(l.slots, ringVisit{ms: ms, inboxTeam: from, agent: agent})
		l.moves = append(l.moves, move{ms: ms, conversation: store.ConversationHandle(i + 1), inboxTeam: from, agent: agent})
	}
	all := Period{ToMs: math.MaxInt64, Counts: func(store.InboxHandle, store.TeamHandle) bool { return true }}
	b.Run("turns", func(b *testing.B) {
		for b.Loop() {
			if got := l.TurnReport(s, all); got.Turns != many {
				b.Fatal(got.Turns)
			}
		}
	})
	b.Run("own turns", func(b *testing.B) {
		s.Teams.Put(store.Team{Handle: 1, ID: "t", ShowTurns: true})
		for b.Loop() {
			if got := l.OwnTurns(s, OwnTurnsQuery{Period: all, Agent: 1, List: ListReceived, Limit: 50}); got.Share.Turns != many/100 {
				b.Fatal(got.Share)
			}
		}
	})
	b.Run("waiting", func(b *testing.B) {
		for b.Loop() {
			if got := l.WaitReport(s, WaitQuery{Period: all, Zone: time.UTC, PerAgent: true}); got.All.Arrived != many {
				b.Fatal(got.All.Arrived)
			}
		}
	})
}
