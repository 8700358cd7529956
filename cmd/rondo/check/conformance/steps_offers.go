package conformance

import (
	"context"
	"net/http"
	"net/url"
	"slices"
)

// offerSteps are the steps for teams that require acceptance.
var offerSteps = []stepDefinition{
	{pattern: `{name} accepts the offer of {conv}`, run: acceptOffer},
	{pattern: `{name} declines the offer of {conv}(?: because {word})?`, run: declineOffer},
	{pattern: `team {name} escalates {word} after {n} seconds to the next(, once)?`, run: setEscalationToNextAgent},

	{isAssertion: true, pattern: `{conv} is offered to {name}`, run: assertCurrentOffer},
	{isAssertion: true, pattern: `the offer of {conv} to {name} was {word}`, run: assertOfferOutcome},
	{isAssertion: true, pattern: `{conv} was offered to {list}`, run: assertOfferRecipients},
	{isAssertion: true, pattern: `{conv} keeps its waiting time`, run: assertWaitingTimeKept},
}

// listOfferDecisions returns the decisions that offered a conversation, the oldest first.
func listOfferDecisions(ctx context.Context, w *caseState, words string) ([]jsonObject, error) {
	list, err := listConversationDecisions(ctx, w, words)
	return slices.DeleteFunc(list, func(d jsonObject) bool { return d.stringAt("offered_to") == "" }), err
}

// latestOfferPath returns the path of the latest offer of a conversation to an agent, open or not.
func latestOfferPath(ctx context.Context, w *caseState, words, name string) (string, error) {
	list, err := listOfferDecisions(ctx, w, words)
	if err != nil {
		return "", err
	}
	for _, d := range slices.Backward(list) {
		if w.agentName(d.stringAt("offered_to")) == name {
			return "/v1/offers/" + url.PathEscape(d.stringAt("offer")), nil
		}
	}
	return "", &mismatchError{"an offer to " + name, "none"}
}

func acceptOffer(ctx context.Context, w *caseState, a []string) error {
	return respondToOffer(ctx, w, a[0], a[1], "accept", jsonObject{})
}

func declineOffer(ctx context.Context, w *caseState, a []string) error {
	body := jsonObject{}
	if a[2] != "" {
		body["reason"] = a[2]
	}
	return respondToOffer(ctx, w, a[0], a[1], "decline", body)
}

// respondToOffer accepts or declines an offer as the agent who received it.
func respondToOffer(ctx context.Context, w *caseState, name, words, action string, body jsonObject) error {
	path, err := latestOfferPath(ctx, w, words, name)
	if err != nil {
		return err
	}
	_, _, err = w.sendWrite(ctx, w.agentActor(name), http.MethodPost, path+"/"+action, body)
	return err
}

func assertCurrentOffer(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	show := func(state, name string) string { return state + " to " + name }
	return expectEqual(show("offered", a[1]), show(c.stringAt("assignment.state"), w.agentName(c.stringAt("assignment.offer.agent"))))
}

func assertOfferOutcome(ctx context.Context, w *caseState, a []string) error {
	path, err := latestOfferPath(ctx, w, a[0], a[1])
	if err != nil {
		return err
	}
	offer, err := w.get(ctx, path)
	if err != nil {
		return err
	}
	return expectEqual(a[2], offer.stringAt("state"))
}

// assertOfferRecipients checks the agents who received an offer, in order.
func assertOfferRecipients(ctx context.Context, w *caseState, a []string) error {
	list, err := listOfferDecisions(ctx, w, a[0])
	if err != nil {
		return err
	}
	var got []string
	for _, d := range list {
		got = append(got, w.agentName(d.stringAt("offered_to")))
	}
	return expectList(splitNames(a[1]), got)
}

// assertWaitingTimeKept checks that a conversation has kept its original waiting time.
func assertWaitingTimeKept(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	return expectEqual(c.stringAt("opened_at"), c.stringAt("assignment.since"))
}

// setEscalationToNextAgent gives a team one escalation step, which reassigns to the next agent.
func setEscalationToNextAgent(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("teams", a[0])
	body := w.lastBody(path, jsonObject{"name": a[0]})
	body["escalations"] = []any{jsonObject{"when": a[1], "after_seconds": parseNumber(a[2]), "do": "next", "only_first": a[3] != ""}}
	return w.put(ctx, path, body)
}
