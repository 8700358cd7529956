package manifest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/httpapi/client"
)

// An Operation is the operation of a step.
type Operation string

// The operations.
const (
	Create Operation = "create"
	Change Operation = "change"
	Delete Operation = "delete"
)

// A FieldChange is one changed field, formatted for display.
type FieldChange struct {
	Pointer string `json:"pointer"`
	Before  string `json:"before"`
	After   string `json:"after"`
}

// A Step creates, changes or deletes one resource.
type Step struct {
	Operation Operation     `json:"act"`
	Noun      string        `json:"noun"`
	ID        string        `json:"id"`
	Fields    []FieldChange `json:"fields"`

	resource  Resource
	body      cli.Doc   // the whole resource, as far as this release knows its fields
	before    cli.Doc   // the existing resource
	patch     cli.Doc   // the changed fields of an existing resource
	revision  uint64    // revision seen during planning; 0 if the resource did not exist
	followUps []Request // for the fields that have their own route
}

func (s *Step) addFollowUp(method, subPath string, body cli.Doc) {
	s.followUps = append(s.followUps, Request{method, s.resource.path() + subPath, body, s.resource.Where})
}

// A Plan lists the differences between the files and the cluster in dependency order, with
// deletions last.
type Plan struct {
	KeyPrefix string `json:"-"` // starts the idempotency key of each PUT

	Steps     []Step   `json:"steps"`
	Unchanged int      `json:"unchanged"`
	Notes     []string `json:"notes"` // what was skipped, and why

	resources []Resource // all that the files name, changed or not
	problems  []string   // validation errors, with file and line
	isDryRun  bool       // the steps go to a copy of the state

	deleted      []reference // see deletedSection
	placeholders []Step

	mode        ApplyOptions
	caller      revoked.Caller
	isAbsent    map[reference]bool // deleted agents, and the new resources that are skipped
	isNeeded    map[reference]bool // named by a setting that keeps its value
	remarks     warnings           // what stays different from the files
	warned      warnings           // from the cluster
	omitted     []string           // the settings that an exact plan would reset
	wantedOrder []string           // the listed rules, if only an exact plan would put them in this order

	restoresAgent      bool // see replanAgents
	views, preferences responses
}

// BuildPlan reads the resources in files from the cluster and returns a plan. It changes nothing.
func BuildPlan(ctx context.Context, c *client.Client, files Files) (*Plan, error) {
	return buildPlan(ctx, c, files, ApplyOptions{})
}

// buildPlan rewrites the resources in files as far as they would restore access, or mode is exact.
func buildPlan(ctx context.Context, c *client.Client, files Files, mode ApplyOptions) (*Plan, error) {
	plan := &Plan{
		Steps: []Step{}, Notes: []string{}, resources: files.Resources, deleted: files.deleted,
		mode: mode, isAbsent: map[reference]bool{}, isNeeded: map[reference]bool{}, views: responses{},
	}
	if err := plan.findAbsent(ctx, c); err != nil {
		return nil, fmt.Errorf("find deleted agents: %w", err)
	}
	all := files.Resources
	if mode.isFromFiles {
		displaced, err := plan.planRuleOrder(ctx, c)
		if err != nil {
			return nil, fmt.Errorf("list rules: %w", err)
		}
		all = slices.Concat(all, displaced)
		if plan.caller, err = revoked.FetchCaller(ctx, c); err != nil {
			return nil, fmt.Errorf("identify the caller: %w", err)
		}
	}
	for _, n := range catalog.ManifestResources {
		resources, err := inDependencyOrder(n, all)
		if err != nil {
			return nil, err
		}
		if err := plan.planResources(ctx, c, resources); err != nil {
			return nil, err
		}
	}
	if len(plan.problems) > 0 {
		return nil, cli.UsageErrorf("%s", strings.Join(plan.problems, "\n"))
	}
	plan.changeTriggeredRulesFirst()
	if mode.Prune {
		for _, n := range slices.Backward(catalog.ManifestResources) {
			if err := plan.planDeletions(ctx, c, n, files); err != nil {
				return nil, fmt.Errorf("find %s to prune: %w", n.Plural, err)
			}
		}
	}
	if mode.isExact {
		plan.deleteReplacedNotifiersFirst()
	}
	plan.demoteCallerLast()
	return plan, plan.planPlaceholders(ctx, c)
}

// inDependencyOrder returns the resources of a kind, placing each team after its fallback teams.
func inDependencyOrder(n *catalog.Resource, all []Resource) ([]Resource, error) {
	byID := map[string]Resource{}
	var ids []string
	for _, t := range all {
		if t.Kind == n {
			byID[t.ID] = t
			ids = append(ids, t.ID)
		}
	}
	var list []Resource
	state := map[string]int{} // 1: visiting, 2: done
	var visit func(id string, path []string) error
	visit = func(id string, path []string) error {
		resource, ok := byID[id]
		switch {
		case !ok || state[id] == 2:
			return nil
		case state[id] == 1:
			return cli.UsageErrorf("%s: team fallbacks form a cycle: %s", resource.Where, strings.Join(append(path, id), " > "))
		}
		state[id] = 1
		fallback, _ := cli.Get(resource.Doc, "/rotation/fallback")
		for _, other := range listNestedReferences("", fallback) {
			if other.kind != n {
				continue
			}
			if err := visit(other.id, append(path, id)); err != nil {
				return err
			}
		}
		state[id] = 2
		list = append(list, resource)
		return nil
	}
	for _, id := range ids {
		if err := visit(id, nil); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func fetchView(ctx context.Context, c *client.Client, resource Resource) (cli.Doc, error) {
	path := resource.path()
	if resource.Kind.SingletonField != "" {
		path = resource.Kind.ReadPath()
	}
	view, err := fetchDoc(ctx, c, path)
	if err == nil && resource.Kind == catalog.Calendar {
		return asCalendarView(view)
	}
	return view, err
}

func fetchDoc(ctx context.Context, c *client.Client, path string) (cli.Doc, error) {
	var raw []byte
	if _, err := c.Do(ctx, http.MethodGet, path, nil, &raw); err != nil {
		return nil, err
	}
	return cli.DecodeDoc(raw)
}

func isNotFound(err error) bool { return client.IsNotFound(err) && client.CodeOf(err) != "no_route" }

func isForbidden(err error) bool {
	problem, rejected := errors.AsType[*client.Problem](err)
	return rejected && problem.Status == http.StatusForbidden
}

// planResources plans resources of one kind.
func (p *Plan) planResources(ctx context.Context, c *client.Client, resources []Resource) error {
	var refs []reference
	for _, resource := range resources {
		if !resource.New {
			refs = append(refs, resource.reference())
		}
	}
	if err := p.views.readViews(ctx, c, refs); err != nil {
		return err
	}
	p.preferences = responses{}
	needsNone := func(resource Resource) bool {
		return !p.comparesPreferences(resource) || p.views[resource.reference()].view == nil
	}
	if err := p.preferences.readEach(ctx, c, slices.DeleteFunc(slices.Clone(resources), needsNone), fetchPreferences); err != nil {
		return err
	}
	for i, resource := range resources {
		if err := p.planResource(ctx, c, resource); err != nil {
			return fmt.Errorf("%s (%s): %w", resource.label(), resource.Where, err)
		}
		cli.ReportProgress(ctx, "%s: %d of %d compared so far", resource.Kind.Plural, i+1, len(resources))
	}
	return nil
}

func (p *Plan) planResource(ctx context.Context, c *client.Client, resource Resource) error {
	if resource.New {
		return p.planCreate(resource)
	}
	stored, err := p.views.get(resource.reference())
	if isNotFound(err) {
		return p.planMissing(ctx, c, resource, isMarkedDeleted(err))
	}
	isEmptySection := resource.Kind.SingletonField != "" && len(resource.Doc) == 0
	if isEmptySection && isForbidden(err) && !p.mode.isExact {
		return nil // an export lists sections that this caller may not read
	}
	if err != nil {
		return err
	}
	view, err := p.adaptToCluster(ctx, c, resource, stored)
	if err != nil {
		return err
	}
	step := Step{Operation: Change, Noun: resource.Kind.Name, ID: resource.ID, resource: resource, body: resource.Kind.WritableFields(view), revision: catalog.RevisionOf(view)}
	for _, f := range resource.Kind.Fields {
		want, named := cli.Get(resource.Doc, f.Pointer)
		have, _ := cli.Get(view, f.Pointer)
		if named && !f.SeparateRequest && !f.Equal(have, want) && !f.Equal(have, p.withoutDeletedEntries(f, want)) {
			step.Fields = append(step.Fields, diffField(f, have, want)...)
			cli.Set(step.body, f.Pointer, want)
		}
	}
	catalog.ClearConflictingRateFields(step.body, resource.Doc)
	resource.Kind.RemoveNulls(step.body)
	p.planSeparateFields(&step, view)
	if resource.Kind == catalog.Rule && !step.republishes() {
		stored = view // so that the patch leaves an unpublished draft alone
	}
	step.before = stored
	step.patch = catalog.BuildMergePatch(resource.Kind.WritableFields(stored), step.body, nil)
	if len(step.Fields) == 0 {
		if !resource.UpdateOnly && !isEmptySection {
			p.Unchanged++
		}
		return nil
	}
	p.Steps = append(p.Steps, step)
	return p.validateStep(step)
}

// planMissing plans a resource that the cluster does not have.
func (p *Plan) planMissing(ctx context.Context, c *client.Client, resource Resource, wasDeleted bool) error {
	if resource.UpdateOnly {
		return nil
	}
	delete(p.isAbsent, resource.reference())
	if wasDeleted || resource.Kind == catalog.Group { // a response does not say whether a group was deleted
		if err := p.keepRemovals(ctx, c, resource, nil); err != nil || p.isAbsent[resource.reference()] {
			return err
		}
	}
	if wasDeleted && resource.Kind == catalog.Agent && p.mode.isExact {
		p.restoresAgent = true
	}
	p.leaveOutAbsent(resource, nil)
	if p.isAbsent[resource.reference()] {
		return nil
	}
	err := p.planCreate(resource)
	if wasDeleted && resource.Kind == catalog.Agent {
		p.Steps[len(p.Steps)-1].body["restore"] = true
	}
	return err
}

// adaptToCluster adds what an exact plan resets to an existing resource, and takes back what must be kept. It returns the view to
// compare the result with.
func (p *Plan) adaptToCluster(ctx context.Context, c *client.Client, resource Resource, stored cli.Doc) (cli.Doc, error) {
	view, err := p.stateToCompare(resource, stored)
	if err != nil || resource.UpdateOnly {
		return view, err
	}
	p.handleOmitted(resource, view)
	p.leaveOutAbsent(resource, view)
	if resource.Kind == catalog.Rule {
		return withPublishedVersion(resource.Doc, stored), nil // its state may have been taken back
	}
	return view, p.keepRemovals(ctx, c, resource, view)
}

// stateToCompare returns a resource's view in the form in which the file describes it.
func (p *Plan) stateToCompare(resource Resource, view cli.Doc) (cli.Doc, error) {
	switch {
	case p.comparesPreferences(resource):
		preferences, err := p.preferences.get(resource.reference())
		if _, areStated := cli.Get(resource.Doc, catalog.Notifications); isForbidden(err) && !areStated {
			return view, nil // this caller's exports omit them too
		}
		return catalog.Merge(view, preferences), err
	case resource.Kind == catalog.Rule:
		return withPublishedVersion(resource.Doc, view), nil
	case resource.Kind == catalog.Connector:
		return withLegacyDefaults(view, resource.Doc["settings"]), nil
	default:
		return view, nil
	}
}

// planSeparateFields plans the fields that are not part of the resource's PUT body. view is nil for a new resource.
func (p *Plan) planSeparateFields(s *Step, view cli.Doc) {
	switch s.resource.Kind {
	case catalog.Agent:
		s.planAgentSettings(view)
	case catalog.Rule:
		s.planRuleState(view)
	case catalog.Calendar:
		p.planCalendar(s, view)
	default:
		p.addMissingSecrets(s, view)
	}
}

func formatFieldValue(f catalog.Field, want any) string {
	if want == nil && f.Default != nil {
		want = f.Default
	}
	return f.Format(want)
}

// planCreate plans a new resource. Default values are not sent, so a file can include settings that
// an older cluster does not support.
func (p *Plan) planCreate(resource Resource) error {
	wanted := catalog.Merge(cli.Doc{"name": resource.ID}, resource.Doc)
	step := Step{Operation: Create, Noun: resource.Kind.Name, ID: resource.ID, resource: resource, body: cli.Doc{}, Fields: []FieldChange{}}
	for _, f := range resource.Kind.Fields {
		if value, ok := cli.Get(wanted, f.Pointer); ok && !f.SeparateRequest && !f.Equal(value, nil) {
			cli.Set(step.body, f.Pointer, value)
			step.Fields = append(step.Fields, newFieldChanges(f, value)...)
		}
	}
	p.planSeparateFields(&step, nil)
	p.Steps = append(p.Steps, step)
	return p.validateStep(step)
}

// label names the resource in messages. A singleton's id is left out, because it is only the
// name of one of its fields.
func (r Resource) label() string {
	if r.Kind.SingletonField != "" {
		return r.Kind.Name
	}
	return r.Kind.Name + " " + r.ID
}

func (r Resource) path() string {
	if r.Kind.SingletonField != "" {
		return r.Kind.Path()
	}
	return r.Kind.Path() + "/" + url.PathEscape(r.ID) + r.Kind.PathAfterID
}

// isPersonalView reports whether the resource is a private view, which is neither exported nor pruned.
func isPersonalView(n *catalog.Resource, view cli.Doc) bool {
	return n == catalog.View && view["owner"] != nil
}

// planDeletions plans the deletion of resources that are in no file, if their kind has a section.
// Contacts are never pruned, because most are created by messages.
func (p *Plan) planDeletions(ctx context.Context, c *client.Client, n *catalog.Resource, files Files) error {
	if !files.Kinds[n] || n.SingletonField != "" {
		return nil
	}
	if n == catalog.Contact {
		p.Notes = append(p.Notes, "contacts are not pruned, because incoming messages create them")
		return nil
	}
	views, err := ListAll(ctx, c, n)
	if err != nil {
		return err
	}
	unlisted := slices.DeleteFunc(slices.Clone(views), func(view cli.Doc) bool {
		return slices.ContainsFunc(files.Resources, func(t Resource) bool { return t.Kind == n && t.ID == view["id"] }) || isPersonalView(n, view)
	})
	if n == catalog.Agent {
		unlisted = p.safelyPrunableAgents(unlisted, p.hasAdmin(views))
	}
	if n == catalog.Team {
		unlisted = inDeletionOrder(unlisted)
	}
	for _, view := range unlisted {
		id := cli.FormatValue(view["id"])
		if p.isNeeded[reference{n, id}] {
			p.Notes = append(p.Notes, n.Name+" "+id+" is not pruned, because a kept setting names it, in the cluster or in the files")
			p.protectFromPruning(n, view)
			continue
		}
		p.Steps = append(p.Steps, Step{Operation: Delete, Noun: n.Name, ID: id, Fields: []FieldChange{},
			resource: Resource{Kind: n, ID: id}, before: view, revision: catalog.RevisionOf(view)})
	}
	return nil
}

// inDeletionOrder puts each team before those that its fallback and escalations name. The cluster rejects the deletion of a cycle.
func inDeletionOrder(teams []cli.Doc) (ordered []cli.Doc) {
	usesByID := map[any]int{}
	countUses := func(team cli.Doc, change int) {
		for _, ref := range listReferences(catalog.Team, team) {
			if ref.kind == catalog.Team && ref.id != team["id"] {
				usesByID[ref.id] += change
			}
		}
	}
	for _, team := range teams {
		countUses(team, 1)
	}
	for len(teams) > 0 {
		next := max(0, slices.IndexFunc(teams, func(team cli.Doc) bool { return usesByID[team["id"]] == 0 }))
		countUses(teams[next], -1)
		ordered = append(ordered, teams[next])
		teams = slices.Delete(teams, next, next+1)
	}
	return ordered
}

// safelyPrunableAgents returns the agents that can be pruned without locking anyone out: never the caller, and
// no admin unless another one remains.
func (p *Plan) safelyPrunableAgents(agents []cli.Doc, adminRemains bool) []cli.Doc {
	isCaller := func(view cli.Doc) bool { return "agent:"+cli.FormatValue(view["id"]) == p.caller.Actor }
	adminRemains = adminRemains || slices.ContainsFunc(agents, func(view cli.Doc) bool { return isCaller(view) && view["role"] == "admin" })
	return slices.DeleteFunc(agents, func(view cli.Doc) bool {
		switch id := cli.FormatValue(view["id"]); {
		case isCaller(view):
			p.Notes = append(p.Notes, "agent "+id+" is not pruned, because you are acting as that agent")
		case view["role"] == "admin" && !adminRemains:
			p.Notes = append(p.Notes, "agent "+id+" is not pruned, because the files have no admin")
		default:
			return false
		}
		return true
	})
}

// hasAdmin reports whether one of the agents in files is an admin who can sign in once the plan is applied.
func (p *Plan) hasAdmin(existing []cli.Doc) bool {
	return slices.ContainsFunc(p.resources, func(t Resource) bool {
		if t.Kind != catalog.Agent || p.isAbsent[t.reference()] {
			return false
		}
		agent := t.Doc
		if at := slices.IndexFunc(existing, func(view cli.Doc) bool { return view["id"] == t.ID }); at >= 0 {
			agent = catalog.Merge(existing[at], t.Doc)
		}
		return agent["role"] == "admin" && agent["suspended"] != true
	})
}

// ListAll returns all resources of a kind, in id order. Concurrent writes may or may not be
// included.
func ListAll(ctx context.Context, c *client.Client, n *catalog.Resource) ([]cli.Doc, error) {
	if n == catalog.Calendar {
		return listCalendars(ctx, c)
	}
	return listPages(ctx, c, n, url.Values{}, math.MaxInt)
}

func listPages(ctx context.Context, c *client.Client, n *catalog.Resource, query url.Values, maxPages int) ([]cli.Doc, error) {
	var all []cli.Doc
	query.Set("limit", "200")
	for pages := 1; ; pages++ {
		page, err := fetchDoc(ctx, c, n.Path()+"?"+query.Encode())
		if err != nil {
			return nil, err
		}
		items, _ := page["items"].([]any)
		for _, item := range items {
			view, _ := item.(cli.Doc)
			all = append(all, view)
		}
		token, _ := page["next_page_token"].(string)
		cli.ReportProgress(ctx, "%s: %d listed so far", n.Plural, len(all))
		if token == "" || pages == maxPages {
			return all, nil
		}
		query.Set("page_token", token)
	}
}
