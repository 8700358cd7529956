package verify

import (
	"cmp"
	"slices"
)

// creditLifetimeMs is how long a return, or a refund whose event gives no expiry, lets a member go first.
const creditLifetimeMs = 24 * 3600 * 1000

// grantLifetimeMs is how long a turn that a supervisor credited is valid.
const grantLifetimeMs = 31 * 24 * 3600 * 1000

// An agent is what the events reveal about one agent.
type agent struct {
	id         string
	config     *AgentConfig // nil: unknown
	missing    abilityMask  // 0 if config is unknown
	createdSeq uint64       // place in the order of creation; 0: unknown, and so may be some of their load
	status     string       // "": unknown
	sinceMs    int64        // when the status last changed
	teams      []*member

	untilMs, plannedMs int64 // when a timer ends the presence, and when one starts the planned one

	touched bool // listed in clusterState.touched

	// What occupies the agent.
	load       map[loadKey]int
	offer      *conversation
	pending    []string  // of a bot with a limit; see checkBotLimit
	freed      []loadKey // slots that the current command freed
	wrappingUp bool
	offerEnded bool // the current command ended the agent's offer
	missedOffers
}

// A team is what the events reveal about one team.
type team struct {
	id       string
	config   *TeamConfig // nil: unknown
	replaced bool        // config is outdated until the current command changes it again
	removed  bool
	seenMs   int64 // since when the members' assignments are known, unless they are whole
	members  map[string]*member
	former   map[string]formerMember

	burst      int   // the smallest drain_burst since the queue was last empty
	widenedMs  int64 // when the rate window last grew
	subqueues  map[subqueueKey]*subqueue
	masked     []maskedSubqueue // an index of subqueues
	queueKnown bool             // lines hold every queued conversation

	resumed   Routing // the priority and position of the conversation with which the queue was last resumed
	resumedMs int64

	// The state of the rotation.
	ringKnown  bool // every turn since the team's creation is known
	ring       []*member
	cursors    map[ringKey]*cursor
	balances   map[string]map[string]int64 // of the shared rings, by ringKey.inbox and agent
	restricted bool                        // a conversation with a restriction has taken a turn
	credits    []credit                    // oldest first

	balancedFor map[string]*TeamConfig // by ringKey.inbox: the configuration at the shared ring's latest turn

	skipsUncertain bool // a member may have an unknown planned skip, which would change an order by recency

	uncountedMs int64 // when an assignment last could not be added to the totals
}

// drainState is the state of a member who has returned to a queue.
type drainState struct {
	draining bool  // returned to a queue that has not been empty since
	drained  int   // turns since then
	refillMs int64 // when the drain interval after the last of them ends
}

// An inbox is what the events reveal about one inbox.
type inbox struct {
	InboxConfig
	id      string
	removed bool

	defaultAssignee string // according to the decisions since it last changed
}

// A credit lets a member go first once.
type credit struct {
	member    *member
	ring      *ringKey // of a refunded turn; nil for other credits, which apply in every ring
	seq       uint64
	expiresMs int64
	granted   int    // numbers the turns of a supervisor's credit from 1; otherwise 0
	refunds   string // the decision whose turn it refunds, unless it comes from a baseline
}

func (c credit) isForReturn() bool { return c.ring == nil && c.granted == 0 }

func (v *Verifier) agent(id string) *agent {
	a := v.agents[id]
	if a == nil {
		a = &agent{id: id, load: map[loadKey]int{}}
		v.agents[id] = a
	}
	return a
}

func (v *Verifier) team(id string) *team {
	t := v.teams[id]
	if t == nil {
		t = &team{id: id, former: map[string]formerMember{}, cursors: map[ringKey]*cursor{}, balances: map[string]map[string]int64{}, subqueues: map[subqueueKey]*subqueue{}}
		t.balancedFor = map[string]*TeamConfig{}
		v.teams[id] = t
	}
	return t
}

// unknownConfigReason returns why the team's configuration is unknown, or "".
func (t *team) unknownConfigReason() uncheckableReason {
	switch {
	case t.config == nil:
		return missingStart
	case t.replaced:
		return superseded
	default:
		return ""
	}
}

func (v *Verifier) configureAgent(a *agent, c *Configuration) {
	a.config, a.missing = nil, 0
	if c == nil {
		return
	}
	if a.config = c.Agent; a.config != nil {
		a.config.Removed = c.Removed
		a.missing = a.config.missingAbilities()
	}
	if c.Created {
		v.created++
		a.createdSeq, a.status, a.sinceMs = v.created, "unavailable", v.nowMs
	}
	if c.Removed { // removal resets the presence without an event, and a restored agent keeps it
		a.status, a.sinceMs = "unavailable", v.nowMs
	}
	if c.Created || c.Removed {
		a.missedOffers = missedOffers{missedKnown: true}
	}
	v.updateAbsences(a)
}

func (v *Verifier) changePresence(a *agent, status string) {
	if status != a.status {
		a.missedOffers = missedOffers{missedKnown: a.status != ""}
		a.status, a.sinceMs = status, v.nowMs
	}
	v.updateAbsences(a)
}

func (v *Verifier) configureInbox(id string, c *Configuration) {
	if delete(v.inboxes, id); c != nil && c.Inbox != nil {
		v.inboxes[id] = &inbox{InboxConfig: *c.Inbox, id: id, removed: c.Removed}
	}
}

func (v *Verifier) configureGroup(id string, c *Configuration) {
	if delete(v.groups, id); c != nil && c.Group != nil {
		v.groups[id] = map[string]bool{}
		for _, agent := range c.Group.Members {
			v.groups[id][agent] = true
		}
	}
}

func (v *Verifier) configureTeam(t *team, c *Configuration, resorted bool) {
	if t.replaced = c == nil || c.Team == nil; t.replaced {
		return
	}
	old := *t
	t.config, t.ring, t.members = c.Team, nil, map[string]*member{}
	t.ringKnown, t.queueKnown = t.ringKnown || c.Created, t.queueKnown || c.Created
	if old.config == nil {
		t.seenMs = v.nowMs
	}
	if burst := c.Team.Rotation.DrainBurst; len(t.subqueues) == 0 || t.burst == 0 || burst > 0 && burst < t.burst {
		t.burst = burst
	}
	for _, id := range c.Team.Ring {
		m := old.members[id]
		if m == nil {
			m = v.joinTeam(t, id, old.config != nil || c.Created)
		}
		t.ring, t.members[id] = append(t.ring, m), m
	}
	for _, m := range old.ring {
		if t.members[m.id] == nil {
			v.leaveTeam(m, old.config)
		}
	}
	if old.config != nil {
		moveCursorsToNewRing(&old, t, resorted)
		v.applyRateChange(t, &old)
		v.resetTotals(t, old.config)
	}
	for _, m := range t.ring {
		hadDwell := old.members[m.id] != nil && old.config.DwellSeconds > 0
		m.dwellUncertain = m.dwellUncertain || hadDwell
		v.updateMemberAbsence(m)
		if hadDwell { // the end of a dwell time is a return without an event
			m.dwellUncertain = m.dwellUncertain || !m.present
			m.draining = m.draining || len(t.subqueues) > 0
		}
	}
}

func (v *Verifier) updateAbsences(a *agent) {
	for _, m := range a.teams {
		v.updateMemberAbsence(m)
	}
}

// updateMemberAbsence notices that a member has left or returned.
func (v *Verifier) updateMemberAbsence(m *member) {
	v.markTouched(m.agent)
	if m.config == nil || m.status == "" {
		return
	}
	t := m.team
	hasAccount := m.config.Onboarded && !m.config.Suspended && !m.config.NotAdmitted
	present := hasAccount && statusSkipReason(m.status, t.config.Rotation.AssignTo) == 0
	goesFirst := t.config.Rotation.OnReturn == "next"
	if m.present && !present || !goesFirst {
		t.dropCredits(func(c credit) bool { return c.member == m && c.isForReturn() })
		m.dwellUncertain = m.dwellUncertain && !m.present
	}
	if present && !m.present {
		if goesFirst && (m.missedTurn || !v.has(returnCreditNeedsMissedTurn)) && m.wasPresent && !m.config.Removed {
			t.addCredit(credit{m, nil, v.last.Data.Seq, v.nowMs + creditLifetimeMs, 0, ""})
		}
		m.draining = m.draining || len(t.subqueues) > 0 || !t.queueKnown
	}
	m.present, m.wasPresent, m.missedTurn = present, m.wasPresent || present, m.missedTurn && goesFirst && !present
}

// endDraining notes that the team's queue is empty. A member who has left in this millisecond keeps
// their drain limit, because the cluster cannot tell a queue that begins now from the one they left.
func (t *team) endDraining(nowMs int64) {
	if !t.queueKnown || t.config == nil {
		return
	}
	t.burst = t.config.Rotation.DrainBurst
	for _, m := range t.currentAndFormerMembers() {
		if former, left := t.former[m.id]; !left || former.leftMs < nowMs {
			m.draining, m.drained = false, 0
		}
	}
}

func (c credit) spend(v *Verifier) {
	t := c.member.team
	if v.has(returnCreditCountsInTotal) && c.isForReturn() && slices.Contains(t.credits, c) {
		c.member.addToTotal(v.nowMs, 1)
	}
	t.dropCredits(func(other credit) bool { return other == c })
}

func (t *team) addCredit(c credit) {
	t.credits = append(t.credits, c)
	slices.SortStableFunc(t.credits, func(a, b credit) int {
		return cmp.Or(cmp.Compare(a.seq, b.seq), cmp.Compare(a.member.createdSeq, b.member.createdSeq))
	})
}

func (t *team) dropCredits(drop func(credit) bool) { t.credits = slices.DeleteFunc(t.credits, drop) }

// applyRefund gives a member a credit for a turn, and the turn's share of the rate limit.
func (v *Verifier) applyRefund(e *Event) {
	d := &e.Data
	m := v.team(d.Team).members[d.Agent]
	if m == nil || d.Routing == nil {
		return
	}
	key := v.ringKeyFor(m.team, &conversation{inbox: d.Inbox, Routing: *d.Routing}, d.Routing.Refunded)
	m.team.dropCredits(func(c credit) bool { return c.expiresMs <= v.nowMs })
	expiresMs := v.nowMs + creditLifetimeMs
	if !d.Until.IsZero() {
		expiresMs = d.Until.UnixMilli()
	}
	m.team.addCredit(credit{m, &key, d.Seq, expiresMs, 0, d.Refunds})
	m.refundRateCharge(d.Refunds, d.Routing.ChargedMs)
	m.refundedSeq = d.Seq
	v.markTouched(m.agent)
}
