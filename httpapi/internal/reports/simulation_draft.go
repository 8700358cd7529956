package reports

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/contacts"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// A simulation replays revisions as commands. Like PATCH, it gets each from the resource's view, so
// every field that PUT accepts carries over.

var revisionConverters = map[store.ResourceKind]rest.RevisionConverter{
	store.ResourceAgent: teams.AgentRevisions, store.ResourceGroup: teams.GroupRevisions, store.ResourceTeam: teams.TeamRevisions,
	store.ResourceInbox: teams.InboxRevisions, store.ResourceSchedule: teams.ScheduleRevisions,
	store.ResourceContact: contacts.ContactRevisions, store.ResourceAccount: contacts.AccountRevisions,
}

// revisionTranslator converts the revisions of v, with a merge patch for some resources.
func revisionTranslator(v *store.State, patches map[store.ResourceRef]map[string]any) simulate.RevisionTranslator {
	return func(r store.Revision) (fsm.Command, error) {
		n := revisionConverters[r.Kind]
		body, err := n.Body(v, r)
		if err != nil {
			return nil, err
		}
		command, err := n.Command(render.MarshalView(strictjson.ApplyMergePatch(body, patches[store.ResourceRef{Kind: r.Kind, Handle: r.Handle}])))
		if put, isTeam := command.(fsm.PutTeam); isTeam && put.TimeZone != "" {
			return withUTCOffsets(put, r, v.NowMs)
		}
		return command, err
	}
}

// withUTCOffsets adds the UTC offsets, which no view shows. Those of the revision come first, because
// the cluster decided by them, whatever this binary's time zone data says.
func withUTCOffsets(put fsm.PutTeam, r store.Revision, nowMs int64) (fsm.Command, error) {
	if row, err := store.DecodeRevisionRow[store.Team](r); err == nil && row.Zone != nil && row.Zone.Name == put.TimeZone {
		put.Offsets = row.Zone.Offsets
		return put, nil
	}
	zone, err := teams.LoadTimeZone("/time_zone", put.TimeZone)
	if err != nil {
		return nil, err
	}
	put.Offsets = hours.ZoneOffsets(zone, cmp.Or(r.TimeMs, nowMs))
	return put, nil
}

// draftPermissions are the permissions of the changes that a draft may contain.
var draftPermissions = []string{"agents.write", "groups.write", "teams.write", "inboxes.write", "schedules.write", "rules.write"}

// buildDraft makes the changes on a copy of the state, as the caller. It returns nil if there are
// none.
func buildDraft(a *rest.API, c *rest.Request, current *store.State, changes []batch.ChangeRequest) (*simulate.Draft, error) {
	if len(changes) == 0 {
		return nil, nil
	}
	d := &simulate.Draft{State: current.Clone()}
	for i, one := range changes {
		if fieldErrors := one.FieldErrors(fmt.Sprintf("/changes/%d", i)); len(fieldErrors) > 0 {
			return nil, rest.ValidationProblem(fieldErrors...)
		}
		inner, err := one.ToRequest(a, c, d.State)
		if err == nil && !slices.Contains(draftPermissions, inner.Route.Permission) {
			err = rest.ValidationProblem(strictjson.QueryError("path", "unsupported", "a draft can only change agents, groups, teams, inboxes, schedules and rules"))
		}
		if err == nil {
			err = batch.CollectCommand(a, inner)
		}
		if err != nil {
			return nil, batch.ErrorInChange(i, err)
		}
	}
	patches := map[store.ResourceRef]map[string]any{}
	for rec := range d.State.Records.From(store.RecordID{Index: current.Index + 1}) {
		subject, changed := simulate.ChangedResource(&rec)
		if !changed || slices.Contains(d.Changed, subject) {
			continue
		}
		d.Changed = append(d.Changed, subject)
		var err error
		if patches[subject], err = configurationPatch(current, d.State, subject); err != nil {
			return nil, err
		}
	}
	d.Translate = revisionTranslator(d.State, patches)
	return d, nil
}

// configurationPatch returns the merge patch from a resource's configuration in one state to that
// in another.
func configurationPatch(before, after *store.State, subject store.ResourceRef) (map[string]any, error) {
	n, hasFields := revisionConverters[subject.Kind]
	old, existed := before.CurrentRevision(subject)
	if !hasFields || !existed {
		return nil, nil
	}
	drafted, _ := after.CurrentRevision(subject)
	was, err := n.Body(before, old)
	if err != nil {
		return nil, err
	}
	is, err := n.Body(after, drafted)
	return diffAsMergePatch(was, is), err
}

// diffAsMergePatch is the inverse of strictjson.ApplyMergePatch.
func diffAsMergePatch(was, is map[string]any) map[string]any {
	patch := map[string]any{}
	for name := range was {
		if _, kept := is[name]; !kept {
			patch[name] = nil
		}
	}
	for name, value := range is {
		old, wasObject := was[name].(map[string]any)
		switch inner, isObject := value.(map[string]any); {
		case reflect.DeepEqual(was[name], value):
		case wasObject && isObject:
			patch[name] = diffAsMergePatch(old, inner)
		default:
			patch[name] = value
		}
	}
	return patch
}
