package checker

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// Decision kinds, as the API names them, and the number of skipped agents that a decision lists.
const (
	kindRotation  = "rotation"
	kindWaiting   = "waiting"
	kindClaim     = "claim"
	kindManual    = "manual"
	kindLast      = "last_assignee"
	maxSkipsShown = 32
)

// queueReasons lists the reasons for which a conversation waits in a team's queue.
var queueReasons = []string{"no_one_available", "no_members", "no_access", "no_language", "no_region", "no_skill", "agent_excluded", "queue_ahead"}

type reportFunc func(format string, args ...any)

// compareDecision returns the differences between a decision and the current model.
func (m *rotationModel) compareDecision(r *history.Record) []string {
	var differences []string
	report := func(format string, args ...any) { differences = append(differences, fmt.Sprintf(format, args...)) }
	d := m.conversations[r.Conversation]
	if d == nil {
		d = &conversationModel{}
	}
	if d.begun == (r.Type == typeOpened) {
		report("unexpected %s (opened before: %v)", r.Type, d.begun)
	}
	if r.Decision.Previous != d.assignee && !d.closeUncertain {
		report("previous_assignee is %s, expected %s", agentOrNobody(r.Decision.Previous), agentOrNobody(d.assignee))
	}
	if (r.Decision.Kind == kindRotation) != r.Decision.Turn {
		report("consumed_turn is %v, which contradicts the kind of decision", r.Decision.Turn)
	}
	switch r.Decision.Kind {
	case kindRotation:
		m.compareTurn(r, report)
	case kindWaiting:
		m.compareWaiting(r, report)
	case kindClaim:
		if d.open && d.assignee != "" && !d.closeUncertain {
			report("claimed by %s while assigned to %s", r.Decision.Assignee, d.assignee)
		}
	case kindManual:
	case kindLast:
		if d.open && !d.closeUncertain || !m.mayKeepAssignee(r, r.Decision.Assignee) || r.Decision.Assignee != r.Decision.Previous {
			report("reopened for %s, who is %s; the last assignee was %s", agentOrNobody(r.Decision.Assignee), m.statuses[r.Decision.Assignee], agentOrNobody(d.assignee))
		}
	default:
		report("the workload cannot cause this kind of decision")
	}
	if r.Type == typeReopened && r.Decision.Kind != kindLast && m.mayKeepAssignee(r, d.assignee) && !d.closeUncertain {
		report("reopened, but not returned to %s, who could have kept it", d.assignee)
	}
	return differences
}

// mayKeepAssignee reports whether a reopened conversation returns to agent, its last assignee. The agent
// must be available and a member of the conversation's team.
func (m *rotationModel) mayKeepAssignee(r *history.Record, agent string) bool {
	t := m.teams[r.Team]
	return m.statuses[agent] == available && (t == nil || slices.Contains(t.Members, agent))
}

func (m *rotationModel) compareTurn(r *history.Record, report reportFunc) {
	t := m.teams[r.Team]
	if t == nil || !slices.Contains(t.Inboxes, r.Inbox) {
		report("inbox %s of team %s has no rotation", r.Inbox, r.Team)
		return
	}
	next, skipped := m.nextAgent(t, r)
	last := t.last[t.ringKey(r.Inbox)]
	if r.Decision.Assignee != next {
		report("assigned to %s, but after %s it was the turn of %s", agentOrNobody(r.Decision.Assignee), agentOrNobody(last), agentOrNobody(next))
	} else {
		compareSkipped(r.Decision, skipped, report)
	}
	if r.Decision.CursorBefore != last || r.Decision.CursorAfter != r.Decision.Assignee {
		report("the cursor moved from %s to %s, but %s took the last turn", agentOrNobody(r.Decision.CursorBefore), agentOrNobody(r.Decision.CursorAfter), agentOrNobody(last))
	}
	if overtaken := m.findOvertaken(t, r); overtaken != "" {
		report("overtook %s in the queue", overtaken)
	}
}

// findOvertaken returns a waiting conversation that the assignee of r should have got first, or "". An agent who lost a
// conversation takes others first, at least those that were waiting at the time.
func (m *rotationModel) findOvertaken(t *teamModel, r *history.Record) string {
	agent := r.Decision.Assignee
	assigned := m.conversations[r.Conversation]
	isReached := false
	for _, id := range t.queue {
		waiting := m.conversations[id]
		switch {
		case id == r.Conversation:
			isReached = true
		case waiting.closeUncertain, waiting.isPassedOverBy(agent):
		case !isReached, assigned.isPassedOverBy(agent) && waiting.queuedAtSeq < assigned.putBackSeq:
			return id
		}
	}
	return ""
}

func (m *rotationModel) compareWaiting(r *history.Record, report reportFunc) {
	if r.Decision.Assignee != "" {
		report("waiting, but assigned to %s", r.Decision.Assignee)
	}
	t := m.teams[r.Team]
	if !slices.Contains(queueReasons, r.Decision.Reason) {
		if t != nil {
			report("waiting for manual assignment (%s), but its inbox has a rotation", r.Decision.Reason)
		}
		return
	}
	if t == nil {
		report("queued in team %s, which has no rotation", r.Team)
		return
	}
	next, skipped := m.nextAgent(t, r)
	if next != "" && m.oldestWaiting(t) == "" {
		report("queued although %s was available", next)
	}
	if last := t.last[t.ringKey(r.Inbox)]; r.Decision.CursorBefore != last || r.Decision.CursorAfter != last {
		report("the cursor moved from %s to %s, but no turn was taken after %s", agentOrNobody(r.Decision.CursorBefore), agentOrNobody(r.Decision.CursorAfter), agentOrNobody(last))
	}
	if next == "" {
		compareSkipped(r.Decision, skipped, report)
	}
}

// oldestWaiting returns the oldest conversation that is certain to be waiting, or "".
func (m *rotationModel) oldestWaiting(t *teamModel) string {
	for _, id := range t.queue {
		if !m.conversations[id].closeUncertain {
			return id
		}
	}
	return ""
}

func compareSkipped(d *history.Decision, skipped []history.SkippedAgent, report reportFunc) {
	if shown := skipped[:min(len(skipped), maxSkipsShown)]; !slices.Equal(shown, d.Skipped) {
		report("skipped %v, expected %v", d.Skipped, shown)
	}
	counts := map[string]int{}
	for _, p := range skipped {
		counts[p.Reason]++
	}
	if fmt.Sprint(counts) != fmt.Sprint(d.Counts) {
		report("passed_over_counts is %v, expected %v", d.Counts, counts)
	}
}
