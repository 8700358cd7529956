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

// toldRules are the steps for notifications, and for data left after a contact is erased.
var toldRules = []rule{
	{pattern: `{name} mutes the notification {word}`, run: mute},
	{pattern: `{name} mutes all notifications`, run: muteAll},

	{looks: true, pattern: `{name} was notified about {conv}: {list}`, run: toldAbout},
	{looks: true, pattern: `{name} was notified of {word} {n} times? in all`, run: toldTimes},
	{looks: true, pattern: `{conv} has (no|\d+) unread messages?`, run: unread},
	{looks: true, pattern: `the customer of {conv} was to be told "(.+)"`, run: greeted},
	{looks: true, pattern: `nothing of contact {name} is left in the history of {conv}: neither the address nor {list}`, run: nothingLeft},
}

// notificationKinds lists every kind of notification, for muteAll.
var notificationKinds = []string{
	"assigned", "reassigned", "unassigned", "message_received", "followed_message", "waiting", "held", "offered", "escalated", "new_work",
}

func silence(ctx context.Context, w *world, name string, kinds ...string) error {
	choices := tree{}
	for _, kind := range kinds {
		choices[kind] = tree{"list": false, "stream": false, "webhook": false}
	}
	_, _, err := w.change(ctx, w.agentActor(name), http.MethodPut, w.path("agents", name)+"/preferences", tree{"notifications": choices})
	return err
}

func mute(ctx context.Context, w *world, a []string) error { return silence(ctx, w, a[0], a[1]) }

func muteAll(ctx context.Context, w *world, a []string) error {
	return silence(ctx, w, a[0], notificationKinds...)
}

// notificationsOf returns an agent's notifications, oldest first. A duplicate is an error.
func notificationsOf(ctx context.Context, w *world, name string) ([]tree, error) {
	list, err := w.all(ctx, w.path("agents", name)+"/notifications", nil)
	if err != nil {
		return nil, err
	}
	ids := texts(list, "id")
	slices.Sort(ids)
	if len(slices.Compact(ids)) != len(list) {
		return nil, &mismatch{"each notification once", fmt.Sprint("the ids ", texts(list, "id"))}
	}
	slices.Reverse(list)
	return list, nil
}

// toldAbout checks the kinds of an agent's notifications, in order.
func toldAbout(ctx context.Context, w *world, a []string) error {
	id, err := w.conversation(a[1])
	if err != nil {
		return err
	}
	list, err := notificationsOf(ctx, w, a[0])
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(n tree) bool { return n.text("conversation") != id })
	return expectList(names(a[2]), texts(list, "kind"))
}

// toldTimes counts the notifications of one kind that belong to this case. A supervisor is also
// notified about other teams that have no supervisor.
func toldTimes(ctx context.Context, w *world, a []string) error {
	list, err := notificationsOf(ctx, w, a[0])
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(n tree) bool { return n.text("kind") != a[1] || ofOthers(&w.naming, n.text("team")) })
	return expect(strconv.Itoa(number(a[2])), strconv.Itoa(len(list)))
}

func unread(ctx context.Context, w *world, a []string) error {
	c, err := w.read(ctx, a[0])
	if err != nil {
		return err
	}
	want := a[1]
	if want == "no" {
		want = "0"
	}
	return expect(want, c.text("unread"))
}

// greeted checks the first message due to a customer.
func greeted(ctx context.Context, w *world, a []string) error {
	id, err := w.conversation(a[0])
	if err != nil {
		return err
	}
	after, err := standsBehind(ctx, w, id)
	if err != nil {
		return err
	}
	return readEvents(ctx, w, after, url.Values{"conversation": {id}, "types": {"assignment.message_due"}}, func(e client.Event) (bool, error) {
		if !strings.Contains(string(e.JSON), a[1]) {
			return true, &mismatch{a[1], string(e.JSON)}
		}
		return true, nil
	})
}

// nothingLeft checks that no personal data of an erased contact remains in a conversation or in
// its events, up to the one that closed it.
func nothingLeft(ctx context.Context, w *world, a []string) error {
	id, err := w.conversation(a[1])
	if err != nil {
		return err
	}
	conversation, contact := "/v1/conversations/"+url.PathEscape(id), w.path("contacts", a[0])
	secrets := append([]string{w.address(a[0])}, names(a[2])...)
	for _, path := range []string{contact, contact + "/revisions", conversation, conversation + "/decisions"} {
		text, err := textOf(ctx, w, path)
		if err != nil {
			return err
		}
		if err := without(path, text, secrets); err != nil {
			return err
		}
	}
	after, err := standsBehind(ctx, w, id)
	if err != nil {
		return err
	}
	return readEvents(ctx, w, after, url.Values{"conversation": {id}}, func(e client.Event) (bool, error) {
		return e.Type == "conversation.closed", without("the event "+e.ID, string(e.JSON), secrets)
	})
}

// textOf returns the body of a GET response as text.
func textOf(ctx context.Context, w *world, path string) (string, error) {
	body, err := w.get(ctx, path)
	return fmt.Sprint(map[string]any(body)), err
}

func without(where, text string, secrets []string) error {
	for _, secret := range secrets {
		if strings.Contains(text, secret) {
			return &mismatch{"no " + secret + " in " + where, text}
		}
	}
	return nil
}

// standsBehind returns the event id after which a conversation's events begin.
func standsBehind(ctx context.Context, w *world, conversation string) (string, error) {
	list, err := w.decisionsOf(ctx, conversation)
	if err != nil || len(list) == 0 {
		return "0", err
	}
	entry, _, _ := strings.Cut(list[0].text("id"), ".")
	if index, err := strconv.ParseUint(entry, 10, 64); err == nil && index > 1 {
		return strconv.FormatUint(index-1, 10) + ".0", nil
	}
	return "0", nil
}

// readEvents passes events to show until show returns true. It fails if that does not happen
// within eventTimeout.
func readEvents(ctx context.Context, w *world, after string, filter url.Values, show func(client.Event) (last bool, err error)) error {
	ctx, cancel := context.WithTimeout(ctx, eventTimeout)
	defer cancel()
	var wrong error = &mismatch{"an event with " + filter.Encode(), "none within " + eventTimeout.String()}
	c, err := w.calls.as(runner)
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
	return wrong
}
