package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// newConnectorFixtureAtMaxFeatureLevel returns a cluster at the feature level that has tickets and mappings.
func newConnectorFixtureAtMaxFeatureLevel(t *testing.T) connectorFixture {
	t.Helper()
	p := newConnectorFixture(t)
	p.state.FeatureLevel = store.MaxFeatureLevel
	return p
}

// listPlacements lists the conversations as their inbox, status and one attribute.
func (p connectorFixture) listPlacements(attribute string) string {
	var list []string
	v := p.View(0)
	for row := range v.Conversations.All() {
		inbox, _ := v.Inboxes.Get(row.Inbox)
		at := slices.IndexFunc(row.Attributes, func(a store.Attribute) bool { return a.Name == attribute })
		list = append(list, fmt.Sprint(inbox.ID, " ", row.Status, " ", row.Attributes[max(at, 0):at+1]))
	}
	slices.Sort(list)
	return strings.Join(list, ", ")
}

func (p connectorFixture) mapInboxes(kind, mapping string) (status int, body string) {
	r := doRequest(p, "PATCH", "/v1/connectors/"+kind, fmt.Sprintf(`{"settings":{"only_inboxes":%q}}`, mapping))
	return r.status, r.body
}

func TestNumbersAreMapped(t *testing.T) {
	p := newConnectorFixtureAtMaxFeatureLevel(t)
	p.mustPut(t, "/v1/inboxes/sales", `{"name":"Sales"}`)
	p.putConnector(t, "twilio", "")
	for _, invalid := range []string{"sales", "+15550100=missing"} {
		if status, body := p.mapInboxes("twilio", invalid); status < 400 || !strings.Contains(body, "/settings/only_inboxes") {
			t.Errorf("%q: %d %s", invalid, status, body)
		}
	}
	if status, body := p.mapInboxes("twilio", "+15550100=sales, +15550101"); status != http.StatusOK {
		t.Fatal(body)
	}
	for n := range 3 {
		p.wantDeliveryStatus(t, "twilio", fmt.Sprintf("MessageSid=SM%d&From=%%2B15550111&To=%%2B1555010%[1]d", n), http.StatusOK)
	}
	if got, want := p.listPlacements("provider_number"), "sales open [{provider_number +15550100}], support open [{provider_number +15550101}]"; got != want {
		t.Errorf("conversations: %s, want %s", got, want)
	}
}

// TestTicketsFollowTheirGroup uses webhooks alone, as a connector without API access does.
func TestTicketsFollowTheirGroup(t *testing.T) {
	p := newConnectorFixtureAtMaxFeatureLevel(t)
	p.mustPut(t, "/v1/inboxes/sales", `{"name":"Sales"}`)
	p.putConnector(t, "zendesk", "")
	p.mapInboxes("zendesk", "1, group:2=sales")
	for n, step := range []struct{ event, group, want string }{
		{"created", "3", ""},
		{"group_assignment_changed", "1", "support open [{provider_group 1}]"},
		{"group_assignment_changed", "2", "sales open [{provider_group 2}], support closed [{provider_group 1}]"},
		{"group_assignment_changed", "3", "sales closed [{provider_group 3}], support closed [{provider_group 1}]"},
	} {
		p.wantDeliveryStatus(t, "zendesk", fmt.Sprintf(`{"type":"zen:event-type:ticket.%s","id":"e%d","detail":{"id":"5","requester_id":"70","status":"NEW","group_id":%q}}`, step.event, n, step.group), http.StatusOK)
		if got := p.listPlacements("provider_group"); got != step.want {
			t.Errorf("in group %s: %s, want %s", step.group, got, step.want)
		}
	}
}

func TestRepeatedDeliveryAfterErasure(t *testing.T) {
	for kind, sample := range map[string]string{"email": "email-first.eml", "chatwoot": "chatwoot-incoming.json"} {
		p := newConnectorFixtureAtMaxFeatureLevel(t)
		p.putConnector(t, kind, "")
		p.wantDeliveryStatus(t, kind, deliverySample(t, sample), http.StatusOK)
		for contact := range p.View(0).Contacts.All() {
			doRequest(p, "POST", "/v1/contacts/"+string(contact.ID)+"/erase", `{}`)
		}
		p.wantDeliveryStatus(t, kind, deliverySample(t, sample), http.StatusOK)
		if v := p.View(0); v.Links.Len() != 0 || v.Contacts.Len() != 1 {
			t.Errorf("%s: %d links and %d contacts, want none and the erased one", kind, v.Links.Len(), v.Contacts.Len())
		}
	}
}

// TestMappingWithScopedToken checks that a token for inbox a can neither map a source to inbox
// b, nor see or change a connector that does.
func TestMappingWithScopedToken(t *testing.T) {
	const path = " /v1/connectors/connector-a"
	mapping := func(entries string) string {
		return fmt.Sprintf(`PATCH%s {"settings":{"only_inboxes":%q}}`, path, entries)
	}
	c := newAccessFixture(t)
	for _, by := range []string{"admin-of-inbox", "admin-of-team"} {
		c.reset()
		c.mustSend(by, mapping("+15550100, +15550101=box-a"), "GET"+path+"/sources")
		created := `PUT /v1/connectors/new {"name":"N","kind":"zendesk","inbox":"box-a","settings":{"only_inboxes":"1=box-b"}}`
		for _, request := range []string{mapping("+15550100=box-b"), mapping("+15550100, *=box-b"), created} {
			if r := c.send(by, request); r.status != http.StatusForbidden {
				t.Errorf("%s as %s: %d %s", request, by, r.status, r.body)
			}
		}
		c.mustSend("admin", mapping("+15550100, +15550101=box-b"))
		for _, request := range []string{mapping("+15550100"), "GET" + path, "GET" + path + "/sources", "GET" + path + "/revisions", "POST" + path + "/test {}", "DELETE" + path} {
			if r := c.send(by, request); r.status != http.StatusForbidden && r.status != http.StatusNotFound {
				t.Errorf("%s as %s, once it maps to inbox b: %d %s", request, by, r.status, r.body)
			}
		}
		if list := c.mustSend(by, "GET /v1/connectors"); strings.Contains(list.body, "connector-a") {
			t.Errorf("%s lists %s", by, list.body)
		}
	}
}

func TestConnectorTestReportsDeletedInbox(t *testing.T) {
	p := newConnectorFixtureWithTeam(t)
	p.state.FeatureLevel = store.MaxFeatureLevel
	p.mustPut(t, "/v1/inboxes/sales", `{"name":"Sales"}`)
	p.putConnector(t, "chatwoot", "")
	p.mapInboxes("chatwoot", "1, 2=sales")
	p.wantDeliveryStatus(t, "chatwoot", `{"event":"message_created","id":1,"message_type":"incoming","account":{"id":1},"inbox":{"id":1},
		"conversation":{"id":1,"status":"open","meta":{"sender":{"id":1}}}}`, http.StatusOK)
	if view, missing := p.testConnector(t, "chatwoot", ""); view.Preview == nil || len(missing) > 0 {
		t.Errorf("beside the real conversation 1, the sample opens none: %q, %+v", missing, view)
	}
	p.deleteUsedInbox(t, "sales")
	if _, missing := p.testConnector(t, "chatwoot", ""); !slices.Equal(missing, []string{"not_set_up only_inboxes"}) {
		t.Errorf("without the inbox, missing is %q", missing)
	}
}

func TestTwilioLearnsOnlyTheNumbersThatItTakes(t *testing.T) {
	p := newConnectorFixture(t)
	p.state.FeatureLevel = store.MaxFeatureLevel
	p.putConnector(t, "twilio", "")
	p.mapInboxes("twilio", "+15550100, +12025550100")
	for n, fields := range []string{
		"AccountSid=AC1&To=%2B15550100", "AccountSid=AC1&To=whatsapp:%2B15550100", "AccountSid=AC1&To=%2B15550199",
		"AccountSid=ACsample&To=%2B12025550100",
	} {
		scheme := map[bool]string{true: "whatsapp:"}[strings.Contains(fields, "whatsapp")]
		p.wantDeliveryStatus(t, "twilio", fmt.Sprintf("MessageSid=SM%d&From=%s%%2B15550111&%s", n, scheme, fields), http.StatusOK)
	}
	c, _ := p.View(0).Connectors.ByID("twilio")
	if got, want := fmt.Sprint(*c.Learned), "{AC1 [+15550100 whatsapp:+15550100]}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
