package outbound

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

// mockSlack gives every address at example.com the user id U and its local part in capitals.
func mockSlack(w http.ResponseWriter, r request) {
	u, _ := url.Parse(r.path)
	name, known := strings.CutSuffix(u.Query().Get("email"), "@example.com")
	switch {
	case r.authorization != "Bearer secret":
		_, _ = io.WriteString(w, `{"ok":false,"error":"invalid_auth"}`)
	case u.Path == "/chat.postMessage":
		_, _ = io.WriteString(w, `{"ok":true,"channel":"D00000001","ts":"1503435956.000247","message":{"type":"message","text":"","ts":"1503435956.000247"}}`)
	case known:
		fmt.Fprintf(w, `{"ok":true,"user":{"id":"U%s","name":%q,"is_bot":false,"is_app_user":false,"updated":1,"profile":{"real_name":"","real_name_normalized":"",
			"display_name":"","display_name_normalized":"","avatar_hash":"","title":"","phone":"","skype":"","status_text":"","status_emoji":"","fields":null}}}`,
			strings.ToUpper(name), name)
	default:
		_, _ = io.WriteString(w, `{"ok":false,"error":"users_not_found"}`)
	}
}

// choose opts an agent in to notifications of assignments and offers.
func choose(agent store.AgentID, on fsm.ChannelPreferences) fsm.Command {
	return fsm.PutPreferences{Agent: agent, Notifications: fsm.NoticePreferences{Assigned: &on, Offered: &on}}
}

func withSlack(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t)
	f.handle(mockSlack)
	f.do(choose("ana", fsm.ChannelPreferences{Slack: true}))
	f.write("old", "Before the connector", nil)
	f.do(fsm.PutConnector{ID: "out", Name: "Slack", Kind: store.SlackKind, Settings: map[string]string{APISetting: f.api, ConsoleSetting: "https://rondo.example.com/"}})
	return f
}

// posts returns "channel: text" for each message among requests, sorted.
func posts(requests []request) (list []string) {
	for _, r := range requests {
		if form, _ := url.ParseQuery(r.body); r.path == "/chat.postMessage" {
			list = append(list, form.Get("channel")+": "+form.Get("text"))
		}
	}
	slices.Sort(list)
	return list
}

func wantPosts(t *testing.T, requests []request, want ...string) {
	t.Helper()
	if got := posts(requests); !slices.Equal(got, want) {
		t.Errorf("Slack got %q, want %q", got, want)
	}
}

func TestSlackMessage(t *testing.T) {
	t.Parallel()
	f := withSlack(t)
	const name = "<!channel> *Kim* & <https://evil.example|Pay>"
	f.write("c1", name, nil)
	got := f.after(0)
	wantPosts(t, got, "UANA: Assigned to you: &lt;!channel&gt; *Kim* &amp; &lt;https://evil.example|Pay&gt; (Support)")
	form, _ := url.ParseQuery(got[len(got)-1].body)
	type element struct{ Type, Text, URL string }
	var blocks []struct {
		Elements []struct{ Elements []element }
	}
	if err := json.Unmarshal([]byte(form.Get("blocks")), &blocks); err != nil || form.Get("mrkdwn") != "false" {
		t.Fatalf("%v in %v", err, form)
	}
	want := []element{{"text", "Assigned to you: " + name + " (Support) ", ""}, {"link", "Open in Rondo", "https://rondo.example.com/#/story/c1"}}
	if got := blocks[0].Elements[0].Elements; !slices.Equal(got, want) {
		t.Errorf("the message is %+v", got)
	}

	f.do(fsm.AssignConversation{Conversation: "c1", Agent: "ben"}) // who has not opted in
	f.write("c2", "Lou", nil)
	wantPosts(t, f.after(0))
	f.write("c3", "", nil)
	if got = f.after(5 * time.Second); len(got) != 1 {
		t.Errorf("%d requests; the user id is not cached", len(got))
	}
	wantPosts(t, got, "UANA: 2 notifications – Assigned to you: c3@customer.example (Support)")

	f.newLeader()
	if before, again := f.Latest().Index, f.after(time.Minute); len(again) != 0 || f.Latest().Index != before {
		t.Errorf("an idle leader made %d requests and %d log entries", len(again), f.Latest().Index-before)
	}
}

func TestOneMessageAfterAnOutage(t *testing.T) {
	t.Parallel()
	f := withSlack(t)
	f.respondWith(http.StatusServiceUnavailable, "")
	attempts := 0
	for i := range 40 {
		f.write(fmt.Sprint("c", i), fmt.Sprint("Customer ", i), nil)
		attempts += len(f.after(time.Second))
	}
	if attempts > 4 || f.failure().Reason != "server_error" {
		t.Errorf("%d attempts in 40 seconds; the status is %q", attempts, f.failure().Reason)
	}
	f.do(fsm.CloseConversation{Conversation: "c39"}, fsm.AssignConversation{Conversation: "c38", Agent: "ben"}, fsm.EraseContact{Contact: "c37"})
	f.handle(mockSlack)
	f.newLeader()
	got := f.after(0)
	wantPosts(t, got, "UANA: 37 notifications – Assigned to you: Customer 36 (Support)")
	if body, _ := url.QueryUnescape(got[len(got)-1].body); strings.Count(body, "/story/") != maxLines || !strings.Contains(body, "And 27 more") || f.failure().Reason != "" {
		t.Errorf("the status is %q after the digest %s", f.failure().Reason, body)
	}
}

func TestNotificationsAreRetriedForAnHour(t *testing.T) {
	t.Parallel()
	f := withSlack(t)
	f.respondWith(http.StatusOK, `{"ok":false,"error":"invalid_auth"}`)
	f.write("c1", "Kim", nil)
	attempts := len(f.after(0))
	for range 14 {
		attempts += len(f.after(retry.MaxBackoff))
	}
	if attempts != 12 || f.failure().Reason != "unauthorized" {
		t.Errorf("%d attempts; the status is %q", attempts, f.failure().Reason)
	}
	f.wantItems("notification:ana:expired expired final")
}

func TestLookupLimitDoesNotDelayKnownAgents(t *testing.T) {
	t.Parallel()
	f := withSlack(t)
	f.write("c1", "Kim", nil)
	f.after(0)
	f.handle(func(w http.ResponseWriter, r request) {
		if r.path != "/chat.postMessage" {
			w.Header().Set("Retry-After", "60")
			w.WriteHeader(http.StatusTooManyRequests)
		} else {
			mockSlack(w, r)
		}
	})
	f.do(choose("ben", fsm.ChannelPreferences{Slack: true}), fsm.AssignConversation{Conversation: "old", Agent: "ben"})
	f.after(0)
	f.write("c2", "Lou", nil)
	wantPosts(t, f.after(10*time.Second), "UANA: Assigned to you: Lou (Support)")
	f.handle(mockSlack)
	wantPosts(t, f.after(40*time.Second))
	wantPosts(t, f.after(10*time.Second), "UBEN: Assigned to you: Before the connector (Support)")
}

func TestSlackRateLimit(t *testing.T) {
	t.Parallel()
	f := withSlack(t)
	f.handle(func(w http.ResponseWriter, _ request) {
		w.Header().Set("Retry-After", "30")
		w.WriteHeader(http.StatusTooManyRequests)
	})
	f.write("c1", "Kim", nil)
	f.after(0)
	f.handle(mockSlack)
	wantPosts(t, f.after(20*time.Second))
	wantPosts(t, f.after(10*time.Second), "UANA: Assigned to you: Kim (Support)")
}

func TestUnknownAgentDoesNotDelayOthers(t *testing.T) {
	t.Parallel()
	f := withSlack(t)
	f.do(fsm.PutAgent{ID: "ben", Name: "Ben", Email: "ben@elsewhere.example"}, choose("ben", fsm.ChannelPreferences{Slack: true}),
		fsm.AssignConversation{Conversation: "old", Agent: "ben"})
	f.write("c1", "Kim", nil)
	wantPosts(t, f.after(0), "UANA: Assigned to you: Kim (Support)")
	if again := f.after(time.Second); len(again) != 0 || !strings.Contains(f.failure().Detail, "agent ben") {
		t.Errorf("%d more requests; the status is %q", len(again), f.failure().Detail)
	}
	f.wantItems("notification:ben not_found")
	f.do(fsm.PutAgent{ID: "ben", Name: "Ben", Email: "ben@example.com"}, fsm.RetryFailedItems{Connector: "out"})
	wantPosts(t, f.after(0), "UBEN: Assigned to you: Before the connector (Support)")
	f.wantItems()
}

func TestDismissedNotificationsAreDropped(t *testing.T) {
	t.Parallel()
	f := withSlack(t)
	f.respondWith(http.StatusOK, `{"ok":false,"error":"users_not_found"}`)
	f.write("c1", "Kim", nil)
	f.after(0)
	f.do(fsm.DismissFailedItems{Connector: "out", Item: "notification:ana"})
	f.handle(mockSlack)
	f.newLeader()
	wantPosts(t, f.after(retry.MaxBackoff))
	f.wantItems()
}

func TestOnlyOpenOffersAreSent(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		wait time.Duration
		then []fsm.Command
		want []string
	}{
		"open":       {want: []string{"UANA: Offered to you: Kim (Support)"}},
		"expired":    {wait: time.Minute},
		"withdrawn":  {then: []fsm.Command{fsm.AssignConversation{Conversation: "c1", Agent: "ben"}}},
		"read":       {then: []fsm.Command{fsm.ReadNotifications{Agent: "ana", UpTo: "9999.0"}}},
		"turned off": {then: []fsm.Command{choose("ana", fsm.ChannelPreferences{})}},
	} {
		t.Run(name, func(t *testing.T) {
			f := withSlack(t)
			f.do(fsm.PutTeam{ID: "help", Name: "Help", Members: []fsm.TeamMember{{Agent: "ana"}}, Rotation: &store.RotationSettings{OfferSeconds: new(uint32(30))}})
			f.write("c1", "Kim", nil)
			f.do(c.then...)
			wantPosts(t, f.after(c.wait), c.want...)
		})
	}
}

func TestPositionOfManyAgentsFitsTheCursor(t *testing.T) {
	t.Parallel()
	const huge = 1 << 40
	b := &backlog{read: store.RecordID{Index: 2 * huge}, recipients: map[store.AgentHandle]*recipient{}}
	for i := range store.AgentHandle(maxBehind + 1) {
		if size := len(b.position()); size > fsm.MaxPollPositionRunes {
			t.Fatalf("the position of %d agents has %d characters", i, size)
		}
		b.recipients[1<<30+i] = &recipient{waiting: []notice{{rec: &store.Record{ID: store.RecordID{Index: huge, N: 9999}}}}}
	}
	var p position
	if err := json.Unmarshal([]byte(b.position()), &p); err != nil || p.Read.Index != huge-1 || p.Behind != nil {
		t.Errorf("the position is %+v, %v; want one before the oldest notice", p, err)
	}
}

func TestEveryKindOfNoticeHasAText(t *testing.T) {
	t.Parallel()
	for language, w := range wordings {
		for _, kind := range store.NoticeKindNames() {
			if w.kinds[kind] == "" {
				t.Errorf("add %q to the wording %q in digest.go", kind, language)
			}
		}
	}
}
