package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Until a form has a lead, its rules' conditions read another of the contact's conversations.
//
// Invariant: a conversation that a rule may not read has no effect on whether the rule runs on a form.

// isFormWithoutLead reports whether f is caused by a form that has no lead yet, at a feature level with this invariant.
func (f triggerFiring) isFormWithoutLead(s *store.State) bool {
	return f.causedByForm && f.conversation == 0 && s.Has(feature.LeadsFollowAccess)
}

// limitFactsToRule replaces the conversation in the facts of a form without a lead by one that a rule's version may read.
// It also sets how the rule reads numbers.
func (f triggerFiring) limitFactsToRule(facts *store.ConditionContext, rule store.RuleHandle, version uint64) {
	s := facts.State
	facts.ReadsThousands = s.ReadsThousands(rule)
	if f.isFormWithoutLead(s) {
		facts.Conversation = conversationReadByForm(s, f.contact, f.formInbox(s), func(c *store.Conversation) bool {
			return publisherSeesConversation(s, rule, version, c)
		})
	}
}

// conversationReadByForm returns the contact's newest unclosed conversation that is visible, or nil. If inboxes are
// isolated, it must also be in the form's inbox.
func conversationReadByForm(
	s *store.State, contact store.ContactHandle, form store.InboxHandle, isVisible func(*store.Conversation) bool,
) (newest *store.Conversation) {
	for key := range s.Conversations.Live.From(store.ContactInboxKey{Contact: contact}) {
		if key.Contact != contact {
			break
		}
		c, _ := s.Conversations.Get(key.Handle)
		isolated := s.Settings.IsolateInboxes && s.AccessInboxOf(&c) != form
		if !isolated && isVisible(&c) && (newest == nil || c.Handle > newest.Handle) {
			newest = &c
		}
	}
	return newest
}

// keepLeadIfRuleLacksAccess makes a form's lead stay open if only its publisher's access keeps a rule from assigning it.
func (tx *Tx) keepLeadIfRuleLacksAccess(f triggerFiring) {
	if !f.isFormWithoutLead(tx.State) {
		return
	}
	inbox := f.formInbox(tx.State)
	for rule := range f.candidateRules(tx.State, nil) {
		if f.rule != 0 && f.rule != rule.Handle || publisherSeesForm(tx.State, rule, inbox) || !mayAssignLead(rule.Live.Steps) {
			continue
		}
		facts := f.facts(tx.State)
		f.limitFactsToRule(&facts, rule.Handle, rule.Version)
		if !triggerMatches(rule.Live.On, tx.State, f, facts.Conversation) || !rule.Live.When.IsMet(&facts) {
			continue
		}
		for i, form := range tx.rules.forms {
			if form.contact == f.contact && form.inbox == inbox {
				tx.rules.forms[i].ruleLacksAccess = true
			}
		}
	}
}

func mayAssignLead(steps []store.Step) bool {
	return slices.ContainsFunc(steps, func(step store.Step) bool {
		then, otherwise := step.NestedSteps()
		return step.Assign != nil || step.TriggerRule != nil || mayAssignLead(then) || mayAssignLead(otherwise)
	})
}

// PublisherLacksAccess reports whether a rule's published version is meant for an inbox that its publisher cannot see:
// its trigger names the inbox, or it assigns the forms of every inbox and this one leaves its forms to rules.
func PublisherLacksAccess(s *store.State, rule store.Rule, inbox store.Inbox) bool {
	if rule.Live == nil || inbox.Removed {
		return false
	}
	on := rule.Live.On
	assignsAllForms := on.Inbox == "" && on.On == store.OnFormSubmitted && mayAssignLead(rule.Live.Steps)
	applies := on.Inbox == inbox.ID || assignsAllForms && inbox.Rules.Forms == store.FormsByRules
	return applies && !publisherSeesForm(s, rule, inbox.Handle)
}
