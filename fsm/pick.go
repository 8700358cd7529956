package fsm

import (
	"encoding/binary"
	"iter"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/rotation"
)

// A choice is the member who would get a conversation now, and how they were picked.
type choice struct {
	rotation.Turn
	kind   DecisionKind
	cursor Cursor // the ring's cursor before the turn
	credit Credit // the credit that lets the member go first; zero for a regular turn

	skipped []choice      // turns of members who are skipping
	paused  []AgentHandle // see withPaused

	evens  bool           // picked by fewest_given
	shares bool           // the turn is taken in the shared ring
	among  rotation.Seats // if picked by balance: all members, with weight 0 unless they were candidates
}

// choose returns whose turn it is to take c in team, without changing any state. It picks no one
// if the team does not assign automatically.
func choose(s *State, team Team, c *Conversation) choice {
	if c.GaveUp != 0 {
		if ch := chooseExcept(s, team, c, c.GaveUp); ch.Found {
			return withPaused(s, team, c, ch)
		}
	}
	return withPaused(s, team, c, chooseExcept(s, team, c, 0))
}

// chooseExcept is like choose, but never picks the agent excluded.
func chooseExcept(s *State, team Team, c *Conversation, excluded AgentHandle) choice {
	ch := chooseWithout(s, team, c, excluded, nil)
	if s.Members.skipping.Len() == 0 {
		return ch
	}
	return passSkips(s, team, c, excluded, ch)
}

// chooseWithout is like chooseExcept, but treats the agents in out as skipping this turn.
func chooseWithout(s *State, team Team, c *Conversation, excluded AgentHandle, out []uint32) choice {
	demand := demandOf(s, c)
	team = overrideOf(c).over(team)
	ch := choice{kind: DecidedRotation, cursor: cursorFor(s, team, c, demand)}
	if team.Rotation.Strategy == LeastOpen {
		ch.kind = DecidedLeastOpen
	}
	if team.ByHand {
		return ch
	}
	if excluded != 0 {
		out = append(slices.Clip(out), uint32(excluded))
	}
	if credit, ok := creditFor(s, team, c, ch.cursor, out); ok {
		m, _ := s.Members.Of(team.Handle, credit.Agent)
		ch.credit, ch.Next, ch.Found = credit, m.key(), true
		return ch
	}
	start, byWait := ch.cursor, lacksCursor(s, ch.cursor)
	if byWait {
		start = cursorAt(s, cursorKey{team: team.Handle, inbox: start.Inbox})
	}
	ring, from := ringOf(s, team, start)
	ring = judgedFor(s, team, c, demand, ring)
	if len(out) > 0 {
		ring = sparing{ring, out, excluded}
	}
	switch {
	case byWait:
		ch.chooseByWait(s, team, c.Inbox, ring, from)
	case team.Rotation.Strategy.picksLowest():
		ch.Turn = rotation.LeastOpen(ring, from, scoreBy(s, team, c.Inbox))
	default:
		ch.Turn = nextTurn(team, ring, from, ch.cursor.Slot)
	}
	if team.Rotation.Strategy == FewestGiven {
		ch.byTotals()
	}
	return ch
}

// nextTurn returns the next turn for the strategies that ignore load.
func nextTurn(team Team, ring rotation.Ring, from rotation.Key, slot rotation.Slot) rotation.Turn {
	if team.Rotation.Strategy == Weighted {
		return rotation.Weighted(ring, from, slot)
	}
	return rotation.RoundRobin(ring, from)
}

// cursorOf returns the cursor of the ring that serves c, or a new cursor if none is stored.
func cursorOf(s *State, team Team, c *Conversation) Cursor {
	return cursorFor(s, team, c, demandOf(s, c))
}

// cursorFor is cursorOf for a caller that already has the demand of c.
func cursorFor(s *State, team Team, c *Conversation, d demand) Cursor {
	at := cursorKey{team: team.Handle, restriction: d.text}
	if team.Rotation.Per == PerInbox {
		at.inbox = servingInbox(s, *c).Handle
	}
	return cursorAt(s, at)
}

func cursorAt(s *State, at cursorKey) Cursor {
	if row, ok := s.Cursors.Get(at); ok {
		return row
	}
	return Cursor{Team: at.team, Inbox: at.inbox, Restriction: at.restriction}
}

// ringOf returns the ring of a cursor, and the key after which the next turn starts.
func ringOf(s *State, team Team, cursor Cursor) (ring rotation.Ring, from rotation.Key) {
	switch {
	case team.Rotation.Order != OrderLeastRecent:
		return s.Members.Ring(team.Handle), cursor.key()
	case moves(team, cursor):
		return s.Members.Ring(team.Handle), rotation.Key{} // the longest-idle member is first
	default:
		return circle{s.Members, team.Handle}, rotation.Key{Agent: uint32(cursor.Agent)}
	}
}

// moves reports whether a turn under this cursor moves the member to the end of the ring.
func moves(team Team, cursor Cursor) bool {
	return team.Rotation.Order == OrderLeastRecent && cursor.Inbox == 0 && cursor.Restriction == ""
}

// consume takes the chosen turn. It advances the cursor to the picked member or, if they went
// first on a credit, spends the credit instead.
func consume(tx *Tx, team Team, ch choice) {
	if ch.credit.Seq != 0 {
		spendCredit(tx, ch.credit)
		return
	}
	noteTurn(tx, ch)
	if settle(tx, ch); ch.shares {
		return
	}
	cursor := ch.cursor
	cursor.Rank, cursor.Agent, cursor.Slot, cursor.UsedSeq = cbor.ByteString(ch.Next.Rank), AgentHandle(ch.Next.Agent), ch.Slot, tx.Seq
	if moves(team, cursor) {
		m, _ := tx.Members.Of(team.Handle, cursor.Agent)
		m.Rank = turnRank(tx.Seq, afterJoins+tx.records)
		tx.Members.Put(m)
		cursor.Rank = m.Rank
	}
	tx.Cursors.use(cursor)
}

// afterJoins exceeds every position, so a member who takes a turn ranks after members who join
// in the same command.
const afterJoins = 1 << 31

// turnRank ranks members by when they took a turn or joined.
func turnRank(seq uint64, n uint32) cbor.ByteString {
	return cbor.ByteString(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, seq), n))
}

// A circle is a ring of a team's members in creation order. Per-inbox and restricted cursors use
// it in teams whose ranks change with every turn.
type circle struct {
	members Members
	team    TeamHandle
}

// After implements rotation.Ring.
func (r circle) After(cursor rotation.Key) iter.Seq[rotation.Seat] {
	return func(yield func(rotation.Seat) bool) {
		last := AgentHandle(cursor.Agent)
		for m := range r.members.From(memberKey{r.team, last + 1}) {
			if m.Team != r.team {
				break
			}
			if !yield(m.unranked()) {
				return
			}
		}
		for m := range r.members.From(memberKey{team: r.team}) {
			if m.Team != r.team || m.Agent > last || !yield(m.unranked()) {
				return
			}
		}
	}
}

// Eligible implements rotation.Ring.
func (r circle) Eligible(cursor rotation.Key) iter.Seq[rotation.Key] {
	return func(yield func(rotation.Key) bool) {
		for seat := range r.After(cursor) {
			if seat.Verdict == rotation.Eligible && !yield(seat.Key) {
				return
			}
		}
	}
}

func (m Member) unranked() rotation.Seat {
	return rotation.Seat{Key: rotation.Key{Agent: uint32(m.Agent)}, Verdict: m.Verdict}
}
