package contacts

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var formInput = rest.NewCommandInput[fsm.SubmitForm]()

// A FormSubmissionView is the result of a form submission.
type FormSubmissionView struct {
	Contact  render.ContactView   `json:"contact"`  // The contact who submitted the form. Contains only the id unless you have the `contacts.read` permission.
	Decision *render.DecisionView `json:"decision"` // The decision that a rule made immediately; null if there is none.
	Blocked  bool                 `json:"blocked"`  // Whether the contact is blocked, in which case nothing changed and no one was notified.
	// The id of the contact's lead. Null if the contact is blocked, a rule is still waiting, or you cannot see the lead.
	Lead *store.ConversationID `json:"lead"`
}

// withTextValues returns a form's body with the numbers and booleans in id and fields as strings,
// and without null fields, because low-code tools keep the types of a form's inputs. Any other body
// is returned as it is.
func withTextValues(body []byte) []byte {
	var form, fields map[string]json.RawMessage
	if json.Unmarshal(body, &form) != nil {
		return body
	}
	changed := false
	quote := func(values map[string]json.RawMessage, name string) {
		if value := values[name]; len(value) > 0 && !strings.Contains(`"{[n`, string(value[:1])) {
			values[name], changed = json.RawMessage(`"`+string(value)+`"`), true
		}
	}
	if json.Unmarshal(form["fields"], &fields) == nil {
		for name, value := range fields {
			if string(value) == "null" {
				delete(fields, name)
				changed = true
			}
			quote(fields, name)
		}
	}
	if changed {
		form["fields"] = render.MarshalView(fields)
	}
	if quote(form, "id"); !changed {
		return body
	}
	return render.MarshalView(form)
}

// SubmitForm uses the submission's id as the idempotency key, as for messages. A submission without
// an id gets a new one.
func SubmitForm(a *rest.API, c *rest.Request) (rest.Response, error) {
	_, contact, err := conversations.GenerateConversationIDs()
	if err != nil {
		return rest.Response{}, err
	}
	c.Body = withTextValues(c.Body)
	command, err := formInput.Decode(c, func(f *fsm.SubmitForm) { f.ID, f.MintedContact = cmp.Or(f.ID, string(contact)), contact })
	if err != nil {
		return rest.Response{}, err
	}
	c.Key = store.IdempotencyKey{Source: store.KeyMessage, Scope: rest.FormScope + string(command.Inbox), Text: command.ID}
	d, err := a.Propose(c, command)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := d.State.Contacts.Get(store.ContactHandle(d.Subject.Handle))
	if !ok {
		return rest.Response{}, rest.MissingSubjectError(d.Subject)
	}
	view := FormSubmissionView{Contact: render.ViewContact(d.State, row), Blocked: conversations.IsContactBlocked(d)}
	if lead, has := fsm.LeadChangedSince(d.State, row.Handle, d.Seq); has && !view.Blocked {
		view.Lead = &lead.ID
	}
	var more []render.WarningView
	if rec, kept := d.State.Records.ByID(d.Decision); kept && rec.Decision != nil {
		decision := render.ViewDecision(d.State, rec)
		view.Decision = &decision
	} else if !d.Decision.IsZero() {
		more = append(more, render.WarningView{Code: "decision_forgotten", Detail: fmt.Sprintf("decision %s was made but is no longer retained", d.Decision)})
	}
	view.Contact.Warnings = render.ViewWarnings(d.Warnings, more...)
	return d.Response(view), nil
}
