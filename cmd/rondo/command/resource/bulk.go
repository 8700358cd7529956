package resource

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
)

const bulkHelp = `Apply one action to every conversation that matches the filters. Without --status,
only open conversations match. Without --yes, the command only counts them.

Each conversation gets its own result: changed, unchanged or the reason why it was
rejected. A rejection does not stop the others. If you filter by assignee, a
conversation that someone else has reassigned in the meantime is not moved.`

// A bulkAction is a request that is repeated for many conversations.
type bulkAction struct {
	use, short        string
	arg               string // plural resource name of the argument, for completion
	route             string // the method, and the path below the conversation; {0} is the argument
	field             string // the body field that takes the argument, if any
	acceptsIfAssignee bool   // the request accepts if_assignee
	blocks            bool   // the flag --block of junk
}

var bulkActions = []bulkAction{
	{use: "assign AGENT", short: "Assign the conversations to an agent", arg: "agents", route: "PUT assignee", field: "agent", acceptsIfAssignee: true},
	{use: "transfer TEAM", short: "Transfer the conversations to a team", arg: "teams", route: "PUT team", field: "team", acceptsIfAssignee: true},
	{use: "requeue", short: "Return the conversations to their teams' queues", route: "POST requeue", acceptsIfAssignee: true},
	{use: "tag TAG", short: "Add a tag to the conversations", route: "PUT tags/{0}"},
	{use: "untag TAG", short: "Remove a tag from the conversations", route: "DELETE tags/{0}"},
	{use: "priority NUMBER", short: "Set the priority of the conversations, from 0 to 9", route: "PUT priority", field: "priority"},
	{use: "close", short: "Close the conversations", route: "POST close"},
	{use: "junk", short: "Close the conversations as junk, and refund at most five turns per agent", route: "PUT junk"},
	{use: "not-junk", short: "Undo junk; use it with --status closed", route: "DELETE junk"},
}

// A bulkRow holds the fields of a conversation that a bulk action can change.
type bulkRow struct {
	ID         string   `json:"id"`
	Assignee   string   `json:"assignee"`
	Team       string   `json:"team"`
	Status     string   `json:"status"`
	Junk       bool     `json:"junk"`
	Priority   int      `json:"priority"`
	Tags       []string `json:"tags"`
	Assignment struct {
		State string `json:"state"`
	} `json:"assignment"`
}

func (r bulkRow) equal(other bulkRow) bool {
	return r.Assignee == other.Assignee && r.Team == other.Team && r.Status == other.Status && r.Priority == other.Priority &&
		r.Assignment == other.Assignment && r.Junk == other.Junk && slices.Equal(r.Tags, other.Tags)
}

func bulkCommand(o *cli.Options) *cobra.Command {
	cmd := &cobra.Command{Use: "bulk", Short: "Assign, transfer, requeue, tag, prioritise, close or junk many conversations", Long: bulkHelp}
	for _, a := range bulkActions {
		cmd.AddCommand(a.command(o))
	}
	return cmd
}

func (a bulkAction) command(o *cli.Options) *cobra.Command {
	var filters filterFlags
	cmd := &cobra.Command{Use: a.use, Short: a.short, Long: bulkHelp, Args: cobra.ExactArgs(strings.Count(a.use, " ")), ValidArgsFunction: completeArgs(o, a.arg)}
	filters.addFlags(cmd, o, catalog.Conversation)
	yes := cmd.Flags().Bool("yes", false, "apply the action")
	cmd.Flags().StringVar(&o.Key, "key", "", "idempotency key of an interrupted run, to resume it")
	if a.use == "junk" {
		cmd.Flags().BoolVar(&a.blocks, "block", false, blockJunkHelp)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		arg := strings.Join(args, "")
		if n, err := strconv.Atoi(arg); a.field == "priority" && (err != nil || n < 0 || n > store.MaxPriority) {
			return cli.UsageErrorf("the priority is %q: use a number from 0 to %d", arg, store.MaxPriority)
		}
		if name, empty := findEmptyFlag(cmd); empty {
			return cli.UsageErrorf("--%s is empty: give it a value, or leave it out", name)
		}
		query, err := filters.query()
		if err != nil {
			return err
		}
		if !query.Has("status") {
			query.Set("status", "open")
		}
		rows, err := listMatchingConversations(cmd.Context(), o, query)
		if err != nil {
			return err
		}
		rows = a.selectRows(rows)
		p := o.Printer(cmd)
		if !*yes {
			fmt.Fprintf(p.Err, "%s selected; add --yes to apply the action\n", cli.FormatCount(len(rows), "conversation"))
			return nil
		}
		if o.Key == "" {
			o.Key = rand.Text()
		}
		writes := make([]client.Write, len(rows))
		for i, row := range rows {
			writes[i] = a.buildWrite(row, arg, o.Key, query.Has("assignee"))
		}
		return applyBulk(cmd.Context(), o, p, writes)
	}
	return cmd
}

// selectRows returns the rows that the action applies to, in the order of their requests.
func (a bulkAction) selectRows(rows []bulkRow) []bulkRow {
	switch a.use {
	case "not-junk": // assigned ones first, so that they take their slots back
		rows = slices.DeleteFunc(rows, func(row bulkRow) bool { return !row.Junk })
		slices.SortStableFunc(rows, func(x, y bulkRow) int { return min(len(y.Assignee), 1) - min(len(x.Assignee), 1) })
	case "junk": // unassigned ones first, or they would take the freed slots and use more turns
		slices.SortStableFunc(rows, func(x, y bulkRow) int { return min(len(x.Assignee), 1) - min(len(y.Assignee), 1) })
	}
	return rows
}

// findEmptyFlag returns a flag that was given without a value. An empty filter matches everything, so
// an unset shell variable would otherwise apply the action to all conversations.
func findEmptyFlag(cmd *cobra.Command) (name string, found bool) {
	cmd.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && flag.Name != "key" && strings.TrimSpace(flag.Value.String()) == "" {
			name, found = flag.Name, true
		}
	})
	return name, found
}

// listMatchingConversations reads all matches before anything is changed, because a change can move a conversation
// to a later page.
func listMatchingConversations(ctx context.Context, o *cli.Options, query url.Values) (rows []bulkRow, err error) {
	err = o.WithClient(ctx, func(ctx context.Context, c *client.Client) error {
		got, err := fetchPages(ctx, c, listRequest{path: catalog.Conversation.Path(), query: query})
		if err != nil {
			return err
		}
		rows = make([]bulkRow, len(got.Items))
		for i, item := range got.Items {
			if err := json.Unmarshal(item, &rows[i]); err != nil {
				return fmt.Errorf("decode a conversation: %w", err)
			}
		}
		return nil
	})
	return rows, err
}

// buildWrite returns the request for one conversation. Its idempotency key depends on the conversation
// and not on its position, because fewer conversations match when a run is resumed.
func (a bulkAction) buildWrite(row bulkRow, arg, key string, guarded bool) client.Write {
	method, path, _ := strings.Cut(strings.ReplaceAll(a.route, "{0}", url.PathEscape(arg)), " ")
	body := cli.Doc{}
	switch a.field {
	case "":
	case "priority":
		body[a.field], _ = strconv.Atoi(arg) // validated by the command
	default:
		body[a.field] = arg
	}
	if a.use == "junk" {
		body["action"] = fmt.Sprintf("%.8x", sha256.Sum256([]byte(key)))
		body["block"] = a.blocks
	}
	if a.acceptsIfAssignee && guarded {
		if body["if_assignee"] = row.Assignee; row.Assignee == "" {
			body["if_assignee"] = nil
		}
	}
	key = fmt.Sprintf("%x", sha256.Sum256([]byte(key+" "+row.ID)))
	if a.field == "team" {
		key = fsm.BulkKeyPrefix + key
	}
	return client.Write{
		Method: method, Path: catalog.Conversation.Path() + "/" + url.PathEscape(row.ID) + "/" + path, Body: body,
		Key: key, Note: row,
	}
}

// Results of a bulk action for one conversation.
const (
	bulkChanged   = "changed"
	bulkUnchanged = "unchanged"
	bulkRejected  = "rejected"
)

// A bulkResult is one line of output.
type bulkResult struct {
	Conversation string `json:"conversation"`
	Result       string `json:"result"`
	Detail       string `json:"detail,omitempty"`
}

func toBulkResult(result client.Result) bulkResult {
	before, _ := result.Write.Note.(bulkRow)
	var response struct {
		Code         string  `json:"code"`
		Conversation bulkRow `json:"conversation"`
		junkResult
	}
	_ = json.Unmarshal(result.Body, &response) // the status decides if the body has another form
	switch err := result.Err(); {
	case response.Code == string(store.AlreadyClosed), response.Code == string(store.AlreadyWaiting), err == nil && response.Conversation.equal(before):
		return bulkResult{before.ID, bulkUnchanged, ""}
	case err != nil:
		return bulkResult{before.ID, bulkRejected, err.Error()}
	case response.Conversation.Junk && !before.Junk:
		return bulkResult{before.ID, bulkChanged, response.describe()}
	}
	return bulkResult{before.ID, bulkChanged, ""}
}

func (r bulkResult) print(p *cli.Printer) error {
	line := strings.TrimSpace(r.Conversation + "  " + r.Result + "  " + r.Detail)
	if p.Format == cli.FormatJSON {
		text, _ := json.Marshal(r) // strings always encode
		line = string(text)
	}
	return p.Line("%s", line)
}

var errSomeRejected = errors.New("rejected")

// applyBulk sends the requests and prints each result as it arrives. The timeout applies to each
// result, not to the whole run.
func applyBulk(ctx context.Context, o *cli.Options, p *cli.Printer, writes []client.Write) error {
	c, err := o.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	late := time.AfterFunc(o.Timeout, func() { cancel(context.DeadlineExceeded) })
	defer late.Stop()
	counts := map[string]int{}
	for result, err := range c.Batch(ctx, slices.Values(writes)) {
		if silent := (*client.UnansweredError)(nil); errors.As(err, &silent) {
			silent.Key = o.Key
		}
		if err != nil {
			return fmt.Errorf("the bulk action stopped; resume it with --key %s: %w", shellword.Quote(o.Key), err)
		}
		late.Reset(o.Timeout)
		one := toBulkResult(result)
		counts[one.Result]++
		p.PrintBatchWarnings(one.Conversation+": ", result.Body)
		if err := one.print(p); err != nil {
			return err
		}
	}
	fmt.Fprintf(p.Err, "%d changed, %d unchanged, %d rejected\n", counts[bulkChanged], counts[bulkUnchanged], counts[bulkRejected])
	if n := counts[bulkRejected]; n > 0 {
		return fmt.Errorf("%d of %s %w", n, cli.FormatCount(len(writes), "conversation"), errSomeRejected)
	}
	return nil
}
