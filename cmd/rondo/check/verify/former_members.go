package verify

import "slices"

// From feature level 10, a return earns a credit only after a missed turn, and a member who leaves
// a team and rejoins it continues with their counts.

// formerMemberRetentionMs is how long a member's counts are kept after they leave.
const formerMemberRetentionMs = 31 * 24 * 3600 * 1000

// A formerMember is a member as they were when they left.
type formerMember struct {
	*member
	leftMs int64
	burst  int // the team's drain_burst at that time
}

type baselineAbsence struct {
	baselineMember
	Team   string
	LeftMs int64 `json:"left_ms"`
	FromMs int64 `json:"from_ms"`
	Level  int
	Debits int
}

// leaveTeam follows m out of a team whose configuration was config.
func (v *Verifier) leaveTeam(m *member, config *TeamConfig) {
	m.teams = slices.DeleteFunc(m.teams, func(other *member) bool { return other == m })
	m.team.dropCredits(func(c credit) bool { return c.member == m })
	if v.has(formerMembersKeepCounts) {
		m.rateCharges = slices.DeleteFunc(m.rateCharges, func(c rateCharge) bool { return c.ms < config.rateWindowStart(v.nowMs) })
		m.team.former[m.id] = formerMember{m, v.nowMs, config.Rotation.DrainBurst}
	}
}

// joinTeam returns a new member of t, with the counts that they had if they left recently. joined is
// false if the history only now reveals a member who has been there.
func (v *Verifier) joinTeam(t *team, id string, joined bool) *member {
	m := &member{agent: v.agent(id), team: t, fullHistory: joined && (!v.has(formerMembersKeepCounts) || t.ringKnown || v.nowMs > t.seenMs+formerMemberRetentionMs)}
	m.joinedAt = v.last.Data.Number
	m.teams = append(m.teams, m)
	if previous, found := t.former[id]; found && v.nowMs < previous.leftMs+formerMemberRetentionMs {
		m.fullHistory, m.skips, m.total, m.drainState = previous.fullHistory, previous.skips, previous.total, previous.drainState
		if t.config.Rate.limitFor(id) > 0 {
			m.rateCharges = previous.rateCharges
		}
		if m.draining && previous.burst > 0 {
			t.burst = min(t.burst, previous.burst)
		}
	}
	delete(t.former, id)
	return m
}

// currentAndFormerMembers returns the current and the former members, in no particular order.
func (t *team) currentAndFormerMembers() []*member {
	members := slices.Clone(t.ring)
	for _, previous := range t.former {
		members = append(members, previous.member)
	}
	return members
}

// markMissedTurns marks the absent members who would have had the turn p.
func (x *turnCheck) markMissedTurns(p pickResult) {
	if !x.has(returnCreditNeedsMissedTurn) || x.t.config.Rotation.OnReturn != "next" || x.shared || x.t.reordersOnTurn(x.key) {
		return
	}
	totals := x.totalsForTurn()
	for _, s := range p.passed {
		if eligible := x.memberEligibility(s.member); !s.present && (eligible.certain|eligible.unknown)&(skipRequirement|skipNoAccess) == 0 && x.compareLoad(s.member, p.member, totals) <= 0 {
			s.missedTurn = s.missedTurn || x.uncheckable != missingStart // otherwise the loads or totals may be wrong
		}
	}
}

// hasOtherEligibleMember reports whether a member other than m is eligible. Where the events allow either answer,
// the decision's notes settle it.
func (x *turnCheck) hasOtherEligibleMember(m *member) bool {
	return m.id != x.d.recipient() || slices.ContainsFunc(x.t.ring, func(other *member) bool {
		s := x.memberEligibility(other)
		return other != m && s.certain == 0 && x.out[other] == 0 && (s.possibleReasons() == 0 || x.usedCredit() && !slices.Contains(x.d.Notes, "returned"))
	})
}

func (v *Verifier) loadBaselineAbsences(t *team, absences []baselineAbsence) {
	clear(t.former)
	for _, a := range absences {
		switch {
		case a.Team != t.id:
		case a.LeftMs != 0:
			m := &member{agent: v.agent(a.Agent), team: t}
			loadBaselineMember(m, a.baselineMember)
			m.skips, m.total = a.Debits, periodTotal{a.FromMs, a.Level}
			t.former[a.Agent] = formerMember{member: m, leftMs: a.LeftMs}
		case t.members[a.Agent] != nil:
			t.members[a.Agent].missedTurn = true
		}
	}
}
