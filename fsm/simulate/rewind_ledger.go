package simulate

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A turnLedger recounts, from the records before the start, what members have had and are owed: rate limits
// and quotas, totals, skips, credits and wrap-up.
type turnLedger struct {
	fromMs   int64 // the earliest time that a rate limit or total counts from
	teams    map[store.TeamHandle]*teamLedger
	entries  []ledgerEntry // newest first
	wrapUps  map[store.AgentHandle]bool
	accounts map[seatKey]*memberTurnTally

	featureLevel uint32
}

// A ledgerEntry is the part of a record that a ledger needs.
type ledgerEntry struct {
	seatKey

	timeMs, chargedMs int64
	event             store.EventType
	turns             uint8
	credit            *store.TurnCredit // that the record granted

	passed           []store.SkippedMember // and those known to have been ineligible
	turn             bool                  // the rotation chose the agent
	first            store.DecisionNote    // why the agent went first, if they did
	charged, counted bool                  // towards the rate limit, and the total
}

type teamLedger struct {
	store.Team

	rateFromMs, totalFromMs int64               // after the start if the team keeps no such count
	highest                 uint32              // level
	skippers                []store.AgentHandle // the members who have had a skip
}

type memberTurnTally struct {
	givenMs []int64
	total   store.MemberTotal
	skips   uint32
	credits []store.TurnCredit // unspent, oldest first
}

func (w *stateRewinder) newTurnLedger() *turnLedger {
	l := &turnLedger{fromMs: w.NowMs, teams: map[store.TeamHandle]*teamLedger{}, wrapUps: map[store.AgentHandle]bool{}, accounts: map[seatKey]*memberTurnTally{}}
	l.featureLevel = w.now.FeatureLevel
	for team := range w.State.Teams.AscendByID("") {
		t := &teamLedger{Team: team, rateFromMs: w.NowMs + 2, totalFromMs: w.NowMs + 2}
		if limits := func(row store.Team) bool { return row.Rate.HasLimits() }; limits(team) {
			if t.rateFromMs = w.NowMs - team.Rate.WindowMs + 1; team.Rate.Period != 0 {
				t.rateFromMs, _ = team.Zone.PeriodBounds(team.Rate.Period, w.NowMs)
			}
			t.rateFromMs = w.conditionHeldSince(team, t.rateFromMs, limits)
		}
		if evens := func(row store.Team) bool { return row.Rotation.Strategy == store.FewestGiven }; evens(team) {
			t.totalFromMs, _ = team.Zone.PeriodBounds(team.Rotation.Totals.Period(), w.NowMs)
			t.totalFromMs = w.conditionHeldSince(team, t.totalFromMs, evens)
		}
		l.teams[team.Handle], l.fromMs = t, min(l.fromMs, t.rateFromMs, t.totalFromMs)
	}
	return l
}

// conditionHeldSince returns since when a condition has held for a team's configuration, but not before fromMs.
func (w *stateRewinder) conditionHeldSince(team store.Team, fromMs int64, holds func(store.Team) bool) int64 {
	resource, sinceMs := store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}, w.NowMs
	for r, ok := w.now.Revisions.CurrentAt(resource, w.first.Seq-1); ok && sinceMs > fromMs; r, ok = w.now.Revisions.CurrentAt(resource, r.Revision-1) {
		if row, err := store.DecodeRevisionRow[store.Team](r); err == nil && !holds(row) {
			return sinceMs
		}
		sinceMs = r.TimeMs
	}
	return fromMs
}

// collectRecord takes the records before the start, newest first. It keeps only what settle needs, because a
// quota can reach back a month.
func (l *turnLedger) collectRecord(w *stateRewinder, rec *store.Record) {
	t, d := l.teams[rec.Team], rec.Decision
	switch rec.Event {
	case store.WrapUpStarted, store.WrapUpEnded:
		if agent, _ := w.State.Agents.Get(rec.Agent); !l.wrapUps[rec.Agent] && rec.UntilMs > w.NowMs {
			agent.WrapUpMs = rec.UntilMs
			w.State.Agents.Put(agent)
			w.State.Timers.Put(store.Timer{DueMs: rec.UntilMs, Kind: store.TimerWrapUp, Agent: rec.Agent})
		}
		l.wrapUps[rec.Agent] = true
	case store.SkipPlanned, store.SkipCancelled, store.TurnsCredited, store.CreditCancelled, store.TurnRefunded:
		if t != nil {
			l.entries = append(l.entries, ledgerEntry{seatKey: seatKey{rec.Team, rec.Agent}, timeMs: rec.TimeMs, chargedMs: rec.Routing.ChargedMs,
				event: rec.Event, turns: rec.Turns, credit: creditOf(t.Team, rec)})
		}
	default:
		if d != nil && t != nil && (d.Assignee != 0 || rec.Event == store.OfferMade) {
			l.entries = append(l.entries, ledgerEntryOf(t.Rotation.Totals, rec))
		}
	}
}

// creditOf returns the credit that a record granted, or nil.
func creditOf(team store.Team, rec *store.Record) *store.TurnCredit {
	c := store.TurnCredit{Team: rec.Team, Agent: rec.Agent, Seq: rec.Seq}
	switch rec.Event {
	case store.TurnsCredited:
		c.Granted, c.ExpiresMs = uint32(rec.Turns), rec.TimeMs+fsm.GrantLifeMs
	case store.TurnRefunded:
		c.Decision, c.Restriction, c.ExpiresMs = rec.Refunds, rec.Routing.Refunded, cmp.Or(rec.UntilMs, rec.TimeMs+fsm.CreditLifeMs)
		if team.Rotation.Per == store.PerInbox {
			c.Inbox = cmp.Or(rec.Routing.Desk, rec.Inbox)
		}
	default:
		return nil
	}
	return &c
}

// ledgerEntryOf returns the entry for an assignment or an offer.
func ledgerEntryOf(totals store.TotalsSettings, rec *store.Record) ledgerEntry {
	d := rec.Decision
	e := ledgerEntry{seatKey: seatKey{rec.Team, cmp.Or(d.Assignee, rec.Agent)}, timeMs: rec.TimeMs}
	if e.turn = rec.Event == store.OfferMade || d.Turn && d.Kind != store.DecidedOffer; e.turn {
		e.passed = slices.Clip(d.Skipped)
		for _, agent := range append(slices.Clip(rec.Routing.Paused), d.PreviousAssignee) {
			if agent != 0 {
				e.passed = append(e.passed, store.SkippedMember{Agent: agent, Verdict: rotation.Excluded})
			}
		}
	}
	for _, note := range []store.DecisionNote{store.WentFirstRefunded, store.WentFirstCredited, store.WentFirstReturned} {
		if slices.Contains(d.Notes, note) {
			e.first = note
		}
	}
	if d.Assignee == 0 || d.Assignee == d.PreviousAssignee {
		return e
	}
	e.charged, e.counted = d.UsesQuota(), totals.CountsDecision(d)
	return e
}

func (l *turnLedger) tallyOf(seat seatKey) *memberTurnTally {
	if l.accounts[seat] == nil {
		l.accounts[seat] = &memberTurnTally{}
	}
	return l.accounts[seat]
}

// applyEntries adds up the entries, oldest first.
func (l *turnLedger) applyEntries() {
	for _, e := range slices.Backward(l.entries) {
		m := l.tallyOf(e.seatKey)
		m.credits = slices.DeleteFunc(m.credits, func(c store.TurnCredit) bool {
			return c.ExpiresMs < e.timeMs || e.event == store.CreditCancelled && c.Granted > 0
		})
		if e.credit != nil {
			m.credits = append(m.credits, *e.credit)
		}
		switch e.event {
		case store.SkipPlanned:
			m.skips = min(max(m.skips+uint32(e.turns), 1), fsm.MaxPendingTurns)
			if t := l.teams[e.team]; !slices.Contains(t.skippers, e.agent) {
				t.skippers = append(t.skippers, e.agent)
			}
		case store.SkipCancelled:
			m.skips = 0
		case store.TurnRefunded:
			if i := slices.Index(m.givenMs, e.chargedMs); i >= 0 {
				m.givenMs = slices.Delete(m.givenMs, i, i+1)
			}
		case store.EventNone:
			l.applyDecision(e, m)
		default:
		}
	}
	l.entries = nil
}

func (l *turnLedger) applyDecision(e ledgerEntry, m *memberTurnTally) {
	t := l.teams[e.team]
	if e.turn {
		l.useSkips(t, e, m)
		if !feature.IgnoredSkipStaysPending.ActiveAt(l.featureLevel) {
			m.skips = max(m.skips, 1) - 1 // nobody else could take the turn
		}
		m.spendCredit(e.first)
	}
	if e.charged && e.timeMs >= t.rateFromMs {
		m.givenMs = append(m.givenMs, e.timeMs)
	}
	if e.counted && (e.first == 0 || e.first == store.WentFirstReturned && feature.ReturnCreditCountsInTotal.ActiveAt(l.featureLevel)) {
		t.raiseLevel(m, e.timeMs)
	}
}

// useSkips uses up the skips of the members who came before the taker of a turn. A decision lists only those
// between the cursor and the taker. The others came first by an older credit or a lower level, and are
// assumed to have been eligible unless the decision says otherwise.
func (l *turnLedger) useSkips(t *teamLedger, e ledgerEntry, taker *memberTurnTally) {
	for _, agent := range t.skippers {
		m, listed, eligible := l.tallyOf(seatKey{e.team, agent}), false, true
		if m == taker || m.skips == 0 {
			continue
		}
		for _, p := range e.passed {
			if p.Agent == agent {
				listed = listed || p.Verdict == rotation.Skipping
				eligible = eligible && p.Verdict == rotation.Skipping
			}
		}
		switch {
		case !eligible && !listed:
		case len(m.credits) > 0 && (e.first == 0 || len(taker.credits) == 0 || m.credits[0].Seq < taker.credits[0].Seq):
			m.skips-- // a skip cancels out a credit
			m.spendCreditAt(0)
		case listed, e.first == 0 && t.level(m) < t.level(taker):
			m.skips--
			t.raiseLevel(m, e.timeMs)
		}
	}
}

// level returns a member's level within the team's catch-up limit.
func (t *teamLedger) level(m *memberTurnTally) uint32 {
	limit := t.Rotation.Totals.MaxCatchUp()
	return max(m.total.Level, max(t.highest, limit)-limit)
}

// raiseLevel adds one to a member's level, if the team counts from atMs or earlier.
func (t *teamLedger) raiseLevel(m *memberTurnTally, atMs int64) {
	if atMs >= t.totalFromMs {
		m.total.Level = t.level(m) + 1
		t.highest = max(t.highest, m.total.Level)
	}
}

// spendCredit uses one turn of the oldest credit of the kind that a note names.
func (m *memberTurnTally) spendCredit(first store.DecisionNote) {
	m.spendCreditAt(slices.IndexFunc(m.credits, func(c store.TurnCredit) bool {
		return first == store.WentFirstCredited && c.Granted > 0 || first == store.WentFirstRefunded && c.Granted == 0
	}))
}

func (m *memberTurnTally) spendCreditAt(i int) {
	switch {
	case i < 0:
	case m.credits[i].Granted > 1:
		m.credits[i].Granted--
	default:
		m.credits = slices.Delete(m.credits, i, i+1)
	}
}

// restoreLimits gives a member what their verdict depends on.
func (l *turnLedger) restoreLimits(m *store.Member) {
	past := l.tallyOf(seatKey{m.Team, m.Agent})
	var given []byte
	for _, ms := range past.givenMs {
		given = binary.BigEndian.AppendUint64(given, uint64(ms))
	}
	m.AssignmentTimes, m.Skips, m.MoreSkips = cbor.ByteString(given), past.skips > 0, uint8(max(past.skips, 1)-1)
}

// restoreTotalsAndCredits gives a team's members their totals and credits.
func (l *turnLedger) restoreTotalsAndCredits(w *stateRewinder, team store.Team) {
	s := w.State
	for _, m := range s.MembersOf(team.Handle) {
		past := l.tallyOf(seatKey{m.Team, m.Agent})
		if m.Total = past.total; m.Total.Level > 0 {
			m.Total.FromMs, _ = team.Zone.PeriodBounds(team.Rotation.Totals.Period(), w.NowMs)
			s.Members.Put(m)
		}
		for _, c := range past.credits {
			if c.ExpiresMs > w.NowMs {
				s.Credits.Put(c)
				s.Timers.Put(store.Timer{DueMs: c.ExpiresMs, Kind: store.TimerCredit, Team: c.Team, Agent: c.Agent, Ref: c.Seq})
			}
		}
	}
}
