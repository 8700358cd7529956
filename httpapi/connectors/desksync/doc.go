// Package desksync syncs assignees between Rondo and help desks, in both directions.
//
// Pending work is stored in the state (store.DeskSync), and only the leader performs it. Before
// writing, the leader reads the assignee from the help desk. If it differs from the last synced
// value, a person changed it and Rondo follows. Otherwise Rondo updates the help desk. A lost
// response, a lost event, an echo or a brief overlap of leaders therefore costs an extra
// request, never a wrong assignee.
//
// Invariant: the customer's assignment message is sent at most once. It is marked as sent in the
// state first, so a lost response or a leader failure can drop it but cannot duplicate it.
//
// Every five minutes the leader also fetches messages missed from providers that do not retry
// webhooks.
//
// The ticket's status is followed in the same read, and never written. Every five minutes the
// leader reconciles recently changed tickets, in case their webhooks were lost. A ticket system is
// polled instead (poll.go). For every help desk, the table in decision.go says who gets a ticket.
//
// An unreachable help desk is retried with increasing backoff, and the state records the reason
// (store.HelpDesk). A failing conversation backs off on its own, and is retried until it succeeds or
// an operator dismisses it (retry.go). MaxRequests, MaxRequestsPerDesk and package helpdesk limit the
// requests.
//
// Read syncer.go (scheduling), account.go (backoff), conversation.go and plan.go (one conversation),
// assignment_message.go, agents.go, missed_messages.go and reconcile.go.
package desksync
