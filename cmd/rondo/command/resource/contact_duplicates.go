package resource

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const duplicatesPath = "/v1/doubles"

var duplicateColumns = []catalog.Column{
	catalog.TextColumn("ADDRESS", "/address"), catalog.TextColumn("KEEP", "/keep"),
	{Header: "MERGE", Cell: func(d cli.Doc) cli.Cell { return cli.Cell{Text: cli.FormatValue(toAnySlice(idsToMergeAway(d)))} }},
}

// duplicatesCommand returns `rondo contact duplicates`, also available as `duplicates`.
func duplicatesCommand(o *cli.Options) *cobra.Command {
	var flags listFlags
	merge := false
	cmd := &cobra.Command{
		Use: "duplicates", Short: "List or merge duplicate contacts", Args: cobra.NoArgs,
		Long: "List duplicate contacts: contacts that have the same address in different formats.\n\nWith --merge, each set is " +
			"merged into one contact, preferring a known contact,\nthen one with an owner, then the oldest. Merging cannot " +
			"be undone, so review the\nlist first.",
	}
	flags.addFlags(cmd, nil)
	cmd.Flags().BoolVar(&merge, "merge", false, "merge each set of duplicates; cannot be undone")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		l, err := flags.buildRequest(duplicatesPath)
		if err != nil {
			return err
		}
		if !merge {
			return showList(cmd, o, l, duplicateColumns)
		}
		p := o.Printer(cmd)
		return o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			m := duplicateMerger{client: c, p: p, mergedInto: map[string]string{}, rejected: map[string]bool{}}
			if err := m.mergeAll(ctx); err != nil {
				return err
			}
			if err := p.Line("%d merged", m.merged); err != nil || m.firstRejection == nil {
				return err
			}
			return m.firstRejection
		})
	}
	return cmd
}

// idsToMergeAway returns the ids of the contacts that would be merged away.
func idsToMergeAway(duplicate cli.Doc) (ids []string) {
	list, _ := duplicate["contacts"].([]any)
	for _, item := range list {
		if contact, ok := item.(cli.Doc); ok && contact["id"] != duplicate["keep"] {
			ids = append(ids, cli.FormatValue(contact["id"]))
		}
	}
	return ids
}

func toAnySlice(texts []string) (list []any) {
	for _, text := range texts {
		list = append(list, text)
	}
	return list
}

// A duplicateMerger merges each set of duplicate contacts.
type duplicateMerger struct {
	client         *client.Client
	p              *cli.Printer
	mergedInto     map[string]string // maps a merged contact to the contact it was merged into
	rejected       map[string]bool   // contacts whose merge was rejected
	merged         int
	firstRejection error // the first rejection
}

// mergeAll merges duplicates until none that can be merged remain.
func (m *duplicateMerger) mergeAll(ctx context.Context) error {
	for before := -1; before < m.merged; {
		before = m.merged
		query := url.Values{"limit": {fmt.Sprint(pageLimit)}}
		for more := true; more; {
			var raw []byte
			if _, err := m.client.Do(ctx, http.MethodGet, duplicatesPath+"?"+query.Encode(), nil, &raw); err != nil {
				return err
			}
			list, err := cli.DecodeDoc(raw)
			if err != nil {
				return err
			}
			items, _ := list["items"].([]any)
			for _, item := range items {
				duplicate, _ := item.(cli.Doc)
				if err := m.mergeSet(ctx, duplicate); err != nil {
					return err
				}
			}
			var token string
			token, more = list["next_page_token"].(string)
			query.Set("page_token", token)
		}
	}
	return nil
}

func (m *duplicateMerger) mergeSet(ctx context.Context, duplicate cli.Doc) error {
	keep := m.survivingID(cli.FormatValue(duplicate["keep"]))
	for _, id := range idsToMergeAway(duplicate) {
		if m.survivingID(id) != id || id == keep || m.rejected[id] {
			continue // already handled through another address
		}
		var raw []byte
		_, err := m.client.Do(ctx, http.MethodPost, catalog.Contact.Path()+"/"+url.PathEscape(keep)+"/merge", cli.Doc{"from": id}, &raw)
		var problem *client.Problem
		switch {
		case errors.As(err, &problem) && slices.Contains([]int{http.StatusNotFound, http.StatusConflict, http.StatusUnprocessableEntity}, problem.Status):
			fmt.Fprintf(m.p.Err, "%s was not merged into %s: %s\n", cli.SanitizeForTerminal(id), cli.SanitizeForTerminal(keep), cli.SanitizeForTerminal(problem.Detail))
			m.rejected[id] = true
			if m.firstRejection == nil {
				m.firstRejection = err
			}
			continue
		case err != nil:
			return err
		}
		m.mergedInto[id] = keep
		m.merged++
		if err := m.p.Line("%s merged into %s (%s)", id, keep, cli.FormatValue(duplicate["address"])); err != nil {
			return err
		}
	}
	return nil
}

func (m *duplicateMerger) survivingID(id string) string {
	for m.mergedInto[id] != "" {
		id = m.mergedInto[id]
	}
	return id
}
