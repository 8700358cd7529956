package conformance

import (
	"context"
	"net/http"
	"strconv"
	"strings"
)

// givenSteps are the set-up steps. They may also follow "when", to change a setting later.
var givenSteps = []stepDefinition{
	{pattern: `agents? {list}(?: with (id|role|language|region|skill) {word})? {status}`, run: givenAgents},
	{pattern: `agent {name} whose onboarding is not done`, run: givenAgentsNotOnboarded},
	{pattern: `group {name} holds {list}`, run: givenGroup},
	{pattern: `team {name} lists {list}(?: in order (name|list|least_recently_assigned))?`, run: givenTeam},
	{pattern: `team {name} has no members`, run: givenEmptyTeam},
	{pattern: `team {name} sets {word} to {word}`, run: setRotation},
	{pattern: `team {name} falls back to (its inbox|agent|team)(?: {name})?`, run: setFallback},
	{pattern: `team {name} adds {name}`, run: addMember},
	{pattern: `team {name} lets people join`, run: allowSelfJoiningTeam},
	{pattern: `team {name} drops {name}(?:, (keep|requeue) their conversations)?`, run: removeMember},
	{pattern: `inbox {name} assigns by rotation to {name}`, run: setAssignmentModeStep("rotation", "team", "teams")},
	{pattern: `inbox {name} assigns everything to {name}`, run: setAssignmentModeStep("default_assignee", "agent", "agents")},
	{pattern: `inbox {name} is manual(?: for {name})?`, run: setAssignmentModeStep("manual", "team", "teams")},
	{pattern: `inbox {name} sets {word} to {word}`, run: setInboxAssignment},
	{pattern: `inbox {name} is open to {list}`, run: setInboxListStep("access")},
	{pattern: `inbox {name} is worked by {list}`, run: setInboxListStep("members")},
	{pattern: `{name} (gets|loses) access to inbox {name}`, run: changeInboxAccess},
	{pattern: `a contact {name}(?: owned by {name})?`, run: givenContact},
}

// A presenceBody is the body of PUT .../presence.
type presenceBody struct {
	Status       string `json:"status"`
	LeaseSeconds int    `json:"lease_seconds,omitempty"`
	From         string `json:"from,omitempty"`
	Until        string `json:"until,omitempty"`
}

func parsePresenceStatus(words string) string { return strings.ReplaceAll(words, " ", "_") }

// givenAgents creates agents and sets their presence. "with" sets the id of a single agent, or a
// role, language, region or skill.
func givenAgents(ctx context.Context, w *caseState, a []string) error {
	for _, name := range splitNames(a[0]) {
		body := jsonObject{"name": name}
		switch a[1] {
		case "id":
			w.registerID("agents", name, a[2])
		case "role":
			body["role"] = a[2]
		case "language", "region", "skill":
			body[a[1]+"s"] = []string{a[2]}
		}
		if err := w.put(ctx, w.resourcePath("agents", name), body); err != nil || w.last.rejection != nil {
			return err
		}
		if err := w.setPresence(ctx, runnerActor, name, presenceBody{Status: parsePresenceStatus(a[3])}); err != nil || w.last.rejection != nil {
			return err
		}
	}
	return nil
}

func givenAgentsNotOnboarded(ctx context.Context, w *caseState, a []string) error {
	if err := w.put(ctx, w.resourcePath("agents", a[0]), jsonObject{"name": a[0], "onboarded": false}); err != nil || w.last.rejection != nil {
		return err
	}
	return w.setPresence(ctx, runnerActor, a[0], presenceBody{Status: "available"})
}

func (w *caseState) setPresence(ctx context.Context, actor, name string, body presenceBody) error {
	_, _, err := w.sendWrite(ctx, actor, http.MethodPut, w.resourcePath("agents", name)+"/presence", body)
	return err
}

// memberBodies converts names to members. "group G" refers to a group.
func (w *idMapper) memberBodies(list []string) []jsonObject {
	all := []jsonObject{}
	for _, name := range list {
		if group, ok := strings.CutPrefix(name, "group "); ok {
			all = append(all, jsonObject{"group": w.id("groups", group)})
			continue
		}
		all = append(all, jsonObject{"agent": w.id("agents", name)})
	}
	return all
}

func givenGroup(ctx context.Context, w *caseState, a []string) error {
	return w.put(ctx, w.resourcePath("groups", a[0]), jsonObject{"name": a[0], "members": w.memberBodies(splitNames(a[1]))})
}

func givenTeam(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("teams", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0], "rotation": jsonObject{}})
	body["members"] = w.memberBodies(splitNames(a[1]))
	if a[2] != "" {
		body["rotation"] = withField(body["rotation"], "order", a[2])
	}
	return w.put(ctx, path, body)
}

func givenEmptyTeam(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("teams", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0], "rotation": jsonObject{}})
	body["members"] = []jsonObject{}
	return w.put(ctx, path, body)
}

// withField returns a copy of an object with one field changed.
func withField(object any, name string, value any) jsonObject {
	changed := jsonObject{name: value}
	old, _ := object.(jsonObject)
	for key, v := range old {
		if key != name {
			changed[key] = v
		}
	}
	return changed
}

func setRotation(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("teams", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	body["rotation"] = withField(body["rotation"], a[1], parseSettingValue(a[2]))
	return w.put(ctx, path, body)
}

// parseSettingValue parses a setting: a number, on or off, a tag in brackets, or a word.
func parseSettingValue(text string) any {
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	if tag, ok := strings.CutPrefix(text, "["); ok {
		return []string{strings.TrimSuffix(tag, "]")}
	}
	switch text {
	case "on":
		return true
	case "off":
		return false
	}
	return text
}

func setFallback(ctx context.Context, w *caseState, a []string) error {
	fallback := jsonObject{"to": "team_inbox"}
	if a[1] != "its inbox" {
		fallback = jsonObject{"to": a[1], a[1]: w.id(a[1]+"s", a[2])}
	}
	path := w.resourcePath("teams", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	body["rotation"] = withField(body["rotation"], "fallback", fallback)
	return w.put(ctx, path, body)
}

func addMember(ctx context.Context, w *caseState, a []string) error {
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPut, w.resourcePath("teams", a[0])+"/members/"+w.id("agents", a[1]), nil)
	return err
}

func allowSelfJoiningTeam(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("teams", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	body["self_join"] = true
	return w.put(ctx, path, body)
}

func removeMember(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("teams", a[0]) + "/members/" + w.id("agents", a[1])
	if a[2] != "" {
		path += "?conversations=" + a[2]
	}
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodDelete, path, nil)
	return err
}

// setAssignmentModeStep sets an inbox's assignment mode, replacing the previous one.
func setAssignmentModeStep(mode, field, kind string) func(context.Context, *caseState, []string) error {
	return func(ctx context.Context, w *caseState, a []string) error {
		assignment := jsonObject{"mode": mode}
		if a[1] != "" {
			assignment[field] = w.id(kind, a[1])
		}
		if w.inbox == "" {
			w.inbox = a[0]
		}
		path := w.resourcePath("inboxes", a[0])
		body := w.lastBody(path, jsonObject{"name": a[0]})
		body["assignment"] = w.preset.inboxAssignment(assignment)
		if err := w.put(ctx, path, body); err != nil || mode != "rotation" {
			return err
		}
		return putPresetRules(ctx, w, a[0], a[1])
	}
}

func setInboxAssignment(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("inboxes", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	body["assignment"] = withField(body["assignment"], a[1], parseSettingValue(a[2]))
	return w.put(ctx, path, body)
}

func setInboxListStep(field string) func(context.Context, *caseState, []string) error {
	return func(ctx context.Context, w *caseState, a []string) error {
		path := w.resourcePath("inboxes", a[0])
		body := w.lastBody(path, jsonObject{"name": a[0]})
		body[field] = w.memberBodies(splitNames(a[1]))
		return w.put(ctx, path, body)
	}
}

func changeInboxAccess(ctx context.Context, w *caseState, a []string) error {
	method := http.MethodPut
	if a[1] == "loses" {
		method = http.MethodDelete
	}
	_, _, err := w.sendWrite(ctx, runnerActor, method, w.resourcePath("inboxes", a[2])+"/access/"+w.id("agents", a[0]), nil)
	return err
}

func givenContact(ctx context.Context, w *caseState, a []string) error {
	body := jsonObject{"name": a[0], "addresses": []string{w.contactAddress(a[0])}}
	if a[1] != "" {
		body["owner"] = w.id("agents", a[1])
	}
	return w.put(ctx, w.resourcePath("contacts", a[0]), body)
}
