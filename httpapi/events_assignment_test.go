package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// newSecuredAPIWithIntegrationTokens returns a cluster with access control, a team of two, a contact, and the
// tokens integration and scoped. Admins can allow public hosts.
func newSecuredAPIWithIntegrationTokens(t *testing.T) securedAPI {
	t.Helper()
	g := newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		m.state.FeatureLevel = store.MaxFeatureLevel
		h, err := New(Options{Cluster: m, Trust: Trust{Keys: newTestKeys(t), AdminHosts: func(*store.State) bool { return true }}})
		if err != nil {
			t.Fatal(err)
		}
		return h
	})
	for _, id := range []string{"ana", "ben"} {
		g.mustRequest(t, "admin", "PUT", "/v1/agents/"+id, `{"name":"Agent `+id+`","email":"`+id+`@example.com"}`)
		g.mustRequest(t, "admin", "PUT", "/v1/agents/"+id+"/presence", `{"status":"available"}`)
	}
	g.mustRequest(t, "admin", "PUT", "/v1/teams/sales", `{"name":"Sales","members":[{"agent":"ana"},{"agent":"ben"}]}`)
	g.mustRequest(t, "admin", "PUT", "/v1/inboxes/sms", `{"name":"SMS","assignment":{"mode":"rotation","team":"sales"}}`)
	g.mustRequest(t, "admin", "PUT", "/v1/contacts/kim", `{"name":"Kim Park","addresses":["kim@example.com"]}`)
	g.secrets["integration"] = g.secretOf(t, g.mustRequest(t, "admin", "PUT", "/v1/tokens/flows", `{"name":"X","role":"integration"}`))
	g.secrets["scoped"] = g.secretOf(t, g.mustRequest(t, "admin", "PUT", "/v1/tokens/scoped", `{"name":"X","role":"admin","inboxes":["sms"]}`))
	return g
}

func TestAssignmentSubscription(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	after := g.newestEventID()
	g.mustRequest(t, "integration", "POST", "/v1/conversations", `{"id":"c1","inbox":"sms","contact":"kim"}`)
	g.mustRequest(t, "integration", "PUT", "/v1/conversations/c1/tags/vip", "")
	g.mustRequest(t, "integration", "PUT", "/v1/conversations/c1/assignee", `{"agent":"ben"}`)
	g.mustRequest(t, "integration", "DELETE", "/v1/conversations/c1/assignee", "")
	last, url := g.newestEventID(), startEventServer(t, g.fakeCluster, EventOptions{}).URL+"/v1/events?after="+after
	read := func(query string) (lines []string) {
		for _, b := range onlyEvents(openStream(t, url+query, rest.SecretHeader, "Bearer "+g.secrets["integration"]).readUntil(last)) {
			var e struct {
				Data struct{ Assignment json.RawMessage }
			}
			if err := json.Unmarshal([]byte(b.data), &e); err != nil {
				t.Fatal(err)
			}
			lines = append(lines, b.event+" "+string(e.Data.Assignment))
		}
		return lines
	}
	const subject = `assignment.changed {"conversation":"c1","contact":"kim","inbox":"sms","team":"sales",`
	const noDetails = `,"assignee_name":null,"assignee_email":null,"contact_name":null,"contact_address":null}`
	want := subject + `"assignee":"ana","previous_assignee":null,"reason":"Assigned to ana by the rotation of team sales.","event":"conversation.opened"` + noDetails +
		subject + `"assignee":"ben","previous_assignee":"ana","reason":"Assigned to ben manually by system:flows.","event":"conversation.assigned"` + noDetails +
		subject + `"assignee":null,"previous_assignee":"ben","reason":"Unassigned from ben by system:flows.","event":"conversation.unassigned"` + noDetails
	if got := strings.Join(read("&types=assignment.changed"), ""); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if got := read("&types=assignment.changed,conversation.opened"); len(got) != 3 || !strings.HasPrefix(got[0], `conversation.opened {"conversation"`) {
		t.Errorf("with the event's own type: %q", got)
	}
	if got := strings.Join(read(""), ""); strings.Contains(got, "{") || strings.Contains(got, "assignment.changed") {
		t.Errorf("other subscriptions have changed: %s", got)
	}

	const detailed = "&types=assignment.changed&include_details=true"
	if got := read(detailed)[0]; !strings.HasSuffix(got, `"assignee_name":"Agent ana","assignee_email":"ana@example.com","contact_name":"Kim Park","contact_address":"kim@example.com"}`) {
		t.Errorf("with details: %s", got)
	}
	if r := g.request("scoped", "HEAD", "/v1/events?after=0"+detailed, ""); r.status != http.StatusForbidden {
		t.Errorf("details without contacts.read: %d", r.status)
	}
	if r := g.request("integration", "POST", "/v1/contacts/kim/erase", ""); r.status != http.StatusForbidden {
		t.Errorf("an integration erases: %d %s", r.status, r.body)
	}
	g.mustRequest(t, "admin", "POST", "/v1/contacts/kim/erase", "")
	if got := read(detailed)[0]; !strings.HasSuffix(got, `"contact_name":null,"contact_address":null}`) {
		t.Errorf("after the erasure: %s", got)
	}
}

func TestTeamFilterFollowsATransferOut(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	g.mustRequest(t, "admin", "PUT", "/v1/contacts/lee", `{"name":"Lee"}`)
	g.mustRequest(t, "admin", "PUT", "/v1/teams/care", `{"name":"Care","members":[{"agent":"ben"}]}`)
	g.secrets["sales"] = g.secretOf(t, g.mustRequest(t, "admin", "PUT", "/v1/tokens/sales", `{"name":"X","role":"admin","teams":["sales"]}`))
	g.mustRequest(t, "admin", "POST", "/v1/conversations", `{"id":"c1","inbox":"sms","contact":"kim"}`)
	after := g.newestEventID()
	g.mustRequest(t, "admin", "PUT", "/v1/conversations/c1/team", `{"team":"care"}`)
	g.mustRequest(t, "admin", "POST", "/v1/conversations", `{"id":"c2","inbox":"sms","contact":"lee"}`) // every filter matches it, which ends the stream
	last, url := g.newestEventID(), startEventServer(t, g.fakeCluster, EventOptions{}).URL+"/v1/events?team=sales&after="+after
	for i, c := range []struct {
		role, types string
		want        int
	}{{"admin", "assignment.changed", 2}, {"sales", "assignment.changed", 1}, {"admin", "conversation.opened,conversation.transferred", 1}} {
		history := onlyEvents(openStream(t, url+"&types="+c.types, rest.SecretHeader, "Bearer "+g.secrets[c.role]).readUntil(last))
		if len(history) != c.want || c.want == 2 && !strings.Contains(history[0].data, `"team":"care","assignee":"ben","previous_assignee":"ana"`) {
			t.Errorf("the stream of %s for %s: %v", c.role, c.types, history)
		}
		id := fmt.Sprint("hook", i)
		g.mustRequest(t, c.role, "PUT", "/v1/webhooks/"+id, `{"name":"X","url":"https://crm.example.com/","off":true,"team":"sales","types":["`+strings.ReplaceAll(c.types, ",", `","`)+`"]}`)
		v := g.fakeCluster.View(0)
		row, _ := v.Webhooks.ByID(store.WebhookID(id))
		from, _ := events.ParsePosition(after)
		wanted := 0
		for rec := range v.Records.From(events.NextRecordID(from)) {
			if row.SubscribesTo(&rec) {
				wanted++
			}
		}
		if wanted != c.want {
			t.Errorf("the webhook of %s for %s wants %d events, not %d", c.role, c.types, wanted, c.want)
		}
	}
}

// TestWebhookOptionsAndHosts sends its requests in order. No sender runs, so no webhook is called.
func TestWebhookOptionsAndHosts(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	const hook, hosts = "/v1/webhooks/crm", "/v1/cluster/hosts"
	const base = `{"name":"CRM","url":"https://crm.example.com/a","inbox":"sms",`
	for _, c := range []struct {
		role, method, path, body string
		status                   int
		says                     string
	}{
		{"admin", "PUT", hook, base + `"types":[]}`, 400, "rondo cluster hosts --allow crm.example.com"},
		{"scoped", "PUT", hosts, `{"allowed":["crm.example.com"]}`, 403, "access.write"},
		{"admin", "PUT", hosts, `{"allowed":["10.0.0.7:8080"]}`, 400, "not a public host"},
		{"admin", "PUT", hosts, `{"allowed":["https://crm.example.com"]}`, 400, `"/allowed/0"`},
		{"admin", "PUT", hosts, `{"allowed":["crm.example.com"]}`, 201, `"enabled":true`},
		{"admin", "PUT", hook, base + `"types":["conversation.assigned"]}`, 201, "subscribe to assignment.changed"},
		{"admin", "GET", hook, "", 200, `"content_type":"application/cloudevents+json"`},
		{"admin", "PUT", hook, base + `"include_details":true}`, 400, `"/include_details"`},
		{"scoped", "PUT", hook, base + `"types":["assignment.changed"],"include_details":true}`, 403, "contacts.read"},
		{"admin", "PUT", hook, base + `"types":["assignment.changed"],"include_details":true}`, 200, `"code":"misses_leads"`},
		{"admin", "GET", hook, "", 200, `"warnings":[]`},
		{"admin", "PUT", hook, base + `"types":["assignment.change"]}`, 400, "did you mean assignment.changed?"},
		{"admin", "PATCH", hook, `{"types":["assignment.change"]}`, 400, "did you mean assignment.changed?"},
		{"admin", "GET", "/v1/events?types=assignment.change", "", 400, "did you mean assignment.changed?"},
		{"scoped", "PATCH", hook, `{"url":"https://crm.example.com/b"}`, 403, "contacts.read"},
		{"admin", "PATCH", hook, `{"content_type":"text/plain"}`, 400, `"/content_type"`},
		{"admin", "PATCH", hook, `{"header_name":"Webhook-Id","header_value":"x"}`, 400, "sets this header itself"},
		{"admin", "PATCH", hook, `{"header_name":"X Key","header_value":"x"}`, 400, `"/header_name"`},
		{"admin", "PATCH", hook, `{"header_name":"` + strings.Repeat("x", 65) + `","header_value":"x"}`, 400, "at most 64"},
		{"admin", "PATCH", hook, `{"header_name":"X-Key","header_value":"a\nb"}`, 400, `"/header_value"`},
		{"admin", "PATCH", hook, `{"header_name":"X-Key","header_value":"` + strings.Repeat("x", 513) + `"}`, 400, "at most 512"},
		{"admin", "PATCH", hook, `{"header_name":"X-Key"}`, 400, `"/header_value"`},
		{"admin", "PATCH", hook, `{"header_name":"` + strings.Repeat("x", 64) + `","header_value":"` + strings.Repeat("x", 512) + `"}`, 200, `"header_name":"xx`},
		{"admin", "PATCH", hook, `{"header_name":"X-Key","header_value":"sesame"}`, 200, `"header_name":"X-Key"`},
		{"admin", "PATCH", hook, `{"content_type":"application/json"}`, 200, `"content_type":"application/json","include_details":true,"header_name":"X-Key"`},
		{"admin", "PATCH", hook, `{"url":"https://crm.example.com/b"}`, 400, "required for a new header or URL"},
		{"admin", "PUT", hosts, `{}`, 200, `"allowed":[]`},
		{"admin", "GET", hook, "", 200, "host_not_allowed"},
	} {
		if r := g.request(c.role, c.method, c.path, c.body); r.status != c.status || !strings.Contains(r.body, c.says) || strings.Contains(r.body, "sesame") {
			t.Errorf("%s %s %.120s as %s: %d %s", c.method, c.path, c.body, c.role, r.status, r.body)
		}
	}
}

func TestHostsNeedTheOperatorsConsent(t *testing.T) {
	r := doRequest(newHandler(t, newClusterAtLatestLevel(t)), "PUT", "/v1/cluster/hosts", `{"allowed":["crm.example.com"]}`)
	if r.status != http.StatusBadRequest || !strings.Contains(r.body, "admin_hosts") {
		t.Errorf("%d %s", r.status, r.body)
	}
}
