package mcp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// A call is one call of a tool.
//
// Invariant: once err is set, the call sends and prints nothing more, so the steps of a tool need not check it.
type call struct {
	*server
	ctx  context.Context
	args cli.Doc
	out  *cli.Printer
	err  error
}

// callTool runs a tool, and returns its result. If a write fails, the text also has the steps that succeeded.
func (s *server) callTool(ctx context.Context, t tool, input *schema, arguments []byte) (text string, failed bool) {
	args, err := parseArguments(input, arguments)
	if err != nil {
		return formatResult(err.Error(), 1), true
	}
	if s.conversation != "" {
		args["conversation"] = s.conversation
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	var out bytes.Buffer
	c := &call{server: s, ctx: ctx, args: args, out: &cli.Printer{Out: &out, Err: &out, Format: cli.FormatTable}}
	t.run(c)
	if c.err == nil {
		now := time.Now().Format("Monday 2006-01-02 15:04:05 -07:00") // a model has no clock, and tables show local time
		return formatResult("Now: "+now+"\n"+out.String(), parseNumber(args["from_line"])), false
	}
	if !t.writes {
		out.Reset()
	}
	return formatResult(out.String()+c.err.Error()+"\n"+suggestFix(c.err), 1), true
}

// parseArguments checks the arguments that this server reads itself, and the names of the others. The API checks their values.
func parseArguments(input *schema, arguments []byte) (cli.Doc, error) {
	args, err := cli.DecodeDoc(arguments)
	if omitted := len(arguments) == 0 || string(arguments) == "null"; omitted {
		args = cli.Doc{}
	} else if err != nil {
		return nil, errors.New("the arguments must be a JSON object")
	}
	maps.DeleteFunc(args, func(_ string, value any) bool { return value == nil || value == "" }) // as some models fill unused arguments
	for _, name := range slices.Sorted(maps.Keys(args)) {
		property := input.Properties[name]
		switch value := formatArgument(args[name]); {
		case property == nil:
			return nil, fmt.Errorf("%q is not an argument; use %s", name, strings.Join(slices.Sorted(maps.Keys(input.Properties)), ", "))
		case property.Type == "integer" && parseNumber(value) == 0:
			return nil, fmt.Errorf("%s is %q; use the number from an earlier result", name, value)
		case property.Enum != nil && !slices.Contains(property.Enum, value):
			return nil, fmt.Errorf("%s is %q; use one of %s", name, value, strings.Join(property.Enum, ", "))
		}
	}
	for _, name := range input.Required {
		if args[name] == nil {
			return nil, fmt.Errorf("%s is required. %s", name, input.Properties[name].Description)
		}
	}
	return args, nil
}

// formatArgument formats a value for a URL. An absent value is empty.
func formatArgument(value any) string {
	switch value := value.(type) {
	case nil:
		return ""
	case []any:
		var words []string
		for _, item := range value {
			words = append(words, formatArgument(item))
		}
		return strings.Join(words, ",")
	}
	return fmt.Sprint(value)
}

// parseNumber returns 0 for a value that is no positive whole number.
func parseNumber(value any) uint64 {
	number, _ := strconv.ParseUint(formatArgument(value), 10, 64)
	return number
}

// send makes a request of those args that are fields of the operation, and returns the response's body and ETag.
// The client retries it on other nodes, with one idempotency key.
func (c *call) send(operationID string, args cli.Doc, options ...client.CallOption) (raw []byte, revision uint64) {
	if c.err != nil {
		return nil, 0
	}
	op := c.api.operations[operationID]
	path, query, fields := op.path, url.Values{}, cli.Doc{}
	for name, value := range args {
		switch op.fields[name].in {
		case "path":
			path = strings.Replace(path, "{id}", url.PathEscape(formatArgument(value)), 1)
		case "query":
			query.Set(name, formatArgument(value))
		case "body":
			fields[name] = value
		}
	}
	var body any
	if len(fields) > 0 {
		body = fields
	}
	meta, err := c.client.Do(c.ctx, op.method, strings.TrimSuffix(path+"?"+query.Encode(), "?"), body, &raw, options...)
	c.err = err
	return raw, meta.Revision
}

// fetch sends a request, and decodes its response. It returns nil after a failure.
func (c *call) fetch(operationID string, args cli.Doc) (response cli.Doc) {
	if raw, _ := c.send(operationID, args); c.err == nil {
		response, c.err = cli.DecodeDoc(raw)
	}
	return response
}

// show sends a request, and prints its response.
func (c *call) show(printer func(*cli.Printer, []byte) error, operationID string, args cli.Doc, options ...client.CallOption) {
	if raw, _ := c.send(operationID, args, options...); c.err == nil {
		c.err = printer(c.out, raw)
	}
}

func (c *call) printLine(format string, values ...any) {
	if c.err == nil {
		c.err = c.out.Line(format, values...)
	}
}

// withDefaults returns the call's arguments, and the defaults for those that it lacks.
func (c *call) withDefaults(defaults cli.Doc) cli.Doc {
	maps.Copy(defaults, c.args)
	return defaults
}

// suggestFix returns the next step after an error in terms of the tools. The API's message names the fix for other errors.
func suggestFix(err error) string {
	if _, isUnanswered := errors.AsType[*client.UnansweredError](err); isUnanswered {
		return "The cluster did not respond in time. Read the current state before you repeat a change, or ask the user to check the cluster."
	}
	switch problem, isProblem := errors.AsType[*client.Problem](err); {
	case !isProblem:
	case problem.Status == http.StatusPreconditionFailed:
		return "The conversation has changed since you read it. Call explain, and use the new revision if the change is still needed."
	case problem.Status == http.StatusUnauthorized:
		return "Ask the user to run rondo login or to replace the token, and then to restart this server."
	case problem.Status == http.StatusForbidden:
		return "Do not retry. Ask the user to do this, or to provide a token that may."
	case problem.Status == http.StatusNotFound, problem.Code == "unknown_reference":
		return "Use an id, not a name: find_conversations, agents and overview list the ids that this token may see."
	}
	return ""
}
