package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// PutContactOwner makes an agent the owner of a contact and marks the contact as known. By
// default, the contact's open and snoozed conversations also go to the new owner,
// without a turn.
//
// With "none", only conversations that were waiting for the previous owner move. A job handles
// any that do not fit in the entry.
type PutContactOwner struct {
	// The contact's id or email address.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
	// The new owner's id or email address.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`

	// What happens to the contact's open and snoozed conversations if this request
	// changes the owner. With `all` (the default) they go to the new owner, except those that a
	// person assigned or unassigned individually; if the owner is removed, they are requeued. With
	// `none` they stay where they are, although a queued one still goes to the owner once they are free.
	// The value applies to this request only and is neither stored nor returned. It can also be given as a query parameter.
	Conversations string `json:"conversations" cbor:"3,keyasint,omitempty"`

	// The name of the custom field that has each agent's id in your CRM. If set, `agent` is that id or an email address.
	AgentField string `json:"agent_field" cbor:"-"`
	// What happens if no contact has the email address: `reject` (the default) or `create`.
	IfUnknown string `json:"if_unknown" cbor:"4,keyasint,omitempty" since:"13"`
	// What an empty or omitted `agent` does: `reject` the request (the default), `remove` the owner, or `keep` the owner.
	IfNoAgent string `json:"if_no_agent" cbor:"5,keyasint,omitempty" since:"13"`
	// The contact's id in your CRM, which is stored in the contact's custom field `crm_id`.
	CRMID string `json:"crm_id" cbor:"6,keyasint,omitempty" since:"13"`

	// Address is set if the request may create the contact. Contact is then the id that the node has found or generated.
	Address store.Sender `json:"-" cbor:"7,keyasint,omitzero" since:"13"`
}

// Validate implements Command.
func (c PutContactOwner) Validate() error {
	var check store.Validator
	check.CheckID("/contact", string(c.Contact))
	c.checkCRMOptions(&check)
	check.CheckOneOf("/conversations", c.Conversations, moveAllConversations, moveNoConversations)
	return check.Err()
}

func (c PutContactOwner) apply(tx *Tx) (store.Result, error) {
	c = c.withCurrentContact(tx.State)
	contact, err := findContact(tx.State, c.Contact)
	if contact.Handle == 0 && c.Address.Address != "" {
		return c.createContact(tx)
	}
	if err != nil {
		return store.Result{}, err
	}
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok && c.Agent != "" {
		return store.Result{}, store.RejectUnknownReference("/agent", "agent", string(c.Agent))
	}
	row := c.appliedTo(contact, agent.Handle)
	if c.CRMID != "" && len(row.Fields) > store.MaxAttributes {
		var check store.Validator
		check.Add("/crm_id", "too_many", "the contact already has %d custom fields; remove one first", store.MaxAttributes)
		return store.Result{}, check.Err()
	}
	result := tx.putContact(row, contact)
	result.Created = contact.Owner == 0 && row.Owner != 0
	if c.Conversations != moveNoConversations {
		tx.cascadeOwnerChange(row, contact)
	} else {
		tx.closeLeadsOfOwnedContact(row, contact)
	}
	return result, nil
}

// DeleteContactOwner removes a contact's owner. By default, the owner's conversations with the
// contact are requeued, except those that a person assigned individually.
type DeleteContactOwner struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`

	// What happens to the owner's open conversations with the contact: `all` (the default)
	// requeues them, and `none` leaves them assigned.
	Conversations string `json:"conversations" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c DeleteContactOwner) Validate() error {
	var check store.Validator
	check.CheckID("/contact", string(c.Contact))
	check.CheckOneOf("/conversations", c.Conversations, moveAllConversations, moveNoConversations)
	return check.Err()
}

func (c DeleteContactOwner) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	switch {
	case err != nil:
		return store.Result{}, err
	case contact.Owner == 0:
		return store.Result{}, store.Reject(store.NotFound, "contact %q has no owner", contact.ID)
	}
	row := contact
	row.Owner = 0
	result := tx.putContact(row, contact)
	if c.Conversations != moveNoConversations {
		tx.cascadeOwnerChange(row, contact)
	}
	return result, nil
}

// putContact stores row if it differs from old.
func (tx *Tx) putContact(row, old store.Contact) store.Result {
	if !row.Equal(old) {
		tx.saveInitialRevision(store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(row.Handle)}, old.Revision)
		row.Revision, row.OwnedSeq = tx.Seq, ownershipStartSeq(tx.State, row, old)
		row.OwnerByAgent = tx.ownerChosenByAgent(row, old)
		tx.Contacts.Put(row)
		tx.emit(store.Record{Event: store.ContactChanged, Contact: row.Handle}, nil)
		if row.Owner != old.Owner && old.Owner != 0 {
			tx.legacyReleaseContactReservations(old)
		}
		tx.legacyReviewAccountReservations(row, old)
		tx.legacyReviewReservationsOf(row.Handle)
		tx.fireContactTriggers(row, old)
	}
	if row.Equal(old) && !slices.Equal(row.NormalizedAddresses, old.NormalizedAddresses) {
		tx.Contacts.Put(row) // only the normal forms changed, so no new revision
	}
	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(row.Handle)}}
	if owner, owned := tx.Agents.Get(row.Owner); owned && row.Owner != old.Owner {
		result.Warnings = ownerWarnings(owner)
	}
	return result
}

// makeAssigneeOwner makes c's new assignee the contact's owner, if c is a lead or its inbox is set to
// do so. The inbox setting never makes a bot an owner. c must already be stored.
func (tx *Tx) makeAssigneeOwner(c *store.Conversation, d *store.Decision) {
	if inbox, _ := tx.Inboxes.Get(c.Inbox); !c.Lead && inbox.Rules.SetOwner == store.NeverSetOwner {
		return
	}
	agent, _ := tx.Agents.Get(c.Assignment.Assignee)
	contact := tx.State.ContactOf(*c)
	switch {
	case !slices.Contains(d.Notes, store.BecameOwner) && (ignoresOwners(tx.State, c) || isAccountStandIn(tx.State, c, agent.Handle)):
		if c.ClosesOnAssignment() {
			tx.closeLead(c)
		}
	case c.ClosesOnAssignment():
		if contact.ContactEnd == (store.ContactEnd{}) && contact.Owner != agent.Handle {
			if c.FromForm {
				tx.replaceOwner(contact, agent.Handle)
			} else {
				tx.setOwnerByAssignment(contact, agent.Handle)
				tx.startJob(ownerChangeJobWithinLimits(tx.State, ownerChangeJob(contact.Handle, contact.Owner)))
			}
		}
		tx.closeLead(c)
	case (c.IsStandaloneLead() || agent.Kind != store.Bot) && contact.ContactEnd == (store.ContactEnd{}) &&
		(c.ReplacesOwner || ownerOf(tx.State, contact) == 0):
		if tx.Has(feature.ProvisionalOwnership) {
			c.MadeOwner, c.ReplacesOwner = true, false
			tx.Conversations.Put(*c)
		}
		if !tx.Has(feature.ProvisionalOwnership) || contact.Owner != agent.Handle { // earlier levels also rewrite an unchanged owner
			tx.replaceOwner(contact, agent.Handle)
		}
		tx.closeWaitingLead(contact.Handle)
	}
}

// isAccountStandIn reports whether the agent has c in place of the owner of its contact's account.
func isAccountStandIn(s *store.State, c *store.Conversation, agent store.AgentHandle) bool {
	if c.ReplacesOwner || s.Inboxes.ByCompany.Len() == 0 {
		return false
	}
	account, _ := accountOwnerOf(s, c, accountSettingsOf(s, c))
	return account.agent != 0 && account.agent != agent && s.Has(feature.StandInsOwnNothing)
}

// isOwnedThroughAccount reports whether the owner of c's contact also owns the account, and not because of this contact.
func isOwnedThroughAccount(s *store.State, c *store.Conversation, contact store.Contact) bool {
	inbox := accountSettingsOf(s, c)
	if inbox.SameCompany == nil || !s.Has(feature.StandInsOwnNothing) {
		return false
	}
	account, _ := ownerOfContactAccount(s, contact, inbox)
	return account.agent == contact.Owner && account.colleague != contact.Handle
}

// closeWaitingLead ends a waiting lead that would replace the owner whom the contact has just got.
func (tx *Tx) closeWaitingLead(contact store.ContactHandle) {
	for _, lead := range openStandaloneLeads(tx.State, contact) {
		if !tx.Conversations.Find(lead).KeepOpen {
			tx.startJob(closeLeadsJob(contact))
			return
		}
	}
}

// addOwnershipNotes adds the notes that say what d means for the ownership of c's contact.
// Ownership that came with an open lead follows the lead. Ownership that came with a
// conversation follows it only through an escalation, and only if the owner has never responded to
// the contact. An account's owner loses a contact only through a handover.
func (tx *Tx) addOwnershipNotes(d *store.Decision, c *store.Conversation) {
	if d.PreviousAssignee == d.Assignee || c.Status == store.StatusClosed || ignoresOwners(tx.State, c) {
		return
	}
	contact := tx.State.ContactOf(*c)
	lost := tx.losesOwnership(d, c, contact)
	if lost {
		d.Notes = append(d.Notes, store.OwnershipLost)
	}
	next, assigned := tx.Agents.Get(d.Assignee)
	vacant := lost || c.Lead && (c.ReplacesOwner || ownerOf(tx.State, contact) == 0)
	carriesOwnership := c.MadeOwner && d.PreviousAssignee == 0
	vacant = vacant && (carriesOwnership || !isAccountStandIn(tx.State, c, d.Assignee))
	if assigned && vacant && (c.IsStandaloneLead() || next.Kind != store.Bot) && contact.ContactEnd == (store.ContactEnd{}) {
		d.Notes = append(d.Notes, store.BecameOwner)
	}
}

// losesOwnership reports whether d takes the contact from c's previous assignee.
func (tx *Tx) losesOwnership(d *store.Decision, c *store.Conversation, contact store.Contact) bool {
	lost := c.MadeOwner && d.PreviousAssignee != 0 && contact.Owner == d.PreviousAssignee &&
		(tx.ownershipFollowsLead(d, c) || tx.isEscalationDecision(d) && !c.Messages.HasReply() && !hasOwnerWrittenToContact(tx.State, contact))
	lost = lost && (tx.isHandover(d, c) || !isOwnedThroughAccount(tx.State, c, contact))
	return lost && !tx.keepsOwnerThroughAbsence(d, c)
}

// transferLostOwnership carries out the note OwnershipLost. If c has no new assignee yet, the
// contact has no owner until makeAssigneeOwner gives it one. The caller stores c.
func (tx *Tx) transferLostOwnership(rec *store.Record, c *store.Conversation) {
	d := rec.Decision
	if !c.MadeOwner || d == nil || d.PreviousAssignee == d.Assignee {
		return
	}
	if c.MadeOwner = false; slices.Contains(d.Notes, store.OwnershipLost) {
		var next store.AgentHandle
		if slices.Contains(d.Notes, store.BecameOwner) {
			next, c.MadeOwner = d.Assignee, true
		} else if c.Lead && d.Assignee == 0 {
			c.MadeOwner = tx.Has(feature.StandInsOwnNothing) // the next assignee is a successor, not a stand-in
		}
		tx.replaceOwner(tx.State.ContactOf(*c), next)
	}
}

// isEscalationDecision reports whether d was made by an escalation step or by a no_reply rule.
func (tx *Tx) isEscalationDecision(d *store.Decision) bool {
	exec := tx.rule
	return d.Trigger == store.ConversationEscalated || exec != nil && exec.rule.Live != nil && exec.rule.Live.On.On == store.OnNoReply
}

// hasOwnerWrittenToContact reports whether the contact's owner has a conversation in which the contact was
// written to. It reads at most 64 conversations, besides up to 960 leads that only record a form.
func hasOwnerWrittenToContact(s *store.State, contact store.Contact) bool {
	left, forms := 64, 960
	for c := range s.Conversations.OfContact(contact.Handle) {
		if c.IsSubmissionRecord() && forms > 0 {
			forms--
			continue
		}
		if c.Assignment.Assignee == contact.Owner && c.Messages.HasPersonWritten() {
			return true
		}
		if left--; left == 0 {
			break
		}
	}
	return false
}

// replaceOwner sets a contact's owner without moving its assigned conversations. It may be called
// while a conversation is being routed, so a timer reroutes those that wait for the previous owner.
func (tx *Tx) replaceOwner(contact store.Contact, owner store.AgentHandle) {
	tx.setOwnerByAssignment(contact, owner)
	tx.legacyReviewFormerOwnerReservations(contact)
}

// setOwnerByAssignment sets a contact's owner as the result of an assignment.
func (tx *Tx) setOwnerByAssignment(contact store.Contact, owner store.AgentHandle) {
	tx.saveInitialRevision(store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(contact.Handle)}, contact.Revision)
	contact.OwnedSeq = ownershipStartSeq(tx.State, store.Contact{Owner: owner}, contact)
	contact.OwnerByAgent = contact.OwnerByAgent && contact.Owner == owner
	old := contact
	contact.Owner, contact.Revision = owner, tx.Seq
	tx.Contacts.Put(contact)
	tx.refreshQueuedOwnersOf(store.ContactChange{Old: &old, New: &contact})
	tx.emit(store.Record{Event: store.ContactChanged, Contact: contact.Handle}, nil)
	tx.legacyReviewReservationsOf(contact.Handle)
}

// By default, changing a contact's owner also moves the contact's conversations to the new
// owner.

// Request values for what happens to a contact's conversations when its owner changes.
const (
	moveAllConversations = "all"
	moveNoConversations  = "none"
)

// cascadeOwnerChange moves the conversations of the stored contact row to its owner, if the owner has
// changed. A command must call it last, because its decisions get their own sequence numbers.
func (tx *Tx) cascadeOwnerChange(row, old store.Contact) {
	if row.Owner != old.Owner && old.Handle != 0 {
		if row.Owner != 0 && tx.Has(feature.OwnersGetWaitingLeads) {
			tx.moveWaitingToOwner(ownerChangeJob(row.Handle, old.Owner))
		}
		if tx.Has(feature.Settling) {
			tx.finishUnitOfWork() // what waited for the previous owner is routed, and not handed to an absent new one
		}
		tx.runJobNow(ownerChangeJob(row.Handle, old.Owner))
	}
}

// moveWaitingToOwner does the job's work for the contact's unassigned leads and queued conversations, before routing sees them. The
// rotation would otherwise take a lead from an absent new owner, and with it the contact.
func (tx *Tx) moveWaitingToOwner(job store.Job) {
	job.StartedMs = tx.NowMs
	for _, handle := range liveConversationsOf(tx.State, job.Contact) {
		c, _ := tx.Conversations.Get(handle)
		isWaiting := c.Lead && c.CurrentAssignee() == 0 || c.Assignment.State == store.StateWaiting
		if isWaiting && c.Status == store.StatusOpen && (c.ClosesOnAssignment() || tx.spendBudgetStep()) {
			tx.runOutsideCommand(func() {
				tx.Seq++
				tx.triggerOverride = job.Trigger
				tx.moveToOwnerForJob(job, c)
			})
		}
	}
}

// closeLeadsOfOwnedContact closes the leads of a contact that now has an owner, and leaves its
// conversations alone. An open lead would later replace the owner.
func (tx *Tx) closeLeadsOfOwnedContact(row, old store.Contact) {
	if row.Owner != old.Owner && row.Owner != 0 && old.Handle != 0 {
		tx.runJobNow(closeLeadsJob(row.Handle))
	}
}

func closeLeadsJob(contact store.ContactHandle) store.Job {
	return store.Job{Kind: store.JobLeads, Trigger: store.ContactChanged, Contact: contact}
}

// ownerChangeJob returns the job that moves a contact's conversations. before is the previous owner,
// whose conversations are requeued if there is no new owner.
func ownerChangeJob(contact store.ContactHandle, before store.AgentHandle) store.Job {
	return store.Job{Kind: store.JobOwner, Agent: before, Trigger: store.ContactChanged, Contact: contact}
}

// ownerChangeJobWithinLimits returns the job for an owner who results from a lead or a merge. Unlike setting
// the owner, that is not a manual assignment.
func ownerChangeJobWithinLimits(s *store.State, c store.Job) store.Job {
	c.WithinLimits = s.Has(feature.OwnerJobsWithinLimits)
	return c
}

// moveToOwnerForJob moves one conversation after its contact's owner has changed. It leaves alone
// conversations that a person assigned or unassigned individually, those decided since the change,
// and those that the caller may not reassign. An outbound conversation goes to the owner when the customer replies.
// It reports whether it first served queued conversations that row must not displace.
func (tx *Tx) moveToOwnerForJob(c store.Job, row store.Conversation) (served bool) {
	at := row.Assignment
	contact, _ := tx.Contacts.Get(c.Contact)
	owner := ownerOf(tx.State, contact)
	inbox, _ := tx.Inboxes.Get(row.Inbox)
	direct := directAssignment{route: routeNewOwner, conversation: &row, inbox: &inbox, team: at.Team, agent: owner, waiveOptional: !c.WithinLimits}
	switch failed := direct.failedChecks(tx.State); {
	case ignoresOwners(tx.State, &row):
	case failed&checkNotSuspended != 0:
		if row.IsReserved() {
			tx.legacyRerouteIfObsolete(&row)
		}
	case row.ClosesOnAssignment() && owner != 0 && failed&checkAccessList == 0:
		tx.reassignToOwner(&row, owner)
	case row.KeepOpen && c.Kind == store.JobLeads: // it will not replace the owner
	case row.Status == store.StatusPending && tx.Has(feature.PendingFollowsBot): // the handoff finds the owner
	case at.Individual, at.State == store.StateHeld, at.State == store.StateOutbound, at.SinceMs > c.StartedMs:
	case c.WithinLimits && staysForAbsentOwner(tx.State, row, owner):
		row.Assignment.ReturnsToOwner = true
		tx.Conversations.Put(row)
	case failed&checkNotExcluded != 0:
		tx.legacyRerouteIfObsolete(&row)
	case c.WithinLimits && servedSinceChange(tx.State, &row, contact):
	case (at.Assignee != 0 || !c.WithinLimits) && tx.isReassignmentForbidden(row, owner):
	case owner == 0:
		if at.State == store.StateAssigned && at.Assignee == c.Agent && row.Status == store.StatusOpen {
			tx.requeue(&row, store.ConversationRequeued)
		}
	case failed&checkCapacity != 0, c.WithinLimits && row.Status == store.StatusOpen && tx.isBehindDeferredWork(at.Team, &row, owner):
		tx.legacyRerouteIfObsolete(&row)
	case at.Assignee != owner && at.ReservedFor != owner && failed == 0:
		if served = c.WithinLimits && row.Status == store.StatusOpen && tx.yieldToHeldBackIfEnabled(at.Team, &row, owner); served {
			row, _ = tx.Conversations.Get(row.Handle)
			tx.moveToOwnerForJob(c, row) // the owner may now be at a limit
		} else {
			tx.reassignToOwner(&row, owner)
		}
	}
	return served
}

// servedSinceChange reports whether c took a turn from a queue after the latest change to its
// contact. applyPendingContactJobs then found that c could not go to the owner. That result stands
// even if the owner has since freed a slot, because moving c would waste the turn. Events are
// compared instead of times, which are equal throughout an entry.
func servedSinceChange(s *store.State, c *store.Conversation, contact store.Contact) bool {
	turn, ok := s.Records.At(c.LastDecision)
	d := turn.Decision
	if !ok || d == nil || turn.Seq < contact.Revision || d.PreviousState == nil || d.PreviousState.State != store.StateWaiting ||
		!d.Turn && turn.Event != store.OfferMade || d.Rule != "" || d.FallbackStep != nil {
		return false
	}
	for rec := range s.Records.From(turn.ID) {
		if rec.Seq != turn.Seq {
			break
		}
		if rec.Contact == contact.Handle && (rec.Event == store.ContactChanged || rec.Event == store.ContactMerged) {
			return false // the same command changed the contact after the turn
		}
	}
	return true
}

func (tx *Tx) reassignToOwner(c *store.Conversation, owner store.AgentHandle) {
	tx.subject = c.Handle
	team, _ := tx.Teams.Get(c.Assignment.Team)
	before := c.Assignment.Assignee
	tx.removeFromQueue(c, team)
	tx.setAssignment(c,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: team.Handle, Assignee: owner},
		store.Decision{Kind: store.DecidedOwner, Trigger: store.ContactChanged, PreviousAssignee: before}, store.ConversationAssigned)
}
