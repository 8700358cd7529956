package verify

import (
	"cmp"
	"fmt"
	"slices"
)

// maxSkipsListed is how many skipped members a decision names. It counts the rest.
const maxSkipsListed = 32

// A turnCheck is the recomputation of one decision of a rotation.
type turnCheck struct {
	*Verifier
	d           *Decision
	c           *conversation
	t           *team
	key         ringKey
	strategy    string
	shared      bool // it is taken in the shared ring or in wait order; see shared_ring.go
	uncheckable uncheckableReason

	eligibilities map[*member]eligibility
	out           map[*member]skipReasons // members who sit out, although they are eligible
}

// A pickResult is the result of a strategy.
type pickResult struct {
	ringSlot                // member is nil if nobody is eligible
	credit     credit       // that let the member go first, if any
	passed     []ringSlot   // the members before the pick
	candidates []*member    // in the shared ring: the members who could have been picked
	skipped    []pickResult // the turns that members with a planned skip gave up
}

// checkTurn recomputes whose turn it was, or that nobody was eligible, and moves the ring.
func (v *Verifier) checkTurn(e *Event, c *conversation) {
	d, t := e.Data.Decision, v.team(c.team)
	if t.unknownConfigReason() != "" {
		if d.advancesRingCursor() {
			t.forgetRingState(v.nowMs)
		}
		v.countCheck(CheckTurns, t.unknownConfigReason())
		return
	}
	if !t.config.AutoAssign && !d.advancesRingCursor() {
		return
	}
	if want, known := v.restrictionName(t, c); known && want != d.Restriction {
		v.addViolation(CheckTurns, e, "restriction is %q, but the conversation requires %q", d.Restriction, want)
	}
	x := &turnCheck{Verifier: v, d: d, c: c, t: t, key: v.ringKeyFor(t, c, d.Restriction), eligibilities: map[*member]eligibility{},
		strategy: cmp.Or(c.Override.Strategy, t.config.Rotation.Strategy)}
	picks, check, mismatch := x.recompute()
	if mismatch != "" {
		v.addViolation(check, e, "%s", mismatch)
	}
	v.countCheck(CheckTurns, x.uncheckable)
	if d.advancesRingCursor() {
		if c.avoid != "" && !c.avoidUncertain {
			v.countCheck(CheckReturn, x.uncheckable)
			v.trackEarlyReturn(e, c)
		}
		x.advanceRing(picks)
	}
}

// recompute returns the picks that agree with the decision, one for each position that the ring
// may have been at. If there is none, it returns the failed check and what is wrong.
func (x *turnCheck) recompute() (picks []pickResult, check, mismatch string) {
	orders, known := x.possibleOrders()
	if !known {
		x.uncheckable = missingStart
		return nil, "", ""
	}
	if len(orders) == 0 {
		return nil, CheckTurns, fmt.Sprintf("cursor_before is %s, but the last turn was that of %s", agentOrNobody(x.d.CursorBefore), agentOrNobody(x.lastAgent()))
	}
	var first *member
	for i, slots := range orders {
		p := x.pickAvoidingPrevious(slots)
		if i == 0 {
			first = p.member
		} else if p.member != first {
			x.uncheckable = cmp.Or(x.uncheckable, ambiguousCursor)
		}
		if failed, detail := x.compareWithDecision(p); detail == "" {
			picks = append(picks, p)
		} else if mismatch == "" {
			check, mismatch = failed, detail
		}
	}
	if len(picks) > 0 || x.uncheckable == dwellCredit || x.uncheckable == missingStart {
		return picks, "", ""
	}
	return nil, check, mismatch
}

// pickAvoidingPrevious picks the agent from whom the conversation was taken only if nobody else can be.
func (x *turnCheck) pickAvoidingPrevious(slots []ringSlot) pickResult {
	x.out = map[*member]skipReasons{}
	if m := x.t.members[x.c.avoid]; m != nil {
		x.out[m] = skipExcluded
		if p := x.pickWithPlannedSkips(slots); p.member != nil && (!x.c.avoidUncertain || x.agreesWithDecision(p)) {
			return p
		}
		clear(x.out)
	}
	return x.pickWithPlannedSkips(slots)
}

func (x *turnCheck) agreesWithDecision(p pickResult) bool {
	_, mismatch := x.compareWithDecision(p)
	return mismatch == ""
}

// pickWithPlannedSkips passes the turn on from members with a planned skip, unless nobody else can take it.
func (x *turnCheck) pickWithPlannedSkips(slots []ringSlot) pickResult {
	var skipped []pickResult
	for {
		p := x.pickByStrategy(slots)
		switch {
		case p.member != nil && p.skips > 0:
			x.out[p.member], skipped = skipPlanned, append(skipped, p)
		case p.member == nil && len(skipped) > 0:
			for _, skippedPick := range skipped {
				delete(x.out, skippedPick.member)
			}
			return skipped[0]
		default:
			p.skipped = skipped
			return p
		}
	}
}

// pickByStrategy applies the strategy: the oldest credit, or else the first eligible slot, or the first among
// those with the fewest open conversations (least_open) or the lowest level (fewest_given).
func (x *turnCheck) pickByStrategy(slots []ringSlot) (p pickResult) {
	if c, found := x.firstCredit(); found {
		return pickResult{ringSlot: ringSlot{member: c.member}, credit: c}
	}
	p.passed = slots
	totals := x.totalsForTurn()
	for i, s := range slots {
		if !x.canPick(s.member) {
			continue
		}
		switch order := x.compareLoad(s.member, p.member, totals); {
		case order < 0:
			p.ringSlot, p.passed, p.candidates = s, slots[:i], []*member{s.member}
		case order == 0:
			p.candidates = append(p.candidates, s.member)
		}
		if !x.shared && x.strategy != "least_open" && x.strategy != "fewest_given" {
			break
		}
	}
	if !x.shared || !x.has(skipCostsOneTurn) {
		return p
	}
	for _, s := range slots {
		if x.out[s.member] == skipPlanned && x.compareLoad(s.member, p.member, totals) <= 0 {
			p.candidates = append(p.candidates, s.member)
		}
	}
	return p
}

func (x *turnCheck) compareLoad(m, best *member, totals map[*member]periodTotal) int {
	var key loadKey
	switch x.t.config.Rotation.LeastOpenBy {
	case "team":
		key.team = x.t.id
	case "inbox":
		key.inbox = x.c.inbox
	}
	if x.strategy == "least_open" && (m.createdSeq == 0 || !m.fullHistory) {
		x.uncheckable = missingStart
	}
	switch {
	case best == nil:
		return -1
	case x.strategy == "fewest_given":
		if !x.t.ringKnown || x.t.uncountedMs >= totals[m].fromMs {
			x.uncheckable = missingStart
		}
		return cmp.Compare(totals[m].level, totals[best].level)
	case x.strategy == "least_open":
		return cmp.Compare(m.load[key], best.load[key])
	default:
		return 0
	}
}

func (x *turnCheck) firstCredit() (credit, bool) {
	if config := x.t.config; config.Rotation.OnReturn == "next" &&
		(config.DwellSeconds > 0 || slices.ContainsFunc(x.t.ring, func(m *member) bool { return m.dwellUncertain && x.canPick(m) })) {
		x.uncheckable = dwellCredit
	} else if x.usedCredit() && (!x.t.ringKnown || x.agent(x.d.recipient()).createdSeq == 0) {
		x.uncheckable = missingStart
	}
	for _, c := range x.t.credits {
		if x.uncheckable == dwellCredit && c.member.id == x.d.recipient() && c.isForReturn() != slices.Contains(x.d.Notes, "returned") {
			continue // the order of the member's credits is unknown, so the note says which was used
		}
		isForRing := c.ring == nil || *c.ring == x.key
		if !isForRing || x.hasExpired(c) || !x.canPick(c.member) {
			continue
		}
		if !x.has(refundCreditNeedsRival) || c.isForReturn() || x.hasOtherEligibleMember(c.member) {
			return c, true
		}
	}
	return credit{}, false
}

// hasExpired reports whether a credit has run out. In its last millisecond, it lasts until its timer has fired, which
// leaves no event. The decision's notes then settle it.
func (x *turnCheck) hasExpired(c credit) bool {
	if c.expiresMs != x.nowMs {
		return c.expiresMs < x.nowMs
	}
	return c.member.id != x.d.recipient() || !x.usedCredit()
}

func (x *turnCheck) memberEligibility(m *member) eligibility {
	s, known := x.eligibilities[m]
	if !known {
		s = x.eligibilityOf(m, x.c)
		x.eligibilities[m] = s
	}
	return s
}

// isRuledOut reports whether a skip reason is certain to apply to m.
func (x *turnCheck) isRuledOut(m *member) bool {
	return m.lacksAny(x.c.needs) || x.memberEligibility(m).certain != 0
}

// canPick reports whether m could be picked. Where the events allow either answer, the decision's
// own account settles it.
func (x *turnCheck) canPick(m *member) bool {
	if x.isRuledOut(m) || x.out[m] != 0 {
		return false
	}
	s := x.memberEligibility(m)
	if s.possibleReasons() == 0 {
		return true
	}
	at := slices.IndexFunc(x.d.Skipped, func(skip Skip) bool { return skip.Agent == m.id })
	eligible := m.id == x.d.recipient() && x.d.advancesRingCursor()
	switch {
	case at >= 0 && x.d.Skipped[at].Reason == "skipping" && !m.fullHistory && m.skips == 0: // it may have been planned earlier
		eligible = false
	case at >= 0:
		eligible = parseSkipReason(x.d.Skipped[at].Reason)&(skipBusier|skipAhead|skipPlanned) != 0
	case x.d.advancesRingCursor() && (x.shared || m.skips > 0):
		eligible = eligible || !slices.Contains(x.c.Paused, m.id)
	}
	switch {
	case s.unknown == skipOffShift:
		x.uncheckable = cmp.Or(x.uncheckable, onShift)
	case s.unknown&^(skipDrainAllowance|skipPlanned) != 0, s.unknown != 0 && !eligible:
		x.uncheckable = missingStart
	}
	return eligible
}

// compareWithDecision returns what is wrong with the decision if p is right, and the check that it fails.
func (x *turnCheck) compareWithDecision(p pickResult) (check, mismatch string) {
	d, got := x.d, x.d.recipient()
	switch {
	case !d.advancesRingCursor() && p.member != nil:
		return CheckQueue, fmt.Sprintf("the rotation found nobody, although %s could take it", p.id)
	case !d.advancesRingCursor() && d.CursorAfter != d.CursorBefore:
		return CheckTurns, fmt.Sprintf("the cursor moved to %s without a turn", agentOrNobody(d.CursorAfter))
	case !d.advancesRingCursor():
		return CheckTurns, x.compareSkips(p.passed)
	case p.member != nil && p.id != got && got == x.c.avoid:
		return CheckReturn, fmt.Sprintf("it went back to %s, although %s could take it", got, p.id)
	case p.member == nil || p.id != got:
		return CheckTurns, x.describeWrongAgent(p)
	case x.usedCredit() != (p.credit.member != nil):
		return CheckTurns, fmt.Sprintf("the notes %v are wrong about whether %s went first on a refund, credit or return", d.Notes, got)
	case p.credit.member == nil && d.CursorAfter != got, p.credit.member != nil && d.CursorAfter != d.CursorBefore:
		return CheckTurns, fmt.Sprintf("cursor_after is %s after a turn of %s", agentOrNobody(d.CursorAfter), got)
	case d.Kind != "offer" && d.Kind != "escalation" && (d.Kind == "least_open") != (x.strategy == "least_open"):
		return CheckTurns, fmt.Sprintf("the decision is of kind %s, but the strategy is %s", d.Kind, x.strategy)
	}
	return CheckTurns, x.compareSkips(p.passed)
}

func (x *turnCheck) describeWrongAgent(p pickResult) string {
	got := agentOrNobody(x.d.recipient())
	text := "it went to " + got
	if m := x.t.members[got]; m == nil {
		text += " (not a member)"
	} else if s := x.memberEligibility(m); s.certain != 0 {
		text += " (" + s.certain.String() + ")"
	}
	if p.member == nil {
		return text + ", but nobody was eligible"
	}
	return text + ", but it was the turn of " + p.id
}

// compareSkips checks that the decision lists exactly the members before the pick, each with a
// reason that is true.
func (x *turnCheck) compareSkips(passed []ringSlot) string {
	listed, total := x.d.Skipped, 0
	for _, n := range x.d.SkipCounts {
		total += n
	}
	if n := len(listed); x.d.FallbackStep != nil && n == len(passed)+1 && x.t.members[listed[n-1].Agent] == nil {
		listed, total = listed[:n-1], total-1 // a fallback's agent who is at capacity
	}
	for i, s := range passed[:min(len(passed), maxSkipsListed)] {
		if i >= len(listed) || listed[i].Agent != s.id {
			return fmt.Sprintf("%s was skipped, but is not at place %d of passed_over", s.id, i+1)
		}
		valid := x.memberEligibility(s.member).possibleReasons() | x.out[s.member] | reasonIf(x.strategy == "least_open" && x.canPick(s.member), skipBusier) |
			reasonIf(x.strategy == "fewest_given" && x.canPick(s.member), skipAhead)
		if valid&parseSkipReason(listed[i].Reason) == 0 {
			return fmt.Sprintf("%s was skipped as %s, but was %s", s.id, listed[i].Reason, valid)
		}
	}
	if len(listed) > min(len(passed), maxSkipsListed) {
		return fmt.Sprintf("passed_over names %s, who was not skipped", listed[len(listed)-1].Agent)
	}
	counts := map[string]int{}
	for _, skip := range listed {
		if counts[skip.Reason]++; counts[skip.Reason] > x.d.SkipCounts[skip.Reason] {
			total = -1
		}
	}
	if total != len(passed) {
		return fmt.Sprintf("passed_over_counts is %v, which does not match the %d skipped members", x.d.SkipCounts, len(passed))
	}
	return ""
}
