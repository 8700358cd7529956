package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// newSecuredAPIWithIntegrationTokens returns a cluster with access control, a team of two, a contact, and the
// tokens integration and scoped. Admins can allow public hosts.
func newSecuredAPIWithIntegrationTokens(t *testing.T) securedAPI {
	t.Helper()
	return newSecuredAPIWithKeys(t, newTestKeys(t))
}

func newSecuredAPIWithKeys(t *testing.T, keys *keyring.Keyring) securedAPI {
	t.Helper()
	g := newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		m.state.FeatureLevel = store.MaxFeatureLevel
		h, err := New(Options{Cluster: m, Trust: Trust{Keys: keys, AdminHosts: func(*store.State) bool { return true }}})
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
	if got := read(detailed)[0]; !strings.HasSuffix(got, `"assignee_name":"Agent ana","assignee_email":"ana@example.com",`+
		`"contact_name":"Kim Park","contact_address":"kim@example.com","contact_email":"kim@example.com"}`) {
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
		{"admin", "PUT", hook, base + `"types":["assignment.changed"],"include_details":true}`, 200, `"warnings":[]`},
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
		{"admin", "PATCH", hook, `{"content_type":"application/json"}`, 200,
			`"content_type":"application/json","include_details":true,"include_answers":false,"header_name":"X-Key"`},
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

// subscribedEvents returns the events after a position that a token's stream has with a query. It checks that a
// webhook with the given members gets the same types, assignments and submissions.
func (g securedAPI) subscribedEvents(t *testing.T, token, after, query, members string) (streamed []string) {
	t.Helper()
	summary := func(body []byte) string {
		var e struct {
			Type string
			Data struct{ Assignment, Ownership, Submissions json.RawMessage }
		}
		if err := json.Unmarshal(body, &e); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("%s %s%s %s", e.Type, string(e.Data.Assignment), string(e.Data.Ownership), string(e.Data.Submissions))
	}
	g.mustRequest(t, "admin", "PUT", "/v1/webhooks/hook", `{"name":"X","url":"https://crm.example.com/","off":true,`+members+`}`)
	v := g.fakeCluster.View(0)
	row, _ := v.Webhooks.ByID("hook")
	from, _ := events.ParsePosition(after)
	var sent []string
	var last store.RecordID
	for rec := range v.Records.From(events.NextRecordID(from)) {
		if row.SubscribesTo(&rec) {
			sent = append(sent, summary(RenderAssignment(v, rec, row)))
			last = rec.ID
		}
	}
	if sent == nil {
		t.Fatalf("a webhook with %s gets nothing", members)
	}
	url := startEventServer(t, g.fakeCluster, EventOptions{}).URL + "/v1/events?after=" + after + "&" + query
	for _, b := range onlyEvents(openStream(t, url, rest.SecretHeader, "Bearer "+g.secrets[token]).readUntil(last.String())) {
		streamed = append(streamed, summary([]byte(b.data)))
	}
	if !slices.Equal(streamed, sent) {
		t.Errorf("the stream has %q, but the webhook %q", streamed, sent)
	}
	return streamed
}

func TestTeamFilterSeesTransfersThatKeepTheAssignee(t *testing.T) {
	g := newSecuredAPIWithIntegrationTokens(t)
	g.mustRequest(t, "admin", "PUT", "/v1/teams/care", `{"name":"Care","members":[{"agent":"ana"}]}`)
	g.mustRequest(t, "admin", "POST", "/v1/conversations", `{"id":"c1","inbox":"sms","contact":"kim"}`)
	after := g.newestEventID()
	g.mustRequest(t, "admin", "PUT", "/v1/conversations/c1/team", `{"team":"care"}`)
	for _, team := range []string{"sales", "care"} {
		got := g.subscribedEvents(t, "admin", after, "types=assignment.changed&team="+team, `"types":["assignment.changed"],"team":"`+team+`"`)
		wantTexts(t, fmt.Sprint(len(got), got), "1 [assignment.changed", `"team":"care","assignee":"ana","previous_assignee":"ana"`)
	}
}

func TestEventsCarrySubmissions(t *testing.T) {
	g, lead := newLeadFromTwoInboxes(t)
	g.mustRequest(t, "admin", "PUT", lead+"/assignee", `{"agent":"ben"}`)
	read := func(token, query, members string) []string {
		return g.subscribedEvents(t, token, "0", "types=assignment.changed,form.submitted"+query,
			`"types":["assignment.changed","form.submitted"]`+members)
	}
	const query, members = "&include_answers=true", `,"include_answers":true`
	all := read("admin", query, members)
	for i, texts := range [][]string{{"web-answer"}, {"web-answer", "!sms"}, {"sms-answer", "!web"}, {"web-answer", "sms-answer"}} {
		wantTexts(t, all[i], texts...)
	}
	wantTexts(t, fmt.Sprint(read("admin", "", "")), "web-id", "sms-id", "!answer")
	wantTexts(t, fmt.Sprint(read("admin", query+"&inbox=sms", members+`,"inbox":"sms"`)), "assignment.changed", "sms-answer", "!web")
	wantTexts(t, fmt.Sprint(read("web", query, members+`,"inbox":"web"`)), "assignment.changed", "web-answer", "!sms")

	for range 10 {
		g.mustRequest(t, "admin", "POST", "/v1/inboxes/web/forms", `{"form":"f","from":{"address":"kim@example.com"}}`)
	}
	g.mustRequest(t, "admin", "PUT", lead+"/assignee", `{"agent":"ana"}`)
	all = read("admin", query, members)
	wantTexts(t, all[len(all)-1], "web-answer", `"omitted_after":2`, "!sms")

	g.mustRequest(t, "admin", "POST", "/v1/contacts/kim/erase", "")
	wantTexts(t, fmt.Sprint(read("admin", query, members)), "form.submitted", "!-answer", "!-id")
}
