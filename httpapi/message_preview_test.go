package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

const supportMessages = "/v1/inboxes/support/messages"

func newFixtureWithPreviews(t *testing.T) connectorFixture {
	p := newConnectorFixture(t)
	p.state.FeatureLevel = store.MaxFeatureLevel
	p.mustPut(t, "/v1/inboxes/support", `{"name":"Support","previews":true}`)
	return p
}

// sendTextByEveryRoute sends a customer's text, and checks each response with wantTexts.
func sendTextByEveryRoute(t *testing.T, h http.Handler, want string) {
	t.Helper()
	for _, request := range [][2]string{
		{"/v1/conversations", `{"id":"c1","inbox":"support","from":{"address":"a@example.com"},"subject":"SECRET 1","text":"SECRET 2"}`},
		{"/v1/conversations/c1/messages", `{"id":"1","text":"SECRET 3"}`},
		{supportMessages, `{"id":"2","from":{"address":"b@example.com"},"te\u0078t":"SECRET 4"}`},
	} {
		wantTexts(t, doRequest(h, "POST", request[0], request[1]).body, `"opened"`, "!SECRET", want)
	}
	wantTexts(t, postLines(h, messageLine("3", "SECRET 5")), `"opened"`, "!SECRET", want)
}

func messageLine(id, text string) string {
	return fmt.Sprintf(`{"method":"POST","path":%q,"body":{"id":%q,"from":{"address":"c@example.com"},"text":%q}}`, supportMessages, id, text)
}

func postLines(h http.Handler, lines ...string) string {
	return doRequest(h, "POST", "/v1/batch", strings.Join(lines, "\n")+"\n", "Content-Type", "application/x-ndjson").body
}

func TestPreviewsFromTheAPI(t *testing.T) {
	p := newFixtureWithPreviews(t)
	sendTextByEveryRoute(t, p, "!text_not_kept")
	wantTexts(t, doRequest(p, "GET", "/v1/conversations", "").body, `"channel":"email","summary":"SECRET 1: SECRET 3"`,
		`"preview":{"subject":"SECRET 1","first":"SECRET 2","latest":"SECRET 3"}`, "SECRET 4", "SECRET 5")
	wantTexts(t, doRequest(p, "GET", "/v1/conversations/c1/story", "").body, "moments", "!SECRET")
	for _, body := range []string{`{"id":"4","text":{"body":"x"}}`, `{"id":"5","direction":"outbound","text":"x"}`} {
		wantTexts(t, doRequest(p, "POST", "/v1/conversations/c1/messages", body).body, "text_not_kept")
	}
	doRequest(p, "POST", "/v1/conversations/c1/messages", `{"id":"6","text":"\u0000\ta\r\n\n\n`+strings.Repeat(`e\u0301`, 600)+`"}`)
	wantTexts(t, doRequest(p, "GET", "/v1/conversations/c1", "").body, `"latest":"a\n\n`+strings.Repeat("é", 496)+`…"`)

	p.mustPut(t, "/v1/inboxes/support", `{"name":"Support"}`)
	events := p.View(0).Events
	sendTextByEveryRoute(t, p, "text_not_kept")
	if p.View(0).Events != events {
		t.Error("a redelivery was not recognised after previews were turned off")
	}
	wantTexts(t, doRequest(p, "GET", "/v1/conversations", "").body, `"c1"`, "!SECRET")
}

func TestBatchFollowsItsOwnPreviewSetting(t *testing.T) {
	p := newFixtureWithPreviews(t)
	readEntries := p.recordEntries()
	const put = `{"method":"PUT","path":"/v1/inboxes/support","body":{"name":"S","previews":%t}}`
	postLines(p, fmt.Sprintf(put, false), messageLine("1", "SECRET"), messageLine("2", "SECRET"),
		fmt.Sprintf(put, true), messageLine("3", "WANTED"))
	wantTexts(t, readEntries(), "WANTED", "!SECRET")
}

// A staleFollower shows an old state until its next linearizable read.
type staleFollower struct {
	*fakeCluster
	old   atomic.Pointer[store.State]
	reads atomic.Int64
}

func (f *staleFollower) View(index uint64) *store.State {
	if old := f.old.Load(); old != nil && index <= old.Index {
		return old
	}
	return f.fakeCluster.View(index)
}

func (f *staleFollower) Borrow(index uint64) (*store.State, func()) { return f.View(index), func() {} }

func (f *staleFollower) Read(ctx context.Context, stale bool, minIndex uint64) (*store.State, error) {
	if stale {
		return f.View(minIndex), nil
	}
	f.reads.Add(1)
	f.old.Store(nil)
	return f.fakeCluster.Read(ctx, stale, minIndex)
}

func newFollowerWithPreviews(t *testing.T) (connectorFixture, *staleFollower) {
	t.Helper()
	p := newFixtureWithPreviews(t)
	follower := &staleFollower{fakeCluster: p.fakeCluster}
	handler, err := New(Options{Cluster: follower, Trust: Trust{Keys: p.keys}})
	if err != nil {
		t.Fatal(err)
	}
	p.Handler = handler
	return p, follower
}

func TestStaleNodeLogsNoTextAfterPreviewsAreOff(t *testing.T) {
	samples := map[string]string{"twilio": "twilio-sms.form", "chatwoot": "chatwoot-incoming.json"}
	for _, route := range []string{"message", "batch", "twilio", "chatwoot"} {
		t.Run(route, func(t *testing.T) {
			p, follower := newFollowerWithPreviews(t)
			if samples[route] != "" {
				p.putConnector(t, route, "")
			}
			withPreviews := p.View(0)
			p.mustPut(t, "/v1/inboxes/support", `{"name":"Support"}`)
			follower.old.Store(withPreviews)
			readEntries := p.recordEntries()
			switch route {
			case "message":
				doRequest(p, "POST", supportMessages, `{"id":"1","from":{"address":"a@example.com"},"text":"SECRET"}`)
			case "batch":
				postLines(p, messageLine("1", "SECRET"), messageLine("2", "SECRET"))
			default:
				p.wantDeliveryStatus(t, route, deliverySample(t, samples[route]), http.StatusOK)
			}
			wantTexts(t, readEntries(), "!SECRET")
			wantTexts(t, doRequest(p, "GET", "/v1/conversations/count", "").body, `"count":1`)
		})
	}
}

func TestBatchConfirmsPreviewsOnce(t *testing.T) {
	p, follower := newFollowerWithPreviews(t)
	wantTexts(t, postLines(p, messageLine("1", "a"), messageLine("2", "b"), messageLine("3", "c")), `"line":3`, "!text_not_kept")
	if reads := follower.reads.Load(); reads != 1 {
		t.Errorf("%d linearizable reads, want 1", reads)
	}
}

func TestPreviewsFromEachProvider(t *testing.T) {
	for kind, names := range map[string][]string{
		"whatsapp": {"whatsapp-batch.json", "messenger.json"}, "twilio": {"twilio-sms.form"},
		"chatwoot": {"chatwoot-incoming.json"}, "intercom": {"intercom-created.json", "intercom-replied.json"},
		"zendesk": {"zendesk-created.json", "zendesk-comment.json", "zendesk-chat.json"},
		"email":   {"email-first.eml"}, "telegram": {"telegram-message.json"},
	} {
		for _, name := range names {
			t.Run(name, func(t *testing.T) {
				p := newFixtureWithPreviews(t)
				p.putConnector(t, kind, "")
				p.wantDeliveryStatus(t, kind, deliverySample(t, name), http.StatusOK)
				isDesk := slices.Contains([]string{"chatwoot", "intercom", "zendesk"}, kind)
				wantTexts(t, doRequest(p, "GET", "/v1/conversations", "").body, `"first":"SECRET`, fmt.Sprintf(`"reported":%t`, isDesk))
			})
		}
	}
}

func TestPreviewsFollowAccessRights(t *testing.T) {
	g, _ := newLeadFromTwoInboxes(t)
	g.mustRequest(t, "admin", "PATCH", "/v1/inboxes/web", `{"previews":true}`)
	g.mustRequest(t, "admin", "POST", "/v1/inboxes/web/messages", `{"id":"1","from":{"address":"lou@example.com"},"text":"SECRET"}`)
	for token, texts := range map[string][]string{
		"admin": {"SECRET", "lou@"}, "web": {"SECRET", "!lou@"}, "scoped": {"items", "!SECRET"}, "ben": {"items", "!SECRET"},
	} {
		wantTexts(t, g.request(token, "GET", "/v1/conversations", "").body, texts...)
	}
}

func TestReplyLink(t *testing.T) {
	const phone, email = "+12025550143", "a?bcc=b@example.com"
	for _, c := range []struct{ channel, template, address, provider, want string }{
		{"sms", "https://crm.example/{phone}", phone, "https://desk.example/1", "https://desk.example/1"},
		{"sms", "https://crm.example/{phone}?n={name}", phone, "", "https://crm.example/%2B12025550143?n=A%20%26%2F%7Bcontact%7D"},
		{"sms", "https://crm.example/{email}", phone, "javascript:alert(1)", "sms:" + phone},
		{"sms", "tel:{phone}", phone, "", "tel:" + phone},
		{"whatsapp", "", phone, "", "https://wa.me/12025550143"},
		{"phone", "", phone, "", "tel:" + phone},
		{"email", "", email, "", "mailto:a%3Fbcc%3Db@example.com?subject=Re%3A%20Q%26A"},
		{"telegram", "", "telegram:1234567", "", ""},
	} {
		p := newFixtureWithPreviews(t)
		p.mustPut(t, "/v1/inboxes/i", fmt.Sprintf(`{"name":"I","previews":true,"channel":{"kind":%q},"reply_url":%q}`, c.channel, c.template))
		const open = `{"id":"c","inbox":"i","from":{"address":%q,"name":"A &/{contact}"},"subject":"Q&A","attributes":{"url":%q}}`
		doRequest(p, "POST", "/v1/conversations", fmt.Sprintf(open, c.address, c.provider))
		wantTexts(t, doRequest(p, "GET", "/v1/conversations/c", "").body,
			`"reply":{"url":`+strings.Replace(strconv.Quote(c.want), `""`, "null", 1))
	}
}

func TestConnectorTestSaysWhereMessagesAreRead(t *testing.T) {
	p := newFixtureWithPreviews(t)
	want := func(kind, text string) {
		t.Helper()
		p.putConnector(t, kind, "")
		wantTexts(t, doRequest(p, "POST", "/v1/connectors/"+kind+"/test", "{}").body, text)
	}
	want("zendesk", `"read_in":"provider","reports_replies":true`)
	want("telegram", `"read_in":"nowhere","reports_replies":false`)
	for _, c := range []struct{ kind, template, place string }{
		{"whatsapp", "https://crm.example/{phone}", "reply_url"},
		{"whatsapp", "https://crm.example/{email}", "nowhere"},
		{"whatsapp", "tel:{phone}", "nowhere"},
		{"telegram", "https://crm.example/{phone}", "nowhere"},
	} {
		p.mustPut(t, "/v1/inboxes/support", fmt.Sprintf(`{"name":"S","reply_url":%q}`, c.template))
		want(c.kind, fmt.Sprintf(`"read_in":%q`, c.place))
	}
	p.putConnector(t, "zendesk", `,"opens":false`)
	want("telegram", `"read_in":"help_desk"`)
	p.mustPut(t, "/v1/inboxes/support", `{"name":"S","reply_url":"https://crm.example/{address}"}`)
	want("telegram", `"read_in":"reply_url"`)
}

func TestSelfReportedReplies(t *testing.T) {
	g, lead := newLeadFromTwoInboxes(t)
	g.mustRequest(t, "admin", "PUT", "/v1/inboxes/i",
		`{"name":"I","assignment":{"mode":"default_assignee","agent":"ben"},"service_level":{"within_seconds":60}}`)
	g.mustRequest(t, "admin", "PUT", lead+"/assignee", `{"agent":"ben"}`)
	g.state.Settings.RestrictAgents = true
	for _, id := range []string{"c1", "c2"} {
		g.mustRequest(t, "admin", "POST", "/v1/conversations", `{"id":"`+id+`","inbox":"i","from":{"address":"lou@example.com"}}`)
	}
	const marked = `{"id":"1","direction":"outbound","self_reported":true}`
	g.mustRequest(t, "ben", "POST", "/v1/conversations/c1/messages", marked)
	g.mustRequest(t, "ben", "POST", lead+"/messages", marked)
	g.mustRequest(t, "ben", "POST", "/v1/conversations/c2/messages", `{"id":"1","direction":"outbound"}`)
	wantTexts(t, g.request("admin", "GET", "/v1/reports/waiting", "").body,
		`"first_reply":{"count":3`, `"met":2`, `"self_reported":2},"teams"`)
	wantTexts(t, g.request("ben", "GET", "/v1/conversations/c1/story", "").body, "Marked as replied by")
	wantTexts(t, g.request("admin", "POST", "/v1/conversations/c1/messages", `{"id":"2","self_reported":true}`).body, "/self_reported")
}

func TestRulesSeeSources(t *testing.T) {
	p := newFixtureWithPreviews(t)
	p.mustPut(t, "/v1/teams/ads", `{"name":"Ads","members":[{"agent":"chris"}]}`)
	for on, options := range map[string]string{"conversation_opened": "", "form_submitted": `,"keep_open":true`} {
		p.mustPut(t, "/v1/rules/"+on, `{"name":"R","on":{"on":"`+on+`"},"steps":[{"assign":{"team":"ads"`+options+`}}],"when":{"all":[
			{"field":"conversation.source","op":"is","value":"ad"},{"field":"conversation.ad","op":"is","value":"47"}]}}`)
		wantTexts(t, doRequest(p, "POST", "/v1/rules/"+on+"/publish", "").body, `"published"`)
	}
	p.putConnector(t, "whatsapp", "")
	p.putConnector(t, "twilio", "")
	p.wantDeliveryStatus(t, "whatsapp", `{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"messages","value":{
		"messages":[{"id":"1","from":"12025550101","referral":{"source_type":"ad","source_id":"47"}}]}}]}]}`, http.StatusOK)
	p.wantDeliveryStatus(t, "whatsapp", `{"object":"page","entry":[{"id":"1","messaging":[
		{"sender":{"id":"2"},"message":{"mid":"1","referral":{"source":"ADS","ad_id":47}}}]}]}`, http.StatusOK)
	p.wantDeliveryStatus(t, "twilio", "MessageSid=1&From=whatsapp:%2B12025550102&ReferralSourceType=ad&ReferralSourceId=47", http.StatusOK)
	doRequest(p, "POST", supportMessages, `{"id":"1","from":{"address":"a@example.com"},"attributes":{"source":"ad","ad":"47"}}`)
	doRequest(p, "POST", supportMessages, `{"id":"2","from":{"address":"b@example.com"}}`)
	doRequest(p, "POST", "/v1/inboxes/support/forms",
		`{"form":"f","from":{"address":"c@example.com"},"fields":{"utm_source":"ad","UTM Content":"47","How can we help?":"A\ndemo"}}`)
	wantTexts(t, doRequest(p, "GET", "/v1/conversations/count?team=ads", "").body, `"count":5`)
	wantTexts(t, doRequest(p, "GET", "/v1/conversations?kind=lead", "").body,
		`{"ad":"47","source":"ad"}`, `"channel":"form","summary":"A demo"`)
}
