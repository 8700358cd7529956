package rulelint

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func TestMessagesThatNoConnectorSends(t *testing.T) {
	l := newFixture(t)
	env := Environment{CannotSend: func(c store.Connector) string { return c.Setting("obstacle") }}
	want := func(inbox, detail string) {
		t.Helper()
		rule := parseBody(t, onOpenedRule(`{"send_assignment_message":{"template":"Hello"}}`))
		rule.On.Inbox = store.InboxID(inbox)
		got := ""
		for _, f := range CheckRule(l.state, "new", rule, env) {
			if f.Code == MessageNotSent && f.Severity == Warning && f.Pointer == "/steps/0/send_assignment_message" {
				got = f.Detail
			}
		}
		if !strings.Contains(got, detail) || detail == "" && got != "" {
			t.Errorf("inbox %q: the finding is %q, want %q", inbox, got, detail)
		}
	}
	want("", "connect a channel or a help desk")
	l.apply(fsm.PutConnector{ID: "meta", Name: "Meta", Kind: "whatsapp", Inbox: "wa"})
	l.apply(fsm.PutConnector{ID: "post", Name: "Post", Kind: "email", Inbox: "mail", Settings: map[string]string{"obstacle": "cannot send"}})
	want("wa", "")
	want("vault", "connect a channel or a help desk")
	want("mail", "connector post of inbox mail cannot send")
	want("", "connector post of inbox mail cannot send")
	l.apply(fsm.PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "mail", Opens: new(false)})
	want("", "")

	l.apply(fsm.PutConnector{ID: "meta", Name: "Meta", Kind: "whatsapp", Inbox: "wa", MappedInboxes: []store.InboxID{"vault"}})
	want("vault", "")
	want("wa", "connect a channel or a help desk")
	l.apply(fsm.PutConnector{ID: "post", Name: "Post", Kind: "email", Inbox: "mail", MappedInboxes: []store.InboxID{"mail", "wa"}, Settings: map[string]string{"obstacle": "cannot send"}})
	want("mail", "")
	want("wa", "connector post of inbox wa cannot send")
	l.apply(fsm.PutConnector{ID: "desk", Name: "Desk", Kind: "chatwoot", Inbox: "mail", MappedInboxes: []store.InboxID{"wa"}, Opens: new(false)})
	want("wa", "")
	want("", "connector post of inbox mail cannot send")
}
