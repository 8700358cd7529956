package fsm

import (
	"iter"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A triggerFiring is one occurrence of a trigger. It holds handles, because rows are read only when
// it is processed, after the command, timer or step that caused it.
type triggerFiring struct {
	triggerName  string
	conversation store.ConversationHandle
	contact      store.ContactHandle
	agent        store.AgentHandle    // for presence_changed and shift_ended
	schedule     store.ScheduleHandle // for schedule and shift triggers
	value        string               // the tag, field, form, shift or status, depending on the trigger
	rule         store.RuleHandle     // for OnRule: the rule to run
	message      store.Excerpt        // if isReturn: what the customer wrote

	store.ReplyDeadline // for WaitTriggers: only rules with exactly this deadline match
	firingCause
	run          store.RunHandle // 0: none
	conditionMet bool            // the awaited condition was met
}

// A firingCause is the cause of a firing.
type firingCause struct {
	event            store.EventType   // the event that caused it
	depth            uint8             // number of rules in the chain that led to it
	begunSeq         uint64            // Seq at which that chain started, or 0; later decisions by people are not overridden
	form             string            // the submitted form
	inbox            store.InboxHandle // for form_submitted: the form's inbox
	submission       uint64            // Event of the submission whose answers conditions read, or 0
	causedByForm     bool              // a form caused it, so it is about the contact and its lead, never another conversation
	deferred         bool              // the conversation was left to rules, and must be routed in the end
	explicitlyRouted bool              // already routed to an explicit team or inbox, so a rule must not use a second turn
}

// MaxUnmatchedRules is the maximum number of unmatched rules listed in a decision.
const MaxUnmatchedRules = 16

// matchRule returns the first rule that matches a firing, and the earlier rules whose conditions
// failed.
func matchRule(s *store.State, f triggerFiring) (rule store.Rule, missed []store.UnmatchedRule, ok bool) {
	return matchRuleWithFacts(s, f, f.facts(s))
}

// matchRuleWithFacts is matchRule for a caller that already has the facts.
func matchRuleWithFacts(s *store.State, f triggerFiring, facts store.ConditionContext) (rule store.Rule, missed []store.UnmatchedRule, ok bool) {
	for row := range f.candidateRules(s, facts.Conversation) {
		f.limitFactsToRule(&facts, row.Handle, row.Version)
		if !f.mayRunRule(s, &row, facts.Conversation) {
			continue
		}
		if row.Live.When.IsMet(&facts) {
			return row, missed, true
		}
		if len(missed) < MaxUnmatchedRules {
			missed = append(missed, store.UnmatchedRule{Rule: row.Handle, Failed: string(row.Live.When.AppendFailedPointer(&facts, nil))})
		}
	}
	return store.Rule{}, missed, false
}

// mayRunRule reports whether only a published rule's condition can keep it from running. c may be nil.
func (f *triggerFiring) mayRunRule(s *store.State, rule *store.Rule, c *store.Conversation) bool {
	on := &rule.Live.On
	isOtherRule := f.rule != 0 && f.rule != rule.Handle
	isOtherDeadline := f.Seconds != 0 && (f.Seconds != on.ForSeconds || f.Clock != on.Clock(s))
	if isOtherRule || isOtherDeadline || !triggerMatches(*on, s, *f, c) {
		return false
	}
	return publisherSeesConversation(s, rule.Handle, rule.Version, c) && publisherSeesForm(s, *rule, f.formInbox(s))
}

// candidateRules yields, in evaluation order, at least the rules whose trigger matches f and its conversation c, which may be nil.
func (f triggerFiring) candidateRules(s *store.State, c *store.Conversation) iter.Seq[store.Rule] {
	switch {
	case f.triggerName == store.OnFormSubmitted:
		return s.Rules.PublishedIn(f.triggerName, store.RuleScope{Inbox: s.Inboxes.IDOf(f.inbox)})
	case f.isFormWithoutLead(s): // each rule can read another conversation; see limitFactsToRule
		return s.Rules.PublishedFor(f.triggerName)
	case c == nil:
		return s.Rules.PublishedIn(f.triggerName)
	}
	own := store.RuleScope{Inbox: s.Inboxes.IDOf(c.Inbox), Team: s.Teams.IDOf(c.Assignment.Team)}
	replies := store.RuleScope{Inbox: s.Inboxes.IDOf(c.RepliesTo.Inbox), Team: s.Teams.IDOf(c.RepliesTo.Team)}
	return s.Rules.PublishedIn(f.triggerName, own, replies)
}

// formInbox returns the inbox of the submission behind f, or 0.
func (f triggerFiring) formInbox(s *store.State) store.InboxHandle {
	if f.submission == 0 {
		return f.inbox
	}
	row, _ := s.Submissions.OfEvent(f.submission)
	return row.Inbox
}

// ownFacts returns the facts that the firing itself supplies.
func (f triggerFiring) ownFacts(s *store.State) store.ConditionContext {
	facts := store.ConditionContext{State: s, Agent: f.agent, Form: f.form}
	if f.isReturn() {
		facts.Message = new(f.message)
	}
	if f.submission != 0 {
		row, _ := s.Submissions.OfEvent(f.submission)
		facts.Answers, facts.ListItems, facts.Source = row.RuleFields, row.ListItems, row.Source()
		if s.Has(feature.InboxLeads) && (f.form != "" || f.isReturn()) {
			facts.Message = new(row.Excerpt)
		}
	}
	return facts
}

func (f triggerFiring) facts(s *store.State) store.ConditionContext {
	facts := f.ownFacts(s)
	if f.causedByForm && f.conversation == 0 {
		f.conversation = newestUnclosedOf(s, f.contact) // conditions may read what steps must not change
	}
	if c, ok := s.Conversations.Get(f.conversation); ok {
		facts.Conversation = &c
		facts.Contact = s.ContactOf(c)
	} else if row, ok := s.Contacts.Get(f.contact); ok {
		facts.Contact = s.SurvivingContact(row)
	}
	return facts
}

// triggerMatches reports whether a firing matches the trigger. c is the firing's conversation, which may
// be nil or not yet stored.
func triggerMatches(t store.Trigger, s *store.State, f triggerFiring, c *store.Conversation) bool {
	return t.On == f.triggerName && firstMissedFilter(t, s, f, c) == ""
}

// firstMissedFilter returns the name of the first filter that the firing does not match, or "".
func firstMissedFilter(t store.Trigger, s *store.State, f triggerFiring, c *store.Conversation) string {
	switch {
	case f.isReturn() && (!t.IncludeReopened || c != nil && c.Status == store.StatusClosed):
		return "include_reopened"
	case t.Tag != "" && t.Tag != f.value:
		return "tag"
	case t.Field != "" && t.Field != f.value:
		return "field"
	case t.Form != "" && t.Form != f.value:
		return "form"
	case t.Status != "" && t.Status != f.value:
		return "status"
	case t.Shift != "" && t.Shift != f.value:
		return "shift"
	}
	if t.Schedule != "" {
		if schedule, ok := s.ScheduleHandleByID(t.Schedule); !ok || schedule != f.schedule {
			return "schedule"
		}
	}
	if t.On == store.OnFormSubmitted {
		// Match the form's inbox: the contact may have no conversation, or one in another inbox.
		if inbox, ok := s.Inboxes.ByID(t.Inbox); t.Inbox != "" && (!ok || inbox.Handle != f.inbox) {
			return "inbox"
		}
		return ""
	}
	if t.Inbox == "" && t.Team == "" && t.ForSeconds == 0 {
		return ""
	}
	return t.UnmatchedFilter(s, c, c != nil)
}
