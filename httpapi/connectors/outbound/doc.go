// Package outbound sends messages through connectors: assignment messages to customers on
// WhatsApp, Twilio and Telegram, and notifications to agents by Slack and e-mail. Only the leader
// sends, and it finds the pending work in the state.
//
// Invariant: an assignment message is sent at most once. It is claimed in the state first
// (fsm.ClaimReply), and released only if the provider certainly did not accept it.
//
// Notifications are read from the event history, and the position is stored after each round. A
// new leader can therefore repeat one round, but skips nothing. Everything that is waiting for
// an agent goes into one message, and obsolete notifications are dropped just before sending.
//
// A message or an agent that fails backs off alone (package retry), until it is sent, dismissed
// or expired: a message after an hour, and a notification after three days.
//
// Errors that are stored or logged never contain a customer's address or a message's text.
//
// Read sender.go (the loop), then replies.go and channels.go for customers, and backlog.go,
// notify.go, digest.go, details.go, slack.go and smtp.go for agents. request.go makes the HTTP requests.
package outbound
