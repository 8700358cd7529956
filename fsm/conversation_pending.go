package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A conversation is set aside while it is pending (with a bot, or awaiting a handoff) or
// snoozed. It then uses no turn and is in no queue. When it becomes open, route decides who gets
// it.

// routeNewConversation routes a new conversation. The inbox's bot gets it first, in any inbox mode, and keeps
// it until the handoff. status is the status that the caller requested; "" lets the inbox
// decide.
func (tx *Tx) routeNewConversation(c *store.Conversation, inbox store.Inbox, status string) {
	bot, skipped := botForNewConversation(tx.State, inbox)
	switch {
	case status != store.StatusOpen.String() && skipped == store.NoteNone:
		tx.setNewConversationPending(c, inbox, bot)
	case status == store.StatusPending.String():
		tx.setNewConversationPending(c, inbox, 0)
	default:
		if status == "" && inbox.Rules.Bot != 0 {
			tx.notes = append(tx.notes, skipped)
		}
		tx.route(c, inbox, store.ConversationOpened)
	}
}

// setNewConversationPending makes a new conversation pending, assigned to bot or, if bot is 0, to no one.
func (tx *Tx) setNewConversationPending(c *store.Conversation, inbox store.Inbox, bot store.AgentHandle) {
	tx.subject = c.Handle
	c.Status = store.StatusPending
	tx.setPending(c, inbox, bot, store.ConversationOpened)
}

func (tx *Tx) setPending(c *store.Conversation, inbox store.Inbox, bot store.AgentHandle, event store.EventType) {
	next := store.Assignment{State: store.StateManual, Cause: store.CausePending, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: bot}
	d := store.Decision{Kind: store.DecidedWaiting, Trigger: event, PreviousAssignee: c.Assignment.Assignee, Cause: store.CausePending}
	if bot != 0 {
		next.State, next.Cause = store.StateAssigned, store.CauseNone
		d.Kind, d.Cause = store.DecidedBot, store.CauseNone
	}
	tx.setAssignment(c, next, d, event)
}

// botOf returns the inbox's bot, and whether it can take conversations.
func botOf(s *store.State, inbox store.Inbox) (store.AgentHandle, bool) {
	return inbox.Rules.Bot, isBotAvailable(s, inbox.Rules.Bot)
}

// botForNewConversation returns the inbox's bot, and the note that says why it is skipped, if it is. A customer who
// returns to a conversation is exempt from the limit, because only the bot knows that conversation.
func botForNewConversation(s *store.State, inbox store.Inbox) (bot store.AgentHandle, skipped store.DecisionNote) {
	switch bot, isAvailable := botOf(s, inbox); {
	case !isAvailable:
		return bot, store.BotAbsent
	case isBotAtLimit(s, bot) && s.Has(feature.FullBotsBypassed):
		return bot, store.BotAtCapacity
	default:
		return bot, store.NoteNone
	}
}

// isBotAtLimit also counts pending conversations, which are no part of an agent's load.
func isBotAtLimit(s *store.State, bot store.AgentHandle) bool {
	own := store.LoadKey{Agent: bot}
	limit, load := s.CapacityLimit(own), s.OpenConversationLoad(own)
	for range s.Conversations.PendingWith(bot) {
		if load >= limit {
			break
		}
		load++
	}
	return limit > 0 && load >= limit
}

// isBotAvailable reports whether a bot can take conversations. A bot needs no presence, but once it
// has one it is bypassed unless available, for example after its lease expires.
func isBotAvailable(s *store.State, handle store.AgentHandle) bool {
	bot, ok := s.Agents.GetUnlessRemoved(handle)
	neverSetPresence := bot.LatestPresence == 0
	return ok && bot.Kind == store.Bot && !bot.NotOnboarded && !bot.Suspended && (neverSetPresence || bot.Presence.Status == rotation.StatusAvailable)
}

// handOffFromBot opens a pending conversation and routes it to people. The turn is taken at this
// point.
func (tx *Tx) handOffFromBot(c *store.Conversation, event store.EventType) {
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	tx.subject = c.Handle
	c.Status = store.StatusOpen
	if event == store.ConversationHandedOff && tx.Has(feature.HandoffsAvoidBot) {
		deprioritizeAgent(tx.State, c, c.Assignment.Assignee) // the bot may be a member of the team
	}
	had := c.Assignment.Assignee
	isDefaultAssignee := had != 0 && inbox.Mode == store.ModeDefaultAssignee && inbox.Rules.DefaultAssignee == had
	if isDefaultAssignee && !(hasExplicitDestination(tx.State, *c) && tx.Has(feature.TransfersHandOff)) {
		tx.leaveUnassigned(c, inbox.Team, store.CauseMode, event) // routing would give it straight back to the bot
		return
	}
	tx.route(c, inbox, event)
}

// wakeSnoozed reopens a conversation whose snooze has ended.
func (tx *Tx) wakeSnoozed(handle store.ConversationHandle) {
	if c, ok := tx.Conversations.Get(handle); ok && c.Status == store.StatusSnoozed {
		tx.reopen(&c)
	}
}

// unsnooze ends a snooze without routing the conversation. The caller stores c.
func (tx *Tx) unsnooze(c *store.Conversation) {
	if c.Status != store.StatusSnoozed {
		return
	}
	tx.Timers.Delete(c.WakeTimer())
	tx.restartHoldAlert(*c)
	c.Status, c.UntilMs, c.NoWakeOnMessage = store.StatusOpen, 0, false
}

// openForAssignee opens c for the agent who is about to get it. A pending conversation stays
// pending if that agent is a bot, and one that goes back to its inbox's bot is pending again. The caller stores c.
func (tx *Tx) openForAssignee(c *store.Conversation, agent store.Agent) {
	tx.unsnooze(c)
	if c.Status == store.StatusPending && agent.Kind != store.Bot {
		c.Status = store.StatusOpen
	}
	if isInboxBot(tx.State, c, agent) {
		c.Status = store.StatusPending
	}
}

// isInboxBot reports whether c is pending while the agent has it.
func isInboxBot(s *store.State, c *store.Conversation, agent store.Agent) bool {
	inbox := s.Inboxes.Find(c.Inbox)
	return s.Has(feature.PendingFollowsBot) && agent.Kind == store.Bot && inbox != nil && inbox.Rules.Bot == agent.Handle
}

// CanHandOff reports whether c is pending, or open with a bot, for example through a fallback.
func CanHandOff(s *store.State, c *store.Conversation) bool {
	if c.Status == store.StatusPending {
		return true
	}
	assignee, _ := s.Agents.Get(c.CurrentAssignee())
	return s.Has(feature.PendingFollowsBot) && c.Status == store.StatusOpen && assignee.Kind == store.Bot && c.Inbox != 0
}

// isAlreadyAssignedTo reports whether assigning c to agent would change nothing.
func isAlreadyAssignedTo(c store.Conversation, agent store.Agent) bool {
	return c.Assignment.State == store.StateAssigned && c.Assignment.Assignee == agent.Handle &&
		(c.Status == store.StatusOpen || c.Status == store.StatusPending && agent.Kind == store.Bot)
}

// rejectTakingFromBot rejects taking a conversation from a bot that has not handed it off.
func (tx *Tx) rejectTakingFromBot(c store.Conversation, agent store.Agent) error {
	if c.Status != store.StatusPending || c.Assignment.State != store.StateAssigned || c.Assignment.Assignee == agent.Handle {
		return nil
	}
	assignee, _ := tx.Agents.Get(c.Assignment.Assignee)
	return tx.conflictRejection(c, store.ConversationPending, "bot %s has been handling conversation %q since %s; wait for the handoff, or ask a supervisor to assign it",
		agentOrNobody(assignee.ID), c.ID, formatTime(c.Assignment.SinceMs))
}

// unassignFromRemovedAgent unassigns a conversation from a removed agent. An open conversation is
// requeued, a pending one is handed off, and a snoozed one stays unassigned until it wakes.
func (tx *Tx) unassignFromRemovedAgent(c *store.Conversation) {
	tx.subject = c.Handle
	switch c.Status {
	case store.StatusPending:
		tx.handOffFromBot(c, store.ConversationHandedOff)
	case store.StatusSnoozed:
		if tx.Has(feature.RedistributedMoveOn) {
			deprioritizeAgent(tx.State, c, c.Assignment.Assignee)
		}
		tx.setAssignment(c, store.Assignment{SinceMs: tx.NowMs, Team: c.Assignment.Team},
			store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationUnassigned, PreviousAssignee: c.Assignment.Assignee}, store.ConversationUnassigned)
	default:
		team, _ := tx.Teams.Get(c.Assignment.Team)
		tx.removeFromQueue(c, team)
		tx.requeue(c, store.ConversationRequeued)
	}
}

// HandOffConversation hands a pending conversation, which is with a bot or unassigned, to the
// inbox's normal routing. A turn is used only at this point. After a transfer has handed the conversation off, the
// request succeeds and changes nothing.
type HandOffConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// Replaces the conversation's whole requirement before it is routed. `{}` removes the requirement. If omitted, it is unchanged.
	Requires *store.Requirement `json:"requires" cbor:"40,keyasint,omitempty" since:"14"`
	// Custom attributes to set before the conversation is routed. An empty value removes an attribute, and those
	// that you omit are kept. A conversation has at most 32.
	Attributes *map[string]string `json:"attributes" cbor:"41,keyasint,omitempty" since:"14"`
	// RequiresNothing stands for an empty Requires, which the log omits. NewItem sets it.
	RequiresNothing bool `json:"-" cbor:"42,keyasint,omitempty" since:"14"`
}

// Validate implements Command.
func (c HandOffConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	c.update().check(&check)
	return check.Err()
}

func (c HandOffConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}

func (c HandOffConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	switch {
	case err != nil:
		return store.Result{}, err
	case !CanHandOff(tx.State, &row) && wasHandedOffToTeam(tx.State, row) && tx.Has(feature.TransfersHandOff):
		tx.subject, tx.lastDecision = row.Handle, tx.LastDecision(row)
		return tx.conversationResult(false), nil
	case !CanHandOff(tx.State, &row):
		return store.Result{}, store.Reject(store.NotPending, "conversation %q is %s, not pending, so it cannot be handed off; requeue or assign it instead", row.ID, row.Status)
	}
	if err := tx.rejectUpdate(&row, c.update()); err != nil {
		return store.Result{}, err
	}
	c.update().applyTo(tx.State, &row)
	tx.handOffFromBot(&row, store.ConversationHandedOff)
	result := tx.conversationResult(false)
	if c.Requires != nil {
		result.Warnings = tx.noEligibleMemberWarnings(row.Handle)
	}
	return result, nil
}

// wasHandedOffToTeam reports whether c was handed off to a chosen team, and no person has decided about it since.
func wasHandedOffToTeam(s *store.State, c store.Conversation) bool {
	rec, _ := findRecentRecord(s, c, func(rec *store.Record) bool {
		isByPerson := rec.Decision != nil && isDecidedByPerson(s, *rec)
		return isByPerson || rec.Event == store.ConversationHandedOff || rec.Event == store.ConversationIsClosed
	})
	return rec.Event == store.ConversationHandedOff && hasExplicitDestination(s, c)
}
