package explain

import (
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Explanations of manual actions: transfer, unassign and undo. Each names the actor.

// explainTransfer explains a transfer to or from a team.
func explainTransfer(s explainer) string {
	switch d := s.decision; {
	case s.rec.Team == 0 && d.Assignee != 0:
		return "{Actor} removed {conversation} from {earlier}. It stays assigned to {assignee}."
	case s.rec.Team == 0 && d.Cause == store.CauseTransferred:
		return "{Actor} removed {conversation} from {earlier}. It stays unassigned until an agent claims it."
	case s.rec.Team == 0:
		return "{Actor} removed {conversation} from {earlier}. {cause}"
	case s.rec.Event == store.ConversationAssigned:
		return "{Actor} transferred {conversation} to {team} and assigned it to {assignee}. No turn was used."
	case d.Assignee != 0:
		return "{Actor} transferred {conversation} to {team}. It stays assigned to {assignee}. No turn was used."
	default:
		return "{Actor} transferred {conversation} to {team}. {cause}"
	}
}

// isLead reports whether the record is about a lead that has no inbox.
func (s explainer) isLead() bool {
	row, _ := s.state.ConversationIncludingDeleted(s.rec.Conversation)
	return row.Lead && s.rec.Inbox == 0
}

// leadOutcome returns what an assignment means for a lead, or "". The note BecameOwner says whether
// the assignee of an open lead owns the contact.
func (s explainer) leadOutcome() string {
	switch {
	case s.decision.Assignee == 0:
	case s.rec.Routing.KeepOpen && s.rec.Inbox == 0:
		return "The lead stays open until it is worked."
	case s.isLead() && s.decision.Kind != store.DecidedOwner:
		return "{Assignee} is now the contact's owner."
	}
	return ""
}

// inboxRemover removes the inbox from a template, for leads.
var inboxRemover = strings.NewReplacer(", in {inbox},", "", ", in {inbox}", "", " in {inbox}", "")

// triggerTemplate returns the template that describes what triggered the decision.
func (s explainer) triggerTemplate() string {
	changed := s.followsOwnerChange()
	switch {
	case s.isLead() && s.decision.Trigger == store.ConversationOpened:
		return "{Actor} asked {team} to assign an owner to a contact ({conversation})."
	case s.decision.Trigger == store.DecisionUndone:
		return "{Actor} undid the last decision on {conversation}."
	case s.startsNewOfferRound():
		return "A new round of offers started for {conversation}."
	case changed && s.decision.Kind == store.DecidedOwner:
		return "{Actor} made {assignee} the owner of the contact."
	case changed && s.decision.PreviousAssignee != 0 && s.formerOwner() == s.decision.PreviousAssignee:
		return "{Actor} changed the contact, which {had} no longer owns."
	}
	phrase, known := s.decision.Trigger.Sentence()
	if !known {
		phrase = "Triggered by " + humanizeValue(s.decision.Trigger.String()) + "."
	}
	return phrase
}

// followsOwnerChange reports whether a change of the contact caused the decision directly. A tag or a field
// causes one only through a rule.
func (s explainer) followsOwnerChange() bool {
	return s.decision.Trigger == store.ContactChanged && s.rec.Rule == 0
}

// formerOwner returns who lost the contact in its last change before the record, or 0 if its revisions show nobody.
func (s explainer) formerOwner() store.AgentHandle {
	contact := store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(s.rec.Contact)}
	after, changed := s.state.Revisions.CurrentAt(contact, s.rec.Seq)
	before, kept := s.state.Revisions.CurrentAt(contact, after.Revision-1)
	if !changed || !kept {
		return 0
	}
	was, _ := store.DecodeRevisionRow[store.Contact](before)
	now, _ := store.DecodeRevisionRow[store.Contact](after)
	if was.Owner == now.Owner {
		return 0
	}
	return was.Owner
}

// explainOwnerAssignment explains an assignment to the contact's owner.
func explainOwnerAssignment(s explainer) string {
	if s.followsOwnerChange() {
		return "It was assigned to the owner. No turn was used."
	}
	return "It was assigned to {assignee}, the contact's owner. No turn was used."
}

func explainUnassignment(s explainer) string {
	if s.decision.PreviousAssignee == 0 {
		return "{Actor} left {conversation} unassigned. {cause}"
	}
	return "{Actor} unassigned {conversation} from {before}. {cause}"
}

func explainUndo(s explainer) string {
	if s.decision.Assignee == 0 {
		return "{Actor} undid the last decision on {conversation}. {cause}"
	}
	return "{Actor} undid the last decision on {conversation}, which is assigned to {assignee} again."
}

// actorReasonSentence returns the reason that the actor gave, as a sentence with a leading space.
func (s explainer) actorReasonSentence() string {
	if s.rec.Reason == "" {
		return ""
	}
	phrase := " Reason: " + isolateBidi(s.rec.Reason)
	if strings.ContainsRune(".!?", rune(s.rec.Reason[len(s.rec.Reason)-1])) {
		return phrase
	}
	return phrase + "."
}
