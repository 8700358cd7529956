package desksync

import (
	"context"
	"errors"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// isMessageExpired reports whether a conversation's assignment message is too old to be sent.
func (v conversationSync) isMessageExpired() bool {
	return v.Message != 0 && leaderloop.Now(v.Cluster).Sub(time.UnixMilli(v.MessageMs)) > retry.MessageTTL
}

// sendAssignmentMessage sends the assignment message that is due. It marks the message in the state
// first, so that it is never sent twice.
func (v conversationSync) sendAssignmentMessage(ctx context.Context, note *fsm.NoteMirror) error {
	switch {
	case v.Sending != 0:
		v.abandonPossiblySentMessage(ctx, note, v.Sending, retry.LeaderChanged)
	case v.Reason == MessageUnsure && note.Reason == "" && note.Agent == v.agent.ID && v.Agent == v.agent.Handle:
		note.Reason, note.Detail = v.Reason, v.Detail // a further sync does not resolve the uncertainty
	}
	stale := v.isMessageExpired()
	if v.Message == 0 || !stale && (v.connector.AssignmentSyncMode() != store.AssignmentsWrite || note.Agent != v.agent.ID) {
		return nil // the new assignee gets a new message
	}
	claim := fsm.NoteMirror{Connector: note.Connector, Conversation: note.Conversation, NotedMessage: fsm.NotedMessage{Sending: v.Message}}
	if _, done := v.propose(ctx, claim, principal); !done {
		return nil
	}
	rec, _ := v.view.Records.At(v.Message)
	text, due := fsm.AssignmentMessage(v.view, rec)
	reassigned := rec.Agent != 0 && rec.Agent != v.agent.Handle
	if !due || reassigned || stale {
		if due && !reassigned {
			v.items.RecordFailure(ctx, retry.Item{ID: store.MessageItemID(v.Message), Conversation: v.conversation.ID}, retry.ExpiredMessageFailure(), time.Now())
		}
		note.Finished = v.Message
		return nil
	}
	id, err := v.desk.SendMessage(ctx, v.Remote, text)
	var f *provider.Failure
	switch {
	case !errors.As(err, &f):
		note.Finished, note.SentAs = v.Message, id
		if note.Reason == MessageUnsure {
			note.Reason, note.Detail = "", "" // the customer has been informed
		}
		return nil
	case f.Uncertain:
		v.abandonPossiblySentMessage(ctx, note, v.Message, f.Error())
		return nil
	}
	note.Unsent = v.Message
	return f
}

// abandonPossiblySentMessage abandons a message that may have been sent.
func (v conversationSync) abandonPossiblySentMessage(ctx context.Context, note *fsm.NoteMirror, message store.RecordPosition, reason string) {
	note.Finished = message
	f := retry.PossiblySentFailure(reason)
	note.Reason, note.Detail = MessageUnsure, f.Detail
	v.items.RecordFailure(ctx, retry.Item{ID: store.MessageItemID(message), Conversation: v.conversation.ID}, f, time.Now())
	if v.shouldWarn() {
		v.Logger.Warn("an assignment message may not have reached the customer", "connector", v.connector.ID, "conversation", v.conversation.ID, "reason", reason)
	}
}
