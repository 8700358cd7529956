package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples,
		PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "sms", Opens: new(false), Settings: map[string]string{"account": "1055"},
			Sealed: []NamedSealed{{"app_secret", store.Sealed{1, 2}}}},
		DeleteConnector{"wa"},
		NoteConnectors{[]ConnectorNote{{ID: "wa", Event: true, Refused: 2, Reason: "late", Detail: "its clock is wrong"}}},
	)
}

func newConnectorHarness(t *testing.T) *harness {
	l := newHarness(t)
	l.mustApply(PutInbox{ID: "support", Name: "Support"})
	return l
}

// TestConnectorSecretRotation: for a day the secret before is good, too, and what is not
// named stays.
func TestConnectorSecretRotation(t *testing.T) {
	l := newConnectorHarness(t)
	put := func(secrets ...NamedSealed) {
		l.mustApply(PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support", Sealed: secrets})
	}
	good := func(name string) string {
		row, _ := l.state.Connectors.ByID("wa")
		return fmt.Sprint(row.SecretsAt(name, l.state.NowMs))
	}
	put(NamedSealed{"token", store.Sealed{9}}, NamedSealed{"app_secret", store.Sealed{1}})
	before, _ := l.state.Connectors.ByID("wa")
	put(NamedSealed{"app_secret", store.Sealed{1}})
	if after, _ := l.state.Connectors.ByID("wa"); after.Revision != before.Revision {
		t.Error("the same secret again is a change")
	}
	put(NamedSealed{"app_secret", store.Sealed{2}})
	if got := good("app_secret") + good("token"); got != "[[2] [1]][[9]]" {
		t.Errorf("good are %s, not the new one, the one before and what was not named", got)
	}
	put(NamedSealed{"app_secret", store.Sealed{3}})
	if got := good("app_secret"); got != "[[3] [2]]" {
		t.Errorf("good are %s, not two at most", got)
	}
	l.nowMs += store.ConnectorSecretKeptMs
	l.apply()
	if row, _ := l.state.Connectors.ByID("wa"); len(row.Secrets) != 2 {
		t.Errorf("after a day it has %d secrets, want 2", len(row.Secrets))
	}
	put(NamedSealed{"app_secret", nil})
	if got := good("app_secret") + good("token"); got != "[][[9]]" {
		t.Errorf("good are %s after one was taken away", got)
	}
	for r := range l.state.Revisions.Of(store.Subject{Noun: store.NounConnector, Handle: uint64(before.Handle)}) {
		if row, err := store.RowOf[store.Connector](r); err != nil || len(row.Secrets) > 0 {
			t.Errorf("revision %d holds secrets: %v", r.Revision, err)
		}
	}
}

func TestConnectorsAreLimited(t *testing.T) {
	l := newConnectorHarness(t)
	put := PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support"}
	for want, change := range map[string]func(c *PutConnector){
		"/kind":              func(c *PutConnector) { c.Kind = "pigeon" },
		"/inbox":             func(c *PutConnector) { c.Inbox = "no-such" },
		"/settings":          func(c *PutConnector) { c.Settings = numberedAttributes(store.MaxConnectorSettings + 1) },
		"/settings/mapping":  func(c *PutConnector) { c.Settings = map[string]string{"mapping": asciiText(store.MaxSettingRunes + 1)} },
		"/secrets/app a":     func(c *PutConnector) { c.Sealed = []NamedSealed{{"app a", store.Sealed{1}}} },
		"/secrets/token":     func(c *PutConnector) { c.Sealed = []NamedSealed{{"token", make(store.Sealed, store.MaxSealedBytes+1)}} },
		"/secrets/app_token": func(c *PutConnector) { c.Secrets = map[string]string{"app_token": asciiText(store.MaxSecretBytes + 1)} },
		"/secrets":           func(c *PutConnector) { c.Sealed = make([]NamedSealed, store.MaxConnectorSecrets+1) },
	} {
		c := put
		change(&c)
		if c.Secrets != nil { // they never come into the log
			if r, _ := store.AsRejection(c.Check()); r == nil || r.Fields[0].Pointer != want {
				t.Errorf("%s: %v", want, r)
			}
			continue
		}
		if r := l.mustReject(c); len(r.Fields) != 1 || r.Fields[0].Pointer != want {
			t.Errorf("%s: refused for %+v", want, r.Fields)
		}
	}
	for i := range store.MaxConnectors {
		put.ID = store.ConnectorID(fmt.Sprint("c", i))
		l.mustApply(put)
	}
	put.ID = "one-more"
	if r := l.mustReject(put); r.Reason != store.TooManyConnectors {
		t.Errorf("one more than may be: %s", r.Reason)
	}
	put.ID = "c0"
	for i := range store.MaxConnectorSecrets {
		put.Sealed = []NamedSealed{{fmt.Sprint("s", i), store.Sealed{1}}}
		l.mustApply(put)
	}
	put.Sealed = []NamedSealed{{"another", store.Sealed{1}}}
	if r := l.mustReject(put); r.Reason != store.ListFull {
		t.Errorf("one secret more than may be: %s", r.Reason)
	}
}

// TestConnectorsSurviveSnapshot: a snapshot holds them, and one that was removed is the same when it
// is put again, without its secrets.
func TestConnectorsSurviveSnapshot(t *testing.T) {
	l := newConnectorHarness(t)
	put := PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support", Settings: map[string]string{"b": "2", "a": "1"}, Sealed: []NamedSealed{{"app_secret", store.Sealed{1}}}}
	l.mustApply(put, NoteConnectors{[]ConnectorNote{{ID: "wa", Event: true}, {ID: "wa", Refused: 3, Reason: "late", Detail: "x"}, {ID: "no-such", Refused: 1}}})
	first, _ := l.state.Connectors.ByID("wa")
	if first.News != (store.ConnectorNews{EventMs: l.nowMs, Refused: 3, RefusedMs: l.nowMs, Reason: "late", Detail: "x"}) || first.Setting("a") != "1" {
		t.Errorf("it is %+v", first)
	}
	written := snapshotBytes(t, l.state)
	read, err := store.ReadSnapshot(bytes.NewReader(written))
	if err != nil {
		t.Fatal(err)
	}
	if again, _ := read.Connectors.ByID("wa"); !store.SameRow(again, first) || !bytes.Equal(snapshotBytes(t, read), written) {
		t.Errorf("the snapshot gives back %+v", again)
	}
	l.mustApply(DeleteConnector{"wa"})
	if _, ok := l.state.Connectors.ByID("wa"); ok {
		t.Error("it is there after it was removed")
	}
	put.Sealed = nil
	l.mustApply(put)
	if again, _ := l.state.Connectors.ByID("wa"); again.Handle != first.Handle || len(again.Secrets) != 0 || again.News != (store.ConnectorNews{}) {
		t.Errorf("put again it is %+v", again)
	}
}

func init() {
	samples = append(samples, NoteFailedItem{"sms", "message:5", "c1", "expired", "too late", true}, RetryFailedItems{"sms", "message:5"},
		DismissFailedItems{"sms", "message:5"}, RotateConnectorSecret{"mail", "refresh_token", store.Sealed{1}, store.Sealed{2}})
	laterRows["failed_items"] = store.FailedItem{
		Connector: 1, ID: "message:5", Conversation: 2, Reason: "expired", Detail: "too late", SinceMs: 3, Final: true, Dismissed: true, Sending: true, RetrySeq: 4,
	}
}

func failedItemsIn(l *harness) []store.FailedItem { return slices.Collect(l.state.FailedItems.All()) }

func TestRetryAndDismissFailedItems(t *testing.T) {
	l := newReplyHarness(t)
	l.mustApply(NoteFailedItem{Connector: "sms", Item: "message:1", Conversation: "c1", Reason: "expired", Final: true}, NoteFailedItem{Connector: "sms", Item: "message:2", Reason: "limited"})
	_ = l.mustReject(RetryFailedItems{"sms", "message:1"})
	_ = l.mustReject(DismissFailedItems{"sms", "message:3"})
	l.mustApply(RetryFailedItems{Connector: "sms"})
	items := failedItemsIn(l)
	if len(items) != 2 || items[0].RetrySeq != 0 || items[0].Conversation != l.conversation("c1").Handle || items[1].RetrySeq != l.state.Seq {
		t.Errorf("after a retry: %+v", items)
	}
	if read, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, l.state))); err != nil || !slices.Equal(slices.Collect(read.FailedItems.All()), items) {
		t.Errorf("the snapshot lost the items: %v", err)
	}
	l.mustApply(DismissFailedItems{Connector: "sms"}, NoteFailedItem{Connector: "sms", Item: "message:2", Reason: "refused"})
	if items = failedItemsIn(l); len(items) != 1 || items[0].IsShown() {
		t.Errorf("after a dismissal and another failure: %+v", items)
	}
	if l.mustApply(DeleteConnector{"sms"}); len(failedItemsIn(l)) != 0 {
		t.Error("a deleted connector has items")
	}
}

func TestFailedItemLimitKeepsPendingWork(t *testing.T) {
	l := newReplyHarness(t)
	for i := range store.MaxFailedItems + 2 {
		l.mustApply(NoteFailedItem{Connector: "sms", Item: store.ItemID(fmt.Sprint("email:", 1000+i)), Reason: "server_error", Final: i == 1})
	}
	items := failedItemsIn(l)
	if last := items[len(items)-1]; len(items) != store.MaxFailedItems || items[0].ID != "email:1000" || items[1].ID != "email:1002" || last.ID != "email:1500" {
		t.Errorf("%d items: %s, %s, ..., %s; want only the final one displaced", len(items), items[0].ID, items[1].ID, last.ID)
	}
}

func TestClaimedMessageIsMarkedAsSending(t *testing.T) {
	l := newReplyHarness(t)
	due := replyPathIn(l).Due
	l.mustApply(ClaimReply{Conversation: "c1", Message: due})
	if items := failedItemsIn(l); len(items) != 1 || !items[0].Sending || items[0].IsShown() {
		t.Errorf("after the claim: %+v", items)
	}
	if l.mustApply(ClaimReply{"c1", due, ReleaseReply}); len(failedItemsIn(l)) != 0 {
		t.Errorf("after the release: %+v", failedItemsIn(l))
	}
}

func mailboxWithToken(token byte, inbox store.InboxID) PutConnector {
	return PutConnector{ID: "mail", Name: "Mail", Kind: IMAPKind, Inbox: inbox, Sealed: []NamedSealed{{"refresh_token", store.Sealed{token}}}}
}

func TestRotatedSecretNeverReplacesAnOperators(t *testing.T) {
	l := newReplyHarness(t)
	inbox, _ := l.state.Inboxes.Get(l.conversation("c1").Inbox)
	l.mustApply(mailboxWithToken(1, inbox.ID))
	before, _ := l.state.Connectors.ByID("mail")
	l.mustApply(RotateConnectorSecret{"mail", "refresh_token", store.Sealed{1}, store.Sealed{2}})
	if c, _ := l.state.Connectors.ByID("mail"); c.Revision != before.Revision || len(c.Secrets) != 1 || c.Secrets[0].Sealed[0] != 2 || before.Secrets[0].Sealed[0] != 1 {
		t.Errorf("%+v became %+v", before, c)
	}
	l.mustApply(mailboxWithToken(9, inbox.ID))
	_ = l.mustReject(RotateConnectorSecret{"mail", "refresh_token", store.Sealed{2}, store.Sealed{3}})
}

func init() {
	samples = append(samples, PutPollCursor{"mail", 3, "inbox", 4, "uid 17", "unauthorized", "enter a new password"})
	laterRows["poll_cursors"] = store.PollCursor{Connector: 1, Stream: "inbox", Version: 2, Position: "uid 17", MovedMs: 3, Reason: "unauthorized", Detail: "enter a new password", FailedMs: 4}
}

func newPollingHarness(t *testing.T) (*harness, PutConnector, store.Connector) {
	l := newConnectorHarness(t)
	put := PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "support"}
	l.mustApply(put)
	row, _ := l.state.Connectors.ByID("sms")
	return l, put, row
}

func TestPollCursorRejectsStaleWrites(t *testing.T) {
	l, put, c := newPollingHarness(t)
	cursor := func() store.PollCursor { return l.state.PollCursors.At(c.Handle, "inbox") }
	first := PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "inbox", Position: "1"}
	l.mustApply(first)
	if r := l.mustReject(first); r.Reason != store.Superseded {
		t.Errorf("a write from an old version: %s", r.Reason)
	}

	moved := cursor().MovedMs
	l.nowMs += 1000
	l.mustApply(PutPollCursor{c.ID, c.Revision, "inbox", cursor().Version, "1", "connection", "no route"})
	if got := cursor(); got.MovedMs != moved || got.FailedMs != l.nowMs || got.Detail != "no route" {
		t.Errorf("after a failure the cursor is %+v", got)
	}
	read, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, l.state)))
	if err != nil || read.PollCursors.At(c.Handle, "inbox") != cursor() {
		t.Errorf("the snapshot lost the cursor: %v", err)
	}

	put.Name = "Texts"
	l.mustApply(put)
	if r := l.mustReject(PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "inbox", Version: cursor().Version}); r.Reason != store.Superseded {
		t.Errorf("a write with old settings: %s", r.Reason)
	}
	if cursor().Position != "1" {
		t.Errorf("changing the connector moved its cursor to %q", cursor().Position)
	}

	l.mustApply(DeleteConnector{c.ID})
	l.mustApply(put)
	if r := l.mustReject(first); r.Reason != store.Superseded || l.state.PollCursors.Len() != 0 {
		t.Errorf("a recreated connector has %d cursors, and an old write gets %s", l.state.PollCursors.Len(), r.Reason)
	}
}

func TestPollCursorLimits(t *testing.T) {
	l, _, c := newPollingHarness(t)
	put := PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "s", Position: asciiText(MaxPollPositionRunes + 1)}
	if r := l.mustReject(put); len(r.Fields) != 1 || r.Fields[0].Pointer != "/position" {
		t.Errorf("a position that is too long: %+v", r.Fields)
	}
	put.Position = asciiText(MaxPollPositionRunes)
	for i := range MaxPollStreams {
		put.Stream = fmt.Sprint("s", i)
		l.mustApply(put)
	}
	put.Version = l.state.PollCursors.At(c.Handle, put.Stream).Version
	l.mustApply(put)
	put.Stream, put.Version = "one-more", 0
	if r := l.mustReject(put); r.Reason != store.ListFull {
		t.Errorf("one stream too many: %s", r.Reason)
	}
}
