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

var rules = noun[store.RuleID, store.RuleHandle, store.Rule, ruleView, fsm.PutRule]{
	kind:     store.NounRule,
	rows:     func(v *store.State) table[store.RuleID, store.RuleHandle, store.Rule] { return v.Rules },
	key:      func(row store.Rule) (store.RuleID, store.RuleHandle) { return row.ID, row.Handle },
	view:     viewRule,
	input:    inputOf(refuseReserved),
	computed: []string{"edition", "changed"},
	warn:     func(view *ruleView, warnings []warningView) { view.Warnings = warnings },
}

var ruleRoutes = append([]route{
	{reads, "GET", "/v1/rules/templates", "rules.read", nil, lists[templateView](listTemplates), doc{
		id: "listRuleTemplates", summary: "List rule templates",
		about: "Returns all rule templates, with their parameters and prerequisites, on a single page.",
		call:  "/v1/rules/templates",
	}},
	{reads, "GET", "/v1/rules/templates/{name}", "rules.read", templateParameters(), shows[templateView](getTemplate), doc{
		id: "getRuleTemplate", summary: "Get a rule template",
		about: "If you pass the template's parameters, `rule` is a body for `PUT /v1/rules/{id}` and `findings` holds its " +
			"lint results. Nothing is changed. Parameters that the template does not have are rejected.",
		parameters: describeTemplateParameters(),
		call:       "/v1/rules/templates/round-robin?team=sales",
	}},
	{reads, "GET", "/v1/rules/{id}/lint", "rules.read", []string{"of"}, shows[lintView](lintRule), doc{
		id: "lintRule", summary: "Lint a rule",
		about: "Finds problems in a well-formed rule, such as references to deleted resources, assignments that no one can " +
			"take, another rule that always matches first, or hours with no one on shift. Errors prevent publishing (422 " +
			"`lint`). Warnings are included in the publish response.",
	}},
	{reads, "GET", "/v1/rules/fields", "rules.read", nil, shows[ruleFieldsView](listRuleFields), doc{
		id: "listRuleFields", summary: "List condition fields",
		about: "Returns every field that a condition can test, with its type, its operators and, for enums, its values. A " +
			"name that ends in a dot is a prefix for your own field name, as in `contact.field.plan`.",
		call: "/v1/rules/fields",
	}},
	{previews, "POST", "/v1/rules/{id}/test", "rules.read", nil, takes[ruleTrial, ruleTrialView](tryRule), doc{
		id: "testRule", summary: "Test a rule",
		about: "Evaluates the draft and the published version as if the trigger fired now, against an existing conversation " +
			"or one that a contact would open in an inbox. If the rule does not match, the response names the first failed " +
			"condition and the value found. Nothing is changed.",
	}},
	{writes, "PUT", "/v1/rules/order", "rules.write", nil, does[fsm.OrderRules](viewRuleOrder), doc{
		id: "orderRules", summary: "Set the rule order",
		about: "Moves the listed rules to the front, in the given order. The other rules follow in their current order. " +
			"Places are renumbered from 1. The change takes effect immediately.",
		refusals: []store.Reason{store.UnknownReference, store.NotPermitted},
		call:     "/v1/rules/order", sent: `{"rules":["vip"]}`,
	}},
	{writes, "PUT", "/v1/rules/{id}", "rules.write", nil, rules.put(), doc{
		id: "putRule", summary: "Create or replace a rule's draft", answers: okOrCreated,
		about: "A rule has one trigger (`on`), an optional condition (`when`) and a sequence of steps. Rules are evaluated in " +
			"order of `place`, and the first match for a trigger runs. This request saves a draft: the published version " +
			"stays in effect until you publish again. Only `name` and `place` take effect immediately. The ids `order`, " +
			"`templates` and `fields` are reserved.",
		refusals: []store.Reason{store.TooManyRules, store.NotPermitted},
		call:     "/v1/rules/vip", sent: `{"name":"VIP","on":{"on":"conversation_opened"},"when":{"field":"contact.tags","op":"has","value":"vip"},"steps":[{"assign":{"agent":"mallory"}}]}`,
	}},
	{writes, "PATCH", "/v1/rules/{id}", "rules.write", nil, rules.patch(), doc{
		id: "patchRule", summary: "Update a rule's draft",
		about:    patchText,
		refusals: []store.Reason{store.Outdated, store.NotPermitted},
		call:     "/v1/rules/vip", sent: `{"name":"VIPs"}`,
	}},
	{reads, "GET", "/v1/rules/{id}", "rules.read", nil, rules.get(), doc{
		id: "getRule", summary: "Get a rule",
		call: "/v1/rules/vip",
	}},
	{writes, "DELETE", "/v1/rules/{id}", "rules.write", nil, does[fsm.DeleteRule](rules.changed), doc{
		id: "deleteRule", summary: "Delete a rule",
		about:    "Deletes the rule, whether or not it is published, and ends its runs. Rules that trigger it skip that step.",
		refusals: []store.Reason{store.NotPermitted},
	}},
	{reads, "GET", "/v1/rules", "rules.read", listing("state", "on"), lists[ruleView](listRules), doc{
		id: "listRules", summary: "List rules",
		about: "Returns rules in evaluation order, or sorted by id. Rules with the same `place` are evaluated in creation order.",
		parameters: map[string]parameter{
			"on":    {"Only rules whose draft or published version has this trigger.", oneOf(fsm.Triggers())},
			"state": {"Only rules in this state.", oneOf(fsm.RuleStateNames())},
		},
		call: "/v1/rules?on=conversation_opened",
	}},
	{writes, "POST", "/v1/rules/{id}/publish", "rules.write", nil, judges(lintedDraft), doc{
		id: "publishRule", summary: "Publish a rule",
		about: "Atomically makes the draft the published version. Runs in progress finish on the version they started with. " +
			"To publish exactly what you reviewed, call `GET /v1/rules/{id}/diff` and send its revision as `If-Match`.",
		refusals: []store.Reason{store.UnknownReference, store.NotPermitted},
		call:     "/v1/rules/vip/publish",
	}},
	{writes, "POST", "/v1/rules/{id}/pause", "rules.write", nil, does[fsm.PauseRule](rules.changed), doc{
		id: "pauseRule", summary: "Pause a rule",
		about:    "The rule starts no new runs. Runs in progress continue.",
		refusals: []store.Reason{store.NotPublished, store.NotPermitted},
		call:     "/v1/rules/vip/pause",
	}},
	{writes, "POST", "/v1/rules/{id}/resume", "rules.write", nil, judges(lintedLive), doc{
		id: "resumeRule", summary: "Resume a rule",
		about:    "Reactivates the version that was published when the rule was paused, regardless of later changes to the draft.",
		refusals: []store.Reason{store.UnknownReference, store.NotPublished, store.NotPermitted},
		call:     "/v1/rules/vip/resume",
	}},
	{writes, "POST", "/v1/rules/{id}/rollback", "rules.write", nil, judges(lintedRevision), doc{
		id: "rollBackRule", summary: "Roll back a rule",
		about: "Atomically restores a revision as both the draft and the published version. `name` and `place` do not change. " +
			"`GET /v1/rules/{id}/revisions` lists the retained revisions.",
		refusals: []store.Reason{store.UnknownReference, store.UnknownRevision, store.NotPermitted},
	}},
	{reads, "GET", "/v1/rules/{id}/diff", "rules.read", []string{"explain"}, shows[diffView](diffRule), doc{
		id: "diffRule", summary: "Compare a rule's draft with its published version",
		about: "Returns what publishing would change. For a paused rule, it compares with the version that was paused.",
		call:  "/v1/rules/vip/diff?explain=text",
	}},
	{reads, "GET", "/v1/rules/{id}/runs", "rules.read", []string{"limit", "page_token"}, lists[runView](listRuns), doc{
		id: "listRuns", summary: "List a rule's waiting runs",
		about: "Returns runs sorted by the published version they started with, then by age. Runs for conversations that you cannot see are omitted.",
		call:  "/v1/rules/vip/runs",
	}},
}, append(ruleWrittenRoutes, rules.revisable().routes("vip")...)...)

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

func (v ruleView) version() uint64 { return v.Revision }

func viewRule(_ *store.State, row store.Rule) ruleView {
	view := ruleView{ID: row.ID, Name: row.Name, Place: row.Place, State: row.State.String(), ruleBodyView: viewRuleBody(row.Draft), Revision: row.Revision}
	if row.Live != nil {
		live := viewRuleBody(*row.Live)
		view.Live, view.Edition = &live, &row.Edition
	}
	view.Changed = view.Live == nil || string(jsonOf(view.ruleBodyView)) != string(jsonOf(view.Live))
	return view
}

func viewRuleBody(b store.RuleBody) ruleBodyView {
	return ruleBodyView{On: b.On, EvenIfOwned: b.EvenIfOwned, When: b.When, Steps: append([]store.Step{}, b.Steps...)}
}

func refuseReserved(c *call, p *fsm.PutRule) {
	if slices.Contains(reservedRules, string(p.ID)) {
		c.fieldErrors = append(c.fieldErrors, reserved(string(p.ID)))
	}
}

// judges returns the action of a route that activates a rule. judge lints the version to be
// activated before the command is proposed.
func judges[C fsm.Command](judge func(*api, *call, C) ([]warningView, error)) action {
	in := inputOf[C]()
	return takes[C, ruleView](func(a *api, c *call) (answer, error) {
		command, err := in.read(c)
		if err != nil {
			return answer{}, err
		}
		warnings, err := judge(a, c, command)
		if err != nil {
			return answer{}, err
		}
		return carryOut(a, c, command, func(d done) (ruleView, error) {
			rule, err := rules.changed(d)
			rule.Warnings = append(rule.Warnings, warnings...)
			return rule, err
		})
	})
}

// listRules lists rules in evaluation order or by id.
func listRules(a *api, c *call) (answer, error) {
	parts := 2
	if by := strings.TrimPrefix(c.query["sort"], "-"); by == sortID {
		parts = 1
	}
	l, v, err := listed(a, c, parts)
	if err != nil {
		return answer{}, err
	}
	state, ofState := c.query["state"]
	if words := fsm.RuleStateNames(); ofState && !slices.Contains(words, state) {
		return answer{}, invalid(inQuery("state", "unknown_value", fmt.Sprintf("%q is not one of %s", clip(state), strings.Join(words, ", "))))
	}
	on, ofTrigger := c.query["on"]
	if triggers := fsm.Triggers(); ofTrigger && !slices.Contains(triggers, on) {
		return answer{}, invalid(inQuery("on", "unknown_value", fmt.Sprintf("%q is not one of %s", clip(on), strings.Join(triggers, ", "))))
	}
	keep := func(row store.Rule) bool {
		return (!ofState || row.State.String() == state) && (!ofTrigger || row.Draft.On.On == on || row.Live != nil && row.Live.On.On == on)
	}
	if l.by == sortID {
		return rules.listWhere(c, v, l, keep)
	}
	return byPair(v, l, rowsOf[store.Rule]{rows: v.Rules.InOrder(), keep: keep, view: rules.item(v)},
		func(row store.Rule) (uint64, uint64) { return uint64(row.Place), uint64(row.Handle) },
		func(place, handle uint64) iter.Seq[store.Rule] {
			return v.Rules.Behind(uint32(min(place, fsm.MaxRulePlace)), store.RuleHandle(handle)) //nolint:gosec // a token of ours; any number is a place in the order
		})
}

// A ruleOrderView is the evaluation order of all rules.
type ruleOrderView struct {
	Rules []store.RuleID `json:"rules"` // The rule ids, in evaluation order.
}

func viewRuleOrder(d done) (ruleOrderView, error) {
	order := ruleOrderView{Rules: []store.RuleID{}}
	for row := range d.view.Rules.InOrder() {
		order.Rules = append(order.Rules, row.ID)
	}
	return order, nil
}

// diffRule returns what publishing the draft would change.
func diffRule(a *api, c *call) (answer, error) {
	explained, err := c.explained()
	if err != nil {
		return answer{}, err
	}
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	row, ok := v.Rules.ByID(store.RuleID(c.path["id"]))
	if !ok {
		return answer{}, absent(v, "rule", c.path["id"])
	}
	rule := viewRule(v, row)
	changes, err := changesFromLive(rule.Live, rule.ruleBodyView)
	if err != nil {
		return answer{}, err
	}
	view := diffView{Revision: row.Revision, Against: row.Edition, Changes: viewChanges(changes)}
	if explained {
		view.Explanation = explain.Differences(changes)
	}
	return show(v, view)
}

// changesFromLive returns the differences between the published version and then.
func changesFromLive(live *ruleBodyView, then ruleBodyView) ([]explain.Change, error) {
	before, err := objectOf(live)
	if err != nil {
		return nil, err
	}
	after, err := objectOf(then)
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

// objectOf converts a view to a JSON object. Nil becomes an empty object.
func objectOf(view any) (map[string]any, error) {
	var shown map[string]any
	if err := json.Unmarshal(jsonOf(view), &shown); err != nil {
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
