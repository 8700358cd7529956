package httpapi

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

// newTeamed is a cluster whose inbox support is shared out among a team with chris.
func newTeamed(t *testing.T) providing {
	t.Helper()
	p := newProviding(t)
	p.must(t, "/v1/teams/help", `{"name":"Help","members":[{"agent":"chris"}]}`)
	p.must(t, "/v1/inboxes/support", `{"name":"Support","assignment":{"mode":"rotation","team":"help"}}`)
	p.must(t, "/v1/agents/chris/presence", `{"status":"available"}`)
	return p
}

// A triedConnector is what the tests read of an answer.
type triedConnector struct {
	Missing     []missingView
	Events      []toldView
	Explanation string
	Preview     *struct {
		Conversation struct{ Assignee *string }
	}
}

// try tries a connector, and says what is missing by code and name.
func (p providing) try(t *testing.T, connector, sample string) (view triedConnector, missing []string) {
	t.Helper()
	body, err := json.Marshal(connectorTrial{Sample: sample})
	if err != nil {
		t.Fatal(err)
	}
	r := do(p, "POST", "/v1/connectors/"+connector+"/test", string(body))
	if r.status != 200 {
		t.Fatalf("try %s: %d %s", connector, r.status, r.body)
	}
	if strings.Contains(r.body, deliverySecret) {
		t.Errorf("a secret is shown: %s", r.body)
	}
	if err := json.Unmarshal([]byte(r.body), &view); err != nil {
		t.Fatal(err)
	}
	for _, one := range view.Missing {
		missing = append(missing, strings.TrimSpace(one.Code+" "+one.Name))
	}
	return view, missing
}

// TestConnectorsAreTried: a sample of each provider goes the whole way, and nothing is left of it.
func TestConnectorsAreTried(t *testing.T) {
	for _, kind := range fsm.ConnectorKinds() {
		if store.NotifierChannel(kind) != 0 {
			continue // see TestNotifierSendsATestMessage
		}
		if kind == fsm.IMAPKind || kind == fsm.Microsoft365Kind {
			continue // see TestMailboxSetup
		}
		t.Run(kind, func(t *testing.T) {
			p := newTeamed(t)
			p.connect(t, kind, "")
			for range 2 {
				view, missing := p.try(t, kind, "")
				if len(missing) > 0 || view.Preview == nil || view.Preview.Conversation.Assignee == nil || *view.Preview.Conversation.Assignee != "chris" {
					t.Fatalf("missing %v, and %+v; chris should get it", missing, view)
				}
			}
			v := p.View(0)
			row, _ := v.Connectors.ByID(store.ConnectorID(kind))
			if v.Conversations.Len() != 0 || v.Contacts.Len() != 0 || row.News.EventMs != 0 {
				t.Errorf("something is left: %d conversations, %d contacts, %+v", v.Conversations.Len(), v.Contacts.Len(), row.News)
			}
		})
	}
}

// TestTrialsSayWhatIsMissing, each thing that keeps a customer from being answered.
func TestTrialsSayWhatIsMissing(t *testing.T) {
	p := newTeamed(t)
	p.must(t, "/v1/inboxes/plain", `{"name":"Plain"}`)
	p.must(t, "/v1/teams/empty", `{"name":"Empty"}`)
	p.must(t, "/v1/inboxes/empty", `{"name":"Empty","assignment":{"mode":"rotation","team":"empty"}}`)
	p.must(t, "/v1/connectors/mapped", `{"name":"X","kind":"generic","inbox":"support"}`)
	p.must(t, "/v1/connectors/meta", `{"name":"X","kind":"whatsapp","inbox":"plain","secrets":{"app_secret":"right-secret"}}`)
	p.must(t, "/v1/connectors/desk", `{"name":"X","kind":"chatwoot","inbox":"empty"}`)
	p.must(t, "/v1/connectors/macro", `{"name":"X","kind":"chatwoot","inbox":"support","secrets":{"token":"right-secret"}}`)
	for connector, want := range map[string][]string{
		"mapped": {"not_set_up mapping"},
		"meta":   {"no_secret verify_token", "nobody"},
		"desk":   {"no_secret webhook_secret", "nobody"},
		"macro":  nil,
	} {
		if view, missing := p.try(t, connector, ""); !slices.Equal(missing, want) {
			t.Errorf("%s: missing %q, want %q: %+v", connector, missing, want, view)
		}
	}
	if view, missing := p.try(t, "macro", "no JSON"); !slices.Equal(missing, []string{"unreadable"}) || view.Preview != nil {
		t.Errorf("what nobody can read: %+v", view)
	}
	if view, missing := p.try(t, "macro", `{"event":"message_created","message_type":"outgoing","id":1,"conversation":{"id":2}}`); missing != nil || view.Preview != nil || len(view.Events) != 1 || view.Events[0].Kind != "answer" {
		t.Errorf("an answer: %+v", view)
	}
	if view, missing := p.try(t, "macro", `{"event":"new_kind"}`); !slices.Equal(missing, []string{"not_understood"}) || view.Preview != nil {
		t.Errorf("news that nobody knows: %+v", view)
	}
	if r := do(p, "POST", "/v1/connectors/none/test", ""); r.status != 404 {
		t.Errorf("no connector: %d %s", r.status, r.body)
	}
}

// TestTrialOfLinks: a connector that only links opens nothing, and misses nothing.
func TestTrialOfLinks(t *testing.T) {
	p := newTeamed(t)
	p.connect(t, "zendesk", `,"opens":false`)
	view, missing := p.try(t, "zendesk", "")
	if missing != nil || view.Preview != nil || !strings.HasPrefix(view.Explanation, "No conversation would be opened. This connector only links") {
		t.Errorf("missing %q: %+v", missing, view)
	}
}

// TestTrialOnNodeWithoutKey: it says so, and who would get the message all the same.
func TestTrialOnNodeWithoutKey(t *testing.T) {
	p := newTeamed(t)
	p.connect(t, "telegram", "")
	keys, err := keyring.Read(filepath.Join(t.TempDir(), "secrets.key"))
	if err != nil {
		t.Fatal(err)
	}
	if p.Handler, err = New(Options{Cluster: p.machine, Version: "test", Trust: Trust{Keys: keys}}); err != nil {
		t.Fatal(err)
	}
	if view, missing := p.try(t, "telegram", ""); !slices.Equal(missing, []string{"no_key"}) || view.Preview == nil {
		t.Errorf("missing %q: %+v", missing, view)
	}
}
