package manifest

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/httpapi/client"
)

// accessFields has, by kind, the fields that give access.
var accessFields = map[*catalog.Resource][]string{
	catalog.Agent: {"/role", "/suspended"}, catalog.Group: {"/members"}, catalog.Inbox: {inboxAccess},
}

// keepRemovals rewrites a resource so that it undoes no removal by someone else. view is nil for a resource that is to be created.
func (p *Plan) keepRemovals(ctx context.Context, c *client.Client, resource Resource, view cli.Doc) error {
	if p.mode.restores.Include(revoked.All) {
		return nil
	}
	if resource.Kind == catalog.Access {
		return p.keepRestrictions(ctx, c, resource, view)
	}
	mayGiveAccess := slices.ContainsFunc(resource.Kind.Fields, func(f catalog.Field) bool {
		return slices.Contains(accessFields[resource.Kind], f.Pointer) && (view == nil || wouldChange(f, resource.Doc, view))
	})
	if !mayGiveAccess {
		return nil
	}
	removals, err := revoked.Fetch(ctx, c, resource.path())
	switch {
	case resource.Kind != catalog.Agent:
		p.keepRemovedEntries(resource, view, removals)
	case p.mode.restores.Include(resource.ID):
	case removals[revoked.Account] != "":
		p.isAbsent[resource.reference()] = true
		p.warnOfDeletedAgent(resource)
	default:
		for _, warning := range removals.KeepInAgent(resource.ID, resource.Doc, view) {
			p.remarks.addForResource(resource.label(), revoked.Code, warning)
		}
	}
	return err
}

// keepRemovedEntries leaves the removed entries out of a group or an access list. An empty access list would stand for everyone,
// so the inbox then keeps its list.
func (p *Plan) keepRemovedEntries(resource Resource, view cli.Doc, removals revoked.Removals) {
	pointer := accessFields[resource.Kind][0]
	wanted, isStated := cli.Get(resource.Doc, pointer)
	entries := listNestedReferences("", wanted)
	var removed []reference
	for _, entry := range entries {
		access := entry.kind.Name + ":" + entry.id
		if name := strings.TrimPrefix(access, "agent:"); removals[access] != "" && !p.mode.restores.Include(name) {
			removed = append(removed, entry)
			p.remarks.addForResource(resource.label(), revoked.Code, revoked.Describe(removals[access], "removed "+name, name))
		}
	}
	clearsList := isStated && len(entries) == 0 && resource.Kind == catalog.Inbox
	opens := clearsList && len(removals) > 0
	if opens { // which also admits each entry that was removed
		actor := cmp.Or(removals["everyone"], slices.Min(slices.Collect(maps.Values(removals))))
		p.remarks.addForResource(resource.label(), revoked.Code, revoked.Describe(actor, "restricted it", revoked.All))
	}
	if len(removed) > 0 {
		cli.Set(resource.Doc, pointer, withoutEntries(wanted, removed))
	}
	isEmptied := resource.Kind == catalog.Inbox && len(removed) > 0 && len(removed) == len(entries)
	if (opens || isEmptied) && view == nil {
		p.skipCreation(resource, "it would be open to everyone")
	} else if opens || isEmptied {
		p.keepFields(resource, view, pointer)
	}
}

// keepRestrictions keeps the settings of access that would be loosened. They have no revisions, so their author is unknown.
// A cluster without inboxes is being set up, as from an export, and has nothing to protect yet.
func (p *Plan) keepRestrictions(ctx context.Context, c *client.Client, settings Resource, view cli.Doc) error {
	if inboxes, err := ListAll(ctx, c, catalog.Inbox); len(inboxes) == 0 && !isForbidden(err) {
		return err
	}
	for _, f := range settings.Kind.Fields {
		want, _ := cli.Get(settings.Doc, f.Pointer)
		looseValue := f.Pointer == "/password_reset" // the other settings are restrictions
		if f.Equal(want, looseValue) && wouldChange(f, settings.Doc, view) {
			p.keepFields(settings, view, f.Pointer)
			p.remarks.addForResource(settings.label(), revoked.Code,
				"kept "+cli.DottedPath(f.Pointer)+", because the files would give more access; update the files, or pass --restore-access")
		}
	}
	return nil
}
