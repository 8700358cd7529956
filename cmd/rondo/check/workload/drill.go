package workload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// drillWriteMix needs only one team and one inbox. It closes as many conversations as it opens.
var drillWriteMix = []writeShare{
	{15, receiveMessage},
	{18, snoozeConversation},
	{20, submitForm},
	{80, openOrCloseConversation},
	{86, assignConversation},
	{94, requeueConversation},
	{100, changePresence},
}

// drillPoolSize is small, so that reads often meet a conversation that has just changed.
const drillPoolSize = 20

func openOrCloseConversation(c *client) {
	state := c.load.state
	state.mu.Lock()
	full := len(state.open.items) >= drillPoolSize
	state.mu.Unlock()
	if full {
		closeConversation(c)
	} else {
		openConversation(c)
	}
}

// maxWriteWait is shorter than a reader's interval, so that reads keep their rate while writes fail.
const maxWriteWait = 200 * time.Millisecond

// awaitWrite returns the conversation of the next acknowledged write, or "" after maxWriteWait. A follower
// lags for only milliseconds, which reads on a fixed schedule rarely hit at a drill's low rate.
func (l *Workload) awaitWrite() string {
	select {
	case id := <-l.justWritten:
		return id
	case <-time.After(maxWriteWait):
		return ""
	}
}

// announceWrite passes the conversation of an acknowledged write to a reader in awaitWrite, if there is one.
func (l *Workload) announceWrite(op *history.Op) {
	if op.Outcome != history.OK || op.Response.Conversation == "" {
		return
	}
	select {
	case l.justWritten <- op.Response.Conversation:
	default:
	}
}

// classifyDrillRejection returns the outcome of a rejected attempt. A drill may run through a proxy, and
// its token may expire, so not every rejection is definite.
func classifyDrillRejection(op *history.Op) string {
	switch status := op.Response.Status; {
	case op.Response.Code == "": // from a proxy, which may have passed the request on
		op.Attempts.Unknown++
		return history.Unknown
	case status == http.StatusUnauthorized, status == http.StatusForbidden, status == http.StatusRequestTimeout:
		// The node may not have looked up the idempotency key, so an earlier attempt may have taken effect.
		op.Attempts.Rejected++
		return history.Unsent
	}
	return history.Rejected
}

// The two groups of senders, and the size of each in a drill.
const (
	openingSenders = 1
	messageSenders = 2
	drillSenders   = 8
)

// senderAddress returns the address of a group's nth sender. A drill has few senders, whose
// addresses cannot be those of real customers.
func senderAddress(prefix string, group, n int) string {
	if prefix == "" {
		return fmt.Sprintf("+%d%d", group, n)
	}
	return fmt.Sprintf("%scustomer-%d%d", prefix, group, n%drillSenders)
}

// ErrHistoryExpired means that the cluster no longer has the events of a run.
var ErrHistoryExpired = errors.New("the cluster no longer has all events since the start; see rondo cluster limits")

// ReadEventsUntilActor calls onEvent for the events that query selects, up to but without the first whose actor is last.
// Unlike a pause in the stream, that event proves that none is outstanding.
func ReadEventsUntilActor(ctx context.Context, api *http.Client, server string, query url.Values, last string, idleTimeout time.Duration,
	onEvent func(history.Record, []byte)) error {
	var ended bool
	var result error
	err := readEventStream(ctx, api, server, query, idleTimeout, func(e history.Event, data []byte) bool {
		var event struct{ Data history.Record }
		result = json.Unmarshal(data, &event)
		if e.Reset {
			result = ErrHistoryExpired
		}
		ended = result != nil || event.Data.Actor == last
		if !ended {
			event.Data.ID = e.ID
			onEvent(event.Data, data)
		}
		return !ended
	})
	if ended {
		return result
	}
	return fmt.Errorf("read the events: %w", err)
}
