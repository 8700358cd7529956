package verify

import (
	"cmp"
	"slices"
)

// A Baseline is one part of the state of routing. The parts list the groups, inboxes, agents, unclosed
// conversations and teams, in that order. Each is true at its own place in the history.
type Baseline struct {
	First, Last     bool
	Groups, Inboxes []baselineResource
	Agents          []baselineAgent
	Conversations   []baselineConversation
	Teams           []baselineTeam
	WrappingUp      []string `json:"wrapping_up"`
	Totals          []baselineTotal
	Absences        []baselineAbsence
}

type baselineTotal struct {
	Team, Agent string
	FromMs      int64 `json:"from_ms"`
	MoreSkips   int   `json:"more_skips"`
	Level       int
	Credited    []int
}

type baselineResource struct {
	ID            string
	Configuration *Configuration
}

type baselineAgent struct {
	baselineResource
	Status  string
	SinceMs int64 `json:"since_ms"`
}

type baselineConversation struct {
	ID, Inbox, Team, Assignee string
	Requires                  Requirement
	Routing                   Routing
	Declined, Tried           []string
	OfferedTo                 string `json:"offered_to"`
	TakenFrom                 string `json:"taken_from"`
	NextLapMs                 int64  `json:"next_lap_ms"`
}

type baselineTeam struct {
	baselineResource
	Partial, Restricted bool
	Members             []baselineMember
	Cursors             []baselineCursor
	Credits             []baselineCredit
}

type baselineMember struct {
	Agent           string
	Skips, Draining bool
	Allowance       int
	WasPresent      bool    `json:"was_present"`
	RefillMs        int64   `json:"refill_ms"`
	LastTurn        string  `json:"last_turn"`
	ChargedMs       []int64 `json:"charged_ms"`
}

type baselineCursor struct {
	Inbox, Restriction, Agent string
	Before, Slot, Slots       int
	Seated                    bool
	Balances                  map[string]int64
}

type baselineCredit struct {
	Agent, Inbox, Restriction string
	Seq                       uint64
	Refund, Offered           bool
	ExpiresMs                 int64 `json:"expires_ms"`
}

// loadBaseline takes from a baseline what the earlier events did not reveal. It keeps what they did, so that
// a baseline cannot cover up a mistake.
func (v *Verifier) loadBaseline(b *Baseline) {
	if b == nil {
		return
	}
	v.level7 = true
	if b.First && !v.complete {
		v.loadingBaseline, v.listed = true, nil
	}
	if v.loadingBaseline {
		v.loadBaselineResources(b)
	}
	if v.loadingBaseline && (len(b.Teams) > 0 || b.Last) {
		for i, a := range v.listed {
			a.createdSeq = uint64(i + 1)
		}
		v.created, v.listed = max(v.created, uint64(len(v.listed))), nil
	}
	for _, t := range b.Teams {
		if v.loadingBaseline || v.complete && !v.team(t.ID).ringKnown {
			v.loadBaselineTeam(v.team(t.ID), t, b.Totals)
			v.loadBaselineAbsences(v.team(t.ID), b.Absences)
		}
	}
	if b.Last && v.loadingBaseline {
		v.loadingBaseline, v.complete = false, true
	}
}

func (v *Verifier) loadBaselineResources(b *Baseline) {
	for _, g := range b.Groups {
		v.configureGroup(g.ID, g.Configuration)
	}
	for _, in := range b.Inboxes {
		v.configureInbox(in.ID, in.Configuration)
	}
	for _, listed := range b.Agents {
		a := v.agent(listed.ID)
		v.configureAgent(a, listed.Configuration)
		a.status, a.sinceMs, v.listed = listed.Status, listed.SinceMs, append(v.listed, a)
		a.wrappingUp = slices.Contains(b.WrappingUp, a.id)
	}
	for _, c := range b.Conversations {
		v.loadBaselineConversation(c)
	}
}

func (v *Verifier) loadBaselineConversation(from baselineConversation) {
	if old := v.conversations[from.ID]; old != nil {
		old.dequeue()
		v.moveLoadTo(old, nil)
	}
	c := &conversation{Routing: from.Routing, id: from.ID, inbox: from.Inbox, team: from.Team, requires: from.Requires, fullHistory: true,
		decided: true, assignee: from.Assignee, offeredTo: from.OfferedTo, tried: from.Tried, avoid: from.TakenFrom,
		offeredInLap: map[string]bool{}, lapEndsMs: from.NextLapMs}
	c.needs = c.requires.neededAbilities()
	c.mayBePassedOver = c.avoid != "" && v.mayHave(putBackInPlace)
	v.conversations[c.id] = c
	for _, id := range from.Declined {
		c.offeredInLap[id] = true
	}
	if holder := cmp.Or(c.offeredTo, c.assignee); holder != "" {
		v.moveLoadTo(c, v.agent(holder))
	}
	if c.offeredTo != "" {
		v.agent(c.offeredTo).offer = c
	}
	if c.State == "waiting" {
		v.enqueue(c)
	}
}

func (v *Verifier) loadBaselineTeam(t *team, from baselineTeam, totals []baselineTotal) {
	t.forgetRingState(v.nowMs)
	v.configureTeam(t, from.Configuration, false)
	if t.queueKnown = true; t.replaced || from.Partial {
		t.forgetRingState(v.nowMs)
		return
	}
	t.ringKnown, t.restricted, t.credits, t.uncountedMs = true, from.Restricted, nil, 0
	t.skipsUncertain = false
	for _, listed := range from.Members {
		loadBaselineMember(t.members[listed.Agent], listed)
	}
	clear(t.balances)
	clear(t.balancedFor)
	for _, c := range from.Cursors {
		at := ringPosition{c.Agent, 2 * c.Before, c.Slot, max(c.Slots, 1)}
		if c.Seated {
			at.at++
		}
		if c.Restriction == "*" {
			t.balances[c.Inbox] = c.Balances
		} else {
			t.cursors[ringKey{c.Inbox, c.Restriction}] = &cursor{[]ringPosition{at}}
		}
	}
	loadBaselineCredits(t, from.Credits, loadBaselineTotals(t, totals))
}

// loadBaselineTotals returns the Credited list of each of the team's members.
func loadBaselineTotals(t *team, totals []baselineTotal) map[*member][]int {
	credited := map[*member][]int{}
	for _, a := range totals {
		if m := t.members[a.Agent]; m != nil && a.Team == t.id {
			m.total, m.skips, credited[m] = periodTotal{a.FromMs, a.Level}, m.skips+a.MoreSkips, a.Credited
		}
	}
	return credited
}

func loadBaselineCredits(t *team, credits []baselineCredit, credited map[*member][]int) {
	for _, listed := range credits {
		c := credit{member: t.members[listed.Agent], seq: listed.Seq, expiresMs: listed.ExpiresMs}
		if c.member == nil {
			continue
		}
		if listed.Refund {
			c.ring = &ringKey{listed.Inbox, listed.Restriction}
		}
		turns := 0
		if rest := credited[c.member]; len(rest) > 0 {
			turns, credited[c.member] = rest[0], rest[1:]
		}
		if turns > 0 {
			c = t.grantCredits(c, turns)
		} else {
			t.addCredit(c)
		}
		if listed.Offered && c.member.offer != nil {
			c.member.offer.credit, c.member.offer.onCredit = c, true
		}
	}
}

func loadBaselineMember(m *member, from baselineMember) {
	if m == nil {
		return
	}
	m.fullHistory, m.skips, m.wasPresent, m.missedTurn, m.rateCharges, m.drainState = true, 0, from.WasPresent, false, nil, drainState{}
	if m.total = (periodTotal{}); from.Skips {
		m.skips = 1
	}
	m.lastTurn, _ = ParseEventID(from.LastTurn)
	if from.Draining {
		m.drainState = drainState{true, m.team.burst - from.Allowance, from.RefillMs}
	}
	for _, ms := range from.ChargedMs {
		m.rateCharges = append(m.rateCharges, rateCharge{ms: ms})
	}
}

// refundRateCharge removes a refunded turn from the rate window. A baseline gives only the times of turns.
func (m *member) refundRateCharge(decision string, ms int64) {
	at := slices.IndexFunc(m.rateCharges, func(c rateCharge) bool { return c.decision == decision })
	if at < 0 {
		at = slices.Index(m.rateCharges, rateCharge{ms: ms})
	}
	if at >= 0 {
		m.rateCharges = slices.Delete(m.rateCharges, at, at+1)
	}
}
