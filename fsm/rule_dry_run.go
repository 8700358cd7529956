package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A RuleTrial is the input of a rule's dry run: an existing conversation, or one that Contact
// would open in Inbox.
type RuleTrial struct {
	Rule         store.RuleHandle         // whose body is tried; 0: it is not saved
	Conversation store.ConversationHandle // 0: use Inbox and Contact
	Inbox        store.InboxHandle
	Contact      store.ContactHandle
	Form         string  // the form to treat as submitted
	Caller       *Caller // limits the explanation, and the contact's other conversations that a form's rule reads; nil: no limit
}

// DryRunRule reports whether the body would match if its trigger fired now. It changes nothing, and is
// safe for concurrent use on a read view.
func DryRunRule(b store.RuleBody, s *store.State, q RuleTrial) store.RuleTrialResult {
	f, facts := q.supposeFiring(s, b.On)
	facts.ReadsThousands = s.ReadsThousands(q.Rule)
	return q.redactExplanation(b, explainMatch(b, f, &facts))
}

// redactExplanation names only the failed condition if the caller may not read one of the values that it found.
func (q RuleTrial) redactExplanation(b store.RuleBody, result store.RuleTrialResult) store.RuleTrialResult {
	pointer, isCondition := strings.CutPrefix(result.Pointer, "/when")
	if !isCondition {
		return result
	}
	failed := b.When.NodeAt(pointer)
	if slices.ContainsFunc(failed.Comparisons(), func(leaf *store.Condition) bool { return q.hidesValueOf(leaf.Field) }) {
		result.Explanation = "the condition is not met, and you may not read the values that it found: " + failed.Describe()
	}
	return result
}

// hidesValueOf reports whether the caller lacks the permission for a condition field. Forms fill the fields of contacts and
// conversations, so those would otherwise give away the answers.
func (q RuleTrial) hidesValueOf(field string) bool {
	subject, _, _ := strings.Cut(field, ".")
	switch {
	case q.Caller == nil:
		return false
	case subject == "contact":
		return q.Caller.CheckPermission("contacts.read") != nil
	case subject == "conversation", subject == "form":
		return q.Caller.CheckPermission("conversations.read") != nil
	default:
		return false
	}
}

// explainMatch matches one rule as Apply does, and says why it does not match.
func explainMatch(b store.RuleBody, f triggerFiring, facts *store.ConditionContext) store.RuleTrialResult {
	missed := firstMissedFilter(b.On, facts.State, f, facts.Conversation)
	if missed == "" {
		return b.EvaluateCondition(facts)
	}
	return store.RuleTrialResult{Pointer: "/on/" + missed, Explanation: explainMissedFilter(b.On, missed, f, facts)}
}

func explainMissedFilter(on store.Trigger, filter string, f triggerFiring, facts *store.ConditionContext) string {
	switch {
	case filter == "form":
		return fmt.Sprintf("the rule applies only to form %s; the form is %s", on.Form, f.value)
	case filter == "inbox" && on.On == store.OnFormSubmitted:
		inbox, _ := facts.State.Inboxes.Get(f.inbox)
		return fmt.Sprintf("the rule applies only to inbox %s; the form's inbox would be %s", on.Inbox, cmp.Or(string(inbox.ID), "none"))
	case filter == "inbox":
		return fmt.Sprintf("the rule applies only to inbox %s; %s", on.Inbox, facts.DescribeField("conversation.inbox", ""))
	case filter == "team":
		return fmt.Sprintf("the rule applies only to team %s; %s", on.Team, facts.DescribeField("conversation.team", ""))
	case filter != "for_seconds":
		return "the trigger's " + filter + " does not match"
	case on.On == store.OnCustomerSilent:
		return fmt.Sprintf("the customer has not been silent for %d seconds since a reply", on.ForSeconds)
	default:
		return fmt.Sprintf("the customer has not been waiting %d seconds for a reply", on.ForSeconds)
	}
}

// supposeFiring returns a firing of the trigger for the trial's subject. What the trial leaves open, such as the tag that is
// applied, is as the trigger wants it.
func (q RuleTrial) supposeFiring(s *store.State, on store.Trigger) (triggerFiring, store.ConditionContext) {
	facts := q.facts(s)
	f := triggerFiring{triggerName: on.On, value: cmp.Or(on.Tag, on.Field, on.Status, on.Shift)}
	f.schedule, _ = s.ScheduleHandleByID(on.Schedule)
	if on.On != store.OnFormSubmitted {
		return f, facts
	}
	f.inbox = q.Inbox
	if c, ok := s.Conversations.Get(q.Conversation); ok {
		f.inbox = c.Inbox
		if c.Lead {
			f.inbox = s.Conversations.OriginInboxOf(&c)
			submission := s.Submissions.NewestOfLead(c.Handle)
			if !q.seesSubmission(s, c, submission) {
				submission = store.Submission{}
			}
			facts.Source, facts.Message = c.Attributes, &submission.Excerpt
			facts.Answers, facts.ListItems = submission.RuleFields, submission.ListItems
			facts.Form = cmp.Or(q.Form, submission.Form)
		}
	}
	f.value = cmp.Or(facts.Form, on.Form)
	facts.Conversation = conversationReadByForm(s, facts.Contact.Handle, f.inbox, func(c *store.Conversation) bool {
		return q.seesConversation(s, c)
	})
	return f, facts
}

func (q RuleTrial) seesSubmission(s *store.State, lead store.Conversation, submission store.Submission) bool {
	isHidden := q.Caller != nil && !q.Caller.SeesAnswers(s, lead, submission.Inbox)
	return !isHidden && !store.IsErased(&s.Contacts, lead.Contact)
}

func (q RuleTrial) seesConversation(s *store.State, c *store.Conversation) bool {
	return q.Caller == nil || q.Caller.SeesConversation(s, *c)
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
