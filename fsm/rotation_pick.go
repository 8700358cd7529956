package fsm

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A turnPick is the member who would get a conversation now, and how they were picked.
type turnPick struct {
	rotation.Turn
	kind   store.DecisionKind
	cursor store.Cursor     // the ring's cursor before the turn
	credit store.TurnCredit // the credit that lets the member go first; zero for a regular turn

	skipped []turnPick          // turns of members who are skipping
	paused  []store.AgentHandle // see withPausedMembers

	byLowestTotal  bool            // picked by fewest_given
	usesSharedRing bool            // the turn is taken in the shared ring
	candidates     []turnCandidate // if picked by balance: all members

	comparesAll  bool // every member was visited, and not only the skipped ones
	searchVisits int  // the members that were visited to find the conversation in its queue
}

// pickNext returns whose turn it is to take c in team, without changing any state. It picks no one
// if the team does not assign automatically.
func pickNext(s *store.State, team store.Team, c *store.Conversation) turnPick {
	if c.TakenFrom != 0 {
		if ch := pickNextExcept(s, team, c, c.TakenFrom); ch.Found {
			return withPausedMembers(s, team, c, ch)
		}
	}
	return withPausedMembers(s, team, c, pickNextExcept(s, team, c, 0))
}

// pickNextExcept is like pickNext, but never picks the agent excluded.
func pickNextExcept(s *store.State, team store.Team, c *store.Conversation, excluded store.AgentHandle) turnPick {
	ch := pickNextSkipping(s, team, c, excluded, nil)
	if s.Members.Skipping.Len() == 0 {
		return ch
	}
	return pickAfterPlannedSkips(s, team, c, excluded, ch)
}

// pickNextSkipping is like pickNextExcept, but treats the agents in out as skipping this turn.
func pickNextSkipping(s *store.State, team store.Team, c *store.Conversation, excluded store.AgentHandle, out []uint32) turnPick {
	criteria := assigneeCriteriaOf(s, team.Handle, c)
	team = c.PolicyOverride().ApplyTo(team)
	ch := turnPick{kind: store.DecidedRotation, cursor: cursorFor(s, team, c, criteria)}
	if team.Rotation.Strategy == store.LeastOpen {
		ch.kind = store.DecidedLeastOpen
	}
	if team.AutoAssignOff {
		return ch
	}
	if excluded != 0 {
		out = append(slices.Clip(out), uint32(excluded))
	}
	if credit, ok := creditFor(s, team, c, ch.cursor, out); ok {
		m, _ := s.Members.Lookup(team.Handle, credit.Agent)
		ch.credit, ch.Next, ch.Found = credit, m.Key(), true
		return ch
	}
	start, byWait := ch.cursor, lacksCursor(s, ch.cursor)
	if byWait {
		start = s.CursorAt(store.CursorKey{Team: team.Handle, Inbox: start.Inbox})
	}
	ring, from := s.RingOf(team, start)
	ring = ringForConversation(s, team, c, criteria, ring)
	if len(out) > 0 {
		ring = store.SkippingRing{Ring: ring, Out: out, Excluded: excluded}
	}
	ch.comparesAll = byWait || team.Rotation.Strategy.PicksLowest()
	switch {
	case byWait:
		ch.pickByLongestWait(s, team, c.Inbox, ring, from)
	case team.Rotation.Strategy.PicksLowest():
		ch.Turn = rotation.LeastOpen(ring, from, s.ScoreFunc(team, c.Inbox))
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
	return cursorFor(s, team, c, assigneeCriteriaOf(s, team.Handle, c))
}

// cursorFor is cursorOf for a caller that already has the assignee criteria of c.
func cursorFor(s *store.State, team store.Team, c *store.Conversation, d assigneeCriteria) store.Cursor {
	at := store.CursorKey{Team: team.Handle, Restriction: d.text}
	if team.Rotation.Per == store.PerInbox {
		at.Inbox = servingInbox(s, *c).Handle
	}
	return s.CursorAt(at)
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
		m, _ := tx.Members.Lookup(team.Handle, cursor.Agent)
		m.Rank = turnRank(tx.Seq, afterJoins+tx.records)
		tx.Members.Put(m)
		cursor.Rank = m.Rank
	}
	tx.Cursors.PutAfterTurn(cursor)
}

// afterJoins exceeds every position, so a member who takes a turn ranks after members who join
// in the same command.
const afterJoins = 1 << 31

// turnRank ranks members by when they took a turn or joined.
func turnRank(seq uint64, n uint32) cbor.ByteString {
	return cbor.ByteString(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(nil, seq), n))
}

// A turnCandidate is a member in a turn that has no cursor.
type turnCandidate struct {
	agent   store.AgentHandle
	verdict rotation.Verdict
	weight  uint8  // 0 unless the member is a candidate
	stored  uint16 // the index of the balance in the ring's row, if it has one
	order   uint32 // in the ring
	score   uint32 // under a strategy that picks the lowest
	balance int64
}

// A longestWaitOrder orders a team's claimants by balance, then by their last turn, then by the ring.
type longestWaitOrder struct {
	members store.Members
	team    store.TeamHandle
}

func (o *longestWaitOrder) compare(a, b turnCandidate) int {
	if a.balance != b.balance {
		return cmp.Compare(b.balance, a.balance)
	}
	return cmp.Or(o.members.LookupRef(o.team, a.agent).LastTurn.Compare(o.members.LookupRef(o.team, b.agent).LastTurn), cmp.Compare(a.order, b.order))
}

// buildTurn returns the turn that picks next. It sorts only the skipped members that a turn lists.
func (o *longestWaitOrder) buildTurn(claimants []turnCandidate, next turnCandidate) rotation.Turn {
	listed := make([]turnCandidate, 0, rotation.PassedOverLimit+1)
	var counted [256]uint32
	for _, c := range claimants {
		if o.compare(c, next) >= 0 {
			continue
		}
		if c.verdict == rotation.Eligible {
			c.verdict = rotation.Busier
		}
		if counted[c.verdict]++; len(listed) < rotation.PassedOverLimit || o.compare(c, listed[len(listed)-1]) < 0 {
			at, _ := slices.BinarySearchFunc(listed, c, o.compare)
			listed = slices.Insert(listed, at, c)
			listed = listed[:min(len(listed), rotation.PassedOverLimit)]
		}
	}
	turn := rotation.Turn{Found: true}
	for _, c := range listed {
		turn.Passed = append(turn.Passed, rotation.Seat{Key: rotation.Key{Agent: uint32(c.agent)}, Verdict: c.verdict})
	}
	for verdict, n := range counted {
		if n > 0 {
			turn.Counts = append(turn.Counts, rotation.Count{Verdict: rotation.Verdict(verdict), N: n})
		}
	}
	return turn
}

// lacksCursor reports whether a turn has no stored cursor to continue from, and must be picked by
// pickByLongestWait.
func lacksCursor(s *store.State, cursor store.Cursor) bool {
	return s.Has(feature.RestrictedRingByLongestWait) && cursor.Restriction != "" && cursor.UsedSeq == 0
}

// pickByLongestWait completes ch for a restriction without a cursor. ring is the unrestricted ring
// with verdicts for the conversation, and from is its cursor, which breaks ties. Every candidate
// earns a part of the turn, so it must visit each member, but it does so only once.
func (ch *turnPick) pickByLongestWait(s *store.State, team store.Team, inbox store.InboxHandle, ring rotation.Ring, from rotation.Key) {
	if _, some := store.First(ring.Eligible(from)); !some {
		ch.Turn = rotation.RoundRobin(ring, rotation.Key{}) // lists the skipped members from the top
		return
	}
	ch.usesSharedRing = !s.Cursors.HasRoomForRestrictedCursor(ch.cursor)
	weighted := team.Rotation.Strategy == store.Weighted
	var shared store.Cursor
	if ch.usesSharedRing || weighted { // waiting times ignore weights
		shared = sharedRingOf(s, ch.cursor)
	}
	score := func(uint32) uint32 { return 0 }
	if team.Rotation.Strategy.PicksLowest() {
		score = s.ScoreFunc(team, inbox)
	}
	order, claimants := longestWaitOrder{s.Members, team.Handle}, make([]turnCandidate, 0, team.Members)
	var next turnCandidate
	var nextKey rotation.Key
	for seat := range ring.After(from) {
		c := turnCandidate{agent: store.AgentHandle(seat.Agent), verdict: seat.Verdict, order: uint32(len(claimants))}
		if at, found := store.FindBalance(shared.Balances, c.agent); found {
			c.stored, c.balance = uint16(at), shared.Balances[at].Amount
		}
		// A skipping member has paid for a whole turn already, and so still earns their part of this one.
		if c.verdict == rotation.Eligible || c.verdict == rotation.Skipping && s.Has(feature.SkipCostsOneTurn) {
			if c.weight, c.score = 1, score(seat.Agent); weighted {
				c.weight = max(s.Members.LookupRef(team.Handle, c.agent).Weight, 1)
			}
		}
		if c.verdict == rotation.Eligible {
			if next.agent == 0 || c.score < next.score || c.score == next.score && order.compare(c, next) < 0 {
				next, nextKey = c, seat.Key
			}
		}
		claimants = append(claimants, c)
	}
	ch.Turn = order.buildTurn(claimants, next)
	if ch.Next = nextKey; weighted {
		ch.Slot = rotation.Slot{Of: uint32(next.weight)}
	}
	if ch.usesSharedRing || weighted {
		for i := range claimants {
			if claimants[i].score > next.score {
				claimants[i].weight = 0
			}
		}
		ch.candidates = claimants
	}
}

// sharedRingOf returns the row with the balances of a cursor's team or inbox.
func sharedRingOf(s *store.State, cursor store.Cursor) store.Cursor {
	return s.CursorAt(store.CursorKey{Team: cursor.Team, Inbox: cursor.Inbox, Restriction: store.SharedRingRestriction})
}

// updateRingBalances updates the balances for a turn that was picked by balance, and drops those of
// agents who have left the team.
func (tx *Tx) updateRingBalances(ch turnPick) {
	if ch.candidates == nil {
		return
	}
	shared := sharedRingOf(tx.State, ch.cursor)
	var total int64
	sameMembers := len(shared.Balances) == len(ch.candidates)
	for _, c := range ch.candidates {
		total += int64(c.weight)
		sameMembers = sameMembers && int(c.stored) < len(shared.Balances) && shared.Balances[c.stored].Agent == c.agent
	}
	balances := make([]store.Balance, len(ch.candidates))
	for at, c := range ch.candidates {
		amount := store.WholeTurn * int64(c.weight) / total
		if uint32(c.agent) == ch.Next.Agent {
			amount -= store.WholeTurn
		}
		if sameMembers {
			at = int(c.stored)
			amount += shared.Balances[at].Amount
		} else if old, found := store.FindBalance(shared.Balances, c.agent); found {
			amount += shared.Balances[old].Amount
		}
		balances[at] = store.Balance{Agent: c.agent, Amount: amount}
	}
	if !sameMembers {
		slices.SortFunc(balances, func(a, b store.Balance) int { return cmp.Compare(a.Agent, b.Agent) })
	}
	shared.Balances = balances
	tx.Cursors.Put(shared)
}

// recordMemberTurn records a member's latest turn. A team that has never used a restriction does
// not pay for this: its first restricted turn stores the team's shared ring, which switches
// recording on.
func (tx *Tx) recordMemberTurn(ch turnPick) {
	if !tx.Has(feature.RestrictedRingByLongestWait) {
		return
	}
	if at := (store.CursorKey{Team: ch.cursor.Team, Restriction: store.SharedRingRestriction}); tx.Cursors.Find(at) == nil {
		if ch.cursor.Restriction == "" {
			return
		}
		tx.Cursors.Put(tx.State.CursorAt(at))
	}
	m, _ := tx.Members.Lookup(ch.cursor.Team, store.AgentHandle(ch.Next.Agent))
	m.LastTurn = store.RecordID{Index: tx.Index, N: tx.records}
	tx.Members.Put(m)
}
