package fsm

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// runAssignStepForContact runs an assign step for a contact when the run has no conversation. It opens a
// lead, or uses the one that is open. If the contact has an owner and the rule does not take
// precedence over owners, only a form opens a lead, which goes to the owner.
func runAssignStepForContact(tx *Tx, a *store.AssignStep, co *execution, in store.Instruction) error {
	contact, ok := co.contact(tx)
	owner := ownerOf(tx.State, contact)
	if evenIfOwned(tx.State, co) {
		owner = 0
	}
	lead, had := tx.Conversations.LatestOf(contact.Handle, 0)
	switch {
	case !ok:
		return otherwise(co, in, "the contact no longer exists")
	case contact.Blocked:
		return otherwise(co, in, "contact %q is blocked", contact.ID)
	case owner != 0 && (!co.run.OfForm || co.run.Because != store.FormSubmitted):
		return nil
	case had && lead.Status != store.StatusClosed:
		goAbout(co, lead)
		if co.overruled(tx) { // carryOut did not check this lead
			co.outcome = OutcomeDecidedByPerson
			return nil
		}
		return runAssignStep(tx, co, in)
	case a.Nobody:
		return nil // already unassigned
	case owner != 0 && had && lead.OfForm && lead.Revision >= co.run.BegunSeq:
		return nil // an earlier step or rule has already made this form's lead
	}
	return openLeadByStep(tx, a, co, in, contact, owner)
}

// openLeadByStep opens a lead and assigns it, to owner if that is not 0 and the owner can take it.
func openLeadByStep(tx *Tx, a *store.AssignStep, co *execution, in store.Instruction, contact store.Contact, owner store.AgentHandle) (err error) {
	team, _ := tx.Teams.ByID(a.Team)
	lead := newLead(tx, leadID(tx.State), contact, team.Handle, a.KeepOpen)
	lead.OfForm, lead.ReplacesOwner = co.run.OfForm, a.KeepOpen && evenIfOwned(tx.State, co)
	tx.subject, tx.because = lead.Handle, co.run.Because
	switch {
	case takesConversations(tx.State, owner) && !a.KeepOpen:
		giveOwner(tx, &lead, 0, owner, store.ConversationOpened) // in no team, so that no limit or turn is affected
	case tx.Semantics >= leadsSince && !evenIfOwned(tx.State, co) && leadToOwners(tx, &lead, team.Handle, co.about.inbox, store.ConversationOpened):
	default:
		err = applyAssignStep(tx, a, co, in, &lead, store.ConversationOpened)
	}
	if _, opened := tx.Conversations.Get(lead.Handle); opened {
		goAbout(co, lead)
	}
	return err
}

// leadToOwners routes an unassigned lead that is bound for team to the owner of its contact or, if
// there is none, of its account. It reports false if the caller must continue routing.
func leadToOwners(tx *Tx, lead *store.Conversation, team store.TeamHandle, form store.InboxHandle, event store.Event) bool {
	if owner := ownerOf(tx.State, store.CustomerOf(tx.State, *lead)); owner != 0 {
		return toOwner(tx, lead, leadInbox(tx.State, team, form), owner, event)
	}
	return leadToAccountOwner(tx, lead, team, form, event)
}

// announcesAgain reports whether c is an assigned, offered or reserved lead that was open before the run began, and the
// run was started by the lead's opening, another form or the contact's qualification. Assigning c
// again would use a second turn.
func announcesAgain(co *execution, c *store.Conversation) bool {
	again := co.run.OfForm || co.run.Because == store.ContactQualified || co.run.Because == store.ConversationOpened
	at := c.Assignment
	placed := c.KeepOpen && (c.Holder() != 0 || at.Offered != 0 || at.For != 0) || c.Lead && (at.Cause == store.CauseAccountOwnerAbsent || at.Cause == store.CauseOwnerWrapUp)
	return again && co.run.Waits == 0 && placed && c.Status == store.StatusOpen && uint64(c.Handle) < uint64(co.run.Handle) // both are minted from one counter
}

// adoptLead makes c the form's lead, if it is an open lead that a form's run is about to route.
// Otherwise the contact's conversations would follow it to the new owner.
func adoptLead(tx *Tx, co *execution, c *store.Conversation) {
	if tx.Semantics >= everyFormSince && co.run.OfForm && store.ClosesOnAssignment(c) && c.Status == store.StatusOpen && !c.OfForm {
		c.OfForm = true
		tx.Conversations.Put(*c)
	}
}

// goAbout makes c the subject of the run's later steps.
func goAbout(co *execution, c store.Conversation) { co.run.Conversation, co.run.Contact = c.Handle, 0 }

// leadID generates an id for a new lead from the handle that it will get.
func leadID(s *store.State) store.ConversationID {
	id := store.ConversationID("lead-" + strconv.FormatUint(s.LastHandle+1, 10))
	for {
		if _, taken := s.Conversations.ByID(id); !taken {
			return id
		}
		id += "." // a client has already used this id
	}
}
