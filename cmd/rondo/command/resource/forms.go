package resource

import (
	"context"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// noteAction adds a note, with a generated id unless --id is set.
var noteAction = action{
	use: "note CONVERSATION", short: "Add an internal note to a conversation", args: []string{"conversations"}, route: "POST /v1/conversations/{0}/notes",
	fields: []catalog.Field{
		{Pointer: "/text", Kind: catalog.Text, Flag: "text", Help: "text of the note, at most 2,000 characters"},
		{Pointer: "/id", Kind: catalog.Text, Flag: "id", Help: "the note's id in your system (default: generated)"},
	},
	completeBody: generateMessageID, show: showAddedNote, repeatsDecision: true,
}

// createLeadAction submits a form as a web page would. Submissions are deduplicated by id.
var createLeadAction = action{
	use: "create INBOX FORM", short: "Create a lead by submitting a form to an inbox",
	args: []string{"inboxes", ""}, route: "POST /v1/inboxes/{0}/forms",
	fields: []catalog.Field{
		argField(1, "/form"), fromAddress, fromName,
		{Pointer: "/id", Kind: catalog.Text, Flag: "id", Help: "submission id (default: generated)"},
		{Pointer: "/fields", Kind: catalog.Mapping, Flag: "field", Help: "form field as NAME=VALUE (repeatable)"},
		{Pointer: "/language", Kind: catalog.Text, Flag: "language", Help: "contact's language"},
		{Pointer: "/region", Kind: catalog.Text, Flag: "region", Help: "contact's region"},
		tagsField,
	}, completeBody: generateMessageID, show: showCreatedLead,
}

// showFormSubmission prints the contact, any decision that was made immediately, and the lead.
func showFormSubmission(p *cli.Printer, raw []byte) error {
	return showDoc(p, raw, func(doc cli.Doc) error {
		contact, _ := doc["contact"].(cli.Doc)
		if p.Format == cli.FormatName {
			return printIDs(p, []cli.Doc{contact})
		}
		message := "contact " + resourceID(contact)
		readable := contact["revision"] != nil && cli.FormatValue(contact["revision"]) != "0" // without contacts.read, only the id is set
		switch {
		case doc["blocked"] == true:
			message += " is blocked: the form was ignored"
		case contact["owner"] != nil:
			message += " is owned by " + p.Colourize(cli.Green, cli.FormatValue(contact["owner"]))
		case readable:
			message += " has no owner"
		default:
			message += " submitted the form"
		}
		if id, _ := cli.Get(doc, "/decision/id"); id != nil {
			message += "; decision " + cli.FormatValue(id)
		}
		if doc["lead"] != nil {
			message += "; lead " + cli.FormatValue(doc["lead"]) + describeLeadDecision(doc, contact["owner"])
		}
		return p.Line("%s", message)
	})
}

// addContactCommands adds the contact commands that are not simple actions.
func addContactCommands(o *cli.Options, cmd *cobra.Command) {
	cmd.AddCommand(duplicatesCommand(o))
	for _, sub := range cmd.Commands() {
		if sub.Name() == "criteria" {
			sub.AddCommand(setCriteriaCommand(o))
		}
		if sub.Name() == "erase" {
			namePersonOnErase(o, sub)
		}
	}
}

// setCriteriaCommand returns `rondo contact criteria set`.
func setCriteriaCommand(o *cli.Options) *cobra.Command {
	file := ""
	cmd := &cobra.Command{Use: "set -f FILE", Short: "Set the criteria for qualified contacts", Args: cobra.NoArgs,
		Long: "Set the criteria for qualified contacts. The file uses the condition syntax of rules:\n\n  qualified: {field: " +
			"contact.field.plan, op: is, value: pro}\n\nWith \"qualified: null\", contacts are only qualified manually. " +
			"Existing contacts\nthat meet the criteria are qualified the next time they change."}
	cmd.Flags().StringVarP(&file, "file", "f", "", "JSON or YAML file, or - for standard input")
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if file == "" {
			return cli.UsageErrorf("specify a file with -f")
		}
		doc, err := readDocument(cmd.InOrStdin(), file)
		if err != nil {
			return err
		}
		return sendWrite(cmd, o, showResource, func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
			return c.Do(ctx, http.MethodPut, "/v1/criteria", doc, raw, o.IdempotencyOptions()...)
		})
	}
	return cmd
}

// describeLeadDecision says where a lead is, unless it went to the contact's owner.
func describeLeadDecision(doc cli.Doc, owner any) string {
	decision, _ := doc["decision"].(cli.Doc)
	switch {
	case decision["assignee"] != nil && decision["assignee"] != owner:
		return " is assigned to " + cli.FormatValue(decision["assignee"])
	case decision["assignee"] == nil && decision["reason"] != nil:
		return " is unassigned (" + cli.FormatValue(decision["reason"]) + ")"
	default:
		return ""
	}
}
