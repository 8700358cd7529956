package manifest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// A setting can outlive the resource that it names: an account keeps its deleted owner, and an access list its last entry.
// Dropping such a reference would change the setting, and would open that inbox to everyone. An export therefore lists
// these resources in the section deleted. To store the references, apply creates placeholders, and deletes them at the end.
//
// Invariant: the section deletes only placeholders, and restores no agent, team or inbox that the cluster has deleted.

var deletedSection = &catalog.Resource{
	Name: "deleted", Plural: "deleted", SingletonField: "agents",
	Fields: []catalog.Field{
		{Pointer: "/agents", Kind: catalog.List}, {Pointer: "/teams", Kind: catalog.List}, {Pointer: "/inboxes", Kind: catalog.List},
		{Pointer: "/schedules", Kind: catalog.List}, {Pointer: "/rules", Kind: catalog.List},
	},
}

// findDeleted returns the section deleted for the resources of an export.
func findDeleted(ctx context.Context, c *client.Client, exported []Resource) (cli.Doc, error) {
	isChecked := map[reference]bool{}
	var named []reference
	for _, resource := range exported {
		isChecked[resource.reference()] = true
		if resource.Doc["state"] != "draft" {
			named = append(named, listReferences(resource.Kind, resource.Doc)...)
		}
	}
	named = slices.DeleteFunc(named, func(ref reference) bool {
		isNeedless := isChecked[ref] || ref.id == ""
		isChecked[ref] = true
		return isNeedless
	})
	views := responses{}
	if err := views.readViews(ctx, c, named); err != nil {
		return nil, err
	}
	section := cli.Doc{}
	for _, ref := range named {
		_, err := views.get(ref)
		if isNotFound(err) {
			ids, _ := section[ref.kind.Plural].([]any)
			section[ref.kind.Plural] = append(ids, ref.id)
		} else if err != nil && !isForbidden(err) {
			return nil, fmt.Errorf("read %s: %w", ref.resource().label(), err)
		}
	}
	return section, nil
}

// withoutDeletedEntries returns a list of members as deleting the agents in Files.deleted leaves it: they stay only as its last entry.
func (p *Plan) withoutDeletedEntries(f catalog.Field, value any) any {
	if f.Kind != catalog.Members {
		return value
	}
	remaining := withoutEntries(value, p.deleted)
	if len(remaining) == 0 {
		return value
	}
	return remaining
}

func placeholderBody(ref reference) cli.Doc {
	body := cli.Doc{"name": ref.id + " (placeholder of rondo apply)"}
	switch ref.kind {
	case catalog.Schedule:
		body["zone"] = "UTC"
	case catalog.Rule:
		body["on"], body["steps"] = cli.Doc{"on": "rule"}, []any{cli.Doc{"close": cli.Doc{}}}
	}
	return body
}

// planPlaceholders finds the placeholders that the steps need, and those that an interrupted run has left.
func (p *Plan) planPlaceholders(ctx context.Context, c *client.Client) error {
	if len(p.deleted) == 0 {
		return nil
	}
	isNamed, hasStep := map[reference]bool{}, map[reference]bool{}
	for _, step := range p.Steps {
		hasStep[step.resource.reference()] = true
		for _, ref := range listReferences(step.resource.Kind, step.body) {
			isNamed[ref] = true
		}
	}
	for _, ref := range p.deleted {
		view, err := fetchView(ctx, c, ref.resource())
		switch label := ref.resource().label(); {
		case err != nil && !isNotFound(err):
			return fmt.Errorf("read %s: %w", label, err)
		case hasStep[ref] || isMarkedDeleted(err):
		case view["name"] == placeholderBody(ref)["name"] || view == nil && isNamed[ref]:
			p.placeholders = append(p.placeholders, Step{resource: ref.resource(), body: placeholderBody(ref), revision: catalog.RevisionOf(view)})
			p.Notes = append(p.Notes, label+" is deleted, but settings still name it")
		case view != nil:
			p.Notes = append(p.Notes, label+" is listed as deleted, but exists in this cluster and is kept")
		}
		hasStep[ref] = true
	}
	return nil
}

func isMarkedDeleted(err error) bool {
	problem, rejected := errors.AsType[*client.Problem](err)
	return rejected && slices.ContainsFunc(problem.Errors, func(field client.FieldError) bool { return field.Code == "deleted" })
}

func (p *Plan) createPlaceholders(ctx context.Context, c *client.Client) error {
	for _, s := range p.placeholders {
		if _, err := c.Do(ctx, http.MethodPut, s.resource.path(), s.body, nil, client.IfMatch(s.revision)); err != nil {
			return fmt.Errorf("create a placeholder for the deleted %s: %w", s.resource.label(), err)
		}
	}
	return nil
}

// deletePlaceholders returns the log index of the last deletion.
func (p *Plan) deletePlaceholders(ctx context.Context, c *client.Client) (index uint64, err error) {
	for _, s := range p.placeholders {
		meta, err := c.Do(ctx, http.MethodDelete, s.resource.path(), nil, nil)
		if problem, _ := errors.AsType[*client.Problem](err); problem != nil && problem.Code == "in_use" && s.resource.Kind == catalog.Inbox {
			continue // a connector delivers to it, so it stays as an ordinary inbox
		}
		if err != nil {
			return index, fmt.Errorf("delete the placeholder for %s: %w", s.resource.label(), err)
		}
		index = meta.Index
	}
	return index, nil
}
