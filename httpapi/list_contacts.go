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

// readContactFilter parses the contact list filters, except address and q.
func readContactFilter(v *store.State, q query) (w contactFilter, filtered bool, err error) {
	var fieldErrors []fieldError
	flag := func(name string) *bool {
		text, given := q[name]
		if !given {
			return nil
		}
		filtered = true
		value, err := strconv.ParseBool(text)
		if err != nil || text != "true" && text != "false" {
			fieldErrors = append(fieldErrors, inQuery(name, "unknown_value", fmt.Sprintf("must be true or false, not %q", clip(text))))
		}
		return &value
	}
	word := func(name string) string {
		text, given := q[name]
		filtered = filtered || given
		if given && text == "" {
			fieldErrors = append(fieldErrors, inQuery(name, "required", "must not be empty; set a value or omit the parameter"))
		}
		return text
	}
	w.ContactsWhere = store.ContactsWhere{Known: flag("known"), Blocked: flag("blocked"), Tag: word("tag"), Language: word("language"), Region: word("region")}
	if len(fieldErrors) > 0 {
		return w, filtered, invalid(fieldErrors...)
	}
	if id, given := q["owner"]; given {
		switch row, ok := store.EverAgent(v, store.AgentID(id)); {
		case id == filter.None && (!ok || row.Removed):
			w.unownedIn = v
		case !ok:
			return w, true, unknownFilter(v, "owner", "agent", id)
		default:
			w.Owner = row.Handle
		}
		filtered = true
	}
	if id, given := q["follower"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if !ok {
			return w, true, unknownFilter(v, "follower", "agent", id)
		}
		w.followed, filtered = store.OneOf(slices.Collect(v.Followers.FollowedBy(row.Handle, 0))...), true
	}
	return w, filtered, nil
}

// listContacts lists contacts by id. Filtered lists use creation order, which is the order of
// the indexes.
func listContacts(a *api, c *call) (answer, error) {
	l, v, err := listed(a, c, 1)
	if err != nil {
		return answer{}, err
	}
	where, filtered, err := readContactFilter(v, c.query)
	if err != nil {
		return answer{}, err
	}
	if address, given := c.query["address"]; given {
		// Addresses are unique. An unknown address is not an error, because the customer may not
		// have written yet.
		list := listView{Items: []any{}}
		if row, found := writerOf(v, address); found && l.after == nil && where.matches(row) {
			list.Items = append(list.Items, viewContact(v, row))
		}
		return show(v, list)
	}
	q, searched := c.query["q"]
	if searched && (strings.TrimSpace(q) == "" || utf8.RuneCountInString(q) > store.MaxNameRunes || !utf8.ValidString(q)) {
		return answer{}, invalid(inQuery("q", "out_of_range", "must be a name, address or id prefix of 1 to "+strconv.Itoa(store.MaxNameRunes)+" characters"))
	}
	filtered = filtered || searched
	switch {
	case !filtered && l.by != sortCreatedAt:
		return contacts.listWhere(c, v, l, nil)
	case l.by == sortID:
		return answer{}, invalid(inQuery("sort", "unexpected", "filtered results are sorted by creation time; omit sort, or use created_at or -created_at"))
	}
	after, err := l.afterNumbers()
	if err != nil {
		return answer{}, err
	}
	start := store.ContactHandle(0)
	if l.falling {
		start = math.MaxUint64
	}
	if after != nil {
		start = store.ContactHandle(after[0])
	}
	sought, rows := searchFor(v, q), v.Contacts.Walk(where.ContactsWhere, start, l.falling)
	if where.followed != nil {
		rows = rowsFound(v, where.followed, start, l.falling)
	} else if searched {
		if found, few := sought.candidates(v); few {
			rows = rowsFound(v, found, start, l.falling)
		}
	}
	return show(v, page(l.limit, rowsOf[store.Contact]{
		rows: rows, keep: func(row store.Contact) bool { return where.matches(row) && sought.finds(row) },
		token: func(row store.Contact) pageToken { return l.numbers(uint64(row.Handle)) }, view: contacts.item(v),
	}))
}
