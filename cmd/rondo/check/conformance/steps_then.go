package conformance

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// thenSteps are assertions on conversations, their decisions and the last response.
var thenSteps = []stepDefinition{
	{isAssertion: true, pattern: `(?:they go|it goes) to {list}`, run: assertAssignees},
	{isAssertion: true, pattern: `{conv} belongs to {name}`, run: assertAssignee},
	{isAssertion: true, pattern: `{conv} is (assigned|waiting|held|manual|outbound)(?: because {word})?`, run: assertAssignmentState},
	{isAssertion: true, pattern: `{conv} has the status {word}`, run: assertConversationStatus},
	{isAssertion: true, pattern: `{conv} was decided by {word}`, run: assertDecisionKind},
	{isAssertion: true, pattern: `{conv} was decided on behalf of {name}`, run: assertDecisionActor},
	{isAssertion: true, pattern: `{conv} took (a|no) turn`, run: assertTurnConsumed},
	{isAssertion: true, pattern: `{conv} skipped {list}`, run: assertSkipped},
	{isAssertion: true, pattern: `{conv} was noted {word}`, run: assertDecisionNote},
	{isAssertion: true, pattern: `{conv} was handed out {n} times?`, run: assertAssignmentCount},
	{isAssertion: true, pattern: `the response warns {word}`, run: assertWarning},
	{isAssertion: true, pattern: `the response is {n}(, a replay)?`, run: assertResponseStatus},
	{isAssertion: true, pattern: `the response shows {name} now and {name} as decided then`, run: assertCurrentAndOriginalAssignee},
	{isAssertion: true, pattern: `nothing was decided`, run: assertNoDecision},
	{isAssertion: true, pattern: `it is rejected with {n} {word}(?: naming {name})?`, run: assertRejected},
	{isAssertion: true, pattern: `one of them has {conv} and the other is told who`, run: assertOneClaimWon},
	{isAssertion: true, pattern: `they opened {n} conversations?`, run: assertOpenedCount},
	{isAssertion: true, pattern: `the event {word} about {conv} names {list}`, run: assertEventFields},
}

// assertAssignees checks the assignees from the last step that opened conversations.
func assertAssignees(_ context.Context, w *caseState, a []string) error {
	want := nameSeparator.Split(a[0], -1)
	var got []string
	for _, response := range w.caseConversations.batch {
		got = append(got, w.agentName(response.stringAt("conversation.assignee")))
	}
	return expectList(want, got)
}

// getConversation returns a conversation as it is now.
func (w *caseState) getConversation(ctx context.Context, words string) (jsonObject, error) {
	id, err := w.conversationID(words)
	if err != nil {
		return nil, err
	}
	return w.get(ctx, "/v1/conversations/"+id)
}

func assertAssignee(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	return expectEqual(a[1], w.agentName(c.stringAt("assignee")))
}

func assertAssignmentState(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	want, got := a[1], c.stringAt("assignment.state")
	if a[2] != "" {
		want, got = want+" because "+a[2], got+" because "+c.stringAt("assignment.reason")
	}
	return expectEqual(want, got)
}

func assertConversationStatus(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	return expectEqual(a[1], c.stringAt("status"))
}

// latestDecision returns the latest decision for a conversation.
func (w *caseState) latestDecision(ctx context.Context, words string) (jsonObject, error) {
	list, err := listConversationDecisions(ctx, w, words)
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, &mismatchError{"a decision", "none"}
	}
	return list[len(list)-1], nil
}

func assertDecisionKind(ctx context.Context, w *caseState, a []string) error {
	d, err := w.latestDecision(ctx, a[0])
	if err != nil {
		return err
	}
	return expectEqual(a[1], d.stringAt("kind"))
}

func assertDecisionActor(ctx context.Context, w *caseState, a []string) error {
	d, err := w.latestDecision(ctx, a[0])
	if err != nil {
		return err
	}
	return expectEqual(a[1], w.actorName(d.stringAt("actor")))
}

func assertTurnConsumed(ctx context.Context, w *caseState, a []string) error {
	d, err := w.latestDecision(ctx, a[0])
	if err != nil {
		return err
	}
	got := "no"
	if d.valueAt("consumed_turn") == true {
		got = "a"
	}
	return expectEqual(a[1]+" turn", got+" turn")
}

func assertSkipped(ctx context.Context, w *caseState, a []string) error {
	d, err := w.latestDecision(ctx, a[0])
	if err != nil {
		return err
	}
	return expectList(splitNames(a[1]), w.formatSkipped(d))
}

func assertDecisionNote(ctx context.Context, w *caseState, a []string) error {
	d, err := w.latestDecision(ctx, a[0])
	if err != nil {
		return err
	}
	notes, _ := d.valueAt("notes").([]any)
	if !slices.Contains(notes, any(a[1])) {
		return &mismatchError{"the note " + a[1], fmt.Sprint("the notes ", notes)}
	}
	return nil
}

// listConversationDecisions returns the decisions for the conversation that words refers to.
func listConversationDecisions(ctx context.Context, w *caseState, words string) ([]jsonObject, error) {
	id, err := w.conversationID(words)
	if err != nil {
		return nil, err
	}
	return w.decisionsOf(ctx, id)
}

func assertAssignmentCount(ctx context.Context, w *caseState, a []string) error {
	list, err := listConversationDecisions(ctx, w, a[0])
	if err != nil {
		return err
	}
	given := 0
	for _, d := range list {
		if d.stringAt("assignee") != "" {
			given++
		}
	}
	return expectEqual(strconv.Itoa(parseNumber(a[1])), strconv.Itoa(given))
}

func assertWarning(_ context.Context, w *caseState, a []string) error {
	codes := stringsAt(w.last.body.objectsAt("warnings"), "code")
	if !slices.Contains(codes, a[0]) {
		return &mismatchError{"the warning " + a[0], fmt.Sprint("the warnings ", codes)}
	}
	return nil
}

func assertResponseStatus(_ context.Context, w *caseState, a []string) error {
	show := func(status int, replay bool) string { return fmt.Sprintf("%d, replay %v", status, replay) }
	return expectEqual(show(parseNumber(a[0]), a[1] != ""), show(w.last.status, w.last.replayed))
}

func assertCurrentAndOriginalAssignee(_ context.Context, w *caseState, a []string) error {
	show := func(now, then string) string { return now + " now, " + then + " then" }
	return expectEqual(show(a[0], a[1]),
		show(w.agentName(w.last.body.stringAt("conversation.assignee")), w.agentName(w.last.body.stringAt("decision.assignee"))))
}

func assertNoDecision(_ context.Context, w *caseState, _ []string) error {
	if d := w.last.body.valueAt("decision"); d != nil {
		return &mismatchError{"no decision", "a decision by " + w.last.body.stringAt("decision.kind")}
	}
	return nil
}

// assertRejected checks the pending rejection and clears it.
func assertRejected(_ context.Context, w *caseState, a []string) error {
	p := w.last.rejection
	if p == nil {
		return &mismatchError{a[0] + " " + a[1], strconv.Itoa(w.last.status)}
	}
	w.last.rejection = nil
	if err := expectEqual(a[0]+" "+a[1], fmt.Sprintf("%d %s", p.Status, p.Code)); err != nil {
		return err
	}
	if a[2] != "" && !strings.Contains(w.replaceIDsWithNames(p.Error()+string(p.Body)), a[2]) {
		return &mismatchError{"a response that names " + a[2], p.Error()}
	}
	return nil
}

func assertOneClaimWon(ctx context.Context, w *caseState, a []string) error {
	if len(w.last.concurrent) != 2 {
		return errors.New("no step has sent two concurrent requests")
	}
	won, lost := w.last.concurrent[0], w.last.concurrent[1]
	if won.rejection != nil {
		won, lost = lost, won
	}
	if won.rejection != nil || lost.rejection == nil {
		return &mismatchError{"one request accepted and one rejected", "the same result for both"}
	}
	if err := expectEqual("409 already_assigned", fmt.Sprintf("%d %s", lost.rejection.Status, lost.rejection.Code)); err != nil {
		return err
	}
	if body := w.replaceIDsWithNames(string(lost.rejection.Body)); !strings.Contains(body, `"`+won.agent+`"`) || !strings.Contains(body, won.body.stringAt("decision.id")) {
		return &mismatchError{"a response that names " + won.agent + " and the winning decision", body}
	}
	var notifications struct{ Since string }
	if err := json.Unmarshal(lost.rejection.Body, &notifications); err != nil || notifications.Since == "" {
		return &mismatchError{"a response with the time of the assignment", string(lost.rejection.Body)}
	}
	return assertAssignee(ctx, w, []string{a[0], won.agent})
}

// assertOpenedCount checks how many of the last messages opened a conversation, and that the others joined
// those conversations.
func assertOpenedCount(_ context.Context, w *caseState, a []string) error {
	var ids []string
	for _, response := range w.caseConversations.batch {
		ids = append(ids, w.conversationNumber(response.stringAt("conversation.id")))
	}
	slices.Sort(ids)
	n := parseNumber(a[0])
	return expectEqual(fmt.Sprintf("%d opened, all in %d", n, max(1, n)), fmt.Sprintf("%d opened, all in %d", w.caseConversations.open, len(slices.Compact(ids))))
}

// eventTimeout bounds the wait for an event. Events are published with the response, but a busy
// node may deliver them late.
const eventTimeout = 30 * time.Second

// assertEventFields checks the first event of the given type for a conversation.
func assertEventFields(ctx context.Context, w *caseState, a []string) error {
	id, err := w.conversationID(a[1])
	if err != nil {
		return err
	}
	after, err := eventIDBeforeConversation(ctx, w, id)
	if err != nil {
		return err
	}
	return readEvents(ctx, w, after, url.Values{"conversation": {id}, "types": {a[0]}}, func(e client.Event) (bool, error) {
		return true, w.compareEvent(e, a[2])
	})
}
