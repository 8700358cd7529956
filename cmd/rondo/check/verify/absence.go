package verify

import "slices"

// From feature level 10, a return earns a credit only after a missed turn, and a member who leaves
// a team and rejoins it continues with their counts.

// formerMemberLifeMs is how long a member's counts are kept after they leave.
const formerMemberLifeMs = 31 * 24 * 3600 * 1000

// A formerMember is a member as they were when they left.
type formerMember struct {
	*member
	leftMs int64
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
func leaveTeam(v *Verifier, m *member, config *TeamConfig) {
	m.teams = slices.DeleteFunc(m.teams, func(other *member) bool { return other == m })
	m.team.dropCredits(func(c credit) bool { return c.member == m })
	if v.level10 {
		m.given = slices.DeleteFunc(m.given, func(c charge) bool { return c.ms < config.rateStart(v.nowMs) })
		m.team.former[m.id] = formerMember{m, v.nowMs}
	}
}

// joinTeam returns a new member of t, with the counts that they had if they left recently. joined is
// false if the history only now reveals a member who has been there.
func joinTeam(v *Verifier, t *team, id string, joined bool) *member {
	m := &member{agent: v.agent(id), team: t, whole: joined && (!v.level10 || t.whole || v.nowMs > t.seenMs+formerMemberLifeMs)}
	m.teams = append(m.teams, m)
	if was, found := t.former[id]; found && v.nowMs < was.leftMs+formerMemberLifeMs {
		m.whole, m.skips, m.total, m.draining = was.whole, was.skips, was.total, was.draining
		if t.config.Rate.of(id) > 0 {
			m.given = was.given
		}
	}
	delete(t.former, id)
	return m
}

// everyMember returns the current and the former members, in no particular order.
func (t *team) everyMember() []*member {
	members := slices.Clone(t.ring)
	for _, was := range t.former {
		members = append(members, was.member)
	}
	return members
}

// markMissedTurns marks the absent members who would have had the turn p.
func markMissedTurns(x *turn, p pick) {
	if !x.level10 || x.t.config.Rotation.OnReturn != "next" || x.shared || x.t.reorders(x.key) {
		return
	}
	totals := totalsFor(x)
	for _, s := range p.passed {
		if standing := x.standingOf(s.member); !s.present && (standing.must|standing.unknown)&(requirement|noAccess) == 0 && compareLoad(x, s.member, p.member, totals) <= 0 {
			s.missedTurn = true
		}
	}
}

// hasRival reports whether a member other than m is eligible. Where the events allow either answer,
// the decision's notes settle it.
func hasRival(x *turn, m *member) bool {
	return m.id != x.d.recipient() || slices.ContainsFunc(x.t.ring, func(other *member) bool {
		s := x.standingOf(other)
		return other != m && s.must == 0 && x.out[other] == 0 && (s.possible() == 0 || x.wentFirst() && !slices.Contains(x.d.Notes, "returned"))
	})
}

func adoptAbsences(v *Verifier, t *team, absences []baselineAbsence) {
	clear(t.former)
	for _, a := range absences {
		switch {
		case a.Team != t.id:
		case a.LeftMs != 0:
			m := &member{agent: v.agent(a.Agent), team: t}
			adoptMember(m, a.baselineMember)
			m.skips, m.total = a.Debits, total{a.FromMs, a.Level}
			t.former[a.Agent] = formerMember{m, a.LeftMs}
		case t.members[a.Agent] != nil:
			t.members[a.Agent].missedTurn = true
		}
	}
}
