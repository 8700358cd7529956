package fsm

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// The reasons why a forecast cannot tell where a conversation would go.
const (
	DoubtText     = "text"     // a condition reads text that was not kept, or answers that the caller may not see
	DoubtTime     = "time"     // a condition depends on when the conversation arrives
	DoubtPresence = "presence" // a condition or step depends on who is available, or how busy they are
	DoubtSteps    = "steps"    // a webhook, another rule, a loop or a step that routes again decides
	DoubtHistory  = "history"  // a value has changed since the conversation arrived
	DoubtBot      = "bot"      // a bot has the conversation first, and may never hand it off
	DoubtOwner    = "owner"    // the contact has an owner, who did not get the conversation or is suspended
)

// ForecastDoubts lists those reasons.
var ForecastDoubts = []string{DoubtText, DoubtTime, DoubtPresence, DoubtSteps, DoubtHistory, DoubtBot, DoubtOwner}

// maxForecastRecords limits how much of one conversation's history a forecast reads.
const maxForecastRecords = 200

// fieldsOfAssignment depend on who is found, because rules are also matched after the inbox or another rule has routed a
// conversation. So does the owner of a lead's contact.
var fieldsOfAssignment = []string{"conversation.assignee", "conversation.state"}

// fixedFields keep their value while a conversation waits or is with a bot.
var fixedFields = []string{"conversation.inbox", "conversation.channel", "conversation.source", "contact.language", "form"}

// A pastArrival is a stored conversation as the rules saw it when it arrived. Its contact is as they are now.
type pastArrival struct {
	conversation store.Conversation
	inbox        store.Inbox
	facts        store.ConditionContext // without the conversation
	triggers     []string               // in the order in which they fire
	submission   store.Submission       // the form that opened it, if any
	earlier      *store.Conversation    // what the form's rules read before a standalone lead exists, or nil

	opening       store.Decision // what happened then; zero if that is not kept
	firstSeq      uint64         // of its oldest record that was read
	hadOwner      bool
	ownerDoubt    string // DoubtOwner if an owner may come before the rules, or ""
	hasBot        bool
	lacksText     bool
	hidesAnswers  bool
	changedFields []string // the condition fields whose first value is not known
}

func newPastArrival(s *store.State, c store.Conversation, q RuleTrial) *pastArrival {
	a := &pastArrival{conversation: c, facts: q.facts(s)}
	a.rewindConversation(s)
	a.inbox, _ = s.Inboxes.Get(cmp.Or(a.conversation.Inbox, s.Conversations.OriginInboxOf(&c)))
	a.conversation = leftToRules(a.conversation, a.inbox, s.NowMs)
	a.hasBot = a.hasBot || a.inbox.Rules.Bot != 0 && !c.IsStandaloneLead()
	a.rewindOwner(s)
	if submissions := s.Submissions.OfLead(c.Handle); len(submissions) > 0 {
		a.readSubmission(submissions[0], q.seesSubmission(s, c, submissions[0]))
	} else {
		preview := s.PreviewOf(&c)
		a.facts.Message = new(preview.Opening())
		a.lacksText = preview.Conversation == 0 || c.Direction == store.Outbound
	}
	if c.IsStandaloneLead() {
		a.earlier = conversationReadByForm(s, c.Contact, a.inbox.Handle, func(other *store.Conversation) bool {
			return other.Handle < c.Handle && q.seesConversation(s, other)
		})
	}
	a.listTriggers(c)
	return a
}

// rewindConversation undoes what has happened to the conversation since it arrived.
func (a *pastArrival) rewindConversation(s *store.State) {
	c := &a.conversation
	if opening, kept := s.Records.At(c.Opening); kept && opening.Decision != nil {
		a.opening = *opening.Decision
	}
	c.Tags = slices.Clone(c.Tags)
	read := 0
	for rec := range s.ConversationHistory(*c) {
		read++
		if read > maxForecastRecords {
			break
		}
		a.firstSeq = rec.Seq
		if rec.Inbox != 0 {
			c.Inbox = rec.Inbox
		}
		switch rec.Event {
		case store.ConversationTagged:
			c.Tags = difference(c.Tags, rec.Tags)
		case store.ConversationUntagged:
			c.Tags = append(c.Tags, rec.Tags...)
		case store.ConversationPrioritized:
			a.changedFields = append(a.changedFields, "conversation.priority")
		default:
		}
	}
	if read > maxForecastRecords || s.IsHistoryTruncated(*c) {
		a.changedFields = append(a.changedFields, "conversation.priority", "conversation.tags")
	}
	a.hasBot = a.opening.Kind == store.DecidedBot || a.opening.Cause == store.CausePending
	c.Status, c.OpenedMs = store.StatusOpen, s.NowMs
	c.HomeTeam, c.Constraints = 0, nil
	c.Messages.Unread = 0
	if c.Messages.InboundMs != 0 {
		c.Messages.Unread = 1
	}
}

// rewindOwner removes an owner whom the contact has got since. An earlier owner is certain only if they got the conversation:
// otherwise a rule may have overridden them, or they may have been absent.
func (a *pastArrival) rewindOwner(s *store.State) {
	contact := &a.facts.Contact
	var account accountOwner
	if a.inbox.SameCompany != nil {
		account, _ = ownerOfContactAccount(s, *contact, a.inbox)
	}
	hasAccountOwner := account.agent != 0 && account.agent != contact.Owner
	a.hadOwner = a.opening.Kind == store.DecidedOwner || a.opening.Kind == store.DecidedAccountOwner
	if a.hadOwner && (contact.Owner == 0 || contact.OwnedSeq >= a.firstSeq) {
		a.changedFields = append(a.changedFields, "contact.owner")
	}
	if !a.hadOwner && contact.OwnedSeq >= a.firstSeq {
		contact.Owner = 0
	}
	owner, hasOwner := s.Agents.GetUnlessRemoved(contact.Owner)
	wasPassedOver := !a.hadOwner && (hasOwner || hasAccountOwner) && !ignoresOwners(s, &a.conversation)
	if wasPassedOver || a.hadOwner && owner.IsLockedOut() {
		a.ownerDoubt = DoubtOwner
	}
}

func (a *pastArrival) readSubmission(submission store.Submission, isVisible bool) {
	a.submission = submission
	a.hidesAnswers = !isVisible
	a.conversation.RepliesTo = store.ReplyDestination{} // of a standalone lead: the team that the rules chose
	if a.hidesAnswers {
		submission = store.Submission{}
	}
	a.facts.Answers, a.facts.ListItems = submission.RuleFields, submission.ListItems
	a.facts.Source, a.facts.Message = submission.Source(), &submission.Excerpt
	if submission.Details != nil { // a later form may have replaced the contact's values
		contact := &a.facts.Contact
		contact.Fields = mergedFields(contact.Fields, submission.Details.Fields)
		contact.Language = cmp.Or(submission.Details.Language, contact.Language)
		contact.Region = cmp.Or(submission.Details.Region, contact.Region)
	}
}

// listTriggers follows Tx.triggersOf.
func (a *pastArrival) listTriggers(c store.Conversation) {
	if a.submission.Event != 0 {
		a.triggers = append(a.triggers, store.OnFormSubmitted)
	}
	hasWritten := c.Messages.InboundMs != 0
	if hasWritten && c.Direction == store.Outbound {
		a.triggers = append(a.triggers, store.OnReply)
	}
	if hasWritten && !c.IsStandaloneLead() {
		a.triggers = append(a.triggers, store.OnFirstInbound)
	}
	if c.Direction == store.Inbound {
		a.triggers = append(a.triggers, store.OnOpened)
	}
}

// firing returns one of the arrival's triggers, and what its rules read.
func (a *pastArrival) firing(on string) (triggerFiring, store.ConditionContext) {
	f := triggerFiring{triggerName: on, conversation: a.conversation.Handle, contact: a.conversation.Contact}
	facts := a.facts
	facts.Conversation = new(a.conversation)
	facts.Form = ""
	if on == store.OnFormSubmitted {
		f.value, f.inbox = a.submission.Form, a.submission.Inbox
		facts.Form = a.submission.Form
		if a.conversation.IsStandaloneLead() {
			facts.Conversation = a.earlier
		}
	}
	return f, facts
}

// judge reports whether a condition is met. If doubt is not "", the result could also be the opposite. unsettled is the
// reason why the facts may have changed since the arrival, or "".
func (a *pastArrival) judge(c *store.Condition, facts *store.ConditionContext, unsettled string) (met bool, doubt string) {
	switch {
	case c == nil:
		return true, ""
	case c.Not != nil:
		met, doubt = a.judge(c.Not, facts, unsettled)
		return !met, doubt
	case slices.Contains(fixedFields, c.Field):
		return c.IsMet(facts), a.doubtOf(c)
	case c.Field != "":
		return c.IsMet(facts), cmp.Or(a.doubtOf(c), unsettled)
	}
	nodes, decisive := c.All, false
	if len(c.Any) > 0 {
		nodes, decisive = c.Any, true
	}
	for i := range nodes {
		nodeMet, nodeDoubt := a.judge(&nodes[i], facts, unsettled)
		if nodeDoubt == "" && nodeMet == decisive {
			return decisive, ""
		}
		doubt = cmp.Or(doubt, nodeDoubt)
	}
	return c.IsMet(facts), doubt
}

func (a *pastArrival) doubtOf(comparison *store.Condition) string {
	subject, _, _ := strings.Cut(comparison.Field, ".")
	isDate := slices.Contains([]string{store.OpBefore, store.OpAfter, store.OpOnOrBefore, store.OpOnOrAfter}, comparison.Op)
	isRelative := strings.HasPrefix(comparison.Value, "now") || strings.HasPrefix(comparison.Value, "today")
	getsOwner := a.conversation.Lead && !a.hadOwner
	switch {
	case slices.Contains(fieldsOfAssignment, comparison.Field), getsOwner && comparison.Field == "contact.owner":
		return DoubtPresence
	case a.hasBot && comparison.Field == "conversation.status":
		return DoubtBot
	case subject == "schedule", isDate && isRelative:
		return DoubtTime
	case subject == "team", subject == "agent":
		return DoubtPresence
	case a.hidesAnswers, a.lacksText && comparison.HasField(store.ConditionField.ReadsPreview):
		return DoubtText
	case slices.Contains(a.changedFields, comparison.Field):
		return DoubtHistory
	default:
		return ""
	}
}
