package resource

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// showStateSummary prints a one-line summary of a resource after a change. The show command and -o json
// print all fields.
func showStateSummary(n *catalog.Resource) func(*cli.Printer, []byte) error {
	return func(p *cli.Printer, raw []byte) error {
		return showDocOrName(p, raw, func(doc cli.Doc) error { return p.Line("%s %s: %s", n.Name, resourceID(doc), summariseState(n, doc)) })
	}
}

// summariseState summarises a resource's current state.
func summariseState(n *catalog.Resource, doc cli.Doc) string {
	at := fieldFormatter(doc)
	switch n {
	case catalog.Agent:
		return strings.ReplaceAll(at("presence/status"), "_", " ") + ", " + prefixedOrPlaceholder(at("teams"), "in no team", "in ")
	case catalog.Group, catalog.Team:
		return prefixedOrPlaceholder(at("members"), "no members", "")
	case catalog.Token:
		return prefixedOrPlaceholder(at("permissions"), "role "+at("role"), "has only the permissions ")
	case catalog.Inbox:
		return summariseInbox(at)
	case catalog.Contact:
		message := prefixedOrPlaceholder(at("owner"), "no owner", "owned by ")
		for _, part := range []struct{ field, before string }{{"tags", "tags "}, {"followers", "followed by "}} {
			if text := at(part.field); text != "-" {
				message += "; " + part.before + text
			}
		}
		if doc["qualified_at"] != nil {
			message += "; qualified"
		}
		if doc["blocked"] == true {
			message += "; blocked: " + describePerson(doc)
		}
		return message
	case catalog.Schedule:
		open := "closed now"
		if doc["open"] == true {
			open = "open now"
		}
		return open + " (" + at("zone") + ")"
	case catalog.Account:
		return prefixedOrPlaceholder(at("owner"), "owned by the owner of its first contact", "owned by ")
	case catalog.View:
		return prefixedOrPlaceholder(at("filter"), "all conversations", "")
	case catalog.Webhook:
		return summariseWebhook(at)
	default:
		return at("state")
	}
}

func summariseInbox(at func(string) string) string {
	message := "manual assignment"
	switch at("assignment/mode") {
	case "rotation":
		message = "rotation in team " + at("assignment/team")
	case "default_assignee":
		message = "default assignee " + at("assignment/agent")
	}
	if at("assignment/forms") == "rules" {
		message += ", but only rules assign forms"
	}
	for _, part := range []struct{ field, before string }{{"access", "access: "}, {"members", "members: "}} {
		if text := at(part.field); text != "-" {
			message += "; " + part.before + text
		}
	}
	return message
}

func prefixedOrPlaceholder(text, none, before string) string {
	if text == "-" {
		return none
	}
	return before + text
}

// showWriteResult prints the result of create or set: a summary of the resource and the values of
// the fields in flagValues.
func showWriteResult(n *catalog.Resource, created *bool, flagValues map[string]any) func(*cli.Printer, []byte) error {
	return func(p *cli.Printer, raw []byte) error {
		return showDocOrName(p, raw, func(doc cli.Doc) error {
			verb := ""
			if *created {
				verb = " created"
			}
			if err := p.Line("%s %s%s: %s", n.Name, resourceID(doc), verb, summariseState(n, doc)); err != nil {
				return err
			}
			var fields []string
			for _, f := range n.Fields {
				if _, isSet := flagValues[f.Pointer]; isSet {
					value, _ := cli.Get(doc, f.Pointer)
					if text := f.FormatWithUnits(value); text != summariseState(n, doc) { // skip what the summary already shows
						fields = append(fields, f.Flag+" "+text)
					}
				}
			}
			if len(fields) > 0 {
				if err := p.Line("    %s", strings.Join(fields, "; ")); err != nil {
					return err
				}
			}
			return printSigningSecret(p, doc)
		})
	}
}

// showPatchResult is showWriteResult for fields given as JSON pointers.
func showPatchResult(n *catalog.Resource, pointers []string) func(*cli.Printer, []byte) error {
	return func(p *cli.Printer, raw []byte) error {
		return showDocOrName(p, raw, func(doc cli.Doc) error {
			slices.Sort(pointers)
			fields := make([]string, 0, len(pointers))
			for _, pointer := range pointers {
				value, _ := cli.Get(doc, pointer)
				fields = append(fields, fmt.Sprintf("%s %s", cli.DottedPath(pointer), cli.FormatValue(value)))
			}
			if err := p.Line("%s %s: %s", n.Name, resourceID(doc), summariseState(n, doc)); err != nil {
				return err
			}
			return p.Line("    %s", strings.Join(fields, "; "))
		})
	}
}

// snoozedOrPendingNote returns a note if the conversation is snoozed, or pending with an assignee.
func snoozedOrPendingNote(doc cli.Doc) string {
	status, _ := cli.Get(doc, "/conversation/status")
	assignee, _ := cli.Get(doc, "/conversation/assignee")
	switch {
	case status == "snoozed":
		until, _ := cli.Get(doc, "/conversation/snoozed_until")
		return "(snoozed until " + catalog.FormatLocalTime(until) + ") "
	case status == "pending" && assignee != nil:
		return "(pending) "
	}
	return ""
}

// describeContactResult describes a result that concerns a contact rather than a conversation: a blocked
// contact, or one that gets an owner by rotation. It returns "" otherwise.
func describeContactResult(p *cli.Printer, doc cli.Doc) string {
	kind, _ := cli.Get(doc, "/conversation/kind")
	owner, _ := cli.Get(doc, "/contact/owner")
	id, _ := cli.Get(doc, "/contact/id")
	keptOpen, _ := cli.Get(doc, "/conversation/keep_open")
	switch {
	case doc["blocked"] == true && doc["conversation"] == nil:
		return "the contact is blocked: no conversation was opened"
	case doc["conversation"] == nil:
		return "no conversation was opened"
	case keptOpen == true: // its assignee may differ from the contact's owner
	case kind == "lead" && owner != nil:
		return fmt.Sprintf("%s is owned by %s", cli.FormatValue(id), p.Colourize(cli.Green, cli.FormatValue(owner)))
	case kind == "lead" && id != nil:
		return cli.FormatValue(id) + " has no owner yet: the lead is queued"
	}
	return ""
}
