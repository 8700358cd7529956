package fsm

import "github.com/rondohq/rondo/fsm/store"

const (
	// MaxPendingTurns limits a member's pending skips, and their unused credited turns.
	MaxPendingTurns = 100

	// GrantLifeMs is how long credited turns are valid.
	GrantLifeMs = 31 * store.DayMs
)

// CreditTurns gives a member extra turns in one team, under any strategy. The member goes first for
// that many conversations that they and another member are eligible for, within 31 days. Limits and
// quotas still apply, and the other members keep their order.
type CreditTurns struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent who gets the turns. They must be a member of the team.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
	// How many turns to add. The default is 1. A member can have up to 100 unused.
	Turns *uint32 `json:"turns" cbor:"3,keyasint,omitempty"`
	// Why the turns are credited, for the event history and the turns report. At most 200
	// characters. Do not include personal data about customers.
	Reason string `json:"reason" cbor:"4,keyasint,omitempty"`
}

// CancelCredits cancels a member's unused credited turns. Refunded turns are kept.
type CancelCredits struct {
	// The id of the team.
	Team store.TeamID `json:"team" cbor:"1,keyasint"`
	// The id of the agent whose credited turns are cancelled.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// Check implements Command.
func (c CreditTurns) Check() error {
	return SkipTurn{Team: c.Team, Agent: c.Agent, Reason: c.Reason, Turns: c.Turns}.Check()
}

// Check implements Command.
func (c CancelCredits) Check() error { return SkipTurn{Team: c.Team, Agent: c.Agent}.Check() }

func (c CreditTurns) apply(tx *Tx) (store.Result, error) {
	m, err := tx.findMember(c.Team, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	turns := store.ValueOr(c.Turns, 1)
	if err := rejectAtPendingTurnLimit(CreditedTurns(tx.State, m), turns); err != nil {
		return store.Result{}, err
	}
	credit := store.Credit{Team: m.Team, Agent: m.Agent, Seq: tx.Seq, ExpiresMs: tx.NowMs + GrantLifeMs, Granted: turns}
	tx.Credits.Put(credit)
	tx.Timers.Put(credit.Timer())
	tx.emit(store.Record{Event: store.TurnsCredited, Team: m.Team, Agent: m.Agent, Telling: store.Telling{Reason: c.Reason, Turns: uint8(turns)}}, nil)
	return store.Result{Subject: store.Subject{Noun: store.NounTeam, Handle: uint64(m.Team)}}, nil
}

func (c CancelCredits) apply(tx *Tx) (store.Result, error) {
	m, err := tx.findMember(c.Team, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	turns := CreditedTurns(tx.State, m)
	if turns == 0 {
		return store.Result{}, store.Reject(store.NotFound, "agent %q has no credited turns in team %q", c.Agent, c.Team)
	}
	for _, credit := range grantedCreditsOf(tx.State, m) {
		tx.dropCredit(credit)
	}
	tx.emit(store.Record{Event: store.CreditCancelled, Team: m.Team, Agent: m.Agent, Telling: store.Telling{Turns: uint8(turns)}}, nil)
	return store.Result{Subject: store.Subject{Noun: store.NounTeam, Handle: uint64(m.Team)}}, nil
}

func (c CreditTurns) isAllowed(tx *Tx, by store.Agent) bool {
	return SkipTurn{Team: c.Team}.isAllowed(tx, by)
}
func (c CancelCredits) isAllowed(tx *Tx, by store.Agent) bool {
	return SkipTurn{Team: c.Team}.isAllowed(tx, by)
}

func (c CreditTurns) target(s *store.State) Target   { return ResortRotation{c.Team}.target(s) }
func (c CancelCredits) target(s *store.State) Target { return ResortRotation{c.Team}.target(s) }

// rejectAtPendingTurnLimit enforces MaxPendingTurns.
func rejectAtPendingTurnLimit(pending, more uint32) error {
	var check store.Checker
	if pending+more > MaxPendingTurns {
		check.Add("/turns", "too_many", "%d turns are already pending, and the limit is %d; add fewer, or cancel the pending ones", pending, MaxPendingTurns)
	}
	return check.Err()
}

// grantedCreditsOf returns the member's credits that a supervisor granted and that have turns left.
func grantedCreditsOf(s *store.State, m store.Member) (grants []store.Credit) {
	for at := range s.Credits.ByMember.From(store.MemberCreditKey{Team: m.Team, Agent: m.Agent}) {
		if at.Team != m.Team || at.Agent != m.Agent {
			break
		}
		if credit, _ := s.Credits.Get(store.CreditKey{Team: at.Team, Seq: at.Seq, Agent: at.Agent}); credit.Granted > 0 {
			grants = append(grants, credit)
		}
	}
	return grants
}

// CreditedTurns returns the member's unused credited turns.
func CreditedTurns(s *store.State, m store.Member) (turns uint32) {
	for _, credit := range grantedCreditsOf(s, m) {
		turns += credit.Granted
	}
	return turns
}

func (tx *Tx) dropCredit(credit store.Credit) {
	tx.Timers.Delete(credit.Timer())
	tx.Credits.Delete(credit.Key())
}
