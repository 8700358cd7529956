package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A claimant is a member in a turn that has no cursor.
type claimant struct {
	rotation.Seat
	balance  int64
	lastTurn store.RecordID
}

// lacksCursor reports whether a turn has no stored cursor to continue from, and must be picked by
// chooseByWait.
func lacksCursor(s *store.State, cursor store.Cursor) bool {
	return s.Semantics >= 6 && cursor.Restriction != "" && cursor.UsedSeq == 0
}

// chooseByWait completes ch for a restriction without a cursor. ring is the unrestricted ring with
// verdicts for the conversation, and from is its cursor, which breaks ties.
func (ch *choice) chooseByWait(s *store.State, team store.Team, inbox store.InboxHandle, ring rotation.Ring, from rotation.Key) {
	if _, some := store.First(ring.Eligible(from)); !some {
		ch.Turn = rotation.RoundRobin(ring, rotation.Key{}) // lists the skipped members from the top
		return
	}
	ch.shares = !s.Cursors.HasRoom(ch.cursor)
	byBalance := ch.shares || team.Rotation.Strategy == store.Weighted // waiting times ignore weights
	var shared store.Cursor
	if byBalance {
		shared = store.CursorAt(s, store.CursorKey{Team: team.Handle, Inbox: ch.cursor.Inbox, Restriction: store.SharedRingRestriction})
	}
	claimants := make([]claimant, 0, team.Members)
	for seat := range ring.After(from) {
		m, _ := s.Members.Of(team.Handle, store.AgentHandle(seat.Agent))
		if seat.Weight = 1; team.Rotation.Strategy == store.Weighted {
			seat.Weight = uint32(max(m.Weight, 1))
		}
		claimants = append(claimants, claimant{seat, shared.BalanceOf(m.Agent), m.LastTurn})
	}
	slices.SortStableFunc(claimants, func(a, b claimant) int {
		return cmp.Or(cmp.Compare(b.balance, a.balance), a.lastTurn.Compare(b.lastTurn))
	})
	seats := make(rotation.Seats, len(claimants))
	for i := range claimants {
		seats[i] = claimants[i].Seat
	}
	open := func(uint32) uint32 { return 0 }
	if team.Rotation.Strategy.PicksLowest() {
		open = store.ScoreBy(s, team, inbox)
	}
	if ch.Turn = rotation.LeastOpen(seats, rotation.Key{}, open); !byBalance {
		return
	}
	least := open(ch.Next.Agent)
	for i, seat := range seats {
		switch {
		case seat.Verdict != rotation.Eligible || open(seat.Agent) > least:
			seats[i].Weight = 0
		case seat.Key == ch.Next && team.Rotation.Strategy == store.Weighted:
			ch.Slot = rotation.Slot{Of: seat.Weight}
		}
	}
	ch.among = seats
}

// settle updates the balances for a turn that was picked by balance, and drops those of agents
// who have left the team.
func settle(tx *Tx, ch choice) {
	if ch.among == nil {
		return
	}
	shared := store.CursorAt(tx.State, store.CursorKey{Team: ch.cursor.Team, Inbox: ch.cursor.Inbox, Restriction: store.SharedRingRestriction})
	var total int64
	for _, seat := range ch.among {
		total += int64(seat.Weight)
	}
	balances := make([]store.Balance, len(ch.among))
	for i, seat := range ch.among {
		agent := store.AgentHandle(seat.Agent)
		balances[i] = store.Balance{Agent: agent, Amount: shared.BalanceOf(agent) + store.WholeTurn*int64(seat.Weight)/total}
		if seat.Key == ch.Next {
			balances[i].Amount -= store.WholeTurn
		}
	}
	slices.SortFunc(balances, func(a, b store.Balance) int { return cmp.Compare(a.Agent, b.Agent) })
	shared.Balances = balances
	tx.Cursors.Put(shared)
}

// noteTurn records a member's latest turn. A team that has never used a restriction does not pay
// for this: its first restricted turn stores the team's shared ring, which switches recording on.
func noteTurn(tx *Tx, ch choice) {
	if tx.Semantics < 6 {
		return
	}
	if at := (store.CursorKey{Team: ch.cursor.Team, Restriction: store.SharedRingRestriction}); tx.Cursors.Find(at) == nil {
		if ch.cursor.Restriction == "" {
			return
		}
		tx.Cursors.Put(store.CursorAt(tx.State, at))
	}
	m, _ := tx.Members.Of(ch.cursor.Team, store.AgentHandle(ch.Next.Agent))
	m.LastTurn = store.RecordID{Index: tx.Index, N: tx.records}
	tx.Members.Put(m)
}
