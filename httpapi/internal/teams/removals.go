package teams

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A file does not say when it was written, so a client cannot tell a new grant from one that has been taken away since. The
// revisions can: each is read as a set of grants, and a grant that leaves the set was removed by that revision's actor.
//
// Invariant: a removal is left out only if it is certainly the caller's. If the oldest revisions are gone, every grant that
// they may have had counts as removed by an unknown actor.

var removalRoutes = []rest.Route{
	newRemovalRoute(store.ResourceAgent, "mallory", "The id can also be the last email address of a deleted agent."),
	newRemovalRoute(store.ResourceGroup, "uk", "The list is empty if no access list has ever named the group."),
	newRemovalRoute(store.ResourceInbox, "sms", "While the inbox is open to everyone, the list is empty."),
}

func newRemovalRoute(kind store.ResourceKind, example, remark string) rest.Route {
	name, plural := kind.String(), rest.ResourcePlurals[kind.String()]
	list := func(a *rest.API, c *rest.Request) (rest.Response, error) { return listRemovals(a, c, kind) }
	return rest.Route{
		Kind: rest.KindRead, Method: "GET", Path: "/v1/" + plural + "/{id}/removals", Permission: plural + ".read",
		Action: rest.ListAction[removalView](list),
		RouteDoc: rest.RouteDoc{
			ID: "list" + strings.ToUpper(name[:1]) + name[1:] + "Removals", Summary: "List the " + name + "'s removals of access",
			Description: "Returns the access that someone else has taken away and nobody has given back, on a single page. " +
				"`rondo apply` and `rondo import` undo none of it. A removal is your own only if your API token made it, and that " +
				"token acts as no person. It also works after the " + name + " was deleted. " + remark,
			ExamplePath: "/v1/" + plural + "/" + example + "/removals",
		},
	}
}

// A removalView is access that was taken away.
type removalView struct {
	// For an agent: `account` (deleted), `sign_in` (suspended), or the role `supervisor` or `admin`. For a group or an inbox:
	// an entry such as `agent:ana` or `group:night`, or `everyone` for an inbox that was restricted.
	Access string  `json:"access"`
	Actor  *string `json:"actor"` // The actor who took it away; null if the revisions do not go back far enough.
}

// An accessGrant is a kind of access, or else an entry of a list.
type accessGrant struct {
	name  string
	entry store.RosterEntry
}

var (
	accountGrant    = accessGrant{name: "account"}
	signInGrant     = accessGrant{name: "sign_in"}
	supervisorGrant = accessGrant{name: "supervisor"}
	adminGrant      = accessGrant{name: "admin"}
	everyoneGrant   = accessGrant{name: "everyone"}
)

func listRemovals(a *rest.API, c *rest.Request, kind store.ResourceKind) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	by, id := c.Principal.Caller(v), c.Path["id"]
	resource := store.ResourceRef{Kind: kind, Handle: findEvenIfDeleted(v, kind, id)}
	if resource.Handle == 0 || by.Hides(v, kind, resource.Handle) {
		return rest.Response{}, rest.NotFoundError(v, kind.String(), id)
	}
	removals, err := findRemovals(v, resource)
	if err != nil {
		return rest.Response{}, fmt.Errorf("read the revisions: %w", err)
	}
	if kind == store.ResourceGroup && len(removals) > 0 && !hasGivenAccess(v, store.GroupHandle(resource.Handle)) {
		removals = nil
	}
	token := c.Principal.Token
	actsAsToken := token != nil && c.Principal.Name == "system:"+string(token.ID)
	views := map[string]removalView{}
	for removed, at := range removals {
		isOwn := actsAsToken && at.Via == c.Principal.Via && at.Actor == c.Principal.Name
		agent, group := removed.entry.Agent, removed.entry.Group
		if isOwn || by.Hides(v, store.ResourceAgent, uint64(agent)) || by.Hides(v, store.ResourceGroup, uint64(group)) {
			continue
		}
		access := removed.name
		if agent != 0 {
			access = "agent:" + string(v.Agents.IDOf(agent))
		} else if group != 0 {
			access = "group:" + string(v.Groups.IDOf(group))
		}
		views[access] = removalView{access, render.OrNull(by.VisibleActor(v, at.Actor))}
	}
	list := render.ListView{Items: []any{}}
	for _, access := range slices.Sorted(maps.Keys(views)) {
		list.Items = append(list.Items, views[access])
	}
	return rest.OKResponse(v, list)
}

// findEvenIfDeleted returns the handle of a resource, or 0.
func findEvenIfDeleted(v *store.State, kind store.ResourceKind, id string) uint64 {
	if kind == store.ResourceGroup {
		group, _ := v.Groups.ByIDIncludingRemoved(store.GroupID(id))
		return uint64(group.Handle)
	}
	handle := fsm.IsolatedHandleOf(v, kind, id)
	if handle != 0 || kind != store.ResourceAgent || !strings.Contains(id, "@") {
		return handle
	}
	var deletedAt uint64
	for removed := range v.Agents.Removed() {
		agent := v.Agents.Find(removed)
		if agent.Revision < deletedAt {
			continue
		}
		former := findPreviousRow[store.Agent](v, store.ResourceRef{Kind: kind, Handle: uint64(agent.Handle)}, agent.Revision)
		if store.IsSameEmail(former.Email, id) {
			handle, deletedAt = uint64(agent.Handle), agent.Revision
		}
	}
	return handle
}

// hasGivenAccess reports whether an access list names a group, or has done so. An earlier file could name it again.
func hasGivenAccess(v *store.State, group store.GroupHandle) bool {
	for inbox := range v.Inboxes.All() {
		for _, revision := range readHistory(v, store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(inbox.Handle)}) {
			grants, err := readGrants(revision, nil)
			if err != nil || slices.Contains(grants, accessGrant{entry: store.RosterEntry{Group: group}}) {
				return true
			}
		}
	}
	return false
}

// findRemovals returns the grants that a resource has lost, each with the revision that last removed it.
func findRemovals(v *store.State, resource store.ResourceRef) (map[accessGrant]store.Revision, error) {
	history := readHistory(v, resource)
	// A resource that is created suspended or restricted has lost that access to its creator.
	held := map[store.ResourceKind][]accessGrant{
		store.ResourceAgent: {accountGrant, signInGrant}, store.ResourceInbox: {everyoneGrant},
	}[resource.Kind]
	oldestEvent, _ := store.First(v.Records.From(store.RecordID{}))
	isComplete := len(history) < store.MaxRevisions || history[0].Event.Compare(oldestEvent.ID) >= 0 // see Revisions.IsFirst
	if !isComplete {
		held = append(held, listPossibleGrants(v, history[0])...)
		history[0].Actor, history[0].Via = "", ""
	}
	removals := map[accessGrant]store.Revision{}
	for i, revision := range history {
		grants, err := readGrants(revision, held)
		if err != nil {
			return nil, err
		}
		for _, earlier := range held {
			removals[earlier] = revision
		}
		if i > 0 && isDeletionOfUsedInbox(v, history[i-1]) { // the list has returned by itself, so a repeated file must not clear it
			removals[everyoneGrant] = store.Revision{}
		}
		if slices.Contains(grants, everyoneGrant) { // an open inbox also admits the entries that it has lost
			grants = slices.Collect(maps.Keys(removals))
		}
		for _, current := range grants {
			delete(removals, current)
		}
		held = grants
	}
	return removals, nil
}

func isDeletionOfUsedInbox(v *store.State, revision store.Revision) bool {
	if revision.Kind != store.ResourceInbox {
		return false
	}
	inbox, _ := store.DecodeRevisionRow[store.Inbox](revision) // readGrants reports an error
	return inbox.Removed && v.HasConversationsIn(inbox.Handle)
}

// readHistory returns a resource's revisions including the archived ones, oldest first. There is at least one.
func readHistory(v *store.State, resource store.ResourceRef) (history []store.Revision) {
	revision, isKept := v.Revisions.CurrentAt(resource, math.MaxUint64)
	for isKept && revision.Revision > 0 {
		history = append(history, revision)
		revision, isKept = v.Revisions.CurrentAt(resource, revision.Revision-1)
	}
	if len(history) == 0 {
		revision, _ = v.CurrentRevision(resource)
		return []store.Revision{revision}
	}
	slices.Reverse(history)
	return history
}

// readGrants returns the grants of a revision. A deleted group keeps those that it held, because no list names it any more.
func readGrants(revision store.Revision, held []accessGrant) (grants []accessGrant, err error) {
	switch revision.Kind {
	case store.ResourceAgent:
		agent, err := store.DecodeRevisionRow[store.Agent](revision)
		isHeld := map[accessGrant]bool{
			accountGrant: !agent.Removed, signInGrant: !agent.Suspended,
			supervisorGrant: agent.Role >= store.RoleSupervisor, adminGrant: agent.Role == store.RoleAdmin,
		}
		maps.DeleteFunc(isHeld, func(_ accessGrant, is bool) bool { return !is })
		return slices.Collect(maps.Keys(isHeld)), err
	case store.ResourceGroup:
		group, err := store.DecodeRevisionRow[store.Group](revision)
		if group.Removed {
			return held, err
		}
		for _, member := range group.Members {
			grants = append(grants, accessGrant{entry: store.RosterEntry{Agent: member}})
		}
		return grants, err
	default:
		inbox, err := store.DecodeRevisionRow[store.Inbox](revision)
		if len(inbox.People.Access) == 0 {
			return []accessGrant{everyoneGrant}, err
		}
		for _, entry := range inbox.People.Access {
			grants = append(grants, accessGrant{entry: store.RosterEntry{Agent: entry.Agent, Group: entry.Group}})
		}
		return grants, err
	}
}

// listPossibleGrants returns the grants that a resource may have had before its oldest revision.
func listPossibleGrants(v *store.State, oldest store.Revision) (grants []accessGrant) {
	if oldest.Kind == store.ResourceAgent {
		return []accessGrant{supervisorGrant, adminGrant}
	}
	for agent := range v.Agents.All() {
		if agent.CreatedMs <= oldest.TimeMs {
			grants = append(grants, accessGrant{entry: store.RosterEntry{Agent: agent.Handle}})
		}
	}
	if oldest.Kind == store.ResourceGroup {
		return grants
	}
	for group := range v.Groups.All() {
		history := readHistory(v, store.ResourceRef{Kind: store.ResourceGroup, Handle: uint64(group.Handle)})
		if history[0].Revision < oldest.Revision || len(history) >= store.MaxRevisions {
			grants = append(grants, accessGrant{entry: store.RosterEntry{Group: group.Handle}})
		}
	}
	return grants
}
