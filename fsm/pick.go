package fsm

import (
	"encoding/binary"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A turnPick is the member who would get a conversation now, and how they were picked.
type turnPick struct {
	rotation.Turn
	kind   store.DecisionKind
	cursor store.Cursor // the ring's cursor before the turn
	credit store.Credit // the credit that lets the member go first; zero for a regular turn

	skipped []turnPick          // turns of members who are skipping
	paused  []store.AgentHandle // see withPausedMembers

	byLowestTotal  bool            // picked by fewest_given
	usesSharedRing bool            // the turn is taken in the shared ring
	candidates     []turnCandidate // if picked by balance: all members
}

// pickNext returns whose turn it is to take c in team, without changing any state. It picks no one
// if the team does not assign automatically.
func pickNext(s *store.State, team store.Team, c *store.Conversation) turnPick {
	if c.GaveUp != 0 {
		if ch := pickNextExcept(s, team, c, c.GaveUp); ch.Found {
			return withPausedMembers(s, team, c, ch)
		}
	}
	return withPausedMembers(s, team, c, pickNextExcept(s, team, c, 0))
}

// pickNextExcept is like choose, but never picks the agent excluded.
func pickNextExcept(s *store.State, team store.Team, c *store.Conversation, excluded store.AgentHandle) turnPick {
	ch := pickNextSkipping(s, team, c, excluded, nil)
	if s.Members.Skipping.Len() == 0 {
		return ch
	}
	return pickPastSkips(s, team, c, excluded, ch)
}

// pickNextSkipping is like pickNextExcept, but treats the agents in out as skipping this turn.
func pickNextSkipping(s *store.State, team store.Team, c *store.Conversation, excluded store.AgentHandle, out []uint32) turnPick {
	demand := criteriaOf(s, c)
	team = store.OverrideOf(c).Over(team)
	ch := turnPick{kind: store.DecidedRotation, cursor: cursorFor(s, team, c, demand)}
	if team.Rotation.Strategy == store.LeastOpen {
		ch.kind = store.DecidedLeastOpen
	}
	if team.ByHand {
		return ch
	}
	if excluded != 0 {
		out = append(slices.Clip(out), uint32(excluded))
	}
	if credit, ok := creditFor(s, team, c, ch.cursor, out); ok {
		m, _ := s.Members.Of(team.Handle, credit.Agent)
		ch.credit, ch.Next, ch.Found = credit, m.Key(), true
		return ch
	}
	start, byWait := ch.cursor, lacksCursor(s, ch.cursor)
	if byWait {
		start = store.CursorAt(s, store.CursorKey{Team: team.Handle, Inbox: start.Inbox})
	}
	ring, from := store.RingOf(s, team, start)
	ring = ringForConversation(s, team, c, demand, ring)
	if len(out) > 0 {
		ring = store.SkippingRing{Ring: ring, Out: out, Excluded: excluded}
	}
	switch {
	case byWait:
		ch.pickByLongestWait(s, team, c.Inbox, ring, from)
	case team.Rotation.Strategy.PicksLowest():
		ch.Turn = rotation.LeastOpen(ring, from, store.ScoreBy(s, team, c.Inbox))
	default:
		ch.Turn = store.NextTurn(team, ring, from, ch.cursor.Slot)
	}
	if team.Rotation.Strategy == store.FewestGiven {
		ch.markFewestGiven()
	}
	return ch
}

// cursorOf returns the cursor of the ring that serves c, or a new cursor if none is stored.
func cursorOf(s *store.State, team store.Team, c *store.Conversation) store.Cursor {
	return cursorFor(s, team, c, criteriaOf(s, c))
}

// cursorFor is cursorOf for a caller that already has the demand of c.
func cursorFor(s *store.State, team store.Team, c *store.Conversation, d assigneeCriteria) store.Cursor {
	at := store.CursorKey{Team: team.Handle, Restriction: d.text}
	if team.Rotation.Per == store.PerInbox {
		at.Inbox = servingInbox(s, *c).Handle
	}
	return store.CursorAt(s, at)
}

// consumeTurn takes the chosen turn. It advances the cursor to the picked member or, if they went
// first on a credit, spends the credit instead.
func (tx *Tx) consumeTurn(team store.Team, ch turnPick) {
	if ch.credit.Seq != 0 {
		tx.spendCredit(ch.credit)
		return
	}
	tx.recordMemberTurn(ch)
	if tx.updateRingBalances(ch); ch.usesSharedRing {
		return
	}
	cursor := ch.cursor
	cursor.Rank, cursor.Agent, cursor.Slot, cursor.UsedSeq = cbor.ByteString(ch.Next.Rank), store.AgentHandle(ch.Next.Agent), ch.Slot, tx.Seq
	if store.TurnMovesMember(team, cursor) {
		m, _ := tx.Members.Of(team.Handle, cursor.Agent)
		m.Rank = turnRank(tx.Seq, afterJoins+tx.records)
		tx.Members.Put(m)
		cursor.Rank = m.Rank
	}
	tx.Cursors.Use(cursor)
}

// afterJoins exceeds every position, so a member who takes a turn ranks after members who join
// in the same command.
const afterJoins = 1 << 31

// turnRank ranks members by when they took a turn or joined.
func turnRank(seq uint64, n uint32) cbor.ByteString {
	return cbor.ByteString(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, seq), n))
}
