package fsm

import (
	"iter"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// SkipTurn makes a member skip their next turns in one team, under any strategy. Each turn goes to
// the next member. A skip stays pending while the member is not eligible. If no one else can
// take the conversation, the member gets it anyway and one skip is used up.
type SkipTurn struct {
	// The id of the team.
	Team TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent who skips a turn. They must be a member of the team.
	Agent AgentID `json:"agent" cbor:"2,keyasint"`
	// Why the turn is skipped, for the event history and the turns report. At most 200 characters.
	Reason string `json:"reason" cbor:"3,keyasint,omitempty"`
	// How many turns to add to the member's pending skips, which can total 100. If omitted, the
	// member skips one turn unless a skip is already pending.
	Turns *uint32 `json:"turns" cbor:"110,keyasint,omitempty" since:"8"`
}

// UnskipTurn cancels a member's pending skips.
type UnskipTurn struct {
	// The id of the team.
	Team TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent whose skip is cancelled.
	Agent AgentID `json:"agent" cbor:"2,keyasint"`
}

// Check implements Command.
func (c SkipTurn) Check() error {
	var check checker
	check.id("/team", string(c.Team))
	check.id("/agent", string(c.Agent))
	check.text("/reason", c.Reason, MaxReasonRunes)
	if n := c.Turns; n != nil && (*n < 1 || *n > MaxPendingTurns) {
		check.add("/turns", "out_of_range", "%d is out of range; it must be from 1 to %d", *n, MaxPendingTurns)
	}
	return check.err()
}

// Check implements Command.
func (c UnskipTurn) Check() error { return SkipTurn{Team: c.Team, Agent: c.Agent}.Check() }

func (c SkipTurn) apply(tx *Tx) (Result, error) {
	m, err := memberNamed(tx, c.Team, c.Agent)
	if err != nil {
		return Result{}, err
	}
	more := valueOr(c.Turns, 0)
	if err := refuseMoreTurns(m.PendingSkips(), more); err != nil {
		return Result{}, err
	}
	if pending := max(m.PendingSkips()+more, 1); pending != m.PendingSkips() {
		m.setSkips(pending)
		tx.Members.Put(m)
		tx.emit(Record{Event: SkipPlanned, Team: m.Team, Agent: m.Agent, Telling: Telling{Reason: c.Reason, Turns: uint8(more)}}, nil)
	}
	return Result{Subject: Subject{NounTeam, uint64(m.Team)}}, nil
}

func (c UnskipTurn) apply(tx *Tx) (Result, error) {
	m, err := memberNamed(tx, c.Team, c.Agent)
	if err != nil {
		return Result{}, err
	}
	if !m.Skips {
		return Result{}, reject(NotFound, "agent %q has no pending skip in team %q", c.Agent, c.Team)
	}
	told := Record{Event: SkipCancelled, Team: m.Team, Agent: m.Agent}
	if m.MoreSkips > 0 {
		told.Turns = uint8(m.PendingSkips())
	}
	m.setSkips(0)
	tx.Members.Put(m)
	tx.emit(told, nil)
	return Result{Subject: Subject{NounTeam, uint64(m.Team)}}, nil
}

func memberNamed(tx *Tx, teamID TeamID, agentID AgentID) (Member, error) {
	team, agent, err := teamAndAgent(tx, teamID, agentID)
	if err != nil {
		return Member{}, err
	}
	m, member := tx.Members.Of(team.Handle, agent.Handle)
	if !member {
		return m, reject(NotAMember, "agent %q is not in team %q", agent.ID, team.ID)
	}
	return m, nil
}

// PendingSkips returns how many turns the member is still to skip.
func (m Member) PendingSkips() uint32 {
	if !m.Skips {
		return 0
	}
	return 1 + uint32(m.MoreSkips)
}

func (m *Member) setSkips(n uint32) { m.Skips, m.MoreSkips = n > 0, uint8(max(n, 1)-1) }

// Only a supervisor of the team can skip a turn.
func (c SkipTurn) allowed(tx *Tx, by Agent) bool {
	team, _ := tx.Teams.ByID(c.Team)
	return supervises(team, by)
}

func (c UnskipTurn) allowed(tx *Tx, by Agent) bool { return SkipTurn{Team: c.Team}.allowed(tx, by) }

func (c SkipTurn) target(s *State) Target   { return ResortRotation{c.Team}.target(s) }
func (c UnskipTurn) target(s *State) Target { return ResortRotation{c.Team}.target(s) }

// passSkips passes the turn on until it reaches a member who is not skipping. If there is none,
// the first choice stands.
func passSkips(s *State, team Team, c *Conversation, excluded AgentHandle, first choice) choice {
	skips := func(agent uint32) bool {
		m, _ := s.Members.Of(team.Handle, AgentHandle(agent))
		return m.Skips
	}
	taken, skipped := sitOut(first, func(ch choice) rotation.Turn { return ch.Turn }, skips,
		func(out []uint32) choice { return chooseWithout(s, team, c, excluded, out) })
	taken.skipped = skipped
	return taken
}

// sitOut implements passSkips for any type that holds a turn. without computes the next turn
// with the given agents left out. sitOut also returns the skipped turns.
func sitOut[T any](first T, turn func(T) rotation.Turn, skips func(agent uint32) bool, without func(out []uint32) T) (taken T, passed []T) {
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

// skipInVain reports whether the chosen member was due to skip, but no one else could take the
// turn.
func (ch choice) skipInVain() bool { return len(ch.skipped) > 0 && ch.skipped[0].Next == ch.Next }

// useSkips clears the skips that ch used up. A skipped turn counts as taken: it spends the
// member's credit, or raises their level and moves them to the end of a least-recently-assigned ring.
func useSkips(tx *Tx, team Team, ch choice) {
	for _, skipped := range ch.skipped {
		m, _ := tx.Members.Of(team.Handle, AgentHandle(skipped.Next.Agent))
		m.setSkips(uint32(m.MoreSkips))
		if !ch.skipInVain() && skipped.credit.Seq == 0 && team.Rotation.Strategy == FewestGiven {
			m.Total = scoreboardOf(tx.State, team).of(m)
			m.Total.Level++
		}
		if !ch.skipInVain() && skipped.credit.Seq == 0 && moves(team, skipped.cursor) {
			m.Rank = turnRank(tx.Seq, afterJoins+tx.records)
		}
		tx.Members.Put(m)
		if !ch.skipInVain() && skipped.credit.Seq != 0 {
			spendCredit(tx, skipped.credit)
		}
		if !ch.skipInVain() {
			settle(tx, skipped)
		}
	}
}

// sparing is a ring in which the agents in out skip this turn.
type sparing struct {
	rotation.Ring
	out      []uint32
	excluded AgentHandle // the agent in out, if any, whose skip reason is Excluded
}

// After implements rotation.Ring.
func (r sparing) After(cursor rotation.Key) iter.Seq[rotation.Seat] {
	return func(yield func(rotation.Seat) bool) {
		for seat := range r.Ring.After(cursor) {
			if seat.Verdict == rotation.Eligible && slices.Contains(r.out, seat.Agent) {
				if seat.Verdict = rotation.Skipping; AgentHandle(seat.Agent) == r.excluded {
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
func (r sparing) Eligible(cursor rotation.Key) iter.Seq[rotation.Key] {
	return func(yield func(rotation.Key) bool) {
		for key := range r.Ring.Eligible(cursor) {
			if !slices.Contains(r.out, key.Agent) && !yield(key) {
				return
			}
		}
	}
}
