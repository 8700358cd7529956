package ingest

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// replyLevel is the feature level that reply addresses need.
const replyLevel = 7

// withReplyAddress adds the sender's address to a customer's message, if the connector sends
// assignment messages. It travels in the same command, so the message that the assignment causes
// cannot become due without it.
func withReplyAddress(v *store.State, c store.Connector, e connectors.Event, command fsm.Command) fsm.Command {
	if e.Kind != connectors.Message || e.Automatic || !c.SendsReplies() || v.Semantics < replyLevel {
		return command
	}
	switch m := command.(type) {
	case fsm.ReceiveMessage:
		m.Reply = e.ReplyAddress(c)
		return m
	case fsm.AddMessage:
		m.Reply = e.ReplyAddress(c)
		return m
	default:
		return command
	}
}
