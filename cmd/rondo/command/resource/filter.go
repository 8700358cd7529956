package resource

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/httpapi/client"
)

// filterFlags holds the filters of a list: one flag per filter, and --filter to combine them.
type filterFlags struct {
	kind   *catalog.Resource
	text   string
	values map[string]*string // by filter
}

// addFlags adds a flag to cmd for each of n's filters, except those listed in except.
func (f *filterFlags) addFlags(cmd *cobra.Command, o *cli.Options, n *catalog.Resource, except ...string) {
	f.kind, f.values = n, map[string]*string{}
	for _, name := range n.Filters {
		if slices.Contains(except, name) {
			continue
		}
		flag := strings.ReplaceAll(name, "_", "-")
		f.values[name] = cmd.Flags().String(flag, "", filterHelp(name))
		if slices.Contains(flagFilters, name) {
			cmd.Flags().Lookup(flag).NoOptDefVal = "true"
		}
		if slices.Contains(catalog.TimeFilters, name) {
			cli.AcceptPastTime(cmd.Flags().Lookup(flag))
		}
		completeFlag(cmd, o, flag)
	}
	if len(n.Filters) > 1 {
		cmd.Flags().StringVar(&f.text, "filter", "", "multiple filters: '"+n.Filters[0]+"=... "+n.Filters[1]+"=...'")
		_ = cmd.RegisterFlagCompletionFunc("filter", completeFilter(o, n))
	}
}

// flagFilters are the boolean filters, whose value is optional.
var flagFilters = []string{"unread", "unseen", "unmatched", "junk", "known", "blocked"}

// query returns the query parameters. Individual flags override --filter.
func (f *filterFlags) query() (url.Values, error) {
	query, err := catalog.ParseFilter(f.text, f.kind.Filters)
	if err != nil {
		return nil, cli.UsageErrorf("--filter: %w", err)
	}
	for name, value := range f.values {
		if *value != "" {
			query.Set(name, *value)
		}
	}
	for _, name := range catalog.TimeFilters {
		if at, err := cli.ParseTime(query.Get(name), time.Now(), cli.Past); err == nil {
			query.Set(name, at) // an age would move from one page to the next
		}
	}
	return query, nil
}

// filterEnumValues returns the values of an enumerated filter, or nil.
func filterEnumValues(name string) []string {
	if name == "known" || name == "blocked" { // contact filters
		return []string{"true", "false"}
	}
	return filter.AllowedValues(name)
}

// filterResourceKind returns the resource kind whose ids a filter accepts.
func filterResourceKind(name string) (*catalog.Resource, bool) {
	switch name {
	case "assignee", "follower", "owner", "as":
		return catalog.Agent, true
	}
	return catalog.FindResource(name)
}

// completeFilter completes the last word of a filter: its name, or its value.
func completeFilter(o *cli.Options, n *catalog.Resource) completion {
	return func(cmd *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		const more = cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
		start := strings.LastIndexAny(prefix, " &") + 1
		before, word := prefix[:start], prefix[start:]
		name, value, named := strings.Cut(word, "=")
		var found []cobra.Completion
		switch of, isResource := filterResourceKind(name); {
		case !named:
			for _, f := range n.Filters {
				if strings.HasPrefix(f, word) {
					found = append(found, before+f+"=")
				}
			}
			return found, more
		case filterEnumValues(name) != nil:
			found = completionsWithPrefix(filterEnumValues(name), value)
		case isResource:
			last := strings.LastIndex(value, ",") + 1
			before += value[:last]
			for _, id := range idsWithPrefix(cmd.Context(), o, of.Plural, value[last:]) {
				found = append(found, before[:start]+name+"="+before[start:]+id)
			}
			return found, more
		}
		for i := range found {
			found[i] = before + name + "=" + found[i]
		}
		return found, more
	}
}

func completionsWithPrefix(words []string, prefix string) []cobra.Completion {
	var found []cobra.Completion
	for _, word := range words {
		if strings.HasPrefix(word, prefix) {
			found = append(found, word)
		}
	}
	return found
}

// countCommand returns the command that counts matching items.
func countCommand(o *cli.Options, n *catalog.Resource) *cobra.Command {
	var filters filterFlags
	cmd := &cobra.Command{Use: "count", Short: "Count the " + n.Plural + " that match the filters", Args: cobra.NoArgs}
	filters.addFlags(cmd, o, n)
	own := map[string]*string{
		"group_by": cmd.Flags().String("group-by", "", "show a count for each assignee, inbox or team"),
		"up_to":    cmd.Flags().String("up-to", "", "stop counting at this number, at most 100000 (default 10000)"),
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		query, err := filters.query()
		if err != nil {
			return err
		}
		for name, value := range own {
			if *value != "" {
				query.Set(name, *value)
			}
		}
		raw, err := getRaw(cmd, o, strings.TrimSuffix(n.Path()+"/count?"+query.Encode(), "?"))
		if err != nil {
			return err
		}
		return showCount(o.Printer(cmd), raw)
	}
	return cmd
}

// showCount prints a count, or a table of counts if they are grouped.
func showCount(p *cli.Printer, raw []byte) error {
	return showDoc(p, raw, func(doc cli.Doc) error {
		groups, grouped := doc["groups"].([]any)
		if !grouped {
			return p.Line("%s", formatCount(doc))
		}
		var rows []cli.Doc
		for _, group := range groups {
			if row, ok := group.(cli.Doc); ok {
				row["exact"] = doc["exact"]
				rows = append(rows, row)
			}
		}
		return printTable(p, []catalog.Column{catalog.TextColumn("ID", "/id"), countColumn}, rows)
	})
}

// formatCount formats a count, adding "or more" if it is not exact.
func formatCount(doc cli.Doc) string {
	message := cli.FormatValue(doc["count"])
	if doc["exact"] == false {
		message += " or more"
	}
	return message
}

// getDoc reads one object.
func getDoc(ctx context.Context, c *client.Client, path string) (cli.Doc, error) {
	var raw []byte
	if _, err := c.Do(ctx, http.MethodGet, path, nil, &raw); err != nil {
		return nil, err
	}
	return cli.DecodeDoc(raw)
}
