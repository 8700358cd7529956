package outbound

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// replyWindow is how long after the customer's last message WhatsApp and Telegram Business allow
// free text, less a margin for clock skew.
const replyWindow = 24*time.Hour - time.Minute

// Reasons why a message was not sent although no request was rejected.
const (
	windowClosed helpdesk.Reason = "window_closed"
	expired      helpdesk.Reason = "expired"
)

func dueReplies(view *store.State, c store.Connector, limit int) (due []store.ReplyPath) {
	for path := range view.ReplyPaths.DueAt(c.Handle) {
		if due = append(due, path); len(due) == limit {
			break
		}
	}
	return due
}

// reply is one round of assignment messages.
func (s *Sender) reply(ctx context.Context, o *outlet) {
	due := dueReplies(s.Cluster.Latest(), o.connector, maxPerRound)
	s.sendAll(ctx, o, len(due), func(i int) (bool, *helpdesk.Failure) { return s.replyIn(ctx, o.connector, due[i].Conversation) })
}

// replyIn sends or drops the message that is due in a conversation.
func (s *Sender) replyIn(ctx context.Context, c store.Connector, handle store.ConversationHandle) (tried bool, f *helpdesk.Failure) {
	view := s.Cluster.Latest()
	path, _ := view.ReplyPaths.Get(handle)
	if path.Due == 0 || path.Connector != c.Handle || view.Settings.Outgoing.Paused() {
		return false, nil
	}
	conversation, _ := view.Conversations.Get(handle)
	claim := func(do string) bool {
		command := fsm.ClaimReply{Conversation: conversation.ID, Message: path.Due, Do: do}
		rejection, err := leaderloop.Tell(ctx, s.Cluster, fsm.NewItem(command, "system:outbound", "", store.IdempotencyKey{Source: store.KeyMinted, Text: uuid.NewString()}))
		return err == nil && rejection == nil
	}
	ch, known := channels[c.Kind]
	text, dueMs, current := fsm.DueReply(view, path)
	if !known || !current || text == "" {
		claim(fsm.DropReply)
		return false, nil
	}
	if f := tooLate(s.Now(), dueMs, path, ch); f != nil {
		return claim(fsm.DropReply), f
	}
	secret, f := s.secret(c, ch.secret)
	if why := CannotSend(c, view.NowMs, func(string) bool { return true }); f == nil && why != "" {
		f = &helpdesk.Failure{Reason: notSetUp, Detail: "the connector " + why}
	}
	if f != nil {
		return true, f
	}
	if !claim("") {
		return false, nil
	}
	f = ch.send(ctx, s.Network, reply{path.Address, shortened(text, ch.maxUnits), apiOf(c, ch.api), c.Setting("account"), secret})
	switch {
	case f != nil && f.Uncertain:
		f.Detail = "an assignment message may not have reached the customer and will not be resent"
	case ofProvider(f):
		claim(fsm.ReleaseReply)
	}
	return true, f
}

func tooLate(now time.Time, dueMs int64, path store.ReplyPath, ch channel) *helpdesk.Failure {
	switch {
	case now.Sub(time.UnixMilli(dueMs)) > messageLife:
		return &helpdesk.Failure{Reason: expired, Detail: "an assignment message was dropped because it could not be sent within an hour"}
	case ch.windowed(path.Address) && now.Sub(time.UnixMilli(path.WroteMs)) > replyWindow:
		return &helpdesk.Failure{Reason: windowClosed, Detail: "an assignment message was not sent because the customer last wrote more than 24 hours ago"}
	default:
		return nil
	}
}
