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

const doublesPath = "/v1/doubles"

var doubleColumns = []catalog.Column{
	catalog.Plain("ADDRESS", "/address"), catalog.Plain("KEEP", "/keep"),
	{Head: "MERGE", Cell: func(d cli.Doc) cli.Cell { return cli.Cell{Text: cli.Text(anys(others(d)))} }},
}

// doublesCommand returns `rondo contact doubles`, also available as `duplicates`.
func doublesCommand(o *cli.Options) *cobra.Command {
	var flags listFlags
	merge := false
	cmd := &cobra.Command{
		Use: "doubles", Aliases: []string{"duplicates"}, Short: "List or merge duplicate contacts (alias: duplicates)", Args: cobra.NoArgs,
		Long: "List duplicate contacts: contacts that have the same address in different formats.\n\nWith --merge, each set is " +
			"merged into one contact, preferring a known contact,\nthen one with an owner, then the oldest. Merging cannot " +
			"be undone, so review the\nlist first.",
	}
	flags.attach(cmd, nil)
	cmd.Flags().BoolVar(&merge, "merge", false, "merge each set of duplicates; cannot be undone")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		l, err := flags.listing(doublesPath)
		if err != nil {
			return err
		}
		if !merge {
			return showList(cmd, o, l, doubleColumns)
		}
		p := o.Printer(cmd)
		return o.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			m := merger{client: c, p: p, now: map[string]string{}, stays: map[string]bool{}}
			if err := m.all(ctx); err != nil {
				return err
			}
			if err := p.Line("%d merged", m.merged); err != nil || m.refused == nil {
				return err
			}
			return m.refused
		})
	}
	return cmd
}

// others returns the ids of the contacts that would be merged away.
func others(double cli.Doc) (ids []string) {
	list, _ := double["contacts"].([]any)
	for _, item := range list {
		if contact, ok := item.(cli.Doc); ok && contact["id"] != double["keep"] {
			ids = append(ids, cli.Text(contact["id"]))
		}
	}
	return ids
}

func anys(texts []string) (list []any) {
	for _, text := range texts {
		list = append(list, text)
	}
	return list
}

// A merger merges each set of duplicate contacts.
type merger struct {
	client  *client.Client
	p       *cli.Printer
	now     map[string]string // maps a merged contact to the contact it was merged into
	stays   map[string]bool   // contacts whose merge was rejected
	merged  int
	refused error // the first rejection
}

// all merges duplicates until none that can be merged remain.
func (m *merger) all(ctx context.Context) error {
	for before := -1; before < m.merged; {
		before = m.merged
		query := url.Values{"limit": {fmt.Sprint(pageLimit)}}
		for more := true; more; {
			var raw []byte
			if _, err := m.client.Do(ctx, http.MethodGet, doublesPath+"?"+query.Encode(), nil, &raw); err != nil {
				return err
			}
			list, err := cli.DecodeDoc(raw)
			if err != nil {
				return err
			}
			items, _ := list["items"].([]any)
			for _, item := range items {
				double, _ := item.(cli.Doc)
				if err := m.one(ctx, double); err != nil {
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

func (m *merger) one(ctx context.Context, double cli.Doc) error {
	keep := m.survivor(cli.Text(double["keep"]))
	for _, id := range others(double) {
		if m.survivor(id) != id || id == keep || m.stays[id] {
			continue // already handled through another address
		}
		var raw []byte
		_, err := m.client.Do(ctx, http.MethodPost, catalog.Contact.Path()+"/"+url.PathEscape(keep)+"/merge", cli.Doc{"from": id}, &raw)
		var problem *client.Problem
		switch {
		case errors.As(err, &problem) && slices.Contains([]int{http.StatusNotFound, http.StatusConflict, http.StatusUnprocessableEntity}, problem.Status):
			fmt.Fprintf(m.p.Err, "%s was not merged into %s: %s\n", cli.Printable(id), cli.Printable(keep), cli.Printable(problem.Detail))
			m.stays[id] = true
			if m.refused == nil {
				m.refused = err
			}
			continue
		case err != nil:
			return err
		}
		m.now[id] = keep
		m.merged++
		if err := m.p.Line("%s merged into %s (%s)", id, keep, cli.Text(double["address"])); err != nil {
			return err
		}
	}
	return nil
}

func (m *merger) survivor(id string) string {
	for m.now[id] != "" {
		id = m.now[id]
	}
	return id
}
