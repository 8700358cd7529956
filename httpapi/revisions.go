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
	Revision uint64    `json:"revision"` // The revision number, as in the resource's `ETag` at the time.
	At       timestamp `json:"at"`       // When the revision was created.
	Actor    *string   `json:"actor"`    // The actor who made the change.
	Asserted bool      `json:"asserted"` // Whether the actor was only asserted, not authenticated.
}

// A revisionDetail is a revision and its contents.
type revisionDetail struct {
	revisionView
	Configuration resourceConfiguration `json:"configuration"` // The resource as GET returns it, without computed fields.
}

// A resourceConfiguration is a resource as GET returns it, without computed fields.
type resourceConfiguration map[string]any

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
	kind store.Noun
	find func(c *request, v *store.State, id string) (handle uint64, ok bool)
	view func(v *store.State, r store.Revision) (any, error)
	drop []string // computed fields to omit
}

// routes returns a noun's revision routes. example is the id of a resource that the OpenAPI
// examples create.
func (n revisable) routes(example string) []route {
	name := n.kind.String()
	a, Name, all := "a "+name, strings.ToUpper(name[:1])+name[1:], resourcePlurals[name]
	if strings.ContainsRune("aeiou", rune(name[0])) {
		a = "an " + name
	}
	path, may := "/v1/"+all+"/{id}/revisions", all+".read"
	if n.kind == store.NounAccount {
		may = "contacts.read" // accounts have no permissions of their own
	}
	return []route{
		{kindRead, "GET", path, may, nil, listAction[revisionView](n.listRevisions), routeDoc{
			id: "list" + Name + "Revisions", summary: "List the revisions of " + a,
			description: "Returns up to 50 revisions, newest first, on a single page. Each shows who made the change and when.",
			examplePath: strings.Replace(path, "{id}", example, 1),
		}},
		{kindRead, "GET", path + "/{revision}", may, nil, readAction[revisionDetail](n.getRevision), routeDoc{
			id: "get" + Name + "Revision", summary: "Get a revision of " + a,
		}},
		{kindRead, "GET", path + "/{revision}/diff", may, []string{"against", "explain"}, readAction[diffView](n.getDiff), routeDoc{
			id: "diff" + Name + "Revisions", summary: "Compare revisions of " + a,
			description: "Compares the revision with the previous one, or with `against`. For lists, it shows the added and removed elements.",
		}},
	}
}

// configuration renders a revision through its JSON view, so that the fields match GET exactly.
func (n revisable) configuration(v *store.State, r store.Revision) (resourceConfiguration, error) {
	view, err := n.view(v, r)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(view)
	if err != nil {
		return nil, fmt.Errorf("render revision: %w", err)
	}
	var shown resourceConfiguration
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
	return revisionView{r.Revision, formatTimestamp(r.TimeMs), orNull(r.Actor), r.Via == viaAsserted}
}

// revisionsFromPath returns the revisions of the resource in the path, oldest first. If none is stored, it
// returns the current state as the only one.
func (n revisable) revisionsFromPath(a *api, c *request) (*store.State, []store.Revision, error) {
	v, err := a.readState(c)
	if err != nil {
		return nil, nil, err
	}
	handle, ok := n.find(c, v, c.path["id"])
	if !ok {
		return nil, nil, notFoundError(v, n.kind.String(), c.path["id"])
	}
	subject := store.Subject{Noun: n.kind, Handle: handle}
	var list []store.Revision
	for r := range v.Revisions.Of(subject) {
		list = append(list, r)
	}
	if len(list) == 0 {
		now, _ := store.PresentRevision(v, subject)
		list = append(list, now)
	}
	number, _ := strconv.ParseUint(c.path["revision"], 10, 64) // choose reports a bad number
	against, _ := strconv.ParseUint(c.query["against"], 10, 64)
	for _, seq := range []uint64{number, max(number, 1) - 1, against} { // these may be archived
		r, kept := v.Revisions.InForce(subject, seq)
		at, listed := slices.BinarySearchFunc(list, r.Revision, func(r store.Revision, n uint64) int { return cmp.Compare(r.Revision, n) })
		if kept && !listed {
			list = slices.Insert(list, at, r)
		}
	}
	return v, list, nil
}

// listRevisions returns all retained revisions on one page, newest first.
func (n revisable) listRevisions(a *api, c *request) (response, error) {
	v, all, err := n.revisionsFromPath(a, c)
	if err != nil {
		return response{}, err
	}
	list := listView{Items: []any{}}
	for i := len(all) - 1; i >= 0; i-- {
		list.Items = append(list.Items, viewRevision(all[i]))
	}
	return okResponse(v, list)
}

func (n revisable) getRevision(a *api, c *request) (response, error) {
	v, all, err := n.revisionsFromPath(a, c)
	if err != nil {
		return response{}, err
	}
	at, err := n.findRevision(v, c, all, c.path["revision"])
	if err != nil {
		return response{}, err
	}
	shown, err := n.configuration(v, all[at])
	if err != nil {
		return response{}, err
	}
	return okResponse(v, revisionDetail{viewRevision(all[at]), shown})
}

// findRevision returns the index of the revision with the given number, or a problem that names the
// retained range.
func (n revisable) findRevision(v *store.State, c *request, all []store.Revision, text string) (int, error) {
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
	p := newProblem(http.StatusNotFound, string(store.NotFound), rejections[store.NotFound].title,
		fmt.Sprintf("%s %q has no revision %q%s; retained revisions: %d, from %d to %d", n.kind, truncateInput(c.path["id"]), truncateInput(text), inForce,
			len(all), all[0].Revision, all[len(all)-1].Revision))
	p.index = v.Index
	return 0, p
}

// getDiff compares a revision with the one in `against`, or else with its predecessor.
func (n revisable) getDiff(a *api, c *request) (response, error) {
	explained, err := c.wantsExplanations()
	if err != nil {
		return response{}, err
	}
	v, all, err := n.revisionsFromPath(a, c)
	if err != nil {
		return response{}, err
	}
	at, err := n.findRevision(v, c, all, c.path["revision"])
	if err != nil {
		return response{}, err
	}
	against := max(at-1, 0)
	if text, given := c.query["against"]; given {
		if against, err = n.findRevision(v, c, all, text); err != nil {
			return response{}, err
		}
	}
	before, err := n.configuration(v, all[against])
	if err != nil {
		return response{}, err
	}
	after, err := n.configuration(v, all[at])
	if err != nil {
		return response{}, err
	}
	view := diffView{Revision: all[at].Revision, Against: all[against].Revision, Changes: []changeView{}}
	compare := explain.Compare
	if n.kind == store.NounRule {
		compare = explain.CompareDeep
	}
	changes := compare(map[string]any(before), map[string]any(after))
	for _, change := range changes {
		view.Changes = append(view.Changes, changeView(change))
	}
	if explained {
		view.Explanation = explain.Changes(v, all[at], changes)
	}
	return okResponse(v, view)
}
