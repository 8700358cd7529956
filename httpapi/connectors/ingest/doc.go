// Package ingest turns provider events into commands: customer messages, agent replies, and
// assignment and availability changes at a help desk.
//
//	channel, err := ingest.ChannelOf(connector)
//	err = ingester.Ingest(ctx, connector, events) // nil means that all are committed
//
// Events may be submitted again, in any order. Each has an idempotency key that the cluster
// remembers for a day.
//
// A link-only connector opens no conversations and adds no customer messages. It only links help
// desk conversations to Rondo's. If the channel's own message has not arrived yet, the state
// holds the link until it does.
//
// A help desk's events concern a ticket, which has a conversation of its own (ticket.go). A
// connector's mapping selects the inbox, or excludes the event (mapping.go).
//
// Package connectors verifies deliveries. Read ingester.go, then message.go, agent_reply.go,
// link.go and desk_changes.go. mail.go decides what an email is, and set_aside.go records every event that is not applied.
package ingest
