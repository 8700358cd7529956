package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A rule starts as a draft and has no effect until it is published.

var ruleResource = rest.Resource[store.RuleID, store.RuleHandle, store.Rule, ruleView, fsm.PutRule]{
	Kind:         store.ResourceRule,
	Rows:         func(v *store.State) rest.ResourceTable[store.RuleID, store.RuleHandle, store.Rule] { return v.Rules },
	Key:          func(row store.Rule) (store.RuleID, store.RuleHandle) { return row.ID, row.Handle },
	View:         viewRule,
	CommandInput: rest.NewCommandInput(rejectReservedRuleID),
	Computed:     []string{"edition", "changed"},
	SetWarnings:  func(view *ruleView, warnings []render.WarningView) { view.Warnings = warnings },
	WarnOfPut:    warnOfDroppedReadings,
}

var ruleRoutes = append([]rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/rules/{id}/lint", Permission: "rules.read", Query: []string{"of"}, Action: rest.ReadAction[LintView](lintRule), RouteDoc: rest.RouteDoc{
		ID: "lintRule", Summary: "Lint a rule",
		Description: "Finds problems in a well-formed rule, such as references to deleted resources, assignments that no one can " +
			"take, another rule that always matches first, or hours with no one on shift. Errors prevent publishing (422 " +
			"`lint`). Warnings are included in the publish response.",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/rules/fields", Permission: "rules.read", Action: rest.ReadAction[ruleFieldsView](listRuleFields), RouteDoc: rest.RouteDoc{
		ID: "listRuleFields", Summary: "List condition fields",
		Description: "Returns every field that a condition can test, with its type, its operators and, for enums, its values. A " +
			"name that ends in a dot is a prefix for your own field name, as in `contact.field.plan`.",
		ExamplePath: "/v1/rules/fields",
	}},
	{Kind: rest.KindPreview, Method: "POST", Path: "/v1/rules/{id}/test", Permission: "rules.read", Action: rest.BodyAction[ruleTestBody, ruleTestView](testRule), RouteDoc: rest.RouteDoc{
		ID: "testRule", Summary: "Test a rule",
		Description: "Evaluates the draft and the published version as if the trigger fired now, against an existing conversation " +
			"or one that a contact would open in an inbox. If the rule does not match, the response names the first failed " +
			"condition and the value found. Nothing is changed.",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/rules/order", Permission: "rules.write", Action: rest.CommandAction[fsm.OrderRules](renderRuleOrder), RouteDoc: rest.RouteDoc{
		ID: "orderRules", Summary: "Set the rule order",
		Description: "Moves the listed rules to the front, in the given order. The other rules follow in their current order. " +
			"Places are renumbered from 1. The change takes effect immediately.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.NotPermitted, store.RevisionMismatch},
		ExamplePath: "/v1/rules/order", ExampleBody: `{"rules":["vip"]}`,
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/rules/{id}", Permission: "rules.write", Action: ruleResource.PutAction(), RouteDoc: rest.RouteDoc{
		ID: "putRule", Summary: "Create or replace a rule's draft", Statuses: rest.OKOrCreated,
		Description: "A rule has one trigger (`on`), an optional condition (`when`) and a sequence of steps. Rules are evaluated in " +
			"order of `place`, and the first match for a trigger runs. This request saves a draft: the published version " +
			"stays in effect until you publish again. Only `name` and `place` take effect immediately. The ids `order`, " +
			"`templates` and `fields` are reserved.",
		Rejections:  []store.RejectionReason{store.TooManyRules, store.NotPermitted},
		ExamplePath: "/v1/rules/vip", ExampleBody: `{"name":"VIP","on":{"on":"conversation_opened"},"when":{"field":"contact.tags","op":"has","value":"vip"},"steps":[{"assign":{"agent":"mallory"}}]}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/rules/{id}", Permission: "rules.write", Action: ruleResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchRule", Summary: "Update a rule's draft",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.Outdated, store.NotPermitted},
		ExamplePath: "/v1/rules/vip", ExampleBody: `{"name":"VIPs"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/rules/{id}", Permission: "rules.read", Action: ruleResource.GetAction(), RouteDoc: rest.RouteDoc{
		ID: "getRule", Summary: "Get a rule",
		ExamplePath: "/v1/rules/vip",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/rules/{id}", Permission: "rules.write", Action: rest.CommandAction[fsm.DeleteRule](ruleResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteRule", Summary: "Delete a rule",
		Description: "Deletes the rule, whether or not it is published, and ends its runs. Rules that trigger it skip that step.",
		Rejections:  []store.RejectionReason{store.NotPermitted},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/rules", Permission: "rules.read", Query: rest.ListParameters("state", "on"), Action: rest.ListAction[ruleView](listRules), RouteDoc: rest.RouteDoc{
		ID: "listRules", Summary: "List rules",
		Description: "Returns rules in evaluation order, or sorted by id. Rules with the same `place` are evaluated in creation order.",
		Parameters: map[string]rest.ParameterDoc{
			"on":    {Description: "Only rules whose draft or published version has this trigger.", Schema: rest.EnumSchema(fsm.Triggers())},
			"state": {Description: "Only rules in this state.", Schema: rest.EnumSchema(fsm.RuleStateNames())},
		},
		ExamplePath: "/v1/rules?on=conversation_opened",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/rules/{id}/publish", Permission: "rules.write", Query: []string{"force"},
		Action: lintedAction(LintDraft), RouteDoc: rest.RouteDoc{
			ID: "publishRule", Summary: "Publish a rule",
			Description: "Atomically makes the draft the published version. Runs in progress finish on the version they started with. " +
				"To publish exactly what you reviewed, call `GET /v1/rules/{id}/diff` and send its revision as `If-Match`.",
			Rejections: []store.RejectionReason{store.UnknownReference, store.NotPermitted},
			Parameters: map[string]rest.ParameterDoc{
				"force": {Description: "If `true`, lint errors become warnings. A reference to a missing resource is still rejected.",
					Schema: `{"type":"boolean"}`},
			},
			ExamplePath: "/v1/rules/vip/publish",
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/rules/{id}/pause", Permission: "rules.write", Action: rest.CommandAction[fsm.PauseRule](ruleResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "pauseRule", Summary: "Pause a rule",
		Description: "The rule starts no new runs. Runs in progress continue.",
		Rejections:  []store.RejectionReason{store.NotPublished, store.NotPermitted},
		ExamplePath: "/v1/rules/vip/pause",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/rules/{id}/resume", Permission: "rules.write", Action: lintedAction(LintPublished), RouteDoc: rest.RouteDoc{
		ID: "resumeRule", Summary: "Resume a rule",
		Description: "Reactivates the version that was published when the rule was paused, regardless of later changes to the draft.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.NotPublished, store.NotPermitted},
		ExamplePath: "/v1/rules/vip/resume",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/rules/{id}/rollback", Permission: "rules.write", Action: lintedAction(lintRevision), RouteDoc: rest.RouteDoc{
		ID: "rollBackRule", Summary: "Roll back a rule",
		Description: "Atomically restores a revision as both the draft and the published version. `name` and `place` do not change. " +
			"`GET /v1/rules/{id}/revisions` lists the retained revisions.",
		Rejections: []store.RejectionReason{store.UnknownReference, store.UnknownRevision, store.NotPermitted},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/rules/{id}/diff", Permission: "rules.read", Query: []string{"explain"}, Action: rest.ReadAction[rest.DiffView](diffRule), RouteDoc: rest.RouteDoc{
		ID: "diffRule", Summary: "Compare a rule's draft with its published version",
		Description: "Returns what publishing would change. For a paused rule, it compares with the version that was paused.",
		ExamplePath: "/v1/rules/vip/diff?explain=text",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/rules/{id}/runs", Permission: "rules.read", Query: []string{"limit", "page_token"}, Action: rest.ListAction[runView](listRuns), RouteDoc: rest.RouteDoc{
		ID: "listRuns", Summary: "List a rule's waiting runs",
		Description: "Returns runs sorted by the published version they started with, then by age. Runs for conversations that you cannot see are omitted.",
		ExamplePath: "/v1/rules/vip/runs",
	}},
}, append(unsavedRuleRoutes, ruleResource.Revisable().Routes("vip")...)...)

// reservedRules are ids that collide with other routes.
var reservedRules = []string{"order", "templates", "fields"}

// A ruleView is a rule, with its draft and its published version.
type ruleView struct {
	ID      store.RuleID `json:"id"`
	Name    string       `json:"name"`
	Place   uint32       `json:"place"`   // The position in the evaluation order. Lower places are evaluated first.
	State   string       `json:"state"`   // `draft`, `published` or `paused`.
	Edition *uint64      `json:"edition"` // The revision of the published version, even if paused; null if the rule was never published.
	Changed bool         `json:"changed"` // Whether the draft differs from the published version.
	ruleBodyView
	Live     *ruleBodyView        `json:"live"`               // The published version, which is in effect unless paused; null if the rule was never published.
	Revision uint64               `json:"revision"`           // Increases with every change to this resource.
	Warnings []render.WarningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
}

// A ruleBodyView is the definition of a rule.
type ruleBodyView struct {
	On          store.Trigger    `json:"on"`            // The trigger.
	EvenIfOwned bool             `json:"even_if_owned"` // Whether the rule's first assignment takes precedence over the contact's owner.
	When        *store.Condition `json:"when"`          // The condition; null if the rule always matches.
	Steps       []store.Step     `json:"steps"`         // The steps, in order.

	// Whether the rule applies the office hours of the inbox.
	OfficeHours string `json:"office_hours"`
}

func (v ruleView) RevisionNumber() uint64 { return v.Revision }

func viewRule(_ *store.State, row store.Rule) ruleView {
	view := ruleView{ID: row.ID, Name: row.Name, Place: row.Position, State: row.State.String(), ruleBodyView: viewRuleBody(row.Draft), Revision: row.Revision}
	if row.Live != nil {
		live := viewRuleBody(*row.Live)
		view.Live, view.Edition = &live, &row.Version
	}
	view.Changed = view.Live == nil || string(render.MarshalView(view.ruleBodyView)) != string(render.MarshalView(view.Live))
	return view
}

func viewRuleBody(b store.RuleBody) ruleBodyView {
	return ruleBodyView{
		On: b.On, EvenIfOwned: b.EvenIfOwned, When: b.When, Steps: append([]store.Step{}, b.Steps...), OfficeHours: officeHoursOf(b),
	}
}

func rejectReservedRuleID(c *rest.Request, p *fsm.PutRule) {
	if slices.Contains(reservedRules, string(p.ID)) {
		c.FieldErrors = append(c.FieldErrors, conversations.ReservedIDError(string(p.ID)))
	}
}

// lintedAction returns the action of a route that activates a rule. lint checks the version to be
// activated before the command is proposed.
func lintedAction[C fsm.Command](lint func(*rest.API, *rest.Request, C) ([]render.WarningView, error)) rest.Action {
	in := rest.NewCommandInput[C]()
	return rest.BodyAction[C, ruleView](func(a *rest.API, c *rest.Request) (rest.Response, error) {
		command, err := in.Decode(c)
		if err != nil {
			return rest.Response{}, err
		}
		warnings, err := lint(a, c, command)
		if err != nil {
			return rest.Response{}, err
		}
		return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (ruleView, error) {
			rule, err := ruleResource.RenderChanged(d)
			id := store.RuleID(c.Path["id"])
			taken := rulelint.ListTakenInboxes(d.State, id, lintEnvironment(a, c, d.State))
			overrides := warnOfOverriddenSettings(d.State, c.Principal.Caller(d.State), id, taken)
			rule.Warnings = slices.Concat(rule.Warnings, warnings, overrides)
			return rule, err
		})
	})
}

// listRules lists rules in evaluation order or by id.
func listRules(a *rest.API, c *rest.Request) (rest.Response, error) {
	parts := 2
	if by := strings.TrimPrefix(c.Query["sort"], "-"); by == rest.SortID {
		parts = 1
	}
	l, v, err := a.BeginList(c, parts)
	if err != nil {
		return rest.Response{}, err
	}
	state, ofState := c.Query["state"]
	if words := fsm.RuleStateNames(); ofState && !slices.Contains(words, state) {
		return rest.Response{}, rest.ValidationProblem(strictjson.QueryError("state", "unknown_value", fmt.Sprintf("%q is not one of %s", strictjson.TruncateInput(state), strings.Join(words, ", "))))
	}
	on, ofTrigger := c.Query["on"]
	if triggers := fsm.Triggers(); ofTrigger && !slices.Contains(triggers, on) {
		return rest.Response{}, rest.ValidationProblem(strictjson.QueryError("on", "unknown_value", fmt.Sprintf("%q is not one of %s", strictjson.TruncateInput(on), strings.Join(triggers, ", "))))
	}
	by := c.Principal.Caller(v)
	keep := func(row store.Rule) bool {
		if by.Hides(v, store.ResourceRule, uint64(row.Handle)) {
			return false
		}
		return (!ofState || row.State.String() == state) && (!ofTrigger || row.Draft.On.On == on || row.Live != nil && row.Live.On.On == on)
	}
	if l.Sort == rest.SortID {
		return ruleResource.ListWhere(c, v, l, keep)
	}
	return rest.ListByNumberPair(v, l, rest.PageSource[store.Rule]{Rows: v.Rules.InOrder(), Filter: keep, View: ruleResource.ItemRenderer(v)},
		func(row store.Rule) (uint64, uint64) { return uint64(row.Position), uint64(row.Handle) },
		func(position, handle uint64) iter.Seq[store.Rule] {
			return v.Rules.After(uint32(min(position, fsm.MaxRulePlace)), store.RuleHandle(handle)) //nolint:gosec // a token of ours; any number is a place in the order
		})
}

// A ruleOrderView is the evaluation order of all rules.
type ruleOrderView struct {
	Rules []store.RuleID `json:"rules"` // The rule ids, in evaluation order.

	Warnings []render.WarningView `json:"warnings,omitempty"` // The published rules that an earlier rule keeps from running.
}

func renderRuleOrder(d rest.Applied) (ruleOrderView, error) {
	return ruleOrderView{Rules: fsm.RuleOrder(d.State), Warnings: warnOfShadowedRules(d.State)}, nil
}

// diffRule returns what publishing the draft would change.
func diffRule(a *rest.API, c *rest.Request) (rest.Response, error) {
	explained, err := c.WantsExplanations()
	if err != nil {
		return rest.Response{}, err
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := v.Rules.ByID(store.RuleID(c.Path["id"]))
	if !ok {
		return rest.Response{}, rest.NotFoundError(v, "rule", c.Path["id"])
	}
	rule := viewRule(v, row)
	changes, err := diffFromPublished(rule.Live, rule.ruleBodyView)
	if err != nil {
		return rest.Response{}, err
	}
	if row.Live == nil && row.Draft.OfficeHours == "" { // its author has written no such line
		changes = slices.DeleteFunc(changes, func(change explain.Change) bool { return change.Pointer == "/office_hours" })
	}
	view := rest.DiffView{Revision: row.Revision, Against: row.Version, Changes: viewChanges(changes)}
	if explained {
		view.Explanation = explain.DescribeChanges(changes)
	}
	return rest.OKResponse(v, view)
}

// diffFromPublished returns the differences between the published version and draft.
func diffFromPublished(live *ruleBodyView, draft ruleBodyView) ([]explain.Change, error) {
	before, err := toJSONObject(live)
	if err != nil {
		return nil, err
	}
	after, err := toJSONObject(draft)
	if err != nil {
		return nil, err
	}
	return explain.CompareDeep(before, after), nil
}

func viewChanges(changes []explain.Change) []rest.ChangeView {
	views := make([]rest.ChangeView, 0, len(changes))
	for _, change := range changes {
		views = append(views, rest.ChangeView(change))
	}
	return views
}

// toJSONObject converts a view to a JSON object. Nil becomes an empty object.
func toJSONObject(view any) (map[string]any, error) {
	var doc map[string]any
	if err := json.Unmarshal(render.MarshalView(view), &doc); err != nil {
		return nil, fmt.Errorf("render rule: %w", err)
	}
	if doc == nil {
		doc = map[string]any{}
	}
	return doc, nil
}

// officeHoursOf returns the office_hours that are in force for a stored rule.
func officeHoursOf(body store.RuleBody) string {
	return cmp.Or(body.OfficeHours, store.IgnoreOfficeHours)
}
