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
			Sealed: []NamedEncryptedSecret{{"app_secret", store.EncryptedSecret{1, 2}}}},
		DeleteConnector{"wa"},
		NoteConnectors{[]ConnectorNote{{ID: "wa", Event: true, Rejected: 2, Reason: "late", Detail: "its clock is wrong"}}},
	)
}

func newConnectorHarness(t *testing.T) *harness {
	h := newHarness(t)
	h.mustApply(PutInbox{ID: "support", Name: "Support"})
	return h
}

// TestConnectorSecretRotation checks that the previous secret stays valid for a day, and that secrets omitted
// from the command are kept.
func TestConnectorSecretRotation(t *testing.T) {
	h := newConnectorHarness(t)
	put := func(secrets ...NamedEncryptedSecret) {
		h.mustApply(PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support", Sealed: secrets})
	}
	good := func(name string) string {
		row, _ := h.state.Connectors.ByID("wa")
		return fmt.Sprint(row.SecretsAt(name, h.state.NowMs))
	}
	put(NamedEncryptedSecret{"token", store.EncryptedSecret{9}}, NamedEncryptedSecret{"app_secret", store.EncryptedSecret{1}})
	before, _ := h.state.Connectors.ByID("wa")
	put(NamedEncryptedSecret{"app_secret", store.EncryptedSecret{1}})
	if after, _ := h.state.Connectors.ByID("wa"); after.Revision != before.Revision {
		t.Error("the same secret again is a change")
	}
	put(NamedEncryptedSecret{"app_secret", store.EncryptedSecret{2}})
	if got := good("app_secret") + good("token"); got != "[[2] [1]][[9]]" {
		t.Errorf("good are %s, not the new one, the one before and what was not named", got)
	}
	put(NamedEncryptedSecret{"app_secret", store.EncryptedSecret{3}})
	if got := good("app_secret"); got != "[[3] [2]]" {
		t.Errorf("good are %s, not two at most", got)
	}
	h.nowMs += store.ConnectorSecretRetentionMs
	h.apply()
	if row, _ := h.state.Connectors.ByID("wa"); len(row.Secrets) != 2 {
		t.Errorf("after a day it has %d secrets, want 2", len(row.Secrets))
	}
	put(NamedEncryptedSecret{"app_secret", nil})
	if got := good("app_secret") + good("token"); got != "[][[9]]" {
		t.Errorf("good are %s after one was taken away", got)
	}
	for r := range h.state.Revisions.OfResource(store.ResourceRef{Kind: store.ResourceConnector, Handle: uint64(before.Handle)}) {
		if row, err := store.DecodeRevisionRow[store.Connector](r); err != nil || len(row.Secrets) > 0 {
			t.Errorf("revision %d holds secrets: %v", r.Revision, err)
		}
	}
}

func TestConnectorsAreLimited(t *testing.T) {
	h := newConnectorHarness(t)
	put := PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support"}
	for want, change := range map[string]func(c *PutConnector){
		"/kind":             func(c *PutConnector) { c.Kind = "pigeon" },
		"/inbox":            func(c *PutConnector) { c.Inbox = "no-such" },
		"/settings":         func(c *PutConnector) { c.Settings = numberedAttributes(store.MaxConnectorSettings + 1) },
		"/settings/mapping": func(c *PutConnector) { c.Settings = map[string]string{"mapping": asciiText(store.MaxSettingRunes + 1)} },
		"/secrets/app a":    func(c *PutConnector) { c.Sealed = []NamedEncryptedSecret{{"app a", store.EncryptedSecret{1}}} },
		"/secrets/token": func(c *PutConnector) {
			c.Sealed = []NamedEncryptedSecret{{"token", make(store.EncryptedSecret, store.MaxEncryptedSecretBytes+1)}}
		},
		"/secrets/app_token": func(c *PutConnector) { c.Secrets = map[string]string{"app_token": asciiText(store.MaxSecretBytes + 1)} },
		"/secrets":           func(c *PutConnector) { c.Sealed = make([]NamedEncryptedSecret, store.MaxConnectorSecrets+1) },
	} {
		c := put
		change(&c)
		if c.Secrets != nil { // plaintext secrets never enter the log
			if r, _ := store.AsRejection(c.Validate()); r == nil || r.Fields[0].Pointer != want {
				t.Errorf("%s: %v", want, r)
			}
			continue
		}
		if r := h.mustReject(c); len(r.Fields) != 1 || r.Fields[0].Pointer != want {
			t.Errorf("%s: refused for %+v", want, r.Fields)
		}
	}
	for i := range store.MaxConnectors {
		put.ID = store.ConnectorID(fmt.Sprint("c", i))
		h.mustApply(put)
	}
	put.ID = "one-more"
	if r := h.mustReject(put); r.Reason != store.TooManyConnectors {
		t.Errorf("one more than may be: %s", r.Reason)
	}
	put.ID = "c0"
	for i := range store.MaxConnectorSecrets {
		put.Sealed = []NamedEncryptedSecret{{fmt.Sprint("s", i), store.EncryptedSecret{1}}}
		h.mustApply(put)
	}
	put.Sealed = []NamedEncryptedSecret{{"another", store.EncryptedSecret{1}}}
	if r := h.mustReject(put); r.Reason != store.ListFull {
		t.Errorf("one secret more than may be: %s", r.Reason)
	}
}

// TestConnectorsSurviveSnapshot checks that a snapshot holds connectors, and that a deleted connector keeps
// its identity, but not its secrets, when it is recreated.
func TestConnectorsSurviveSnapshot(t *testing.T) {
	h := newConnectorHarness(t)
	put := PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support", Settings: map[string]string{"b": "2", "a": "1"}, Sealed: []NamedEncryptedSecret{{"app_secret", store.EncryptedSecret{1}}}}
	h.mustApply(put, NoteConnectors{[]ConnectorNote{{ID: "wa", Event: true}, {ID: "wa", Rejected: 3, Reason: "late", Detail: "x"}, {ID: "no-such", Rejected: 1}}})
	first, _ := h.state.Connectors.ByID("wa")
	if first.Stats != (store.ConnectorStats{EventMs: h.nowMs, Rejected: 3, RejectedMs: h.nowMs, Reason: "late", Detail: "x"}) || first.Setting("a") != "1" {
		t.Errorf("it is %+v", first)
	}
	written := snapshotBytes(t, h.state)
	read, err := store.ReadSnapshot(bytes.NewReader(written))
	if err != nil {
		t.Fatal(err)
	}
	if again, _ := read.Connectors.ByID("wa"); !store.IsSameRow(again, first) || !bytes.Equal(snapshotBytes(t, read), written) {
		t.Errorf("the snapshot gives back %+v", again)
	}
	h.mustApply(DeleteConnector{"wa"})
	if _, ok := h.state.Connectors.ByID("wa"); ok {
		t.Error("it is there after it was removed")
	}
	put.Sealed = nil
	h.mustApply(put)
	if again, _ := h.state.Connectors.ByID("wa"); again.Handle != first.Handle || len(again.Secrets) != 0 || again.Stats != (store.ConnectorStats{}) {
		t.Errorf("put again it is %+v", again)
	}
}

func init() {
	samples = append(samples, NoteFailedItem{"sms", "message:5", "c1", "expired", "too late", true}, RetryFailedItems{"sms", "message:5"},
		DismissFailedItems{"sms", "message:5"}, RotateConnectorSecret{"mail", "refresh_token", store.EncryptedSecret{1}, store.EncryptedSecret{2}})
	laterRows["failed_items"] = store.FailedItem{
		Connector: 1, ID: "message:5", Conversation: 2, Reason: "expired", Detail: "too late", SinceMs: 3, Final: true, Dismissed: true, Sending: true, RetrySeq: 4,
	}
}

func failedItemsIn(h *harness) []store.FailedItem { return slices.Collect(h.state.FailedItems.All()) }

func TestRetryAndDismissFailedItems(t *testing.T) {
	h := newReplyHarness(t)
	h.mustApply(NoteFailedItem{Connector: "sms", Item: "message:1", Conversation: "c1", Reason: "expired", Final: true}, NoteFailedItem{Connector: "sms", Item: "message:2", Reason: "limited"})
	_ = h.mustReject(RetryFailedItems{"sms", "message:1"})
	_ = h.mustReject(DismissFailedItems{"sms", "message:3"})
	h.mustApply(RetryFailedItems{Connector: "sms"})
	items := failedItemsIn(h)
	if len(items) != 2 || items[0].RetrySeq != 0 || items[0].Conversation != h.conversation("c1").Handle || items[1].RetrySeq != h.state.Seq {
		t.Errorf("after a retry: %+v", items)
	}
	if read, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, h.state))); err != nil || !slices.Equal(slices.Collect(read.FailedItems.All()), items) {
		t.Errorf("the snapshot lost the items: %v", err)
	}
	h.mustApply(DismissFailedItems{Connector: "sms"}, NoteFailedItem{Connector: "sms", Item: "message:2", Reason: "refused"})
	if items = failedItemsIn(h); len(items) != 1 || items[0].IsVisible() {
		t.Errorf("after a dismissal and another failure: %+v", items)
	}
	if h.mustApply(DeleteConnector{"sms"}); len(failedItemsIn(h)) != 0 {
		t.Error("a deleted connector has items")
	}
}

func TestFailedItemLimitKeepsPendingWork(t *testing.T) {
	h := newReplyHarness(t)
	for i := range store.MaxFailedItems + 2 {
		h.mustApply(NoteFailedItem{Connector: "sms", Item: store.ItemID(fmt.Sprint("email:", 1000+i)), Reason: "server_error", Final: i == 1})
	}
	items := failedItemsIn(h)
	if last := items[len(items)-1]; len(items) != store.MaxFailedItems || items[0].ID != "email:1000" || items[1].ID != "email:1002" || last.ID != "email:1500" {
		t.Errorf("%d items: %s, %s, ..., %s; want only the final one displaced", len(items), items[0].ID, items[1].ID, last.ID)
	}
}

func TestClaimedMessageIsMarkedAsSending(t *testing.T) {
	h := newReplyHarness(t)
	due := replyPathIn(h).Due
	h.mustApply(ClaimReply{Conversation: "c1", Message: due})
	if items := failedItemsIn(h); len(items) != 1 || !items[0].Sending || items[0].IsVisible() {
		t.Errorf("after the claim: %+v", items)
	}
	if h.mustApply(ClaimReply{"c1", due, ReleaseReply}); len(failedItemsIn(h)) != 0 {
		t.Errorf("after the release: %+v", failedItemsIn(h))
	}
}

func mailboxWithToken(token byte, inbox store.InboxID) PutConnector {
	return PutConnector{ID: "mail", Name: "Mail", Kind: IMAPKind, Inbox: inbox, Sealed: []NamedEncryptedSecret{{"refresh_token", store.EncryptedSecret{token}}}}
}

func TestRotatedSecretNeverReplacesAnOperators(t *testing.T) {
	h := newReplyHarness(t)
	inbox, _ := h.state.Inboxes.Get(h.conversation("c1").Inbox)
	h.mustApply(mailboxWithToken(1, inbox.ID))
	before, _ := h.state.Connectors.ByID("mail")
	h.mustApply(RotateConnectorSecret{"mail", "refresh_token", store.EncryptedSecret{1}, store.EncryptedSecret{2}})
	if c, _ := h.state.Connectors.ByID("mail"); c.Revision != before.Revision || len(c.Secrets) != 1 || c.Secrets[0].Sealed[0] != 2 || before.Secrets[0].Sealed[0] != 1 {
		t.Errorf("%+v became %+v", before, c)
	}
	h.mustApply(mailboxWithToken(9, inbox.ID))
	_ = h.mustReject(RotateConnectorSecret{"mail", "refresh_token", store.EncryptedSecret{2}, store.EncryptedSecret{3}})
}

func init() {
	samples = append(samples, PutPollCursor{"mail", 3, "inbox", 4, "uid 17", "unauthorized", "enter a new password"})
	laterRows["poll_cursors"] = store.PollCursor{Connector: 1, Stream: "inbox", Version: 2, Position: "uid 17", MovedMs: 3, Reason: "unauthorized", Detail: "enter a new password", FailedMs: 4}
}

func newPollingHarness(t *testing.T) (*harness, PutConnector, store.Connector) {
	h := newConnectorHarness(t)
	put := PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "support"}
	h.mustApply(put)
	row, _ := h.state.Connectors.ByID("sms")
	return h, put, row
}

func TestPollCursorRejectsStaleWrites(t *testing.T) {
	h, put, c := newPollingHarness(t)
	cursor := func() store.PollCursor { return h.state.PollCursors.ByStream(c.Handle, "inbox") }
	first := PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "inbox", Position: "1"}
	h.mustApply(first)
	if r := h.mustReject(first); r.Reason != store.Superseded {
		t.Errorf("a write from an old version: %s", r.Reason)
	}

	moved := cursor().MovedMs
	h.nowMs += 1000
	h.mustApply(PutPollCursor{c.ID, c.Revision, "inbox", cursor().Version, "1", "connection", "no route"})
	if got := cursor(); got.MovedMs != moved || got.FailedMs != h.nowMs || got.Detail != "no route" {
		t.Errorf("after a failure the cursor is %+v", got)
	}
	read, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, h.state)))
	if err != nil || read.PollCursors.ByStream(c.Handle, "inbox") != cursor() {
		t.Errorf("the snapshot lost the cursor: %v", err)
	}

	put.Name = "Texts"
	h.mustApply(put)
	if r := h.mustReject(PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "inbox", Version: cursor().Version}); r.Reason != store.Superseded {
		t.Errorf("a write with old settings: %s", r.Reason)
	}
	if cursor().Position != "1" {
		t.Errorf("changing the connector moved its cursor to %q", cursor().Position)
	}

	h.mustApply(DeleteConnector{c.ID})
	h.mustApply(put)
	if r := h.mustReject(first); r.Reason != store.Superseded || h.state.PollCursors.Len() != 0 {
		t.Errorf("a recreated connector has %d cursors, and an old write gets %s", h.state.PollCursors.Len(), r.Reason)
	}
}

func TestPollCursorLimits(t *testing.T) {
	h, _, c := newPollingHarness(t)
	put := PutPollCursor{Connector: c.ID, Revision: c.Revision, Stream: "s", Position: asciiText(MaxPollPositionRunes + 1)}
	if r := h.mustReject(put); len(r.Fields) != 1 || r.Fields[0].Pointer != "/position" {
		t.Errorf("a position that is too long: %+v", r.Fields)
	}
	put.Position = asciiText(MaxPollPositionRunes)
	for i := range MaxPollStreams {
		put.Stream = fmt.Sprint("s", i)
		h.mustApply(put)
	}
	put.Version = h.state.PollCursors.ByStream(c.Handle, put.Stream).Version
	h.mustApply(put)
	put.Stream, put.Version = "one-more", 0
	if r := h.mustReject(put); r.Reason != store.ListFull {
		t.Errorf("one stream too many: %s", r.Reason)
	}
}
