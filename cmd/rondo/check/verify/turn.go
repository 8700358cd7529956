package verify

import (
	"cmp"
	"fmt"
	"slices"
)

// skipsListed is how many skipped members a decision names. It counts the rest.
const skipsListed = 32

// A turn is the recomputation of one decision of a rotation.
type turn struct {
	*Verifier
	d        *Decision
	c        *conversation
	t        *team
	key      ringKey
	strategy string
	shared   bool // it is taken in the shared ring or in wait order; see shared_ring.go
	why      doubt

	standings map[*member]standing
	out       map[*member]reasons // members who sit out, although they are eligible
}

// A pick is the result of a strategy.
type pick struct {
	seat                 // member is nil if nobody is eligible
	credit     credit    // that let the member go first, if any
	passed     []seat    // the members before the pick
	candidates []*member // in the shared ring: the members who could have been picked
	skipped    []pick    // the turns that members with a planned skip gave up
}

// checkTurn recomputes whose turn it was, or that nobody was eligible, and moves the ring.
func checkTurn(v *Verifier, e *Event, c *conversation) {
	d, t := e.Data.Decision, v.team(c.team)
	if t.doubt() != "" {
		if d.movesRing() {
			t.loseTurns(v.nowMs)
		}
		v.count(CheckTurns, t.doubt())
		return
	}
	if !t.config.AutoAssign && !d.movesRing() {
		return
	}
	if want, known := v.restriction(c); known && want != d.Restriction {
		v.violate(CheckTurns, e, "restriction is %q, but the conversation requires %q", d.Restriction, want)
	}
	x := &turn{Verifier: v, d: d, c: c, t: t, key: ringOf(v, t, c, d.Restriction), standings: map[*member]standing{},
		strategy: cmp.Or(c.Override.Strategy, t.config.Rotation.Strategy)}
	picks, check, wrong := x.recompute()
	if wrong != "" {
		v.violate(check, e, "%s", wrong)
	}
	v.count(CheckTurns, x.why)
	if d.movesRing() {
		if c.avoid != "" {
			v.count(CheckReturn, x.why)
			watchReturn(v, e, c)
		}
		x.advance(picks)
	}
}

// recompute returns the picks that agree with the decision, one for each position that the ring
// may have been at. If there is none, it returns the failed check and what is wrong.
func (x *turn) recompute() (picks []pick, check, wrong string) {
	orders, known := x.orders()
	if !known {
		x.why = missingStart
		return nil, "", ""
	}
	if len(orders) == 0 {
		return nil, CheckTurns, fmt.Sprintf("cursor_before is %s, but the last turn was that of %s", orNobody(x.d.CursorBefore), orNobody(lastAgent(x)))
	}
	var first *member
	for i, seats := range orders {
		p := pickAvoiding(x, seats)
		if i == 0 {
			first = p.member
		} else if p.member != first {
			x.why = cmp.Or(x.why, vagueCursor)
		}
		if failed, detail := x.compare(p); detail == "" {
			picks = append(picks, p)
		} else if wrong == "" {
			check, wrong = failed, detail
		}
	}
	if len(picks) > 0 || x.why == dwellCredit || x.why == missingStart {
		return picks, "", ""
	}
	return nil, check, wrong
}

// pickAvoiding picks the agent from whom the conversation was taken only if nobody else can be.
func pickAvoiding(x *turn, seats []seat) pick {
	x.out = map[*member]reasons{}
	if m := x.t.members[x.c.avoid]; m != nil {
		x.out[m] = excluded
		if p := pickSkipping(x, seats); p.member != nil {
			return p
		}
		clear(x.out)
	}
	return pickSkipping(x, seats)
}

// pickSkipping passes the turn on from members with a planned skip, unless nobody else can take it.
func pickSkipping(x *turn, seats []seat) pick {
	var skipped []pick
	for {
		p := x.pick(seats)
		switch {
		case p.member != nil && p.skips > 0:
			x.out[p.member], skipped = skipping, append(skipped, p)
		case p.member == nil && len(skipped) > 0:
			for _, inVain := range skipped {
				delete(x.out, inVain.member)
			}
			return skipped[0]
		default:
			p.skipped = skipped
			return p
		}
	}
}

// pick applies the strategy: the oldest credit, or else the first eligible seat, or the first among
// those with the fewest open conversations (least_open) or the lowest level (fewest_given).
func (x *turn) pick(seats []seat) (p pick) {
	if c, found := firstCredit(x); found {
		return pick{seat: seat{member: c.member}, credit: c}
	}
	p.passed = seats
	totals := totalsFor(x)
	for i, s := range seats {
		if !x.eligible(s.member) {
			continue
		}
		switch order := compareLoad(x, s.member, p.member, totals); {
		case order < 0:
			p.seat, p.passed, p.candidates = s, seats[:i], []*member{s.member}
		case order == 0:
			p.candidates = append(p.candidates, s.member)
		}
		if !x.shared && x.strategy != "least_open" && x.strategy != "fewest_given" {
			break
		}
	}
	return p
}

func compareLoad(x *turn, m, best *member, totals map[*member]total) int {
	var key share
	switch x.t.config.Rotation.LeastOpenBy {
	case "team":
		key.team = x.t.id
	case "inbox":
		key.inbox = x.c.inbox
	}
	if x.strategy == "least_open" && (m.born == 0 || !m.whole) {
		x.why = missingStart
	}
	switch {
	case best == nil:
		return -1
	case x.strategy == "fewest_given":
		if !x.t.whole || x.t.uncountedMs >= totals[m].fromMs {
			x.why = missingStart
		}
		return cmp.Compare(totals[m].level, totals[best].level)
	case x.strategy == "least_open":
		return cmp.Compare(m.load[key], best.load[key])
	default:
		return 0
	}
}

func firstCredit(x *turn) (credit, bool) {
	if config := x.t.config; config.Rotation.OnReturn == "next" &&
		(config.DwellSeconds > 0 || slices.ContainsFunc(x.t.ring, func(m *member) bool { return m.dwelt && x.eligible(m) })) {
		x.why = dwellCredit
	} else if x.wentFirst() && (!x.t.whole || x.agent(x.d.recipient()).born == 0) {
		x.why = missingStart
	}
	for _, c := range x.t.credits {
		if x.why == dwellCredit && c.member.id == x.d.recipient() && c.forReturn() != slices.Contains(x.d.Notes, "returned") {
			continue // the order of the member's credits is unknown, so the note says which was used
		}
		if c.expiresMs > x.nowMs && (c.ring == nil || *c.ring == x.key) && x.eligible(c.member) && (!x.level10 || c.forReturn() || hasRival(x, c.member)) {
			return c, true
		}
	}
	return credit{}, false
}

func (x *turn) standingOf(m *member) standing {
	s, known := x.standings[m]
	if !known {
		s = x.standing(m, x.c)
		x.standings[m] = s
	}
	return s
}

// eligible reports whether m could be picked. Where the events allow either answer, the decision's
// own account settles it.
func (x *turn) eligible(m *member) bool {
	s := x.standingOf(m)
	if s.must != 0 || x.out[m] != 0 {
		return false
	}
	if s.possible() == 0 {
		return true
	}
	at := slices.IndexFunc(x.d.Skipped, func(skip Skip) bool { return skip.Agent == m.id })
	eligible := m.id == x.d.recipient() && x.d.movesRing()
	switch {
	case at >= 0 && x.d.Skipped[at].Reason == "skipping" && !m.whole && m.skips == 0: // it may have been planned earlier
		eligible = false
	case at >= 0:
		eligible = reasonNamed(x.d.Skipped[at].Reason)&(busier|ahead|skipping) != 0
	case x.d.movesRing() && (x.shared || m.skips > 0):
		eligible = eligible || !slices.Contains(x.c.Paused, m.id)
	}
	switch {
	case s.unknown == offShift:
		x.why = cmp.Or(x.why, onShift)
	case s.unknown&^(drainAllowance|skipping) != 0, s.unknown != 0 && !eligible:
		x.why = missingStart
	}
	return eligible
}

// compare returns what is wrong with the decision if p is right, and the check that it fails.
func (x *turn) compare(p pick) (check, wrong string) {
	d, got := x.d, x.d.recipient()
	switch {
	case !d.movesRing() && p.member != nil:
		return CheckQueue, fmt.Sprintf("the rotation found nobody, although %s could take it", p.id)
	case !d.movesRing() && d.CursorAfter != d.CursorBefore:
		return CheckTurns, fmt.Sprintf("the cursor moved to %s without a turn", orNobody(d.CursorAfter))
	case !d.movesRing():
		return CheckTurns, compareSkips(x, p.passed)
	case p.member != nil && p.id != got && got == x.c.avoid:
		return CheckReturn, fmt.Sprintf("it went back to %s, although %s could take it", got, p.id)
	case p.member == nil || p.id != got:
		return CheckTurns, wrongAgent(x, p)
	case x.wentFirst() != (p.credit.member != nil):
		return CheckTurns, fmt.Sprintf("the notes %v are wrong about whether %s went first on a refund, credit or return", d.Notes, got)
	case p.credit.member == nil && d.CursorAfter != got, p.credit.member != nil && d.CursorAfter != d.CursorBefore:
		return CheckTurns, fmt.Sprintf("cursor_after is %s after a turn of %s", orNobody(d.CursorAfter), got)
	case d.Kind != "offer" && d.Kind != "escalation" && (d.Kind == "least_open") != (x.strategy == "least_open"):
		return CheckTurns, fmt.Sprintf("the decision is of kind %s, but the strategy is %s", d.Kind, x.strategy)
	}
	return CheckTurns, compareSkips(x, p.passed)
}

func wrongAgent(x *turn, p pick) string {
	got := orNobody(x.d.recipient())
	text := "it went to " + got
	if m := x.t.members[got]; m == nil {
		text += " (not a member)"
	} else if s := x.standingOf(m); s.must != 0 {
		text += " (" + s.must.String() + ")"
	}
	if p.member == nil {
		return text + ", but nobody was eligible"
	}
	return text + ", but it was the turn of " + p.id
}

// compareSkips checks that the decision lists exactly the members before the pick, each with a
// reason that is true.
func compareSkips(x *turn, passed []seat) string {
	listed, total := x.d.Skipped, 0
	for _, n := range x.d.SkipCounts {
		total += n
	}
	if n := len(listed); x.d.FallbackStep != nil && n == len(passed)+1 && x.t.members[listed[n-1].Agent] == nil {
		listed, total = listed[:n-1], total-1 // a fallback's agent who is at capacity
	}
	for i, s := range passed[:min(len(passed), skipsListed)] {
		if i >= len(listed) || listed[i].Agent != s.id {
			return fmt.Sprintf("%s was skipped, but is not at place %d of passed_over", s.id, i+1)
		}
		valid := x.standingOf(s.member).possible() | x.out[s.member] | when(x.strategy == "least_open" && x.eligible(s.member), busier) |
			when(x.strategy == "fewest_given" && x.eligible(s.member), ahead)
		if valid&reasonNamed(listed[i].Reason) == 0 {
			return fmt.Sprintf("%s was skipped as %s, but was %s", s.id, listed[i].Reason, valid)
		}
	}
	if len(listed) > min(len(passed), skipsListed) {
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
