package rest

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
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// Every configuration change creates a revision with its actor, its time and the resulting
// resource. A revision is rendered like the resource, without computed fields.

// A revisionView is one revision of a resource. `at` and `actor` are null if the resource
// predates revision tracking or was created by a message.
type revisionView struct {
	Revision uint64           `json:"revision"` // The revision number, as in the resource's `ETag` at the time.
	At       render.Timestamp `json:"at"`       // When the revision was created.
	Actor    *string          `json:"actor"`    // The actor who made the change.
	Asserted bool             `json:"asserted"` // Whether the actor was only asserted, not authenticated.
}

// A revisionDetail is a revision and its contents.
type revisionDetail struct {
	revisionView
	Configuration resourceConfiguration `json:"configuration"` // The resource as GET returns it, without computed fields.
}

// A resourceConfiguration is a resource as GET returns it, without computed fields.
type resourceConfiguration map[string]any

// A DiffView is the differences between two revisions.
type DiffView struct {
	Revision    uint64       `json:"revision"`              // The requested revision.
	Against     uint64       `json:"against"`               // The revision that it is compared with.
	Changes     []ChangeView `json:"changes"`               // The differences. Empty if the revisions are equal.
	Explanation string       `json:"explanation,omitempty"` // A plain-language explanation. Included with `explain=text`.
}

// A ChangeView is one difference. For an added list element, the pointer refers to the newer
// revision; for a removed one, to the older.
type ChangeView struct {
	Pointer string `json:"pointer"` // A JSON pointer (RFC 6901) into the configuration.
	Before  any    `json:"before"`  // The old value; null if it was added.
	After   any    `json:"after"`   // The new value; null if it was removed.
}

// A revisable is a kind of resource that has revisions.
type revisable struct {
	kind       store.ResourceKind
	find       func(c *Request, v *store.State, id string) (handle uint64, ok bool)
	View       func(v *store.State, r store.Revision) (any, error)
	omitFields []string // computed fields to omit
}

// Routes returns a resource's revision routes. example is the id of a resource that the OpenAPI
// examples create.
func (n revisable) Routes(example string) []Route {
	name := n.kind.String()
	a, Name, all := "a "+name, strings.ToUpper(name[:1])+name[1:], ResourcePlurals[name]
	if strings.ContainsRune("aeiou", rune(name[0])) {
		a = "an " + name
	}
	path, permission := "/v1/"+all+"/{id}/revisions", all+".read"
	if n.kind == store.ResourceAccount {
		permission = "contacts.read" // accounts have no permissions of their own
	}
	return []Route{
		{KindRead, "GET", path, permission, nil, ListAction[revisionView](n.listRevisions), RouteDoc{
			ID: "list" + Name + "Revisions", Summary: "List the revisions of " + a,
			Description: "Returns up to 50 revisions, newest first, on a single page. Each shows who made the change and when.",
			ExamplePath: strings.Replace(path, "{id}", example, 1),
		}},
		{KindRead, "GET", path + "/{revision}", permission, nil, ReadAction[revisionDetail](n.getRevision), RouteDoc{
			ID: "get" + Name + "Revision", Summary: "Get a revision of " + a,
		}},
		{KindRead, "GET", path + "/{revision}/diff", permission, []string{"against", "explain"}, ReadAction[DiffView](n.getDiff), RouteDoc{
			ID: "diff" + Name + "Revisions", Summary: "Compare revisions of " + a,
			Description: "Compares the revision with the previous one, or with `against`. For lists, it shows the added and removed elements.",
		}},
	}
}

// configuration renders a revision through its JSON view, so that the fields match GET exactly.
func (n revisable) configuration(v *store.State, r store.Revision) (resourceConfiguration, error) {
	view, err := n.View(v, r)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(view)
	if err != nil {
		return nil, fmt.Errorf("render revision: %w", err)
	}
	var configuration resourceConfiguration
	if err := json.Unmarshal(data, &configuration); err != nil {
		return nil, fmt.Errorf("render revision: %w", err)
	}
	delete(configuration, "revision")
	for _, name := range n.omitFields {
		delete(configuration, name)
	}
	return configuration, nil
}

func viewRevision(r store.Revision) revisionView {
	return revisionView{r.Revision, render.FormatTimestamp(r.TimeMs), render.OrNull(r.Actor), r.Via == render.ViaAsserted}
}

// revisionsFromPath returns the revisions of the resource in the path, oldest first. If none is
// stored, it returns the current state as the only one.
func (n revisable) revisionsFromPath(a *API, c *Request) (*store.State, []store.Revision, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return nil, nil, err
	}
	handle, ok := n.find(c, v, c.Path["id"])
	if !ok {
		return nil, nil, NotFoundError(v, n.kind.String(), c.Path["id"])
	}
	subject := store.ResourceRef{Kind: n.kind, Handle: handle}
	var list []store.Revision
	for r := range v.Revisions.OfResource(subject) {
		list = append(list, r)
	}
	if len(list) == 0 {
		now, _ := v.CurrentRevision(subject)
		list = append(list, now)
	}
	number, _ := strconv.ParseUint(c.Path["revision"], 10, 64) // choose reports a bad number
	against, _ := strconv.ParseUint(c.Query["against"], 10, 64)
	for _, seq := range []uint64{number, max(number, 1) - 1, against} { // these may be archived
		r, kept := v.Revisions.CurrentAt(subject, seq)
		at, listed := slices.BinarySearchFunc(list, r.Revision, func(r store.Revision, n uint64) int { return cmp.Compare(r.Revision, n) })
		if kept && !listed {
			list = slices.Insert(list, at, r)
		}
	}
	by := c.Principal.Caller(v)
	for i := range list {
		list[i].Actor = by.VisibleActor(v, list[i].Actor)
	}
	return v, list, nil
}

// listRevisions returns all retained revisions on one page, newest first.
func (n revisable) listRevisions(a *API, c *Request) (Response, error) {
	v, all, err := n.revisionsFromPath(a, c)
	if err != nil {
		return Response{}, err
	}
	list := render.ListView{Items: []any{}}
	for i := len(all) - 1; i >= 0; i-- {
		list.Items = append(list.Items, viewRevision(all[i]))
	}
	return OKResponse(v, list)
}

func (n revisable) getRevision(a *API, c *Request) (Response, error) {
	v, all, err := n.revisionsFromPath(a, c)
	if err != nil {
		return Response{}, err
	}
	at, err := n.findRevision(v, c, all, c.Path["revision"])
	if err != nil {
		return Response{}, err
	}
	configuration, err := n.configuration(v, all[at])
	if err != nil {
		return Response{}, err
	}
	return OKResponse(v, revisionDetail{viewRevision(all[at]), configuration})
}

// findRevision returns the index of the revision with the given number, or a problem that names the
// retained range.
func (n revisable) findRevision(v *store.State, c *Request, all []store.Revision, text string) (int, error) {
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
	p := NewProblem(http.StatusNotFound, string(store.NotFound), Rejections[store.NotFound].Title,
		fmt.Sprintf("%s %q has no revision %q%s; retained revisions: %d, from %d to %d", n.kind, strictjson.TruncateInput(c.Path["id"]), strictjson.TruncateInput(text), inForce,
			len(all), all[0].Revision, all[len(all)-1].Revision))
	p.Index = v.Index
	return 0, p
}

// getDiff compares a revision with the one in `against`, or else with its predecessor.
func (n revisable) getDiff(a *API, c *Request) (Response, error) {
	explained, err := c.WantsExplanations()
	if err != nil {
		return Response{}, err
	}
	v, all, err := n.revisionsFromPath(a, c)
	if err != nil {
		return Response{}, err
	}
	at, err := n.findRevision(v, c, all, c.Path["revision"])
	if err != nil {
		return Response{}, err
	}
	against := max(at-1, 0)
	if text, given := c.Query["against"]; given {
		if against, err = n.findRevision(v, c, all, text); err != nil {
			return Response{}, err
		}
	}
	before, err := n.configuration(v, all[against])
	if err != nil {
		return Response{}, err
	}
	after, err := n.configuration(v, all[at])
	if err != nil {
		return Response{}, err
	}
	view := DiffView{Revision: all[at].Revision, Against: all[against].Revision, Changes: []ChangeView{}}
	compare := explain.Compare
	if n.kind == store.ResourceRule {
		compare = explain.CompareDeep
	}
	changes := compare(map[string]any(before), map[string]any(after))
	for _, change := range changes {
		view.Changes = append(view.Changes, ChangeView(change))
	}
	if explained {
		view.Explanation = explain.DescribeRevision(v, all[at], changes)
	}
	return OKResponse(v, view)
}

// ResourcePlurals are the path segments of resources, by kind.
var ResourcePlurals = map[string]string{
	"view":  "views",
	"rule":  "rules",
	"run":   "runs",
	"agent": "agents", "team": "teams", "inbox": "inboxes", "contact": "contacts", "account": "accounts", "conversation": "conversations",
	"group": "groups", "schedule": "schedules", "connector": "connectors",
}
