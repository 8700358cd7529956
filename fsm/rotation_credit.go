package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// CreditLifeMs is how long a return credit is valid, and how long a decision can be undone.
const CreditLifeMs = 24 * 3600 * 1000

// RefundLifeMs is how long a turn can be refunded, and how long the refund's credit is valid. Up to
// feature level 7, both are CreditLifeMs.
const RefundLifeMs = 30 * store.DayMs

// MaxRefunds limits the unused refunds of a team.
const MaxRefunds = 1000

// creditFor returns the oldest credit that lets a member go first for c in the cursor's ring.
func creditFor(s *store.State, team store.Team, c *store.Conversation, cursor store.Cursor, out []uint32) (store.TurnCredit, bool) {
	if s.Credits.Pending.Len() == 0 {
		return store.TurnCredit{}, false
	}
	return oldestCredit(s, team, c, cursor, out)
}

// oldestCredit is the slow path of creditFor. It is separate so that the common case, with no
// credits, allocates nothing.
func oldestCredit(s *store.State, team store.Team, c *store.Conversation, cursor store.Cursor, out []uint32) (store.TurnCredit, bool) {
	for credit := range s.Credits.UnspentOfTeam(cursor.Team) {
		m, seated := s.Members.Lookup(cursor.Team, credit.Agent)
		if seated && !slices.Contains(out, uint32(m.Agent)) && (m.Verdict == rotation.Eligible || c.PolicyOverride() != store.PolicyOverride{}) && credit.ExpiresMs >= s.NowMs && credit.AppliesTo(cursor) && isEligibleFor(s, team, c, credit.Agent) {
			if !s.Has(feature.RefundCreditNeedsRival) || credit.Seq == m.ReturnSeq || hasOtherEligibleMember(s, team, c, append(slices.Clip(out), uint32(m.Agent))) {
				return credit, true
			}
		}
	}
	return store.TurnCredit{}, false
}

// hasOtherEligibleMember reports whether a member who is not in out is eligible for c. Without one,
// going first gains nothing, so a refund or a supervisor's credit is kept for later.
func hasOtherEligibleMember(s *store.State, team store.Team, c *store.Conversation, out []uint32) bool {
	criteria := assigneeCriteriaOf(s, team.Handle, c)
	for key := range ringForConversation(s, team, c, criteria, s.Members.Ring(team.Handle)).Eligible(rotation.Key{}) {
		if !slices.Contains(out, key.Agent) {
			return true
		}
	}
	return false
}

// markMissedTurns marks the absent members who would have had the turn ch, if that earns them a credit
// on return. A ring without a moving cursor keeps an absent member's place, and so needs none.
func (tx *Tx) markMissedTurns(team store.Team, c *store.Conversation, ch turnPick) {
	if !tx.Has(feature.ReturnCreditNeedsMissedTurn) {
		return
	}
	if team.Rotation.OnReturn != store.GoNext || len(ch.Passed) == 0 ||
		lacksCursor(tx.State, ch.cursor) || store.TurnMovesMember(team, ch.cursor) {
		return
	}
	team = c.PolicyOverride().ApplyTo(team)
	ring, from := tx.State.RingOf(team, ch.cursor)
	criteria, score := assigneeCriteriaOf(tx.State, team.Handle, c), func(uint32) uint32 { return 0 }
	if team.Rotation.Strategy.PicksLowest() {
		score = tx.State.ScoreFunc(team, c.Inbox)
	}
	passed := ch.Passed
	if len(passed) == rotation.PassedOverLimit {
		passed = store.SeatsBefore(team, ring, from, ch.cursor.Slot, ch.Next)
	}
	for _, seat := range passed {
		m, _ := tx.Members.Lookup(team.Handle, store.AgentHandle(seat.Agent))
		if !m.Verdict.IsPresent() && !m.MissedTurn && criteria.allows(m.Agent) && score(seat.Agent) <= score(ch.Next.Agent) {
			m.MissedTurn = true
			tx.Members.Put(m)
		}
	}
}

// updateReturnCredit grants a credit to a member who has returned after missing a turn, if the team
// is set to, and revokes it if the member leaves again. before is the previous row, and row is not
// stored yet.
func (tx *Tx) updateReturnCredit(team store.Team, before, row store.Member) store.Member {
	could, can := before.Verdict.IsPresent(), row.Verdict.IsPresent()
	if could && !can || team.Rotation.OnReturn != store.GoNext {
		row = tx.dropReturnCredit(row)
	}
	missed := row.MissedTurn || !tx.Has(feature.ReturnCreditNeedsMissedTurn)
	if can && !could && missed && row.WasEligible && row.ReturnSeq == 0 && team.Rotation.OnReturn == store.GoNext {
		credit := store.TurnCredit{Team: row.Team, Agent: row.Agent, Seq: tx.Seq, ExpiresMs: tx.NowMs + CreditLifeMs}
		tx.Credits.Put(credit)
		tx.Timers.Put(credit.Timer())
		row.ReturnSeq = credit.Seq
	}
	row.WasEligible = row.WasEligible || can
	row.MissedTurn = row.MissedTurn && !can && team.Rotation.OnReturn == store.GoNext
	return row
}

func (tx *Tx) dropReturnCredit(row store.Member) store.Member {
	if credit, ok := tx.Credits.Get(store.CreditKey{Team: row.Team, Seq: row.ReturnSeq, Agent: row.Agent}); ok && row.ReturnSeq != 0 {
		tx.dropCredit(credit)
	}
	row.ReturnSeq = 0
	return row
}

// spendCredit uses up one turn of a credit.
func (tx *Tx) spendCredit(credit store.TurnCredit) {
	if credit.Granted > 0 {
		if credit.Granted--; credit.Granted == 0 {
			tx.dropCredit(credit)
		} else {
			tx.Credits.Put(credit)
		}
		return
	}
	if !credit.Decision.IsZero() {
		credit.Spent = true // kept until it expires
		tx.Credits.Put(credit)
		return
	}
	m, _ := tx.Members.Lookup(credit.Team, credit.Agent)
	if team, _ := tx.Teams.Get(credit.Team); tx.Has(feature.ReturnCreditCountsInTotal) {
		m = withTurnCounted(tx.State, team, m) // the missed turn has already lowered it
	}
	tx.Members.Put(tx.dropReturnCredit(m))
}

// expireCredit deletes an expired credit.
func (tx *Tx) expireCredit(key store.CreditKey) {
	credit, ok := tx.Credits.Get(key)
	if !ok {
		return
	}
	tx.Credits.Delete(key)
	if m, seated := tx.Members.Lookup(key.Team, key.Agent); seated && credit.Decision.IsZero() && credit.Granted == 0 {
		m.ReturnSeq = 0
		tx.Members.Put(m)
	}
}

// cancelMemberCredits cancels the credits of a member who leaves the team.
func (tx *Tx) cancelMemberCredits(m store.Member) {
	tx.dropReturnCredit(m)
	for {
		at, ok := tx.Credits.ByMember.Next(store.MemberCreditKey{Team: m.Team, Agent: m.Agent})
		if !ok || at.Team != m.Team || at.Agent != m.Agent {
			return
		}
		credit, _ := tx.Credits.Get(store.CreditKey{Team: at.Team, Seq: at.Seq, Agent: at.Agent})
		credit.Spent = true
		tx.Credits.Put(credit)
	}
}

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

// Validate implements Command.
func (c CreditTurns) Validate() error {
	return SkipTurn{Team: c.Team, Agent: c.Agent, Reason: c.Reason, Turns: c.Turns}.Validate()
}

// Validate implements Command.
func (c CancelCredits) Validate() error { return SkipTurn{Team: c.Team, Agent: c.Agent}.Validate() }

func (c CreditTurns) apply(tx *Tx) (store.Result, error) {
	m, err := tx.findMember(c.Team, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	turns := store.ValueOr(c.Turns, 1)
	if err := rejectAtPendingTurnLimit(CreditedTurns(tx.State, m), turns); err != nil {
		return store.Result{}, err
	}
	credit := store.TurnCredit{Team: m.Team, Agent: m.Agent, Seq: tx.Seq, ExpiresMs: tx.NowMs + GrantLifeMs, Granted: turns}
	tx.Credits.Put(credit)
	tx.Timers.Put(credit.Timer())
	tx.emit(store.Record{Event: store.TurnsCredited, Team: m.Team, Agent: m.Agent, EventDetails: store.EventDetails{Reason: c.Reason, Turns: uint8(turns)}}, nil)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(m.Team)}}, nil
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
	tx.emit(store.Record{Event: store.CreditCancelled, Team: m.Team, Agent: m.Agent, EventDetails: store.EventDetails{Turns: uint8(turns)}}, nil)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(m.Team)}}, nil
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
	var check store.Validator
	if pending+more > MaxPendingTurns {
		check.Add("/turns", "too_many", "%d turns are already pending, and the limit is %d; add fewer, or cancel the pending ones", pending, MaxPendingTurns)
	}
	return check.Err()
}

// grantedCreditsOf returns the member's credits that a supervisor granted and that have turns left.
func grantedCreditsOf(s *store.State, m store.Member) (grants []store.TurnCredit) {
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

func (tx *Tx) dropCredit(credit store.TurnCredit) {
	tx.Timers.Delete(credit.Timer())
	tx.Credits.Delete(credit.Key())
}
