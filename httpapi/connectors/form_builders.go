package connectors

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/input/customertext"
)

// Site builders post to the URL of an HTML form, but put the answers into an envelope. Its own values, such as the
// form's name and the visitor's browser, are not answers.

// A formEnvelope is the content of a site builder's request.
type formEnvelope struct {
	builder, id string // both empty if the builder sends no submission id
	title       string
	fields      formFields
}

// unwrapFormEnvelope recognises a builder by the shape of the body. Any other body consists only of answers.
func unwrapFormEnvelope(body formFields) formEnvelope {
	switch {
	case body.valueAt("triggerType") == "form_submission" && body.selectNested("payload", "data") != nil:
		return formEnvelope{"webflow", body.valueAt("payload", "id"), body.valueAt("payload", "name"), body.selectNested("payload", "data")}
	case body.valueAt("site") != "" && body.valueAt("_id") != "" && body.selectNested("data") != nil: // version 1 of Webflow's API
		return formEnvelope{"webflow", body.valueAt("_id"), body.valueAt("name"), body.selectNested("data")}
	case strings.HasPrefix(body.valueAt("event"), "response") && body.selectNested("data", "data") != nil:
		return unwrapFormbricks(body.selectNested("data"))
	case body.valueAt("form_id") != "" && body.valueAt("is_starred") != "":
		return unwrapGravityForms(body)
	case body.valueAt("form", "id") != "" && body.valueAt("form", "name") != "" && slices.ContainsFunc(body, isElementorValue):
		return unwrapElementor(body)
	default:
		return formEnvelope{title: body.valueAt("form_name"), fields: body}
	}
}

// formbricksContactInfo holds the items of the list that answers a question of the type "Contact info".
var formbricksContactInfo = []string{"first_name", "last_name", "email", "phone", "company"}

// isFormbricksContactInfo tells that list from five selected choices, none of which is empty or an email address.
func isFormbricksContactInfo(answer formFields) bool {
	if len(answer) != len(formbricksContactInfo) || len(answer[0].Path) != 1 {
		return false
	}
	email := answer[slices.Index(formbricksContactInfo, "email")].Value
	return email == "" || strings.Contains(email, "@")
}

func unwrapFormbricks(response formFields) formEnvelope {
	var fields formFields
	for _, answer := range response.selectNested("data").splitByGroup() {
		if isFormbricksContactInfo(answer) {
			for i, name := range formbricksContactInfo {
				answer[i] = newFormField([]string{answer[i].Label, name}, answer[i].Value)
			}
		}
		fields = append(fields, answer...)
	}
	if language := response.valueAt("language"); language != "default" && fields.valueAt("language") == "" {
		fields = append(fields, newHiddenField("language", language))
	}
	fields = append(fields, newHiddenField("contact.email", response.valueAt("contactAttributes", "email")))
	return formEnvelope{"formbricks", response.valueAt("id"), response.valueAt("survey", "title"), fields}
}

// gravityInput matches the key of an answer: the field's id, and the input's number if the field has several.
var gravityInput = regexp.MustCompile(`^([0-9]+)(\.[0-9]+)?$`)

var gravityNameParts = map[string]customertext.Meaning{
	".3": customertext.FirstName, ".4": customertext.MiddleName, ".6": customertext.LastName,
}

// unwrapGravityForms reads an entry, which has no labels. Of the fields with several inputs, only a name lacks the input 1.
func unwrapGravityForms(entry formFields) formEnvelope {
	keys := map[string]bool{}
	for _, field := range entry {
		keys[field.Label] = true
	}
	var fields formFields
	for _, field := range entry {
		key := gravityInput.FindStringSubmatch(field.Path[0])
		if key == nil {
			continue
		}
		if !keys[key[1]+".1"] {
			field.Meaning = gravityNameParts[key[2]]
		}
		fields = append(fields, field)
	}
	fields = append(fields, newHiddenField("source_url", entry.valueAt("source_url")))
	return formEnvelope{"gravity_forms", entry.valueAt("id"), entry.valueAt("form_id"), fields}
}

func isElementorValue(f customertext.Field) bool {
	return len(f.Path) == 3 && f.Path[0] == "fields" && f.Path[2] == "value"
}

// unwrapElementor reads a webhook with "Advanced Data", which describes each input with its id, type, title and value.
func unwrapElementor(body formFields) formEnvelope {
	var fields formFields
	for _, group := range body.selectNested("fields").splitByGroup() {
		id := group[0].Path[0]
		kind := group.valueAt(id, "type")
		field := newFormField([]string{cmp.Or(group.valueAt(id, "title"), id)}, group.valueAt(id, "value"))
		field.Meaning = cmp.Or(meaningsByType[looseString(kind)], customertext.DetailOfLabel(id))
		field.Key, field.Hidden = "fields["+id+"][value]", kind == "hidden"
		fields = append(fields, field)
	}
	fields = append(fields, newHiddenField("page_url", body.valueAt("meta", "page_url", "value")))
	return formEnvelope{title: body.valueAt("form", "name"), fields: fields}
}
