package check

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/scripts/chaos/history"
)

// Decision kinds, as the API names them, and the number of skipped agents that a decision lists.
const (
	kindRotation = "rotation"
	kindWaiting  = "waiting"
	kindClaim    = "claim"
	kindManual   = "manual"
	kindLast     = "last_assignee"
	passedShown  = 32
)

// queued lists the reasons for which a conversation waits in a team's queue.
var queued = []string{"no_one_available", "no_members", "no_access", "no_language", "no_region", "no_skill", "agent_excluded", "queue_ahead"}

type say func(format string, args ...any)

// judge returns the differences between a decision and the current model.
func (m *model) judge(r *history.Record) []string {
	var wrong []string
	tell := func(format string, args ...any) { wrong = append(wrong, fmt.Sprintf(format, args...)) }
	d := m.cases[r.Conversation]
	if d == nil {
		d = &deal{}
	}
	if d.begun == (r.Type == typeOpened) {
		tell("unexpected %s (opened before: %v)", r.Type, d.begun)
	}
	if r.Decision.Previous != d.assignee && !d.loose {
		tell("previous_assignee is %s, expected %s", name(r.Decision.Previous), name(d.assignee))
	}
	if (r.Decision.Kind == kindRotation) != r.Decision.Turn {
		tell("consumed_turn is %v, which contradicts the kind of decision", r.Decision.Turn)
	}
	switch r.Decision.Kind {
	case kindRotation:
		m.judgeTurn(r, tell)
	case kindWaiting:
		m.judgeWaiting(r, tell)
	case kindClaim:
		if d.open && d.assignee != "" && !d.loose {
			tell("claimed by %s while assigned to %s", r.Decision.Assignee, d.assignee)
		}
	case kindManual:
	case kindLast:
		if d.open && !d.loose || !m.mayKeep(r, r.Decision.Assignee) || r.Decision.Assignee != r.Decision.Previous {
			tell("reopened for %s, who is %s; the last assignee was %s", name(r.Decision.Assignee), m.statuses[r.Decision.Assignee], name(d.assignee))
		}
	default:
		tell("the workload cannot cause this kind of decision")
	}
	if r.Type == typeReopened && r.Decision.Kind != kindLast && m.mayKeep(r, d.assignee) && !d.loose {
		tell("reopened, but not returned to %s, who could have kept it", d.assignee)
	}
	return wrong
}

// mayKeep reports whether a reopened conversation returns to agent, its last assignee. The agent
// must be available and a member of the conversation's team.
func (m *model) mayKeep(r *history.Record, agent string) bool {
	t := m.teams[r.Team]
	return m.statuses[agent] == available && (t == nil || slices.Contains(t.Members, agent))
}

func (m *model) judgeTurn(r *history.Record, tell say) {
	t := m.teams[r.Team]
	if t == nil || !slices.Contains(t.Inboxes, r.Inbox) {
		tell("inbox %s of team %s has no rotation", r.Inbox, r.Team)
		return
	}
	next, passed := m.next(t, r)
	last := t.last[t.ring(r.Inbox)]
	if r.Decision.Assignee != next {
		tell("assigned to %s, but after %s it was the turn of %s", name(r.Decision.Assignee), name(last), name(next))
	} else {
		comparePassed(r.Decision, passed, tell)
	}
	if r.Decision.CursorBefore != last || r.Decision.CursorAfter != r.Decision.Assignee {
		tell("the cursor moved from %s to %s, but %s took the last turn", name(r.Decision.CursorBefore), name(r.Decision.CursorAfter), name(last))
	}
	first, mine := slices.Index(t.queue, m.first(t)), slices.Index(t.queue, r.Conversation)
	if first >= 0 && (mine < 0 || mine > first) {
		tell("overtook %s in the queue", t.queue[first])
	}
}

func (m *model) judgeWaiting(r *history.Record, tell say) {
	if r.Decision.Assignee != "" {
		tell("waiting, but assigned to %s", r.Decision.Assignee)
	}
	t := m.teams[r.Team]
	if !slices.Contains(queued, r.Decision.Reason) {
		if t != nil {
			tell("waiting for manual assignment (%s), but its inbox has a rotation", r.Decision.Reason)
		}
		return
	}
	if t == nil {
		tell("queued in team %s, which has no rotation", r.Team)
		return
	}
	next, passed := m.next(t, r)
	if next != "" && m.first(t) == "" {
		tell("queued although %s was available", next)
	}
	if last := t.last[t.ring(r.Inbox)]; r.Decision.CursorBefore != last || r.Decision.CursorAfter != last {
		tell("the cursor moved from %s to %s, but no turn was taken after %s", name(r.Decision.CursorBefore), name(r.Decision.CursorAfter), name(last))
	}
	if next == "" {
		comparePassed(r.Decision, passed, tell)
	}
}

// first returns the oldest conversation that is certain to be waiting, or "".
func (m *model) first(t *table) string {
	for _, id := range t.queue {
		if !m.cases[id].loose {
			return id
		}
	}
	return ""
}

func comparePassed(d *history.Decision, passed []history.Passed, tell say) {
	if shown := passed[:min(len(passed), passedShown)]; !slices.Equal(shown, d.Passed) {
		tell("skipped %v, expected %v", d.Passed, shown)
	}
	counts := map[string]int{}
	for _, p := range passed {
		counts[p.Reason]++
	}
	if fmt.Sprint(counts) != fmt.Sprint(d.Counts) {
		tell("passed_over_counts is %v, expected %v", d.Counts, counts)
	}
}
