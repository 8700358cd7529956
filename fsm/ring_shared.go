package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// Every cursor can leave one member a turn ahead of another, so a cursor for each restriction
// would make the imbalance grow with the number of restrictions. From feature level 6, only the
// first OwnRings restrictions get a cursor, which starts with the member who has waited longest.
//
// The other restrictions use the shared ring, which has balances instead of a cursor (the carpool
// algorithm of Fagin and Williams). In each turn, every candidate earns their fraction of the
// turn, and the member with the highest balance takes it and pays for a whole one.
//
// Invariant: two members of equal weight who were always candidates together have earned the same,
// so their turns in the shared ring differ by at most one.
const (
	// OwnRings is the number of restrictions that get their own cursor, per team or per inbox.
	OwnRings = 7

	// sharedRing is the Restriction of the row that stores the balances. No demand has this text.
	sharedRing = "*"

	// wholeTurn is one turn in a balance. It is divisible by every number up to 16.
	wholeTurn = 720720 << 20
)

// A Balance is a member's fair share of the shared ring minus the turns taken, in units of
// 1/wholeTurn.
type Balance struct {
	_      struct{} `cbor:",toarray"`
	Agent  AgentHandle
	Amount int64
}

// A claimant is a member in a turn that has no cursor.
type claimant struct {
	rotation.Seat
	balance  int64
	lastTurn RecordID
}

// lacksCursor reports whether a turn has no stored cursor to continue from, and must be picked by
// chooseByWait.
func lacksCursor(s *State, cursor Cursor) bool {
	return s.Semantics >= 6 && cursor.Restriction != "" && cursor.UsedSeq == 0
}

// chooseByWait completes ch for a restriction without a cursor. ring is the unrestricted ring with
// verdicts for the conversation, and from is its cursor, which breaks ties.
func (ch *choice) chooseByWait(s *State, team Team, inbox InboxHandle, ring rotation.Ring, from rotation.Key) {
	if _, some := first(ring.Eligible(from)); !some {
		ch.Turn = rotation.RoundRobin(ring, rotation.Key{}) // lists the skipped members from the top
		return
	}
	ch.shares = !s.Cursors.hasRoom(ch.cursor)
	byBalance := ch.shares || team.Rotation.Strategy == Weighted // waiting times ignore weights
	var shared Cursor
	if byBalance {
		shared = cursorAt(s, cursorKey{team.Handle, ch.cursor.Inbox, sharedRing})
	}
	claimants := make([]claimant, 0, team.Members)
	for seat := range ring.After(from) {
		m, _ := s.Members.Of(team.Handle, AgentHandle(seat.Agent))
		if seat.Weight = 1; team.Rotation.Strategy == Weighted {
			seat.Weight = uint32(max(m.Weight, 1))
		}
		claimants = append(claimants, claimant{seat, shared.balanceOf(m.Agent), m.LastTurn})
	}
	slices.SortStableFunc(claimants, func(a, b claimant) int {
		return cmp.Or(cmp.Compare(b.balance, a.balance), a.lastTurn.Compare(b.lastTurn))
	})
	seats := make(rotation.Seats, len(claimants))
	for i := range claimants {
		seats[i] = claimants[i].Seat
	}
	open := func(uint32) uint32 { return 0 }
	if team.Rotation.Strategy.picksLowest() {
		open = scoreBy(s, team, inbox)
	}
	if ch.Turn = rotation.LeastOpen(seats, rotation.Key{}, open); !byBalance {
		return
	}
	least := open(ch.Next.Agent)
	for i, seat := range seats {
		switch {
		case seat.Verdict != rotation.Eligible || open(seat.Agent) > least:
			seats[i].Weight = 0
		case seat.Key == ch.Next && team.Rotation.Strategy == Weighted:
			ch.Slot = rotation.Slot{Of: seat.Weight}
		}
	}
	ch.among = seats
}

func (c Cursor) balanceOf(agent AgentHandle) int64 {
	at, found := slices.BinarySearchFunc(c.Balances, agent, func(b Balance, agent AgentHandle) int { return cmp.Compare(b.Agent, agent) })
	if !found {
		return 0
	}
	return c.Balances[at].Amount
}

// settle updates the balances for a turn that was picked by balance, and drops those of agents
// who have left the team.
func settle(tx *Tx, ch choice) {
	if ch.among == nil {
		return
	}
	shared := cursorAt(tx.State, cursorKey{ch.cursor.Team, ch.cursor.Inbox, sharedRing})
	var total int64
	for _, seat := range ch.among {
		total += int64(seat.Weight)
	}
	balances := make([]Balance, len(ch.among))
	for i, seat := range ch.among {
		agent := AgentHandle(seat.Agent)
		balances[i] = Balance{Agent: agent, Amount: shared.balanceOf(agent) + wholeTurn*int64(seat.Weight)/total}
		if seat.Key == ch.Next {
			balances[i].Amount -= wholeTurn
		}
	}
	slices.SortFunc(balances, func(a, b Balance) int { return cmp.Compare(a.Agent, b.Agent) })
	shared.Balances = balances
	tx.Cursors.Put(shared)
}

// noteTurn records a member's latest turn. A team that has never used a restriction does not pay
// for this: its first restricted turn stores the team's shared ring, which switches recording on.
func noteTurn(tx *Tx, ch choice) {
	if tx.Semantics < 6 {
		return
	}
	if at := (cursorKey{team: ch.cursor.Team, restriction: sharedRing}); tx.Cursors.find(at) == nil {
		if ch.cursor.Restriction == "" {
			return
		}
		tx.Cursors.Put(cursorAt(tx.State, at))
	}
	m, _ := tx.Members.Of(ch.cursor.Team, AgentHandle(ch.Next.Agent))
	m.LastTurn = RecordID{tx.Index, tx.records}
	tx.Members.Put(m)
}

// hasRoom reports whether a new restricted cursor can be stored beside the existing ones.
func (t Cursors) hasRoom(row Cursor) bool {
	n := 0
	for other := range t.From(cursorKey{team: row.Team, inbox: row.Inbox}) {
		if other.Team != row.Team || other.Inbox != row.Inbox || n == OwnRings {
			break
		}
		if other.Restriction != "" && other.Restriction != sharedRing {
			n++
		}
	}
	return n < OwnRings
}
