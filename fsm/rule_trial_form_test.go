package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestFormRuleDryRun: a form is about its contact and what is open of it, in the
// inbox by which it comes, as when it is submitted: not about a conversation that the
// contact would open there.
func TestFormRuleDryRun(t *testing.T) {
	l := newRuleHarness(t)
	l.mustApply(PutInbox{ID: "web", Name: "Web"}, PutContact{ID: "q", Name: "Q"})
	web, _ := l.state.Inboxes.ByID("web")
	p, _ := l.state.Contacts.ByID("p")
	q, _ := l.state.Contacts.ByID("q")
	in := func(inbox store.InboxID, field, value string) store.RuleBody {
		return store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted, Inbox: inbox}, When: &store.Condition{Field: field, Op: store.OpIs, Value: value}}
	}
	for name, test := range map[string]struct {
		body    store.RuleBody
		q       RuleTrial
		pointer string
	}{
		"its own":      {in("web", "form", "f"), RuleTrial{Contact: p.Handle, Inbox: web.Handle, Form: "f"}, ""},
		"another":      {in("i", "form", "f"), RuleTrial{Contact: p.Handle, Inbox: web.Handle, Form: "f"}, "/on/inbox"},
		"by none":      {in("i", "form", "f"), RuleTrial{Contact: p.Handle, Form: "f"}, "/on/inbox"},
		"what is open": {in("web", "conversation.inbox", "i"), RuleTrial{Contact: p.Handle, Inbox: web.Handle}, ""},
		"nothing open": {in("web", "conversation.inbox", "web"), RuleTrial{Contact: q.Handle, Inbox: web.Handle}, "/when"},
		"of it":        {in("i", "conversation.inbox", "i"), RuleTrial{Conversation: l.conversation("c").Handle}, ""},
	} {
		if got := TryRule(test.body, l.state, test.q); got.Pointer != test.pointer || got.Answers != (test.pointer == "") {
			t.Errorf("%s: %+v, want %q", name, got, test.pointer)
		}
	}
}
