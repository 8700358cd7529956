package httpapi

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

var duplicateRoutes = []route{
	{kindRead, "GET", "/v1/doubles", "contacts.read", []string{"limit", "page_token"}, listAction[duplicateView](listDuplicates), routeDoc{
		id: "listDoubles", summary: "List duplicate contacts", tag: "contacts",
		description: "Returns groups of contacts that have the same address in different formats, sorted by address. Duplicates " +
			"predate address normalisation; no new ones are created. Until you merge them, a message goes to the contact " +
			"with the exact same format, or else to one that was saved explicitly. If any of them is blocked, the message " +
			"is blocked. To merge them, use `POST /v1/contacts/{id}/merge`.",
		examplePath: "/v1/doubles",
	}},
}

// A duplicateView is an address shared by several contacts.
type duplicateView struct {
	Address  string        `json:"address"`  // The normalised address.
	Keep     string        `json:"keep"`     // The id of the recommended contact to merge the others into.
	Contacts []contactView `json:"contacts"` // Up to 64 contacts, oldest first.
}

func listDuplicates(a *api, c *request) (response, error) {
	l, v, err := beginList(a, c, 1)
	if err != nil {
		return response{}, err
	}
	after := ""
	if l.after != nil {
		if after, err = url.PathUnescape(l.after[0]); err != nil {
			return response{}, invalidPageTokenProblem()
		}
	}
	return okResponse(v, buildPage(l.limit, pageSource[store.Double]{
		rows:  v.Contacts.Doubles(after),
		token: func(d store.Double) pageToken { return l.token(url.PathEscape(d.Address)) },
		view: func(d store.Double) (any, int) {
			view := duplicateView{Address: d.Address, Keep: string(bestMergeTarget(d.Contacts).ID)}
			for _, row := range d.Contacts {
				view.Contacts = append(view.Contacts, viewContact(v, row))
			}
			return view, len(d.Contacts)
		},
	}))
}

// bestMergeTarget returns the best merge target. It prefers a known contact, then one with an owner, then
// the oldest.
func bestMergeTarget(contacts []store.Contact) store.Contact {
	worth := func(c store.Contact) int {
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
		return cmp.Or(cmp.Compare(worth(a), worth(b)), cmp.Compare(b.Handle, a.Handle))
	})
}
