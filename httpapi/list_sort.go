package httpapi

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// sortOrders lists the indexed sort orders of each list, with the default first. A minus reverses the
// order.
var sortOrders = map[string][]string{
	"/v1/conversations": conversationSorts,
	"/v1/views":         {sortID, "-" + sortID},
	"/v1/rules":         {sortPlace, sortID, "-" + sortID},
	"/v1/agents":        {sortID, "-" + sortID, sortName, "-" + sortName},
	"/v1/teams":         {sortID, "-" + sortID},
	"/v1/groups":        {sortID, "-" + sortID},
	"/v1/inboxes":       {sortID, "-" + sortID},
	"/v1/contacts":      {sortID, "-" + sortID, sortCreatedAt, "-" + sortCreatedAt},
	"/v1/schedules":     {sortID, "-" + sortID},
	"/v1/decisions":     {sortID, "-" + sortID},

	"/v1/conversations/{id}/decisions": {sortID, "-" + sortID},
	"/v1/views/{id}/conversations":     conversationSorts,
}

var conversationSorts = []string{sortOpenedAt, "-" + sortOpenedAt, sortActivity, "-" + sortActivity, "-" + sortPriority, sortQueue, sortDeadline}

const (
	sortID       = "id"
	sortName     = "name"
	sortOpenedAt = "opened_at"
	sortQueue    = "queue" // the order in which the queue is served

	sortCreatedAt = "created_at"
	sortActivity  = "activity"
	sortPriority  = "priority"
	sortDeadline  = "deadline" // of the awaited reply
	sortPlace     = "place"    // rule evaluation order
)

// A listQuery holds the parameters common to all lists.
type listQuery struct {
	limit      int
	sort       string // "": default order
	descending bool
	after      []string // parts of the page token; nil on the first page
	queryHash  string   // identifies this query's page tokens
}

// parseListQuery parses the common list parameters. The page token must have n parts.
func (c *request) parseListQuery(n int) (l listQuery, err error) {
	if l.limit, err = c.query.limit(); err != nil {
		return l, err
	}
	if text, given := c.query["sort"]; given {
		known := sortOrders[c.route.path]
		if !slices.Contains(known, text) {
			return l, validationProblem(queryError("sort", "unknown_value", fmt.Sprintf("%q is not one of %s", truncateInput(text), strings.Join(known, ", "))))
		}
		l.sort, l.descending = strings.TrimPrefix(text, "-"), strings.HasPrefix(text, "-")
	}
	l.queryHash = c.queryHash()
	l.after, err = c.query.pageTokenParts(l.queryHash, n)
	return l, err
}

// pageParameters lists the parameters that may change between pages.
var pageParameters = slices.Concat(readParameters, []string{"limit", "page_token"})

// queryHash returns a hash that binds page tokens to this query. A token reused with other filters
// would skip matching rows.
func (c *request) queryHash() string {
	h := fnv.New64a()
	add := func(text string) { _, _ = h.Write([]byte(text + "\x00")) } // never fails
	add(c.route.path)
	for _, part := range []map[string]string{c.path, c.query} {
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

// token returns the token for a page of this query that ends at the given row.
func (l listQuery) token(parts ...string) pageToken { return pageToken{l.queryHash, parts} }

// numericToken is like token, for numeric parts.
func (l listQuery) numericToken(numbers ...uint64) pageToken {
	t := pageToken{mark: l.queryHash}
	for _, n := range numbers {
		t.parts = append(t.parts, strconv.FormatUint(n, 10))
	}
	return t
}

// afterNumbers returns the parts of the token as numbers.
func (l listQuery) afterNumbers() ([]uint64, error) {
	var numbers []uint64
	for _, part := range l.after {
		n, err := strconv.ParseUint(part, 10, 64)
		if err != nil {
			return nil, invalidPageTokenProblem()
		}
		numbers = append(numbers, n)
	}
	return numbers, nil
}
