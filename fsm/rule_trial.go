package fsm

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// A RuleTrial is the input of a rule's dry run: an existing conversation, or one that Contact
// would open in Inbox.
type RuleTrial struct {
	Conversation ConversationHandle // 0: use Inbox and Contact
	Inbox        InboxHandle
	Contact      ContactHandle
	Form         string // the form to treat as submitted
}

// A RuleTrialResult reports whether a rule would match if its trigger fired now.
type RuleTrialResult struct {
	Answers bool
	Pointer string // JSON pointer of the first filter or condition that failed, such as /on/inbox or /when/all/1
	Says    string // why it failed; may include the contact's data
}

// Try reports whether the body would match if its trigger fired now. It changes nothing, and is
// safe for concurrent use on a read view.
func (b RuleBody) Try(s *State, q RuleTrial) RuleTrialResult {
	about := q.facts(s)
	if b.On.On == OnFormSubmitted {
		return b.tryForm(s, q, about)
	}
	switch missed := b.On.missedBy(s, about.conversation, about.conversation != nil); missed {
	case "":
	case "inbox":
		return RuleTrialResult{Pointer: "/on/inbox", Says: fmt.Sprintf("the rule applies only to inbox %s; %s", b.On.Inbox, about.found("conversation.inbox", ""))}
	case "team":
		return RuleTrialResult{Pointer: "/on/team", Says: fmt.Sprintf("the rule applies only to team %s; %s", b.On.Team, about.found("conversation.team", ""))}
	default:
		if b.On.On == OnCustomerSilent {
			return RuleTrialResult{Pointer: "/on/" + missed, Says: fmt.Sprintf("the customer has not been silent for %d seconds since a reply", b.On.ForSeconds)}
		}
		return RuleTrialResult{Pointer: "/on/" + missed, Says: fmt.Sprintf("the customer has not been waiting %d seconds for a reply", b.On.ForSeconds)}
	}
	return b.tryWhen(&about)
}

func (b RuleBody) tryWhen(about *facts) RuleTrialResult {
	if b.When.met(about) {
		return RuleTrialResult{Answers: true}
	}
	pointer := string(b.When.failed(about, nil))
	return RuleTrialResult{Pointer: "/when" + pointer, Says: b.When.at(pointer).says(about)}
}

// tryForm is Try for form_submitted. A form opens no conversation, so the trial uses the contact
// and its newest conversation, and matches the inbox filter against the form's inbox.
func (b RuleBody) tryForm(s *State, q RuleTrial, given facts) RuleTrialResult {
	about := aboutContact(s, given.contact, FormSubmitted).facts(s)
	about.form = q.Form
	by := q.Inbox
	if c, ok := s.Conversations.Get(q.Conversation); ok {
		by = c.Inbox
	}
	if inbox, ok := s.Inboxes.ByID(b.On.Inbox); b.On.Inbox != "" && (!ok || inbox.Handle != by) {
		row, _ := s.Inboxes.Get(by)
		return RuleTrialResult{Pointer: "/on/inbox", Says: fmt.Sprintf("the rule applies only to inbox %s; the form's inbox would be %s", b.On.Inbox, cmp.Or(string(row.ID), "none"))}
	}
	return b.tryWhen(&about)
}

func (q RuleTrial) facts(s *State) facts {
	about := firing{conversation: q.Conversation, contact: q.Contact}.facts(s)
	about.form = q.Form
	if inbox, ok := s.Inboxes.Get(q.Inbox); ok && about.conversation == nil {
		about.conversation = &Conversation{
			Handle: ConversationHandle(s.LastHandle + 1), Inbox: inbox.Handle, Contact: about.contact.Handle, OpenedMs: s.NowMs,
			Assignment: Assignment{State: StateManual, Cause: CauseRule, SinceMs: s.NowMs, Team: inbox.Team},
		}
	}
	return about
}

// at returns the node at a pointer that Condition.failed returned.
func (c *Condition) at(pointer string) *Condition {
	for rest, found := strings.CutPrefix(pointer, "/all/"); found; rest, found = strings.CutPrefix(rest, "/all/") {
		number, after, more := strings.Cut(rest, "/")
		i, err := strconv.Atoi(number)
		if err != nil || i >= len(c.All) {
			return c
		}
		if c, rest = &c.All[i], ""; more {
			rest = "/" + after
		}
	}
	return c
}

// says explains why a condition is not met.
func (c *Condition) says(f *facts) string {
	switch {
	case len(c.Any) > 0:
		reasons := make([]string, 0, len(c.Any))
		for i := range c.Any {
			node := &c.Any[i]
			reasons = append(reasons, node.at(string(node.failed(f, nil))).says(f))
		}
		return "none of the conditions is met: " + strings.Join(reasons, "; ")
	case c.Not != nil:
		return "the negated condition is met: " + holding(c.Not, f)
	case c.Field != "":
		return fmt.Sprintf("%s (condition: %s)", f.found(c.Field, c.Of), comparison(c))
	default:
		return "the condition is met"
	}
}

// holding explains why a condition is met.
func holding(c *Condition, f *facts) string {
	if c.Field != "" {
		return f.found(c.Field, c.Of)
	}
	return "its nested conditions are met as a whole"
}

// comparison describes a condition's operator and values.
func comparison(c *Condition) string {
	op := strings.ReplaceAll(c.Op, "_", " ")
	if c.AnyCase {
		op += ", in any case,"
	}
	switch operatorTakes(c.Op) {
	case takesNone:
		return op
	case takesList:
		return op + " " + strings.Join(c.Values, ", ")
	default:
		return op + " " + c.Value
	}
}

// found describes the actual value of a condition field.
func (f *facts) found(name, of string) string {
	field, own := conditionFieldOf(name)
	if field == nil {
		return name + " is not a known field"
	}
	fact := f.find(field.number, own, of)
	if of != "" {
		name += " of " + of
	}
	switch {
	case !fact.there:
		return name + " refers to something that does not exist"
	case field.Type == FieldYesNo && fact.yes:
		return name + " is true"
	case field.Type == FieldYesNo:
		return name + " is false"
	case field.Type == FieldNumber:
		return name + " is " + strconv.FormatUint(fact.number, 10)
	case len(fact.set) > 0:
		return name + " is " + strings.Join(fact.set, ", ")
	case field.Type == FieldText && fact.text != "":
		return name + " is " + fact.text
	default:
		return name + " is empty"
	}
}
