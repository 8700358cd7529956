package conformance

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
)

// contactSteps are the steps for contacts: ownership, followers, merging and erasure.
var contactSteps = []stepDefinition{
	{pattern: `contact {name} is given to {name}(, but not the conversations)?`, run: setContactOwner},
	{pattern: `contact {name} is blocked`, run: updateContactStep(func([]string) jsonObject { return jsonObject{"blocked": true} })},
	{pattern: `contact {name} is of the region {word}`, run: updateContactStep(func(a []string) jsonObject { return jsonObject{"region": a[1]} })},
	{pattern: `contact {name} gets the tag {word} and the field {word} {word}`, run: updateContactStep(func(a []string) jsonObject {
		return jsonObject{"tags": []string{a[1]}, "fields": jsonObject{a[2]: a[3]}}
	})},
	{pattern: `contact {name} is merged into contact {name}`, run: mergeContact},
	{pattern: `contact {name} is erased`, run: eraseContact},
	{pattern: `contact {name} is looked up`, run: lookUpContact},
	{pattern: `team {name} is to find an owner for contact {name}`, run: requestOwnerByRotation},
	{pattern: `{name} (follows|unfollows) (contact [^,]+?|it|conversation \d+)`, run: followOrUnfollow},

	{isAssertion: true, pattern: `contact {name} is (?:still )?owned by {name}`, run: assertContactOwner},
	{isAssertion: true, pattern: `contact {name} is followed by {list}`, run: assertContactFollowers},
	{isAssertion: true, pattern: `{conv} is followed by {list}`, run: assertConversationFollowers},
	{isAssertion: true, pattern: `{conv} is with contact {name}`, run: assertConversationContact},
	{isAssertion: true, pattern: `nobody is found at the address of contact {name}`, run: assertAddressUnknown},
	{isAssertion: true, pattern: `the response says that the contact is blocked`, run: assertBlockedResponse},
	{isAssertion: true, pattern: `{conv} is (a lead|no lead)`, run: assertIsLead},
}

// setContactOwner sets the contact's owner and, unless the step says otherwise, reassigns its
// conversations.
func setContactOwner(ctx context.Context, w *caseState, a []string) error {
	body := jsonObject{"agent": w.id("agents", a[1])}
	if a[2] != "" {
		body["conversations"] = "none"
	}
	path := w.resourcePath("contacts", a[0])
	w.markContactOwned(path)
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPut, path+"/owner", body)
	return err
}

// markContactOwned records that a contact has an owner, who cannot be deleted while owning it.
func (w *caseState) markContactOwned(path string) {
	body := w.lastBody(path, jsonObject{})
	if _, named := body["owner"]; !named {
		body["owner"] = nil
	}
	w.bodies[path] = body
}

func updateContactStep(fields func([]string) jsonObject) func(context.Context, *caseState, []string) error {
	return func(ctx context.Context, w *caseState, a []string) error {
		_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPatch, w.resourcePath("contacts", a[0]), fields(a))
		return err
	}
}

func mergeContact(ctx context.Context, w *caseState, a []string) error {
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, w.resourcePath("contacts", a[1])+"/merge", jsonObject{"from": w.id("contacts", a[0])})
	return err
}

func eraseContact(ctx context.Context, w *caseState, a []string) error {
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, w.resourcePath("contacts", a[0])+"/erase", jsonObject{})
	return err
}

// lookUpContact reads a contact and stores a rejection for the next step to assert on.
func lookUpContact(ctx context.Context, w *caseState, a []string) error {
	_, _, err := w.sendWrite(ctx, runnerActor, http.MethodGet, w.resourcePath("contacts", a[0]), nil)
	return err
}

// requestOwnerByRotation requests an owner by rotation, without a conversation (S2.1, S3.2).
func requestOwnerByRotation(ctx context.Context, w *caseState, a []string) error {
	path := w.resourcePath("contacts", a[1])
	w.markContactOwned(path)
	response, _, err := w.sendWrite(ctx, runnerActor, http.MethodPost, path+"/assign", jsonObject{"team": w.id("teams", a[0])})
	if err == nil && w.last.rejection == nil {
		w.rememberConversation(response)
		w.caseConversations.batch = []jsonObject{response}
	}
	return err
}

func followOrUnfollow(ctx context.Context, w *caseState, a []string) error {
	var path string
	if contact, ok := cutContactName(a[2]); ok {
		path = w.resourcePath("contacts", contact)
	} else {
		id, err := w.conversationID(a[2])
		if err != nil {
			return err
		}
		path = "/v1/conversations/" + url.PathEscape(id)
	}
	method := http.MethodPut
	if a[1] == "unfollows" {
		method = http.MethodDelete
	}
	_, _, err := w.sendWrite(ctx, w.agentActor(a[0]), method, path+"/followers/"+w.id("agents", a[0]), nil)
	return err
}

func assertContactOwner(ctx context.Context, w *caseState, a []string) error {
	contact, err := w.get(ctx, w.resourcePath("contacts", a[0]))
	if err != nil {
		return err
	}
	return expectEqual(a[1], w.agentName(contact.stringAt("owner")))
}

// followerNames returns the names of the followers in view.
func (w *caseState) followerNames(view jsonObject) []string {
	list, _ := view.valueAt("followers").([]any)
	var got []string
	for _, id := range list {
		got = append(got, w.agentName(fmt.Sprint(id)))
	}
	return got
}

func assertContactFollowers(ctx context.Context, w *caseState, a []string) error {
	contact, err := w.get(ctx, w.resourcePath("contacts", a[0]))
	if err != nil {
		return err
	}
	return expectList(splitNames(a[1]), w.followerNames(contact))
}

func assertConversationFollowers(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	return expectList(splitNames(a[1]), w.followerNames(c))
}

func assertConversationContact(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	return expectEqual(w.id("contacts", a[1]), c.stringAt("contact"))
}

func assertAddressUnknown(ctx context.Context, w *caseState, a []string) error {
	found, err := w.listAll(ctx, "/v1/contacts", url.Values{"address": {w.contactAddress(a[0])}})
	if err != nil {
		return err
	}
	return expectEqual("0 contacts", strconv.Itoa(len(found))+" contacts")
}

func assertBlockedResponse(_ context.Context, w *caseState, _ []string) error {
	show := func(opened, blocked, decision any) string {
		return fmt.Sprintf("opened %v, blocked %v, decision %v", opened, blocked, decision)
	}
	return expectEqual(show(false, true, nil), show(w.last.body.valueAt("opened"), w.last.body.valueAt("blocked"), w.last.body.valueAt("decision")))
}

func assertIsLead(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	kind := map[string]string{"a lead": "lead", "no lead": "conversation"}
	return expectEqual(kind[a[1]], c.stringAt("kind"))
}
