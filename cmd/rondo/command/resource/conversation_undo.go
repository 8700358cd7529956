package resource

import (
	"context"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// numberArgField is argField for a numeric argument.
func numberArgField(n int, pointer string) catalog.Field {
	f := argField(n, pointer)
	f.Kind = catalog.Number
	return f
}

func conversationCommands(o *cli.Options) []*cobra.Command {
	return []*cobra.Command{countCommand(o, catalog.Conversation), undoCommand(o), bulkCommand(o)}
}

// undoCommand returns the command that undoes a conversation's latest decision. The cluster
// rejects the request if a newer decision was made in the meantime.
func undoCommand(o *cli.Options) *cobra.Command {
	reason := ""
	cmd := &cobra.Command{
		Use: "undo CONVERSATION", Short: "Undo a conversation's latest decision", Args: cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(o, "conversations"),
	}
	cmd.Flags().StringVar(&reason, reasonField.Flag, "", reasonField.Help)
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return sendWrite(cmd, o, showAction, func(ctx context.Context, c *client.Client, raw *[]byte) (*client.Meta, error) {
			id, err := newestDecision(ctx, c, args[0])
			if err != nil {
				return &client.Meta{}, err
			}
			body := cli.Doc{}
			if reason != "" {
				body["reason"] = reason
			}
			return c.Do(ctx, http.MethodPost, "/v1/decisions/"+url.PathEscape(id)+"/undo", body, raw, o.IdempotencyOptions()...)
		})
	}
	return cmd
}

func newestDecision(ctx context.Context, c *client.Client, conversation string) (string, error) {
	list, err := getDoc(ctx, c, "/v1/conversations/"+url.PathEscape(conversation)+"/decisions?limit=1&sort=-id")
	if err != nil {
		return "", err
	}
	items, _ := list["items"].([]any)
	if len(items) == 0 {
		return "", cli.UsageErrorf("conversation %s has no decisions", conversation)
	}
	id, _ := cli.Get(items[0], "/id")
	return cli.FormatValue(id), nil
}
