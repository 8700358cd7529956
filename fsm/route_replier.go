package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func (a InboxAssignment) replySettings() store.ReplySettings {
	to, _ := store.EnumValue(store.ReplyRoutingNames, a.ReplyGoesTo)
	return store.ReplySettings{NoAssignOnReply: a.AnsweringTakes != nil && !*a.AnsweringTakes, ReplyGoesTo: store.ReplyRouting(to)}
}

// assignToReplier assigns c to the agent who just replied, if c is unassigned. A snoozed
// conversation stays snoozed. The message has already been sent, so nothing is rejected: if the
// agent may not take c, it stays unassigned, with a warning where that is surprising.
func (tx *Tx) assignToReplier(c *store.Conversation) store.Warnings {
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	by, known := actingAgent(tx.State, tx.actor)
	if known && endsPendingByReply(tx.State, c) {
		return tx.takeOverByReply(c, by)
	}
	free := c.Assignment.State != store.StateAssigned && c.Assignment.State != store.StateOutbound &&
		c.Assignment.State != store.StateExternal && c.Status != store.StatusClosed && !c.IsStandaloneLead()
	if !tx.Has(feature.AssignToReplier) {
		return 0
	}
	if !known || !free || inbox.Rules.NoAssignOnReply || !isAssignedByActing(tx.State, *c, by) {
		return 0
	}
	if failed := failedClaimChecks(tx.State, *c, by); failed&checkQuota != 0 || failed != 0 && c.Status != store.StatusSnoozed {
		return store.WarnReplierAtCapacity
	}
	tx.message, tx.notes = message{}, append(tx.notes, store.AssignedByReply)
	if c.Status == store.StatusSnoozed {
		tx.assignSnoozed(c, by)
	} else {
		tx.assignManually(c, by, store.DecidedClaim)
	}
	return tx.assigneeWarnings(*c, by)
}

// assignSnoozed assigns a snoozed conversation without waking it.
func (tx *Tx) assignSnoozed(c *store.Conversation, agent store.Agent) {
	tx.setAssignment(c, store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: agent.Handle, Individual: true},
		store.Decision{Kind: store.DecidedClaim, Trigger: store.ConversationAssigned, PreviousAssignee: c.Assignment.Assignee}, store.ConversationAssigned)
}

// isAssignedByActing reports whether acting on the unassigned conversation c assigns it to by. The
// agent must have access, and must not be a bot, or a supervisor or admin who is not a member.
func isAssignedByActing(s *store.State, c store.Conversation, by store.Agent) bool {
	inbox, _ := s.Inboxes.Get(c.Inbox)
	team, _ := s.Teams.Get(c.Assignment.Team)
	return !by.Removed && !by.IsLockedOut() && by.Kind != store.Bot && failedClaimChecks(s, c, by)&checkAccessList == 0 &&
		(by.Role == store.RoleAgent && !slices.Contains(team.Supervisors, by.Handle) || belongsToTeamOrInbox(s, inbox, team, by.Handle))
}

// belongsToTeamOrInbox reports whether the agent is a member of team or, if there is no team, is
// allowed by the inbox's lists.
func belongsToTeamOrInbox(s *store.State, inbox store.Inbox, team store.Team, agent store.AgentHandle) bool {
	if team.Handle == 0 {
		return s.InboxAllowsAgent(inbox, agent)
	}
	_, member := s.Members.Lookup(team.Handle, agent)
	return member
}

// tryAssignToReopener assigns a closed conversation to the agent who reopens it. It is used when the
// previous assignee is unavailable.
func (tx *Tx) tryAssignToReopener(c *store.Conversation) bool {
	by, known := actingAgent(tx.State, tx.actor)
	if !tx.Has(feature.AssignToReopener) {
		return false
	}
	if !tx.reopens || !known || !isAssignedByActing(tx.State, *c, by) || failedClaimChecks(tx.State, *c, by) != 0 {
		return false
	}
	if tx.isReopenerBarred(*c, by.Handle) {
		return false
	}
	if tx.Has(feature.ReopenerRespectsUnassigned) && reopensUnassigned(tx.State, c) {
		return false
	}
	next := store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: by.Handle, Individual: true}
	tx.setAssignment(c, next, store.Decision{Kind: store.DecidedClaim, Trigger: store.ConversationReopened, PreviousAssignee: c.Assignment.Assignee, Notes: []store.DecisionNote{store.AssignedByReopen}}, store.ConversationReopened)
	return true
}

// isReopenerBarred reports whether agent is the actor who reopens c, and the inbox's reassign
// setting forbids them to take c from its previous assignee.
func (tx *Tx) isReopenerBarred(c store.Conversation, agent store.AgentHandle) bool {
	if by, known := actingAgent(tx.State, tx.actor); !known || by.Handle != agent {
		return false
	}
	if rec, ok := tx.State.NewestDecision(c); ok && rec.Decision.Cause == store.CauseClosed {
		c.Assignment.Assignee = rec.Decision.PreviousAssignee // so that unassign_on_close is no way around the setting
	}
	return tx.isReassignmentForbidden(c, agent)
}

// reopensUnassigned reports whether c's team unassigns on close and c is not assigned
// automatically. Such a team wants reopened conversations to be claimed, whoever reopens them.
func reopensUnassigned(s *store.State, c *store.Conversation) bool {
	team, _ := s.Teams.Get(c.Assignment.Team)
	_, named := explicitTeam(s, *c)
	return team.UnassignOnClose && (team.AutoAssignOff || !named && servingInbox(s, *c).Mode == store.ModeManual)
}

// recordFirstWriter records the actor as the first writer of an outbound conversation. The agent who
// opened it counts until someone writes.
func (tx *Tx) recordFirstWriter(c *store.Conversation) {
	if by, known := actingAgent(tx.State, tx.actor); tx.Has(feature.FirstWriterRecorded) && known && !by.Removed && by.Kind != store.Bot {
		c.Writer = by.Handle
	}
}

// tryAssignToFirstWriter assigns the reply to an outbound conversation to its first writer, if the inbox is
// set to do so and the writer is eligible. It is tried only once.
func (tx *Tx) tryAssignToFirstWriter(c *store.Conversation, inbox store.Inbox, event store.EventType) bool {
	writer := c.Writer
	if writer == 0 || inbox.Rules.ReplyGoesTo != store.ReplyToWriter {
		return false
	}
	c.Writer = 0
	// The inbox is copied here, because taking its address would allocate on every call.
	direct := directAssignment{route: routeWriter, conversation: c, inbox: new(inbox), team: inbox.Team, agent: writer}
	if tx.yieldAndCheck(direct) != 0 {
		tx.notes = append(tx.notes, store.WriterAbsent)
		return false
	}
	tx.setAssignment(c, store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: writer},
		store.Decision{Kind: store.DecidedWriter, Trigger: event, PreviousAssignee: c.Assignment.Assignee}, event)
	return true
}
