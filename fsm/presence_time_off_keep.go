package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// An agent on vacation who reads their mail for an hour, and then clicks Away or signs off, has not come back.
//
// Invariant: another absence neither shortens time off nor removes its deputy. Only a request that says so does: one that makes the
// agent available or absent until further notice, or that sets keep_plans to false.

// keepTimeOff returns the presence that results if next is set during was. If next has no end and is deferred, it begins when the
// time off ends.
func (tx *Tx) keepTimeOff(was, next store.Presence, isDeferred bool) store.Presence {
	endMs := was.TimeOffUntilMs()
	isPlainBreak := was.Status == rotation.StatusInBreak && endMs == 0 && !was.IsIndefinite()
	if next.Status == rotation.StatusAvailable || isPlainBreak {
		return next
	}
	changesDeputy := next.Deputy != 0 && next.Deputy != was.NamedDeputy()
	next.Deputy = cmp.Or(next.Deputy, was.NamedDeputy())
	switch {
	case endMs <= tx.NowMs || next.Indefinite || next.UntilMs >= endMs:
		return next
	case next.UntilMs == 0:
		return continueTimeOff(was, next, isDeferred)
	}
	// Some teams skip only agents who are away, so Away covers Unavailable, but not the reverse.
	coversStatus := was.Status == next.Status || was.Status == rotation.StatusAway
	if coversStatus && next.Status != rotation.StatusInBreak && was.UntilMs >= next.UntilMs && !changesDeputy {
		was.Lease = next.Lease
		return was
	}
	next.Before = tx.statusesToRestore(was, next, was.Status != rotation.StatusInBreak)
	return next
}

// continueTimeOff is keepTimeOff for a next without an end, during time off that has one.
func continueTimeOff(was, next store.Presence, isDeferred bool) store.Presence {
	// An agent who is away for lunch, and then removes the end, must not be given customers after lunch.
	isBrief := was.TimeOffUntilMs()-was.SinceMs < store.DayMs && was.NamedDeputy() == 0 && !was.IsFromCalendar()
	if isBrief && !isDeferred {
		return next
	}
	kept := was
	kept.Lease, kept.Deputy, kept.HasStandingDeputy = next.Lease, next.Deputy, false
	if next.Status == rotation.StatusAway {
		kept.Status = next.Status
	}
	if !isDeferred {
		kept.Reason = cmp.Or(next.Reason, was.Reason)
		return kept
	}
	timed := slices.DeleteFunc(slices.Clone(was.Before), func(p store.PreviousPresence) bool { return p.UntilMs == 0 })
	kept.Before = append(timed, store.PreviousPresence{Status: next.Status, Reason: next.Reason})
	return kept
}
