package resource

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// pageLimit is the API's maximum page size.
const pageLimit = 200

// A listPage is one page of a list response.
type listPage struct {
	Items         []json.RawMessage `json:"items"`
	NextPageToken *string           `json:"next_page_token"`
	Unread        *int              `json:"unread,omitempty"` // notification lists only
}

// A listRequest is a list request.
type listRequest struct {
	path        string
	query       url.Values
	limit       int  // 0: all
	unpaginated bool // the endpoint is not paginated and accepts no limit
}

// listFlags are the flags that all lists share.
type listFlags struct {
	limit int
	all   bool
	sort  string
}

func (f *listFlags) addFlags(cmd *cobra.Command, sorts []string) {
	cmd.Flags().IntVar(&f.limit, "limit", 50, "maximum number of items to show")
	cmd.Flags().BoolVar(&f.all, "all", false, "show all items")
	if len(sorts) > 0 {
		cmd.Flags().StringVar(&f.sort, "sort", "", strings.Join(sorts, ", "))
		_ = cmd.RegisterFlagCompletionFunc("sort", cobra.FixedCompletions(sorts, cobra.ShellCompDirectiveNoFileComp))
	}
}

func (f *listFlags) buildRequest(path string) (listRequest, error) {
	l := listRequest{path: path, query: url.Values{}, limit: f.limit}
	if f.limit < 1 {
		return l, cli.UsageErrorf("--limit is %d: use 1 or more, or --all", f.limit)
	}
	if f.all {
		l.limit = 0
	}
	if f.sort != "" {
		l.query.Set("sort", f.sort)
	}
	return l, nil
}

func listCommand(o *cli.Options, n *catalog.Resource) *cobra.Command {
	return filteredListCommand(o, n, nil)
}

// filteredListCommand returns a list command that always applies the filters in fixed.
func filteredListCommand(o *cli.Options, n *catalog.Resource, fixed url.Values) *cobra.Command {
	var flags listFlags
	var filters filterFlags
	cmd := &cobra.Command{Use: "list", Aliases: []string{"ls"}, Short: "List " + n.Plural, Args: cobra.NoArgs}
	flags.addFlags(cmd, n.Sorts)
	filters.addFlags(cmd, o, n, slices.Collect(maps.Keys(fixed))...)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		l, err := flags.buildRequest(n.Path())
		if err != nil {
			return err
		}
		query, err := filters.query()
		if err != nil {
			return err
		}
		maps.Copy(l.query, query)
		maps.Copy(l.query, fixed)
		return showList(cmd, o, l, n.Columns)
	}
	return cmd
}

func filterHelp(name string) string {
	switch name {
	case "q":
		return "filter by the start of the name or id"
	case "status":
		return "filter by status: open, pending, snoozed or closed"
	case "assignee":
		return "filter by assignees, comma-separated; me for yourself, none for unassigned"
	case "follower":
		return "filter by follower"
	case "owner":
		return "filter by the contact's owner"
	case "opened_before", "opened_after", "returned_after":
		return "only conversations " + strings.ReplaceAll(name, "_", " ") + " a date, a timestamp, or an age such as 2h"
	case "as":
		return `agent that "me" refers to`
	case "source":
		return "filter by channel type, such as sms"
	case "unread":
		return "only those with messages that nobody has read or answered (the column UNREAD); use =false for the opposite"
	case "unseen":
		return "only those that their assignee has yet to read (unread in the console); use =false for the opposite"
	case "unmatched":
		return "only those that are queued because no member at work may take them; use =false for the opposite"
	case "known", "blocked", "replied", "junk":
		return "only items that are " + name + "; use =false for the opposite"
	case "waiting":
		return "why the customer waits: " + strings.Join(filterEnumValues(name), ", ")
	case "sla":
		return "filter by service level: due, breached (still unanswered), missed (answered late) or met"
	case "state":
		return "filter by state: assigned, waiting, offered, held, manual or outbound"
	default:
		return "filter by " + name
	}
}

// fetchPages reads pages until it reaches the limit or the end of the list.
func fetchPages(ctx context.Context, c *client.Client, l listRequest) (listPage, error) {
	all := listPage{Items: []json.RawMessage{}}
	for {
		size := pageLimit
		if l.limit > 0 {
			size = min(size, l.limit-len(all.Items))
		}
		if !l.unpaginated {
			l.query.Set("limit", strconv.Itoa(size))
		}
		var next listPage
		if _, err := c.Do(ctx, http.MethodGet, strings.TrimSuffix(l.path+"?"+l.query.Encode(), "?"), nil, &next); err != nil {
			return all, err
		}
		all.Items, all.Unread = append(all.Items, next.Items...), next.Unread
		if all.NextPageToken = next.NextPageToken; next.NextPageToken == nil || l.limit > 0 && len(all.Items) >= l.limit {
			return all, nil
		}
		l.query.Set("page_token", *next.NextPageToken)
	}
}

// showList fetches a list and shows it.
func showList(cmd *cobra.Command, o *cli.Options, l listRequest, columns []catalog.Column) error {
	var got listPage
	if err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) (err error) {
		got, err = fetchPages(ctx, c, l)
		return err
	}); err != nil {
		return err
	}
	p := o.Printer(cmd)
	raw, err := json.Marshal(got)
	if err != nil {
		return fmt.Errorf("encode the list: %w", err)
	}
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	docs := make([]cli.Doc, 0, len(got.Items))
	for _, item := range got.Items {
		doc, err := cli.DecodeDoc(item)
		if err != nil {
			return err
		}
		docs = append(docs, doc)
	}
	if p.Format == cli.FormatName {
		return printIDs(p, docs)
	}
	var note string
	if slices.ContainsFunc(columns, isCustomerColumn) {
		note = fillCustomerColumn(cmd, o, docs)
	}
	if err := printTable(p, columns, docs); err != nil {
		return err
	}
	if note != "" { // below the table, where it does not scroll away
		p.PrintNote(note)
	}
	for _, doc := range docs {
		p.PrintWarningsWithPrefix(resourceID(doc)+": ", doc)
	}
	if got.Unread != nil {
		if err := p.Line("%d unread", *got.Unread); err != nil {
			return err
		}
	}
	if got.NextPageToken != nil {
		fmt.Fprintf(p.Err, "More items exist: use --all or a higher --limit.\n")
	}
	return nil
}

func printIDs(p *cli.Printer, docs []cli.Doc) error {
	for _, doc := range docs {
		if err := p.Line("%s", resourceID(doc)); err != nil {
			return err
		}
	}
	return nil
}

// resourceID returns a resource's id, or the id of its subject if it has none.
func resourceID(doc cli.Doc) string {
	for _, pointer := range []string{"/id", "/conversation/id", "/agent", "/team", "/revision"} {
		if id, ok := cli.Get(doc, pointer); ok && id != nil {
			return cli.FormatValue(id)
		}
	}
	return "-"
}

func printTable(p *cli.Printer, columns []catalog.Column, docs []cli.Doc) error {
	head := make([]string, len(columns))
	for i, c := range columns {
		head[i] = c.Header
	}
	rows := make([][]cli.Cell, 0, len(docs))
	for _, doc := range docs {
		row := make([]cli.Cell, len(columns))
		for i, c := range columns {
			row[i] = c.Cell(doc)
		}
		rows = append(rows, row)
	}
	return p.Table(head, rows)
}

func showCommand(o *cli.Options, n *catalog.Resource) *cobra.Command {
	cmd := &cobra.Command{
		Use: "show ID", Aliases: []string{"get"}, Short: "Show one " + n.Name, Args: cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(o, n.Plural),
		RunE: func(cmd *cobra.Command, args []string) error {
			raw, err := getRaw(cmd, o, n.Path()+"/"+url.PathEscape(args[0]))
			if err != nil {
				return err
			}
			return showDetails(cmd, o, n, raw)
		},
	}
	if n == catalog.Conversation {
		cmd.Annotations = readOnlyAnnotation
	}
	return cmd
}

func getRaw(cmd *cobra.Command, o *cli.Options, path string) (raw []byte, err error) {
	err = o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, path, nil, &raw)
		return err
	})
	return raw, err
}

// showResource shows one object.
func showResource(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(cli.Doc) error { return p.Fields(raw) })
}

// showDocOrName is showDoc with support for --output name.
func showDocOrName(p *cli.Printer, raw []byte, show func(cli.Doc) error) error {
	return showDoc(p, raw, func(doc cli.Doc) error {
		if p.Format == cli.FormatName {
			return printIDs(p, []cli.Doc{doc})
		}
		return show(doc)
	})
}

// showDoc prints a response as JSON or YAML if requested. Otherwise it prints the warnings and
// calls show.
func showDoc(p *cli.Printer, raw []byte, show func(cli.Doc) error) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	p.PrintWarnings(doc)
	return show(doc)
}

var revisionColumns = []catalog.Column{
	catalog.TextColumn("REVISION", "/revision"), catalog.TimestampColumn("AT", "/at"), catalog.TextColumn("ACTOR", "/actor"),
}

func revisionsCommand(o *cli.Options, n *catalog.Resource) *cobra.Command {
	cmd := &cobra.Command{
		Use: "revisions ID [REVISION]", Short: "List revisions, or show one revision",
		Args: cobra.RangeArgs(1, 2), ValidArgsFunction: completeArgs(o, n.Plural),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := n.Path() + "/" + url.PathEscape(args[0]) + "/revisions"
		if len(args) == 2 {
			raw, err := getRaw(cmd, o, path+"/"+url.PathEscape(args[1]))
			if err != nil {
				return err
			}
			return showResource(o.Printer(cmd), raw)
		}
		return showList(cmd, o, listRequest{path: path, query: url.Values{}, unpaginated: true}, revisionColumns)
	}
	return cmd
}

func diffCommand(o *cli.Options, n *catalog.Resource) *cobra.Command {
	explain := false
	cmd := &cobra.Command{
		Use: "diff ID REVISION [AGAINST]", Short: "Compare a revision with the previous or a given revision",
		Args: cobra.RangeArgs(2, 3), ValidArgsFunction: completeArgs(o, n.Plural),
		RunE: func(cmd *cobra.Command, args []string) error {
			query := url.Values{}
			if len(args) == 3 {
				query.Set("against", args[2])
			}
			return runDiff(cmd, o, n.Path()+"/"+url.PathEscape(args[0])+"/revisions/"+url.PathEscape(args[1])+"/diff", query, explain)
		},
	}
	cmd.Flags().BoolVar(&explain, "explain", false, "describe the changes in plain language")
	return cmd
}

// runDiff fetches a diff and prints it by field or in plain language.
func runDiff(cmd *cobra.Command, o *cli.Options, path string, query url.Values, explain bool) error {
	show := showDiff
	if explain {
		show = showExplanation
		query.Set("explain", "text")
	}
	raw, err := getRaw(cmd, o, strings.TrimSuffix(path+"?"+query.Encode(), "?"))
	if err != nil {
		return err
	}
	return show(o.Printer(cmd), raw)
}

// showDiff shows a list of {pointer, before, after}.
func showDiff(p *cli.Printer, raw []byte) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	changes, _ := doc["changes"].([]any)
	if changes == nil {
		changes, _ = doc["items"].([]any)
	}
	for _, change := range changes {
		at, _ := cli.Get(change, "/pointer")
		before, _ := cli.Get(change, "/before")
		after, _ := cli.Get(change, "/after")
		if err := p.Text(p.FormatChange(cli.FormatValue(at), cli.FormatValue(before), cli.FormatValue(after))); err != nil {
			return err
		}
	}
	return nil
}
