package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// ErrContactBlocked means that a submission became no lead. Its sender must get the usual response.
var ErrContactBlocked = errors.New("the submission was set aside, because its contact is blocked")

// newFormCommand returns the command for a submission that was read as form.
func newFormCommand(v *store.State, inbox store.InboxID, e connectors.Event, form FormReading) fsm.SubmitForm {
	var clean customertext.Cleaner
	person := form.Details.Person()
	command := fsm.SubmitForm{
		Inbox:         inbox,
		ID:            clean.ChannelID(e.ID),
		Form:          form.Name,
		Answers:       form.Answers,
		Shortened:     form.Shortened,
		Region:        form.Details[customertext.Region].Value,
		Language:      form.Details[customertext.Language].Value,
		From:          store.Sender{Address: cmp.Or(person.Email, person.Phone, customertext.NoAddress), Name: person.Name},
		Anonymous:     person.Email == "" && person.Phone == "",
		Public:        true, // a signature proves the tool, not who typed the address
		MintedContact: store.ContactID(uuid.NewString()),
	}
	if person.Email != "" {
		command.Phone.Address = person.Phone
	}
	if v.Has(feature.InboxLeads) {
		command.Excerpt = customertext.Excerpt(form.Details[customertext.Subject].Value, form.Details[customertext.Message].Value)
	}
	companyField := v.Settings.Accounts.CompanyField()
	if person.Company != "" {
		command.Fields = clean.Fields("answers", []customertext.Input{{Label: companyField, Value: person.Company}})
	}
	ruleFields := clean.Fields("answers", ruleInputs(command.Answers, person, companyField))
	command.RuleFields = store.SortedAttributes(ruleFields)
	if e.Channel == connectors.HTMLForm && v.Has(feature.AnswerReadings) { // form tools join a list's items themselves
		command.ListItems = customertext.ListItems(customertext.InputsOf(e.Form.Fields), ruleFields)
	}
	return command
}

// withRejectedForm adds to an item the command that recovers its form, with at most answerBytes of the answers.
func (t Ingester) withRejectedForm(c store.Connector, e connectors.Event, item store.SetAsideItem, answerBytes int) store.SetAsideItem {
	v, form := t.View(0), ReadForm(c, e.Form)
	answers, isCut := customertext.ShortenAnswers(form.Answers, answerBytes)
	form.Answers, form.Shortened = answers, form.Shortened || isCut
	e.ID = uuid.NewString()
	command, _ := t.Normalize(v, newFormCommand(v, v.Inboxes.IDOf(item.Inbox), e, form)).(fsm.SubmitForm)
	if answerBytes == 0 {
		command.Excerpt = store.Excerpt{}
	}
	if command.Validate() == nil {
		item.Form, item.Phone = store.Encode(command), command.Phone
	}
	return item
}

// submitForm turns a submission into a lead.
func (t Ingester) submitForm(ctx context.Context, c store.Connector, e connectors.Event) error {
	v := t.View(0)
	inbox, err := receivingInbox(v, c)
	if err != nil {
		return err
	}
	form := ReadForm(c, e.Form)
	command := newFormCommand(v, inbox.ID, e, form)
	key := store.IdempotencyKey{Source: store.KeyMessage, Scope: "connector/" + string(c.ID)}
	if e.Channel == connectors.HTMLForm { // it has no id, and the same content can be a new submission later
		if t.isStoredRetry(v, inbox.Handle, form, e.Form.RetryAge) {
			return nil
		}
		key.Source, command.ID = store.KeyContent, uuid.NewString()
	}
	e.ID += " " + e.Form.Digest() // a tool repeats the id when a response is completed or edited
	key.Text = e.DeduplicationKey(string(c.ID))
	out, after, err := t.proposeAs(ctx, connectorActor(c), key, command)
	if err == nil && out.Warnings&store.WarnContactBlocked != 0 {
		return cmp.Or(t.setAside(ctx, c, e, store.AsideContactBlocked), ErrContactBlocked)
	}
	if err != nil || out.Rejection == nil {
		return err
	}
	rejection := out.Rejection
	if rejection.Reason == store.KeyReused { // a duplicate has arrived only if its first attempt has
		first, _ := after.Keys.Get(key.Hash())
		rejection = first.Rejection
	}
	if rejection != nil {
		return fmt.Errorf("%w: %s", ErrRetryLater, rejection.Detail)
	}
	return nil
}

// ruleInputs returns the answers that rules can test: the company, and the short answers whose label is not that of a name,
// an address or the message. Those that still gave such a detail come last, because only the first answers fit.
func ruleInputs(answers []store.Answer, person customertext.Person, companyField string) (inputs []customertext.Input) {
	if person.Company != "" {
		inputs = append(inputs, customertext.Input{Label: companyField, Value: person.Company})
	}
	var details []customertext.Input
	for _, answer := range answers {
		input := customertext.Input{Label: answer.Label, Value: answer.Value}
		isShort := !strings.Contains(answer.Value, "\n") && utf8.RuneCountInString(answer.Value) <= store.MaxAttributeRunes
		switch {
		case !isShort || customertext.MeaningOfLabel(answer.Label) != "" || customertext.IsPlaceholder(answer.Value):
		case slices.Contains([]string{person.Name, person.Email, person.Phone}, answer.Value):
			details = append(details, input)
		default:
			inputs = append(inputs, input)
		}
	}
	return append(inputs, details...)
}
