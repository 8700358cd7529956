package fsm

import (
	"cmp"
	"fmt"

	"github.com/rondohq/rondo/fsm/store"
)

// A RuleTrial is the input of a rule's dry run: an existing conversation, or one that Contact
// would open in Inbox.
type RuleTrial struct {
	Conversation store.ConversationHandle // 0: use Inbox and Contact
	Inbox        store.InboxHandle
	Contact      store.ContactHandle
	Form         string  // the form to treat as submitted
	Caller       *Caller // limits the explanation, and the contact's other conversations that a form's rule reads; nil: no limit
}

// DryRunRule reports whether the body would match if its trigger fired now. It changes nothing, and is
// safe for concurrent use on a read view.
func DryRunRule(b store.RuleBody, s *store.State, q RuleTrial) store.RuleTrialResult {
	facts := q.facts(s)
	if b.On.On == store.OnFormSubmitted {
		return tryFormRule(b, s, q, facts)
	}
	switch missed := b.On.UnmatchedFilter(s, facts.Conversation, facts.Conversation != nil); missed {
	case "":
	case "inbox":
		return store.RuleTrialResult{Pointer: "/on/inbox", Explanation: fmt.Sprintf("the rule applies only to inbox %s; %s", b.On.Inbox, facts.DescribeField("conversation.inbox", ""))}
	case "team":
		return store.RuleTrialResult{Pointer: "/on/team", Explanation: fmt.Sprintf("the rule applies only to team %s; %s", b.On.Team, facts.DescribeField("conversation.team", ""))}
	default:
		if b.On.On == store.OnCustomerSilent {
			return store.RuleTrialResult{Pointer: "/on/" + missed, Explanation: fmt.Sprintf("the customer has not been silent for %d seconds since a reply", b.On.ForSeconds)}
		}
		return store.RuleTrialResult{Pointer: "/on/" + missed, Explanation: fmt.Sprintf("the customer has not been waiting %d seconds for a reply", b.On.ForSeconds)}
	}
	return b.EvaluateCondition(&facts)
}

// tryFormRule is Try for form_submitted. A form opens no conversation, so the trial uses the contact
// and its newest conversation, and matches the inbox filter against the form's inbox.
func tryFormRule(b store.RuleBody, s *store.State, q RuleTrial, given store.ConditionContext) store.RuleTrialResult {
	facts := firingForContact(s, given.Contact, store.FormSubmitted).facts(s)
	facts.Form = q.Form
	facts.Hides = given.Hides
	by := q.Inbox
	if c, ok := s.Conversations.Get(q.Conversation); ok {
		by = c.Inbox
		if c.Lead {
			submission := s.Submissions.NewestOfLead(c.Handle)
			facts.Source, facts.Answers, facts.Message = c.Attributes, submission.RuleFields, &submission.Excerpt
			by = s.Conversations.OriginInboxOf(&c)
		}
	}
	facts.Conversation = conversationReadByForm(s, given.Contact.Handle, by, func(c *store.Conversation) bool {
		return q.Caller == nil || q.Caller.SeesConversation(s, *c)
	})
	if inbox, ok := s.Inboxes.ByID(b.On.Inbox); b.On.Inbox != "" && (!ok || inbox.Handle != by) {
		row, _ := s.Inboxes.Get(by)
		return store.RuleTrialResult{Pointer: "/on/inbox", Explanation: fmt.Sprintf("the rule applies only to inbox %s; the form's inbox would be %s", b.On.Inbox, cmp.Or(string(row.ID), "none"))}
	}
	return b.EvaluateCondition(&facts)
}

func (q RuleTrial) facts(s *store.State) store.ConditionContext {
	facts := triggerFiring{conversation: q.Conversation, contact: q.Contact}.facts(s)
	facts.Form = q.Form
	if q.Caller != nil {
		facts.Hides = q.Caller.Hides
	}
	if inbox, ok := s.Inboxes.Get(q.Inbox); ok && facts.Conversation == nil {
		facts.Conversation = &store.Conversation{
			Handle: store.ConversationHandle(s.LastHandle + 1), Inbox: inbox.Handle, Contact: facts.Contact.Handle, OpenedMs: s.NowMs,
			Assignment: store.Assignment{State: store.StateManual, Cause: store.CauseRule, SinceMs: s.NowMs, Team: inbox.Team},
		}
	}
	return facts
}
