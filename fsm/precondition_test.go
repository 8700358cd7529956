package fsm

import (
	"fmt"
	"reflect"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

var sampleRejection = store.Rejection{
	Reason: store.RevisionMismatch, Detail: "x", Fields: []store.FieldError{{Pointer: "/a", Code: "b", Detail: "c"}},
	Assignee: "uk", Decision: store.RecordID{Index: 7, N: 8}, Differs: []string{"inbox"}, Revision: 9,
}

func conditionalEntry() Entry {
	e := sampleEntry(CloseConversation{"c1"})
	e.Items[0].If = Precondition{MustHaveRevision, 77}
	return e
}

// parsePrecondition reads a precondition as transcripts write it.
func parsePrecondition(t *testing.T, word string) Precondition {
	switch word {
	case "*":
		return Precondition{Demand: MustExist}
	case "!":
		return Precondition{Demand: MustNotExist}
	}
	revision, err := strconv.ParseUint(word, 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return Precondition{MustHaveRevision, revision}
}

// TestPreconditionOnTheWire: an item without one is the bytes it always was, so
// old logs mean what they meant; one with it comes back as it was.
func TestPreconditionOnTheWire(t *testing.T) {
	want := conditionalEntry()
	got, err := DecodeEntry(EncodeEntry(want))
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v %v", got, err)
	}
	plain := sampleEntry(CloseConversation{"c1"})
	if a, b := len(EncodeEntry(plain)), len(EncodeEntry(want)); a >= b {
		t.Errorf("%d bytes without, %d with", a, b)
	}
}

// TestPreconditionIsPartOfTheRequest: a key is not used for another wish.
func TestPreconditionIsPartOfTheRequest(t *testing.T) {
	hash := func(p Precondition) store.KeyHash {
		it := NewItem(CloseConversation{"c1"}, "a", "", store.IdempotencyKey{Source: store.KeyClient, Scope: "a", Text: "k"})
		it.If = p
		return requestHash(it, CloseConversation{"c1"})
	}
	seen := map[store.KeyHash]Precondition{}
	for _, p := range []Precondition{{}, {MustHaveRevision, 1}, {MustHaveRevision, 2}, {Demand: MustExist}, {Demand: MustNotExist}} {
		if other, again := seen[hash(p)]; again {
			t.Errorf("%+v and %+v are one request", p, other)
		}
		seen[hash(p)] = p
	}
}

// TestCommandsWithoutPreconditionTarget: a command that may not have a precondition is one that is
// about nothing that is there already.
func TestCommandsWithoutPreconditionTarget(t *testing.T) {
	without := map[string]bool{
		"term.begin": true, "node.announce": true, "node.forget": true, "checkpoint.begin": true, "checkpoint.report": true,
		"conversation.open": true, "message.receive": true, "presence.renew": true, "decision.refund": true,
		"decision.undo":        true,
		"conversation.message": true, "run.answer": true, "form.submit": true, "run.end": true,
		"rules.order": true, "offer.accept": true, "offer.decline": true, "semantics.raise": true,
		"addresses.read": true, "changes.make": true, "access.start": true, "access.stop": true, "token.note": true,
		"session.try": true, "session.begin": true, "session.note": true, "password.set": true, "password.change": true, "agent.invite": true, "agent.sign_out": true, "agent.identity_unlink": true, "access.settings_put": true,
		"join_token.create": true, "join_token.revoke": true, "join_token.use": true,
		"outgoing.pause": true, "outgoing.resume": true, "connector.note": true, "conversation.link": true, "conversation.await": true,
		"webhook.resend": true, "webhook.drop": true, "webhook.test": true, "webhook.report": true,
		"mirror.look": true, "mirror.note": true, "help_desk.note": true, "connector.cursor_put": true,
		"help_desk.import": true, "help_desk.import_stop": true, "help_desk.import_note": true, "conversation.import": true,
		"ticket.follow": true, "ticket.message": true,
		"presence.follow": true, "agent.calendar_note": true, "retention.forget": true, "cluster.purge": true,
		"reply.claim": true, "node_settings.note": true,
		"connector.item_note": true, "connector.items_retry": true, "connector.items_dismiss": true, "connector.secret_rotate": true,
	}
	for _, c := range samples {
		name := kindOf(c).Name()
		if _, ok := c.(Targeted); ok == without[name] {
			t.Errorf("%s: target %v", name, ok)
		}
	}
}

// sendWithPrecondition sends one command alone, with a precondition of every sort, and
// once more under its key.
func (w *modelRun) sendWithPrecondition(t *rapid.T) {
	if due, ok := w.state.NextDue(); ok && due <= w.nowMs {
		return // a timer would come between the look and the item
	}
	s := w.draw(t)
	c, err := DecodeItem(s.item)
	if err != nil {
		t.Fatal(err)
	}
	targeted, ok := c.(Targeted)
	if !ok || s.item.Key[0] == byte(store.KeyMessage) {
		return
	}
	is := targeted.target(w.state)
	p := drawFrom(t, []Precondition{
		{MustHaveRevision, is.Revision}, {MustHaveRevision, is.Revision}, {MustHaveRevision, is.Revision + 1}, {MustHaveRevision, 1},
		{Demand: MustExist}, {Demand: MustNotExist},
	}, "condition")
	holds := p.Demand == MustExist && is.Exists || p.Demand == MustNotExist && !is.Exists ||
		p.Demand == MustHaveRevision && p.Revision == is.Revision && is.Revision != 0
	s.item.If, s.request = p, fmt.Sprint(s.request, p)
	carryOut := s.expect
	s.expect = func(d *model) string {
		if !holds && (is.Exists || is.Creates) {
			w.coverage["condition failed"]++
			return string(store.RevisionMismatch)
		}
		w.coverage["condition held"]++
		return carryOut(d)
	}
	w.apply(t, 0, []modelRequest{s})
	w.apply(t, 0, []modelRequest{s})
	w.sent = w.sent[:max(0, len(w.sent)-2)] // later its expectation would be another
}
