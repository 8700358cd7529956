package conformance

import (
	"context"
	"net/http"
	"slices"
)

// ruleSteps are the steps for rules: triggers, conditions and actions. Rules are cluster-wide
// and other cases may be running, so each rule is restricted to its case's inbox.
var ruleSteps = []stepDefinition{
	{pattern: `rule {name} is triggered by {word}(?: with (tag|field|form) {word})?(?: after {n} seconds?)?`, run: setRuleTriggers},
	{pattern: `rule {name} comes even before owners`, run: setRuleBeforeOwners},
	{pattern: `rule {name} requires that {word} {word}(?: {word})?`, run: setRuleCondition},
	{pattern: `rule {name} puts the tag {word} on it`, run: addRuleTagStep},
	{pattern: `rule {name} assigns it to (agent|team) {name}(?: within {n} seconds?)?`, run: addRuleAssignStep},
	{pattern: `otherwise rule {name} gives it to (agent|team) {name}(?: within {n} seconds?)?`, run: addRuleFallback},
	{pattern: `rule {name} assigns by (language|region) in team {name}`, run: addRuleMatchStep},
	{pattern: `rule {name} assigns it to team {name} if {word} {word} {word}, else to team {name}`, run: addRuleBranchStep},
	{pattern: `rule {name} assigns it to team {name} if team {name} has somebody, else to team {name}`, run: addRuleAvailabilityBranch},
	{pattern: `rule {name} is (published|paused)`, run: setRuleState},
	{pattern: `contact {name} submits the form {word} with the field {word} {word}`, run: submitForm},
	{pattern: `contact {name} is marked as qualified`, run: qualifyLead},

	{isAssertion: true, pattern: `{conv} was decided by rule {name}`, run: assertDecidedByRule},
	{isAssertion: true, pattern: `no rule decided about {conv}`, run: assertDecidedByNoRule},
	{isAssertion: true, pattern: `{conv} has the tag {word}`, run: assertHasTag},
}

// updateRuleDraft modifies and saves the draft of a rule.
func updateRuleDraft(ctx context.Context, w *caseState, name string, change func(body jsonObject)) error {
	path := w.resourcePath("rules", name)
	body := w.lastBody(path, jsonObject{"name": name, "on": jsonObject{"on": "conversation_opened"}, "steps": []jsonObject{}})
	change(body)
	return w.put(ctx, path, body)
}

func setRuleTriggers(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.inboxID("")
	if err != nil {
		return err
	}
	on := jsonObject{"on": a[1], "inbox": inbox}
	if a[1] == "contact_qualified" { // this trigger has no inbox; no other case qualifies contacts
		delete(on, "inbox")
	}
	if a[2] != "" {
		on[a[2]] = a[3]
	}
	if a[4] != "" {
		on["for_seconds"] = parseNumber(a[4])
	}
	return updateRuleDraft(ctx, w, a[0], func(body jsonObject) { body["on"] = on })
}

func setRuleBeforeOwners(ctx context.Context, w *caseState, a []string) error {
	return updateRuleDraft(ctx, w, a[0], func(body jsonObject) { body["even_if_owned"] = true })
}

// fieldCondition returns a condition on one field.
func fieldCondition(field, op, value string) jsonObject {
	if value == "" {
		return jsonObject{"field": field, "op": op}
	}
	return jsonObject{"field": field, "op": op, "value": value}
}

func setRuleCondition(ctx context.Context, w *caseState, a []string) error {
	return updateRuleDraft(ctx, w, a[0], func(body jsonObject) {
		all := []jsonObject{fieldCondition(a[1], a[2], a[3])}
		if when, hasCondition := body["when"].(jsonObject); hasCondition {
			before, _ := when["all"].([]jsonObject)
			all = append(slices.Clone(before), all...)
		}
		body["when"] = jsonObject{"all": all}
	})
}

func addRuleStep(ctx context.Context, w *caseState, name string, step jsonObject) error {
	return updateRuleDraft(ctx, w, name, func(body jsonObject) {
		steps, _ := body["steps"].([]jsonObject)
		body["steps"] = append(slices.Clone(steps), step)
	})
}

func addRuleTagStep(ctx context.Context, w *caseState, a []string) error {
	return addRuleStep(ctx, w, a[0], jsonObject{"add_tag": jsonObject{"tag": a[1]}})
}

// assignStepBody returns the body of an assign step. within may be empty.
func (w *caseState) assignStepBody(kind, name, within string) jsonObject {
	to := jsonObject{kind: w.id(kind+"s", name)}
	if within != "" {
		to["within_seconds"] = parseNumber(within)
	}
	return to
}

func addRuleAssignStep(ctx context.Context, w *caseState, a []string) error {
	return addRuleStep(ctx, w, a[0], jsonObject{"assign": w.assignStepBody(a[1], a[2], a[3])})
}

// addRuleFallback adds a fallback to the innermost assignment of the rule's last step.
func addRuleFallback(ctx context.Context, w *caseState, a []string) error {
	return updateRuleDraft(ctx, w, a[0], func(body jsonObject) {
		steps, _ := body["steps"].([]jsonObject)
		var last jsonObject
		for len(steps) > 0 {
			last, _ = steps[len(steps)-1]["assign"].(jsonObject)
			steps, _ = last["otherwise"].([]jsonObject)
		}
		last["otherwise"] = []jsonObject{{"assign": w.assignStepBody(a[1], a[2], a[3])}}
	})
}

func addRuleMatchStep(ctx context.Context, w *caseState, a []string) error {
	to := w.assignStepBody("team", a[2], "")
	to["match"] = []string{a[1]}
	return addRuleStep(ctx, w, a[0], jsonObject{"assign": to})
}

func addRuleBranchStep(ctx context.Context, w *caseState, a []string) error {
	return addRuleStep(ctx, w, a[0], w.branchStepBody(fieldCondition(a[2], a[3], a[4]), a[1], a[5]))
}

func addRuleAvailabilityBranch(ctx context.Context, w *caseState, a []string) error {
	anyEligible := fieldCondition("team.eligible", "is", "true")
	anyEligible["of"] = w.id("teams", a[2])
	return addRuleStep(ctx, w, a[0], w.branchStepBody(anyEligible, a[1], a[3]))
}

func (w *caseState) branchStepBody(condition jsonObject, team, other string) jsonObject {
	return jsonObject{"branch": jsonObject{
		"if":   condition,
		"then": []jsonObject{{"assign": w.assignStepBody("team", team, "")}},
		"else": []jsonObject{{"assign": w.assignStepBody("team", other, "")}},
	}}
}

func setRuleState(ctx context.Context, w *caseState, a []string) error {
	act := map[string]string{"published": "publish", "paused": "pause"}[a[1]]
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, w.resourcePath("rules", a[0])+"/"+act, jsonObject{})
	return err
}

func submitForm(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.inboxID("")
	if err != nil {
		return err
	}
	body := w.messageBody("contact " + a[0])
	delete(body, "direction")
	body["form"], body["fields"] = a[1], jsonObject{a[2]: a[3]}
	response, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, "/v1/inboxes/"+inbox+"/forms", body)
	if err == nil && w.last.rejection == nil {
		w.idMapper.ids["contacts/"+a[0]] = response.stringAt("contact.id")
	}
	return err
}

func qualifyLead(ctx context.Context, w *caseState, a []string) error {
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, w.resourcePath("contacts", a[0])+"/qualify", jsonObject{})
	return err
}

func assertDecidedByRule(ctx context.Context, w *caseState, a []string) error {
	d, err := w.latestDecision(ctx, a[0])
	if err != nil {
		return err
	}
	return expectEqual(w.id("rules", a[1]), d.stringAt("rule"))
}

func assertDecidedByNoRule(ctx context.Context, w *caseState, a []string) error {
	d, err := w.latestDecision(ctx, a[0])
	if err != nil {
		return err
	}
	return expectEqual("", d.stringAt("rule"))
}

func assertHasTag(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	tags, _ := c.valueAt("tags").([]any)
	if slices.Contains(tags, any(a[1])) {
		return nil
	}
	return expectEqual("tag "+a[1], "other tags")
}
