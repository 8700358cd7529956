package recovery

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// orderedAnswers is a JSON object that keeps the order of a form.
type orderedAnswers []store.Answer

// MarshalJSON implements json.Marshaler.
func (answers orderedAnswers) MarshalJSON() ([]byte, error) {
	var members [][]byte
	for _, answer := range answers {
		label, _ := json.Marshal(answer.Label) // a string always encodes
		value, _ := json.Marshal(answer.Value)
		members = append(members, slices.Concat(label, []byte(":"), value))
	}
	return slices.Concat([]byte("{"), bytes.Join(members, []byte(",")), []byte("}")), nil
}

// newFormBody returns a body with the effect of the submission that r reports. The form route trusts its caller
// more than a connector trusts a visitor, so the body says which values reached the contact.
func newFormBody(s *store.State, r store.Record, submission store.Submission) intakeBody {
	details := submission.Details
	if details == nil {
		details = inferSubmittedDetails(customerOf(s, r), submission)
	}
	return intakeBody{
		ID:       cmp.Or(submission.ID, "lost-"+r.ID.String()),
		Form:     submission.Form,
		From:     map[string]string{"address": details.Address, "name": details.Name},
		Fields:   submission.Answers,
		Language: details.Language,
		Region:   details.Region,
		Tags:     details.Tags,
		Original: &fsm.OriginalSubmission{
			Public:        details.Public,
			Phone:         details.Phone,
			ContactFields: attributesByName(details.Fields),
			RuleFields:    attributesByName(submission.RuleFields),
			ListItems:     attributesByName(submission.ListItems),
			Subject:       submission.Excerpt.Subject,
			Message:       submission.Excerpt.Text,
		},
	}
}

// inferSubmittedDetails is for a submission from before feature.ResendableForms. It offers only values that the
// contact had, and overwrites none.
func inferSubmittedDetails(contact store.Contact, submission store.Submission) *store.SubmittedDetails {
	details := &store.SubmittedDetails{
		Address: cmp.Or(contact.Addresses...), Name: contact.Name, Language: contact.Language, Region: contact.Region, Public: true,
	}
	if len(contact.Addresses) > 1 && !strings.Contains(contact.Addresses[1], "@") {
		details.Phone = contact.Addresses[1]
	}
	for _, field := range contact.Fields {
		if slices.ContainsFunc(submission.Answers, func(answer store.Answer) bool { return answer.Value == field.Value }) {
			details.Fields = append(details.Fields, field)
		}
	}
	return details
}

func attributesByName(attributes []store.Attribute) map[string]string {
	byName := map[string]string{}
	for _, attribute := range attributes {
		byName[attribute.Name] = attribute.Value
	}
	return byName
}
