package httpapi

import (
	"iter"

	"github.com/rondohq/rondo/fsm/store"
)

// maxScanned limits the rows scanned per page. A page that reaches the limit is short, and the
// next page continues the scan.
const maxScanned = 10_000

type listView struct {
	Items         []any   `json:"items"`
	NextPageToken *string `json:"next_page_token"`
}

// pageSource describes how to build a page from a list's rows.
type pageSource[V any] struct {
	rows  iter.Seq[V]                      // starts after the previous page
	keep  func(V) bool                     // nil: all
	token func(V) pageToken                // the token for a page that ends with this row
	view  func(V) (body any, rowsRead int) // looked: number of other rows read
}

// buildPage collects one page. It sets a next page token unless it is certain that nothing follows.
func buildPage[V any](limit int, l pageSource[V]) listView {
	list := listView{Items: []any{}}
	scanned := 0
	var last V
	for row := range l.rows {
		if scanned >= maxScanned {
			token := l.token(last).String()
			list.NextPageToken = &token
			break
		}
		scanned++
		if l.keep == nil || l.keep(row) {
			if len(list.Items) == limit {
				token := l.token(last).String()
				list.NextPageToken = &token
				break
			}
			body, rowsRead := l.view(row)
			list.Items = append(list.Items, body)
			scanned += rowsRead
		}
		last = row
	}
	return list
}

// listByNumberPair lists rows ordered by the two numbers that at returns. rows yields the first page, and
// behind resumes after a previous page.
func listByNumberPair[V any](v *store.State, l listQuery, rows pageSource[V], at func(V) (uint64, uint64), behind func(uint64, uint64) iter.Seq[V]) (response, error) {
	after, err := l.afterNumbers()
	if err != nil {
		return response{}, err
	}
	if after != nil {
		rows.rows = behind(after[0], after[1])
	}
	rows.token = func(row V) pageToken {
		first, second := at(row)
		return l.numericToken(first, second)
	}
	return okResponse(v, buildPage(l.limit, rows))
}

// beginList parses the common list parameters and reads the state. tokens is the number of parts in
// the list's page token.
func beginList(a *api, c *request, tokens int) (listQuery, *store.State, error) {
	l, err := c.parseListQuery(tokens)
	if err != nil {
		return l, nil, err
	}
	v, err := a.readState(c)
	return l, v, err
}
