package resource

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// completionTimeout limits how long shell completion waits for the cluster.
const completionTimeout = 1500 * time.Millisecond

type completion = func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective)

// completeArgs completes each positional argument with the ids of the corresponding resource kind in
// plurals. "" disables completion for that argument.
func completeArgs(o *cli.Options, plurals ...string) completion {
	return func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) >= len(plurals) || plurals[len(args)] == "" {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return idsWithPrefix(cmd.Context(), o, plurals[len(args)], prefix), cobra.ShellCompDirectiveNoFileComp
	}
}

// completeFlag completes a filter flag with its fixed values or with the ids of the resource kind it
// refers to.
func completeFlag(cmd *cobra.Command, o *cli.Options, flag string) {
	if words := filterEnumValues(flag); words != nil {
		_ = cmd.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
	} else if n, ok := filterResourceKind(flag); ok {
		completeIDs(cmd, o, flag, n.Plural)
	}
}

func completeIDs(cmd *cobra.Command, o *cli.Options, flag, plural string) {
	// It fails only for a flag that has completions already.
	_ = cmd.RegisterFlagCompletionFunc(flag, func(cmd *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		before := prefix[:strings.LastIndex(prefix, ",")+1] // earlier items of a comma-separated list
		ids := idsWithPrefix(cmd.Context(), o, plural, prefix[len(before):])
		for i := range ids {
			ids[i] = before + ids[i]
		}
		return ids, cobra.ShellCompDirectiveNoFileComp
	})
}

// completeField completes the flag of a field.
func completeField(cmd *cobra.Command, o *cli.Options, f catalog.Field) {
	switch {
	case f.Choices != nil:
		_ = cmd.RegisterFlagCompletionFunc(f.Flag, cobra.FixedCompletions(f.Choices, cobra.ShellCompDirectiveNoFileComp))
	case f.CompletesFrom != "":
		completeIDs(cmd, o, f.Flag, f.CompletesFrom)
	}
}

// idsWithPrefix returns the ids that start with prefix. It returns none on any error, because shell
// completion cannot show errors.
func idsWithPrefix(ctx context.Context, o *cli.Options, plural, prefix string) []cobra.Completion {
	if ctx == nil {
		ctx = context.Background()
	}
	shortTimeout := *o
	shortTimeout.Timeout = completionTimeout
	n, ok := catalog.FindResource(plural)
	if !ok || shortTimeout.Validate() != nil {
		return nil
	}
	var found []cobra.Completion
	_ = shortTimeout.WithClient(ctx, func(ctx context.Context, c *client.Client) error {
		query := url.Values{"limit": {"200"}, "consistency": {"stale"}}
		if n == catalog.Conversation {
			query.Set("sort", "-opened_at")
		}
		var list struct {
			Items []struct {
				ID   string
				Name string
			}
		}
		if _, err := c.Do(ctx, http.MethodGet, n.Path()+"?"+query.Encode(), nil, &list); err != nil {
			return err
		}
		for _, item := range list.Items {
			if strings.HasPrefix(item.ID, prefix) {
				found = append(found, cobra.CompletionWithDesc(item.ID, item.Name))
			}
		}
		return nil
	})
	return found
}
