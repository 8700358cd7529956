package manifest

import (
	"context"
	"errors"
	"net/http"
	"reflect"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// Each step is planned against the cluster as it was before the first one. This file handles the steps that affect each other.

// sendIfUnchanged sends a change or a deletion. A change of a group gives its teams a new revision, so a team's request is sent again
// if the team's settings are still those that the plan has read.
func (w *stepSender) sendIfUnchanged(ctx context.Context, s Step, method string, body any) error {
	err := w.send(ctx, method, s.resource.path(), body, client.IfMatch(s.revision))
	if client.CodeOf(err) != "revision_mismatch" || s.resource.Kind != catalog.Team {
		return err
	}
	if w.plan.isDryRun { // nobody else changes the copy
		return w.send(ctx, method, s.resource.path(), body)
	}
	view, readErr := fetchView(ctx, w.client, s.resource)
	if readErr != nil || !reflect.DeepEqual(catalog.Team.WritableFields(view), catalog.Team.WritableFields(s.before)) {
		return err
	}
	return w.send(ctx, method, s.resource.path(), body, client.IfMatch(catalog.RevisionOf(view)))
}

// addressFields has, by kind, the field whose values only one resource can have.
var addressFields = map[*catalog.Resource]string{
	catalog.Inbox: "/channel/address", catalog.Contact: "/addresses", catalog.Account: "/domains",
}

func listAddresses(n *catalog.Resource, doc cli.Doc) []any {
	value, _ := cli.Get(doc, addressFields[n])
	if list, isList := value.([]any); isList || value == nil {
		return list
	}
	return []any{value}
}

// sendWithMovedAddresses sends step i. An exact plan first takes the step's addresses from the resources whose later steps
// would give them up, and gives them back if the step is rejected.
func (w *stepSender) sendWithMovedAddresses(ctx context.Context, i int) (err error) {
	step := w.plan.Steps[i]
	kind := step.resource.Kind
	if !w.plan.mode.isExact || addressFields[kind] == "" {
		return w.sendResource(ctx, step)
	}
	wanted := listAddresses(kind, step.body)
	for j := i + 1; j < len(w.plan.Steps) && len(wanted) > 0; j++ {
		holder := &w.plan.Steps[j]
		if holder.resource.Kind != kind {
			continue
		}
		held := listAddresses(kind, holder.before)
		remaining := slices.DeleteFunc(slices.Clone(held), func(address any) bool {
			return slices.Contains(wanted, address) && !slices.Contains(listAddresses(kind, holder.body), address)
		})
		if len(remaining) == len(held) {
			continue
		}
		if err := w.setAddresses(ctx, holder, remaining); err != nil {
			return err
		}
		defer func() {
			if _, isRejected := errors.AsType[*client.Problem](err); isRejected {
				err = errors.Join(err, w.setAddresses(ctx, holder, held))
			}
		}()
	}
	return w.sendResource(ctx, step)
}

// setAddresses changes a resource ahead of its step, which then expects the result.
func (w *stepSender) setAddresses(ctx context.Context, s *Step, addresses []any) error {
	var value any
	switch {
	case len(addresses) > 0 && s.resource.Kind == catalog.Inbox:
		value = addresses[0]
	case len(addresses) > 0:
		value = addresses
	}
	pointer := addressFields[s.resource.Kind]
	patch := catalog.Merge(cli.Doc{pointer: value})
	if err := w.send(ctx, http.MethodPatch, s.resource.path(), patch, client.IfMatch(s.revision)); err != nil {
		return err
	}
	cli.Set(s.before, pointer, value)
	s.revision = w.revision
	w.response = nil // its warnings are about an incomplete resource
	return nil
}

// moveBeforeFirst moves step j before the first earlier step that matches, if there is one.
func (p *Plan) moveBeforeFirst(j int, matches func(Step) bool) {
	if i := slices.IndexFunc(p.Steps[:j], matches); i >= 0 {
		copy(p.Steps[i:], slices.Concat(p.Steps[j:j+1], p.Steps[i:j]))
	}
}

// deleteReplacedNotifiersFirst moves a pruned notifier's deletion before the step that replaces it. A cluster has one of each kind.
func (p *Plan) deleteReplacedNotifiersFirst() {
	for j, old := range p.Steps {
		if old.Operation != Delete || old.resource.Kind != catalog.Connector || old.before["inbox"] != nil {
			continue
		}
		isReplacement := func(s Step) bool { return s.resource.Kind == catalog.Connector && s.body["kind"] == old.before["kind"] }
		p.moveBeforeFirst(j, isReplacement)
	}
}

// changeTriggeredRulesFirst moves the change of a rule before the step of a rule that triggers it, because publishing that one
// checks the other's trigger.
func (p *Plan) changeTriggeredRulesFirst() {
	for j, triggered := range p.Steps {
		changesTrigger := triggered.Operation == Change && triggered.resource.Kind == catalog.Rule && triggered.patch["on"] != nil
		if !changesTrigger {
			continue
		}
		triggers := func(s Step) bool {
			return s.resource.Kind == catalog.Rule && slices.Contains(listRuleReferences(s.body), triggered.resource.reference())
		}
		p.moveBeforeFirst(j, triggers)
	}
}

// demoteCallerLast moves to the end the step that demotes, suspends or deletes the admin on whose rights the caller depends.
func (p *Plan) demoteCallerLast() {
	takesRights := func(s Step) bool {
		changesRights := s.Operation == Delete || s.patch["role"] != nil || s.patch["suspended"] == true
		return s.resource.Kind == catalog.Agent && p.caller.DependsOn(s.ID) && changesRights
	}
	if i := slices.IndexFunc(p.Steps, takesRights); i >= 0 {
		p.Steps = slices.Concat(p.Steps[:i], p.Steps[i+1:], p.Steps[i:i+1])
	}
}

// replanAgents compares the agents again if step i is the last that writes one. A restored agent returns with their preferences,
// and as the standing deputy of others, which no response shows while they are deleted.
func (p *Plan) replanAgents(ctx context.Context, c *client.Client, i int) error {
	writesAgent := func(s Step) bool { return s.resource.Kind == catalog.Agent && s.Operation != Delete }
	if !p.restoresAgent || slices.ContainsFunc(p.Steps[i+1:], writesAgent) {
		return nil
	}
	p.restoresAgent = false
	again := &Plan{mode: p.mode, isAbsent: p.isAbsent, isNeeded: p.isNeeded, isDryRun: p.isDryRun, views: responses{}}
	agents := slices.DeleteFunc(slices.Clone(p.resources), func(resource Resource) bool { return resource.Kind != catalog.Agent })
	for _, resource := range agents {
		if p.isDryRun { // which cannot read preferences
			delete(resource.Doc, "notifications")
		}
	}
	if err := again.planResources(ctx, c, agents); err != nil {
		return err
	}
	p.Steps = slices.Insert(p.Steps, i+1, again.Steps...)
	return nil
}
