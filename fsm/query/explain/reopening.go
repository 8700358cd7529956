package explain

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// IsAssigneeOutsideTeam reports whether rec took a reopened conversation from an assignee who was not in its team. The
// decision cannot list that agent as skipped, because they are in no ring. It is false if the team's history is no longer retained.
func IsAssigneeOutsideTeam(state *store.State, rec store.Record) bool {
	d := rec.Decision
	if d == nil || d.Trigger != store.ConversationReopened || d.PreviousAssignee == d.Assignee {
		return false
	}
	assignee, isKnown := state.Agents.Get(d.PreviousAssignee)
	if !isKnown || assignee.Kind == store.Bot { // an inbox's bot needs no team
		return false
	}
	earlier, _ := explainer{state: state, rec: rec}.previousDecision()
	team, hadTeam := state.Teams.Get(earlier.Team)
	if !hadTeam {
		return false
	}
	if team.Revision <= rec.Seq {
		_, isMember := state.Members.Lookup(team.Handle, assignee.Handle)
		return !isMember
	}
	revision, isRetained := state.Revisions.CurrentAt(store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}, rec.Seq)
	return isRetained && !slices.Contains(revision.Seats, assignee.Handle)
}

// describeNotes returns the text of each of the decision's notes, after the reason why a reopened conversation left its assignee.
func (s explainer) describeNotes(findText func(store.DecisionNote) (string, bool)) (texts []string) {
	isOutsideTeam := IsAssigneeOutsideTeam(s.state, s.rec)
	if isOutsideTeam {
		texts = append(texts, "{before} could not keep it: not a member of its team.")
	}
	for _, note := range s.decision.Notes {
		if isOutsideTeam && note == store.AssignedByReopen { // its text blames the assignee's status
			continue
		}
		text, known := findText(note)
		if !known {
			text = "Note: " + humanizeValue(note.String()) + "."
		}
		texts = append(texts, text)
	}
	return texts
}
