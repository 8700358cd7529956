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

// parseFilter parses the filters in the query.
func (c *request) parseFilter() (filter.Filter, error) {
	given := map[string]string{}
	for _, name := range filter.Fields() {
		if text, ok := c.query[name]; ok {
			given[name] = text
		}
	}
	f, err := filter.Of(given)
	if err != nil {
		return nil, invalidFilterError(err)
	}
	return f, nil
}

// A conversationList is a conversation list query.
type conversationList struct {
	filters []filter.Filter // all must match
	saved   bool            // the last filter is a saved view's, and may name deleted resources
	sort    string          // default sort order
}

// isQueue reports whether the list is a single team's queue.
func (l conversationList) isQueue() bool {
	team, waiting := false, false
	for _, f := range l.filters {
		team = team || len(f[filter.Team]) == 1
		waiting = waiting || slices.Equal(f[filter.State], []string{store.StateWaiting.String()})
	}
	return team && waiting
}

func listConversations(a *api, c *request) (response, error) {
	f, err := c.parseFilter()
	if err != nil {
		return response{}, err
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	if q, given := c.query["q"]; given {
		return listByIDPrefix(c, v, q, conversationList{filters: []filter.Filter{f}})
	}
	return listConversationPage(c, v, conversationList{filters: []filter.Filter{f}})
}

// listByIDPrefix lists the conversations whose ids start with q, sorted by id.
func listByIDPrefix(c *request, v *store.State, q string, list conversationList) (response, error) {
	if _, given := c.query["sort"]; given {
		return response{}, validationProblem(queryError("sort", "unexpected", "results for q are sorted by id; omit sort"))
	}
	if q == "" || len(q) > store.MaxLongIDBytes {
		return response{}, validationProblem(queryError("q", "out_of_range", fmt.Sprintf("must be an id prefix of 1 to %d characters", store.MaxLongIDBytes)))
	}
	where, err := c.resolveFilters(v, list)
	if err != nil {
		return response{}, err
	}
	l, err := c.parseListQuery(1)
	if err != nil {
		return response{}, err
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
	return okResponse(v, buildPage(l.limit, pageSource[store.Conversation]{
		rows: called, keep: func(row store.Conversation) bool { return where.Keeps(v, &row) },
		token: func(row store.Conversation) pageToken { return l.token(string(row.ID)) },
		view:  func(row store.Conversation) (any, int) { return viewConversation(v, row), 0 },
	}))
}

// listConversationPage returns one page of a list.
func listConversationPage(c *request, v *store.State, list conversationList) (response, error) {
	sort := c.query["sort"]
	if sort == "" {
		sort = list.sort
	}
	if sort == "" && list.isQueue() {
		sort = sortQueue
	}
	if sort == sortQueue && !list.isQueue() {
		return response{}, validationProblem(queryError("sort", "unexpected", "sort=queue requires one team and state=waiting; add those filters or use another sort"))
	}
	parts := map[string]int{sortQueue: 3, sortActivity: 2, "-" + sortActivity: 2, "-" + sortPriority: 2, sortDeadline: 2}[sort]
	l, err := c.parseListQuery(max(parts, 1))
	if err != nil {
		return response{}, err
	}
	after, err := l.afterNumbers()
	if err != nil {
		return response{}, err
	}
	where, err := c.resolveFilters(v, list)
	if err != nil {
		return response{}, err
	}
	if sort == sortQueue {
		return okResponse(v, buildPage(l.limit, pageSource[store.Conversation]{
			rows: queueRows(v, where.Team, after), keep: func(row store.Conversation) bool { return where.Keeps(v, &row) },
			token: func(row store.Conversation) pageToken {
				return l.numericToken(uint64(row.Priority), row.Assignment.QueueSeq, uint64(row.Handle))
			},
			view: func(row store.Conversation) (any, int) { return viewConversation(v, row), 0 },
		}))
	}
	if sort == sortDeadline {
		rows, err := selectByDeadline(v, where, after)
		if err != nil {
			return response{}, err
		}
		return okResponse(v, readConversationPage(v, l, rows, rows.position))
	}
	rows, place := newConversationReader(v, where, sort, after)
	return okResponse(v, readConversationPage(v, l, rows, place))
}

// A conversationReader is a conversation cursor from package fsm.
type conversationReader interface {
	Next() (store.Conversation, bool)
	Cut() bool
}

// newConversationReader returns a cursor in the given order that starts after a position, and a function that
// returns the cursor's position.
func newConversationReader(v *store.State, w store.Where, sort string, after []uint64) (conversationReader, func() []uint64) {
	descending := sort != "" && sort[0] == '-'
	steps := maxScanned
	if w.Deadline != nil || w.Replied != nil || w.ReturnedFromMs != 0 {
		steps = maxDeadlineSteps
	}
	switch sort {
	case sortActivity, "-" + sortActivity:
		at := store.FirstMoment
		if descending {
			at = store.LastMoment
		}
		if after != nil {
			at = store.Moment{Ms: int64(after[0]), Handle: store.ConversationHandle(after[1])}
		}
		rows := store.SelectRecent(v, w, at, descending, steps)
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
		if descending {
			at = math.MaxUint64
		}
		if after != nil {
			at = store.ConversationHandle(after[0])
		}
		rows := store.Select(v, w, at, descending, steps)
		return rows, func() []uint64 { return []uint64{uint64(rows.At())} }
	}
}

// readConversationPage collects one page. It sets a next page token unless it is certain that nothing
// follows.
func readConversationPage(v *store.State, l listQuery, rows conversationReader, place func() []uint64) *encodedList {
	list, shown := newEncodedList(), new(conversationView)
	end := func(at []uint64) {
		token := l.numericToken(at...).String()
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

// invalidFilterError converts a filter error to a validation error.
func invalidFilterError(err error) error {
	bad, ok := err.(filter.FieldError) //nolint:errorlint // package filter gives nothing else
	if !ok {
		return fmt.Errorf("parse filter: %w", err)
	}
	return validationProblem(queryError(bad.Field, bad.Code, bad.Detail))
}
