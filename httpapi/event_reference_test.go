package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	eventTypesPage     = "manual/event-types.md"
	eventTypesScenario = "testdata/event_types.scenario"

	// reservedEventType is the only type without an example: no code emits it.
	reservedEventType = "members.joined"

	eventTypesIntroduction = "# Event types\n\n" +
		"These are the %d types that the [event stream, webhooks and the export](events.md) accept as a filter or deliver.\n" +
		"To follow assignments, see [Detect assignments](events.md#detect-assignments).\n\n" +
		"Each example is a real event. Fields that are null or empty are left out here, and `openapi.yaml` describes every field.\n" +
		"A type marked *trigger only* is never the `type` of an event. It appears in `data.decision.trigger`, as its example shows.\n"
)

// TestEventTypesPage checks that every event type has a description and an example, and that the
// manual's page is up to date. The scenario file has both, and explains its own syntax.
func TestEventTypesPage(t *testing.T) {
	text, err := os.ReadFile(eventTypesScenario)
	if err != nil {
		t.Fatal(err)
	}
	s := &eventScenario{
		t:       t,
		machine: &machine{state: store.NewState(), changed: make(chan struct{}), nowMs: time.Date(2026, 11, 16, 9, 0, 0, 0, time.UTC).UnixMilli()},
		byType:  map[string][]byte{}, byTrigger: map[string][]byte{}, entries: map[string]eventTypeEntry{},
	}
	for line := range strings.Lines(string(text)) {
		s.lineNumber++
		s.runLine(strings.TrimSpace(line))
	}
	for _, name := range store.EventNames() {
		entry, described := s.entries[name]
		switch {
		case !described:
			t.Errorf("%s has no description or example: add them to %s", name, eventTypesScenario)
		case (entry.triggerOnly || name == reservedEventType) && s.byType[name] != nil:
			t.Errorf("%s is emitted, but %s says that it never is", name, eventTypesScenario)
		}
	}
	if t.Failed() {
		return
	}
	want := s.renderPage()
	if *update {
		if err := os.WriteFile(eventTypesPage, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if page, err := os.ReadFile(eventTypesPage); err != nil || string(page) != want {
		t.Errorf("%s is stale (%v); run scripts/generate:\n%s", eventTypesPage, err, firstDifference(string(page), want))
	}
}

// An eventScenario applies commands to a state machine, and collects their events as examples.
type eventScenario struct {
	t          *testing.T
	machine    *machine
	lineNumber int
	secrets    byte // how many secrets were generated

	byType    map[string][]byte // the latest event of each type
	byTrigger map[string][]byte // the latest event whose decision has each trigger

	section  string
	sections []string
	entries  map[string]eventTypeEntry
}

// An eventTypeEntry is what the page says about one type.
type eventTypeEntry struct {
	section, description string
	example              []byte
	triggerOnly          bool
}

func (s *eventScenario) errorf(format string, args ...any) {
	s.t.Errorf("%s:%d: %s", eventTypesScenario, s.lineNumber, fmt.Sprintf(format, args...))
}

func (s *eventScenario) runLine(line string) {
	next := store.RecordID{Index: s.machine.state.Index + 1}
	switch marker, rest, _ := strings.Cut(line, " "); marker {
	case "", "#":
	case "##":
		if s.section = rest; !slices.Contains(s.sections, rest) {
			s.sections = append(s.sections, rest)
		}
	case "event", "trigger":
		s.describeType(rest, marker == "trigger")
	case "+":
		d, err := time.ParseDuration(rest)
		if err != nil {
			s.errorf("%v", err)
		}
		s.machine.pass(d)
	case ">":
		s.applyCommand(s.expandPlaceholders(rest))
	case "repeat":
		count, command, _ := strings.Cut(rest, " ")
		n, err := strconv.Atoi(count)
		if err != nil {
			s.errorf("%v", err)
		}
		for range n {
			s.applyCommand(command)
		}
	default:
		s.errorf("unknown marker %q", marker)
	}
	for rec := range s.machine.state.Records.From(next) {
		rendered := RenderEvent(s.machine.state, rec)
		s.byType[rec.Event.String()] = rendered
		if rec.Decision != nil {
			s.byTrigger[rec.Decision.Trigger.String()] = rendered
		}
	}
}

func (s *eventScenario) describeType(line string, triggerOnly bool) {
	name, description, _ := strings.Cut(line, " ")
	entry := eventTypeEntry{s.section, description, s.byType[name], triggerOnly}
	if triggerOnly {
		entry.example = s.byTrigger[name]
	}
	switch _, repeated := s.entries[name]; {
	case !slices.Contains(store.EventNames(), name):
		s.errorf("%s is not an event type", name)
	case repeated:
		s.errorf("%s is described twice", name)
	case description == "":
		s.errorf("%s has no description", name)
	case entry.example == nil && name != reservedEventType:
		s.errorf("%s has no example: no earlier line causes it", name)
	}
	s.entries[name] = entry
}

var scenarioPlaceholder = regexp.MustCompile(`\$\{(\S+) (\S+?)\}`)

func (s *eventScenario) expandPlaceholders(line string) string {
	return scenarioPlaceholder.ReplaceAllStringFunc(line, func(placeholder string) string {
		parts := scenarioPlaceholder.FindStringSubmatch(placeholder)
		switch source, field := parts[1], parts[2]; {
		case source == "level" && field == "newest":
			return fmt.Sprint(store.Semantics)
		case source == "level" && field == "previous":
			return fmt.Sprint(store.Semantics - 1)
		case source == "secret" && field == "latest":
			return fmt.Sprintf("[%d]", s.secrets)
		default:
			var event struct {
				ID   json.RawMessage
				Data map[string]json.RawMessage
			}
			if err := json.Unmarshal(s.byType[source], &event); err != nil {
				s.errorf("%s: no such event yet", placeholder)
			}
			if field == "id" {
				return strings.Trim(string(event.ID), `"`)
			}
			return strings.Trim(string(event.Data[field]), `"`)
		}
	})
}

func (s *eventScenario) applyCommand(line string) {
	actor, via := "system:crm", ""
	if strings.HasPrefix(line, "@") {
		actor, line, _ = strings.Cut(line[1:], " ")
	}
	if strings.HasPrefix(line, "~") {
		var token string
		token, line, _ = strings.Cut(line[1:], " ")
		via = store.ViaToken(store.TokenID(token))
	}
	name, body, _ := strings.Cut(line, " ")
	pointer, ok := fsm.ZeroCommand(name)
	if !ok {
		s.errorf("there is no command %q", name)
		return
	}
	decoder := json.NewDecoder(strings.NewReader(body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(pointer); err != nil {
		s.errorf("%v", err)
		return
	}
	s.fillNodeFields(pointer)
	command := reflect.ValueOf(pointer).Elem().Interface().(fsm.Command)
	key := store.IdempotencyKey{Source: store.KeyMinted, Text: fmt.Sprint(s.machine.state.Index)}
	if out := s.machine.apply(fsm.NewItem(command, actor, via, key))[0]; out.Rejection != nil {
		s.errorf("%s is rejected: %+v", name, *out.Rejection)
	}
}

// fillNodeFields sets the fields of a command that the proposing node computes or generates.
func (s *eventScenario) fillNodeFields(pointer any) {
	state := s.machine.state
	conversation, contact := store.ConversationID(fmt.Sprint("conversation-", state.Index)), store.ContactID(fmt.Sprint("contact-", state.Index))
	switch c := pointer.(type) {
	case *fsm.BeginTerm:
		c.Collation = collation.Version
	case *fsm.PutAgent:
		c.SortKey, c.Collation = cbor.ByteString(collation.Key(c.Name)), collation.Version
	case *fsm.PutSchedule:
		if err := lookAhead(&api{cluster: s.machine}, c); err != nil {
			s.errorf("%v", err)
		}
	case *fsm.PutWebhook:
		c.Given = store.Sealed("sealed")
	case *fsm.ReportDeliveries:
		row, _ := state.Webhooks.ByID("crm")
		c.Term, c.Webhooks = state.Term, []fsm.DeliveryReport{{Webhook: row.Handle, Era: row.Era, Off: store.OffSinceGone}}
	case *fsm.OpenConversation:
		if c.ID == "" {
			c.MintedID = conversation
		}
	case *fsm.AddMessage:
		c.MintedID = conversation
	case *fsm.AssignContact:
		c.MintedID = store.ConversationID("lead-" + c.Contact)
	case *fsm.SubmitForm:
		c.MintedContact = contact
	}
	if field := reflect.ValueOf(pointer).Elem().FieldByName("Minted"); field.IsValid() && field.Type() == reflect.TypeFor[store.SecretHash]() {
		s.secrets++
		field.Set(reflect.ValueOf(store.SecretHash{s.secrets}))
	}
}

func (s *eventScenario) renderPage() string {
	var b strings.Builder
	fmt.Fprintf(&b, eventTypesIntroduction, len(s.entries))
	names := slices.Sorted(maps.Keys(s.entries))
	for _, section := range s.sections {
		var links []string
		var entries strings.Builder
		for _, name := range names {
			entry := s.entries[name]
			if entry.section != section {
				continue
			}
			links = append(links, fmt.Sprintf("[`%s`](#%s)", name, strings.ReplaceAll(name, ".", "")))
			if entry.triggerOnly {
				entry.description = "*Trigger only.* " + entry.description
			}
			fmt.Fprintf(&entries, "\n### %s\n\n%s\n", name, entry.description)
			if entry.example != nil {
				fmt.Fprintf(&entries, "\n```json\n%s\n```\n", formatExample(s.t, entry.example, ""))
			}
		}
		fmt.Fprintf(&b, "\n## %s\n\n%s\n%s", section, strings.Join(links, ",\n"), entries.String())
	}
	return b.String()
}

// formatExample formats a JSON value without its null and empty fields. It keeps the order of the
// fields, and wraps a list or object that does not fit on one line.
func formatExample(t *testing.T, value []byte, indent string) string {
	const width = 100
	opening, closing := string(value[0]), map[byte]string{'{': "}", '[': "]"}[value[0]]
	if closing == "" {
		return string(value)
	}
	check := func(err error) {
		if err != nil {
			t.Fatalf("%v in %s", err, value)
		}
	}
	decoder := json.NewDecoder(bytes.NewReader(value))
	_, err := decoder.Token()
	check(err)
	var items []string
	for decoder.More() {
		key := ""
		if opening == "{" {
			token, err := decoder.Token()
			check(err)
			key = fmt.Sprintf("%q: ", token)
		}
		var item json.RawMessage
		check(decoder.Decode(&item))
		if text := formatExample(t, item, indent+"  "); key == "" || !slices.Contains([]string{"null", "[]", "{}"}, text) {
			items = append(items, key+text)
		}
	}
	if line := strings.Join(items, ", "); len(indent)+len(line) <= width-len(`"configuration": {},`) {
		return opening + line + closing
	}
	var lines []string
	for _, item := range items {
		last := len(lines) - 1
		if last >= 0 && len(indent)+len(lines[last])+len(item)+len("  , ,") <= width && !strings.Contains(lines[last]+item, "\n") {
			lines[last] += ", " + item
		} else {
			lines = append(lines, item)
		}
	}
	return opening + "\n  " + indent + strings.Join(lines, ",\n  "+indent) + "\n" + indent + closing
}
