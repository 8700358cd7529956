package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// The fixture is a contact centre with the clients north and south. Every id, name, address and text of a client
// contains its name, which is the marker. The agent, group, team and contact called "shared" serve both.

// formModes are the ways in which an inbox's forms become leads.
var formModes = []string{"rules", "assign"}

// southCallers are the tokens of south's staff and programs, by id.
var southCallers = map[string]string{
	"south-agent":   `"agent":"south-agent"`,
	"south-boss":    `"agent":"south-boss"`,
	"south-auditor": `"role":"auditor","inboxes":["south-inbox","south-pool"]`,
	"south-admin":   `"role":"admin","inboxes":["south-inbox","south-pool"]`,
	"south-head":    `"role":"admin","teams":["south-team","south-experts"]`,
	"south-manager": `"role":"supervisor","teams":["south-team"]`,
}

const (
	clientRule = `{"name":"$","on":{"on":"tag_applied","tag":"slow","inbox":"$-inbox"},` +
		`"steps":[{"wait":{"seconds":3600}},{"assign":{"agent":"$-agent"}}]}`
	clientAccess = `"access":[{"group":"$-group"},{"agent":"$-boss"},{"agent":"$-bot"},{"agent":"shared"}]`
	clientInbox  = `{"name":"$","previews":true,"assignment":{"mode":"rotation","team":"$-team","hours":"$-hours","forms":"rules"},` +
		clientAccess + `}`
	clientSchedule  = `{"name":"$","zone":"UTC","weekly":[{"days":["mon"],"from":"09:00","to":"17:00"}]}`
	clientConnector = `{"name":"$","kind":"chatwoot","inbox":"$-inbox",` +
		`"settings":{"site":"https://$.example.com","account":"3","assignments":"compare"}}`
	clientWebhook = `{"name":"$","url":"https://$.example.com/hook","inbox":"$-inbox","off":true}`
)

var sharedSetUp = []string{
	`PUT /v1/agents/shared {"name":"Shared"}`,
	`PUT /v1/groups/shared {"name":"Shared","members":[{"agent":"shared"}]}`,
	`PUT /v1/teams/shared {"name":"Shared","members":[{"agent":"shared"}],"rotation":{"per":"inbox"}}`,
	`PUT /v1/contacts/shared {"name":"Shared","addresses":["shared@firm.example"]}`,
}

// clientSetUp configures the client $.
var clientSetUp = []string{
	`PUT /v1/agents/$-agent {"name":"$ agent","email":"agent@$.example"}`,
	`PUT /v1/agents/$-away {"name":"$ away"}`,
	`PUT /v1/agents/$-boss {"name":"$ boss","role":"supervisor"}`,
	`PUT /v1/agents/$-bot {"name":"$ bot","kind":"bot"}`,
	`PUT /v1/agents/$-agent/presence {"status":"available"}`,
	`PUT /v1/groups/$-group {"name":"$","members":[{"agent":"$-agent"},{"agent":"$-away"},{"agent":"shared"}]}`,
	`PUT /v1/schedules/$-hours ` + clientSchedule,
	`PUT /v1/teams/$-team {"name":"$","members":[{"agent":"$-agent"},{"agent":"$-away"},{"group":"shared"}],` +
		`"supervisors":[{"agent":"shared"}]}`,
	`PUT /v1/teams/$-experts {"name":"$","members":[{"agent":"$-away"}]}`,
	`PUT /v1/inboxes/$-inbox ` + clientInbox,
	`PUT /v1/inboxes/$-pool {"name":"$","assignment":{"mode":"rotation","team":"shared","forms":"rules"},` + clientAccess + `}`,
	`PUT /v1/rules/$-rule ` + clientRule,
	`POST /v1/rules/$-rule/publish`,
	`PUT /v1/rules/$-missed {"name":"$","on":{"on":"conversation_opened"},"when":{"field":"contact.tags","op":"has","value":"$"},` +
		`"steps":[{"assign":{"team":"$-team"}}]}`,
	`POST /v1/rules/$-missed/publish`,
	`PUT /v1/connectors/$-connector ` + clientConnector,
	`PUT /v1/webhooks/$-webhook ` + clientWebhook,
	`PUT /v1/views/$-view {"name":"$","team":"$-team","filter":"inbox=$-inbox"}`,
	`PUT /v1/accounts/$-account {"name":"$","domains":["$.example"],"owner":"$-boss"}`,
	`PUT /v1/contacts/$-customer {"name":"$","addresses":["$@firm.example"],"fields":{"note":"$"}}`,
	`PUT /v1/contacts/$-imported {"name":"$","addresses":["$-imported@firm.example"],"owner":"shared"}`,
	`PUT /v1/contacts/$-prospect {"name":"$"}`,
	`POST /v1/contacts/$-prospect/assign {"team":"$-experts"}`,
	`POST /v1/conversations {"id":"$-talk","inbox":"$-inbox","contact":"$-customer","attributes":{"subject":"$"}}`,
	`POST /v1/conversations {"id":"$-second","inbox":"$-inbox","contact":"shared"}`,
	`PUT /v1/tokens/$-boss {"name":"$","agent":"$-boss"}`,
}

// clientWork is what the supervisor of the client $ then does.
var clientWork = []string{
	`PUT /v1/agents/shared/presence {"status":"available"}`,
	`POST /v1/conversations {"id":"$-pooled","inbox":"$-pool","contact":"$-customer"}`,
	`PUT /v1/agents/shared/presence {"status":"away"}`,
	`PUT /v1/agents/shared/presence {"status":"away","from":"2026-12-01T00:00:00Z"}`,
	`POST /v1/conversations {"id":"$-queued","inbox":"$-pool","contact":"shared"}`,
	`POST /v1/inboxes/$-inbox/messages {"id":"$-message","from":{"address":"shared@firm.example"},"text":"$"}`,
	`PUT /v1/conversations/$-talk/tags/slow`,
	`PUT /v1/contacts/shared/tags/seen`,
	`DELETE /v1/contacts/shared/tags/seen`,
}

var formSetUp = map[string][]string{
	"assign": {`PATCH /v1/inboxes/$-inbox {"assignment":{"forms":"assign"}}`},
	"rules": {
		`PUT /v1/rules/$-forms {"name":"$","on":{"on":"form_submitted","inbox":"$-inbox"},` +
			`"steps":[{"assign":{"team":"$-team","keep_open":true}}]}`,
		`POST /v1/rules/$-forms/publish`,
	},
}

// newClientsFixture returns the contact centre. Its ids hold each client's lead and the lead's contact.
func newClientsFixture(t *testing.T, formMode string, isolated bool) *accessFixture {
	t.Helper()
	c := &accessFixture{t: t, ids: map[string]string{}}
	c.securedAPI = newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		m.nodes = []NodeStatus{{ID: "n1", Role: "voter", Leader: true, Reachable: true, NodeCondition: NodeCondition{Healthy: true}}}
		m.state.FeatureLevel = store.MaxFeatureLevel
		allowAll := func(string) bool { return true }
		return store.Must(New(Options{
			Cluster: m, Presets: singlePresetSource{}, Trust: Trust{Keys: newTestKeys(t)}, WebhookAllowed: allowAll, Importer: echoResponses,
		}))
	})
	c.mustSend("admin", fmt.Sprintf(`PUT /v1/access/settings {"restrict_supervisors":true,"isolate_inboxes":%t}`, isolated))
	c.mustSend("admin", sharedSetUp...)
	for _, client := range []string{"south", "north"} {
		c.secrets[client+"-boss"] = c.secretOf(t, c.mustSendFor(client, "admin", clientSetUp...))
		c.mustSendFor(client, "admin", formSetUp[formMode]...)
	}
	for id, token := range southCallers {
		if c.secrets[id] == "" {
			c.secrets[id] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/`+id+` {"name":"T",`+token+`}`))
		}
	}
	for _, client := range []string{"south", "north"} {
		c.mustSendFor(client, client+"-boss", clientWork...)
		inbox, _ := c.View(0).Inboxes.ByID(store.InboxID(client + "-inbox"))
		note := fsm.NoteSetAside{Connector: store.ConnectorID(client + "-connector"), Items: []store.SetAsideItem{{
			ID: client + "-item", Reason: store.AsideGeneratedMail, Inbox: inbox.Handle,
			Customer: []store.Sender{{Address: client + "-stranger@firm.example"}},
		}}}
		key := store.IdempotencyKey{Source: store.KeyGenerated, Text: client}
		if _, _, err := c.Propose(t.Context(), fsm.NewItem(note, "system:node", "", key)); err != nil { // tokens' uses are written meanwhile
			t.Fatal(err)
		}
		c.ids["lead"+client] = c.submitForm(client, client+"@forms.example")
		lead, _ := c.View(0).Conversations.ByID(store.ConversationID(c.ids["lead"+client]))
		c.ids["sender"+client] = string(c.View(0).ContactOf(lead).ID)
	}
	c.base = c.Copy()
	return c
}

// mustSendFor is mustSend with a client's name in place of each $.
func (c *accessFixture) mustSendFor(client, by string, requests ...string) (r testResponse) {
	c.t.Helper()
	for _, request := range requests {
		r = c.mustSend(by, strings.ReplaceAll(request, "$", client))
	}
	return r
}

// submitForm submits a client's form, and returns the id of the lead.
func (c *accessFixture) submitForm(client, address string) string {
	c.t.Helper()
	form := `{"form":"$-form","from":{"address":"` + address + `"},"fields":{"message":"$ answer","utm_source":"$"}}`
	return strings.TrimPrefix(leadPathOf(c.t, c.mustSendFor(client, "admin", "POST /v1/inboxes/$-inbox/forms "+form)), "/v1/conversations/")
}

// conversationsOfNorth describes north's conversations and leads, except the queued ones, which any
// shared agent who becomes available may receive.
func (c *accessFixture) conversationsOfNorth() (text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for row := range c.state.Conversations.All() {
		before, _ := c.base.Conversations.Get(row.Handle)
		inbox := c.state.Inboxes.IDOf(c.state.Conversations.OriginInboxOf(&row))
		switch {
		case !strings.HasPrefix(string(inbox), "north"):
		case before.Assignment.IsQueued():
			text += fmt.Sprintln(row.ID, row.Status)
		default:
			text += fmt.Sprintln(row.ID, row.Revision)
		}
	}
	return text
}

func (c *accessFixture) wantStatus(by, request string, status int) {
	c.t.Helper()
	if r := c.send(by, request); r.status != status {
		c.t.Errorf("%s as %s: want %d, got %d %.300s", request, by, status, r.status, r.body)
	}
}
