package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// In an inbox that assigns its forms, a submission is an inbound message of the contact's lead in that inbox.
// It joins, wakes, reopens or opens the lead, and the code that routes messages routes it. The only additional
// stage comes first: the rules that the form itself triggers.
//
// Invariant: a contact has at most one unclosed lead per inbox.

// usesInboxLead reports whether a contact's submission belongs to an inbox lead. A standalone lead from before
// the inbox assigned its forms still takes them, so that the contact does not use a second turn.
func usesInboxLead(s *store.State, contact store.ContactHandle, inbox store.Inbox) bool {
	if _, open := s.Conversations.UnclosedInboxLead(contact, inbox.Handle); open {
		return true // also after the setting was turned off
	}
	if inbox.Rules.Forms != store.FormsByInbox {
		return false
	}
	earlier, open := openLeadForForm(s, contact, inbox.Handle)
	return !open || s.Conversations.OriginInboxOf(&earlier) != inbox.Handle
}

// recordInboxSubmission stores a form under the lead that it belongs to. It returns the submission's Event, and
// the lead, which is not stored yet if it is new.
func (tx *Tx) recordInboxSubmission(c SubmitForm, contact store.Contact, inbox store.Inbox) (uint64, store.Conversation) {
	row := c.newSubmission(tx.State, contact.Handle, inbox)
	rec := store.Record{Event: store.FormSubmitted, Contact: contact.Handle, Inbox: inbox.Handle, Team: inbox.Team}
	lead, found := tx.Conversations.LatestInboxLead(contact.Handle, inbox.Handle)
	if found && ConversationAcceptsMessage(inbox, &lead, tx.NowMs) {
		row.Joined = lead.Status != store.StatusClosed
		rec.Team = lead.Assignment.Team
	} else {
		if found {
			tx.noteNotReopenedIfRecentlyClosed(&lead)
		}
		lead = tx.newConversation(generateLeadID(tx.State), inbox, contact)
		lead.Lead, lead.KeepOpen, lead.FromForm = true, true, true
		lead.Attributes = row.Source()
	}
	tx.addSubmissions(&lead, []store.Submission{row}, row.Event)
	tx.emitFormSubmitted(rec, row.Event)
	return row.Event, lead
}

// deliverSubmission adds a recorded submission to its lead as a message. The form's triggers must be queued.
func (tx *Tx) deliverSubmission(event uint64, lead store.Conversation, inbox store.Inbox) {
	row, _ := tx.Submissions.OfEvent(event)
	tx.subject, tx.lastDecision = lead.Handle, store.RecordID{}
	tx.message = message{id: row.ID, submission: event}
	if stored, exists := tx.Conversations.Get(lead.Handle); exists {
		tx.replaceSourceOnReturn(&stored, row.Source())
		tx.deliverInbound(&stored, inbox, nil)
		return
	}
	tx.recordInboundMessage(&lead)
	if !tx.deferToFormRules(&lead, inbox, store.ConversationOpened) {
		tx.routeNewConversation(&lead, inbox, "")
	}
}

// deferToFormRules leaves a lead to the rules if one matches a trigger that the current submission has fired.
func (tx *Tx) deferToFormRules(lead *store.Conversation, inbox store.Inbox, event store.EventType) bool {
	if tx.message.submission == 0 || !lead.Lead {
		return false
	}
	left := leftToRules(*lead, inbox, tx.NowMs)
	for _, f := range tx.rules.firings {
		if f.submission != tx.message.submission {
			continue
		}
		facts := f.facts(tx.State)
		f.conversation, facts.Conversation = lead.Handle, &left
		rule, missed, ok := matchRuleWithFacts(tx.State, f, facts)
		if !ok {
			tx.evaluatedRules.unmatched = addFormMisses(tx.State, tx.evaluatedRules.unmatched, missed)
			continue
		}
		lead.AwaitsFormRules = event == store.ConversationOpened
		tx.evaluatedRules = evaluatedRules{rule.ID, rule.Version, missed}
		tx.rules.formLeads = append(tx.rules.formLeads, lead.Handle)
		tx.rules.deferred = append(tx.rules.deferred, triggerFiring{conversation: lead.Handle, firingCause: firingCause{event: event}})
		tx.leaveUnassigned(lead, inbox.Team, store.CauseRule, event)
		return true
	}
	return false
}

// continueAfterFormRules takes the new leads whose form rules have ended to where a new message begins: the inbox's
// bot, and the rules on opening. routeDeferredConversations then routes those that are still unassigned.
func (tx *Tx) continueAfterFormRules() {
	handles := tx.rules.formLeads
	tx.rules.formLeads = nil
	for _, handle := range handles {
		lead, _ := tx.Conversations.Get(handle)
		if !lead.AwaitsFormRules || isDeferredToRun(tx.State, handle) {
			continue
		}
		lead.AwaitsFormRules = false
		tx.Conversations.Put(lead)
		if lead.Status == store.StatusClosed {
			continue
		}
		tx.resetCommandState()
		inbox, _ := tx.Inboxes.Get(lead.Inbox)
		bot, skipped := botForNewConversation(tx.State, inbox)
		if skipped == store.NoteNone && lead.AwaitsRule() && lead.Status == store.StatusOpen {
			tx.subject, tx.triggerOverride = handle, store.ConversationOpened
			lead.Status = store.StatusPending
			tx.setPending(&lead, inbox, bot, store.ConversationAssigned)
			tx.rules.lastDecision = tx.lastDecision
		}
		tx.isFirstInbound = true
		cause := firingCause{event: store.ConversationOpened, causedByForm: true}
		for _, on := range tx.triggersOf(&lead, store.ConversationOpened) {
			tx.queueFiring(triggerFiring{triggerName: on, conversation: handle, contact: lead.Contact, firingCause: cause})
		}
	}
}

// rejectSecondInboxLead rejects reopening or moving a lead into an inbox in which its contact has an unclosed one.
func rejectSecondInboxLead(s *store.State, c store.Conversation, inbox store.InboxHandle) error {
	other, exists := s.Conversations.UnclosedInboxLead(c.Contact, inbox)
	if !c.Lead || !exists || other.Handle == c.Handle {
		return nil
	}
	return secondLeadRejection(other)
}

func secondLeadRejection(other store.Conversation) error {
	return store.Reject(store.NotForLeads,
		"the contact already has the open lead %q in this inbox; use that lead, or close it first", other.ID)
}

// ownershipFollowsLead reports whether an ownership that came with a lead moves with the decision d. An inbox lead
// outlives its first reply. From then on, only a deliberate reassignment takes the contact, and an absence never does.
func (tx *Tx) ownershipFollowsLead(d *store.Decision, c *store.Conversation) bool {
	switch {
	case !c.IsInboxLead():
		return c.Lead
	case isCustomerEvent(d.Trigger) && tx.rule == nil, c.Assignment.ReservedFor == d.PreviousAssignee:
		return false
	case !c.Messages.HasReply():
		return true
	default:
		return tx.isHandover(d, c)
	}
}

// isHandover reports whether d deliberately takes c from its assignee: on a request about c, or because its contact was qualified.
func (tx *Tx) isHandover(d *store.Decision, c *store.Conversation) bool {
	deliberate := tx.reassigned == c.Handle
	if exec := tx.rule; exec != nil {
		deliberate = exec.run.Trigger == store.ContactQualified
	} else if d.Kind == store.DecidedManual || d.Kind == store.DecidedUndo || d.Trigger == store.ConversationTransferred {
		return true
	}
	return deliberate && tx.Has(feature.LeadHandovers)
}
