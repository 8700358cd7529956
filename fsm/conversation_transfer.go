package fsm

import (
	"cmp"
	"errors"
	"strconv"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// TransferConversation transfers a conversation to a team. An assignee who is a member of that
// team and has capacity there keeps it, unless `reassign` is set or they do not meet a new `requires`. Otherwise the team's rotation
// assigns it, using a turn, or it waits to be claimed if the team has no automatic assignment.
// Later requeues return it to this team. A pending conversation is handed off to the team.
type TransferConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The id of the destination team.
	Team store.TeamID `json:"team" cbor:"2,keyasint"`
	// Reject the request with `team_changed` unless the conversation is in this team. With null,
	// it must be in no team.
	IfTeam ExpectedTeam `json:"if_team" cbor:"3,keyasint"`
	// Reject the request with `assignee_changed` unless this agent is the current assignee. With
	// null, the conversation must be unassigned.
	IfAssignee ExpectedAssignee `json:"if_assignee" cbor:"4,keyasint"`
	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"5,keyasint,omitempty"`
	// The reason, shown in the event history. At most 200 characters. Do not include personal data
	// about the customer.
	Reason DecisionReason `json:"reason" cbor:"6,keyasint,omitempty"`
	// Take the conversation from its assignee even if they are a member of the team, or if it is
	// already in that team. The rotation returns it to them only if no other member is eligible.
	Reassign bool `json:"reassign" cbor:"7,keyasint,omitempty" since:"7"`
	// Replaces the conversation's whole requirement before it is routed. `{}` removes the requirement. If omitted, it is unchanged.
	Requires *store.Requirement `json:"requires" cbor:"40,keyasint,omitempty" since:"14"`
	// Custom attributes to set before the conversation is routed. An empty value removes an attribute, and those
	// that you omit are kept. A conversation has at most 32.
	Attributes *map[string]string `json:"attributes" cbor:"41,keyasint,omitempty" since:"14"`
	// RequiresNothing stands for an empty Requires, which the log omits. NewItem sets it.
	RequiresNothing bool `json:"-" cbor:"42,keyasint,omitempty" since:"14"`
}

// An ExpectedTeam is the team that a client expects; "" means no team. The zero value expects
// nothing.
type ExpectedTeam struct {
	_    struct{} `cbor:",toarray"`
	Set  bool
	Team store.TeamID
}

// UnmarshalJSON accepts a team id, or null for no team.
func (e *ExpectedTeam) UnmarshalJSON(data []byte) error {
	e.Set, e.Team = true, ""
	if string(data) == "null" {
		return nil
	}
	id, err := strconv.Unquote(string(data))
	if err != nil {
		return errors.New("must be a team id, or null for no team")
	}
	e.Team = store.TeamID(id)
	return nil
}

// Validate implements Command.
func (c TransferConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.CheckID("/team", string(c.Team))
	c.update().check(&check)
	checkExpectations(&check, c.IfTeam, c.IfAssignee, c.IfDecision)
	checkDecisionReason(&check, "/reason", c.Reason)
	return check.Err()
}

func checkExpectations(check *store.Validator, team ExpectedTeam, assignee ExpectedAssignee, decision string) {
	if team.Team != "" {
		check.CheckID("/if_team", string(team.Team))
	}
	if assignee.Agent != "" {
		check.CheckID("/if_assignee", string(assignee.Agent))
	}
	checkDecisionID(check, "/if_decision", decision)
}

func (c TransferConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	team, ok := tx.Teams.ByID(c.Team)
	if !ok {
		return store.Result{}, store.RejectUnknownReference("/team", "team", string(c.Team))
	}
	if err := c.IfTeam.rejectMismatch(tx, row); err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectUpdate(&row, c.update()); err != nil {
		return store.Result{}, err
	}
	// A rule only chooses the team for a later handoff, because it would otherwise bypass the bot for every customer.
	mayHandOff := tx.rule == nil && tx.Has(feature.TransfersHandOff)
	if row.Status == store.StatusPending && mayHandOff {
		return c.handOff(tx, row, team)
	}
	// A bot may repeat its transfer, even where only supervisors could take the conversation from its new assignee.
	hasPrecondition := c.IfAssignee.Set || c.IfDecision != ""
	if mayHandOff && !hasPrecondition && tx.caller().Agent.Kind == store.Bot && c.changesNothing(tx.State) {
		tx.subject, tx.lastDecision = row.Handle, tx.LastDecision(row)
		return tx.conversationResult(false), nil
	}
	leavesAssignee := c.Reassign || c.update().disqualifiesAssignee(tx.State, row, team.Handle)
	reassigns := leavesAssignee && responsibleAgent(&row) != 0 && !isWithBot(tx.State, &row)
	idle := row.Assignment.Team == team.Handle && !reassigns && !c.update().changesRequirement(&row)
	if err := tx.rejectReassignment(row, reassignment{ifAssignee: c.IfAssignee, ifDecision: c.IfDecision, idle: idle}); err != nil {
		return store.Result{}, err
	}
	tx.subject = row.Handle
	if idle {
		if c.update().mergeAttributes(tx.State, &row) {
			row.Revision = tx.Seq
			tx.Conversations.Put(row)
		}
		tx.lastDecision = tx.LastDecision(row)
		return tx.conversationResult(false), nil
	}
	tx.callerReason = string(c.Reason)
	tx.transferToTeam(&row, team, reassigns, c.update())
	result := tx.conversationResult(false)
	result.Warnings = tx.noEligibleMemberWarnings(row.Handle)
	return result, nil
}

// changesNothing reports whether a conversation that is not pending is already as c would leave it.
func (c TransferConversation) changesNothing(s *store.State) bool {
	row, _ := s.Conversations.ByID(c.Conversation)
	team, exists := s.Teams.ByID(c.Team)
	moves := !exists || row.Assignment.Team != team.Handle || c.Reassign && responsibleAgent(&row) != 0
	return !moves && !c.update().changesRequirement(&row) && !c.update().mergeAttributes(s, &row)
}

// handOff transfers a pending conversation.
func (c TransferConversation) handOff(tx *Tx, row store.Conversation, team store.Team) (store.Result, error) {
	expected := reassignment{ifAssignee: c.IfAssignee, ifDecision: c.IfDecision}
	if by := tx.caller().Agent; by.Handle == row.Assignment.Assignee && !c.IfAssignee.Set {
		expected.ifAssignee = ExpectedAssignee{Set: true, Agent: by.ID} // the bot overrides nobody if a person has given it back
	}
	if err := tx.rejectReassignment(row, expected); err != nil {
		return store.Result{}, err
	}
	tx.callerReason = string(c.Reason)
	c.update().applyTo(tx.State, &row)
	row.HomeTeam, row.Constraints = team.Handle, nil
	tx.handOffFromBot(&row, store.ConversationHandedOff)
	result := tx.conversationResult(false)
	result.Warnings = tx.noEligibleMemberWarnings(row.Handle)
	return result, nil
}

func (e ExpectedTeam) rejectMismatch(tx *Tx, row store.Conversation) error {
	team, _ := tx.Teams.Get(row.Assignment.Team)
	if !e.Set || e.Team == team.ID {
		return nil
	}
	return tx.conflictRejection(row, store.InAnotherTeam, "the team of conversation %q is now %s, not %s", row.ID, teamOrNone(team.ID), teamOrNone(e.Team))
}

func teamOrNone(id store.TeamID) store.Message {
	if id == "" {
		return store.FormatMessage("none")
	}
	return store.FormatMessage("%q", id)
}

// isWithBot reports whether c is pending and assigned to a bot.
func isWithBot(s *store.State, c *store.Conversation) bool {
	assignee, _ := s.Agents.Get(c.Assignment.Assignee)
	return assignee.Kind == store.Bot && c.Status == store.StatusPending
}

// transferToTeam moves c to a team. A queued conversation keeps its age. With reassign, an assignee
// who is a member does not keep c.
func (tx *Tx) transferToTeam(c *store.Conversation, team store.Team, reassign bool, update conversationUpdate) {
	was := c.Assignment
	from, _ := tx.Teams.Get(was.Team)
	tx.removeFromQueue(c, from)
	update.applyTo(tx.State, c)
	c.HomeTeam = team.Handle
	switch {
	case was.State == store.StateOutbound, was.State == store.StateAssigned &&
		(isWithBot(tx.State, c) || !reassign && tx.yieldAndCheckAssignee(routeTransferred, *c, team.Handle)):
		was.Team = team.Handle
		tx.setAssignment(c, was, store.Decision{Kind: store.DecidedTransfer, Trigger: store.ConversationTransferred, PreviousAssignee: was.Assignee, Cause: was.Cause}, store.ConversationTransferred)
	case team.AutoAssignOff, c.Status != store.StatusOpen:
		if !team.AutoAssignOff && tx.Has(feature.WokenTransfersAreRouted) {
			deprioritizeAgent(tx.State, c, was.Assignee)
		}
		tx.leaveInManualTeam(c, team, decisionContext{trigger: store.ConversationTransferred, event: store.ConversationTransferred})
	default:
		deprioritizeAgent(tx.State, c, cmp.Or(was.Assignee, was.Offered))
		tx.routeToTeamAt(c, tx.assignmentAfterTransfer(was, team.Handle), store.ConversationTransferred)
	}
}

// leaveInManualTeam leaves c, which must not be queued, to be claimed in a team without automatic
// assignment.
func (tx *Tx) leaveInManualTeam(c *store.Conversation, team store.Team, o decisionContext) {
	d := store.Decision{Kind: store.DecidedWaiting, Trigger: o.trigger, PreviousAssignee: c.Assignment.Assignee, Cause: store.CauseMode, FallbackStep: o.step}
	if o.event == store.ConversationTransferred {
		d.Kind, d.Cause = store.DecidedTransfer, store.CauseTransferred
	}
	tx.setAssignment(c, store.Assignment{State: store.StateManual, Cause: d.Cause, SinceMs: tx.NowMs, Team: team.Handle}, d, o.event)
}

// RemoveFromTeam removes a conversation from its team. An assignee keeps it. An unassigned
// conversation waits to be claimed, or to be requeued, after which its inbox routes it.
type RemoveFromTeam struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// Reject the request with `team_changed` unless the conversation is in this team. With null,
	// it must be in no team.
	IfTeam ExpectedTeam `json:"if_team" cbor:"2,keyasint"`
	// Reject the request with `assignee_changed` unless this agent is the current assignee. With
	// null, the conversation must be unassigned.
	IfAssignee ExpectedAssignee `json:"if_assignee" cbor:"3,keyasint"`
	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"4,keyasint,omitempty"`
	// The reason, shown in the event history. At most 200 characters. Do not include personal data
	// about the customer.
	Reason DecisionReason `json:"reason" cbor:"5,keyasint,omitempty"`
}

// Validate implements Command.
func (c RemoveFromTeam) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	checkExpectations(&check, c.IfTeam, c.IfAssignee, c.IfDecision)
	checkDecisionReason(&check, "/reason", c.Reason)
	return check.Err()
}

func (c RemoveFromTeam) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	if err := c.IfTeam.rejectMismatch(tx, row); err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectReassignment(row, reassignment{ifAssignee: c.IfAssignee, ifDecision: c.IfDecision, idle: row.Assignment.Team == 0}); err != nil {
		return store.Result{}, err
	}
	tx.subject = row.Handle
	if row.Assignment.Team == 0 {
		tx.lastDecision = tx.LastDecision(row)
		return tx.conversationResult(false), nil
	}
	tx.callerReason = string(c.Reason)
	team, _ := tx.Teams.Get(row.Assignment.Team)
	next := row.Assignment
	tx.removeFromQueue(&row, team)
	row.HomeTeam, next.Team = 0, 0
	if next.IsQueued() || next.Cause == store.CauseExcluded || next.Cause == store.CauseOwnerAbsent || next.Cause == store.CauseAccountOwnerAbsent || next.Cause == store.CauseOwnerWrapUp {
		next = store.Assignment{State: store.StateManual, Cause: store.CauseTransferred, SinceMs: tx.NowMs}
	}
	tx.setAssignment(&row, next, store.Decision{Kind: store.DecidedTransfer, Trigger: store.ConversationTransferred, PreviousAssignee: row.Assignment.Assignee, Cause: next.Cause}, store.ConversationTransferred)
	return tx.conversationResult(false), nil
}

func (c TransferConversation) target(s *store.State) Target {
	return conversationTarget(s, c.Conversation)
}
func (c RemoveFromTeam) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

// RequeueConversation returns an assigned or held conversation to the rotation. The next
// assignment uses a turn, and goes to the previous assignee only if no one else is eligible.
// An ownership that came with a lead moves to its next assignee. If a supervisor, an admin or a program
// requeues a customer who is owed a reply, the customer keeps their place in the queue.
type RequeueConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// Reject the request with `assignee_changed` unless this agent is the current assignee. With
	// null, the conversation must be unassigned.
	IfAssignee OptionalExpectation `json:"if_assignee" cbor:"20,keyasint,omitzero"`
	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"21,keyasint,omitempty"`
	// The reason, shown in the event history. At most 200 characters. Do not include personal data
	// about the customer.
	Reason DecisionReason `json:"reason" cbor:"22,keyasint,omitempty"`
	// Replaces the conversation's whole requirement before it is routed. `{}` removes the requirement. If omitted, it is unchanged.
	Requires *store.Requirement `json:"requires" cbor:"40,keyasint,omitempty" since:"14"`
	// Custom attributes to set before the conversation is routed. An empty value removes an attribute, and those
	// that you omit are kept. A conversation has at most 32.
	Attributes *map[string]string `json:"attributes" cbor:"41,keyasint,omitempty" since:"14"`
	// RequiresNothing stands for an empty Requires, which the log omits. NewItem sets it.
	RequiresNothing bool `json:"-" cbor:"42,keyasint,omitempty" since:"14"`
}

// Validate implements Command.
func (c RequeueConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	c.update().check(&check)
	checkExpectations(&check, ExpectedTeam{}, c.IfAssignee.expectation(), c.IfDecision)
	checkDecisionReason(&check, "/reason", c.Reason)
	return check.Err()
}

func (c RequeueConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	if row.Status == store.StatusPending {
		return store.Result{}, store.Reject(store.ConversationPending, "conversation %q is pending and cannot be requeued; hand it off instead", row.ID)
	}
	inbox := servingInbox(tx.State, row)
	switch _, named := explicitTeam(tx.State, row); {
	case row.IsStandaloneLead() && !named:
		return store.Result{}, store.Reject(store.NoRotation, "the team of lead %q was deleted; assign or claim the lead", row.ID)
	case inbox.Mode != store.ModeRotation && !named:
		return store.Result{}, store.Reject(store.NoRotation, "inbox %q has no rotation; assign or claim conversation %q instead", inbox.ID, row.ID)
	}
	if row.Assignment.State == store.StateWaiting {
		return store.Result{}, store.Reject(store.AlreadyWaiting, "conversation %q is already queued", row.ID)
	}
	if err := tx.rejectReassignment(row, reassignment{ifAssignee: c.IfAssignee.expectation(), ifDecision: c.IfDecision}); err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectUpdate(&row, c.update()); err != nil {
		return store.Result{}, err
	}
	tx.unsnooze(&row)
	deprioritizeAgent(tx.State, &row, row.Assignment.Offered)
	tx.removeFromQueue(&row, store.Team{}) // withdraws any open offer
	c.update().applyTo(tx.State, &row)
	tx.callerReason = string(c.Reason)
	tx.reassigned = row.Handle
	row.IsPutBackInPlace = tx.keepsPlaceOnRequeue(&row)
	tx.requeue(&row, store.ConversationRequeued)
	result := tx.conversationResult(false)
	result.Warnings = tx.noEligibleMemberWarnings(row.Handle)
	return result, nil
}

// deprioritizeAgent makes the rotation prefer anyone else to the agent, if not 0, until c is assigned or
// closed.
func deprioritizeAgent(s *store.State, c *store.Conversation, agent store.AgentHandle) {
	if s.Has(feature.AvoidPreviousAgent) && agent != 0 {
		c.TakenFrom = agent
	}
}

// requeue routes c again, to its explicit team or inbox if it has one, or else by its inbox's
// mode. It bypasses the contact's owner and last assignee. If the contact is blocked, it closes c.
func (tx *Tx) requeue(c *store.Conversation, event store.EventType) {
	tx.subject = c.Handle
	inbox, had := servingInbox(tx.State, *c), c.Assignment.Assignee
	deprioritizeAgent(tx.State, c, had)
	switch {
	case tx.closeRequeuedIfBlocked(c):
	case tx.tryExplicitDestination(c, event):
	case inbox.Mode == store.ModeDefaultAssignee && (inbox.Rules.DefaultAssignee == had ||
		c.TakenFrom != 0 && deputyOf(tx.State, c, inbox, inbox.Rules.DefaultAssignee) == c.TakenFrom):
		tx.leaveUnassigned(c, inbox.Team, store.CauseMode, event) // otherwise it would go straight back to the same agent
	default:
		tx.routeByInboxMode(c, inbox, event)
	}
}
