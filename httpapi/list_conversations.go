package httpapi

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
)

// conversationParameters returns the parameters of every conversation list: the filters, and
// "as", which redefines "me".
func conversationParameters() []string { return append(filter.Fields(), "as") }

// filterOf parses the filters in the query.
func (c *call) filterOf() (filter.Filter, error) {
	given := map[string]string{}
	for _, name := range filter.Fields() {
		if text, ok := c.query[name]; ok {
			given[name] = text
		}
	}
	f, err := filter.Of(given)
	if err != nil {
		return nil, badFilter(err)
	}
	return f, nil
}

// A conversationList is a conversation list query.
type conversationList struct {
	filters []filter.Filter // all must match
	saved   bool            // the last filter is a saved view's, and may name deleted resources
	sort    string          // default sort order
}

// queued reports whether the list is a single team's queue.
func (l conversationList) queued() bool {
	team, waiting := false, false
	for _, f := range l.filters {
		team = team || len(f[filter.Team]) == 1
		waiting = waiting || slices.Equal(f[filter.State], []string{store.StateWaiting.String()})
	}
	return team && waiting
}

func listConversations(a *api, c *call) (answer, error) {
	f, err := c.filterOf()
	if err != nil {
		return answer{}, err
	}
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	if q, given := c.query["q"]; given {
		return listCalled(c, v, q, conversationList{filters: []filter.Filter{f}})
	}
	return listThose(c, v, conversationList{filters: []filter.Filter{f}})
}

// listCalled lists the conversations whose ids start with q, sorted by id.
func listCalled(c *call, v *store.State, q string, list conversationList) (answer, error) {
	if _, given := c.query["sort"]; given {
		return answer{}, invalid(inQuery("sort", "unexpected", "results for q are sorted by id; omit sort"))
	}
	if q == "" || len(q) > store.MaxLongIDBytes {
		return answer{}, invalid(inQuery("q", "out_of_range", fmt.Sprintf("must be an id prefix of 1 to %d characters", store.MaxLongIDBytes)))
	}
	where, err := c.where(v, list)
	if err != nil {
		return answer{}, err
	}
	l, err := c.list(1)
	if err != nil {
		return answer{}, err
	}
	from := store.ConversationID(q)
	if l.after != nil {
		from = store.ConversationID(l.after[0] + "\x00") // the smallest id after it
	}
	called := func(yield func(store.Conversation) bool) {
		for row := range v.Conversations.FromID(from) {
			if !strings.HasPrefix(string(row.ID), q) || !yield(row) {
				return
			}
		}
	}
	return show(v, page(l.limit, rowsOf[store.Conversation]{
		rows: called, keep: func(row store.Conversation) bool { return where.Keeps(v, &row) },
		token: func(row store.Conversation) pageToken { return l.token(string(row.ID)) },
		view:  func(row store.Conversation) (any, int) { return viewConversation(v, row), 0 },
	}))
}

// listThose returns one page of a list.
func listThose(c *call, v *store.State, list conversationList) (answer, error) {
	sort := c.query["sort"]
	if sort == "" {
		sort = list.sort
	}
	if sort == "" && list.queued() {
		sort = sortQueue
	}
	if sort == sortQueue && !list.queued() {
		return answer{}, invalid(inQuery("sort", "unexpected", "sort=queue requires one team and state=waiting; add those filters or use another sort"))
	}
	parts := map[string]int{sortQueue: 3, sortActivity: 2, "-" + sortActivity: 2, "-" + sortPriority: 2, sortDeadline: 2}[sort]
	l, err := c.list(max(parts, 1))
	if err != nil {
		return answer{}, err
	}
	after, err := l.afterNumbers()
	if err != nil {
		return answer{}, err
	}
	where, err := c.where(v, list)
	if err != nil {
		return answer{}, err
	}
	if sort == sortQueue {
		return show(v, page(l.limit, rowsOf[store.Conversation]{
			rows: queueRows(v, where.Team, after), keep: func(row store.Conversation) bool { return where.Keeps(v, &row) },
			token: func(row store.Conversation) pageToken {
				return l.numbers(uint64(row.Priority), row.Assignment.QueueSeq, uint64(row.Handle))
			},
			view: func(row store.Conversation) (any, int) { return viewConversation(v, row), 0 },
		}))
	}
	if sort == sortDeadline {
		rows, err := selectByDeadline(v, where, after)
		if err != nil {
			return answer{}, err
		}
		return show(v, pageRead(v, l, rows, rows.place))
	}
	rows, place := readerOf(v, where, sort, after)
	return show(v, pageRead(v, l, rows, place))
}

// A conversationReader is a conversation cursor from package fsm.
type conversationReader interface {
	Next() (store.Conversation, bool)
	Cut() bool
}

// readerOf returns a cursor in the given order that starts after a position, and a function that
// returns the cursor's position.
func readerOf(v *store.State, w store.Where, sort string, after []uint64) (conversationReader, func() []uint64) {
	falling := sort != "" && sort[0] == '-'
	steps := maxScanned
	if w.Deadline != nil || w.Replied != nil || w.ReturnedFromMs != 0 {
		steps = maxDeadlineSteps
	}
	switch sort {
	case sortActivity, "-" + sortActivity:
		at := store.FirstMoment
		if falling {
			at = store.LastMoment
		}
		if after != nil {
			at = store.Moment{Ms: int64(after[0]), Handle: store.ConversationHandle(after[1])}
		}
		rows := store.SelectRecent(v, w, at, falling, steps)
		return rows, func() []uint64 { return []uint64{uint64(rows.At().Ms), uint64(rows.At().Handle)} }
	case "-" + sortPriority:
		priority, at := uint8(math.MaxUint8), store.ConversationHandle(0)
		if after != nil {
			priority, at = uint8(min(after[0], math.MaxUint8)), store.ConversationHandle(after[1])
		}
		rows := store.SelectUrgent(v, w, priority, at, steps)
		return rows, func() []uint64 {
			priority, handle := rows.At()
			return []uint64{uint64(priority), uint64(handle)}
		}
	default:
		at := store.ConversationHandle(0)
		if falling {
			at = math.MaxUint64
		}
		if after != nil {
			at = store.ConversationHandle(after[0])
		}
		rows := store.Select(v, w, at, falling, steps)
		return rows, func() []uint64 { return []uint64{uint64(rows.At())} }
	}
}

// pageRead collects one page. It sets a next page token unless it is certain that nothing
// follows.
func pageRead(v *store.State, l listQuery, rows conversationReader, place func() []uint64) *encodedList {
	list, shown := newEncodedList(), new(conversationView)
	end := func(at []uint64) {
		token := l.numbers(at...).String()
		list.next = &token
	}
	at := place()
	for {
		row, ok := rows.Next()
		switch {
		case !ok && rows.Cut():
			if list.count < l.limit {
				at = place()
			}
			end(at)
			return list
		case !ok:
			return list
		case list.count == l.limit:
			end(at)
			return list
		}
		*shown = viewConversation(v, row)
		list.add(shown)
		at = place()
	}
}

func queueRows(v *store.State, teams store.AnyOf[store.TeamHandle], after []uint64) func(func(store.Conversation) bool) {
	if len(teams) == 0 {
		return func(func(store.Conversation) bool) {}
	}
	from := store.FirstPlace
	if after != nil {
		from = store.QueuePlace{Priority: uint8(after[0]), QueueSeq: after[1], Handle: store.ConversationHandle(after[2]) + 1}
	}
	return v.Conversations.QueueFrom(teams[0], from)
}

// badFilter converts a filter error to a validation error.
func badFilter(err error) error {
	bad, ok := err.(filter.FieldError) //nolint:errorlint // package filter gives nothing else
	if !ok {
		return fmt.Errorf("parse filter: %w", err)
	}
	return invalid(inQuery(bad.Field, bad.Code, bad.Detail))
}
