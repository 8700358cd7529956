package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/rotation"
)

// ReopenWithinMs is how long after closing a message reopens a conversation. A later message
// opens a new one.
const ReopenWithinMs = 7 * 24 * 3600 * 1000

// route decides who gets a conversation, and stores it with the decision. The first of these
// that applies wins:
//
//   - the team or inbox that an outbound conversation named for replies, or the team that the
//     conversation was transferred to;
//   - the first matching rule, although the contact's owner takes precedence over the rule's
//     assignment unless it sets even_if_owned;
//   - the agent who started an outbound conversation, if the inbox is set to that;
//   - the contact's owner, unless the owner reopens a colleague's conversation that only
//     supervisors may reassign;
//   - the owner of the contact's account, if the inbox is set to that and the contact has no owner;
//   - the assignee of the contact's last conversation, if the inbox is set to that;
//   - the inbox's mode.
//
// Outside the inbox's office hours, its outside_hours setting can make a conversation that no
// rule assigns wait for the opening or go to the team inbox.
func route(tx *Tx, c *Conversation, inbox Inbox, event Event) {
	tx.subject = c.Handle
	if servedByName(tx.State, *c) || !leaveToRule(tx, c, inbox, event) {
		routeUsual(tx, c, inbox, event)
	}
}

// routeUsual is route without the rules.
func routeUsual(tx *Tx, c *Conversation, inbox Inbox, event Event) {
	switch outsideOf(tx, c, inbox) {
	case OutsideTeamInbox:
		leaveToPeople(tx, c, inbox.Team, CauseAfterHours, event)
	case OutsideWait:
		leaveToPeople(tx, c, inbox.Team, CauseOutsideHours, event)
	default:
		routeOpen(tx, c, inbox, event)
	}
}

// routeOpen is routeUsual without the check of office hours.
func routeOpen(tx *Tx, c *Conversation, inbox Inbox, event Event) {
	tx.subject = c.Handle
	contact := customerOf(tx.State, *c)
	owner := ownerOf(tx.State, contact)
	switch {
	case toNamed(tx, c, event):
	case toWriter(tx, c, inbox, event):
	case owner != 0 && (event != ConversationReopened || !reopenerBarred(tx, *c, owner)) && toOwner(tx, c, inbox, owner, event):
	case inbox.SameCompany != nil && toAccountOwner(tx, c, inbox, event):
	case inbox.Rules.LastAssignee && toLastAssignee(tx, c, inbox, event):
	case inbox.Mode == ModeRotation && inbox.Rules.HoldUnknown && !contact.Known:
		leaveToPeople(tx, c, inbox.Team, CauseUnknownSender, event)
	case inbox.Mode == ModeRotation && inbox.Rules.KnownWithoutOwner == KnownToTeamInbox && contact.Known && owner == 0:
		leaveToPeople(tx, c, inbox.Team, CauseKnownWithoutOwner, event)
	default:
		routeByMode(tx, c, inbox, event)
	}
}

// routeByMode routes by the inbox's mode alone. It ignores the contact, so that a conversation
// requeued by the contact's owner does not go straight back to them.
func routeByMode(tx *Tx, c *Conversation, inbox Inbox, event Event) {
	tx.subject = c.Handle
	switch inbox.Mode {
	case ModeRotation:
		team, _ := tx.Teams.Get(inbox.Team)
		enqueue(tx, c, team, event)
	case ModeDefaultAssignee:
		if excludesAgent(tx.State, c, inbox.Rules.DefaultAssignee) {
			leaveToPeople(tx, c, inbox.Team, CauseAgentExcluded, event)
			return
		}
		if toDeputy(tx, c, inbox, inbox.Rules.DefaultAssignee, event) {
			return
		}
		if agent := inbox.Rules.DefaultAssignee; crowdedInOrder(tx, c, inbox.Team, agent) {
			keepFor(tx, c, inbox.Team, agent, event)
			return
		}
		give(tx, c,
			Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: inbox.Rules.DefaultAssignee},
			Decision{Kind: DecidedDefaultAssignee, Trigger: event, Before: c.Assignment.Assignee}, event)
	default:
		leaveToPeople(tx, c, inbox.Team, CauseMode, event)
	}
}

// leaveToPeople leaves a conversation unassigned in the team inbox, to be claimed.
func leaveToPeople(tx *Tx, c *Conversation, team TeamHandle, cause Cause, event Event) {
	give(tx, c,
		Assignment{State: StateManual, Cause: cause, SinceMs: tx.NowMs, Team: team},
		Decision{Kind: DecidedWaiting, Trigger: event, Before: c.Assignment.Assignee, Cause: cause}, event)
}

// keepFor reserves a conversation for the inbox's default assignee, who is at capacity. It stays
// in the team inbox until they have a free slot or someone claims it.
func keepFor(tx *Tx, c *Conversation, team TeamHandle, agent AgentHandle, event Event) {
	give(tx, c,
		Assignment{State: StateManual, Cause: CauseMode, SinceMs: tx.NowMs, Team: team, For: agent},
		Decision{Kind: DecidedWaiting, Trigger: event, Before: c.Assignment.Assignee, Cause: CauseMode,
			Passed: []PassedOver{{Agent: agent, Verdict: rotation.AtCapacity}}, Counts: []Count{{Verdict: rotation.AtCapacity, N: 1}}}, event)
}

// servingInbox returns the inbox whose lists and ring apply to c: the inbox named for its
// replies if that still exists, otherwise its own.
func servingInbox(s *State, c Conversation) Inbox {
	if inbox, named := s.Inboxes.Get(c.RepliesTo.Inbox); named && !inbox.Removed {
		return inbox
	}
	inbox, _ := s.Inboxes.Get(c.Inbox)
	return inbox
}

// namedTeam returns the team that c was transferred to, or that was named for its replies.
func namedTeam(s *State, c Conversation) (Team, bool) {
	for _, handle := range []TeamHandle{c.Home, c.RepliesTo.Team} {
		if team, named := s.Teams.Get(handle); named && !team.Removed {
			return team, true
		}
	}
	return Team{}, false
}

// servedByName reports whether c has an explicit team or inbox that takes precedence over rules.
// A team chosen by a rule does not count, because a rule may now choose another.
func servedByName(s *State, c Conversation) bool {
	if c.Narrowed != nil && c.Narrowed.Team == c.Home {
		c.Home = 0
	}
	_, team := namedTeam(s, c)
	return team || c.RepliesTo.Inbox != 0 && servingInbox(s, c).Handle == c.RepliesTo.Inbox
}

// toNamed routes c to the team that it was transferred to, or to the team or inbox named for its
// replies. It returns false if there is none.
func toNamed(tx *Tx, c *Conversation, event Event) bool {
	if team, named := namedTeam(tx.State, *c); named {
		enqueue(tx, c, team, event)
		return true
	}
	inbox := servingInbox(tx.State, *c)
	if inbox.Handle != c.RepliesTo.Inbox {
		return false
	}
	routeByMode(tx, c, inbox, event)
	return true
}

// toLastAssignee assigns c to the assignee of the contact's last conversation in the inbox, if
// that agent is eligible now.
func toLastAssignee(tx *Tx, c *Conversation, inbox Inbox, event Event) bool {
	last, ok := lastAssignee(tx, *c)
	if !ok {
		return false
	}
	if !pickable(tx, inbox.Team, last) && toDeputy(tx, c, inbox, last, event) {
		return true
	}
	if !demandOf(tx.State, c).allows(last) || !pickable(tx, inbox.Team, last) || crowdedInOrder(tx, c, inbox.Team, last) {
		tx.notes = append(tx.notes, LastAssigneeAbsent)
		return false
	}
	give(tx, c,
		Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: last},
		Decision{Kind: DecidedLastAssignee, Trigger: event, Before: c.Assignment.Assignee}, event)
	return true
}

// lastAssignee returns the most recent assignee of the contact's earlier conversations in the
// inbox. It looks back at most 16 conversations.
func lastAssignee(tx *Tx, c Conversation) (AgentHandle, bool) {
	const enough = 16
	looked := 0
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	bot := inbox.Rules.Bot // the bot hands conversations off and does not count
	for key := range tx.Conversations.ofContact.Back(thread{c.Contact, c.Inbox, c.Handle}) {
		if looked++; key.contact != c.Contact || key.inbox != c.Inbox || looked > enough {
			break
		}
		if before, ok := tx.Conversations.Get(key.handle); ok && before.Assignment.Assignee != 0 && before.Assignment.Assignee != bot && key.handle != c.Handle {
			return before.Assignment.Assignee, true
		}
	}
	last, ok := tx.LastAssignees.of(c.Contact, c.Inbox) // from conversations deleted by retention
	return last.Agent, ok && last.Agent != bot
}

// hold leaves an outbound conversation unassigned until the contact replies.
func hold(tx *Tx, c *Conversation) {
	tx.subject, c.Response = c.Handle, Response{}
	give(tx, c,
		Assignment{State: StateOutbound, Cause: CauseOutbound, SinceMs: tx.NowMs, Team: cmp.Or(c.RepliesTo.Team, servingInbox(tx.State, *c).Team)},
		Decision{Kind: DecidedWaiting, Trigger: ConversationOpened, Cause: CauseOutbound}, ConversationOpened)
}

// reopen opens a closed or snoozed conversation. The assignee keeps it, without using a turn, if
// they are eligible. Otherwise it goes to the person who reopened it or is routed like a new
// one, so it never stays with an absent agent. A conversation that the inbox's bot had goes back
// to the bot.
func reopen(tx *Tx, c *Conversation) {
	tx.subject = c.Handle
	unsnooze(tx, c)
	c.Status, c.ClosedMs = StatusOpen, 0
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	bot, there := botOf(tx.State, inbox)
	switch {
	case there && c.Assignment.Assignee == bot:
		c.Status = StatusPending
		pendWith(tx, c, inbox, bot, ConversationReopened)
	case leftAlone(tx, c):
	case mayKeep(tx, *c) && (!yieldFrom7(tx, c.Assignment.Team, c, c.Assignment.Assignee) || mayKeep(tx, *c)):
		next := c.Assignment
		next.State, next.SinceMs = StateAssigned, tx.NowMs
		give(tx, c, next,
			Decision{Kind: DecidedLastAssignee, Trigger: ConversationReopened, Before: next.Assignee}, ConversationReopened)
	case toReopener(tx, c):
	default:
		route(tx, c, inbox, ConversationReopened)
	}
}

// leftAlone reopens a conversation that was not being assigned automatically before it was
// snoozed, and leaves it that way. It returns false if c must be routed, as for the reply to an
// outbound conversation.
func leftAlone(tx *Tx, c *Conversation) bool {
	at := c.Assignment
	team, _ := tx.Teams.Get(at.Team)
	switch {
	case at.For != 0, c.leftToRule(), at.Cause == CauseOutsideHours, at.State == StateOutbound && (tx.message.id != "" || tx.Semantics >= 3 && c.Talk.InboundMs != 0):
		return false
	case at.Cause == CauseExcluded && team.Removed:
		return false
	case at.Cause == CauseExcluded:
		arrive(tx, c, Assignment{SinceMs: at.SinceMs, Team: at.Team, QueueSeq: at.QueueSeq,
			Progress: Progress{Chain: at.Team, StepMs: tx.NowMs}}, ConversationReopened)
		return true
	case at.State != StateHeld && at.State != StateManual && at.State != StateOutbound:
		return false
	}
	c.Revision = tx.Seq
	tx.emit(Record{Event: ConversationReopened}, c)
	tx.Conversations.Put(*c)
	return true
}

// mayKeep reports whether the previous assignee can keep c: they are eligible, belong to its
// team if it has one, and are allowed by its inbox.
func mayKeep(tx *Tx, c Conversation) bool {
	had := c.Assignment.Assignee
	if had == 0 || !inboxAllows(tx.State, servingInbox(tx.State, c), had) {
		return false
	}
	if _, member := tx.Members.Of(c.Assignment.Team, had); c.Assignment.Team != 0 && !member {
		return false
	}
	if m, _ := tx.Members.Of(c.Assignment.Team, had); m.Verdict == rotation.RateLimited || m.Verdict == rotation.WrapUp {
		return !crowdedBy(tx.State, &c, c.Assignment.Team, had) // keeping a conversation is not a new assignment
	}
	return pickable(tx, c.Assignment.Team, had) && !crowdedBy(tx.State, &c, c.Assignment.Team, had)
}

// A Sender is the customer as identified by the channel.
type Sender struct {
	// The customer's address, such as a phone number or an email address, in any format. At most
	// 200 bytes.
	Address string `json:"address" cbor:"1,keyasint"`
	// The customer's name. It is used only if a new contact is created.
	Name string `json:"name" cbor:"2,keyasint,omitempty"`

	// Normal is the normalised address, computed by the node that received the request, or "" if
	// it has no normal form. See contact_address.go.
	Normal string `json:"-" cbor:"3,keyasint,omitempty" since:"3"`
}

// contactOf returns the contact with the sender's address, creating one with the id minted if
// there is none.
func contactOf(tx *Tx, from Sender, minted ContactID) Contact {
	if contact, ok := tx.Contacts.Writer(from); ok {
		return contact
	}
	return newContact(tx, from, minted)
}

// newContact creates a contact for an unknown address.
func newContact(tx *Tx, from Sender, minted ContactID) Contact {
	contact := Contact{Handle: ContactHandle(tx.mint()), ID: minted, Name: from.Name, CreatedMs: tx.NowMs, Revision: tx.Seq}
	contact.setAddresses([]string{from.Address}, from.normals())
	unread(tx, contact.Handle, from.normals())
	tx.Contacts.Put(contact)
	return contact
}

// openOne returns a new conversation that is not stored yet.
func openOne(tx *Tx, id ConversationID, inbox Inbox, contact Contact) Conversation {
	return Conversation{
		Handle: ConversationHandle(tx.mint()), ID: id, Inbox: inbox.Handle, Contact: contact.Handle,
		OpenedMs: tx.NowMs, Response: owedResponse(tx.State),
	}
}
