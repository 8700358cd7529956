package resource

import (
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

var senderAddressFlag = catalog.Field{Pointer: "/address", Kind: catalog.Text, Flag: "address", Help: "the sender's address"}

// acceptanceLimit follows a decision on a sender.
const acceptanceLimit = "Accepting a sender never admits responses that are automatic: auto-replies and bounces are still set aside."

var setAsideActions = []action{
	{
		use: "set-aside CONNECTOR", short: "List what a person may have written, but opened no conversation", args: []string{"connectors"},
		route: "GET /v1/connectors/{0}/set-aside", show: showSetAside,
		fields: []catalog.Field{{Pointer: "?q", Kind: catalog.Text, Flag: "search", Help: "part of an address, a name or a reason"}},
	},
	{
		use: "recover CONNECTOR", short: "Turn a set-aside item into a conversation or lead, and accept its sender", args: []string{"connectors"},
		route: "POST /v1/connectors/{0}/set-aside/recover", show: showRecoveredItem,
		fields: []catalog.Field{{Pointer: "/item", Kind: catalog.Text, Flag: "item", Help: "the id of the item"}},
	},
	{
		use: "review CONNECTOR", short: "Mark the set-aside items as reviewed", args: []string{"connectors"},
		route: "POST /v1/connectors/{0}/set-aside/review", show: showConfirmation("the items are marked as reviewed"),
		fields: []catalog.Field{{Pointer: "/up_to", Kind: catalog.Text, Flag: "up-to", Help: "only this item and older ones (default: all)"}},
	},
	{
		use: "sender CONNECTOR", short: "Accept a sender's generated mail, or refuse it", args: []string{"connectors"},
		route: "POST /v1/connectors/{0}/set-aside/senders", show: showConfirmation("the decision on the sender is saved", acceptanceLimit),
		fields: []catalog.Field{
			senderAddressFlag,
			{Pointer: "/accepted", Kind: catalog.Bool, Flag: "accepted", Help: "false refuses the sender's generated mail (default true)"},
		},
		body: cli.Doc{"accepted": true},
	},
	{
		use: "erase-sender", short: "Erase an address from the set-aside items of all connectors",
		route: "POST /v1/set-aside/erase", fields: []catalog.Field{senderAddressFlag},
		show: showConfirmation("no set-aside item holds the address any more"),
	},
}

func showConfirmation(lines ...string) func(*cli.Printer, []byte) error {
	return func(p *cli.Printer, raw []byte) error {
		if _, done, err := decodeOrPrintDoc(p, raw); done {
			return err
		}
		return p.Text(strings.Join(lines, "\n") + "\n")
	}
}

func showRecoveredItem(p *cli.Printer, raw []byte) error {
	doc, done, err := decodeOrPrintDoc(p, raw)
	if done {
		return err
	}
	if doc["conversation"] == "" {
		return p.Line("the form is submitted, and a rule waits before it opens the lead")
	}
	return p.Line("the item is now in conversation %s", cli.FormatValue(doc["conversation"]))
}

func showSetAside(p *cli.Printer, raw []byte) error {
	doc, done, err := decodeOrPrintDoc(p, raw)
	if done {
		return err
	}
	if items := itemsAt(doc, "/items"); len(items) == 0 {
		err = p.Line("no set-aside items")
	} else {
		err = printTable(p, []catalog.Column{
			catalog.TextColumn("ITEM", "/id"), catalog.AgeColumn("AGE", "/at"), catalog.TextColumn("SENDER", "/sender"),
			catalog.TextColumn("CUSTOMER", "/customer"), catalog.TextColumn("REASON", "/reason"), catalog.TextColumn("NEW", "/new"),
		}, items)
	}
	senders := itemsAt(doc, "/senders")
	if err != nil || len(senders) == 0 {
		return err
	}
	if err := p.Line(""); err != nil {
		return err
	}
	return printTable(p, []catalog.Column{
		catalog.TextColumn("SENDER", "/address"), catalog.TextColumn("ACCEPTED", "/accepted"), catalog.AgeColumn("SINCE", "/at"),
	}, senders)
}
