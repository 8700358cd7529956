package httpapi

import (
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
)

// A rule starts as a draft and has no effect until it is published.

var ruleResource = resource[store.RuleID, store.RuleHandle, store.Rule, ruleView, fsm.PutRule]{
	kind:         store.NounRule,
	rows:         func(v *store.State) resourceTable[store.RuleID, store.RuleHandle, store.Rule] { return v.Rules },
	key:          func(row store.Rule) (store.RuleID, store.RuleHandle) { return row.ID, row.Handle },
	view:         viewRule,
	commandInput: newCommandInput(rejectReservedRuleID),
	computed:     []string{"edition", "changed"},
	setWarnings:  func(view *ruleView, warnings []warningView) { view.Warnings = warnings },
}

var ruleRoutes = append([]route{
	{kindRead, "GET", "/v1/rules/templates", "rules.read", nil, listAction[templateView](listTemplates), routeDoc{
		id: "listRuleTemplates", summary: "List rule templates",
		description: "Returns all rule templates, with their parameters and prerequisites, on a single page.",
		examplePath: "/v1/rules/templates",
	}},
	{kindRead, "GET", "/v1/rules/templates/{name}", "rules.read", templateParameters(), readAction[templateView](getTemplate), routeDoc{
		id: "getRuleTemplate", summary: "Get a rule template",
		description: "If you pass the template's parameters, `rule` is a body for `PUT /v1/rules/{id}` and `findings` holds its " +
			"lint results. Nothing is changed. Parameters that the template does not have are rejected.",
		parameters:  describeTemplateParameters(),
		examplePath: "/v1/rules/templates/round-robin?team=sales",
	}},
	{kindRead, "GET", "/v1/rules/{id}/lint", "rules.read", []string{"of"}, readAction[lintView](lintRule), routeDoc{
		id: "lintRule", summary: "Lint a rule",
		description: "Finds problems in a well-formed rule, such as references to deleted resources, assignments that no one can " +
			"take, another rule that always matches first, or hours with no one on shift. Errors prevent publishing (422 " +
			"`lint`). Warnings are included in the publish response.",
	}},
	{kindRead, "GET", "/v1/rules/fields", "rules.read", nil, readAction[ruleFieldsView](listRuleFields), routeDoc{
		id: "listRuleFields", summary: "List condition fields",
		description: "Returns every field that a condition can test, with its type, its operators and, for enums, its values. A " +
			"name that ends in a dot is a prefix for your own field name, as in `contact.field.plan`.",
		examplePath: "/v1/rules/fields",
	}},
	{kindPreview, "POST", "/v1/rules/{id}/test", "rules.read", nil, bodyAction[ruleTestBody, ruleTestView](testRule), routeDoc{
		id: "testRule", summary: "Test a rule",
		description: "Evaluates the draft and the published version as if the trigger fired now, against an existing conversation " +
			"or one that a contact would open in an inbox. If the rule does not match, the response names the first failed " +
			"condition and the value found. Nothing is changed.",
	}},
	{kindWrite, "PUT", "/v1/rules/order", "rules.write", nil, commandAction[fsm.OrderRules](renderRuleOrder), routeDoc{
		id: "orderRules", summary: "Set the rule order",
		description: "Moves the listed rules to the front, in the given order. The other rules follow in their current order. " +
			"Places are renumbered from 1. The change takes effect immediately.",
		rejections:  []store.Reason{store.UnknownReference, store.NotPermitted},
		examplePath: "/v1/rules/order", exampleBody: `{"rules":["vip"]}`,
	}},
	{kindWrite, "PUT", "/v1/rules/{id}", "rules.write", nil, ruleResource.putAction(), routeDoc{
		id: "putRule", summary: "Create or replace a rule's draft", statuses: okOrCreated,
		description: "A rule has one trigger (`on`), an optional condition (`when`) and a sequence of steps. Rules are evaluated in " +
			"order of `place`, and the first match for a trigger runs. This request saves a draft: the published version " +
			"stays in effect until you publish again. Only `name` and `place` take effect immediately. The ids `order`, " +
			"`templates` and `fields` are reserved.",
		rejections:  []store.Reason{store.TooManyRules, store.NotPermitted},
		examplePath: "/v1/rules/vip", exampleBody: `{"name":"VIP","on":{"on":"conversation_opened"},"when":{"field":"contact.tags","op":"has","value":"vip"},"steps":[{"assign":{"agent":"mallory"}}]}`,
	}},
	{kindWrite, "PATCH", "/v1/rules/{id}", "rules.write", nil, ruleResource.patchAction(), routeDoc{
		id: "patchRule", summary: "Update a rule's draft",
		description: patchText,
		rejections:  []store.Reason{store.Outdated, store.NotPermitted},
		examplePath: "/v1/rules/vip", exampleBody: `{"name":"VIPs"}`,
	}},
	{kindRead, "GET", "/v1/rules/{id}", "rules.read", nil, ruleResource.getAction(), routeDoc{
		id: "getRule", summary: "Get a rule",
		examplePath: "/v1/rules/vip",
	}},
	{kindWrite, "DELETE", "/v1/rules/{id}", "rules.write", nil, commandAction[fsm.DeleteRule](ruleResource.renderChanged), routeDoc{
		id: "deleteRule", summary: "Delete a rule",
		description: "Deletes the rule, whether or not it is published, and ends its runs. Rules that trigger it skip that step.",
		rejections:  []store.Reason{store.NotPermitted},
	}},
	{kindRead, "GET", "/v1/rules", "rules.read", listParameters("state", "on"), listAction[ruleView](listRules), routeDoc{
		id: "listRules", summary: "List rules",
		description: "Returns rules in evaluation order, or sorted by id. Rules with the same `place` are evaluated in creation order.",
		parameters: map[string]parameterDoc{
			"on":    {"Only rules whose draft or published version has this trigger.", enumSchema(fsm.Triggers())},
			"state": {"Only rules in this state.", enumSchema(fsm.RuleStateNames())},
		},
		examplePath: "/v1/rules?on=conversation_opened",
	}},
	{kindWrite, "POST", "/v1/rules/{id}/publish", "rules.write", nil, lintedAction(lintDraft), routeDoc{
		id: "publishRule", summary: "Publish a rule",
		description: "Atomically makes the draft the published version. Runs in progress finish on the version they started with. " +
			"To publish exactly what you reviewed, call `GET /v1/rules/{id}/diff` and send its revision as `If-Match`.",
		rejections:  []store.Reason{store.UnknownReference, store.NotPermitted},
		examplePath: "/v1/rules/vip/publish",
	}},
	{kindWrite, "POST", "/v1/rules/{id}/pause", "rules.write", nil, commandAction[fsm.PauseRule](ruleResource.renderChanged), routeDoc{
		id: "pauseRule", summary: "Pause a rule",
		description: "The rule starts no new runs. Runs in progress continue.",
		rejections:  []store.Reason{store.NotPublished, store.NotPermitted},
		examplePath: "/v1/rules/vip/pause",
	}},
	{kindWrite, "POST", "/v1/rules/{id}/resume", "rules.write", nil, lintedAction(lintPublished), routeDoc{
		id: "resumeRule", summary: "Resume a rule",
		description: "Reactivates the version that was published when the rule was paused, regardless of later changes to the draft.",
		rejections:  []store.Reason{store.UnknownReference, store.NotPublished, store.NotPermitted},
		examplePath: "/v1/rules/vip/resume",
	}},
	{kindWrite, "POST", "/v1/rules/{id}/rollback", "rules.write", nil, lintedAction(lintRevision), routeDoc{
		id: "rollBackRule", summary: "Roll back a rule",
		description: "Atomically restores a revision as both the draft and the published version. `name` and `place` do not change. " +
			"`GET /v1/rules/{id}/revisions` lists the retained revisions.",
		rejections: []store.Reason{store.UnknownReference, store.UnknownRevision, store.NotPermitted},
	}},
	{kindRead, "GET", "/v1/rules/{id}/diff", "rules.read", []string{"explain"}, readAction[diffView](diffRule), routeDoc{
		id: "diffRule", summary: "Compare a rule's draft with its published version",
		description: "Returns what publishing would change. For a paused rule, it compares with the version that was paused.",
		examplePath: "/v1/rules/vip/diff?explain=text",
	}},
	{kindRead, "GET", "/v1/rules/{id}/runs", "rules.read", []string{"limit", "page_token"}, listAction[runView](listRuns), routeDoc{
		id: "listRuns", summary: "List a rule's waiting runs",
		description: "Returns runs sorted by the published version they started with, then by age. Runs for conversations that you cannot see are omitted.",
		examplePath: "/v1/rules/vip/runs",
	}},
}, append(unsavedRuleRoutes, ruleResource.revisable().routes("vip")...)...)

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
	Live     *ruleBodyView `json:"live"`               // The published version, which is in effect unless paused; null if the rule was never published.
	Revision uint64        `json:"revision"`           // Increases with every change to this resource.
	Warnings []warningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
}

// A ruleBodyView is the definition of a rule.
type ruleBodyView struct {
	On          store.Trigger    `json:"on"`            // The trigger.
	EvenIfOwned bool             `json:"even_if_owned"` // Whether the rule's first assignment takes precedence over the contact's owner.
	When        *store.Condition `json:"when"`          // The condition; null if the rule always matches.
	Steps       []store.Step     `json:"steps"`         // The steps, in order.
}

func (v ruleView) revisionNumber() uint64 { return v.Revision }

func viewRule(_ *store.State, row store.Rule) ruleView {
	view := ruleView{ID: row.ID, Name: row.Name, Place: row.Place, State: row.State.String(), ruleBodyView: viewRuleBody(row.Draft), Revision: row.Revision}
	if row.Live != nil {
		live := viewRuleBody(*row.Live)
		view.Live, view.Edition = &live, &row.Edition
	}
	view.Changed = view.Live == nil || string(marshalView(view.ruleBodyView)) != string(marshalView(view.Live))
	return view
}

func viewRuleBody(b store.RuleBody) ruleBodyView {
	return ruleBodyView{On: b.On, EvenIfOwned: b.EvenIfOwned, When: b.When, Steps: append([]store.Step{}, b.Steps...)}
}

func rejectReservedRuleID(c *request, p *fsm.PutRule) {
	if slices.Contains(reservedRules, string(p.ID)) {
		c.fieldErrors = append(c.fieldErrors, reservedIDError(string(p.ID)))
	}
}

// lintedAction returns the action of a route that activates a rule. judge lints the version to be
// activated before the command is proposed.
func lintedAction[C fsm.Command](judge func(*api, *request, C) ([]warningView, error)) action {
	in := newCommandInput[C]()
	return bodyAction[C, ruleView](func(a *api, c *request) (response, error) {
		command, err := in.decode(c)
		if err != nil {
			return response{}, err
		}
		warnings, err := judge(a, c, command)
		if err != nil {
			return response{}, err
		}
		return proposeAndRender(a, c, command, func(d applied) (ruleView, error) {
			rule, err := ruleResource.renderChanged(d)
			rule.Warnings = append(rule.Warnings, warnings...)
			return rule, err
		})
	})
}

// listRules lists rules in evaluation order or by id.
func listRules(a *api, c *request) (response, error) {
	parts := 2
	if by := strings.TrimPrefix(c.query["sort"], "-"); by == sortID {
		parts = 1
	}
	l, v, err := beginList(a, c, parts)
	if err != nil {
		return response{}, err
	}
	state, ofState := c.query["state"]
	if words := fsm.RuleStateNames(); ofState && !slices.Contains(words, state) {
		return response{}, validationProblem(queryError("state", "unknown_value", fmt.Sprintf("%q is not one of %s", truncateInput(state), strings.Join(words, ", "))))
	}
	on, ofTrigger := c.query["on"]
	if triggers := fsm.Triggers(); ofTrigger && !slices.Contains(triggers, on) {
		return response{}, validationProblem(queryError("on", "unknown_value", fmt.Sprintf("%q is not one of %s", truncateInput(on), strings.Join(triggers, ", "))))
	}
	keep := func(row store.Rule) bool {
		return (!ofState || row.State.String() == state) && (!ofTrigger || row.Draft.On.On == on || row.Live != nil && row.Live.On.On == on)
	}
	if l.sort == sortID {
		return ruleResource.listWhere(c, v, l, keep)
	}
	return listByNumberPair(v, l, pageSource[store.Rule]{rows: v.Rules.InOrder(), keep: keep, view: ruleResource.itemRenderer(v)},
		func(row store.Rule) (uint64, uint64) { return uint64(row.Place), uint64(row.Handle) },
		func(place, handle uint64) iter.Seq[store.Rule] {
			return v.Rules.Behind(uint32(min(place, fsm.MaxRulePlace)), store.RuleHandle(handle)) //nolint:gosec // a token of ours; any number is a place in the order
		})
}

// A ruleOrderView is the evaluation order of all rules.
type ruleOrderView struct {
	Rules []store.RuleID `json:"rules"` // The rule ids, in evaluation order.
}

func renderRuleOrder(d applied) (ruleOrderView, error) {
	order := ruleOrderView{Rules: []store.RuleID{}}
	for row := range d.state.Rules.InOrder() {
		order.Rules = append(order.Rules, row.ID)
	}
	return order, nil
}

// diffRule returns what publishing the draft would change.
func diffRule(a *api, c *request) (response, error) {
	explained, err := c.wantsExplanations()
	if err != nil {
		return response{}, err
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	row, ok := v.Rules.ByID(store.RuleID(c.path["id"]))
	if !ok {
		return response{}, notFoundError(v, "rule", c.path["id"])
	}
	rule := viewRule(v, row)
	changes, err := changesFromLive(rule.Live, rule.ruleBodyView)
	if err != nil {
		return response{}, err
	}
	view := diffView{Revision: row.Revision, Against: row.Edition, Changes: viewChanges(changes)}
	if explained {
		view.Explanation = explain.Differences(changes)
	}
	return okResponse(v, view)
}

// changesFromLive returns the differences between the published version and then.
func changesFromLive(live *ruleBodyView, then ruleBodyView) ([]explain.Change, error) {
	before, err := toJSONObject(live)
	if err != nil {
		return nil, err
	}
	after, err := toJSONObject(then)
	if err != nil {
		return nil, err
	}
	return explain.CompareDeep(before, after), nil
}

func viewChanges(changes []explain.Change) []changeView {
	views := make([]changeView, 0, len(changes))
	for _, change := range changes {
		views = append(views, changeView(change))
	}
	return views
}

// toJSONObject converts a view to a JSON object. Nil becomes an empty object.
func toJSONObject(view any) (map[string]any, error) {
	var shown map[string]any
	if err := json.Unmarshal(marshalView(view), &shown); err != nil {
		return nil, fmt.Errorf("render rule: %w", err)
	}
	if shown == nil {
		shown = map[string]any{}
	}
	return shown, nil
}

func ruleName(v *store.State, h store.RuleHandle) *string {
	return orNull(v.Rules.IDOf(h))
}
