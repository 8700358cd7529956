package conversations

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// maxDeadlineSteps limits the scan for one page that filters or sorts by deadline. Deadlines have no
// index, so it allows for as many conversations as a count does.
const maxDeadlineSteps = StepsPerCount * MaxCountLimit

// noDeadline sorts after every deadline.
const noDeadline = math.MaxUint64

// handleBits is where the priority begins in the second number of a page token. Tokens keep two numbers, so that
// those of earlier releases stay valid.
const handleBits = 48

// A deadlinePosition is a position in the order by deadline.
type deadlinePosition struct {
	dueMs    uint64
	priority uint8
	handle   store.ConversationHandle
}

func (p deadlinePosition) compare(other deadlinePosition) int {
	return cmp.Or(cmp.Compare(p.dueMs, other.dueMs), cmp.Compare(other.priority, p.priority), cmp.Compare(p.handle, other.handle))
}

// A deadlineReader yields the conversations that await a reply by deadline, and then the
// others. Ties go by priority, and then by opening order.
type deadlineReader struct {
	v       *store.State
	waiting []deadlinePosition // sorted; all after at
	others  *store.PriorityIterator
	at      deadlinePosition
}

func selectByDeadline(v *store.State, w store.ConversationFilter, after []uint64) (*deadlineReader, error) {
	r := &deadlineReader{v: v}
	if after != nil {
		r.at = deadlinePosition{after[0], uint8(after[1] >> handleBits), store.ConversationHandle(after[1] & (1<<handleBits - 1))}
	}
	others := w
	others.Deadline = store.IntersectValues(w.Deadline, store.NewValueSetFilter(0, store.DeadlineMissed, store.DeadlineMet))
	if len(others.Deadline) == 0 {
		others.Assignee = store.NewValueSetFilter[store.AgentHandle]() // also matches nothing, but needs no scan
	}
	if r.at.dueMs == noDeadline {
		r.others = v.SelectByPriority(others, r.at.priority, r.at.handle, maxDeadlineSteps)
		return r, nil
	}
	r.others = v.SelectByPriority(others, math.MaxUint8, 0, maxDeadlineSteps)

	w.Deadline = store.IntersectValues(w.Deadline, store.NewValueSetFilter(store.DeadlineDue, store.DeadlineBreached))
	w.Status = store.IntersectValues(w.Status, store.NewValueSetFilter(store.StatusOpen, store.StatusSnoozed)) // the clock runs in no other status
	rows := v.SelectConversations(w, 0, false, maxDeadlineSteps)
	for row, ok := rows.Next(); ok; row, ok = rows.Next() {
		if at := (deadlinePosition{uint64(row.Response.DueMs), row.Priority, row.Handle}); at.compare(r.at) > 0 {
			r.waiting = append(r.waiting, at)
		}
	}
	if rows.HitStepLimit() {
		return nil, rest.ValidationProblem(strictjson.QueryError("sort", "too_many", "too many open conversations match to sort them by deadline; add a filter such as team or inbox"))
	}
	slices.SortFunc(r.waiting, deadlinePosition.compare)
	return r, nil
}

// Next implements conversationReader.
func (r *deadlineReader) Next() (store.Conversation, bool) {
	if len(r.waiting) > 0 {
		r.at, r.waiting = r.waiting[0], r.waiting[1:]
		return r.v.Conversations.Get(r.at.handle)
	}
	row, ok := r.others.Next()
	priority, handle := r.others.Position()
	r.at = deadlinePosition{noDeadline, priority, handle}
	return row, ok
}

// HitStepLimit implements conversationReader.
func (r *deadlineReader) HitStepLimit() bool { return r.others.HitStepLimit() }

func (r *deadlineReader) position() []uint64 {
	return []uint64{r.at.dueMs, uint64(r.at.priority)<<handleBits | uint64(r.at.handle)}
}
