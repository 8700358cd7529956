package templates

import (
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Values are what an event offers to placeholders. A row that does not apply is zero.
type Values struct {
	EventID, EventType, EventTime string

	store.TemplateRows
	Email, Phone    string // the contact's
	Assignee, Owner store.Agent
	Form            string
	BotNote         string
	Answers         map[string]string // by label
}

// The webhook's options that placeholders need. Setting one requires the permission to read its data.
const (
	needsDetails = "include_details"
	needsAnswers = "include_answers"

	emptyWithoutDetails = "optional include_details" // the placeholder is valid without the option, but has no value
)

// A placeholderDefinition describes a placeholder. If its name ends with a dot, a key follows, such as the name of a custom field.
type placeholderDefinition struct {
	name  string
	needs string
	read  func(v *Values, key string) string
}

// agentRoles are the first words of the placeholders that read an agent.
var agentRoles = map[string]func(*Values) *store.Agent{
	"agent":    func(v *Values) *store.Agent { return &v.Agent },
	"assignee": func(v *Values) *store.Agent { return &v.Assignee },
	"owner":    func(v *Values) *store.Agent { return &v.Owner },
}

var definitions = slices.Concat([]placeholderDefinition{
	{"contact.id", "", func(v *Values, _ string) string { return string(v.Contact.ID) }},
	{"contact.name", needsDetails, func(v *Values, _ string) string { return v.Contact.Name }},
	{"contact.label", emptyWithoutDetails, func(v *Values, _ string) string { return v.Contact.Name }},
	{"contact.email", needsDetails, func(v *Values, _ string) string { return v.Email }},
	{"contact.phone", needsDetails, func(v *Values, _ string) string { return v.Phone }},
	{"contact.language", needsDetails, func(v *Values, _ string) string { return v.Contact.Language }},
	{"contact.region", needsDetails, func(v *Values, _ string) string { return v.Contact.Region }},
	{"contact.field.", needsDetails, func(v *Values, key string) string { return findField(v.Contact.Fields, key) }},
	{"answer.", needsAnswers, func(v *Values, key string) string { return findAnswer(v.Answers, key) }},
	{"form.name", needsAnswers, func(v *Values, _ string) string { return v.Form }},
	{"conversation.id", "", func(v *Values, _ string) string { return string(v.Conversation.ID) }},
	{"conversation.attribute.", needsDetails, func(v *Values, key string) string { return findField(v.Conversation.Attributes, key) }},
	{"conversation.bot_note", needsDetails, func(v *Values, _ string) string { return v.BotNote }},
	{"inbox.id", "", func(v *Values, _ string) string { return string(v.Inbox.ID) }},
	{"inbox.name", "", func(v *Values, _ string) string { return v.Inbox.Name }},
	{"team.id", "", func(v *Values, _ string) string { return string(v.Team.ID) }},
	{"team.name", "", func(v *Values, _ string) string { return v.Team.Name }},
	{"event.id", "", func(v *Values, _ string) string { return v.EventID }},
	{"event.type", "", func(v *Values, _ string) string { return v.EventType }},
	{"event.time", "", func(v *Values, _ string) string { return v.EventTime }},
}, listAgentDefinitions("owner"), listAgentDefinitions("assignee"), listAgentDefinitions("agent"))

func listAgentDefinitions(role string) []placeholderDefinition {
	agent := agentRoles[role]
	return []placeholderDefinition{
		{role + ".id", "", func(v *Values, _ string) string { return string(agent(v).ID) }},
		{role + ".name", needsDetails, func(v *Values, _ string) string { return agent(v).Name }},
		{role + ".email", needsDetails, func(v *Values, _ string) string { return agent(v).Email }},
		{role + ".field.", needsDetails, func(v *Values, key string) string { return findField(agent(v).Fields, key) }},
	}
}

// findAnswer prefers the exact label, but ignores case, because forms and the console capitalise labels.
func findAnswer(answers map[string]string, label string) string {
	if value, found := answers[label]; found {
		return value
	}
	for _, other := range slices.Sorted(maps.Keys(answers)) {
		if strings.EqualFold(other, label) {
			return answers[other]
		}
	}
	return ""
}

func findField(fields []store.Attribute, name string) string {
	for _, field := range fields {
		if field.Name == name {
			return field.Value
		}
	}
	return ""
}

func (s placeholderDefinition) isAllowedBy(format store.WebhookFormat) bool {
	return (s.needs != needsDetails || format.Details) && (s.needs != needsAnswers || format.Answers)
}

// A placeholder is one use of a placeholderDefinition in a template.
type placeholder struct {
	text     string // as written
	offset   int
	name     string
	fallback string

	endsLink bool // it completes a link to a conversation in the console
}

func (p placeholder) findDefinition() (s placeholderDefinition, key string, found bool) {
	for _, s := range definitions {
		key, hasPrefix := strings.CutPrefix(p.name, s.name)
		if hasPrefix && strings.HasSuffix(s.name, ".") == (key != "") {
			return s, key, true
		}
	}
	return placeholderDefinition{}, "", false
}

func (p placeholder) subject() string {
	subject, _, _ := strings.Cut(p.name, ".")
	return subject
}

// isCustomerText reports whether a customer can choose the value.
func (p placeholder) isCustomerText() bool {
	return slices.Contains([]string{"contact", "answer", "form", "conversation"}, p.subject())
}

// mayFallBack reports whether the text after the bar may replace an empty value. An empty text means "nobody"
// to a CRM, so it never stands for an agent who merely lacks a value, such as their id in that CRM.
func (p placeholder) mayFallBack(v *Values) bool {
	if agent := agentRoles[p.subject()]; agent != nil && agent(v).ID != "" {
		return p.fallback != ""
	}
	return strings.Contains(p.text, "|")
}
