package store

import (
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/unicode17"
)

// MaxGreetingRunes limits the length of an assignment message template.
const MaxGreetingRunes = 1000

// An assignment message tells the customer who their assignee is. The state machine sends
// nothing: it emits one assignment.message_due event for the sender to act on. The text is
// rendered at read time from the current rows, so the record holds no personal data and an
// erased contact appears in no text.
//
// A template contains placeholders: "Hello {{contact.name|there}}, {{agent.name}} of
// {{team.name}} is here for you." The text after the bar is used if the value is empty.

// A TemplateRows holds the rows that fill a template's placeholders.
type TemplateRows struct {
	Contact      Contact
	Agent        Agent
	Team         Team
	Inbox        Inbox
	Conversation Conversation
}

// greetingPlaceholders lists the placeholders, in the order that a validation error shows them.
var greetingPlaceholders = []struct {
	name string
	of   func(TemplateRows) string
}{
	{"contact.name", func(g TemplateRows) string { return g.Contact.Name }},
	{"agent.name", func(g TemplateRows) string { return g.Agent.Name }},
	{"team.name", func(g TemplateRows) string { return g.Team.Name }},
	{"inbox.name", func(g TemplateRows) string { return g.Inbox.Name }},
	{"conversation.id", func(g TemplateRows) string { return string(g.Conversation.ID) }},
}

// TemplatePlaceholder returns the function that fills the named template placeholder, or nil.
func TemplatePlaceholder(name string) func(TemplateRows) string {
	for _, f := range greetingPlaceholders {
		if f.name == name {
			return f.of
		}
	}
	return nil
}

// CutPlaceholder splits template at its first placeholder. whole is false if the placeholder is not
// closed.
func CutPlaceholder(template string) (before, name, otherwise, after string, found, whole bool) {
	before, rest, found := strings.Cut(template, "{{")
	if !found {
		return before, "", "", "", false, true
	}
	inside, after, whole := strings.Cut(rest, "}}")
	name, otherwise, _ = strings.Cut(inside, "|")
	return before, unicode17.TrimSpace(name), unicode17.TrimSpace(otherwise), after, true, whole
}

// CheckMessageTemplate validates a template's length and placeholders.
func CheckMessageTemplate(c *Validator, pointer, template string) {
	if !utf8.ValidString(template) || utf8.RuneCountInString(template) > MaxGreetingRunes {
		c.CheckText(pointer, template, MaxGreetingRunes)
		return
	}
	c.CheckText(pointer, strings.ReplaceAll(template, "\n", " "), MaxGreetingRunes)
	for rest, more := template, true; more; {
		_, name, _, after, found, whole := CutPlaceholder(rest)
		switch {
		case !found:
		case !whole:
			c.Add(pointer, "unclosed_field", "a placeholder opens with {{ but is not closed; use the form {{agent.name}}")
		case TemplatePlaceholder(name) == nil:
			c.Add(pointer, "unknown_field", "unknown placeholder %q; valid placeholders are %s", TruncateText(name), strings.Join(TemplatePlaceholderNames(), ", "))
		}
		rest, more = after, found && whole
	}
}

// TemplatePlaceholderNames returns the names of the template placeholders.
func TemplatePlaceholderNames() []string {
	var names []string
	for _, f := range greetingPlaceholders {
		names = append(names, f.name)
	}
	return names
}

// A DeferredMessage names a send_assignment_message step that ran while its conversation had no
// assignee. The message becomes due with the next assignment. It is stored on the conversation,
// so the run continues and a long queue does not count towards MaxRuns.
type DeferredMessage struct {
	Rule    RuleHandle `cbor:"1,keyasint"`
	Version uint64     `cbor:"2,keyasint"`
	Run     RunHandle  `cbor:"3,keyasint"`
	Step    uint16     `cbor:"4,keyasint,omitempty"`
}

// RuleStep returns the step whose template to send. If the rule was published again while the
// conversation waited, that is the first message step of the current version. It reports false
// if the rule was deleted or no longer has a message.
func (d DeferredMessage) RuleStep(s *State) (RuleDetails, bool) {
	rule, ok := s.Rules.Get(d.Rule)
	if !ok || rule.Removed || rule.Live == nil {
		return RuleDetails{}, false
	}
	if rule.Version == d.Version {
		return RuleDetails{Rule: d.Rule, Version: d.Version, Run: d.Run, Step: d.Step}, true
	}
	for _, in := range NewRuleProgram(rule.Live.Steps) {
		if in.Step.SendMessage != nil && in.Step.SendMessage.Template != "" {
			return RuleDetails{Rule: d.Rule, Version: rule.Version, Run: d.Run, Step: uint16(in.Number)}, true
		}
	}
	return RuleDetails{}, false
}
