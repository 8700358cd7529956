package outbound

import (
	"net/http"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

// newChannelFixture returns a fixture whose connector out has a message to send in conversation c1.
func newChannelFixture(t *testing.T, kind, from, to string) *fixture {
	t.Helper()
	f := newFixture(t)
	f.mustApply(fsm.PutConnector{
		ID: "out", Name: "Out", Kind: kind, Inbox: "support", Sealed: []fsm.NamedEncryptedSecret{{Name: channels[kind].secret, Sealed: store.EncryptedSecret{1}}},
		Settings: map[string]string{APISetting: f.api, "account": "AC1", store.MessageSetting: store.MessageOn},
	})
	f.respondWithSuccess(kind)
	f.receiveMessage("c1", "Kim", &store.ReplyAddress{Connector: "out", From: from, To: to})
	return f
}

// respondWithSuccess responds as the provider does when it accepts a message.
func (f *fixture) respondWithSuccess(kind string) {
	switch kind {
	case "twilio":
		f.respondWith(http.StatusCreated, `{"sid":"SM00000000000000000000000000000001","status":"queued","error_code":null}`)
	case "whatsapp":
		f.respondWith(http.StatusOK, `{"messaging_product":"whatsapp","contacts":[{"input":"+15550111","wa_id":"15550111"}],"messages":[{"id":"wamid.1"}]}`)
	default:
		f.respondWith(http.StatusOK, `{"ok":true,"result":{"message_id":1,"date":1795348800,"chat":{"id":77,"type":"private"}}}`)
	}
}

func TestRequestsOfEachChannel(t *testing.T) {
	t.Parallel()
	const text = `"text":{"body":"Ana is here","preview_url":false}`
	for _, c := range []struct {
		kind, from, to string
		want           recordedRequest
	}{
		{"whatsapp", "1055", "+15550111", recordedRequest{"POST", "/1055/messages", "Bearer secret", `{"messaging_product":"whatsapp","recipient_type":"individual",` + text + `,"to":"+15550111","type":"text"}`}},
		{"whatsapp", "1055", "US.13", recordedRequest{"POST", "/1055/messages", "Bearer secret", `{"messaging_product":"whatsapp","recipient":"US.13","recipient_type":"individual",` + text + `,"type":"text"}`}},
		{"twilio", "+15550100", "+15550111", recordedRequest{"POST", "/2010-04-01/Accounts/AC1/Messages.json", "Basic QUMxOnNlY3JldA==", "Body=Ana+is+here&From=%2B15550100&To=%2B15550111&ValidityPeriod=3600"}},
		{"telegram", "", "77", recordedRequest{"POST", "/botsecret/sendMessage", "", `{"chat_id":"77","link_preview_options":{"is_disabled":true},"text":"Ana is here"}`}},
		{"telegram", "b1", "77", recordedRequest{"POST", "/botsecret/sendMessage", "", `{"business_connection_id":"b1","chat_id":"77","link_preview_options":{"is_disabled":true},"text":"Ana is here"}`}},
	} {
		f := newChannelFixture(t, c.kind, c.from, c.to)
		if got := f.runAfter(0); len(got) != 1 || got[0] != c.want {
			t.Errorf("%s sent %+v, want %+v", c.kind, got, c.want)
		}
		f.replaceLeader()
		if before, again := f.Latest().Index, f.runAfter(time.Minute); len(again) != 0 || f.Latest().Index != before {
			t.Errorf("%s: a new leader sent %+v", c.kind, again)
		}
	}
}

// TestProviderErrors checks that a message is retried only if the provider certainly did not accept it.
func TestProviderErrors(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind   string
		status int
		body   string
		reason string
		retry  time.Duration // 0: never
	}{
		{"whatsapp", 400, `{"error":{"message":"(#130429) Rate limit hit","type":"OAuthException","code":130429}}`, "", retry.FirstBackoff},
		{"whatsapp", 401, `{"error":{"message":"Session has expired","type":"OAuthException","code":190}}`, "unauthorized", retry.FirstBackoff},
		{"whatsapp", 400, `{"error":{"message":"+15550111 is not allowed","type":"OAuthException","code":131030}}`, "refused", retry.FirstBackoff},
		{"whatsapp", 400, `{"error":{"code":131026}}`, "refused", 0},
		{"whatsapp", 403, `{"error":{"code":200}}`, "forbidden", retry.FirstBackoff},
		{"whatsapp", 500, `{"error":{"code":131057}}`, "server_error", retry.FirstBackoff},
		{"whatsapp", 200, `<html>`, "unreadable", 0},
		{"telegram", 403, `<html>`, "forbidden", retry.FirstBackoff},
		{"whatsapp", 500, `{"error":{"message":"Something went wrong","type":"OAuthException","code":131000}}`, "server_error", retry.FirstBackoff},
		{"whatsapp", 503, `<html>`, "server_error", retry.FirstBackoff},
		{"whatsapp", 502, `<html>`, "server_error", 0},
		{"twilio", 503, `{"code":20503}`, "server_error", retry.FirstBackoff},
		{"twilio", 500, `{"code":20500}`, "server_error", 0},
		{"twilio", 429, `{"code":20429,"message":"Too Many Requests","status":429}`, "", retry.FirstBackoff},
		{"twilio", 400, `{"code":21610,"message":"Attempt to send to unsubscribed recipient","status":400}`, "", 0},
		{"twilio", 400, `{"code":21211,"message":"Invalid 'To' Phone Number: +15550111","status":400}`, "refused", 0},
		{"telegram", 429, `{"ok":false,"error_code":429,"description":"Too Many Requests","parameters":{"retry_after":40}}`, "", 40 * time.Second},
		{"telegram", 403, `{"ok":false,"error_code":403,"description":"Forbidden: bot was blocked by the user"}`, "", 0},
		{"telegram", 404, `{"ok":false,"error_code":404,"description":"Not Found"}`, "unauthorized", retry.FirstBackoff},
	} {
		f := newChannelFixture(t, c.kind, "1055", "+15550111")
		f.respondWith(c.status, c.body)
		f.runAfter(0)
		if got := f.storedStatus(); got.Reason != c.reason || strings.Contains(got.Detail, "15550111") {
			t.Errorf("%s: the status is %q, %q; want %q without the number", c.body, got.Reason, got.Detail, c.reason)
		}
		f.respondWithSuccess(c.kind)
		if c.retry == 0 {
			if got := f.runAfter(retry.MaxBackoff); len(got) != 0 {
				t.Errorf("%s: the message was sent again", c.body)
			}
			continue
		}
		if early, due := f.runAfter(c.retry/2), f.runAfter(c.retry/2); len(early) != 0 || len(due) != 1 || f.storedStatus().Reason != "" {
			t.Errorf("%s: %d requests during the backoff and %d after it; the status is %q", c.body, len(early), len(due), f.storedStatus().Reason)
		}
	}
}

func TestLeaderFailsWhileSending(t *testing.T) {
	t.Parallel()
	f := newChannelFixture(t, "twilio", "+15550100", "+15550111")
	f.setHandler(func(http.ResponseWriter, recordedRequest) {
		successor := New(Options{Cluster: f.Cluster, Transport: f.network})
		if successor.startDueRounds(t.Context()); successor.states[f.outboundConnector().Handle].busy {
			t.Error("a second leader finds the message due while the first is sending it")
		}
		panic(http.ErrAbortHandler)
	})
	first := f.runAfter(0)
	f.replaceLeader()
	if again := f.runAfter(retry.MaxBackoff); len(first) != 1 || len(again) != 0 || !strings.Contains(f.storedStatus().Detail, "will not be resent") {
		t.Errorf("%d requests, then %d; the status is %q", len(first), len(again), f.storedStatus().Detail)
	}
}

func TestMessageOfLostLeaderIsReported(t *testing.T) {
	t.Parallel()
	f := newChannelFixture(t, "twilio", "+15550100", "+15550111")
	for path := range f.Latest().ReplyPaths.All() {
		f.mustApply(fsm.ClaimReply{Conversation: "c1", Message: path.Due})
	}
	if requests := len(f.runAfter(0)) + len(f.runAfter(requestTimeout+time.Second)); requests != 0 {
		t.Errorf("%d requests for a claimed message", requests)
	}
	f.wantItems("message message_unsure final")
}

func TestLimitOfOneCustomerDelaysOnlyThem(t *testing.T) {
	t.Parallel()
	f := newChannelFixture(t, "whatsapp", "1055", "+15550111")
	f.respondWith(http.StatusBadRequest, `{"error":{"code":131056}}`)
	for range retry.ShowAfterAttempts {
		f.wantItems()
		f.runAfter(time.Minute)
	}
	f.wantItems("message limited")
	f.respondWithSuccess("whatsapp")
	f.receiveMessage("c2", "Kim", &store.ReplyAddress{Connector: "out", From: "1055", To: "+15550111"})
	f.receiveMessage("c3", "Lou", &store.ReplyAddress{Connector: "out", From: "1055", To: "+15550122"})
	if got := f.runAfter(0); len(got) != 1 || !strings.Contains(got[0].body, "+15550122") {
		t.Errorf("during the limit: %+v", got)
	}
	f.mustApply(fsm.DismissFailedItems{Connector: "out"})
	if requests := len(f.runAfter(time.Minute)) + len(f.runAfter(0)); requests != 1 {
		t.Errorf("%d requests after the limit, want only the message that was not dismissed", requests)
	}
	f.wantItems()
}

func (f *fixture) outboundConnector() store.Connector {
	c, _ := f.Latest().Connectors.ByID("out")
	return c
}

func TestAssignmentMessageSendWindow(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind, from, to string
		windowed       bool
	}{
		{"whatsapp", "1055", "+15550111", true}, {"twilio", "whatsapp:+15550100", "whatsapp:+15550111", true}, {"telegram", "b1", "77", true},
		{"twilio", "+15550100", "+15550111", false}, {"telegram", "", "77", false},
	} {
		f := newChannelFixture(t, c.kind, c.from, c.to)
		f.runAfter(0)
		f.mustApply(fsm.ReceiveMessage{
			Inbox: "support", ID: "late", From: store.Sender{Address: "+15550122"}, MintedContact: "p2", MintedID: "c2",
			SentAt: time.Now().Add(-25 * time.Hour).Format(time.RFC3339), Reply: &store.ReplyAddress{Connector: "out", From: c.from, To: c.to},
		})
		if got := f.runAfter(0); (len(got) == 0) != c.windowed || (f.storedStatus().Reason == string(provider.WindowClosed)) != c.windowed {
			t.Errorf("%+v: %d requests a day after the customer wrote; the status is %q", c, len(got), f.storedStatus().Reason)
		}
	}
}

func TestPausedAndExpiredMessages(t *testing.T) {
	t.Parallel()
	f := newChannelFixture(t, "twilio", "+15550100", "+15550111")
	f.mustApply(fsm.PauseOutgoing{})
	paused := f.runAfter(retry.MessageTTL + time.Second)
	f.mustApply(fsm.ResumeOutgoing{})
	if got := f.runAfter(0); len(paused)+len(got) != 0 || f.storedStatus().Reason != string(provider.Expired) {
		t.Errorf("%d requests while paused and %d an hour late; the status is %q", len(paused), len(got), f.storedStatus().Reason)
	}
	f.wantItems("message expired final")
}

func TestLongMessagesAreShortened(t *testing.T) {
	t.Parallel()
	if exact := strings.Repeat("😀", 800); truncateUTF16(exact, 1600) != exact {
		t.Error("a text of exactly the limit is shortened")
	}
	if got := truncateUTF16(strings.Repeat("😀", 801), 1600); len(utf16.Encode([]rune(got))) != 1599 || !strings.HasSuffix(got, "😀…") {
		t.Errorf("shortened to %d bytes", len(got))
	}
}

func TestCannotSendNamesTheFix(t *testing.T) {
	t.Parallel()
	on := store.Attribute{Name: store.MessageSetting, Value: store.MessageOn}
	token := func(name string) []store.ConnectorSecret { return []store.ConnectorSecret{{Name: name}} }
	for want, c := range map[string]store.Connector{
		"":                      {Kind: "telegram", Settings: []store.Attribute{on}, Secrets: token("bot_token")},
		"cannot send":           {Kind: "generic"},
		"assignments=write":     {Kind: "chatwoot"},
		"assignment_message=on": {Kind: "whatsapp", Secrets: token("access_token")},
		"secret access_token":   {Kind: "whatsapp", Settings: []store.Attribute{on}},
		"setting account":       {Kind: "twilio", Settings: []store.Attribute{on}, Secrets: token("auth_token")},
		"graph.facebook.com in": {Kind: "whatsapp", Settings: []store.Attribute{on}, Secrets: token("access_token")},
	} {
		got := WhyCannotSend(c, 0, func(url string) bool { return strings.Contains(url, "telegram") })
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%+v: %q, want %q", c, got, want)
		}
	}
}
