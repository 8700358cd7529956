package contacts

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/intake"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var formInput = rest.NewCommandInput[fsm.SubmitForm]()

// A FormSubmissionView is the result of a form submission.
type FormSubmissionView struct {
	render.ReasonView
	Contact  render.ContactView   `json:"contact"`  // The contact who submitted the form. Contains only the id unless you have the `contacts.read` permission.
	Decision *render.DecisionView `json:"decision"` // The immediate decision about the lead; null if there is none.
	Blocked  bool                 `json:"blocked"`  // Whether the contact is blocked, in which case nothing changed and no one was notified.
	// The id of the submission's lead. Null if the contact is blocked, a rule is still waiting, or you cannot see the lead.
	Lead *store.ConversationID `json:"lead"`
	// Warnings about the submission, which `contact` repeats. Omitted if there are none.
	Warnings []render.WarningView `json:"warnings,omitempty"`
}

// Redact keeps the reason from showing more than the decision.
func (v *FormSubmissionView) Redact(r *render.Redaction) { v.RedactReason(r, v.Decision) }

// typedValues are the parts of a form's body that are read leniently, because form tools pass on what
// the customer entered, with its JSON type.
type typedValues struct {
	inputs     []customertext.Input
	items      []customertext.Input // like inputs, with a list's items apart
	hasAddress bool                 // from.address is present, although it may be blank
}

// cutTypedValues returns a form's body without its fields, and with a numeric id or address as a string.
// A body that is not an object is returned as it is, for the decoder to reject.
func cutTypedValues(body []byte) (remainder []byte, typed typedValues) {
	members, isObject := customertext.JSONMembers(bytes.ToValidUTF8(body, []byte("\uFFFD")))
	if !isObject {
		return body, typed
	}
	for i, member := range members {
		inner, isObject := customertext.JSONMembers(member.Value)
		switch {
		case member.Name == "id":
			members[i].Value = intake.QuoteScalar(member.Value)
		case member.Name == "fields" && isObject:
			typed.inputs, typed.items = customertext.JSONInputs(inner), customertext.JSONItemInputs(inner)
			members[i].Value = json.RawMessage("null")
		case member.Name == "from" && isObject:
			for k, part := range inner {
				inner[k].Value = intake.QuoteScalar(part.Value)
				typed.hasAddress = typed.hasAddress || part.Name == "address"
			}
			members[i].Value = intake.EncodeMembers(inner)
		}
	}
	return intake.EncodeMembers(members), typed
}

// cleanForm completes f with the typed values, and cleans everything that can come from the customer.
func cleanForm(f *fsm.SubmitForm, typed typedValues, keepsSubmissions bool) []render.WarningView {
	var clean customertext.Cleaner
	if keepsSubmissions {
		f.Answers, f.Shortened = clean.Answers("fields", typed.inputs)
	}
	if keepsSubmissions && typed.hasAddress {
		address, identifies := clean.Address("from.address", f.From.Address)
		f.From.Address, f.Anonymous = address, !identifies
	}
	f.ID = clean.ChannelID(f.ID)
	f.Form = clean.FormName("form", f.Form)
	f.From.Name = clean.Line("from.name", f.From.Name, store.MaxNameRunes)
	f.Language = clean.ID("language", f.Language)
	f.Region = clean.ID("region", f.Region)
	f.Tags = clean.Tags("tags", f.Tags)
	f.Fields = clean.Fields("fields", typed.inputs)
	return render.ViewTextWarnings(clean.Warnings)
}

// restoreOriginal replaces what this route has read from a resent form's answers with what was read the first time.
func restoreOriginal(f *fsm.SubmitForm) {
	original := f.Original
	var ruleInputs []customertext.Input
	for _, field := range store.SortedAttributes(original.RuleFields) {
		ruleInputs = append(ruleInputs, customertext.Input{Label: field.Name, Value: field.Value})
	}
	f.RuleFields = store.SortedAttributes(new(customertext.Cleaner).Fields("original.rule_fields", ruleInputs))
	f.Public, f.Phone.Address, f.Fields = original.Public, original.Phone, original.ContactFields
	f.Excerpt = store.Excerpt{Subject: original.Subject, Text: original.Message}
}

// listItemsOf returns the form's ListItems. A resent form has its lists as text, so their items come from Original.
func listItemsOf(f *fsm.SubmitForm, typed typedValues) []store.Attribute {
	if f.Original == nil {
		return customertext.ListItems(typed.items, f.Fields)
	}
	var items []customertext.Input
	joined := map[string]string{}
	for name, list := range f.Original.ListItems {
		joined[name] = cmp.Or(store.AttributeValue(f.RuleFields, name), f.Fields[name])
		for item := range strings.SplitSeq(list, store.ListItemSeparator) {
			items = append(items, customertext.Input{Label: name, Value: item})
		}
	}
	return customertext.ListItems(items, joined)
}

// SubmitForm uses the submission's id as the idempotency key, as for messages. A submission without
// an id gets a new one.
func SubmitForm(a *rest.API, c *rest.Request) (rest.Response, error) {
	_, contact, err := conversations.GenerateConversationIDs()
	if err != nil {
		return rest.Response{}, err
	}
	if err := a.AwaitFirstLeaderContact(c); err != nil { // until then, the node does not know the feature level
		return rest.Response{}, err
	}
	v, release := a.Cluster.Borrow(0)
	keepsSubmissions := v.Has(feature.LeadsKeepSubmissions)
	keepsExcerpt := v.Has(feature.InboxLeads)
	keepsListItems := v.Has(feature.AnswerReadings)
	release()
	var typed typedValues
	var more []render.WarningView
	c.Body, typed = cutTypedValues(c.Body)
	command, err := formInput.Decode(c, func(f *fsm.SubmitForm) {
		f.ID, f.MintedContact = cmp.Or(f.ID, c.DefaultFormID(), string(contact)), contact
		more = cleanForm(f, typed, keepsSubmissions)
		if keepsExcerpt {
			f.Excerpt = customertext.FormExcerpt(f.Answers)
		}
		if f.Original != nil && keepsSubmissions {
			restoreOriginal(f)
		}
		if keepsListItems {
			f.ListItems = listItemsOf(f, typed)
		}
	})
	if err != nil {
		return rest.Response{}, err
	}
	c.Key = store.IdempotencyKey{Source: store.KeyMessage, Scope: rest.FormScope + string(command.Inbox), Text: command.ID}
	if command.Public { // Apply expects a connector's key, and does not add the form
		c.Key.Text = fsm.SubmissionKeyText(command.ID, command.Form)
	}
	d, err := a.Propose(c, command)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := d.State.Contacts.Get(senderOf(d))
	if !ok {
		return rest.Response{}, rest.MissingSubjectError(d.Subject)
	}
	view := FormSubmissionView{Contact: render.ViewContact(d.State, row), Blocked: conversations.IsContactBlocked(d)}
	inbox, _ := d.State.Inboxes.ByIDIncludingRemoved(command.Inbox)
	if lead, has := fsm.LeadOfForm(d.State, d.Outcome, inbox.Handle); has && !view.Blocked {
		view.Lead = &lead.ID
		if effect.MayLoseLeads(inbox) && lead.IsSubmissionRecord() && c.CanSeeConversation(d.State, lead) {
			more = append(more, render.WarningView{Code: "no_rule", Detail: fmt.Sprintf(
				"no rule has assigned the form's lead, so it was closed unassigned; "+
					"to assign future leads, run: rondo inbox set %s --forms assign", inbox.ID)})
		}
	}
	d.Decision = fsm.DecisionOfForm(d.State, d.Outcome)
	if rec, kept := d.State.Records.ByID(d.Decision); kept && rec.Decision != nil {
		decision := render.ViewDecision(d.State, rec)
		view.Decision = &decision
		view.ReasonView = render.ViewReason(d.State, rec)
	} else if !d.Decision.IsZero() {
		more = append(more, render.WarningView{Code: "decision_forgotten", Detail: fmt.Sprintf("decision %s was made but is no longer retained", d.Decision)})
	}
	view.Warnings = render.ViewWarnings(d.Warnings, more...)
	view.Contact.Warnings = view.Warnings
	return d.Response(view), nil
}

// senderOf returns the contact who submitted a form. The outcome for a blocked sender names their open conversation instead.
func senderOf(d rest.Applied) store.ContactHandle {
	if d.Subject.Kind != store.ResourceConversation {
		return store.ContactHandle(d.Subject.Handle)
	}
	conversation, _ := d.State.ConversationIncludingDeleted(store.ConversationHandle(d.Subject.Handle))
	return conversation.Contact
}
