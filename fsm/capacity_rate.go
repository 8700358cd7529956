package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// resetRateTimer drops expired assignment times and resets the member's rate timer. The caller stores
// the row.
func (tx *Tx) resetRateTimer(row *store.Member, team store.Team) {
	if row.RateMs != 0 {
		tx.Timers.Delete(row.RateTimer())
		row.RateMs = 0
	}
	limit := team.Rate.LimitFor(row.Agent)
	if limit == 0 {
		row.SetAssignmentTimes("")
		return
	}
	row.SetAssignmentTimes(row.RateLimitedAssignments(tx.State, team))
	if over := len(row.AssignmentTimes)/store.AssignmentTimeBytes - int(limit); over >= 0 {
		if row.RateMs = store.AssignmentTimeAt(row.AssignmentTimes, over) + team.Rate.WindowMs; team.Rate.Period != 0 {
			_, row.RateMs = team.Zone.PeriodBounds(team.Rate.Period, tx.NowMs)
		}
		tx.Timers.Put(row.RateTimer())
	}
}

// chargeRateLimit counts an automatic assignment against a member's rate limit.
func (tx *Tx) chargeRateLimit(handle store.TeamHandle, to store.AgentHandle, decision store.RecordID) {
	if tx.Teams.Limited.Len() == 0 {
		return
	}
	team, _ := tx.Teams.Get(handle)
	m, member := tx.Members.Lookup(handle, to)
	limit := team.Rate.LimitFor(to)
	if !member || limit == 0 {
		return
	}
	if !tx.Has(feature.RefundsByDecision) {
		decision = store.RecordID{}
	}
	m.SetAssignmentTimes(m.RateLimitedAssignments(tx.State, team))
	m.AddRateCharge(tx.NowMs, decision)
	tx.Members.Put(m)
	if len(m.AssignmentTimes)/store.AssignmentTimeBytes >= int(limit) {
		agent, _ := tx.Agents.Get(to)
		tx.updateEligibility(team, m, agent)
	}
}

// refundRateLimit returns the rate allowance that a refunded decision used.
func (tx *Tx) refundRateLimit(rec store.Record) {
	d := rec.Decision
	if !tx.Has(feature.RefundReturnsQuota) || d.Assignee == d.PreviousAssignee {
		return
	}
	tx.subtractFromTotal(rec)
	m, _ := tx.Members.Lookup(rec.Team, d.Assignee)
	if refunded, charged := m.WithoutRateCharge(&rec); charged {
		tx.Members.Put(refunded)
		tx.legacyServeAfterRefund(refunded)
	}
}

// wasRateCharged reports whether a refunded turn counted towards a rate limit.
func wasRateCharged(s *store.State, turn *store.Record) bool {
	if !s.Has(feature.RefundsByDecision) {
		team, _ := s.Teams.Get(turn.Team)
		return team.Rate.HasLimits() && turn.Decision.Assignee != turn.Decision.PreviousAssignee
	}
	m, _ := s.Members.Lookup(turn.Team, turn.Decision.Assignee)
	_, charged := m.WithoutRateCharge(turn)
	return charged
}

// handleRateWindowEnd re-evaluates a member after an assignment has left the rate window.
func (tx *Tx) handleRateWindowEnd(t store.Timer) {
	if _, ok := tx.Members.Lookup(t.Team, t.Agent); !ok {
		return
	}
	if team := tx.timerTeam(t); team.Rate.Period != 0 {
		tx.liftExpiredRateLimits(team)
		return
	}
	tx.recheckMember(t, store.RateWindowPassed)
}

// liftExpiredRateLimits lifts all limits that have ended in a team, and in the teams that compete for the same
// agents, before it serves any queue. Otherwise the member whose timer fires first would get all the
// work that waited for the new period.
func (tx *Tx) liftExpiredRateLimits(own store.Team) {
	due := func(m store.Member) bool { return m.RateMs != 0 && m.RateMs <= tx.NowMs }
	teams, agents := []store.TeamHandle{own.Handle}, []store.AgentHandle(nil)
	for i := 0; i < len(teams); i++ {
		team, _ := tx.Teams.Get(teams[i])
		for _, m := range tx.MembersOf(team.Handle) {
			if !due(m) {
				continue
			}
			agent, _ := tx.Agents.Get(m.Agent)
			tx.resetRateTimer(&m, team)
			tx.Members.Put(m)
			tx.updateEligibility(team, m, agent)
			agents = append(agents, m.Agent)
			for handle := range tx.Members.TeamsOf(m.Agent) {
				if other, _ := tx.Members.Lookup(handle, m.Agent); due(other) && !slices.Contains(teams, handle) {
					teams = append(teams, handle)
				}
			}
		}
	}
	for _, handle := range teams {
		team, _ := tx.Teams.Get(handle)
		tx.serveQueue(team, store.RateWindowPassed)
	}
	for _, agent := range agents {
		tx.serveReservations(agent, store.RateWindowPassed)
	}
}

// Bounds of a rate limit.
const (
	MaxRateLimit         = 1000
	MaxRateWindowSeconds = 31 * 24 * 3600

	shortWindowSeconds = 7 * 24 * 3600 // the longest window up to feature level 7
)

// RateSettings is a limit on how many conversations and leads are automatically assigned to each
// member, either within a sliding time window or, as a quota, per calendar period. Set exactly one
// of `window_seconds` and `period`. Null means no limit.
type RateSettings struct {
	// The maximum number of automatic assignments per member, from 1 to 1000. Required unless
	// `agents` is set, in which case omitting it leaves the other members without a limit.
	Limit uint32 `json:"limit" cbor:"1,keyasint"`
	// The length of the sliding window in seconds, from 1 to 2678400 (31 days).
	WindowSeconds uint32 `json:"window_seconds" cbor:"2,keyasint"`
	// The calendar period of a quota, in the team's `time_zone`: `day`, `week` (from Monday) or
	// `month`.
	Period string `json:"period" cbor:"110,keyasint,omitempty" since:"8"`
	// Limits for individual agents, by agent id, that override `limit`. Each is from 1 to 1000.
	Agents map[store.AgentID]uint32 `json:"agents" cbor:"111,keyasint,omitempty" since:"8"`

	// LongWindow makes a window beyond shortWindowSeconds require feature level 8.
	LongWindow bool `json:"-" cbor:"112,keyasint,omitempty" since:"8"`
}

func (r *RateSettings) check(c *store.Validator) {
	if r == nil {
		return
	}
	if r.Limit != 0 || len(r.Agents) == 0 {
		checkAtLeastOne(c, "/rate/limit", r.Limit, MaxRateLimit)
	}
	c.CheckOneOf("/rate/period", r.Period, store.PeriodNames[1:]...)
	switch {
	case r.Period == "":
		checkAtLeastOne(c, "/rate/window_seconds", r.WindowSeconds, MaxRateWindowSeconds)
	case r.WindowSeconds != 0:
		c.Add("/rate/period", "ambiguous", "a rate has either a period or a sliding window; set period or window_seconds to null")
	}
	checkAgentLimits(c, "/rate/agents", r.Agents, MaxRateLimit)
}

// checkAtLeastOne checks that n is from 1 to limit. It reports 0 as a missing field.
func checkAtLeastOne(c *store.Validator, pointer string, n, limit uint32) {
	switch {
	case n == 0:
		c.Add(pointer, "required", "a value from 1 to %d is required; omit rate for no rate limit", limit)
	case n > limit:
		c.Add(pointer, "out_of_range", "%d is out of range; it must be from 1 to %d", n, limit)
	}
}

// withoutDefaults returns the settings with LongWindow derived from the window.
func (r *RateSettings) withoutDefaults() *RateSettings {
	if r == nil {
		return nil
	}
	marked := *r
	marked.LongWindow = r.WindowSeconds > shortWindowSeconds
	return &marked
}

// resolve converts the settings to a Rate and reports unknown agents to c.
func (r *RateSettings) resolve(s *store.State, c *store.Validator) store.RateLimit {
	if r == nil {
		return store.RateLimit{}
	}
	return store.RateLimit{Limit: r.Limit, WindowMs: int64(r.WindowSeconds) * 1000, Period: store.ParsePeriod(r.Period),
		Agents: resolveAgentLimits(s, c, "/rate/agents", r.Agents)}
}
