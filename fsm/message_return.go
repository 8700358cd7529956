package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Many teams never close a conversation. A customer who returns to an open one has a new request all the same, so it
// notifies as new work does; see store.Record.NewRequest.

// returnQuietMs is how long nobody must have written for the customer's next message to be a return.
const returnQuietMs = 3600 * 1000

// dialogueQuietMs is how long nobody must have written for a dialogue to be over, although it was never closed.
const dialogueQuietMs = 7 * store.DayMs

func isQuiet(s *store.State, c *store.Conversation) bool { return isQuietFor(s, c, returnQuietMs) }

func isQuietFor(s *store.State, c *store.Conversation, ms int64) bool {
	return max(c.OpenedMs, c.Messages.InboundMs, c.Messages.OutboundMs)+ms <= s.NowMs
}

// noteRequest notes whether the current form or message, which c does not hold yet, is a new request.
func (tx *Tx) noteRequest(c *store.Conversation, isForm bool) {
	tx.message.beginsRequest = isForm || c.Status == store.StatusClosed || isQuiet(tx.State, c)
	isWithAgent := c.Status == store.StatusOpen && c.CurrentAssignee() != 0
	tx.message.isNewRequest = tx.message.beginsRequest && isWithAgent && tx.Has(feature.ReturningCustomers)
	isDialogueOver := c.Status == store.StatusClosed && isQuiet(tx.State, c) || isQuietFor(tx.State, c, dialogueQuietMs)
	tx.message.continuesDialogue = !isForm && !isDialogueOver
}

// tryRouteNewRequest takes c from its assignee if the current request belongs with someone else: with the owner for whom they
// stood in, or with a stand-in. Every new request to an assignee passes here, whether c was open, closed, snoozed or merged.
// If it returns false, the assignee keeps c, or reopen goes on to check them.
func (tx *Tx) tryRouteNewRequest(c *store.Conversation, event store.EventType) bool {
	switch {
	case tx.tryReturnToOwner(c, event):
	case c.IsStandaloneLead() && tx.reroutesStandaloneLead(c):
		tx.rerouteStandaloneLead(c)
	case event == store.MessageReceived && tx.routesLikeReopening(c):
		tx.reopenForReturn(c)
	default:
		return false
	}
	return true
}

// routesLikeReopening reports whether the current message routes the open conversation c as if it had been closed.
func (tx *Tx) routesLikeReopening(c *store.Conversation) bool {
	if c.CurrentAssignee() == 0 || c.WithBot {
		return false
	}
	return tx.message.isNewRequest && needsStandIn(tx.State, c) || tx.message.answersCampaign && tx.hasRuleForReturn(c)
}

// needsStandIn reports whether a new request in c, whose replies are not seen, should not wait for its assignee. While the whole
// team is off, as at night, only a colleague with an earlier shift would be faster.
func needsStandIn(s *store.State, c *store.Conversation) bool {
	if s.SeesReplies(c) {
		return false
	}
	assignee := s.Agents.Find(c.Assignment.Assignee)
	if s.AttendsRequests(assignee, c.Assignment.Team) || assignee.Presence.Status == rotation.StatusInBreak {
		return false
	}
	return assignee.IsOnTimeOff() || s.HasMemberAtWork(c.Assignment.Team) || startsAfterColleague(s, assignee.Handle, c.Assignment.Team)
}

// startsAfterColleague reports whether the agent will miss their next shift, or it begins so long after a colleague's
// that a wait for them would alert.
func startsAfterColleague(s *store.State, agent store.AgentHandle, handle store.TeamHandle) bool {
	team := s.Teams.Find(handle)
	ownMs, isOff := findNextShift(s, agent)
	if team == nil || ownMs == 0 {
		return false
	}
	graceMs := max(team.HeldAlertSeconds(), store.DefaultHeldAlertSeconds) * 1000
	return isOff || slices.ContainsFunc(s.MembersOf(handle), func(m store.Member) bool {
		startMs, isColleagueOff := findNextShift(s, m.Agent)
		return startMs != 0 && startMs+graceMs < ownMs && !isColleagueOff
	})
}

// findNextShift returns the start of an agent's next shift, or 0, and whether they will be on time off then.
func findNextShift(s *store.State, handle store.AgentHandle) (startMs int64, isOff bool) {
	agent := s.Agents.Find(handle)
	startMs = ShiftEndsAbsenceAt(s, handle, rotation.StatusUnavailable, s.NowMs)
	coversStart := func(plan store.PlannedPresence) bool {
		return plan.Status != rotation.StatusInBreak && plan.FromMs <= startMs && (plan.Indefinite || plan.UntilMs > startMs)
	}
	staysOff := agent.IsLockedOut() || agent.Presence.IsIndefinite() || agent.Presence.UntilMs > startMs
	return startMs, staysOff || slices.ContainsFunc(agent.PlansWithLeave(), coversStart)
}

// hasRuleForReturn reports whether a rule on opening would run if the current message reopened c.
func (tx *Tx) hasRuleForReturn(c *store.Conversation) bool {
	f := tx.newConversationFiring(store.OnOpened, c, store.ConversationReopened)
	facts := f.ownFacts(tx.State)
	facts.Conversation, facts.Contact = c, tx.ContactOf(*c)
	_, _, matches := matchRuleWithFacts(tx.State, f, facts)
	return matches
}

// reopenForReturn routes the open conversation c like one that its customer has reopened.
func (tx *Tx) reopenForReturn(c *store.Conversation) {
	c.Messages.ReturnedMs = tx.NowMs
	tx.beginNewEnquiry(c)
	tx.reopen(c)
}

// reroutesStandaloneLead reports whether the current form takes a standalone lead from its absent assignee. Without
// an inbox, only the lead's team can supply a stand-in.
func (tx *Tx) reroutesStandaloneLead(lead *store.Conversation) bool {
	if !tx.message.isNewRequest || lead.CurrentAssignee() == 0 {
		return false
	}
	_, hasTeam := tx.Teams.GetUnlessRemoved(lead.Assignment.Team)
	return hasTeam && needsStandIn(tx.State, lead)
}

// rerouteStandaloneLead is reopenForReturn for a standalone lead, which stays in the team that a rule or a person chose.
func (tx *Tx) rerouteStandaloneLead(lead *store.Conversation) {
	tx.subject = lead.Handle
	lead.Messages.ReturnedMs = tx.NowMs
	lead.FormerAssignees = nil
	lead.MadeOwner = false
	team, _ := tx.Teams.Get(lead.Assignment.Team)
	if !tx.tryOwnersForLead(lead, team.Handle, tx.Conversations.OriginInboxOf(lead), store.ConversationReopened) {
		tx.routeToTeam(lead, team, store.ConversationReopened)
	}
}

// beginNewEnquiry drops what c remembers of the customer's earlier request, and offers it to the rules on opening.
func (tx *Tx) beginNewEnquiry(c *store.Conversation) {
	c.FormerAssignees = nil
	c.MadeOwner = c.MadeOwner && !c.Lead
	tx.message.reopens = c.Handle
}

// repeatsAlertedRequest reports whether c has a new request, which the alert about its earlier wait must not cover.
func (tx *Tx) repeatsAlertedRequest(c *store.Conversation, earlier store.Wait) bool {
	if !tx.message.isNewRequest || earlier.Reason != store.WaitAssigneeAbsent || tx.LatestRequestMs(c) != tx.NowMs {
		return false
	}
	clock := tx.WaitClocks.Find(earlier.TeamInbox)
	return clock != nil && earlier.SinceMs < clock.AlertOf(earlier.WaitClass).BeforeMs
}
