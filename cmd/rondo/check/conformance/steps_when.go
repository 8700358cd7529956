package conformance

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// whenSteps are the action steps.
var whenSteps = []stepDefinition{
	{pattern: `{n} conversations? arrives?(?: in inbox {name})?(?:,? (every other one )?demanding (language|region|skill) {word})?(?: tagged {word})?`, run: openConversations},
	{pattern: `an unknown number writes to an inbox that does not exist`, run: sendMessageToUnknownInbox},
	{pattern: `an outbound conversation to {name} is opened(?:, with replies to (team|inbox) {name})?`, run: openOutbound},
	{pattern: `(an unknown number|the same number|contact [^,]+?) writes(?: in inbox {name})?`, run: sendInboundMessages},
	{pattern: `(\d+) messages from one unknown number arrive at once`, run: sendMessagesConcurrently},
	{pattern: `{list} becomes? {status}`, run: changePresence},
	{pattern: `{name} chooses {status}`, run: setOwnPresence},
	{pattern: `{name} puts {name} {status}`, run: setOtherAgentPresence},
	{pattern: `{name} asks for the status {word}`, run: requestStatus},
	{pattern: `{name} becomes available with a lease of {n} seconds`, run: setLeasedPresence},
	{pattern: `{name} plans to be away from {n} to {n} seconds from now`, run: scheduleAbsence},
	{pattern: `{name} (joins|leaves) team {name}`, run: joinOrLeaveTeam},
	{pattern: `the decision about {conv} is refunded`, run: refundTurn},
	{pattern: `agent {name} is removed(?:, (keep|requeue) their conversations)?`, run: removeAgent},
	{pattern: `{conv} is (closed|reopened|requeued|handed off|read)(?: by {name})?`, run: applyConversationAction},
	{pattern: `{conv} is unassigned(?: by {name})?`, run: unassignConversation},
	{pattern: `{conv} is assigned to {name}(?: by {name})?`, run: assignConversation},
	{pattern: `{conv} is claimed by {name}`, run: claimConversation},
	{pattern: `{name} and {name} claim {conv} at once`, run: claimConcurrently},
	{pattern: `conversation {word} is created with the key {word}`, run: createWithIdempotencyKey},
	{pattern: `(the same|another) conversation is created with (?:its|the) (id|key) {word}`, run: repeatCreation},
}

// defaultContact is the default contact of a conversation.
const defaultContact = "Caller"

func (w *caseState) inboxID(name string) (string, error) {
	if name == "" {
		name = w.inbox
	}
	if name == "" {
		return "", errors.New("the case has no inbox yet")
	}
	return w.id("inboxes", name), nil
}

// ensureDefaultContact creates the default contact on first use.
func (w *caseState) ensureDefaultContact(ctx context.Context) (string, error) {
	if _, exists := w.bodies[w.resourcePath("contacts", defaultContact)]; !exists {
		if err := givenContact(ctx, w, []string{defaultContact, ""}); err != nil {
			return "", err
		}
	}
	return w.id("contacts", defaultContact), nil
}

// openConversations opens conversations sequentially, so that their order is known.
func openConversations(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.inboxID(a[1])
	if err != nil {
		return err
	}
	contact, err := w.ensureDefaultContact(ctx)
	if err != nil || w.last.rejection != nil {
		return err
	}
	w.caseConversations.batch = nil
	for i := range parseNumber(a[0]) {
		body := jsonObject{"inbox": inbox, "contact": contact}
		if a[3] != "" && (a[2] == "" || i%2 == 1) {
			body["requires"] = jsonObject{a[3]: a[4]}
		}
		if a[5] != "" {
			body["tags"] = []string{a[5]}
		}
		if err := w.openConversation(ctx, body); err != nil || w.last.rejection != nil {
			return err
		}
	}
	return nil
}

// openConversation opens one conversation under the next number.
func (w *caseState) openConversation(ctx context.Context, body jsonObject) error {
	body["id"] = w.prefix + "c" + strconv.Itoa(len(w.caseConversations.ids)+1)
	response, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, "/v1/conversations", body)
	if err == nil && w.last.rejection == nil {
		w.rememberConversation(response)
		w.caseConversations.batch = append(w.caseConversations.batch, response)
	}
	return err
}

func sendMessageToUnknownInbox(ctx context.Context, w *caseState, _ []string) error {
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, "/v1/inboxes/"+w.id("inboxes", "missing")+"/messages", w.messageBody("an unknown number"))
	return err
}

func openOutbound(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.inboxID("")
	if err != nil {
		return err
	}
	body := jsonObject{"inbox": inbox, "contact": w.id("contacts", a[0]), "direction": "outbound"}
	switch a[1] {
	case "team":
		body["replies_to"] = jsonObject{"team": w.id("teams", a[2])}
	case "inbox":
		body["replies_to"] = jsonObject{"inbox": w.id("inboxes", a[2])}
	}
	return w.openConversation(ctx, body)
}

// messageBody returns the body of a message with an id that is unique to this case.
func (w *caseState) messageBody(who string) jsonObject {
	w.caseConversations.senderCount++
	if who == "an unknown number" {
		w.registerID("contacts", "the same number", fmt.Sprint("unknown", w.caseConversations.senderCount))
		who = "the same number"
	}
	if contact, ok := cutContactName(who); ok {
		who = contact
	}
	return jsonObject{"id": w.prefix + "m" + strconv.Itoa(w.caseConversations.senderCount), "direction": "inbound", "from": jsonObject{"address": w.contactAddress(who)}}
}

func cutContactName(who string) (string, bool) {
	const word = "contact "
	if len(who) > len(word) && who[:len(word)] == word {
		return who[len(word):], true
	}
	return who, false
}

func sendInboundMessages(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.inboxID(a[1])
	if err != nil {
		return err
	}
	response, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, "/v1/inboxes/"+inbox+"/messages", w.messageBody(a[0]))
	if err == nil && w.last.rejection == nil {
		w.setLastBatch([]jsonObject{response})
	}
	return err
}

func sendMessagesConcurrently(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.inboxID("")
	if err != nil {
		return err
	}
	n := parseNumber(a[0])
	bodies, responses, failed := make([]jsonObject, n), make([]jsonObject, n), make([]error, n)
	for i := range bodies {
		who := "the same number"
		if i == 0 {
			who = "an unknown number"
		}
		bodies[i] = w.messageBody(who)
	}
	runConcurrently(n, func(i int) {
		responses[i], _, failed[i] = w.clusterClient.do(ctx, runnerActor, http.MethodPost, "/v1/inboxes/"+inbox+"/messages", bodies[i])
	})
	w.setLastBatch(responses)
	return errors.Join(failed...)
}

// runConcurrently runs f(0) to f(n-1) concurrently and waits for them.
func runConcurrently(n int, f func(i int)) {
	var running sync.WaitGroup
	begin := make(chan struct{})
	for i := range n {
		running.Go(func() {
			<-begin
			f(i)
		})
	}
	close(begin)
	running.Wait()
}

func changePresence(ctx context.Context, w *caseState, a []string) error {
	for _, name := range splitNames(a[0]) {
		if err := w.setPresence(ctx, runnerActor, name, presenceBody{Status: parsePresenceStatus(a[1])}); err != nil || w.last.rejection != nil {
			return err
		}
	}
	return nil
}

func setOwnPresence(ctx context.Context, w *caseState, a []string) error {
	return w.setPresence(ctx, w.agentActor(a[0]), a[0], presenceBody{Status: parsePresenceStatus(a[1])})
}

func setOtherAgentPresence(ctx context.Context, w *caseState, a []string) error {
	return w.setPresence(ctx, w.agentActor(a[0]), a[1], presenceBody{Status: parsePresenceStatus(a[2])})
}

func requestStatus(ctx context.Context, w *caseState, a []string) error {
	return w.setPresence(ctx, runnerActor, a[0], presenceBody{Status: a[1]})
}

func setLeasedPresence(ctx context.Context, w *caseState, a []string) error {
	return w.setPresence(ctx, runnerActor, a[0], presenceBody{Status: "available", LeaseSeconds: parseNumber(a[1])})
}

// scheduleAbsence takes the current time from the agent's last presence change, so that a wrong local
// clock cannot schedule an absence in the past.
func scheduleAbsence(ctx context.Context, w *caseState, a []string) error {
	agent, err := w.get(ctx, w.resourcePath("agents", a[0]))
	if err != nil {
		return err
	}
	now, err := time.Parse(time.RFC3339, agent.stringAt("presence.since"))
	if err != nil {
		return fmt.Errorf("read the time of the last presence change of %s: %w", a[0], err)
	}
	at := func(seconds string) string {
		return now.Add(time.Duration(parseNumber(seconds)) * time.Second).UTC().Format(time.RFC3339)
	}
	return w.setPresence(ctx, w.agentActor(a[0]), a[0], presenceBody{Status: "away", From: at(a[1]), Until: at(a[2])})
}

func joinOrLeaveTeam(ctx context.Context, w *caseState, a []string) error {
	method := http.MethodPut
	if a[1] == "leaves" {
		method = http.MethodDelete
	}
	_, _, err := w.sendWrite(ctx, w.agentActor(a[0]), method, w.resourcePath("teams", a[2])+"/members/"+w.id("agents", a[0]), nil)
	return err
}

// refundTurn refunds the last turn consumed by a conversation.
func refundTurn(ctx context.Context, w *caseState, a []string) error {
	list, err := listConversationDecisions(ctx, w, a[0])
	if err != nil {
		return err
	}
	for _, d := range slices.Backward(list) {
		if d.valueAt("consumed_turn") == true {
			_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, "/v1/decisions/"+d.stringAt("id")+"/refund", jsonObject{"reason": "spam"})
			return err
		}
	}
	return &mismatchError{"a decision that took a turn", "none"}
}

func removeAgent(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("agents", a[0])
	if a[1] != "" {
		path += "?conversations=" + a[1]
	}
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodDelete, path, nil)
	return err
}

// sendConversationAction sends a request for one conversation, whose response becomes the last batch.
func (w *caseState) sendConversationAction(ctx context.Context, actor, method, words, action string, body any) error {
	id, err := w.conversationID(words)
	if err != nil {
		return err
	}
	response, _, err := w.sendWrite(ctx, actor, method, "/v1/conversations/"+id+"/"+action, body)
	if err == nil && w.last.rejection == nil {
		w.caseConversations.batch = []jsonObject{response}
	}
	return err
}

func applyConversationAction(ctx context.Context, w *caseState, a []string) error {
	action := map[string]string{"closed": "close", "reopened": "reopen", "requeued": "requeue", "handed off": "handoff", "read": "read"}[a[1]]
	return w.sendConversationAction(ctx, w.stepActor(a[2]), http.MethodPost, a[0], action, jsonObject{})
}

func unassignConversation(ctx context.Context, w *caseState, a []string) error {
	return w.sendConversationAction(ctx, w.stepActor(a[1]), http.MethodDelete, a[0], "assignee", nil)
}

func assignConversation(ctx context.Context, w *caseState, a []string) error {
	return w.sendConversationAction(ctx, w.stepActor(a[2]), http.MethodPut, a[0], "assignee", jsonObject{"agent": w.id("agents", a[1])})
}

func claimConversation(ctx context.Context, w *caseState, a []string) error {
	return w.sendConversationAction(ctx, w.agentActor(a[1]), http.MethodPost, a[0], "claim", jsonObject{"agent": w.id("agents", a[1])})
}

func claimConcurrently(ctx context.Context, w *caseState, a []string) error {
	id, err := w.conversationID(a[2])
	if err != nil {
		return err
	}
	race, failed := []concurrentAttempt{{agent: a[0]}, {agent: a[1]}}, make([]error, 2)
	bodies := []jsonObject{{"agent": w.id("agents", a[0])}, {"agent": w.id("agents", a[1])}}
	actors := []string{w.agentActor(a[0]), w.agentActor(a[1])}
	runConcurrently(2, func(i int) {
		race[i].body, _, failed[i] = w.clusterClient.do(ctx, actors[i], http.MethodPost, "/v1/conversations/"+id+"/claim", bodies[i])
		if errors.As(failed[i], &race[i].rejection) {
			failed[i] = nil
		}
	})
	w.last = writeResponse{concurrent: race}
	return errors.Join(failed...)
}

// createWithIdempotencyKey creates a conversation with a client-chosen id and idempotency key.
func createWithIdempotencyKey(ctx context.Context, w *caseState, a []string) error {
	return w.createConversation(ctx, a[0], "gold", client.Key(w.prefix+a[1]))
}

func (w *caseState) createConversation(ctx context.Context, id, plan string, options ...client.CallOption) error {
	inbox, err := w.inboxID("")
	if err != nil {
		return err
	}
	contact, err := w.ensureDefaultContact(ctx)
	if err != nil || w.last.rejection != nil {
		return err
	}
	response, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, "/v1/conversations", jsonObject{
		"id": w.prefix + id, "inbox": inbox, "contact": contact, "attributes": jsonObject{"plan": plan},
	}, options...)
	if err == nil && w.last.rejection == nil {
		w.rememberConversation(response)
		w.caseConversations.batch = []jsonObject{response}
	}
	return err
}

// repeatCreation repeats a creation, reusing the id or the idempotency key of conversation x.
func repeatCreation(ctx context.Context, w *caseState, a []string) error {
	plan, id := "gold", a[2]
	if a[0] == "another" {
		plan = "silver"
	}
	if a[1] == "key" {
		return w.createConversation(ctx, id, plan, client.Key(w.prefix+id))
	}
	return w.createConversation(ctx, id, plan)
}
