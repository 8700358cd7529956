package verify

import (
	"slices"
	"strings"
)

// skipReasons is a set of skip reasons.
type skipReasons uint32

const (
	skipRequirement skipReasons = 1 << iota
	skipNoAccess
	skipNotOnboarded
	skipAway
	skipInBreak
	skipUnavailable
	skipOffShift
	skipSettling
	skipOffered
	skipAtCapacity
	skipRateLimited
	skipDrainAllowance
	skipDeclined
	skipExcluded
	skipPlanned
	skipBusier
	skipWrapUp
	skipAhead
	skipSuspended
	skipNoAccount
	skipNotAdmitted
)

var reasonNames = []string{"requirement", "no_access", "not_onboarded", "away", "in_break", "unavailable", "off_shift",
	"settling", "offered", "at_capacity", "rate_limited", "drain_allowance", "declined", "excluded", "skipping", "busier",
	"wrap_up", "ahead", "suspended", "no_account", "not_admitted"}

func parseSkipReason(name string) skipReasons {
	if i := slices.Index(reasonNames, name); i >= 0 {
		return 1 << i
	}
	return 0
}

func (r skipReasons) String() string {
	var names []string
	for i, name := range reasonNames {
		if r&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

func reasonIf(condition bool, r skipReasons) skipReasons {
	if condition {
		return r
	}
	return 0
}

// A TeamConfig is a team's ring and settings.
type TeamConfig struct {
	Ring         []string       `json:"ring"`
	Weights      map[string]int `json:"weights"`
	Rotation     Rotation       `json:"rotation"`
	AutoAssign   bool           `json:"auto_assign"`
	DwellSeconds int64          `json:"dwell_seconds"`
	WhenAway     string         `json:"when_away"`
	Capacity     Capacity       `json:"capacity"`
	Rate         Rate           `json:"rate"`
	Offsets      []Offset       `json:"utc_offsets"`
	TimeZone     string         `json:"time_zone"`
	Escalations  []Step         `json:"escalations"`
}

// A member is an agent in a team.
type member struct {
	*agent
	team        *team
	joinedAt    uint64 // the number of the event that first showed the member
	skips       int    // pending
	total       periodTotal
	fullHistory bool         // everything since the member joined is known
	rateCharges []rateCharge // automatic assignments that count towards the rate limit, oldest first

	lastTurn    EventID // of the event of their last turn; see ordersByLastTurn
	refundedSeq uint64  // the last command that returned rate allowance

	// What decides whether the member has returned.
	present, wasPresent bool // the team's policy admits the agent's status now, and did at some time
	dwellUncertain      bool // an earlier dwell time may have delayed or prevented a return
	missedTurn          bool // during this absence
	drainState
}

// An eligibility is what the events say about a member's eligibility for one conversation.
type eligibility struct {
	certain skipReasons // these apply
	// These may apply. Their conditions are met, but timers that leave no event end them.
	possible skipReasons
	// These have just ended. The member may still be skipped for them, because a freed slot is
	// only refilled at the end of its command, and timers that are due together fire one by one.
	ended   skipReasons
	unknown skipReasons // the history does not say
}

func (s eligibility) possibleReasons() skipReasons {
	return s.certain | s.possible | s.ended | s.unknown
}

// statusSkipReason returns the skip reason for a status under a team's assign_to.
func statusSkipReason(status, assignTo string) skipReasons {
	if assignTo == "anyone" || status == "available" || assignTo == "not_away" && status != "away" {
		return 0
	}
	return parseSkipReason(status)
}

// eligibilityOf returns the eligibility of m for c.
func (v *Verifier) eligibilityOf(m *member, c *conversation) (s eligibility) {
	v.addRequirementReasons(&s, m.agent, m.team, c)
	v.addExclusionReason(&s, m, c)
	v.addPresenceReasons(&s, m, c)
	v.addLimitReasons(&s, m, c)
	v.addOfferReasons(&s, m, c)
	s.certain |= reasonIf(m.wrappingUp, skipWrapUp)
	s.unknown |= reasonIf(!m.fullHistory, skipPlanned) | reasonIf(m.createdSeq == 0, skipWrapUp)
	r := m.team.config.Rotation
	if r.DrainBurst > 0 {
		s.possible |= reasonIf(m.drained >= m.team.burst && m.refillMs > v.firedMs, skipDrainAllowance)
		s.unknown |= reasonIf(!m.fullHistory || m.createdSeq == 0 || !m.team.queueKnown, skipDrainAllowance)
	}
	v.addTicketReason(&s, m, c)
	return s
}

func (v *Verifier) addRequirementReasons(s *eligibility, a *agent, t *team, c *conversation) {
	if a.config == nil {
		s.unknown |= skipNotOnboarded | skipSuspended | skipNotAdmitted | reasonIf(c.requires.restrictionText() != "", skipRequirement)
	} else {
		s.certain |= reasonIf(!a.config.Onboarded, skipNotOnboarded) | reasonIf(a.config.Suspended, skipSuspended)
		s.certain |= reasonIf(a.config.NotAdmitted, skipNotAdmitted)
		if covers, _ := v.coversRegion(a, t, c.requires.Region); !covers || !v.meetsRequirement(a, c.requires) {
			isProven := v.lacksRequirement(a, t, c.requires)
			s.certain |= reasonIf(isProven, skipRequirement)
			s.unknown |= reasonIf(!isProven, skipRequirement)
		}
	}
	in, known := v.servingInbox(c)
	if s.unknown |= reasonIf(!known, skipNoAccess); in == nil {
		return
	}
	for _, list := range [][]Participant{in.Access, in.Members} {
		listed, certain := len(list) == 0, true
		for _, p := range list {
			listed = listed || !in.removed && (p.Agent == a.id || v.groups[p.Group][a.id])
			certain = certain && (p.Group == "" || v.groups[p.Group] != nil)
		}
		s.certain |= reasonIf(!listed && certain, skipNoAccess)
		s.unknown |= reasonIf(!listed && !certain, skipNoAccess)
	}
}

func (v *Verifier) addExclusionReason(s *eligibility, m *member, c *conversation) {
	in, _ := v.servingInbox(c)
	if in == nil || in.removed || in.Team != m.team.id {
		return
	}
	for _, p := range in.Excluded {
		s.certain |= reasonIf(p.Agent == m.agent.id || v.groups[p.Group][m.agent.id], skipNoAccess)
		s.unknown |= reasonIf(p.Group != "" && v.groups[p.Group] == nil, skipNoAccess)
	}
}

// servingInboxID returns the id of the inbox whose lists and ring apply to c. A lead has none.
func (v *Verifier) servingInboxID(c *conversation) string {
	if in := v.inboxes[c.ReplyInbox]; c.ReplyInbox != "" && (in == nil || !in.removed) {
		return c.ReplyInbox
	}
	return c.inbox
}

func (v *Verifier) servingInbox(c *conversation) (in *inbox, known bool) {
	if c.Lead && c.inbox == "" {
		return v.formAccessOf(c)
	}
	id := v.servingInboxID(c)
	return v.inboxes[id], v.inboxes[id] != nil || id == ""
}

// restrictionName returns the name of the ring for c's requirements and access lists.
func (v *Verifier) restrictionName(t *team, c *conversation) (text string, known bool) {
	var parts []string
	in, known := v.servingInbox(c)
	if in != nil && (len(in.Access)+len(in.Members) > 0 || in.Team == t.id && len(in.Excluded) > 0) {
		parts = append(parts, "inbox="+in.id)
	}
	if needs := c.requires.restrictionText(); needs != "" {
		parts = append(parts, needs)
	}
	return strings.Join(parts, ";"), known
}

func (v *Verifier) addPresenceReasons(s *eligibility, m *member, c *conversation) {
	config := m.team.config
	assignTo := config.Rotation.AssignTo
	if c.Override.AssignTo != "" {
		assignTo = c.Override.AssignTo
	}
	s.unknown |= reasonIf(c.Override.OnShift != "", skipOffShift)
	if m.config != nil && m.config.Removed { // up to feature level 8, assign_to applied until the agent had left the team
		s.certain, s.possible = s.certain|reasonIf(v.has(removedAgentUnavailable), skipUnavailable), s.possible|skipUnavailable
	}
	switch {
	case assignTo == "anyone":
	case m.status == "":
		s.unknown |= skipAway | skipInBreak | skipUnavailable | skipSettling
	default:
		s.certain |= statusSkipReason(m.status, assignTo)
		s.possible |= reasonIf(config.DwellSeconds > 0 && m.sinceMs+1000*config.DwellSeconds > v.firedMs, skipSettling)
	}
}

func (v *Verifier) addOfferReasons(s *eligibility, m *member, c *conversation) {
	s.certain |= reasonIf(m.offer != nil, skipOffered)
	s.ended |= reasonIf(m.offerEnded, skipOffered)
	s.unknown |= reasonIf(m.createdSeq == 0, skipOffered) | reasonIf(!c.fullHistory, skipDeclined|skipExcluded)
	s.possible |= reasonIf(slices.Contains(c.tried, m.id), skipDeclined)
	if certain, offered := c.offeredInLap[m.id]; offered {
		s.certain |= reasonIf(certain && (c.lapEndsMs == 0 || v.nowMs < c.lapEndsMs), skipDeclined)
		s.possible |= reasonIf(c.lapEndsMs == 0 || c.lapEndsMs > v.firedMs, skipDeclined)
	}
}

// IsEligible reports whether an agent is certain to be eligible for an unrestricted conversation of
// a team after the events added so far.
func (v *Verifier) IsEligible(team, agent string) bool {
	m := v.team(team).members[agent]
	if m == nil {
		return false
	}
	s := v.eligibilityOf(m, &conversation{fullHistory: true})
	return s.certain|s.possible|s.unknown == 0
}
