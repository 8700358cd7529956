package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Junk is closed by a supervisor, or by moving its email to the junk folder. Either leaves a store.JunkMark.
//
// Invariant: the mark holds everything that the action has changed about the conversation and its contact, so that UndoJunk can
// restore it. Only the start of the customer's wait stays in Conversation.Response.

// MaxJunkRefunds is how many turns one action refunds to an agent. A flood of spam has cost everyone alike, and refunding all
// of it would suspend the rotation for weeks.
const MaxJunkRefunds = 5

// maxJunkLookBack is how many of a conversation's events are read to find its turn, its owner or its emails.
const maxJunkLookBack = 200

// MarkJunk closes a conversation as junk. It removes an ownership that the conversation created, and refunds
// the conversation's latest turn if that is possible. The conversation may be closed already.
type MarkJunk struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// Whether to also block the contact. A contact with one of the company's addresses is never blocked.
	Block bool `json:"block" cbor:"2,keyasint,omitempty"`
	// An id of your choice that is the same for all conversations of one bulk action. Together they refund at most
	// five turns per agent.
	Action string `json:"action" cbor:"3,keyasint,omitempty"`
}

// Validate implements Command.
func (c MarkJunk) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	if c.Action != "" {
		check.CheckID("/action", c.Action)
	}
	return check.Err()
}

func (c MarkJunk) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

func (MarkJunk) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c MarkJunk) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	}
	if r := tx.caller().CheckPermission("contacts.write"); c.Block && r != nil {
		return store.Result{}, r
	}
	tx.subject = row.Handle
	mark := tx.newJunkMark(&row)
	old := tx.State.ContactOf(row)
	contact := old
	if hasCreatedOwnership(tx.State, row, contact) {
		mark.Owner, mark.MadeOwner = contact.Owner, row.MadeOwner
		contact.Owner = 0
		row.MadeOwner = false
		tx.Conversations.Put(row)
	}
	if c.Block && CanBlockAsJunk(tx.State, contact) {
		mark.HasBlocked = true
		contact.Blocked = true
	}
	if mark.Refunded.IsZero() {
		mark.Refunded = tx.refundJunk(&row, c.Action)
	}
	tx.closeAsJunk(row, mark)
	tx.putContact(contact, old)
	result := tx.conversationResult(false)
	if !old.Blocked {
		tx.closeWaitingOfBlocked(contact)
	}
	return result, nil
}

// CanBlockAsJunk reports whether MarkJunk would block a contact. Spam forges the company's addresses, and blocking one
// would also stop its forms and forwards.
func CanBlockAsJunk(s *store.State, contact store.Contact) bool {
	return !contact.Blocked && contact.ContactEnd == (store.ContactEnd{}) && !s.IsCompanyContact(contact)
}

// newJunkMark returns the mark for c. Marking it twice continues the first mark, so that one undo reverts both.
func (tx *Tx) newJunkMark(c *store.Conversation) store.JunkMark {
	if mark := tx.JunkMarkOf(c); mark != nil {
		return *mark
	}
	at := c.Assignment
	mark := store.JunkMark{WasClosed: c.Status == store.StatusClosed, Assignee: at.Assignee}
	if at.IsQueued() && tx.Has(feature.JunkUndoRestores) {
		mark.QueueSeq, mark.SinceMs = at.QueueSeq, at.SinceMs
	}
	return mark
}

// closeAsJunk closes c, unless it is closed, and stores its mark.
func (tx *Tx) closeAsJunk(c store.Conversation, mark store.JunkMark) {
	if stored, _ := tx.Conversations.Get(c.Handle); stored.Status != store.StatusClosed {
		tx.closeConversation(stored, false) // junk is no work
	}
	closed, _ := tx.Conversations.Get(c.Handle)
	if c.Response.IsWaiting() && closed.Response.StartPending && tx.Has(feature.JunkUndoRestores) {
		closed.Response.SinceMs, closed.Response.EndedMs = c.Response.SinceMs, closed.ClosedMs // for resumeJunkWait
		tx.Conversations.Put(closed)
	}
	mark.ClosedMs = closed.ClosedMs
	tx.putJunkMark(c.Handle, &mark)
}

func (tx *Tx) putJunkMark(conversation store.ConversationHandle, mark *store.JunkMark) {
	hints := tx.MessageHints.OfConversation(conversation)
	hints.Junk = mark
	tx.MessageHints.Put(hints)
}

// findRecentRecord returns the newest of c's recent records that matches.
func findRecentRecord(s *store.State, c store.Conversation, matches func(*store.Record) bool) (store.Record, bool) {
	read := 0
	for rec := range s.ConversationHistory(c) {
		if matches(&rec) {
			return rec, true
		}
		read++
		if read == maxJunkLookBack {
			break
		}
	}
	return store.Record{}, false
}

// hasCreatedOwnership reports whether the contact has its owner because c was assigned to them.
func hasCreatedOwnership(s *store.State, c store.Conversation, contact store.Contact) bool {
	if contact.Owner == 0 {
		return false
	}
	_, beganOwnership := findRecentRecord(s, c, func(rec *store.Record) bool {
		d := rec.Decision
		return d != nil && rec.Seq == contact.OwnedSeq && d.Assignee == contact.Owner && d.Kind != store.DecidedOwner
	})
	return beganOwnership || c.MadeOwner && c.Assignment.Assignee == contact.Owner
}

// refundJunk refunds c's latest turn if it can, and then returns that decision.
func (tx *Tx) refundJunk(c *store.Conversation, action string) store.RecordID {
	turn, found := findRecentRecord(tx.State, *c, func(rec *store.Record) bool { return rec.Decision != nil && rec.Decision.Turn })
	if !found {
		return store.RecordID{}
	}
	member, isMember := tx.Members.Lookup(turn.Team, turn.Decision.Assignee)
	isRefundable := isMember && tx.rejectRepeatedOrLateRefund(*c, turn) == nil && tx.rejectAtRefundLimit(turn.Team) == nil
	if !isRefundable || countJunkRefunds(tx.State, member.Agent, action) >= MaxJunkRefunds {
		return store.RecordID{}
	}
	tx.refundTurn(c, member, turn, "")
	credit, _ := tx.Credits.RefundOf(turn.ID)
	credit.JunkAction = action
	tx.Credits.Put(credit)
	return turn.ID
}

// countJunkRefunds counts spent refunds too, which are kept until they expire.
func countJunkRefunds(s *store.State, agent store.AgentHandle, action string) (count int) {
	if action == "" {
		return 0
	}
	for credit := range s.Credits.All() {
		if credit.Agent == agent && credit.JunkAction == action {
			count++
		}
	}
	return count
}

// UndoJunk reverts marking a conversation as junk. It reopens the conversation for its assignee or at its place in the queue,
// restores the owner unless the contact has a new one, lifts a block that the action set, and cancels the refund.
type UndoJunk struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c UndoJunk) Validate() error { return checkConversation(c.Conversation) }

func (c UndoJunk) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

func (UndoJunk) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c UndoJunk) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	if !ok {
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	}
	mark := tx.MessageHints.OfConversation(row.Handle).Junk
	if mark == nil {
		return store.Result{}, store.Reject(store.NothingToUndo, "conversation %q is not marked as junk, so there is nothing to undo", row.ID)
	}
	if r := tx.caller().CheckPermission("contacts.write"); mark.HasBlocked && r != nil {
		return store.Result{}, r
	}
	reopens := !mark.WasClosed && tx.JunkMarkOf(&row) != nil
	if err := rejectReopeningJunk(tx.State, row); reopens && err != nil {
		return store.Result{}, err
	}
	tx.subject = row.Handle
	if tx.Has(feature.JunkUndoRestores) {
		tx.cancelRefund(&row, mark.Refunded)
	} else {
		tx.legacyCancelUnusedRefund(mark.Refunded)
	}
	old := tx.State.ContactOf(row)
	contact := old
	contact.Blocked = contact.Blocked && !mark.HasBlocked
	if contact.Owner == 0 && contact.ContactEnd == (store.ContactEnd{}) && isActiveAgent(tx.State, mark.Owner) {
		contact.Owner = mark.Owner
	}
	tx.putContact(contact, old)
	if reopens {
		tx.reopenJunk(&row, *mark)
	}
	if mark.MadeOwner && contact.Owner != old.Owner && row.Assignment.Assignee == contact.Owner {
		row.MadeOwner = true
		tx.Conversations.Put(row)
	}
	tx.putJunkMark(row.Handle, nil)
	if mark.InFolder { // the email stays there, and must not close the conversation again
		tx.putJunkMark(row.Handle, &store.JunkMark{InFolder: true})
		tx.unlistJunk(row.Handle)
	}
	result := tx.conversationResult(false)
	if old.Blocked {
		tx.resumeWaitsOfUnblocked(contact)
	}
	return result, nil
}

func rejectReopeningJunk(s *store.State, c store.Conversation) error {
	if other, isReplaced := duplicateLeadOf(s, c.Contact, &c); c.Lead && isReplaced {
		return secondLeadRejection(other)
	}
	if c.Lead && s.ContactOf(c).ErasedMs != 0 {
		return rejectIfLead(c)
	}
	return rejectReopeningInInbox(s, c)
}

// reopenJunk reopens c for the person who had it, whatever their presence and limits. Without one, c is routed.
func (tx *Tx) reopenJunk(c *store.Conversation, mark store.JunkMark) {
	tx.restoresJunk = true
	defer func() { tx.restoresJunk = false }()
	if tx.isRestoringJunk(c) {
		resumeJunkWait(c)
	}
	if team, exists := tx.Teams.GetUnlessRemoved(c.Assignment.Team); exists && !team.AutoAssignOff && mark.QueueSeq != 0 {
		c.Status, c.ClosedMs = store.StatusOpen, 0
		place := store.Assignment{SinceMs: mark.SinceMs, Team: team.Handle, QueueSeq: mark.QueueSeq}
		place.FallbackProgress = store.FallbackProgress{Chain: team.Handle, StepMs: tx.NowMs}
		tx.routeToTeamAt(c, place, store.ConversationReopened)
		return
	}
	assignee := mark.Assignee
	agent, _ := tx.Agents.Get(assignee)
	mayReturn := isActiveAgent(tx.State, assignee) && agent.Kind != store.Bot && failedClaimChecks(tx.State, *c, agent)&checkAccessList == 0
	if !mayReturn {
		tx.reopen(c)
		return
	}
	c.Status, c.ClosedMs = store.StatusOpen, 0
	at := c.Assignment
	next := store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: at.Team, Assignee: assignee, Individual: at.Individual}
	d := store.Decision{Kind: store.DecidedManual, Trigger: store.ConversationReopened, PreviousAssignee: at.Assignee}
	tx.setAssignment(c, next, d, store.ConversationReopened)
}

// isRestoringJunk reports whether an undo is reopening c with the wait that it had.
func (tx *Tx) isRestoringJunk(c *store.Conversation) bool {
	return tx.restoresJunk && c.Handle == tx.subject && tx.Has(feature.JunkUndoRestores)
}

// resumeJunkWait continues the wait that closing c has ended. The record of the reopening sets its deadline.
func resumeJunkWait(c *store.Conversation) {
	r := &c.Response
	isUnanswered := r.StartPending || r.Breached && c.IsOwedResponse()
	if isUnanswered && r.EndedMs == c.ClosedMs {
		r.StartPending, r.EndedMs = false, 0
	}
}

// cancelRefund reverts refundTurn. If the credit has been used, the agent keeps what it brought, and both conversations count.
func (tx *Tx) cancelRefund(c *store.Conversation, id store.RecordID) {
	credit, found := tx.Credits.RefundOf(id)
	if !found {
		return
	}
	rec := store.Record{Event: store.CreditCancelled, Team: credit.Team, Agent: credit.Agent, Refunds: id}
	rec.Turns = 1
	if !credit.Spent {
		tx.dropCredit(credit)
		rec.UntilMs = credit.ExpiresMs
	}
	refund, _ := findRecentRecord(tx.State, *c, func(rec *store.Record) bool { return rec.Refunds == id })
	turn, isRetained := tx.Records.ByID(id)
	m, isMember := tx.Members.Lookup(credit.Team, credit.Agent)
	if isRetained && isMember {
		if refund.Routing.ChargedMs != 0 && tx.Teams.Find(m.Team).Rate.LimitFor(m.Agent) > 0 {
			m.RestoreRateCharge(&turn)
			rec.FromMs = turn.TimeMs
		}
		if m.Total.FromMs != 0 && turn.TimeMs >= m.Total.FromMs && m.Agent != turn.Decision.PreviousAssignee {
			m.Total.Count++
		}
		tx.Members.Put(m)
	}
	tx.emit(rec, c)
	tx.Conversations.Put(*c)
}

// FollowJunkFolder reports that a conversation's email has moved into the mailbox's junk folder, or back. Moving it there
// closes and lists an unanswered conversation that has no other message. Anybody with the mailbox can do that, so it changes
// no turn and no owner.
type FollowJunkFolder struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"2,keyasint"`
	// Whether the email has moved back.
	MovedBack bool `json:"moved_back" cbor:"3,keyasint,omitempty"`

	Item store.SetAsideItem `json:"-" cbor:"4,keyasint"` // the email
}

// Validate implements Command.
func (c FollowJunkFolder) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	checkSetAsideItem(&check, c.Item)
	return check.Err()
}

// HasEffect reports whether the command would change anything.
func (c FollowJunkFolder) HasEffect(s *store.State) bool {
	row, found := s.Conversations.ByID(c.Conversation)
	mark := s.MessageHints.OfConversation(row.Handle).Junk
	isInFolder := mark != nil && mark.InFolder
	if !found || isInFolder != c.MovedBack {
		return false
	}
	if !c.MovedBack && (row.Status == store.StatusClosed || row.Messages.HasPersonWritten()) {
		return false
	}
	hasEmail, read := false, 0
	for rec := range s.ConversationHistory(row) {
		read++
		isOtherMessage := rec.MessageID != "" && rec.MessageID != c.Item.ID && !rec.Automatic
		if isOtherMessage && !c.MovedBack || read > maxJunkLookBack {
			return false
		}
		hasEmail = hasEmail || rec.MessageID == c.Item.ID
	}
	return hasEmail && (c.MovedBack || !s.IsHistoryTruncated(row))
}

func (c FollowJunkFolder) apply(tx *Tx) (store.Result, error) {
	if _, err := tx.setAsideListOf(c.Connector); err != nil || !c.HasEffect(tx.State) {
		return store.Result{}, err
	}
	row, _ := tx.Conversations.ByID(c.Conversation)
	if c.MovedBack {
		result, err := UndoJunk{Conversation: row.ID}.apply(tx)
		if err == nil {
			tx.putJunkMark(row.Handle, nil)
		}
		return result, err
	}
	mark := tx.newJunkMark(&row)
	mark.InFolder = true
	tx.closeAsJunk(row, mark)
	c.Item.Reviewed = true // somebody has just decided on it
	_, err := NoteSetAside{Connector: c.Connector, Items: []store.SetAsideItem{c.Item}}.apply(tx)
	return tx.conversationResult(false), err
}

// unlistJunk deletes the set-aside item of a conversation's email in the junk folder.
func (tx *Tx) unlistJunk(conversation store.ConversationHandle) {
	for link := range tx.Links.OfConversation(conversation) {
		list := tx.SetAside.OfConnector(link.Connector)
		list.Items = slices.DeleteFunc(slices.Clone(list.Items), func(item store.SetAsideItem) bool {
			return item.Reason == store.AsideJunkFolder && item.Remote == link.Remote
		})
		tx.putSetAsideList(list)
	}
}
