package resource

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// An action describes a command that sends one API request.
type action struct {
	parent string // parent command, such as "members"; "" for the top-level command
	use    string // "assign CONVERSATION AGENT"
	short  string
	args   []string // plural resource name of each argument, for completion; "" for free text
	route  string   // "PUT /v1/agents/{0}/presence", with {0} and {1} for arguments
	// Request fields set by flags or arguments. A pointer that starts with ? is a query
	// parameter, and {1}/pointer takes its value from argument 1.
	fields       []catalog.Field
	body         cli.Doc             // fixed fields of the request body
	completeBody func(cli.Doc) error // completes the body; may be nil
	show         func(*cli.Printer, []byte) error
	supportsWait bool // --wait waits for the conversation's assignee

	repeatsDecision bool // if the request leads to no decision, its response has the conversation's latest one
}

// confirmedMarker is the pointer of a confirmation flag, which is required but not sent.
const confirmedMarker = "!"

// argField returns a field that stores argument n at pointer in the request body.
func argField(n int, pointer string) catalog.Field {
	return catalog.Field{Pointer: fmt.Sprintf("{%d}%s", n, pointer)}
}

// addAction adds a to cmd, creating the parent command a.under if necessary.
func addAction(cmd *cobra.Command, o *cli.Options, a action) {
	if a.parent == "" {
		cmd.AddCommand(a.command(o))
		return
	}
	for _, sub := range cmd.Commands() {
		if sub.Name() == a.parent {
			sub.AddCommand(a.command(o))
			return
		}
	}
	between := &cobra.Command{Use: a.parent, Short: parentShortHelp[a.parent]}
	between.AddCommand(a.command(o))
	cmd.AddCommand(between)
}

var parentShortHelp = map[string]string{
	"calendar": "Manage the leave calendar",
	"identity": "Manage an agent's linked SSO account (OpenID Connect)",
	"members":  "Add or remove members", "access": "Grant or revoke access",
	"runs": "Manage rule runs that are waiting", "criteria": "Manage the criteria for qualified contacts",
	"numbering": "Manage the default country for phone numbers",
	"settings":  "Manage which contacts form an account",
	"owner":     "Set or clear the owner", "team": "Remove a conversation from its team",
}

func (a action) command(o *cli.Options) *cobra.Command {
	cmd := &cobra.Command{Use: a.use, Short: a.short, Args: cobra.ExactArgs(len(a.args)), ValidArgsFunction: completeArgs(o, a.args...)}
	if !a.isWrite() && len(a.args) > 0 && a.args[0] == "conversations" {
		cmd.Annotations = readOnlyAnnotation
	}
	texts, lists := map[string]*string{}, map[string]*[]string{}
	for _, f := range a.fields {
		if f.Flag == "" {
			continue
		}
		help := f.Help
		if f.Choices != nil {
			help += ": " + strings.Join(f.Choices, ", ")
		}
		if f.Kind == catalog.Mapping {
			lists[f.Flag] = cmd.Flags().StringArray(f.Flag, nil, help)
			continue
		}
		texts[f.Flag] = cmd.Flags().String(f.Flag, "", help)
		if f.Kind == catalog.Bool {
			cmd.Flags().Lookup(f.Flag).NoOptDefVal = "true"
		}
		f.SetFlagType(cmd.Flags().Lookup(f.Flag))
		completeField(cmd, o, f)
	}
	if a.isWrite() {
		what := "every node has applied the change"
		if a.supportsWait {
			what = "the conversation has an assignee (exit code 1 if it needs manual assignment, 4 on timeout)"
		}
		o.AddWriteFlags(cmd, what)
	}
	a.addZoneFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := a.applyZoneFlag(cmd, o, args, texts); err != nil {
			return err
		}
		body, query, err := a.buildBodyAndQuery(cmd, args, texts, lists)
		if err != nil {
			return err
		}
		if a.completeBody != nil {
			if err := a.completeBody(body); err != nil {
				return err
			}
		}
		method, path := a.methodAndPath(args, query)
		err = rewriteErrorWithFlags(a.run(cmd, o, method, path, body), a.fields, a.use)
		return a.addZoneHint(cmd, err)
	}
	return cmd
}

func (a action) isWrite() bool {
	return !strings.HasPrefix(a.route, http.MethodGet) && !strings.HasSuffix(a.route, "/preview")
}

// methodAndPath returns the HTTP method and path for the given arguments.
func (a action) methodAndPath(args []string, query url.Values) (method, path string) {
	method, path, _ = strings.Cut(a.route, " ")
	for i, arg := range args {
		path = strings.ReplaceAll(path, fmt.Sprintf("{%d}", i), url.PathEscape(arg))
	}
	if len(query) > 0 {
		mark := "?"
		if strings.Contains(path, mark) {
			mark = "&"
		}
		path += mark + query.Encode()
	}
	return method, path
}

// buildBodyAndQuery builds the request body and query from arguments and flags.
func (a action) buildBodyAndQuery(cmd *cobra.Command, args []string, texts map[string]*string, lists map[string]*[]string) (cli.Doc, url.Values, error) {
	body, query := cli.Doc{}, url.Values{}
	for name, value := range a.body {
		body[name] = value
	}
	for _, f := range a.fields {
		if f.Flag == "" {
			if err := setArg(body, f, args); err != nil {
				return nil, nil, err
			}
			continue
		}
		var text string
		switch list := lists[f.Flag]; {
		case list != nil:
			text = strings.Join(*list, ",")
		default:
			text = *texts[f.Flag]
		}
		if text == "" && f.Default != nil {
			text = fmt.Sprint(f.Default) // flag syntax (true), not display syntax (yes)
		}
		if f.Pointer == confirmedMarker {
			if text != "true" {
				return nil, nil, cli.UsageErrorf("--%s is required: %s", f.Flag, f.Help)
			}
			continue
		}
		if !cmd.Flags().Changed(f.Flag) && text == "" {
			continue
		}
		value, err := f.Parse(text)
		if err != nil {
			return nil, nil, err
		}
		if len(f.Choices) > 0 && value != nil && !contains(f.Choices, text) {
			return nil, nil, cli.UsageErrorf("--%s is %q: use %s", f.Flag, text, strings.Join(f.Choices, ", "))
		}
		if name, ok := strings.CutPrefix(f.Pointer, "?"); ok {
			query.Set(name, cli.FormatValue(value))
		} else {
			cli.Set(body, f.Pointer, value)
		}
	}
	return body, query, nil
}

// setArg puts an argument into the body.
func setArg(body cli.Doc, f catalog.Field, args []string) error {
	text := args[int(f.Pointer[1]-'0')]
	if f.Kind != catalog.Number {
		cli.Set(body, f.Pointer[3:], text)
		return nil
	}
	value, err := strconv.ParseUint(text, 10, 64) // after a restore, a revision has more than 32 bits
	if err != nil {
		return cli.UsageErrorf("%q is not a non-negative integer", text)
	}
	cli.Set(body, f.Pointer[3:], value)
	return nil
}

func contains(list []string, word string) bool {
	for _, w := range list {
		if w == word {
			return true
		}
	}
	return false
}

// isCreateOnly reports whether the action must fail if the id already exists. Only token creation
// uses this: replacing a token would print a secret that does not work.
func (a action) isCreateOnly() bool {
	return strings.HasPrefix(a.use, "create ") && strings.HasPrefix(a.route, http.MethodPut)
}

func (a action) run(cmd *cobra.Command, o *cli.Options, method, path string, body cli.Doc) error {
	var raw []byte
	err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		var sent any
		if len(body) > 0 {
			sent = body
		}
		options := o.IdempotencyOptions()
		if a.isCreateOnly() {
			options = append(options, client.IfMatch(0))
		}
		meta, err := c.Do(ctx, method, path, sent, &raw, options...)
		if a.isCreateOnly() {
			err = alreadyExistsError(err, tokenExistsHint)
		}
		if err == nil && a.repeatsDecision && (o.Output == cli.FormatTable || o.Output == cli.FormatName) {
			raw, err = removeEarlierDecision(ctx, c, meta, raw)
		}
		if err != nil || !o.Wait || !a.isWrite() {
			return err
		}
		if a.supportsWait {
			return awaitAssignee(ctx, c, meta, &raw)
		}
		return cli.WaitForAllNodes(ctx, c, meta.Index)
	})
	var late *cli.WaitTimeoutError
	if err != nil && !errors.As(err, &late) && !errors.Is(err, cli.ErrManualAssignment) {
		return err
	}
	if showErr := showWithWarnings(o.Printer(cmd), raw, a.show); showErr != nil {
		return showErr
	}
	return err
}

// showWithWarnings prints a response's warnings in every output format, and then the response.
func showWithWarnings(p *cli.Printer, raw []byte, show func(*cli.Printer, []byte) error) error {
	response, _ := cli.DecodeDoc(raw) // a response need not be an object
	p.PrintWarnings(response)
	return show(p, raw)
}

// awaitAssignee waits until the conversation in the response has an assignee, then replaces it
// in *raw with its current state.
func awaitAssignee(ctx context.Context, c *client.Client, meta *client.Meta, raw *[]byte) error {
	doc, err := cli.DecodeDoc(*raw)
	if err != nil {
		return err
	}
	id, _ := cli.Get(doc, "/conversation/id")
	if assignee, _ := cli.Get(doc, "/conversation/assignee"); assignee != nil {
		return nil
	}
	now, err := cli.WaitForAssignment(ctx, c, cli.FormatValue(id), meta.Index)
	if now == nil {
		return err
	}
	replaced, errEncode := replaceField(*raw, "conversation", now)
	if errEncode != nil {
		return errEncode
	}
	*raw = replaced
	return err
}

// showAction prints the response to an action on a conversation.
func showAction(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(doc cli.Doc) error { return p.Text(describeConversation(p, doc)) })
}

// describeConversation describes a conversation's state in one line.
func describeConversation(p *cli.Printer, doc cli.Doc) string {
	field := func(pointer string) string {
		v, _ := cli.Get(doc, pointer)
		return cli.FormatValue(v)
	}
	message := field("/conversation/id") + " " + snoozedOrPendingNote(doc)
	switch assignee := field("/conversation/assignee"); {
	case describeContactResult(p, doc) != "":
		message = describeContactResult(p, doc)
	case field("/conversation/status") == "closed":
		message += "is closed"
	case assignee != "-":
		message += "is assigned to " + p.Colourize(cli.Green, assignee)
	case field("/conversation/assignment/state") == "offered":
		message += "is offered to " + p.Colourize(cli.Yellow, field("/conversation/assignment/offer/agent"))
	default:
		message += "is unassigned: " + p.Colourize(cli.Yellow, field("/conversation/assignment/state"))
		if reason := field("/conversation/assignment/reason"); reason != "-" {
			message += " (" + reason + ")"
		}
	}
	if team := field("/conversation/team"); team != "-" {
		message += ", team " + team
	}
	if doc["decision"] != nil {
		message += fmt.Sprintf("; decision %s (%s)", field("/decision/id"), field("/decision/kind"))
	}
	return message + "\n"
}

// showDeleted confirms a deletion. JSON and YAML output contain the deleted resource.
func showDeleted(p *cli.Printer, raw []byte) error {
	doc := cli.Doc{}
	if len(bytes.TrimSpace(raw)) > 0 {
		if done, err := p.PrintIfStructured(raw); done {
			return err
		}
		if v, err := cli.DecodeDoc(raw); err == nil { // the deletion succeeded even if the body cannot be decoded
			doc = v
		}
	}
	if doc["id"] == nil {
		return p.Line("deleted")
	}
	return p.Line("%s deleted", resourceID(doc))
}

// showItems prints a single-page list.
func showItems(columns []catalog.Column) func(*cli.Printer, []byte) error {
	return func(p *cli.Printer, raw []byte) error {
		if done, err := p.PrintIfStructured(raw); done {
			return err
		}
		doc, err := cli.DecodeDoc(raw)
		if err != nil {
			return err
		}
		items, _ := doc["items"].([]any)
		docs := make([]cli.Doc, 0, len(items))
		for _, item := range items {
			if d, ok := item.(cli.Doc); ok {
				docs = append(docs, d)
			}
		}
		if p.Format == cli.FormatName {
			return printIDs(p, docs)
		}
		return printTable(p, columns, docs)
	}
}

// showExplanation prints a plain-text response, or the explanation field of a JSON response.
func showExplanation(p *cli.Printer, raw []byte) error {
	trimmed := bytes.TrimSpace(raw)
	if len(trimmed) == 0 || trimmed[0] != '{' {
		return p.Text(cli.SanitizeForTerminal(string(trimmed)) + "\n")
	}
	return showDoc(p, raw, func(doc cli.Doc) error {
		if text, ok := doc["explanation"].(string); ok {
			return p.Text(cli.SanitizeForTerminal(text) + "\n")
		}
		items, ok := doc["items"].([]any)
		if !ok {
			return p.Fields(raw)
		}
		for _, item := range items {
			text, _ := cli.Get(item, "/explanation")
			if err := p.Text(cli.SanitizeForTerminal(cli.FormatValue(text)) + "\n"); err != nil {
				return err
			}
		}
		return nil
	})
}
