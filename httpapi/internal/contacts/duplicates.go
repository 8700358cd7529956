package contacts

import (
	"cmp"
	"iter"
	"net/url"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var duplicateRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/doubles", Permission: "contacts.read", Query: []string{"limit", "page_token"}, Action: rest.ListAction[duplicateView](listDuplicates), RouteDoc: rest.RouteDoc{
		ID: "listDoubles", Summary: "List duplicate contacts", Tag: "contacts",
		Description: "Returns groups of contacts that have the same address in different formats, sorted by address. Duplicates " +
			"predate address normalisation, or a change of the default country. Until you merge them, a message goes to the contact " +
			"with the exact same format, or else to one that was saved explicitly. If any of them is blocked, the message " +
			"is blocked. To merge them, use `POST /v1/contacts/{id}/merge`.",
		ExamplePath: "/v1/doubles",
	}},
}

// A duplicateView is an address shared by several contacts.
type duplicateView struct {
	Address  string               `json:"address"`  // The normalised address.
	Keep     string               `json:"keep"`     // The id of the recommended contact to merge the others into.
	Contacts []render.ContactView `json:"contacts"` // Up to 64 contacts, oldest first.
}

func listDuplicates(a *rest.API, c *rest.Request) (rest.Response, error) {
	l, v, err := a.BeginList(c, 1)
	if err != nil {
		return rest.Response{}, err
	}
	after := ""
	if l.After != nil {
		if after, err = url.PathUnescape(l.After[0]); err != nil {
			return rest.Response{}, rest.InvalidPageTokenProblem()
		}
	}
	return rest.OKResponse(v, rest.BuildPage(l.Limit, rest.PageSource[store.DuplicateContacts]{
		Rows:  visibleDuplicates(v, c.Principal.Caller(v), after),
		Token: func(d store.DuplicateContacts) rest.PageToken { return l.Token(url.PathEscape(d.Address)) },
		View: func(d store.DuplicateContacts) (any, int) {
			view := duplicateView{Address: d.Address, Keep: string(bestMergeTarget(d.Contacts).ID)}
			for _, row := range d.Contacts {
				view.Contacts = append(view.Contacts, render.ViewContact(v, row))
			}
			return view, len(d.Contacts)
		},
	}))
}

// visibleDuplicates yields the groups of duplicates after an address, without the contacts that isolation hides.
func visibleDuplicates(v *store.State, by fsm.Caller, after string) iter.Seq[store.DuplicateContacts] {
	return func(yield func(store.DuplicateContacts) bool) {
		for group := range v.Contacts.Duplicates(after) {
			group.Contacts = slices.DeleteFunc(group.Contacts, func(row store.Contact) bool { return !by.SeesContact(v, row.Handle) })
			if len(group.Contacts) > 1 && !yield(group) {
				return
			}
		}
	}
}

// bestMergeTarget returns the best merge target. It prefers a known contact, then one with an
// owner, then the oldest.
func bestMergeTarget(contacts []store.Contact) store.Contact {
	rank := func(c store.Contact) int {
		n := 0
		if c.Known {
			n += 2
		}
		if c.Owner != 0 {
			n++
		}
		return n
	}
	return slices.MaxFunc(contacts, func(a, b store.Contact) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.Handle, a.Handle))
	})
}
