package fsm

import (
	"encoding/binary"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// A Rate limits the automatic assignments to each member of a team, within a sliding window or, as
// a quota, per calendar period. The zero value means no limit.
type Rate struct {
	Limit    uint32       `cbor:"1,keyasint,omitempty"` // default for all members; 0: no limit
	WindowMs int64        `cbor:"2,keyasint,omitempty"`
	Period   Period       `cbor:"110,keyasint,omitempty" since:"8"` // replaces WindowMs
	Agents   []AgentLimit `cbor:"111,keyasint,omitempty" since:"8"` // overrides of Limit, as in Capacity
}

// Of returns the agent's limit, or 0 for no limit.
func (r Rate) Of(agent AgentHandle) uint32 {
	if len(r.Agents) == 0 {
		return r.Limit
	}
	return Capacity{r.Limit, r.Agents}.Of(agent)
}

// Limits reports whether any member has a limit.
func (r Rate) Limits() bool { return r.Limit > 0 || len(r.Agents) > 0 }

// charged returns the times of m's assignments that count towards the team's rate limit now.
func (m Member) charged(s *State, team Team) given {
	if team.Rate.Period == 0 {
		return givenSince(m.Given, s.NowMs-team.Rate.WindowMs)
	}
	fromMs, _ := team.Zone.Span(team.Rate.Period, s.NowMs)
	return givenSince(m.Given, fromMs-1)
}

// RateUsed returns how many of m's assignments count towards the team's rate limit now.
func RateUsed(s *State, team Team, m Member) uint32 {
	return uint32(len(m.charged(s, team)) / givenBytes)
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
	limit := team.Rate.Of(row.Agent)
	if limit == 0 {
		row.Given = ""
		return
	}
	row.Given = row.charged(tx.State, team)
	if over := len(row.Given)/givenBytes - int(limit); over >= 0 {
		if row.RateMs = givenAt(row.Given, over) + team.Rate.WindowMs; team.Rate.Period != 0 {
			_, row.RateMs = team.Zone.Span(team.Rate.Period, tx.NowMs)
		}
		tx.Timers.Put(row.rateTimer())
	}
}

// rated reports whether the member has reached the team's rate limit.
func (m Member) rated(s *State, team Team) bool {
	limit := team.Rate.Of(m.Agent)
	return limit > 0 && RateUsed(s, team, m) >= limit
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
	limit := team.Rate.Of(to)
	if !member || limit == 0 {
		return
	}
	m.Given = givenAlso(m.charged(tx.State, team), tx.NowMs)
	tx.Members.Put(m)
	if len(m.Given)/givenBytes >= int(limit) {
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
	takeFromTotal(tx, rec)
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
	if team.Rate.Period != 0 {
		renewQuotas(tx, team)
		return
	}
	agent, _ := tx.Agents.Get(handle)
	if rejudge(tx, team, m, agent) {
		serveOnTimer(tx, team, handle, WindowPassed)
	}
	ownerReturns(tx, handle, WindowPassed)
}

// renewQuotas lifts all limits that have ended in a team, and in the teams that compete for the same
// agents, before it serves any queue. Otherwise the member whose timer fires first would get all the
// work that waited for the new period.
func renewQuotas(tx *Tx, own Team) {
	due := func(m Member) bool { return m.RateMs != 0 && m.RateMs <= tx.NowMs }
	teams, agents := []TeamHandle{own.Handle}, []AgentHandle(nil)
	for i := 0; i < len(teams); i++ {
		team, _ := tx.Teams.Get(teams[i])
		for _, m := range tx.MembersOf(team.Handle) {
			if !due(m) {
				continue
			}
			agent, _ := tx.Agents.Get(m.Agent)
			m.watchRate(tx, team)
			tx.Members.Put(m)
			rejudge(tx, team, m, agent)
			agents = append(agents, m.Agent)
			for handle := range tx.Members.TeamsOf(m.Agent) {
				if other, _ := tx.Members.Of(handle, m.Agent); due(other) && !slices.Contains(teams, handle) {
					teams = append(teams, handle)
				}
			}
		}
	}
	for _, handle := range teams {
		team, _ := tx.Teams.Get(handle)
		serve(tx, team, WindowPassed)
	}
	for _, agent := range agents {
		ownerReturns(tx, agent, WindowPassed)
	}
}

// Automatic reports whether a decision counts as an automatic assignment. Assignments to a bot,
// and those caused by changing a contact's owner, do not.
func (d Decision) Automatic() bool {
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
