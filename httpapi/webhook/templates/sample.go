package templates

import (
	"iter"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// SampleValues returns the values of a test delivery. They are invented, except for agents' custom fields, because
// a receiver accepts only the ids of its own users. Each of those comes from the first agent who has the field.
func SampleValues(view *store.State, row store.Webhook, id string, nowMs int64) *Values {
	return SampleValuesAmong(view.Agents.AscendByID(""), row, id, nowMs)
}

// SampleValuesAmong is SampleValues with the custom fields of the given agents only.
func SampleValuesAmong(agents iter.Seq[store.Agent], row store.Webhook, id string, nowMs int64) *Values {
	agent := store.Agent{ID: "sample-agent", Name: "Sample Agent", Email: "agent@example.com"}
	v := &Values{
		EventID:   id,
		EventType: "webhook.test",
		EventTime: time.UnixMilli(nowMs).UTC().Format(time.RFC3339),
		TemplateRows: store.TemplateRows{
			Contact:      store.Contact{ID: "sample-contact", Name: "Sample Customer"},
			Team:         store.Team{ID: "sample-team", Name: "Sample Team"},
			Inbox:        store.Inbox{ID: "sample-inbox", Name: "Sample Inbox"},
			Conversation: store.Conversation{ID: "sample-lead"},
		},
		Email:   "customer@example.com",
		Phone:   "+12025550100",
		Form:    "sample-form",
		Answers: map[string]string{},
	}
	v.Contact.ContactTraits = store.ContactTraits{Language: "en", Region: "US"}
	for _, p := range listPlaceholders(row.URL, row.Format.Body) {
		if _, key, _ := p.findDefinition(); key != "" {
			v.Answers[key] = "Sample " + key
			v.Contact.Fields = append(v.Contact.Fields, store.Attribute{Name: key, Value: "Sample " + key})
			agent.Fields = append(agent.Fields, store.Attribute{Name: key, Value: findFieldOfAnyAgent(agents, key)})
		}
	}
	v.Conversation.Attributes = v.Contact.Fields
	v.Answers["email"] = v.Email
	v.Agent, v.Assignee, v.Owner = agent, agent, agent
	return v
}

func findFieldOfAnyAgent(agents iter.Seq[store.Agent], name string) string {
	for agent := range agents {
		if value := findField(agent.Fields, name); value != "" {
			return value
		}
	}
	return ""
}
