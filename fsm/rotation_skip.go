package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// SkipTurn makes a member skip their next turns in one team, under any strategy. Each turn goes to
// the next member. A skip stays pending while the member is not eligible. If no one else can
// take the conversation, the member gets it anyway and the skip stays pending.
type SkipTurn struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent who skips a turn. They must be a member of the team.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
	// Why the turn is skipped, for the event history and the turns report. At most 200 characters.
	Reason string `json:"reason" cbor:"3,keyasint,omitempty"`
	// How many turns to add to the member's pending skips, which can total 100. If omitted, the
	// member skips one turn unless a skip is already pending.
	Turns *uint32 `json:"turns" cbor:"110,keyasint,omitempty" since:"8"`
}

// UnskipTurn cancels a member's pending skips.
type UnskipTurn struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent whose skip is cancelled.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// Validate implements Command.
func (c SkipTurn) Validate() error {
	var check store.Validator
	check.CheckID("/team", string(c.Team))
	check.CheckID("/agent", string(c.Agent))
	check.CheckText("/reason", c.Reason, store.MaxReasonRunes)
	if n := c.Turns; n != nil && (*n < 1 || *n > MaxPendingTurns) {
		check.Add("/turns", "out_of_range", "%d is out of range; it must be from 1 to %d", *n, MaxPendingTurns)
	}
	return check.Err()
}

// Validate implements Command.
func (c UnskipTurn) Validate() error { return SkipTurn{Team: c.Team, Agent: c.Agent}.Validate() }

func (c SkipTurn) apply(tx *Tx) (store.Result, error) {
	m, err := tx.findMember(c.Team, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	more := store.ValueOr(c.Turns, 0)
	if err := rejectAtPendingTurnLimit(m.PendingSkips(), more); err != nil {
		return store.Result{}, err
	}
	if pending := max(m.PendingSkips()+more, 1); pending != m.PendingSkips() {
		m.SetSkips(pending)
		tx.Members.Put(m)
		tx.emit(store.Record{Event: store.SkipPlanned, Team: m.Team, Agent: m.Agent, EventDetails: store.EventDetails{Reason: c.Reason, Turns: uint8(more)}}, nil)
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(m.Team)}}, nil
}

func (c UnskipTurn) apply(tx *Tx) (store.Result, error) {
	m, err := tx.findMember(c.Team, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	if !m.Skips {
		return store.Result{}, store.Reject(store.NotFound, "agent %q has no pending skip in team %q", c.Agent, c.Team)
	}
	notified := store.Record{Event: store.SkipCancelled, Team: m.Team, Agent: m.Agent}
	if m.MoreSkips > 0 {
		notified.Turns = uint8(m.PendingSkips())
	}
	m.SetSkips(0)
	tx.Members.Put(m)
	tx.emit(notified, nil)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(m.Team)}}, nil
}

func (tx *Tx) findMember(teamID store.TeamID, agentID store.AgentID) (store.Member, error) {
	team, agent, err := tx.findTeamAndAgent(teamID, agentID)
	if err != nil {
		return store.Member{}, err
	}
	m, member := tx.Members.Lookup(team.Handle, agent.Handle)
	if !member {
		return m, store.Reject(store.NotAMember, "agent %q is not in team %q", agent.ID, team.ID)
	}
	return m, nil
}

// Only a supervisor of the team can skip a turn.
func (c SkipTurn) isAllowed(tx *Tx, by store.Agent) bool {
	team, _ := tx.Teams.ByID(c.Team)
	return store.SupervisesTeam(team, by)
}

func (c UnskipTurn) isAllowed(tx *Tx, by store.Agent) bool {
	return SkipTurn{Team: c.Team}.isAllowed(tx, by)
}

func (c SkipTurn) target(s *store.State) Target   { return ResortRotation{c.Team}.target(s) }
func (c UnskipTurn) target(s *store.State) Target { return ResortRotation{c.Team}.target(s) }

// pickAfterPlannedSkips passes the turn on until it reaches a member who is not skipping. If there is none,
// the first choice stands.
func pickAfterPlannedSkips(s *store.State, team store.Team, c *store.Conversation, excluded store.AgentHandle, first turnPick) turnPick {
	skips := func(agent uint32) bool {
		m, _ := s.Members.Lookup(team.Handle, store.AgentHandle(agent))
		return m.Skips
	}
	taken, skipped := store.ApplyPlannedSkips(first, func(ch turnPick) rotation.Turn { return ch.Turn }, skips,
		func(out []uint32) turnPick { return pickNextSkipping(s, team, c, excluded, out) })
	taken.skipped = skipped
	return taken
}

// wasSkipIgnored reports whether the chosen member was due to skip, but no one else could take the
// turn.
func (ch turnPick) wasSkipIgnored() bool { return len(ch.skipped) > 0 && ch.skipped[0].Next == ch.Next }

// consumeSkips clears the skips that ch used up. A skipped turn counts as taken: it spends the
// member's credit, or raises their level and moves them to the end of a least-recently-assigned ring.
// A skip in vain stays pending, except before feature.IgnoredSkipStaysPending.
func (tx *Tx) consumeSkips(team store.Team, ch turnPick) {
	skipIgnored := ch.wasSkipIgnored()
	if skipIgnored && tx.Has(feature.IgnoredSkipStaysPending) {
		return
	}
	for _, skipped := range ch.skipped {
		m, _ := tx.Members.Lookup(team.Handle, store.AgentHandle(skipped.Next.Agent))
		m.SetSkips(uint32(m.MoreSkips))
		switch {
		case skipIgnored:
			tx.Members.Put(m)
			continue
		case skipped.credit.Seq != 0:
			tx.Members.Put(m)
			tx.spendCredit(skipped.credit)
		default:
			if m = withTurnCounted(tx.State, team, m); store.TurnMovesMember(team, skipped.cursor) {
				m.Rank = turnRank(tx.Seq, afterJoins+tx.records)
			}
			tx.Members.Put(m)
		}
		tx.updateRingBalances(skipped)
	}
}
