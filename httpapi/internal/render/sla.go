package render

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A serviceLevelView is a target for replies, such as "80% within 120 seconds".
type serviceLevelView struct {
	Percent       uint8 `json:"percent"`        // The share of customers to answer in time.
	WithinSeconds int64 `json:"within_seconds"` // The time allowed for the first reply.
	// Which time counts: `always`, `inbox` (the inbox's office hours), or the id of a schedule.
	Hours             string `json:"hours"`
	NextWithinSeconds *int64 `json:"next_within_seconds,omitempty"` // The time allowed for each later reply. Omitted if they have no target.
	// Other times for higher priorities, lowest priority first. Each entry applies up to the next.
	// Omitted if there are none.
	ByPriority []priorityTargetView `json:"by_priority,omitempty"`
}

// A priorityTargetView is the time allowed for conversations of at least a given priority.
type priorityTargetView struct {
	Priority      uint8 `json:"priority"`       // The lowest priority that the entry applies to.
	WithinSeconds int64 `json:"within_seconds"` // The time allowed for the first reply.
	// The time allowed for each later reply; null if that of the lower priorities applies.
	NextWithinSeconds *int64 `json:"next_within_seconds"`
}

func viewServiceLevel(v *store.State, target store.ServiceLevel) *serviceLevelView {
	if target.WithinMs == 0 {
		return nil
	}
	view := &serviceLevelView{Percent: target.Percent, WithinSeconds: target.WithinMs / 1000, Hours: fsm.ClockName(v, target.Clock),
		NextWithinSeconds: secondsOrNull(target.NextWithinMs)}
	for _, of := range target.ByPriority {
		view.ByPriority = append(view.ByPriority, priorityTargetView{of.Priority, of.WithinMs / 1000, secondsOrNull(of.NextWithinMs)})
	}
	return view
}

// conversationWait is how long a conversation's customer may wait, and probably will.
type conversationWait struct {
	// The deadline of the customer's latest wait for a reply. Null if no target applies, and while
	// the conversation is pending.
	ServiceLevel *deadlineView `json:"service_level"`
	// The position in the team's queue, starting at 1; null unless the assignment's state is
	// `waiting`.
	QueuePosition *int `json:"queue_position"`
	// The estimated time until assignment, from the queue's latest 20 assignments within an hour.
	// Null if the conversation is not queued, there were fewer than 5 such assignments, or no
	// member of the team is at work.
	EstimatedWaitSeconds *int64 `json:"estimated_wait_seconds"`
}

// A deadlineView is a conversation's deadline for a reply or, for a lead, for its assignment.
type deadlineView struct {
	Deadline Timestamp `json:"deadline"` // The latest time that meets the target.
	Breached bool      `json:"breached"` // Whether the deadline passed without a reply.
	// When the customer was answered, or the conversation was closed after a breach; null while
	// the customer is waiting.
	EndedAt    Timestamp `json:"ended_at"`
	LaterReply bool      `json:"later_reply,omitempty"` // Whether the deadline is for a reply after the first. Omitted if false.
}

// ViewConversationWait renders a conversation's reply deadline, queue position and estimated wait.
func ViewConversationWait(v *store.State, row *store.Conversation) (wait conversationWait) {
	if r := row.Response; r.DueMs != 0 {
		wait.ServiceLevel = &deadlineView{FormatTimestamp(r.DueMs), r.Breached, FormatTimestamp(r.EndedMs), r.IsLaterReply}
	}
	if position := v.QueuePosition(row); position > 0 {
		wait.QueuePosition = new(position)
		if ms, known := v.EstimatedWaitMs(row.Assignment.Team, position); known {
			wait.EstimatedWaitSeconds = new((ms + 999) / 1000)
		}
	}
	return wait
}
