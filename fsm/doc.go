// Package fsm is the replicated state machine: it applies commands and produces the new state
// and the records of the event history.
//
// The package is deterministic. It uses no clock, random numbers, goroutines, I/O, logging, Raft
// or HTTP. Package cluster delivers entries to it, package httpapi exposes its state, and package
// store defines the stored data and the snapshot format.
//
// Invariant: the same entries produce the same bytes on every machine and in every version that
// can read them.
//
// # From a message to a decision
//
// Apply is the only way to change the state; DryRun works on a copy. A new customer's first
// message takes this path, on which the steps after Apply are methods of Tx:
//
//  1. Apply decodes the entry's commands and fires the timers that are due. applyItem checks the
//     idempotency key, and executeCommand validates and authorises the command (apply.go).
//  2. The command, ReceiveMessage, calls findOrCreateContactByAny and newConversation (message.go).
//  3. routeNewConversation gives the conversation to the inbox's bot, if any (conversation_pending.go).
//  4. Otherwise route tries the rules, the contact's owner and the other direct routes, and then
//     routeByInboxMode (route.go).
//  5. For a rotation inbox, routeToTeam sets the team and the position in its queue, and
//     routeWithinTeam checks that the team assigns automatically (queue.go).
//  6. assignOrQueue asks whose turn it is (pickNext, rotation_pick.go). If no member is eligible,
//     runFallback runs the team's fallback or calls addToQueue, and serveQueue continues later.
//  7. assignTurn consumes the turn, or calls makeOffer if the team requires acceptance.
//  8. setAssignment stores the conversation and passes the decision to emit, which appends it to
//     the event history. runRecordHooks then updates timers and notifications (tx.go).
//  9. settle derives the consequences of everything that the command wrote (settle.go).
//
// # Files
//
// Files are grouped by prefix:
//
//   - apply, tx, entry, timer, job: applying a Raft entry, and its background work
//   - settle*, invariants*: the consequences of a change, and what tests check after every entry
//   - command*, semantics, codec_generated: the command registry, preconditions, feature levels
//   - message*, conversation_*, lead*, contact*, account: customers and their requests
//   - agent*, group, team*, inbox*, schedule*, view: the configuration
//   - route*: which team or agent a conversation goes to
//   - queue*, rotation_*, offer*: queue order, whose turn it is, and acceptance
//   - presence*, capacity*: who is available, and who is at a limit
//   - decision, escalation*, sla: undo and refunds, escalations, service levels
//   - rule*: rules, their triggers, runs and steps
//   - notification, assignment_message, warning: what agents, customers and callers are told
//   - connector*, helpdesk*, webhook*: integrations
//   - access_*: sign-in, tokens, permissions and scopes
//   - history_*, retention_*: the event history, what simulations replay, and the deletion of old data
//   - cluster_*: nodes, checkpoints, limits and restore
//
// Commands, timers and jobs are registered by number in commands.go, timer.go and job.go, where a
// new one takes an unused number. Rejection messages are numbered in package sentence.
package fsm
