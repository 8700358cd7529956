package resource

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

var itemFlag = catalog.Field{Pointer: "/item", Kind: catalog.Text, Flag: "item", Help: "only this item, such as ticket:1042 (default: all)"}

var failedItemActions = []action{
	{use: "failed CONNECTOR", short: "List the tickets, messages and emails that keep failing", args: []string{"connectors"}, route: "GET /v1/connectors/{0}/failed-items", show: showFailedItems},
	{use: "retry CONNECTOR", short: "Retry failed items now", args: []string{"connectors"}, route: "POST /v1/connectors/{0}/retry", fields: []catalog.Field{itemFlag}, show: showRetriedItems},
}

func showFailedItems(p *cli.Printer, raw []byte) error {
	doc, done, err := decodeOrPrintDoc(p, raw)
	if done {
		return err
	}
	items := itemsAt(doc, "/items")
	if len(items) == 0 {
		return p.Line("no failed items")
	}
	state := catalog.Column{Header: "STATE", Cell: func(d cli.Doc) cli.Cell {
		if final, _ := d["final"].(bool); final {
			return cli.Cell{Text: "final"}
		}
		return cli.Cell{Text: "retrying"}
	}}
	return printTable(p, []catalog.Column{catalog.TextColumn("ITEM", "/id"), state, catalog.AgeColumn("SINCE", "/since"), catalog.TextColumn("CONVERSATION", "/conversation"), catalog.TextColumn("CAUSE", "/detail")}, items)
}

// showRetriedItems also says which of the listed items a retry leaves alone.
func showRetriedItems(p *cli.Printer, raw []byte) error {
	if err := showFailedItems(p, raw); err != nil || p.Format != cli.FormatTable {
		return err
	}
	doc, _ := cli.DecodeDoc(raw) // showFailedItems has decoded it
	final, why := 0, ""
	for _, item := range itemsAt(doc, "/items") {
		if isFinal, _ := item["final"].(bool); isFinal {
			final++
		}
		if item["reason"] == "message_unsure" {
			why = "A message_unsure item is never resent, because the customer may already have the message.\n"
		}
	}
	if final == 0 {
		return nil
	}
	return p.Text(fmt.Sprintf("\nFinal items that were not retried: %d\n%sTo remove them, run: rondo connector dismiss %s --item ITEM\n", final, why, cli.FormatValue(doc["connector"]))) //nolint:wrapcheck // it says where it could not write
}

// dismissItemsCommand is `rondo connector dismiss`. The response lists only the remaining items,
// so the command counts the items first.
func dismissItemsCommand(o *cli.Options) *cobra.Command {
	dismissed := 1
	cmd := action{
		use: "dismiss CONNECTOR", short: "Give up failed items and remove them from the list", args: []string{"connectors"},
		route: "POST /v1/connectors/{0}/dismiss", fields: []catalog.Field{itemFlag},
		show: func(p *cli.Printer, raw []byte) error {
			if p.Format == cli.FormatTable {
				if err := p.Text(fmt.Sprintf("Items dismissed: %d\n", dismissed)); err != nil {
					return err //nolint:wrapcheck // it says where it could not write
				}
			}
			return showFailedItems(p, raw)
		},
	}.command(o)
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		if item, _ := cmd.Flags().GetString(itemFlag.Flag); item != "" {
			return nil
		}
		return o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			var listed struct{ Items []struct{} }
			_, err := c.Do(ctx, http.MethodGet, "/v1/connectors/"+url.PathEscape(args[0])+"/failed-items", nil, &listed)
			dismissed = len(listed.Items)
			return err
		})
	}
	return cmd
}
