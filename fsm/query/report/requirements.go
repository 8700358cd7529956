package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A RequirementStats counts the decisions that required the same language, region and skills.
type RequirementStats struct {
	Requirement string // as in a restriction, without its inbox and exclusions
	Turns       int    // including refunded ones
	Queued      int    // how often a conversation had to wait
	Skipped     int    // members who did not meet the requirement, summed over turns and offers
}

// Requirements summarises routing by language, region and skills.
type Requirements struct {
	Demands     []RequirementStats // most often queued first
	Relaxations int                // steps of relaxation
	Relaxed     int                // conversations with at least one step
}

// A requirementEntry entry is a decision with a requirement, or a step of relaxation.
type requirementEntry struct {
	ms int64
	inboxTeam
	restriction      string
	relaxed          store.ConversationHandle // 0 for a decision
	skipped          uint32
	tookTurn, queued bool
}

func (d requirementEntry) timeMs() int64 { return d.ms }

// addRequirementEntry adds rec to the ledger if it is a step of relaxation or a restricted decision.
func (l *EventLedger) addRequirementEntry(rec *store.Record) {
	entry, d := requirementEntry{ms: rec.TimeMs, inboxTeam: sourceOf(rec)}, rec.Decision
	switch {
	case rec.Event == store.RequirementRelaxed:
		entry.relaxed = rec.Conversation
	case d == nil || !strings.Contains(d.Restriction, "skill=") && !strings.Contains(d.Restriction, "language=") && !strings.Contains(d.Restriction, "region="):
		return
	case d.Turn || rec.Event == store.OfferMade:
		entry.restriction, entry.tookTurn = d.Restriction, d.Turn
		for _, count := range d.Counts {
			if count.Verdict.String() == "requirement" {
				entry.skipped += count.N
			}
		}
	case d.Kind == store.DecidedWaiting:
		entry.restriction, entry.queued = d.Restriction, true
	default:
		return
	}
	l.requirements = appendOne(l.requirements, entry)
}

// sumRequirements sums the entries of a period.
func sumRequirements(entries []requirementEntry, period Period) (all Requirements) {
	rows, relaxed := map[string]*RequirementStats{}, map[store.ConversationHandle]bool{}
	requirements := map[string]string{} // by restriction
	for _, entry := range sliceInPeriod(entries, period) {
		if !period.Counts(entry.inbox, entry.team) {
			continue
		}
		if entry.relaxed != 0 {
			all.Relaxations++
			relaxed[entry.relaxed] = true
			continue
		}
		requirement, known := requirements[entry.restriction]
		if !known {
			requirement = requirementOfRestriction(entry.restriction)
			requirements[entry.restriction] = requirement
			rows[requirement] = cmp.Or(rows[requirement], &RequirementStats{Requirement: requirement})
		}
		row := rows[requirement]
		if row.Skipped += int(entry.skipped); entry.tookTurn {
			row.Turns++
		} else if entry.queued {
			row.Queued++
		}
	}
	for _, row := range rows {
		all.Demands = append(all.Demands, *row)
	}
	slices.SortFunc(all.Demands, func(a, b RequirementStats) int {
		return cmp.Or(cmp.Compare(b.Queued, a.Queued), cmp.Compare(b.Turns, a.Turns), cmp.Compare(a.Requirement, b.Requirement))
	})
	all.Relaxed = len(relaxed)
	return all
}

// requirementOfRestriction removes the inbox and the excluded agents from a restriction.
func requirementOfRestriction(restriction string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(restriction, ";"), func(part string) bool {
		return strings.HasPrefix(part, "inbox=") || strings.HasPrefix(part, "not=")
	}), ";")
}
