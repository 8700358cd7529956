package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// addToTotal counts a decision that gave a conversation of a team to a new assignee.
func (tx *Tx) addToTotal(handle store.TeamHandle, d *store.Decision) {
	if tx.Teams.Limited.Len() == 0 {
		return
	}
	team, _ := tx.Teams.Get(handle)
	if team.Rotation.Strategy != store.FewestGiven || !team.Rotation.Totals.Counts(d) {
		return
	}
	m, member := tx.Members.Of(handle, d.Assignee)
	if !member {
		return
	}
	m.Total = store.ScoreboardOf(tx.State, team).Of(m)
	m.Total.Count++
	if offer, _ := tx.Offers.Get(tx.offer); !d.WentFirst() && (d.Kind != store.DecidedOffer || offer.Credit == 0) {
		m.Total.Level++
	}
	tx.Members.Put(m)
}

// resetTotalsIfChanged clears the totals of a team that has just selected fewest_given, or another period or
// time zone. Otherwise totals from earlier in the period would count again.
func (tx *Tx) resetTotalsIfChanged(old, row store.Team) {
	zone := func(team store.Team) string { return cmp.Or(team.Zone, &store.Zone{}).Name }
	if tx.Semantics < FairShareSince || row.Rotation.Strategy != store.FewestGiven ||
		old.Rotation.Strategy == store.FewestGiven && old.Rotation.Totals.Period() == row.Rotation.Totals.Period() && zone(old) == zone(row) {
		return
	}
	for _, m := range tx.MembersOf(row.Handle) {
		m.Total = store.Total{}
		tx.Members.Put(m)
	}
	for _, former := range slices.Collect(tx.FormerMembers.OfTeam(row.Handle)) {
		former.Member.Total = store.Total{}
		tx.FormerMembers.Put(former)
	}
}

// withTurnCounted returns m with one more turn in their level, if the team keeps totals.
func withTurnCounted(s *store.State, team store.Team, m store.Member) store.Member {
	if team.Rotation.Strategy == store.FewestGiven {
		m.Total = store.ScoreboardOf(s, team).Of(m)
		m.Total.Level++
	}
	return m
}

// subtractFromTotal removes a refunded turn from the displayed total. The refund's credit makes up for
// its level.
func (tx *Tx) subtractFromTotal(rec store.Record) {
	m, _ := tx.Members.Of(rec.Team, rec.Decision.Assignee)
	if m.Total.Count > 0 && rec.TimeMs >= m.Total.FromMs && m.Agent != rec.Decision.Before {
		m.Total.Count--
		tx.Members.Put(m)
	}
}

// markFewestGiven marks a choice as made by fewest_given, in which eligible members are skipped for their
// level and not for their load.
func (ch *turnPick) markFewestGiven() {
	ch.byLowestTotal = true
	for i := range ch.Passed {
		if ch.Passed[i].Verdict == rotation.Busier {
			ch.Passed[i].Verdict = rotation.Ahead
		}
	}
	for i := range ch.Counts {
		if ch.Counts[i].Verdict == rotation.Busier {
			ch.Counts[i].Verdict = rotation.Ahead
		}
	}
	slices.SortFunc(ch.Counts, func(a, b rotation.Count) int { return cmp.Compare(a.Verdict, b.Verdict) })
}
