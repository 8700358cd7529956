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

// rowsOf describes how to build a page from a list's rows.
type rowsOf[V any] struct {
	rows  iter.Seq[V]                    // starts after the previous page
	keep  func(V) bool                   // nil: all
	token func(V) pageToken              // the token for a page that ends with this row
	view  func(V) (body any, looked int) // looked: number of other rows read
}

// page collects one page. It sets a next page token unless it is certain that nothing follows.
func page[V any](limit int, l rowsOf[V]) listView {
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
			body, looked := l.view(row)
			list.Items = append(list.Items, body)
			scanned += looked
		}
		last = row
	}
	return list
}

// byPair lists rows ordered by the two numbers that at returns. rows yields the first page, and
// behind resumes after a previous page.
func byPair[V any](v *store.State, l listQuery, rows rowsOf[V], at func(V) (uint64, uint64), behind func(uint64, uint64) iter.Seq[V]) (answer, error) {
	after, err := l.afterNumbers()
	if err != nil {
		return answer{}, err
	}
	if after != nil {
		rows.rows = behind(after[0], after[1])
	}
	rows.token = func(row V) pageToken {
		first, second := at(row)
		return l.numbers(first, second)
	}
	return show(v, page(l.limit, rows))
}

// listed parses the common list parameters and reads the state. tokens is the number of parts in
// the list's page token.
func listed(a *api, c *call, tokens int) (listQuery, *store.State, error) {
	l, err := c.list(tokens)
	if err != nil {
		return l, nil, err
	}
	v, err := a.view(c)
	return l, v, err
}
