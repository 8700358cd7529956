package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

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
