package resource

import (
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// snoozedOrPendingNote returns a note if the conversation is snoozed, or pending with an assignee.
func snoozedOrPendingNote(doc cli.Doc) string {
	status, _ := cli.Get(doc, "/conversation/status")
	assignee, _ := cli.Get(doc, "/conversation/assignee")
	switch {
	case status == "snoozed":
		until, _ := cli.Get(doc, "/conversation/snoozed_until")
		return "(snoozed until " + catalog.Local(until) + ") "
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
	case keptOpen == true: // its assignee may differ from the contact's owner
	case kind == "lead" && owner != nil:
		return fmt.Sprintf("%s is owned by %s", cli.Text(id), p.Paint(cli.Green, cli.Text(owner)))
	case kind == "lead" && id != nil:
		return cli.Text(id) + " has no owner yet: the lead is queued"
	}
	return ""
}
