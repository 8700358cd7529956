package store

import (
	"iter"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/rotation"
)

// MaxRestrictions limits the restricted cursors per ring up to feature level 5. Beyond it, the
// least recently used cursor is dropped, and that restriction starts from the top of the ring if
// it recurs. For later levels, see MaxOwnRings.
const MaxRestrictions = 64

// A Cursor records who took the last turn in a ring. Each restriction has its own cursor, and
// unrestricted conversations use the restriction "".
type Cursor struct {
	Team        TeamHandle      `cbor:"1,keyasint"`
	Inbox       InboxHandle     `cbor:"2,keyasint"` // 0 unless the rotation is per inbox
	Restriction string          `cbor:"3,keyasint"`
	Rank        cbor.ByteString `cbor:"4,keyasint"`
	Agent       AgentHandle     `cbor:"5,keyasint"`
	UsedSeq     uint64          `cbor:"6,keyasint"`
	Slot        rotation.Slot   `cbor:"7,keyasint,omitzero"` // in a weighted rotation: which of the agent's turns it was

	Balances []Balance `cbor:"8,keyasint,omitempty" since:"6"` // only for SharedRingRestriction; sorted by agent; copy on write
}

// Key returns the position in the ring after which the next turn starts.
func (c Cursor) Key() rotation.Key {
	return rotation.Key{Rank: string(c.Rank), Agent: uint32(c.Agent)}
}

// Cursors is the table of cursors.
type Cursors struct{ Table[CursorKey, Cursor] }

// A CursorKey identifies a cursor.
type CursorKey struct {
	Team        TeamHandle
	Inbox       InboxHandle
	Restriction string
}

func (c Cursor) tableKey() CursorKey { return CursorKey{c.Team, c.Inbox, c.Restriction} }

func newCursors() Cursors {
	return Cursors{newTable[Cursor](cursorKeys)}
}

func (t Cursors) clone() Cursors { return Cursors{cloneTable(t.Table)} }

// Put stores row under its ring and restriction.
func (t Cursors) Put(row Cursor) { t.set(row.tableKey(), &row) }

// OfTeam yields the cursors of all rings of a team, except shared rings, which have none.
func (t Cursors) OfTeam(team TeamHandle) iter.Seq[Cursor] {
	return func(yield func(Cursor) bool) {
		for row := range t.From(CursorKey{Team: team}) {
			if row.Team != team || row.Restriction != SharedRingRestriction && !yield(row) {
				return
			}
		}
	}
}

// PutAfterTurn stores a cursor that has just advanced, and enforces MaxRestrictions.
func (t Cursors) PutAfterTurn(row Cursor) {
	if row.Restriction != "" && t.Find(row.tableKey()) == nil {
		t.evictIfFull(row.Team, row.Inbox)
	}
	t.Put(row)
}

// evictIfFull drops the ring's least recently used restricted cursor if the ring is at the limit.
func (t Cursors) evictIfFull(team TeamHandle, inbox InboxHandle) {
	oldest, n := Cursor{}, 0
	for other := range t.From(CursorKey{Team: team, Inbox: inbox}) {
		if other.Team != team || other.Inbox != inbox {
			break
		}
		if other.Restriction == "" || other.Restriction == SharedRingRestriction {
			continue
		}
		if n++; n == 1 || other.UsedSeq < oldest.UsedSeq {
			oldest = other
		}
	}
	if n >= MaxRestrictions {
		t.Remove(oldest.tableKey())
	}
}

// Every cursor can leave one member a turn ahead of another, so a cursor for each restriction
// would make the imbalance grow with the number of restrictions. From feature level 6, only the
// first MaxOwnRings restrictions get a cursor, which starts with the member who has waited longest.
//
// The other restrictions use the shared ring, which has balances instead of a cursor (the carpool
// algorithm of Fagin and Williams). In each turn, every candidate earns their fraction of the
// turn, and the member with the highest balance takes it and pays for a whole one.
//
// Invariant: two members of equal weight who were always candidates together have earned the same,
// so their turns in the shared ring differ by at most one.
const (
	// MaxOwnRings is the number of restrictions that get their own cursor, per team or per inbox.
	MaxOwnRings = 7

	// SharedRingRestriction is the Restriction of the row that stores the balances. No demand has this text.
	SharedRingRestriction = "*"

	// WholeTurn is one turn in a balance. It is divisible by every number up to 16.
	WholeTurn = 720720 << 20
)

// A Balance is a member's fair share of the shared ring minus the turns taken, in units of
// 1/WholeTurn.
type Balance struct {
	_      struct{} `cbor:",toarray"`
	Agent  AgentHandle
	Amount int64
}

// FindBalance returns the index of the agent's balance, and whether there is one.
func FindBalance(balances []Balance, agent AgentHandle) (at int, found bool) {
	n := len(balances)
	if n == 0 || agent < balances[0].Agent || agent > balances[n-1].Agent {
		return 0, false
	}
	// Handles are distinct, so only the gaps between them leave a choice. Agents who were imported together have none.
	at = max(0, n-1-int(balances[n-1].Agent-agent))
	n = min(n, int(agent-balances[0].Agent)+1) - at
	for ; n > 1; n -= n / 2 { // without a callback or an unpredictable branch, because every member is looked up
		at += n / 2 * int(BoolToBit(balances[at+n/2].Agent <= agent))
	}
	return at, balances[at].Agent == agent
}

// HasRoomForRestrictedCursor reports whether a new restricted cursor can be stored beside the existing ones.
func (t Cursors) HasRoomForRestrictedCursor(row Cursor) bool {
	n := 0
	for other := range t.From(CursorKey{Team: row.Team, Inbox: row.Inbox}) {
		if other.Team != row.Team || other.Inbox != row.Inbox || n == MaxOwnRings {
			break
		}
		if other.Restriction != "" && other.Restriction != SharedRingRestriction {
			n++
		}
	}
	return n < MaxOwnRings
}

// NextTurn returns the next turn for the strategies that ignore load.
func NextTurn(team Team, ring rotation.Ring, from rotation.Key, slot rotation.Slot) rotation.Turn {
	if team.Rotation.Strategy == Weighted {
		return rotation.Weighted(ring, from, slot)
	}
	return rotation.RoundRobin(ring, from)
}

// SeatsBefore returns all seats that the team's strategy passes on its way to next.
func SeatsBefore(team Team, ring rotation.Ring, from rotation.Key, slot rotation.Slot, next rotation.Key) (passed []rotation.Seat) {
	if team.Rotation.Strategy == Weighted {
		return rotation.WeightedBefore(ring, from, slot, next)
	}
	for seat := range ring.After(from) {
		if seat.Key == next {
			break
		}
		passed = append(passed, seat)
	}
	return passed
}

// CursorAt returns the stored cursor, or a new one.
func (s *State) CursorAt(at CursorKey) Cursor {
	if row, ok := s.Cursors.Get(at); ok {
		return row
	}
	return Cursor{Team: at.Team, Inbox: at.Inbox, Restriction: at.Restriction}
}

// RingOf returns the ring of a cursor, and the key after which the next turn starts.
func (s *State) RingOf(team Team, cursor Cursor) (ring rotation.Ring, from rotation.Key) {
	switch {
	case team.Rotation.Order != OrderLeastRecent:
		return s.Members.Ring(team.Handle), cursor.Key()
	case TurnMovesMember(team, cursor):
		return s.Members.Ring(team.Handle), rotation.Key{} // the longest-idle member is first
	default:
		return creationOrderRing{s.Members, team.Handle}, rotation.Key{Agent: uint32(cursor.Agent)}
	}
}

// TurnMovesMember reports whether a turn under this cursor moves the member to the end of the ring.
func TurnMovesMember(team Team, cursor Cursor) bool {
	return team.Rotation.Order == OrderLeastRecent && cursor.Inbox == 0 && cursor.Restriction == ""
}

// A creationOrderRing is a ring of a team's members in creation order. Per-inbox and restricted cursors use
// it in teams whose ranks change with every turn.
type creationOrderRing struct {
	members Members
	team    TeamHandle
}

// After implements rotation.Ring.
func (r creationOrderRing) After(cursor rotation.Key) iter.Seq[rotation.Seat] {
	return func(yield func(rotation.Seat) bool) {
		last := AgentHandle(cursor.Agent)
		for m := range r.members.From(MemberKey{r.team, last + 1}) {
			if m.Team != r.team {
				break
			}
			if !yield(m.unrankedSeat()) {
				return
			}
		}
		for m := range r.members.From(MemberKey{Team: r.team}) {
			if m.Team != r.team || m.Agent > last || !yield(m.unrankedSeat()) {
				return
			}
		}
	}
}

// Eligible implements rotation.Ring.
func (r creationOrderRing) Eligible(cursor rotation.Key) iter.Seq[rotation.Key] {
	return func(yield func(rotation.Key) bool) {
		for seat := range r.After(cursor) {
			if seat.Verdict == rotation.Eligible && !yield(seat.Key) {
				return
			}
		}
	}
}

func (m Member) unrankedSeat() rotation.Seat {
	return rotation.Seat{Key: rotation.Key{Agent: uint32(m.Agent)}, Verdict: m.Verdict}
}

// PendingSkips returns how many turns the member is still to skip.
func (m Member) PendingSkips() uint32 {
	if !m.Skips {
		return 0
	}
	return 1 + uint32(m.MoreSkips)
}

// SetSkips sets how many turns the member skips.
func (m *Member) SetSkips(n uint32) { m.Skips, m.MoreSkips = n > 0, uint8(max(n, 1)-1) }

// ApplyPlannedSkips implements pickPastSkips for any type that holds a turn. without computes the next turn
// with the given agents left out. ApplyPlannedSkips also returns the skipped turns.
func ApplyPlannedSkips[T any](first T, turn func(T) rotation.Turn, skips func(agent uint32) bool, without func(out []uint32) T) (taken T, passed []T) {
	var out []uint32
	for at := first; turn(at).Found; at = without(out) {
		agent := turn(at).Next.Agent
		if !skips(agent) {
			return at, passed
		}
		out, passed = append(out, agent), append(passed, at)
	}
	return first, passed[:min(1, len(passed))]
}

// SkippingRing is a ring in which the agents in out skip this turn.
type SkippingRing struct {
	rotation.Ring
	Out      []uint32
	Excluded AgentHandle // the agent in out, if any, whose skip reason is Excluded
}

// After implements rotation.Ring.
func (r SkippingRing) After(cursor rotation.Key) iter.Seq[rotation.Seat] {
	return func(yield func(rotation.Seat) bool) {
		for seat := range r.Ring.After(cursor) {
			if seat.Verdict == rotation.Eligible && slices.Contains(r.Out, seat.Agent) {
				if seat.Verdict = rotation.Skipping; AgentHandle(seat.Agent) == r.Excluded {
					seat.Verdict = rotation.Excluded
				}
			}
			if !yield(seat) {
				return
			}
		}
	}
}

// Eligible implements rotation.Ring.
func (r SkippingRing) Eligible(cursor rotation.Key) iter.Seq[rotation.Key] {
	return func(yield func(rotation.Key) bool) {
		for key := range r.Ring.Eligible(cursor) {
			if !slices.Contains(r.Out, key.Agent) && !yield(key) {
				return
			}
		}
	}
}
