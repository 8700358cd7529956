package resource

import (
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const (
	contactHelp = `Manage contacts. A contact that was created or edited explicitly is "known".
If a contact has an owner, their conversations go to the owner before any
rotation is used. You can name a contact by id or by any of their addresses.`
	contactExamples = `  rondo contact create p1 --name Ann --addresses +15550111
  rondo contact owner set p1 mallory        # also moves automatically assigned conversations
  rondo contact route p1 sales              # choose an owner by rotation
  rondo contact list --q '+1 555 0111'      # search by name, or address in any format
  rondo contact duplicates                  # list duplicates; --merge merges them
  rondo contact merge p1 p2                 # merge p2 into p1
  rondo contact numbering set DE            # default country for phone numbers
  rondo contact qualify p1
  rondo contact criteria set -f qualified.yaml   # qualified: {field: contact.field.plan, op: is, value: pro}
  rondo contact erase p1 --yes              # cannot be undone
  rondo contact list --filter 'owner=mallory tag=vip'`
)

var (
	ownedConversations = []string{"all", "none"}

	contactConversations = catalog.Field{Kind: catalog.Choice, Flag: "conversations", Choices: ownedConversations,
		Help: "which conversations follow the change of owner, except manually assigned or unassigned (held) ones (default all)"}
	confirmEraseField = catalog.Field{Pointer: confirmedMarker, Kind: catalog.Bool, Flag: "yes",
		Help: "confirm this action, which cannot be undone; erasing a blocked contact lifts their block"}
)

// withPointer returns a copy of f with its Pointer set to pointer.
func withPointer(f catalog.Field, pointer string) catalog.Field {
	f.Pointer = pointer
	return f
}

var contactActions = []action{
	{use: "qualify CONTACT", short: "Mark a contact as qualified, regardless of the criteria", args: []string{"contacts"}, route: "POST /v1/contacts/{0}/qualify", show: showStateSummary(catalog.Contact)},
	{parent: "criteria", use: "show", short: "Show the criteria for qualified contacts", route: "GET /v1/criteria", show: showResource},
	{parent: "numbering", use: "show", short: "Show the default country for phone numbers", route: "GET /v1/numbering", show: showResource},
	{parent: "numbering", use: "set REGION", short: "Set the default country for phone numbers, such as DE", args: []string{""}, route: "PUT /v1/numbering",
		fields: []catalog.Field{argField(0, "/phone_region")}, show: showNewNumbering},
	{parent: "numbering", use: "clear", short: "Clear the default country; numbers without a country code are stored as given", route: "PUT /v1/numbering", show: showResource},
	{parent: "owner", use: "set CONTACT AGENT", short: "Set a contact's owner", args: []string{"contacts", "agents"}, route: "PUT /v1/contacts/{0}/owner",
		fields: []catalog.Field{argField(1, "/agent"), withPointer(contactConversations, "/conversations")}, show: showStateSummary(catalog.Contact)},
	{parent: "owner", use: "clear CONTACT", short: "Remove a contact's owner", args: []string{"contacts"}, route: "DELETE /v1/contacts/{0}/owner",
		fields: []catalog.Field{withPointer(contactConversations, "?conversations")}, show: showStateSummary(catalog.Contact)},
	{use: "route CONTACT TEAM", short: "Choose an owner from a team's rotation, without a conversation",
		args: []string{"contacts", "teams"}, route: "POST /v1/contacts/{0}/assign",
		fields: []catalog.Field{argField(1, "/team"), {Pointer: "/keep_open", Kind: catalog.Bool, Flag: "keep-open",
			Help: "keep the lead open until it is worked, so that capacity and escalations apply"},
			{Pointer: "/to_owner", Kind: catalog.Bool, Flag: "to-owner",
				Help: "if the contact has an owner, give them the lead; needs --keep-open"}},
		show: showAction, supportsWait: true},
	{use: "merge CONTACT OTHER", short: "Merge OTHER into CONTACT", args: []string{"contacts", "contacts"}, route: "POST /v1/contacts/{0}/merge",
		fields: []catalog.Field{argField(1, "/from")}, show: showStateSummary(catalog.Contact)},
	{use: "erase CONTACT", short: "Permanently erase a contact's name, addresses, tags and fields", args: []string{"contacts"}, route: "POST /v1/contacts/{0}/erase",
		fields: []catalog.Field{confirmEraseField}, show: showErasedContact},
	{use: "tag CONTACT TAG", short: "Add a tag to a contact", args: []string{"contacts", ""}, route: "PUT /v1/contacts/{0}/tags/{1}",
		show: showStateSummary(catalog.Contact)},
	{use: "untag CONTACT TAG", short: "Remove a tag from a contact", args: []string{"contacts", ""}, route: "DELETE /v1/contacts/{0}/tags/{1}", show: showStateSummary(catalog.Contact)},
	{use: "follow CONTACT AGENT", short: "Notify an agent of a contact's messages", args: []string{"contacts", "agents"}, route: "PUT /v1/contacts/{0}/followers/{1}", show: showStateSummary(catalog.Contact)},
	{use: "unfollow CONTACT AGENT", short: "Stop notifying an agent of a contact's messages", args: []string{"contacts", "agents"}, route: "DELETE /v1/contacts/{0}/followers/{1}", show: showStateSummary(catalog.Contact)},
	{use: "account CONTACT", short: "Show a contact's account and its owner", args: []string{"contacts"}, route: "GET /v1/contacts/{0}/account", show: showResource},
	{use: "followers CONTACT", short: "List a contact's followers", args: []string{"contacts"}, route: "GET /v1/contacts/{0}/followers", show: showFollowers},
	{use: "block CONTACT", short: "Block a contact, so that their messages open no conversations", args: []string{"contacts"},
		route: "PATCH /v1/contacts/{0}", body: cli.Doc{"blocked": true}, show: showStateSummary(catalog.Contact)},
	{use: "unblock CONTACT", short: "Unblock a contact", args: []string{"contacts"}, route: "PATCH /v1/contacts/{0}", body: cli.Doc{"blocked": false}, show: showStateSummary(catalog.Contact)},
}

func showErasedContact(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(doc cli.Doc) error { return p.Line("%s erased", resourceID(doc)) })
}

// showFollowers prints a list of agents, given as ids or as objects.
func showFollowers(p *cli.Printer, raw []byte) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	for _, name := range []string{"items", "followers"} {
		list, _ := doc[name].([]any)
		for _, item := range list {
			agent := item
			if object, ok := item.(cli.Doc); ok {
				if agent = object["agent"]; agent == nil {
					agent = object["id"]
				}
			}
			if err := p.Line("%s", cli.FormatValue(agent)); err != nil {
				return err
			}
		}
	}
	return nil
}
