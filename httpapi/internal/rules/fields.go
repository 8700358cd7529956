package rules

import (
	"net/http"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/contacts"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// The explanation of a rule trial quotes the contact's fields.
func (v *ruleMatchView) Redact(r *render.Redaction) {
	if !r.CanReadContacts() {
		v.Because = nil
	}
}

// The catalogue of condition fields, for rule authors and editors.

// A ruleFieldsView is the fields available in rule conditions.
type ruleFieldsView struct {
	Items []ruleFieldView `json:"items"` // The fields, in display order.
}

// A ruleFieldView is a field that a condition can test.
type ruleFieldView struct {
	Name string          `json:"name"`
	Type store.FieldType `json:"type"` // The type of its values. `set` is a list of strings, and `yes_no` is a boolean.
	// The kind of id that `of` takes: a team, agent or schedule. Null if the field has no `of`.
	Of *string `json:"of"`
	// Whether `of` is required. If it is optional, it defaults to the conversation's team or
	// assignee.
	OfRequired bool     `json:"of_required"`
	Operators  []string `json:"operators"` // The supported operators.
	AnyCase    bool     `json:"any_case"`  // Whether the field is case-sensitive by default and supports `any_case`.
	Values     []string `json:"values"`    // The possible values. Empty if any value is allowed.
	Max        *uint64  `json:"max"`       // The maximum of a numeric field; null if there is none.
	About      string   `json:"about"`     // A one-sentence description.

	// The values of `read_as` that the field supports. Omitted if there are none, and until all nodes support them.
	Readings []ruleReadingView `json:"readings,omitempty"`
}

// A ruleReadingView is a way to read a field's text.
type ruleReadingView struct {
	Name      string   `json:"name"`      // The value of `read_as`.
	Operators []string `json:"operators"` // The operators that it supports.
}

func listRuleFields(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	view := ruleFieldsView{Items: []ruleFieldView{}}
	for _, f := range fsm.ConditionFields() {
		item := ruleFieldView{Name: f.Name, Type: f.Type, Of: render.OrNull(f.Of), OfRequired: f.SubjectRequired,
			Operators: f.Operators(), AnyCase: f.MayIgnoreCase() && !f.IsMultiValued() && !f.ReadsPreview(),
			Values: append([]string{}, f.Values...), About: f.Description}
		if f.Max > 0 {
			item.Max = &f.Max
		}
		for _, reading := range f.Readings() {
			if v.Has(feature.AnswerReadings) {
				item.Readings = append(item.Readings, ruleReadingView{reading, store.OperatorsOfReading(reading)})
			}
		}
		view.Items = append(view.Items, item)
	}
	return rest.OKResponse(v, view)
}

// ruleTestBody is the input of a rule test.
type ruleTestBody struct {
	// The conversation to test with. Alternatively, set `contact` and `inbox` to test a new
	// conversation.
	Conversation store.ConversationID `json:"conversation"`
	Inbox        store.InboxID        `json:"inbox"`   // The inbox that the contact would write to.
	Contact      store.ContactID      `json:"contact"` // The contact who would write.
	Form         string               `json:"form"`    // The form to treat as submitted.
}

var ruleTestShape = strictjson.ShapeOf[ruleTestBody]()

// A ruleTestView is the result of a rule test: whether the rule would match if its trigger
// fired now.
type ruleTestView struct {
	Rule  store.RuleID   `json:"rule"`  // The rule's id.
	State string         `json:"state"` // The rule's state.
	Index uint64         `json:"index"` // The Raft index of the state used for the test.
	Draft ruleMatchView  `json:"draft"` // The result for the draft.
	Live  *ruleMatchView `json:"live"`  // The result for the published version, even if paused; null if the rule was never published.
}

// A ruleMatchView is the result of evaluating a rule: whether it matches and, if not, why.
type ruleMatchView struct {
	On      string `json:"on"`      // The rule's trigger.
	Answers bool   `json:"answers"` // Whether the rule would match.
	// A JSON pointer to the first part of the rule that failed; null if the rule would match.
	Pointer *string `json:"pointer"`
	Because *string `json:"because"` // A description of the value found there; null if the rule would match.
}

func testRule(a *rest.API, c *rest.Request) (rest.Response, error) {
	trial, err := rest.DecodeBody[ruleTestBody](c, ruleTestShape)
	if err != nil {
		return rest.Response{}, err
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	rule, ok := v.Rules.ByID(store.RuleID(c.Path["id"]))
	if !ok {
		return rest.Response{}, rest.NotFoundError(v, "rule", c.Path["id"])
	}
	question, err := trial.resolve(c, v)
	if err != nil {
		return rest.Response{}, err
	}
	question.Caller = new(c.Principal.Caller(v))
	question.Rule = rule.Handle
	view := ruleTestView{Rule: rule.ID, State: rule.State.String(), Index: v.Index, Draft: viewRuleMatch(rule.Draft, fsm.DryRunRule(rule.Draft, v, question))}
	if rule.Live != nil {
		live := viewRuleMatch(*rule.Live, fsm.DryRunRule(*rule.Live, v, question))
		view.Live = &live
	}
	return rest.Response{Status: http.StatusOK, Body: view, Index: v.Index}, nil
}

func viewRuleMatch(b store.RuleBody, r store.RuleTrialResult) ruleMatchView {
	return ruleMatchView{On: b.On.On, Answers: r.Matches, Pointer: render.OrNull(r.Pointer), Because: render.OrNull(r.Explanation)}
}

// resolve resolves the ids in the test. Anything that the caller may not see is not found.
func (t ruleTestBody) resolve(c *rest.Request, v *store.State) (q fsm.RuleTrial, err error) {
	q.Form = t.Form
	switch byHand := t.Inbox != "" || t.Contact != ""; {
	case t.Conversation != "" && byHand:
		return q, rest.ValidationProblem(strictjson.BodyError("/conversation", "ambiguous", "set either conversation, or inbox and contact, but not both"))
	case t.Conversation == "" && !byHand:
		return q, rest.ValidationProblem(strictjson.BodyError("/conversation", "required", "set either conversation, or inbox and contact"))
	case t.Conversation != "":
		row, ok := c.FindVisibleConversation(v, string(t.Conversation))
		if !ok {
			return q, rest.NotFoundError(v, "conversation", string(t.Conversation))
		}
		q.Conversation = row.Handle
		return q, nil
	}
	if t.Contact == "" {
		return q, rest.ValidationProblem(strictjson.BodyError("/contact", "required", "is required with inbox"))
	}
	if r := c.Principal.Caller(v).CheckPermission("contacts.read"); r != nil {
		return q, rest.RejectionProblem(r, store.IdempotencyKey{})
	}
	if err := c.RejectHiddenIDs(v, t); err != nil {
		return q, err
	}
	contact, ok := v.Contacts.ByID(t.Contact)
	if !ok {
		return q, contacts.ContactNotFound(v, string(t.Contact))
	}
	inbox, ok := v.Inboxes.ByID(t.Inbox)
	if !ok && t.Inbox != "" {
		return q, rest.NotFoundError(v, "inbox", string(t.Inbox))
	}
	q.Contact, q.Inbox = contact.Handle, inbox.Handle
	return q, nil
}
