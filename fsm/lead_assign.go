package fsm

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// runAssignStepForContact runs an assign step for a contact when the run has no conversation. It opens a
// lead, or uses the one that is open. If the contact has an owner and the rule does not take
// precedence over owners, only a form opens a lead, which goes to the owner.
func (tx *Tx) runAssignStepForContact(a *store.AssignStep, exec *ruleExecution, in store.Instruction) error {
	contact, ok := exec.contact(tx)
	owner := ownerOf(tx.State, contact)
	if overridesOwner(tx.State, exec) {
		owner = 0
	}
	lead, had := tx.Conversations.LatestOf(contact.Handle, 0)
	switch {
	case !ok:
		return runOtherwiseOrFail(exec, in, "the contact no longer exists")
	case contact.Blocked:
		return runOtherwiseOrFail(exec, in, "contact %q is blocked", contact.ID)
	case owner != 0 && (!exec.run.OfForm || exec.run.Because != store.FormSubmitted):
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
	case owner != 0 && had && lead.OfForm && lead.Revision >= exec.run.BegunSeq:
		return nil // an earlier step or rule has already made this form's lead
	}
	return tx.openLeadByStep(a, exec, in, contact, owner)
}

// openLeadByStep opens a lead and assigns it, to owner if that is not 0 and the owner can take it.
func (tx *Tx) openLeadByStep(a *store.AssignStep, exec *ruleExecution, in store.Instruction, contact store.Contact, owner store.AgentHandle) (err error) {
	team, _ := tx.Teams.ByID(a.Team)
	lead := tx.newLead(generateLeadID(tx.State), contact, team.Handle, a.KeepOpen)
	lead.OfForm, lead.ReplacesOwner = exec.run.OfForm, a.KeepOpen && overridesOwner(tx.State, exec)
	tx.subject, tx.triggerOverride = lead.Handle, exec.run.Because
	switch {
	case isActiveAgent(tx.State, owner) && !a.KeepOpen:
		tx.assignRoutedToOwner(&lead, 0, owner, store.ConversationOpened) // in no team, so that no limit or turn is affected
	case tx.Semantics >= leadsSince && !overridesOwner(tx.State, exec) && tx.tryOwnersForLead(&lead, team.Handle, exec.trigger.inbox, store.ConversationOpened):
	default:
		err = tx.applyAssignStep(a, exec, in, &lead, store.ConversationOpened)
	}
	if _, opened := tx.Conversations.Get(lead.Handle); opened {
		setRunSubject(exec, lead)
	}
	return err
}

// tryOwnersForLead routes an unassigned lead that is bound for team to the owner of its contact or, if
// there is none, of its account. It reports false if the caller must continue routing.
func (tx *Tx) tryOwnersForLead(lead *store.Conversation, team store.TeamHandle, form store.InboxHandle, event store.Event) bool {
	if owner := ownerOf(tx.State, store.CustomerOf(tx.State, *lead)); owner != 0 {
		return tx.tryContactOwner(lead, inboxSettingsForLead(tx.State, team, form), owner, event)
	}
	return tx.tryAccountOwnerForLead(lead, team, form, event)
}

// isRepeatedFormLead reports whether c is an assigned, offered or reserved lead that was open before the run began, and the
// run was started by the lead's opening, another form or the contact's qualification. Assigning c
// again would use a second turn.
func isRepeatedFormLead(exec *ruleExecution, c *store.Conversation) bool {
	again := exec.run.OfForm || exec.run.Because == store.ContactQualified || exec.run.Because == store.ConversationOpened
	at := c.Assignment
	placed := c.KeepOpen && (c.Holder() != 0 || at.Offered != 0 || at.For != 0) || c.Lead && (at.Cause == store.CauseAccountOwnerAbsent || at.Cause == store.CauseOwnerWrapUp)
	return again && exec.run.Waits == 0 && placed && c.Status == store.StatusOpen && uint64(c.Handle) < uint64(exec.run.Handle) // both are minted from one counter
}

// adoptLead makes c the form's lead, if it is an open lead that a form's run is about to route.
// Otherwise the contact's conversations would follow it to the new owner.
func (tx *Tx) adoptLead(exec *ruleExecution, c *store.Conversation) {
	if tx.Semantics >= everyFormSince && exec.run.OfForm && store.ClosesOnAssignment(c) && c.Status == store.StatusOpen && !c.OfForm {
		c.OfForm = true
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
