package explain

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// skipped lists the skipped agents in a sentence, or returns "" if there are none.
func skipped(s story) string {
	who, n := missing(s)
	if n == 0 {
		return ""
	}
	return "Skipped: " + who + "."
}

// missing lists the skipped agents with their skip reasons and returns how many there are.
// Agents that the record does not name are counted by reason.
func missing(s story) (who string, n uint32) {
	var rest []store.Count // counts by reason, in the record's order
	for _, c := range s.decision.Counts {
		if at := slices.IndexFunc(rest, func(r store.Count) bool { return r.Verdict == c.Verdict }); at >= 0 {
			rest[at].N += c.N
		} else {
			rest = append(rest, c)
		}
		n += c.N
	}
	var parts []string
	for _, p := range s.decision.Passed {
		parts = append(parts, fmt.Sprintf("%s (%s)", agent(s.state, p.Agent), reasonOf(s, p)))
		if at := slices.IndexFunc(rest, func(r store.Count) bool { return r.Verdict == p.Verdict && r.N > 0 }); at >= 0 {
			rest[at].N--
		}
	}
	var counts []string
	more := uint32(0)
	for _, reason := range rest {
		if reason.N > 0 {
			more += reason.N
			counts = append(counts, fmt.Sprintf("%d %s", reason.N, reason.Verdict.Phrase()))
		}
	}
	if more > 0 {
		parts = append(parts, fmt.Sprintf("%d more (%s)", more, list(counts)))
	}
	return list(parts), max(n, uint32(len(s.decision.Passed)))
}

// reasonOf returns the skip reason. For a status that has not changed since, it adds when that
// status began.
func reasonOf(s story, p store.PassedOver) string {
	word, said := p.Verdict.String(), p.Verdict.Phrase()
	row, ok := s.state.Agents.Get(p.Agent)
	if lacks := unmet(s, row); word == "requirement" && lacks != "" {
		return lacks
	}
	if period := s.team.Rate.Period; word == "rate_limited" && period != 0 {
		return "quota for the " + period.String() + " reached"
	}
	if ok && statuses[word] && row.Presence.Status.String() == word && row.Presence.SinceMs <= s.rec.TimeMs {
		if row.Presence.Reason == store.ReasonMissedOffers {
			said = "paused after missed offers"
		}
		said += " since " + since(row.Presence.SinceMs, s.rec.TimeMs)
	}
	return said
}
