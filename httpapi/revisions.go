package httpapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
)

// Every configuration change creates a revision with its actor, its time and the resulting
// resource. A revision is rendered like the resource, without computed fields.

// A revisionView is one revision of a resource. `at` and `actor` are null if the resource
// predates revision tracking or was created by a message.
type revisionView struct {
	Revision uint64  `json:"revision"` // The revision number, as in the resource's `ETag` at the time.
	At       moment  `json:"at"`       // When the revision was created.
	Actor    *string `json:"actor"`    // The actor who made the change.
	Asserted bool    `json:"asserted"` // Whether the actor was only asserted, not authenticated.
}

// A revisionDetail is a revision and its contents.
type revisionDetail struct {
	revisionView
	Configuration configuration `json:"configuration"` // The resource as GET returns it, without computed fields.
}

// A configuration is a resource as GET returns it, without computed fields.
type configuration map[string]any

// A diffView is the differences between two revisions.
type diffView struct {
	Revision    uint64       `json:"revision"`              // The requested revision.
	Against     uint64       `json:"against"`               // The revision that it is compared with.
	Changes     []changeView `json:"changes"`               // The differences. Empty if the revisions are equal.
	Explanation string       `json:"explanation,omitempty"` // A plain-language explanation. Included with `explain=text`.
}

// A changeView is one difference. For an added list element, the pointer refers to the newer
// revision; for a removed one, to the older.
type changeView struct {
	Pointer string `json:"pointer"` // A JSON pointer (RFC 6901) into the configuration.
	Before  any    `json:"before"`  // The old value; null if it was added.
	After   any    `json:"after"`   // The new value; null if it was removed.
}

// A revisable is a noun whose resources have revisions.
type revisable struct {
	noun store.Noun
	find func(c *call, v *store.State, id string) (handle uint64, ok bool)
	view func(v *store.State, r store.Revision) (any, error)
	drop []string // computed fields to omit
}

// routes returns a noun's revision routes. example is the id of a resource that the OpenAPI
// examples create.
func (n revisable) routes(example string) []route {
	name := n.noun.String()
	a, Name, all := "a "+name, strings.ToUpper(name[:1])+name[1:], plurals[name]
	if strings.ContainsRune("aeiou", rune(name[0])) {
		a = "an " + name
	}
	path, may := "/v1/"+all+"/{id}/revisions", all+".read"
	if n.noun == store.NounAccount {
		may = "contacts.read" // accounts have no permissions of their own
	}
	return []route{
		{reads, "GET", path, may, nil, lists[revisionView](n.listRevisions), doc{
			id: "list" + Name + "Revisions", summary: "List the revisions of " + a,
			about: "Returns up to 50 revisions, newest first, on a single page. Each shows who made the change and when.",
			call:  strings.Replace(path, "{id}", example, 1),
		}},
		{reads, "GET", path + "/{revision}", may, nil, shows[revisionDetail](n.getRevision), doc{
			id: "get" + Name + "Revision", summary: "Get a revision of " + a,
		}},
		{reads, "GET", path + "/{revision}/diff", may, []string{"against", "explain"}, shows[diffView](n.getDiff), doc{
			id: "diff" + Name + "Revisions", summary: "Compare revisions of " + a,
			about: "Compares the revision with the previous one, or with `against`. For lists, it shows the added and removed elements.",
		}},
	}
}

// configuration renders a revision through its JSON view, so that the fields match GET exactly.
func (n revisable) configuration(v *store.State, r store.Revision) (configuration, error) {
	view, err := n.view(v, r)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(view)
	if err != nil {
		return nil, fmt.Errorf("render revision: %w", err)
	}
	var shown configuration
	if err := json.Unmarshal(data, &shown); err != nil {
		return nil, fmt.Errorf("render revision: %w", err)
	}
	delete(shown, "revision")
	for _, name := range n.drop {
		delete(shown, name)
	}
	return shown, nil
}

func viewRevision(r store.Revision) revisionView {
	return revisionView{r.Revision, momentOf(r.TimeMs), orNull(r.Actor), r.Via == asserted}
}

// all returns the revisions of the resource in the path, oldest first. If none is stored, it
// returns the current state as the only one.
func (n revisable) all(a *api, c *call) (*store.State, []store.Revision, error) {
	v, err := a.view(c)
	if err != nil {
		return nil, nil, err
	}
	handle, ok := n.find(c, v, c.path["id"])
	if !ok {
		return nil, nil, absent(v, n.noun.String(), c.path["id"])
	}
	thing := store.Subject{Noun: n.noun, Handle: handle}
	var list []store.Revision
	for r := range v.Revisions.Of(thing) {
		list = append(list, r)
	}
	if len(list) == 0 {
		now, _ := store.PresentRevision(v, thing)
		list = append(list, now)
	}
	number, _ := strconv.ParseUint(c.path["revision"], 10, 64) // choose reports a bad number
	against, _ := strconv.ParseUint(c.query["against"], 10, 64)
	for _, seq := range []uint64{number, max(number, 1) - 1, against} { // these may be archived
		r, kept := v.Revisions.InForce(thing, seq)
		at, listed := slices.BinarySearchFunc(list, r.Revision, func(r store.Revision, n uint64) int { return cmp.Compare(r.Revision, n) })
		if kept && !listed {
			list = slices.Insert(list, at, r)
		}
	}
	return v, list, nil
}

// listRevisions returns all retained revisions on one page, newest first.
func (n revisable) listRevisions(a *api, c *call) (answer, error) {
	v, all, err := n.all(a, c)
	if err != nil {
		return answer{}, err
	}
	list := listView{Items: []any{}}
	for i := len(all) - 1; i >= 0; i-- {
		list.Items = append(list.Items, viewRevision(all[i]))
	}
	return show(v, list)
}

func (n revisable) getRevision(a *api, c *call) (answer, error) {
	v, all, err := n.all(a, c)
	if err != nil {
		return answer{}, err
	}
	at, err := n.choose(v, c, all, c.path["revision"])
	if err != nil {
		return answer{}, err
	}
	shown, err := n.configuration(v, all[at])
	if err != nil {
		return answer{}, err
	}
	return show(v, revisionDetail{viewRevision(all[at]), shown})
}

// choose returns the index of the revision with the given number, or a problem that names the
// retained range.
func (n revisable) choose(v *store.State, c *call, all []store.Revision, text string) (int, error) {
	number, err := strconv.ParseUint(text, 10, 64)
	inForce := ""
	for i := len(all) - 1; i >= 0 && err == nil; i-- {
		if all[i].Revision == number {
			return i, nil
		}
		if all[i].Revision < number {
			inForce = fmt.Sprintf("; revision %d was current at that point", all[i].Revision)
			break
		}
	}
	p := newProblem(http.StatusNotFound, string(store.NotFound), refusals[store.NotFound].title,
		fmt.Sprintf("%s %q has no revision %q%s; retained revisions: %d, from %d to %d", n.noun, clip(c.path["id"]), clip(text), inForce,
			len(all), all[0].Revision, all[len(all)-1].Revision))
	p.index = v.Index
	return 0, p
}

// getDiff compares a revision with the one in `against`, or else with its predecessor.
func (n revisable) getDiff(a *api, c *call) (answer, error) {
	explained, err := c.explained()
	if err != nil {
		return answer{}, err
	}
	v, all, err := n.all(a, c)
	if err != nil {
		return answer{}, err
	}
	at, err := n.choose(v, c, all, c.path["revision"])
	if err != nil {
		return answer{}, err
	}
	against := max(at-1, 0)
	if text, given := c.query["against"]; given {
		if against, err = n.choose(v, c, all, text); err != nil {
			return answer{}, err
		}
	}
	before, err := n.configuration(v, all[against])
	if err != nil {
		return answer{}, err
	}
	after, err := n.configuration(v, all[at])
	if err != nil {
		return answer{}, err
	}
	view := diffView{Revision: all[at].Revision, Against: all[against].Revision, Changes: []changeView{}}
	compare := explain.Compare
	if n.noun == store.NounRule {
		compare = explain.CompareDeep
	}
	changes := compare(map[string]any(before), map[string]any(after))
	for _, change := range changes {
		view.Changes = append(view.Changes, changeView(change))
	}
	if explained {
		view.Explanation = explain.Changes(v, all[at], changes)
	}
	return show(v, view)
}
