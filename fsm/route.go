package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// route decides who gets a conversation, and stores it with the decision. The first of these
// that applies wins:
//
//   - the team or inbox that an outbound conversation named for replies, or the team that the
//     conversation was transferred to;
//   - the first matching rule, although the contact's owner takes precedence over the rule's
//     assignment unless it sets even_if_owned;
//   - the agent who started an outbound conversation, if the inbox is set to that;
//   - the contact's owner, unless the owner reopens a colleague's conversation that only
//     supervisors may reassign, or cannot serve the inbox;
//   - the owner of the contact's account, if the inbox is set to that and the contact has no owner;
//   - the assignee of the contact's last conversation, if the inbox is set to that;
//   - the inbox's mode.
//
// Outside the inbox's office hours, its outside_hours setting can make a conversation that no
// rule assigns wait for the opening or go to the team inbox.
func (tx *Tx) route(c *store.Conversation, inbox store.Inbox, event store.EventType) {
	tx.subject = c.Handle
	if hasExplicitDestination(tx.State, *c) || !tx.deferToRules(c, inbox, event) {
		tx.routeWithoutRules(c, inbox, event)
	}
}

// routeWithoutRules is route without the rules.
func (tx *Tx) routeWithoutRules(c *store.Conversation, inbox store.Inbox, event store.EventType) {
	switch tx.outsideHoursAction(c, inbox) {
	case store.OutsideTeamInbox:
		tx.leaveUnassigned(c, inbox.Team, store.CauseAfterHours, event)
	case store.OutsideWait:
		tx.leaveUnassigned(c, inbox.Team, store.CauseOutsideHours, event)
	default:
		tx.routeDuringOfficeHours(c, inbox, event)
	}
}

// routeDuringOfficeHours is routeWithoutRules without the check of office hours.
func (tx *Tx) routeDuringOfficeHours(c *store.Conversation, inbox store.Inbox, event store.EventType) {
	tx.subject = c.Handle
	contact := tx.State.ContactOf(*c)
	owner := ownerOf(tx.State, contact)
	switch backup := backupTeamOf(tx.State, c); {
	case backup != 0 && tx.tryOwnersInTeam(c, inbox, backup, event):
	case tx.tryExplicitDestination(c, event):
	case tx.tryAssignToFirstWriter(c, inbox, event):
	case owner != 0 && (event != store.ConversationReopened || !tx.isReopenerBarred(*c, owner)) && tx.tryAssignToContactOwner(c, inbox, owner, event):
	case inbox.SameCompany != nil && tx.tryAssignToAccountOwner(c, inbox, event):
	case inbox.Rules.LastAssignee && tx.tryAssignToLastAssignee(c, inbox, event):
	case inbox.Mode == store.ModeRotation && inbox.Rules.HoldUnknown && !contact.Known:
		tx.leaveUnassigned(c, inbox.Team, store.CauseUnknownSender, event)
	case inbox.Mode == store.ModeRotation && inbox.Rules.KnownWithoutOwner == store.KnownToTeamInbox && contact.Known && owner == 0:
		tx.leaveUnassigned(c, inbox.Team, store.CauseKnownWithoutOwner, event)
	default:
		tx.routeByInboxMode(c, inbox, event)
	}
}

// routeByInboxMode routes by the inbox's mode alone. It ignores the contact, so that a conversation
// requeued by the contact's owner does not go straight back to them.
func (tx *Tx) routeByInboxMode(c *store.Conversation, inbox store.Inbox, event store.EventType) {
	tx.subject = c.Handle
	switch inbox.Mode {
	case store.ModeRotation:
		team, _ := tx.Teams.Get(inbox.Team)
		tx.routeToTeam(c, team, event)
	case store.ModeDefaultAssignee:
		tx.routeToDefaultAssignee(c, inbox, event)
	default:
		tx.leaveUnassigned(c, inbox.Team, store.CauseMode, event)
	}
}

// routeToDefaultAssignee assigns c to the inbox's default assignee or their deputy, or leaves it in
// the team inbox.
func (tx *Tx) routeToDefaultAssignee(c *store.Conversation, inbox store.Inbox, event store.EventType) {
	agent := inbox.Rules.DefaultAssignee
	direct := directAssignment{route: routeDefaultAssignee, conversation: c, team: inbox.Team, agent: agent}
	switch {
	case direct.failedChecks(tx.State)&checkNotExcluded != 0:
		tx.leaveUnassigned(c, inbox.Team, store.CauseAgentExcluded, event)
	case tx.tryAssignToDeputy(c, inbox, agent, event):
	case !tx.CanHaveTicket(c, agent):
		tx.leaveUnassigned(c, inbox.Team, store.CauseNoAccount, event)
	case direct.failedChecks(tx.State)&checkNotSuspended != 0:
		tx.leaveForSuspendedAssignee(c, inbox, event)
	case tx.yieldAndCheck(direct) != 0:
		tx.reserveForDefaultAssignee(c, inbox.Team, agent, event)
	default:
		tx.setAssignment(c,
			store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: agent},
			store.Decision{Kind: store.DecidedDefaultAssignee, Trigger: event, PreviousAssignee: c.Assignment.Assignee}, event)
	}
}

// leaveUnassigned leaves a conversation unassigned in the team inbox, to be claimed.
func (tx *Tx) leaveUnassigned(c *store.Conversation, team store.TeamHandle, cause store.AssignmentCause, event store.EventType) {
	tx.setAssignment(c,
		store.Assignment{State: store.StateManual, Cause: cause, SinceMs: tx.NowMs, Team: team},
		store.Decision{Kind: store.DecidedWaiting, Trigger: event, PreviousAssignee: c.Assignment.Assignee, Cause: cause}, event)
}

// reserveForDefaultAssignee reserves a conversation for the inbox's default assignee, who is at
// capacity. It stays in the team inbox until they have a free slot or someone claims it.
func (tx *Tx) reserveForDefaultAssignee(c *store.Conversation, team store.TeamHandle, agent store.AgentHandle, event store.EventType) {
	tx.setAssignment(c,
		store.Assignment{State: store.StateManual, Cause: store.CauseMode, SinceMs: tx.NowMs, Team: team, ReservedFor: agent},
		store.Decision{Kind: store.DecidedWaiting, Trigger: event, PreviousAssignee: c.Assignment.Assignee, Cause: store.CauseMode,
			Skipped: []store.SkippedMember{{Agent: agent, Verdict: rotation.AtCapacity}}, Counts: []store.SkipCount{{Verdict: rotation.AtCapacity, N: 1}}}, event)
}

// servingInbox returns the inbox whose lists and ring apply to c: the inbox named for its
// replies if that still exists, otherwise its own.
func servingInbox(s *store.State, c store.Conversation) store.Inbox {
	if inbox := s.Inboxes.Find(c.RepliesTo.Inbox); inbox != nil && !inbox.Removed {
		return *inbox
	}
	inbox, _ := s.Inboxes.Get(c.Inbox)
	return inbox
}

// explicitTeam returns the team that c was transferred to, or that was named for its replies.
func explicitTeam(s *store.State, c store.Conversation) (store.Team, bool) {
	for _, handle := range []store.TeamHandle{c.HomeTeam, c.RepliesTo.Team} {
		if team := s.Teams.Find(handle); team != nil && !team.Removed {
			return *team, true
		}
	}
	return store.Team{}, false
}

// hasExplicitDestination reports whether c has an explicit team or inbox that takes precedence over
// rules. A team chosen by a rule does not count, because a rule may now choose another.
func hasExplicitDestination(s *store.State, c store.Conversation) bool {
	if c.Constraints != nil && c.Constraints.Team == c.HomeTeam {
		c.HomeTeam = 0
	}
	_, team := explicitTeam(s, c)
	return team || c.RepliesTo.Inbox != 0 && servingInbox(s, c).Handle == c.RepliesTo.Inbox
}

// tryExplicitDestination routes c to the team that it was transferred to, or to the team or inbox
// named for its replies. It returns false if there is none.
func (tx *Tx) tryExplicitDestination(c *store.Conversation, event store.EventType) bool {
	if team, named := explicitTeam(tx.State, *c); named {
		tx.routeToTeam(c, team, event)
		return true
	}
	inbox := servingInbox(tx.State, *c)
	if inbox.Handle != c.RepliesTo.Inbox {
		return false
	}
	tx.routeByInboxMode(c, inbox, event)
	return true
}

// tryAssignToLastAssignee assigns c to the assignee of the contact's last conversation in the inbox, if
// that agent is eligible now.
func (tx *Tx) tryAssignToLastAssignee(c *store.Conversation, inbox store.Inbox, event store.EventType) bool {
	last, ok := tx.lastAssignee(*c)
	if !ok {
		return false
	}
	if !tx.isAvailableForTeam(inbox.Team, last) && tx.tryAssignToDeputy(c, inbox, last, event) {
		return true
	}
	direct := directAssignment{route: routeLastAssignee, conversation: c, team: inbox.Team, agent: last}
	if tx.yieldAndCheck(direct) != 0 {
		tx.notes = append(tx.notes, store.LastAssigneeAbsent)
		return false
	}
	tx.setAssignment(c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: last},
		store.Decision{Kind: store.DecidedLastAssignee, Trigger: event, PreviousAssignee: c.Assignment.Assignee}, event)
	return true
}

// lastAssignee returns the most recent assignee of the contact's earlier conversations in the
// inbox. It looks back at most 16 conversations.
func (tx *Tx) lastAssignee(c store.Conversation) (store.AgentHandle, bool) {
	const enough = 16
	looked := 0
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	for key := range tx.Conversations.ByContact.Descend(store.ContactInboxKey{Contact: c.Contact, Inbox: c.Inbox, Handle: c.Handle}) {
		if looked++; key.Contact != c.Contact || key.Inbox != c.Inbox || looked > enough {
			break
		}
		before, ok := tx.Conversations.Get(key.Handle)
		if ok && key.Handle != c.Handle && countsAsLastAssignee(tx.State, inbox, before.Assignment.Assignee, c.TakenFrom) {
			return before.Assignment.Assignee, true
		}
	}
	last, ok := tx.LastAssignees.Lookup(c.Contact, c.Inbox) // from conversations deleted by retention
	return last.Agent, ok && countsAsLastAssignee(tx.State, inbox, last.Agent, c.TakenFrom)
}

// countsAsLastAssignee reports whether a returning customer may go back to candidate. The inbox's bot never counts.
// Another bot counts only as a member of the inbox's team, and not if it is takenFrom, which has just given the
// conversation up.
func countsAsLastAssignee(s *store.State, inbox store.Inbox, candidate, takenFrom store.AgentHandle) bool {
	if candidate == 0 || candidate == inbox.Rules.Bot {
		return false
	}
	if !needsTeamAsLastAssignee(s, candidate) {
		return true
	}
	_, isMember := s.Members.Lookup(inbox.Team, candidate)
	return isMember && candidate != takenFrom
}

// needsTeamAsLastAssignee reports whether the agent is a bot, which would otherwise keep getting the customers of an
// inbox that it no longer serves.
func needsTeamAsLastAssignee(s *store.State, handle store.AgentHandle) bool {
	agent := s.Agents.Find(handle)
	return agent != nil && agent.Kind == store.Bot && s.Has(feature.LastAssigneeSkipsBots)
}

// holdUntilReply leaves an outbound conversation unassigned until the contact replies.
func (tx *Tx) holdUntilReply(c *store.Conversation) {
	tx.subject, c.Response = c.Handle, store.ResponseWait{}
	tx.setAssignment(c,
		store.Assignment{State: store.StateOutbound, Cause: store.CauseOutbound, SinceMs: tx.NowMs, Team: cmp.Or(c.RepliesTo.Team, servingInbox(tx.State, *c).Team)},
		store.Decision{Kind: store.DecidedWaiting, Trigger: store.ConversationOpened, Cause: store.CauseOutbound}, store.ConversationOpened)
}

// reopen opens a closed or snoozed conversation. The assignee keeps it, without using a turn, if
// they are eligible and no stand-in. Otherwise it goes to the person who reopened it or is routed like a new
// one, so it never stays with an absent agent. A conversation that the inbox's bot had goes back
// to the bot.
func (tx *Tx) reopen(c *store.Conversation) {
	tx.subject = c.Handle
	tx.unsnooze(c)
	if tx.message.id != "" && c.Status == store.StatusClosed {
		tx.beginNewEnquiry(c)
	}
	c.Status, c.ClosedMs = store.StatusOpen, 0
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	bot, exists := botOf(tx.State, inbox)
	switch {
	case exists && c.Assignment.Assignee == bot:
		c.Status = store.StatusPending
		tx.setPending(c, inbox, bot, store.ConversationReopened)
	case tx.reopenWithoutRouting(c):
	case tx.message.beginsRequest && tx.tryRouteNewRequest(c, store.ConversationReopened):
	case tx.canKeepOnReopen(*c) && (!tx.yieldToHeldBackIfEnabled(c.Assignment.Team, c, c.Assignment.Assignee) || tx.canKeepOnReopen(*c)) &&
		!tx.isBehindDeferredWork(c.Assignment.Team, c, c.Assignment.Assignee):
		next := c.Assignment
		next.State, next.SinceMs = store.StateAssigned, tx.NowMs
		tx.setAssignment(c, next,
			store.Decision{Kind: store.DecidedLastAssignee, Trigger: store.ConversationReopened, PreviousAssignee: next.Assignee}, store.ConversationReopened)
	case tx.tryAssignToReopener(c):
	default:
		tx.route(c, inbox, store.ConversationReopened)
	}
}

// reopenWithoutRouting reopens a conversation that was not being assigned automatically before it was
// snoozed, and leaves it that way. It returns false if c must be routed, as for the reply to an
// outbound conversation.
func (tx *Tx) reopenWithoutRouting(c *store.Conversation) bool {
	at := c.Assignment
	team, _ := tx.Teams.Get(at.Team)
	replied := tx.Has(feature.AnsweredOutboundIsRouted) && c.Messages.InboundMs != 0
	assignsAutomatically := at.Team != 0 && !team.AutoAssignOff && !team.Removed
	switch {
	case at.ReservedFor != 0, c.AwaitsRule(), at.Cause == store.CauseOutsideHours, at.State == store.StateOutbound && (tx.message.id != "" || replied):
		return false
	case at.Cause == store.CauseTransferred && assignsAutomatically && tx.Has(feature.WokenTransfersAreRouted):
		return false
	case at.Cause == store.CauseExcluded && team.Removed:
		return false
	case at.Cause == store.CauseExcluded:
		tx.routeToTeamAt(c, store.Assignment{SinceMs: at.SinceMs, Team: at.Team, QueueSeq: at.QueueSeq,
			FallbackProgress: store.FallbackProgress{Chain: at.Team, StepMs: tx.NowMs}}, store.ConversationReopened)
		return true
	case at.State == store.StateExternal:
	case at.State != store.StateHeld && at.State != store.StateManual && at.State != store.StateOutbound:
		return false
	}
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: store.ConversationReopened}, c)
	tx.Conversations.Put(*c)
	return true
}

// canKeepOnReopen reports whether the previous assignee can keep c when it is reopened.
func (tx *Tx) canKeepOnReopen(c store.Conversation) bool {
	direct := directAssignment{route: routeReopened, conversation: &c, team: c.Assignment.Team, agent: c.Assignment.Assignee}
	if direct.team == 0 && c.Inbox != 0 && needsTeamAsLastAssignee(tx.State, direct.agent) {
		return false
	}
	direct.waiveOptional = direct.agent != 0 && c.Assignment.ReturnsToOwner && tx.continuesDialogueWithStandIn(&c)
	return direct.agent != 0 && direct.failedChecks(tx.State) == 0
}

// findOrCreateContact returns the contact with the sender's address, creating one with the id
// generated if there is none.
func (tx *Tx) findOrCreateContact(from store.Sender, generated store.ContactID) store.Contact {
	if contact, ok := tx.Contacts.BySender(from); ok {
		return contact
	}
	return tx.createContact(from, generated)
}

// createContact creates a contact for an unknown address.
func (tx *Tx) createContact(from store.Sender, generated store.ContactID) store.Contact {
	contact := store.Contact{Handle: store.ContactHandle(tx.NewHandle()), ID: generated, Name: from.Name, CreatedMs: tx.NowMs, Revision: tx.Seq}
	contact.SetAddresses([]string{from.Address}, from.NormalizedAddresses())
	tx.scheduleNormalization(contact.Handle, from.NormalizedAddresses())
	tx.Contacts.Put(contact)
	return contact
}

// newConversation returns a new conversation that is not stored yet.
func (tx *Tx) newConversation(id store.ConversationID, inbox store.Inbox, contact store.Contact) store.Conversation {
	return store.Conversation{
		Handle: store.ConversationHandle(tx.NewHandle()), ID: id, Inbox: inbox.Handle, Contact: contact.Handle,
		OpenedMs: tx.NowMs, Response: newResponseWait(tx.State),
	}
}

// A conversation that matches a rule on arrival is "left to" the rules: it stays in the team
// inbox until the current command finishes, or for as long as the run waits. If no rule assigns
// it, routeWithoutRules routes it as if there were no rules.

// evaluatedRules records the rules evaluated before a decision, and the one that matched.
type evaluatedRules struct {
	rule      store.RuleID // "": none
	version   uint64
	unmatched []store.UnmatchedRule
}

// deferToRules leaves c to the rules if one matches the event. Otherwise it notes the evaluated
// rules for the next decision and returns false. It costs one lookup if no rule is published.
func (tx *Tx) deferToRules(c *store.Conversation, inbox store.Inbox, event store.EventType) bool {
	if tx.Rules.Live.Len() == 0 {
		return false
	}
	if event == store.ConversationReopened && tx.deferToFormRules(c, inbox, event) {
		return true
	}
	left := leftToRules(*c, inbox, tx.NowMs)
	contact := tx.State.ContactOf(*c)
	var missed []store.UnmatchedRule
	if c.Lead {
		missed = addFormMisses(tx.State, nil, tx.evaluatedRules.unmatched)
	}
	for _, on := range tx.triggersOf(c, event) {
		f := tx.newConversationFiring(on, c, event)
		if f.causedByForm {
			f.submission = tx.message.submission
		}
		facts := f.ownFacts(tx.State)
		facts.Conversation, facts.Contact = &left, contact
		rule, before, ok := matchRuleWithFacts(tx.State, f, facts)
		missed = append(missed, before...)
		missed = missed[:min(len(missed), MaxUnmatchedRules)]
		if ok {
			tx.evaluatedRules = evaluatedRules{rule.ID, rule.Version, missed}
			tx.leaveUnassigned(c, inbox.Team, store.CauseRule, event)
			return true
		}
	}
	tx.evaluatedRules = evaluatedRules{unmatched: missed}
	return false
}

// leftToRules returns c as the rules will see it.
func leftToRules(c store.Conversation, inbox store.Inbox, nowMs int64) store.Conversation {
	c.Assignment = store.Assignment{State: store.StateManual, Cause: store.CauseRule, SinceMs: nowMs, Team: inbox.Team}
	return c
}

// addRuleToDecision adds to d the rule that made it and the rules evaluated before.
func (tx *Tx) addRuleToDecision(d *store.Decision) {
	if exec := tx.rule; exec != nil {
		d.Rule, d.RuleRevision, d.UnmatchedRules = string(exec.rule.ID), exec.run.Version, exec.unmatched
		return
	}
	d.Rule, d.RuleRevision, d.UnmatchedRules = string(tx.evaluatedRules.rule), tx.evaluatedRules.version, tx.evaluatedRules.unmatched
	tx.evaluatedRules = evaluatedRules{}
}

// isOpeningDecision reports whether rec should become the opening decision of c, which a retried open
// returns. That is the first decision after c was left to the rules on opening.
func isOpeningDecision(rec store.Record, c *store.Conversation) bool {
	d := rec.Decision
	return d != nil && c.Opening == c.LastDecision && d.PreviousState != nil && d.PreviousState.Cause == store.CauseRule &&
		(d.Rule != "" || slices.Contains(d.Notes, store.RuleAssignedNobody))
}

// hasQueuedOverrides reports whether any conversation queued in team has an override.
func hasQueuedOverrides(s *store.State, team store.TeamHandle) bool {
	return s.Conversations.Overriding.Count(team) > 0
}

// hasAnyQueuedOverride reports whether any queued conversation has an override.
func hasAnyQueuedOverride(s *store.State) bool { return s.Conversations.Overriding.Len() > 0 }
