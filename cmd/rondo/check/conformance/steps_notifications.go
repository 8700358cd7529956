package conformance

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/httpapi/client"
)

// notificationSteps are the steps for notifications, and for data left after a contact is erased.
var notificationSteps = []stepDefinition{
	{pattern: `{name} mutes the notification {word}`, run: muteNotification},
	{pattern: `{name} mutes all notifications`, run: muteAllNotifications},

	{isAssertion: true, pattern: `{name} was notified about {conv}: {list}`, run: assertNotificationKinds},
	{isAssertion: true, pattern: `{name} was notified of {word} {n} times? in all`, run: assertNotificationCount},
	{isAssertion: true, pattern: `{conv} has (no|\d+) unread messages?`, run: assertUnreadCount},
	{isAssertion: true, pattern: `the customer of {conv} was to be told "(.+)"`, run: assertGreeting},
	{isAssertion: true, pattern: `nothing of contact {name} is left in the history of {conv}: neither the address nor {list}`, run: assertPersonalDataErased},
}

// notificationKinds lists every kind of notification, for muteAllNotifications.
var notificationKinds = []string{
	"assigned", "reassigned", "unassigned", "message_received", "followed_message", "waiting", "held", "offered", "escalated", "new_work",
}

func muteNotificationKinds(ctx context.Context, w *caseState, name string, kinds ...string) error {
	choices := jsonObject{}
	for _, kind := range kinds {
		choices[kind] = jsonObject{"list": false, "stream": false, "webhook": false}
	}
	_, _, err := w.sendWrite(ctx, w.agentActor(name), http.MethodPut, w.resourcePath("agents", name)+"/preferences", jsonObject{"notifications": choices})
	return err
}

func muteNotification(ctx context.Context, w *caseState, a []string) error {
	return muteNotificationKinds(ctx, w, a[0], a[1])
}

func muteAllNotifications(ctx context.Context, w *caseState, a []string) error {
	return muteNotificationKinds(ctx, w, a[0], notificationKinds...)
}

// listNotifications returns an agent's notifications, oldest first. A duplicate is an error.
func listNotifications(ctx context.Context, w *caseState, name string) ([]jsonObject, error) {
	list, err := w.listAll(ctx, w.resourcePath("agents", name)+"/notifications", nil)
	if err != nil {
		return nil, err
	}
	ids := stringsAt(list, "id")
	slices.Sort(ids)
	if len(slices.Compact(ids)) != len(list) {
		return nil, &mismatchError{"each notification once", fmt.Sprint("the ids ", stringsAt(list, "id"))}
	}
	slices.Reverse(list)
	return list, nil
}

// assertNotificationKinds checks the kinds of an agent's notifications, in order.
func assertNotificationKinds(ctx context.Context, w *caseState, a []string) error {
	id, err := w.conversationID(a[1])
	if err != nil {
		return err
	}
	list, err := listNotifications(ctx, w, a[0])
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(n jsonObject) bool { return n.stringAt("conversation") != id })
	return expectList(splitNames(a[2]), stringsAt(list, "kind"))
}

// assertNotificationCount counts the notifications of one kind that belong to this case. A supervisor is also
// notified about other teams that have no supervisor.
func assertNotificationCount(ctx context.Context, w *caseState, a []string) error {
	list, err := listNotifications(ctx, w, a[0])
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(n jsonObject) bool {
		return n.stringAt("kind") != a[1] || w.idMapper.isForeignID(n.stringAt("team"))
	})
	return expectEqual(strconv.Itoa(parseNumber(a[2])), strconv.Itoa(len(list)))
}

func assertUnreadCount(ctx context.Context, w *caseState, a []string) error {
	c, err := w.getConversation(ctx, a[0])
	if err != nil {
		return err
	}
	want := a[1]
	if want == "no" {
		want = "0"
	}
	return expectEqual(want, c.stringAt("unread"))
}

// assertGreeting checks the first message due to a customer.
func assertGreeting(ctx context.Context, w *caseState, a []string) error {
	id, err := w.conversationID(a[0])
	if err != nil {
		return err
	}
	after, err := eventIDBeforeConversation(ctx, w, id)
	if err != nil {
		return err
	}
	return readEvents(ctx, w, after, url.Values{"conversation": {id}, "types": {"assignment.message_due"}}, func(e client.Event) (bool, error) {
		if !strings.Contains(string(e.JSON), a[1]) {
			return true, &mismatchError{a[1], string(e.JSON)}
		}
		return true, nil
	})
}

// assertPersonalDataErased checks that no personal data of an erased contact remains in a conversation or in
// its events, up to the one that closed it.
func assertPersonalDataErased(ctx context.Context, w *caseState, a []string) error {
	id, err := w.conversationID(a[1])
	if err != nil {
		return err
	}
	conversation, contact := "/v1/conversations/"+url.PathEscape(id), w.resourcePath("contacts", a[0])
	secrets := append([]string{w.contactAddress(a[0])}, splitNames(a[2])...)
	for _, path := range []string{contact, contact + "/revisions", conversation, conversation + "/decisions"} {
		text, err := getBodyText(ctx, w, path)
		if err != nil {
			return err
		}
		if err := expectNoSecrets(path, text, secrets); err != nil {
			return err
		}
	}
	after, err := eventIDBeforeConversation(ctx, w, id)
	if err != nil {
		return err
	}
	return readEvents(ctx, w, after, url.Values{"conversation": {id}}, func(e client.Event) (bool, error) {
		return e.Type == "conversation.closed", expectNoSecrets("the event "+e.ID, string(e.JSON), secrets)
	})
}

// getBodyText returns the body of a GET response as text.
func getBodyText(ctx context.Context, w *caseState, path string) (string, error) {
	body, err := w.get(ctx, path)
	return fmt.Sprint(map[string]any(body)), err
}

func expectNoSecrets(where, text string, secrets []string) error {
	for _, secret := range secrets {
		if strings.Contains(text, secret) {
			return &mismatchError{"no " + secret + " in " + where, text}
		}
	}
	return nil
}

// eventIDBeforeConversation returns the event id after which a conversation's events begin.
func eventIDBeforeConversation(ctx context.Context, w *caseState, conversation string) (string, error) {
	list, err := w.decisionsOf(ctx, conversation)
	if err != nil || len(list) == 0 {
		return "0", err
	}
	entry, _, _ := strings.Cut(list[0].stringAt("id"), ".")
	if index, err := strconv.ParseUint(entry, 10, 64); err == nil && index > 1 {
		return strconv.FormatUint(index-1, 10) + ".0", nil
	}
	return "0", nil
}

// readEvents passes events to show until show returns true. It fails if that does not happen
// within eventTimeout.
func readEvents(ctx context.Context, w *caseState, after string, filter url.Values, show func(client.Event) (last bool, err error)) error {
	ctx, cancel := context.WithTimeout(ctx, eventTimeout)
	defer cancel()
	var mismatch error = &mismatchError{"an event with " + filter.Encode(), "none within " + eventTimeout.String()}
	c, err := w.clusterClient.clientFor(runnerActor)
	if err != nil {
		return err
	}
	for e, err := range c.Events(ctx, after, client.Only(filter)) {
		if ctx.Err() != nil {
			break
		}
		if err != nil {
			return fmt.Errorf("follow the events: %w", err)
		}
		if last, err := show(e); last || err != nil {
			return err
		}
	}
	return mismatch
}
