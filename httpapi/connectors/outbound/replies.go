package outbound

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// replyWindow is how long after the customer's last message WhatsApp and Telegram Business allow
// free text, less a margin for clock skew.
const replyWindow = 24*time.Hour - time.Minute

// dueAssignmentMessages returns the messages that are not backing off, or have been dismissed.
func (o *connectorState) dueAssignmentMessages(view *store.State, now time.Time, limit int) (due []store.ReplyPath) {
	for path := range view.ReplyPaths.DueOfConnector(o.connector.Handle) {
		if !o.isReady(view, store.MessageItemID(path.Due), now) || o.items.IsDelayed(path.Address.To, now) {
			continue
		}
		if due = append(due, path); len(due) == limit {
			break
		}
	}
	return due
}

// obsoleteItems returns the stored messages that are no longer due: a newer one has replaced them, or
// an earlier leader has not stored their result. It must not be called during a round.
func (o *connectorState) obsoleteItems(view *store.State, now time.Time) (rows []store.FailedItem) {
	for row := range view.FailedItems.OfConnector(o.connector.Handle) {
		if kind, _ := row.ID.Split(); kind != store.ItemMessage || row.Final || row.Sending && now.Sub(o.elected) <= requestTimeout {
			continue
		}
		if path, _ := view.ReplyPaths.Get(row.Conversation); path.Connector != row.Connector || store.MessageItemID(path.Due) != row.ID {
			rows = append(rows, row)
		}
	}
	return rows
}

// sendDueAssignmentMessages is one round of assignment messages.
func (s *Sender) sendDueAssignmentMessages(ctx context.Context, o *connectorState) {
	view := s.Cluster.Latest()
	for _, row := range o.obsoleteItems(view, s.Now()) {
		if row.Sending {
			o.items.RecordFailure(ctx, retry.Item{ID: row.ID}, retry.PossiblySentFailure(retry.LeaderChanged), s.Now())
		} else {
			o.items.RecordSuccess(ctx, row.ID)
		}
	}
	due := o.dueAssignmentMessages(view, s.Now(), maxPerRound)
	s.sendAll(ctx, o, len(due), func(i int) (bool, *provider.Failure) { return s.sendAssignmentMessage(ctx, o, due[i].Conversation) })
}

// sendAssignmentMessage sends or drops the message that is due in a conversation.
func (s *Sender) sendAssignmentMessage(ctx context.Context, o *connectorState, handle store.ConversationHandle) (tried bool, f *provider.Failure) {
	if !leaderloop.AwaitQuorumContact(ctx, s.Cluster) {
		return false, nil
	}
	view, c := s.Cluster.Latest(), o.connector
	path, _ := view.ReplyPaths.Get(handle)
	if path.Due == 0 || path.Connector != c.Handle || view.Settings.Outgoing.IsPaused() {
		return false, nil
	}
	conversation, _ := view.Conversations.Get(handle)
	item := retry.Item{ID: store.MessageItemID(path.Due), Conversation: conversation.ID}
	claim := func(do string) bool {
		command := fsm.ClaimReply{Conversation: conversation.ID, Message: path.Due, Do: do}
		rejection, err := leaderloop.Commit(ctx, s.Cluster, fsm.NewItem(command, "system:outbound", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}))
		return err == nil && rejection == nil
	}
	ch, known := channels[c.Kind]
	text, dueMs, current := fsm.PendingReplyText(view, path)
	if !known || !current || text == "" || o.isDismissed(view, item.ID) {
		claim(fsm.DropReply) // the next round deletes its row
		return false, nil
	}
	if f := expiryFailure(s.Now(), dueMs, path, ch); f != nil {
		o.items.RecordFailure(ctx, item, f, s.Now()) // before the drop, so that it cannot go unreported
		return claim(fsm.DropReply), f
	}
	secret, f := s.requiredSecret(c, ch.secret)
	if reason := WhyCannotSend(c, view.NowMs, func(string) bool { return true }); f == nil && reason != "" {
		f = provider.MisconfiguredFailure("the connector " + reason)
	}
	if f != nil {
		return true, f
	}
	if !claim("") {
		return false, nil
	}
	f = ch.send(ctx, s.Transport, reply{path.Address, truncateUTF16(text, ch.maxUnits), apiBaseURL(c, ch.api), c.Setting("account"), secret})
	switch {
	case f == nil || f.Reason == provider.OptedOut:
		o.items.RecordSuccess(ctx, item.ID)
		return true, nil
	case f.Uncertain:
		o.items.RecordFailure(ctx, item, retry.PossiblySentFailure(f.Error()), s.Now())
		f.Detail = "an assignment message may not have reached the customer and will not be resent"
	case f.Recovery == provider.Final || claim(fsm.ReleaseReply):
		o.items.RecordFailure(ctx, item, f, s.Now())
	}
	if f.Scope == provider.ScopeRecipient {
		o.items.Hold(path.Address.To, f, s.Now())
	}
	return true, f
}

func expiryFailure(now time.Time, dueMs int64, path store.ReplyPath, ch replyChannel) *provider.Failure {
	switch {
	case now.Sub(time.UnixMilli(dueMs)) > retry.MessageTTL:
		return retry.ExpiredMessageFailure()
	case ch.hasReplyWindow(path.Address) && now.Sub(time.UnixMilli(path.LastInboundMs)) > replyWindow:
		return &provider.Failure{Reason: provider.WindowClosed, Recovery: provider.Final, Detail: "an assignment message was not sent because the customer last wrote more than 24 hours ago"}
	default:
		return nil
	}
}
