package rest

import (
	"fmt"
	"hash/fnv"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// MaxScanned limits the rows scanned per page. A page that reaches the limit is short, and the
// next page continues the scan.
const MaxScanned = 10_000

// PageSource describes how to build a page from a list's rows.
type PageSource[V any] struct {
	Rows   iter.Seq[V]                      // starts after the previous page
	Filter func(V) bool                     // nil: all
	Token  func(V) PageToken                // the token for a page that ends with this row
	View   func(V) (body any, rowsRead int) // looked: number of other rows read
}

// BuildPage collects one page. It sets a next page token unless it is certain that nothing follows.
func BuildPage[V any](limit int, l PageSource[V]) render.ListView {
	list := render.ListView{Items: []any{}}
	scanned := 0
	var last V
	for row := range l.Rows {
		if scanned >= MaxScanned {
			token := l.Token(last).String()
			list.NextPageToken = &token
			break
		}
		scanned++
		if l.Filter == nil || l.Filter(row) {
			if len(list.Items) == limit {
				token := l.Token(last).String()
				list.NextPageToken = &token
				break
			}
			body, rowsRead := l.View(row)
			list.Items = append(list.Items, body)
			scanned += rowsRead
		}
		last = row
	}
	return list
}

// ListByNumberPair lists rows ordered by the two numbers that at returns. rows yields the first
// page, and behind resumes after a previous page.
func ListByNumberPair[V any](v *store.State, l ListQuery, rows PageSource[V], at func(V) (uint64, uint64), behind func(uint64, uint64) iter.Seq[V]) (Response, error) {
	after, err := l.AfterNumbers()
	if err != nil {
		return Response{}, err
	}
	if after != nil {
		rows.Rows = behind(after[0], after[1])
	}
	rows.Token = func(row V) PageToken {
		first, second := at(row)
		return l.NumericToken(first, second)
	}
	return OKResponse(v, BuildPage(l.Limit, rows))
}

// BeginList parses the common list parameters and reads the state. tokens is the number of parts in
// the list's page token.
func (a *API) BeginList(c *Request, tokens int) (ListQuery, *store.State, error) {
	l, err := c.ParseListQuery(tokens)
	if err != nil {
		return l, nil, err
	}
	v, err := a.ReadState(c)
	return l, v, err
}

// SortOrders lists the indexed sort orders of each list, with the default first. A minus reverses the
// order.
var SortOrders = map[string][]string{
	"/v1/conversations": ConversationSorts,
	"/v1/views":         {SortID, "-" + SortID},
	"/v1/rules":         {sortPlace, SortID, "-" + SortID},
	"/v1/agents":        {SortID, "-" + SortID, SortName, "-" + SortName},
	"/v1/teams":         {SortID, "-" + SortID},
	"/v1/groups":        {SortID, "-" + SortID},
	"/v1/inboxes":       {SortID, "-" + SortID},
	"/v1/contacts":      {SortID, "-" + SortID, SortCreatedAt, "-" + SortCreatedAt},
	"/v1/schedules":     {SortID, "-" + SortID},
	"/v1/decisions":     {SortID, "-" + SortID},

	"/v1/conversations/{id}/decisions": {SortID, "-" + SortID},
	"/v1/views/{id}/conversations":     ConversationSorts,
}

// ConversationSorts are the sort orders of conversation lists, with the default first.
var ConversationSorts = []string{SortOpenedAt, "-" + SortOpenedAt, SortActivity, "-" + SortActivity, "-" + SortPriority, SortQueue, SortDeadline}

// The values of the sort parameter.
const (
	SortID       = "id"
	SortName     = "name"
	SortOpenedAt = "opened_at"
	SortQueue    = "queue" // the order in which the queue is served

	SortCreatedAt = "created_at"
	SortActivity  = "activity"
	SortPriority  = "priority"
	SortDeadline  = "deadline" // of the awaited reply
	sortPlace     = "place"    // rule evaluation order
)

// A ListQuery holds the parameters common to all lists.
type ListQuery struct {
	Limit      int
	Sort       string // "": default order
	Descending bool
	After      []string // parts of the page token; nil on the first page
	queryHash  string   // identifies this query's page tokens
}

// ParseListQuery parses the common list parameters. The page token must have n parts.
func (c *Request) ParseListQuery(n int) (l ListQuery, err error) {
	if l.Limit, err = c.Query.Limit(); err != nil {
		return l, err
	}
	if text, given := c.Query["sort"]; given {
		known := SortOrders[c.Route.Path]
		if !slices.Contains(known, text) {
			return l, ValidationProblem(strictjson.QueryError("sort", "unknown_value", fmt.Sprintf("%q is not one of %s", strictjson.TruncateInput(text), strings.Join(known, ", "))))
		}
		l.Sort, l.Descending = strings.TrimPrefix(text, "-"), strings.HasPrefix(text, "-")
	}
	l.queryHash = c.QueryHash()
	l.After, err = c.Query.PageTokenParts(l.queryHash, n)
	return l, err
}

// pageParameters lists the parameters that may change between pages.
var pageParameters = slices.Concat(ReadParameters, []string{"limit", "page_token"})

// QueryHash returns a hash that binds page tokens to this query. A token reused with other filters
// would skip matching rows.
func (c *Request) QueryHash() string {
	h := fnv.New64a()
	add := func(text string) { _, _ = h.Write([]byte(text + "\x00")) } // never fails
	add(c.Route.Path)
	for _, part := range []map[string]string{c.Path, c.Query} {
		for _, name := range slices.Sorted(maps.Keys(part)) {
			if !slices.Contains(pageParameters, name) {
				add(name)
				add(part[name])
			}
		}
		add("")
	}
	return strconv.FormatUint(h.Sum64(), 36)
}

// Token returns the token for a page of this query that ends at the given row.
func (l ListQuery) Token(parts ...string) PageToken { return PageToken{l.queryHash, parts} }

// NumericToken is like Token, for numeric parts.
func (l ListQuery) NumericToken(numbers ...uint64) PageToken {
	t := PageToken{Mark: l.queryHash}
	for _, n := range numbers {
		t.Parts = append(t.Parts, strconv.FormatUint(n, 10))
	}
	return t
}

// AfterNumbers returns the parts of the token as numbers.
func (l ListQuery) AfterNumbers() ([]uint64, error) {
	var numbers []uint64
	for _, part := range l.After {
		n, err := strconv.ParseUint(part, 10, 64)
		if err != nil {
			return nil, InvalidPageTokenProblem()
		}
		numbers = append(numbers, n)
	}
	return numbers, nil
}
