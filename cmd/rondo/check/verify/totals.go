package verify

import (
	"cmp"
	"slices"
)

// Under fewest_given, the eligible member with the lowest level is next. A level counts a member's
// assignments and skipped turns in the period, and is at most max_catch_up below the team's highest.

// A periodTotal is a member's level in the period that starts at fromMs.
type periodTotal struct {
	fromMs int64
	level  int
}

// periodTotals returns every member's total in the period that contains ms.
func periodTotals(t *team, ms int64) map[*member]periodTotal {
	fromMs, highest := t.config.periodStart(t.config.Rotation.Period, ms), 0
	totals := map[*member]periodTotal{}
	for _, m := range t.ring {
		if m.total.fromMs == fromMs {
			totals[m], highest = m.total, max(highest, m.total.level)
		}
	}
	for _, m := range t.ring {
		totals[m] = periodTotal{fromMs, max(totals[m].level, highest-t.config.Rotation.MaxCatchUp)}
	}
	return totals
}

// addToTotal adds n to m's level, if the team keeps totals.
func (m *member) addToTotal(ms int64, n int) {
	if m.team.config.Rotation.Strategy == "fewest_given" {
		m.total = periodTotals(m.team, ms)[m]
		m.total.level += n
	}
}

// countDecisionInTotal follows a decision about c in its assignee's total.
func (v *Verifier) countDecisionInTotal(d *Decision, c *conversation) {
	t := v.team(c.team)
	if d.OfferedTo != "" {
		c.onCredit = d.usedCredit()
	}
	if d.Assignee == "" || d.Assignee == d.PreviousAssignee {
		return
	}
	if t.unknownConfigReason() != "" {
		t.uncountedMs = v.nowMs
		return
	}
	switch m := t.members[d.Assignee]; {
	case m == nil, !t.countsInTotal(d):
	case d.usedCredit(), d.Kind == "offer" && c.onCredit:
		m.addToTotal(v.nowMs, 0)
	default:
		m.addToTotal(v.nowMs, 1)
	}
}

func (t *team) countsInTotal(d *Decision) bool {
	switch {
	case d.Kind == "bot", d.Kind == "undo", slices.Contains(d.Notes, "not_in_total"):
		return false
	case slices.Contains([]string{"owner", "account_owner", "last_assignee"}, d.Kind):
		return t.config.Rotation.CountOwned
	default:
		return t.config.Rotation.CountManual || !slices.Contains([]string{"manual", "claim", "transfer"}, d.Kind)
	}
}

// uncountUndone follows e if it undoes an assignment that used no turn. previous is the conversation before e.
func (v *Verifier) uncountUndone(e *Event, previous *conversation) {
	t, undone := v.team(previous.team), previous.latestDecision
	m := t.members[e.Data.Decision.PreviousAssignee]
	if m == nil || e.Data.Decision.Undoes == "" || !v.mayHave(undoUncounts) {
		return
	}
	if ms := e.Data.Routing.ChargedMs; ms != 0 {
		m.refundRateCharge(e.Data.Decision.Undoes, ms)
		m.refundedSeq = e.Data.Seq
		v.markTouched(m.agent)
	}
	if undone == nil || t.unknownConfigReason() != "" {
		t.uncountedMs = v.nowMs
		return
	}
	wasCounted := !undone.ConsumedTurn && undone.Assignee != undone.PreviousAssignee && t.countsInTotal(undone)
	if total := periodTotals(t, v.nowMs)[m]; wasCounted && previous.latestDecisionMs >= total.fromMs {
		m.addToTotal(v.nowMs, -min(total.level, 1))
	}
}

// resetTotals clears the totals of a team that has selected fewest_given, or another period or time zone.
func (v *Verifier) resetTotals(t *team, old *TeamConfig) {
	now := t.config
	if v.has(totalsResetOnChange) && (old.Rotation.Strategy != now.Rotation.Strategy || old.Rotation.Period != now.Rotation.Period || old.TimeZone != now.TimeZone) {
		for _, m := range t.currentAndFormerMembers() {
			m.total = periodTotal{}
		}
	}
}

// totalsForTurn returns the totals that a turn goes by, or nil under another strategy.
func (x *turnCheck) totalsForTurn() map[*member]periodTotal {
	if x.strategy != "fewest_given" {
		return nil
	}
	return periodTotals(x.t, x.nowMs)
}

// applyTurnCredit follows a supervisor's credit of turns, or its cancellation.
func (v *Verifier) applyTurnCredit(e *Event) {
	m := v.team(e.Data.Team).members[e.Data.Agent]
	switch {
	case m == nil:
	case e.Type == "turn.credited":
		m.team.grantCredits(credit{member: m, seq: e.Data.Seq, expiresMs: v.nowMs + grantLifetimeMs}, e.Data.Turns)
	case e.Data.Refunds != "":
		if !e.Data.From.IsZero() {
			m.rateCharges = append(m.rateCharges, rateCharge{e.Data.Refunds, e.Data.From.UnixMilli()})
			slices.SortStableFunc(m.rateCharges, func(a, b rateCharge) int { return cmp.Compare(a.ms, b.ms) })
		}
		isDropped := false
		m.team.dropCredits(func(c credit) bool {
			isFromBaseline := c.refunds == "" && c.ring != nil && c.member == m && c.expiresMs == e.Data.Until.UnixMilli()
			drops := !isDropped && (c.refunds == e.Data.Refunds || isFromBaseline)
			isDropped = isDropped || drops
			return drops
		})
	default:
		m.team.dropCredits(func(c credit) bool { return c.member == m && c.granted > 0 })
	}
}

// grantCredits adds one copy of c for each turn, and returns the first.
func (t *team) grantCredits(c credit, turns int) credit {
	for c.granted = 1; c.granted <= turns; c.granted++ {
		t.addCredit(c)
	}
	c.granted = 1
	return c
}
