package fsm

import (
	"cmp"
	"strconv"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A lead is a conversation whose assignee becomes the contact's owner. An inbox lead is otherwise an ordinary
// conversation; see lead_inbox.go. This file is about standalone leads, which have no inbox and no messages.
//
// By default, a standalone lead closes as soon as it is assigned. With KeepOpen it stays open until it is
// worked, and until then it takes a slot, is escalated and has a deadline like any conversation.
//
// Invariant: a contact gets no second open standalone lead, unless access lists separate the two; see lead_access.go.
//
// Invariant: a form, and every rule that it sets off, changes no conversation other than a lead.

// newLead returns a lead that is not stored yet. A requeue returns it to team, which may be 0.
func (tx *Tx) newLead(id store.ConversationID, contact store.Contact, team store.TeamHandle, keepOpen bool) store.Conversation {
	lead := tx.newConversation(id, store.Inbox{}, contact)
	lead.Lead, lead.KeepOpen, lead.RepliesTo = true, keepOpen, store.ReplyDestination{Team: team}
	if keepOpen {
		lead.Messages.SinceMs = tx.NowMs // the contact waits for a reply, so no_reply applies
	}
	return lead
}

// closeLead closes the lead c and stores it.
func (tx *Tx) closeLead(c *store.Conversation) {
	tx.unsnooze(c)
	c.Status, c.ClosedMs, c.Revision = store.StatusClosed, tx.NowMs, tx.Seq
	tx.emit(store.Record{Event: store.ConversationIsClosed}, c)
	tx.Conversations.Put(*c)
}

// isReopenableLead reports whether a closed lead was discarded, and nothing has taken its place.
func isReopenableLead(s *store.State, lead store.Conversation) bool {
	contact := s.ContactOf(lead)
	_, replaced := duplicateLeadOf(s, contact.Handle, &lead)
	return s.Has(feature.LeadsReopen) && lead.KeepOpen && lead.Messages.FirstReplyMs == 0 && !replaced &&
		contact.Handle == lead.Contact && contact.ErasedMs == 0 && !contact.Blocked
}

// rejectIfLead rejects an operation that does not apply to leads, if c is one.
func rejectIfLead(c store.Conversation) error {
	switch {
	case c.KeepOpen:
		return store.Reject(store.NotForLeads,
			"%q is a lead, which cannot be snoozed, moved, sent messages, or reopened once worked or replaced; use a conversation",
			c.ID)
	case c.Lead:
		return store.Reject(store.NotForLeads, "%q is a lead: it has no messages and closes when its contact gets an owner", c.ID)
	}
	return nil
}

// runAssignStepForContact runs an assign step for a contact when the run has no conversation. It opens a
// lead, or uses the one that is open. If the contact has an owner and the rule does not take
// precedence over owners, only a form opens a lead, which goes to the owner.
func (tx *Tx) runAssignStepForContact(a *store.AssignStep, exec *ruleExecution, in store.Instruction) error {
	contact, ok := exec.contact(tx)
	owner := ownerOf(tx.State, contact)
	form := submissionInboxOf(tx.State, exec.run)
	if overridesOwner(tx.State, exec) || formsIgnoreOwners(tx.State, form) {
		owner = 0
	}
	lead, had := latestLeadForForm(tx.State, contact.Handle, form)
	switch {
	case !ok:
		return runOtherwiseOrFail(exec, in, "the contact no longer exists")
	case contact.Blocked:
		return runOtherwiseOrFail(exec, in, "contact %q is blocked", contact.ID)
	case owner != 0 && !tx.opensLeadDespiteOwner(exec, owner):
		return nil
	case had && lead.Status != store.StatusClosed:
		setRunSubject(exec, lead)
		if exec.isOverruled(tx) { // carryOut did not check this lead
			exec.outcome = OutcomeDecidedByPerson
			return nil
		}
		return runAssignStep(tx, exec, in)
	case a.Nobody:
		return nil // already unassigned
	case (owner != 0 || formsIgnoreOwners(tx.State, form)) && had && lead.FromForm && lead.Revision >= exec.run.StartedSeq:
		return nil // an earlier step or rule has already made this form's lead
	}
	return tx.openLeadByStep(a, exec, in, contact, owner)
}

// opensLeadDespiteOwner reports whether a run opens a lead for a contact who has an owner. A contact trigger that a form
// has fired does so only if the owner has no access to the form's inbox.
func (tx *Tx) opensLeadDespiteOwner(exec *ruleExecution, owner store.AgentHandle) bool {
	if !exec.run.FromForm {
		return exec.sparesConversation
	}
	return exec.run.Trigger == store.FormSubmitted ||
		tx.Has(feature.LeadsFollowAccess) && !mayOwnFormLead(tx.State, tx.formInboxOf(exec), owner)
}

// openLeadByStep opens a lead and assigns it, to owner if that is not 0 and the owner can take it.
func (tx *Tx) openLeadByStep(a *store.AssignStep, exec *ruleExecution, in store.Instruction, contact store.Contact, owner store.AgentHandle) (err error) {
	team, _ := tx.Teams.ByID(a.Team)
	lead := tx.newLead(generateLeadID(tx.State), contact, team.Handle, a.KeepOpen)
	lead.FromForm = exec.run.FromForm
	lead.ReplacesOwner = overridesOwner(tx.State, exec) && (a.KeepOpen || tx.Has(feature.StandInsOwnNothing))
	tx.subject, tx.triggerOverride = lead.Handle, exec.run.Trigger
	tx.setFormInbox(&lead, submissionInboxOf(tx.State, exec.run))
	form := tx.formInboxOf(exec)
	switch {
	case isActiveAgent(tx.State, owner) && !a.KeepOpen && mayOwnFormLead(tx.State, form, owner):
		tx.assignRoutedToOwner(&lead, 0, owner, store.ConversationOpened) // in no team, so that no limit or turn is affected
	case tx.Has(feature.LeadsGoToOwners) && !overridesOwner(tx.State, exec) &&
		tx.tryOwnersForLead(&lead, team.Handle, form, store.ConversationOpened):
	default:
		err = tx.applyAssignStep(a, exec, in, &lead, store.ConversationOpened)
	}
	if _, opened := tx.Conversations.Get(lead.Handle); opened {
		setRunSubject(exec, lead)
	}
	return err
}

// formInboxOf returns the inbox of the form that set off a run, or 0. A run that another rule has triggered
// knows it only if it has an access list.
func (tx *Tx) formInboxOf(exec *ruleExecution) store.InboxHandle {
	submission, _ := tx.Submissions.OfEvent(exec.run.Submission)
	if inbox, _ := tx.Inboxes.Get(submission.Inbox); len(inbox.People.Access) > 0 {
		return inbox.Handle
	}
	return exec.trigger.inbox
}

// submissionInboxOf returns the inbox of the submission that has led to a run, or 0.
func submissionInboxOf(s *store.State, run store.RuleRun) store.InboxHandle {
	submission, _ := s.Submissions.OfEvent(run.Submission)
	return cmp.Or(submission.Inbox, run.FormInbox)
}

// mayOwnFormLead reports whether the access list of a form's inbox lets its lead go to an owner.
func mayOwnFormLead(s *store.State, form store.InboxHandle, owner store.AgentHandle) bool {
	return s.AgentHasAccess(inboxSettingsForLead(s, 0, form), owner)
}

// tryOwnersForLead routes an unassigned lead that is bound for team to the owner of its contact or,
// if there is none, of its account. It reports false if the caller must continue routing.
func (tx *Tx) tryOwnersForLead(lead *store.Conversation, team store.TeamHandle, form store.InboxHandle, event store.EventType) bool {
	if owner := ownerOf(tx.State, tx.State.ContactOf(*lead)); owner != 0 {
		return tx.tryAssignToContactOwner(lead, inboxSettingsForLead(tx.State, team, form), owner, event)
	}
	return tx.tryAccountOwnerForLead(lead, team, form, event)
}

// isRepeatedFormLead reports whether c is an assigned, offered or reserved lead that was open
// before the run began, and the run was started by the lead's opening, another form or the
// contact's qualification. Assigning c again would use a second turn.
func isRepeatedFormLead(exec *ruleExecution, c *store.Conversation) bool {
	if c.IsInboxLead() {
		return false // see keepsArrival
	}
	again := exec.run.FromForm || exec.run.Trigger == store.ContactQualified || exec.run.Trigger == store.ConversationOpened
	at := c.Assignment
	placed := c.KeepOpen && (c.CurrentAssignee() != 0 || at.Offered != 0 || at.ReservedFor != 0) || c.Lead && (at.Cause == store.CauseAccountOwnerAbsent || at.Cause == store.CauseOwnerWrapUp)
	return again && exec.run.WaitCount == 0 && placed && c.Status == store.StatusOpen && uint64(c.Handle) < uint64(exec.run.Handle) // both are minted from one counter
}

// useAsFormLead makes c the form's lead, if it is an open lead that a form's run is about to route.
// Otherwise the contact's conversations would follow it to the new owner.
func (tx *Tx) useAsFormLead(exec *ruleExecution, c *store.Conversation) {
	if tx.Has(feature.LeadForEveryForm) && exec.run.FromForm && c.ClosesOnAssignment() && c.Status == store.StatusOpen && !c.FromForm {
		c.FromForm = true
		tx.Conversations.Put(*c)
	}
}

// setRunSubject makes c the subject of the run's later steps.
func setRunSubject(exec *ruleExecution, c store.Conversation) {
	exec.run.Conversation, exec.run.Contact = c.Handle, 0
}

// generateLeadID generates an id for a new lead from the handle that it will get.
func generateLeadID(s *store.State) store.ConversationID {
	id := store.ConversationID("lead-" + strconv.FormatUint(s.LastHandle+1, 10))
	for {
		if _, taken := s.Conversations.ByID(id); !taken {
			return id
		}
		id += "." // a client has already used this id
	}
}

// WorkLead records that the contact of an assigned lead has been approached, for example by phone.
// It ends the lead's wait for a response and closes the lead. The contact's owner is unchanged.
type WorkLead struct {
	// The id of the lead.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c WorkLead) Validate() error { return checkConversation(c.Conversation) }

func (c WorkLead) target(s *store.State) Target { return conversationTarget(s, c.Conversation) }

func (c WorkLead) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Conversations.ByID(c.Conversation)
	switch {
	case !ok:
		return store.Result{}, ConversationNotFound(tx.State, c.Conversation)
	case !row.Lead:
		return store.Result{}, store.Reject(store.NotWorkable, "conversation %q is not a lead; reply to it or close it instead", row.ID)
	case row.Status == store.StatusClosed:
		return store.Result{}, store.Reject(store.AlreadyClosed, "conversation %q is already closed (since %s)", row.ID, formatTime(row.ClosedMs))
	case row.CurrentAssignee() == 0:
		return store.Result{}, store.Reject(store.NotWorkable, "lead %q has no assignee; claim it, assign it or accept its offer first", row.ID)
	}
	tx.markLeadWorked(row)
	return tx.conversationResult(false), nil
}

// markLeadWorked records a response to an assigned lead, and closes it.
func (tx *Tx) markLeadWorked(lead store.Conversation) {
	tx.recordLeadResponse(&lead)
	tx.message = message{}
	tx.closeAsSideEffect(lead)
}

// recordLeadResponse records that the contact of a lead was approached outside it, and stores the lead.
func (tx *Tx) recordLeadResponse(lead *store.Conversation) {
	tx.subject = lead.Handle
	lead.Messages.RecordOutbound(tx.NowMs)
	lead.Messages.FirstReplyMs, lead.Revision = cmp.Or(lead.Messages.FirstReplyMs, tx.NowMs), tx.Seq
	tx.emit(store.Record{Event: store.LeadWorked, Agent: lead.Assignment.Assignee}, lead)
	tx.Conversations.Put(*lead)
}

// markLeadWorkedByMessage works the leads of c's contact whose assignee has just written in c, because a form has
// no channel for replies. An inbox lead stays open. A program is assumed to write for c's assignee.
func (tx *Tx) markLeadWorkedByMessage(c *store.Conversation) {
	if !tx.Has(feature.OpenLeads) || c.Lead {
		return
	}
	for _, handle := range append(openStandaloneLeads(tx.State, c.Contact), tx.Conversations.UnclosedInboxLeads(c.Contact)...) {
		writer := c.CurrentAssignee()
		if by, known := actingAgent(tx.State, tx.actor); known {
			writer = by.Handle
		}
		lead, _ := tx.Conversations.Get(handle)
		if writer == 0 || writer != lead.CurrentAssignee() || lead.Status == store.StatusClosed || lead.Status == store.StatusPending {
			continue
		}
		if tx.Has(feature.IndirectWritesNeedAccess) && !tx.caller().SeesConversation(tx.State, lead) {
			continue
		}
		tx.runInFrame(ownCommand, frame{}, func() {
			if lead.IsStandaloneLead() {
				tx.markLeadWorked(lead)
			} else if lead.Messages.SinceMs != 0 {
				tx.recordLeadResponse(&lead)
			}
		})
	}
}

// AssignContact finds an owner for a contact through a team's rotation, without a conversation.
// It creates a lead, which is queued, falls back, and can be claimed or assigned like a
// conversation. The assignee becomes the contact's owner, and the lead closes unless
// `keep_open` is set.
type AssignContact struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
	// The id of the team whose rotation picks the owner.
	Team store.TeamID `json:"team" cbor:"2,keyasint"`
	// If true, the lead stays open after it is assigned, until it is worked or closed. Capacity,
	// escalations and the service level target then apply to it. The default is false.
	KeepOpen bool `json:"keep_open" cbor:"90,keyasint,omitempty" since:"8"`
	// If true, a contact who has an owner is not rejected: the lead goes to the owner, like that of a form. It requires `keep_open`.
	ToOwner bool `json:"to_owner" cbor:"91,keyasint,omitempty" since:"17"`

	MintedID store.ConversationID `json:"-" cbor:"21,keyasint"` // id of the lead
}

// Validate implements Command.
func (c AssignContact) Validate() error {
	var check store.Validator
	check.CheckID("/contact", string(c.Contact))
	check.CheckID("/team", string(c.Team))
	check.CheckIDUpTo("/lead", string(c.MintedID), store.MaxLongIDBytes)
	if c.ToOwner && !c.KeepOpen {
		check.Add("/keep_open", "required", "a lead for the owner would close at once; set keep_open, or omit to_owner")
	}
	return check.Err()
}

func (c AssignContact) withoutGenerated() Command {
	c.MintedID = ""
	return c
}

func (c AssignContact) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	if err != nil {
		return store.Result{}, err
	}
	team, ok := tx.Teams.ByID(c.Team)
	if !ok {
		return store.Result{}, store.RejectUnknownReference("/team", "team", string(c.Team))
	}
	lead, asked := latestLeadForForm(tx.State, contact.Handle, 0)
	switch owner, owned := tx.Agents.GetUnlessRemoved(contact.Owner); {
	case contact.Blocked:
		return store.Result{}, store.Reject(store.BlockedContact, "contact %q is blocked and cannot be assigned an owner", contact.ID)
	case owned && !c.ToOwner:
		r := store.Reject(store.AlreadyOwned, "agent %q already owns contact %q; change the owner, or remove the owner first", owner.ID, contact.ID)
		r.Assignee = owner.ID
		return store.Result{}, r
	case asked && lead.Status != store.StatusClosed:
		return store.Result{}, tx.conflictRejection(lead, store.AlreadyWaiting, "contact %q is already waiting for an owner as lead %q", contact.ID, lead.ID)
	}

	row := tx.newLead(c.MintedID, contact, team.Handle, c.KeepOpen)
	tx.subject = row.Handle
	tryOwners := tx.tryAccountOwnerForLead
	if c.ToOwner {
		tryOwners = tx.tryOwnersForLead
	}
	if !tryOwners(&row, team.Handle, 0, store.ConversationOpened) {
		tx.routeToTeam(&row, team, store.ConversationOpened)
	}
	result := tx.conversationResult(true)
	if row.Status != store.StatusClosed && row.CurrentAssignee() == 0 {
		result.Warnings = tx.inboxRotationWarnings(team, store.Inbox{})
	}
	return result, nil
}

func (c AssignContact) target(s *store.State) Target { return contactTarget(s, c.Contact) }
