package manifest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/httpapi/client"
)

// Files outlive the agents whom they name. Before a resource is planned, its settings are rewritten as if the files had
// been updated: lists leave out a deleted agent, and any other setting that names one keeps its value.
//
// Invariant: leaving out an agent opens no inbox or private view to anyone else. An inbox whose list would be empty keeps the
// list that it has, or else stores a deleted entry. A new view is skipped.

const inboxAccess = "/access"

// assignmentTarget are the fields of an inbox that are only valid together.
var assignmentTarget = []string{"/assignment/mode", "/assignment/team", "/assignment/agent"}

// findAbsent marks the deleted agents whom the files' settings name. An exact plan also marks the section deleted, because
// an earlier export can have a setting that the cluster would no longer accept.
func (p *Plan) findAbsent(ctx context.Context, c *client.Client) error {
	var mentioned []reference
	for _, resource := range p.resources {
		for _, ref := range listMentions(resource.Kind, resource.Doc) {
			mayHaveLeft := ref.kind == catalog.Agent && p.mode.isFromFiles
			if mayHaveLeft || p.mode.isExact && slices.Contains(p.deleted, ref) {
				mentioned = append(mentioned, ref)
			}
		}
	}
	if err := p.views.readViews(ctx, c, mentioned); err != nil {
		return err
	}
	for _, ref := range mentioned {
		_, err := p.views.get(ref)
		if problem, rejected := errors.AsType[*client.Problem](err); rejected && problem.Status > http.StatusNotFound {
			return err // the step that names an invalid or unknown id reports it
		}
		p.isAbsent[ref] = isMarkedDeleted(err)
	}
	return p.unmarkRestored(ctx, c)
}

// unmarkRestored decides which deleted agents return before any agent is planned, because an earlier one may name them as deputy.
func (p *Plan) unmarkRestored(ctx context.Context, c *client.Client) error {
	for _, resource := range p.resources {
		if resource.Kind != catalog.Agent || !p.isAbsent[resource.reference()] {
			continue
		}
		delete(p.isAbsent, resource.reference())
		if err := p.keepRemovals(ctx, c, resource, nil); err != nil {
			return err
		}
	}
	return nil
}

// listMentions is listReferences, with the agents who have a limit of their own, and with the steps of an incomplete rule.
func listMentions(n *catalog.Resource, doc cli.Doc) []reference {
	list := slices.Concat(listReferences(n, doc), listNestedReferences("", doc["steps"]))
	for _, f := range n.Fields {
		list = append(list, listLimitedAgents(f, doc)...)
	}
	return list
}

func listLimitedAgents(f catalog.Field, doc cli.Doc) (list []reference) {
	value, _ := cli.Get(doc, f.Pointer)
	if limits, _ := value.(cli.Doc); f.Kind == catalog.Counts && f.CompletesFrom == catalog.Agent.Plural {
		for _, id := range catalog.SortedFieldNames(limits) {
			list = append(list, reference{catalog.Agent, id})
		}
	}
	return list
}

// selectAbsent returns the absent resources among refs, and warns about the agents that the files do not list as deleted.
func (p *Plan) selectAbsent(refs []reference) (absent []reference) {
	for _, ref := range refs {
		if !p.isAbsent[ref] {
			continue
		}
		absent = append(absent, ref)
		if ref.kind == catalog.Agent && !slices.Contains(p.deleted, ref) {
			p.warnOfDeletedAgent(ref.resource())
		}
	}
	return absent
}

func (p *Plan) warnOfDeletedAgent(agent Resource) {
	p.remarks.addForResource(agent.label(), revoked.Code,
		"deleted in the cluster, and left out; remove the agent from the files, or list them under agents and pass --restore-access="+agent.ID)
}

// leaveOutAbsent rewrites the settings that would name an absent resource. view is nil for a new resource.
func (p *Plan) leaveOutAbsent(resource Resource, view cli.Doc) {
	if resource.Kind == catalog.Rule {
		p.keepRuleThatNamesAbsent(resource, view)
		return
	}
	for _, f := range resource.Kind.Fields {
		if !wouldChange(f, resource.Doc, view) {
			continue
		}
		absent := p.selectAbsent(slices.Concat(listFieldReferences(f, resource.Doc), listLimitedAgents(f, resource.Doc)))
		if len(absent) == 0 || removeFromList(f, resource, view, absent) {
			continue
		}
		path, cause := cli.DottedPath(f.Pointer), absent[0].resource().label()+", which does not exist"
		if view == nil && (resource.Kind == catalog.View || absent[0].kind != catalog.Agent) {
			p.skipCreation(resource, path+" names "+cause)
			return
		}
		pointers := []string{f.Pointer}
		if slices.Contains(assignmentTarget, f.Pointer) {
			pointers = assignmentTarget
		}
		p.protectForSkippedChange(listFieldReferences(f, resource.Doc))
		p.keepFields(resource, view, pointers...)
		outcome := "kept "
		if view == nil {
			outcome = "created without "
		}
		p.remarks.addForResource(resource.label(), "setting_kept",
			fmt.Sprintf("%s%s, because the files name %s%s", outcome, path, cause, describeValues(resource, pointers)))
	}
}

// skipCreation makes a new resource absent for the settings that name it.
func (p *Plan) skipCreation(resource Resource, reason string) {
	p.protectForSkippedChange(listMentions(resource.Kind, resource.Doc))
	p.isAbsent[resource.reference()] = true
	p.remarks.addForResource(resource.label(), "not_created", "not created, because "+reason+"; change that in the files")
}

// describeValues returns a clause for each of the fields that has a value or a default.
func describeValues(resource Resource, pointers []string) (text string) {
	for _, pointer := range pointers {
		f, _ := resource.Kind.Field(pointer)
		value, _ := cli.Get(resource.Doc, pointer)
		if value == nil && f.DefaultFor != nil {
			value = f.DefaultFor(resource.Doc)
		}
		if f.Default != nil || !f.Equal(value, nil) {
			text += "; " + cli.DottedPath(pointer) + " is " + formatFieldValue(f, value)
		}
	}
	return text
}

// removeFromList removes agents from a field, and reports whether it could. An inbox's empty list would stand for everyone.
func removeFromList(f catalog.Field, resource Resource, view cli.Doc, agents []reference) bool {
	value, _ := cli.Get(resource.Doc, f.Pointer)
	switch f.Kind {
	case catalog.Members, catalog.Agents, catalog.Spellings:
		remaining := withoutEntries(value, agents)
		if len(remaining) == 0 && resource.Kind == catalog.Inbox && f.Pointer != "/excluded" {
			have, _ := cli.Get(view, f.Pointer)
			return f.Equal(have, nil) // the cluster then stores a deleted entry
		}
		cli.Set(resource.Doc, f.Pointer, remaining)
	case catalog.Shifts, catalog.DatedHours:
		var remaining []any
		for _, item := range value.([]any) {
			hours := item.(cli.Doc)
			listed, _ := hours["agents"].([]any)
			left := withoutEntries(listed, agents)
			if len(listed) > 0 && len(left) == 0 && f.Kind == catalog.DatedHours {
				continue // without agents, a cover would change the office hours
			}
			remaining = append(remaining, catalog.Merge(hours, cli.Doc{"agents": left}))
		}
		cli.Set(resource.Doc, f.Pointer, remaining)
	case catalog.Counts:
		limits := value.(cli.Doc)
		maps.DeleteFunc(limits, func(id string, _ any) bool { return slices.Contains(agents, reference{catalog.Agent, id}) })
		catalog.ClearRateWithoutLimits(resource.Doc, f.Pointer)
	default:
		return false
	}
	return true
}

// withoutEntries returns a list of members without those in gone.
func withoutEntries(list any, gone []reference) []any {
	entries, _ := list.([]any)
	return slices.DeleteFunc(slices.Clone(entries), func(entry any) bool {
		return slices.ContainsFunc(listNestedReferences("", entry), func(ref reference) bool { return slices.Contains(gone, ref) })
	})
}

// keepRuleThatNamesAbsent keeps a rule's whole definition, because a part of the change could misroute customers, and the cluster
// would not publish it. A new rule is saved as a draft.
func (p *Plan) keepRuleThatNamesAbsent(rule Resource, view cli.Doc) {
	isChanged := func(f catalog.Field) bool { return isRuleDefinition(f.Pointer) && wouldChange(f, rule.Doc, view) }
	starts := rule.Doc["state"] == statePublished && view["state"] != statePublished
	publishesDraft := describesPublishedVersion(rule.Doc) && view["live"] == nil
	if !starts && !publishesDraft && !slices.ContainsFunc(catalog.Rule.Fields, isChanged) {
		return
	}
	absent := p.selectAbsent(listMentions(catalog.Rule, rule.Doc))
	if len(absent) == 0 {
		return
	}
	p.protectForSkippedChange(listMentions(catalog.Rule, rule.Doc))
	outcome := "saved only as a draft"
	if view != nil {
		outcome = "kept its definition"
		maps.DeleteFunc(rule.Doc, func(name string, _ any) bool { return isRuleDefinition("/" + name) })
		p.protectFromPruning(catalog.Rule, view)
	}
	if view == nil || rule.Doc["state"] != statePaused {
		delete(rule.Doc, "state")
	}
	p.remarks.addForResource(rule.label(), "setting_kept",
		outcome+", because the files name "+absent[0].resource().label()+", which does not exist")
}

// wouldChange reports whether doc states a value for a field that differs from the one in view.
func wouldChange(f catalog.Field, doc, view cli.Doc) bool {
	want, isStated := cli.Get(doc, f.Pointer)
	have, _ := cli.Get(view, f.Pointer)
	return isStated && !f.Equal(have, want)
}

// keepFields makes a resource state the values that some fields have in view.
func (p *Plan) keepFields(resource Resource, view cli.Doc, pointers ...string) {
	kept := cli.Doc{"kind": view["kind"]} // which says how to read a connector's settings
	for _, pointer := range pointers {
		have, _ := cli.Get(resource.Kind.WritableFields(view), pointer)
		cli.Set(resource.Doc, pointer, have)
		cli.Set(kept, pointer, have)
	}
	p.protectFromPruning(resource.Kind, kept)
}

// protectFromPruning protects the resources that kept settings need. An agent is needed only if the cluster would reject their
// deletion, so that being on a list keeps nobody's access alive.
func (p *Plan) protectFromPruning(n *catalog.Resource, kept cli.Doc) {
	p.protectForSkippedChange(listReferences(n, kept))
	for _, f := range n.Fields {
		isList := f.Kind == catalog.Members || f.Kind == catalog.Agents
		if !isList && (n == catalog.Team || n == catalog.Inbox) {
			for _, ref := range listFieldReferences(f, kept) {
				p.isNeeded[ref] = true
			}
		}
	}
}

// protectForSkippedChange protects what a skipped change names, because the cluster cannot object to its deletion, and the change
// needs it once the files are corrected. An agent is not protected, so that no skipped change keeps anyone's access alive.
func (p *Plan) protectForSkippedChange(refs []reference) {
	for _, ref := range refs {
		if ref.kind != catalog.Agent {
			p.isNeeded[ref] = true
		}
	}
}
