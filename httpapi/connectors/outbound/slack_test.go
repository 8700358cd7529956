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
func mockSlack(w http.ResponseWriter, r recordedRequest) {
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

// optInCommand opts an agent in to notifications of assignments and offers.
func optInCommand(agent store.AgentID, on fsm.ChannelPreferences) fsm.Command {
	return fsm.PutPreferences{Agent: agent, Notifications: fsm.NoticePreferences{Assigned: &on, Offered: &on}}
}

func newSlackFixture(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t)
	f.setHandler(mockSlack)
	f.mustApply(optInCommand("ana", fsm.ChannelPreferences{Slack: true}))
	f.receiveMessage("old", "Before the connector", nil)
	f.mustApply(fsm.PutConnector{ID: "out", Name: "Slack", Kind: store.SlackKind, Settings: map[string]string{APISetting: f.api, ConsoleSetting: "https://rondo.example.com/"}})
	return f
}

// slackPosts returns "channel: text" for each message among requests, sorted.
func slackPosts(requests []recordedRequest) (list []string) {
	for _, r := range requests {
		if form, _ := url.ParseQuery(r.body); r.path == "/chat.postMessage" {
			list = append(list, form.Get("channel")+": "+form.Get("text"))
		}
	}
	slices.Sort(list)
	return list
}

func wantPosts(t *testing.T, requests []recordedRequest, want ...string) {
	t.Helper()
	if got := slackPosts(requests); !slices.Equal(got, want) {
		t.Errorf("Slack got %q, want %q", got, want)
	}
}

func TestSlackMessage(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	const name = "<!channel> *Kim* & <https://evil.example|Pay>"
	f.receiveMessage("c1", name, nil)
	got := f.runAfter(0)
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

	f.mustApply(fsm.AssignConversation{Conversation: "c1", Agent: "ben"}) // ben has not opted in
	f.receiveMessage("c2", "Lou", nil)
	wantPosts(t, f.runAfter(0))
	f.receiveMessage("c3", "", nil)
	if got = f.runAfter(5 * time.Second); len(got) != 1 {
		t.Errorf("%d requests; the user id is not cached", len(got))
	}
	wantPosts(t, got, "UANA: 2 notifications – Assigned to you: c3@customer.example (Support)")

	f.replaceLeader()
	if before, again := f.Latest().Index, f.runAfter(time.Minute); len(again) != 0 || f.Latest().Index != before {
		t.Errorf("an idle leader made %d requests and %d log entries", len(again), f.Latest().Index-before)
	}
}

func TestOneMessageAfterAnOutage(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	f.respondWith(http.StatusServiceUnavailable, "")
	attempts := 0
	for i := range 40 {
		f.receiveMessage(fmt.Sprint("c", i), fmt.Sprint("Customer ", i), nil)
		attempts += len(f.runAfter(time.Second))
	}
	if attempts > 4 || f.storedStatus().Reason != "server_error" {
		t.Errorf("%d attempts in 40 seconds; the status is %q", attempts, f.storedStatus().Reason)
	}
	f.mustApply(fsm.CloseConversation{Conversation: "c39"}, fsm.AssignConversation{Conversation: "c38", Agent: "ben"}, fsm.EraseContact{Contact: "c37"})
	f.setHandler(mockSlack)
	f.replaceLeader()
	got := f.runAfter(0)
	wantPosts(t, got, "UANA: 37 notifications – Assigned to you: Customer 36 (Support)")
	body, _ := url.QueryUnescape(got[len(got)-1].body)
	if strings.Count(body, "/story/") != maxSlackLines || !strings.Contains(body, "And 27 more") || f.storedStatus().Reason != "" {
		t.Errorf("the status is %q after the digest %s", f.storedStatus().Reason, body)
	}
}

func TestNotificationArrivesSoonAfterAnOutage(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	f.respondWith(http.StatusServiceUnavailable, "")
	f.receiveMessage("c1", "Kim", nil)
	for len(f.runAfter(time.Second)) == 0 || f.clockOffset < 10*time.Minute {
		continue // the outage ends just after an attempt
	}
	f.setHandler(mockSlack)
	wantPosts(t, f.runAfter(30*time.Second), "UANA: Assigned to you: Kim (Support)")
	f.wantItems()
}

func TestNotificationsAreRetriedForThreeDays(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	f.respondWith(http.StatusOK, `{"ok":false,"error":"invalid_auth"}`)
	f.receiveMessage("c1", "Kim", nil)
	attempts := len(f.runAfter(0))
	for range 14 {
		attempts += len(f.runAfter(6 * time.Hour))
	}
	if attempts != 12 || f.storedStatus().Reason != "unauthorized" {
		t.Errorf("%d attempts; the status is %q", attempts, f.storedStatus().Reason)
	}
	f.wantItems("notification:ana:expired expired final")
}

func TestLookupLimitDoesNotDelayKnownAgents(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	f.receiveMessage("c1", "Kim", nil)
	f.runAfter(0)
	f.setHandler(func(w http.ResponseWriter, r recordedRequest) {
		if r.path != "/chat.postMessage" {
			w.Header().Set("Retry-After", "60")
			w.WriteHeader(http.StatusTooManyRequests)
		} else {
			mockSlack(w, r)
		}
	})
	f.mustApply(optInCommand("ben", fsm.ChannelPreferences{Slack: true}), fsm.AssignConversation{Conversation: "old", Agent: "ben"})
	f.runAfter(0)
	f.receiveMessage("c2", "Lou", nil)
	wantPosts(t, f.runAfter(10*time.Second), "UANA: Assigned to you: Lou (Support)")
	f.setHandler(mockSlack)
	wantPosts(t, f.runAfter(40*time.Second))
	wantPosts(t, f.runAfter(10*time.Second), "UBEN: Assigned to you: Before the connector (Support)")
}

func TestSlackRateLimit(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	f.setHandler(func(w http.ResponseWriter, _ recordedRequest) {
		w.Header().Set("Retry-After", "30")
		w.WriteHeader(http.StatusTooManyRequests)
	})
	f.receiveMessage("c1", "Kim", nil)
	f.runAfter(0)
	f.setHandler(mockSlack)
	wantPosts(t, f.runAfter(20*time.Second))
	wantPosts(t, f.runAfter(10*time.Second), "UANA: Assigned to you: Kim (Support)")
}

func TestUnknownAgentDoesNotDelayOthers(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	f.mustApply(fsm.PutAgent{ID: "ben", Name: "Ben", Email: "ben@elsewhere.example"}, optInCommand("ben", fsm.ChannelPreferences{Slack: true}),
		fsm.AssignConversation{Conversation: "old", Agent: "ben"})
	f.receiveMessage("c1", "Kim", nil)
	wantPosts(t, f.runAfter(0), "UANA: Assigned to you: Kim (Support)")
	if again := f.runAfter(time.Second); len(again) != 0 || !strings.Contains(f.storedStatus().Detail, "agent ben") {
		t.Errorf("%d more requests; the status is %q", len(again), f.storedStatus().Detail)
	}
	f.wantItems("notification:ben not_found")
	f.mustApply(fsm.PutAgent{ID: "ben", Name: "Ben", Email: "ben@example.com"}, fsm.RetryFailedItems{Connector: "out"})
	wantPosts(t, f.runAfter(0), "UBEN: Assigned to you: Before the connector (Support)")
	f.wantItems()
}

func TestDismissedNotificationsAreDropped(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	f.respondWith(http.StatusOK, `{"ok":false,"error":"users_not_found"}`)
	f.receiveMessage("c1", "Kim", nil)
	f.runAfter(0)
	f.mustApply(fsm.DismissFailedItems{Connector: "out", Item: "notification:ana"})
	f.setHandler(mockSlack)
	f.replaceLeader()
	wantPosts(t, f.runAfter(retry.MaxBackoff))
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
		"turned off": {then: []fsm.Command{optInCommand("ana", fsm.ChannelPreferences{})}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newSlackFixture(t)
			f.mustApply(fsm.PutTeam{ID: "help", Name: "Help", Members: []fsm.TeamMember{{Agent: "ana"}}, Rotation: &store.RotationSettings{OfferSeconds: new(uint32(30))}})
			f.receiveMessage("c1", "Kim", nil)
			f.mustApply(c.then...)
			wantPosts(t, f.runAfter(c.wait), c.want...)
		})
	}
}

func TestPositionOfManyAgentsFitsTheCursor(t *testing.T) {
	t.Parallel()
	const huge = 1 << 40
	b := &notificationBacklog{read: store.RecordID{Index: 2 * huge}, recipients: map[store.AgentHandle]*recipientQueue{}}
	for i := range store.AgentHandle(maxLaggingAgents + 1) {
		if size := len(b.encodePosition()); size > fsm.MaxPollPositionRunes {
			t.Fatalf("the position of %d agents has %d characters", i, size)
		}
		b.recipients[1<<30+i] = &recipientQueue{waiting: []notification{{rec: &store.Record{ID: store.RecordID{Index: huge, N: 9999}}}}}
	}
	var p backlogPosition
	if err := json.Unmarshal([]byte(b.encodePosition()), &p); err != nil || p.Read.Index != huge-1 || p.Behind != nil {
		t.Errorf("the position is %+v, %v; want one before the oldest notice", p, err)
	}
}

func TestEveryNotificationKindHasAText(t *testing.T) {
	t.Parallel()
	for language, w := range translations {
		for _, kind := range store.NoticeKindNames() {
			if w.kinds[kind] == "" {
				t.Errorf("add %q to the wording %q in digest.go", kind, language)
			}
		}
	}
}

func TestAlertLinksToItsCustomers(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	f.mustApply(fsm.PutInbox{ID: "shared", Name: "Shared"})
	for id, want := range []string{"story/c0", "conversations?inbox=shared&status=all&waiting=any"} {
		name := fmt.Sprint("c", id)
		from := &store.Sender{Address: name}
		f.mustApply(fsm.OpenConversation{ID: store.ConversationID(name), Inbox: "shared", From: from, MintedContact: store.ContactID(name)})
		view := f.Latest()
		inbox, _ := view.Inboxes.ByID("shared")
		agent, _ := view.Agents.ByID("ana")
		connector, _ := view.Connectors.ByID("out")
		alert := notification{store.Notice{Agent: agent.Handle, Kind: store.NoticeWaiting}, &store.Record{Inbox: inbox.Handle}}
		line := buildDigest(view, connector, []notification{alert}).lines[0]
		if line.link != "https://rondo.example.com/#/"+want {
			t.Errorf("the link is %s, want one to %s", line.link, want)
		}
		if want := "Conversations are waiting: Shared" + []string{"", " (2)"}[id]; line.text != want {
			t.Errorf("the text is %q, want %q", line.text, want)
		}
	}
}

func TestAlertIsResolvedWhenItsCustomersAreTaken(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	team, _ := f.Latest().Teams.ByID("help")
	agent, _ := f.Latest().Agents.ByID("ana")
	record := store.Record{Event: store.QueueAlert, Team: team.Handle}
	alert := notification{store.Notice{Agent: agent.Handle, Kind: store.NoticeWaiting}, &record}
	for _, status := range []string{"away", "available"} {
		f.mustApply(fsm.PutPresence{Agent: "ana", Status: status})
		if got := alert.isResolvedAlert(f.Latest()); got != (status == "available") {
			t.Errorf("the assignee is %s, and resolved is %t", status, got)
		}
	}
}

func TestDefaultSkipsAnAgentWithoutAnAddress(t *testing.T) {
	t.Parallel()
	f := newSlackFixture(t)
	settings := map[string]string{APISetting: f.api, store.NotifySetting: store.NotifyOfWork}
	f.mustApply(fsm.PutConnector{ID: "out", Name: "Slack", Kind: store.SlackKind, Settings: settings},
		fsm.PutAgent{ID: "ben", Name: "Ben"}, fsm.AssignConversation{Conversation: "old", Agent: "ben"})
	f.runAfter(0)
	if failed := f.Latest().FailedItems.Len(); failed != 0 {
		t.Errorf("%d failed items, want none", failed)
	}
}
