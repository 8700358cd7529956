package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A form, or a message that reopens a conversation, can trigger several rules, and can arrive in a conversation that
// already has an assignee.
//
// Invariant: such an arrival uses at most one turn, and none if the customer is already with the right team.

// An arrivalState is the state in which a run finds the conversation of such an arrival.
type arrivalState uint8

const (
	notAnArrival    arrivalState = iota
	arrivalUnrouted              // nothing has routed it
	arrivalKept                  // it has just reopened, and stayed with its last assignee
	arrivalRouted                // an earlier rule or submission has routed it
)

// isReturn reports whether f offers a reopened conversation to the rules on opening.
func (f triggerFiring) isReturn() bool {
	return f.triggerName == store.OnOpened && f.event == store.ConversationReopened
}

func arrivalStateOf(s *store.State, f triggerFiring) arrivalState {
	if !f.isReturn() && !f.causedByForm && f.event != store.ContactQualified {
		return notAnArrival
	}
	c, _ := s.Conversations.Get(f.conversation)
	if !f.isReturn() && !c.IsInboxLead() {
		return notAnArrival
	}
	at := c.Assignment
	switch rec, decided := s.NewestDecision(c); {
	case at.Assignee == 0 && at.ReservedFor == 0 && !at.IsQueued() && !isHeldForRuleTeam(&c):
		return arrivalUnrouted
	case decided && rec.Seq == s.Seq && rec.Event == store.ConversationReopened && rec.Decision.Kind == store.DecidedLastAssignee &&
		c.Messages.ReturnedMs == s.NowMs:
		return arrivalKept
	default:
		return arrivalRouted
	}
}

// keepsArrival reports whether an assign step must leave c where it is.
func keepsArrival(s *store.State, exec *ruleExecution, step *store.AssignStep, c *store.Conversation) bool {
	if exec.arrival != arrivalKept {
		return exec.arrival == arrivalRouted
	}
	inbox, _ := s.Inboxes.Get(c.Inbox)
	account, _ := accountOwnerOf(s, c, inbox)
	owner := cmp.Or(ownerFor(s, c), account.agent)
	owned := owner != 0 && failedOwnerChecks(s, withStepRequirements(s, c, step), owner) == 0
	if owned && !overridesOwner(s, exec) || hasExplicitDestination(s, *c) { // both take precedence over rules
		return true
	}
	team, ok := s.Teams.ByID(step.Team)
	if !ok || team.Handle != c.Assignment.Team {
		return false
	}
	wanted := *c
	recordStepConstraints(s, &wanted, step, team)
	return assigneeCriteriaOf(s, team.Handle, &wanted).allows(c.Assignment.Assignee)
}

// isUntouchedArrival reports whether no rule has routed c yet, so that its owners still come first.
func isUntouchedArrival(exec *ruleExecution, c *store.Conversation) bool {
	at := c.Assignment
	return exec.arrival == arrivalUnrouted && at.State == store.StateManual && at.ReservedFor == 0 && c.Status == store.StatusOpen
}

// newConversationFiring returns the firing for an event of c. The rules for a returning customer read only the new
// message, because the earlier ones concerned another request.
func (tx *Tx) newConversationFiring(on string, c *store.Conversation, event store.EventType) triggerFiring {
	f := triggerFiring{triggerName: on, conversation: c.Handle, contact: c.Contact, firingCause: firingCause{event: event}}
	f.causedByForm = c.FromForm && (event == store.ConversationOpened || event == store.ConversationReopened && tx.message.submission != 0)
	if f.isReturn() && !f.causedByForm && tx.State.MayHavePreview(c) {
		f.message = tx.message.excerpt
	}
	return f
}

// replaceSourceOnReturn gives a closed conversation the source of the message that is about to reopen it, if
// that message has one. The caller stores c.
func (tx *Tx) replaceSourceOnReturn(c *store.Conversation, attributes []store.Attribute) {
	if c.Status != store.StatusClosed || !tx.Has(feature.RulesOnReturn) || !slices.ContainsFunc(attributes, store.Attribute.IsSource) {
		return
	}
	c.Attributes = slices.DeleteFunc(slices.Clone(c.Attributes), store.Attribute.IsSource)
	for _, attribute := range attributes {
		if attribute.IsSource() {
			c.Attributes, _ = MergeAttributes(c.Attributes, map[string]string{attribute.Name: attribute.Value})
		}
	}
	c.Attributes = store.NilIfEmpty(c.Attributes)
}
