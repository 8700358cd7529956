package verify

import (
	"slices"
	"strings"
)

// reasons is a set of skip reasons.
type reasons uint32

const (
	requirement reasons = 1 << iota
	noAccess
	notOnboarded
	away
	inBreak
	unavailable
	offShift
	settling
	offered
	atCapacity
	rateLimited
	drainAllowance
	declined
	excluded
	skipping
	busier
	wrapUp
	ahead
	suspended
)

var reasonNames = []string{"requirement", "no_access", "not_onboarded", "away", "in_break", "unavailable", "off_shift",
	"settling", "offered", "at_capacity", "rate_limited", "drain_allowance", "declined", "excluded", "skipping", "busier",
	"wrap_up", "ahead", "suspended"}

func reasonNamed(name string) reasons {
	if i := slices.Index(reasonNames, name); i >= 0 {
		return 1 << i
	}
	return 0
}

func (r reasons) String() string {
	var names []string
	for i, name := range reasonNames {
		if r&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

func when(condition bool, r reasons) reasons {
	if condition {
		return r
	}
	return 0
}

// A standing is what the events say about a member's eligibility for one conversation.
type standing struct {
	must reasons // these apply
	// These may apply. Their conditions are met, but timers that leave no event end them.
	may reasons
	// These have just ended. The member may still be skipped for them, because a freed slot is
	// only refilled at the end of its command, and timers that are due together fire one by one.
	ended   reasons
	unknown reasons // the history does not say
}

func (s standing) possible() reasons { return s.must | s.may | s.ended | s.unknown }

// absence returns the skip reason for a status under a team's assign_to.
func absence(status, assignTo string) reasons {
	if assignTo == "anyone" || status == "available" || assignTo == "not_away" && status != "away" {
		return 0
	}
	return reasonNamed(status)
}

// standing returns the eligibility of m for c.
func (v *Verifier) standing(m *member, c *conversation) (s standing) {
	judgeDemands(v, &s, m.agent, c)
	judgePresence(v, &s, m, c)
	judgeLimits(v, &s, m, c)
	judgeOffers(v, &s, m, c)
	s.must |= when(m.wrapsUp, wrapUp)
	s.unknown |= when(!m.whole, skipping) | when(m.born == 0, wrapUp)
	r := m.team.config.Rotation
	if r.DrainBurst > 0 {
		s.may |= when(m.drained >= m.team.burst && m.refillMs > v.firedMs, drainAllowance)
		s.unknown |= when(!m.whole || m.born == 0 || !m.team.queueKnown, drainAllowance)
	}
	return s
}

func judgeDemands(v *Verifier, s *standing, a *agent, c *conversation) {
	if a.config == nil {
		s.unknown |= notOnboarded | suspended | when(c.requires.text() != "", requirement)
	} else {
		s.must |= when(!a.config.Onboarded, notOnboarded) | when(a.config.Suspended, suspended) | when(!c.requires.metBy(a), requirement)
	}
	in, known := servingInbox(v, c)
	if s.unknown |= when(!known, noAccess); in == nil {
		return
	}
	for _, list := range [][]Participant{in.Access, in.Members} {
		listed, sure := len(list) == 0, true
		for _, p := range list {
			listed = listed || !in.removed && (p.Agent == a.id || v.groups[p.Group][a.id])
			sure = sure && (p.Group == "" || v.groups[p.Group] != nil)
		}
		s.must |= when(!listed && sure, noAccess)
		s.unknown |= when(!listed && !sure, noAccess)
	}
}

// servingID returns the id of the inbox whose lists and ring apply to c. A lead has none.
func servingID(v *Verifier, c *conversation) string {
	if in := v.inboxes[c.ReplyInbox]; c.ReplyInbox != "" && (in == nil || !in.removed) {
		return c.ReplyInbox
	}
	return c.inbox
}

func servingInbox(v *Verifier, c *conversation) (in *inbox, known bool) {
	id := servingID(v, c)
	return v.inboxes[id], v.inboxes[id] != nil || id == ""
}

// restriction returns the name of the ring for c's requirements and access lists.
func (v *Verifier) restriction(c *conversation) (text string, known bool) {
	var parts []string
	in, known := servingInbox(v, c)
	if in != nil && len(in.Access)+len(in.Members) > 0 {
		parts = append(parts, "inbox="+in.id)
	}
	if needs := c.requires.text(); needs != "" {
		parts = append(parts, needs)
	}
	return strings.Join(parts, ";"), known
}

func judgePresence(v *Verifier, s *standing, m *member, c *conversation) {
	config := m.team.config
	assignTo := config.Rotation.AssignTo
	if c.Override.AssignTo != "" {
		assignTo = c.Override.AssignTo
	}
	s.unknown |= when(c.Override.OnShift != "", offShift)
	if m.config != nil && m.config.Removed { // up to feature level 8, assign_to applied until the agent had left the team
		s.must, s.may = s.must|when(v.level9, unavailable), s.may|unavailable
	}
	switch {
	case assignTo == "anyone":
	case m.status == "":
		s.unknown |= away | inBreak | unavailable | settling
	default:
		s.must |= absence(m.status, assignTo)
		s.may |= when(config.DwellSeconds > 0 && m.sinceMs+1000*config.DwellSeconds > v.firedMs, settling)
	}
}

func judgeOffers(v *Verifier, s *standing, m *member, c *conversation) {
	s.must |= when(m.offer != nil, offered)
	s.ended |= when(m.answered, offered)
	s.unknown |= when(m.born == 0, offered) | when(!c.whole, declined|excluded)
	s.may |= when(slices.Contains(c.tried, m.id), declined)
	if certain, asked := c.asked[m.id]; asked {
		s.must |= when(certain && (c.lapEndsMs == 0 || v.nowMs < c.lapEndsMs), declined)
		s.may |= when(c.lapEndsMs == 0 || c.lapEndsMs > v.firedMs, declined)
	}
}

// Eligible reports whether an agent is certain to be eligible for an unrestricted conversation of
// a team after the events added so far.
func (v *Verifier) Eligible(team, agent string) bool {
	m := v.team(team).members[agent]
	if m == nil {
		return false
	}
	s := v.standing(m, &conversation{whole: true})
	return s.must|s.may|s.unknown == 0
}
