package conformance

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"
)

// conversationSteps are the steps for bots, messages, snoozing, transfers and undo.
var conversationSteps = []stepDefinition{
	{pattern: `bot {name} {status}`, run: givenBot},
	{pattern: `inbox {name} lets bot {name} begin`, run: setInboxBot},
	{pattern: `team {name} does not auto-assign transfers`, run: setTeamFlagStep("auto_assign", false)},
	{pattern: `team {name} unassigns on close`, run: setTeamFlagStep("unassign_on_close", true)},
	{pattern: `team {name} is supervised by {list}`, run: setTeamSupervisor},
	{pattern: `team {name} reports held conversations after {n} seconds?`, run: setHeldAlert},
	{pattern: `team {name} greets customers with "(.+)"`, run: setGreeting},
	{pattern: `a pending conversation arrives`, run: openPendingConversation},
	{pattern: `{conv} is snoozed for {n} seconds`, run: snoozeConversation},
	{pattern: `{conv} gets the priority {n}`, run: setPriority},
	{pattern: `{conv} is transferred to (team|agent) {name}(?: by {name})?`, run: transferConversation},
	{pattern: `{conv}, believed to be with {name}, is assigned to {name}`, run: assignWithPrecondition},
	{pattern: `the (first|last) decision about {conv} is undone(?: by {name})?`, run: undoAssignment},
	{pattern: `{name} writes to the customer in {conv}`, run: addMessageStep("outbound")},
	{pattern: `{name} records a customer message in {conv}`, run: addMessageStep("inbound")},
	{pattern: `{name} sends contact {name} a message`, run: sendFirstOutboundMessage},
}

func givenBot(ctx context.Context, w *caseState, a []string) error {
	if err := w.put(ctx, w.resourcePath("agents", a[0]), jsonObject{"name": a[0], "kind": "bot"}); err != nil || w.last.rejection != nil {
		return err
	}
	return w.setPresence(ctx, runnerActor, a[0], presenceBody{Status: parsePresenceStatus(a[1])})
}

func setInboxBot(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("inboxes", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	body["assignment"] = withField(body["assignment"], "bot", w.id("agents", a[1]))
	return w.put(ctx, path, body)
}

// updateTeamField updates one field of a team.
func updateTeamField(ctx context.Context, w *caseState, name, field string, value any) error {
	path := w.resourcePath("teams", name)
	body := w.lastBody(path, jsonObject{"name": name})
	body[field] = value
	return w.put(ctx, path, body)
}

func setTeamFlagStep(field string, value bool) func(context.Context, *caseState, []string) error {
	return func(ctx context.Context, w *caseState, a []string) error {
		return updateTeamField(ctx, w, a[0], field, value)
	}
}

func setTeamSupervisor(ctx context.Context, w *caseState, a []string) error {
	return updateTeamField(ctx, w, a[0], "supervisors", w.memberBodies(splitNames(a[1])))
}

func setHeldAlert(ctx context.Context, w *caseState, a []string) error {
	return updateTeamField(ctx, w, a[0], "held_alert_seconds", parseNumber(a[1]))
}

func setGreeting(ctx context.Context, w *caseState, a []string) error {
	return updateTeamField(ctx, w, a[0], "assignment_message", a[1])
}

func openPendingConversation(ctx context.Context, w *caseState, _ []string) error {
	inbox, err := w.inboxID("")
	if err != nil {
		return err
	}
	contact, err := w.ensureDefaultContact(ctx)
	if err != nil || w.last.rejection != nil {
		return err
	}
	w.caseConversations.batch = nil
	return w.openConversation(ctx, jsonObject{"inbox": inbox, "contact": contact, "status": "pending"})
}

// snoozeConversation takes the current time from the latest decision, so that a wrong local clock cannot
// wake the conversation early.
func snoozeConversation(ctx context.Context, w *caseState, a []string) error {
	d, err := w.latestDecision(ctx, a[0])
	if err != nil {
		return err
	}
	now, err := time.Parse(time.RFC3339, d.stringAt("at"))
	if err != nil {
		return fmt.Errorf("the time of decision %s: %w", d.stringAt("id"), err)
	}
	until := now.Add(time.Duration(parseNumber(a[1])) * time.Second).UTC().Format(time.RFC3339)
	return w.sendConversationAction(ctx, runnerActor, http.MethodPost, a[0], "snooze", jsonObject{"until": until})
}

func setPriority(ctx context.Context, w *caseState, a []string) error {
	return w.sendConversationAction(ctx, runnerActor, http.MethodPut, a[0], "priority", jsonObject{"priority": parseNumber(a[1])})
}

// stepActor returns the actor of a step: the named agent, or the runner.
func (w *idMapper) stepActor(name string) string {
	if name == "" {
		return runnerActor
	}
	return w.agentActor(name)
}

func transferConversation(ctx context.Context, w *caseState, a []string) error {
	if a[1] == "agent" {
		return w.sendConversationAction(ctx, w.stepActor(a[3]), http.MethodPut, a[0], "assignee", jsonObject{"agent": w.id("agents", a[2])})
	}
	return w.sendConversationAction(ctx, w.stepActor(a[3]), http.MethodPut, a[0], "team", jsonObject{"team": w.id("teams", a[2])})
}

// assignWithPrecondition assigns with a precondition, like automation that has read an older state.
func assignWithPrecondition(ctx context.Context, w *caseState, a []string) error {
	body := jsonObject{"agent": w.id("agents", a[2]), "if_assignee": nil}
	if a[1] != "nobody" {
		body["if_assignee"] = w.id("agents", a[1])
	}
	return w.sendConversationAction(ctx, runnerActor, http.MethodPut, a[0], "assignee", body)
}

func undoAssignment(ctx context.Context, w *caseState, a []string) error {
	list, err := listConversationDecisions(ctx, w, a[1])
	if err != nil {
		return err
	}
	if len(list) == 0 {
		return &mismatchError{"a decision", "none"}
	}
	d := list[len(list)-1]
	if a[0] == "first" {
		d = list[0]
	}
	response, _, err := w.sendWrite(ctx, w.stepActor(a[2]), http.MethodPost, "/v1/decisions/"+d.stringAt("id")+"/undo", jsonObject{})
	if err == nil && w.last.rejection == nil {
		w.caseConversations.batch = []jsonObject{response}
	}
	return err
}

// addMessageStep adds a message to a conversation as the named agent.
func addMessageStep(direction string) func(context.Context, *caseState, []string) error {
	return func(ctx context.Context, w *caseState, a []string) error {
		w.caseConversations.senderCount++
		return w.sendConversationAction(ctx, w.agentActor(a[0]), http.MethodPost, a[1], "messages",
			jsonObject{"id": w.prefix + "m" + strconv.Itoa(w.caseConversations.senderCount), "direction": direction})
	}
}

// sendFirstOutboundMessage opens an outbound conversation with a contact.
func sendFirstOutboundMessage(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.inboxID("")
	if err != nil {
		return err
	}
	w.caseConversations.senderCount++
	response, _, err := w.sendWrite(ctx, w.agentActor(a[0]), http.MethodPost, "/v1/inboxes/"+inbox+"/messages", jsonObject{
		"id": w.prefix + "m" + strconv.Itoa(w.caseConversations.senderCount), "direction": "outbound", "to": jsonObject{"address": w.contactAddress(a[1])},
	})
	if err == nil && w.last.rejection == nil {
		w.setLastBatch([]jsonObject{response})
	}
	return err
}
