package fsm

import (
	"encoding/binary"

	"github.com/fxamacker/cbor/v2"
)

// Bounds of a rate limit.
const (
	MaxRateLimit         = 1000
	MaxRateWindowSeconds = 7 * 24 * 3600
)

// A Rate limits the automatic assignments to each member of a team within a sliding window. The
// zero value means no limit.
type Rate struct {
	Limit    uint32 `cbor:"1,keyasint,omitempty"`
	WindowMs int64  `cbor:"2,keyasint,omitempty"`
}

// RateSettings is a limit on how many conversations are automatically assigned to each member
// within a sliding time window. Both fields are required; null means no rate limit.
type RateSettings struct {
	// The maximum number of automatic assignments per member within the window, from 1 to 1000.
	Limit uint32 `json:"limit" cbor:"1,keyasint"`
	// The length of the window in seconds, from 1 to 604800 (one week).
	WindowSeconds uint32 `json:"window_seconds" cbor:"2,keyasint"`
}

func (r *RateSettings) check(c *checker) {
	if r == nil {
		return
	}
	checkAtLeastOne(c, "/rate/limit", r.Limit, MaxRateLimit)
	checkAtLeastOne(c, "/rate/window_seconds", r.WindowSeconds, MaxRateWindowSeconds)
}

// checkAtLeastOne checks that n is from 1 to most. It reports 0 as a missing field.
func checkAtLeastOne(c *checker, pointer string, n, most uint32) {
	switch {
	case n == 0:
		c.add(pointer, "required", "a value from 1 to %d is required; omit rate for no rate limit", most)
	case n > most:
		c.add(pointer, "out_of_range", "%d is out of range; it must be from 1 to %d", n, most)
	}
}

func (r *RateSettings) resolve() Rate {
	if r == nil {
		return Rate{}
	}
	return Rate{Limit: r.Limit, WindowMs: int64(r.WindowSeconds) * 1000}
}

// given holds the times of a member's automatic assignments within the rate window, 8 bytes
// each, oldest first. It is a string so that rows are comparable.
type given = cbor.ByteString

const givenBytes = 8

func givenAt(g given, i int) (ms int64) {
	return int64(binary.BigEndian.Uint64([]byte(g[i*givenBytes : (i+1)*givenBytes])))
}

// givenSince returns the times after ms.
func givenSince(g given, ms int64) given {
	for len(g) > 0 && givenAt(g, 0) <= ms {
		g = g[givenBytes:]
	}
	return g
}

func givenAlso(g given, ms int64) given {
	return given(binary.BigEndian.AppendUint64([]byte(g), uint64(ms)))
}

// watchRate drops expired assignment times and resets the member's rate timer. The caller stores
// the row.
func (row *Member) watchRate(tx *Tx, team Team) {
	if row.RateMs != 0 {
		tx.Timers.Delete(row.rateTimer())
		row.RateMs = 0
	}
	if team.Rate.Limit == 0 {
		row.Given = ""
		return
	}
	row.Given = givenSince(row.Given, tx.NowMs-team.Rate.WindowMs)
	if over := len(row.Given)/givenBytes - int(team.Rate.Limit); over >= 0 {
		row.RateMs = givenAt(row.Given, over) + team.Rate.WindowMs
		tx.Timers.Put(row.rateTimer())
	}
}

// rated reports whether the member has reached the team's rate limit.
func (m Member) rated(s *State, team Team) bool {
	return team.Rate.Limit > 0 && len(givenSince(m.Given, s.NowMs-team.Rate.WindowMs))/givenBytes >= int(team.Rate.Limit)
}

func (m Member) rateTimer() Timer {
	return Timer{DueMs: m.RateMs, Kind: TimerRate, Team: m.Team, Agent: m.Agent}
}

// charge counts an automatic assignment against a member's rate limit.
func charge(tx *Tx, handle TeamHandle, to AgentHandle) {
	if tx.Teams.limited.Len() == 0 {
		return
	}
	team, _ := tx.Teams.Get(handle)
	m, member := tx.Members.Of(handle, to)
	if !member || team.Rate.Limit == 0 {
		return
	}
	m.Given = givenAlso(givenSince(m.Given, tx.NowMs-team.Rate.WindowMs), tx.NowMs)
	tx.Members.Put(m)
	if len(m.Given)/givenBytes >= int(team.Rate.Limit) {
		agent, _ := tx.Agents.Get(to)
		rejudge(tx, team, m, agent)
	}
}

// uncharge returns the rate allowance that a refunded decision used.
func uncharge(tx *Tx, rec Record) {
	d := rec.Decision
	if tx.Semantics < 6 || d.Assignee == d.Before {
		return
	}
	m, _ := tx.Members.Of(rec.Team, d.Assignee)
	for i := range len(m.Given) / givenBytes {
		if givenAt(m.Given, i) == rec.TimeMs {
			m.Given = m.Given[:i*givenBytes] + m.Given[(i+1)*givenBytes:]
			tx.Members.Put(m)
			tx.vacant = append(tx.vacant, vacancy{share{agent: m.Agent, team: m.Team}, TurnRefunded})
			return
		}
	}
}

// windowPassed re-evaluates a member after an assignment has left the rate window.
func windowPassed(tx *Tx, team Team, handle AgentHandle) {
	m, ok := tx.Members.Of(team.Handle, handle)
	if !ok {
		return
	}
	agent, _ := tx.Agents.Get(handle)
	if rejudge(tx, team, m, agent) {
		serveOnTimer(tx, team, handle, WindowPassed)
	}
	ownerReturns(tx, handle, WindowPassed)
}

// automatic reports whether a decision counts as an automatic assignment. Assignments to a bot,
// and those caused by changing a contact's owner, do not.
func (d Decision) automatic() bool {
	switch d.Kind {
	case DecidedRotation, DecidedLeastOpen, DecidedLastAssignee, DecidedDefaultAssignee, DecidedRule, DecidedFallback, DecidedOffer, DecidedEscalation, DecidedWriter, DecidedDeputy,
		DecidedAccountOwner:
		return true
	case DecidedOwner:
		return d.Trigger != ContactChanged
	default:
		return false
	}
}
