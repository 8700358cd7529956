package explain

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/fsm/store"
)

// describeSkipped lists the skipped agents in a sentence, or returns "" if there are none.
func describeSkipped(s explainer) string {
	who, n := s.listSkipped()
	if n == 0 {
		return ""
	}
	return "Skipped: " + who + "."
}

// listSkipped lists the skipped agents with their skip reasons and returns how many there are.
// Agents that the record does not name are counted by reason.
func (s explainer) listSkipped() (who string, n uint32) {
	var rest []store.SkipCount // counts by reason, in the record's order
	for _, c := range s.decision.Counts {
		if at := slices.IndexFunc(rest, func(r store.SkipCount) bool { return r.Verdict == c.Verdict }); at >= 0 {
			rest[at].N += c.N
		} else {
			rest = append(rest, c)
		}
		n += c.N
	}
	var parts []string
	for _, p := range s.decision.Skipped {
		parts = append(parts, fmt.Sprintf("%s (%s)", agentName(s.state, p.Agent), s.skipReason(p)))
		if at := slices.IndexFunc(rest, func(r store.SkipCount) bool { return r.Verdict == p.Verdict && r.N > 0 }); at >= 0 {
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
		parts = append(parts, fmt.Sprintf("%d more (%s)", more, english.WordSeries(counts, "and")))
	}
	return english.WordSeries(parts, "and"), max(n, uint32(len(s.decision.Skipped)))
}

// skipReason returns the skip reason. For a status that has not changed since, it adds when that
// status began.
func (s explainer) skipReason(p store.SkippedMember) string {
	word, phrase := p.Verdict.String(), p.Verdict.Phrase()
	row, ok := s.state.Agents.Get(p.Agent)
	if lacks := s.describeUnmetRequirements(row); ok && word == "requirement" && lacks != "" {
		return lacks
	}
	if s.isSkippedByEscalation(p) {
		return escalatedPhrase
	}
	if period := s.team.Rate.Period; word == "rate_limited" && period != 0 {
		return "quota for the " + period.String() + " reached"
	}
	if ok && statuses[word] && row.Presence.Status.String() == word && row.Presence.SinceMs <= s.rec.TimeMs {
		if row.Presence.Reason == store.ReasonMissedOffers {
			phrase = "paused after missed offers"
		}
		phrase += " since " + formatRelativeTo(row.Presence.SinceMs, s.rec.TimeMs)
	}
	return phrase
}

const escalatedPhrase = "already had this conversation"

// isSkippedByEscalation tells an earlier assignee from an agent who declined an offer. Both have the same verdict.
func (s explainer) isSkippedByEscalation(p store.SkippedMember) bool {
	return p.Verdict.String() == "declined" && s.decision.Kind == store.DecidedEscalation
}
