package httpapi

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
)

// A contactFilter adds the conditions that the contact indexes do not cover.
type contactFilter struct {
	store.ContactsWhere
	unownedIn *store.State // if set, only contacts that have no owner, or one who is deleted in this state
	followed  store.AnyOf[store.ContactHandle]
}

func (w contactFilter) matches(row store.Contact) bool {
	if w.unownedIn != nil {
		if owner, owned := w.unownedIn.Agents.Get(row.Owner); owned && !owner.Removed {
			return false
		}
	}
	return w.Matches(row) && w.followed.Has(row.Handle)
}

// parseContactFilter parses the contact list filters, except address and q.
func parseContactFilter(v *store.State, q queryParams) (w contactFilter, filtered bool, err error) {
	var fieldErrors []fieldError
	flag := func(name string) *bool {
		text, given := q[name]
		if !given {
			return nil
		}
		filtered = true
		value, err := strconv.ParseBool(text)
		if err != nil || text != "true" && text != "false" {
			fieldErrors = append(fieldErrors, queryError(name, "unknown_value", fmt.Sprintf("must be true or false, not %q", truncateInput(text))))
		}
		return &value
	}
	word := func(name string) string {
		text, given := q[name]
		filtered = filtered || given
		if given && text == "" {
			fieldErrors = append(fieldErrors, queryError(name, "required", "must not be empty; set a value or omit the parameter"))
		}
		return text
	}
	w.ContactsWhere = store.ContactsWhere{Known: flag("known"), Blocked: flag("blocked"), Tag: word("tag"), Language: word("language"), Region: word("region")}
	if len(fieldErrors) > 0 {
		return w, filtered, validationProblem(fieldErrors...)
	}
	if id, given := q["owner"]; given {
		switch row, ok := store.EverAgent(v, store.AgentID(id)); {
		case id == filter.None && (!ok || row.Removed):
			w.unownedIn = v
		case !ok:
			return w, true, unknownFilterError(v, "owner", "agent", id)
		default:
			w.Owner = row.Handle
		}
		filtered = true
	}
	if id, given := q["follower"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if !ok {
			return w, true, unknownFilterError(v, "follower", "agent", id)
		}
		w.followed, filtered = store.OneOf(slices.Collect(v.Followers.FollowedBy(row.Handle, 0))...), true
	}
	return w, filtered, nil
}

// listContacts lists contacts by id. Filtered lists use creation order, which is the order of
// the indexes.
func listContacts(a *api, c *request) (response, error) {
	l, v, err := beginList(a, c, 1)
	if err != nil {
		return response{}, err
	}
	where, filtered, err := parseContactFilter(v, c.query)
	if err != nil {
		return response{}, err
	}
	if address, given := c.query["address"]; given {
		// Addresses are unique. An unknown address is not an error, because the customer may not
		// have written yet.
		list := listView{Items: []any{}}
		if row, found := findContactByAddress(v, address); found && l.after == nil && where.matches(row) {
			list.Items = append(list.Items, viewContact(v, row))
		}
		return okResponse(v, list)
	}
	q, searched := c.query["q"]
	if searched && (strings.TrimSpace(q) == "" || utf8.RuneCountInString(q) > store.MaxNameRunes || !utf8.ValidString(q)) {
		return response{}, validationProblem(queryError("q", "out_of_range", "must be a name, address or id prefix of 1 to "+strconv.Itoa(store.MaxNameRunes)+" characters"))
	}
	filtered = filtered || searched
	switch {
	case !filtered && l.sort != sortCreatedAt:
		return contactResource.listWhere(c, v, l, nil)
	case l.sort == sortID:
		return response{}, validationProblem(queryError("sort", "unexpected", "filtered results are sorted by creation time; omit sort, or use created_at or -created_at"))
	}
	after, err := l.afterNumbers()
	if err != nil {
		return response{}, err
	}
	start := store.ContactHandle(0)
	if l.descending {
		start = math.MaxUint64
	}
	if after != nil {
		start = store.ContactHandle(after[0])
	}
	sought, rows := parseContactSearch(v, q), v.Contacts.Walk(where.ContactsWhere, start, l.descending)
	if where.followed != nil {
		rows = candidateContacts(v, where.followed, start, l.descending)
	} else if searched {
		if found, few := sought.candidates(v); few {
			rows = candidateContacts(v, found, start, l.descending)
		}
	}
	return okResponse(v, buildPage(l.limit, pageSource[store.Contact]{
		rows: rows, keep: func(row store.Contact) bool { return where.matches(row) && sought.matches(row) },
		token: func(row store.Contact) pageToken { return l.numericToken(uint64(row.Handle)) }, view: contactResource.itemRenderer(v),
	}))
}
