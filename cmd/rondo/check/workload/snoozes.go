package workload

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

const (
	// snoozeLength outlasts a quick failover, so that a successor must fire some of its predecessor's timers.
	snoozeLength = 2 * time.Second

	// wakeTimeout is how long the end of a run waits for the last snoozes.
	wakeTimeout = 5 * snoozeLength
)

// snoozeConversation opens a conversation, and snoozes it.
func snoozeConversation(c *client) {
	if !c.load.o.Config.Snoozes {
		openConversation(c)
		return
	}
	opening, r := c.beginOpenIn(c.randomRotationInbox())
	c.perform(opening, r)
	if opening.Outcome != history.OK || opening.Response.ConversationDetails == nil {
		return
	}
	// The cluster's time, unlike the client's, is the one that timers follow.
	openedAt, err := time.Parse(time.RFC3339, opening.Response.ConversationDetails.OpenedAt)
	if err != nil {
		return
	}
	until := openedAt.Add(snoozeLength)
	subject := history.OpArguments{Conversation: opening.Subject.Conversation, Inbox: opening.Subject.Inbox, UntilMs: until.UnixMilli()}
	op := c.load.beginOp(c.number, history.Snooze, subject)
	path := "/v1/conversations/" + url.PathEscape(subject.Conversation) + "/snooze"
	r = request{method: http.MethodPost, path: path, body: map[string]any{"until": until}}
	c.perform(op, r)
	c.maybeResend(op, r)
	c.closeLater(poolItem{subject.Conversation, subject.Inbox})
}

// randomRotationInbox returns an inbox that assigns without offers.
func (c *client) randomRotationInbox() string {
	inboxes := c.load.state.rotationInboxes
	return inboxes[c.random.IntN(len(inboxes))]
}

// closeLater keeps a conversation from the other operations, whose effect on a snooze or a lead the checkers do not model.
// It closes a random one of those conversations in its place, so that some snoozes end early.
func (c *client) closeLater(item poolItem) {
	const kept = 16
	state := c.load.state
	state.mu.Lock()
	state.reserved.put(item, c.random)
	isFull := len(state.reserved.items) > kept
	state.mu.Unlock()
	if isFull {
		c.actOnPooledConversation(&state.reserved, true, history.Close, "")
	}
}

// AwaitSnoozes waits until hasSnoozed returns false, so that no timer changes the final state while it is read.
// It gives up silently, because the checkers report a snooze that never ends.
func AwaitSnoozes(ctx context.Context, hasSnoozed func() bool) {
	ctx, cancel := context.WithTimeout(ctx, wakeTimeout)
	defer cancel()
	for ctx.Err() == nil && hasSnoozed() {
		sleep.For(ctx, 200*time.Millisecond)
	}
}
