package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// The fewest_given strategy evens out members' totals over a calendar period. Each member has a
// level, which rises with every assignment that counts and with every skipped turn. The eligible
// member with the lowest level is next, and the ring breaks ties. A turn taken on a credit leaves
// the level alone, or the strategy would take the credit back.
//
// Invariant: no member's level is more than the team's catch-up limit below the highest. A member
// who was absent or has just joined is therefore owed at most that many turns.

// Bounds and default of max_catch_up.
const (
	DefaultCatchUp = 5
	MaxCatchUp     = 1000
)

// Totals holds the settings of the fewest_given strategy. The zero value is the default.
type Totals struct {
	Per          Period `cbor:"1,keyasint,omitempty"` // 0: a month
	IgnoreManual bool   `cbor:"2,keyasint,omitempty"`
	IgnoreOwned  bool   `cbor:"3,keyasint,omitempty"`
	CatchUp      uint16 `cbor:"4,keyasint,omitempty"` // 0: DefaultCatchUp
}

// Period returns the period over which totals are evened out.
func (t Totals) Period() Period { return cmp.Or(t.Per, PeriodMonth) }

// MaxCatchUp returns how many turns a member can be owed.
func (t Totals) MaxCatchUp() uint32 { return uint32(cmp.Or(t.CatchUp, DefaultCatchUp)) }

// Counts reports whether a decision that gives a conversation a new assignee adds to their total.
func (t Totals) Counts(d *Decision) bool {
	switch d.Kind {
	case DecidedOwner, DecidedAccountOwner, DecidedLastAssignee:
		return !t.IgnoreOwned
	case DecidedManual, DecidedClaim, DecidedTransfer:
		return !t.IgnoreManual
	default:
		return d.Automatic()
	}
}

func (r *RotationSettings) checkTotals(c *checker) {
	c.oneOf("/rotation/period", r.Period, periods[1:]...)
	if n := r.MaxCatchUp; n != nil && (*n < 1 || *n > MaxCatchUp) {
		c.add("/rotation/max_catch_up", "out_of_range", "%d is out of range; it must be from 1 to %d", *n, MaxCatchUp)
	}
}

// plain returns the settings without the fields of fewest_given that hold their defaults.
func (r *RotationSettings) plain() *RotationSettings {
	if r == nil {
		return nil
	}
	p := *r
	if p.Period == PeriodMonth.String() {
		p.Period = ""
	}
	if p.CountManual != nil && *p.CountManual {
		p.CountManual = nil
	}
	if p.CountOwned != nil && *p.CountOwned {
		p.CountOwned = nil
	}
	if valueOr(p.MaxCatchUp, 0) == DefaultCatchUp {
		p.MaxCatchUp = nil
	}
	return &p
}

func (r *RotationSettings) totals() Totals {
	p := r.plain()
	return Totals{periodNamed(p.Period), p.CountManual != nil, p.CountOwned != nil, uint16(valueOr(p.MaxCatchUp, 0))}
}

// A Total is a member's count for the period that starts at FromMs. It is void in any other period.
type Total struct {
	FromMs int64  `cbor:"1,keyasint"`
	Count  uint32 `cbor:"2,keyasint,omitempty"` // assignments that count, less refunds; for display
	Level  uint32 `cbor:"3,keyasint,omitempty"` // before the catch-up limit is applied
}

// A scoreboard reads the totals of a team's members in the current period.
type scoreboard struct {
	fromMs int64
	floor  uint32 // the lowest level that the catch-up limit allows
}

func scoreboardOf(s *State, team Team) (b scoreboard) {
	b.fromMs, _ = team.Zone.Span(team.Rotation.Totals.Period(), s.NowMs)
	limit := team.Rotation.Totals.MaxCatchUp()
	for m := range s.Members.From(memberKey{team: team.Handle}) {
		if m.Team != team.Handle {
			break
		}
		if m.Total.FromMs == b.fromMs && m.Total.Level > limit {
			b.floor = max(b.floor, m.Total.Level-limit)
		}
	}
	return b
}

func (b scoreboard) of(m Member) Total {
	if m.Total.FromMs != b.fromMs {
		m.Total = Total{FromMs: b.fromMs}
	}
	m.Total.Level = max(m.Total.Level, b.floor)
	return m.Total
}

// levelsOf returns a function that gives a member's level.
func levelsOf(s *State, team Team) func(agent uint32) uint32 {
	board, handle := scoreboardOf(s, team), team.Handle
	return func(agent uint32) uint32 {
		m, _ := s.Members.Of(handle, AgentHandle(agent))
		return board.of(m).Level
	}
}

// PeriodTotal returns the assignments that count towards m's total in the current period. It
// reports false unless the team uses fewest_given.
func PeriodTotal(s *State, team Team, m Member) (uint32, bool) {
	if team.Rotation.Strategy != FewestGiven {
		return 0, false
	}
	fromMs, _ := team.Zone.Span(team.Rotation.Totals.Period(), s.NowMs)
	return scoreboard{fromMs: fromMs}.of(m).Count, true
}

// addToTotal counts a decision that gave a conversation of a team to a new assignee.
func addToTotal(tx *Tx, handle TeamHandle, d *Decision) {
	if tx.Teams.limited.Len() == 0 {
		return
	}
	team, _ := tx.Teams.Get(handle)
	if team.Rotation.Strategy != FewestGiven || !team.Rotation.Totals.Counts(d) {
		return
	}
	m, member := tx.Members.Of(handle, d.Assignee)
	if !member {
		return
	}
	m.Total = scoreboardOf(tx.State, team).of(m)
	m.Total.Count++
	if offer, _ := tx.Offers.Get(tx.offer); !d.WentFirst() && (d.Kind != DecidedOffer || offer.Credit == 0) {
		m.Total.Level++
	}
	tx.Members.Put(m)
}

// takeFromTotal removes a refunded turn from the displayed total. The refund's credit makes up for
// its level.
func takeFromTotal(tx *Tx, rec Record) {
	m, _ := tx.Members.Of(rec.Team, rec.Decision.Assignee)
	if m.Total.Count > 0 && rec.TimeMs >= m.Total.FromMs && m.Agent != rec.Decision.Before {
		m.Total.Count--
		tx.Members.Put(m)
	}
}

// WentFirst reports whether the turn was taken on a credit, out of ring order.
func (d *Decision) WentFirst() bool {
	return slices.ContainsFunc(d.Notes, func(n Note) bool {
		return n == WentFirstRefunded || n == WentFirstReturned || n == WentFirstCredited
	})
}

// byTotals marks a choice as made by fewest_given, in which eligible members are skipped for their
// level and not for their load.
func (ch *choice) byTotals() {
	ch.evens = true
	for i := range ch.Passed {
		if ch.Passed[i].Verdict == rotation.Busier {
			ch.Passed[i].Verdict = rotation.Ahead
		}
	}
	for i := range ch.Counts {
		if ch.Counts[i].Verdict == rotation.Busier {
			ch.Counts[i].Verdict = rotation.Ahead
		}
	}
	slices.SortFunc(ch.Counts, func(a, b rotation.Count) int { return cmp.Compare(a.Verdict, b.Verdict) })
}
