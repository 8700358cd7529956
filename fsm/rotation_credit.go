package fsm

import "cmp"

const (
	// MaxPendingTurns limits a member's pending skips, and their unused credited turns.
	MaxPendingTurns = 100

	// GrantLifeMs is how long credited turns are valid.
	GrantLifeMs = 31 * dayMs
)

// CreditTurns gives a member extra turns in one team, under any strategy. The member goes first for
// that many conversations that they are eligible for, within 31 days. Limits and quotas still
// apply, and the other members keep their order.
type CreditTurns struct {
	// The id of the team.
	Team TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent who gets the turns. They must be a member of the team.
	Agent AgentID `json:"agent" cbor:"2,keyasint"`
	// How many turns to add. The default is 1. A member can have up to 100 unused.
	Turns *uint32 `json:"turns" cbor:"3,keyasint,omitempty"`
	// Why the turns are credited, for the event history and the turns report. At most 200
	// characters. Do not include personal data about customers.
	Reason string `json:"reason" cbor:"4,keyasint,omitempty"`
}

// CancelCredits cancels a member's unused credited turns. Refunded turns are kept.
type CancelCredits struct {
	// The id of the team.
	Team TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent whose credited turns are cancelled.
	Agent AgentID `json:"agent" cbor:"2,keyasint"`
}

// Check implements Command.
func (c CreditTurns) Check() error {
	return SkipTurn{Team: c.Team, Agent: c.Agent, Reason: c.Reason, Turns: c.Turns}.Check()
}

// Check implements Command.
func (c CancelCredits) Check() error { return SkipTurn{Team: c.Team, Agent: c.Agent}.Check() }

func (c CreditTurns) apply(tx *Tx) (Result, error) {
	m, err := memberNamed(tx, c.Team, c.Agent)
	if err != nil {
		return Result{}, err
	}
	turns := valueOr(c.Turns, 1)
	if err := refuseMoreTurns(CreditedTurns(tx.State, m), turns); err != nil {
		return Result{}, err
	}
	credit := Credit{Team: m.Team, Agent: m.Agent, Seq: tx.Seq, ExpiresMs: tx.NowMs + GrantLifeMs, Granted: turns}
	tx.Credits.Put(credit)
	tx.Timers.Put(credit.timer())
	tx.emit(Record{Event: TurnsCredited, Team: m.Team, Agent: m.Agent, Telling: Telling{Reason: c.Reason, Turns: uint8(turns)}}, nil)
	return Result{Subject: Subject{NounTeam, uint64(m.Team)}}, nil
}

func (c CancelCredits) apply(tx *Tx) (Result, error) {
	m, err := memberNamed(tx, c.Team, c.Agent)
	if err != nil {
		return Result{}, err
	}
	turns := CreditedTurns(tx.State, m)
	if turns == 0 {
		return Result{}, reject(NotFound, "agent %q has no credited turns in team %q", c.Agent, c.Team)
	}
	for _, credit := range grantsOf(tx.State, m) {
		dropCredit(tx, credit)
	}
	tx.emit(Record{Event: CreditCancelled, Team: m.Team, Agent: m.Agent, Telling: Telling{Turns: uint8(turns)}}, nil)
	return Result{Subject: Subject{NounTeam, uint64(m.Team)}}, nil
}

func (c CreditTurns) allowed(tx *Tx, by Agent) bool   { return SkipTurn{Team: c.Team}.allowed(tx, by) }
func (c CancelCredits) allowed(tx *Tx, by Agent) bool { return SkipTurn{Team: c.Team}.allowed(tx, by) }

func (c CreditTurns) target(s *State) Target   { return ResortRotation{c.Team}.target(s) }
func (c CancelCredits) target(s *State) Target { return ResortRotation{c.Team}.target(s) }

// refuseMoreTurns enforces MaxPendingTurns.
func refuseMoreTurns(pending, more uint32) error {
	var check checker
	if pending+more > MaxPendingTurns {
		check.add("/turns", "too_many", "%d turns are already pending, and the limit is %d; add fewer, or cancel the pending ones", pending, MaxPendingTurns)
	}
	return check.err()
}

// grantsOf returns the member's credits that a supervisor granted and that have turns left.
func grantsOf(s *State, m Member) (grants []Credit) {
	for at := range s.Credits.ofMember.From(earned{team: m.Team, agent: m.Agent}) {
		if at.team != m.Team || at.agent != m.Agent {
			break
		}
		if credit, _ := s.Credits.Get(creditKey{at.team, at.seq, at.agent}); credit.Granted > 0 {
			grants = append(grants, credit)
		}
	}
	return grants
}

// CreditedTurns returns the member's unused credited turns.
func CreditedTurns(s *State, m Member) (turns uint32) {
	for _, credit := range grantsOf(s, m) {
		turns += credit.Granted
	}
	return turns
}

// Turns returns how many times the credit still lets its member go first.
func (c Credit) Turns() uint32 { return cmp.Or(c.Granted, 1) }

func dropCredit(tx *Tx, credit Credit) {
	tx.Timers.Delete(credit.timer())
	tx.Credits.Delete(credit.key())
}
